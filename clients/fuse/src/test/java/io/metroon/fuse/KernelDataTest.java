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
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Translating;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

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
        WholeAppends joining = new WholeAppends(
                new Translating.ToFiles<Request, Caller>(files, Request::caller) {}, caller -> length.get());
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
