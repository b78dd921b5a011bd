package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.ObjectStore;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.content.NodeContent;
import io.metroon.node.namespace.ReplicatedNamespace;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with one identity and one archive: copies, and clusters whose disks were set back. */
class HistoriesTest {
    @TempDir
    Path directory;

    private long nowMillis = 1_800_000_000_000L;
    /** Of the log clock, as after downtime. */
    private long wallAheadMillis;

    private ArchiveSettings settings;

    @BeforeEach
    void configure() {
        settings = ArchiveSettings.at(directory.toString());
    }

    /** The cluster that was set back has written fewer entries than were given up, as many, or more. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 5})
    void aClusterThatWasSetBack_beginsAHistory_andRingsAnAlarmForADay(int entries) throws IOException {
        Cluster abandoned = founded();
        Cluster setBack = abandoned.copy();
        abandoned.put(3).settle();
        Instant inAbandoned = Instant.ofEpochMilli(nowMillis - 15);

        setBack.put(entries).settle().put(1).settle();

        assertThat(setBack.writer.alarms()).singleElement().asString().contains("2 histories", "writes number 2");
        assertThat(restored(null)).isEqualTo(setBack.state());
        assertThat(restored(1)).isEqualTo(abandoned.state());
        assertThatThrownBy(() -> History.of(archive(), null).revisionAt(inAbandoned))
                .hasMessageContaining("--history");

        nowMillis += Duration.ofHours(25).toMillis();
        Cluster restarted = setBack.copy().put(1).settle();
        assertThat(restarted.writer.alarms()).isEmpty();
        assertThat(archive().histories()).isEqualTo(2);
        assertThat(restored(null)).isEqualTo(restarted.state());
    }

    @Test
    void aCopyThatRunsBesideTheOriginal_isAnAlarmOfBoth_andARestoreMustChoose() throws IOException {
        Cluster original = founded();
        Cluster copy = original.copy().settle();
        original.put(2).settle();
        copy.put(2).settle();
        original.put(1).settle();

        assertThat(original.writer.alarms()).singleElement().asString().contains("writes number 1");
        assertThat(copy.writer.alarms()).singleElement().asString().contains("writes number 2");
        assertThatThrownBy(() -> restored(null)).hasMessageContaining("choose with --history; history 1: ");
        assertThat(restored(1)).isEqualTo(original.state());
        assertThat(restored(2)).isEqualTo(copy.state());
        assertThatThrownBy(() -> restored(3)).hasMessageContaining("no history 3");
    }

    @Test
    void segmentsThatWereWrittenAtTheSameMoment_endTheirHistory() throws IOException {
        Cluster original = founded();
        Cluster copy = original.copy().put(1);
        original.put(2).settle();
        archive().append(copy.tail.after(0, Long.MAX_VALUE));

        Cluster restarted = original.copy().settle();

        assertThat(restored(2)).isEqualTo(restarted.state());
    }

    @Test
    void aLeaderThatIsOnlyBehind_continuesTheHistory_whichEarlierReleasesCanRead() throws IOException {
        Cluster leader = founded();
        Cluster follower = leader.copy();
        leader.put(2);
        follower.unapplied = leader.tail.after(follower.namespace.revision(), Long.MAX_VALUE);
        leader.settle();

        follower.settle().put(1).settle();

        assertThat(follower.writer.alarms()).isEmpty();
        assertThat(restored(1)).isEqualTo(follower.state());
        assertThat(Files.readString(directory.resolve("owner"))).isEqualTo("metroon archive 1\ncluster one\nepoch 1\n");
    }

    @Test
    void aNodeThatStops_addsNothingToAnotherHistory() throws IOException {
        Cluster original = founded();
        Cluster copy = original.copy().put(3);
        original.put(1).settle();

        copy.writer.flush();

        assertThat(restored(null)).isEqualTo(original.state());
    }

    @Test
    void aHistoryWithoutALog_isContinuedByTheClusterOfItsBase() throws IOException {
        Cluster abandoned = founded();
        Cluster setBack = abandoned.copy();
        abandoned.put(3).settle();
        setBack.settle();
        assertThat(archive().history(2).catalog().segments()).isEmpty();

        Cluster restarted = setBack.copy().put(1).settle();

        assertThat(archive().histories()).isEqualTo(2);
        assertThat(restored(2)).isEqualTo(restarted.state());
    }

    @Test
    void aHistoryWithoutALog_isNotContinuedFromAnotherStateOfThatRevision() throws IOException {
        Cluster original = founded();
        Cluster copy = original.copy().put(1).copy();
        Cluster other = original.copy().put(1).copy();
        original.put(3).settle();
        copy.settle();

        other.put(1).settle();

        assertThat(restored(2)).isEqualTo(copy.state());
        assertThat(restored(3)).isEqualTo(other.state());
    }

    /** All that the log can record, a copy has too. So nothing tells it from the original after a gap. */
    @Test
    void aCopyThatCannotCompare_leavesTheHistoryOfItsOriginalAlone() throws IOException {
        Cluster abandoned = founded();
        Cluster original = abandoned.copy();
        abandoned.put(3).settle();
        Cluster copy = original.put(1).settle().copy();
        original.put(1).settle();

        copy.put(5).copy().settle();

        assertThat(restored(2)).isEqualTo(original.state());
    }

    /** It may as well have been lost. */
    @Test
    void aLastHistoryThatWasRemoved_isNotPassedOver(@TempDir Path away) throws IOException {
        Cluster original = founded();
        Cluster copy = original.copy();
        original.put(2).settle();
        copy.put(1).settle();
        Files.move(directory.resolve("history-2"), away.resolve("removed"));
        original.put(1).settle();

        assertThatThrownBy(() -> restored(null)).hasMessageContaining("This is history 2");
        assertThat(restored(1)).isEqualTo(original.state());
    }

    @Test
    void aDrillOfAnotherHistory_isAnAlarm_andDoesNotCount() throws IOException {
        Cluster setBack = setBack();
        passHours(25, setBack);

        archive().history(1).report(new DrillResult(true, nowMillis, 1));
        assertThat(setBack.settle().writer.alarms()).singleElement().asString().contains("checked history 1");
        assertThat(setBack.writer.passedDrill()).isEmpty();

        archive().history(2).report(new DrillResult(true, nowMillis + 1, 1));
        assertThat(setBack.settle().writer.alarms()).isEmpty();
        assertThat(setBack.writer.passedDrill()).isPresent();
    }

    @Test
    void theAlarm_endsAfterADay_alsoIfEveryBaseIsYounger() throws IOException {
        settings = keeping(2);
        Cluster setBack = setBack();

        passHours(25, setBack);

        assertThat(archive().history(2).bases()).hasSizeLessThan(5);
        assertThat(setBack.writer.alarms()).isEmpty();
        assertThat(setBack.copy().settle().writer.oldestRevision()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierHistory_keepsItsChunksForTheTimeOfRetention_unlessItIsRemoved(boolean removed, @TempDir Path away)
            throws IOException {
        settings = keeping(40);
        wallAheadMillis = Duration.ofDays(30).toMillis();
        Cluster setBack = setBack();
        passHours(30, setBack);
        assertThat(setBack.writer.oldestRevision()).isZero();

        if (removed) {
            Files.move(directory.resolve(Archive.BASES), away.resolve("removed"));
        }
        passHours(removed ? 1 : 11, setBack);

        assertThat(setBack.writer.oldestRevision()).isPositive();
    }

    @Test
    void theAlarm_ends_ifTheHistoryBeganUnderAWrongClock() throws IOException {
        Cluster abandoned = founded();
        Cluster setBack = abandoned.copy();
        abandoned.put(3).settle();
        wallAheadMillis = Duration.ofDays(365).toMillis();
        setBack.put(1).settle();

        wallAheadMillis = 0;
        passHours(26, setBack);

        assertThat(setBack.writer.alarms()).isEmpty();
    }

    private ArchiveSettings keeping(int hours) {
        return new ArchiveSettings(directory.toString(), 1, 1, hours, 0, false);
    }

    /** A cluster that writes history 2. */
    private Cluster setBack() throws IOException {
        Cluster abandoned = founded();
        Cluster setBack = abandoned.copy();
        abandoned.put(3).settle();
        return setBack.put(1).settle();
    }

    private void passHours(int hours, Cluster running) {
        for (int hour = 0; hour < hours; hour++) {
            nowMillis += Duration.ofHours(1).toMillis();
            running.put(1).settle();
        }
    }

    @Test
    void whateverCopiesDo_eachHasItsNewestStateInSomeHistory() throws IOException {
        Random random = new Random(18);
        List<Cluster> clusters = new ArrayList<>(List.of(founded()));
        for (int round = 0; round < 40; round++) {
            int index = random.nextInt(clusters.size());
            Cluster cluster = clusters.get(index).put(random.nextInt(3));
            switch (random.nextInt(6)) {
                case 0 -> clusters.add(cluster.copy());
                case 1 -> clusters.set(index, cluster.copy());
                default ->
                    assertThat(restored(cluster.settle().writer.history())).isEqualTo(cluster.state());
            }
        }
        assertThat(archive().histories()).isGreaterThan(2);
    }

    private Archive archive() throws IOException {
        return new Archive(ObjectStore.open(directory.toString()));
    }

    private StateHeader restored(@Nullable Integer number) throws IOException {
        History history = History.of(archive(), number);
        Namespace restored = empty();
        history.replay(history.newest(), restored);
        return restored.state().head();
    }

    private static Namespace empty() {
        return new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
    }

    private Cluster founded() throws IOException {
        Cluster cluster = new Cluster(empty());
        cluster.apply(new Command.RaiseLevel(FeatureLevel.NEWEST));
        return cluster.settle().put(1).settle();
    }

    private final class Cluster implements ArchiveWriter.Source {
        private final Namespace namespace;
        private final ReplicatedNamespace machine;
        private final Tail tail = new Tail(1 << 20);
        private final ArchiveWriter writer;
        private List<ArchivedEntry> unapplied = List.of();

        Cluster(Namespace namespace) throws IOException {
            this.namespace = namespace;
            machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
            machine.listen(tail.noting(namespace));
            writer = new ArchiveWriter(archive(), settings, namespace, tail, this, Runnable::run);
        }

        /** As after a restart: it has the state, and remembers no entries. */
        Cluster copy() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Namespace.writeSnapshot(namespace.state(), bytes);
            Namespace copy = empty();
            copy.loadSnapshot(new ByteArrayInputStream(bytes.toByteArray()));
            return new Cluster(copy);
        }

        Cluster put(int files) {
            for (int i = 0; i < files; i++) {
                apply(new Command.PutContent(
                        FilePath.parse("/" + nowMillis), new byte[1], Attributes.NONE, Condition.NONE));
            }
            return this;
        }

        private void apply(Command command) {
            nowMillis += 10;
            machine.apply(
                    namespace.revision() + 1,
                    nowMillis,
                    CommandCodec.encode(command, null, nowMillis, namespace.featureLevel()));
        }

        /** The second step sees what the first did in the background. */
        Cluster settle() {
            writer.step();
            writer.step();
            return this;
        }

        StateHeader state() {
            return namespace.state().head();
        }

        @Override
        public void catchUp() {
            unapplied.forEach(entry -> machine.apply(entry.revision(), entry.stampMillis(), entry.command()));
            unapplied = List.of();
        }

        @Override
        public String cluster() {
            return "one";
        }

        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public Optional<byte[]> read(Chunk chunk) {
            return Optional.empty();
        }

        @Override
        public NodeContent.Hold hold() {
            return () -> {};
        }

        @Override
        public long nowMillis() {
            return nowMillis + wallAheadMillis;
        }
    }
}
