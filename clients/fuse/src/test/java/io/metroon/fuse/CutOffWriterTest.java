package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.NodeClock;
import io.metroon.fuse.ModelKernel.Descriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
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
