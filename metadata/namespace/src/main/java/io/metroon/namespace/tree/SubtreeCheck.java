package io.metroon.namespace.tree;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.run.Row;
import java.util.Iterator;

/**
 * Checks that the caller could delete everything below a directory one by one, as {@code rm -r} does. A recursive delete
 * takes constant time, but this check reads every name below. It runs between log entries, where all others wait, so it
 * is limited. Superusers need no check.
 */
public final class SubtreeCheck {
    /** About 30 ms. */
    static final int ENTRIES_MAX = 10_000;

    private final TreeView tree;
    private final Permissions permissions;
    private final FilePath top;
    private int visited;

    private SubtreeCheck(TreeView tree, FilePath top) {
        this.tree = tree;
        this.permissions = tree.permissions();
        this.top = top;
    }

    /** Refuses with the path that may not be deleted, or with E2BIG if there are too many entries to check. */
    public static void requireDeletable(TreeView tree, FilePath path, Inode directory) {
        SubtreeCheck check = new SubtreeCheck(tree.withOverlay(), path);
        if (!check.permissions.isSuperuser()) {
            check.requireClearable(path, directory);
        }
    }

    private void requireClearable(FilePath path, Inode directory) {
        Iterator<Row> children = tree.children(directory.number(), new byte[0]);
        if (children.hasNext()) {
            permissions.requireListable(path, directory);
        }
        while (children.hasNext()) {
            requireBound();
            Row child = children.next();
            Inode inode = tree.inode(Dentry.decode(child.value()));
            if (inode.isDirectory()) {
                Name name = Name.of(Dentry.name(child.key()));
                requireClearable(path.hasRoomFor(name) ? path.child(name) : path, inode);
            }
            permissions.requireRemovable(path, directory, inode);
        }
    }

    private void requireBound() {
        if (++visited > ENTRIES_MAX) {
            throw Checks.refused(
                    ErrorCode.E2BIG,
                    top,
                    "has more than " + ENTRIES_MAX + " entries, whose permissions are checked: delete a part of it"
                            + " first, or all of it as a superuser");
        }
    }
}
