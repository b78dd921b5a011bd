package io.metroon.namespace.usage;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Reply;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sets quotas, and holds large restores to them. Apply thread only. */
public record QuotaHandler(Tree tree, SumKeeper sums) {

    public Reply handle(Command.SetQuota set) {
        Quota quota = set.quota();
        if (quota.entriesMax() < Quota.UNLIMITED || quota.bytesMax() < Quota.UNLIMITED) {
            throw Checks.invalid("a quota is 0 or more");
        }
        sums.limit(keyOf(set.subject()), quota);
        if (!tree.has(Feature.SHARES) && tree.rows().number(new UsageKey.Quotas()) > Pool.QUOTAS.size()) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "there are " + Pool.QUOTAS.size() + " quotas, which is the limit: remove some");
        }
        return new Reply.Done();
    }

    private RowKey keyOf(Quota.Subject subject) {
        if (subject instanceof Quota.Owner owner) {
            tree.permissions().requireOperator();
            Checks.requirePrincipal(owner.group() ? "group" : "owner", owner.name());
            return new UsageKey.OfOwner(owner.group(), owner.name());
        }
        FilePath path = ((Quota.Directory) subject).path();
        long directory = Checks.requireDirectory(tree.open(path, true)).inode();
        tree.permissions().require(path, tree.permissions().isSuperuser());
        if (tree.has(Feature.TOKEN_LIMITS)
                && directory != TreeView.ROOT
                && directory == tree.permissions().scope()) {
            throw Checks.refused(ErrorCode.EPERM, path, "a token for this directory can't change its quota");
        }
        return new UsageKey.OfDirectory(directory);
    }

    /**
     * Reserves what a large restore will add, in the quotas at, above and below its target, and in those of owners unless a superuser restores.
     * That reads all entries on both sides, so nothing is read if there is no such quota.
     *
     * @param revision of the snapshot {@code then}
     * @param now the tree without this restore
     */
    public void reserve(TreeView then, long revision, long source, TreeView now, long target) {
        if (!tree.has(Feature.QUOTAS) || !tree.rows().contains(new UsageKey.Quotas())) {
            return;
        }
        List<RowKey> directories = sums.limitedFrom(target);
        boolean owners = !tree.permissions().isSuperuser();
        if (owners || !directories.isEmpty()) {
            Map<RowKey, Usage> owned = new LinkedHashMap<>();
            Usage growth = count(then, source, true, owned).plus(count(now, target, false, owned));
            directories.forEach(key -> sums.reserve(key, growth));
            if (owners) {
                owned.forEach(sums::reserve);
            }
        }
        if (source == target) {
            reserveBelow(then, revision, now, target);
        }
    }

    /** A directory keeps its quota through a rollback of one above it. */
    private void reserveBelow(TreeView then, long revision, TreeView now, long target) {
        Iterator<Row> quotas = tree.rows().scan(Table.USAGE.tagged(UsageKey.QUOTA), 1);
        while (quotas.hasNext()) {
            if (UsageKey.ofSum(quotas.next().key(), 1) instanceof UsageKey.OfDirectory key
                    && key.directory() != target
                    && now.isAttached(key.directory(), target)
                    && then.isAttached(key.directory(), target)
                    && !sums.isUnchangedSince(key, revision)) {
                Map<RowKey, Usage> owned = new HashMap<>();
                Usage known = sums.below(key.directory());
                Usage present = known == null ? count(now, key.directory(), true, owned) : known;
                sums.reserve(key, count(then, key.directory(), true, owned).minus(present));
            }
        }
    }

    private Usage count(TreeView entries, long top, boolean adds, Map<RowKey, Usage> owned) {
        Usage all = Usage.NONE;
        Map<Long, Integer> namesSeen = new HashMap<>();
        Deque<Iterator<Row>> open = new ArrayDeque<>(List.of(entries.children(top, new byte[0])));
        while (!open.isEmpty()) {
            if (!open.element().hasNext()) {
                open.pop();
                continue;
            }
            Inode inode = entries.inode(Dentry.decode(open.element().next().value()));
            Usage one = adds
                    ? Usage.of(inode.type(), inode.size())
                    : Usage.NONE.minus(Usage.of(inode.type(), inode.size()));
            all = all.plus(one);
            // For its owners a file comes with its first name, and goes with its last.
            if (!inode.isLinked()
                    || !tree.has(Feature.LINKED_FILES)
                    || namesSeen.merge(inode.number(), 1, Integer::sum) == (adds ? 1 : inode.nlink())) {
                owned.merge(new UsageKey.OfOwner(false, inode.owner()), one, Usage::plus);
                owned.merge(new UsageKey.OfOwner(true, inode.group()), one, Usage::plus);
            }
            if (inode.isDirectory()) {
                open.push(entries.children(inode.number(), new byte[0]));
            }
        }
        return all;
    }
}
