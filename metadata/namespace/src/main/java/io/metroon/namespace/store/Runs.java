package io.metroon.namespace.store;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Merge;
import io.metroon.namespace.run.MergedRows;
import io.metroon.namespace.run.PartWriter;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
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
import java.util.function.BooleanSupplier;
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

    private static final long RETRY_NANOS = 100_000_000;

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final RunFiles files;
    private final Executor background;
    private volatile List<Run> newestFirst;
    private volatile boolean closing;
    private volatile @Nullable RuntimeException failure;
    private volatile String shortage = "";

    /** What merges have written whose commit has failed. The manifest may name it until another commit succeeds. */
    private final List<SortedRows> ofFailedCommits = new ArrayList<>();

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
    List<Run> newestFirst() {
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
                        boolean merges = failed == null;
                        while (merges && !similar(newestFirst).isEmpty()) {
                            merges = exclusively(expected -> mergeNewerThan(null, expected));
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
            List<byte[]> cuts = cuts(List.of(changed));
            List<Run> run = new ArrayList<>();
            patiently(() -> run.addAll(writeRun(changed.scan(START), cuts, Long.MAX_VALUE, () -> !closing)));
            patiently(() -> save(run, at, note, keep, expected));
        });
    }

    /** Repeats work while it fails for a shortage. Later states build on these rows, so giving up would stop the node. */
    private void patiently(FileWork work) throws IOException {
        try {
            while (true) {
                try {
                    work.run();
                    return;
                } catch (IOException e) {
                    if (closing || !files.isShortage(e)) {
                        throw e;
                    }
                    shortage = String.valueOf(e.getMessage());
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        } finally {
            shortage = "";
        }
    }

    /** See {@link NamespaceStore#shortage}. */
    String shortage() {
        return shortage;
    }

    /** Returns one run, or none if there are no rows. */
    private List<Run> writeRun(Iterator<Row> rows, List<byte[]> cuts, long fileBytes, BooleanSupplier awaitsRoom)
            throws IOException {
        PartWriter writer = new PartWriter(some -> files.write(some, awaitsRoom));
        try {
            return rows.hasNext() ? List.of(writer.write(Lookahead.of(rows), cuts, fileBytes)) : List.of();
        } catch (IOException | RuntimeException e) {
            discard(writer.takeWritten());
            throw e;
        }
    }

    private synchronized void discard(List<SortedRows> unused) throws IOException {
        for (SortedRows file : unused) {
            files.discard(file);
        }
    }

    /** The content of small files gets files of its own if there is enough of it, so that merges of the other rows don't copy it. */
    private List<byte[]> cuts(List<? extends SortedRows> newestFirst) {
        Iterator<Row> content = new Layers(newestFirst, EmptyRanges.NONE).scan(Table.CONTENT, START);
        return fits(content, Merge.reusedBytesMin(files.fileBytes()))
                ? List.of()
                : List.of(Table.CONTENT.place(START), Table.CONTENT.end());
    }

    private synchronized void save(List<Run> run, StateHeader at, byte[] note, boolean keep, int expected)
            throws IOException {
        if (generation != expected) {
            deleteAside(run);
            throw new CancellationException("the state at revision " + at.revision() + " was replaced");
        }
        List<Run> all = new ArrayList<>(run);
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
        try {
            discard(ofFailedCommits);
            ofFailedCommits.clear();
        } catch (IOException e) {
            // The files have said so. This commit holds, and the next one tries again.
        }
    }

    private synchronized void end() {
        tasks--;
        notifyAll();
    }

    /** See {@link NamespaceStore#compact}. */
    boolean compact(long roomBytes) {
        return exclusively(expected -> {
            List<Run> all = newestFirst;
            long bytes = all.stream().mapToLong(Run::bytes).sum();
            // A step writes up to two files. With less room than that, the whole result must fit.
            long stepsBytes = roomBytes - 2 * files.fileBytes();
            long resultBytesMax = Math.min(bytes - bytes / 4, stepsBytes > 0 ? bytes : roomBytes);
            return all.size() < 2
                    || !fits(whileOpen(new MergedRows(all, START, false)), resultBytesMax)
                    || merge(new ArrayList<>(all), stepsBytes > 0 ? stepsBytes : Long.MAX_VALUE, expected);
        });
    }

    private interface MergeWork {
        /** Returns whether it is finished. */
        boolean run(int generation) throws IOException;
    }

    /** Runs merges unless others are under way. Returns whether they are finished. */
    private boolean exclusively(MergeWork work) {
        int expected;
        synchronized (this) {
            if (closing || !merging.compareAndSet(false, true)) {
                return false;
            }
            expected = generation;
            tasks++;
        }
        try {
            return work.run(expected);
        } catch (IOException | DamagedStoreException e) {
            // Nothing is lost, and the files have reported damage. It is tried again after the next run.
            return false;
        } catch (RuntimeException e) {
            failed(e, expected);
            return false;
        } finally {
            merging.set(false);
            end();
        }
    }

    /** Merges the newest similar runs among those that are newer than one, or among all. */
    private boolean mergeNewerThan(@Nullable Run bound, int expected) throws IOException {
        List<Run> similar = new ArrayList<>(
                similar(newestFirst.stream().takeWhile(run -> run != bound).toList()));
        return similar.isEmpty() || merge(similar, Long.MAX_VALUE, expected);
    }

    /**
     * Merges adjacent runs. Between the steps it merges newer runs, which would else pile up during a large merge.
     *
     * @param runs replaced by the result of each step, since a deleted file takes space as long as somebody refers to it
     * @return false if it ended early, because it has written {@code bytesMax} or the state was replaced
     */
    private boolean merge(List<Run> runs, long bytesMax, int expected) throws IOException {
        Merge merge = new Merge(List.copyOf(runs), !isOldest(runs.get(runs.size() - 1)), cuts(runs), files.fileBytes());
        PartWriter writer = new PartWriter(rows -> files.write(whileOpen(rows), () -> false));
        try {
            for (long bytes = 0; bytes < bytesMax; ) {
                List<Run> next = merge.step(writer);
                synchronized (this) {
                    if (generation != expected) {
                        return false;
                    }
                    List<SortedRows> output = writer.takeWritten();
                    bytes += output.stream().mapToLong(SortedRows::bytes).sum();
                    try {
                        commit(
                                replaced(saved.current(), runs, next),
                                saved.kept().stream()
                                        .map(state -> replaced(state, runs, next))
                                        .toList());
                    } catch (IOException e) {
                        ofFailedCommits.addAll(output);
                        throw e;
                    }
                }
                runs.clear();
                runs.addAll(next);
                if (merge.isDone()) {
                    return true;
                }
                mergeNewerThan(runs.get(0), expected);
            }
            return false;
        } finally {
            discard(writer.takeWritten());
        }
    }

    private boolean isOldest(Run run) {
        List<Run> all = newestFirst;
        return all.indexOf(run) == all.size() - 1;
    }

    private synchronized void failed(RuntimeException cause, int expected) {
        if (!closing && generation == expected) {
            failure = cause;
        }
    }

    private static boolean fits(Iterator<Row> rows, long bytesMax) {
        long bytes = 0;
        while (bytes <= bytesMax && rows.hasNext()) {
            Row row = rows.next();
            bytes += row.key().length + row.value().length;
        }
        return bytes <= bytesMax;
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

    /** The state with other runs in place of adjacent ones, if it has all of these. */
    private static SavedState replaced(SavedState state, List<Run> old, List<Run> same) {
        int place = Collections.indexOfSubList(state.newestFirst(), old);
        if (place < 0) {
            return state;
        }
        List<Run> changed = new ArrayList<>(state.newestFirst());
        changed.removeAll(old);
        changed.addAll(place, same);
        return new SavedState(state.head(), state.note(), List.copyOf(changed));
    }

    /** The newest adjacent runs worth merging; empty if there are none. */
    static <R extends SortedRows> List<R> similar(List<R> newestFirst) {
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
            newestFirst = writeRun(rows, List.of(), files.fileBytes(), () -> true);
            // Without a header it is no state yet, but whoever commits meanwhile must not delete the run.
            saved = new RunFiles.Saved(new SavedState(StateHeader.EMPTY, new byte[0], newestFirst), saved.kept());
        });
    }

    /** See {@link NamespaceStore#writeAside}. */
    List<Run> writeAside(Iterator<Row> rows) {
        synchronized (this) {
            tasks++;
        }
        try {
            return writeRun(whileOpen(rows), List.of(), files.fileBytes(), () -> false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            end();
        }
    }

    void deleteAside(List<Run> unused) {
        unchecked(() -> discard(unused.stream()
                .flatMap(run -> run.parts().stream())
                .map(Run.Part::file)
                .toList()));
    }

    synchronized void install(SavedState state) {
        replaceAll(state, List.of(state));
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
        replaceAll(state, saved.kept());
    }

    /** Deletes the current state. Kept ones stay. */
    synchronized void clear() {
        replaceAll(SavedState.EMPTY, saved.kept());
    }

    /** What is being written belongs to the old state, and is dropped. */
    private void replaceAll(SavedState state, List<SavedState> kept) {
        generation++;
        written = NOTHING;
        failure = null;
        unchecked(() -> commit(state, kept));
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
