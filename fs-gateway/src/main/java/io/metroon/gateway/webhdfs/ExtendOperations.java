package io.metroon.gateway.webhdfs;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;

/**
 * APPEND and TRUNCATE, each one log entry that changes the file in place. Concurrent appends follow each other.
 *
 * <p>A cluster below feature level 11 gets a new content that reuses the chunks of the old one, unless the file has changed since it
 * was read. There, of two concurrent appends one is refused.
 */
final class ExtendOperations {
    private ExtendOperations() {}

    static Future<Response> append(HdfsRequest request) {
        if (!request.call().writesInPlace()) {
            requireNoKey(request.call());
        }
        return request.isSecondStep() ? appendBytes(request) : redirect(request);
    }

    private static Future<Response> redirect(HdfsRequest request) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> {
                    // A retry must reach its first answer, whatever has become of the file.
                    if (!isKeyed(request.call())) {
                        OpenOperation.requireFile(request, HdfsResponses.stat(answer), answer.revision());
                    }
                    return HdfsResponses.redirect(request).at(answer.revision());
                });
    }

    private static Future<Response> appendBytes(HdfsRequest request) {
        ReadStream<Buffer> bytes = request.call().bytes();
        return OpenOperation.read(request)
                .compose(
                        old -> request.call().writesInPlace()
                                ? appendInPlace(request, old.stat(), bytes)
                                : replace(request, old, old.stat().size(), bytes),
                        // The file may have been moved after a first attempt, whose answer only the log knows.
                        failure -> isKeyed(request.call()) && isMissing(failure)
                                ? appendInPlace(request, Preconditions.NEVER, 0, bytes)
                                : Future.failedFuture(failure))
                .map(answer -> HdfsResponses.empty().at(answer));
    }

    private static boolean isMissing(Throwable failure) {
        return failure instanceof ProblemException refused
                && refused.problem().code().equals(ErrorCode.ENOENT.name());
    }

    /** Another file may take the name during the upload, as when a log is rotated. */
    private static Future<RevisionedReply> appendInPlace(HdfsRequest request, Stat file, ReadStream<Buffer> bytes) {
        Condition same = request.call().has(Feature.INODE_CONDITIONS) ? Preconditions.sameEntry(file) : Condition.NONE;
        return appendInPlace(request, same, file.size(), bytes);
    }

    private static Future<RevisionedReply> appendInPlace(
            HdfsRequest request, Condition same, long size, ReadStream<Buffer> bytes) {
        Exchange call = request.call();
        ContentWrite.Place end = new ContentWrite.Place(Command.Write.APPEND, false, size);
        return call.write(call.contentWrite(request.path(), same).at(end), bytes)
                .compose(answer -> {
                    // The refusal of a precondition in a header has no path.
                    if (isOfChange(answer) && ((Refusal) answer.reply()).path() != null) {
                        String detail = "became another file during the request, which did nothing";
                        throw HdfsResponses.refused(ErrorCode.ECONDITION, request.path(), detail, answer.revision());
                    }
                    return found(answer);
                });
    }

    static Future<Response> truncate(HdfsRequest request) {
        Exchange call = request.call();
        requireNoKey(call);
        long length = request.number("newlength", -1);
        if (length < 0) {
            throw HdfsRequest.invalid("newlength", "it is required and must not be negative");
        }
        return call.requireNoBody().compose(none -> truncate(request, length, call.bytes()));
    }

    private static Future<Response> truncate(HdfsRequest request, long length, ReadStream<Buffer> nothing) {
        return OpenOperation.read(request).compose(old -> {
            long size = old.stat().size();
            if (length > size) {
                throw HttpErrors.invalid(
                        "Cannot truncate to a larger file size. Current size: " + size + ", truncate size: " + length);
            }
            return length == size
                    ? Future.succeededFuture(HdfsResponses.bool(true).at(old.revision()))
                    : cut(request, old, length, nothing)
                            .map(answer -> HdfsResponses.bool(true).at(answer));
        });
    }

    private static Future<RevisionedReply> cut(
            HdfsRequest request, ContentRead old, long length, ReadStream<Buffer> nothing) {
        if (!request.call().writesInPlace()) {
            return replace(request, old, length, nothing);
        }
        // The condition keeps it from extending a file that has become shorter.
        Attributes size = new Attributes(null, null, null, null, null, length, Map.of(), null);
        Command set = new Command.SetAttributes(request.path(), true, false, size, Preconditions.unchanged(old.stat()));
        return request.call()
                .execute(set, Buffer.buffer())
                .compose(answer -> isOfChange(answer) ? changed(request) : found(answer));
    }

    /** Replaces a file by the beginning of its old content and the bytes sent. */
    private static Future<RevisionedReply> replace(
            HdfsRequest request, ContentRead old, long length, ReadStream<Buffer> bytes) {
        ContentWrite.Part beginning = ContentWrite.Part.beginning(old, length);
        Exchange call = request.call();
        ContentWrite write = call.contentWrite(request.path(), Preconditions.unchanged(old.stat()))
                .beginningWith(List.of(beginning));
        return call.write(write, bytes).compose(answer -> isOfChange(answer) ? changed(request) : found(answer));
    }

    /** Whether a request was refused because the file has changed since it was read. */
    static boolean isOfChange(RevisionedReply answer) {
        return answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.ECONDITION;
    }

    static Future<RevisionedReply> found(RevisionedReply answer) {
        HdfsResponses.found(answer);
        return Future.succeededFuture(answer);
    }

    /** Finds out whether the file was deleted or changed by others; in both cases the request did nothing. */
    static Future<RevisionedReply> changed(HdfsRequest request) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> {
                    HdfsResponses.found(answer);
                    String detail = "changed during the request, which did nothing";
                    throw HdfsResponses.refused(ErrorCode.ECONDITION, request.path(), detail, answer.revision());
                });
    }

    private static boolean isKeyed(Exchange call) {
        return call.headers().contains(HeaderNames.IDEMPOTENCY_KEY);
    }

    /** An idempotency key is refused, since the effect of these operations depends on the current content. */
    static void requireNoKey(Exchange call) {
        if (isKeyed(call)) {
            throw HttpErrors.invalid(
                    "TRUNCATE and CONCAT don't support Idempotency-Key, nor does APPEND below feature level 11");
        }
    }
}
