package io.metroon.namespace.delegation;

import static io.metroon.namespace.delegation.Obstacles.require;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.version.Versions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Grants, recalls and ends delegations, and executes commands behind their {@link Barrier}. Apply thread only, except where it says so. */
public final class DelegationHandler implements TreeObserver {

    /** Each directory above a delegation has a row for it. */
    private static final int DEPTH_MAX = 64;

    /** Unused numbers are lost, so a delegation begins with few. */
    private static final int FIRST_NUMBERS = 256;

    private static final int NUMBERS_MAX = 16_384;
    private static final int NUMBERS_GROWTH = 8;
    private static final long SKEW_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Tree tree;
    private final Rows rows;
    private final Delegations delegations;
    private final Consumer<List<Name>> nudge;
    /** No state from this revision on has a delegation. So a cluster without any reads no row for them. */
    private volatile long noneFrom = Long.MAX_VALUE;

    /** {@code nudge} gets the path of a delegation whose holder should hear of the current log entry at once. */
    public DelegationHandler(Tree tree, Consumer<List<Name>> nudge) {
        this.nudge = nudge;
        this.tree = tree;
        rows = tree.rows();
        delegations = new Delegations(rows);
    }

    @Override
    public void on(Step step) {
        if (step == Step.RESET) {
            noneFrom = Long.MAX_VALUE;
        } else if (step == Step.BEGIN
                && noneFrom == Long.MAX_VALUE
                && !rows.uncounted().contains(new LeaseKey.DelegationCount())) {
            noneFrom = rows.revision();
        }
    }

    /** False only if the state of this revision has no delegation. Thread-safe. */
    public boolean mayExistAt(long revision) {
        return revision < noneFrom;
    }

    /** Executes a command, unless it must wait: {@link DelegatedException}. */
    public Reply execute(Command command, Command.Handler<Reply> handler) {
        return mayExistAt(rows.revision()) ? guarded(command, null, handler) : command.dispatch(handler);
    }

    private static boolean fencesWriters(Command command) {
        return command instanceof Command.Lease lease && lease.change() instanceof LeaseChange.Recover;
    }

    /** A command that is refused or changes no row ends no lapsed delegation, or a user without the right to change that tree could destroy unsent changes. The recovery of a file's lease needs that right. */
    private Reply guarded(Command command, @Nullable DelegationRow stamped, Command.Handler<Reply> handler) {
        Set<Long> overridden = new TreeSet<>();
        Digest before = rows.digest();
        Reply reply =
                tree.guarded(Barrier.of(command, tree, stamped, overridden::add), () -> command.dispatch(handler));
        if (overridden.isEmpty()
                || reply instanceof Refusal
                || (tree.has(Feature.SPARED_HOLDERS) && rows.digest().equals(before) && !fencesWriters(command))) {
            return reply;
        }
        return rows.counted(false, () -> {
            for (long lease : overridden) {
                new Leases(rows).require(lease).revoke(rows);
                end(lease);
            }
            return reply;
        });
    }

    /** Stops a query of a batch that must wait. */
    public void check(Query query) {
        if (mayExistAt(rows.revision())) {
            rows.counted(false, () -> {
                Barrier.check(query, VisibleTree.of(tree));
                return query;
            });
        }
    }

    /** The stamp that a command is; null for another command. */
    public static LeaseChange.@Nullable Stamp stamp(Command command) {
        return command instanceof Command.Lease lease && lease.change() instanceof LeaseChange.Stamp stamp
                ? stamp
                : null;
    }

    /** Executes the commands of a transaction that begins with a stamp. */
    public void executeStamped(List<Command> commands, Command.Handler<Reply> handler) {
        Map<Long, DelegationRow> used = new LinkedHashMap<>();
        long now = tree.nowNanos();
        for (int at = 0; at < commands.size(); ) {
            LeaseChange.Stamp stamp = Objects.requireNonNull(stamp(commands.get(at)));
            int first = ++at;
            while (at < commands.size() && stamp(commands.get(at)) == null) {
                at++;
            }
            List<Command> changes = commands.subList(first, at);
            DelegationRow held = use(used.computeIfAbsent(stamp.lease(), this::requireOwn), stamp.inode());
            used.put(held.lease(), held);
            boolean plausible = stamp.timeNanos() >= now - SKEW_NANOS_MAX && stamp.timeNanos() <= now + SKEW_NANOS_MAX;
            tree.stamped(stamp.inode(), plausible ? stamp.timeNanos() : now, () -> {
                for (Command change : changes) {
                    if (!(tree.has(Feature.WIDE_DELEGATIONS) && linksOrWritesInPlace(change, held.lease()))) {
                        requireStampable(change);
                    }
                    guarded(change, held, handler);
                }
            });
        }
        used.values().forEach(this::save);
        if (tree.has(Feature.LASTING_DELEGATIONS)) {
            used.keySet()
                    .forEach(lease -> new Leases(rows)
                            .require(lease)
                            .enter(rows, LeaseRow.Phase.ACTIVE, tree.clockMillis() + Lease.LIFE_MILLIS));
        }
    }

    private DelegationRow requireOwn(long lease) {
        new Leases(rows)
                .require(lease, tree.permissions().user(), tree.permissions().scope());
        DelegationRow held = delegations.of(lease);
        if (held == null) {
            throw Checks.invalid("lease " + lease + " has no delegation");
        }
        if (held.isReadOnly()) {
            throw Checks.invalid("lease " + lease + " has a read delegation");
        }
        return held;
    }

    private static DelegationRow use(DelegationRow held, long inode) {
        if (inode != 0 && (inode < held.nextInode() || inode >= held.endInode())) {
            throw Checks.invalid("lease " + held.lease() + " has no unused inode number " + inode);
        }
        return held.afterUseOf(inode);
    }

    /** Bytes that don't fit into a transaction go through a handle of the delegation's lease, which fences them. */
    private static boolean linksOrWritesInPlace(Command change, long lease) {
        if (change instanceof Command.Lease of) {
            return of.change() instanceof LeaseChange.Open open
                    ? open.handle().lease() == lease
                            && open.access() == LeaseChange.Access.WRITE
                            && open.path().anchor() == null
                    : of.change() instanceof LeaseChange.Close close
                            && close.handle().lease() == lease;
        }
        return change instanceof Command.Link link
                ? link.from().anchor() == null
                : change instanceof Command.Write write && write.path().anchor() == null;
    }

    private static void requireStampable(Command change) {
        boolean plain = (change instanceof Command.Create create && !create.parents())
                || change instanceof Command.PutContent
                || change instanceof Command.SetAttributes
                || change instanceof Command.Delete
                || change instanceof Command.Rename;
        if (!plain || (change instanceof Operation.OnPath one && one.path().anchor() instanceof Anchor.Handle)) {
            throw Checks.invalid(
                    "a stamp covers create, write, patch, delete and rename, without handles and missing parents");
        }
    }

    /** Delegates a directory to a new lease. */
    public void grant(long lease, LeaseChange.Delegate wanted, LockRules locks) {
        FilePath path = wanted.path();
        LookupResult place = tree.open(path, false);
        Checks.requireName(place);
        Inode directory = tree.inode(Checks.requireDirectory(place));
        tree.permissions().requireOwner(path, directory);
        // Listings of the parent wait for the holder, and no user may hold up those of /home or /tmp.
        require(tree.permissions().isOwner(tree.directory(place.directory())), path, "its parent is another user's");
        require(!tree.overlay().isPending(), path, "a large restore is being written");
        require(
                tree.has(Feature.SHARES) || rows.number(new LeaseKey.DelegationCount()) < Pool.DELEGATIONS.size(),
                path,
                "there are too many delegations");
        new Shares(tree).take(Pool.DELEGATIONS, new LeaseKey.Delegation(lease));
        List<Long> directories = new ArrayList<>();
        for (long at = directory.number(); at != TreeView.ROOT; at = tree.parent(at)) {
            require(directories.size() < DEPTH_MAX, path, "it lies too deep");
            require(!rows.contains(new LeaseKey.Delegated(at)), path, "it is delegated already");
            directories.add(at);
        }
        directories.add(TreeView.ROOT);
        require(
                delegations
                        .leases(new LeaseChange.Recall(directory.number(), LeaseChange.Recall.ALL), 0)
                        .findAny()
                        .isEmpty(),
                path,
                "a part is delegated already");
        require(!new Pauses(rows, tree.clockMillis()).cover(directories), path, "another client is using it");
        if (wanted.readOnly()) {
            add(DelegationRow.readOnly(lease, directories), true);
            return;
        }
        // The holder would merge changes, and couldn't tell what their versions add to a quota.
        require(!new Versions(tree).concern(directory.number()), path, "versions are kept there");
        require(new Standings(tree).hasRoom(directories, Delegations.QUOTA_MARGIN), path, "a quota is nearly used up");
        locks.requireRemovable(place, directory);
        new Obstacles(tree, wanted, directory).requireNone();

        new Shares(tree).spend(Pool.DELEGATED_NUMBERS, FIRST_NUMBERS);
        long first = tree.reserve(FIRST_NUMBERS);
        add(
                new DelegationRow(lease, directories, false, first, first + FIRST_NUMBERS, FIRST_NUMBERS, 0, 0),
                wanted.wide());
    }

    private void add(DelegationRow held, boolean tellsHolder) {
        noneFrom = Long.MAX_VALUE;
        save(held);
        held.marks().forEach(rows::mark);
        rows.putNumber(new LeaseKey.Delegated(held.directory()), held.lease());
        rows.add(new LeaseKey.DelegationCount(), 1);
        if (tellsHolder) {
            tellHolder(held);
        }
    }

    private void tellHolder(DelegationRow held) {
        TreeView uncounted = new TreeView(rows.uncounted());
        List<Name> names = new ArrayList<>();
        for (long directory : held.directories()) {
            // A directory of the first release may not know its name. The holder also asks by itself.
            byte[] name = uncounted.directory(directory).name();
            if (name != null && name.length > 0) {
                names.add(0, Name.of(name));
            }
        }
        nudge.accept(names);
    }

    /** Whether a lease may be renewed. Gives its delegation more inode numbers if it has none left. */
    public boolean renew(long lease) {
        DelegationRow held = delegations.of(lease);
        if (held != null && !held.recalled() && !held.isReadOnly() && held.nextInode() == held.endInode()) {
            int count = Math.min(NUMBERS_MAX, NUMBERS_GROWTH * held.reserved());
            save(
                    new Shares(tree).trySpend(Pool.DELEGATED_NUMBERS, count)
                            ? held.withNumbers(tree.reserve(count), count)
                            : held.afterRecall());
        }
        return held == null || !held.recalled();
    }

    /** Returns the leases that it concerns. */
    public List<Long> recall(LeaseChange.Recall recall) {
        tree.permissions().requireOperator();
        List<Long> concerned = delegations.leases(recall, 0).toList();
        for (long lease : concerned) {
            DelegationRow held = Objects.requireNonNull(delegations.of(lease));
            DelegationRow recalled =
                    tree.has(Feature.SILENT_HOLDERS) ? held.afterRecall(tree.clockMillis()) : held.afterRecall();
            if (!recalled.equals(held)) {
                save(recalled);
                tellHolder(held);
            }
        }
        new Pauses(rows, tree.clockMillis()).add(recall, concerned.isEmpty() && tree.has(Feature.SHORT_PAUSES));
        return concerned;
    }

    /** Whether a lease has a read delegation. Before their level it reads no row, which would count against the budget. */
    public boolean isReadOnly(long lease) {
        return tree.has(Feature.READ_DELEGATIONS) && delegations.isReadOnly(lease);
    }

    /** Whether a lease has a delegation that nobody has asked for. */
    public boolean isUnwanted(long lease) {
        DelegationRow held = delegations.of(lease);
        return held != null && !held.recalled();
    }

    /** Ends the delegation of a lease, if it has one. */
    public void end(long lease) {
        DelegationRow held = delegations.of(lease);
        if (held != null) {
            rows.remove(new LeaseKey.Delegation(lease));
            new Shares(tree).release(Pool.DELEGATIONS, new LeaseKey.Delegation(lease));
            held.marks().forEach(rows::remove);
            rows.remove(new LeaseKey.Delegated(held.directory()));
            rows.add(new LeaseKey.DelegationCount(), -1);
            if (held.recalled() && tree.has(Feature.SHORT_PAUSES)) {
                new Pauses(rows, tree.clockMillis()).shorten(held.directories());
            }
        }
    }

    private void save(DelegationRow held) {
        rows.put(new LeaseKey.Delegation(held.lease()), held.encode(rows.revision()));
    }
}
