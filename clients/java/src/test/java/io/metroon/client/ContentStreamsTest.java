package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading and writing content with streams, and to local files. */
class ContentStreamsTest {
    private static final byte[] LARGE = new byte[5_000_001];

    static {
        new Random(1).nextBytes(LARGE);
    }

    @TempDir
    Path temporary;

    private LoopbackCluster cluster;
    private MetroonClient client;
    private BlockingMetroonClient fs;

    @BeforeEach
    void start() {
        cluster = LoopbackCluster.start(1);
        client = MetroonClient.builder()
                .endpoints(cluster.endpoints())
                .discovery(false)
                .build();
        fs = client.blocking();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void anUploadThatCannotBeRepeated_hasAnUnknownOutcome_ifAllOfItWasSent() {
        cluster.node(1).failUploads(Fault.DROP_AFTER);

        assertThatThrownBy(() -> fs.putContent("/f", ContentSource.once(new ByteArrayInputStream(LARGE))))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("can't be sent again");

        assertThat(fs.getContent("/f")).isEqualTo(LARGE);
    }

    @Test
    @Tag("full")
    void aDownloadIntoAStreamThatWaits_endsWithTheClient() throws Exception {
        fs.putContent("/f", LARGE);
        CompletableFuture<Void> writing = new CompletableFuture<>();
        CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
        OutputStream slow = new OutputStream() {
            @Override
            public void write(int one) {
                writing.complete(null);
                mayGoOn.join();
            }
        };
        var download = CompletableFuture.runAsync(() -> fs.getContent("/f", slow));
        writing.get(1, TimeUnit.MINUTES);

        client.close();

        try {
            assertThat(download)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(UnavailableException.class);
        } finally {
            mayGoOn.complete(null);
        }
    }

    @Test
    void open_readsEverything_alsoWhenTheConnectionBreaks() throws IOException {
        fs.putContent("/f", LARGE);
        cluster.node(1).fail(Fault.DROP_HALFWAY, Fault.DROP_HALFWAY);
        try (InputStream in = fs.open("/f")) {
            assertThat(in.readAllBytes()).isEqualTo(LARGE);
            assertThat(in.read()).isEqualTo(-1);
        }
        assertThat(cluster.node(1).requests()).anyMatch(request -> request.contains("bytes=2500000-"));
    }

    @Test
    void open_refusesAMissingFile_beforeTheFirstRead() {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> fs.open("/none"))
                .matches(RefusedException::isNotFound);
    }

    @Test
    @Tag("full")
    void aStreamThatIsClosedEarly_endsItsDownload() throws IOException {
        fs.putContent("/f", LARGE);
        InputStream in = fs.open("/f");
        assertThat(in.read()).isEqualTo(LARGE[0] & 0xFF);
        in.close();
        assertThatExceptionOfType(IOException.class).isThrownBy(in::read);
        long beginNanos = System.nanoTime();
        client.close(); // waits up to 5 s for calls in flight
        assertThat(System.nanoTime() - beginNanos).isLessThan(4_000_000_000L);
    }

    @Test
    void parts_endWhereTheFileEnds() throws IOException {
        fs.putContent("/f", "0123456789");
        assertThat(fs.getContent("/f", 2, 3)).asString().isEqualTo("234");
        assertThat(fs.getContent("/f", 8, 100)).asString().isEqualTo("89");
        assertThat(fs.getContent("/f", 10, 100)).isEmpty();
        assertThat(fs.getContent("/f", 3, 0)).isEmpty();
        try (InputStream in = fs.open("/f", 7, Long.MAX_VALUE)) {
            assertThat(in.readAllBytes()).asString().isEqualTo("789");
        }
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> fs.getContent("/f", -1, 1));
    }

    @Test
    void aPart_isRight_alsoWhenAProxyIgnoresRanges() {
        fs.putContent("/f", "0123456789");
        cluster.node(1).ignoreRanges();
        assertThat(fs.getContent("/f", 2, 3)).asString().isEqualTo("234");
    }

    @Test
    void create_storesWhenTheStreamIsClosed() throws IOException {
        try (OutputStream small = fs.create("/small");
                OutputStream large = fs.create("/large")) {
            small.write('x');
            large.write(LARGE, 0, 1_000_000);
            large.write(LARGE, 1_000_000, LARGE.length - 1_000_000);
            assertThat(fs.exists("/small")).isFalse();
            assertThat(fs.exists("/large")).isFalse();
        }
        assertThat(fs.getContent("/small")).asString().isEqualTo("x");
        assertThat(fs.getContent("/large")).isEqualTo(LARGE);
    }

    @Test
    void create_thatIsRefused_failsToClose_withTheReason() throws IOException {
        OutputStream out = fs.create("/none/f");
        out.write(1);
        assertThatExceptionOfType(IOException.class).isThrownBy(out::close).withCauseInstanceOf(RefusedException.class);
        out.close();
    }

    @Test
    void aWriterThatThrows_changesNothing_alsoIfItHasClosedTheStream() throws IOException {
        fs.putContent("/f", "old");
        assertThatExceptionOfType(UncheckedIOException.class)
                .isThrownBy(() -> fs.create("/f", out -> {
                    try (OutputStream zipped = new GZIPOutputStream(out)) {
                        zipped.write(1);
                        throw new IOException("no more input");
                    }
                }));
        assertThat(fs.getContent("/f")).asString().isEqualTo("old");

        fs.create("/f", out -> {
            try (OutputStream zipped = new GZIPOutputStream(out)) {
                zipped.write(7);
            }
        });
        try (InputStream in = new GZIPInputStream(fs.open("/f"))) {
            assertThat(in.readAllBytes()).containsExactly(7);
        }
    }

    @Test
    void aReplacedLocalFile_isPrivateUntilItIsComplete_andKeepsItsOwnerWhereThatIsAllowed() throws IOException {
        Path file = Files.createFile(temporary.resolve("f"));
        if (Files.getAttribute(file, "unix:uid").equals(0)) {
            Files.setAttribute(file, "unix:uid", 4711);
        }
        Files.setAttribute(file, "unix:mode", 0440);
        Map<String, Object> before = Files.readAttributes(file, "unix:uid,gid,mode");

        LocalFile.replace(file, out -> {
            assertThat(temporary).isDirectoryContaining(part -> !part.equals(file) && isPrivate(part));
            return 0;
        });

        assertThat(Files.readAttributes(file, "unix:uid,gid,mode")).isEqualTo(before);
    }

    private static boolean isPrivate(Path file) {
        try {
            return Files.getPosixFilePermissions(file).equals(PosixFilePermissions.fromString("rw-------"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    void aFailedDownload_leavesTheLocalFile_andNothingElse() throws IOException {
        Path file = Files.writeString(temporary.resolve("f"), "old");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> fs.download("/none", file));
        assertThat(file).hasContent("old");

        fs.putContent("/f", "new");
        assertThat(fs.download("/f", file)).isEqualTo(3);
        assertThat(file).hasContent("new");
        assertThat(temporary).isDirectoryContaining(file::equals).isDirectoryNotContaining("glob:**.part");
        assertThat(fs.upload(file, "/copy").size()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSourceThatThrowsAnUncheckedException_failsTheUpload_andIsClosed(boolean quick) {
        RuntimeException bug = new IllegalStateException("bug");
        CompletableFuture<Void> closed = new CompletableFuture<>();
        ContentSource unreadable = () -> new ByteArrayInputStream(LARGE) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                throw bug;
            }

            @Override
            public void close() {
                closed.complete(null);
            }
        };

        requireLocalFailure(
                quick,
                Runnable::run,
                () -> {
                    throw bug;
                },
                bug);
        requireLocalFailure(quick, Runnable::run, unreadable, bug);
        assertThat(closed).isDone();
    }

    @ParameterizedTest
    @CsvSource({"true,0", "true,1", "false,0", "false,1", "false,2"})
    void anExecutorThatRejectsATask_failsTheUpload_andLeavesNoSourceOpen(boolean quick, int accepted) {
        RuntimeException full = new RejectedExecutionException("full");
        AtomicInteger tasks = new AtomicInteger();
        Executor executor = task -> {
            if (tasks.getAndIncrement() == accepted) {
                throw full;
            }
            task.run();
        };
        AtomicInteger open = new AtomicInteger();
        ContentSource source = () -> {
            open.incrementAndGet();
            return new ByteArrayInputStream(LARGE) {
                @Override
                public void close() {
                    open.decrementAndGet();
                }
            };
        };

        requireLocalFailure(quick, executor, source, full);
        assertThat(open).hasValue(0);
    }

    private void requireLocalFailure(boolean quick, Executor executor, ContentSource source, Throwable cause) {
        try (MetroonClient own = MetroonClient.builder()
                .endpoints(cluster.endpoints())
                .discovery(false)
                .quickStart(quick)
                .executor(executor)
                .build()) {
            assertThat(own.putContent("/f", source))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(UncheckedIOException.class)
                    .havingRootCause()
                    .isSameAs(cause);
        }
        assertThat(fs.exists("/f")).isFalse();
    }
}
