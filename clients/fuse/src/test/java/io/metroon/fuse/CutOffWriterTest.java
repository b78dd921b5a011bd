package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.NodeClock;
import io.metroon.files.DiskCache;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount is cut off for longer than its lease while it sends a program's writes. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class CutOffWriterTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine machine = new Machine(node, MetroonPath.ROOT, false, Bug.NONE);
    private final ModelKernel kernel = machine.kernel;
    private final Descriptor file = kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT);

    @AfterEach
    void stop() throws IOException {
        try (node) {
            machine.close();
        }
    }

    private void awayWhile(Runnable others) {
        // A renewal may still be on its way.
        do {
            new NodeClock(node).outlastLeases();
        } while (rest.leases().list().stream()
                .anyMatch(lease -> !lease.remaining().isZero()));
        others.run();
        machine.network.release();
    }

    /** Writes two ranges and closes the file. Returns the errno of the close. */
    private String closeAwayWhile(int length, Runnable others) {
        machine.network.hold();
        kernel.write(file, 0, "a".repeat(length));
        kernel.write(file, length + 1, "b".repeat(length));
        CompletableFuture<String> closed = CompletableFuture.supplyAsync(this::close, task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(1)).until(machine.network::holds);
        awayWhile(others);
        return closed.join();
    }

    private String close() {
        return machine.outcome(
                () -> {
                    kernel.close(file);
                    return "closed";
                },
                () -> {});
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 100_000})
    void itsWrites_failIfAnotherClientHasChangedTheFile(int length) {
        assertThat(closeAwayWhile(length, () -> rest.putContent("/f", "newer"))).isEqualTo("ESTALE");
        assertThat(rest.readString("/f")).isEqualTo("newer");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 100_000})
    void itsWrites_landIfOthersHaveOnlyMovedTheFile(int length) {
        assertThat(closeAwayWhile(length, () -> rest.rename("/f", "/g"))).isEqualTo("closed");
        assertThat(rest.readString("/g")).isEqualTo("a".repeat(length) + "\0" + "b".repeat(length));
    }

    @ParameterizedTest
    @CsvSource({"truncate, newer", "punchHole, newer", "write, newer", "copy, ''"})
    void changesThatAreNeverBuffered_failLikeWrites_andLandWhenRepeated(String call, String newer) throws IOException {
        rest.putContent("/f", "older");
        MetroonPath source = rest.putContent("/source", "copied").path();
        // No write is buffered near a quota.
        rest.quotas().set(new Quota.Directory(MetroonPath.ROOT), Quota.NONE.withBytes(100_000));
        try (Relay link = new Relay(node.url());
                MetroonClient client = MetroonClient.builder()
                        .endpoints(link.url())
                        .discovery(false)
                        .build();
                OpenFiles files = OpenFiles.over(client, OpenFiles.Settings.of("test"), DiskCache.NONE, () -> 0);
                OpenFile from = files.open(source, OpenOptions.READ);
                OpenFile open = files.open(MetroonPath.of("/f"), OpenOptions.WRITE)) {
            Runnable change = switch (call) {
                case "truncate" -> () -> open.truncate(1);
                case "punchHole" -> () -> open.punchHole(0, 2);
                case "write" -> () -> open.write(0, ByteBuffer.allocate(2));
                default -> () -> open.copyFrom(from);
            };
            link.holdChanges();
            CompletableFuture<Void> late = CompletableFuture.runAsync(change, task -> new Thread(task).start());
            await().atMost(Duration.ofMinutes(1)).until(link::holds);
            awayWhile(() -> rest.putContent("/f", newer));
            link.release();

            assertThatThrownBy(late::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.code()).isEqualTo("ESTALE"));
            assertThat(rest.readString("/f")).isEqualTo(newer);
            change.run();
            assertThat(rest.readString("/f")).isNotEqualTo(newer);
        }
    }

    /** After EOPNOTSUPP the kernel would copy with new writes, which are not late. */
    @Test
    void aLateCopy_isNotLeftToTheKernel() {
        rest.putContent("/source", new byte[4 << 20]);
        Descriptor source = kernel.open(ROOT, "source", ModelKernel.O_RDONLY);
        machine.network.holdChanges();
        CompletableFuture<String> copied = CompletableFuture.supplyAsync(
                () -> machine.outcome(
                        () -> machine.operations().files().copy(source.handle(), file.handle(), 4 << 20), () -> {}),
                task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(1)).until(machine.network::holds);
        awayWhile(() -> rest.putContent("/f", "newer"));

        assertThat(copied.join()).isEqualTo("ESTALE");
    }

    @Test
    void whatItWritesWhenItIsBack_lands() {
        machine.network.hold();
        awayWhile(() -> rest.putContent("/f", "newer"));

        assertThat(kernel.readFile(ROOT, "f")).isEqualTo("newer");
        kernel.write(file, 0, "f");

        assertThat(close()).isEqualTo("closed");
        assertThat(rest.readString("/f")).isEqualTo("fewer");
    }
}
