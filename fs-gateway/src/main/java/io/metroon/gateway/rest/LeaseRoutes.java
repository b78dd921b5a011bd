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
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.RangeLock;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** {@code /v1/leases}, and the operations on leases, handles and advisory locks in JSON. */
final class LeaseRoutes {
    private static final String LEASES = "/v1/leases";

    static final Set<String> OPEN_MEMBERS =
            Set.of("lease", "handle", "path", "pathBytes", "anchor", "access", "create", "exclusive", "truncate");
    static final Set<String> LOCK_MEMBERS = Set.of("lease", "handle", "owner", "flock", "type", "start", "end", "pid");

    List<Resource> resources() {
        return List.of(
                Resource.at(Access.USERS, LEASES)
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, LeaseRoutes::list)
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, LeaseRoutes::acquire),
                Resource.under(Access.USERS, LEASES)
                        .changes(
                                HttpMethod.POST, Json.MEDIA_TYPE, call -> change(call, new LeaseChange.Renew(id(call))))
                        .changes(
                                HttpMethod.DELETE,
                                Json.MEDIA_TYPE,
                                call -> change(call, new LeaseChange.End(id(call)))));
    }

    private static Future<Response> list(Exchange call) {
        long after = call.parameters().only(Set.of("cursor")).numericCursor();
        return call.query(new Query.GetLeases(after)).map(answer -> {
            Reply.Leases page = (Reply.Leases) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> {
                        json.writeArrayFieldStart("leases");
                        for (Lease lease : page.leases()) {
                            write(json, lease);
                        }
                        json.writeEndArray();
                        if (page.more()) {
                            json.writeStringField(
                                    "cursor",
                                    Long.toString(page.leases()
                                            .get(page.leases().size() - 1)
                                            .id()));
                        }
                    })
                    .at(answer);
        });
    }

    private static Future<Response> acquire(Exchange call) {
        requirePlain(call);
        return JsonBodies.read(call).compose(body -> {
            Command acquire = body.length() == 0
                    ? new Command.Lease(new LeaseChange.Acquire(""))
                    : acquire(StrictJsonObject.parse(body, Set.of("label")));
            return call.execute(acquire, body).map(answer -> {
                Lease lease = only(RestResponses.accepted(answer));
                return response(Response.CREATED, lease)
                        .with(HttpHeaders.LOCATION, LEASES + '/' + lease.id())
                        .at(answer);
            });
        });
    }

    private static void requirePlain(Exchange call) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "a lease has no entity tag");
    }

    private static long id(Exchange call) {
        if (!call.tail().matches("/\\d{1,16}")) {
            throw HttpErrors.invalid("a lease is named by its number, such as " + LEASES + "/17");
        }
        return Long.parseLong(call.tail().substring(1));
    }

    private static Future<Response> change(Exchange call, LeaseChange change) {
        requirePlain(call);
        return call.requireNoBody()
                .compose(none -> call.execute(new Command.Lease(change), Buffer.buffer()))
                .map(answer -> (RestResponses.accepted(answer) instanceof Reply.Leases renewed
                                ? response(Response.OK, only(renewed))
                                : Response.empty(Response.NO_CONTENT))
                        .at(answer));
    }

    /** The lease in the reply to its acquisition or renewal. */
    static Lease only(Reply reply) {
        return ((Reply.Leases) reply).leases().get(0);
    }

    private static Response response(int status, Lease lease) {
        return Response.whole(status, Json.MEDIA_TYPE, Json.document(json -> write(json, lease)));
    }

    static void write(JsonGenerator json, Lease lease) throws IOException {
        json.writeStartObject();
        json.writeNumberField("id", lease.id());
        json.writeStringField("user", lease.user());
        json.writeStringField("label", lease.label());
        json.writeNumberField("handles", lease.handles());
        json.writeNumberField("remainingMillis", lease.remainingMillis());
        Lease.Delegation held = lease.delegation();
        if (held != null) {
            json.writeObjectFieldStart("delegation");
            json.writeBooleanField("recalled", held.recalled());
            json.writeNumberField("nextInode", held.nextInode());
            json.writeNumberField("endInode", held.endInode());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    static void write(JsonGenerator json, RangeLock lock) throws IOException {
        json.writeStartObject();
        json.writeNumberField("owner", lock.owner());
        json.writeBooleanField("flock", lock.flock());
        json.writeStringField("type", lock.type().name().toLowerCase(Locale.ROOT));
        json.writeNumberField("start", lock.start());
        if (lock.end() != Long.MAX_VALUE) {
            json.writeNumberField("end", lock.end());
        }
        json.writeNumberField("pid", lock.pid());
        json.writeEndObject();
    }

    static Command.Lease acquire(StrictJsonObject members) {
        return new Command.Lease(new LeaseChange.Acquire(Objects.requireNonNullElse(members.text("label"), "")));
    }

    static Command.Lease delegate(StrictJsonObject members) {
        return new Command.Lease(new LeaseChange.Delegate(
                members.path("path", "anchor"),
                Objects.requireNonNullElse(members.text("label"), ""),
                members.flag("wide"),
                members.count("files", 0),
                members.flag("readOnly")));
    }

    static Command.Lease stamp(StrictJsonObject members) {
        String time = members.text("time");
        return new Command.Lease(new LeaseChange.Stamp(
                members.requiredCount("lease"),
                members.count("inode", 0),
                time == null ? 0 : Timestamps.parse("time", time)));
    }

    static Anchor.Handle handle(StrictJsonObject members) {
        return new Anchor.Handle(members.requiredCount("lease"), members.requiredCount("handle"));
    }

    static Command.Lease open(StrictJsonObject members) {
        LeaseChange.Access access = switch (Objects.requireNonNullElse(members.text("access"), "read")) {
            case "read" -> LeaseChange.Access.READ;
            case "write" -> LeaseChange.Access.WRITE;
            case "read-write" -> LeaseChange.Access.READ_WRITE;
            case "sole-write" -> LeaseChange.Access.SOLE_WRITE;
            case "temporary" -> LeaseChange.Access.TEMPORARY;
            default -> throw HttpErrors.invalid("\"access\" must be read, write, read-write, sole-write or temporary");
        };
        return new Command.Lease(new LeaseChange.Open(
                handle(members),
                members.path("path", "anchor"),
                access,
                members.has("create") ? AttributesJson.of(members.value("create"), "create") : null,
                members.flag("exclusive"),
                members.flag("truncate")));
    }

    static RangeLock lock(StrictJsonObject members) {
        RangeLock.Type type = switch (Objects.requireNonNullElse(members.text("type"), "")) {
            case "none" -> RangeLock.Type.NONE;
            case "shared" -> RangeLock.Type.SHARED;
            case "exclusive" -> RangeLock.Type.EXCLUSIVE;
            default -> throw HttpErrors.invalid("\"type\" must be shared, exclusive or none");
        };
        long pid = members.count("pid", 0);
        if (pid > Integer.MAX_VALUE) {
            throw HttpErrors.invalid("\"pid\" must be an integer from 0 to 2^31 - 1");
        }
        return valid(new RangeLock(
                members.count("owner", 0),
                members.flag("flock"),
                type,
                members.count("start", 0),
                members.count("end", Long.MAX_VALUE),
                (int) pid));
    }

    static RangeLock valid(RangeLock lock) {
        if (lock.start() < 0 || lock.end() < lock.start()) {
            throw HttpErrors.invalid("a lock must have 0 <= start <= end < 2^63");
        }
        return lock;
    }
}
