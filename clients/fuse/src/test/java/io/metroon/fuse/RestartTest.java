package io.metroon.fuse;

import static io.metroon.fuse.Machine.NOBODY;
import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Quota;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.testing.Effort;
import io.metroon.testing.Relay;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount goes on in another process, without a kernel. {@link ModelRun} mixes that with all other features. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
@Tag("full")
class RestartTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);

    @AfterEach
    void stop() {
        node.close();
    }

    private Machine mount(boolean delegates) {
        return new Machine(node, MetroonPath.ROOT, delegates, Bug.NONE);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void programsGoOn(boolean delegates, boolean crashes) throws IOException {
        Random random = new Random(Seeds.one("restart"));
        try (Machine here = mount(delegates)) {
            for (int round = 0; round < Effort.of(6, 100); round++) {
                here.kernel.mkdir(ROOT, "round-" + round);
                new RestartedProgram(here, rest, random, "round-" + round).play(crashes);
            }
            here.kernel.forget();
            assertThat(here.volume.cache.inherited()).isEmpty();
        }
    }

    @Test
    void aCrashWhileTheMountLooksForADirectory_leavesNoCountThatTheKernelLacks() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            long directory = Operations.ROOT + here.kernel.stat(ROOT, "d").inode();
            here.catchUp();
            Operations<Caller> crashing = here.operations();
            here.network.hold();
            var lookup = CompletableFuture.runAsync(() -> crashing.lookup(ROOT, directory, "..".getBytes(UTF_8)));
            await().atMost(Duration.ofMinutes(1)).until(here.network::holds);

            here.restart(true, here.network::release);

            await().atMost(Duration.ofMinutes(1)).until(lookup::isDone);
            here.kernel.forget();
            assertThat(here.volume.cache.inherited()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    @Tag("mount")
    void aRestoreAroundARestart_hasTheEffectOfOneWithout(boolean rollsBack, boolean large) throws IOException {
        try (Machine here = mount(false)) {
            Map<String, String> plain = new RestoredProgram(here, rest, "plain").play(rollsBack, large, Runnable::run);
            assertThat(plain)
                    .containsEntry("path changed", "old+")
                    .containsEntry("path replaced", "old")
                    .containsEntry("mkdir in d/moved", large ? "ESTALE" : "made")
                    .containsEntry("descriptor replaced", "newer")
                    .containsEntry("path sub/f", large ? "old" : "old+");
            for (boolean crashes : List.of(false, true)) {
                Map<String, Consumer<Runnable>> orders = Map.of(
                        "before",
                                restore -> {
                                    restore.run();
                                    here.catchUp();
                                    here.restart(crashes, () -> {});
                                },
                        "between", restore -> here.restart(crashes, restore),
                        "after",
                                restore -> {
                                    here.restart(crashes, () -> {});
                                    // Ends the reopening of files, which the restore would otherwise race.
                                    here.volume.prepareToSuspend();
                                    restore.run();
                                });
                orders.forEach((when, order) -> {
                    String top = when + (crashes ? "-crash" : "-handover");
                    assertThat(new RestoredProgram(here, rest, top).play(rollsBack, large, order))
                            .as(top)
                            .isEqualTo(plain);
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWalkThatPassedAnOldNameBeforeARestart_isRepeated(boolean crashes) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "old", "moved");
            here.kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> {
                renameElsewhere(here);
                here.restart(crashes, () -> {});
            });

            here.kernel.writeFile(ROOT, "old", "created");

            assertThat(rest.readString(MetroonPath.of("/new"))).isEqualTo("moved");
            assertThat(rest.readString(MetroonPath.of("/old"))).isEqualTo("created");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 2"})
    void anOldNameThatTheKernelWasNotToldOf_isDroppedByALaterProcess(boolean crashes, int restarts) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "old", "moved");
            here.kernel.onDroppedName = () -> {
                throw new IllegalStateException("the process ends first");
            };
            renameElsewhere(here);
            for (int i = 1; i < restarts; i++) {
                here.restart(crashes, () -> {});
                assertThat(here.kernel.readFile(ROOT, "new")).isEqualTo("moved");
            }

            here.restart(crashes, () -> here.kernel.onDroppedName = () -> {});

            // A stat asks the mount nothing about the name.
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(here.outcome(() -> here.kernel.stat(ROOT, "old"), () -> {}))
                            .isEqualTo("ENOENT"));
        }
    }

    @Test
    void aMoveThatNoWalkCanHaveMissed_isNotPassedOn() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "old", "moved");
            renameElsewhere(here);

            await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                here.kernel.rest();
                assertThat(here.volume.cache.formerNames()).isEmpty();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/d", "/d/f"})
    void aRightThatIsTakenBetweenTwoProcesses_countsForAWaitingOpen(String closed) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            here.kernel.writeFile(ROOT, "d/f", "secret");
            here.catchUp();
            assertThat(here.kernel.readFile(NOBODY, "d/f")).isEqualTo("secret");
            between(here, () -> rest.setAttributes(MetroonPath.of(closed), Attributes.NONE.mode(0700)));

            assertThatThrownBy(() -> here.kernel.readFile(NOBODY, "d/f")).hasMessage("EACCES");
        }
    }

    @Test
    void aDirectoryThatIsClosedBetweenTwoProcesses_staysSoForTheNextThreadWithoutAnId() throws IOException {
        try (Machine here = mount(false)) {
            Caller unseen = Machine.unseen(NOBODY);
            here.kernel.mkdir(ROOT, "d");
            here.kernel.writeFile(ROOT, "d/f", "secret");
            ModelKernel.Descriptor file = here.kernel.open(ROOT, "d/f", ModelKernel.O_RDONLY);
            here.kernel.close(file);
            between(here, () -> rest.setAttributes(MetroonPath.of("/d"), Attributes.NONE.mode(0700)));
            assertThatThrownBy(() -> here.kernel.readFile(unseen, "d/f")).hasMessage("EACCES");

            assertThatThrownBy(() -> here.operations().files().open(unseen, file.node(), ModelKernel.O_RDONLY, false))
                    .hasMessage("ESTALE");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatIsReplacedBetweenTwoProcesses_isOpenedByTheSecondWalk(boolean hasId) throws IOException {
        try (Machine here = mount(false)) {
            // The kernel lets it in by a group that the mount can't see.
            Caller member = hasId ? NOBODY : Machine.unseen(NOBODY);
            here.kernel.writeFile(ROOT, "f", "old");
            long old = here.operations()
                    .lookup(ROOT, Operations.ROOT, "f".getBytes(UTF_8))
                    .node();
            here.restart(true, () -> {
                rest.delete(MetroonPath.of("/f"));
                rest.putContent("/f", "new");
                rest.setAttributes(MetroonPath.of("/f"), Attributes.NONE.mode(0640));
            });
            assertThatThrownBy(() -> here.operations().files().open(member, old, ModelKernel.O_RDONLY, false))
                    .hasMessage("ESTALE");

            long found = here.operations()
                    .lookup(member, Operations.ROOT, "f".getBytes(UTF_8))
                    .node();

            assertThat(here.operations().files().open(member, found, ModelKernel.O_RDONLY, false))
                    .isNotNull();
        }
    }

    @Test
    void aSocket_isMadeAtTheFirstTryAfterARestart() throws IOException {
        try (Machine here = mount(false)) {
            here.restart(false, () -> rest.setAttributes(MetroonPath.ROOT, Attributes.NONE.mode(0770)));

            // The kernel may have let it in by a group that the mount can't see.
            Operations.NewName socket = new Operations.NewName(Operations.ROOT, "s".getBytes(UTF_8), 0140777, 0);
            here.operations().make(Machine.unseen(NOBODY), socket, 0);

            assertThat(rest.stat("/s").type()).isEqualTo(EntryType.SOCKET);
        }
    }

    @Test
    void aRemovalInAStickyDirectory_walksAgainAfterARestart() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "tmp");
            here.kernel.chmod(ROOT, "tmp", 01777);
            here.kernel.writeFile(NOBODY, "tmp/f", "own");
            between(here, () -> {
                rest.delete(MetroonPath.of("/tmp/f"));
                rest.putContent(MetroonPath.of("/tmp/f"), new byte[0]);
            });

            assertThatThrownBy(() -> here.kernel.remove(NOBODY, "tmp/f", false)).hasMessage("EPERM");
        }
    }

    @Test
    void aReaderThatIsNotReopenedYet_keepsAFileThatThisMachineRemoves() throws IOException {
        try (Machine here = mount(false)) {
            Map<String, ModelKernel.Descriptor> readers = new TreeMap<>();
            for (int i = 0; i < 20; i++) {
                here.kernel.writeFile(ROOT, "f" + i, "text " + i);
            }
            for (int i = 0; i < 20; i++) {
                readers.put("" + i, here.kernel.open(ROOT, "f" + i, ModelKernel.O_RDONLY));
            }
            // The new process reopens one file after the other, and stops here after the first.
            CompletableFuture<Void> removed = new CompletableFuture<>();
            here.restart(true, () -> here.kernel.onDroppedPages = removed::join);

            try {
                readers.keySet()
                        .forEach(
                                i -> here.operations().remove(ROOT, Operations.ROOT, ("f" + i).getBytes(UTF_8), false));
            } finally {
                removed.complete(null);
            }

            readers.forEach((i, reader) -> assertThat(here.kernel.read(reader)).isEqualTo("text " + i));
        }
    }

    @Test
    void aShortReadThatHasWaitedForTheNextProcess_failsOnce() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "f", "long text");
            long handle = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR).handle();
            here.restart(false, () -> rest.putContent(MetroonPath.of("/f"), "short".getBytes(UTF_8)));

            // The kernel would pad it with zeros up to the old size.
            assertThatThrownBy(() -> here.operations().files().read(handle, 0, ByteBuffer.allocate(4_096), false))
                    .hasMessage("ESTALE");
        }
    }

    @Test
    void aShortReadAfterACrash_failsOnce_alsoIfTheFileHadGrownSinceItsOpen() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "f", "a");
            ModelKernel.Descriptor file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
            rest.append("/f", " long text".getBytes(UTF_8));
            here.catchUp();
            here.operations().statusForSize(ROOT, file.node());
            here.volume.recordOpenFiles();
            here.restart(true, () -> rest.putContent(MetroonPath.of("/f"), "short".getBytes(UTF_8)));

            assertThatThrownBy(
                            () -> here.operations().files().read(file.handle(), 0, ByteBuffer.allocate(4_096), false))
                    .hasMessage("ESTALE");
        }
    }

    @Test
    void aLockedNamelessFileThatHasLostWrites_getsNoNameAfterARemount() throws IOException {
        try (Machine here = mount(false)) {
            Operations.Created made = here.operations()
                    .files()
                    .createNameless(
                            ROOT,
                            new Operations.NewName(Operations.ROOT, "/".getBytes(UTF_8), 0100640, 0),
                            ModelKernel.O_RDWR);
            var file = new ModelKernel.Descriptor(
                    ROOT, made.entry().node(), made.opened().handle(), ModelKernel.O_RDWR);
            here.kernel.change(file, new Operations.Changes(null, Machine.NOBODY.uid(), null, null, null, null, false));
            lock(here, file, true, LockType.EXCLUSIVE);
            here.kernel.write(file, 0, "over the quota");
            rest.quotas().set(new Quota.User("nobody"), Quota.NONE.withBytes(1));
            here.restart(false, () -> {});

            assertThatThrownBy(() -> here.operations().link(ROOT, file.node(), Operations.ROOT, "f".getBytes(UTF_8)))
                    .hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.close(file)).hasMessage("EIO");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShortReadOfAFileThatNoOtherClientHasCut_passes(boolean crashes) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "f", "a longer text");
            here.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
            ModelKernel.Descriptor file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_TRUNC);
            here.kernel.write(file, 0, "abc");
            here.operations().files().sync(file.handle());
            here.restart(crashes, () -> {});

            // The kernel reads a partly written page only once.
            ByteBuffer page = ByteBuffer.allocate(4_096);
            here.operations().files().read(file.handle(), 0, page, false);
            assertThat(page.position()).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaitingCreate_doesNotFollowADirectoryThatHasMovedBetweenTwoProcesses(boolean fileIsFound) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            here.kernel.writeFile(ROOT, "d/f", "old");
            CompletableFuture<Void> answered = new CompletableFuture<>();
            here.restart(true, () -> {
                rest.rename(MetroonPath.of("/d/f"), MetroonPath.of("/g"));
                rest.rename(MetroonPath.of("/d"), MetroonPath.of("/e"));
                here.kernel.onDroppedName = answered::join;
            });

            try {
                if (fileIsFound) {
                    here.kernel.stat(ROOT, "g");
                }
                // The kernel checks only the last name again, and ignores an ESTALE for it.
                assertThatThrownBy(() -> here.kernel.mkdir(ROOT, "d/f")).hasMessage("ENOENT");
            } finally {
                answered.complete(null);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondWalkOfAThreadWithoutAnId_doesNotVouchForAnOldName(boolean restarts) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "old", "moved");
            CompletableFuture<Void> answered = new CompletableFuture<>();
            Runnable rename = () -> {
                here.kernel.onDroppedName = answered::join;
                rest.rename(MetroonPath.of("/old"), MetroonPath.of("/new"));
            };
            if (restarts) {
                here.restart(true, rename);
            } else {
                here.catchUp();
                rename.run();
                here.catchUp();
            }

            try {
                assertThat(here.kernel.readFile(Machine.unseen(ROOT), "new")).isEqualTo("moved");
                here.kernel.writeFile(Machine.unseen(ROOT), "old", "created");
            } finally {
                answered.complete(null);
            }

            assertThat(rest.readString("/new")).isEqualTo("moved");
        }
    }

    @Test
    void eachSecondWalkOfThreadsWithoutAnId_opensAMovedFileOnce() throws IOException {
        try (Machine here = mount(false)) {
            Caller unseen = Machine.unseen(ROOT);
            here.kernel.writeFile(ROOT, "old", "moved");
            here.catchUp();
            CompletableFuture<Void> answered = new CompletableFuture<>();
            here.kernel.onDroppedName = answered::join;
            try {
                rest.rename(MetroonPath.of("/old"), MetroonPath.of("/new"));
                here.catchUp();
                LongSupplier lookup = () -> here.operations()
                        .lookup(unseen, Operations.ROOT, "new".getBytes(UTF_8))
                        .node();
                long file = lookup.getAsLong();
                Runnable open = () -> here.operations().files().open(unseen, file, ModelKernel.O_RDONLY, false);
                assertThatThrownBy(open::run).hasMessage("ESTALE");
                assertThatThrownBy(open::run).hasMessage("ESTALE");
                assertThat(List.of(lookup.getAsLong(), lookup.getAsLong())).containsOnly(file);

                open.run();
                open.run();

                assertThatThrownBy(open::run).hasMessage("ESTALE");
            } finally {
                answered.complete(null);
            }
        }
    }

    @Test
    void aCreateInAWorkingDirectoryThatHasMovedAfterARestart_succeeds() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            for (int i = 0; i < 64; i++) {
                here.kernel.mkdir(ROOT, "d/" + i);
            }
            here.kernel.chdir(ROOT, "d");
            here.restart(false, () -> rest.rename(MetroonPath.of("/d"), MetroonPath.of("/e")));

            for (String name : List.of("a", "b", "c")) {
                here.kernel.mkdir(Machine.unseen(ROOT), name);
                assertThat(rest.stat("/e/" + name).isDirectory()).isTrue();
            }
        }
    }

    @Test
    void aSecondWalk_isKnownAsSuch_ifTheFirstMetANodeThatNoProcessFinds() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            here.kernel.mkdir(ROOT, "e");
            here.kernel.writeFile(ROOT, "d/f", "replaced");
            between(here, () -> {
                rest.delete(MetroonPath.of("/d"), true);
                rest.putContent(MetroonPath.of("/e/f"), "new".getBytes(UTF_8));
                rest.rename(MetroonPath.of("/e"), MetroonPath.of("/d"));
            });

            assertThat(here.kernel.readFile(ROOT, "d/f")).isEqualTo("new");
        }
    }

    /** The next call walks its path, and waits for a new process. Another client acts before that starts. */
    private static void between(Machine here, Runnable change) {
        here.kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> here.restart(true, change));
    }

    /** Another client renames {@code old}, and the mount learns the new name. */
    private void renameElsewhere(Machine here) {
        rest.rename(MetroonPath.of("/old"), MetroonPath.of("/new"));
        here.catchUp();
        assertThat(here.kernel.readFile(ROOT, "new")).isEqualTo("moved");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriterThatWasEvicted_staysSo(boolean crashes) throws IOException {
        try (Machine here = mount(false)) {
            var file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.restart(
                    crashes,
                    () -> rest.leases().list().forEach(lease -> rest.leases().evict(lease.id())));

            assertThatThrownBy(() -> here.kernel.write(file, 0, "late")).hasMessageContaining("EIO");
            here.kernel.writeFile(ROOT, "f", "new");
        }
    }

    private static void lock(Machine machine, ModelKernel.Descriptor file, boolean flock, LockType type) {
        machine.operations().files().lock(file.handle(), new Lock(file.handle(), flock, type, 0, Long.MAX_VALUE, 1));
    }

    private boolean isFree(boolean flock) {
        try (OpenFiles rival = OpenFiles.over(node.client(), OpenFiles.Settings.of("rival"));
                OpenFile file = rival.open(MetroonPath.of("/lock"), OpenOptions.READ_WRITE)) {
            return file.tryLock(new RangeLock(2, flock, RangeLock.Type.EXCLUSIVE, 0, RangeLock.TO_THE_END, 2));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 2"})
    void aLock_outlivesCrashesAndHandovers_untilItsHolderEndsIt(boolean flock, int flags) throws IOException {
        rest.createFile("/lock");
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", flags);
            lock(here, holder, flock, LockType.EXCLUSIVE);
            var log = here.kernel.open(ROOT, "log", ModelKernel.O_RDWR | ModelKernel.O_CREAT);

            for (boolean crashes : List.of(true, true, false, true)) {
                here.restart(crashes, () -> {});
                assertThat(isFree(flock)).isFalse();
            }

            here.kernel.write(log, 0, "guarded");
            here.kernel.close(log);
            lock(here, holder, flock, LockType.NONE);
            assertThat(isFree(flock)).isTrue();
            assertThat(rest.readString("/log")).isEqualTo("guarded");
        }
    }

    @Test
    void anOpenThatIsOnItsWayAtACrash_isFenced_alsoUnderTheKeptLease() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            Handle number = new Handle(rest.leases().list().get(0).id(), 99);
            Operation late = new LeaseOperation.Open(
                    number, MetroonPath.of("/f"), LeaseOperation.Access.WRITE, null, false, true);
            ByteBuffer lanes = here.state().first(SharedState.Kind.LANES).orElseThrow();
            String lane = SharedState.text(lanes.position(Long.BYTES)) + "/0/";
            assertThatThrownBy(() -> rest.execute(late, lane + 1))
                    .as("the lane is in use")
                    .hasMessageContaining("key");
            here.restart(true, () -> {});
            here.kernel.writeFile(ROOT, "f", "written later");

            assertThatThrownBy(() -> rest.execute(late, lane + 1_000)).hasMessageContaining("a later request");
            assertThat(rest.readString("/f")).isEqualTo("written later");
        }
    }

    @Test
    void aLoss_isReportedByTheNextSync_alsoAfterItsDescriptorIsClosedAndAFurtherCrash() throws IOException {
        try (Machine here = mount(false)) {
            var writer = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.kernel.write(writer, 0, "lost");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.close(writer)).hasMessage("EIO");
            here.restart(true, () -> {});

            var other = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
            assertThatThrownBy(() -> here.operations().files().sync(other.handle()))
                    .hasMessage("EIO");
            here.restart(true, () -> {});
            here.operations().files().sync(other.handle());
        }
    }

    @Test
    void aFileThatHasLostChangesInPlace_isNeitherReadNorWritten_untilASyncHasReportedThat() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.writeFile(ROOT, "table", "old");
            var writer = here.kernel.open(ROOT, "table", ModelKernel.O_RDWR);
            here.kernel.write(writer, 0, "new");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.close(writer)).hasMessage("EIO");
            here.restart(false, () -> {});

            var other = here.kernel.open(ROOT, "table", ModelKernel.O_RDWR);
            assertThatThrownBy(() -> here.kernel.read(other)).hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.write(other, 3, "more")).hasMessage("EIO");
            here.kernel.writeFile(ROOT, "pid", "of the server that recovers");
            assertThatThrownBy(() -> here.operations().files().sync(other.handle()))
                    .hasMessage("EIO");
            assertThat(here.kernel.read(other)).isEqualTo("old");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync of the file", "sync of the mount", "removal", "new content"})
    void aLossThatOnlyACloseHasReported_stopsAllChanges_until(String remedy) throws IOException {
        try (Machine here = mount(false)) {
            var log = here.kernel.open(ROOT, "log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
            var output = here.kernel.open(ROOT, "out", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
            here.kernel.writeFile(ROOT, "beside", "");
            here.kernel.write(output, 0, "result");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.close(output)).hasMessage("EIO");
            here.restart(true, () -> {});

            assertThat(List.<Runnable>of(
                            () -> here.kernel.writeFile(ROOT, "DONE", ""),
                            () -> here.kernel.writeFile(ROOT, "beside", ""),
                            () -> here.kernel.write(log, 0, "done"),
                            () -> here.kernel.mkdir(ROOT, "DONE"),
                            () -> here.kernel.chmod(ROOT, "out", 0444),
                            () -> here.kernel.remove(ROOT, "beside", false),
                            () -> here.kernel.rename(ROOT, "out", "published")))
                    .allSatisfy(change -> assertThatThrownBy(change::run).hasMessage("EROFS"));
            switch (remedy) {
                case "sync of the file" -> {
                    long file =
                            here.kernel.open(ROOT, "out", ModelKernel.O_RDONLY).handle();
                    assertThatThrownBy(() -> here.operations().files().sync(file))
                            .hasMessage("EIO");
                }
                case "sync of the mount" -> assertThatThrownBy(here::sync).hasMessage("EIO");
                case "removal" -> here.kernel.remove(ROOT, "out", false);
                default -> here.kernel.writeFile(ROOT, "out", "result");
            }
            here.kernel.writeFile(ROOT, "DONE", "");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false, EROFS", "1, true, EROFS", "2, false, EROFS", "2, true, made"})
    void aLoss_stopsAllChangesAtOnce_andOnlyForAnUpdateInPlaceTheCloseEndsThat(
            int access, boolean exists, String afterClose) throws IOException {
        if (exists) {
            rest.createFile("/out");
        }
        try (Machine here = mount(false)) {
            var output = here.kernel.open(ROOT, "out", access | ModelKernel.O_CREAT);
            here.kernel.write(output, 0, "result");
            here.restart(true, () -> {});

            assertThatThrownBy(() -> here.kernel.rename(ROOT, "out", "published"))
                    .hasMessage("EROFS");
            assertThatThrownBy(() -> here.kernel.close(output)).hasMessage("EIO");
            assertThat(RestartedProgram.outcome(() -> {
                        here.kernel.mkdir(ROOT, "DONE");
                        return "made";
                    }))
                    .isEqualTo(afterClose);
            if (afterClose.equals("EROFS")) {
                assertThatThrownBy(here::sync).hasMessage("EIO");
            }
        }
    }

    @Test
    void mappedPages_areStoredDespiteAnotherFilesLoss_andReportNone() throws IOException {
        try (Machine here = mount(false)) {
            var mapped = here.kernel.open(ROOT, "mapped", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            var output = here.kernel.open(ROOT, "out", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.kernel.write(output, 0, "lost");
            here.restart(true, () -> {});

            here.kernel.writeBack(mapped, "page");
            assertThat(rest.stat("/mapped").size()).isEqualTo(4);
            assertThatThrownBy(() -> here.kernel.writeBack(output, "page")).hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.mkdir(ROOT, "DONE")).hasMessage("EROFS");
            assertThatThrownBy(here::sync).hasMessage("EIO");
        }
    }

    /** The kernel drops a page whose write fails, and munmap(2) succeeds. */
    @Test
    void aCrashWhileMappedPagesAreWritten_stopsAllChanges() throws IOException {
        try (Machine here = mount(false)) {
            var mapped = here.kernel.open(ROOT, "mapped", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.network.holdChanges();
            var pages = CompletableFuture.runAsync(() -> here.kernel.writeBack(mapped, "page"));
            await().atMost(Duration.ofMinutes(1)).until(here.network::holds);

            here.restart(true, here.network::release);

            await().atMost(Duration.ofMinutes(1)).until(pages::isDone);
            assertThatThrownBy(() -> here.kernel.mkdir(ROOT, "DONE")).hasMessage("EROFS");
            assertThatThrownBy(here::sync).hasMessage("EIO");
            here.kernel.mkdir(ROOT, "DONE");
        }
    }

    @Test
    void aLossInAFileWithoutAName_stopsNobodyElse() throws IOException {
        try (Machine here = mount(false)) {
            var scratch = here.kernel.open(ROOT, "scratch", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.kernel.remove(ROOT, "scratch", false);
            here.kernel.write(scratch, 0, "lost");
            here.restart(true, () -> {});

            here.kernel.writeFile(ROOT, "beside", "");
            assertThatThrownBy(() -> here.kernel.read(scratch)).hasMessage("EIO");
        }
    }

    @Test
    void aFirstLockWhoseAnswerACrashCutsOff_isGrantedWhenTheKernelAsksAgain() throws IOException {
        rest.createFile("/lock");
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDONLY);
            // The grant brings this change, and the process dies when it tells the kernel.
            here.feed.hold();
            rest.putContent("/lock", "changed");
            here.kernel.onDroppedAttributes = here.volume::abandon;
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.restart(true, () -> {});

            lock(here, holder, true, LockType.EXCLUSIVE);
            here.kernel.close(holder);
            assertThat(isFree(true)).isTrue();
        }
    }

    @Test
    void aLossThatAWriteHasReported_stopsNobodyElse() throws IOException {
        try (Machine here = mount(false)) {
            var output = here.kernel.open(ROOT, "out", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
            here.kernel.write(output, 0, "one");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.write(output, 3, "two")).hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.close(output)).hasMessage("EIO");

            here.kernel.writeFile(ROOT, "FAILED", "");
        }
    }

    @Test
    void theCloseOfABrokenDescriptor_endsTheRecordLocksOfItsProcess() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, false, LockType.EXCLUSIVE);
            here.kernel.write(holder, 0, "x");
            here.restart(true, () -> {});

            assertThatThrownBy(() -> here.operations().files().flush(holder.handle(), holder.handle()))
                    .hasMessage("EIO");
            assertThat(isFree(false)).isTrue();
            assertThatThrownBy(here::sync).hasMessage("EIO");
        }
    }

    @Test
    void aGrantThatACrashHasOvertaken_isEnded_andNotThatOfAnotherMountWithTheSameLabel() throws IOException {
        try (Machine here = mount(true)) {
            here.kernel.mkdir(ROOT, "d");
            String label = rest.leases().list().get(0).label();
            Map<String, String> labels = Map.of("/own", label, "/other", label.replaceFirst(" mount \\w+$", ""));
            labels.keySet().forEach(rest::createDirectory);
            labels.forEach((path, text) -> rest.execute(new LeaseOperation.Delegate(MetroonPath.of(path), text)));
            here.restart(true, () -> {});

            assertThat(rest.leases().list())
                    .singleElement()
                    .satisfies(lease -> assertThat(lease.label()).isEqualTo(labels.get("/other")));
        }
    }

    @Test
    void aTemporaryFileOfADelegation_goesOnAfterACrash() throws IOException {
        try (Machine here = mount(true)) {
            here.kernel.mkdir(ROOT, "d");
            var file = here.kernel.open(ROOT, "d/temporary", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.kernel.remove(ROOT, "d/temporary", false);
            here.sync();
            here.restart(true, () -> {});

            here.kernel.write(file, 0, "text");
            assertThat(here.kernel.read(file)).isEqualTo("text");
        }
    }

    @Test
    void aCrashWhileTheMountedDirectoryIsRenamed_leavesOpenFilesWorking_andPathsWhenItIsBack() throws IOException {
        rest.createDirectory("/top");
        try (Machine here = new Machine(node, MetroonPath.of("/top"), false, Bug.NONE)) {
            var log = here.kernel.open(ROOT, "log", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.restart(true, () -> rest.rename("/top", "/moved"));
            here.kernel.write(log, 0, "one");
            here.kernel.close(log);
            assertThat(rest.readString("/moved/log")).isEqualTo("one");

            rest.rename("/moved", "/top");
            here.catchUp();
            assertThat(here.kernel.list(ROOT, "")).containsExactly("log", "mark");
            assertThat(here.kernel.readFile(ROOT, "log")).isEqualTo("one");
        }
    }

    @Test
    void aLockThroughADescriptorOfAnEarlierProcess_outlivesTheNextCrash() throws IOException {
        try (Machine here = mount(false)) {
            var first = here.kernel.open(ROOT, "first", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, first, true, LockType.EXCLUSIVE);
            var second = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.restart(true, () -> {});
            lock(here, second, true, LockType.EXCLUSIVE);
            here.kernel.close(first);
            here.restart(true, () -> {});

            assertThat(isFree(true)).isFalse();
            here.kernel.close(second);
            assertThat(isFree(true)).isTrue();
        }
    }

    @Test
    void aHandleWhoseCloseWasStillToBeSent_isClosedAfterACrash() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            MetroonPath closed = MetroonPath.ROOT.through(
                    new Handle(rest.leases().list().get(0).id(), 2));
            var file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            rest.execute(new Operation.GetStat(closed, false));
            here.kernel.close(file);
            here.restart(true, () -> {});

            assertThatThrownBy(() -> rest.execute(new Operation.GetStat(closed, false)))
                    .isInstanceOf(RefusedException.class);
        }
    }

    private Machine impatientMount() {
        return new Machine(node, MetroonPath.ROOT, false, Bug.NONE, Duration.ofSeconds(3));
    }

    private static int dueReleases(Machine here) {
        return here.state().slots(SharedState.Kind.RELEASE).size();
    }

    private int handles() {
        return rest.leases().list().get(0).handles();
    }

    /** A release ends the lock of a flock(2), and the close of any descriptor the record locks of its process. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnlockThatWasStillToBeRepeated_isSentAfterACrash(boolean flock) throws IOException {
        try (Machine here = impatientMount()) {
            var other = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
            lock(here, holder, flock, LockType.EXCLUSIVE);
            here.network.losesRequests = true;
            if (flock) {
                here.kernel.close(holder);
            } else {
                assertThatThrownBy(() -> here.operations().files().flush(other.handle(), holder.handle()))
                        .hasMessage("EIO");
            }
            assertThat(isFree(flock)).isFalse();

            here.crashAndWaitLonger(() -> here.network.losesRequests = false);

            assertThat(isFree(flock)).isTrue();
            assertThat(dueReleases(here)).isZero();
        }
    }

    /** Leaves a due unlock of a flock(2), and returns a descriptor that keeps the lease. */
    private static ModelKernel.Descriptor loseAnUnlock(Machine here) {
        var stays = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
        var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
        lock(here, holder, true, LockType.EXCLUSIVE);
        here.network.losesRequests = true;
        here.kernel.close(holder);
        return stays;
    }

    /** Refuses so many changes after the first batch of reads, in which the next process asks for the handles that it keeps. */
    private static void refuseReleases(Machine here, int times, Relay.Refusal refusal) {
        AtomicBoolean asked = new AtomicBoolean();
        AtomicInteger left = new AtomicInteger(times);
        here.network.losesRequests = false;
        here.network.refuses = request -> {
            boolean changes = request.contains("Idempotency-Key");
            if (!changes && request.startsWith("POST /v1/batch")) {
                asked.set(true);
            }
            return Optional.of(refusal).filter(due -> changes && asked.get() && left.getAndDecrement() > 0);
        };
    }

    @Test
    void releasesThatAFullDiskRefusesAfterACrash_areSentAgain() throws IOException {
        try (Machine here = impatientMount()) {
            loseAnUnlock(here);

            here.crashAndWaitLonger(() -> refuseReleases(here, 2, new Relay.Refusal(507, "ENOSPC")));

            assertThat(handles()).isOne();
            assertThat(isFree(true)).isTrue();
        }
    }

    @Test
    void aDiskThatStaysFullAfterACrash_costsTheLease_andLeavesTheMountReadable() throws IOException {
        rest.putContent("/f", "readable");
        try (Machine here = impatientMount()) {
            var stays = loseAnUnlock(here);

            here.restart(true, () -> refuseReleases(here, Integer.MAX_VALUE, new Relay.Refusal(507, "ENOSPC")));
            here.network.refuses = null;

            assertThatThrownBy(() -> here.kernel.write(stays, 0, "x")).hasMessage("EIO");
            assertThat(here.kernel.stat(ROOT, "f").size()).isEqualTo(8);
        }
    }

    @ParameterizedTest
    @CsvSource({"401, EAUTH", "403, HTTP403"})
    void releasesThatALoginOrAProxyRefusesAfterACrash_areLeftToTheNextProcess(int status, String code)
            throws IOException {
        try (Machine here = impatientMount()) {
            loseAnUnlock(here);
            assertThatThrownBy(() -> here.crashAndWaitLonger(
                            () -> refuseReleases(here, Integer.MAX_VALUE, new Relay.Refusal(status, code))))
                    .hasCauseInstanceOf(RefusedException.class);

            here.restart(true, () -> here.network.refuses = null);

            assertThat(handles()).isOne();
            assertThat(isFree(true)).isTrue();
        }
    }

    /** The relay stands for a node that hangs, and executes the write when it wakes up. */
    @Test
    void anUnknownWrite_doesNotLandAfterARemountThatReplacesARefusedLogin() throws IOException {
        try (Machine here = impatientMount()) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.network.holdChanges();
            here.kernel.write(holder, 0, "old");
            assertThatThrownBy(() -> here.operations().files().sync(holder.handle()))
                    .hasMessage("EIO");
            here.network.passLaterRequests();
            here.network.refuses = request -> Optional.of(new Relay.Refusal(401, "EAUTH"));

            here.restart(false, () -> here.network.refuses = null);
            var later = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
            here.kernel.write(later, 0, "new");
            here.operations().files().sync(later.handle());
            long revision = rest.putContent("/mark", "").version();
            here.network.release();
            await().until(() ->
                    rest.execute(new Operation.GetStat(MetroonPath.ROOT, false)).revision() > revision);

            assertThat(rest.readString("/lock")).isEqualTo("new");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyClosesOfAnOutage_areSentByTheNextProcess(boolean crashes) throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.open(ROOT, "stays", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            var files = Stream.generate(() -> here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT))
                    .limit(300)
                    .toList();
            here.network.losesRequests = true;
            files.forEach(here.kernel::close);
            await().atMost(Duration.ofMinutes(1)).until(() -> dueReleases(here) == files.size());

            here.restart(crashes, () -> here.network.losesRequests = false);

            await().atMost(Duration.ofMinutes(1)).until(() -> handles() == 1);
        }
    }

    @Test
    void aRemount_doesNotWaitForTheClosesThatItInherits() throws IOException {
        try (Machine here = mount(false)) {
            var file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.network.losesRequests = true;
            here.kernel.close(file);

            here.restart(false, () -> {
                here.network.losesRequests = false;
                here.network.holdChanges();
            });

            assertThat(dueReleases(here)).isOne();
            assertThat(handles()).isOne();
            here.network.release();
            await().atMost(Duration.ofMinutes(1)).until(() -> handles() == 0 && dueReleases(here) == 0);
        }
    }

    @Test
    void anUnansweredOpen_thatLandsAfterItsClose_isClosedAfterACrash() throws IOException {
        try (Machine here = impatientMount()) {
            int flags = ModelKernel.O_RDWR | ModelKernel.O_CREAT;
            here.kernel.open(ROOT, "stays", flags);
            here.network.holdChanges();
            assertThatThrownBy(() -> here.kernel.open(ROOT, "late", flags)).hasMessage("EIO");
            here.network.passLaterRequests();
            // The first of these takes the close along, and the others make the handle an old one.
            for (int i = 0; i < 300; i++) {
                here.kernel.close(here.kernel.open(ROOT, "stays", flags));
            }
            here.network.release();
            await().atMost(Duration.ofMinutes(1)).until(() -> rest.exists("/late"));

            here.crashAndWaitLonger(() -> {});

            assertThat(handles()).isOne();
        }
    }

    @Test
    void unlocksAndClosesThatAreAnswered_leaveNoRecord() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, false, LockType.EXCLUSIVE);
            lock(here, holder, false, LockType.NONE);
            assertThat(dueReleases(here)).isZero();
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.kernel.close(holder);
            assertThat(dueReleases(here)).isZero();

            here.kernel.close(here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR));
            await().atMost(Duration.ofMinutes(1)).until(() -> dueReleases(here) == 1);
            here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
            assertThat(dueReleases(here)).isZero();
        }
    }

    @Test
    void aHolderThatHasLostData_getsErrors_andKeepsItsLockUntilItCloses() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.kernel.write(holder, 0, "x");
            here.restart(true, () -> {});
            here.restart(true, () -> {});

            assertThatThrownBy(() -> here.kernel.write(holder, 0, "more")).hasMessage("EIO");
            assertThat(isFree(true)).isFalse();
            assertThatThrownBy(() -> here.kernel.close(holder)).hasMessage("EIO");
            assertThat(isFree(true)).isTrue();
        }
    }

    @Test
    void aHolderWhoseWriteHasFailed_keepsItsLockThroughARemount() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.network.hold();
            here.kernel.write(holder, 0, "over the quota");
            rest.quotas().set(new Quota.Directory(MetroonPath.ROOT), Quota.NONE.withBytes(1));
            here.network.release();
            assertThatThrownBy(() -> here.operations().files().sync(holder.handle()))
                    .hasMessage("EDQUOT");

            here.restart(false, () -> {});

            assertThat(isFree(true)).isFalse();
            assertThatThrownBy(() -> here.kernel.write(holder, 0, "x")).hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.close(holder)).hasMessage("EIO");
            assertThat(isFree(true)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aHolderThatHasLostData_keepsItsLockThroughFurtherRestarts_orStopsAllChanges(boolean crashes, boolean evicted)
            throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            here.kernel.write(holder, 0, "lost");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.write(holder, 0, "x")).hasMessage("EIO");

            here.restart(crashes, () -> {
                if (evicted) {
                    rest.leases().list().forEach(lease -> rest.leases().evict(lease.id()));
                }
            });

            assertThat(isFree(true)).isEqualTo(evicted);
            assertThat(here.outcome(
                            () -> {
                                here.kernel.mkdir(ROOT, "result");
                                return "made";
                            },
                            () -> {}))
                    .isEqualTo(evicted ? "EROFS" : "made");
            assertThatThrownBy(() -> here.kernel.close(holder)).hasMessage("EIO");
            assertThat(isFree(true)).isTrue();
            here.kernel.mkdir(ROOT, "of the next job");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockThatEndsWhileNoProcessRuns_stopsItsHolderAndAllWriters(boolean crashes) throws IOException {
        rest.createFile("/lock");
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDONLY);
            lock(here, holder, true, LockType.EXCLUSIVE);
            var log = here.kernel.open(ROOT, "log", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            here.restart(
                    crashes,
                    () -> rest.leases().list().forEach(lease -> rest.leases().evict(lease.id())));

            assertThatThrownBy(() -> here.kernel.read(holder)).hasMessage("EIO");
            assertThatThrownBy(() -> here.kernel.write(log, 0, "unguarded")).hasMessage("EIO");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.writeFile(ROOT, "result", "")).hasMessage("EROFS");
            assertThatThrownBy(() -> here.kernel.rename(ROOT, "log", "result")).hasMessage("EROFS");

            assertThatThrownBy(() -> here.kernel.close(holder)).hasMessage("EIO");
            here.kernel.writeFile(ROOT, "result", "of the next job");
        }
    }

    @Test
    void aLockThatWasLostBeforeARemount_stopsNoOtherProgram() throws IOException {
        try (Machine here = mount(false)) {
            var holder = here.kernel.open(ROOT, "lock", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            lock(here, holder, true, LockType.EXCLUSIVE);
            rest.leases().list().forEach(lease -> rest.leases().evict(lease.id()));
            assertThatThrownBy(() -> lock(here, holder, true, LockType.EXCLUSIVE))
                    .hasMessage("EIO");
            here.kernel.writeFile(ROOT, "other", "before");

            here.restart(false, () -> {});

            here.kernel.writeFile(ROOT, "other", "after");
            assertThatThrownBy(() -> here.kernel.write(holder, 0, "x")).hasMessage("EIO");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatACrashHasLeftUnreadable_spoilsTheMountForNewPrograms_whileItHasAName(boolean removedBefore)
            throws IOException {
        rest.createFile("/f");
        try (Machine here = mount(false)) {
            var file = here.kernel.open(ROOT, "f", ModelKernel.O_RDWR);
            if (removedBefore) {
                here.kernel.remove(ROOT, "f", false);
            }
            here.kernel.write(file, 0, "lost");
            here.restart(true, () -> {});
            assertThatThrownBy(() -> here.kernel.close(file)).hasMessage("EIO");

            if (!removedBefore) {
                assertThat(here.volume.isReadOnlyAfterCrash()).isTrue();
                here.kernel.remove(ROOT, "f", false);
            }

            assertThat(here.volume.isReadOnlyAfterCrash()).isFalse();
        }
    }

    @Test
    void aLogThatWasSyncedUnderADelegation_goesOnAfterACrash() throws IOException {
        try (Machine here = mount(true)) {
            here.kernel.mkdir(ROOT, "d");
            var log = here.kernel.open(ROOT, "d/log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
            here.kernel.write(log, 0, "one");
            here.operations().files().sync(log.handle());
            here.restart(true, () -> {});

            here.kernel.write(log, 3, "two");
            here.kernel.close(log);
        }
        assertThat(rest.readString("/d/log")).isEqualTo("onetwo");
    }

    @Test
    void aCrashThatLosesChanges_endsDelegations_andLeavesTheMountReadOnly() {
        Machine here = mount(true);
        here.kernel.mkdir(ROOT, "synced");
        here.kernel.writeFile(ROOT, "synced/f", "stored");
        here.sync();
        here.kernel.mkdir(ROOT, "unsynced");
        here.kernel.writeFile(ROOT, "unsynced/f", "answered");
        here.restart(true, () -> {});

        assertThat(rest.leases().list()).noneMatch(lease -> lease.delegation().isPresent());
        here.restart(false, () -> {});
        assertThatThrownBy(here::sync).hasMessageContaining("EIO");
        for (String later : List.of("unsynced/done", "synced/done", "done")) {
            assertThatThrownBy(() -> here.kernel.writeFile(ROOT, later, "")).hasMessageContaining("EROFS");
        }
        assertThat(here.kernel.readFile(ROOT, "synced/f")).isEqualTo("stored");
        assertThatThrownBy(here::close).isInstanceOf(LostChangesException.class).hasMessageContaining("[/unsynced]");
    }

    @Test
    void aRestart_costsNoRequestForANodeThatIsNotUsed() throws IOException {
        try (Machine here = mount(false)) {
            for (int i = 0; i < 100; i++) {
                here.kernel.mkdir(ROOT, "d" + i);
            }
            here.restart(true, () -> {});
            here.kernel.mkdir(ROOT, "d7/below");

            assertThat(here.client.requestsSent()).isLessThan(15);
        }
    }

    @Test
    void aSeekBeforeTheLastReply_isRightOrFails() throws IOException {
        List.of("/a", "/b", "/c", "/d").forEach(rest::createFile);
        try (Machine here = mount(false)) {
            long handle = here.kernel.openDirectory(ROOT, "");
            assertThat(here.kernel.readDirectory(handle, 4, 1).values()).containsExactly("c");
            here.restart(false, () -> {});
            assertThat(here.kernel.readDirectory(handle, 3, 1).values()).containsExactly("b");
            here.restart(false, () -> rest.delete("/a", false));
            assertThat(here.kernel.readDirectory(handle, 4, 9).values()).containsExactly("c", "d");
            assertThatThrownBy(() -> here.kernel.readDirectory(handle, 2, 1)).hasMessageContaining("ESTALE");
        }
    }
}
