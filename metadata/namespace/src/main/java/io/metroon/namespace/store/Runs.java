package io.metroon.namespace.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a store. Writes the rows that memory has no room for, and merges runs of similar size, in the background.
 * Thread-safe; {@link #newestFirst} never waits.
 */
final class Runs {
    private static final byte[] START = {};
    /**
     * A run is merged with newer ones once these have a third of its size. So there are few, and each row is rarely
     * copied.
     */
    private static final int RATIO = 3;

    private static final long FULL_RETRY_NANOS = 100_000_000;

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final RunFiles files;
    private final Executor background;
    private volatile List<SortedRows> newestFirst;
    private volatile boolean closing;
    private volatile @Nullable RuntimeException failure;
    private RunFiles.Saved saved;
    private CompletableFuture<Void> written = NOTHING;
    private int generation;
    private int tasks;
    private final AtomicBoolean merging = new AtomicBoolean();

    Runs(RunFiles files, Executor background) {
        this.files = files;
        this.background = background;
        saved = files.saved();
        newestFirst = saved.current().newestFirst();
    }

    /**
     * The runs now.
     *
     * @throws RuntimeException if a run could not be read while it was merged
     */
    List<SortedRows> newestFirst() {
        RuntimeException failed = failure;
        if (failed != null) {
            throw failed;
        }
        return newestFirst;
    }

    /**
     * Writes a state in the background, after those of earlier calls. Complete once it is durable; fails if it was
     * replaced by another one before.
     *
     * @param changed its rows that are not in a run
     * @param keep whether to keep it until {@link #retain}
     */
    synchronized CompletableFuture<Void> add(SortedRows changed, StateHeader at, byte[] note, boolean keep) {
        int mine = generation;
        tasks++;
        CompletableFuture<Void> done = written.thenRunAsync(() -> write(changed, at, note, keep, mine), background);
        written = done;
        CompletableFuture<?> unused = done.whenCompleteAsync(
                (nothing, failed) -> {
                    try {
                        if (failed == null) {
                            mergeSimilar();
                        }
                    } finally {
                        end();
                    }
                },
                background);
        return done;
    }

    private void write(SortedRows changed, StateHeader at, byte[] note, boolean keep, int expected) {
        unchecked(() -> {
            Iterator<Row> rows = changed.scan(START);
            List<SortedRows> run = rows.hasNext() ? List.of(files.write(rows, () -> !closing)) : List.of();
            while (true) {
                try {
                    save(run, at, note, keep, expected);
                    return;
                } catch (IOException e) {
                    if (closing || !files.isFull(e)) {
                        throw e;
                    }
                    LockSupport.parkNanos(FULL_RETRY_NANOS);
                }
            }
        });
    }

    private synchronized void save(List<SortedRows> run, StateHeader at, byte[] note, boolean keep, int expected)
            throws IOException {
        if (generation != expected) {
            for (SortedRows unused : run) {
                files.discard(unused);
            }
            throw new CancellationException("the state at revision " + at.revision() + " was replaced");
        }
        List<SortedRows> all = new ArrayList<>(run);
        all.addAll(newestFirst);
        SavedState state = new SavedState(at, note, List.copyOf(all));
        List<SavedState> kept = new ArrayList<>(saved.kept());
        if (keep) {
            kept.removeIf(known -> known.revision() == at.revision());
            kept.add(0, state);
        }
        commit(state, kept);
    }

    private void commit(SavedState current, List<SavedState> kept) throws IOException {
        RunFiles.Saved states = new RunFiles.Saved(current, List.copyOf(kept));
        files.commit(states);
        saved = states;
        newestFirst = current.newestFirst();
    }

    private synchronized void end() {
        tasks--;
        notifyAll();
    }

    private void mergeSimilar() {
        Merge next = nextMerge(false);
        while (next != null && merge(next, Long.MAX_VALUE)) {
            next = nextMerge(false);
        }
    }

    /** See {@link NamespaceStore#compact}. */
    boolean compact(long roomBytes) {
        Merge all;
        synchronized (this) {
            all = nextMerge(true);
            if (all == null) {
                return newestFirst.size() < 2;
            }
            tasks++;
        }
        try {
            long bytes = all.similar().stream().mapToLong(SortedRows::bytes).sum();
            return merge(all, Math.min(roomBytes, bytes - bytes / 4));
        } finally {
            end();
        }
    }

    /** Merges runs, unless the result would be too large. Returns false if that failed. */
    private boolean merge(Merge merge, long bytesMax) {
        try {
            if (bytesMax == Long.MAX_VALUE || fits(rowsOf(merge), bytesMax)) {
                replace(merge.similar(), files.write(rowsOf(merge), () -> false), merge.generation());
            }
            return true;
        } catch (IOException | DamagedStoreException e) {
            // Nothing is lost, and the files have reported damage. It is tried again after the next run.
            return false;
        } catch (RuntimeException e) {
            failed(e, merge.generation());
            return false;
        } finally {
            merging.set(false);
        }
    }

    private synchronized void failed(RuntimeException cause, int expected) {
        if (!closing && generation == expected) {
            failure = cause;
        }
    }

    private Iterator<Row> rowsOf(Merge merge) {
        return whileOpen(new MergedRows(merge.similar(), START, merge.hasOlder()));
    }

    private static boolean fits(Iterator<Row> rows, long bytesMax) {
        long bytes = 0;
        while (bytes <= bytesMax && rows.hasNext()) {
            Row row = rows.next();
            bytes += row.key().length + row.value().length;
        }
        return bytes <= bytesMax;
    }

    private record Merge(List<SortedRows> similar, boolean hasOlder, int generation) {}

    private synchronized @Nullable Merge nextMerge(boolean ofAll) {
        List<SortedRows> all = newestFirst;
        List<SortedRows> similar = ofAll ? all : similar(all);
        if (closing || similar.size() < 2 || !merging.compareAndSet(false, true)) {
            return null;
        }
        boolean hasOlder = all.get(all.size() - 1) != similar.get(similar.size() - 1);
        return new Merge(similar, hasOlder, generation);
    }

    private Iterator<Row> whileOpen(Iterator<Row> rows) {
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                if (closing) {
                    throw new IllegalStateException("the store is closing");
                }
                return rows.hasNext() ? rows.next() : null;
            }
        };
    }

    /** Replaces adjacent runs by one with the same rows, in each state that has them all. */
    private synchronized void replace(List<SortedRows> old, SortedRows run, int expected) throws IOException {
        if (generation != expected) {
            files.discard(run);
            return;
        }
        commit(
                replaced(saved.current(), old, run),
                saved.kept().stream().map(state -> replaced(state, old, run)).toList());
    }

    private static SavedState replaced(SavedState state, List<SortedRows> old, SortedRows run) {
        int place = Collections.indexOfSubList(state.newestFirst(), old);
        if (place < 0) {
            return state;
        }
        List<SortedRows> changed = new ArrayList<>(state.newestFirst());
        changed.removeAll(old);
        changed.add(place, run);
        return new SavedState(state.head(), state.note(), List.copyOf(changed));
    }

    /** The newest adjacent runs worth merging; empty if there are none. */
    static List<SortedRows> similar(List<SortedRows> newestFirst) {
        for (int from = 0; from < newestFirst.size(); from++) {
            long bytes = newestFirst.get(from).bytes();
            int to = from + 1;
            while (to < newestFirst.size() && newestFirst.get(to).bytes() <= RATIO * bytes) {
                bytes += newestFirst.get(to++).bytes();
            }
            if (to > from + 1) {
                return newestFirst.subList(from, to);
            }
        }
        return List.of();
    }

    /** Writes rows into the first run. Not durable before {@link #commit(StateHeader, byte[])}. */
    synchronized void load(Iterator<Row> rows) {
        unchecked(() -> {
            newestFirst = List.of(files.write(rows, () -> true));
            // Without a header it is no state yet, but whoever commits meanwhile must not delete the run.
            saved = new RunFiles.Saved(new SavedState(StateHeader.EMPTY, new byte[0], newestFirst), saved.kept());
        });
    }

    /** Makes the state with this header durable, if it consists of the runs alone. */
    synchronized void commit(StateHeader at, byte[] note) {
        SavedState current = saved.current();
        if (!at.equals(current.head()) || !Arrays.equals(note, current.note())) {
            unchecked(() -> commit(new SavedState(at, note, newestFirst), saved.kept()));
        }
    }

    synchronized SavedState current() {
        return saved.current();
    }

    // ---- kept states ----

    /** The kept states, newest first. */
    synchronized List<SavedState> kept() {
        return saved.kept();
    }

    /** Forgets the kept states at other revisions. */
    synchronized void retain(LongPredicate revisions) {
        List<SavedState> rest = saved.kept().stream()
                .filter(state -> revisions.test(state.revision()))
                .toList();
        if (rest.size() < saved.kept().size()) {
            unchecked(() -> commit(saved.current(), rest));
        }
    }

    /** Returns to a kept state. */
    synchronized void restore(SavedState state) {
        replaceAll(state);
    }

    /** Deletes the current state. Kept ones stay. */
    synchronized void clear() {
        replaceAll(SavedState.EMPTY);
    }

    /** What is being written belongs to the old state, and is dropped. */
    private void replaceAll(SavedState state) {
        generation++;
        written = NOTHING;
        failure = null;
        unchecked(() -> commit(state, saved.kept()));
    }

    private interface FileWork {
        void run() throws IOException;
    }

    private static void unchecked(FileWork work) {
        try {
            work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** From now on nothing is merged, and nothing waits for space on the disk. */
    void prepareToClose() {
        closing = true;
    }

    /** Waits for the background threads, and closes the files. */
    synchronized void close() {
        closing = true;
        boolean interrupted = false;
        while (tasks > 0) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        files.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
