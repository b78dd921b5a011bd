package io.metroon.replica.log;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.log.SegmentScan.Found;
import io.metroon.replica.log.SegmentScan.Gap;
import io.metroon.replica.log.SegmentScan.Item;
import io.metroon.replica.log.SegmentScan.State;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all segments in order, and decides whether each record is valid, was never synced, or was synced and is damaged.
 *
 * <p>Let K be the highest LSN that any batch records as durable. Up to K, a missing record is damage. Above K, the first record with
 * a block that never reached the disk ends the log: its batch was not synced, so nothing depended on it or on later records. Only
 * those records are dropped.
 */
final class Replay {
    private record Mark(long lastLsn, long chosenUpTo, long chosenAbove, long epoch) {}

    private final Meta meta;
    private final LogSettings settings;
    private final long snapshotSlot;
    /** This node once had the state up to this slot, perhaps from a snapshot, so the log need not have all entries up to it. */
    private long stateSlot;

    private final SlotRecords slots = new SlotRecords();
    private final List<RecoveryFinding> findings = new ArrayList<>();
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    private final List<Found> kept = new ArrayList<>();
    private final TreeMap<Long, Ballot> promises = new TreeMap<>();
    private final TreeMap<Long, EpochConfig> chain = new TreeMap<>();
    private EpochConfig config;
    private long highestEpoch;
    private long batchAbove;
    private long enteredLsn;
    private long expected = -1;
    private long syncedThrough;
    private long settledMark;
    private long settledAbove;
    private long highestSlot;
    private long coveredLsn;
    private String where = "";
    /** Whether something in the segment read last can't be read. */
    private boolean flawed;

    Replay(Meta meta, LogSettings settings, long snapshotSlot, long stateSlot) {
        this.meta = meta;
        this.settings = settings;
        this.snapshotSlot = snapshotSlot;
        this.stateSlot = stateSlot;
        this.config = meta.current();
        this.promises.put(meta.current().epoch(), meta.promised());
        this.chain.put(config.epoch(), config);
    }

    /** Reads the next segment. */
    void segment(SegmentScan scan, boolean last) throws IOException {
        where = SegmentFiles.name(scan.segment());
        flawed = false;
        kept.clear();
        forgetUnfinishedBatch();
        if (last && scan.isEnded()) {
            throw amnesia(SegmentFiles.name(scan.segment() + 1) + " is missing");
        }
        syncedThrough = last ? highestSynced(scan) : Long.MAX_VALUE;
        Gap gap = null;
        for (Item item : scan.items()) {
            if (item instanceof Gap found) {
                gap = found;
            } else if (item instanceof Found found) {
                if (endsLog(found, gap)) {
                    dropTail(found.offset());
                    return;
                }
                arrive(found, gap, scan.segment());
                gap = null;
            }
        }
        if (last && gap != null) {
            end(gap);
        }
    }

    /**
     * A batch that goes on in the next segment repeats its start there. If a crash came first, other records have got its
     * remaining LSNs, and what it said of them is false.
     */
    private void forgetUnfinishedBatch() {
        marks.clear();
        coveredLsn = Math.min(coveredLsn, Math.max(0, lastLsn()));
    }

    private long highestSynced(SegmentScan scan) {
        long highest = expected - 1; // a segment is only begun when the one before is synced
        for (Item item : scan.items()) {
            if (item instanceof Found found && found.state() == State.WHOLE) {
                RecordHeader header = found.header();
                long synced = header.kind() == RecordKind.BATCH ? header.stamp() : -1;
                highest = Math.max(highest, header.kind() == RecordKind.SEGMENT ? header.lsn() : synced);
            }
        }
        return highest;
    }

    /** Whether this record, or a missing one before it, shows that nothing was synced from there on. */
    private boolean endsLog(Found found, @Nullable Gap gap) {
        RecordHeader header = found.header();
        boolean missing = expected >= 0 && lastBefore(header) >= expected && header.kind() != RecordKind.FAULT;
        if (missing && expected > syncedThrough) {
            return gap == null || gap.unwritten();
        }
        if (!header.kind().isNumbered() || header.lsn() <= syncedThrough) {
            return false;
        }
        boolean unidentified = settings.identifiers() && !found.identified();
        return found.state() == State.UNWRITTEN || (found.state() == State.DAMAGED && unidentified);
    }

    private static long lastBefore(RecordHeader header) {
        return header.kind().isNumbered() ? header.lsn() - 1 : header.lsn();
    }

    private void dropTail(int offset) {
        flawed = true;
        findings.add(new RecoveryFinding(
                RecoveryFinding.Severity.NOTE,
                where + " at " + offset,
                "records from LSN " + expected + " on were never synced, and nothing depended on them: dropped"));
    }

    private void arrive(Found found, @Nullable Gap gap, long segment) throws IOException {
        RecordHeader header = found.header();
        if (expected < 0) {
            begin(header, segment);
        }
        if (header.kind().isNumbered() && header.lsn() < expected) {
            warn(found.offset(), "record with LSN " + header.lsn() + " where " + expected + " belongs: ignored");
            return;
        }
        if (lastBefore(header) >= expected && header.kind() != RecordKind.FAULT) {
            lose(lastBefore(header), gap == null ? found.offset() : gap.offset());
        } else if (gap != null) {
            warn(gap.offset(), "a damaged mark; no record is missing");
        }
        if (header.kind().isNumbered()) {
            kept.add(found);
            expect(header.lsn() + 1);
        }
        take(found, segment);
    }

    /** Takes the first record. Records released before it must be in the snapshot. */
    private void begin(RecordHeader first, long segment) {
        expected = lastBefore(first) + 1;
        boolean head = first.kind() == RecordKind.SEGMENT;
        if (segment == 1) {
            expected = 1;
        } else if (!head || first.slot() > snapshotSlot) {
            lose(expected - 1, 0);
            flawed = !head; // else the records were in segments that are gone
        }
    }

    private void take(Found found, long segment) throws IOException {
        RecordHeader header = found.header();
        if (header.kind() != RecordKind.BATCH) {
            highestEpoch = Math.max(highestEpoch, header.epoch());
        }
        switch (header.kind()) {
            case SEGMENT -> takeHead(found, segment);
            case BATCH -> takeBatch(header);
            case END -> cover(header, header.lsn());
            case PROMISED -> raise(header);
            case ACCEPTED, CHOSEN, IDENTITY -> takeVote(found, segment);
            case EPOCH_STARTED -> takeConfig(found);
            case TRUNCATED -> slots.truncate(header.slot(), header.epoch());
            case FAULT ->
                slots.lose(header.lsn(), header.slot(), header.ballot().round());
        }
    }

    private void takeHead(Found found, long segment) throws IOException {
        RecordHeader header = found.header();
        StoreIds.check(header, meta, segment);
        if (segment == 1) {
            stateSlot = Math.max(stateSlot, header.slot());
        }
        if (found.state() == State.WHOLE) {
            adopt(EpochConfigCodec.decode(found.payload()));
        } else {
            warn(0, "the segment's head is damaged; its copy at the end is not");
        }
        cover(header, header.lsn());
    }

    private void takeBatch(RecordHeader header) {
        long lastLsn = header.hash().high();
        long chosenUpTo = header.hash().low();
        batchAbove = chosenUpTo - header.extra();
        marks.add(new Mark(lastLsn, chosenUpTo, batchAbove, header.epoch()));
        settle();
        cover(header, lastLsn);
    }

    /** Takes a promise and a highest slot that are valid for all records up to this LSN. */
    private void cover(RecordHeader header, long throughLsn) {
        raise(header);
        highestSlot = Math.max(highestSlot, header.slot());
        coveredLsn = Math.max(coveredLsn, throughLsn);
        slots.boundLosses(highestSlot);
    }

    private void raise(RecordHeader header) {
        promises.merge(header.epoch(), header.ballot(), (one, other) -> one.isBelow(other) ? other : one);
    }

    private void takeVote(Found found, long segment) {
        RecordHeader header = found.header();
        if (header.kind() != RecordKind.CHOSEN) {
            raise(header); // a vote implies a promise of its ballot
        }
        highestSlot = Math.max(highestSlot, header.slot());
        slots.put(found, segment);
        if (found.state() != State.WHOLE) {
            warn(found.offset(), "the value of the vote at slot " + header.slot() + " is damaged; its identity is not");
        }
    }

    private void takeConfig(Found found) throws IOException {
        if (found.state() == State.WHOLE) {
            adopt(EpochConfigCodec.decode(found.payload()));
            enteredLsn = found.header().lsn();
            settledMark = Math.max(settledMark, found.header().slot());
            settledAbove = Math.max(settledAbove, batchAbove);
        }
    }

    private void adopt(EpochConfig found) {
        chain.put(found.epoch(), found);
        if (found.epoch() > config.epoch()) {
            config = found;
        }
    }

    private void lose(long lastLsn, int offset) {
        flawed = true;
        findings.add(new RecoveryFinding(
                RecoveryFinding.Severity.FAULT,
                where + " at " + offset,
                "records up to LSN " + lastLsn + " are lost, from LSN " + expected + " on: votes above slot "
                        + settledMark + " that they may have held are reported as faulty"));
        slots.lose(lastLsn, settledMark + 1, coveredLsn >= lastLsn ? highestSlot : -1);
        expect(lastLsn + 1);
    }

    private void expect(long lsn) {
        expected = lsn;
        settle();
    }

    private void settle() {
        while (!marks.isEmpty() && marks.getFirst().lastLsn < expected) {
            Mark mark = marks.removeFirst();
            settledMark = Math.max(settledMark, mark.chosenUpTo);
            highestEpoch = Math.max(highestEpoch, mark.epoch);
            settledAbove = Math.max(settledAbove, mark.chosenAbove);
            slots.chosen(mark.chosenAbove, mark.chosenUpTo);
        }
    }

    private void end(Gap gap) throws IOException {
        if (!gap.unwritten()) {
            throw amnesia(where + " is damaged from " + gap.offset() + " to its end, and the identifiers with it");
        }
        if (!gap.zero()) {
            dropTail(gap.offset());
        }
    }

    /** Checks that no promise can be lost. Call it after all segments. */
    void finish() throws IOException {
        if (expected < 0) {
            throw amnesia("no record of the log can be read");
        }
        if (highestEpoch > config.epoch()) {
            throw amnesia("the configuration of epoch " + highestEpoch + " is unreadable");
        }
        if (slots.hasUnboundedLoss()) {
            throw amnesia("records at the end of the log are lost, and with them perhaps a promise");
        }
        slots.dropVoid(chain);
        stateSlot = Math.max(stateSlot, settledAbove);
        LongStream.rangeClosed(chosenMark() + 1, stateSlot)
                .filter(slot -> !slots.isReadable(slot))
                .findFirst()
                .ifPresent(slot -> findings.add(new RecoveryFinding(
                        RecoveryFinding.Severity.FAULT,
                        "snapshots",
                        "this node had the state up to slot " + stateSlot
                                + ", but neither a snapshot nor the log has slot " + slot
                                + " any more: another member must supply it")));
    }

    static StoreRefusedException amnesia(String seen) {
        return new StoreRefusedException(
                StoreRefusedException.Reason.AMNESIA,
                seen + ": promises and votes may be forgotten, so this store must never vote again; replace this"
                        + " member by one with a new data directory");
    }

    private void warn(int offset, String what) {
        flawed = true;
        findings.add(new RecoveryFinding(RecoveryFinding.Severity.WARNING, where + " at " + offset, what));
    }

    SlotIndex index() {
        return slots.index();
    }

    List<RecoveryFinding> findings() {
        return findings;
    }

    EpochConfig config() {
        return config;
    }

    /** The configurations in the log, oldest first; the last is {@link #config}. */
    List<EpochConfig> chain() {
        return List.copyOf(chain.values());
    }

    Ballot promised() {
        return promises.getOrDefault(config.epoch(), Ballot.NONE);
    }

    long lastLsn() {
        return expected - 1;
    }

    long stateSlot() {
        return stateSlot;
    }

    long highestSlot() {
        return highestSlot;
    }

    /** The highest chosen mark in the log. */
    long writtenMark() {
        return settledMark;
    }

    /**
     * The newest record of each slot above {@link #chosenMark}, but for chosen ones that memory can't hold.
     *
     * @param waitingBytesMax see {@link WriteAheadLog#open}
     * @param log to read the values from
     */
    List<Vote> votes(long waitingBytesMax, WriteAheadLog log) throws IOException {
        return slots.votesAbove(chosenMark(), settledMark, waitingBytesMax, log);
    }

    /** For slots above this one, up to the chosen mark, the log has the chosen values. */
    long chosenAbove() {
        return settledMark < snapshotSlot ? snapshotSlot : settledAbove; // a jump that no mark tells of yet
    }

    /**
     * The slot up to which all values are known to be chosen and can be read. Below an installed snapshot, the log may have votes for
     * values that were not chosen.
     */
    long chosenMark() {
        long slot = snapshotSlot;
        while (slot < settledMark && snapshotSlot >= settledAbove) {
            if (!slots.isReadable(slot + 1)) {
                break;
            }
            slot++;
        }
        return slot;
    }

    List<SlotRange> faults() {
        return slots.faults(snapshotSlot, stateSlot, config, enteredLsn);
    }

    /** Whether the last segment is damaged, and votes or their values may be lost by that. */
    boolean hasLossesInLastSegment() {
        return (flawed && !faults().isEmpty())
                || kept.stream().anyMatch(found -> found.header().kind().isVote() && found.state() != State.WHOLE);
    }

    /** The valid records of the last segment, in order, and a record for each loss, to be written again. */
    List<Found> keptOfLastSegment(long afterLsn) {
        List<Found> all = new ArrayList<>(kept);
        all.removeIf(found -> found.header().kind() == RecordKind.FAULT); // each is among the losses
        for (RecordHeader loss : slots.lossesAfter(afterLsn, config.epoch())) {
            all.add(new Found(loss, 0, State.WHOLE, new byte[0], false));
        }
        all.sort((a, b) -> Long.compare(a.header().lsn(), b.header().lsn()));
        return all;
    }
}
