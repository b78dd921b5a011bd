package io.metroon.namespace.watch;

import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.tree.Inode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A change that a log entry has made. Immutable.
 *
 * @param kind what happened
 * @param from where the entry was; absent if it is new
 * @param to where it is; absent if it is gone
 * @param inode its attributes after the change, or the last ones
 * @param hidesRights whether it may have changed who can list a directory, in a way that mode, owner and group don't show
 * @param formerRights present if it has changed the mode, owner, group or access control list of a directory
 */
record ChangeEvent(
        Change.Kind kind,
        @Nullable Spot from,
        @Nullable Spot to,
        Inode inode,
        boolean hidesRights,
        @Nullable FormerRights formerRights) {
    private static final int HEAP_BYTES = 100;
    private static final int MESSAGE_BYTES = 400;

    /**
     * The place of an entry.
     *
     * @param directory that it is in; absent for the root
     * @param name its name there; empty for the root
     */
    record Spot(@Nullable DirectoryPath directory, byte[] name) {
        static final Spot ROOT = new Spot(null, new byte[0]);

        /** The number of names in its path. */
        int depth() {
            return directory == null ? 0 : directory.depth() + 1;
        }

        private int pathBytes() {
            return directory == null ? 0 : directory.pathBytes() + name.length + 1;
        }

        /** Its path; null if that exceeds the limits, as it can without {@code Feature.PATH_BOUNDS}. */
        @Nullable FilePath path() {
            Name[] names = new Name[depth()];
            if (directory != null) {
                names[directory.depth()] = Name.of(name);
                for (DirectoryPath at = directory; at.name() != null && at.above() != null; at = at.above()) {
                    names[at.depth() - 1] = at.name();
                }
            }
            try {
                return new FilePath(Arrays.asList(names));
            } catch (RefusedException tooLong) {
                return null;
            }
        }
    }

    /** Whether it takes away or brings whatever is below the entry. */
    boolean concernsEntriesBelow() {
        return inode.type() == EntryType.DIRECTORY && (kind == Change.Kind.DELETED || kind == Change.Kind.MOVED);
    }

    /** Heap that it takes, without its directories. */
    int heapBytes() {
        int names = (from == null ? 0 : from.name.length) + (to == null ? 0 : to.name.length);
        return HEAP_BYTES + names + inode.heapBytes() + (formerRights == null ? 0 : formerRights.heapBytes());
    }

    /** The length of a message about it, approximately. */
    int messageBytes() {
        return MESSAGE_BYTES
                + (from == null ? 0 : from.pathBytes())
                + 2 * (to == null ? 0 : to.pathBytes())
                + targetBytes();
    }

    private int targetBytes() {
        byte[] target = inode.target();
        return target == null ? 0 : target.length;
    }
}
