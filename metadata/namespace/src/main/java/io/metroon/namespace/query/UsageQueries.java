package io.metroon.namespace.query;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.trash.TrashView;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.version.Versions;
import java.util.Optional;

/** Answers the queries about usage and quotas from one state. */
record UsageQueries(VisibleTree tree, Counters counters) {
    static boolean answers(Query query) {
        return query instanceof Query.GetUsage
                || query instanceof Query.GetDirectoryUsage
                || query instanceof Query.GetSubdirectoryUsage
                || query instanceof Query.GetOwnerUsage
                || query instanceof Query.GetQuotas
                || query instanceof Query.GetRoom
                || query instanceof Query.CheckQuota
                || query instanceof Query.CheckUpload;
    }

    Reply answer(Query query) {
        Standings standings = new Standings(tree);
        boolean summed = Feature.QUOTAS.isIn(counters.level());
        if (query instanceof Query.GetUsage) {
            Usage all = summed && !Standings.isCounting(tree.view())
                    ? standings.below(TreeView.ROOT).plus(Usage.ROOT_ONLY)
                    : counters.usage().minus(new TrashView(tree.view()).total().usage());
            return new Reply.Counted(all.capped());
        } else if (query instanceof Query.CheckQuota check) {
            if (summed && !UploadCheck.repeats(tree, check.key())) {
                placeOf(check.path()).ifPresent(place -> standings.requireRoom(place, check.size()));
            }
            return new Reply.Done();
        } else if (query instanceof Query.CheckUpload upload) {
            new UploadCheck(tree, upload).require(summed);
            return new Reply.Done();
        } else if (!summed) {
            throw new RefusedException(
                    ErrorCode.ENODATA, "usage is counted when every member of the cluster has this release");
        } else if (query instanceof Query.GetRoom room) {
            PathWalk.Found found = tree.findFile(FilePath.ROOT.with(room.handle()), false);
            Inode file = found.inode();
            long bytes = standings.room(found.place(), file, counters.level());
            return new Reply.Counted(Usage.NONE.plusBytes(new Versions(tree).room(file, bytes)));
        } else if (query instanceof Query.GetDirectoryUsage usage) {
            return standings.ofDirectory(usage.path(), directory(usage.path()));
        } else if (query instanceof Query.GetSubdirectoryUsage usage) {
            return standings.ofSubdirectories(usage.path(), directory(usage.path()), usage.cursor());
        }
        return query instanceof Query.GetOwnerUsage owners
                ? standings.ofOwners(owners)
                : standings.quotas(((Query.GetQuotas) query).cursor());
    }

    private long directory(FilePath path) {
        PathWalk.Found found = tree.findListable(path);
        if (found.isInSnapshot()) {
            throw Checks.refused(ErrorCode.ENODATA, path, "snapshots have no sums: count their entries");
        }
        return found.number();
    }

    private Optional<LookupResult> placeOf(FilePath file) {
        try {
            PathWalk.Found found = tree.findFile(file, true);
            return found.isInSnapshot() ? Optional.empty() : Optional.of(found.place());
        } catch (RefusedException leftToTheWrite) {
            return Optional.empty();
        }
    }
}
