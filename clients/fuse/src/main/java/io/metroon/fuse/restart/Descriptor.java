package io.metroon.fuse.restart;

import io.metroon.client.Handle;
import io.metroon.files.OpenFile;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.FileHandles.Owner;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * An open file of the kernel, with its record. Thread-safe.
 *
 * <pre>
 * file = handle(8) node(8) flags(8) marks(8) lease(8) clusterHandle(8) kernelSize(8)
 * lockOwner = handle(8) owner(8) flock(8)
 * </pre>
 *
 * <p>Version 0.2.0 recorded nothing behind {@code lease}, and no owners.
 */
final class Descriptor {
    /** A crash would lose bytes that were written through it, or leave a write's outcome unknown. */
    static final long UNSTORED = 1;

    /** A program of this mount holds a lock of its file. */
    static final long LOCKED = 2;

    /** It has lost data or a lock, and all its calls fail. */
    static final long BROKEN = 4;

    /** A request that changes its file or its locks is on its way, and could take effect after a crash. */
    static final long CHANGING = 8;

    /** A program was told of success for some of the bytes that make it {@link #UNSTORED}. */
    static final long ANSWERED = 16;

    /** A write is in progress, whose program would get its error. */
    static final long WRITING = 32;

    /** It is broken because a lock that was taken through it has ended. */
    static final long LOCK_LOST = 64;

    private static final Handle NO_HANDLE = new Handle(0, 0);
    private static final int MARKS_WORD = 3;
    static final int LEASE_WORD = 4;
    private static final int CLUSTER_HANDLE_WORD = 5;
    private static final int KERNEL_SIZE_WORD = 6;

    final long handle;
    final long node;
    final int flags;

    /** The size that the kernel had when an earlier process last updated the record; 0 if that is not known. */
    final long inheritedSize;

    private final SharedState state;
    private int slot;
    private volatile long marks;
    private volatile long lease;
    private volatile long clusterHandle;
    private volatile long recordedSize;
    private boolean recordsOwners;
    private int writes;
    private int pageWrites;
    private int changes;

    /** Those who have asked for a lock through it, with the slots of their records. */
    private final Map<Owner, Integer> owners = new HashMap<>(0);

    private Descriptor(SharedState state, int slot, ByteBuffer record) {
        this.state = state;
        this.slot = slot;
        handle = record.getLong();
        node = record.getLong();
        flags = (int) record.getLong();
        marks = record.getLong();
        lease = record.getLong();
        recordsOwners = record.hasRemaining();
        clusterHandle = recordsOwners ? record.getLong() : 0;
        inheritedSize = record.hasRemaining() ? record.getLong() : 0;
    }

    static Descriptor add(SharedState state, long handle, long node, int flags) {
        ByteBuffer record = SharedState.record("", handle, node, flags, 0, 0, 0, 0);
        return new Descriptor(state, state.add(SharedState.Kind.FILE, record), record.flip());
    }

    /** Those of earlier processes, by handle. */
    static Map<Long, Descriptor> all(SharedState state) {
        Map<Long, Descriptor> all = new HashMap<>();
        state.index(SharedState.Kind.FILE)
                .forEach((handle, slot) -> all.put(handle, new Descriptor(state, slot, state.get(slot))));
        for (int slot : state.slots(SharedState.Kind.LOCK_OWNER)) {
            ByteBuffer record = state.get(slot);
            Descriptor one = all.get(record.getLong());
            if (one == null) {
                state.remove(slot);
            } else {
                one.owners.put(new Owner(record.getLong(), record.getLong() != 0), slot);
            }
        }
        return all;
    }

    boolean isWriter() {
        return (flags & FileHandles.O_ACCMODE) != 0;
    }

    boolean isReader() {
        return (flags & FileHandles.O_ACCMODE) != 1;
    }

    /** Whether it reads and writes a file that it has neither created nor emptied, as a database does. */
    boolean updatesInPlace() {
        return isReader() && (flags & (FileHandles.O_CREAT | FileHandles.O_TRUNC)) == 0;
    }

    boolean has(long mark) {
        return (marks & mark) != 0;
    }

    /** The kernel's size, as this process has last recorded it. */
    long recordedSize() {
        return recordedSize;
    }

    long lease() {
        return lease;
    }

    /** Its handle in the cluster; empty without one, or if the process that recorded it told none. */
    Optional<Handle> clusterHandle() {
        return lease == 0 || clusterHandle == 0 ? Optional.empty() : Optional.of(new Handle(lease, clusterHandle));
    }

    synchronized Set<Owner> owners() {
        return Set.copyOf(owners.keySet());
    }

    /** Whether a program may hold a lock through it. */
    synchronized boolean mayHoldLock() {
        return has(LOCKED) && (!recordsOwners || !owners.isEmpty());
    }

    synchronized boolean mayHoldLockOf(Owner owner) {
        return has(LOCKED) && owners.containsKey(owner);
    }

    /** Precedes the request for a lock. */
    synchronized void addOwner(Owner owner) {
        owners.computeIfAbsent(
                owner,
                first -> state.add(
                        SharedState.Kind.LOCK_OWNER,
                        SharedState.record("", handle, owner.id(), owner.flock() ? 1 : 0)));
    }

    synchronized void setOwners(Set<Owner> now) {
        if (!now.isEmpty() || !owners.isEmpty()) {
            now.forEach(this::addOwner);
            owners().stream()
                    .filter(owner -> !now.contains(owner))
                    .forEach(owner -> state.remove(Objects.requireNonNull(owners.remove(owner))));
        }
    }

    synchronized void beginChange() {
        changes++;
        mark(marks | CHANGING);
    }

    synchronized void endChange() {
        mark(--changes == 0 ? marks & ~CHANGING : marks);
    }

    /** For mapped pages, the program's stores have succeeded long ago. */
    synchronized void beginWrite(boolean pages) {
        writes++;
        pageWrites += pages ? 1 : 0;
        mark(marks | UNSTORED | (pages ? ANSWERED : WRITING));
    }

    synchronized void endWrite(boolean pages) {
        writes--;
        pageWrites -= pages ? 1 : 0;
        mark((writes == pageWrites ? marks & ~WRITING : marks) | ANSWERED);
    }

    /** Records how the file stands now. */
    synchronized void update(OpenFile file, WholeAppends appends, long kernelSize) {
        if (has(BROKEN) || slot == 0) {
            return;
        }
        if (!recordsOwners) {
            slot = state.replace(
                    slot, SharedState.Kind.FILE, SharedState.record("", handle, node, flags, marks, 0, 0, 0));
            recordsOwners = true;
            lease = 0;
            clusterHandle = 0;
        }
        recordHandle(file.handle().orElse(NO_HANDLE));
        state.set(slot, KERNEL_SIZE_WORD, kernelSize);
        recordedSize = kernelSize;
        boolean unstored = has(UNSTORED) && (writes > 0 || appends.hasUnstored(handle) || !file.isStored());
        mark((changes > 0 ? CHANGING : 0)
                | (unstored ? marks & (UNSTORED | ANSWERED | WRITING) : 0)
                | (file.isLocked() ? LOCKED : 0));
    }

    private void recordHandle(Handle held) {
        if (held.id() != clusterHandle || held.lease() != lease) {
            clusterHandle = held.id();
            lease = held.lease();
            if (recordsOwners) {
                state.set(slot, CLUSTER_HANDLE_WORD, clusterHandle);
            }
            state.set(slot, LEASE_WORD, lease);
        }
    }

    /** For one that is opened again by its path. A further crash must not take the end of its old handle for an eviction. */
    synchronized void dropHandle() {
        recordHandle(NO_HANDLE);
        setOwners(Set.of());
        mark(0);
    }

    /** Follows a write that a delegation has answered. The records of delegations tell whether a crash loses it. */
    synchronized void wroteLocally(WholeAppends appends) {
        if (writes == 0 && !appends.hasUnstored(handle)) {
            mark(marks & ~(UNSTORED | ANSWERED));
        }
    }

    /** It stays {@link #UNSTORED} and {@link #LOCKED}, so that a further restart hides neither that loss nor one of its lock. */
    synchronized void fail() {
        mark(BROKEN | (marks & (UNSTORED | LOCKED | LOCK_LOST)));
    }

    synchronized void loseLock() {
        mark(BROKEN | LOCK_LOST | (marks & UNSTORED));
    }

    private void mark(long now) {
        marks = now;
        state.set(slot, MARKS_WORD, now);
    }

    synchronized void remove() {
        state.remove(slot);
        setOwners(Set.of());
        slot = 0;
    }
}
