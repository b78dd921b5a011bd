package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.replica.Replica;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short read is evaluated before it has the permit. */
class EarlyReadTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Vertx vertx = Vertx.vertx();
    private final Vertx callers = Vertx.vertx();
    private final AtomicInteger readerTasks = new AtomicInteger();
    private final Queue<Runnable> heldTasks = new ConcurrentLinkedQueue<>();
    private volatile boolean holdsTasks;
    private final ReplicatedNamespace service = new ReplicatedNamespace(
            new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT),
            task -> {
                readerTasks.incrementAndGet();
                if (holdsTasks) {
                    heldTasks.add(task);
                } else {
                    task.run();
                }
            },
            nanos -> {});

    private final ThreadedEnvironment threads =
            new ThreadedEnvironment(1, vertx, vertx.getOrCreateContext(), (reason, cause) -> {
                throw new IllegalStateException(reason, cause);
            });

    @TempDir
    Path home;

    /** The other members never answer. */
    private Replica<RevisionedReply> start(int members) throws Exception {
        new ClusterBootstrap(IntStream.rangeClosed(1, members)
                        .mapToObj(node ->
                                new NodeConfig.Addresses(node, Address.loopback(node), Address.loopback(10 + node)))
                        .toList())
                .format(1, home);
        return LoneReplica.open(home, 1, threads, service);
    }

    @AfterEach
    void stop() throws Exception {
        threads.close();
        callers.close().await();
        vertx.close().await();
    }

    @Test
    void thatAnswer_countsOnlyIfItsStateIsFreshEnough() throws Exception {
        Replica<RevisionedReply> replica = start(1);
        long revision = create("/first");
        assertThat(stat("/first", new ReadMode.Linearizable()).get().reply()).isInstanceOf(Reply.Stated.class);
        assertThat(stat("/second", new ReadMode.Stale()).get().reply()).isInstanceOf(Refusal.class);
        assertThat(readerTasks).hasValue(0);

        CompletableFuture<RevisionedReply> waiting = stat("/second", new ReadMode.AtLeast(revision + 1));
        create("/second");

        assertThat(waiting.get().reply()).isInstanceOf(Reply.Stated.class);
        replica.shutdown().get();
    }

    @Test
    void aQueryThread_takesOneEarlyThatIsTooMuchForAnEventLoop_andItsAnswerCountsOnlyIfFreshEnough() throws Exception {
        Replica<RevisionedReply> replica = start(1);
        String deep = createDeepDirectory();

        CompletableFuture<RevisionedReply> outdated = heldStat(deep + "/first");
        heldTasks.remove().run();
        create(deep + "/first");
        assertThat(outdated.get().reply()).isInstanceOf(Reply.Stated.class);
        assertThat(readerTasks).hasValue(2);

        CompletableFuture<RevisionedReply> early = heldStat(deep + "/second");
        CompletableFuture<RevisionedReply> beside = statOfNextRevision(deep + "/second");
        create(deep + "/second");
        assertThat(beside.get().reply()).isInstanceOf(Reply.Stated.class);
        heldTasks.remove().run();
        assertThat(early.get().reply()).isInstanceOf(Reply.Stated.class);
        assertThat(readerTasks).as("each was evaluated once").hasValue(4);
        replica.shutdown().get();
    }

    @Test
    void theAnswersThatWaitForPermits_areBoundedInBytes() throws Exception {
        Replica<RevisionedReply> replica = start(1);
        byte[] content = new byte[Limits.DEFAULT.contentBytesMax()];
        FilePath path = FilePath.parse("/file");
        service.execute(new Command.PutContent(path, content, Attributes.NONE, Condition.NONE), null, PATIENCE)
                .toCompletableFuture()
                .get();
        EarlyAnswers answers = new EarlyAnswers();
        RevisionedReply answer = service.query(new Query.GetContent(path), new ReadMode.Stale(), PATIENCE)
                .toCompletableFuture()
                .get();
        CompletableFuture<Void> permit = new CompletableFuture<>();

        long kept = IntStream.range(0, 1_000)
                .filter(read -> answers.keep(answer, permit))
                .count();

        assertThat(kept * content.length)
                .isBetween(EarlyAnswers.KEPT_BYTES_MAX / 2L, (long) EarlyAnswers.KEPT_BYTES_MAX);
        assertThat(answers.keep(answer, new CompletableFuture<>())).isFalse();
        permit.cancel(false);
        assertThat(answers.keep(answer, new CompletableFuture<>())).isTrue();
        replica.shutdown().get();
    }

    @Test
    void aReadWithoutAPermit_failsInTime_alsoIfItsQueryThreadHangs() throws Exception {
        Replica<RevisionedReply> replica = start(1);
        String deep = createDeepDirectory();
        holdsTasks = true;

        CompletableFuture<RevisionedReply> answer = stat(deep, new ReadMode.AtLeast(1_000), Duration.ofSeconds(1));

        assertThat(answer)
                .failsWithin(PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(ServiceException.class);
        replica.shutdown().get();
    }

    /** Its path has more rows than an event loop reads. */
    private String createDeepDirectory() throws Exception {
        String deep = "/d".repeat(300);
        Command mkdirs = new Command.Create(
                FilePath.parse(deep),
                EntryType.DIRECTORY,
                null,
                true,
                Attributes.NONE,
                Command.IfExists.REFUSE,
                Condition.NONE);
        service.execute(mkdirs, null, PATIENCE).toCompletableFuture().get();
        return deep;
    }

    /** Returns once a query thread has the read, which still waits for its permit. */
    private CompletableFuture<RevisionedReply> heldStat(String path) throws Exception {
        holdsTasks = true;
        CompletableFuture<RevisionedReply> answer = statOfNextRevision(path);
        await().atMost(PATIENCE).until(() -> heldTasks.size() == 1);
        holdsTasks = false;
        return answer;
    }

    private CompletableFuture<RevisionedReply> statOfNextRevision(String path) throws Exception {
        return stat(path, new ReadMode.AtLeast(service.revision() + 1));
    }

    @Test
    void itDoesNotCount_ifDamageIsFoundMeanwhile() throws Exception {
        Replica<RevisionedReply> replica = start(3);
        assertThat(stat("/", new ReadMode.Stale())).succeedsWithin(PATIENCE);
        CompletableFuture<CompletableFuture<RevisionedReply>> begun = new CompletableFuture<>();

        callers.runOnContext(ignored -> {
            begun.complete(service.query(new Query.GetStat(FilePath.ROOT, true, false), new ReadMode.Stale(), PATIENCE)
                    .toCompletableFuture());
            replica.damaged("a wrong checksum");
            await().atMost(PATIENCE).until(replica::isQuarantined);
        });

        assertThat(begun.get())
                .failsWithin(PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(ServiceException.class);
        replica.shutdown().get();
    }

    private long create(String path) throws Exception {
        Command put = new Command.PutContent(FilePath.parse(path), new byte[0], Attributes.NONE, Condition.NONE);
        return service.execute(put, null, PATIENCE).toCompletableFuture().get().revision();
    }

    private CompletableFuture<RevisionedReply> stat(String path, ReadMode mode) throws Exception {
        return stat(path, mode, PATIENCE);
    }

    /** Returns once an event loop has begun the read. */
    private CompletableFuture<RevisionedReply> stat(String path, ReadMode mode, Duration timeout) throws Exception {
        Query query = new Query.GetStat(FilePath.parse(path), true, false);
        CompletableFuture<CompletableFuture<RevisionedReply>> begun = new CompletableFuture<>();
        callers.runOnContext(
                ignored -> begun.complete(service.query(query, mode, timeout).toCompletableFuture()));
        return begun.get();
    }
}
