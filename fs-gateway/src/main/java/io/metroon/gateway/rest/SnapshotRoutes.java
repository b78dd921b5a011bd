package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.model.Difference;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.SnapshotSchedule;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code /v1/snapshots/PATH}, {@code /v1/rollback} and {@code /v1/restore}: the snapshots of a directory, and the ways back to them. */
final class SnapshotRoutes {
    private static final Set<String> PARAMETERS = Set.of("name");
    private static final Set<String> SCHEDULE_PARAMETERS = Set.of("schedule");
    private static final Set<String> SCHEDULE_MEMBERS = Set.of("everySeconds", "keep", "lockSeconds");
    private static final Set<String> READ_PARAMETERS = Set.of("from", "to", "limit", "cursor");
    private static final Set<String> NEW_MEMBERS = Set.of("held", "lockSeconds");
    private static final Set<String> ROLLBACK_MEMBERS = Set.of("path", "pathBytes", "snapshot", "snapshotBytes");
    private static final Set<String> RESTORE_MEMBERS = Set.of("from", "fromBytes", "to", "toBytes");
    private static final Set<String> CHANGED_MEMBERS = Set.of("name", "nameBytes", "held", "lockSeconds");

    /** Clocks that differ by less don't change the end that a list shows for a lock. */
    private static final long DRIFT_MILLIS = 60_000;

    List<Resource> resources() {
        return List.of(
                Resource.under(Access.USERS, "/v1/snapshots")
                        .atRevisions()
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, SnapshotRoutes::read)
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, SnapshotRoutes::create)
                        .changes(HttpMethod.PUT, Json.MEDIA_TYPE, SnapshotRoutes::schedule)
                        .changes(HttpMethod.PATCH, Json.MEDIA_TYPE, SnapshotRoutes::alter)
                        .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, SnapshotRoutes::delete),
                Resource.at(Access.USERS, "/v1/rollback")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, SnapshotRoutes::rollBack),
                Resource.at(Access.USERS, "/v1/restore")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, SnapshotRoutes::restore));
    }

    private static Future<Response> restore(Exchange call) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "a restore keeps what it replaces");
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, RESTORE_MEMBERS);
            SnapshotChange.Restore change = SnapshotChange.Restore.of(
                    members.path("from"), members.optionalPath("to"), DirectorySnapshot.nameAt(Instant.now()));
            return call.execute(new Command.Snapshot(change), body).map(answer -> restored(change.target(), answer));
        });
    }

    private static Response restored(FilePath path, RevisionedReply answer) {
        Reply.Snapshots reply = (Reply.Snapshots) RestResponses.accepted(answer);
        List<DirectorySnapshot> kept = reply.snapshots();
        return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                    json.writeStartObject();
                    Json.writePath(json, "path", path);
                    if (!kept.isEmpty()) {
                        json.writeFieldName("kept");
                        write(json, kept.get(0));
                    }
                    writeRestoring(json, reply);
                    json.writeEndObject();
                }))
                .at(answer);
    }

    private static Future<Response> cost(Exchange call) {
        return call.query(new Query.GetSnapshotCost(path(call), name(call))).map(answer -> {
            Reply.SnapshotCost cost = (Reply.SnapshotCost) RestResponses.accepted(answer);
            return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                        json.writeStartObject();
                        json.writeNumberField("entries", cost.entries());
                        json.writeNumberField("bytes", cost.bytes());
                        json.writeBooleanField("complete", cost.complete());
                        json.writeEndObject();
                    }))
                    .at(answer.revision());
        });
    }

    private static Future<Response> rollBack(Exchange call) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "a rollback keeps what it replaces");
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, ROLLBACK_MEMBERS);
            byte[] name = members.bytes("snapshot");
            if (name == null) {
                throw HttpErrors.invalid("\"snapshot\" is required");
            }
            SnapshotChange change = new SnapshotChange.Rollback(
                    members.path("path"), Name.of(name), DirectorySnapshot.nameAt(Instant.now()));
            return call.execute(new Command.Snapshot(change), body).map(SnapshotRoutes::rolledBack);
        });
    }

    private static Response rolledBack(RevisionedReply answer) {
        Reply.Snapshots reply = (Reply.Snapshots) RestResponses.accepted(answer);
        return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                    json.writeStartObject();
                    writeMembers(json, reply.snapshots().get(0));
                    writeRestoring(json, reply);
                    json.writeEndObject();
                }))
                .at(answer);
    }

    private static void writeRestoring(JsonGenerator json, Reply.Snapshots reply) throws IOException {
        if (reply.restoring() != null) {
            json.writeNumberField("restoring", reply.restoring());
        }
    }

    private static FilePath path(Exchange call) {
        return PathDecoder.decode(call.tail()).path();
    }

    private static Name name(Exchange call) {
        byte[] name = call.parameters().only(PARAMETERS).bytes("name");
        if (name == null) {
            throw HttpErrors.invalid("the query parameter \"name\" is required: that of the snapshot");
        }
        return Name.of(name);
    }

    private static Name scheduleName(Exchange call) {
        byte[] name = call.parameters().only(SCHEDULE_PARAMETERS).bytes("schedule");
        if (name == null) {
            throw HttpErrors.invalid("the query parameter \"schedule\" is required: the name of the schedule");
        }
        return Name.of(name);
    }

    private static Future<Response> schedule(Exchange call) {
        FilePath path = path(call);
        Name name = scheduleName(call);
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = StrictJsonObject.parse(body, SCHEDULE_MEMBERS);
            Long seconds = members.count("everySeconds");
            Long keep = members.count("keep");
            if (seconds == null || seconds == 0 || keep == null) {
                throw HttpErrors.invalid("\"everySeconds\" and \"keep\" are required");
            }
            long everyMillis = Math.min(seconds, Integer.MAX_VALUE) * 1_000;
            SnapshotChange change = new SnapshotChange.Schedule(
                    path, name, everyMillis, (int) Math.min(keep, Integer.MAX_VALUE), lockMillis(members));
            return call.execute(new Command.Snapshot(change), body)
                    .map(answer -> RestResponses.changed(call, answer, RestResponses.Representation.ATTRIBUTES));
        });
    }

    private static Future<Response> read(Exchange call) {
        if (call.parameters().has("name")) {
            return cost(call);
        }
        QueryParameters parameters = call.parameters().only(READ_PARAMETERS);
        if (parameters.has("from")) {
            return compare(call, parameters);
        }
        parameters.only(Set.of());
        return list(call);
    }

    private static Future<Response> compare(Exchange call, QueryParameters parameters) {
        FilePath path = path(call);
        byte[] from = parameters.bytes("from");
        byte[] to = parameters.bytes("to");
        Query query = new Query.GetDifferences(
                path,
                Name.of(from == null ? new byte[0] : from),
                to == null ? null : Name.of(to),
                parameters.integer("limit", 1, FileRoutes.PAGE_ENTRIES_MAX, FileRoutes.PAGE_ENTRIES_DEFAULT),
                FileRoutes.cursor(parameters.text("cursor")));
        return call.query(query).map(answer -> {
            Reply.Differences page = (Reply.Differences) RestResponses.accepted(answer);
            return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                        json.writeStartObject();
                        Json.writePath(json, "path", path);
                        json.writeArrayFieldStart("differences");
                        for (Difference difference : page.differences()) {
                            write(json, difference);
                        }
                        json.writeEndArray();
                        if (page.cursor() != null) {
                            json.writeStringField("cursor", page.cursor());
                        }
                        json.writeEndObject();
                    }))
                    .at(answer.revision());
        });
    }

    private static void write(JsonGenerator json, Difference difference) throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", difference.kind().name().toLowerCase(Locale.ROOT));
        json.writeStringField("type", StatJson.word(difference.type()));
        json.writeNumberField("inode", difference.inode());
        if (difference.from() != null) {
            Json.writePath(json, "from", difference.from());
        }
        if (difference.to() != null) {
            Json.writePath(json, "to", difference.to());
        }
        json.writeEndObject();
    }

    private static Future<Response> list(Exchange call) {
        FilePath path = path(call);
        return call.query(new Query.GetSnapshots(path)).map(answer -> {
            Reply.Snapshots found = (Reply.Snapshots) RestResponses.accepted(answer);
            return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
                        json.writeStartObject();
                        Json.writePath(json, "path", path);
                        json.writeArrayFieldStart("snapshots");
                        for (DirectorySnapshot snapshot : found.snapshots()) {
                            write(json, withLockInForce(snapshot, found.lockClock()));
                        }
                        json.writeEndArray();
                        writeRestoring(json, found);
                        if (!found.schedules().isEmpty()) {
                            json.writeArrayFieldStart("schedules");
                            for (SnapshotSchedule schedule : found.schedules()) {
                                write(json, schedule);
                            }
                            json.writeEndArray();
                        }
                        json.writeEndObject();
                    }))
                    .at(answer.revision());
        });
    }

    /** Drops a lock that has ended, and moves the end of one that downtime has lengthened or the bound cuts short. */
    private static DirectorySnapshot withLockInForce(
            DirectorySnapshot snapshot, Reply.Snapshots.@Nullable LockClock clock) {
        RetentionLock lock = snapshot.lock();
        if (lock == null || clock == null) {
            return snapshot;
        }
        long now = System.currentTimeMillis();
        long left = lock.remainingMillis(now, clock.logMillis(), clock.boundMillis());
        long until = Math.abs(now + left - lock.untilMillis()) < DRIFT_MILLIS ? lock.untilMillis() : now + left;
        return snapshot.with(
                left == 0
                        ? null
                        : new RetentionLock(until, lock.untilLogMillis(), lock.sinceMillis(), lock.sinceLogMillis()));
    }

    private static void write(JsonGenerator json, DirectorySnapshot snapshot) throws IOException {
        json.writeStartObject();
        writeMembers(json, snapshot);
        json.writeEndObject();
    }

    private static void writeMembers(JsonGenerator json, DirectorySnapshot snapshot) throws IOException {
        Json.writeBytes(json, "name", snapshot.name().bytes());
        json.writeNumberField("revision", snapshot.revision());
        json.writeStringField("created", Timestamps.format(snapshot.createdNanos()));
        if (!snapshot.user().isEmpty()) {
            json.writeStringField("user", snapshot.user());
        }
        json.writeBooleanField("held", snapshot.held());
        if (snapshot.lock() != null) {
            json.writeStringField(
                    "lockedUntil",
                    Timestamps.format(
                            TimeUnit.MILLISECONDS.toNanos(snapshot.lock().untilMillis())));
        }
    }

    private static void write(JsonGenerator json, SnapshotSchedule schedule) throws IOException {
        json.writeStartObject();
        Json.writeBytes(json, "name", schedule.name().bytes());
        json.writeNumberField("everySeconds", schedule.everyMillis() / 1_000);
        json.writeNumberField("keep", schedule.keep());
        if (schedule.lockMillis() != 0) {
            json.writeNumberField("lockSeconds", schedule.lockMillis() / 1_000);
        }
        json.writeStringField("next", Timestamps.format(TimeUnit.MILLISECONDS.toNanos(schedule.dueMillis())));
        json.writeEndObject();
    }

    private static StrictJsonObject members(Buffer body, Set<String> known) {
        return StrictJsonObject.parse(body.length() == 0 ? Buffer.buffer("{}") : body, known);
    }

    private static long lockMillis(StrictJsonObject members) {
        long seconds = members.count("lockSeconds", 0);
        if (seconds == 0 && members.has("lockSeconds")) {
            throw HttpErrors.invalid("a lock lasts at least a second, and can't be removed");
        }
        return TimeUnit.SECONDS.toMillis(seconds);
    }

    private static Future<Response> create(Exchange call) {
        FilePath path = path(call);
        Name name = call.parameters().has("name") ? name(call) : DirectorySnapshot.nameAt(Instant.now());
        call.parameters().only(PARAMETERS);
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = members(body, NEW_MEMBERS);
            SnapshotChange change = new SnapshotChange.Create(path, name, members.flag("held"), lockMillis(members));
            return call.execute(new Command.Snapshot(change), body).map(answer -> {
                DirectorySnapshot taken = changed(answer);
                String location = PercentCoding.encode(path) + "/.snapshot/"
                        + PercentCoding.encode(taken.name().bytes());
                return document(Response.CREATED, taken)
                        .with(HttpHeaders.LOCATION, "/v1/fs" + (path.isRoot() ? location.substring(1) : location))
                        .at(answer);
            });
        });
    }

    private static DirectorySnapshot changed(RevisionedReply answer) {
        return ((Reply.Snapshots) RestResponses.accepted(answer)).snapshots().get(0);
    }

    private static Response document(int status, DirectorySnapshot snapshot) {
        return Response.whole(status, Json.MEDIA_TYPE, Json.document(json -> write(json, snapshot)));
    }

    private static Future<Response> alter(Exchange call) {
        FilePath path = path(call);
        Name name = name(call);
        return JsonBodies.read(call).compose(body -> {
            StrictJsonObject members = members(body, CHANGED_MEMBERS);
            byte[] renamed = members.bytes("name");
            SnapshotChange change = new SnapshotChange.Alter(
                    path,
                    name,
                    renamed == null ? null : Name.of(renamed),
                    members.has("held") ? members.flag("held") : null,
                    lockMillis(members));
            return call.execute(new Command.Snapshot(change), body)
                    .map(answer -> document(Response.OK, changed(answer)).at(answer));
        });
    }

    private static Future<Response> delete(Exchange call) {
        Preconditions.requireNone(call.headers(), "snapshots and schedules have no entity tag");
        FilePath path = path(call);
        SnapshotChange change = call.parameters().has("schedule")
                ? new SnapshotChange.Schedule(path, scheduleName(call), 0, 0)
                : new SnapshotChange.Delete(path, name(call));
        return call.requireNoBody()
                .compose(none -> call.execute(new Command.Snapshot(change), Buffer.buffer()))
                .map(answer -> RestResponses.changed(call, answer, RestResponses.Representation.ATTRIBUTES));
    }
}
