package io.metroon.namespace.store;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ordered tables of a {@link io.metroon.namespace.machine.Namespace}. Changes go into a tree in memory. When that gets
 * too large, a background thread writes it into a run: sorted files that never change. A crash loses only what is not
 * in a run yet, and the log has that.
 *
 * <p>A state can be {@linkplain #keep kept} on the disk while the store changes. That costs little, since states share
 * their runs.
 *
 * <p>One thread, the apply thread, calls all methods, but for those that say "on any thread".
 * Others read the {@link NamespaceState}s that {@link #publish} returns. Arguments and results are not copied, so don't change an array after passing it. Any method may throw an
 * unchecked exception if the disk fails. The store must then be restored or loaded.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class NamespaceStore implements View, AutoCloseable {
    private static final byte[] REMOVED = {};

    /** Removed rows that are passed after one log entry, for the readers: about a quarter of a millisecond. */
    private static final int PASSED_ROWS_MAX = 2_000;

    /**
     * The tree is written after this many changes even if it is small, since after a crash they are applied again: those
     * of some 12,000 creates.
     */
    private static final int CHANGES_MAX = 25_000;
    /**
     * So many changes of a row that is in the tree already count as one. Each entry rewrites the sums of all directories above it, which
     * reads no run. At full weight these would make a small run every few hundred entries, and merges would copy it again and again.
     */
    private static final int REWRITES_A_CHANGE = 8;

    /** Trees that are being written. */
    private static final int LEAVING_MAX = 2;

    private final Runs runs;
    private final long memoryBytes;
    private final int changesMax;
    private final SavedState reopened;
    private Supplier<byte[]> notes = SavedState.EMPTY::note;
    private RowTree recent = new RowTree();
    private EmptyRanges empty = EmptyRanges.NONE;
    private RecentChanges recentChanges = new RecentChanges();
    private final RowCache cache = new RowCache();
    private final RunCache runCache = new RunCache();

    /** Where a reader has had to pass many removed rows, as at the head of a queue. What it has learnt holds only for its own state. */
    private final AtomicReference<byte @Nullable []> slowScan = new AtomicReference<>();

    /** Since the last published state, oldest first. */
    private final List<Undo> undos = new ArrayList<>();

    private int savedUndos;

    private EmptyRanges savedEmpty = empty;
    private List<Run> files;
    private Layers below;

    /** Newest first. */
    private final Deque<Leaving> leaving = new ArrayDeque<>();

    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    private boolean overfull;
    private int changes;
    private int rewrites;
    private StateHeader head = StateHeader.EMPTY;
    private boolean loaded;
    private @Nullable Layers published;

    /** What the tree in memory had at a place before a change. */
    private record Undo(byte[] place, byte @Nullable [] value) {}

    /** Rows that no longer change, and whether they are in a run. */
    private record Leaving(RowTree.Version rows, CompletableFuture<Void> written) {}

    /**
     * Opens a store.
     *
     * @param background two threads for writing and merging runs
     * @param memoryBytes the size of the tree in memory at which it is written into a run. A store takes up to three
     *     times as much
     */
    public NamespaceStore(RunFiles runFiles, Executor background, long memoryBytes) {
        this.memoryBytes = memoryBytes;
        // Without a bound of memory the store writes only what it is asked to keep.
        changesMax = memoryBytes == Long.MAX_VALUE ? Integer.MAX_VALUE : CHANGES_MAX;
        SavedState found = runFiles.saved().current();
        // Without its runs, whose space could else never be freed.
        reopened = new SavedState(found.head(), found.note(), List.of());
        runs = new Runs(runFiles, background);
        files = runs.newestFirst();
        below = runCache.over(files);
    }

    /** A store on the heap that writes no files, for tests, simulation and benchmarks. */
    public static NamespaceStore inMemory() {
        return new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE);
    }

    /** The header of the state that the store was opened with; empty for an empty store. */
    public Optional<StateHeader> reopened() {
        return Optional.of(reopened.head()).filter(known -> !known.equals(StateHeader.EMPTY));
    }

    /** The note of the state that the store was opened with; empty if it has none. */
    public byte[] note() {
        return reopened.note();
    }

    /**
     * Sets the source of notes. From now on each state is saved with a note, which is taken when the state is complete.
     */
    public void noteWith(Supplier<byte[]> source) {
        notes = source;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] place = table.place(key);
        byte[] value = cache.get(place);
        if (value == null) {
            value = recent.get(place);
            value = value == null ? Objects.requireNonNullElse(below.get(place), REMOVED) : value;
            cache.put(place, value);
        }
        return live(value);
    }

    private static byte @Nullable [] live(byte @Nullable [] value) {
        return value == null || value.length == 0 ? null : value;
    }

    /** The rows as they are now; later changes don't affect the scan. */
    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return scan(table, from, 0);
    }

    @Override
    public Lookahead<Row> scan(Table table, byte[] from, int prefixBytes) {
        Layers now = below.under(recent.version(), empty);
        Lookahead<Row> rows = now.scan(table, from, prefixBytes);
        empty = now.empty();
        return rows;
    }

    /** Sets a value, of at least one byte. Returns the previous one, or null. */
    public byte @Nullable [] put(Table table, byte[] key, byte[] value) {
        byte[] place = table.place(key);
        byte[] cached = cache.get(place);
        // A batch writes the same row of a directory for each of its names.
        if (Arrays.equals(cached, value)) {
            return cached;
        }
        changed(table, key);
        empty = empty.without(place);
        cache.put(place, value);
        byte[] before = write(place, value);
        return live(before != null ? before : cached != null ? cached : below.get(place));
    }

    /** Removes a row. Returns its value, or null if there was none. */
    public byte @Nullable [] remove(Table table, byte[] key) {
        byte[] place = table.place(key);
        changed(table, key);
        // The command has mostly just read the row.
        byte[] cached = cache.get(place);
        byte[] hidden = cached != null && recent.get(place) == null ? live(cached) : below.get(place);
        byte[] before = write(place, hidden == null ? null : REMOVED);
        cache.put(place, REMOVED);
        return before == null ? hidden : live(before);
    }

    /** Removes a row that is known to exist. If it is in a run, it is not read. */
    void drop(Table table, byte[] key) {
        byte[] place = table.place(key);
        changed(table, key);
        write(place, recent.get(place) != null && below.get(place) == null ? null : REMOVED);
        cache.put(place, REMOVED);
    }

    private byte @Nullable [] write(byte[] place, byte @Nullable [] value) {
        byte[] before = set(place, value);
        undos.add(new Undo(place, before));
        if (before == null || ++rewrites % REWRITES_A_CHANGE == 0) {
            changes++;
        }
        return before;
    }

    private byte @Nullable [] set(byte[] place, byte @Nullable [] value) {
        return value == null ? recent.remove(place) : recent.put(place, value);
    }

    private void changed(Table table, byte[] key) {
        recentChanges.note(table, key, head.revision() + 1); // that of the entry under way, or a lower one
    }

    /** Starts a unit that {@link #rollback} undoes. */
    public void savepoint() {
        savedUndos = undos.size();
        savedEmpty = empty;
    }

    /** Undoes every change since the last {@link #savepoint}. */
    public void rollback() {
        while (undos.size() > savedUndos) {
            Undo undo = undos.remove(undos.size() - 1);
            set(undo.place(), undo.value());
            cache.remove(undo.place());
        }
        empty = savedEmpty;
    }

    /** Undoes every change since the last {@link #publish}. */
    public void discard() {
        savedUndos = 0;
        savedEmpty = EmptyRanges.NONE;
        rollback();
    }

    /**
     * Waits while the rows in memory can't be written because the disk is full or slow. Called before each command, so
     * memory is bounded.
     */
    public void awaitRoom() {
        // One large entry can make a tree several times as large as usual.
        long bytes = leaving.isEmpty()
                ? 0
                : Math.max(recent.bytes(), leaving.getFirst().rows().bytes() / 2);
        if (bytes > memoryBytes) {
            CompletableFuture.anyOf(leaving.getFirst().written(), stopping).join();
            overfull |= !leaving.getFirst().written().isDone();
        }
    }

    /** Ends each wait of {@link #awaitRoom}, also those to come; on any thread. */
    public void stopWaiting() {
        stopping.complete(null);
    }

    /** Whether {@link #awaitRoom} has ever returned without room. Nothing bounds the memory of further commands then. */
    public boolean isOverfull() {
        return overfull;
    }

    /** Why a file for the rows in memory has failed and is being tried again; empty if none has. On any thread. */
    public String shortage() {
        return runs.shortage();
    }

    /** Ends a log entry: its changes become visible with the returned state. */
    public NamespaceState publish(StateHeader at) {
        head = at;
        undos.clear();
        passRemovedRows();
        savepoint();
        if (loaded) {
            runs.commit(at, notes.get());
            loaded = false;
        }
        boolean moved = dropWritten();
        if (leaving.isEmpty() && (recent.bytes() > memoryBytes || changes > changesMax)) {
            CompletableFuture<?> unused = leave(false);
            moved = true;
        }
        if (moved || files != runs.newestFirst()) {
            stack();
        }
        Layers rows = below.under(recent.version(), empty, slowScan::set);
        published = rows;
        return new NamespaceState(at, rows, recentChanges);
    }

    private void passRemovedRows() {
        byte[] start = slowScan.get();
        if (start != null) {
            Layers now = below.under(recent.version(), empty);
            if (!now.passRemoved(start, PASSED_ROWS_MAX)) {
                slowScan.compareAndSet(start, null);
            }
            empty = now.empty();
        }
    }

    private boolean dropWritten() {
        int before = leaving.size();
        while (!leaving.isEmpty() && leaving.getLast().written().isDone()) {
            leaving.removeLast().written().join();
        }
        return leaving.size() < before;
    }

    private CompletableFuture<Void> leave(boolean keep) {
        RowTree.Version rows = recent.version();
        CompletableFuture<Void> written = runs.add(rows, head, notes.get(), keep);
        leaving.addFirst(new Leaving(rows, written));
        recent = new RowTree();
        changes = 0;
        return written;
    }

    private void stack() {
        files = runs.newestFirst();
        below = runCache.over(files);
        leaving.descendingIterator().forEachRemaining(older -> below = below.under(older.rows(), EmptyRanges.NONE));
    }

    // ---- kept states ----

    /**
     * Keeps the last published state on the disk until {@link #retain}. Only the rows in memory are written.
     *
     * @return completes when the state is durable; fails if the disk is too slow for another one, or if the state was
     *     replaced meanwhile
     */
    public CompletableFuture<Void> keep() {
        dropWritten();
        CompletableFuture<Void> kept = leaving.size() < LEAVING_MAX
                ? leave(true)
                : CompletableFuture.failedFuture(new IllegalStateException("earlier states are still being written"));
        stack();
        if (published != null) {
            // Without further entries it would hold merged runs, and their space on the disk, for ever.
            published.moveTo(below.under(recent.version(), empty));
        }
        return kept;
    }

    /** The kept states, newest first; on any thread. */
    public List<SavedState> kept() {
        return runs.kept();
    }

    /** Forgets the kept states at other revisions; on any thread. */
    public void retain(LongPredicate revisions) {
        runs.retain(revisions);
    }

    /**
     * Merges all runs into one, which frees the space of removed rows; on any thread. Does nothing if that would free little.
     *
     * @param roomBytes that the new files may take
     * @return false if it should be tried again, because another merge is under way, the room is used up or the disk failed
     */
    public boolean compact(long roomBytes) {
        return runs.compact(roomBytes);
    }

    /** The newest state on the disk; on any thread. */
    public SavedState saved() {
        return runs.current();
    }

    /** Returns to a kept state. */
    public StateHeader restore(SavedState state) {
        forget();
        runs.restore(state);
        stack();
        return state.head();
    }

    /**
     * Fills an empty store, several times faster than {@link #put}.
     *
     * @param rows of all tables in the order of a snapshot, with their places as keys. An exception from it passes
     *     through and leaves the store undefined: call {@link #clear}
     */
    public void load(Iterator<Row> rows) {
        if (!below.under(recent.version(), empty).isEmpty()) {
            throw new IllegalStateException("the store is not empty");
        }
        runs.load(rows);
        cache.clear();
        loaded = true;
        stack();
    }

    /** Writes rows as for {@link #load} into runs that belong to no state yet; on any thread. Fails if the disk is full. */
    public List<Run> writeAside(Iterator<Row> rows) {
        return runs.writeAside(rows);
    }

    /** Deletes such runs; on any thread. */
    public void deleteAside(List<Run> unused) {
        runs.deleteAside(unused);
    }

    /** Replaces all states by one of such runs, durably. It is also the only kept one. */
    public StateHeader install(SavedState state) {
        forget();
        runs.install(state);
        stack();
        return state.head();
    }

    /** Removes every row. Kept states stay. */
    public void clear() {
        forget();
        runs.clear();
        stack();
    }

    private void forget() {
        recent = new RowTree();
        recentChanges = new RecentChanges();
        undos.clear();
        savedUndos = 0;
        cache.clear();
        empty = EmptyRanges.NONE;
        savedEmpty = empty;
        leaving.clear();
        changes = 0;
        head = StateHeader.EMPTY;
        loaded = false;
        published = null;
    }

    /**
     * Makes the last published state durable, unless the disk is full, and closes the store. What isn't durable is in
     * the log.
     */
    public void seal() {
        runs.prepareToClose();
        try {
            if (recent.bytes() > 0 || !leaving.isEmpty()) {
                leave(false).join();
            } else {
                runs.commit(head, notes.get());
            }
        } catch (CompletionException e) {
            // The files have said so.
        } finally {
            close();
        }
    }

    /**
     * Deletes the current state and closes the store, because the state may be wrong. It is rebuilt when next opened.
     * Kept states stay.
     */
    public void abandon() {
        runs.clear();
        close();
    }

    /** Closes the store. When next opened, it has the last state that was written into runs. */
    @Override
    public void close() {
        runs.close();
    }
}
