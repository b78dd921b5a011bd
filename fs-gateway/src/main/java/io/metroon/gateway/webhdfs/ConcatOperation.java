package io.metroon.gateway.webhdfs;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Appends the content of files to another file and deletes them. Their chunks are reused. The whole change is one log
 * entry, refused if any of the files has changed since it was read.
 */
final class ConcatOperation {
    // Leaves room in the transaction for the write of the target.
    private static final int SOURCES_MAX = 900;

    private final HdfsRequest request;
    private final Exchange call;
    private final List<FilePath> paths;
    private final ReadStream<Buffer> nothing;

    private ConcatOperation(HdfsRequest request, List<FilePath> paths) {
        this.request = request;
        this.paths = paths;
        call = request.call();
        nothing = call.bytes();
    }

    static Future<Response> concat(HdfsRequest request) {
        ExtendOperations.requireNoKey(request.call());
        List<FilePath> paths = sources(request);
        return request.call().requireNoBody().compose(none -> new ConcatOperation(request, paths).run());
    }

    private static List<FilePath> sources(HdfsRequest request) {
        List<FilePath> sources = new ArrayList<>();
        for (String source : request.required("sources").split(",", -1)) {
            sources.add(HdfsRequest.pathOf("sources", source.getBytes(StandardCharsets.UTF_8)));
        }
        Set<FilePath> distinct = new HashSet<>(sources);
        if (distinct.size() != sources.size() || distinct.contains(request.path())) {
            throw HttpErrors.invalid("concat: the sources must be different files, and none may be the target");
        }
        if (sources.size() > SOURCES_MAX) {
            throw HttpErrors.tooMany("sources", SOURCES_MAX);
        }
        return sources;
    }

    private Future<Response> run() {
        List<Query> queries = new ArrayList<>();
        queries.add(new Query.GetStat(request.path(), true, false));
        paths.forEach(path -> queries.add(new Query.GetStat(path, false, false)));
        return call.query(queries)
                .compose(answer -> join(stats(answer), answer.revision()))
                .compose(answer -> ExtendOperations.isOfChange(answer)
                        ? ExtendOperations.changed(request)
                        : ExtendOperations.found(answer))
                .map(answer -> HdfsResponses.empty().at(answer));
    }

    private static List<Stat> stats(RevisionedReply answer) {
        List<Stat> stats = new ArrayList<>();
        for (Reply.Result result : ((Reply.Results) answer.reply()).items()) {
            stats.add(requireFile(
                    HdfsResponses.stat(new RevisionedReply(answer.revision(), result.reply(), false)), answer));
        }
        return stats;
    }

    private static Stat requireFile(Stat stat, RevisionedReply answer) {
        if (stat.type() != EntryType.FILE) {
            throw HdfsResponses.refused(ErrorCode.ENOENT, stat.path(), "Path is not a file", answer.revision());
        }
        return stat;
    }

    private Future<RevisionedReply> join(List<Stat> stats, long revision) {
        List<ContentWrite.Part> parts = new ArrayList<>();
        List<Command> deletes = new ArrayList<>();
        for (Stat stat : stats) {
            parts.add(new ContentWrite.Part(() -> read(stat, revision), 0, stat.size()));
        }
        for (Stat stat : stats.subList(1, stats.size())) {
            deletes.add(new Command.Delete(stat.path(), false, false, Preconditions.unchanged(stat)));
        }
        ContentWrite write = call.contentWrite(request.path(), Preconditions.unchanged(stats.get(0)))
                .beginningWith(parts)
                .togetherWith(deletes);
        return call.write(write, nothing);
    }

    /** Looks up the content, and fails early if the file has changed. */
    private Future<ContentRead> read(Stat stat, long revision) {
        return call.read(stat.path(), new ReadMode.AtLeast(revision)).map(content -> {
            Stat found = content.stat();
            if (found.inode() != stat.inode() || found.contentVersion() != stat.contentVersion()) {
                throw HdfsResponses.refused(ErrorCode.ECONDITION, stat.path(), "changed meanwhile", content.revision());
            }
            return content;
        });
    }
}
