package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.RenameMode;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What reading costs in requests, bytes and log entries, and that the savings keep open files readable. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class ReadCostTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final MetroonPath top = rest.createDirectory("/m").path();

    private record Cost(long requests, long bytes, long entries) {}

    @AfterEach
    void close() {
        node.close();
    }

    private Machine mount(boolean bounded) {
        return Machine.bounded(node, top, false, bounded ? Duration.ofHours(1) : Duration.ZERO);
    }

    private Cost total(Machine here) {
        return new Cost(
                here.client.requestsSent(),
                here.network.replyBytes.get(),
                rest.execute(new Operation.GetStat("/")).revision());
    }

    private Cost cost(Machine here, Runnable job) {
        Cost before = total(here);
        job.run();
        Cost after = total(here);
        return new Cost(after.requests - before.requests, after.bytes - before.bytes, after.entries - before.entries);
    }

    /** Makes directories below ten others, with files that contain their own paths. */
    private List<String> plant(int directories, int files) {
        List<String> all = new ArrayList<>();
        for (int d = 0; d < directories; d++) {
            for (int f = 0; f < files; f++) {
                all.add(String.format(Locale.ROOT, "d%d/d%03d/f%04d", d % 10, d, f));
            }
        }
        all.stream().map(path -> path.substring(0, 2)).distinct().forEach(path -> rest.createDirectory("/m/" + path));
        all.stream().map(path -> path.substring(0, 7)).distinct().forEach(path -> rest.createDirectory("/m/" + path));
        for (int first = 0; first < all.size(); first += 500) {
            rest.batch(all.stream()
                    .skip(first)
                    .limit(500)
                    .map(path -> new Operation.PutContent("/m/" + path, path))
                    .toList());
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 100_000, 600_000})
    void anUnchangedFile_travelsOnce_andStaysReadableWhenItIsDeleted(int size) throws IOException {
        String content = "x".repeat(size);
        rest.putContent("/m/f", content);
        try (Machine here = mount(false)) {
            here.kernel.readFile(ROOT, "f");
            Cost again = cost(
                    here,
                    () -> IntStream.range(0, 20)
                            .forEach(i ->
                                    assertThat(here.kernel.readFile(ROOT, "f")).isEqualTo(content)));
            assertThat(again.bytes).isLessThan(20 * 1_000);
            assertThat(again.entries)
                    .as("the end of the first reader's handle and lease")
                    .isLessThanOrEqualTo(2);

            ModelKernel.Descriptor reader = here.kernel.open(ROOT, "f", ModelKernel.O_RDONLY);
            rest.delete("/m/f");
            here.volume.cache.dropAll();
            assertThat(here.kernel.read(reader)).isEqualTo(content);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100_000, 3_990_000})
    void aFewBytesOfAFile_areNotWorthItsCopy(int offset) throws IOException {
        rest.putContent("/m/f", new byte[4_000_000]);
        try (Machine here = mount(false)) {
            Cost page = cost(here, () -> {
                ModelKernel.Descriptor file = here.kernel.open(ROOT, "f", ModelKernel.O_RDONLY);
                here.operations().files().read(file.handle(), offset, ByteBuffer.allocate(4_096), false);
                here.kernel.close(file);
            });
            assertThat(page.bytes).isLessThan(500_000);
        }
    }

    @Test
    void aDirectoryThatThisMountHasFilled_isConfirmed_andNotListed() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            IntStream.range(0, 100).forEach(i -> here.kernel.writeFile(ROOT, "d/" + i, "text"));
            here.kernel.rename(ROOT, "d/0", "d/moved");
            here.kernel.remove(ROOT, "d/1", false);
            rest.setAttributes("/m/d", Attributes.NONE.mode(0700));
            here.catchUp();

            Cost listing = cost(
                    here,
                    () -> assertThat(here.kernel.list(ROOT, "d"))
                            .hasSize(99)
                            .contains("moved")
                            .doesNotContain("0", "1"));

            assertThat(listing.bytes).isLessThan(2_000);
        }
    }

    @Test
    void theRemovalOfOneOfTwoNames_takesOneRequest_andConfirmsItsDirectory() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            here.kernel.mkdir(ROOT, "e");
            rest.putContent("/m/d/f", "text");
            List.of("d/g", "e/f").forEach(name -> here.kernel.link(ROOT, "d/f", name));
            here.catchUp();
            here.kernel.list(ROOT, "d");
            long before = here.client.requestsSent();
            long directory = Operations.ROOT + rest.stat("/m/d").inode();
            here.operations().remove(ROOT, directory, new byte[] {'g'}, false);
            assertThat(here.client.requestsSent() - before).isEqualTo(1);

            here.kernel.stat(ROOT, "d/f");
            here.feed.hold();
            rest.execute(new Operation.Rename(MetroonPath.of("/m/d"), MetroonPath.of("/m/e"), RenameMode.EXCHANGE));
            here.outcome(
                    Forwarding.returning(() -> here.operations().remove(ROOT, directory, new byte[] {'f'}, false)),
                    here.feed::release);
            assertThat(rest.exists("/m/d/f"))
                    .as("the name in the directory that has the path now")
                    .isTrue();
        }
    }

    @Test
    void aFileThatIsMovedByLinkAndUnlink_staysCached_untilAnotherClientChangesIt() throws IOException {
        try (Machine here = mount(false)) {
            here.kernel.mkdir(ROOT, "d");
            here.feed.hold();
            here.kernel.writeFile(ROOT, "d/draft", "text");
            here.kernel.link(ROOT, "d/draft", "d/final");
            here.kernel.remove(ROOT, "d/draft", false);
            here.catchUp();
            here.kernel.stat(ROOT, "d");

            long before = here.client.requestsSent();
            Operations.Status cached = here.kernel.stat(ROOT, "d/final");
            assertThat(here.client.requestsSent()).isEqualTo(before);
            assertThat(cached.links()).isEqualTo(1);
            assertThat(cached.ctime()).isEqualTo(rest.stat("/m/d/final").ctime());

            rest.putContent("/m/d/final", "longer text");
            here.catchUp();
            assertThat(here.kernel.stat(ROOT, "d/final").size()).isEqualTo("longer text".length());
        }
    }

    @Test
    void theFirstOpenOfAFileThatWasWrittenHere_dropsItsPagesByItsReply() throws IOException {
        try (Machine here = mount(false)) {
            // The event of a write drops pages too, if it overtakes the answer or finds a reader.
            here.feed.hold();
            here.kernel.writeFile(ROOT, "together", "text");
            // As tar does.
            ModelKernel.Descriptor file = here.kernel.open(ROOT, "alone", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
            here.kernel.write(file, 0, "text");
            here.kernel.chmod(file, 0600);
            here.kernel.close(file);
            assertThat(here.kernel.readPages(ROOT, "alone")).isEqualTo("text");
            assertThat(here.kernel.keptPages).isFalse();
            assertThat(here.kernel.droppedPages).isEmpty();
            assertThat(here.kernel.pageNotices).isEmpty();
            here.kernel.readPages(ROOT, "alone");
            assertThat(here.kernel.keptPages).isTrue();

            here.kernel.meanwhile(ModelKernel.Point.AFTER_OPEN_REPLY, () -> {
                here.kernel.readPages(ROOT, "together");
                assertThat(here.kernel.keptPages)
                        .as("before the first open has dropped them")
                        .isFalse();
            });
            here.kernel.readPages(ROOT, "together");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOpen_whoseNamesTheKernelHasDropped_takesOneRequest_whichConfirmsThem(boolean forgotten) throws IOException {
        String file = plant(1, 1).get(0);
        try (Machine here = mount(false)) {
            Runnable drop = forgotten ? here.kernel::forget : here.kernel::expireNames;
            here.kernel.readFile(ROOT, file);
            drop.run();
            long before = here.client.requestsSent();
            ModelKernel.Descriptor open = here.kernel.open(ROOT, file, ModelKernel.O_RDONLY);
            assertThat(here.client.requestsSent() - before).isEqualTo(1);
            here.kernel.close(open);

            here.feed.hold();
            drop.run();
            rest.rename("/m/d0/d000", "/m/old");
            rest.createDirectory("/m/d0/d000");
            rest.putContent("/m/" + file, "new");
            here.kernel.meanwhile(ModelKernel.Point.AFTER_WALK, here.feed::release);
            assertThat(here.kernel.readFile(ROOT, file)).isEqualTo("new");
        }
    }

    @Test
    void statsOfATree_takeTwoRequestsADirectory_andOneForEachFurtherPage() throws IOException {
        List<String> files = plant(3, 1_100);
        try (Machine here = mount(false)) {
            assertThat(cost(here, () -> files.forEach(file -> here.kernel.stat(ROOT, file))).requests)
                    .isLessThanOrEqualTo(2 * 7 + 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatIsFetchedAhead_recallsNothing(boolean bounded) throws IOException {
        List<String> files = plant(1, 20);
        long lease = rest.execute(new LeaseOperation.Delegate(
                        rest.createDirectory("/m/d0/d000/hung").path(), "hung"))
                .lease()
                .id();
        try (Machine here = mount(bounded)) {
            files.forEach(file -> here.kernel.stat(ROOT, file));
            files.forEach(file -> here.kernel.readFile(ROOT, file));
        }
        assertThat(rest.execute(new LeaseOperation.Get(lease))
                        .lease()
                        .delegation()
                        .orElseThrow()
                        .recalled())
                .isFalse();
    }

    @Test
    void withABound_aColdTreeTakesOneRequestForTenFiles_andAWarmOneNone() throws IOException {
        List<String> files = plant(150, 6);
        rest.createSymlink(top.resolve("link"), Octets.of("d0"));
        try (Machine here = mount(true)) {
            assertThat(cost(here, () -> assertThat(grep(here, "")).isEqualTo(files.size())).requests)
                    .isLessThanOrEqualTo(files.size() / 10);
            assertThat(cost(here, () -> {
                        grep(here, "");
                        here.kernel.readFile(Machine.NOBODY, "link/d000/f0000");
                        assertThatThrownBy(() -> here.kernel.readFile(ROOT, "link/missing"))
                                .hasMessage("ENOENT");
                    }))
                    .isEqualTo(new Cost(0, 0, 0));
        }
    }

    private static int grep(Machine here, String directory) {
        int files = 0;
        for (String name : here.kernel.list(ROOT, directory)) {
            String path = directory.isEmpty() ? name : directory + "/" + name;
            if (name.startsWith("d")) {
                files += grep(here, path);
            } else if (name.startsWith("f")) {
                assertThat(here.kernel.readFile(ROOT, path)).isEqualTo(path);
                files++;
            }
        }
        return files;
    }

    @Test
    void withABound_aMountSeesItsOwnChangesAtOnce() throws IOException {
        rest.createDirectory("/m/d");
        try (Machine here = mount(true)) {
            here.feed.hold();
            for (String text : List.of("one", "two")) {
                here.kernel.writeFile(ROOT, "d/f", text);
                assertThat(here.kernel.readFile(ROOT, "d/f")).isEqualTo(text);
                assertThat(here.kernel.list(ROOT, "d")).containsExactly("f");
            }
            here.kernel.rename(ROOT, "d/f", "d/g");
            assertThat(here.kernel.list(ROOT, "d")).containsExactly("g");
            assertThatThrownBy(() -> here.kernel.readFile(ROOT, "d/f")).hasMessage("ENOENT");
        }
    }
}
