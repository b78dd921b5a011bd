package io.metroon.namespace.restore;

import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeView;
import java.util.HashMap;
import java.util.Map;

/**
 * The directories to which a rollback leaves their inodes: those that are open as themselves, and those with the same path below these as
 * in the snapshot. It remembers its answers, so a path costs a few lookups for each name. For one query or command.
 */
final class SurvivingDirectories {
    private final RestoreMarks marks;
    private final TreeView now;
    private final TreeView then;
    private final Map<Long, Boolean> known = new HashMap<>();

    /**
     * Those of one restore.
     *
     * @param now the tree without it
     * @param then its snapshot
     */
    SurvivingDirectories(RestoreMarks marks, TreeView now, TreeView then) {
        this.marks = marks;
        this.now = now;
        this.then = then;
    }

    boolean contains(long directory) {
        if (!marks.restore().isRollback()) {
            return directory == marks.restore().target();
        }
        Boolean kept = known.get(directory);
        if (kept == null) {
            long source = marks.sourceOf(directory);
            kept = source == 0 ? isInPlace(directory) : source == directory;
            known.put(directory, kept);
        }
        return kept;
    }

    private boolean isInPlace(long directory) {
        Inode inode = directory == TreeView.ROOT ? null : now.find(directory);
        if (inode == null || !inode.isDirectory() || !contains(inode.parent())) {
            return false;
        }
        byte[] name = now.nameOf(inode);
        Dentry before = name == null || marks.has(inode.parent(), name) ? null : then.lookup(inode.parent(), name);
        return before != null && before.inode() == directory;
    }
}
