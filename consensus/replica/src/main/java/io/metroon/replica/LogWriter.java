package io.metroon.replica;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.LogRecord;
import io.metroon.replica.disk.NoSpaceException;
import io.metroon.replica.log.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to the log. Records that gather during a sync are written together afterwards, with one sync. All work on the log file
 * runs on the log lane.
 */
final class LogWriter {
    /** Idle ticks after which the log marks up to where it is synced. */
    private static final int IDLE_TICKS = 5;
    /** Ticks between two attempts to write while the disk is full. */
    private static final int FULL_RETRY_TICKS = 50;

    /** A batch up to this size takes a disk no longer than an empty one. */
    private static final int SMALL_BATCH_BYTES = 8 << 10;

    /** A slice of the spare segment that takes longer delays writes noticeably. */
    private static final long SLOW_SLICE_NANOS = 50_000_000;

    /** The pause after such a slice, as a multiple of its time. */
    private static final int SLICE_PAUSE_FACTOR = 9;

    private final WriteAheadLog log;
    private final Environment environment;
    private final Observer observer;
    private final LongConsumer onDurable;
    private final Consumer<IOException> onBroken;
    private final Deque<Effect.Append> queue = new ArrayDeque<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong jumpTo = new AtomicLong();
    private volatile long chosenUpTo;
    private volatile boolean diskFull;
    private volatile boolean spareLacksSpace;
    private volatile int segments;
    private volatile long latencyNanos;
    private long nextSliceNanos;
    private long jumpedTo;
    private long queuedLsn;
    private long syncedLsn;
    private @Nullable Batch unfinished;
    private boolean broken;
    private boolean ended;
    private int idleTicks;
    private int fullTicks;

    /** Records that are written together. */
    private record Batch(List<LogRecord> records, long lastLsn, long chosenUpTo) {}

    LogWriter(
            WriteAheadLog log,
            Environment environment,
            Observer observer,
            LongConsumer onDurable,
            Consumer<IOException> onBroken) {
        this.log = log;
        this.environment = environment;
        this.observer = observer;
        this.onDurable = onDurable;
        this.onBroken = onBroken;
        nextSliceNanos = environment.clock().monotonicNanos();
    }

    /** Queues records; on the loop. */
    void append(Effect.Append append) {
        queuedLsn = append.lastLsn();
        synchronized (queue) {
            queue.add(append);
        }
    }

    /** Writes what is queued; on the loop, after the records of a whole turn have been queued. */
    void flush(long chosen) {
        chosenUpTo = chosen;
        boolean waiting = !isQueueEmpty();
        if (waiting) {
            idleTicks = 0;
        }
        if (waiting && !diskFull) {
            schedule();
        }
    }

    private boolean isQueueEmpty() {
        synchronized (queue) {
            return queue.isEmpty();
        }
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            environment.logLane().execute(this::writeAndSync);
        }
    }

    /** Writes a mark if the log is idle, and retries a write or a spare segment for which the disk was full; on the loop. */
    void tick() {
        // A slow sync is no idle time: the mark behind it would delay the next request by as much.
        idleTicks = syncedLsn < queuedLsn ? 0 : idleTicks + 1;
        if ((diskFull || spareLacksSpace) && ++fullTicks % FULL_RETRY_TICKS == 0) {
            diskFull = false;
            spareLacksSpace = false;
            schedule();
        }
        if (idleTicks == IDLE_TICKS) {
            environment.logLane().execute(this::mark);
        }
    }

    private void writeAndSync() {
        scheduled.set(false);
        if (broken || ended) {
            return;
        }
        try {
            Batch next = unfinished == null ? nextBatch() : unfinished;
            if (!next.records().isEmpty()) {
                unfinished = next;
                write(next);
                unfinished = null;
            }
            if (!isQueueEmpty() || prepareSpare()) {
                schedule();
            }
        } catch (NoSpaceException e) {
            // The batch is retried later. Meanwhile a leader that can't sync steps down.
            diskFull = true;
        } catch (IOException e) {
            breakDown(e);
        } catch (RuntimeException | Error e) {
            // The lane reports it. A part of the batch may be written, so it must not be tried again.
            broken = true;
            throw e;
        }
    }

    /** Returns whether to go on at once. On a slow disk the spare gets a tenth of the time, besides what appends fill. */
    private boolean prepareSpare() throws IOException {
        long from = environment.clock().monotonicNanos();
        if (spareLacksSpace || (from - nextSliceNanos < 0 && !log.isNearlyOutOfSpace())) {
            return false;
        }
        boolean more;
        try {
            more = log.prepareSpare();
        } catch (NoSpaceException e) {
            // Only the spare waits: the rest of the current segment needs no space.
            spareLacksSpace = true;
            return false;
        }
        long nanos = environment.clock().monotonicNanos() - from;
        nextSliceNanos = nanos < SLOW_SLICE_NANOS ? from : from + (1 + SLICE_PAUSE_FACTOR) * nanos;
        return more;
    }

    /** The chosen mark to write. A task that was scheduled before a jump may see a mark from after it, so it jumps first. */
    private long chosenMark() throws IOException {
        long chosen = chosenUpTo;
        jumpIfAsked();
        return chosen;
    }

    private void jumpIfAsked() throws IOException {
        long slot = jumpTo.get();
        if (slot > jumpedTo) {
            log.jump(slot);
            jumpedTo = slot;
        }
    }

    private Batch nextBatch() throws IOException {
        // Read this first: chosen entries were appended before, so they are in the queue or already written.
        long chosen = chosenMark();
        List<LogRecord> records = new ArrayList<>();
        long lastLsn = 0;
        synchronized (queue) {
            for (Effect.Append append = queue.poll(); append != null; append = queue.poll()) {
                records.addAll(append.records());
                lastLsn = append.lastLsn();
            }
        }
        return new Batch(records, lastLsn, chosen);
    }

    private void write(Batch batch) throws IOException {
        long from = environment.clock().monotonicNanos();
        log.append(batch.records(), batch.lastLsn(), batch.chosenUpTo());
        long written = environment.clock().monotonicNanos();
        long durable = log.sync();
        long synced = environment.clock().monotonicNanos();
        if (synced - written < latencyNanos || isSmall(batch)) {
            latencyNanos = synced - written;
        }
        segments = log.segments();
        environment.loop().executeHere(() -> {
            syncedLsn = durable;
            onDurable.accept(durable);
        });
        // Last, since the acknowledgement would wait for the metrics.
        observer.onSynced(durable, batch.records().size(), synced - from);
    }

    private static boolean isSmall(Batch batch) {
        long bytes = 0;
        for (LogRecord record : batch.records()) {
            bytes += record.weight();
        }
        return bytes <= SMALL_BATCH_BYTES;
    }

    /** How long a sync takes however few its bytes are; on any thread. */
    long latencyNanos() {
        return latencyNanos;
    }

    /** After a failed write or sync, the content of the disk is unknown: never retry. Rebello et al., ATC 2020. */
    private void breakDown(IOException e) {
        broken = true;
        onBroken.accept(e);
    }

    private void mark() {
        try {
            if (broken || ended) {
                return;
            }
            long chosen = chosenMark();
            if (!diskFull && unfinished == null && isQueueEmpty()) {
                log.mark(chosen);
            }
        } catch (NoSpaceException e) {
            diskFull = true;
        } catch (IOException e) {
            breakDown(e);
        }
    }

    /** Reads chosen entries. Called on any thread; answers on the log lane. */
    void load(Effect.LoadLog wanted, Consumer<List<Entry>> answer) {
        environment.logLane().execute(() -> {
            // Write first: a chosen value may still be queued while the log has an older vote for its slot.
            boolean readable = writeQueued() && wanted.fromSlot() <= wanted.toSlot();
            answer.accept(readable ? log.read(wanted.fromSlot(), wanted.toSlot(), wanted.bytesMax()) : List.of());
        });
    }

    /** Returns whether all records that were queued before the call are written. Under load, more are queued by then. */
    private boolean writeQueued() {
        if (unfinished != null) {
            writeAndSync();
        }
        if (unfinished == null) {
            writeAndSync();
        }
        return !broken && !ended && unfinished == null;
    }

    /** The number of segments at the last sync; on any thread. */
    int segments() {
        return segments;
    }

    /** Removes segments that are no longer needed because of a snapshot. */
    void release(long throughSlot) {
        whenUsable(() -> log.release(throughSlot));
    }

    /** A snapshot from a peer was installed. Call it before the core is informed. */
    void jump(long toSlot) {
        jumpTo.accumulateAndGet(toSlot, Math::max);
        whenUsable(this::jumpIfAsked);
    }

    private interface LogWork {
        void run() throws IOException;
    }

    private void whenUsable(LogWork work) {
        environment.logLane().execute(() -> {
            try {
                if (!broken && !ended) {
                    work.run();
                }
            } catch (IOException e) {
                breakDown(e);
            }
        });
    }

    /** Whether the log waits for disk space, or soon will; on the log lane. */
    boolean isOutOfSpace() {
        return diskFull || log.isNearlyOutOfSpace();
    }

    /** Writes what is queued, syncs and closes the log, then runs {@code closed}, also if any of that fails. */
    void close(Runnable closed) {
        environment.logLane().execute(() -> {
            try {
                writeAndSync();
                if (!broken) {
                    // A task that prepares the spare segment may still be scheduled.
                    ended = true;
                    log.close();
                }
            } catch (IOException e) {
                breakDown(e);
            } finally {
                closed.run();
            }
        });
    }
}
