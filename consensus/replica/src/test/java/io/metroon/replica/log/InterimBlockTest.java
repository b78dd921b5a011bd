package io.metroon.replica.log;

import static io.metroon.replica.log.LogModel.accepted;
import static io.metroon.replica.log.LogModel.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.LogRecord;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Faults of a log whose newest identifiers are only in an interim block. A block has two sectors, and a power failure may tear it. */
@Tag("full")
@Tag("damage")
class InterimBlockTest {
    private static final int SECTOR = 512;
    private static final int BLOCK = 2 * SECTOR;
    private static final int BLOCKS = 20;
    private static final LogSettings SETTINGS = new LogSettings(BLOCKS * BLOCK, BLOCK, true);

    /** Appends batches that mostly fit into a block. */
    private static final class Writer {
        final LogModel model = new LogModel(new MemoryDisk(SECTOR), SETTINGS);
        private final Random random;
        private long slot;
        private long round = 1;

        Writer(long seed) throws IOException {
            random = new Random(seed);
            for (int batches = 1 + random.nextInt(24); batches > 0; batches--) {
                append(6);
                model.sync();
                if (random.nextInt(8) == 0) {
                    model.mark(0);
                }
            }
        }

        /** One value in so many may be large. */
        void append(int largeOneIn) throws IOException {
            LogRecord[] batch = new LogRecord[random.nextInt(4) == 0 ? 2 : 1];
            for (int i = 0; i < batch.length; i++) {
                int length = random.nextInt(random.nextInt(largeOneIn) == 0 ? 2 * BLOCK : 120);
                batch[i] = random.nextInt(6) == 0 ? promised(++round) : accepted(++slot, round, length);
            }
            model.append(0, batch);
        }
    }

    /** The disk with this block of the last segment full of garbage. */
    private static MemoryDisk damage(LogModel model, MemoryDisk disk, int block) throws IOException {
        MemoryDisk damaged = disk.copy();
        String last = "log/" + SegmentFiles.name(model.log.segments());
        damaged.overwrite(last, 2 * block, (byte) 0xa5);
        damaged.overwrite(last, 2 * block + 1, (byte) 0x5a);
        return damaged;
    }

    static LongStream seeds() {
        return Seeds.of("interim-block", 40);
    }

    @Test
    void smallBatches_dirtyAdjacentBlocks_andTheSegmentsEndOnceForEachBlockAndAtAMark() throws IOException {
        LogModel model = new LogModel(new MemoryDisk(4_096), LogSettings.ofSegments(1 << 20));
        int apart = 0;
        for (int slot = 1; slot <= 100; slot++) {
            model.append(0, accepted(slot, 1, 200));
            assertThat(model.disk.dirtyBlocks()).hasSizeBetween(2, 4);
            apart += model.disk.dirtyBlocks().stream().anyMatch(dirty -> dirty.block() > 128) ? 1 : 0;
            model.sync();
        }
        assertThat(apart).isBetween(10, 14);

        model.mark(0);
        MemoryDisk damaged = model.disk.copy();
        for (int block = 1; block <= 20; block++) {
            damaged.overwrite("log/" + SegmentFiles.name(1), block, (byte) 0xa5);
        }
        RecoveredLog opened = model.reopen(damaged);
        model.check(opened);
        assertThat(opened.faults()).isEmpty();
    }

    @Test
    void untilTheyAreAllowed_andForLargeBatches_eachBatchWritesTheSegmentsEnd_andSkipsNothing() throws IOException {
        for (boolean allowed : new boolean[] {false, true}) {
            MemoryDisk disk = new MemoryDisk(4_096);
            LogSettings settings = LogSettings.ofSegments(1 << 20);
            WriteAheadLog.format(disk, LogModel.DIRECTORY, settings, LogModel.META);
            WriteAheadLog log = WriteAheadLog.open(disk, LogModel.DIRECTORY, settings, LogModel.META, 0)
                    .log();
            if (allowed) {
                log.allowInterimIdentifiers();
            }
            int length = allowed ? 2_000 : 200;
            for (int slot = 1; slot <= 20; slot++) {
                log.append(List.of(accepted(slot, 1, length)), slot, 0);
                assertThat(disk.dirtyBlocks())
                        .filteredOn(dirty -> dirty.name().endsWith(".segment"))
                        .anyMatch(dirty -> dirty.block() == 255)
                        .allMatch(dirty -> dirty.block() == 255 || dirty.block() <= 1 + 20 * (length + 240) / 4_096);
                log.sync();
            }
        }
    }

    @Test
    void aDamagedBlock_inAnUnsyncedBatchWhoseSkipIsLost_endsTheLog() throws IOException {
        LogModel model = new LogModel(new MemoryDisk(SECTOR), SETTINGS);
        model.append(0, accepted(1, 1, 250));
        model.sync();
        model.append(0, accepted(2, 1, 2 * BLOCK), accepted(3, 1, 2 * BLOCK));
        List<MemoryDisk.DirtyBlock> dirty = model.disk.dirtyBlocks();
        // The batch begins in block 1, and its records are in blocks 2 to 6.
        MemoryDisk left = model.disk.afterCrash(
                i -> dirty.get(i).block() >= 4 && dirty.get(i).block() < 20, true);

        for (int block = 2; block <= 6; block++) {
            model.check(model.reopen(damage(model, left, block)));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySubsetOfUnsyncedSectors_isNoDamage(long seed) throws IOException {
        Writer writer = new Writer(seed);
        writer.append(2);
        int dirty = Math.min(8, writer.model.disk.dirtyBlocks().size());
        for (int subset = 0; subset < 1 << dirty; subset++) {
            int kept = subset;
            RecoveredLog opened =
                    writer.model.reopen(writer.model.disk.afterCrash(i -> (kept >> i % dirty & 1) == 1, true));
            writer.model.check(opened);
            LogModel.checkUndamaged(opened);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyDamagedBlock_afterAPowerFailureInAWrite_hidesNoSyncedIdentity(long seed) throws IOException {
        Writer writer = new Writer(seed);
        writer.append(2);
        Random random = new Random(seed);
        for (int crash = 0; crash < 12; crash++) {
            long kept = crash < 2 ? -crash : random.nextLong();
            MemoryDisk left = writer.model.disk.afterCrash(i -> (kept >> i & 1) == 1, true);
            for (int block = 0; block < BLOCKS; block++) {
                RecoveredLog opened = writer.model.reopen(damage(writer.model, left, block));
                writer.model.check(opened);
                assertThat(opened.faults()).as("block %d", block).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyTwoDamagedBlocks_hideNoSyncedVote_orTheStoreIsRefused(long seed) throws IOException {
        Writer writer = new Writer(seed);
        for (int one = 0; one < BLOCKS; one++) {
            for (int other = one + 1; other < BLOCKS; other++) {
                try {
                    MemoryDisk damaged = damage(writer.model, damage(writer.model, writer.model.disk, one), other);
                    writer.model.check(writer.model.reopen(damaged));
                } catch (StoreRefusedException e) {
                    assertThat(e.reason()).isEqualTo(StoreRefusedException.Reason.AMNESIA);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyDamagedByte_losesAtMostTheValueOfOneVote(long seed) throws IOException {
        Writer writer = new Writer(seed);
        String last = "log/" + SegmentFiles.name(writer.model.log.segments());
        for (int offset = (int) Math.floorMod(seed, 61L); offset < SETTINGS.segmentBytes(); offset += 61) {
            MemoryDisk damaged = writer.model.disk.copy();
            damaged.flip(last, offset, 0x10);
            RecoveredLog opened = writer.model.reopen(damaged);
            writer.model.check(opened);
            assertThat(opened.faults()).isEmpty();
            assertThat(LogModel.votes(opened).stream().filter(vote -> !vote.hasValue()))
                    .hasSizeLessThan(2);
        }
    }
}
