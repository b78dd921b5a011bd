package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ContentSummary;
import io.metroon.client.HeldLock;
import io.metroon.client.MetroonClient;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.client.WatchEvent;
import io.metroon.node.MetroonNode;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with a real node in this process. */
class JavaClientTest {
    @TempDir
    static Path temporary;

    private static final Vertx VERTX = Vertx.vertx();
    private static String url = "";
    private static MetroonClient client;
    private static BlockingMetroonClient fs;

    @BeforeAll
    static void start() throws Exception {
        List<NodeConfig.Addresses> members =
                List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0)));
        Path data = temporary.resolve("data");
        new ClusterBootstrap(members).format(1, data);
        MetroonNode node = new MetroonNode(new NodeConfig(1, data, members));
        VERTX.deployVerticle(node).compose(deployed -> node.serving()).await(60, TimeUnit.SECONDS);
        url = "http://127.0.0.1:" + node.httpPort();
        client = MetroonClient.builder().endpoints(url).discovery(false).build();
        fs = client.blocking();
        client.ping().join();
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        VERTX.close().await(60, TimeUnit.SECONDS);
    }

    private static String text(String path) {
        return fs.readString(path);
    }

    @Test
    void appends_ofSeveralThreads_areAllKept() {
        fs.putContent("/log", "");
        IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.runAsync(() -> fs.append("/log", new byte[] {(byte) ('a' + i)})))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(text("/log").chars().sorted().mapToObj(Character::toString))
                .containsExactly("a", "b", "c", "d", "e", "f", "g", "h");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.append("/no-log", new byte[1]))
                .matches(RefusedException::isNotFound);
    }

    @Test
    void parts_areReadAndEndWithTheFile() {
        fs.putContent("/digits", "0123456789");
        assertThat(fs.getContent("/digits", 8, 100)).asString().isEqualTo("89");
        assertThat(fs.getContent("/digits", 10, 1)).isEmpty();
    }

    @Test
    void copy_keepsContentAndAttributes_andReplacesNothing() {
        fs.putContent("/a & b", "text");
        fs.setMode("/a & b", 0600);
        fs.setXattr("/a & b", "k", "v");
        fs.copy("/a & b", "/copy");
        assertThat(text("/copy")).isEqualTo("text");
        assertThat(fs.stat("/copy").mode()).isEqualTo(0600);
        assertThat(fs.getXattr("/copy", "k")).hasValue(Octets.of("v"));
        assertThat(fs.getXattr("/copy", "none")).isEmpty();
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.copy("/a & b", "/copy"))
                .matches(RefusedException::isAlreadyExists);
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.copy("/nothing", "/copy-2"))
                .matches(RefusedException::isNotFound);
    }

    @Test
    void symlinks_areReadAndNotOnlyFollowed() {
        fs.createFile("/target", Attributes.NONE.mode(0640));
        fs.createSymlink("/link", "/target");
        assertThat(fs.stat("/link").mode()).isEqualTo(0640);
        assertThat(fs.stat("/link", false).isSymlink()).isTrue();
        assertThat(fs.readSymlink("/link")).hasToString("/target");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> fs.readSymlink("/target"));
    }

    @Test
    void walk_find_andContentSummary_seeTheWholeTree() {
        fs.createDirectories("/tree/b");
        fs.putContent("/tree/a.txt", "12345");
        fs.putContent("/tree/b/c.txt", "123");
        fs.putContent("/tree/b/d", "1");
        assertThat(fs.walk("/tree").map(stat -> stat.path().toString()))
                .containsExactly("/tree", "/tree/a.txt", "/tree/b", "/tree/b/c.txt", "/tree/b/d");
        assertThat(fs.find("/tree", "*.txt").map(stat -> stat.path().toString()))
                .containsExactly("/tree/a.txt", "/tree/b/c.txt");
        assertThat(fs.contentSummary("/tree")).isEqualTo(new ContentSummary(9, 3, 2));
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.contentSummary("/no-tree"))
                .matches(RefusedException::isNotFound);
        fs.rename("/tree/a.txt", "/tree/b/d", RenameMode.REPLACE);
        fs.delete("/tree", true);
        assertThat(fs.exists("/tree")).isFalse();
    }

    @Test
    void aLock_keepsOthersOut_exceptThroughItsOwnClient() {
        fs.createDirectories("/jobs");
        long earlier;
        try (HeldLock lock = fs.lock("/jobs")) {
            earlier = lock.fence();
            assertThat(lock.isHeld()).isTrue();
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> fs.createFile("/jobs/1"))
                    .matches(RefusedException::isLocked);
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> fs.lock("/jobs", Duration.ZERO))
                    .matches(RefusedException::isLocked);
            lock.client().createFile("/jobs/1");
            lock.client().putContent("/jobs/1", "done");
            try (HeldLock other = lock.client().lock("/other-jobs")) {
                other.client().putContent("/jobs/1", "with both locks");
                other.client().putContent("/other-jobs", "with both locks");
            }
        }
        fs.createFile("/jobs/2");
        try (HeldLock next = fs.lock("/jobs")) {
            assertThat(next.fence()).isGreaterThan(earlier);
        }
    }

    @Test
    void aConditionOnContent_ignoresAttributes_andNoticesAnotherWrite() {
        fs.putContent("/counter", "1");
        fs.setMode("/counter", 0600);
        Stat seen = fs.stat("/counter");
        Operation increment = new Operation.PutContent("/counter", "2").onlyIf(Precondition.contentUnchanged(seen));
        fs.execute(increment);
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.execute(increment))
                .matches(RefusedException::isConditionFailed);
    }

    @Test
    void anOwnKey_takesEffectOnce_alsoFromAnotherClient() {
        Attributes attributes = Attributes.NONE.xattr("one", Octets.of("1")).xattr("two", Octets.of("2"));
        Operation create = Operation.Create.file("/once").with(attributes);
        assertThat(fs.execute(create, "invoice-3").replayed()).isFalse();
        fs.delete("/once");
        try (MetroonClient later = MetroonClient.create(url)) {
            assertThat(later.blocking().execute(create, "invoice-3").replayed()).isTrue();
            assertThat(later.blocking().exists("/once")).isFalse();
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> later.blocking().execute(new Operation.Delete("/log"), "invoice-3"))
                    .matches(refused -> refused.code().equals("EKEYREUSED"));
        }
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> fs.execute(create, "a \"key\""));
    }

    @Test
    void watch_callsTheAction_untilItIsCancelled() throws Exception {
        fs.createDirectories("/watched");
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        CompletableFuture<Void> watch = fs.watch("/watched", events::add);
        assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(WatchEvent.Progress.class);
        fs.createFile("/watched/f");
        assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(WatchEvent.Changes.class);
        assertThat(watch.cancel(true)).isTrue();
    }

    @Test
    void aTransaction_changesAllAtOneRevision_orNothing() {
        Stat old = fs.putContent("/account", "1");
        fs.putContent("/account", "2");
        Transaction late = fs.transaction()
                .createDirectory("/books")
                .rename("/account", "/books/account", RenameMode.REPLACE)
                .add(new Operation.PutContent("/books/account", "3").onlyIf(Precondition.contentUnchanged(old)));
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(late::commit)
                .matches(RefusedException::isConditionFailed);
        assertThat(fs.exists("/books")).isFalse();
        assertThat(text("/account")).isEqualTo("2");

        Transaction move = fs.transaction()
                .createDirectory("/books")
                .putContent("/books/account", "3")
                .delete("/account");
        assertThat(move.commit("move-1")).hasSize(3).noneMatch(Outcome.Done::replayed);
        assertThat(move.commit("move-1")).hasSize(3).allMatch(Outcome.Done::replayed);
        assertThat(fs.stat("/books/account").ctime())
                .isEqualTo(fs.stat("/books").ctime());
        assertThat(client.transaction(List.of(Operation.Create.file("/account")))
                        .join())
                .hasSize(1);
    }

    @Test
    void aTransaction_thatReadsOrIsEmpty_isRefused() {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(fs.transaction().createFile("/unmade").add(new Operation.GetStat("/"))::commit)
                .withMessageContaining("operation 1 reads");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(fs.transaction()::commit)
                .withMessageContaining("at least one");
    }

    @Test
    void aPinnedRevision_showsLargeContentThatWasReplaced() {
        byte[] large = new byte[200_000];
        fs.putContent("/pinned", large);
        BlockingMetroonClient then = fs.reading(ReadMode.at(fs.pin()));
        fs.putContent("/pinned", "small");

        assertThat(then.stat("/pinned").size()).isEqualTo(large.length);
        assertThat(then.getContent("/pinned")).isEqualTo(large);
        assertThat(fs.cluster().retained().pins()).isPositive();
    }
}
