package io.metroon.namespace.query;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.idempotency.IdempotencyTable;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.usage.Standings;

/** Answers a {@link Query.CheckUpload}. It lets pass whatever it isn't sure about: the write decides. */
record UploadCheck(VisibleTree tree, Query.CheckUpload upload) {
    /** Uploads that overwrite need no quota, so a user may always have this much in flight. */
    private static final long OTHER_BYTES_MIN = 256 << 20;

    /** Whether an earlier attempt of the caller with this idempotency key, which may be empty, may have taken effect. */
    static boolean repeats(VisibleTree tree, String key) {
        return !key.isEmpty()
                && IdempotencyTable.mayBeUsed(tree.view(), tree.permissions().user(), key);
    }

    void require(boolean hasQuotas) {
        Permissions caller = tree.permissions();
        if (tree.principal().isReadOnly()) {
            throw new RefusedException(ErrorCode.EACCES, "the token only reads");
        }
        boolean repeats = repeats(tree, upload.key());
        try {
            if (!repeats && upload.offset() != Query.CheckUpload.ELSEWHERE) {
                requireWritable(hasQuotas);
            }
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.EACCES || e.code() == ErrorCode.EDQUOT) {
                throw e;
            }
        }
        long quota = new Standings(tree).quotaOf(caller.user()).bytesMax();
        if (!caller.isOperator()
                && (upload.crowds()
                        || (quota != Quota.UNLIMITED && upload.otherBytes() > Math.max(quota, OTHER_BYTES_MIN)))) {
            throw new RefusedException(
                    repeats ? ErrorCode.EAGAIN : ErrorCode.ENOSPC,
                    "the unfinished uploads of " + caller.user() + " have their share of the space");
        }
    }

    private void requireWritable(boolean hasQuotas) {
        PathWalk.Found found = tree.findFile(upload.path(), true);
        if (found.isInSnapshot()) {
            return;
        }
        long size = 0;
        if (found.place().dentry() != null) {
            Checks.requireFile(found.place());
            tree.permissions().requireContent(upload.path(), found.inode(), Permissions.WRITE);
            size = found.inode().size();
        } else if (upload.offset() == Query.CheckUpload.WHOLE) {
            tree.permissions().requireAddable(found.place());
        } else {
            return;
        }
        long start = upload.offset() == Command.Write.APPEND ? size : Math.max(0, upload.offset());
        if (hasQuotas && start <= Checks.SIZE_MAX - upload.length() && start + upload.length() > size) {
            new Standings(tree).requireRoom(found.place(), start + upload.length());
        }
    }
}
