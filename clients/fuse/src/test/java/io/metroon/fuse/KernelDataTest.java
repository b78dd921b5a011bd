package io.metroon.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.guard.ShortReads;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Translating;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the mount does for the kernel's pages, its split writes and its second walk. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class KernelDataTest {
    private static final int APPENDS = ModelKernel.O_WRONLY | FileHandles.O_APPEND;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine machine = new Machine(node, MetroonPath.ROOT, false, Bug.NONE);
    private final ModelKernel kernel = machine.kernel;
    private final Operations.Files<Caller> files = machine.operations().files();

    @AfterEach
    void stop() throws IOException {
        try (node) {
            machine.close();
        }
    }

    private Descriptor open(int flags) {
        return kernel.open(Machine.ROOT, "f", flags | ModelKernel.O_CREAT);
    }

    @Test
    void aFileThatGrewElsewhere_isAnnouncedBeforeAnOpenOrAStatReturns() {
        kernel.writeFile(Machine.ROOT, "f", "a");
        machine.feed.hold();
        rest.putContent("/f", "ab");
        Descriptor reader = open(ModelKernel.O_RDONLY);
        assertThat(kernel.pageNotices).containsExactly("drop from 0", "size 2, ending in b");

        rest.putContent("/f", "abc");
        machine.catchUp();
        machine.operations().statusForSize(Machine.ROOT, reader.node());
        assertThat(kernel.pageNotices).endsWith("drop from 2", "size 3, ending in c");
    }

    @Test
    void aFileThatAReadFoundCut_losesItsPaddingWhenItGrowsAgain() {
        kernel.writeFile(Machine.ROOT, "f", "long");
        Descriptor reader = open(ModelKernel.O_RDONLY);
        rest.putContent("/f", "a");
        machine.catchUp();
        assertThat(kernel.read(reader)).isEqualTo("a");

        rest.putContent("/f", "abc");
        machine.catchUp();
        machine.operations().statusForSize(Machine.ROOT, reader.node());
        assertThat(kernel.pageNotices).endsWith("drop from 1", "size 3, ending in c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lookup", "listing", "link"})
    void aFileThatAnEntryShowedCut_isAnnouncedWhenItGrowsAgain(String reply) {
        kernel.writeFile(Machine.ROOT, "f", "long");
        Descriptor reader = open(ModelKernel.O_RDONLY);
        rest.putContent("/f", "a");
        machine.catchUp();
        switch (reply) {
            case "lookup" -> machine.operations().lookup(Machine.ROOT, Operations.ROOT, new byte[] {'f'});
            case "link" -> kernel.link(Machine.ROOT, "f", "g");
            default -> kernel.readDirectory(kernel.openDirectory(Machine.ROOT, ""), 0, 10, true);
        }

        rest.putContent("/f", "abc");
        files.lock(reader.handle(), new Lock(7, true, LockType.SHARED, 0, Long.MAX_VALUE, 1));

        assertThat(kernel.pageNotices).endsWith("drop from 1", "size 3, ending in c");
    }

    @Test
    void aWriteFromElsewhereBeforeAnOwnOne_dropsThePages() {
        kernel.writeFile(Machine.ROOT, "f", "...");
        machine.catchUp();
        Descriptor file = open(ModelKernel.O_RDWR);
        machine.feed.hold();
        kernel.write(file, 0, "a");
        files.sync(file.handle());
        rest.append("/f", "b".getBytes(UTF_8));
        kernel.write(file, 1, "c");
        files.sync(file.handle());
        kernel.droppedPages.clear();

        machine.catchUp();

        await().atMost(Duration.ofSeconds(30)).until(() -> kernel.droppedPages.contains(file.node()));
    }

    @Test
    void aWriteFromElsewhereBeforeAnOwnChmod_dropsThePages() {
        kernel.writeFile(Machine.ROOT, "f", "old");
        machine.catchUp();
        Descriptor file = open(ModelKernel.O_RDWR);
        machine.feed.hold();
        rest.putContent("/f", "new");
        kernel.chmod(file, 0600);
        kernel.droppedPages.clear();

        machine.catchUp();

        await().atMost(Duration.ofSeconds(30)).until(() -> kernel.droppedPages.contains(file.node()));
    }

    @Test
    void aShortReadThatANotificationHasOvertaken_failsOnce() {
        ShortReads reads = new ShortReads(kernel, Clock.SYSTEM);
        reads.opened(2);
        long began = System.nanoTime();
        reads.dropAttributes(2);

        assertThatThrownBy(() -> reads.admit(2, began, began)).hasMessage("ESTALE");
        reads.admit(2, began, System.nanoTime());
    }

    /** The kernel reads a page that is partly written without a read-ahead, and gives an error to the program. */
    @Test
    void aShortReadOfAPartlyWrittenPage_isNotRefused_unlikeThatOfAnother() {
        rest.putContent("/f", new byte[200_000]);
        Descriptor file = open(ModelKernel.O_RDWR);
        rest.putContent("/f", "0123456789");
        files.lock(file.handle(), new Lock(7, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1));
        machine.catchUp();
        kernel.write(file, 0, "abc");

        ByteBuffer page = ByteBuffer.allocate(4_096);
        files.read(file.handle(), 0, page, false);

        assertThat(page.position()).isEqualTo(10);
        assertThatThrownBy(() -> files.read(file.handle(), 100_000, page.clear(), false))
                .hasMessage("ESTALE");
    }

    @Test
    void aPage_countsAsPartlyWritten_untilItIsReadOrDropped() {
        ShortReads reads = new ShortReads(kernel, Clock.SYSTEM);
        reads.opened(2);
        reads.written(2, 100, 1 << 20);
        reads.written(2, 2 << 20, 10_000_000);

        assertThat(reads.takePartlyWritten(2, 4_096, 5_000_000)).isFalse();
        assertThat(reads.takePartlyWritten(2, 0, 4_096)).isTrue();
        assertThat(reads.takePartlyWritten(2, 0, 4_096)).isFalse();
        reads.dropPages(2);
        assertThat(reads.takePartlyWritten(2, 9_998_336, 4_096)).isFalse();
    }

    @Test
    void aLargePage_isPartlyWrittenByFourKibibytes() {
        kernel.pageBytes = 65_536;
        ShortReads reads = new ShortReads(kernel, Clock.SYSTEM);
        reads.opened(2);
        reads.written(2, 0, 4_096);

        assertThat(reads.takePartlyWritten(2, 0, 65_536)).isTrue();
    }

    @Test
    void locksAwaitTheDrops_untilAReplyWithoutOneHasShownTheCut() {
        Lock lock = new Lock(7, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1);
        kernel.writeFile(Machine.ROOT, "f", "long");
        Descriptor file = open(ModelKernel.O_RDWR);
        machine.catchUp();
        for (String content : List.of("a", "b")) {
            machine.awaitFeed(rest.putContent("/f", content).version());
            files.lock(file.handle(), lock);
            kernel.droppedAttributes.clear();
            await().during(Duration.ofMillis(200)).until(() -> !kernel.droppedAttributes.contains(file.node()));
        }

        machine.operations().statusForSize(Machine.ROOT, file.node());

        assertThat(machine.volume.cache.node(file.node()).inKernel.sizeLikely()).isEqualTo(1);
    }

    /** The kernel would ignore the smaller size in a reply that one of them overtakes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAnOpenOrALockOfAFileThatWasCut_noDropIsLeft(boolean locks) {
        kernel.writeFile(Machine.ROOT, "f", "long");
        Descriptor file = open(ModelKernel.O_RDWR);
        machine.catchUp();
        rest.putContent("/f", "a");
        machine.awaitFeed(rest.stat("/f").version());

        if (locks) {
            files.lock(file.handle(), new Lock(7, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1));
        } else {
            open(ModelKernel.O_RDONLY);
        }

        kernel.droppedAttributes.clear();
        await().during(Duration.ofMillis(200)).until(() -> !kernel.droppedAttributes.contains(file.node()));
    }

    /** A drop waits in the kernel for the requests about its directory or page. */
    @Test
    void aDropThatWaits_holdsUpNoneOfOtherDirectoriesOrFiles() {
        for (String directory : List.of("busy", "other")) {
            kernel.mkdir(Machine.ROOT, directory);
            kernel.writeFile(Machine.ROOT, directory + "/name", "old");
            kernel.writeFile(Machine.ROOT, directory + "/open", "old");
        }
        Set<Long> busy = places("busy");
        Set<Long> other = places("other");
        machine.catchUp();
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        Set<Long> begun = ConcurrentHashMap.newKeySet();
        kernel.onDropAt = place -> {
            begun.add(place);
            if (busy.contains(place)) {
                answered.join();
            }
        };
        try {
            rest.delete("/busy/name");
            rest.putContent("/busy/open", "new");
            await().atMost(Duration.ofSeconds(30)).until(() -> begun.containsAll(busy));
            begun.clear();

            rest.delete("/other/name");
            rest.putContent("/other/open", "new");

            await().atMost(Duration.ofSeconds(30)).until(() -> begun.containsAll(other));
        } finally {
            answered.complete(true);
        }
    }

    /** The nodes of a directory, and of a file in it that this opens. */
    private Set<Long> places(String directory) {
        return Set.of(
                Operations.ROOT + kernel.stat(Machine.ROOT, directory).inode(),
                kernel.open(Machine.ROOT, directory + "/open", ModelKernel.O_RDONLY)
                        .node());
    }

    /** A drop makes the kernel write mapped pages back. */
    @Test
    void mappedPages_areWrittenBackBeforeAnOpenEmptiesTheFile() {
        Descriptor mapped = open(ModelKernel.O_RDWR);
        kernel.write(mapped, 0, "one");
        files.sync(mapped.handle());
        machine.feed.hold();
        AtomicBoolean dirty = new AtomicBoolean(true);
        kernel.onDroppedPages = () -> {
            if (dirty.getAndSet(false)) {
                kernel.writeBack(mapped, "two");
            }
        };

        kernel.close(open(ModelKernel.O_WRONLY | ModelKernel.O_TRUNC));
        kernel.close(mapped);

        assertThat(dirty).isFalse();
        assertThat(rest.readString("/f")).isEmpty();
    }

    /** Opens a file that is a hole of 1 MiB. */
    private Descriptor openHole() {
        Descriptor file = open(ModelKernel.O_RDWR);
        kernel.truncate(Machine.ROOT, "f", 1 << 20);
        machine.catchUp();
        return file;
    }

    /** cp skips what a seek calls a hole. */
    @Test
    void mappedPages_areWrittenBackBeforeASeekForData() {
        Descriptor mapped = openHole();
        long reader = open(ModelKernel.O_RDONLY).handle();
        kernel.onDroppedPagesFrom = () -> kernel.writeBack(mapped, "data");

        assertThat(files.seek(reader, 0, false)).isZero();
    }

    /** An old kernel queues the writes of munmap, and no drop waits for them. */
    @Test
    void mappedPagesThatMayStillBeQueued_areNoHole() {
        Descriptor mapped = openHole();
        long reader = open(ModelKernel.O_RDONLY).handle();

        kernel.writeBack(mapped, "first of many");

        assertThat(files.seek(reader, 1 << 19, false)).isEqualTo(1 << 19);
        assertThat(files.seek(reader, 0, true)).isEqualTo(1 << 20);
    }

    /** As through /proc/self/fd. */
    @Test
    void aFileWithoutAName_isOpenedAgainForReading_andOutlivesItsFirstOpen() {
        rest.putContent("/f", new byte[2 << 20]);
        Descriptor first = open(ModelKernel.O_RDWR);
        kernel.remove(Machine.ROOT, "f", false);

        long again = files.open(Machine.ROOT, first.node(), ModelKernel.O_RDONLY, false)
                .handle();
        kernel.close(first);

        ByteBuffer into = ByteBuffer.allocate(10);
        files.read(again, 1 << 20, into, false);
        assertThat(into.position()).isEqualTo(10);
    }

    /** After an ESTALE the kernel follows /proc/self/fd to the same node, and a path to what has the name now. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatAnotherMachineHasReplaced_isOpenedAgainThroughProc(boolean asRoot) {
        Caller caller = asRoot ? Machine.ROOT : Machine.NOBODY;
        Descriptor first = replacedWhileOpen(caller);
        machine.catchUp();

        Descriptor again = openOnceNameless(first);
        kernel.close(first);

        assertThat(kernel.read(again)).isEqualTo("old");
        assertThat(kernel.readFile(caller, "f")).isEqualTo("new");
    }

    /** With RESOLVE_CACHED the kernel gives the second walk up, and the program opens the cached name again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacedFileWhoseNameTheKernelMayHave_isNotOpenedAgain(boolean feedArrives) {
        CompletableFuture<Boolean> dropped = new CompletableFuture<>();
        Descriptor first = replacedWhileOpen(Machine.ROOT);
        kernel.onDroppedName = dropped::join;
        try {
            if (feedArrives) {
                machine.catchUp();
            }

            assertThatThrownBy(() -> kernel.openThroughProc(first, ModelKernel.O_RDONLY))
                    .hasMessage("ESTALE");
        } finally {
            dropped.complete(true);
        }
    }

    @Test
    void aLaterDropThatWaits_holdsUpNoOpenThroughProc() {
        CompletableFuture<Boolean> dropped = new CompletableFuture<>();
        kernel.mkdir(Machine.ROOT, "d");
        kernel.writeFile(Machine.ROOT, "d/other", "");
        Descriptor first = replacedWhileOpen(Machine.ROOT);
        machine.catchUp();
        kernel.close(openOnceNameless(first));
        kernel.onDroppedName = dropped::join;
        try {
            rest.delete("/d/other");
            machine.catchUp();

            assertThat(kernel.read(kernel.openThroughProc(first, ModelKernel.O_RDONLY)))
                    .isEqualTo("old");
        } finally {
            dropped.complete(true);
        }
    }

    /** The mount waits only a moment for its drop of the name. */
    private Descriptor openOnceNameless(Descriptor first) {
        return await().pollInSameThread()
                .atMost(Duration.ofSeconds(30))
                .ignoreException(ErrnoException.class)
                .until(() -> kernel.openThroughProc(first, ModelKernel.O_RDONLY), file -> true);
    }

    private Descriptor replacedWhileOpen(Caller caller) {
        kernel.writeFile(Machine.ROOT, "f", "old");
        kernel.chmod(Machine.ROOT, "f", 0666);
        Descriptor file = kernel.open(caller, "f", ModelKernel.O_RDWR);
        machine.catchUp();
        machine.feed.hold();
        rest.delete("/f");
        rest.putContent("/f", "new");
        return file;
    }

    @Test
    void aTestForALock_namesTheHoldersProcess_onlyIfItIsOnThisMachine() throws IOException {
        long holder = open(ModelKernel.O_RDWR).handle();
        files.lock(holder, new Lock(7, false, LockType.EXCLUSIVE, 0, 0, 1234));
        Lock wanted = new Lock(8, false, LockType.SHARED, 0, 0, 1);

        assertThat(files.conflict(open(ModelKernel.O_RDWR).handle(), wanted).map(Lock::pid))
                .hasValue(1234);
        try (Machine other = new Machine(node, MetroonPath.ROOT, false, Bug.NONE)) {
            long asking =
                    other.kernel.open(Machine.ROOT, "f", ModelKernel.O_RDWR).handle();
            assertThat(other.operations().files().conflict(asking, wanted).map(Lock::pid))
                    .hasValue(0);
        }
    }

    @Test
    void anAppend_dropsTheLastPageOfItsReaders_beforeItReturns() {
        Descriptor writer = open(APPENDS);
        kernel.write(writer, 0, "one");
        open(ModelKernel.O_RDONLY);
        kernel.pageNotices.clear();
        kernel.write(writer, 3, "two");
        assertThat(kernel.pageNotices).containsExactly("drop from 3");
    }

    @Test
    void writesThatNoFsyncFollows_areStoredWhenTheyReturn() {
        long handle = open(APPENDS).handle();
        files.write(Machine.ROOT, handle, 0, UTF_8.encode("sync"), ModelKernel.O_WRONLY | FileHandles.O_DSYNC, false);
        assertThat(rest.readString("/f")).isEqualTo("sync");
        files.write(Machine.ROOT, handle, 0, UTF_8.encode("mapped"), 0, false);
        assertThat(rest.readString("/f")).isEqualTo("mapped");
    }

    @Test
    void thePiecesOfAnAppend_landTogether_andThoseOfABrokenOneAtTheClose() {
        AtomicLong length = new AtomicLong(301);
        WholeAppends joining = joining(length);
        long handle = open(APPENDS).handle();
        String piece = "a".repeat(300);
        joining.write(Request.of(Machine.ROOT), handle, 0, UTF_8.encode(piece), APPENDS, false);
        rest.append("/f", "other".getBytes(UTF_8));
        joining.write(Request.of(Machine.ROOT), handle, 300, UTF_8.encode("!"), APPENDS, false);
        assertThat(rest.readString("/f")).isEqualTo("other" + piece + "!");

        joining.write(Request.of(Machine.ROOT), handle, 306, UTF_8.encode(piece), APPENDS, false);
        length.set(0);
        joining.flush(handle, 1);
        assertThat(rest.readString("/f")).endsWith("!" + piece);
    }

    private WholeAppends joining(AtomicLong length) {
        return new WholeAppends(
                new Translating.ToFiles<Request, Caller>(files, Request::caller) {}, caller -> length.get());
    }

    /** Appends of a mebibyte fill the room for held pieces. */
    @ParameterizedTest
    @ValueSource(ints = {600, 1 << 20})
    void manySplitAppendsAtOnce_areAllStored_andSmallOnesStayWhole(int bytes) {
        WholeAppends joining = joining(new AtomicLong(bytes));
        List<Long> handles = IntStream.range(0, 20)
                .mapToObj(name -> kernel.open(Machine.ROOT, "log" + name, APPENDS | ModelKernel.O_CREAT))
                .map(Descriptor::handle)
                .toList();
        Request request = Request.of(Machine.ROOT);

        handles.forEach(handle -> joining.write(request, handle, 0, ByteBuffer.allocate(300), APPENDS, false));
        assertThat(rest.stat("/log19").size()).isEqualTo(bytes == 600 ? 0 : 300);
        for (long handle : handles) {
            joining.write(request, handle, 300, ByteBuffer.allocate(bytes - 300), APPENDS, false);
        }

        assertThat(IntStream.range(0, 20)
                        .mapToLong(name -> rest.stat("/log" + name).size()))
                .containsOnly((long) bytes);
        assertThat(handles).noneMatch(joining::hasUnstored);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePiecesOfABrokenAppend_landBeforeTheNextWriteOrUnlock(boolean writes) {
        AtomicLong length = new AtomicLong(2_000);
        WholeAppends joining = joining(length);
        long handle = open(APPENDS).handle();
        joining.lock(handle, new Lock(7, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1));
        joining.write(Request.of(Machine.ROOT), handle, 0, ByteBuffer.allocate(1_000), APPENDS, false);
        length.set(writes ? 100 : 0);

        if (writes) {
            joining.write(Request.of(Machine.ROOT), handle, 1_000, ByteBuffer.allocate(100), APPENDS, false);
        } else {
            joining.lock(handle, new Lock(7, true, LockType.NONE, 0, Long.MAX_VALUE, 1));
        }

        assertThat(rest.stat("/f").size()).isEqualTo(1_000 + length.get());
    }

    private long lookUpAndReplace(String next) {
        long found = machine.operations()
                .lookup(Machine.ROOT, Operations.ROOT, new byte[] {'f'})
                .node();
        rest.delete("/f");
        rest.putContent("/f", next);
        return found;
    }

    @Test
    void aNameThatIsReplacedDuringBothWalks_isOpened() {
        kernel.writeFile(Machine.ROOT, "f", "first");
        long first = lookUpAndReplace("second");
        assertThatThrownBy(() -> files.open(Machine.ROOT, first, 0, false)).isInstanceOf(ErrnoException.class);
        long second = lookUpAndReplace("third");
        long handle = files.open(Machine.ROOT, second, 0, false).handle();
        assertThat(kernel.read(new Descriptor(Machine.ROOT, second, handle, 0))).isEqualTo("second");
    }

    @Test
    void aNameThatIsReplacedDuringBothWalks_isOpenedForWritingToo() {
        int flags = ModelKernel.O_RDWR | ModelKernel.O_TRUNC;
        kernel.writeFile(Machine.ROOT, "f", "first");
        long first = lookUpAndReplace("second");
        assertThatThrownBy(() -> files.open(Machine.ROOT, first, flags, false)).hasMessage("ESTALE");
        long second = lookUpAndReplace("third");

        long handle = files.open(Machine.ROOT, second, flags, false).handle();

        assertThat(kernel.read(new Descriptor(Machine.ROOT, second, handle, flags)))
                .isEmpty();
        assertThat(rest.readString("/f")).isEqualTo("third");
    }

    @Test
    void aCreateThatLosesDuringBothWalks_opensTheWinnersFile_withItsRights() {
        int flags = ModelKernel.O_RDWR | ModelKernel.O_CREAT;
        NewName name = new NewName(Operations.ROOT, new byte[] {'f'}, 0100666, 0);
        rest.putContent("/f", "theirs");
        for (String errno : List.of("ESTALE", "EACCES")) {
            assertThatThrownBy(() -> files.create(Machine.NOBODY, name, flags)).hasMessage(errno);
        }
        assertThatThrownBy(() -> files.create(Machine.ROOT, name, flags)).hasMessage("ESTALE");

        Created opened = files.create(Machine.ROOT, name, flags);

        assertThat(kernel.read(new Descriptor(
                        Machine.ROOT, opened.entry().node(), opened.opened().handle(), flags)))
                .isEqualTo("theirs");
    }
}
