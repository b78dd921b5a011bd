package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code /v1/find}: the entries at and below a path that meet some conditions, in pages. */
final class FindRoute {
    private static final Set<String> PARAMETERS = Set.of(
            "glob",
            "type",
            "owner",
            "group",
            "minSize",
            "maxSize",
            "modifiedAfter",
            "modifiedBefore",
            "xattr",
            "xattrValue",
            "maxDepth",
            "inode",
            "limit",
            "cursor",
            "after");
    private static final int LIMIT_DEFAULT = 1_000;
    private static final int LIMIT_MAX = 10_000;

    Resource resource() {
        return Resource.under(Access.USERS, "/v1/find")
                .atRevisions()
                .searching()
                .reads(HttpMethod.GET, Json.MEDIA_TYPE, FindRoute::find);
    }

    private static Future<Response> find(Exchange call) {
        QueryParameters parameters = call.parameters().only(PARAMETERS);
        byte[] after = parameters.bytes("after");
        Query query = new Query.Find(
                PathDecoder.decode(call.tail()).path(),
                search(parameters),
                parameters.integer("limit", 1, LIMIT_MAX, LIMIT_DEFAULT),
                parameters.text("cursor"),
                after == null ? null : PathDecoder.ofBytes(after));
        return call.query(query).map(answer -> {
            Reply.Found page = (Reply.Found) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> write(json, answer.revision(), page))
                    .at(answer);
        });
    }

    @SuppressWarnings("NullAway") // it doesn't see "byte @Nullable []" in the class files of another module
    private static Search search(QueryParameters parameters) {
        String types = parameters.text("type");
        String after = parameters.text("modifiedAfter");
        String before = parameters.text("modifiedBefore");
        String xattr = parameters.text("xattr");
        if (xattr == null ? parameters.has("xattrValue") : HiddenAttributes.has(xattr)) {
            throw HttpErrors.invalid("\"xattr\" must name an extended attribute");
        }
        Long inode = parameters.count("inode");
        if (inode != null && inode == 0) {
            throw HttpErrors.invalid("\"inode\" must be 1 or more");
        }
        return new Search(
                parameters.text("glob"),
                types == null
                        ? Set.of()
                        : Stream.of(types.split(",", -1))
                                .map(word -> QueryParameters.entryTypeOf("type", word))
                                .collect(Collectors.toSet()),
                parameters.text("owner"),
                parameters.text("group"),
                Objects.requireNonNullElse(parameters.count("minSize"), 0L),
                Objects.requireNonNullElse(parameters.count("maxSize"), Long.MAX_VALUE),
                after == null
                        ? Long.MIN_VALUE
                        : Math.min(Timestamps.parse("modifiedAfter", after), Long.MAX_VALUE - 1) + 1,
                before == null
                        ? Long.MAX_VALUE
                        : Math.max(Timestamps.parse("modifiedBefore", before), Long.MIN_VALUE + 1) - 1,
                xattr,
                parameters.bytes("xattrValue"),
                parameters.integer("maxDepth", 0, FilePath.DEPTH_MAX, Integer.MAX_VALUE),
                Objects.requireNonNullElse(inode, 0L));
    }

    private static void write(JsonGenerator json, long revision, Reply.Found page) throws IOException {
        json.writeNumberField("revision", revision);
        json.writeArrayFieldStart("entries");
        for (Stat entry : page.entries()) {
            StatJson.write(json, entry);
        }
        json.writeEndArray();
        json.writeArrayFieldStart("denied");
        for (FilePath directory : page.denied()) {
            json.writeStartObject();
            Json.writePath(json, "path", directory);
            json.writeEndObject();
        }
        json.writeEndArray();
        if (page.cursor() != null) {
            json.writeStringField("cursor", page.cursor());
        }
    }
}
