package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.ContentResponse;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.RangeWrite;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Map;

/** GET, HEAD and PUT. */
final class ContentMethods {
    private ContentMethods() {}

    /** The content of a file, or a directory as a page of links. */
    static Future<Response> get(Exchange call) {
        Target target = PathDecoder.decode(call.tail());
        if (target.path().isRoot() || target.mustBeDirectory()) {
            return DirectoryIndex.get(call, target);
        }
        return call.read(target.path())
                .map(content -> ContentResponse.of(call, content))
                .recover(failure -> isDirectory(failure)
                        ? DirectoryIndex.get(call, target)
                        : Future.failedFuture(HttpErrors.withStatus(failure, ErrorCode.ENOTDIR, Status.NOT_FOUND)));
    }

    private static boolean isDirectory(Throwable failure) {
        return failure instanceof ProblemException refused
                && refused.problem().code().equals(ErrorCode.EISDIR.name());
    }

    /** Writes a file, or the part that {@code Content-Range} names. */
    static Future<Response> put(Exchange call) {
        Target target = PathDecoder.decode(call.tail());
        if (target.mustBeDirectory() || target.path().isRoot()) {
            throw HttpErrors.refusedAs(
                    Status.METHOD_NOT_ALLOWED, "a collection has no content; PUT needs the path of a file");
        }
        if (!call.declaresBody()) {
            throw HttpErrors.lengthRequired();
        }
        Guard guard = Requests.guard(call, target.path());
        Attributes attributes = attributes(call.headers());
        ReadStream<Buffer> bytes = call.bytes();
        return call.condition(target.path(), true, true)
                .map(condition -> call.contentWrite(target.path(), condition)
                        .with(attributes)
                        .under(guard))
                .compose(write -> RangeWrite.wholeOrPart(call, write, bytes))
                .map(answer -> written(answer, attributes));
    }

    /** {@code X-OC-Mtime} of ownCloud: seconds since 1970. */
    private static Attributes attributes(MultiMap headers) {
        String text = headers.get("X-OC-Mtime");
        if (text == null) {
            return Attributes.NONE;
        }
        Long nanos = Dates.ofSeconds(text);
        if (nanos == null) {
            throw HttpErrors.invalid("X-OC-Mtime must be a number of seconds since 1970, up to the year 2262");
        }
        return new Attributes(null, null, null, null, nanos, null, Map.of(), null);
    }

    private static Response written(RevisionedReply answer, Attributes attributes) {
        Reply.Stated stated = (Reply.Stated) DavRefusals.made(answer);
        int status = stated.created() ? Response.CREATED : Response.NO_CONTENT;
        Response response = Preconditions.validated(Response.empty(status), stated.stat(), true);
        if (attributes.mtimeNanos() != null) {
            response = response.with("X-OC-Mtime", "accepted");
        }
        return response.at(answer);
    }
}
