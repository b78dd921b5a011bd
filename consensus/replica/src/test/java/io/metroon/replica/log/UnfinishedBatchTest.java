package io.metroon.replica.log;

import static io.metroon.replica.log.LogModel.accepted;
import static io.metroon.replica.log.LogModel.chosen;
import static io.metroon.replica.log.LogModel.entry;
import static io.metroon.replica.log.LogModel.promised;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.replica.disk.NoSpaceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A batch needs a new segment, and is never finished. Nothing that depends on its missing records may be recovered. */
class UnfinishedBatchTest {
    private static final int BLOCK = 128;
    private static final LogSettings SMALL = new LogSettings(48 * BLOCK, BLOCK, true);
    private static final String SECOND_SEGMENT = LogModel.DIRECTORY + "/" + SegmentFiles.name(2);

    /** What a power failure left of a batch that followed the record {@code lsnBefore}. */
    private record Crash(MemoryDisk disk, long lsnBefore) {}

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aNodeRestartsInAnEpoch_onlyWithAllEntriesUpToItsSeal(EpochConfig.Engine engine) throws IOException {
        for (Crash crash :
                crashesIn(2, promised(2), started(2, engine, 1), vote(2, 2), started(3, engine, 2), vote(3, 3))) {
            RecoveredLog opened = open(crash.disk);

            assertThat(opened.chosenMark()).isEqualTo(opened.config().startsAfter());
            assertThat(afterMoreRecords(opened, crash.disk).config()).isEqualTo(opened.config());
        }
    }

    @Test
    void aPromiseInAnEpochThatWasNotEntered_doesNotReturnWhenItIs() throws IOException {
        LogRecord started = started(2, EpochConfig.Engine.RAFT, 1);
        for (Crash crash : crashesIn(1, promised(2), started, new LogRecord.Promised(2, new Ballot(5, 3)))) {
            RecoveredLog opened = open(crash.disk);
            if (opened.lastLsn() < crash.lsnBefore + 2) {
                Ballot given = new Ballot(5, 1);
                opened.log().append(List.of(started, new LogRecord.Promised(2, given)), opened.lastLsn() + 2, 1);
                opened.log().close();

                assertThat(open(crash.disk).promised()).isEqualTo(given);
            }
        }
    }

    @Test
    void itsChosenMark_staysVoid_whenOtherRecordsGetItsNumbers() throws IOException {
        for (Crash crash : crashesIn(1, promised(2), chosen(1, 2, 10))) {
            RecoveredLog again = afterMoreRecords(open(crash.disk), crash.disk);

            assertThat(again.log().read(1, again.chosenMark(), 1)).isSubsetOf(entry(1, 2, 10));
        }
    }

    @Test
    void itsChosenMark_isNotWritten_whenTheLogIsClosedOnAFullDisk() throws IOException {
        LogRecord learned = chosen(1, 2, 1_000);
        LogModel model = filled(fillsThatNeedASegment(learned).get(0));
        model.disk.limit(SMALL.segmentBytes());
        assertThatThrownBy(() -> model.append(1, learned)).isInstanceOf(NoSpaceException.class);
        model.log.close();
        model.disk.limit(Long.MAX_VALUE);

        assertThat(open(model.disk).chosenMark()).isZero();
    }

    @Test
    void itsSlots_doNotLookLost_afterARelease() throws IOException {
        for (Crash crash : crashesIn(1, vote(1, 2), vote(1, 3))) {
            RecoveredLog opened = open(crash.disk);
            opened.log().release(1);
            opened.log().close();

            RecoveredLog again = WriteAheadLog.open(crash.disk, LogModel.DIRECTORY, SMALL, LogModel.META, 1);

            assertThat(again.findings()).isEmpty();
        }
    }

    @Test
    void itsPromise_doesNotHideTheLossOfALaterOne() throws IOException {
        Crash crash = crashesIn(0, promised(2), promised(3)).stream()
                .filter(each -> each.disk.exists(SECOND_SEGMENT))
                .findFirst()
                .orElseThrow();
        RecoveredLog opened = open(crash.disk);
        assertThat(opened.lastLsn()).isEqualTo(crash.lsnBefore + 1);
        opened.log().append(List.of(promised(9), chosen(2, 1, 10)), opened.lastLsn() + 2, 0);
        opened.log().sync();
        int batch = Segment.firstRecord(EpochConfigCodec.encode(opened.config()).length, BLOCK);
        int promise = Segment.headerPlace(batch + RecordHeader.BYTES, SMALL.sectorBytes());
        for (int place : List.of(batch, promise, Identifier.place(SMALL.segmentBytes(), 1))) {
            crash.disk.flip(SECOND_SEGMENT, place + 4, 1);
        }

        assertThatThrownBy(() -> open(crash.disk))
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContaining("perhaps a promise");
    }

    @Test
    void afterAFullDisk_theSameCallFinishesIt() throws IOException {
        EpochConfig.Engine engine = EpochConfig.Engine.PAXOS;
        List<LogRecord> batch = List.of(promised(2), started(2, engine, 1), vote(2, 2), started(3, engine, 2));
        for (int promises : fillsThatNeedASegment(batch.toArray(LogRecord[]::new))) {
            LogModel model = filled(promises);
            long last = model.log.lastLsn() + batch.size();
            model.disk.limit(SMALL.segmentBytes());
            assertThatThrownBy(() -> model.log.append(batch, last, 2)).isInstanceOf(NoSpaceException.class);
            model.disk.limit(Long.MAX_VALUE);
            model.log.append(batch, last, 2);
            model.log.close();

            RecoveredLog opened = open(model.disk);
            assertThat(opened.lastLsn()).isEqualTo(last);
            assertThat(opened.config().epoch()).isEqualTo(3);
            assertThat(opened.chosenMark()).isEqualTo(2);
        }
    }

    /** The segment ends before each record of the batch, and the power fails at each operation. */
    private static List<Crash> crashesIn(long chosenUpTo, LogRecord... batch) throws IOException {
        List<Crash> crashes = new ArrayList<>();
        for (int promises : fillsThatNeedASegment(batch)) {
            boolean finished = false;
            for (int at = 0; !finished; at++) {
                LogModel model = filled(promises);
                long before = model.log.lastLsn();
                model.disk.failAfter(at);
                try {
                    model.append(chosenUpTo, batch);
                    model.sync();
                    finished = true;
                } catch (MemoryDisk.PowerFailure e) {
                    // the disk stays as it was at that moment
                }
                crashes.add(new Crash(model.disk.afterCrash(block -> false, true), before));
            }
        }
        return crashes;
    }

    private static List<Integer> fillsThatNeedASegment(LogRecord... batch) throws IOException {
        List<Integer> fills = new ArrayList<>();
        for (int promises = 1; !filled(promises).disk.exists(SECOND_SEGMENT); promises++) {
            LogModel model = filled(promises);
            model.append(0, batch);
            if (model.disk.exists(SECOND_SEGMENT)) {
                fills.add(promises);
            }
        }
        assertThat(fills).hasSizeGreaterThanOrEqualTo(batch.length);
        return fills;
    }

    /** A log without a spare segment, with a vote of round 1 in slot 1 and promises that take up space. */
    private static LogModel filled(int promises) throws IOException {
        LogModel model = new LogModel(new MemoryDisk(BLOCK), SMALL);
        model.disk.limit(SMALL.segmentBytes());
        model.append(0, accepted(1, 1, 10));
        model.disk.limit(Long.MAX_VALUE);
        model.append(0, Collections.nCopies(promises, promised(1)).toArray(LogRecord[]::new));
        model.sync();
        return model;
    }

    private static RecoveredLog afterMoreRecords(RecoveredLog opened, MemoryDisk disk) throws IOException {
        List<LogRecord> more =
                Collections.nCopies(5, new LogRecord.Promised(opened.config().epoch(), new Ballot(9, 1)));
        opened.log().append(more, opened.lastLsn() + more.size(), 0);
        opened.log().close();
        return open(disk);
    }

    private static RecoveredLog open(MemoryDisk disk) throws IOException {
        RecoveredLog opened = WriteAheadLog.open(disk, LogModel.DIRECTORY, SMALL, LogModel.META, 0);
        LogModel.checkUndamaged(opened);
        return opened;
    }

    private static LogRecord vote(long epoch, long slot) {
        return new LogRecord.Accepted(epoch, entry(slot, 0, 10));
    }

    private static LogRecord started(long epoch, EpochConfig.Engine engine, long seal) {
        return new LogRecord.EpochStarted(
                new EpochConfig(epoch, engine, LogModel.META.current().members(), 1, 1, 1, seal), seal);
    }
}
