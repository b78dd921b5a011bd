package io.metroon.namespace.delegation;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.snapshot.SnapshotCost;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathGuard;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stops the paths of one request at the delegations that it concerns, with a {@link DelegatedException}.
 *
 * @param concerned which of the delegations within the reach matter to the request
 * @param passes whether a path leaves a delegation as it is, and need not wait for it
 * @param snapshotted a path that a restore opens only to take a snapshot there
 * @param stamped the delegation whose holder has answered the request; absent for any other request
 * @param overridden gets each lapsed delegation that a path passes and may contradict
 */
public record Barrier(
        View view,
        Permissions caller,
        Reach reach,
        Predicate<DelegationRow> concerned,
        BiPredicate<FilePath, DelegationRow> passes,
        @Nullable FilePath snapshotted,
        @Nullable DelegationRow stamped,
        ObjLongConsumer<FilePath> overridden)
        implements PathGuard {
    private static final int DIRECTORIES_MAX = 4_096;

    /** The prefix of the extended attributes in which the gateway keeps WebDAV's dead properties. */
    private static final String DEAD_PROPERTIES = "metroon.dav.";

    /** The delegations that a request concerns if its path ends at a directory, by their depth below that. */
    enum Reach {
        NONE(1, 0),
        /** None below, but those above any name of a file. A handle would still lead there when the names outside are gone. */
        OTHER_NAMES(1, 0),
        /** None below, for a token. It follows its entry, which a lapsed holder above may have moved. */
        BINDING(1, 0),
        /** A listing shows their attributes. */
        ENTRIES(1, 1),
        BELOW(1, LeaseChange.Recall.ALL),
        /** Also that of the directory itself, even if the request is its holder's. */
        WHOLE(0, LeaseChange.Recall.ALL),
        /** As {@link #BELOW}, for a sum or a change of times or labels, which go on with what a silent holder has sent so far. */
        ANSWERING_BELOW(1, LeaseChange.Recall.ALL),
        /** As {@link #WHOLE}, for a snapshot, a pinned revision or a quota. These change nothing in a silent holder's tree. */
        ANSWERING(0, LeaseChange.Recall.ALL),
        /** As {@link #ANSWERING}, for a snapshot or schedule. It would keep the holder of a directory above from deleting this one. */
        KEEPING(0, LeaseChange.Recall.ALL);

        private final int from;
        private final int to;

        Reach(int from, int to) {
            this.from = from;
            this.to = to;
        }

        boolean passesSilent() {
            return this == ANSWERING || this == ANSWERING_BELOW || this == KEEPING;
        }
    }

    /** The barrier for the paths of a command. One that concerns all delegations is stopped at once. */
    static Barrier of(Command command, Tree tree, @Nullable DelegationRow stamped, LongConsumer overridden) {
        // Whether a replica looks at all depends on what it remembers, so these reads must not count.
        View view = tree.rows().uncounted();
        Quota.Owner owner =
                command instanceof Command.SetQuota set && set.subject() instanceof Quota.Owner one ? one : null;
        FilePath snapshotted = command instanceof Command.Snapshot snapshot
                        && snapshot.change() instanceof SnapshotChange.Restore restore
                        && restore.to() == null
                        && !restore.entry().isRoot()
                ? restore.path()
                : null;
        Predicate<DelegationRow> concerned = owner != null && !owner.group() && tree.has(Feature.SILENT_HOLDERS)
                ? mayWriteAs(view, owner.name())
                : held -> true;
        Barrier barrier = new Barrier(
                view,
                tree.permissions(),
                reachOf(command, tree),
                concerned,
                (path, held) -> asksToRead(command) || (held.isReadOnly() && onlyReads(command, path)),
                snapshotted,
                stamped,
                (path, lease) -> {
                    if (!onlyReads(command, path)
                            && !(setsLimits(command) && tree.has(Feature.WAITING_HOLDERS))
                            && !(changesElsewhere(command, path) && tree.has(Feature.SPARED_HOLDERS))) {
                        overridden.accept(lease);
                    }
                });
        if (owner != null) {
            barrier.requireNoneAt(FilePath.ROOT, TreeView.ROOT, barrier.reach);
        }
        return barrier;
    }

    private static Reach reachOf(Command command, Tree tree) {
        if ((setsOnlyTimes(command) && tree.has(Feature.LASTING_DELEGATIONS))
                || (setsOnlyLabels(command) && tree.has(Feature.SPARED_HOLDERS))) {
            return Reach.ANSWERING_BELOW;
        }
        if (createsToken(command) && tree.has(Feature.SPARED_HOLDERS)) {
            return Reach.BINDING;
        }
        return addsSnapshots(command) && tree.has(Feature.SPARED_HOLDERS)
                ? Reach.KEEPING
                : command.dispatch(new CommandReach());
    }

    private static Barrier ofQuery(VisibleTree tree, Reach reach, Predicate<DelegationRow> concerned) {
        return new Barrier(
                tree.view(),
                tree.permissions(),
                reach,
                concerned,
                (path, held) -> held.isReadOnly(),
                null,
                null,
                (path, lease) -> {});
    }

    /** A read delegation is not worth a recall. Its grant is refused where there is another delegation. */
    private static boolean asksToRead(Command command) {
        return command instanceof Command.Lease lease
                && lease.change() instanceof LeaseChange.Delegate wanted
                && wanted.readOnly();
    }

    /** Whether a command leaves the entries at one of its paths as they are. */
    private static boolean onlyReads(Command command, FilePath path) {
        if (command instanceof Command.Lease lease) {
            return lease.change() instanceof LeaseChange.Open open
                    && open.access() == LeaseChange.Access.READ
                    && open.create() == null
                    && !open.truncate();
        }
        return (command instanceof Command.Copy copy && path.equals(copy.from()))
                || (command instanceof Command.Snapshot snapshot && snapshot.change() instanceof SnapshotChange.Create);
    }

    /** Whether a command only starts from one of its paths: for a condition, a copy, a token, or a snapshot that exists. */
    private static boolean changesElsewhere(Command command, FilePath path) {
        if (command instanceof Command.OnObjects objects) {
            return objects.change() instanceof ObjectChange.Copy copy
                    && path.equals(copy.source().path())
                    && !path.equals(copy.path());
        }
        if (command instanceof Command.Snapshot snapshot) {
            SnapshotChange change = snapshot.change();
            return change instanceof SnapshotChange.Restore restore
                    ? path.equals(restore.source())
                    : change instanceof SnapshotChange.Alter || change instanceof SnapshotChange.Delete;
        }
        // The command inside a guard has its own barrier.
        return command instanceof Command.Guarded || createsToken(command);
    }

    private static boolean createsToken(Command command) {
        return command instanceof Command.Account account && account.change() instanceof AccountChange.CreateToken;
    }

    private static boolean setsLimits(Command command) {
        return command instanceof Command.SetQuota
                || (command instanceof Command.Snapshot snapshot
                        && snapshot.change() instanceof SnapshotChange.Schedule);
    }

    private static boolean addsSnapshots(Command command) {
        return command instanceof Command.Snapshot snapshot
                && (snapshot.change() instanceof SnapshotChange.Create
                        || (snapshot.change() instanceof SnapshotChange.Schedule schedule
                                && schedule.everyMillis() != 0));
    }

    private static boolean setsOnlyTimes(Command command) {
        return command instanceof Command.SetAttributes set
                && keepsModeAndOwners(set.attributes())
                && set.attributes().xattrs().isEmpty();
    }

    /** Whether a command sets nothing on which rights below depend. What lifecycle rules delete passes a barrier of its own. */
    private static boolean setsOnlyLabels(Command command) {
        if (command instanceof Command.OnObjects objects) {
            return objects.change() instanceof ObjectChange.Configure set
                    && (set.kind() == ObjectSetting.Kind.TAGS || set.kind() == ObjectSetting.Kind.LIFECYCLE);
        }
        return command instanceof Command.SetAttributes set
                && keepsModeAndOwners(set.attributes())
                && set.attributes().xattrs().keySet().stream()
                        .allMatch(name -> name.startsWith("user.") || name.startsWith(DEAD_PROPERTIES));
    }

    private static boolean keepsModeAndOwners(Attributes attributes) {
        return attributes.mode() == null && attributes.owner() == null && attributes.group() == null;
    }

    /** Stops a query whose answer a holder may have changed. Later pages and earlier revisions show the past, and pass. */
    public static void check(Query query, VisibleTree tree) {
        switch (query) {
            case Query.GetEncodedPage encoded -> check(encoded.page(), tree);
            case Query.GetPage page -> {
                if (page.cursor() == null) {
                    walk(tree, page.path(), true, Reach.ENTRIES);
                }
            }
            case Query.GetStat stat -> walk(tree, stat.path(), stat.follow(), Reach.NONE);
            case Query.GetContent _,
                    Query.GetRange _,
                    Query.GetWriter _,
                    Query.CheckAccess _,
                    Query.GetSuccessor _,
                    Query.GetLocks _,
                    Query.CheckQuota _,
                    Query.CheckUpload _,
                    Query.GetSnapshots _ -> walk(tree, ((Operation.OnPath) query).path(), true, Reach.NONE);
            case Query.CheckCopy copy -> {
                walk(tree, copy.from(), true, Reach.NONE);
                walk(tree, copy.to(), false, Reach.NONE);
            }
            case Query.OnObjects objects -> check(objects.about(), tree);
            case Query.Find find -> {
                if (find.cursor() == null) {
                    walk(tree, find.path(), false, Reach.BELOW);
                }
            }
            case Query.GetDifferences diff -> {
                if (diff.cursor() == null) {
                    walk(tree, diff.path(), true, diff.to() == null ? Reach.BELOW : Reach.NONE);
                }
            }
            case Query.GetOwnerUsage usage ->
                requireNoneAnywhere(
                        tree,
                        !usage.group() && usage.only() != null ? mayWriteAs(tree.view(), usage.only()) : openTo(tree));
            case Query.GetQuotas _ -> requireNoneAnywhere(tree, openTo(tree));
            case Query.At at -> {
                if (at.revision() == Query.At.NOW) {
                    requireNoneAnywhere(tree, openTo(tree));
                    check(at.query(), tree);
                }
            }
            case Query.GetSnapshotCost cost -> checkCost(cost, tree);
            case Query.GetDirectoryUsage usage -> walk(tree, usage.path(), true, Reach.ANSWERING_BELOW);
            case Query.GetSubdirectoryUsage usage -> walk(tree, usage.path(), true, Reach.ANSWERING_BELOW);
            case Query.GetConflict _,
                    Query.GetLeases _,
                    Query.GetLease _,
                    Query.GetTrash _,
                    Query.OnVersions _,
                    Query.GetUsage _,
                    Query.GetRoom _,
                    Query.GetExtent _,
                    Query.GetChanges _,
                    Query.Account _,
                    Query.As _ -> {}
        }
    }

    private static void check(ObjectQuery query, VisibleTree tree) {
        if (query instanceof ObjectQuery.Versions versions) {
            check(versions.keys(), tree);
        } else if (query instanceof ObjectQuery.Keys keys) {
            if (!keys.selection().isForExpiry() && keys.selection() != ObjectQuery.Selection.BUCKETS_WITH_LIFECYCLE) {
                walk(tree, keys.path(), false, keys.delimited() ? Reach.NONE : Reach.BELOW);
            }
        } else if (!(query instanceof ObjectQuery.Publisher
                || (query instanceof ObjectQuery.Bucket bucket && bucket.use() == ObjectQuery.Bucket.Use.PEEK))) {
            walk(tree, query.path(), false, Reach.NONE);
        }
    }

    private static void checkCost(Query.GetSnapshotCost query, VisibleTree tree) {
        walk(tree, query.path(), true, Reach.NONE);
        try {
            SnapshotCost unused = SnapshotCost.of(tree, query);
        } catch (RefusedException leftToTheQuery) {
            return;
        }
        // The snapshot's entries may have moved anywhere, and copies anywhere may share their bytes.
        requireNoneAnywhere(tree, openTo(tree));
    }

    private static void requireNoneAnywhere(VisibleTree tree, Predicate<DelegationRow> concerned) {
        ofQuery(tree, Reach.ANSWERING, concerned)
                .requireNoneAt(FilePath.ROOT, tree.permissions().scope(), Reach.ANSWERING);
    }

    private static void walk(VisibleTree tree, FilePath path, boolean follow, Reach reach) {
        try {
            PathWalk.Found unused = tree.find(path, follow, ofQuery(tree, reach, openTo(tree)));
        } catch (RefusedException leftToTheQuery) {
            // The path ends before any delegation, or is that of a handle.
        }
    }

    @Override
    public void reached(FilePath path, long directory) {
        if (stamped != null && stamped.directories().contains(directory)) {
            return;
        }
        long lease = view.number(new LeaseKey.Delegated(directory));
        if (lease == 0
                || isHolders(path, lease)
                || passes.test(path, Objects.requireNonNull(new Delegations(view).of(lease)))) {
            return;
        }
        if (!new Delegations(view).yields(lease)) {
            throw new DelegatedException(new LeaseChange.Recall(directory, 0));
        }
        overridden.accept(path, lease);
    }

    private boolean isHolders(FilePath path, long lease) {
        if (!(path.anchor() instanceof Anchor.Inode anchor && anchor.delegation() == lease)) {
            return false;
        }
        LeaseRow holder = new Leases(view).require(lease);
        return holder.user().equals(caller.user()) && holder.scope() == caller.scope();
    }

    @Override
    public void ended(LookupResult place) {
        if (stamped != null && !isAtOrBelow(place, stamped.directory())) {
            throw Checks.refused(ErrorCode.EINVAL, place.path(), "not in the directory of lease " + stamped.lease());
        }
        if (reach != Reach.NONE && place.dentry() != null && place.dentry().isDirectory()) {
            if (reach == Reach.KEEPING || reach == Reach.BINDING) {
                requireNoLapsedAbove(place.path(), place.dentry().inode());
            }
            requireNoneAt(
                    place.path(), place.dentry().inode(), place.path().equals(snapshotted) ? Reach.ANSWERING : reach);
        } else if (reach == Reach.BINDING && place.dentry() != null && place.hasPath()) {
            requireNotLapsed(place.path(), place.directory());
            requireNoLapsedAbove(place.path(), place.directory());
        } else if (reach == Reach.OTHER_NAMES && place.dentry() != null) {
            passOtherNames(place.path(), place.dentry());
        }
    }

    @Override
    public void clears(LookupResult place) {
        requireNoneAt(place.path(), Checks.requireDentry(place).inode(), Reach.WHOLE);
    }

    private void requireNoLapsedAbove(FilePath path, long directory) {
        TreeView tree = new TreeView(view);
        for (long at = directory; at != TreeView.ROOT; ) {
            at = tree.parent(at);
            requireNotLapsed(path, at);
        }
    }

    private void requireNotLapsed(FilePath path, long directory) {
        long lease = view.number(new LeaseKey.Delegated(directory));
        if (lease != 0 && new Delegations(view).yields(lease)) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    path,
                    "the client with lease " + lease
                            + " is away, and may have moved or deleted this entry: wait for it, or evict it");
        }
    }

    private void passOtherNames(FilePath path, Dentry file) {
        TreeView tree = new TreeView(view);
        if (!tree.has(Feature.WIDE_DELEGATIONS) || !tree.inode(file).isLinked()) {
            return;
        }
        Set<Long> passed = new HashSet<>(List.of(TreeView.ROOT));
        for (LookupResult name : new FileNames(view).of(path, file.inode())) {
            if (passed.size() > DIRECTORIES_MAX) {
                requireNoneAt(path, TreeView.ROOT, Reach.WHOLE);
                return;
            }
            for (long at = name.directory(); passed.add(at) && !tree.isDetached(at); at = tree.parent(at)) {
                reached(path, at);
            }
        }
    }

    private static boolean isAtOrBelow(LookupResult place, long directory) {
        for (LookupResult at = place; at != null; at = at.above()) {
            if (at.dentry() != null && at.dentry().inode() == directory) {
                return true;
            }
        }
        return false;
    }

    /** Recalls all holders that still answer at once, and then waits for each silent one that the request needs. */
    private void requireNoneAt(FilePath path, long directory, Reach wanted) {
        LeaseChange.Recall recall = new LeaseChange.Recall(directory, wanted.to);
        DelegationRow silent = null;
        for (Iterator<DelegationRow> all = new Delegations(view)
                        .within(recall, wanted.from)
                        .filter(held -> !passes.test(path, held) && !(held.isReadOnly() && wanted.passesSilent()))
                        .filter(concerned)
                        .iterator();
                all.hasNext(); ) {
            DelegationRow held = all.next();
            if (new Delegations(view).yields(held.lease())) {
                if (!wanted.passesSilent()) {
                    overridden.accept(path, held.lease());
                }
                continue;
            }
            if (!held.isSilent() || held.directory() == directory) {
                throw new DelegatedException(recall);
            }
            silent = held;
        }
        if (silent != null && !wanted.passesSilent()) {
            throw new DelegatedException(new LeaseChange.Recall(silent.directory(), 0));
        }
    }

    /** The delegations in which entries of a user can come and go: that user's, and those that may be a superuser's. */
    private static Predicate<DelegationRow> mayWriteAs(View view, String user) {
        boolean onlyRoot = new TreeView(view).permissions().superusers() == null;
        return held -> !onlyRoot
                || List.of(user, Caller.ROOT, "")
                        .contains(new Leases(view).require(held.lease()).user());
    }

    /** The delegations that are not behind a directory which is closed to the caller. */
    private static Predicate<DelegationRow> openTo(VisibleTree tree) {
        Map<Long, Boolean> open = new HashMap<>();
        return held -> held.directories().stream()
                .skip(1)
                .allMatch(above -> open.computeIfAbsent(
                        above, number -> tree.permissions().allows(tree.directory(number), Permissions.SEARCH)));
    }
}
