package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.auth.Sealed;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.version.FileVersion;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionQuery;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /v1/versioning/PATH} and {@code /v1/versions/PATH}: whether versions are kept at a path, and those versions. */
record HistoryRoutes(NodeInfo node) {
    private static final Set<String> SETTINGS = Set.of("state", "keepSeconds", "keepCount", "lockSeconds", "lockMode");
    private static final int PAGE_MAX = 1_000;

    List<Resource> resources() {
        return List.of(
                Resource.under(Access.USERS, "/v1/versioning")
                        .atRevisions()
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, HistoryRoutes::status)
                        .changes(HttpMethod.PATCH, Json.MEDIA_TYPE, HistoryRoutes::configure),
                Resource.under(Access.USERS, "/v1/versions")
                        .atRevisions()
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, this::list)
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::restore)
                        .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, this::purge));
    }

    private static FilePath path(Exchange call) {
        Preconditions.requireNone(call.headers(), "use the id of a version");
        return PathDecoder.decode(call.tail()).path();
    }

    private static Future<Response> status(Exchange call) {
        call.parameters().only(Set.of());
        return call.query(new Query.OnVersions(new VersionQuery.Status(path(call))))
                .map(answer -> {
                    Reply.VersionStatus status = (Reply.VersionStatus) RestResponses.accepted(answer);
                    return RestResponses.object(Response.OK, json -> write(json, status))
                            .at(answer);
                });
    }

    private static void write(JsonGenerator json, Reply.VersionStatus status) throws IOException {
        VersionSettings settings = status.settings();
        json.writeStringField("state", word(settings.state()));
        if (status.directory() != null) {
            Json.writePath(json, "directory", status.directory());
            json.writeNumberField("keepSeconds", settings.keepMillis() / 1_000);
            json.writeNumberField("keepCount", settings.keepCount());
            json.writeStringField("completeSince", Timestamps.format(status.completeSinceNanos()));
        }
        if (settings.lockable()) {
            json.writeNumberField("lockSeconds", settings.lockMillis() / 1_000);
            json.writeStringField("lockMode", word(settings.lockMode()));
        }
        json.writeNumberField("versions", status.totals().usage().entries());
        json.writeNumberField("bytes", status.totals().usage().capped().bytes());
        json.writeNumberField("lockedBytes", status.totals().lockedBytes());
    }

    private static Future<Response> configure(Exchange call) {
        call.parameters().only(Set.of());
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, SETTINGS);
            VersionChange change = new VersionChange.Configure(
                    path(call),
                    constant(members, "state", VersionSettings.State.values()),
                    millis(members, "keepSeconds"),
                    members.count("keepCount"),
                    constant(members, "lockMode", VersionLock.Mode.values()),
                    millis(members, "lockSeconds"));
            return call.execute(new Command.OnVersions(change), body)
                    .map(answer -> RestResponses.changed(call, answer, RestResponses.Representation.ATTRIBUTES));
        });
    }

    private static @Nullable Long millis(StrictJsonObject members, String name) {
        Long seconds = members.count(name);
        return seconds == null ? null : TimeUnit.SECONDS.toMillis(seconds);
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static <E extends Enum<E>> @Nullable E constant(StrictJsonObject members, String name, E[] all) {
        String text = members.text(name);
        return text == null
                ? null
                : Stream.of(all)
                        .filter(one -> word(one).equals(text))
                        .findAny()
                        .orElseThrow(() -> HttpErrors.invalid('"' + name + "\" must be one of "
                                + Stream.of(all).map(HistoryRoutes::word).toList()));
    }

    private Future<Response> list(Exchange call) {
        QueryParameters parameters = call.parameters().only(Set.of("limit", "cursor"));
        VersionQuery query =
                new VersionQuery.Page(path(call), parameters.integer("limit", 1, PAGE_MAX, PAGE_MAX), cursor(call));
        return call.query(new Query.OnVersions(query)).map(answer -> {
            Reply.VersionPage page = (Reply.VersionPage) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> {
                        json.writeArrayFieldStart("versions");
                        for (FileVersion version : page.versions()) {
                            write(json, version);
                        }
                        json.writeEndArray();
                        writeCursor(call, json, page.cursor());
                    })
                    .at(answer);
        });
    }

    private static void write(JsonGenerator json, FileVersion version) throws IOException {
        VersionInfo info = version.info();
        json.writeStartObject();
        json.writeNumberField("id", info.id());
        Json.writePath(json, "path", version.stat().path());
        json.writeStringField("time", Timestamps.format(info.writtenNanos()));
        if (version.untilNanos() != 0) {
            json.writeStringField("until", Timestamps.format(version.untilNanos()));
        }
        if (!info.user().isEmpty()) {
            json.writeStringField("user", info.user());
        }
        VersionLock longest = info.lock().longest();
        RetentionLock retention = longest.retention();
        if (retention != null) {
            json.writeStringField(
                    "lockedUntil", Instant.ofEpochMilli(retention.untilMillis()).toString());
            json.writeStringField("lockMode", word(longest.mode()));
        }
        json.writeBooleanField("legalHold", info.lock().held());
        if (!version.isMarker()) {
            json.writeFieldName("stat");
            StatJson.write(json, version.stat());
        }
        json.writeEndObject();
    }

    private Future<Response> restore(Exchange call) {
        QueryParameters parameters = call.parameters().only(Set.of("at", "id", "cursor"));
        return step(
                call, new VersionChange.Restore(path(call), timeOrId(parameters, "at"), id(parameters), cursor(call)));
    }

    private Future<Response> purge(Exchange call) {
        QueryParameters parameters = call.parameters().only(Set.of("before", "id", "bypassGovernance", "cursor"));
        return step(
                call,
                new VersionChange.Purge(
                        path(call),
                        timeOrId(parameters, "before"),
                        id(parameters),
                        parameters.flag("bypassGovernance", false),
                        cursor(call)));
    }

    /** The time in a parameter; 0 if an id stands in its place. */
    private static long timeOrId(QueryParameters parameters, String name) {
        String time = parameters.text(name);
        if ((time != null) == parameters.has("id")) {
            throw HttpErrors.invalid("exactly one of \"" + name + "\" and \"id\" is required");
        }
        return time == null ? 0 : Timestamps.parse(name, time);
    }

    private static long id(QueryParameters parameters) {
        return Objects.requireNonNullElse(parameters.count("id"), VersionChange.NO_ID);
    }

    private Future<Response> step(Exchange call, VersionChange change) {
        return call.requireNoBody()
                .compose(none -> call.execute(new Command.OnVersions(change), Buffer.buffer()))
                .map(answer -> {
                    VersionStep step = ((Reply.Stepped) RestResponses.accepted(answer)).step();
                    return RestResponses.object(Response.OK, json -> {
                                json.writeNumberField("restored", step.restored());
                                json.writeNumberField("removed", step.removed());
                                json.writeNumberField("skipped", step.skipped());
                                json.writeNumberField("unfinished", step.unfinished());
                                json.writeBooleanField("complete", step.complete());
                                writeCursor(call, json, step.cursor());
                            })
                            .at(answer);
                });
    }

    /** A cursor may name a version that the caller must not know of, so it is encrypted. It fits only its own method and path. */
    private String cursorSecret(Exchange call) {
        return node.cursorSecret() + ' ' + call.method() + ' ' + path(call);
    }

    /** One that has not moved keeps its text, which tells the client to pause. */
    private void writeCursor(Exchange call, JsonGenerator json, byte @Nullable [] cursor) throws IOException {
        String before = call.parameters().text("cursor");
        if (cursor != null) {
            json.writeStringField(
                    "cursor",
                    before != null && Arrays.equals(cursor, cursor(call))
                            ? before
                            : Base64.getUrlEncoder()
                                    .withoutPadding()
                                    .encodeToString(Sealed.seal(cursorSecret(call), cursor)));
        }
    }

    private byte[] cursor(Exchange call) {
        String text = call.parameters().text("cursor");
        return text == null
                ? new byte[0]
                : Optional.of(text)
                        .filter(some -> some.matches("[A-Za-z0-9_-]+") && some.length() % 4 != 1)
                        .flatMap(some -> Sealed.open(
                                cursorSecret(call), Base64.getUrlDecoder().decode(some)))
                        .orElseThrow(
                                () -> HttpErrors.invalid("invalid \"cursor\": use the value from the previous answer"));
    }
}
