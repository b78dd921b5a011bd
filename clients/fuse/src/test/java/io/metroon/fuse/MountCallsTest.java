package io.metroon.fuse;

import static io.metroon.fuse.Machine.NOBODY;
import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.PosixAcl;
import io.metroon.client.Quota;
import io.metroon.client.RangeLock;
import io.metroon.client.Stat;
import io.metroon.client.Versions;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.DiskCache;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Freshness;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.guard.GracePeriods;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.Translating;
import io.metroon.fuse.plain.BoundedReads;
import io.metroon.fuse.plain.ClusterFeatures;
import io.metroon.fuse.plain.Delegated;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.OpenDirectories;
import io.metroon.fuse.plain.Owners;
import io.metroon.fuse.plain.Reasons;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that the model doesn't draw, and what calls cost. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class MountCallsTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine here = new Machine(node, MetroonPath.ROOT, false, Bug.NONE);
    private final ModelKernel kernel = here.kernel;

    @AfterEach
    void close() throws IOException {
        try (node) {
            here.close();
        }
    }

    @Test
    void aListing_hasTheNameThatAnotherClientMadeBeforeAnOwnChange_whileTheFeedHangs() {
        kernel.mkdir(ROOT, "d");
        here.catchUp();
        here.feed.hold();
        rest.createFile("/d/theirs");
        kernel.mkdir(ROOT, "d/ours");

        assertThat(kernel.list(ROOT, "d")).containsExactly("ours", "theirs");
    }

    @Test
    void aListing_showsARollback_whileTheFeedHangs() {
        MetroonPath top = rest.createDirectory("/top").path();
        rest.createDirectory("/top/d");
        rest.snapshots().create(top, Octets.of("s"), false);
        rest.createFile("/top/d/later");
        here.catchUp();
        assertThat(kernel.list(ROOT, "top/d")).containsExactly("later");
        here.feed.hold();
        rest.snapshots().rollBack(top, Octets.of("s"));

        assertThat(kernel.list(ROOT, "top/d")).isEmpty();
    }

    /** The write and the chmod share a log entry, which takes the file's version ahead of the revision. */
    private void publish(String name, String target) {
        Descriptor file = kernel.open(ROOT, name, ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        kernel.write(file, 0, "text");
        kernel.chmod(file, 0600);
        kernel.close(file);
        kernel.rename(ROOT, name, target);
    }

    @Test
    void aMoveRightAfterAnOwnOne_isNotTakenForThat_andTheOwnOneIsKnown() {
        List.of("tmp", "in", "done").forEach(directory -> kernel.mkdir(ROOT, directory));
        here.catchUp();
        here.feed.hold();
        publish("tmp/x", "in/x");
        assertThat(rest.stat("/in/x").version()).isGreaterThan(rest.stat("/in").version());
        rest.rename("/in/x", "/done/x");
        kernel.mkdir(ROOT, "done/own");
        here.catchUp();
        kernel.stat(ROOT, "done/own");

        assertThat(kernel.list(ROOT, "done")).containsExactly("own", "x");
        Cache cache = here.volume.cache;
        assertThat(cache.isComplete(
                        cache.node(Operations.ROOT + rest.stat("/tmp").inode())))
                .isTrue();
    }

    @Test
    void aMoveRightBeforeAnOwnOne_doesNotUndoIt() {
        List.of("tmp", "in", "work", "tmp/job").forEach(directory -> kernel.mkdir(ROOT, directory));
        kernel.writeFile(ROOT, "tmp/job/input", "text");
        here.catchUp();
        here.feed.hold();
        rest.rename("/tmp/job", "/in/job");
        assertThat(kernel.list(ROOT, "in")).containsExactly("job");
        kernel.rename(ROOT, "in/job", "work/job");
        kernel.chdir(ROOT, "work/job");
        here.catchUp();

        assertThat(kernel.readFile(ROOT, "input")).isEqualTo("text");
    }

    @Test
    void aFile_canBeChanged_afterAnotherClientHasDeletedADirectoryWithOneOfItsNames() {
        List.of("/1", "/2", "/3", "/4").forEach(rest::createDirectory);
        rest.putContent("/1/f", "text");
        List.of("/2/f", "/3/f").forEach(name -> rest.link("/1/f", name));
        here.catchUp();
        List.of("1/f", "2/f", "3/f").forEach(name -> kernel.stat(ROOT, name));
        rest.delete("/1", true);
        here.catchUp();

        kernel.link(ROOT, "3/f", "4/f");
        kernel.chmod(ROOT, "3/f", 0600);

        assertThat(rest.stat("/4/f").mode()).isEqualTo(0600);
    }

    @Test
    void aRenameOntoAnotherNameOfTheFile_leavesBothInTheListings() {
        List.of("a", "b").forEach(directory -> kernel.mkdir(ROOT, directory));
        List.of("a/f", "b/f").forEach(file -> kernel.writeFile(ROOT, file, "text"));
        here.catchUp();
        here.feed.hold();
        rest.delete("/b/f");
        rest.link("/a/f", "/b/f");
        kernel.rename(ROOT, "a/f", "b/f");
        here.catchUp();

        assertThat(kernel.list(ROOT, "a")).containsExactly("f");
    }

    /** The two events differ only in their directories and revisions. */
    @Test
    void anEqualLinkInAnotherDirectory_isNotTakenForTheOwnOne() {
        List.of("a", "b").forEach(directory -> kernel.mkdir(ROOT, directory));
        kernel.writeFile(ROOT, "f", "text");
        here.catchUp();
        here.feed.hold();
        rest.link("/f", "/a/f");
        kernel.link(ROOT, "f", "b/f");
        here.feed.release();
        here.catchUp();

        assertThat(kernel.stat(ROOT, "a/f").inode())
                .isEqualTo(kernel.stat(ROOT, "f").inode());
    }

    /** Each holder has closed a copy of its descriptor, as after a fork. A wait for each would take 15 s. */
    @Tag("full")
    @Test
    void aRefusedLock_waitsOnceForAllWhoMayHaveClosed() {
        rest.createFile("/lock");
        Operations.Files<Caller> files = here.operations().files();
        for (int i = 0; i < 300; i++) {
            long holder = kernel.open(ROOT, "lock", ModelKernel.O_RDONLY).handle();
            files.lock(holder, new Lock(holder, true, LockType.SHARED, 0, Long.MAX_VALUE, 1));
            files.flush(holder, 0);
        }
        long rival = kernel.open(ROOT, "lock", ModelKernel.O_RDONLY).handle();
        Lock exclusive = new Lock(rival, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1);

        assertTimeout(
                Duration.ofSeconds(14),
                () -> assertThatThrownBy(() -> files.lock(rival, exclusive)).hasMessage("EAGAIN"));
    }

    /** The answer to a refused lock has the file's attributes, so the event of the holder's change tells the mount nothing new. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeThatARefusedLockHasSeen_showsAfterTheClose(boolean writes) {
        kernel.writeFile(ROOT, "lock", "1");
        here.catchUp();
        Descriptor loser = kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
        kernel.stat(ROOT, "lock");
        here.feed.hold();
        try (OpenFiles elsewhere = OpenFiles.over(node.client(), OpenFiles.Settings.of("holder"))) {
            elsewhere
                    .open(MetroonPath.of("/lock"), OpenOptions.WRITE)
                    .lock(new RangeLock(1, true, RangeLock.Type.EXCLUSIVE, 0, RangeLock.TO_THE_END, 1));
            if (writes) {
                rest.putContent("/lock", "4711");
            } else {
                rest.setAttributes("/lock", Attributes.NONE.mode(0600));
            }
            Lock exclusive = new Lock(loser.handle(), true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1);
            assertThatThrownBy(() -> here.operations().files().lock(loser.handle(), exclusive))
                    .hasMessage("EAGAIN");
            kernel.close(loser);
            here.catchUp();

            assertThat(kernel.stat(ROOT, "lock").size())
                    .isEqualTo(rest.stat("/lock").size());
            assertThat(kernel.stat(ROOT, "lock").mode() & 0777)
                    .isEqualTo(rest.stat("/lock").mode());
        }
    }

    /** After its own change, Linux drops only the size and the times. {@link ModelKernel} would drop all, so the change goes past it. */
    @ParameterizedTest
    @CsvSource({"d/log, 0700", "d, 0700", "d, 02000"})
    void aChmodThatTheAnswerToAnOwnChangeHasBrought_reachesTheKernel(String changed, int flipped) {
        kernel.mkdir(ROOT, "d");
        Descriptor log = kernel.open(ROOT, "d/log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        here.catchUp();
        int mode = (kernel.stat(ROOT, changed).mode() & 0777) ^ flipped;
        here.feed.hold();
        long id = Operations.ROOT
                + rest.setAttributes("/" + changed, Attributes.NONE.mode(mode)).inode();

        if (changed.equals("d")) {
            here.operations().remove(ROOT, id, "log".getBytes(UTF_8), false);
        } else {
            here.operations().files().write(ROOT, log.handle(), 0, UTF_8.encode("line"), log.flags(), false);
            here.operations().files().sync(log.handle());
        }
        here.catchUp();

        assertThat(kernel.stat(ROOT, changed).mode() & 07777).isEqualTo(mode);
    }

    /** sendfile(2) and mappings end at the kernel's size, and don't ask for a newer one. */
    @Test
    void aGrowthThatTheAnswerToAnOwnWriteHasBrought_isAnnouncedAtTheNextOpen() {
        kernel.writeFile(ROOT, "f", "1");
        here.catchUp();
        Descriptor writer = kernel.open(ROOT, "f", ModelKernel.O_WRONLY);
        here.feed.hold();
        rest.putContent("/f", "4711");
        kernel.write(writer, 0, "0");
        kernel.close(writer);
        here.catchUp();

        here.operations().files().open(ROOT, writer.node(), ModelKernel.O_RDONLY, false);

        assertThat(kernel.pageNotices).contains("size 4, ending in 1");
    }

    /** The owner of such a lock is the address of the kernel's open file, which the next open can get before the release is sent. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateRelease_leavesTheLockOfANewOpenWithTheSameOwner(boolean flock) {
        rest.createFile("/lock");
        Operations.Files<Caller> files = here.operations().files();
        Lock own = new Lock(7, flock, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1);
        Lock other = new Lock(8, flock, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 2);
        long first = kernel.open(ROOT, "lock", ModelKernel.O_RDWR).handle();
        files.lock(first, own);
        files.flush(first, 0);
        Descriptor second = kernel.open(ROOT, "lock", ModelKernel.O_RDWR);
        files.lock(second.handle(), own);

        files.release(first);

        long rival = kernel.open(ROOT, "lock", ModelKernel.O_RDWR).handle();
        assertThatThrownBy(() -> files.lock(rival, other)).hasMessage("EAGAIN");
        kernel.close(second);
        files.lock(rival, other);
    }

    /** The mount waits only a moment for the release, so a busy machine may need several tries. */
    @Tag("full")
    @Test
    void aLateRelease_endsItsOwnRanges_beforeANewOpenWithTheSameOwnerLocksOthers() {
        AtomicLong tries = new AtomicLong();
        await().pollInSameThread()
                .atMost(Duration.ofSeconds(20))
                .until(() -> isFreeAfterALateRelease("lock" + tries.incrementAndGet()));
    }

    private boolean isFreeAfterALateRelease(String name) throws InterruptedException {
        rest.createFile("/" + name);
        Operations.Files<Caller> files = here.operations().files();
        long first = kernel.open(ROOT, name, ModelKernel.O_RDWR).handle();
        files.lock(first, new Lock(7, false, LockType.EXCLUSIVE, 0, 0, 1));
        files.flush(first, 0);
        long second = kernel.open(ROOT, name, ModelKernel.O_RDWR).handle();
        Thread locking = new Thread(() -> files.lock(second, new Lock(7, false, LockType.EXCLUSIVE, 1, 1, 1)));

        here.network.holdChanges();
        locking.start();
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(20))
                .until(() -> here.network.holds() || locking.getState() == Thread.State.TIMED_WAITING);
        here.network.release();
        files.release(first);
        locking.join();

        return files.conflict(second, new Lock(8, false, LockType.EXCLUSIVE, 0, 0, 2))
                .isEmpty();
    }

    /** An NFS server lists so. The larger directory has several pages. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(ints = {150, 2_500})
    void aListingThatOpensItsDirectoryForEachPart_hasEachNameOnce_whileEarlierOnesComeAndGo(int size) {
        List<String> names =
                IntStream.range(0, size).mapToObj(i -> "f" + (10_000 + i)).toList();
        rest.createDirectory("/d");
        names.forEach(name -> rest.createFile("/d/" + name));
        long directory = kernel.stat(ROOT, "d").inode() + Operations.ROOT;
        Operations.Directories<Caller> directories = here.operations().directories();
        List<String> listed = new ArrayList<>();

        for (long offset = 0, part = 0; ; part++) {
            long handle = directories.open(ROOT, directory, 0);
            List<Map.Entry<Long, String>> taken = kernel.readDirectory(handle, offset, 80).entrySet().stream()
                    .limit(60)
                    .toList();
            directories.release(handle);
            if (taken.isEmpty()) {
                break;
            }
            taken.forEach(entry -> listed.add(entry.getValue()));
            offset = taken.get(taken.size() - 1).getKey();
            if (part % 2 == 0) {
                rest.delete("/d/" + listed.get(listed.size() - 1));
            } else {
                rest.createFile("/d/a" + part);
            }
        }

        assertThat(listed.subList(2, listed.size())).isEqualTo(names);
        long handle = directories.open(ROOT, directory, 0);
        kernel.readDirectory(handle, 120, 1);
        assertThat(kernel.readDirectory(handle, 30, 1).values())
                .as("a seek back")
                .containsExactly(listed.get(30));
    }

    @Tag("full")
    @Test
    void aProgramThatLeaksDescriptors_getsEnfile_untilOneIsClosed() {
        rest.createDirectories("/d");
        rest.createFile("/f");
        Descriptor file = kernel.open(ROOT, "f", ModelKernel.O_RDONLY);

        assertThatThrownBy(() -> IntStream.range(0, 20_000).forEach(i -> kernel.openDirectory(ROOT, "d")))
                .hasMessage("ENFILE");

        assertThatThrownBy(() -> kernel.open(ROOT, "f", ModelKernel.O_RDONLY)).hasMessage("ENFILE");
        assertThatThrownBy(() -> kernel.open(ROOT, "new", ModelKernel.O_RDWR | ModelKernel.O_CREAT))
                .hasMessage("ENFILE");
        assertThat(kernel.list(ROOT, "")).containsExactly("d", "f");
        kernel.close(file);
        assertThat(kernel.list(ROOT, "d")).isEmpty();
        assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> kernel.openDirectory(ROOT, "")))
                .hasMessage("ENFILE");
    }

    /** These attributes alone would take half of the heap, and the mount keeps them twice. */
    @Tag("full")
    @Test
    void openFilesWithLargeAttributes_getEnfileSooner() {
        Attributes large = Attributes.NONE.xattr("user.fork", Octets.of(new byte[60_000]));
        List<String> names = IntStream.range(0, 550).mapToObj(i -> "f" + i).toList();
        for (String name : names) {
            rest.createFile("/" + name);
            rest.setAttributes("/" + name, large);
        }
        List<Descriptor> open = new ArrayList<>();
        // Further opens of a file share its attributes.
        names.forEach(name -> open.add(kernel.open(ROOT, "f0", ModelKernel.O_RDONLY)));

        assertThatThrownBy(() -> names.forEach(name -> open.add(kernel.open(ROOT, name, ModelKernel.O_RDONLY))))
                .hasMessage("ENFILE");

        open.forEach(kernel::close);
        names.subList(0, 300).forEach(name -> kernel.open(ROOT, name, ModelKernel.O_RDONLY));
    }

    /** As a program does that copies files with their attributes, and leaks the descriptors. */
    @Tag("full")
    @Test
    void attributesThatAreSetOnOpenFiles_countTowardsTheLimit() {
        String large = "x".repeat(60_000);
        List<Descriptor> open = new ArrayList<>();

        assertThatThrownBy(() -> IntStream.range(0, 550).forEach(i -> {
                    open.add(kernel.open(ROOT, "f" + i, ModelKernel.O_RDWR | ModelKernel.O_CREAT));
                    kernel.setXattr(ROOT, "f" + i, "user.fork", large, 0);
                }))
                .hasMessage("ENFILE");

        kernel.setXattr(ROOT, "f0", "user.fork", "", 0);
        kernel.setXattr(ROOT, "f1", "user.fork", "", 0);
        open.add(kernel.open(ROOT, "f0", ModelKernel.O_RDONLY));
        open.forEach(kernel::close);
        IntStream.range(0, 300).forEach(i -> kernel.open(ROOT, "f" + i, ModelKernel.O_RDONLY));
    }

    @Tag("full")
    @Test
    void attributesOnFilesThatWereOpenedBefore_areRefusedAtTheLimit() {
        String large = "x".repeat(60_000);
        List<Descriptor> open = IntStream.range(0, 550)
                .mapToObj(i -> kernel.open(ROOT, "f" + i, ModelKernel.O_RDWR | ModelKernel.O_CREAT))
                .toList();

        assertThatThrownBy(() ->
                        IntStream.range(0, 550).forEach(i -> kernel.setXattr(ROOT, "f" + i, "user.fork", large, 0)))
                .hasMessage("ENFILE");

        kernel.close(open.get(549));
        kernel.setXattr(ROOT, "f549", "user.fork", large, 0);
    }

    @Test
    void theRightsOfALocalUser_costNoRoundTrip() throws IOException {
        rest.createDirectories("/d/e");
        rest.putContent("/d/e/f", new byte[1]);
        rest.setAttributes(
                "/d",
                Attributes.NONE.xattr(
                        PosixAcl.Use.ACCESS.inNamespace,
                        Octets.of("user::rwx\nuser:ada:r--\ngroup::r-x\nmask::r-x\nother::r-x")));
        try (Machine fresh = new Machine(node, MetroonPath.of("/d"), false, Bug.NONE)) {
            fresh.kernel.readFile(NOBODY, "e/f");
            long before = fresh.client.requestsSent();

            fresh.kernel.readFile(NOBODY, "e/f");

            assertThat(fresh.client.requestsSent() - before).isEqualTo(1);
        }
    }

    @Test
    void aKernelThatHasDiscardedTheNewRights_opensNothing() {
        rest.putContent("/f", bytes("public"));
        Descriptor earlier = kernel.open(NOBODY, "f", ModelKernel.O_RDONLY);
        kernel.close(earlier);
        rest.setAttributes("/f", Attributes.NONE.mode(0600));

        for (String errno : List.of("ESTALE", "EACCES")) {
            assertThatThrownBy(
                            () -> here.operations().files().open(NOBODY, earlier.node(), ModelKernel.O_RDONLY, false))
                    .hasMessage(errno);
        }
    }

    @Test
    void aNamelessFile_appearsWithItsContent_andOnlyOnce() {
        Created made = here.operations()
                .files()
                .createNameless(ROOT, new NewName(Operations.ROOT, bytes("/"), 0100640, 0), ModelKernel.O_RDWR);
        Descriptor file =
                new Descriptor(ROOT, made.entry().node(), made.opened().handle(), ModelKernel.O_RDWR);
        kernel.write(file, 0, "whole");
        assertThat(kernel.stat(file).links()).isZero();
        assertThat(kernel.list(ROOT, "")).isEmpty();

        assertThat(here.operations()
                        .link(ROOT, file.node(), Operations.ROOT, bytes("f"))
                        .status()
                        .links())
                .isEqualTo(1);

        assertThat(rest.getContent("/f")).isEqualTo(bytes("whole"));
        assertThat(rest.stat("/f").mode()).isEqualTo(0640);
        kernel.remove(ROOT, "f", false);
        assertThatThrownBy(() -> here.operations().link(ROOT, file.node(), Operations.ROOT, bytes("f")))
                .hasMessage("ENOENT");
    }

    @Test
    void aNamelessFileThatHasLostWrites_getsNoName() {
        Created made = here.operations()
                .files()
                .createNameless(ROOT, new NewName(Operations.ROOT, bytes("/"), 0100640, 0), ModelKernel.O_RDWR);
        Descriptor file =
                new Descriptor(ROOT, made.entry().node(), made.opened().handle(), ModelKernel.O_RDWR);
        kernel.change(file, new Changes(null, NOBODY.uid(), null, null, null, null, false));
        kernel.write(file, 0, "whole");
        rest.quotas().set(new Quota.User("nobody"), Quota.NONE.withBytes(1));

        assertThatThrownBy(() -> here.operations().link(ROOT, file.node(), Operations.ROOT, bytes("f")))
                .hasMessage("EDQUOT");

        assertThat(rest.exists("/f")).isFalse();
        assertThatThrownBy(() -> kernel.close(file)).hasMessage("EDQUOT");
    }

    @Test
    void theNameOfAnAttribute_mayHaveAnyBytes() {
        long file =
                kernel.open(ROOT, "f", ModelKernel.O_RDWR | ModelKernel.O_CREAT).node();
        byte[] name = "user.café".getBytes(ISO_8859_1);
        Operations.Xattrs<Caller> xattrs = here.operations().xattrs();
        xattrs.set(ROOT, file, name, bytes("Latin"), 0, false);
        xattrs.set(ROOT, file, bytes("user.café"), bytes("UTF-8"), 0, false);

        assertThat(xattrs.get(ROOT, file, name)).isEqualTo(bytes("Latin"));
        xattrs.remove(ROOT, file, bytes("user.café"));
        assertThat(xattrs.names(ROOT, file)).isEqualTo("user.café\0".getBytes(ISO_8859_1));
    }

    @Test
    void theHandleOfADirectory_leadsUpToTheMountedOne_alsoInALaterMount_andAfterAMove() throws IOException {
        rest.createDirectories("/a/b/c");
        long handle = 0;
        for (String name : List.of("a", "b", "c")) {
            handle = here.operations()
                    .lookup(ROOT, Math.max(handle, Operations.ROOT), bytes(name))
                    .node();
        }

        try (Machine later = new Machine(node, MetroonPath.ROOT, false, Bug.NONE)) {
            assertThat(upwards(later, handle)).isEqualTo(inodes("/a/b/c", "/a/b", "/a", "/"));
        }
        rest.createDirectories("/x/y");
        rest.rename("/a/b/c", "/x/y/z");
        assertThat(upwards(here, handle)).isEqualTo(inodes("/x/y/z", "/x/y", "/x", "/"));
    }

    private static List<Long> upwards(Machine machine, long handle) {
        List<Long> inodes = new ArrayList<>();
        Operations.Entry entry = machine.operations().lookup(ROOT, handle, bytes("."));
        for (; entry.node() != Operations.ROOT; entry = machine.operations().lookup(ROOT, entry.node(), bytes(".."))) {
            inodes.add(entry.status().inode());
        }
        inodes.add(entry.status().inode());
        return inodes;
    }

    private List<Long> inodes(String... paths) {
        return Stream.of(paths).map(path -> rest.stat(path).inode()).toList();
    }

    @Test
    void aCachedHandle_costsOneRoundTrip_andOneOfASnapshotEndsWithItsMount() throws IOException {
        rest.createDirectory("/d");
        rest.putContent("/d/f", bytes("then"));
        rest.snapshots().create(MetroonPath.of("/d"), Octets.of("s"), false);
        Descriptor past = kernel.open(ROOT, "d/.snapshot/s/f", ModelKernel.O_RDONLY);
        kernel.close(past);
        kernel.forget();
        long before = here.client.requestsSent();

        assertThat(here.operations().lookup(ROOT, past.node(), bytes(".")).node())
                .isEqualTo(past.node());

        assertThat(here.client.requestsSent() - before).isEqualTo(1);
        try (Machine later = new Machine(node, MetroonPath.ROOT, false, Bug.NONE)) {
            assertThat(later.kernel.readFile(ROOT, "d/.snapshot/s/f")).isEqualTo("then");
            assertThatThrownBy(() -> later.kernel.readByHandle(past.node())).hasMessage("ESTALE");
        }
    }

    @Test
    void aSharedCopy_isLeftToTheKernelAtAFullQuota_andReachesAReaderOnAnotherMachine() throws IOException {
        String content = "x".repeat(OpenFiles.WHOLE_BYTES_MAX + 1);
        Quota.Subject limited = new Quota.Directory(MetroonPath.of("/d"));
        rest.putContent("/f", bytes(content));
        rest.createDirectory("/d");
        rest.quotas().set(limited, Quota.NONE.withBytes(1_000));
        Descriptor from = kernel.open(ROOT, "f", ModelKernel.O_RDONLY);
        Descriptor to = kernel.open(ROOT, "d/f", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        Operations.Files<Caller> files = here.operations().files();
        try (Machine there = new Machine(node, MetroonPath.ROOT, false, Bug.NONE)) {
            Descriptor reader = there.kernel.open(ROOT, "d/f", ModelKernel.O_RDONLY);

            assertThatThrownBy(() -> files.copy(from.handle(), to.handle(), 1 << 20))
                    .hasMessage("EOPNOTSUPP");
            assertThatThrownBy(() -> kernel.write(to, 0, content)).hasMessage("EDQUOT");
            assertThat(there.kernel.read(reader)).isEmpty();

            rest.quotas().set(limited, Quota.NONE);
            assertThat(files.copy(from.handle(), to.handle(), 1 << 20)).isEqualTo(content.length());
            there.catchUp();
            assertThat(there.kernel.read(reader)).isEqualTo(content);
        }
    }

    /** The second open finds the file in the disk cache, and so takes no handle at first. */
    @Test
    void aCopyOfAnOpenFileThatAnotherMachineHasReplaced_isLeftToTheKernelsReads() {
        String content = "c".repeat(1 << 20);
        rest.putContent("/from", content);
        kernel.readFile(ROOT, "from");
        Descriptor to = kernel.open(ROOT, "to", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        Descriptor from = kernel.open(ROOT, "from", ModelKernel.O_RDONLY);
        rest.delete("/from");

        try {
            here.operations().files().copy(from.handle(), to.handle(), 1 << 20);
        } catch (ErrnoException refused) {
            // On a slow machine the open has its handle by now, and the copy succeeds.
            assertThat(refused).hasMessage("EOPNOTSUPP");
            kernel.write(to, 0, kernel.read(from));
        }
        kernel.close(to);

        assertThat(rest.readString("/to")).isEqualTo(content);
    }

    @Test
    void aSlowRequest_keepsTheGraceOfWalksOpen() {
        AtomicLong now = new AtomicLong();
        GracePeriods periods = new GracePeriods(now::getAndIncrement);
        Supplier<Long> muchLater = () -> {
            IntStream.range(0, 100).forEach(i -> periods.tick());
            return periods.walksUnsureSince();
        };

        assertThat(periods.serving(muchLater)).isZero();
        assertThat(muchLater.get()).isPositive();
    }

    @Test
    void ownChanges_whoseEventsOvertakeTheirAnswers_areNotTakenForAnotherClients() {
        kernel.traceable = false;
        kernel.mkdir(ROOT, "here");
        kernel.mkdir(ROOT, "here/made");
        here.catchUp();
        answeredLate("/here/made", () -> kernel.remove(ROOT, "here/made", true));
        answeredLate("/here", () -> kernel.rename(ROOT, "here", "there"));
        kernel.chdir(ROOT, "there");

        kernel.mkdir(ROOT, "made");

        assertThat(rest.exists("/there/made")).isTrue();
    }

    /** Runs a call that takes a name away. The feed gets a head start on its answer. */
    private void answeredLate(String path, Runnable call) {
        kernel.meanwhile(ModelKernel.Point.AFTER_WALK, here.network::holdReplies);
        CompletableFuture<Void> answered = CompletableFuture.runAsync(call, task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(1)).during(Duration.ofMillis(200)).until(() -> !rest.exists(path));
        here.network.release();
        answered.join();
        here.catchUp();
    }

    @Test
    @Tag("full")
    void aWorkingDirectory_thatAnotherClientHasEmptiedAndMoved_takesItsOldNamesAgain() {
        kernel.mkdir(ROOT, "here");
        kernel.chdir(ROOT, "here");
        kernel.mkdir(ROOT, "directory");
        kernel.writeFile(ROOT, "file", "old");
        kernel.writeFile(ROOT, "lock", "");
        List.of("/here/directory", "/here/file", "/here/lock").forEach(rest::delete);
        rest.rename("/here", "/there");
        here.catchUp();

        kernel.mkdir(ROOT, "directory");
        kernel.writeFile(ROOT, "file", "new");
        kernel.close(kernel.open(ROOT, "lock", ModelKernel.O_RDONLY | ModelKernel.O_CREAT));

        assertThat(rest.exists("/there/lock")).isTrue();
        assertThat(rest.exists("/there/directory")).isTrue();
        assertThat(rest.readString("/there/file")).isEqualTo("new");
    }

    @Test
    void syncfs_storesTheWritesOfOpenFiles() {
        kernel.write(kernel.open(ROOT, "f", ModelKernel.O_WRONLY | ModelKernel.O_CREAT), 0, "buffered");

        here.operations().sync();

        assertThat(rest.readString("/f")).isEqualTo("buffered");
    }

    @Test
    void aRenameWithAWhiteout_leavesADevice() {
        kernel.writeFile(ROOT, "f", "moved");

        here.operations().rename(ROOT, Operations.ROOT, bytes("f"), Operations.ROOT, bytes("g"), 4);

        assertThat(rest.stat("/f").type()).isEqualTo(EntryType.CHARACTER_DEVICE);
        assertThat(rest.getContent("/g")).isEqualTo(bytes("moved"));
    }

    @Test
    void aDirectory_takesTheNameOfAFileThatWasJustDeletedElsewhere() {
        kernel.mkdir(ROOT, "d");
        kernel.writeFile(ROOT, "f", "");
        here.catchUp();
        kernel.stat(ROOT, "f");
        here.feed.hold();
        rest.delete("/f");

        kernel.rename(ROOT, "d", "f");

        assertThat(rest.stat("/f").isDirectory()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenameInAStickyDirectory_leavesAFileThatAnotherUserHasJustMade(boolean toldAfterTheLookup) {
        kernel.mkdir(ROOT, "tmp");
        kernel.chmod(ROOT, "tmp", 01777);
        kernel.writeFile(NOBODY, "tmp/mine", "mine");
        here.catchUp();
        kernel.list(NOBODY, "tmp");
        here.feed.hold();
        rest.putContent("/tmp/f", bytes("theirs"));
        if (toldAfterTheLookup) {
            kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> {
                here.catchUp();
                kernel.list(ROOT, "tmp");
            });
        }

        assertThatThrownBy(() -> kernel.rename(NOBODY, "tmp/mine", "tmp/f")).hasMessage("EPERM");

        assertThat(rest.readString("/tmp/f")).isEqualTo("theirs");
        kernel.writeFile(NOBODY, "tmp/old", "old");
        kernel.rename(NOBODY, "tmp/mine", "tmp/free");
        kernel.rename(NOBODY, "tmp/free", "tmp/old");
        assertThat(rest.readString("/tmp/old")).isEqualTo("mine");
    }

    /** Makes files of one user in a sticky directory, and holds the feed. */
    private void stickyDirectory(boolean linked) {
        kernel.mkdir(ROOT, "tmp");
        kernel.chmod(ROOT, "tmp", 01777);
        List.of("tmp/mine", linked ? "tmp/first" : "tmp/f").forEach(path -> kernel.writeFile(NOBODY, path, "mine"));
        if (linked) {
            kernel.link(NOBODY, "tmp/first", "tmp/f");
        }
        here.catchUp();
        here.feed.hold();
    }

    @Test
    void anUnlinkInAStickyDirectory_ignoresThatAnotherNameOfTheFileHasMoved() {
        stickyDirectory(true);
        rest.rename("/tmp/first", "/tmp/moved");

        kernel.remove(NOBODY, "tmp/f", false);

        assertThat(rest.exists("/tmp/f")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenameInAStickyDirectory_leavesAFileOfAnotherUserThatHasReplacedTheOwn(boolean linked) {
        stickyDirectory(linked);
        kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> {
            rest.delete("/tmp/f");
            rest.putContent("/tmp/f", bytes("theirs"));
        });

        assertThatThrownBy(() -> kernel.rename(NOBODY, "tmp/mine", "tmp/f")).hasMessage("EPERM");

        assertThat(rest.readString("/tmp/f")).isEqualTo("theirs");
    }

    /** The other user's file comes after the mount has confirmed the rights, just before the rename. The kernel repeats a call only once. */
    @Test
    void aRenameInAStickyDirectory_leavesAFileOfAnotherUserThatHasTakenAFreedName() {
        stickyDirectory(false);
        kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> {
            rest.delete("/tmp/f");
            here.network.holdChanges();
        });
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
            await().atMost(Duration.ofMinutes(1)).until(here.network::holds);
            rest.putContent("/tmp/f", bytes("theirs"));
            here.network.release();
        });

        assertThatThrownBy(() -> kernel.rename(NOBODY, "tmp/mine", "tmp/f")).hasMessage("ESTALE");

        other.join();
        assertThat(rest.readString("/tmp/f")).isEqualTo("theirs");
    }

    @Test
    void aRenameInAStickyDirectory_takesANameThatHasJustBeenFreed() {
        stickyDirectory(false);
        kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> rest.delete("/tmp/f"));

        kernel.rename(NOBODY, "tmp/mine", "tmp/f");

        assertThat(kernel.list(NOBODY, "tmp")).containsExactly("f");
    }

    @Test
    void anOpenThatMayCreate_findsANewFileWhereItsUserCannotCreate() {
        kernel.mkdir(ROOT, "d");
        kernel.chmod(ROOT, "d", 0755);
        here.catchUp();
        kernel.list(NOBODY, "d");
        here.feed.hold();
        rest.createFile("/d/log");
        rest.setAttributes("/d/log", Attributes.NONE.mode(0666));

        kernel.writeFile(NOBODY, "d/log", "line");

        assertThat(rest.readString("/d/log")).isEqualTo("line");
    }

    /** The program's path doesn't show that the name is also looked up as a directory, which no create follows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCreateBehindASymlink_findsADirectoryOfItsOwnName(boolean isListed) {
        rest.createDirectory("/d");
        here.catchUp();
        if (isListed) {
            kernel.list(ROOT, "d");
        }
        here.feed.hold();
        rest.createDirectory("/d/data");
        rest.createSymlink("/d/current", "data");
        kernel.writeFile(ROOT, "d/log", "first");

        kernel.writeFile(ROOT, "d/current/data", "second");

        assertThat(rest.readString("/d/data/data")).isEqualTo("second");
    }

    @Test
    void createsAfterEachOfAnotherClient_takeOneListing() {
        rest.createDirectory("/d");
        for (int round = 0; round < 6; round++) {
            String prefix = "d/" + round + "-";
            rest.createFile("/" + prefix + "theirs");
            here.catchUp();
            List.of("a", "b").forEach(name -> kernel.mkdir(ROOT, prefix + name));
            long sent = here.client.requestsSent();

            IntStream.range(0, 20).forEach(name -> kernel.mkdir(ROOT, prefix + name));

            assertThat(here.client.requestsSent() - sent).as("round %d", round).isEqualTo(20);
        }
    }

    /** It waits five seconds for the feed. */
    @Tag("full")
    @Test
    void aTruncationByPath_leavesAnOpenFileThatHasMovedAway_whileTheFeedHangs() {
        Descriptor writer = kernel.open(ROOT, "log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        kernel.write(writer, 0, "keep");
        kernel.stat(ROOT, "log");
        here.catchUp();
        here.feed.hold();
        rest.rename("/log", "/log.1");
        rest.putContent("/log", "new");

        kernel.truncate(ROOT, "log", 0);

        assertThat(List.of(rest.readString("/log.1"), rest.readString("/log"))).containsExactly("keep", "");
    }

    /** The event of a new link doesn't bring the file's number of links. */
    @Test
    void anUnlinkInAWorkingDirectory_leavesTheSameFileInATreeThatHasTakenItsPlace() {
        kernel.mkdir(ROOT, "d");
        kernel.writeFile(ROOT, "d/f", "text");
        kernel.chdir(ROOT, "d");
        rest.createDirectory("/new");
        rest.link("/d/f", "/new/f");
        here.catchUp();
        here.feed.hold();
        rest.rename("/d", "/old");
        rest.rename("/new", "/d");

        assertThat(here.outcome(Forwarding.returning(() -> kernel.remove(ROOT, "f", false)), here.feed::release))
                .doesNotStartWith("E");

        assertThat(List.of(rest.exists("/d/f"), rest.exists("/old/f"))).containsExactly(true, false);
    }

    /** A user can get there by a bind mount or a descriptor. */
    @Test
    void anOwnChangeOfAnAcl_leavesUsersBelowADirectoryThatTheyCannotSearch() {
        List.of("top", "top/shared").forEach(directory -> kernel.mkdir(ROOT, directory));
        kernel.chmod(ROOT, "top/shared", 0777);
        kernel.chmod(ROOT, "top", 0700);
        kernel.chdir(ROOT, "top/shared");
        kernel.writeFile(NOBODY, "before", "text");
        long top = Operations.ROOT + rest.stat("/top").inode();
        byte[] list = PosixAcl.ofMode(0740).linux((isUser, name) -> OptionalInt.empty(), unknown -> {});

        here.operations().xattrs().set(ROOT, top, PosixAcl.Use.ACCESS.inLinux.getBytes(UTF_8), list, 0, false);
        here.operations().status(ROOT, top);
        kernel.writeFile(NOBODY, "after", "text");

        assertThat(rest.exists("/top/shared/after")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0700 | 0740 | user::rwx,user:ada:r--,group::---,mask::r--,other::--- | true
        0750 | 0770 | user::rwx,user:ada:rwx,group::r-x,mask::rwx,other::--- | true
        0755 | 0755 | user::rwx,user:ada:r--,group::r-x,mask::r-x,other::r-x | false
        0750 | 0750 | user::rwx,user:ada:r-x,group::---,mask::r-x,other::--- | false
        0755 | 0750 | user::rwx,user:ada:r-x,group::r-x,mask::r-x,other::--- | false
        """)
    void anAcl_takesNoRight_ifEachEntryHasWhatItsUsersHad(int before, int after, String list, boolean takesNone) {
        rest.createDirectory("/d");
        Stat old = rest.setAttributes("/d", Attributes.NONE.mode(before));
        Stat now = rest.setAttributes(
                "/d", Attributes.NONE.xattr(PosixAcl.Use.ACCESS.inNamespace, Octets.of(list.replace(',', '\n'))));

        assertThat(now.mode()).isEqualTo(after);
        assertThat(Stats.takesNoRight(old, now)).isEqualTo(takesNone);
    }

    /** The flag 4 asks for a whiteout, as overlayfs does. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aDirectoryThatIsTooLargeToMoveWithItsVersions_isLeftToBeCopied(int flags) {
        rest.createDirectory("/v");
        rest.createDirectory("/v/large");
        for (int first = 0; first <= 5_000; first += 500) {
            rest.batch(IntStream.range(first, first + 500)
                    .<Operation>mapToObj(name -> Operation.Create.file(MetroonPath.of("/v/large/" + name)))
                    .toList());
        }
        rest.versions().set(MetroonPath.of("/v"), Versions.Settings.of(Versions.State.ENABLED));
        kernel.stat(ROOT, "v/large");
        long parent = Operations.ROOT + rest.stat("/v").inode();

        assertThatThrownBy(() -> here.operations()
                        .rename(ROOT, parent, "large".getBytes(UTF_8), parent, "moved".getBytes(UTF_8), flags))
                .hasMessage("EXDEV");
    }

    @Test
    void rmdir_leavesAFileThatHasTakenTheName() {
        kernel.mkdir(ROOT, "d");
        here.feed.hold();
        rest.delete("/d");
        rest.createFile("/d");

        assertThatThrownBy(() -> kernel.remove(ROOT, "d", true)).hasMessage("ENOTDIR");
        assertThat(rest.exists("/d")).isTrue();
    }

    @Test
    void theIndexOfSqlite_isOnOneMachineAtATime_whichFindsTheWholeLog() throws IOException {
        try (Machine there = new Machine(node, MetroonPath.ROOT, false, Bug.NONE)) {
            there.feed.hold();
            int flags = ModelKernel.O_RDWR | ModelKernel.O_CREAT;
            Descriptor log = kernel.open(ROOT, "db-wal", flags);
            Descriptor first = kernel.open(ROOT, "db-shm", flags);
            Descriptor second = kernel.open(NOBODY, "db-shm", flags);
            Descriptor farLog = there.kernel.open(ROOT, "db-wal", flags);
            Descriptor far = there.kernel.open(ROOT, "db-shm", flags);
            attach(here, first);
            attach(here, second);
            kernel.close(first);

            assertThatThrownBy(() -> attach(there, far)).hasMessage("ENOLCK");

            kernel.write(log, 0, "commit");
            kernel.close(second);
            attach(there, far);
            assertThat(there.kernel.read(farLog)).isEqualTo("commit");
        }
    }

    /** A kernel whose open directories may keep so many bytes. */
    private ModelKernel readerWithRoom(OpenFiles files, long bytesMax) {
        Cache cache = here.volume.cache;
        Remote remote = new Remote(rest, new ClusterFeatures(rest::features), files, cache, (what, failure) -> {});
        Inodes inodes = new Inodes(cache, remote, new Owners(rest.accounts().caller(), 0, 0, kernel.clock));
        OpenDirectories directories = new OpenDirectories(
                cache,
                remote,
                inodes,
                new BoundedReads(
                        inodes,
                        new Reasons(
                                cache,
                                remote,
                                Delegated.NOTHING,
                                new Freshness(cache, Duration.ZERO, after -> new CompletableFuture<>())),
                        DiskCache.NONE),
                bytesMax,
                SharedState.NONE);
        return new ModelKernel(() -> new Forwarding<>(here.operations()) {
            @Override
            public Directories<Caller> directories() {
                return new Translating.ToDirectories<Caller, Request>(directories, Request::of) {};
            }
        });
    }

    /** A reply ends with a page, so its length shows how many names the reader holds. */
    @Tag("full")
    @Test
    void manyReadersOfACachedDirectory_holdFewNames_andEachGetsAll() {
        rest.createDirectories("/d");
        List<String> names =
                IntStream.range(1_000, 3_000).mapToObj(Integer::toString).toList();
        names.forEach(name -> rest.createFile("/d/" + name));
        try (OpenFiles files = OpenFiles.over(node.client(), OpenFiles.Settings.of("unused"))) {
            ModelKernel reader = readerWithRoom(files, 100_000);
            await().until(() -> {
                kernel.readDirectory(kernel.openDirectory(ROOT, "d"), 9_999, 1);
                Cache cache = here.volume.cache;
                return cache.isListed(Objects.requireNonNull(cache.child(cache.node(Operations.ROOT), Octets.of("d"))));
            });
            List<Long> handles = Stream.generate(() -> reader.openDirectory(ROOT, "d"))
                    .limit(40)
                    .toList();

            List<Integer> held = handles.stream()
                    .map(handle -> reader.readDirectory(handle, 0, 9_999).size())
                    .toList();

            assertThat(held.get(0)).isGreaterThan(names.size());
            assertThat(held.stream().mapToInt(Integer::intValue).sum()).isLessThan(3 * names.size());
            for (long handle : List.of(handles.get(0), handles.get(1), handles.get(39))) {
                List<String> read = new ArrayList<>();
                while (read.addAll(
                        reader.readDirectory(handle, 2 + read.size(), 9_999).values())) {
                    assertThat(read).hasSizeLessThanOrEqualTo(names.size());
                }
                assertThat(read).isEqualTo(names);
            }
        }
    }

    @Test
    void aProgramThatLeaksHalfReadDirectories_getsEnfile_beforeTheirNamesFillTheHeap() {
        IntStream.range(0, 40).forEach(i -> rest.createFile("/" + "n".repeat(250) + i));
        try (OpenFiles files = OpenFiles.over(node.client(), OpenFiles.Settings.of("unused"))) {
            ModelKernel reader = readerWithRoom(files, 0);
            long first = reader.openDirectory(ROOT, "");
            reader.readDirectory(first, 0, 1);

            assertThatThrownBy(() -> IntStream.range(0, 500)
                            .forEach(i -> reader.readDirectory(reader.openDirectory(ROOT, ""), 0, 1)))
                    .hasMessage("ENFILE");

            assertThat(reader.readDirectory(first, 41, 9)).hasSize(1);
            assertThat(reader.readDirectory(first, 42, 9)).isEmpty();
            assertThat(reader.list(ROOT, "")).hasSizeGreaterThan(30);
        }
    }

    @Test
    void aSeekBeyondTheKeptPages_isRightOrFails() {
        List.of("/a", "/b", "/c").forEach(rest::createFile);
        try (OpenFiles files = OpenFiles.over(node.client(), OpenFiles.Settings.of("unused"))) {
            ModelKernel reader = readerWithRoom(files, 0);
            long handle = reader.openDirectory(ROOT, "");
            assertThat(reader.readDirectory(handle, 5, 9)).isEmpty();
            assertThat(reader.readDirectory(handle, 3, 9).values()).containsExactly("b", "c");
            assertThat(reader.readDirectory(handle, 5, 9)).isEmpty();

            rest.delete("/a");

            assertThatThrownBy(() -> reader.readDirectory(handle, 3, 9)).hasMessage("ESTALE");
        }
    }

    @Test
    void aLookupThatAGapOvertakes_endsTheOldNameOfAMovedDirectory() {
        rest.createDirectories("/old/inner");
        here.catchUp();
        kernel.stat(ROOT, "old");
        here.feed.hold();
        rest.rename("/old", "/new");
        Cache cache = here.volume.cache;
        var sent = cache.ticket();

        cache.dropAll();
        var moved = cache.seen(cache.node(Operations.ROOT), Octets.of("new"), rest.stat("/new"), sent);

        assertThat(cache.path(moved).names()).containsExactly(Octets.of("new"));
    }

    @Test
    void anOpenDirectory_isListed_afterAMoveInAGap() {
        for (boolean gapComesLate : List.of(false, true)) {
            String name = "d-" + gapComesLate;
            rest.createDirectories("/" + name + "/inner");
            here.catchUp();
            long handle = kernel.openDirectory(ROOT, name);
            here.feed.hold();
            here.feed.loseNext();
            rest.rename("/" + name, "/moved-" + name);
            if (!gapComesLate) {
                here.catchUp();
            }

            assertThat(here.outcome(() -> kernel.readDirectory(handle, 0, 9).values(), here.feed::release))
                    .contains("inner");
        }
    }

    /** Without a cursor, as after a restart, the next page needs the directory's path. */
    @Test
    void aListing_goesOn_afterAMoveInAGap() {
        List.of("/d/a", "/d/b").forEach(rest::createDirectories);
        here.catchUp();
        long handle = kernel.openDirectory(ROOT, "d");
        kernel.readDirectory(handle, 0, 3);
        here.restart(false, () -> {});
        here.catchUp();
        assertThat(kernel.readDirectory(handle, 2, 1).values()).containsExactly("a");
        here.feed.hold();
        here.feed.loseNext();
        rest.rename("/d", "/moved");

        assertThat(here.outcome(() -> kernel.readDirectory(handle, 3, 9).values(), here.feed::release))
                .isEqualTo("[b]");
    }

    private static void attach(Machine machine, Descriptor index) {
        assertThat(machine.operations()
                        .files()
                        .conflict(
                                index.handle(), new Lock(index.caller().pid(), false, LockType.EXCLUSIVE, 128, 128, 1)))
                .isEmpty();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
