package io.metroon.gateway.webhdfs;

import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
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
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a whole file. The first step refuses what can be refused before the upload, and redirects to the second step
 * on the same node. That one checks everything again in the log entry that makes the file visible. Missing parents are
 * created before the upload, as in HDFS, and stay if it fails.
 */
final class CreateOperation {
    private static final int FILE_MODE = 0644;
    private static final Condition ABSENT = new Condition(null, List.of(Condition.Tag.ANY));

    private final HdfsRequest request;
    private final FilePath path;
    private final boolean overwrite;
    private final boolean createParent;
    private final boolean keyed;

    private CreateOperation(HdfsRequest request) {
        this.request = request;
        path = HdfsRequest.requireLegal(request.path());
        List<String> flags = request.constants("createflag");
        overwrite = request.flag("overwrite", false) || flags.contains("OVERWRITE");
        createParent = request.flag("createparent", true);
        keyed = request.call().headers().contains(HeaderNames.IDEMPOTENCY_KEY);
        if (flags.contains("APPEND")) {
            throw HdfsRequest.invalid("createflag", "to append to a file, use op=APPEND");
        }
    }

    static Future<Response> create(HdfsRequest request) {
        CreateOperation create = new CreateOperation(request);
        return request.isSecondStep() ? create.write() : create.redirect();
    }

    private Future<Response> redirect() {
        // A retry must reach its first answer, whatever has become of the file.
        return stat().map(found -> keyed || isParentMissing(found)).map(passed -> HdfsResponses.redirect(request));
    }

    private Future<RevisionedReply> stat() {
        return request.call().query(new Query.GetStat(path, true, false));
    }

    /** Refuses what can be refused now. Returns whether a missing parent may be created. */
    private boolean isParentMissing(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            boolean parent = refusal.path() != null && !refusal.path().equals(path);
            if (refusal.code() != ErrorCode.ENOENT || (parent && !createParent)) {
                throw HdfsResponses.refused(answer, refusal);
            }
            return parent;
        }
        boolean directory = ((Reply.Stated) answer.reply()).stat().type() == EntryType.DIRECTORY;
        // The entry may be the result of this same request; the idempotency key will tell.
        if (directory || !(overwrite || keyed)) {
            String detail = directory ? "already exists as a directory" : "already exists";
            throw HdfsResponses.refused(ErrorCode.EEXIST, path, detail, answer.revision());
        }
        return false;
    }

    private Future<Response> write() {
        Exchange call = request.call();
        int asked = Objects.requireNonNullElse(request.mode(), FILE_MODE);
        ReadStream<Buffer> bytes = call.bytes();
        // Below feature level 14, the guard of the exchange can't require that the file is still missing after the
        // upload.
        Future<Condition> condition = overwrite ? call.condition(path, true, true) : Future.succeededFuture(ABSENT);
        return condition.compose(stated -> stat().compose(found -> write(found, stated, asked, bytes)));
    }

    private Future<Response> write(RevisionedReply found, Condition stated, int asked, ReadStream<Buffer> bytes) {
        boolean parentMissing;
        try {
            parentMissing = isParentMissing(found);
        } catch (ProblemException refused) {
            return keyed ? firstAnswerOr(refused, bytes) : Future.failedFuture(refused);
        }
        return (parentMissing ? makeParents() : Future.succeededFuture())
                .compose(made -> plan(found, stated, asked))
                .compose(write -> request.call().write(write, bytes))
                .map(this::created);
    }

    /** The file or its directory may have been moved after a first attempt, whose answer only the log knows. */
    private Future<Response> firstAnswerOr(ProblemException refused, ReadStream<Buffer> bytes) {
        Exchange call = request.call();
        return call.write(call.contentWrite(path, Preconditions.NEVER), bytes).map(answer -> {
            if (answer.reply() instanceof Refusal refusal && refusal.code() != ErrorCode.EKEYREUSED) {
                throw refused;
            }
            return created(answer);
        });
    }

    private Response created(RevisionedReply answer) {
        if (overwrite && answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EEXIST) {
            throw HttpErrors.preconditionFailed(path + " exists, which the request doesn't expect");
        }
        HdfsResponses.made(answer);
        return Response.empty(Response.CREATED)
                .with(HttpHeaders.LOCATION, location())
                .at(answer);
    }

    private Future<ContentWrite> plan(RevisionedReply found, Condition stated, int asked) {
        Exchange call = request.call();
        if (!(found.reply() instanceof Reply.Stated old)) {
            return AclOperations.modeOfNew(request, FILE_MODE)
                    .map(mode -> call.contentWrite(path, stated).with(made(mode, request.owner())));
        }
        return keepsMode(old.stat()).map(keeps -> {
            // If that file goes during the upload, a new one would get the default mode, which may be wider than the
            // one asked for.
            boolean needsSame = keeps
                    && (FILE_MODE & ~asked) != 0
                    && stated.equals(Condition.NONE)
                    && call.has(Feature.INODE_CONDITIONS);
            return call.contentWrite(path, needsSame ? Preconditions.sameEntry(old.stat()) : stated)
                    .with(made(keeps ? null : asked, request.owner()));
        });
    }

    /** The mode stays if it is part of an access control list, or if the user may at most write the file. */
    private Future<Boolean> keepsMode(Stat old) {
        if (old.xattrs().containsKey(AclEntries.ACCESS)) {
            return Future.succeededFuture(true);
        }
        String user = request.call().user();
        return user.isEmpty() || user.equals(old.owner())
                ? Future.succeededFuture(false)
                : request.call()
                        .query(new Query.Account(new AccountQuery.Superuser()))
                        .map(answer -> answer.reply() instanceof Refusal);
    }

    /** Attributes of a new entry. */
    static Attributes made(@Nullable Integer mode, @Nullable String owner) {
        return new Attributes(mode, owner, null, null, null, null, Map.of(), null);
    }

    private Future<Void> makeParents() {
        Command command = new Command.Create(
                path.parent(),
                EntryType.DIRECTORY,
                null,
                true,
                made(TreeOperations.DIRECTORY_MODE, request.owner()),
                IfExists.KEEP,
                Condition.NONE);
        return request.call().executeNext(command, Guard.NONE).map(answer -> {
            HdfsResponses.made(answer);
            return null;
        });
    }

    private String location() {
        String url = request.call().url();
        String path = url.substring(url.indexOf("://"), url.indexOf('?'));
        return "webhdfs" + path.replaceFirst(WebHdfsFacade.PREFIX, "");
    }
}
