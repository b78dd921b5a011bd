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
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code POST /v1/rename} moves an entry, and {@code POST /v1/link} gives it another name. */
final class NameRoutes {
    static final Set<String> LINK_MEMBERS = Set.of("from", "fromBytes", "fromAnchor", "to", "toBytes", "toAnchor");
    static final Set<String> RENAME_MEMBERS =
            Set.of("from", "fromBytes", "fromAnchor", "to", "toBytes", "toAnchor", "mode", "fromVersion", "toVersion");

    List<Resource> resources() {
        return List.of(
                Resource.at(Access.USERS, "/v1/rename")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, call -> {
                            Preconditions.requireNone(call.headers(), "say \"fromVersion\" and \"toVersion\"");
                            return change(call, RENAME_MEMBERS, NameRoutes::rename);
                        })
                        .orAs(Format.PROTOBUF.mediaType()),
                Resource.at(Access.USERS, "/v1/link")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, call -> {
                            Preconditions.requireNone(call.headers(), "say \"fromAnchor\"");
                            return change(call, LINK_MEMBERS, NameRoutes::link);
                        })
                        .orAs(Format.PROTOBUF.mediaType()));
    }

    private static Future<Response> change(
            Exchange call, Set<String> members, Function<StrictJsonObject, Command> parser) {
        call.parameters().only(Set.of());
        return JsonBodies.read(call)
                .compose(body -> call.execute(parser.apply(StrictJsonObject.parse(body, members)), body)
                        .map(answer -> RestResponses.changed(call, answer, Representation.ATTRIBUTES)));
    }

    static Command.Link link(StrictJsonObject members) {
        return new Command.Link(members.path("from", "fromAnchor"), members.path("to", "toAnchor"));
    }

    /** For batches. */
    static Command.Copy copy(StrictJsonObject members) {
        return new Command.Copy(members.path("from", "fromAnchor"), false, members.path("to", "toAnchor"), false);
    }

    static Command.Rename rename(StrictJsonObject members) {
        return new Command.Rename(
                members.path("from", "fromAnchor"),
                members.path("to", "toAnchor"),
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
