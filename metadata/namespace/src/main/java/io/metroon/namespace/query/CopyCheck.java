package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;

/** Answers {@link Query.CheckCopy}. */
record CopyCheck(VisibleTree tree, Query.CheckCopy copy) {
    Reply answer() {
        PathWalk.Found from;
        PathWalk.Found to;
        try {
            from = tree.find(copy.from(), true);
            to = tree.find(copy.to(), false);
        } catch (RefusedException leftToTheCommand) {
            return new Reply.Done();
        }
        return from.place().dentry() == null || to.isInSnapshot() ? new Reply.Done() : answer(from, to);
    }

    private Reply answer(PathWalk.Found from, PathWalk.Found to) {
        Inode source = from.inode();
        // A snapshot shows the numbers of live directories, but no copy changes it.
        boolean live = !from.isInSnapshot();
        if (copy.entries() && source.isDirectory()) {
            from.tree().permissions().requireListable(copy.from(), source);
            if (live && tree.isWithin(to.place().directory(), source.number())) {
                throw Checks.refused(ErrorCode.EINVAL, copy.to(), "a directory is not copied into itself");
            }
        }
        Inode existing = to.place().dentry() == null ? null : to.inode();
        if (!copy.overwrite() || existing == null || (source.isFile() && existing.isFile())) {
            return new Reply.Done();
        }
        long nearest = source.isDirectory() ? source.number() : from.place().directory();
        if (live && tree.isWithin(nearest, existing.number())) {
            throw Checks.refused(
                    ErrorCode.EINVAL, copy.to(), "a copy does not replace a directory that holds its source");
        }
        return new Reply.Stated(tree.stat(copy.to(), existing), false);
    }
}
