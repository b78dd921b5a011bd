package io.metroon.gateway.webhdfs;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.facade.ContentResponse;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;

/**
 * Reads a file or a part of it. The first step checks that the file exists, so that clients fail when they open it. The
 * second step, on the same node, returns the content.
 */
final class OpenOperation {
    private static final long SIZE_MAX = (1L << 53) - 1;

    private OpenOperation() {}

    static Future<Response> open(HdfsRequest request) {
        long offset = request.number("offset", 0);
        long length = request.number("length", Long.MAX_VALUE);
        if (offset < 0 || length < 0) {
            throw HttpErrors.invalid("offset and length must not be negative");
        }
        return request.isSecondStep() ? bytes(request, offset, length) : redirect(request);
    }

    private static Future<Response> redirect(HdfsRequest request) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> {
                    requireFile(request, HdfsResponses.stat(answer), answer.revision());
                    return HdfsResponses.redirect(request).at(answer.revision());
                });
    }

    /** Refuses everything but files. Special files count as empty ones. */
    static void requireFile(HdfsRequest request, Stat stat, long revision) {
        if (stat.type() != EntryType.FILE && !stat.type().isSpecial()) {
            throw notAFile(request, revision);
        }
    }

    private static ProblemException notAFile(HdfsRequest request, long revision) {
        return HdfsResponses.refused(ErrorCode.ENOENT, request.path(), "Path is not a file", revision);
    }

    private static Future<Response> bytes(HdfsRequest request, long offset, long length) {
        return request.call()
                .read(request.path(), Math.min(offset, SIZE_MAX), Math.min(length, SIZE_MAX))
                .recover(failure -> Future.failedFuture(recast(request, failure)))
                .map(content -> part(request, content, offset, length));
    }

    /** Looks up the content of the requested file. */
    static Future<ContentRead> read(HdfsRequest request) {
        return request.call().read(request.path()).recover(failure -> Future.failedFuture(recast(request, failure)));
    }

    /** A path below a file, or the path of a directory, isn't a file. */
    private static Throwable recast(HdfsRequest request, Throwable failure) {
        boolean absent = failure instanceof ProblemException refused
                && (refused.problem().code().equals(ErrorCode.ENOTDIR.name())
                        || refused.problem().code().equals(ErrorCode.EISDIR.name()));
        return absent ? notAFile(request, Response.NEWEST) : failure;
    }

    /**
     * A range after the end is empty, as for {@code read}: a client that seeks there sees the end of the file and no
     * error.
     */
    private static Response part(HdfsRequest request, ContentRead content, long offset, long length) {
        long size = content.stat().size();
        long first = Math.min(offset, size);
        return ContentResponse.ofPart(request.call(), content, first, Math.min(length, size - first));
    }
}
