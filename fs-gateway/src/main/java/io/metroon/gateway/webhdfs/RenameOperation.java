package io.metroon.gateway.webhdfs;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import java.util.List;

/**
 * The two renames of HDFS. Without options it moves into an existing directory, never overwrites, and returns false if
 * it isn't possible. With options it renames to exactly the given path, replaces a file or an empty directory if
 * OVERWRITE is given, and throws if it isn't possible. Both are one log entry, whatever is below a directory.
 */
final class RenameOperation {
    private final Exchange call;
    private final FilePath from;
    private final FilePath to;

    private RenameOperation(HdfsRequest request) {
        call = request.call();
        from = request.path();
        to = HdfsRequest.requireLegal(request.path("destination"));
    }

    static Future<Response> rename(HdfsRequest request) {
        RenameOperation rename = new RenameOperation(request);
        List<String> options = request.constants("renameoptions");
        return options.isEmpty() ? rename.lenient() : rename.strict(options.contains("OVERWRITE"));
    }

    private Future<Response> lenient() {
        if (from.isRoot()) {
            return Future.succeededFuture(HdfsResponses.bool(false));
        }
        return call.query(new Query.GetStat(to, false, false)).compose(answer -> {
            boolean into = answer.reply() instanceof Reply.Stated stated
                    && stated.stat().type() == EntryType.DIRECTORY;
            FilePath target = into ? to.child(from.name()) : to;
            return target.equals(from) ? toItself() : move(target);
        });
    }

    /** Succeeds without a change, if the entry exists. */
    private Future<Response> toItself() {
        return call.query(new Query.GetStat(from, false, false))
                .map(answer -> HdfsResponses.bool(answer.reply() instanceof Reply.Stated)
                        .at(answer.revision()));
    }

    private Future<Response> move(FilePath target) {
        return execute(target, RenameMode.NOREPLACE).map(answer -> {
            if (answer.reply() instanceof Refusal refusal) {
                requireMereHindrance(answer, refusal, target);
                return HdfsResponses.bool(false).at(answer.revision());
            }
            return HdfsResponses.bool(true).at(answer);
        });
    }

    private void requireMereHindrance(RevisionedReply answer, Refusal refusal, FilePath target) {
        switch (refusal.code()) {
            case ENOENT, EEXIST, EINVAL, EBUSY -> {
                return;
            }
            case ENOTDIR -> {
                if (HdfsResponses.isAbout(refusal, from) || !HdfsResponses.isAbout(refusal, target)) {
                    return;
                }
                throw HdfsResponses.refused(answer, refusal);
            }
            default -> throw HdfsResponses.refused(answer, refusal);
        }
    }

    private Future<RevisionedReply> execute(FilePath target, RenameMode mode) {
        return TreeOperations.execute(call, new Command.Rename(from, target, mode, null, null));
    }

    private Future<Response> strict(boolean overwrite) {
        if (from.isRoot() || to.isRoot()) {
            throw HdfsResponses.failed("the root can't be the source or destination of a rename");
        }
        if (from.equals(to)) {
            return call.query(new Query.GetStat(from, false, false)).map(answer -> {
                HdfsResponses.found(answer);
                throw HdfsResponses.refused(
                        ErrorCode.EEXIST, to, "is also the source of the rename", answer.revision());
            });
        }
        return execute(to, overwrite ? RenameMode.REPLACE : RenameMode.NOREPLACE)
                .map(answer -> {
                    if (answer.reply() instanceof Refusal refusal) {
                        throw strictly(answer, refusal);
                    }
                    return HdfsResponses.empty().at(answer);
                });
    }

    private ProblemException strictly(RevisionedReply answer, Refusal refusal) {
        if (refusal.code() == ErrorCode.ENOENT && !HdfsResponses.isAbout(refusal, from) && isIntoItself()) {
            return HdfsResponses.failed("a directory can't be moved into itself");
        }
        return switch (refusal.code()) {
            case EINVAL, EISDIR, ENOTEMPTY, EBUSY -> HdfsResponses.failed(refusal.detail());
            case ENOTDIR -> notADirectory(answer, refusal);
            default -> HdfsResponses.refused(answer, refusal);
        };
    }

    private boolean isIntoItself() {
        int depth = from.names().size();
        return depth < to.names().size() && to.prefix(depth).equals(from);
    }

    /**
     * A file in the middle of the source path means that the source is missing; in the destination path, that its
     * parent is.
     */
    private ProblemException notADirectory(RevisionedReply answer, Refusal refusal) {
        if (to.equals(refusal.path())) {
            return HdfsResponses.failed(refusal.detail());
        }
        return HdfsResponses.isAbout(refusal, to) && !HdfsResponses.isAbout(refusal, from)
                ? HdfsResponses.refused(answer, refusal)
                : HdfsResponses.refused(ErrorCode.ENOENT, from, "no such file or directory", answer.revision());
    }
}
