package io.metroon.fuse.restart;

import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.SharedState.Kind;
import io.metroon.fuse.plain.FileHandles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stops the programs that would go on without what a crash has lost, since no call of theirs meets a broken descriptor. Thread-safe.
 *
 * <ul>
 *   <li>A later change could make work look finished that has lost writes. So the mount is read-only until a write or an fsync has reported the
 *       loss, or the file is emptied or removed. A failed close doesn't count: at a program's exit nobody looks at it. A file without a name is
 *       no part of what others find, and stops nobody.
 *   <li>A database writes in place, leaves the fsync to another process, and meanwhile reads the file through new opens. So such a file gives
 *       EIO until an fsync has reported the loss. A writer that holds a lock needs no such help: it syncs before it unlocks. The rest of the
 *       mount works again when the descriptor is released, since the database needs it to recover.
 *   <li>The holder of a lock may never use its descriptor again. So the mount is read-only until a descriptor that has lost a lock is closed.
 * </ul>
 *
 * <p>It also keeps the {@linkplain io.metroon.fuse.plain.UntoldLosses untold losses} of earlier processes, which stop no program.
 *
 * <pre>
 * damage = node(8) marks(8)
 * </pre>
 */
final class Damage {
    private static final long IN_PLACE = 1;
    private static final long UNTOLD = 2;
    private static final long HANDED_OVER = 4;
    /** Only beside {@link #IN_PLACE}: the file has lost a name, so new programs are unlikely to meet it. */
    private static final long NAMELESS = 8;

    private final SharedState state;
    private final Map<Long, Integer> slots = new HashMap<>();
    private final Map<Long, Long> marks = new ConcurrentHashMap<>();
    private final Set<Descriptor> withoutLock = ConcurrentHashMap.newKeySet();

    Damage(SharedState state, Collection<Descriptor> open) {
        this.state = state;
        slots.putAll(state.index(Kind.DAMAGE));
        slots.forEach((node, slot) -> marks.put(node, state.get(slot).getLong(Long.BYTES)));
        open.stream().filter(one -> one.has(Descriptor.LOCK_LOST)).forEach(withoutLock::add);
    }

    /** Takes a descriptor as the crash has left it. An append is stored before its call returns, and a write in progress gets EIO. */
    void lostData(Descriptor one, boolean hasName) {
        if (!one.has(Descriptor.ANSWERED) || (one.flags & FileHandles.O_APPEND) != 0) {
            return;
        }
        if (!hasName || (one.isReader() && !one.has(Descriptor.LOCKED))) {
            change(one.node, hasName ? IN_PLACE : IN_PLACE | NAMELESS, 0);
        }
        if (hasName && !one.has(Descriptor.WRITING)) {
            change(one.node, UNTOLD, 0);
        }
    }

    /** For a file that has lost writes in this process, and has no broken writer left to report that. */
    void handOver(long node) {
        change(node, HANDED_OVER, 0);
    }

    /** Breaks the descriptor. */
    void lostLock(Descriptor one) {
        one.loseLock();
        withoutLock.add(one);
    }

    /** A write through a broken descriptor has failed. */
    void told(Descriptor one) {
        change(one.node, 0, UNTOLD);
    }

    void released(Descriptor broken) {
        if (broken.has(Descriptor.UNSTORED) && broken.updatesInPlace()) {
            told(broken);
        }
        withoutLock.remove(broken);
    }

    /** An fsync of the file has failed, or the file is empty now. */
    void forget(long node) {
        if (marks.containsKey(node)) {
            change(node, 0, IN_PLACE | NAMELESS | UNTOLD | HANDED_OVER);
        }
    }

    /** The file has lost its name. Descriptors and other names may still lead to it. */
    void removed(long node) {
        if (marks.containsKey(node)) {
            change(node, has(node, IN_PLACE) ? NAMELESS : 0, UNTOLD | HANDED_OVER);
        }
    }

    /** The nodes that have lost writes of which no program was told. */
    List<Long> untold() {
        return marks.keySet().stream()
                .filter(node -> has(node, UNTOLD | HANDED_OVER))
                .toList();
    }

    /** For an fsync of the mounted directory: EIO if there are {@link #untold} losses, which ends them. */
    void reportAll() {
        List<Long> untold = untold();
        if (!untold.isEmpty()) {
            untold.forEach(node -> change(node, 0, UNTOLD | HANDED_OVER));
            throw Errno.EIO.exception();
        }
    }

    void requireIntact(long node) {
        if (has(node, IN_PLACE)) {
            throw Errno.EIO.exception();
        }
    }

    /** Whether a loss keeps the mount read-only or a file unreadable, and none of these descriptors is left through which a program could learn of it. */
    boolean hasAbandonedLoss(Collection<Descriptor> open) {
        return marks.keySet().stream()
                .anyMatch(node -> (has(node, UNTOLD) || (has(node, IN_PLACE) && !has(node, NAMELESS)))
                        && open.stream()
                                .noneMatch(one -> one.node == node && one.isWriter() && one.has(Descriptor.BROKEN)));
    }

    /** Precedes a change. */
    void requireWritable() {
        if (!withoutLock.isEmpty()
                || (!marks.isEmpty() && marks.values().stream().anyMatch(all -> (all & UNTOLD) != 0))) {
            throw Errno.EROFS.exception();
        }
    }

    /** Precedes a change that empties or removes a file. */
    void requireDiscardable(long node) {
        if (!withoutLock.isEmpty() || !has(node, UNTOLD)) {
            requireWritable();
        }
    }

    /** Lines for the log. */
    List<String> describe() {
        List<String> lines = new ArrayList<>();
        marks.keySet()
                .forEach(node -> lines.add(inode(node) + " may have lost data"
                        + (has(node, UNTOLD)
                                ? ": the mount is read-only until a write or an fsync has reported that"
                                : ", which no fsync has reported")));
        withoutLock.forEach(
                one -> lines.add(inode(one.node) + " has lost a lock: the mount is read-only until it is closed"));
        return lines;
    }

    private static String inode(long node) {
        return "inode " + NodeTable.inodeOf(node).orElse(0);
    }

    private boolean has(long node, long mark) {
        return !marks.isEmpty() && (marks.getOrDefault(node, 0L) & mark) != 0;
    }

    private synchronized void change(long node, long added, long taken) {
        long now = (marks.getOrDefault(node, 0L) | added) & ~taken;
        if (now == 0) {
            state.remove(slots.getOrDefault(node, 0));
            slots.remove(node);
            marks.remove(node);
        } else {
            int slot = slots.computeIfAbsent(node, first -> state.add(Kind.DAMAGE, SharedState.record("", node, now)));
            state.set(slot, 1, now);
            marks.put(node, now);
        }
    }
}
