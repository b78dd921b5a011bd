package io.metroon.gateway.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.EntryType;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses an operation of a batch. */
final class OperationJson {
    private static final Map<String, Kind> KINDS = Map.of(
            "create",
            new Kind(
                    OperationJson::create,
                    Set.of(
                            "path",
                            "pathBytes",
                            "type",
                            "target",
                            "targetBytes",
                            "parents",
                            "exists",
                            "attributes",
                            "ifMatch",
                            "ifNoneMatch")),
            "write",
            new Kind(
                    OperationJson::write,
                    Set.of("path", "pathBytes", "content", "attributes", "ifMatch", "ifNoneMatch")),
            "patch",
            new Kind(
                    OperationJson::patch,
                    Set.of("path", "pathBytes", "follow", "attributes", "ifMatch", "ifNoneMatch")),
            "delete",
            new Kind(OperationJson::delete, Set.of("path", "pathBytes", "recursive", "ifMatch", "ifNoneMatch")),
            "rename",
            new Kind(
                    RenameRoute::command,
                    Set.of("from", "fromBytes", "to", "toBytes", "mode", "fromVersion", "toVersion")),
            "stat",
            new Kind(OperationJson::stat, Set.of("path", "pathBytes", "follow")),
            "list",
            new Kind(OperationJson::list, Set.of("path", "pathBytes", "limit", "cursor", "glob")),
            "read",
            new Kind(OperationJson::read, Set.of("path", "pathBytes")));

    private record Kind(Function<StrictJsonObject, Operation> reader, Set<String> members) {}

    private OperationJson() {}

    /** Parses an operation of a client, with its idempotency key. */
    static Command.Keyed parse(JsonNode object, String what, String client) {
        String word = object.path("op").asText();
        Kind kind = KINDS.get(word);
        if (kind == null) {
            throw HttpErrors.invalid(
                    what + " must have \"op\": create, write, patch, delete, rename, stat, list or read");
        }
        StrictJsonObject members = StrictJsonObject.of(object, what, kind.members(), Set.of("op", "key"));
        return new Command.Keyed(kind.reader().apply(members), key(members, client));
    }

    private static @Nullable IdempotencyKey key(StrictJsonObject members, String client) {
        String key = members.text("key");
        return key == null ? null : RequestHeaders.idempotencyKey(client, key, members.bytes());
    }

    private static Command.Create create(StrictJsonObject members) {
        String word = members.text("type");
        EntryType type = word == null ? EntryType.FILE : QueryParameters.entryTypeOf("type", word);
        byte[] target = members.bytes("target");
        FileRoutes.requireAgreement(type, false, target != null);
        return new Command.Create(
                members.path("path"),
                type,
                target,
                members.flag("parents"),
                AttributesJson.of(members.value("attributes"), "attributes"),
                FileRoutes.ifExists(members.text("exists")),
                condition(members, false));
    }

    private static Command.PutContent write(StrictJsonObject members) {
        JsonNode content = members.value("content");
        if (content == null) {
            throw HttpErrors.invalid("\"content\" is required");
        }
        return new Command.PutContent(
                members.path("path"),
                StrictJsonObject.base64("content", content),
                AttributesJson.of(members.value("attributes"), "attributes"),
                condition(members, true));
    }

    private static Command.SetAttributes patch(StrictJsonObject members) {
        return new Command.SetAttributes(
                members.path("path"),
                members.flag("follow", true),
                false,
                AttributesJson.of(members.value("attributes"), "attributes"),
                condition(members, false));
    }

    private static Command.Delete delete(StrictJsonObject members) {
        return new Command.Delete(members.path("path"), members.flag("recursive"), false, condition(members, false));
    }

    private static Condition condition(StrictJsonObject members, boolean content) {
        return Preconditions.of(members.text("ifMatch"), members.text("ifNoneMatch"), content);
    }

    private static Query.GetStat stat(StrictJsonObject members) {
        return new Query.GetStat(members.path("path"), members.flag("follow", true), false);
    }

    private static Query.GetPage list(StrictJsonObject members) {
        return new Query.GetPage(
                members.path("path"),
                limit(members.count("limit")),
                FileRoutes.cursor(members.text("cursor")),
                members.text("glob"));
    }

    /** Checks how many entries a page may have; absent for the default. */
    static int limit(@Nullable Long given) {
        long limit = Objects.requireNonNullElse(given, (long) FileRoutes.PAGE_ENTRIES_DEFAULT);
        if (limit < 1 || limit > FileRoutes.PAGE_ENTRIES_MAX) {
            throw HttpErrors.invalid("\"limit\" must be an integer from 1 to " + FileRoutes.PAGE_ENTRIES_MAX);
        }
        return (int) limit;
    }

    private static Query.GetContent read(StrictJsonObject members) {
        return new Query.GetContent(members.path("path"));
    }
}
