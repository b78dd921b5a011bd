package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.LockView.LockRow;
import java.util.Iterator;

/** Takes, refreshes and releases locks. */
final class LockHandler {
    private static final int EXPIRED_AT_ONCE = 4;

    private final Rows rows;
    private final Tree tree;
    private final LockTable locks;
    private final CreateHandler create;
    private final Limits limits;

    LockHandler(Rows rows, Tree tree, LockTable locks, CreateHandler create, Limits limits) {
        this.rows = rows;
        this.tree = tree;
        this.locks = locks;
        this.create = create;
        this.limits = limits;
    }

    Reply handle(Command.Lock lock) {
        Checks.requireLock(lock);
        locks.expire(EXPIRED_AT_ONCE);
        LookupResult place = PathWalk.resolve(tree, lock.path(), true, limits.linksFollowedMax());
        boolean created = place.dentry() == null;
        Inode inode = created ? create.makeFile(place) : tree.inode(Checks.requireDentry(place));
        if (!created) {
            tree.permissions().requireLockable(lock.path(), inode);
        }
        LookupResult there = place.with(inode.dentry());
        requireCompatible(lock, there);
        LockRow held = held(lock, there, inode);
        locks.add(held, there);
        return new Reply.Locked(tree.stat(lock.path(), inode), held.state(locks.clockMillis()), created);
    }

    private LockRow held(Command.Lock lock, LookupResult place, Inode inode) {
        return new LockRow(
                inode.number(),
                rows.revision(),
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
        for (LockRow held : locks.covering(place)) {
            if (conflict(lock, held)) {
                throw LockRules.refused(tree, held);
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

    Reply handle(Command.RefreshLock refresh) {
        Checks.requireLockTimeout(refresh.timeoutMillis());
        LookupResult place = PathWalk.resolve(tree, refresh.path(), true, limits.linksFollowedMax());
        Dentry dentry = Checks.requireDentry(place);
        for (LockRow held : locks.covering(place)) {
            if (held.token().equals(refresh.token())) {
                requireOwn(refresh.path(), held);
                LockRow refreshed = refreshed(held, refresh.timeoutMillis());
                locks.replace(held, refreshed);
                return new Reply.Locked(
                        tree.stat(refresh.path(), tree.inode(dentry)), refreshed.state(locks.clockMillis()), false);
            }
        }
        throw Checks.refused(ErrorCode.ECONDITION, refresh.path(), "no such lock covers it");
    }

    private LockRow refreshed(LockRow held, long timeoutMillis) {
        return new LockRow(
                held.inode(),
                held.fence(),
                locks.clockMillis() + timeoutMillis,
                timeoutMillis,
                held.exclusive(),
                held.infinite(),
                held.directory(),
                held.token(),
                held.owner(),
                held.path(),
                held.user(),
                held.alias());
    }

    private void requireOwn(FilePath path, LockRow held) {
        tree.permissions().require(path, tree.permissions().mayUseLockOf(held.user()));
    }

    Reply handle(Command.Unlock unlock) {
        LookupResult place = PathWalk.resolve(tree, unlock.path(), true, limits.linksFollowedMax());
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
}
