package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.OpenFiles;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadableFileTest {
    private static final MetroonPath FILE = MetroonPath.of("/f");
    private static final MetroonPath OTHER = MetroonPath.of("/other");
    private static final int BYTES = 100_000;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient direct = node.client().blocking();
    private final Relay relay = new Relay(node.url());
    private final MetroonClient client =
            MetroonClient.builder().endpoints(relay.url()).discovery(false).build();
    private final OpenFiles files = OpenFiles.over(client, OpenFiles.Settings.of("test"));

    @AfterEach
    void stop() throws IOException {
        files.close();
        client.close();
        relay.close();
        node.close();
    }

    /** Renames when the open has seen the file, and has no handle yet. */
    private ReadableFile openAroundRename(MetroonPath from, MetroonPath to) {
        direct.putContent(FILE, new byte[BYTES]);
        relay.holdChanges();
        CompletableFuture<ReadableFile> opened = CompletableFuture.supplyAsync(() -> ReadableFile.open(files, FILE));
        await().atMost(Duration.ofMinutes(1)).until(relay::holds);
        direct.rename(from, to, RenameMode.REPLACE);
        relay.release();
        return opened.join();
    }

    @Test
    void anOpenThatAReplacementOvertakes_readsTheNewFile_alsoAfterItsDelete() throws IOException {
        direct.putContent(OTHER, new byte[2 * BYTES]);
        try (ReadableFile file = openAroundRename(OTHER, FILE)) {
            direct.delete(FILE, false);

            assertThat(file.read(0, ByteBuffer.allocate(3 * BYTES))).isEqualTo(2 * BYTES);
        }
    }

    @Test
    void aReadThatThrows_leavesThePositionAndTheBuffer() throws IOException {
        direct.putContent(FILE, new byte[40 * BYTES]);
        ByteBuffer rest = ByteBuffer.allocate(40 * BYTES);
        try (MetroonInputStream in = new MetroonInputStream(ReadableFile.open(files, FILE), bytes -> {})) {
            assertThat(in.read()).isZero();
            relay.hold();
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> in.read(rest)).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
            relay.release();

            assertThat(rest.position()).isZero();
            assertThat(in.read(rest)).isEqualTo(40 * BYTES - 1);
        }
    }

    @Test
    void aLargeFileBehindALink_isRead_alsoAfterItsDelete() throws IOException {
        direct.putContent(FILE, new byte[BYTES]);
        direct.createSymlink(OTHER, Octets.of("f"));
        try (ReadableFile file = ReadableFile.open(files, OTHER)) {
            direct.delete(FILE, false);

            assertThat(file.read(0, ByteBuffer.allocate(BYTES))).isEqualTo(BYTES);
        }
    }

    @Test
    void thePathHandleOfALink_opensItsTarget_untilThatIsReplaced() throws IOException {
        long inode = direct.putContent(FILE, new byte[BYTES]).inode();
        direct.createSymlink(OTHER, Octets.of("f"));
        MetroonPathHandle handle = new MetroonPathHandle("/other", inode, MetroonPathHandle.ANY);
        try (ReadableFile file = handle.open(files, direct)) {
            assertThat(file.stat.size()).isEqualTo(BYTES);
        }

        direct.delete(FILE, false);
        assertThatThrownBy(() -> handle.open(files, direct)).isInstanceOf(InvalidPathHandleException.class);
        direct.putContent(FILE, new byte[BYTES]);
        assertThatThrownBy(() -> handle.open(files, direct)).isInstanceOf(InvalidPathHandleException.class);
        assertThatThrownBy(() -> new MetroonPathHandle("/f/below", inode, MetroonPathHandle.ANY).open(files, direct))
                .isInstanceOf(InvalidPathHandleException.class);
    }

    @Test
    void anOpenThatAMoveOvertakes_findsNoFile() {
        assertThatThrownBy(() -> openAroundRename(FILE, OTHER))
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.isNotFound()).isTrue());
    }
}
