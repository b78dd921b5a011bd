package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Anchors;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.rest.RestResponses.Representation;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code /v1/fs/PATH}: entries and their attributes. */
final class FileRoutes {
    private static final Set<String> STAT_PARAMETERS = Set.of("follow", "successor", "anchor");
    private static final Set<String> LIST_PARAMETERS = Set.of("list", "limit", "cursor", "glob", "anchor");
    private static final Set<String> CREATE_PARAMETERS =
            Set.of("type", "target", "parents", "exists", "major", "minor", "anchor");
    private static final Set<String> DELETE_PARAMETERS = Set.of("recursive", "anchor");
    static final int PAGE_ENTRIES_MAX = 10_000;
    static final int PAGE_ENTRIES_DEFAULT = 1_000;

    Resource resource() {
        return Resource.under(Access.USERS, Representation.ATTRIBUTES.prefix())
                .atRevisions()
                .reads(HttpMethod.GET, Json.MEDIA_TYPE, this::read)
                .changes(HttpMethod.PUT, Json.MEDIA_TYPE, this::create)
                .changes(HttpMethod.PATCH, Json.MEDIA_TYPE, this::patch)
                .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, this::delete)
                .orAs(Format.PROTOBUF.mediaType());
    }

    private Future<Response> read(Exchange call) {
        QueryParameters parameters = call.parameters();
        return parameters.flag("list", false)
                ? list(call, parameters.only(LIST_PARAMETERS))
                : stat(call, parameters.only(STAT_PARAMETERS));
    }

    private Future<Response> stat(Exchange call, QueryParameters parameters) {
        Target target = target(call);
        Preconditions conditions = Preconditions.of(call.headers(), false);
        Query query = parameters.flag("successor", false)
                ? new Query.GetSuccessor(target.path())
                : new Query.GetStat(target.path(), parameters.flag("follow", true), target.mustBeDirectory());
        return call.query(query).map(answer -> stat(Format.ofResponse(call), answer, conditions));
    }

    private static Response stat(Format format, RevisionedReply answer, Preconditions conditions) {
        Reply.Stated stated = (Reply.Stated) RestResponses.accepted(answer);
        Stat stat = stated.stat();
        Response response = switch (conditions.evaluate(stat)) {
            case PROCEED ->
                format == Format.PROTOBUF
                        ? RestResponses.protobuf(stated)
                        : RestResponses.stat(Response.OK, stat, Representation.ATTRIBUTES);
            case NOT_MODIFIED -> RestResponses.notModified(stat, Representation.ATTRIBUTES);
            case FAILED -> throw HttpErrors.preconditionFailed("the entry has changed or is not the expected one");
        };
        return response.at(answer.revision());
    }

    private Future<Response> list(Exchange call, QueryParameters parameters) {
        Preconditions.requireNone(call.headers(), "they apply to an entry, not to a listing");
        Query.GetPage page = new Query.GetPage(
                target(call).path(),
                parameters.integer("limit", 1, PAGE_ENTRIES_MAX, PAGE_ENTRIES_DEFAULT),
                cursor(parameters.text("cursor")),
                parameters.text("glob"));
        Format format = Format.ofResponse(call);
        return call.query(new Query.GetEncodedPage(page, format.entries()))
                .map(answer -> PageBody.response(format, (Reply.EncodedPage) RestResponses.accepted(answer))
                        .at(answer.revision()));
    }

    static @Nullable String cursor(@Nullable String text) {
        if (text != null && !text.matches("[A-Za-z0-9_-]{1,1024}")) {
            throw HttpErrors.invalid("invalid \"cursor\": use the value from the previous page");
        }
        return text;
    }

    private Future<Response> create(Exchange call) {
        QueryParameters parameters = call.parameters().only(CREATE_PARAMETERS);
        Target target = target(call);
        EntryType type = parameters.entryType("type");
        requireAgreement(type, target.mustBeDirectory(), parameters.has("target"));
        return change(
                call,
                target,
                false,
                (condition, body) -> new Command.Create(
                        target.path(),
                        type,
                        parameters.bytes("target"),
                        parameters.flag("parents", false),
                        AttributesJson.parse(body),
                        ifExists(parameters.text("exists")),
                        condition,
                        device(type, parameters.count("major"), parameters.count("minor"))));
    }

    /** The entry that a request names, with the anchor in its query. */
    static Target target(Exchange call) {
        Target plain = PathDecoder.decode(call.tail());
        return new Target(Anchors.add(plain.path(), call.parameters().text("anchor")), plain.mustBeDirectory());
    }

    /** The number of a device; 0 for other types. */
    static long device(EntryType type, @Nullable Long major, @Nullable Long minor) {
        if (type.isDevice() != (major != null) || type.isDevice() != (minor != null)) {
            throw HttpErrors.invalid("\"major\" and \"minor\" are required for a device, and allowed only there");
        }
        if (major == null || minor == null) {
            return 0;
        }
        if (major > Integer.MAX_VALUE || minor >>> Integer.SIZE != 0) {
            throw HttpErrors.invalid("\"major\" must be less than 2^31, and \"minor\" less than 2^32");
        }
        return major << Integer.SIZE | minor;
    }

    /** Refuses a combination of type, trailing slash and target that makes no sense. */
    static void requireAgreement(EntryType type, boolean slashed, boolean targeted) {
        if (slashed && type != EntryType.DIRECTORY) {
            throw HttpErrors.invalid("a path with a trailing slash names a directory; add type=directory");
        }
        if (targeted != (type == EntryType.SYMLINK)) {
            throw HttpErrors.invalid("\"target\" is required for a symlink, and allowed only there");
        }
    }

    static IfExists ifExists(@Nullable String text) {
        if (text == null) {
            return IfExists.REFUSE;
        }
        if (!text.equals("ok")) {
            throw HttpErrors.invalid("\"exists\" must be \"ok\" or absent");
        }
        return IfExists.KEEP;
    }

    private Future<Response> patch(Exchange call) {
        boolean follow = call.parameters().only(STAT_PARAMETERS).flag("follow", true);
        Target target = target(call);
        return change(call, target, follow, (condition, body) -> {
            if (body.length() == 0) {
                throw HttpErrors.invalid("PATCH requires a JSON object with the attributes to change");
            }
            Attributes attributes = AttributesJson.parse(body);
            return new Command.SetAttributes(target.path(), follow, target.mustBeDirectory(), attributes, condition);
        });
    }

    private Future<Response> delete(Exchange call) {
        boolean recursive = call.parameters().only(DELETE_PARAMETERS).flag("recursive", false);
        Target target = target(call);
        return call.requireNoBody()
                .compose(none -> call.condition(target.path(), false, false))
                .compose(condition -> {
                    boolean directory = target.mustBeDirectory();
                    return execute(
                            call, new Command.Delete(target.path(), recursive, directory, condition), Buffer.buffer());
                });
    }

    /** Makes the command of a change from its precondition and its body. */
    private interface Change {
        Command command(Condition condition, Buffer body);
    }

    private static Future<Response> change(Exchange call, Target target, boolean follow, Change change) {
        return JsonBodies.read(call)
                .compose(body -> call.condition(target.path(), follow, false)
                        .compose(condition -> execute(call, change.command(condition, body), body)));
    }

    private static Future<Response> execute(Exchange call, Command command, Buffer body) {
        return call.execute(command, body)
                .map(answer -> RestResponses.changed(call, answer, Representation.ATTRIBUTES));
    }
}
