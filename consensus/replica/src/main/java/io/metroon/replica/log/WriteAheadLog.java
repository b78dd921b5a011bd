package io.metroon.replica.log;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.NoSpaceException;
import java.io.Closeable;
import java.io.IOException;
import java.util.Deque;
import java.util.List;

/**
 * The log of promises and votes, in segments of equal size that are filled with zeros before use. Not thread-safe; on
 * the log lane. Format and recovery: {@code docs/formats/log.md}.
 *
 * <p>Invariants: LSNs are consecutive. A segment begins only after the previous one is synced. Every batch repeats the
 * promise and the highest slot at its end, so a lost record never means a lost promise. {@link #durableLsn} increases
 * only after a successful sync of all files written. The head of a segment names no epoch whose first record is yet to be
 * written: a crash would leave the node in that epoch without the entries before it.
 *
 * <p>After any {@link IOException} except {@link NoSpaceException}, every later call is refused. Data may be lost, and
 * another sync would succeed all the same. The node must stop; recovery at the next start decides what is valid.
 */
public final class WriteAheadLog implements AutoCloseable {
    private static final byte[] EMPTY = {};

    private final SegmentFiles files;
    private final LogSettings settings;
    private final Meta meta;
    private final SlotIndex index;
    private final Deque<Sealed> sealed;
    private final EntryReader entries;
    private Segment active;
    private EpochConfig config;
    private Ballot promised;
    private long lastLsn;
    private long durableLsn;
    private long highestSlot;
    private long chosenMark;
    private long chosenAbove;
    private long markedLsn;
    private long markedChosen;
    private int nextSliceAt;
    private boolean failed;

    /**
     * A segment that is no longer written.
     *
     * @param highestSlot at least the slot in the head of the next one: once that is the first, recovery looks for this slot in the snapshot
     */
    record Sealed(long number, long highestSlot) {}

    WriteAheadLog(
            SegmentFiles files, LogSettings settings, Meta meta, Deque<Sealed> sealed, Segment active, Replay replay) {
        this.files = files;
        this.settings = settings;
        this.meta = meta;
        this.sealed = sealed;
        this.active = active;
        this.index = replay.index();
        this.entries = new EntryReader(files);
        this.config = replay.config();
        this.promised = replay.promised();
        this.lastLsn = replay.lastLsn();
        this.durableLsn = lastLsn;
        this.highestSlot = replay.highestSlot();
        this.chosenMark = replay.writtenMark();
        this.chosenAbove = replay.chosenAbove();
        this.markedLsn = lastLsn;
        this.markedChosen = chosenMark;
    }

    /**
     * Creates the first segment of a new store. Call it before {@link MetaFile#format}: a store with a meta file and
     * without a log is refused.
     *
     * @param directory below the disk's root
     * @throws StoreRefusedException if there are segments already
     */
    public static void format(Disk disk, String directory, LogSettings settings, Meta meta) throws IOException {
        format(disk, directory, settings, meta, 0);
    }

    /**
     * The same for a store that begins with a snapshot. The log records its slot, so that a store which loses the
     * snapshot is damaged and not new.
     *
     * @param snapshotSlot of the snapshot
     */
    public static void format(Disk disk, String directory, LogSettings settings, Meta meta, long snapshotSlot)
            throws IOException {
        disk.createDirectories(directory);
        disk.syncDirectory("");
        SegmentFiles files = new SegmentFiles(disk, directory, settings);
        if (!files.numbers().isEmpty()) {
            throw new StoreRefusedException(
                    StoreRefusedException.Reason.ALREADY_FORMATTED,
                    "there are log segments in " + directory + " already; empty the data directory by hand to use it"
                            + " again");
        }
        files.adoptLeftovers();
        byte[] config = EpochConfigCodec.encode(meta.current());
        Segment first = files.create(
                1,
                settings.segmentBytes(),
                segment -> segment.addHead(
                        BatchHeaders.segment(segment, meta.current(), 0, snapshotSlot, meta.promised(), meta, config),
                        config));
        first.file().close();
    }

    /**
     * Recovers the log and opens it for appending.
     *
     * @param directory below the disk's root
     * @param meta of the same store
     * @param snapshotSlot of the snapshot that the state machine has loaded; votes up to it are not needed
     * @throws StoreRefusedException if promises or votes may be lost permanently, or the log belongs to another store,
     *     or a newer release wrote it
     * @throws NoSpaceException if there is no space for a new segment
     */
    public static RecoveredLog open(Disk disk, String directory, LogSettings settings, Meta meta, long snapshotSlot)
            throws IOException {
        return open(disk, directory, settings, meta, snapshotSlot, snapshotSlot, Long.MAX_VALUE);
    }

    /**
     * The same for a node that once had a later state than this snapshot.
     *
     * @param stateSlot up to which the node had the state; entries up to it that the log lacks are damage
     * @param waitingBytesMax of chosen values that can't be applied because a slot before them is damaged; those beyond
     *     it stay in the log, where {@link #read} finds them
     */
    public static RecoveredLog open(
            Disk disk,
            String directory,
            LogSettings settings,
            Meta meta,
            long snapshotSlot,
            long stateSlot,
            long waitingBytesMax)
            throws IOException {
        NextLog.adopt(disk, directory, snapshotSlot);
        return new LogRecovery(disk, directory, settings, meta, snapshotSlot, stateSlot).open(waitingBytesMax);
    }

    /**
     * Writes records; they are durable after the next {@link #sync}. After a {@link NoSpaceException}, some of them may
     * have been written. Call it again with the same arguments when there is space; it continues where it stopped.
     *
     * @param records consecutive; their payloads are never changed afterwards
     * @param last the LSN of the last of them
     * @param chosenUpTo all slots up to here are chosen and, but for those below a {@link #jump}, their values are in
     *     the log, these records included
     * @throws NoSpaceException if another segment is needed and there is no space for it
     * @throws IOException the disk failed: stop the node
     * @throws IllegalArgumentException if the LSNs don't continue those in the log, or a payload exceeds
     *     {@link LogSettings#payloadBytesMax}
     */
    public void append(List<LogRecord> records, long last, long chosenUpTo) throws IOException {
        requireUsable();
        long first = last - records.size() + 1;
        if (first > lastLsn + 1) {
            throw new IllegalArgumentException("record " + first + " does not follow record " + lastLsn);
        }
        List<LogRecord> rest = records.subList((int) Math.min(records.size(), lastLsn + 1 - first), records.size());
        if (rest.isEmpty()) {
            return;
        }
        LogRecords.check(rest, settings.payloadBytesMax());
        try {
            writeByEpoch(rest, chosenUpTo);
            active.flush();
            keepPace();
        } catch (IOException e) {
            throw failing(e);
        }
    }

    /**
     * Under load {@link #prepareSpare} is not called. Then the spare is filled here, a little faster than the current
     * segment, so that a slow disk has an even load and the spare is ready before {@link #isNearlyOutOfSpace} asks for it.
     */
    private void keepPace() throws IOException {
        if (active.used() < nextSliceAt) {
            return;
        }
        nextSliceAt = active.used() + Math.min(files.sliceBytes(), active.size() / 16);
        try {
            files.extendSpareTo(active.used() * 5L / 4);
        } catch (NoSpaceException e) {
            nextSliceAt = Integer.MAX_VALUE; // reported by prepareSpare, and by the append that needs the segment
        }
    }

    /** Each epoch begins a batch, because the start of a batch has the promise of one epoch only. */
    private void writeByEpoch(List<LogRecord> records, long chosenUpTo) throws IOException {
        int from = 0;
        long chosenSoFar = chosenMark;
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i) instanceof LogRecord.EpochStarted started) {
                write(records.subList(from, i), chosenSoFar);
                if (!fits(LogRecords.payload(started))) {
                    roll(); // still in the old epoch
                }
                config = started.config();
                promised = Ballot.NONE;
                chosenSoFar = Math.max(chosenSoFar, started.chosenUpTo());
                from = i;
            }
        }
        write(records.subList(from, records.size()), Math.max(chosenSoFar, chosenUpTo));
    }

    /** The start of a batch contains the promise at its end. To promise it slightly early does no harm. */
    private void foresee(List<LogRecord> records) {
        for (LogRecord record : records) {
            Ballot ballot = LogRecords.promise(record);
            promised = promised.isBelow(ballot) ? ballot : promised;
            highestSlot = Math.max(highestSlot, LogRecords.slot(record));
        }
    }

    private void write(List<LogRecord> records, long chosenUpTo) throws IOException {
        foresee(records);
        long last = lastLsn + records.size();
        boolean begun = false;
        for (LogRecord record : records) {
            byte[] payload = LogRecords.payload(record);
            if (!fits(payload)) {
                roll();
                begun = false;
            }
            if (!begun) {
                beginBatch(last, chosenUpTo);
                begun = true;
            }
            int place = active.add(LogRecords.header(record, lastLsn + 1, payload), payload);
            lastLsn++;
            if (LogRecords.isVote(record)) {
                index.put(LogRecords.slot(record), SlotIndex.place(active.number(), place));
            }
        }
        chosenMark = chosenUpTo; // not earlier: close() writes it, also after a batch for which the disk was full
    }

    private boolean fits(byte[] payload) {
        return active.fits(payload.length + 2 * RecordHeader.BYTES);
    }

    private void beginBatch(long last, long chosenUpTo) {
        active.add(
                BatchHeaders.batch(
                        config.epoch(), lastLsn, highestSlot, promised, durableLsn, last, chosenUpTo, chosenAbove),
                EMPTY);
        markedLsn = durableLsn;
        markedChosen = chosenUpTo;
    }

    private void roll() throws IOException {
        active.flush();
        active.file().sync();
        durableLsn = lastLsn;
        long highestSoFar = Math.max(highestSlot, active.highestSlot());
        byte[] encoded = EpochConfigCodec.encode(config);
        Segment next = create(segment -> segment.addHead(
                BatchHeaders.segment(segment, config, lastLsn, highestSoFar, promised, meta, encoded), encoded));
        active.add(RecordHeader.end(config.epoch(), lastLsn, highestSoFar, promised), EMPTY);
        active.flush();
        active.file().sync();
        active.file().close();
        sealed.addLast(new Sealed(active.number(), highestSoFar));
        active = next;
        nextSliceAt = 0;
    }

    private Segment create(SegmentFiles.Content content) throws IOException {
        try {
            return files.create(active.number() + 1, settings.segmentBytes(), content);
        } catch (NoSpaceException e) {
            throw new NoRoomForSegment(e);
        }
    }

    /** The disk is full when a new segment is needed, which is harmless, unlike a failure inside a segment. */
    private static final class NoRoomForSegment extends IOException {
        private static final long serialVersionUID = 1L;

        NoRoomForSegment(NoSpaceException cause) {
            super(cause);
        }
    }

    private IOException failing(IOException e) {
        if (e instanceof NoRoomForSegment && e.getCause() instanceof NoSpaceException full) {
            return full;
        }
        failed = true;
        return e instanceof NoSpaceException ? new IOException("no space inside a preallocated segment", e) : e;
    }

    /**
     * Makes everything appended durable.
     *
     * @return the LSN up to which everything is durable
     * @throws IOException the disk failed: stop the node; never try again
     */
    public long sync() throws IOException {
        requireUsable();
        if (durableLsn < lastLsn) {
            force();
            durableLsn = lastLsn;
        }
        return durableLsn;
    }

    private void force() throws IOException {
        try {
            active.file().sync();
        } catch (IOException e) {
            throw failing(e);
        }
    }

    /**
     * Writes and syncs a mark of what is durable and chosen, if that changed. Call it when the log was idle for at most
     * 100 ms. Damage up to such a mark is never mistaken for an end of the log that was not synced.
     *
     * @param chosenUpTo as for {@link #append}
     */
    public void mark(long chosenUpTo) throws IOException {
        requireUsable();
        sync();
        chosenMark = Math.max(chosenMark, chosenUpTo);
        boolean news = markedLsn < durableLsn || markedChosen < chosenMark;
        if (!news) {
            return;
        }
        try {
            if (!active.fits(0)) {
                roll();
            }
            beginBatch(lastLsn, chosenMark);
            active.flush();
        } catch (NoRoomForSegment full) {
            // The next append reports that.
            return;
        } catch (IOException e) {
            throw failing(e);
        }
        force();
    }

    /**
     * Fills at most 1 MiB of the next segment, so that {@link #append} never waits for it. Call it when there is
     * nothing to write, until it returns false.
     *
     * @return whether there is more to do
     * @throws NoSpaceException if the disk is full; the log still works until the current segment is full
     * @throws IOException the disk failed: stop the node
     */
    public boolean prepareSpare() throws IOException {
        requireUsable();
        if (active.end() < Math.min(files.sliceBytes(), active.size() / 16)) {
            return false; // hardly used: filling another segment would only delay the start of a new node
        }
        try {
            return files.extendSpare();
        } catch (NoSpaceException e) {
            throw e;
        } catch (IOException e) {
            throw failing(e);
        }
    }

    /**
     * Reads the newest values of consecutive slots. The log doesn't know which are chosen, so call it only for chosen
     * slots.
     *
     * @param fromSlot first slot
     * @param toSlot last slot
     * @param bytesMax stops after this many bytes of payload, but returns at least one entry
     * @return from {@code fromSlot} on without a gap; empty if that slot is released, missing or damaged
     */
    public List<Entry> read(long fromSlot, long toSlot, int bytesMax) {
        return entries.read(index, active, fromSlot, toSlot, bytesMax);
    }

    /** Whether the value of the newest vote for a slot can be read. */
    public boolean holds(long slot) {
        return index.get(slot) != SlotIndex.NONE;
    }

    /** Reads a vote that was readable when the log was opened. */
    Vote readBack(long slot) throws IOException {
        return entries.vote(index, active, slot)
                .orElseThrow(() -> new IOException(
                        "the record of slot " + slot + " was readable a moment ago and can't be read again"));
    }

    /**
     * The state machine loaded a snapshot of another node. Up to its slot, this log may have other values than the
     * chosen ones; they are no longer needed. Call it before passing a chosen mark at or above that slot.
     *
     * @param toSlot of a snapshot that is durable and was read back
     * @throws IOException the disk failed: stop the node
     */
    public void jump(long toSlot) throws IOException {
        chosenAbove = Math.max(chosenAbove, toSlot);
        release(toSlot);
    }

    /**
     * Removes the oldest segments as long as all their records are for slots up to this one. Later segments repeat the
     * promise.
     *
     * @param throughSlot of a snapshot that is durable and was read back
     * @throws IOException the disk failed: stop the node
     */
    public void release(long throughSlot) throws IOException {
        requireUsable();
        try {
            while (!sealed.isEmpty() && sealed.getFirst().highestSlot() <= throughSlot) {
                entries.forget(sealed.getFirst().number());
                // One by one, oldest first, each synced, so that a crash leaves no gap that looks like a lost segment.
                files.delete(sealed.removeFirst().number());
            }
        } catch (IOException e) {
            throw failing(e);
        }
        index.dropSegmentsBelow(
                sealed.isEmpty() ? active.number() : sealed.getFirst().number());
    }

    /**
     * Whether the next records may not fit: most of the current segment is used, and there is no next one. The rest of
     * the segment is reserved for this log.
     */
    public boolean isNearlyOutOfSpace() {
        return !files.hasSpare() && active.used() > active.size() - active.size() / 8;
    }

    /** The last LSN written. */
    public long lastLsn() {
        return lastLsn;
    }

    /** The last LSN known durable. */
    public long durableLsn() {
        return durableLsn;
    }

    /** The number of segments on disk, with the current one and without the spare. */
    public int segments() {
        return sealed.size() + 1;
    }

    /** Syncs, marks the end as clean and closes the files. */
    @Override
    public void close() throws IOException {
        // The mark may begin another segment.
        Closeable lastSegment = () -> active.file().close();
        try (lastSegment) {
            if (!failed) {
                mark(chosenMark);
            }
        } finally {
            entries.close();
            files.close();
        }
    }

    private void requireUsable() throws IOException {
        if (failed) {
            throw new IOException("the log failed before; the node must stop");
        }
    }
}
