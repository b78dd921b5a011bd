package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.LogRecord;
import io.metroon.replica.disk.SerialExecutor;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.RecoveredLog;
import io.metroon.replica.log.WriteAheadLog;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class LogWriterTest {
    private final List<IOException> failures = new ArrayList<>();
    private final Queue<Runnable> logLane = new ArrayDeque<>();
    private Runnable duringSync = () -> {};
    private LiveCluster cluster;
    private WriteAheadLog log;
    private LogWriter writer;
    private long lsn;

    @BeforeEach
    void open(Vertx vertx, @TempDir Path root) throws IOException {
        cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000));
        log = ReplicaRecovery.run(cluster.faults(1), cluster.settings, new Ledger(), Observer.NONE)
                .log()
                .log();
        lsn = log.lastLsn();
        SerialExecutor atOnce = Runnable::run;
        // Nothing is scheduled, so the clock starts no thread.
        Environment.Clock clock = new LiveCluster.TickingClock(Executors.newSingleThreadScheduledExecutor());
        Environment environment = new Environment(atOnce, logLane::add, atOnce, atOnce, clock, (reason, cause) -> {});
        writer = new LogWriter(log, environment, Observer.NONE, durable -> duringSync.run(), failures::add);
    }

    private void runLogLane() {
        while (!logLane.isEmpty()) {
            logLane.remove().run();
        }
    }

    private Entry queue(long slot, int value) {
        Entry entry = Entry.of(slot, new Ballot(1, 1), EntryKind.COMMAND, 0, new byte[] {(byte) value});
        writer.append(new Effect.Append(List.of(new LogRecord.Chosen(1, entry)), ++lsn));
        return entry;
    }

    private void queueAWriteThatThrows() {
        queue(1, 1);
        duringSync = () -> {
            throw new IllegalStateException();
        };
    }

    @Test
    void ticksAfterTheClose_writeNothing() {
        writer.close(() -> {});
        writer.flush(1);
        for (int tick = 0; tick < 10; tick++) {
            writer.tick();
        }
        runLogLane();

        assertThat(failures).isEmpty();
    }

    @Test
    void aWriteThatThrew_isNotRepeated_andTheLogStillCloses() {
        queueAWriteThatThrows();
        writer.flush(1);
        assertThatThrownBy(this::runLogLane).isInstanceOf(IllegalStateException.class);
        CompletableFuture<Void> closed = new CompletableFuture<>();

        writer.close(() -> closed.complete(null));
        runLogLane();

        assertThat(closed).isDone();
    }

    @Test
    void aCloseWhoseWriteThrows_ends() {
        queueAWriteThatThrows();
        CompletableFuture<Void> closed = new CompletableFuture<>();

        writer.close(() -> closed.complete(null));

        assertThatThrownBy(this::runLogLane).isInstanceOf(IllegalStateException.class);
        assertThat(closed).isDone();
    }

    @Test
    void aRead_findsWhatWasQueuedBeforeIt_althoughMoreIsQueuedMeanwhile() {
        Entry chosen = queue(1, 1);
        duringSync = () -> {
            duringSync = () -> {};
            queue(2, 2);
        };
        List<Entry> read = new ArrayList<>();

        writer.load(new Effect.LoadLog(1, 1, 1, 1_000), read::addAll);
        writer.close(() -> {});
        runLogLane();

        assertThat(read).extracting(Entry::hash).containsExactly(chosen.hash());
    }

    @Test
    void aWriteThatWasScheduledBeforeAJump_marksNoSkippedVoteAsChosen() throws IOException {
        Entry outvoted = Entry.of(1, new Ballot(1, 1), EntryKind.COMMAND, 0, new byte[] {1});
        writer.append(new Effect.Append(List.of(new LogRecord.Accepted(1, outvoted)), ++lsn));
        writer.flush(0);
        writer.jump(5);
        writer.flush(5);
        runLogLane();

        // As after a crash: a close would write another mark.
        Meta meta = MetaFile.load(cluster.disk(1)).meta();
        RecoveredLog found = WriteAheadLog.open(cluster.disk(1), "log", cluster.settings.log(), meta, 5);
        found.log().close();

        assertThat(found.writtenMark()).isEqualTo(5);
        assertThat(found.chosenAbove()).isEqualTo(5);
    }

    /** Writes about a tenth of a segment. */
    private void writeLarge(long slot) {
        Entry entry = Entry.of(slot, new Ballot(1, 1), EntryKind.COMMAND, 0, new byte[105_000]);
        writer.append(new Effect.Append(List.of(new LogRecord.Chosen(1, entry)), ++lsn));
        writer.flush(slot);
        runLogLane();
    }

    @Test
    void withoutSpaceForTheSpare_theLogGoesOnUntilItsSegmentIsNearlyUsed_andRecoversWithoutAWrite() throws IOException {
        cluster.faults(1).leave(0);
        for (int slot = 1; slot <= 9; slot++) {
            assertThat(writer.isOutOfSpace()).as("before slot %d", slot).isFalse();
            writeLarge(slot);
            assertThat(log.durableLsn()).isEqualTo(lsn);
        }
        assertThat(writer.isOutOfSpace()).isTrue();

        cluster.faults(1).leave(Long.MAX_VALUE);
        for (int tick = 0; tick < 100; tick++) {
            writer.tick();
        }
        runLogLane();

        assertThat(writer.isOutOfSpace()).isFalse();
        assertThat(failures).isEmpty();
    }
}
