package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RangeLock;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.DiskCache;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file stays open while its cluster is restored from a backup, which gives it a lower version. A second node plays the restored cluster. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class RestoredClusterTest {
    private static final MetroonPath FILE = MetroonPath.of("/f");
    private static final String SAVED = "as in the backup";

    private final InMemoryNode before = InMemoryNode.start();
    private final InMemoryNode restored = InMemoryNode.start();
    private final BlockingMetroonClient old = Machine.direct(before);

    @BeforeEach
    void backUp() {
        BlockingMetroonClient next = Machine.direct(restored);
        assertThat(next.putContent(FILE, SAVED).inode())
                .isEqualTo(old.putContent(FILE, SAVED).inode());
        // A restored cluster's revisions are above all that were given up.
        for (int i = 0; i < 30; i++) {
            next.putContent("/other", "");
        }
        old.putContent(FILE, "given up");
    }

    @AfterEach
    void stop() {
        before.close();
        restored.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stat", "fstat", "open", "read"})
    void aMount_showsTheRestoredFile(String firstCall) throws IOException {
        try (Machine machine = new Machine(before, MetroonPath.ROOT, false, Bug.NONE)) {
            ModelKernel kernel = machine.kernel;
            Descriptor file = kernel.open(ROOT, "f", ModelKernel.O_RDONLY);
            assertThat(kernel.read(file)).isEqualTo("given up");

            kernel.droppedPages.clear();
            machine.network.redirect(restored.url());
            machine.feed.loseNext();
            long gap = old.putContent("/other", "").version();
            machine.awaitFeed(gap);
            // Another thread tells the kernel.
            await().until(() -> kernel.droppedPages.contains(file.node()));

            switch (firstCall) {
                case "stat" -> assertThat(kernel.stat(ROOT, "f").size()).isEqualTo(SAVED.length());
                case "fstat" -> assertThat(kernel.stat(file).size()).isEqualTo(SAVED.length());
                case "open" -> assertThat(kernel.readFile(ROOT, "f")).isEqualTo(SAVED);
                default -> assertThat(kernel.read(file)).isEqualTo(SAVED);
            }
            assertThat(kernel.read(file)).isEqualTo(SAVED);
            kernel.close(file);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "openToWrite", "refresh", "lock", "invalidate"})
    void openFiles_showTheRestoredFile_afterEachCallThatPromisesNews(String call) throws IOException {
        try (Relay link = new Relay(before.url());
                MetroonClient client = MetroonClient.builder()
                        .endpoints(link.url())
                        .discovery(false)
                        .build();
                OpenFiles files = OpenFiles.over(client, OpenFiles.Settings.of("test"), DiskCache.NONE, () -> 0);
                OpenFile file = files.open(FILE, OpenOptions.READ)) {
            link.redirect(restored.url());

            switch (call) {
                case "open" -> files.open(FILE, OpenOptions.READ).close();
                case "openToWrite" -> files.open(FILE, OpenOptions.WRITE).close();
                case "refresh" -> file.refresh();
                case "lock" -> file.lock(new RangeLock(1, false, RangeLock.Type.SHARED, 0, 9, 1));
                default -> files.invalidateAll();
            }

            assertThat(file.read(0, ByteBuffer.allocate(100))).isEqualTo(SAVED.length());
            assertThat(file.stat().size()).isEqualTo(SAVED.length());
        }
    }
}
