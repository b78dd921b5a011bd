package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists a directory: all of it as a stream at one revision, or one page. A file lists itself. */
final class ListOperations {
    // The page size of HDFS (dfs.ls.limit).
    private static final int PAGE_ENTRIES = 1_000;

    private ListOperations() {}

    static Future<Response> list(HdfsRequest request) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .compose(answer -> HdfsResponses.stat(answer).type() == EntryType.DIRECTORY
                        ? stream(request, answer)
                        : Future.succeededFuture(
                                itself(HdfsResponses.stat(answer)).at(answer.revision())));
    }

    private static Response itself(Stat stat) {
        return HdfsResponses.object("FileStatuses", json -> {
            json.writeArrayFieldStart("FileStatus");
            write(json, null, stat);
            json.writeEndArray();
        });
    }

    private static Future<Response> stream(HdfsRequest request, RevisionedReply answer) {
        return new TreeWalk(request.call(), HdfsResponses::found, request.path(), false, answer.revision())
                .begun()
                .map(walk -> Response.streamed(Json.MEDIA_TYPE, out -> new Streamed(walk, out).write())
                        .at(answer.revision()));
    }

    /** One listing, sent in slices. */
    private static final class Streamed {
        private final TreeWalk walk;
        private final BodyOutput out;
        private boolean begun;

        Streamed(TreeWalk walk, BodyOutput out) {
            this.walk = walk;
            this.out = out;
        }

        Future<Void> write() {
            return out.write("{\"FileStatuses\":{\"FileStatus\":[")
                    .compose(written -> AsyncLoop.whileTrue(this::step))
                    .compose(written -> out.write("]}}"));
        }

        private Future<Boolean> step() {
            return walk.next().compose(slice -> {
                if (slice.isEmpty()) {
                    return Future.succeededFuture(false);
                }
                Buffer piece = Buffer.buffer();
                slice.forEach(met -> add(met.path(), met.stat(), piece));
                return out.write(piece).map(true);
            });
        }

        private void add(FilePath path, Stat stat, Buffer piece) {
            if (begun) {
                piece.appendString(",");
            }
            begun = true;
            piece.appendBuffer(Json.document(json -> ListOperations.write(json, path.name(), stat)));
        }
    }

    private static void write(JsonGenerator json, @Nullable Name name, Stat stat) throws IOException {
        json.writeStartObject();
        FileStatusJson.write(json, name, stat);
        json.writeEndObject();
    }

    static Future<Response> batch(HdfsRequest request) {
        byte[] startAfter = request.bytes("startafter");
        Name after = startAfter == null || startAfter.length == 0 ? null : Name.of(startAfter);
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .compose(answer -> {
                    Stat stat = HdfsResponses.stat(answer);
                    return stat.type() == EntryType.DIRECTORY
                            ? page(request, new Query.GetPage(request.path(), PAGE_ENTRIES, null, null, after))
                            : Future.succeededFuture(
                                    listing(json -> write(json, null, stat), 0).at(answer.revision()));
                });
    }

    /** An empty page that isn't the last would make clients start again, forever. */
    private static Future<Response> page(HdfsRequest request, Query.GetPage query) {
        return request.call().query(query).compose(answer -> {
            Reply.Listed page = (Reply.Listed) HdfsResponses.found(answer);
            if (page.entries().isEmpty() && page.cursor() != null) {
                return page(request, new Query.GetPage(query.path(), PAGE_ENTRIES, page.cursor(), null));
            }
            return Future.succeededFuture(listing(json -> writeAll(json, page.entries()), page.cursor() == null ? 0 : 1)
                    .at(answer.revision()));
        });
    }

    private static void writeAll(JsonGenerator json, List<Reply.Entry> entries) throws IOException {
        for (Reply.Entry entry : entries) {
            write(json, entry.name(), entry.stat());
        }
    }

    /** {@code remaining} is the number of further entries; clients only check whether it is zero. */
    private static Response listing(HdfsResponses.Members entries, int remaining) {
        return HdfsResponses.object("DirectoryListing", json -> {
            json.writeObjectFieldStart("partialListing");
            json.writeObjectFieldStart("FileStatuses");
            json.writeArrayFieldStart("FileStatus");
            entries.writeTo(json);
            json.writeEndArray();
            json.writeEndObject();
            json.writeEndObject();
            json.writeNumberField("remainingEntries", remaining);
        });
    }
}
