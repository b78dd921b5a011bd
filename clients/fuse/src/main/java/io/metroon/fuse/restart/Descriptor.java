package io.metroon.fuse.restart;

import io.metroon.files.OpenFile;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.plain.FileHandles;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An open file of the kernel, with its record. Thread-safe.
 *
 * <pre>
 * file = handle(8) node(8) flags(8) marks(8) lease(8)
 * </pre>
 */
final class Descriptor {
    /** A crash would lose bytes that were written through it, or leave a write's outcome unknown. */
    static final long UNSTORED = 1;

    /** A crash would lose a lock of its file. */
    static final long LOCKED = 2;

    /** It has lost data or a lock, and all its calls fail. */
    static final long BROKEN = 4;

    private static final int MARKS_WORD = 3;
    private static final int LEASE_WORD = 4;

    final long handle;
    final long node;
    final int flags;

    private final SharedState state;
    private int slot;
    private volatile long marks;
    private volatile long lease;
    private int writes;

    private Descriptor(SharedState state, int slot, ByteBuffer record) {
        this.state = state;
        this.slot = slot;
        handle = record.getLong();
        node = record.getLong();
        flags = (int) record.getLong();
        marks = record.getLong();
        lease = record.getLong();
    }

    static Descriptor add(SharedState state, long handle, long node, int flags) {
        ByteBuffer record = SharedState.record("", handle, node, flags, 0, 0);
        return new Descriptor(state, state.add(SharedState.Kind.FILE, record), record.flip());
    }

    static List<Descriptor> all(SharedState state) {
        return state.slots(SharedState.Kind.FILE).stream()
                .map(slot -> new Descriptor(state, slot, state.get(slot)))
                .toList();
    }

    boolean isWriter() {
        return (flags & FileHandles.O_ACCMODE) != 0;
    }

    boolean has(long mark) {
        return (marks & mark) != 0;
    }

    long lease() {
        return lease;
    }

    synchronized void beginWrite() {
        writes++;
        mark(marks | UNSTORED);
    }

    synchronized void endWrite() {
        writes--;
    }

    /** Records how the file stands now. */
    synchronized void update(OpenFile file, WholeAppends appends) {
        lease = file.lease();
        state.set(slot, LEASE_WORD, lease);
        boolean unstored = has(UNSTORED) && (writes > 0 || appends.hasUnstored(handle) || !file.isStored());
        mark((marks & BROKEN) | (unstored ? UNSTORED : 0) | (file.isLocked() ? LOCKED : 0));
    }

    /** It stays {@link #UNSTORED}, so that a second crash doesn't hide the loss. */
    synchronized void fail() {
        mark(BROKEN | (marks & UNSTORED));
    }

    private void mark(long now) {
        marks = now;
        state.set(slot, MARKS_WORD, now);
    }

    synchronized void remove() {
        state.remove(slot);
        slot = 0;
    }
}
