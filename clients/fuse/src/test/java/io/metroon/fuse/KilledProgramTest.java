package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Translating;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program is killed while its change waits at a node that hangs. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class KilledProgramTest {
    private static final int APPENDS = ModelKernel.O_WRONLY | FileHandles.O_APPEND;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine machine = new Machine(node, MetroonPath.ROOT, false, Bug.NONE);
    private final ModelKernel kernel = machine.kernel;

    @BeforeEach
    void write() {
        kernel.mkdir(ROOT, "job");
        kernel.mkdir(ROOT, "job/other");
        kernel.writeFile(ROOT, "job/out", "old");
        kernel.writeFile(ROOT, "job/tmp", "killed");
        machine.catchUp();
    }

    @AfterEach
    void stop() throws IOException {
        try (node) {
            machine.close();
        }
    }

    private void kill(Runnable call) {
        machine.network.holdChanges();
        CompletableFuture<Thread> program = new CompletableFuture<>();
        CompletableFuture<Void> ended = inThread(() -> {
            program.complete(Thread.currentThread());
            call.run();
        });
        await().atMost(Duration.ofMinutes(1)).until(machine.network::holds);
        program.join().interrupt();
        assertThatThrownBy(ended::join).as("a change whose outcome is unknown").hasRootCauseMessage("EIO");
        machine.network.passLaterRequests();
    }

    private static CompletableFuture<Void> inThread(Runnable call) {
        return CompletableFuture.runAsync(call, task -> new Thread(task).start());
    }

    private Runnable change(String name) {
        return switch (name) {
            case "open" -> () -> kernel.open(ROOT, "job/out", ModelKernel.O_WRONLY | ModelKernel.O_TRUNC);
            case "truncate" -> () -> kernel.truncate(ROOT, "job/out", 0);
            case "append" -> {
                Descriptor log = kernel.open(ROOT, "job/out", APPENDS);
                yield () -> kernel.write(log, 3, "a record of the killed program");
            }
            case "unlink" -> () -> kernel.remove(ROOT, "job/out", false);
            default -> () -> kernel.rename(ROOT, "job/tmp", "job/out");
        };
    }

    @ParameterizedTest
    @CsvSource({"open, false", "truncate, false", "unlink, false", "rename, false", "append, false", "open, true"})
    void itsChange_landsBeforeWhatTheNextProgramWrites(String change, boolean isOpenAlready) {
        Descriptor inherited = isOpenAlready ? kernel.open(ROOT, "job/out", ModelKernel.O_WRONLY) : null;
        kill(change(change));

        CompletableFuture<Void> next = inThread(() -> {
            if (inherited == null) {
                kernel.writeFile(ROOT, "job/out", "new");
            } else {
                kernel.write(inherited, 0, "new");
                kernel.close(inherited);
            }
        });
        next.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
        machine.network.release();
        next.join();

        machine.client.close(); // waits for the calls in flight
        assertThat(rest.readString("/job/out")).isEqualTo("new");
    }

    @Test
    void itsChange_holdsUpAHandover() {
        kill(change("truncate"));

        assertThat(machine.volume.suspend(List.of())).isFalse();
    }

    @Test
    void itsChange_holdsUpNoRead_andNoChangeElsewhere() {
        kill(change("unlink"));

        assertThat(inThread(() -> {
                    kernel.writeFile(ROOT, "job/other/out", "new");
                    assertThat(kernel.readFile(ROOT, "job/tmp")).isEqualTo("killed");
                }))
                .succeedsWithin(Duration.ofSeconds(30));
    }

    /** As a child of make, whose output its parent and siblings share. */
    @Test
    void itsSplitAppend_leavesTheDescriptorUsable() {
        WholeAppends joining = new WholeAppends(
                new Translating.ToFiles<Request, Caller>(machine.operations().files(), Request::caller) {},
                caller -> 301);
        long handle = kernel.open(ROOT, "job/out", APPENDS).handle();
        joining.write(Request.of(ROOT), handle, 3, UTF_8.encode("a".repeat(300)), APPENDS, false);
        kill(() -> joining.write(Request.of(ROOT), handle, 303, UTF_8.encode("!"), APPENDS, false));
        machine.network.release();

        joining.write(Request.of(ROOT), handle, 304, UTF_8.encode("parent"), APPENDS, false);

        assertThat(rest.readString("/job/out")).endsWith("a!parent");
    }

    @Test
    void anUnmount_tellsOfItsWritesThatCantBeStored() throws IOException {
        Machine impatient = new Machine(node, MetroonPath.ROOT, false, Bug.NONE, Duration.ofSeconds(3));
        impatient.kernel.write(impatient.kernel.open(ROOT, "job/out", ModelKernel.O_WRONLY), 0, "new");
        impatient.network.close();

        assertThatThrownBy(impatient::close).isInstanceOf(LostChangesException.class);
    }
}
