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
import io.metroon.client.Precondition;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.client.WatchEvent;
import io.metroon.node.MetroonNode;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with a real node in this process, and the examples of docs/java.md. */
class JavaClientTest {
    private static final Path PAGE = Path.of("../../docs/java.md");
    private static final Pattern CODE = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern PRINTED = Pattern.compile("println\\(.*\\); // (.*)");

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
        return new String(fs.getContent(path), StandardCharsets.UTF_8);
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
    void theExamplesOfThePage_compile_andPrintWhatItShows() throws Exception {
        String page = Files.readString(PAGE);
        String examples = String.join(
                "\n", CODE.matcher(page).results().map(block -> block.group(1)).toList());
        Path source = temporary.resolve("Examples.java");
        Files.writeString(
                source,
                """
                import io.metroon.client.*;
                import java.io.*;
                import java.nio.charset.StandardCharsets;
                import java.nio.file.Files;
                import java.nio.file.Path;
                import java.util.*;
                import java.util.concurrent.*;
                public class Examples {
                    public static void run(PrintStream console) throws Exception {
                """ + examples.replace("System.out.println", "console.println").replace("http://127.0.0.1:8420", url)
                        + "}}");
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-cp",
                        classPath,
                        "-d",
                        temporary.toString(),
                        source.toString());
        assertThat(compiled).as(errors.toString(StandardCharsets.UTF_8)).isZero();

        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (var loader = new java.net.URLClassLoader(
                new java.net.URL[] {temporary.toUri().toURL()})) {
            loader.loadClass("Examples")
                    .getMethod("run", PrintStream.class)
                    .invoke(null, new PrintStream(printed, true, StandardCharsets.UTF_8));
        }
        List<String> shown = PRINTED.matcher(examples)
                .results()
                .map((MatchResult line) -> line.group(1))
                .toList();
        assertThat(printed.toString(StandardCharsets.UTF_8).lines()).containsExactlyElementsOf(shown);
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
