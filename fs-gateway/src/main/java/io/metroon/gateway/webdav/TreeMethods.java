package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** MKCOL, DELETE, MOVE, and the checks of COPY. */
final class TreeMethods {
    private static final Buffer NO_BODY = Buffer.buffer();

    private TreeMethods() {}

    /** RFC 4918, 9.3: MKCOL defines no body here, so any is an unsupported type. */
    static Future<Response> mkcol(Exchange call) {
        FilePath path = PathDecoder.decode(call.tail()).path();
        Guard guard = Requests.guard(call, path);
        return call.requireNoBody()
                .compose(none -> call.condition(path, false, true))
                .compose(condition -> call.execute(directory(path, condition), NO_BODY, guard))
                .map(TreeMethods::made);
    }

    private static Command directory(FilePath path, Condition condition) {
        return new Command.Create(path, EntryType.DIRECTORY, null, false, Attributes.NONE, IfExists.REFUSE, condition);
    }

    private static Response made(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal
                && refusal.code() == ErrorCode.EEXIST
                && !refusal.precondition()) {
            throw HttpErrors.refusedAs(Status.METHOD_NOT_ALLOWED, refusal, answer.revision());
        }
        DavRefusals.made(answer);
        return Response.empty(Response.CREATED).at(answer);
    }

    /** RFC 4918, 9.6: deletes an entry and everything below it in one log entry, or nothing. */
    static Future<Response> delete(Exchange call) {
        Target target = PathDecoder.decode(call.tail());
        boolean infinite = Depth.of(call.headers()) == Depth.INFINITY;
        Guard guard = Requests.guard(call, target.path());
        return call.requireNoBody()
                .compose(none -> infinite ? Future.succeededFuture() : requireNoCollection(call, target))
                .compose(none -> deletion(call, target, infinite))
                .compose(command -> call.execute(command, NO_BODY, guard))
                .map(answer -> {
                    if (isLockedBelow(answer, target.path())) {
                        return lockedBelow(answer);
                    }
                    DavRefusals.found(answer);
                    return Response.empty(Response.NO_CONTENT).at(answer);
                });
    }

    /** A link to a collection is listed with a trailing slash, which the command allows only for a directory itself. */
    private static Future<Command> deletion(Exchange call, Target target, boolean infinite) {
        FilePath path = target.path();
        Command asNamed = new Command.Delete(path, infinite, target.mustBeDirectory(), Condition.NONE);
        if (!target.mustBeDirectory()) {
            return Future.succeededFuture(asNamed);
        }
        return linkAt(call, path).compose(link -> {
            if (link.isEmpty()) {
                return Future.succeededFuture(asNamed);
            }
            Condition.Tag same =
                    new Condition.Tag(link.get().inode(), link.get().version(), false);
            Command ofLink = new Command.Delete(path, false, false, new Condition(List.of(same), null));
            return current(call, new Query.GetStat(path, true, true))
                    .map(answer -> answer.reply() instanceof Reply.Stated ? ofLink : asNamed);
        });
    }

    private static Future<Optional<Stat>> linkAt(Exchange call, FilePath path) {
        return current(call, new Query.GetStat(path, false, false))
                .map(answer -> answer.reply() instanceof Reply.Stated found
                                && found.stat().type() == EntryType.SYMLINK
                        ? Optional.of(found.stat())
                        : Optional.empty());
    }

    private static Future<RevisionedReply> current(Exchange call, Query query) {
        return call.query(query, new ReadMode.Linearizable(), call.timeout());
    }

    /**
     * RFC 4918, 9.6.1 and 9.9.2: a collection is always deleted or moved with everything below it. A client that sends
     * another Depth expects something else, so the request is refused, with and without a trailing slash. For files
     * Depth has no meaning.
     */
    private static Future<Void> requireNoCollection(Exchange call, Target target) {
        return call.query(new Query.GetStat(target.path(), false, false)).map(answer -> {
            if (answer.reply() instanceof Reply.Stated found && found.stat().type() == EntryType.DIRECTORY) {
                throw HttpErrors.invalid(
                        call.method() + " of a collection includes everything below it: Depth must be infinity");
            }
            return null;
        });
    }

    private static boolean isLockedBelow(RevisionedReply answer, FilePath path) {
        return answer.reply() instanceof Refusal refusal
                && refusal.code() == ErrorCode.ELOCKED
                && refusal.path() != null
                && refusal.path().names().size() > path.names().size();
    }

    private static Response lockedBelow(RevisionedReply answer) {
        Refusal refusal = (Refusal) answer.reply();
        FilePath path = refusal.path() == null ? FilePath.ROOT : refusal.path();
        return Multistatus.of(Map.of(path, refusal)).at(answer);
    }

    /** RFC 4918, 9.9: one rename, whatever is below the entry; an overwritten entry is deleted in the same step. */
    static Future<Response> move(Exchange call) {
        Target from = PathDecoder.decode(call.tail());
        FilePath to = destination(call, from.path());
        boolean infinite = Depth.of(call.headers()) == Depth.INFINITY;
        Guard guard = Requests.guard(call, from.path());
        boolean overwrite = Requests.overwrite(call);
        RenameMode mode = overwrite ? RenameMode.OVERWRITE : RenameMode.NOREPLACE;
        Command command = new Command.Rename(from.path(), to, mode, null, null);
        return call.requireNoBody()
                .compose(none -> infinite ? Future.succeededFuture() : requireNoCollection(call, from))
                .compose(none -> overwrite ? replacesItsTarget(call, from.path(), to) : Future.succeededFuture(false))
                .compose(replaces -> replaces
                        ? Requests.firstAnswerOr(call, overItsTarget(call, to), command)
                        : call.execute(command, NO_BODY, guard))
                .map(answer -> moved(answer, from.path(), to, overwrite));
    }

    /** Whether a symlink would replace its target, or a directory that holds that. A rename allows it, but here the link appears as its target. */
    private static Future<Boolean> replacesItsTarget(Exchange call, FilePath from, FilePath to) {
        return linkAt(call, from).compose(link -> {
            if (link.isEmpty()) {
                return Future.succeededFuture(false);
            }
            return current(call, new Query.CheckCopy(from, to, true, false))
                    .compose(checked -> checked.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EINVAL
                            ? Future.succeededFuture(true)
                            : leadsTo(call, from, to));
        });
    }

    private static Future<Boolean> leadsTo(Exchange call, FilePath link, FilePath entry) {
        return current(call, new Query.GetStat(link, true, false))
                .compose(followed -> current(call, new Query.GetStat(entry, false, false))
                        .map(named -> followed.reply() instanceof Reply.Stated target
                                && named.reply() instanceof Reply.Stated other
                                && !target.stat().linkedIntoSnapshot()
                                && target.stat().inode() == other.stat().inode()));
    }

    private static RevisionedReply overItsTarget(Exchange call, FilePath to) {
        Refusal refusal = new Refusal(ErrorCode.EINVAL, to + ": a symlink does not replace what it leads to", to);
        return new RevisionedReply(call.service().revision(), refusal, false);
    }

    private static Response moved(RevisionedReply answer, FilePath from, FilePath to, boolean overwrite) {
        if (isLockedBelow(answer, from)) {
            return lockedBelow(answer);
        }
        Reply.Stated stated = (Reply.Stated) DavRefusals.transferred(answer, from);
        Requests.requireDestination(stated, to, answer);
        boolean replaced = overwrite && !stated.created();
        return Response.empty(replaced ? Response.NO_CONTENT : Response.CREATED).at(answer);
    }

    static Future<Response> copy(Exchange call) {
        Target from = PathDecoder.decode(call.tail());
        FilePath to = destination(call, from.path());
        boolean infinite = Depth.zeroOrInfinity(call.headers()) == Depth.INFINITY;
        if (infinite && (isWithin(to, from.path()) || isWithin(from.path(), to))) {
            throw HttpErrors.refusedAs(Status.FORBIDDEN, "a collection can't be copied into itself or over a parent");
        }
        Guard guard = Requests.guard(call, from.path());
        boolean overwrite = Requests.overwrite(call);
        return call.requireNoBody()
                .compose(none -> new TreeCopy(call, from.path(), to, infinite, guard).run(overwrite));
    }

    /** Whether a path is below a directory, by their names alone. */
    static boolean isWithin(FilePath path, FilePath directory) {
        int depth = directory.names().size();
        return depth < path.names().size() && path.prefix(depth).equals(directory);
    }

    /** The Destination header (RFC 4918, 9.8.3 and 9.8.5). */
    private static FilePath destination(Exchange call, FilePath from) {
        String reference = call.headers().get("Destination");
        if (reference == null) {
            throw HttpErrors.invalid("the header Destination is required");
        }
        FilePath to = Hrefs.target(reference, call::isOurs)
                .map(Target::path)
                .orElseThrow(() -> HttpErrors.refusedAs(
                        Status.BAD_GATEWAY, "Destination must be below " + Hrefs.PREFIX + "/ on this host"));
        if (to.equals(from)) {
            throw HttpErrors.refusedAs(Status.FORBIDDEN, "source and destination must differ");
        }
        return to;
    }
}
