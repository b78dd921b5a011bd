package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Moves entries. Moving a directory takes constant time, since its entries refer to its inode and not to its path.
 *
 * <p>A directory can't move to a depth of {@link FilePath#DEPTH_MAX} or more, which bounds the check that it doesn't
 * move into itself.
 */
final class RenameHandler {
    private final Tree tree;
    private final TrashHandler trash;
    private final LockRules lockRules;
    private final Limits limits;

    RenameHandler(Tree tree, TrashHandler trash, LockRules lockRules, Limits limits) {
        this.tree = tree;
        this.trash = trash;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    Reply handle(Command.Rename rename) {
        LookupResult from = PathWalk.resolve(tree, rename.from(), false, limits.linksFollowedMax());
        Inode moved = tree.inode(Checks.requireDentry(from));
        Checks.requireName(from);
        LookupResult to = PathWalk.resolve(tree, rename.to(), false, limits.linksFollowedMax());
        Checks.requireName(to);
        tree.requireWritten(from);
        tree.requireWritten(to);
        Inode other = to.dentry() == null ? null : tree.inode(to.dentry());
        Checks.requireVersion(rename.fromVersion(), from.path(), moved);
        Checks.requireVersion(rename.toVersion(), to.path(), other);
        requireUnlocked(from, moved, to, other);
        Inode result = switch (rename.mode()) {
            case REPLACE -> replace(from, moved, to, other);
            case NOREPLACE -> move(from, moved, requireFree(to));
            case EXCHANGE -> exchange(from, moved, to, requireThere(to, other));
            case OVERWRITE -> overwrite(from, moved, to, other);
        };
        // Only WebDAV has to tell its client whether the target existed.
        boolean created = rename.mode() == Command.RenameMode.OVERWRITE && other == null;
        return new Reply.Stated(tree.stat(to.path(), result), created);
    }

    /**
     * Checks and removes the locks on both entries: a lock doesn't move with its entry, nor outlive it (RFC 4918, 7.6
     * and 9.9.3). A later refusal rolls this back.
     */
    private void requireUnlocked(LookupResult from, Inode moved, LookupResult to, @Nullable Inode other) {
        if (other != null && other.number() == moved.number()) {
            return;
        }
        lockRules.requireRemovable(from, moved);
        lockRules.requireNamesUnlocked(to.path(), to.directory());
        lockRules.drop(moved);
        if (other != null) {
            lockRules.requireRemovable(to, other);
            lockRules.drop(other);
        }
    }

    private static LookupResult requireFree(LookupResult to) {
        if (to.dentry() != null) {
            throw Checks.refused(ErrorCode.EEXIST, to.path(), "exists already");
        }
        return to;
    }

    private static Inode requireThere(LookupResult to, @Nullable Inode other) {
        if (other == null) {
            throw Checks.refused(ErrorCode.ENOENT, to.path(), "no such file or directory to exchange with");
        }
        return other;
    }

    private Inode replace(LookupResult from, Inode moved, LookupResult to, @Nullable Inode other) {
        if (other == null) {
            return move(from, moved, to);
        }
        // As in POSIX, renaming an inode to itself does nothing.
        if (other.number() == moved.number()) {
            return moved;
        }
        requireOutside(moved, from, to);
        tree.permissions().requireMovable(from, moved, to, other, false);
        requireReplaceable(moved, to, other);
        tree.past().requireNoneIn(to.path(), other);
        tree.changes().deleted(to, other);
        Inode result = relocate(from, moved, to);
        tree.release(other);
        return result;
    }

    private Inode overwrite(LookupResult from, Inode moved, LookupResult to, @Nullable Inode other) {
        if (other == null || other.number() == moved.number()) {
            return replace(from, moved, to, other);
        }
        requireOutside(moved, from, to);
        // The target must not contain the moved entry, which would be deleted with it.
        requireOutside(other, to, from);
        tree.permissions().requireMovable(from, moved, to, other, false);
        if (other.isDirectory()) {
            SubtreeCheck.requireDeletable(tree, to.path(), other);
        }
        tree.past().requireNoneIn(to.path(), other);
        tree.changes().deleted(to, other);
        Inode result = relocate(from, moved, to);
        trash.dispose(to.path(), other);
        return result;
    }

    private void requireReplaceable(Inode moved, LookupResult to, Inode other) {
        if (moved.isDirectory() && !other.isDirectory()) {
            throw Checks.refused(ErrorCode.ENOTDIR, to.path(), "a directory replaces only a directory");
        }
        if (!moved.isDirectory() && other.isDirectory()) {
            throw Checks.refused(ErrorCode.EISDIR, to.path(), "is a directory");
        }
        if (other.isDirectory()) {
            Checks.requireEmpty(tree, to.path(), other.number());
        }
    }

    private Inode move(LookupResult from, Inode moved, LookupResult to) {
        requireOutside(moved, from, to);
        tree.permissions().requireMovable(from, moved, to, null, false);
        return relocate(from, moved, to);
    }

    private Inode relocate(LookupResult from, Inode moved, LookupResult to) {
        Inode result = tree.move(from, moved, to);
        tree.unlink(from.directory(), Checks.requireName(from));
        tree.extendPaths(to, result);
        namesChanged(from, to);
        tree.changes().moved(from, to, result);
        return result;
    }

    private Inode exchange(LookupResult from, Inode moved, LookupResult to, Inode other) {
        if (other.number() == moved.number()) {
            return moved;
        }
        requireOutside(moved, from, to);
        requireOutside(other, to, from);
        tree.permissions().requireMovable(from, moved, to, other, true);
        Inode swapped = tree.move(to, other, from);
        Inode result = tree.move(from, moved, to);
        tree.extendPaths(from, swapped);
        tree.extendPaths(to, result);
        namesChanged(from, to);
        tree.changes().exchanged(from, result, to, swapped);
        return result;
    }

    private void namesChanged(LookupResult from, LookupResult to) {
        tree.namesChanged(from.directory());
        if (to.directory() != from.directory()) {
            tree.namesChanged(to.directory());
        }
    }

    private void requireOutside(Inode moved, LookupResult from, LookupResult to) {
        // A move within one directory doesn't change any ancestors.
        if (!moved.isDirectory() || from.directory() == to.directory()) {
            return;
        }
        long ancestor = to.directory();
        for (int depth = 1; ancestor != TreeView.ROOT; depth++) {
            if (ancestor == moved.number()) {
                throw Checks.refused(ErrorCode.EINVAL, to.path(), "a directory does not move into itself");
            }
            if (depth >= FilePath.DEPTH_MAX) {
                throw Checks.refused(
                        ErrorCode.ENAMETOOLONG, to.path(), "a directory lies at most " + FilePath.DEPTH_MAX + " deep");
            }
            ancestor = tree.directory(ancestor).parent();
        }
    }
}
