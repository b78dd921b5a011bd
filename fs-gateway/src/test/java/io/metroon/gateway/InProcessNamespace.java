package io.metroon.gateway;

import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.delegation.Recalls;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The real namespace on one thread, without replication. Tests can make it fail or stall. */
public final class InProcessNamespace implements NamespaceService, AutoCloseable {
    private final Namespace namespace = new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT);
    private final ExecutorService applyThread = Executors.newSingleThreadExecutor();
    private final Recalls recalls = new Recalls(this::append, namespace::state, applyThread);
    private final LongSupplier clockMillis;
    private final AtomicReference<ServiceException.@Nullable Kind> outage = new AtomicReference<>();
    private final AtomicReference<@Nullable Duration> timeout = new AtomicReference<>();
    private final AtomicReference<@Nullable ReadMode> freshness = new AtomicReference<>();
    private final AtomicReference<@Nullable IdempotencyKey> lastKey = new AtomicReference<>();
    private final AtomicReference<@Nullable Command> interloper = new AtomicReference<>();
    private final AtomicInteger interloperAt = new AtomicInteger();
    private volatile int outageAt;
    private volatile ServiceException.@Nullable Kind comingOutage;
    private volatile boolean waiting;
    private volatile boolean lagsInAccounts;
    private final AtomicInteger linearizableReads = new AtomicInteger();
    private final AtomicInteger commands = new AtomicInteger();
    private final AtomicInteger answersToLose = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();

    InProcessNamespace(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** All further requests fail in this way; null ends it. */
    public void fail(ServiceException.@Nullable Kind kind) {
        outage.set(kind);
    }

    /** All requests fail in this way, beginning with the nth command from now. */
    public void failFrom(int nth, ServiceException.Kind kind) {
        comingOutage = kind;
        outageAt = commands.get() + nth;
    }

    /** So many commands take effect, and have an unknown outcome. */
    public void loseAnswers(int count) {
        answersToLose.set(count);
    }

    /** Executes another client's command right before the next one. */
    public void precede(Command command) {
        precede(1, command);
    }

    /** Executes another client's command right before the nth from now. */
    void precede(int nth, Command command) {
        interloperAt.set(commands.get() + nth);
        interloper.set(command);
    }

    /** Timeout of the latest request. */
    public @Nullable Duration timeoutSeen() {
        return timeout.get();
    }

    /** Read level of the latest query. */
    @Nullable ReadMode modeSeen() {
        return freshness.get();
    }

    /** Idempotency key of the latest command. */
    @Nullable IdempotencyKey keySeen() {
        return lastKey.get();
    }

    /** Number of commands so far. */
    public int commandsSeen() {
        return commands.get();
    }

    /** Number of queries so far. */
    public int queriesSeen() {
        return queries.get();
    }

    /** Blocks the apply thread until the latch is counted down. */
    public void stall(CountDownLatch until) {
        applyThread.execute(() -> {
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public CompletionStage<RevisionedReply> execute(Command command, @Nullable IdempotencyKey key, Duration wait) {
        return SplitBatch.execute(this, recalls::append, command, key, wait);
    }

    /** Executes a command as one log entry. */
    CompletionStage<RevisionedReply> append(Command command, @Nullable IdempotencyKey key, Duration wait) {
        lastKey.set(key);
        Command earlier = commands.incrementAndGet() >= interloperAt.get() ? interloper.getAndSet(null) : null;
        if (commands.get() == outageAt) {
            fail(comingOutage);
        }
        byte[] bytes = CommandCodec.encode(command, key);
        return decide(wait, () -> {
            if (earlier != null) {
                apply(CommandCodec.encode(earlier, null));
            }
            RevisionedReply answer = apply(bytes);
            if (answersToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new ServiceException(ServiceException.Kind.OUTCOME_UNKNOWN, "told to lose the answer");
            }
            return answer;
        });
    }

    /** Switches to what the newest release does. */
    public void raiseLevel() {
        execute(new Command.RaiseLevel(FeatureLevel.NEWEST), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
    }

    /** Moves the log clock on, with a command that changes nothing else. */
    void pass(Duration time) {
        byte[] command = CommandCodec.encode(
                new Command.RaiseLevel(FeatureLevel.NEWEST), null, logClockMillis() + time.toMillis());
        CompletableFuture.runAsync(() -> apply(command), applyThread).join();
    }

    private RevisionedReply apply(byte[] command) {
        RevisionedReply reply = namespace.apply(namespace.revision() + 1, clockMillis.getAsLong(), command);
        namespace.changes().tell(applyThread);
        return reply;
    }

    @Override
    public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration wait) {
        queries.incrementAndGet();
        linearizableReads.addAndGet(mode instanceof ReadMode.Linearizable ? 1 : 0);
        freshness.set(mode);
        if (waiting && mode instanceof ReadMode.AtLeast later && later.revision() > namespace.revision()) {
            Executor afterWaiting = CompletableFuture.delayedExecutor(wait.toMillis(), TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, afterWaiting)
                    .thenCompose(waited -> answer(() -> namespace.query(query), mode, wait));
        }
        if (lagsInAccounts
                && mode instanceof ReadMode.Stale
                && query instanceof Query.Account account
                && account.about() instanceof AccountQuery.Credentials) {
            return answer(
                    () -> new RevisionedReply(
                            0,
                            namespace
                                    .query(new Query.Account(new AccountQuery.Credentials("", 0)))
                                    .reply(),
                            false),
                    mode,
                    wait);
        }
        return recalls.read(left -> answer(() -> namespace.query(query, mode), mode, left), wait);
    }

    @Override
    public CompletionStage<RevisionedReply> query(List<Query> several, ReadMode mode, Duration wait) {
        queries.incrementAndGet();
        freshness.set(mode);
        return recalls.read(left -> answer(() -> namespace.query(several, mode), mode, left), wait);
    }

    public int linearizableReads() {
        return linearizableReads.get();
    }

    /** From now on stale reads find no user and no token, as at a node that lags. */
    public void lagInAccounts() {
        lagsInAccounts = true;
    }

    /** From now on reads of a future revision wait for their full timeout. */
    public void waitForFutureRevisions() {
        waiting = true;
    }

    private CompletionStage<RevisionedReply> answer(Supplier<RevisionedReply> read, ReadMode mode, Duration wait) {
        return decide(wait, () -> {
            if (mode instanceof ReadMode.AtLeast atLeast && atLeast.revision() > namespace.revision()) {
                throw new ServiceException(ServiceException.Kind.UNAVAILABLE, "revision not reached in time");
            }
            return read.get();
        });
    }

    private CompletionStage<RevisionedReply> decide(Duration wait, Supplier<RevisionedReply> decision) {
        timeout.set(wait);
        ServiceException.Kind kind = outage.get();
        if (kind != null) {
            return CompletableFuture.failedFuture(new ServiceException(kind, "told to fail"));
        }
        return CompletableFuture.supplyAsync(decision, applyThread);
    }

    @Override
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        return namespace.changes().watch(path, onChange);
    }

    @Override
    public long revision() {
        return namespace.revision();
    }

    long logClockMillis() {
        return namespace.logClockMillis();
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public long accountsRevision() {
        return namespace.accountsRevision();
    }

    @Override
    public boolean hasUsers() {
        return namespace.hasUsers();
    }

    @Override
    public Limits limits() {
        return Limits.DEFAULT;
    }

    @Override
    public int featureLevel() {
        return namespace.featureLevel();
    }

    @Override
    public void close() {
        applyThread.shutdown();
        try {
            if (!applyThread.awaitTermination(10, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the apply thread did not stop");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        namespace.close();
    }
}
