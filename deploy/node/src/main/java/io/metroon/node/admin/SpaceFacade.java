package io.metroon.node.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.node.content.SpaceAdmin;
import io.metroon.node.damage.ContentChecks;
import io.metroon.node.status.EncryptionStatus;
import io.metroon.node.status.SpaceStatus;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code /v1/space}: where the bytes are, and the operator's commands for the content store. */
public final class SpaceFacade implements Facade {
    private static final int LOCATION_LENGTH_MAX = 1_000;

    private final SpaceAdmin space;
    private final CheckRoute check;

    public SpaceFacade(SpaceAdmin space, ContentChecks checks) {
        this.space = space;
        check = new CheckRoute(checks);
    }

    @Override
    public List<Resource> resources() {
        return List.of(
                check.resource(),
                Resource.at(Access.USERS, "/v1/space").reads(HttpMethod.GET, Json.MEDIA_TYPE, this::status),
                Resource.at(Access.OPERATOR, "/v1/space/move").changes(HttpMethod.POST, Json.MEDIA_TYPE, this::move),
                Resource.at(Access.OPERATOR, "/v1/space/take-over")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::takeOver),
                Resource.at(Access.OPERATOR, "/v1/space/rotate-key")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::rotateKey),
                Resource.at(Access.OPERATOR, "/v1/space/sweep").changes(HttpMethod.POST, Json.MEDIA_TYPE, this::sweep));
    }

    private Future<Response> status(Exchange call) {
        call.parameters().only(Set.of());
        return call.here(space.status())
                .map(status ->
                        Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> write(json, status))));
    }

    private static void write(JsonGenerator json, SpaceStatus status) throws IOException {
        json.writeStartObject();
        json.writeStringField("bucket", status.bucket());
        json.writeNumberField("keepHours", status.keepHours());
        json.writeNumberField("liveBytes", status.liveBytes());
        json.writeNumberField("snapshotBytes", status.snapshotBytes());
        json.writeNumberField("trashBytes", status.trashBytes());
        json.writeNumberField("versionBytes", status.versions().usage().capped().bytes());
        json.writeNumberField("lockedVersionBytes", status.versions().lockedBytes());
        json.writeNumberField("lockedSnapshots", status.lockedSnapshots());
        ClusterRoutes.write(
                json, "lockedSnapshotBytes", status.lockedSnapshotBytes() < 0 ? null : status.lockedSnapshotBytes());
        json.writeNumberField("waitingBytes", status.waitingBytes());
        ClusterRoutes.write(json, "chunkBytes", status.chunkBytes() < 0 ? null : status.chunkBytes());
        json.writeArrayFieldStart("nodes");
        for (Map.Entry<Integer, Long> node : status.bytesToMove().entrySet()) {
            json.writeStartObject();
            json.writeStringField("id", node.getKey().toString());
            ClusterRoutes.write(json, "bytesToMove", node.getValue() < 0 ? null : node.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        if (status.encryption() != null) {
            write(json, status.encryption());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, EncryptionStatus encryption) throws IOException {
        json.writeObjectFieldStart("encryption");
        json.writeArrayFieldStart("recipients");
        for (String recipient : encryption.recipients()) {
            json.writeString(recipient);
        }
        json.writeEndArray();
        json.writeStringField("keyId", encryption.keyId());
        json.writeNumberField("keys", encryption.keys());
        json.writeBooleanField("bucket", encryption.bucket());
        json.writeBooleanField("plainChunks", encryption.plainChunks());
        json.writeBooleanField("archive", encryption.archive());
        json.writeEndObject();
    }

    private Future<Response> rotateKey(Exchange call) {
        call.parameters().only(Set.of());
        return call.requireNoBody()
                .compose(none -> call.here(space.rotateKey()))
                .compose(done -> status(call));
    }

    private static Future<StrictJsonObject> body(Exchange call, String member) {
        call.parameters().only(Set.of());
        return JsonBodies.read(call).map(body -> StrictJsonObject.parse(body, Set.of(member)));
    }

    private Future<Response> move(Exchange call) {
        return body(call, "to").compose(body -> {
            String location = body.text("to");
            if (location == null || location.length() > LOCATION_LENGTH_MAX) {
                throw HttpErrors.invalid(
                        "\"to\" is s3://BUCKET/PREFIX?PARAMETERS, with at most " + LOCATION_LENGTH_MAX + " characters");
            }
            return call.here(space.move(location)).map(begun -> Response.empty(Response.NO_CONTENT));
        });
    }

    private Future<Response> takeOver(Exchange call) {
        boolean force = call.parameters().only(Set.of("force")).flag("force", false);
        return call.requireNoBody()
                .compose(none -> call.here(space.takeOver(force)))
                .map(done -> Response.empty(Response.NO_CONTENT));
    }

    private Future<Response> sweep(Exchange call) {
        return body(call, "part")
                .compose(body -> {
                    long part = body.requiredCount("part");
                    if (part > 255) {
                        throw HttpErrors.invalid("\"part\" is 0 to 255");
                    }
                    return call.here(space.sweep((int) part));
                })
                .map(found -> Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                    json.writeStartObject();
                    json.writeNumberField("kept", found.kept());
                    json.writeNumberField("deleted", found.deleted());
                    json.writeNumberField("waiting", found.waiting());
                    json.writeNumberField("lacking", found.lacking());
                    json.writeEndObject();
                })));
    }
}
