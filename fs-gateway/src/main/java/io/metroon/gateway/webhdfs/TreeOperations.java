package io.metroon.gateway.webhdfs;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** MKDIRS, CREATESYMLINK and DELETE, each as one log entry, except for a {@link LargeDelete}. */
final class TreeOperations {
    /** Default mode of directories. */
    static final int DIRECTORY_MODE = 0755;

    private static final int SYMLINK_MODE = 0777;
    private static final Buffer NO_BODY = Buffer.buffer();

    private TreeOperations() {}

    /** Executes a command for a request without a body. */
    static Future<RevisionedReply> execute(Exchange call, Command command) {
        return call.execute(command, NO_BODY);
    }

    static Future<Response> mkdirs(HdfsRequest request) {
        FilePath path = HdfsRequest.requireLegal(request.path());
        return AclOperations.modeOfNew(request, DIRECTORY_MODE).compose(mode -> mkdirs(request, path, mode));
    }

    private static Future<Response> mkdirs(HdfsRequest request, FilePath path, int mode) {
        Command command = new Command.Create(
                path,
                EntryType.DIRECTORY,
                null,
                true,
                CreateOperation.made(mode, request.owner()),
                IfExists.KEEP,
                Condition.NONE);
        return execute(request.call(), command).compose(answer -> {
            if (answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EEXIST) {
                return existing(request, answer, refusal);
            }
            HdfsResponses.made(answer);
            return Future.succeededFuture(HdfsResponses.bool(true).at(answer));
        });
    }

    /** The name exists: succeeds if it is a symlink to a directory. */
    private static Future<Response> existing(HdfsRequest request, RevisionedReply answer, Refusal refusal) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, true))
                .map(found -> {
                    if (found.reply() instanceof Refusal) {
                        throw HdfsResponses.refused(answer, refusal);
                    }
                    return HdfsResponses.bool(true).at(answer);
                });
    }

    static Future<Response> createSymlink(HdfsRequest request) {
        FilePath path = HdfsRequest.requireLegal(request.path());
        request.required("destination");
        Command command = new Command.Create(
                path,
                EntryType.SYMLINK,
                request.bytes("destination"),
                request.flag("createparent", true),
                CreateOperation.made(SYMLINK_MODE, request.owner()),
                IfExists.REFUSE,
                Condition.NONE);
        return execute(request.call(), command).map(answer -> {
            HdfsResponses.made(answer);
            return HdfsResponses.empty().at(answer);
        });
    }

    /** Returns false for a missing entry and for the root. */
    static Future<Response> delete(HdfsRequest request) {
        boolean recursive = request.flag("recursive", false);
        if (request.path().isRoot()) {
            return recursive ? Future.succeededFuture(HdfsResponses.bool(false)) : deleteRoot(request);
        }
        boolean freesQuota = recursive
                && Feature.FREEING_DELETES.isIn(request.call().service().featureLevel());
        Command command = new Command.Delete(request.path(), recursive, false, Condition.NONE, freesQuota);
        Future<RevisionedReply> deleted = execute(request.call(), command)
                .compose(answer -> recursive && LargeDelete.isNeeded(answer)
                        ? deleteInParts(request, freesQuota, answer)
                        : Future.succeededFuture(answer));
        return deleted.map(answer -> {
            if (answer.reply() instanceof Refusal refusal
                    && refusal.code() == ErrorCode.ECONDITION
                    && request.path().equals(refusal.path())) {
                // Only a header gives a delete a condition.
                throw HttpErrors.preconditionFailed(refusal.detail());
            }
            boolean absent = LargeDelete.isGone(answer.reply());
            if (!absent) {
                HdfsResponses.found(answer);
            }
            return HdfsResponses.bool(!absent).at(answer);
        });
    }

    /**
     * Not with an idempotency key. That has stored the refusal, for minutes only and without the tree's inode, so a retry could delete a
     * newer tree. The plugin sends one, and after the 413 deletes the parts itself, each within its timeout.
     */
    private static Future<RevisionedReply> deleteInParts(
            HdfsRequest request, boolean freesQuota, RevisionedReply tooLarge) {
        if (request.call().headers().contains(HeaderNames.IDEMPOTENCY_KEY)) {
            throw HdfsResponses.refused(
                    ErrorCode.E2BIG,
                    request.path(),
                    "has too many entries to delete in one step, which is all that a key covers: send the request"
                            + " without the Idempotency-Key, delete parts of the tree first, or ask as a superuser",
                    tooLarge.revision());
        }
        return new LargeDelete(request.call(), freesQuota, tooLarge).run(request.path());
    }

    private static Future<Response> deleteRoot(HdfsRequest request) {
        return request.call()
                .query(new Query.GetPage(FilePath.ROOT, 1, null, null))
                .map(answer -> {
                    Reply.Listed page = (Reply.Listed) HdfsResponses.found(answer);
                    if (!page.entries().isEmpty()) {
                        throw HdfsResponses.refused(
                                ErrorCode.ENOTEMPTY, FilePath.ROOT, "the directory is not empty", answer.revision());
                    }
                    return HdfsResponses.bool(false).at(answer.revision());
                });
    }
}
