package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.trash.TrashHandler;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.SubtreeCheck;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.version.VersionKeeper;
import io.metroon.namespace.version.Versions;
import java.util.function.LongConsumer;

/**
 * Removes entries. A directory with entries goes to the trash, in constant time.
 *
 * @param freeNow frees a detached directory as far as one log entry may
 */
public record DeleteHandler(
        Tree tree,
        LockRules locks,
        CopyOnWrite snapshots,
        VersionKeeper versions,
        TrashHandler trash,
        LongConsumer freeNow) {

    public Reply handle(Command.Delete delete) {
        return remove(delete, false);
    }

    public void pastTheTrash(Command.Delete delete) {
        remove(delete, true);
    }

    /** Moves a file to the trash of the bucket that the first so many names of its path lead to. */
    public void expire(FilePath file, int bucketDepth) {
        LookupResult place = tree.openLiteral(file);
        trash.collect(
                place, requireRemovable(new Command.Delete(file, false, false, Condition.NONE), place), bucketDepth);
    }

    /** Also ends the entry's locks. */
    private Inode requireRemovable(Command.Delete delete, LookupResult place) {
        Checks.requireName(place);
        Inode inode = tree.inode(Checks.requireDentry(place));
        tree.permissions().requireRemovable(place, inode);
        if (delete.mustBeDirectory()) {
            Checks.requireDirectory(place);
        }
        Preconditions.requireCondition(tree, delete.condition(), delete.path(), inode);

        snapshots.requireNoneIn(delete.path(), inode);
        if (inode.isDirectory() && delete.recursive()) {
            requireDeletable(delete.path(), place, inode);
        } else if (inode.isDirectory()) {
            requireEmpty(tree, delete.path(), inode.number());
        }
        locks.requireRemovable(place, inode);
        locks.drop(inode);
        return inode;
    }

    /** After E2BIG callers delete the tree in parts, which a lock or versions would stop only when some are gone. */
    private void requireDeletable(FilePath path, LookupResult place, Inode directory) {
        try {
            SubtreeCheck.requireDeletable(tree, path, directory);
        } catch (RefusedException refused) {
            if (refused.code() == ErrorCode.E2BIG && tree.has(Feature.LOCKED_LARGE_TREES)) {
                locks.requireRemovable(place, directory);
                versions.requireDeletable(place, directory.number());
            }
            throw refused;
        }
    }

    private Reply remove(Command.Delete delete, boolean pastTheTrash) {
        LookupResult place = tree.open(delete.path(), false);
        Inode inode = requireRemovable(delete, place);
        if (pastTheTrash && tree.has(Feature.RECALLING_PUTS)) {
            tree.willClear(place);
        }
        boolean frees = delete.freesQuota() && inode.isDirectory() && countsInTrash(inode);
        Tree.Fate fate = frees || pastTheTrash ? tree.fateOf(inode) : trash.accept(delete.path(), inode);
        tree.unlink(place, inode, fate);
        // Freeing the entries also writes their versions.
        if (fate == Tree.Fate.DETACHED && (frees || new Versions(tree).topOf(place.directory()) != 0)) {
            freeNow.accept(inode.number());
        }
        return new Reply.Done();
    }

    /** The quotas of directories don't count the trash, but those of users and groups do. */
    private boolean countsInTrash(Inode directory) {
        Standings quotas = new Standings(tree);
        Caller caller = tree.permissions().caller();
        return quotas.isLimited(false, directory.owner())
                || quotas.isLimited(true, directory.group())
                || (caller != null
                        && (quotas.isLimited(false, caller.user()) || quotas.isLimited(true, caller.group())));
    }

    static void requireEmpty(Tree tree, FilePath path, long directory) {
        if (!tree.isEmpty(directory)) {
            throw Checks.refused(ErrorCode.ENOTEMPTY, path, "the directory is not empty");
        }
    }
}
