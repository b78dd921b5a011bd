package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.trash.TrashHandler;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.SubtreeCheck;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.Versions;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves entries. Moving a directory takes constant time, since its entries refer to its inode and not to its path.
 *
 * <p>A directory can't move to a depth of {@link FilePath#DEPTH_MAX} or more, which bounds the check that it doesn't
 * move into itself.
 *
 * @param freeNow frees a detached directory as far as one log entry may
 */
public record RenameHandler(
        Tree tree, LockRules locks, CopyOnWrite snapshots, TrashHandler trash, LongConsumer freeNow) {

    public Reply handle(Command.Rename rename) {
        LookupResult from = tree.open(rename.from(), false);
        Inode moved = tree.inode(Checks.requireDentry(from));
        Checks.requireName(from);
        LookupResult to = tree.open(rename.to(), false);
        Checks.requireName(to);

        Inode other = to.dentry() == null ? null : tree.inode(to.dentry());
        Preconditions.requireVersion(rename.fromVersion(), from.path(), moved);
        Preconditions.requireVersion(rename.toVersion(), to.path(), other);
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
        locks.requireRemovable(from, moved);
        locks.requireNamesUnlocked(to.path(), to.directory());
        locks.drop(moved);
        if (other != null) {
            locks.requireRemovable(to, other);
            locks.drop(other);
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
        snapshots.requireNoneIn(to.path(), other);
        return tree.move(from, moved, to, other, tree.fateOf(other));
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
        snapshots.requireNoneIn(to.path(), other);
        Tree.Fate fate = trash.accept(to.path(), other);
        Inode result = tree.move(from, moved, to, other, fate);
        // Freeing the entries also writes their versions.
        if (fate == Tree.Fate.DETACHED && new Versions(tree).topOf(to.directory()) != 0) {
            freeNow.accept(other.number());
            return tree.inode(Objects.requireNonNull(tree.lookup(to.directory(), Checks.requireName(to))));
        }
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
            DeleteHandler.requireEmpty(tree, to.path(), other.number());
        }
    }

    private Inode move(LookupResult from, Inode moved, LookupResult to) {
        requireOutside(moved, from, to);
        tree.permissions().requireMovable(from, moved, to, null, false);
        return tree.move(from, moved, to);
    }

    private Inode exchange(LookupResult from, Inode moved, LookupResult to, Inode other) {
        if (other.number() == moved.number()) {
            return moved;
        }
        requireOutside(moved, from, to);
        requireOutside(other, to, from);
        tree.permissions().requireMovable(from, moved, to, other, true);
        return tree.exchange(from, moved, to, other);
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
