package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.version.VersionQuery;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;

/**
 * Tells the files and bytes below a directory, and its quota. Where the namespace has no exact sum, the directory is walked, in constant
 * memory and at one revision. Symlinks are neither counted as files nor followed. HDFS counts a directory against its own quota.
 */
final class SummaryOperations {
    private static final int NO_QUOTA = -1;

    /** In a request: leaves a limit as it is. */
    private static final long UNCHANGED = Long.MAX_VALUE;

    private SummaryOperations() {}

    /** Counts of a walk in progress. */
    private static final class Count {
        private long files;
        private long directories;
        private long symlinks;
        private long bytes;

        void add(Stat stat) {
            switch (stat.type()) {
                case FILE, FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> files++;
                case DIRECTORY -> directories++;
                case SYMLINK -> symlinks++;
            }
            bytes += stat.type() == EntryType.FILE ? stat.size() : 0;
        }

        Usage usage() {
            return new Usage(files, directories, symlinks, bytes);
        }
    }

    /** {@code versions} are the part of the usage that counts for quotas, but is no entry. */
    private record Counted(Usage usage, Usage versions, Quota quota, long revision) {
        Counted(Usage usage, Quota quota, long revision) {
            this(usage, Usage.NONE, quota, revision);
        }
    }

    static Future<Response> contentSummary(HdfsRequest request) {
        return count(request)
                .map(counted -> HdfsResponses.object("ContentSummary", json -> writeSummary(json, counted))
                        .at(counted.revision()));
    }

    static Future<Response> quotaUsage(HdfsRequest request) {
        return count(request)
                .map(counted -> HdfsResponses.object("QuotaUsage", json -> {
                            Usage usage = counted.usage();
                            json.writeNumberField("fileAndDirectoryCount", usage.files() + usage.directories());
                            writeQuotas(json, counted);
                        })
                        .at(counted.revision()));
    }

    static Future<Response> setQuota(HdfsRequest request) {
        long names = request.number("namespacequota", UNCHANGED);
        long bytes = request.number("storagespacequota", UNCHANGED);
        if (names < NO_QUOTA || names == 0 || bytes < NO_QUOTA) {
            throw HdfsRequest.invalid(
                    names < 1 ? "namespacequota" : "storagespacequota", "it must be a limit, or -1 for none");
        }
        return request.call()
                .query(
                        new Query.GetDirectoryUsage(request.path()),
                        new ReadMode.Linearizable(),
                        request.call().timeout())
                .compose(answer -> {
                    Quota before = ((Reply.Standings) HdfsResponses.found(answer))
                            .standings()
                            .get(0)
                            .quota();
                    Quota after = new Quota(
                            names == UNCHANGED ? before.entriesMax() : Math.max(Quota.UNLIMITED, names - 1),
                            bytes == UNCHANGED ? before.bytesMax() : bytes);
                    return request.call()
                            .execute(new Command.SetQuota(new Quota.Directory(request.path()), after), Buffer.buffer());
                })
                .map(answer -> {
                    Reply unused = HdfsResponses.found(answer);
                    return Response.empty(Response.OK).at(answer);
                });
    }

    private static Future<Counted> count(HdfsRequest request) {
        List<Query> both = List.of(
                new Query.GetDirectoryUsage(request.path()),
                new Query.OnVersions(new VersionQuery.Counted(request.path())));
        return request.call().query(both).compose(sum -> {
            List<Reply.Result> results = ((Reply.Results) HdfsResponses.found(sum)).items();
            Usage versions = results.get(1).reply() instanceof Reply.Counted kept ? kept.usage() : Usage.NONE;
            Reply.Standings found = results.get(0).reply() instanceof Reply.Standings standings ? standings : null;
            Quota quota = found == null ? Quota.NONE : found.standings().get(0).quota();
            if (found != null && found.exact()) {
                return Future.succeededFuture(new Counted(
                        found.standings().get(0).usage().plus(Usage.ROOT_ONLY), versions, quota, sum.revision()));
            }
            return request.path().isRoot() && found == null
                    ? countAll(request)
                    : request.call()
                            .query(new Query.GetStat(request.path(), true, false))
                            .compose(answer -> count(request, answer, quota));
        });
    }

    private static Future<Counted> countAll(HdfsRequest request) {
        return request.call()
                .query(new Query.GetUsage())
                .map(answer -> new Counted(
                        ((Reply.Counted) HdfsResponses.found(answer)).usage(), Quota.NONE, answer.revision()));
    }

    private static Future<Counted> count(HdfsRequest request, RevisionedReply answer, Quota quota) {
        Count count = new Count();
        Stat stat = HdfsResponses.stat(answer);
        count.add(stat);
        if (stat.type() != EntryType.DIRECTORY) {
            return Future.succeededFuture(new Counted(count.usage(), quota, answer.revision()));
        }
        TreeWalk walk = new TreeWalk(request.call(), HdfsResponses::found, request.path(), true, answer.revision());
        return AsyncLoop.whileTrue(() -> walk.next().map(slice -> {
                    slice.forEach(met -> count.add(met.stat()));
                    return !slice.isEmpty();
                }))
                .map(done -> new Counted(count.usage(), quota, answer.revision()));
    }

    private static void writeSummary(JsonGenerator json, Counted counted) throws IOException {
        Usage usage = counted.usage().minus(counted.versions());
        json.writeNumberField("directoryCount", usage.directories());
        json.writeNumberField("fileCount", usage.files());
        json.writeNumberField("length", usage.bytes());
        json.writeStringField("ecPolicy", "");
        writeQuotas(json, counted);
    }

    private static void writeQuotas(JsonGenerator json, Counted counted) throws IOException {
        Quota quota = counted.quota();
        json.writeNumberField("quota", quota.entriesMax() == Quota.UNLIMITED ? NO_QUOTA : quota.entriesMax() + 1);
        json.writeNumberField("spaceConsumed", counted.usage().bytes() * FileStatusJson.REPLICATION);
        json.writeNumberField("spaceQuota", quota.bytesMax() == Quota.UNLIMITED ? NO_QUOTA : quota.bytesMax());
        json.writeObjectFieldStart("typeQuota");
        json.writeEndObject();
    }
}
