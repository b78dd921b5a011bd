package io.metroon.namespace.lock;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.Iterator;
import java.util.function.Function;

/** Takes, refreshes and releases locks. A lock on a free name makes an empty file there. */
public record LockHandler(Tree tree, LockTable locks, Function<LookupResult, Inode> makeFile) {
    private static final int TOKEN_CHARS_MAX = 255;
    private static final int EXPIRED_AT_ONCE = 4;

    public Reply handle(Command.Lock lock) {
        requireLock(lock);
        locks.expire(EXPIRED_AT_ONCE);
        LookupResult place = tree.open(lock.path(), true);
        boolean created = place.dentry() == null;
        Inode inode = created ? makeFile.apply(place) : tree.inode(Checks.requireDentry(place));
        if (!created) {
            tree.permissions().requireLockable(lock.path(), inode);
        }
        LookupResult there = place.with(inode.dentry());
        requireCompatible(lock, created ? there : place);
        LockRow held = held(lock, there, inode);
        locks.add(held, there);
        return new Reply.Locked(tree.stat(lock.path(), inode), held.state(locks.clockMillis()), created);
    }

    private LockRow held(Command.Lock lock, LookupResult place, Inode inode) {
        return new LockRow(
                inode.number(),
                tree.rows().revision(),
                locks.clockMillis() + lock.timeoutMillis(),
                lock.timeoutMillis(),
                lock.exclusive(),
                lock.infinite() && inode.isDirectory(),
                directory(place),
                lock.token(),
                lock.owner(),
                lock.path(),
                tree.permissions().user(),
                inode.alias());
    }

    private long directory(LookupResult place) {
        if (place.name() != null) {
            return place.directory();
        }
        return place.directory() == TreeView.ROOT
                ? 0
                : tree.directory(place.directory()).parent();
    }

    /** Two locks are compatible if both are shared or if they cover no common entry. */
    private void requireCompatible(Command.Lock lock, LookupResult place) {
        for (LockRow held : locks.coveringAnyName(place)) {
            if (conflict(lock, held)) {
                throw locks.isLinked(place)
                        ? LockRules.refusedLinked(tree, place, held)
                        : LockRules.refused(tree, held);
            }
        }
        Dentry dentry = Checks.requireDentry(place);
        if (lock.infinite() && dentry.isDirectory()) {
            Iterator<LockRow> below = locks.below(dentry.inode());
            while (below.hasNext()) {
                LockRow held = below.next();
                if (locks.isLive(held) && conflict(lock, held)) {
                    throw LockRules.refusedBelow(tree, held);
                }
            }
        }
    }

    private static boolean conflict(Command.Lock lock, LockRow held) {
        return lock.exclusive() || held.exclusive();
    }

    public Reply handle(Command.RefreshLock refresh) {
        requireLockTimeout(refresh.timeoutMillis());
        LookupResult place = tree.open(refresh.path(), true);
        Dentry dentry = Checks.requireDentry(place);
        for (LockRow held : locks.covering(place)) {
            if (held.token().equals(refresh.token())) {
                requireOwn(refresh.path(), held);
                LockRow refreshed = held.refreshed(locks.clockMillis(), refresh.timeoutMillis());
                locks.replace(held, refreshed);
                return new Reply.Locked(
                        tree.stat(refresh.path(), tree.inode(dentry)), refreshed.state(locks.clockMillis()), false);
            }
        }
        throw Checks.refused(ErrorCode.ECONDITION, refresh.path(), "no such lock covers it");
    }

    private void requireOwn(FilePath path, LockRow held) {
        tree.permissions().require(path, tree.permissions().mayUseLockOf(held.user()));
        long scope = tree.permissions().scope();
        if (tree.has(Feature.TOKEN_LIMITS) && held.infinite() && scope != TreeView.ROOT) {
            tree.permissions().require(path, tree.isWithin(held.inode(), scope));
        }
    }

    public Reply handle(Command.Unlock unlock) {
        LookupResult place = tree.open(unlock.path(), true);
        Checks.requireDentry(place);
        for (LockRow held : locks.covering(place)) {
            if (held.token().equals(unlock.token())) {
                requireOwn(unlock.path(), held);
                locks.remove(held);
                return new Reply.Done();
            }
        }
        throw Checks.refused(ErrorCode.ENODATA, unlock.path(), "no such lock covers it");
    }

    private static void requireLock(Command.Lock lock) {
        boolean visible = lock.token().chars().allMatch(c -> c > ' ' && c < 0x7F);
        if (lock.token().isEmpty() || lock.token().length() > TOKEN_CHARS_MAX || !visible) {
            throw Checks.invalid("a lock token has 1 to " + TOKEN_CHARS_MAX + " visible ASCII characters");
        }
        if (lock.owner().length > LockState.OWNER_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "the owner of a lock has at most " + LockState.OWNER_BYTES_MAX + " bytes");
        }
        requireLockTimeout(lock.timeoutMillis());
    }

    private static void requireLockTimeout(long millis) {
        if (millis < LockState.TIMEOUT_MILLIS_MIN || millis > LockState.TIMEOUT_MILLIS_MAX) {
            throw Checks.invalid("a lock lives from a second to a week");
        }
    }
}
