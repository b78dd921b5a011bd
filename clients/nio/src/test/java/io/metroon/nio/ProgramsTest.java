package io.metroon.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.LockObtainFailedException;
import org.apache.lucene.store.NIOFSDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that know nothing of Metroon work on the provider. */
class ProgramsTest {
    private static final String BUSY_POOL = """
    for (int i = 0; i < 100; i++) {
        java.util.concurrent.ForkJoinPool.commonPool().execute(new java.util.concurrent.Semaphore(0)::acquireUninterruptibly);
    }
    """;
    private static final String UNCLOSED_LOG = """
    Files.newBufferedWriter(reports.resolve("log")).append("main").flush();
    var late = new java.io.PrintStream(Files.newOutputStream(reports.resolve("hook")));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        Files.exists(reports);
        late.append("hook").flush();
    }));
    """;

    private static final String EXIT_DURING_A_CLOSE = """
    var last = new java.io.PrintStream(Files.newOutputStream(reports.resolve("last")));
    last.print("last words");
    Thread.ofPlatform().daemon().start(last::close);
    Thread.sleep(300); // nothing shows that the close has reached its wait
    System.exit(0);
    """;

    private final InMemoryNode node = InMemoryNode.start();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theZipFileSystem_writesAndReadsAnArchive() throws IOException {
        try (FileSystem metroon = ProviderTest.open(node, "127.0.0.1")) {
            Path archive = metroon.getPath("/a.zip");
            for (String name : List.of("one", "two")) {
                try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
                    Files.writeString(zip.getPath(name), name.repeat(100_000));
                }
            }
            try (FileSystem zip = FileSystems.newFileSystem(archive)) {
                assertThat(Files.readString(zip.getPath("one"))).isEqualTo("one".repeat(100_000));
                assertThat(Files.size(zip.getPath("two"))).isEqualTo(300_000);
            }
        }
    }

    @Test
    @Tag("full")
    void lucene_commitsMergesAndSearches_withOneWriter() throws IOException {
        try (FileSystem here = ProviderTest.open(node, "127.0.0.1");
                FileSystem there = ProviderTest.open(node, "localhost");
                Directory index = new NIOFSDirectory(here.getPath("/index"));
                Directory same = new NIOFSDirectory(there.getPath("/index"));
                IndexWriter writer = new IndexWriter(index, new IndexWriterConfig())) {
            for (int number = 1; number <= 300; number++) {
                writer.addDocument(List.of(new TextField("text", "word" + number % 3, Field.Store.YES)));
                if (number % 100 == 0) {
                    writer.commit();
                }
            }
            writer.forceMerge(1);
            writer.commit();

            assertThatThrownBy(() -> new IndexWriter(same, new IndexWriterConfig()))
                    .isInstanceOf(LockObtainFailedException.class);
            try (DirectoryReader reader = DirectoryReader.open(same)) {
                assertThat(new IndexSearcher(reader).count(new TermQuery(new Term("text", "word1"))))
                        .isEqualTo(100);
            }
        }
    }

    @Test
    @Tag("full")
    void theFirstExampleOfTheManual_runs_withoutTheCommonPool_andItsExitStoresWhatWasFlushed(@TempDir Path work)
            throws Exception {
        assertThat(runFirstExample(work, node.url(), UNCLOSED_LOG, example -> {}))
                .endsWith("hello\n");

        assertThat(node.client().blocking().readString("/reports/today.txt")).isEqualTo("hello");
        assertThat(node.client().blocking().readString("/reports/log")).isEqualTo("main");
        assertThat(node.client().blocking().readString("/reports/hook")).isEqualTo("hook");
    }

    @Test
    @Tag("full")
    void anExit_waitsForACloseInAnotherThread(@TempDir Path work) throws Exception {
        try (Relay relay = new Relay(node.url())) {
            relay.holdWith("last words");

            String output = runFirstExample(work, relay.url(), EXIT_DURING_A_CLOSE, example -> {
                await().atMost(1, TimeUnit.MINUTES).until(relay::holds);
                await().during(2, TimeUnit.SECONDS).until(example::isAlive);
                relay.release();
            });

            assertThat(output).endsWith("hello\n");
        }
        assertThat(node.client().blocking().readString("/reports/last")).isEqualTo("last words");
    }

    /** Returns the output. */
    private static String runFirstExample(Path work, String url, String furtherLines, Consumer<Process> meanwhile)
            throws Exception {
        String page = Files.readString(Path.of("../../docs/nio.md"));
        int start = page.indexOf("```java") + "```java".length();
        String lines = page.substring(start, page.indexOf("```", start))
                .replace("127.0.0.1:8420", URI.create(url).getAuthority());
        Path source = Files.writeString(
                work.resolve("Example.java"),
                "import java.net.URI; import java.nio.file.*; class Example { public static void main(String[] none) throws Exception {"
                        + BUSY_POOL + lines + furtherLines + "}}");
        Path output = work.resolve("output");

        Process example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ActiveProcessorCount=4",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            meanwhile.accept(example);
            assertThat(example.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            example.destroyForcibly();
        }
        return Files.readString(output);
    }
}
