package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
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
import io.metroon.namespace.Quota;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Usage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/usage}, {@code /v1/quota}, {@code /v1/quotas} and {@code /v1/owners}: who uses the space, and how much they may. */
final class UsageRoutes {
    private static final Set<String> QUOTA_MEMBERS = Set.of("files", "bytes");

    private final NodeInfo node;

    UsageRoutes(NodeInfo node) {
        this.node = node;
    }

    List<Resource> resources() {
        List<Resource> all = new ArrayList<>(List.of(

                // The router takes "/v1/usage/" for the first of these.
                Resource.at(Access.USERS, "/v1/usage")
                        .atRevisions()
                        .reads(
                                HttpMethod.GET,
                                Json.MEDIA_TYPE,
                                call -> call.tail().isEmpty() ? total(call) : usage(call)),
                Resource.under(Access.USERS, "/v1/usage")
                        .atRevisions()
                        .reads(HttpMethod.GET, Json.MEDIA_TYPE, UsageRoutes::usage),
                limited("/v1/quota", call -> new Quota.Directory(path(call))),
                Resource.at(Access.USERS, "/v1/quotas")
                        .atRevisions()
                        .reads(
                                HttpMethod.GET,
                                Json.MEDIA_TYPE,
                                call -> page(call, "quotas", new Query.GetQuotas(cursor(call))))));
        for (boolean group : List.of(false, true)) {
            String route = group ? "/v1/owners/groups" : "/v1/owners/users";
            all.add(Resource.at(Access.USERS, route)
                    .atRevisions()
                    .reads(
                            HttpMethod.GET,
                            Json.MEDIA_TYPE,
                            call -> page(call, "owners", new Query.GetOwnerUsage(group, null, cursor(call)))));
            all.add(limited(route, call -> owner(call, group)));
        }
        return all;
    }

    /** A resource for each subject below a route, whose quota can be read, set and removed. */
    private static Resource limited(String route, Function<Exchange, Quota.Subject> subject) {
        return Resource.under(Access.USERS, route)
                .atRevisions()
                .reads(HttpMethod.GET, Json.MEDIA_TYPE, call -> standing(call, subject.apply(call)))
                .changes(
                        HttpMethod.PUT,
                        Json.MEDIA_TYPE,
                        call -> JsonBodies.read(call)
                                .compose(body -> set(call, subject.apply(call), quota(body), body)))
                .changes(
                        HttpMethod.DELETE,
                        Json.MEDIA_TYPE,
                        call -> call.requireNoBody()
                                .compose(none -> set(call, subject.apply(call), Quota.NONE, Buffer.buffer())));
    }

    private static FilePath path(Exchange call) {
        return PathDecoder.decode(call.tail()).path();
    }

    private static Quota.Owner owner(Exchange call, boolean group) {
        List<Name> names = path(call).names();
        if (names.size() != 1) {
            throw HttpErrors.invalid(
                    "name one " + (group ? "group, as in /v1/owners/groups/dev" : "user, as in /v1/owners/users/ada"));
        }
        return new Quota.Owner(group, new String(names.get(0).toBytes(), StandardCharsets.UTF_8));
    }

    private static @Nullable String cursor(Exchange call) {
        return call.parameters().only(Set.of("cursor")).text("cursor");
    }

    private static Quota quota(Buffer body) {
        StrictJsonObject members = StrictJsonObject.parse(body, QUOTA_MEMBERS);
        Quota quota = new Quota(members.count("files", Quota.UNLIMITED), members.count("bytes", Quota.UNLIMITED));
        if (quota.equals(Quota.NONE)) {
            throw HttpErrors.invalid("a quota has \"files\", \"bytes\" or both; DELETE removes it");
        }
        return quota;
    }

    private static Future<Response> set(Exchange call, Quota.Subject subject, Quota quota, Buffer body) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "a quota has no entity tag");
        return call.execute(new Command.SetQuota(subject, quota), body)
                .map(answer -> RestResponses.changed(call, answer, RestResponses.Representation.ATTRIBUTES));
    }

    private Future<Response> total(Exchange call) {
        call.parameters().only(Set.of());
        return call.here(node.diskFree())
                .compose(free -> call.query(new Query.GetUsage()).map(answer -> {
                    Usage usage = ((Reply.Counted) RestResponses.accepted(answer)).usage();
                    return RestResponses.object(Response.OK, json -> {
                                json.writeNumberField("entries", usage.entries());
                                json.writeNumberField("bytes", usage.bytes());
                                json.writeNumberField("freeBytes", free);
                            })
                            .at(answer);
                }));
    }

    private static Future<Response> usage(Exchange call) {
        FilePath path = path(call);
        QueryParameters parameters = call.parameters();
        if (parameters.flag("list", false)) {
            return page(
                    call,
                    "subdirectories",
                    new Query.GetSubdirectoryUsage(
                            path, parameters.only(Set.of("list", "cursor")).text("cursor")));
        }
        parameters.only(Set.of("list"));
        return call.query(List.of(new Query.GetStat(path, true, false), new Query.GetDirectoryUsage(path)))
                .map(answer -> {
                    List<Reply.Result> both = ((Reply.Results) RestResponses.accepted(answer)).items();
                    Stat stat = ((Reply.Stated) accepted(both.get(0), answer)).stat();
                    boolean isDirectory = stat.type() == EntryType.DIRECTORY;
                    Reply.Standings found = isDirectory
                            ? (Reply.Standings) accepted(both.get(1), answer)
                            : new Reply.Standings(List.of(), true, null);
                    return RestResponses.object(Response.OK, json -> {
                                if (isDirectory) {
                                    writeMembers(json, found.standings().get(0));
                                } else {
                                    Json.writePath(json, "path", path);
                                    writeMembers(json, Usage.of(stat.type(), stat.size()), 0);
                                }
                                write(
                                        json,
                                        "quotas",
                                        found.standings().stream()
                                                .filter(one -> !one.quota().equals(Quota.NONE))
                                                .toList());
                                writeState(json, answer, found);
                            })
                            .at(answer);
                });
    }

    private static Reply accepted(Reply.Result result, RevisionedReply answer) {
        return RestResponses.accepted(new RevisionedReply(answer.revision(), result.reply(), false));
    }

    private static Future<Response> standing(Exchange call, Quota.Subject subject) {
        call.parameters().only(Set.of());
        Query query = subject instanceof Quota.Owner owner
                ? new Query.GetOwnerUsage(owner.group(), owner.name(), null)
                : new Query.GetDirectoryUsage(((Quota.Directory) subject).path());
        return call.query(query).map(answer -> {
            Reply.Standings found = (Reply.Standings) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> {
                        writeMembers(json, found.standings().get(0));
                        writeState(json, answer, found);
                    })
                    .at(answer);
        });
    }

    private static Future<Response> page(Exchange call, String member, Query query) {
        return call.query(query).map(answer -> {
            Reply.Standings page = (Reply.Standings) RestResponses.accepted(answer);
            return RestResponses.object(Response.OK, json -> {
                        write(json, member, page.standings());
                        writeState(json, answer, page);
                    })
                    .at(answer);
        });
    }

    private static void writeState(JsonGenerator json, RevisionedReply answer, Reply.Standings found)
            throws IOException {
        json.writeNumberField("revision", answer.revision());
        json.writeBooleanField("exact", found.exact());
        if (found.cursor() != null) {
            json.writeStringField("cursor", found.cursor());
        }
    }

    private static void write(JsonGenerator json, String member, List<Quota.Standing> standings) throws IOException {
        json.writeArrayFieldStart(member);
        for (Quota.Standing standing : standings) {
            json.writeStartObject();
            writeMembers(json, standing);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeMembers(JsonGenerator json, Quota.Standing standing) throws IOException {
        if (standing.subject() instanceof Quota.Owner owner) {
            json.writeStringField(owner.group() ? "group" : "user", owner.name());
        } else {
            Json.writePath(json, "path", ((Quota.Directory) standing.subject()).path());
        }
        writeMembers(json, standing.usage(), standing.subject() instanceof Quota.Directory ? 1 : 0);
        Quota quota = standing.quota();
        if (!quota.equals(Quota.NONE)) {
            json.writeObjectFieldStart("quota");
            if (quota.entriesMax() != Quota.UNLIMITED) {
                json.writeNumberField("files", quota.entriesMax());
            }
            if (quota.bytesMax() != Quota.UNLIMITED) {
                json.writeNumberField("bytes", quota.bytesMax());
            }
            json.writeEndObject();
        }
    }

    /** As du and HDFS count, a directory is among its {@code directories}. Its quota limits the {@code entries} below it. */
    private static void writeMembers(JsonGenerator json, Usage usage, int itself) throws IOException {
        json.writeNumberField("files", usage.files());
        json.writeNumberField("directories", usage.directories() + itself);
        json.writeNumberField("symlinks", usage.symlinks());
        json.writeNumberField("entries", usage.entries());
        json.writeNumberField("bytes", usage.bytes());
    }
}
