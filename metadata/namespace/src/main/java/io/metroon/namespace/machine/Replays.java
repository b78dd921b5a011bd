package io.metroon.namespace.machine;

import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;

/**
 * Checks replayed replies against the permissions of now: they are withheld from a caller who may no longer see what they
 * tell. The refusal says that the request took effect, since nobody else would. Apply thread only.
 */
record Replays(Tree tree) {

    RevisionedReply checked(RevisionedReply answer) {
        if (tree.permissions().caller() == null || !answer.replayed()) {
            return answer;
        }
        try {
            Reply reply = tree.rows().within(Budget.COMMAND, () -> checked(answer.reply(), answer.revision()));
            return new RevisionedReply(answer.revision(), reply, true);
        } catch (OverBudgetException e) {
            return new RevisionedReply(answer.revision(), withheld(FilePath.ROOT, answer.revision()), true);
        }
    }

    private Reply checked(Reply reply, long revision) {
        return switch (reply) {
            case Reply.Results results ->
                new Reply.Results(results.items().stream()
                        .map(item -> new Reply.Result(checked(item.reply(), revision), item.replayed()))
                        .toList());
            case Reply.Stated stated -> ifVisible(reply, stated.stat(), 0, revision);
            case Reply.Locked locked -> ifVisible(reply, locked.stat(), 0, revision);
            case Reply.Content content -> ifVisible(reply, content.stat(), Permissions.READ, revision);
            case Reply.Chunked chunked -> ifVisible(reply, chunked.stat(), Permissions.READ, revision);
            case Reply.Range range -> ifVisible(reply, range.stat(), Permissions.READ, revision);
            case Reply.Listed listed -> {
                boolean listable = maySee(listed.path(), true, 0, Permissions.READ)
                        && maySee(listed.path(), true, 0, Permissions.SEARCH);
                yield listable ? reply : withheld(listed.path(), revision);
            }
            // These show no entry, or are the reply to no command.
            case Refusal _,
                    Reply.Done _,
                    Reply.EncodedPage _,
                    Reply.Locks _,
                    Reply.Counted _,
                    Reply.Standings _,
                    Reply.Found _,
                    Reply.ObjectPage _,
                    Reply.Extent _,
                    Reply.Leases _,
                    Reply.Conflict _,
                    Reply.Delegated _,
                    Reply.Staged _,
                    Reply.Accounts _,
                    Reply.Snapshots _,
                    Reply.SnapshotCost _,
                    Reply.Trash _,
                    Reply.VersionStatus _,
                    Reply.VersionPage _,
                    Reply.Stepped _,
                    Reply.Differences _,
                    Reply.Changes _ -> reply;
        };
    }

    private Reply ifVisible(Reply reply, Stat stat, int rights, long revision) {
        return maySee(stat, rights) ? reply : withheld(stat.path(), revision);
    }

    private static Refusal withheld(FilePath path, long revision) {
        return new Refusal(
                ErrorCode.EACCES,
                path + ": the request took effect at revision " + revision + ", but you may no longer see its result",
                path);
    }

    private boolean maySee(Stat stat, int wanted) {
        return maySee(stat.path(), stat.target() == null, stat.inode(), wanted);
    }

    /** Whether the caller can still reach a path and has these rights on its entry, unless it is another one now. */
    private boolean maySee(FilePath path, boolean follow, long inode, int wanted) {
        try {
            PathWalk.Found found = VisibleTree.of(tree).find(path, follow);
            Dentry dentry = found.place().dentry();
            return dentry == null
                    || (inode != 0 && found.inode().shownNumber() != inode)
                    || found.tree().permissions().allows(found.inode(), wanted);
        } catch (RefusedException e) {
            return e.code() != ErrorCode.EACCES;
        }
    }
}
