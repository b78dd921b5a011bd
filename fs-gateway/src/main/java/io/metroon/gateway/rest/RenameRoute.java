package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.rest.RestResponses.Representation;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code POST /v1/rename}: moves an entry. */
final class RenameRoute {
    private static final Set<String> MEMBERS =
            Set.of("from", "fromBytes", "to", "toBytes", "mode", "fromVersion", "toVersion");

    Resource resource() {
        return Resource.at(Access.USERS, "/v1/rename")
                .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::rename)
                .orAs(Format.PROTOBUF.mediaType());
    }

    private Future<Response> rename(Exchange call) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "say \"fromVersion\" and \"toVersion\"");
        return JsonBodies.read(call).compose(body -> {
            Command command = command(StrictJsonObject.parse(body, MEMBERS));
            return call.execute(command, body)
                    .map(answer -> RestResponses.changed(call, answer, Representation.ATTRIBUTES));
        });
    }

    /** Parses a rename. */
    static Command.Rename command(StrictJsonObject members) {
        return new Command.Rename(
                members.path("from"),
                members.path("to"),
                mode(members.text("mode")),
                members.count("fromVersion"),
                members.count("toVersion"));
    }

    private static RenameMode mode(@Nullable String word) {
        if (word == null) {
            return RenameMode.NOREPLACE;
        }
        return switch (word) {
            case "replace" -> RenameMode.REPLACE;
            case "noreplace" -> RenameMode.NOREPLACE;
            case "exchange" -> RenameMode.EXCHANGE;
            default -> throw HttpErrors.invalid("\"mode\" must be replace, noreplace or exchange");
        };
    }
}
