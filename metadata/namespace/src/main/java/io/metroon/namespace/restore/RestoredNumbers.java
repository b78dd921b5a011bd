package io.metroon.namespace.restore;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import java.util.List;

/**
 * The inode numbers that users see for the entries that a large restore copies. They are known from its command on, before any row is
 * written, and stay: the written inode keeps its own as {@code Inode.alias}.
 *
 * <p>Each restore sets a range aside, above all ordinary numbers. The place of an entry in it is the internal number of its source. These
 * are dense also for restored inodes, so a restore of a restore needs no larger range. A source that was itself unwritten when the restore
 * began had no internal number, and is placed by its alias, behind the others.
 *
 * @param first of the range; 0 if the restore has none, so that its numbers change when the rows are written
 * @param ordinary the next internal number when it began
 * @param stacked the first alias of the unwritten restores that its snapshot shows
 * @param end of the range, exclusive
 */
record RestoredNumbers(long first, long ordinary, long stacked, long end) {
    /** Of a restore that began without {@link Feature#STABLE_NUMBERS}, or while such a one was unwritten. */
    static final RestoredNumbers NONE = new RestoredNumbers(0, 0, 0, 0);

    /** Above all ordinary numbers. */
    private static final long LOWEST = 1L << 44;

    /** The first integer that JavaScript can't tell from the next. */
    private static final long END = 1L << 53;

    /** Eight stacked restores need 128 times the ordinary numbers. A stack that never empties would double the range for ever. */
    private static final int TIMES_MAX = 256;

    /** Sets a range aside for a restore of a snapshot. */
    static RestoredNumbers allocate(Rows rows, FilePath path, long snapshot) {
        Restores restores = Restores.of(rows);
        if (!rows.has(Feature.STABLE_NUMBERS)
                || restores.unwritten().stream().anyMatch(one -> one.numbers().equals(NONE))) {
            return NONE;
        }
        List<PendingRestore> shown = restores.upTo(snapshot);
        // Revisions jump when a cluster goes back to a backup. So do these numbers, past those of the history that was
        // given up.
        long used = rows.number(new RestoreKey.Numbers());
        long first = LOWEST + Math.max(used, rows.revision());
        long ordinary = rows.counters().nextInode();
        long stacked = shown.isEmpty() ? first : shown.get(0).numbers().first;
        long size =
                ordinary + (shown.isEmpty() ? 0 : shown.get(shown.size() - 1).numbers().end - stacked);
        if (size > TIMES_MAX * ordinary) {
            throw Checks.refused(
                    ErrorCode.EBUSY, path, "earlier large restores are still being written: try again later");
        }
        if (size > END - first) {
            throw Checks.refused(
                    ErrorCode.ENOSPC, path, "the inode numbers for large restores are used up: restore it in parts");
        }
        rows.add(new RestoreKey.Numbers(), first + size - LOWEST - used);
        return new RestoredNumbers(first, ordinary, stacked, first + size);
    }

    /** The alias of the copy of an inode, which has this internal number and this alias; 0 for none. */
    long ofCopy(long number, long alias) {
        if (first == 0) {
            return 0;
        }
        return first + (alias >= stacked ? ordinary + alias - stacked : number);
    }

    static RestoredNumbers read(ByteReader in) {
        return new RestoredNumbers(in.int64(), in.int64(), in.int64(), in.int64());
    }

    void write(ByteWriter bytes) {
        bytes.int64(first).int64(ordinary).int64(stacked).int64(end);
    }
}
