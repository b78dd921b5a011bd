package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.TrashItem;
import io.metroon.namespace.model.TrashLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** {@code /v1/trash} and {@code /v1/undelete}: directories that were deleted with their entries. */
final class TrashRoutes {
    private static final Set<String> UNDELETE_MEMBERS = Set.of("path", "pathBytes", "to", "toBytes", "id");
    private static final Set<String> LIMIT_MEMBERS = Set.of("keepSeconds", "bytesMax");
    private static final Pattern ID = Pattern.compile("[1-9]\\d{0,17}");

    List<Resource> resources() {
        return List.of(
                Resource.at(Access.USERS, "/v1/trash")
                        .atRevisions()
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, TrashRoutes::list)
                        .changes(HttpMethod.PUT, Json.MEDIA_TYPE, TrashRoutes::setLimits)
                        .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, TrashRoutes::empty),
                Resource.at(Access.USERS, "/v1/undelete")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, TrashRoutes::undelete));
    }

    /** The id in the only parameter of a request, which may be absent. */
    private static long id(Exchange call, String parameter) {
        String text = call.parameters().only(Set.of(parameter)).text(parameter);
        if (text != null && !ID.matcher(text).matches()) {
            throw HttpErrors.invalid('"' + parameter + "\" must be an id from GET /v1/trash");
        }
        return text == null ? TrashChange.NO_ID : Long.parseLong(text);
    }

    private static Future<Response> change(Exchange call, TrashChange change, Buffer body) {
        Preconditions.requireNone(call.headers(), "use the id of a deleted directory");
        return call.execute(new Command.Trash(change), body)
                .map(answer -> RestResponses.changed(call, answer, RestResponses.Representation.ATTRIBUTES));
    }

    private static Future<Response> undelete(Exchange call) {
        call.parameters().only(Set.of());
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, UNDELETE_MEMBERS);
            FilePath path = members.path("path");
            long id = Objects.requireNonNullElse(members.count("id"), TrashChange.NO_ID);
            FilePath to = Objects.requireNonNullElse(members.optionalPath("to"), path);
            return change(call, new TrashChange.Undelete(path, id, to), body);
        });
    }

    private static Future<Response> empty(Exchange call) {
        TrashChange change = new TrashChange.Empty(id(call, "id"));
        return call.requireNoBody().compose(none -> change(call, change, Buffer.buffer()));
    }

    private static Future<Response> setLimits(Exchange call) {
        call.parameters().only(Set.of());
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, LIMIT_MEMBERS);
            Long seconds = members.count("keepSeconds");
            Long bytes = members.count("bytesMax");
            if (seconds == null || bytes == null) {
                throw HttpErrors.invalid("\"keepSeconds\" and \"bytesMax\" are required");
            }
            return change(call, new TrashChange.SetLimits(new TrashLimits(seconds * 1_000, bytes)), body);
        });
    }

    private static Future<Response> list(Exchange call) {
        return call.query(new Query.GetTrash(id(call, "after"))).map(answer -> {
            Reply.Trash page = (Reply.Trash) RestResponses.accepted(answer);
            return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> write(json, page)))
                    .at(answer.revision());
        });
    }

    private static void write(JsonGenerator json, Reply.Trash page) throws IOException {
        json.writeStartObject();
        json.writeNumberField("keepSeconds", page.limits().keepMillis() / 1_000);
        json.writeNumberField("bytesMax", page.limits().bytesMax());
        json.writeArrayFieldStart("items");
        for (TrashItem item : page.items()) {
            write(json, item);
        }
        json.writeEndArray();
        json.writeBooleanField("more", page.more());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, TrashItem item) throws IOException {
        json.writeStartObject();
        json.writeNumberField("id", item.id());
        Json.writePath(json, "path", item.path());
        if (!item.user().isEmpty()) {
            json.writeStringField("user", item.user());
        }
        json.writeStringField("deleted", Timestamps.format(item.deletedNanos()));
        json.writeNumberField("entries", item.usage().entries());
        json.writeNumberField("bytes", item.usage().bytes());
        json.writeBooleanField("counted", item.counted());
        json.writeEndObject();
    }
}
