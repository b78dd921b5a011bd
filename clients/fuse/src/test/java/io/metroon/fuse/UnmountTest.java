package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.HeldLock;
import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.kernel.ErrnoException;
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

/** What the end of a mount, and the fsync of its directory that may precede it, tell of buffered writes. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class UnmountTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Machine mount(boolean delegates) {
        rest.putContent("/f", "old");
        return new Machine(node, MetroonPath.ROOT, delegates, Bug.NONE);
    }

    /** Returns a descriptor whose write is lost. Only the close of a killed program and the writing of a mapped page have failed. */
    @SuppressWarnings("try") // the lock works by being held
    private Descriptor loseWrite(Machine machine) {
        Descriptor file = machine.kernel.open(ROOT, "f", ModelKernel.O_WRONLY);
        try (HeldLock foreign = rest.lock("/f")) {
            machine.kernel.write(file, 0, "new");
            closeKilled(machine, file);
            assertThatThrownBy(() -> machine.kernel.writeBack(file, "page")).hasMessage("EBUSY");
        }
        return file;
    }

    private static void closeKilled(Machine machine, Descriptor file) {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> machine.operations().files().flush(file.handle(), 0))
                .isInstanceOf(ErrnoException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    private static void release(Machine machine, Descriptor file) {
        assertThatThrownBy(() -> machine.operations().files().release(file.handle()))
                .hasMessage("EBUSY");
    }

    /** Loses a write of which no program hears, in this process or an earlier one. */
    private void loseUntold(Machine machine, String how) {
        if (how.equals("in a crash")) {
            Descriptor file = machine.kernel.open(ROOT, "f", ModelKernel.O_WRONLY);
            machine.kernel.write(file, 0, "new");
            machine.restart(true, () -> {});
            assertThatThrownBy(() -> machine.kernel.close(file)).hasMessage("EIO");
            return;
        }
        release(machine, loseWrite(machine));
        if (how.equals("before a remount")) {
            machine.restart(false, () -> {});
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"now", "before a remount", "in a crash"})
    void aLossOfWhichNoProgramWasTold_failsTheUnmount(String how) {
        Machine machine = mount(false);
        loseUntold(machine, how);
        machine.kernel.stat(ROOT, "f");

        assertThatThrownBy(machine.volume::awaitStored).isInstanceOf(LostChangesException.class);
        assertThatThrownBy(machine::close)
                .isInstanceOf(LostChangesException.class)
                .hasMessageContaining("/f");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "rewrite", "replace", "remove"})
    void aLossBeforeARemount_stopsNoChange_andEndsAsAnyOther(String remedy) {
        Machine machine = mount(false);
        loseUntold(machine, "before a remount");
        machine.kernel.mkdir(ROOT, "beside");

        switch (remedy) {
            case "sync" -> assertThatThrownBy(machine::sync).hasMessage("EIO");
            case "rewrite" -> machine.kernel.writeFile(ROOT, "f", "again");
            case "replace" -> {
                machine.kernel.stat(ROOT, "f");
                machine.kernel.writeFile(ROOT, "f.new", "again");
                machine.kernel.rename(ROOT, "f.new", "f");
            }
            default -> {
                machine.kernel.stat(ROOT, "f");
                machine.kernel.remove(ROOT, "f", false);
            }
        }

        assertThatCode(machine::close).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "close", "fsync", "rewrite", "remove"})
    void aLossThatIsReportedOrDiscarded_doesNot(String remedy) {
        Machine machine = mount(false);
        Descriptor file = loseWrite(machine);
        switch (remedy) {
            case "write" ->
                assertThatThrownBy(() -> machine.kernel.write(file, 0, "more")).hasMessage("EBUSY");
            case "close" ->
                assertThatThrownBy(() -> machine.operations().files().flush(file.handle(), 0))
                        .hasMessage("EBUSY");
            case "fsync" ->
                assertThatThrownBy(() -> machine.operations().files().sync(file.handle()))
                        .hasMessage("EBUSY");
            default -> {}
        }
        release(machine, file);
        switch (remedy) {
            case "rewrite" -> machine.kernel.writeFile(ROOT, "f", "again");
            case "remove" -> machine.kernel.remove(ROOT, "f", false);
            default -> {}
        }

        assertThatCode(machine::close).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSyncOfTheMountedDirectory_reportsALossOnce(boolean delegates) throws IOException {
        try (Machine machine = mount(delegates)) {
            release(machine, loseWrite(machine));

            assertThatThrownBy(machine::sync).hasMessage("EIO");
            machine.sync();
        }
    }

    @Test
    void aSyncOfTheMountedDirectory_leavesALossToItsWriter() throws IOException {
        try (Machine machine = mount(false)) {
            Descriptor file = loseWrite(machine);

            machine.sync();

            assertThatThrownBy(() -> machine.kernel.close(file)).hasMessage("EBUSY");
        }
    }

    /** Near a quota, pages are written without a buffer. Returns a mapped file of which a page was refused. */
    @SuppressWarnings("try") // the lock works by being held
    private Descriptor losePage(Machine machine) {
        rest.quotas().set(new Quota.Directory(MetroonPath.ROOT), Quota.NONE.withBytes("old".length()));
        Descriptor mapped = machine.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
        machine.kernel.read(mapped);
        try (HeldLock foreign = rest.lock("/f")) {
            assertThatThrownBy(() -> machine.kernel.writeBack(mapped, "new")).hasMessage("EBUSY");
        }
        return mapped;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMappedPageThatIsRefused_failsTheUnmount(boolean delegates) {
        Machine machine = mount(delegates);
        machine.kernel.close(losePage(machine));

        assertThatThrownBy(machine::close)
                .isInstanceOf(LostChangesException.class)
                .hasMessageContaining("/f");
    }

    @Test
    void aMappedPageThatIsRefused_failsTheUnmount_alsoIfItsFileStaysMappedOverARemount() {
        Machine machine = mount(false);
        Descriptor mapped = losePage(machine);
        machine.restart(false, () -> {});
        machine.kernel.close(mapped);

        assertThatThrownBy(machine::close)
                .isInstanceOf(LostChangesException.class)
                .hasMessageContaining("/f");
    }

    @Test
    void aMappedPageOfAWriterThatARestartHasBroken_leavesTheKernel() throws IOException {
        try (Machine machine = mount(false)) {
            Descriptor mapped = machine.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
            machine.restart(
                    false,
                    () -> rest.leases().list().forEach(lease -> rest.leases().evict(lease.id())));
            Descriptor reader = machine.kernel.open(ROOT, "f", ModelKernel.O_RDONLY);
            await().until(() -> machine.kernel.droppedPages.remove(reader.node()));

            assertThatThrownBy(() -> machine.kernel.writeBack(mapped, "page")).hasMessage("EIO");

            await().until(() -> machine.kernel.droppedPages.contains(reader.node()));
            machine.operations().files().release(mapped.handle());
            assertThatThrownBy(machine::sync).hasMessage("EIO");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMappedPageOfAWriterThatARestartHasBroken_failsTheUnmount(boolean crashes) {
        Machine machine = mount(false);
        Descriptor mapped = machine.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
        machine.restart(
                crashes,
                () -> rest.leases().list().forEach(lease -> rest.leases().evict(lease.id())));

        assertThatThrownBy(() -> machine.kernel.writeBack(mapped, "page")).hasMessage("EIO");
        machine.operations().files().release(mapped.handle());

        machine.kernel.stat(ROOT, "f");
        machine.kernel.mkdir(ROOT, "beside");
        assertThatThrownBy(machine::close)
                .isInstanceOf(LostChangesException.class)
                .hasMessageContaining("/f");
    }

    @Test
    void aMappedPageThatIsRefused_leavesTheKernel_andFailsOneFsync() throws IOException {
        try (Machine machine = mount(false)) {
            Descriptor mapped = losePage(machine);

            assertThatThrownBy(() -> machine.operations().files().sync(mapped.handle()))
                    .hasMessage("EIO");
            machine.operations().files().sync(mapped.handle());
            machine.kernel.close(mapped);
            machine.kernel.close(machine.kernel.open(ROOT, "f", ModelKernel.O_RDWR));
            assertThat(machine.kernel.keptPages).isFalse();
        }
    }

    /** After an unmount, a bind mount keeps the process serving. It is then asked to store, and not closed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSyncOfTheMountedDirectory_orAnUnmount_waitsForTheWritesOfAKilledProgram(boolean unmounts) throws IOException {
        try (Machine machine = mount(false)) {
            long directory = machine.kernel.openDirectory(ROOT, "");
            Descriptor file = machine.kernel.open(ROOT, "f", ModelKernel.O_WRONLY);
            machine.network.holdChanges();
            machine.kernel.write(file, 0, "new");
            closeKilled(machine, file);

            CompletableFuture<String> afterSync = new CompletableFuture<>();
            Thread syncing = new Thread(() -> afterSync.complete(machine.outcome(
                    () -> {
                        if (unmounts) {
                            assertThatCode(machine.volume::awaitStored).doesNotThrowAnyException();
                        } else {
                            machine.operations().directories().sync(directory);
                        }
                        return rest.readString("/f");
                    },
                    () -> {})));
            syncing.start();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> afterSync.isDone() || syncing.getState() == Thread.State.TIMED_WAITING);
            machine.network.release();

            assertThat(afterSync.join()).isEqualTo("new");
        }
    }
}
