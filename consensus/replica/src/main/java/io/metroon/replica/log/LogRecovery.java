package io.metroon.replica.log;

import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Opens a log: scans and replays its segments, and copies the last one. */
final class LogRecovery {
    private final SegmentFiles files;
    private final LogSettings settings;
    private final Meta meta;
    private final Replay replay;

    LogRecovery(Disk disk, String directory, LogSettings settings, Meta meta, long snapshotSlot, long stateSlot) {
        this.files = new SegmentFiles(disk, directory, settings);
        this.settings = settings;
        this.meta = meta;
        this.replay = new Replay(meta, settings, snapshotSlot, stateSlot);
    }

    RecoveredLog open(long waitingBytesMax) throws IOException {
        files.adoptLeftovers();
        List<Long> numbers = files.numbers();
        if (numbers.isEmpty()) {
            throw Replay.amnesia("the log has no segment");
        }
        long lastNumber = numbers.get(numbers.size() - 1);
        Deque<WriteAheadLog.Sealed> sealed = new ArrayDeque<>();
        SegmentScan last = scan(numbers.get(0));
        for (long next : numbers.subList(1, numbers.size())) {
            long number = last.segment();
            replaySealed(last);
            last = scan(next);
            long highestSlot = Math.max(replay.highestSlot(), last.headSlot().orElse(0));
            sealed.addLast(new WriteAheadLog.Sealed(number, highestSlot));
        }
        replay.segment(last, true);
        replay.finish();
        if (last.headSlot().isEmpty() && !sealed.isEmpty()) {
            // Its copy gets a head that names all slots.
            sealed.addLast(new WriteAheadLog.Sealed(sealed.removeLast().number(), replay.highestSlot()));
        }
        if (replay.config().members().size() == 1 && replay.hasLossesInLastSegment()) {
            // The new segment leaves out what is damaged, and no peer has it: an operator may still read most of it.
            files.keepAsDamaged(lastNumber);
        }
        Segment active = new CopyForward(files, settings, meta, replay).of(last);
        WriteAheadLog log = new WriteAheadLog(files, settings, meta, sealed, active, replay);
        return new RecoveredLog(
                log,
                replay.lastLsn(),
                replay.config(),
                replay.chain(),
                replay.promised(),
                replay.votes(waitingBytesMax, log),
                replay.faults(),
                replay.chosenMark(),
                replay.writtenMark(),
                replay.chosenAbove(),
                replay.stateSlot(),
                new ArrayList<>(replay.findings()));
    }

    private void replaySealed(SegmentScan scan) throws IOException {
        replay.segment(scan, false);
        if (!scan.isEnded()) {
            endSegment(scan);
        }
    }

    /** Adds the END record if a crash prevented it. Without it, the loss of the next segment would not be detected. */
    private void endSegment(SegmentScan scan) throws IOException {
        try (DiskFile file = files.openForWriting(scan.segment())) {
            Segment segment = new Segment(
                    scan.segment(), file, scan.size(), settings, scan.end(), scan.ordinals(), replay.highestSlot());
            segment.add(
                    RecordHeader.end(
                            replay.config().epoch(), replay.lastLsn(), replay.highestSlot(), replay.promised()),
                    new byte[0]);
            segment.flush();
            file.sync();
        }
    }

    private SegmentScan scan(long number) throws IOException {
        try (DiskFile file = files.openForReading(number)) {
            int size = (int) Math.min(Integer.MAX_VALUE, Math.max(file.size(), settings.segmentBytes()));
            SegmentReader reader = new SegmentReader(file, number, size);
            int told = headSize(reader, size);
            return SegmentScan.of(told == size ? reader : new SegmentReader(file, number, told), settings);
        }
    }

    /** The size according to the head. The file may have been truncated, and the settings may have changed. */
    private static int headSize(SegmentReader reader, int size) throws IOException {
        return reader.header(0)
                .filter(head -> head.kind() == RecordKind.SEGMENT)
                .map(RecordHeader::extra)
                .orElse(size);
    }
}
