package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Usage;
import io.vertx.core.Future;
import java.io.IOException;

/**
 * Counts the files and bytes below a directory. For the root the namespace has the counts; other directories are
 * walked, in constant memory and each at one revision. Symlinks are neither counted as files nor followed.
 */
final class SummaryOperations {
    private static final int NO_QUOTA = -1;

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

    private record Counted(Usage usage, long revision) {}

    static Future<Response> contentSummary(HdfsRequest request) {
        return count(request)
                .map(counted -> HdfsResponses.object("ContentSummary", json -> writeSummary(json, counted.usage()))
                        .at(counted.revision()));
    }

    static Future<Response> quotaUsage(HdfsRequest request) {
        return count(request)
                .map(counted -> HdfsResponses.object("QuotaUsage", json -> {
                            Usage usage = counted.usage();
                            json.writeNumberField("fileAndDirectoryCount", usage.files() + usage.directories());
                            writeQuotas(json, usage);
                        })
                        .at(counted.revision()));
    }

    private static Future<Counted> count(HdfsRequest request) {
        if (request.path().isRoot()) {
            return request.call().query(new Query.GetUsage()).map(answer -> {
                Reply.Counted counted = (Reply.Counted) HdfsResponses.found(answer);
                return new Counted(counted.usage(), answer.revision());
            });
        }
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .compose(answer -> count(request, answer));
    }

    private static Future<Counted> count(HdfsRequest request, RevisionedReply answer) {
        Count count = new Count();
        Stat stat = HdfsResponses.stat(answer);
        count.add(stat);
        if (stat.type() != EntryType.DIRECTORY) {
            return Future.succeededFuture(new Counted(count.usage(), answer.revision()));
        }
        TreeWalk walk = new TreeWalk(request.call(), HdfsResponses::found, request.path(), true, answer.revision());
        return AsyncLoop.whileTrue(() -> walk.next().map(slice -> {
                    slice.forEach(met -> count.add(met.stat()));
                    return !slice.isEmpty();
                }))
                .map(done -> new Counted(count.usage(), answer.revision()));
    }

    private static void writeSummary(JsonGenerator json, Usage usage) throws IOException {
        json.writeNumberField("directoryCount", usage.directories());
        json.writeNumberField("fileCount", usage.files());
        json.writeNumberField("length", usage.bytes());
        json.writeStringField("ecPolicy", "");
        writeQuotas(json, usage);
    }

    private static void writeQuotas(JsonGenerator json, Usage usage) throws IOException {
        json.writeNumberField("quota", NO_QUOTA);
        json.writeNumberField("spaceConsumed", usage.bytes() * FileStatusJson.REPLICATION);
        json.writeNumberField("spaceQuota", NO_QUOTA);
        json.writeObjectFieldStart("typeQuota");
        json.writeEndObject();
    }
}
