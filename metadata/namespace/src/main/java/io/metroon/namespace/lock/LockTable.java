package io.metroon.namespace.lock;

import io.metroon.namespace.Feature;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;

/** The current locks, and the only way to change them. Apply thread only. */
public final class LockTable extends LockView {
    static final int LOCKS_MAX = (int) Pool.LOCKS.size();

    /** Bounds the cost of a change, which reads all locks on the entry. */
    static final int SHARED_MAX = 100;

    private final Rows rows;
    private final Shares shares;

    public LockTable(Tree tree) {
        super(tree, tree::clockMillis);
        rows = tree.rows();
        shares = new Shares(tree);
    }

    void add(LockRow held, LookupResult place) {
        shares.take(Pool.LOCKS, held.key());
        if (!rows.has(Feature.SHARES) && rows.number(new LockKey.Count()) >= LOCKS_MAX) {
            throw new RefusedException(ErrorCode.ENOSPC, "all " + LOCKS_MAX + " locks are in use");
        }
        if (allOn(held.inode()).count() >= SHARED_MAX) {
            throw new RefusedException(ErrorCode.ENOSPC, "an entry has at most " + SHARED_MAX + " locks");
        }
        put(held);
        above(place).forEach(directory -> rows.putNumber(new LockKey.Below(directory, held.fence()), held.inode()));
        rows.add(new LockKey.Count(), 1);
    }

    private void put(LockRow held) {
        rows.put(held.key(), held.encode(rows.revision()));
        rows.mark(held.expiryKey());
    }

    /** Replaces a lock by the same lock with another expiry. */
    void replace(LockRow before, LockRow after) {
        rows.remove(before.expiryKey());
        put(after);
    }

    void remove(LockRow held) {
        rows.remove(held.key());
        shares.release(Pool.LOCKS, held.key());
        rows.remove(held.expiryKey());
        if (held.directory() != 0) {
            // Any name will do to find the directories above.
            above(new LookupResult(held.path(), held.directory(), new byte[0], null))
                    .forEach(directory -> rows.remove(new LockKey.Below(directory, held.fence())));
        }
        rows.add(new LockKey.Count(), -1);
    }

    /** Removes every lock on a deleted or moved entry and below it. */
    void dropAll(Inode inode) {
        if (!none()) {
            allOn(inode.number()).toList().forEach(this::remove);
            below(inode.number()).forEachRemaining(this::remove);
        }
    }

    /** Removes at most {@code locksMax} expired locks. */
    public void expire(int locksMax) {
        for (int i = 0; i < locksMax && !rows.isSpent(); i++) {
            Row first = firstExpired(rows, clockMillis());
            if (first == null) {
                return;
            }
            remove(lock(first.keyNumber(LockKey.PREFIX_BYTES), first.lastKeyNumber()));
        }
    }
}
