package io.metroon.namespace.operation;

import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.delegation.DelegationHandler;
import io.metroon.namespace.delegation.Delegations;
import io.metroon.namespace.lease.FileLocks;
import io.metroon.namespace.lease.LastChange;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.LeaseRow.Phase;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lease.LockWaits;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** Grants, renews and ends leases, and opens, locks and closes their files. Apply thread only. */
public final class LeaseHandler {

    private static final int HANDLES_MAX = 100_000;

    /** The step in which the handles of a lease count in {@link Pool#HANDLES}. */
    private static final int HANDLES_STEP = 100;

    /** Handles that the end of a lease closes itself. Housekeeping closes the others. */
    private static final int CLOSED_AT_ONCE = 100;

    private final Rows rows;
    private final Tree tree;
    private final LockRules locks;
    private final Leases leases;
    private final Shares shares;
    private final DelegationHandler delegations;

    public LeaseHandler(Tree tree, LockRules locks, DelegationHandler delegations) {
        this.delegations = delegations;
        rows = tree.rows();
        this.tree = tree;
        this.locks = locks;
        leases = new Leases(rows);
        shares = new Shares(tree);
    }

    public Reply handle(LeaseChange change) {
        switch (change) {
            case LeaseChange.Acquire acquire -> {
                return reply(acquire(acquire.label()));
            }
            case LeaseChange.Delegate delegate -> {
                LeaseRow lease = acquire(delegate.label());
                delegations.grant(lease.id(), delegate, locks);
                return reply(delegate.readOnly() ? renewed(lease) : lease);
            }
            case LeaseChange.Recall recall -> {
                for (long id : delegations.recall(recall)) {
                    if (tree.has(Feature.LAPSED_LEASES)
                            && !tree.has(Feature.LASTING_DELEGATIONS)
                            && leases.yields(id)) {
                        leases.require(id).revoke(rows);
                    }
                }
            }
            case LeaseChange.Stamp _ -> throw Checks.invalid("stamps belong in a transaction that begins with one");
            case LeaseChange.Renew renew -> {
                LeaseRow lease = own(renew.id());
                return reply(delegations.renew(lease.id()) ? renewed(lease) : lease);
            }
            case LeaseChange.Open open -> {
                return open(open);
            }
            case LeaseChange.Recover recover -> {
                return recover(recover.path());
            }
            case LeaseChange.End end -> {
                end(mayEvict(end.id()) ? leases.require(end.id()) : own(end.id()));
                closeEnded(end.id(), CLOSED_AT_ONCE);
            }
            case LeaseChange.Lock lock -> lock(lock);
            case LeaseChange.Wait wait -> {
                long inode = tree.permissions().requireHandle(wait.handle()).inode();
                LockWaits.replace(
                        rows, inode, new FileLocks.Held(wait.handle().lease(), wait.lock()), tree.clockMillis());
            }
            case LeaseChange.Close close -> {
                Anchor.Handle handle = close.handle();
                close(handle, tree.permissions().requireHandle(handle));
            }
        }
        return new Reply.Done();
    }

    private boolean mayEvict(long id) {
        Permissions caller = tree.permissions();
        boolean entitled = caller.isOperator();
        if (!entitled && tree.has(Feature.NESTED_TOKENS)) {
            LeaseRow lease = leases.require(id);
            entitled = caller.oversees(lease.user(), lease.scope());
        }
        return entitled && !tree.principal().isReadOnly();
    }

    private void lock(LeaseChange.Lock lock) {
        long inode = tree.permissions().requireHandle(lock.handle()).inode();
        FileLocks before = FileLocks.of(rows, inode);
        FileLocks.Held wanted = new FileLocks.Held(lock.handle().lease(), lock.lock());
        List<Long> lapsed = tree.has(Feature.LAPSED_LEASES) ? before.yieldingTo(wanted, leases) : List.of();
        FileLocks after = before.without(lapsed).with(wanted);
        lapsed.forEach(id -> leases.require(id).revoke(rows));
        if (tree.has(Feature.SHARES) && after.all().size() > before.all().size() && !isWithinShare(after)) {
            throw new RefusedException(
                    ErrorCode.ENOLCK, "the other advisory locks of this file are kept for other users");
        }
        after.save(rows, inode);
    }

    /** Whoever may read a file may lock it, and must leave locks for its other readers. */
    private boolean isWithinShare(FileLocks file) {
        int all = file.all().size();
        if (Pool.isFair(FileLocks.LOCKS_MAX, all, all) || tree.permissions().isOperator()) {
            return true;
        }
        long own = file.all().stream()
                .filter(held -> rows.contains(new LeaseKey.Held(held.lease()))
                        && leases.require(held.lease())
                                .user()
                                .equals(tree.permissions().user()))
                .count();
        return Pool.isFair(FileLocks.LOCKS_MAX, all, own);
    }

    private LeaseRow own(long id) {
        return leases.require(id, tree.permissions().user(), tree.permissions().scope());
    }

    private LeaseRow acquire(String label) {
        if (label.getBytes(StandardCharsets.UTF_8).length > Lease.LABEL_BYTES_MAX
                || label.chars().anyMatch(Character::isISOControl)) {
            throw Checks.invalid(
                    "the label of a lease has at most " + Lease.LABEL_BYTES_MAX + " bytes, and no control characters");
        }
        if (!tree.has(Feature.SHARES) && rows.number(new LeaseKey.Count()) >= Pool.LEASES.size()) {
            throw new RefusedException(ErrorCode.ENOSPC, "all " + Pool.LEASES.size() + " leases are in use");
        }
        long id = tree.reserve(1);
        shares.take(Pool.LEASES, new LeaseKey.Held(id));
        Permissions caller = tree.permissions();
        LeaseRow lease = new LeaseRow(
                id,
                caller.user(),
                caller.scope(),
                label,
                tree.clockMillis() + Lease.LIFE_MILLIS,
                Phase.ACTIVE,
                0,
                tree.principal().isReadOnly(),
                0,
                0);
        save(lease);
        rows.mark(lease.expiryKey());
        rows.add(new LeaseKey.Count(), 1);
        return lease;
    }

    private Reply reply(LeaseRow lease) {
        return new Reply.Leases(
                List.of(new Delegations(rows).shownToHolder(lease.at(tree.clockMillis()), tree)), false);
    }

    private LeaseRow renewed(LeaseRow lease) {
        return extend(
                lease, delegations.isReadOnly(lease.id()) ? Lease.READER_LIFE_MILLIS : Lease.LIFE_MILLIS, Phase.ACTIVE);
    }

    private LeaseRow extend(LeaseRow lease, long millis, Phase phase) {
        return lease.enter(rows, phase, tree.clockMillis() + millis);
    }

    private void save(LeaseRow lease) {
        rows.put(new LeaseKey.Held(lease.id()), lease.encode(rows.revision()));
    }

    private Reply open(LeaseChange.Open open) {
        LeaseRow lease = own(open.handle().lease());

        RowKey key = new LeaseKey.Handle(lease.id(), open.handle().id());
        if (rows.contains(key)) {
            throw Checks.invalid(
                    "lease " + lease.id() + " has a handle " + open.handle().id() + " already");
        }
        if (lease.handles() >= HANDLES_MAX) {
            throw new RefusedException(ErrorCode.E2BIG, "a lease has at most " + HANDLES_MAX + " handles");
        }
        LookupResult place = tree.openFile(open.path(), !open.exclusive());
        boolean temporary = open.access() == LeaseChange.Access.TEMPORARY;
        boolean creates = temporary || place.dentry() == null;
        Inode file =
                temporary ? createTemporary(open, place) : creates ? create(open, place) : openExisting(open, place);
        rows.put(key, new Leases.Opened(file.number(), open.access()).encode(rows.revision()));
        if (!temporary && !leases.isOpen(file.number())) {
            tree.opened(place, file);
        }
        rows.add(new LeaseKey.Opened(file.number()), 1);
        rows.add(new LeaseKey.OpenedBy(file.number(), lease.id()), 1);
        if (open.access() == LeaseChange.Access.SOLE_WRITE) {
            closeWriter(file.number()); // of a lease that has ended or is revoked
            rows.put(new LeaseKey.Writer(file.number()), Leases.encodeWriter(open.handle(), rows.revision()));
        }
        save(lease.withHandles(lease.handles() + 1));
        if ((lease.handles() + 1) % HANDLES_STEP == 0) {
            shares.resize(Pool.HANDLES, new LeaseKey.Held(lease.id()), lease.handles() + 1);
        }
        return new Reply.Stated(tree.stat(open.path(), file), creates);
    }

    /** Whoever creates a file may use it, whatever its mode. */
    private Inode create(LeaseChange.Open open, LookupResult place) {
        if (open.create() == null) {
            throw Checks.refused(ErrorCode.ENOENT, open.path(), "no such file or directory");
        }
        Checks.requireLegal(open.create(), EntryType.FILE, tree.limits());
        return new CreateHandler(tree, locks).make(place, EntryType.FILE, open.create(), draft -> {});
    }

    private Inode createTemporary(LeaseChange.Open open, LookupResult directory) {
        long number = Checks.requireDentry(directory).inode();
        Checks.requireDirectory(directory);
        Attributes wanted = Objects.requireNonNullElse(open.create(), Attributes.NONE);
        Checks.requireLegal(wanted, EntryType.FILE, tree.limits());
        Attributes given = new OwnerRules(tree).ofNew(LookupResult.itself(open.path(), number), EntryType.FILE, wanted);
        Inode.Draft draft = tree.create(EntryType.FILE);
        new AttributeRules(tree).apply(open.path(), draft, given);
        return tree.addNameless(draft);
    }

    private Inode openExisting(LeaseChange.Open open, LookupResult place) {
        FilePath path = open.path();
        if (open.exclusive()) {
            throw Checks.refused(ErrorCode.EEXIST, path, "exists already");
        }
        Checks.requireFile(place);
        Inode file = tree.inode(Checks.requireDentry(place));
        tree.permissions().require(path, file, Permissions.rights(open.access()));
        if (open.access() != LeaseChange.Access.READ) {
            Leases.requireNoWriter(rows, path, file.number(), open.handle());
            if (tree.has(Feature.LAPSED_LEASES) && path.anchor() instanceof Anchor.Handle through) {
                tree.permissions().requireHandle(through); // an open must not revoke the lease that it has come through
            }
        }
        if (!open.truncate()) {
            return file;
        }
        Attributes given = new OwnerRules(tree).ofWrite(path, file, Attributes.NONE);
        locks.requireUnlocked(place);
        return tree.update(place, file, draft -> {
            AttributeRules rules = new AttributeRules(tree);
            rules.setContent(path, draft, new byte[0]);
            rules.apply(path, draft, given);
        });
    }

    private Reply recover(FilePath path) {
        LookupResult place = tree.open(path, true);
        Checks.requireFile(place);
        Inode file = tree.inode(Checks.requireDentry(place));
        tree.permissions().require(path, file, Permissions.WRITE);
        closeWriter(file.number());
        return new Reply.Stated(tree.stat(path, file), false);
    }

    private void closeWriter(long inode) {
        Anchor.Handle writer = leases.writerHandle(inode);
        if (writer != null) {
            close(writer, new Leases.Opened(inode, LeaseChange.Access.SOLE_WRITE));
        }
    }

    private void close(Anchor.Handle handle, Leases.Opened opened) {
        long lease = handle.lease();
        long inode = opened.inode();
        rows.remove(new LeaseKey.Handle(lease, handle.id()));
        if (rows.contains(new LeaseKey.Held(lease))) {
            LeaseRow holder = leases.require(lease);
            save(holder.withHandles(holder.handles() - 1));
            // A lease of an earlier level may have no claim, and a close must not make one.
            if (holder.handles() % HANDLES_STEP == 0 && shares.holder(Pool.HANDLES, new LeaseKey.Held(lease)) != null) {
                shares.resize(Pool.HANDLES, new LeaseKey.Held(lease), holder.handles() - HANDLES_STEP);
            }
        }
        if (opened.access() == LeaseChange.Access.SOLE_WRITE) {
            rows.remove(new LeaseKey.Writer(inode));
        }
        rows.add(new LeaseKey.OpenedBy(inode, lease), -1);
        rows.add(new LeaseKey.Opened(inode), -1);
        if (!rows.contains(new LeaseKey.OpenedBy(inode, lease))) {
            FileLocks.of(rows, inode).without(List.of(lease)).save(rows, inode);
        }
        if (!leases.isOpen(inode)) {
            LastChange.forget(rows, inode);
            tree.closed(inode);
        }
    }

    private void end(LeaseRow lease) {
        delegations.end(lease.id());
        if (tree.has(Feature.LOCK_WAITS)) {
            LockWaits.end(rows, lease.id());
        }
        rows.remove(new LeaseKey.Held(lease.id()));
        rows.remove(lease.expiryKey());
        rows.add(new LeaseKey.Count(), -1);
        shares.release(Pool.LEASES, new LeaseKey.Held(lease.id()));
        rows.mark(new LeaseKey.Ended(lease.id()));
    }

    /** Closes handles of a lease that has ended. Returns how many. */
    private int closeEnded(long lease, int handlesMax) {
        Iterator<Row> handles = rows.scan(new LeaseKey.Handle(lease, 0), LeaseKey.PREFIX_BYTES);
        int closed = 0;
        for (; closed < handlesMax && !rows.isSpent() && handles.hasNext(); closed++) {
            Row handle = handles.next();
            close(new Anchor.Handle(lease, handle.lastKeyNumber()), Leases.Opened.decode(handle.value()));
        }
        if (!handles.hasNext()) {
            rows.remove(new LeaseKey.Ended(lease));
            shares.release(Pool.HANDLES, new LeaseKey.Held(lease));
        }
        return closed;
    }

    /** Dead clients must not use up what the living need. */
    private boolean mayLapse(LeaseRow late) {
        if (delegations.isReadOnly(late.id())) {
            return false;
        }
        if (tree.has(Feature.LASTING_DELEGATIONS) && rows.contains(new LeaseKey.Delegation(late.id()))) {
            // Mounts can do without new delegations, and this one may have unsent changes. It lapses hour after hour.
            return late.phase() == Phase.OVERDUE || (late.phase() == Phase.LAPSED && shares.isAmple(Pool.DELEGATIONS));
        }
        return tree.has(Feature.LAPSED_LEASES)
                && late.phase() == Phase.OVERDUE
                && (rows.contains(new LeaseKey.Delegation(late.id()))
                        ? delegations.isUnwanted(late.id()) && shares.isAmple(Pool.DELEGATIONS)
                        : late.handles() > 0)
                && shares.isAmple(Pool.LEASES)
                && shares.isAmple(Pool.HANDLES);
    }

    /** Housekeeping for about so many leases and handles: begins and ends the grace of those that weren't renewed. */
    public void expire(int entriesMax) {
        for (int left = entriesMax; left > 0 && !rows.isSpent(); left--) {
            long ended = leases.firstEnded();
            LeaseRow late = leases.firstExpired(tree.clockMillis());
            // Half of a step is for late leases, or the many handles of one lease would keep all others alive.
            boolean lateFirst = tree.has(Feature.SHARES) && late != null && left > entriesMax / 2;
            if (ended != 0 && !lateFirst) {
                left -= closeEnded(ended, left);
            } else if (late == null) {
                return;
            } else if (mayLapse(late)) {
                extend(late, Lease.LAPSED_MILLIS, Phase.LAPSED);
            } else if (late.phase() != Phase.ACTIVE) {
                end(late);
                left -= lateFirst ? closeEnded(late.id(), Math.min(left, CLOSED_AT_ONCE)) : 0;
            } else {
                extend(
                        late,
                        delegations.isReadOnly(late.id()) ? Lease.READER_GRACE_MILLIS : Lease.GRACE_MILLIS,
                        Phase.OVERDUE);
            }
        }
    }
}
