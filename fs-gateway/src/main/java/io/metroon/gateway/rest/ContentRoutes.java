package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.content.DataRange;
import io.metroon.gateway.facade.ContentResponse;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.RangeWrite;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.rest.RestResponses.Representation;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.version.VersionQuery;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code /v1/content/PATH}: the content of files. */
final class ContentRoutes {
    /** The length of a part that goes to the end of any file. */
    static final long TO_THE_END = 1L << 53;

    private static final Set<String> PUT_PARAMETERS = Set.of("anchor");
    private static final Set<String> READ_PARAMETERS = Set.of("anchor", "offset", "length", "stat");
    private static final Set<String> RANGES_PARAMETERS = Set.of("anchor", "offset", "ranges");
    private static final Set<String> PATCH_PARAMETERS =
            Set.of("anchor", "offset", "append", "hole", "attributes", "minSize");
    private static final int MESSAGE_CONTENT_MAX = 16 << 20;

    Resource resource() {
        return Resource.under(Access.USERS, Representation.CONTENT.prefix())
                .atRevisions()
                .serves(HttpMethod.GET, this::get)
                .serves(HttpMethod.HEAD, this::get)
                .changes(HttpMethod.PUT, Json.MEDIA_TYPE, this::put)
                .changes(HttpMethod.PATCH, Json.MEDIA_TYPE, this::patch)
                .orAs(Format.PROTOBUF.mediaType());
    }

    /** The file that a request names. A path with a trailing slash names a directory and is refused. */
    private static FilePath file(Exchange call) {
        Target target = FileRoutes.target(call);
        if (target.mustBeDirectory()) {
            throw HttpErrors.invalid("a path with a trailing slash names a directory, which has no content");
        }
        return target.path();
    }

    private Future<Response> get(Exchange call) {
        QueryParameters parameters = call.parameters();
        if (parameters.flag("ranges", false)) {
            return ranges(call, parameters.only(RANGES_PARAMETERS));
        }
        Long version = parameters.count("version");
        if (version != null) {
            parameters.only(Set.of("version"));
            call.requireAcceptable(ContentResponse.MEDIA_TYPE);
            return call.query(new Query.OnVersions(new VersionQuery.Content(file(call), version)))
                    .map(answer -> ContentResponse.of(
                            call, call.contentOf(RestResponses.accepted(answer), answer.revision())));
        }
        boolean withStat = parameters.only(READ_PARAMETERS).flag("stat", false);
        call.requireAcceptable(withStat ? Format.PROTOBUF.mediaType() : ContentResponse.MEDIA_TYPE);
        if (!withStat && !parameters.has("offset") && !parameters.has("length")) {
            return call.read(file(call)).map(content -> ContentResponse.of(call, content));
        }
        long offset = Objects.requireNonNullElse(parameters.count("offset"), 0L);
        long length = Objects.requireNonNullElse(parameters.count("length"), TO_THE_END);
        if (withStat) {
            Preconditions.requireNone(call.headers(), "compare the stat");
            if (length > MESSAGE_CONTENT_MAX) {
                throw HttpErrors.invalid("\"stat\" needs a \"length\" of at most " + MESSAGE_CONTENT_MAX);
            }
        }
        return call.read(file(call), offset, length).compose(content -> {
            long first = Math.min(offset, content.stat().size());
            long count = Math.min(length, content.stat().size() - first);
            return withStat
                    ? message(content, first, (int) count)
                    : Future.succeededFuture(ContentResponse.ofPart(call, content, first, count));
        });
    }

    /** A {@code ResultMessage} whose last field is the content. A short one takes one write to the socket, others are streamed. */
    private static Future<Response> message(ContentRead content, long first, int length) {
        if (content.stat().type().isSpecial()) {
            throw HttpErrors.invalid(content.stat().path() + ": not a regular file");
        }
        Buffer head = ReplyProtobuf.beforeContent(content.stat(), length);
        String type = Format.PROTOBUF.mediaType();
        Future<Response> response = length <= BatchRoutes.READ_BYTES_MAX
                ? content.bytes(first, length).map(bytes -> Response.whole(Response.OK, type, head.appendBuffer(bytes)))
                : Future.succeededFuture(Response.measured(
                        Response.OK,
                        type,
                        (long) head.length() + length,
                        out -> content.writeTo(out.after(head), first, length)));
        return response.map(made -> made.at(content.revision()));
    }

    private static Future<Response> ranges(Exchange call, QueryParameters parameters) {
        call.requireAcceptable(Json.MEDIA_TYPE);
        Preconditions.requireNone(call.headers(), "compare the stat");
        long offset = Objects.requireNonNullElse(parameters.count("offset"), 0L);
        return call.query(new Query.GetRange(file(call), offset, TO_THE_END)).map(answer -> {
            Reply.Range range = (Reply.Range) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> writeRanges(json, range))
                    .at(answer);
        });
    }

    /** Writes the stat and where the file has data, as two members. */
    static void writeRanges(JsonGenerator json, Reply.Range range) throws IOException {
        json.writeFieldName("stat");
        StatJson.write(json, range.stat());
        json.writeObjectFieldStart("ranges");
        json.writeArrayFieldStart("data");
        for (DataRange data : DataRange.of(range.extent())) {
            json.writeStartObject();
            json.writeNumberField("offset", data.offset());
            json.writeNumberField("length", data.length());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeNumberField("end", range.extent().end());
        json.writeEndObject();
    }

    private Future<Response> put(Exchange call) {
        call.parameters().only(PUT_PARAMETERS);
        FilePath path = file(call);
        ReadStream<Buffer> bytes = body(call);
        return call.condition(path, true, true)
                .compose(condition -> RangeWrite.wholeOrPart(call, call.contentWrite(path, condition), bytes))
                .map(answer -> RestResponses.changed(call, answer, Representation.CONTENT));
    }

    private static ReadStream<Buffer> body(Exchange call) {
        if (!call.declaresBody()) {
            throw HttpErrors.lengthRequired();
        }
        return call.bytes();
    }

    private Future<Response> patch(Exchange call) {
        QueryParameters parameters = call.parameters().only(PATCH_PARAMETERS);
        FilePath path = file(call);
        long offset = offset(parameters.count("offset"), parameters.flag("append", false));
        if (call.headers().contains(HttpHeaders.CONTENT_RANGE)) {
            throw HttpErrors.invalid("Content-Range is for PUT; here \"offset\" tells where the bytes go");
        }
        byte[] json = parameters.bytes("attributes");
        Attributes attributes = json == null ? Attributes.NONE : AttributesJson.parse(Buffer.buffer(json));
        Long hole = parameters.count("hole");
        return (hole == null ? write(call, path, offset, attributes) : punch(call, path, offset, hole, attributes))
                .map(answer -> RestResponses.changed(call, answer, Representation.CONTENT));
    }

    /** Where a write begins. */
    static long offset(@Nullable Long offset, boolean append) {
        if (append == (offset != null)) {
            throw HttpErrors.invalid("exactly one of \"offset\" and \"append\" is required");
        }
        return offset == null ? Command.Write.APPEND : offset;
    }

    private static Future<RevisionedReply> write(Exchange call, FilePath path, long offset, Attributes attributes) {
        long sizeMin = Objects.requireNonNullElse(call.parameters().count("minSize"), 0L);
        ReadStream<Buffer> bytes = body(call);
        return requireInPlace(call)
                .compose(able -> call.condition(path, true, true))
                .compose(condition -> call.write(
                        call.contentWrite(path, condition)
                                .with(attributes)
                                .at(new ContentWrite.Place(offset, false, 0, sizeMin, call::hasLeft)),
                        bytes));
    }

    /** Refuses for good, so that a client can turn to {@code Content-Range}. This node may only be behind, so it catches up first. */
    private static Future<Void> requireInPlace(Exchange call) {
        if (call.writesInPlace()) {
            return Future.succeededFuture();
        }
        return call.query(new Query.GetStat(FilePath.ROOT, false, false), new ReadMode.Linearizable(), call.timeout())
                .map(current -> {
                    if (!call.writesInPlace()) {
                        throw HttpErrors.invalid(
                                "writes in place need feature level 11: upgrade all nodes, or use PUT with Content-Range");
                    }
                    return null;
                });
    }

    private static Future<RevisionedReply> punch(
            Exchange call, FilePath path, long offset, long length, Attributes attributes) {
        if (call.parameters().has("minSize")) {
            throw HttpErrors.invalid("\"minSize\" is not for a \"hole\"");
        }
        if (offset == Command.Write.APPEND) {
            throw HttpErrors.invalid("\"hole\" needs an \"offset\"; to extend a file, set its size");
        }
        return call.requireNoBody()
                .compose(none -> call.condition(path, true, true))
                .compose(condition -> call.execute(
                        new Command.Write(path, offset, new Command.Data.Hole(length), attributes, condition),
                        Buffer.buffer()));
    }
}
