package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Feature;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Set;

/** {@code /v1}: the version of the product and its features. */
final class VersionRoute {
    /** The version of the API, as in its path. */
    private static final int API = 1;

    private static final List<String> FEATURES = List.of(
            "fs",
            "list",
            "rename",
            "content",
            "batch",
            "watch",
            "protobuf",
            "cluster",
            "members",
            "backup",
            "conditions",
            "idempotency",
            "locks",
            "links",
            "special-files",
            "write-in-place",
            "anchors",
            "leases",
            "usage",
            "quotas",
            "find",
            "users",
            "webdav",
            "webhdfs",
            "read:linearizable",
            "read:lease",
            "read:quorum",
            "read:bounded",
            "read:at-least",
            "read:stale");

    /** Listed when all nodes have them. */
    private static final List<String> OF_LEVEL_12 =
            List.of("anchor-rights", "find-inode", "lock-waits", "successors", "temporary-files", "wide-delegations");

    private static final List<String> OF_LEVEL_13 = List.of("batched-chunks", "read-delegations", "short-pauses");

    private final String version;

    VersionRoute(String version) {
        this.version = version;
    }

    Resource resource() {
        return Resource.at(Access.USERS, "/v1").reads(HttpMethod.GET, Json.MEDIA_TYPE, this::version);
    }

    private Future<Response> version(Exchange call) {
        call.parameters().only(Set.of());
        return Future.succeededFuture(Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
            json.writeStartObject();
            json.writeStringField("version", version);
            json.writeNumberField("api", API);
            json.writeArrayFieldStart("features");
            for (String feature : FEATURES) {
                json.writeString(feature);
            }
            if (Feature.RIGHTS_IN_ANCHORS.isIn(call.service().featureLevel())) {
                for (String feature : OF_LEVEL_12) {
                    json.writeString(feature);
                }
            }
            if (call.has(Feature.SHORT_PAUSES)) {
                for (String feature : OF_LEVEL_13) {
                    json.writeString(feature);
                }
            }
            if (call.has(Feature.LATE_WRITES)) {
                json.writeString("late-writes");
            }
            json.writeEndArray();
            json.writeEndObject();
        })));
    }
}
