package io.metroon.namespace.version;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Tree;

/**
 * Removes the old versions that are too old or too many, and all of a top that is off. Apply thread only, apart from the static method.
 *
 * <p>It sweeps through all versions of a top, a step for each log entry, and notes when the first of those that stay will be due. So writes maintain no
 * index by age, and new limits and ended locks need no special case. The pause between two sweeps grows with the number of versions.
 */
public record VersionExpiry(Tree tree, VersionStore store) {
    private static final long PAUSE_MILLIS = 1_000;
    private static final long PAUSE_MILLIS_PER_VERSION = 10;
    /** Removing a version takes about as long as reading so many. */
    private static final int READS_PER_REMOVAL = 10;

    /** The first top whose sweep is due at a time of the log clock; 0 if there is none. */
    public static long firstDue(View view, long clockMillis) {
        Row first = view.scan(new VersionKey.Due(0, 0), 1).peek();
        return first != null && first.keyNumber(1) <= clockMillis ? first.lastKeyNumber() : 0;
    }

    /** Removes about so many versions. */
    public void run(int entriesMax) {
        long top = store.isUnused() ? 0 : firstDue(tree.rows(), tree.clockMillis());
        if (top != 0 && store.isTop(top)) {
            sweep(top, entriesMax);
        } else if (top != 0) {
            clear(top, entriesMax);
        }
    }

    private void sweep(long top, int entriesMax) {
        Sweep sweep = Sweep.of(tree.rows(), top);
        String from = sweep.from();
        long next = from.isEmpty() ? Sweep.NEVER : sweep.nextMillis();
        long newer = sweep.newer();
        long visited = sweep.visited();
        Lookahead<OldVersion> all = new Versions(tree).scan(top, "", from);
        for (int left = READS_PER_REMOVAL * entriesMax;
                left > 0 && all.hasNext() && !tree.rows().isSpent();
                left--) {
            OldVersion version = store.recount(all.next());
            boolean newest = !from.startsWith(version.key() + '\0');
            newer = newest ? 0 : newer;
            from = version.successor();
            // The newest marker tells S3 that the key is deleted, so it goes last.
            if (isExpired(version, newer) && !(newest && version.isMarker())) {
                store.expire(version);
                left -= READS_PER_REMOVAL;
            } else {
                long due = store.visitMillis(version);
                next = due > tree.clockMillis() ? Math.min(next, due) : next;
                newer += version.isMarker() ? 0 : 1;
                visited++;
            }
            OldVersion following = all.peek();
            if (newer == 0 && (following == null || !following.key().equals(version.key()))) {
                removeLoneMarker(top, version.key());
            }
        }
        long now = tree.clockMillis();
        (all.hasNext()
                        ? new Sweep(now, from.isEmpty() ? 0 : next, from, newer, visited)
                        : Sweep.waiting(next, now + PAUSE_MILLIS + PAUSE_MILLIS_PER_VERSION * visited))
                .save(tree.rows(), top);
    }

    private boolean isExpired(OldVersion version, long newer) {
        long keepCount = store.settings(version.top()).keepCount();
        return !version.storage().locked()
                && (store.dueMillis(version) <= tree.clockMillis() || (keepCount > 0 && newer >= keepCount));
    }

    private void removeLoneMarker(long top, String key) {
        OldVersion marker = store.settings(top).isLimited() ? store.loneMarker(top, key) : null;
        if (marker != null && isExpired(marker, Long.MAX_VALUE)) {
            store.remove(FilePath.ROOT, marker, false);
        }
    }

    private void clear(long top, int entriesMax) {
        Rows rows = tree.rows();
        Lookahead<OldVersion> versions = new Versions(tree).scan(top, "", "");
        Lookahead<Row> heads = rows.scan(new VersionKey.Current(top, 0, new byte[0]), VersionKey.PREFIX_BYTES);
        for (int left = entriesMax; left > 0 && !rows.isSpent(); left--) {
            if (versions.hasNext()) {
                store.remove(FilePath.ROOT, versions.next(), false);
            } else if (heads.hasNext()) {
                rows.remove(Table.VERSION, heads.next().key());
            } else {
                store.forget(top);
                return;
            }
        }
        Sweep.waiting(tree.clockMillis(), 0).save(rows, top);
    }
}
