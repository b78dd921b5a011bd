package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.Hashes;
import io.metroon.content.ObjectStore;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.content.NodeContent;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real namespace and a real directory, with a clock that the test moves and a writer that can be killed at any write. */
class ArchiveTest implements ArchiveWriter.Source {
    private static final long HOUR = 3_600_000;

    @TempDir
    Path directory;

    private final Namespace namespace = empty();
    private final ReplicatedNamespace machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
    private final Tail tail = new Tail(64 << 10);
    private final Map<Chunk, byte[]> content = new HashMap<>();
    private final Map<Long, StateHeader> states = new HashMap<>();
    private String cluster = "one";
    private long epoch = 1;
    private long nowMillis = 1_800_000_000_000L;
    private int writesLeft = Integer.MAX_VALUE;
    private int reads;
    private long skewMillis;
    private long doubtedFrom = Long.MAX_VALUE;
    /** Whether the place of the archive goes into the log, which takes a revision. */
    private boolean records;

    private String locked = "";
    private Runnable beforeRead = () -> {};
    private Consumer<String> beforeWrite = name -> {};
    private Optional<String> bucket = Optional.empty();
    private Archive archive;
    private ArchiveWriter writer;

    @BeforeEach
    void start() throws IOException {
        archive = new Archive(new FailingStore(ObjectStore.open(directory.toString())));
        machine.listen(tail.noting(namespace));
        apply(new Command.RaiseLevel(FeatureLevel.NEWEST));
        writer = leader(0);
        settle();
    }

    @Test
    @Tag("full")
    void everyRevisionThatIsOffered_isRestoredExactly_whereverWritersAreKilled() throws IOException {
        Random random = new Random(23);
        RandomCommands commands = new RandomCommands(random);
        for (int round = 0; round < 60; round++) {
            for (int i = 0; i < 10; i++) {
                apply(i == 0 ? commands.snapshot() : commands.next());
            }
            put("/large-" + random.nextInt(3), 100);
            passHours(random.nextInt(2));
            writesLeft = random.nextInt(16);
            leader(0).step();

            List<ArchiveStatus.Range> ranges = History.of(archive, null).ranges();
            assertThat(ranges).hasSize(1);
            requireExact(ranges.get(0).from());
            requireExact(random.nextLong(ranges.get(0).from(), ranges.get(0).to() + 1));
        }
        assertThat(archive.bases().get(0).revision())
                .as("old history was deleted")
                .isGreaterThan(300);
    }

    @Test
    void segmentsOfTwoLeaders_mayOverlap() throws IOException {
        put("/a", 1);
        ArchivedEntry second = tail.after(0, 1).get(0);
        put("/b", 1);
        archive.append(List.of(second));
        settle();

        assertThat(archive.catalog().segments())
                .filteredOn(segment -> segment.first() == 2)
                .hasSize(2);
        requireExact(3);
    }

    @Test
    void whatIsInDoubt_isArchivedOnlyOnceItIsConfirmed() throws IOException {
        put("/a", 1);
        doubtedFrom = namespace.revision() + 1;
        put("/b", 1);
        passHours(25);

        settle();
        writer.flush();

        assertThat(archive.catalog().newest()).isEqualTo(doubtedFrom - 1);
        doubtedFrom = Long.MAX_VALUE;
        settle();
        requireExact(namespace.revision());
    }

    @Test
    void aNodeInDoubt_beginsNoHistory() throws IOException {
        put("/a", 1);
        ArchivedEntry own = tail.after(0, 1).get(0);
        archive.append(List.of(new ArchivedEntry(own.revision(), nowMillis, own.digest() + 1, true, own.command())));
        doubtedFrom = own.revision();

        leader(0).step();

        assertThat(archive.claim(cluster, epoch)).isEqualTo(1);
    }

    @Test
    void anOutage_isAnAlarm_andLeavesAGapOnlyIfTheTailOverflows() throws IOException {
        writesLeft = 0;
        put("/a", 1);
        settle();
        assertThat(writer.alarms()).singleElement().asString().contains("can't be written");
        assertThat(writer.lagMillis()).isPositive();
        writesLeft = Integer.MAX_VALUE;
        settle();
        requireExact(2);

        Instant inGap = Instant.ofEpochMilli(nowMillis + 15);
        for (int i = 0; i < 3; i++) {
            putInline("/a");
        }
        writer.step();
        assertThat(writer.alarms()).singleElement().asString().contains("gap after revision 2");
        writer.step();

        assertThat(writer.alarms()).isEmpty();
        assertThat(writer.status().ranges())
                .map(range -> range.from() + "-" + range.to())
                .containsExactly("1-2", "5-5");
        assertThatThrownBy(() -> requireExact(3)).hasMessageContaining("lacks revision 3; it has the revisions 1 to 2");
        assertThatThrownBy(() -> History.of(archive, null).revisionAt(inGap)).hasMessageContaining("lacks the moment");
        requireExact(5);
    }

    @Test
    void aTime_meansTheLastRevisionUpToIt_andIsRefusedOutsideTheArchive() throws IOException {
        Instant first = Instant.ofEpochMilli(nowMillis);
        put("/a", 1);
        put("/b", 1);
        settle();
        History history = History.of(archive, null);

        assertThat(history.revisionAt(first.plusMillis(9))).isEqualTo(1);
        assertThat(history.revisionAt(first.plusMillis(10))).isEqualTo(2);
        assertThatThrownBy(() -> history.revisionAt(first.minusMillis(1))).hasMessageContaining("lacks the moment");
        assertThatThrownBy(() -> history.revisionAt(first.plusMillis(20))).hasMessageContaining("no entry after");
    }

    @Test
    void retention_keepsWhatTheLastHoursNeed_andDeletesTheRest() throws IOException {
        Chunk stays = put("/stays", 1);
        Chunk replaced = put("/file", 1);
        put("/file", 1);
        for (int hour = 0; hour < 5; hour++) {
            passHours(1);
            settle();
        }

        ArchiveStatus.Range range = writer.status().ranges().get(0);
        assertThat(range.fromTime().toEpochMilli()).isBetween(nowMillis - 3 * HOUR, nowMillis - 2 * HOUR);
        requireExact(range.from());
        assertThat(archive.chunk(stays)).hasSize(1);
        assertThat(directory.resolve(Archive.name(Archive.CHUNKS, replaced))).doesNotExist();
        assertThat(archive.catalog().segments()).allMatch(segment -> segment.last() > range.from());
    }

    @Test
    void aboveItsSize_theArchiveKeepsWhatIsLocked() throws IOException {
        writer = leader(1);
        Chunk kept = put("/file", 9);
        apply(new Command.Snapshot(new SnapshotChange.Create(FilePath.ROOT, Name.of("s"), false, 24 * HOUR)));
        Chunk pushedOut = put("/file", 9);
        put("/file", 2 << 20);
        settle();
        passHours(1);
        settle();

        assertThat(directory.resolve(Archive.name(Archive.CHUNKS, pushedOut))).doesNotExist();
        assertThat(archive.chunk(kept)).isEqualTo(content.get(kept));
        requireExact(namespace.revision());
    }

    @Test
    void aboveItsSize_theArchiveGivesUpHistory_butNotTheNewestState() throws IOException {
        writer = leader(1);
        put("/file", 2 << 20);
        settle();
        assertThat(writer.alarms()).singleElement().asString().contains("archive.sizeMibMax");
        requireExact(2);

        put("/file", 1);
        passHours(1);
        settle();

        assertThat(writer.alarms()).isEmpty();
        assertThat(archive.bases()).hasSize(1);
        requireExact(namespace.revision());
    }

    @Test
    @Tag("full")
    void aBaseOfSeveralParts_isRestored_andIfDamagedReplacesNoOlderOne() throws IOException {
        for (int i = 0; i < 110; i++) {
            putInline("/file-" + i);
        }
        settle();
        requireExact(111);
        Base base = archive.bases().get(1);
        damage(Archive.name(Archive.PARTS, base.revision(), base.timeMillis(), 1));
        passHours(3);
        settle();

        assertThatThrownBy(() -> requireExact(111)).hasMessageContaining(Archive.name(base) + " is damaged");
        assertThat(writer.alarms()).isNotEmpty();
        requireExact(1);
    }

    @Test
    void damage_isNamed() throws IOException {
        Chunk chunk = put("/a", 9);
        settle();
        archive.append(List.of(new ArchivedEntry(3, 0, 1, false, new byte[0])));
        assertThatThrownBy(() -> requireExact(3)).hasMessageContaining("revision 3 has another digest");

        for (String name : List.of(
                Archive.name(Archive.CHUNKS, chunk),
                Archive.name(archive.catalog().segments().get(1)))) {
            damage(name);
            assertThatThrownBy(() -> requireExact(2)).hasMessageContaining(name + " is damaged");
        }
    }

    @Test
    void aMissingEnd_isNamed_unlessTheHeadIsGoneToo() throws IOException {
        put("/a", 1);
        settle();
        assertThat(History.of(archive, null).requireNewest()).isEqualTo(2);
        Files.delete(directory.resolve(Archive.name(archive.catalog().segments().get(1))));
        History history = History.of(archive, null);

        assertThatThrownBy(history::requireNewest).hasMessageContaining("had revision 2, and its last segments");
        Files.writeString(directory.resolve("head"), "rot");
        assertThatThrownBy(history::requireNewest).hasMessageContaining("head is damaged");
        Files.delete(directory.resolve("head"));
        assertThat(history.requireNewest()).isEqualTo(1);
    }

    @Test
    void anArchiveThatHasVanished_isAnAlarm_andKeepsItsChunksUntilItIsBack(@TempDir Path away) throws IOException {
        bucket = Optional.of("s3://files/one");
        records = true;
        put("/a", 1);
        settle();
        Files.move(directory, away.resolve("share"));
        put("/a", 2);

        for (ArchiveWriter each : List.of(writer, leader(0))) {
            writer = each;
            settle();
            assertThat(writer.oldestRevision()).isLessThanOrEqualTo(1);
            assertThat(writer.alarms()).singleElement().asString().contains("has vanished");
        }
        leader(0).flush();
        assertThat(directory).doesNotExist();

        Files.move(away.resolve("share"), directory);
        settle();
        assertThat(writer.alarms()).isEmpty();
        assertThat(writer.status().ranges()).map(ArchiveStatus.Range::to).containsExactly(namespace.revision());
    }

    /** An empty mount point takes the place of the share while one chunk is read, for a segment or for a base. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShareThatIsAwayForAMoment_getsNothingBelowItsMountPoint_andOffersOnlyWhatIsWhole(
            boolean inBase, @TempDir Path away) throws IOException {
        Path share = away.resolve("share");
        put("/a", 1);
        put("/b", 1);
        for (int i = 0; inBase && i < 3; i++) {
            putInline("/fills-the-tail");
        }
        beforeRead = () -> {
            beforeRead = () -> {};
            assertThat(directory.toFile().renameTo(share.toFile())
                            && directory.toFile().mkdir())
                    .isTrue();
        };
        writer.step();

        assertThat(directory).isEmptyDirectory();
        assertThat(writer.alarms()).anyMatch(alarm -> alarm.contains("has vanished"));
        Files.move(share, directory, StandardCopyOption.REPLACE_EXISTING);
        nowMillis += 60_000;
        settle();
        assertThat(writer.alarms()).isEmpty();
        requireExact(namespace.revision());
    }

    @Test
    void aSegmentThatWentBelowTheMountPoint_isWrittenAgain(@TempDir Path away) throws IOException {
        put("/a", 1);
        settle();
        Path share = away.resolve("share");
        put("/b", 1);
        beforeWrite = name -> {
            if (name.startsWith(Archive.LOG)) {
                beforeWrite = any -> {};
                assertThat(directory.toFile().renameTo(share.toFile())).isTrue();
            }
        };
        writer.step();
        assertThat(writer.copiedRevision()).isEqualTo(2);

        Files.move(directory, away.resolve("below"));
        Files.move(share, directory);
        settle();
        requireExact(3);
    }

    @Test
    void anotherLocation_andARestoredCluster_beginAnArchiveUnasked(@TempDir Path away) throws IOException {
        apply(new Command.Content(new ContentChange.UseArchive(cluster, "/former")));
        records = true;
        for (String next : List.of(cluster, "restored")) {
            Files.move(directory, away.resolve(next));
            cluster = next;
            writer = leader(0);
            settle();

            assertThat(writer.alarms()).isEmpty();
            requireExact(namespace.revision());
        }
    }

    @Test
    void anArchiveThatWasEmptiedOnPurpose_beginsAgainOnce(@TempDir Path away) throws IOException {
        put("/a", 1);
        Files.move(directory, away.resolve("first"));
        settle();
        assertThat(writer.alarms()).singleElement().asString().contains("has vanished", "\"begin\"");
        Files.createFile(Files.createDirectory(directory).resolve("begin"));
        settle();

        assertThat(writer.alarms()).isEmpty();
        assertThat(directory.resolve("begin")).doesNotExist();
        requireExact(2);
    }

    @Test
    void aLostChunk_isAnAlarmOfEveryLeader_unlessItsCommandWasRefused() {
        content.remove(put("/no/such/directory", 1));
        content.remove(put("/a", 1));
        settle();
        writer = leader(0);
        settle();

        assertThat(writer.alarms()).singleElement().asString().startsWith("1 chunks were on no node");
        assertThatThrownBy(() -> requireExact(3)).hasMessageContaining("is missing");
    }

    @Test
    void anotherHistory_isNotMixedIn() throws IOException {
        put("/a", 1);
        epoch += 1_000;
        settle();
        assertThat(writer.alarms()).singleElement().asString().contains("recover-quorum");
        cluster = "two";
        settle();
        assertThat(writer.alarms()).singleElement().asString().contains("belongs to cluster one");
        assertThat(History.of(archive, null).newest()).isEqualTo(1);
    }

    private static Namespace empty() {
        return new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
    }

    /** Writes a base each hour, and keeps two hours. */
    private ArchiveWriter leader(int sizeMibMax) {
        return new ArchiveWriter(
                archive,
                new ArchiveSettings(directory.toString(), 1, 1, 2, sizeMibMax),
                namespace,
                tail,
                this,
                Runnable::run);
    }

    /** The second step sees what the first did in the background. */
    private void settle() {
        writer.step();
        writer.step();
    }

    private void apply(Command command) {
        nowMillis += 10;
        machine.apply(
                namespace.revision() + 1,
                nowMillis,
                CommandCodec.encode(command, null, nowMillis, namespace.featureLevel()));
        states.put(namespace.revision(), namespace.state().head());
    }

    private void passHours(int hours) {
        nowMillis += hours * HOUR;
        apply(new Command.Reclaim(1_000));
    }

    private void putInline(String path) {
        apply(new Command.PutContent(FilePath.parse(path), new byte[40_000], Attributes.NONE, Condition.NONE));
    }

    private Chunk put(String path, int length) {
        byte[] bytes = new byte[length];
        new Random(nowMillis).nextBytes(bytes);
        Chunk chunk = new Chunk(Hashes.of(bytes), length, nowMillis + 60_000);
        content.put(chunk, bytes);
        apply(new Command.Transaction(List.of(
                new Command.PutChunks(FilePath.parse(path), null, List.of(chunk), Attributes.NONE, Condition.NONE))));
        return chunk;
    }

    private void requireExact(long revision) throws IOException {
        Namespace restored = empty();
        History.of(archive, null).replay(revision, restored);
        assertThat(restored.state().head()).isEqualTo(states.get(revision));
        for (Chunk chunk : restored.held(new Chunk(new byte[Chunk.HASH_BYTES], 1, 0), Integer.MAX_VALUE)) {
            assertThat(archive.chunk(chunk)).isEqualTo(content.get(chunk));
        }
    }

    private void damage(String name) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(name));
        bytes[bytes.length / 2] ^= 1;
        Files.write(directory.resolve(name), bytes);
    }

    @Override
    public String cluster() {
        return cluster;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public long doubtedFrom() {
        return doubtedFrom;
    }

    @Override
    public void catchUp() {
        // It is the only node.
    }

    @Override
    public Optional<byte[]> read(Chunk chunk) {
        beforeRead.run();
        return Optional.ofNullable(content.get(chunk));
    }

    @Override
    public void recordArchive(String place) {
        if (records) {
            apply(new Command.Content(new ContentChange.UseArchive(cluster, place)));
        }
    }

    @Override
    public NodeContent.Hold hold() {
        return () -> {};
    }

    @Override
    public long nowMillis() {
        return nowMillis + skewMillis;
    }

    @Override
    public Optional<String> bucket() {
        return bucket;
    }

    /** Changes nothing more once {@link #writesLeft} is used up. */
    private final class FailingStore implements ObjectStore {
        private final ObjectStore real;

        FailingStore(ObjectStore real) {
            this.real = real;
        }

        private ObjectStore writing() throws IOException {
            if (writesLeft-- <= 0) {
                throw new IOException("out of order");
            }
            return real;
        }

        @Override
        public void put(String name, byte[] bytes) throws IOException {
            beforeWrite.accept(name);
            writing().put(name, bytes);
        }

        @Override
        public void delete(String name) throws IOException {
            if (name.equals(locked)) {
                throw new IOException(name + " is locked");
            }
            writing().delete(name);
        }

        @Override
        public Optional<byte[]> get(String name, int bytesMax) throws IOException {
            reads++;
            return real.get(name, bytesMax);
        }

        @Override
        public boolean has(String name) throws IOException {
            return real.has(name);
        }

        @Override
        public void list(String below, ObjectStore.Visitor visitor) throws IOException {
            reads++;
            real.list(below, visitor);
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @Test
    void aChunkThatWasDeletedBeforeItWasCopied_leavesAGap_andNoUnreadableRevision() throws IOException {
        put("/kept", 1);
        Chunk gone = put("/a", 2);
        put("/a", 3);
        apply(new Command.Reclaim(100, 0, false));
        assertThat(writer.copiedRevision()).isEqualTo(1);
        apply(new Command.Content(new ContentChange.Collect(List.of(gone))));
        content.remove(gone);
        settle();

        assertThat(writer.status().ranges())
                .map(range -> range.from() + "-" + range.to())
                .containsExactly("1-2", "6-6");
        assertThat(writer.alarms()).isEmpty();
        requireExact(2);
        requireExact(6);
    }

    @Test
    void aBaseWhoseChunkIsCollectedMeanwhile_isGivenUp_andAnotherFollows() throws IOException {
        Chunk gone = put("/a", 1);
        for (int i = 0; i < 3; i++) {
            putInline("/fills-the-tail");
        }
        beforeRead = () -> {
            beforeRead = () -> {};
            apply(new Command.Delete(FilePath.parse("/a"), false, false, Condition.NONE));
            apply(new Command.Reclaim(100, 0, false));
            apply(new Command.Content(new ContentChange.Collect(List.of(gone))));
            content.remove(gone);
        };
        settle();

        assertThat(namespace.isGarbage(gone)).isTrue();
        assertThat(archive.bases()).map(Base::revision).containsExactly(1L);
        assertThat(directory.resolve(Archive.LOST)).doesNotExist();
        assertThat(writer.alarms()).anyMatch(alarm -> alarm.contains("low disks"));

        nowMillis += 60_000;
        settle();
        assertThat(writer.alarms()).isEmpty();
        requireExact(namespace.revision());
    }

    @Test
    void aDrillThatCannotBeRead_isAnAlarmOfItsOwn_andDelaysNoEntry() throws IOException {
        Files.createDirectory(directory.resolve("drill"));
        settle();
        putInline("/a");

        assertThat(writer.alarms()).singleElement().asString().contains("last drill can't be read");
        assertThat(writer.hasWork()).isTrue();

        Files.delete(directory.resolve("drill"));
        settle();
        assertThat(writer.alarms()).isEmpty();
    }

    @Test
    void aDrill_leavesAResultThatOthersCanRead_andDeletesNothingBehindALink(@TempDir Path other) throws IOException {
        Path foreign = Files.writeString(other.resolve("foreign"), "kept");
        Files.setLastModifiedTime(foreign, FileTime.fromMillis(0));
        Files.delete(directory.resolve("unfinished"));
        Files.createSymbolicLink(directory.resolve("unfinished"), other);
        Files.createSymbolicLink(directory.resolve("drill"), foreign);

        try (Archive opened = Archive.open(directory.toString())) {
            opened.report(new DrillResult(true, 1, 1));
        }

        assertThat(foreign).hasContent("kept");
        assertThat(Files.getPosixFilePermissions(directory.resolve("drill")))
                .isEqualTo(Files.getPosixFilePermissions(foreign));
    }

    @Test
    void anIdleArchiveInABucket_isSeldomRead() throws IOException {
        writer = new ArchiveWriter(archive, ArchiveSettings.at("s3://backups"), namespace, tail, this, Runnable::run);
        settle();
        reads = 0;
        for (long end = nowMillis + HOUR; nowMillis <= end; nowMillis += 5_000) {
            writer.step();
        }
        assertThat(reads).isEqualTo(18);

        put("/a", 1);
        writer.step();
        requireExact(2);
    }

    private void archiveHours(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            passHours(1);
            settle();
        }
    }

    /** restic 3416: a time in the future lets a policy delete nearly everything. */
    @Test
    void aWallClockFarAhead_deletesNoHistory_andDoesNotStopRetentionLater() throws IOException {
        put("/a", 1);
        archiveHours(1);
        skewMillis = 10_000 * HOUR;
        put("/a", 2);
        settle();
        requireExact(1);

        skewMillis = 0;
        archiveHours(5);
        assertThat(archive.bases()).hasSize(3).allMatch(base -> base.timeMillis() <= nowMillis);
    }

    @ParameterizedTest
    @ValueSource(strings = {Archive.BASES, Archive.PARTS, Archive.LOG, Archive.CHUNKS})
    void aLockedObject_isSkippedAndNamed_andWhatIsOfferedStaysWhole(String kind) throws IOException {
        put("/file", 1);
        archiveHours(1);
        archive.store().list(kind, (name, bytes) -> locked = kind + '/' + name);
        Chunk later = put("/file", 2);
        put("/file", 3);
        archiveHours(5);

        assertThat(directory.resolve(Archive.name(Archive.CHUNKS, later))).doesNotExist();
        assertThat(writer.alarms()).singleElement().asString().contains(locked);
        for (ArchiveStatus.Range range : writer.status().ranges()) {
            requireExact(range.from());
            requireExact(range.to());
        }

        Path object = directory.resolve(locked);
        locked = "";
        archiveHours(1);
        assertThat(object).doesNotExist();
        assertThat(writer.alarms()).isEmpty();
    }

    @Test
    void copyBucket_copiesEveryRevisionAtOnce_withAnAlarmUntilThen_alsoUnderTheNextLeader() throws IOException {
        bucket = Optional.of("s3://files/one");
        put("/old", 1);
        archiveHours(4);
        put("/file", 2);
        put("/file", 3);
        settle();
        assertThat(directory.resolve(Archive.CHUNKS)).doesNotExist();
        ArchiveSettings copying = new ArchiveSettings(directory.toString(), 1, 1, 2, 0, true);

        writesLeft = 1;
        writer = new ArchiveWriter(archive, copying, namespace, tail, this, Runnable::run);
        settle();
        assertThat(writer.alarms()).anyMatch(alarm -> alarm.contains("copyBucket doesn't count yet"));
        assertThat(archive.bucket()).isPresent();

        writesLeft = Integer.MAX_VALUE;
        writer = new ArchiveWriter(archive, copying, namespace, tail, this, Runnable::run);
        settle();
        assertThat(writer.alarms()).isEmpty();
        assertThat(archive.bucket()).isEmpty();
        for (long revision = writer.oldestRevision(); revision <= namespace.revision(); revision++) {
            requireExact(revision);
        }
    }
}
