package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;

/** Removes entries. A directory with entries goes to the trash, in constant time. */
final class DeleteHandler {
    private final Tree tree;
    private final TrashHandler trash;
    private final LockRules lockRules;
    private final Limits limits;

    DeleteHandler(Tree tree, TrashHandler trash, LockRules lockRules, Limits limits) {
        this.tree = tree;
        this.trash = trash;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    Reply handle(Command.Delete delete) {
        LookupResult place = PathWalk.resolve(tree, delete.path(), false, limits.linksFollowedMax());
        byte[] name = Checks.requireName(place);
        Inode inode = tree.inode(Checks.requireDentry(place));
        tree.permissions().requireRemovable(place, inode);
        if (delete.mustBeDirectory()) {
            Checks.requireDirectory(place);
        }
        Checks.requireCondition(tree, delete.condition(), delete.path(), inode);
        tree.requireWritten(place);
        tree.past().requireNoneIn(delete.path(), inode);
        if (inode.isDirectory() && delete.recursive()) {
            SubtreeCheck.requireDeletable(tree, delete.path(), inode);
        } else if (inode.isDirectory()) {
            Checks.requireEmpty(tree, delete.path(), inode.number());
        }
        lockRules.requireRemovable(place, inode);
        lockRules.drop(inode);
        tree.unlink(place.directory(), name);
        tree.namesChanged(place.directory());
        trash.dispose(delete.path(), inode);
        tree.changes().deleted(place, inode);
        return new Reply.Done();
    }
}
