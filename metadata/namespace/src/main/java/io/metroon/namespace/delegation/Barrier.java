package io.metroon.namespace.delegation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Kinds;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathGuard;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import org.jspecify.annotations.Nullable;

/**
 * Stops the paths of one request at the delegations that it concerns, with a {@link DelegatedException}.
 *
 * @param stamped the delegation whose holder has answered the request; absent for any other request
 */
public record Barrier(
        View view,
        Permissions caller,
        Reach reach,
        @Nullable DelegationRow stamped) implements PathGuard {
    /** The delegations that a request concerns if its path ends at a directory, by their depth below that. */
    enum Reach {
        NONE(1, 0),
        /** A listing shows their attributes. */
        ENTRIES(1, 1),
        BELOW(1, LeaseChange.Recall.ALL),
        /** Also that of the directory itself, even if the request is its holder's. */
        WHOLE(0, LeaseChange.Recall.ALL);

        private final int from;
        private final int to;

        Reach(int from, int to) {
            this.from = from;
            this.to = to;
        }
    }

    /** The barrier for the paths of a command. One that concerns all delegations is stopped at once. */
    static Barrier of(Command command, Tree tree, @Nullable DelegationRow stamped) {
        // Whether a replica looks at all depends on what it remembers, so these reads must not count.
        Barrier barrier =
                new Barrier(tree.rows().uncounted(), tree.permissions(), command.dispatch(new CommandReach()), stamped);
        if (command instanceof Command.SetQuota set && set.subject() instanceof Quota.Owner) {
            barrier.requireNoneAt(TreeView.ROOT);
        }
        return barrier;
    }

    /** Stops a query whose answer a holder may have changed. Later pages and earlier revisions show the past, and pass. */
    public static void check(Query query, VisibleTree tree) {
        if (query instanceof Query.GetEncodedPage encoded) {
            check(encoded.page(), tree);
        } else if (query instanceof Query.GetPage page) {
            if (page.cursor() == null) {
                walk(tree, page.path(), true, Reach.ENTRIES);
            }
        } else if (query instanceof Query.GetStat stat) {
            walk(tree, stat.path(), stat.follow(), Reach.NONE);
        } else if (query instanceof Query.Find find && find.cursor() == null) {
            walk(tree, find.path(), false, Reach.BELOW);
        } else if (query instanceof Query.GetDifferences diff && diff.cursor() == null) {
            walk(tree, diff.path(), true, diff.to() == null ? Reach.BELOW : Reach.NONE);
        } else if (query instanceof Query.GetOwnerUsage
                || query instanceof Query.GetQuotas
                || (query instanceof Query.At at && at.revision() == Query.At.NOW)) {
            new Barrier(tree.view(), tree.permissions(), Reach.WHOLE, null)
                    .requireNoneAt(tree.permissions().scope());
            if (query instanceof Query.At now) {
                check(now.query(), tree);
            }
        } else if (query instanceof Operation.OnPath one) {
            boolean sums = query instanceof Query.GetDirectoryUsage
                    || query instanceof Query.GetSubdirectoryUsage
                    || query instanceof Query.GetSnapshotCost;
            if (!sums) {
                Kinds.requireAmong(
                        query,
                        Query.GetContent.class,
                        Query.GetRange.class,
                        Query.GetWriter.class,
                        Query.CheckAccess.class,
                        Query.GetLocks.class,
                        Query.CheckQuota.class,
                        Query.GetSnapshots.class);
            }
            walk(tree, one.path(), true, sums ? Reach.BELOW : Reach.NONE);
        } else {
            Kinds.requireAmong(
                    query,
                    Query.Find.class,
                    Query.GetDifferences.class,
                    Query.At.class,
                    Query.GetConflict.class,
                    Query.GetLeases.class,
                    Query.GetLease.class,
                    Query.GetTrash.class,
                    Query.GetUsage.class,
                    Query.GetExtent.class,
                    Query.GetChanges.class,
                    Query.Account.class,
                    Query.As.class);
        }
    }

    private static void walk(VisibleTree tree, FilePath path, boolean follow, Reach reach) {
        try {
            PathWalk.Found unused = tree.find(path, follow, new Barrier(tree.view(), tree.permissions(), reach, null));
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
        if (lease == 0) {
            return;
        }
        if (!(path.anchor() instanceof Anchor.Inode anchor && anchor.delegation() == lease)) {
            throw new DelegatedException(new LeaseChange.Recall(directory, 0));
        }
        LeaseRow holder = new Leases(view).require(lease);
        if (!holder.user().equals(caller.user()) || holder.scope() != caller.scope()) {
            throw new DelegatedException(new LeaseChange.Recall(directory, 0));
        }
    }

    @Override
    public void ended(LookupResult place) {
        if (stamped != null && !isAtOrBelow(place, stamped.directory())) {
            throw Checks.refused(ErrorCode.EINVAL, place.path(), "not in the directory of lease " + stamped.lease());
        }
        if (reach != Reach.NONE && place.dentry() != null && place.dentry().isDirectory()) {
            requireNoneAt(place.dentry().inode());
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

    private void requireNoneAt(long directory) {
        LeaseChange.Recall recall = new LeaseChange.Recall(directory, reach.to);
        if (new Delegations(view).leases(recall, reach.from).findAny().isPresent()) {
            throw new DelegatedException(recall);
        }
    }
}
