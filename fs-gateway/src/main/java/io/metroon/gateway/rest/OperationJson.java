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
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses an operation of a batch. */
final class OperationJson {
    private static final Map<String, Kind> KINDS = new TreeMap<>(Map.ofEntries(
            onPath(
                    "create",
                    OperationJson::create,
                    "type",
                    "target",
                    "targetBytes",
                    "parents",
                    "exists",
                    "major",
                    "minor",
                    "attributes",
                    "ifMatch",
                    "ifNoneMatch"),
            onPath("write", OperationJson::write, "content", "attributes", "ifMatch", "ifNoneMatch"),
            onPath(
                    "writeAt",
                    OperationJson::writeAt,
                    "offset",
                    "append",
                    "content",
                    "attributes",
                    "ifMatch",
                    "ifNoneMatch"),
            onPath("punch", OperationJson::punch, "offset", "length"),
            onPath("patch", OperationJson::patch, "follow", "attributes", "ifMatch", "ifNoneMatch"),
            onPath("delete", OperationJson::delete, "recursive", "ifMatch", "ifNoneMatch"),
            onPath("stat", OperationJson::stat, "follow"),
            onPath("list", OperationJson::list, "limit", "cursor", "glob"),
            onPath("read", OperationJson::read, "offset", "length"),
            onPath("ranges", OperationJson::ranges, "offset"),
            onPath("recover", members -> new Command.Lease(new LeaseChange.Recover(path(members)))),
            onPath("writer", members -> new Query.GetWriter(path(members))),
            kind("rename", NameRoutes::rename, NameRoutes.RENAME_MEMBERS),
            kind("link", NameRoutes::link, NameRoutes.LINK_MEMBERS),
            kind("copy", NameRoutes::copy, NameRoutes.LINK_MEMBERS),
            onPath("delegate", LeaseRoutes::delegate, "label", "wide", "files", "readOnly"),
            kind("stamp", LeaseRoutes::stamp, Set.of("lease", "inode", "time")),
            kind("lease", members -> new Query.GetLease(members.requiredCount("lease")), Set.of("lease")),
            kind("acquire", LeaseRoutes::acquire, Set.of("label")),
            kind(
                    "renew",
                    members -> new Command.Lease(new LeaseChange.Renew(members.requiredCount("lease"))),
                    Set.of("lease")),
            kind(
                    "end",
                    members -> new Command.Lease(new LeaseChange.End(members.requiredCount("lease"))),
                    Set.of("lease")),
            kind("open", LeaseRoutes::open, LeaseRoutes.OPEN_MEMBERS),
            kind(
                    "close",
                    members -> new Command.Lease(new LeaseChange.Close(LeaseRoutes.handle(members))),
                    Set.of("lease", "handle")),
            kind(
                    "lock",
                    members -> new Command.Lease(
                            new LeaseChange.Lock(LeaseRoutes.handle(members), LeaseRoutes.lock(members))),
                    LeaseRoutes.LOCK_MEMBERS),
            kind(
                    "wait",
                    members -> new Command.Lease(
                            new LeaseChange.Wait(LeaseRoutes.handle(members), LeaseRoutes.lock(members))),
                    LeaseRoutes.LOCK_MEMBERS),
            kind(
                    "conflict",
                    members -> new Query.GetConflict(LeaseRoutes.handle(members), LeaseRoutes.lock(members)),
                    LeaseRoutes.LOCK_MEMBERS)));

    private record Kind(Function<StrictJsonObject, Operation> reader, Set<String> members) {}

    private OperationJson() {}

    private static Map.Entry<String, Kind> kind(
            String word, Function<StrictJsonObject, Operation> reader, Set<String> members) {
        return Map.entry(word, new Kind(reader, members));
    }

    private static Map.Entry<String, Kind> onPath(
            String word, Function<StrictJsonObject, Operation> reader, String... more) {
        Set<String> members = new HashSet<>(List.of(more));
        members.addAll(List.of("path", "pathBytes", "anchor"));
        return kind(word, reader, members);
    }

    private static FilePath path(StrictJsonObject members) {
        return members.path("path", "anchor");
    }

    /** Parses an operation of a client, with its idempotency key. */
    static Command.Keyed parse(JsonNode object, String what, String client) {
        String word = object.path("op").asText();
        Kind kind = KINDS.get(word);
        if (kind == null) {
            throw HttpErrors.invalid(what + " must have \"op\", one of " + String.join(", ", KINDS.keySet()));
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
                path(members),
                type,
                target,
                members.flag("parents"),
                AttributesJson.of(members.value("attributes"), "attributes"),
                FileRoutes.ifExists(members.text("exists")),
                condition(members, false),
                FileRoutes.device(type, members.count("major"), members.count("minor")));
    }

    private static byte[] content(StrictJsonObject members) {
        JsonNode content = members.value("content");
        if (content == null) {
            throw HttpErrors.invalid("\"content\" is required");
        }
        return StrictJsonObject.base64("content", content);
    }

    private static Command.Write writeAt(StrictJsonObject members) {
        return new Command.Write(
                path(members),
                ContentRoutes.offset(members.count("offset"), members.flag("append")),
                new Command.Data.Bytes(content(members)),
                AttributesJson.of(members.value("attributes"), "attributes"),
                condition(members, true));
    }

    private static Command.Write punch(StrictJsonObject members) {
        Command.Data hole = new Command.Data.Hole(members.requiredCount("length"));
        return new Command.Write(path(members), members.requiredCount("offset"), hole, Attributes.NONE, Condition.NONE);
    }

    private static Command.PutContent write(StrictJsonObject members) {
        return new Command.PutContent(
                path(members),
                content(members),
                AttributesJson.of(members.value("attributes"), "attributes"),
                condition(members, true));
    }

    private static Command.SetAttributes patch(StrictJsonObject members) {
        return new Command.SetAttributes(
                path(members),
                members.flag("follow", true),
                false,
                AttributesJson.of(members.value("attributes"), "attributes"),
                condition(members, false));
    }

    private static Command.Delete delete(StrictJsonObject members) {
        return new Command.Delete(path(members), members.flag("recursive"), false, condition(members, false));
    }

    private static Condition condition(StrictJsonObject members, boolean content) {
        return Preconditions.of(members.text("ifMatch"), members.text("ifNoneMatch"), content);
    }

    private static Query.GetStat stat(StrictJsonObject members) {
        return new Query.GetStat(path(members), members.flag("follow", true), false);
    }

    private static Query.GetPage list(StrictJsonObject members) {
        return new Query.GetPage(
                path(members),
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

    private static Query.GetRange ranges(StrictJsonObject members) {
        return new Query.GetRange(path(members), members.count("offset", 0), ContentRoutes.TO_THE_END);
    }

    private static Operation read(StrictJsonObject members) {
        return read(path(members), members.count("offset", 0), members.count("length"));
    }

    /** The read of a part, or without a length of the whole content. */
    static Operation read(FilePath path, long offset, @Nullable Long length) {
        if (length == null ? offset != 0 : length > BatchRoutes.READ_BYTES_MAX) {
            throw HttpErrors.invalid("the read of a part needs a \"length\" of at most " + BatchRoutes.READ_BYTES_MAX
                    + "; GET /v1/content/PATH streams more");
        }
        return length == null ? new Query.GetContent(path) : new Query.GetRange(path, offset, length);
    }
}
