package io.metroon.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.status.DiskStatus;
import io.metroon.node.status.DiskStatus.State;
import io.metroon.testing.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disks of one node, without peers: no step of the operator may cost a chunk. */
@Tag("full")
class NodeDisksTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path temporary;

    private final List<Chunk> written = new ArrayList<>();
    private final AtomicInteger losses = new AtomicInteger();

    @SuppressWarnings("NullAway.Init") // each test opens them
    private NodeDisks disks;

    private void open(int node, Duration tick, Path... directories) throws IOException {
        Path data = Files.createDirectories(temporary.resolve("node-" + node));
        disks = new NodeDisks(
                new NodeConfig(
                        node,
                        data,
                        List.of(new NodeConfig.Addresses(node, Address.loopback(0), Address.loopback(0))),
                        1,
                        null,
                        ContentSettings.DEFAULT.withDirectories(List.of(directories))),
                "c",
                losses::incrementAndGet,
                tick);
    }

    @AfterEach
    void close() {
        disks.close();
    }

    private FaultyDisk disk(String name) throws IOException {
        return FaultyDisk.create(temporary.resolve(name));
    }

    private void write(int chunks) throws IOException {
        for (int left = chunks; left > 0; left--) {
            byte[] bytes = ByteBuffer.allocate(8).putLong(written.size()).array();
            Chunk chunk = new Chunk(Hashes.of(bytes), bytes.length, 1);
            disks.write(chunk, ChunkBytes.of(bytes), DiskRoom.Purpose.UPLOAD);
            written.add(chunk);
        }
    }

    /** Not by {@code Files.walk}, which fails if a probe deletes its file meanwhile. */
    private static long files(Path directory) {
        String[] names = directory.toFile().list();
        return names == null
                ? 0
                : Stream.of(names)
                        .mapToLong(name -> name.length() > 64 ? 1 : files(directory.resolve(name)))
                        .sum();
    }

    private void pass() throws IOException {
        while (disks.tend(() -> false, chunk -> {})) {
            // The next part.
        }
    }

    private State state(FaultyDisk disk) {
        return disks.status().stream()
                .filter(status -> status.path().equals(disk.path().toString()))
                .findFirst()
                .orElseThrow()
                .state();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2));
    }

    @Test
    void theChunksOfAReleasedDirectory_moveToNamedDisks_andFromOneThatIsNoLongerNamed() throws IOException {
        FaultyDisk one = disk("one");
        FaultyDisk two = disk("two");
        open(1, SECOND);
        write(16);

        disks.use(List.of(one.path(), two.path()));
        pass();
        assertThat(files(one.path()) + files(two.path())).isEqualTo(16);
        assertThat(files(temporary.resolve("node-1"))).isZero();

        disks.close();
        open(1, SECOND, two.path());
        pass();
        assertThat(files(two.path())).isEqualTo(16);
        assertThat(disks.status()).hasSize(2);

        disks.close();
        open(1, SECOND);
        pass();
        assertThat(files(two.path())).as("without the setting").isEqualTo(16);
        assertThat(written).allMatch(disks::isSound);
        assertThat(losses).hasValue(0);
    }

    @Test
    void aListOfDisksThatDoNotWork_stopsNoWrite_andItsDrainIsAnAlarmAtOnce() throws IOException {
        Path listed = temporary.resolve("listed");
        open(1, SECOND);
        write(4);

        disks.use(List.of(listed));
        write(1);
        while (!disks.alarms().toString().contains("can't leave")) {
            assertThat(disks.tend(() -> false, chunk -> {})).isTrue();
        }
        disks.close();
        open(1, SECOND, listed);
        write(1);
        assertThat(disks.refusal(DiskRoom.Purpose.UPLOAD)).isEmpty();

        disks.use(List.of(disk("other").path()));
        pass();
        assertThat(files(temporary.resolve("other"))).isEqualTo(6);
    }

    @Test
    void aDiskThatIsWrittenDuringItsDrain_stays() throws IOException {
        open(1, SECOND);
        disks.use(List.of(temporary.resolve("mistyped")));
        for (int part = 0; part < 255; part++) {
            disks.tend(() -> false, chunk -> {});
        }

        write(1);
        pass();

        assertThat(written).allMatch(disks::isSound);
    }

    @Test
    void withoutTheSetting_aNodeKeepsItsDisksAsTheyWere() throws IOException {
        Path home = temporary.resolve("node-1/content");
        Path stays = disk("stays").path();
        open(1, SECOND, home, stays, disk("goes").path());
        disks.use(List.of(home, stays));
        disks.close();

        open(1, SECOND);

        assertThat(disks.status()).map(DiskStatus::draining).containsExactly(false, false, true);
        assertThat(disks.hasMissedDisk()).isFalse();
    }

    @Test
    void anAbandonedNode_leavesItsDisksToAnother() throws IOException {
        Path disk = disk("disk").path();
        open(1, SECOND, disk);

        disks.abandon();
        open(2, SECOND, disk);

        assertThat(disks.alarms()).isEmpty();
    }

    @Test
    void tooManyOpenFiles_areNoErrorOfTheDisk_butMayHideChunks() throws IOException {
        open(1, SECOND);
        try (DiskThreads threads = new DiskThreads(1, SECOND)) {
            DiskWatch watch = new DiskWatch(threads, () -> {}, () -> 0, () -> {});
            ContentDisk disk = new ContentDisk(temporary.resolve("node-1/content"), threads, watch, disks.logRoom());

            disk.failed(new IOException("Too many open files"));

            assertThat(disk.errors()).isZero();
            assertThat(disk.errorAlarm().orElseThrow()).startsWith("the process");
            assertThat(disk.hasRecentError()).isTrue();
        }
    }

    @Test
    void anErrorThatAnUnrelatedFileHasToo_isRecognized_whateverItIsCalled() throws IOException {
        open(1, SECOND);
        Path sound = Files.createFile(temporary.resolve("sound"));
        Path looping = Files.createSymbolicLink(temporary.resolve("loop"), temporary.resolve("loop"));
        Exception error = catchException(() -> Files.readAllBytes(sound.resolve("below")));

        assertThat(DiskWatch.failsAlike(sound.resolve("other"), error)).isTrue();
        assertThat(DiskWatch.failsAlike(looping, error)).isFalse();
        assertThat(DiskWatch.failsAlike(sound, error)).isFalse();
    }

    @Test
    void aProbeThatHangsWhileOtherWritesEnd_leavesTheDiskUnproven_untilItEnds() throws IOException {
        open(1, SECOND);
        CompletableFuture<Boolean> answers = new CompletableFuture<>();
        try (DiskThreads threads = new DiskThreads(1, Duration.ofMillis(1))) {
            DiskWatch watch = new DiskWatch(threads, answers::join, new AtomicInteger()::incrementAndGet, () -> {});
            CompletableFuture<DiskWatch.Verdict> probe = watch.probe();

            soon().until(() -> watch.verdict().reason().contains("has not ended a probe"));
            assertThat(watch.verdict().state()).isEqualTo(State.UNPROVEN);

            answers.complete(true);
            assertThat(probe.join().state()).isEqualTo(State.SOUND);
        }
    }

    @Test
    void aDiskUnderAnotherName_isNotDrainedIntoItself() throws IOException {
        FaultyDisk disk = disk("disk");
        open(1, SECOND, disk.path());
        write(4);

        disks.use(List.of(Files.createSymbolicLink(temporary.resolve("link"), disk.path())));
        pass();

        assertThat(disks.status()).hasSize(2);
        assertThat(written).allMatch(disks::isSound);
    }

    @Test
    void aDiskThatIsNotMounted_isNeitherFilled_norTakenForEmpty() throws IOException {
        FaultyDisk disk = disk("disk");
        open(1, SECOND, disk.path());
        write(1);

        disk.unmount();

        assertThatThrownBy(() -> disks.readWhole(written.get(0)))
                .isInstanceOfSatisfying(
                        ContentStoreException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE));
        assertThatThrownBy(() -> write(1)).isInstanceOf(ContentStoreException.class);
        assertThat(losses).hasPositiveValue();
        disks.close();
        open(1, SECOND, disk.path());
        assertThat(disks.alarms()).singleElement().asString().contains("is not mounted");
        assertThat(disk.path()).isEmptyDirectory();
        assertThat(disks.hasMissedDisk()).isTrue();
        assertThatThrownBy(() -> write(1)).as("nor is the disk of the log").isInstanceOf(ContentStoreException.class);

        disks.close();
        FaultyDisk.create(disk.path());
        open(1, SECOND, disk.path());
        assertThat(disks.alarms()).isEmpty();
        assertThat(disks.hasMissedDisk()).isTrue();
    }

    @Test
    void theDiskOfAnotherNode_isLeftAlone() throws IOException {
        FaultyDisk disk = disk("disk");
        open(1, SECOND, disk.path());
        write(1);
        disks.close();

        open(2, SECOND, disk.path());

        assertThat(disks.alarms()).singleElement().asString().contains("names node 1 of cluster c");
        assertThat(disks.delete(written.get(0))).isFalse();
        assertThatThrownBy(() -> write(1)).isInstanceOf(ContentStoreException.class);
        assertThat(files(disk.path())).isOne();
    }

    @Test
    void aReadOnlyDisk_countsForNothing_butGivesUpItsLastCopies() throws IOException {
        FaultyDisk old = disk("old");
        open(1, SECOND, old.path());
        write(4);

        old.turnReadOnly();
        assertThatThrownBy(() -> write(1)).isInstanceOf(ContentStoreException.class);
        soon().until(() -> disks.prove().join().isEmpty() && state(old) == State.FAILED);
        assertThat(written).noneMatch(disks::has);
        assertThatThrownBy(() -> disks.readWhole(new Chunk(Hashes.of(new byte[1]), 1, 1)))
                .as("what it doesn't deliver is not known to be lost")
                .isInstanceOfSatisfying(
                        ContentStoreException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(Kind.UNAVAILABLE));

        disks.use(List.of(disk("new").path()));
        pass();
        assertThat(written).allMatch(disks::isSound);
        assertThat(disks.alarms()).isEmpty();
    }

    @Test
    void anIdleDiskThatHangs_isAnAlarm_untilItAnswers() throws Exception {
        FaultyDisk disk = disk("disk");
        open(1, Duration.ofMillis(20), disk.path());
        soon().until(() -> state(disk) == State.SOUND);

        disk.hang();
        soon().until(() -> disks.alarms().toString().contains("hangs") && losses.get() > 0);

        disk.heal();
        soon().until(() -> disks.areAllThere());
    }
}
