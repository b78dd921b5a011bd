package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Holders;
import io.metroon.namespace.tree.Inode;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts what would stay of the {@link PreimageSum} if all snapshots without a lock were deleted. No stored sum can tell that, since a locked snapshot
 * also shows preimages of newer ones. Each step reads the newest state, so the count is exact once that rests. One thread makes the steps.
 */
public final class LockedPreimages {
    private static final byte[] FIRST =
            SnapshotKey.Preimage.from(Table.DENTRY, new byte[0]).bytes();

    private volatile long bytes = -1;

    /** What the last pass began with. */
    private long revision;

    private Map<Long, NavigableSet<Long>> locks = Map.of();

    /** Where it goes on; null once it has ended. */
    private byte @Nullable [] next;

    private long sum;

    /** Negative until a pass with locked snapshots has ended. Thread-safe. */
    public long bytes() {
        return bytes;
    }

    /** Visits up to so many preimages, and none if nothing is locked or has changed. */
    public void step(NamespaceState state, long wallMillis, long logMillis, int preimagesMax) {
        Map<Long, NavigableSet<Long>> locked = new Snapshots(state.view()).locked(wallMillis, logMillis);
        if (next == null && state.revision() == revision && locked.equals(locks)) {
            return;
        }
        if (next == null || locked.isEmpty()) {
            revision = state.revision();
            locks = locked;
            sum = 0;
        }
        if (locked.isEmpty()) {
            next = null;
            bytes = -1;
            return;
        }
        Lookahead<Row> rows = state.view().scan(Table.PREIMAGE, next == null ? FIRST : next, FIRST.length);
        sum += rows.stream()
                .limit(preimagesMax)
                .mapToLong(row -> heldBytes(state.view(), row, locked))
                .sum();
        next = rows.hasNext() ? rows.next().key() : null;
        if (next == null) {
            bytes = sum;
        }
    }

    private static long heldBytes(View view, Row row, Map<Long, NavigableSet<Long>> locked) {
        SnapshotKey.Preimage key = SnapshotKey.Preimage.of(row);
        byte[] directory = view.get(new SnapshotKey.Directory(key.snapshot(), ByteWriter.int64At(key.key(), 0)));
        Holders heirs = PreimageDirectory.decode(Objects.requireNonNull(directory))
                .holders()
                .map((holder, newest) -> Objects.requireNonNullElse(
                        locked.getOrDefault(holder, Collections.emptyNavigableSet())
                                .floor(newest),
                        0L));
        Inode held = heirs.newest() == key.snapshot() || PreimageReclaimer.isInherited(view, key, row.value(), heirs)
                ? PreimageReclaimer.inode(view, key, row.value())
                : null;
        return held == null ? 0 : held.storedBytes();
    }
}
