package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.http.HttpErrors;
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
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Snapshots of directories. Every directory can have some, so it makes no difference whether HDFS' clients allow them. */
final class SnapshotOperations {
    private static final int WRITE = 2;
    private static final int PAGE_DIFFERENCES = 2_000;
    /** A report is one document, which is held in memory. */
    private static final int DIFFERENCES_MAX = 100_000;
    /**
     * The most that is charged for a report: so much that few run at once, and so little that the next page fits into the client's share.
     * Hadoop has no other way to a report, and the estimate counts the directories of each path again.
     */
    private static final long CHARGE_MAX = Runtime.getRuntime().maxMemory() / 10;

    private SnapshotOperations() {}

    private static Name name(HdfsRequest request, String parameter) {
        byte[] name = request.bytes(parameter);
        if (name == null || name.length == 0) {
            throw HdfsRequest.invalid(parameter, "it is required");
        }
        return Name.of(name);
    }

    private static Future<RevisionedReply> change(HdfsRequest request, SnapshotChange change) {
        return TreeOperations.execute(request.call(), new Command.Snapshot(change));
    }

    private static Future<Response> changed(HdfsRequest request, SnapshotChange change) {
        return change(request, change).map(answer -> {
            HdfsResponses.found(answer);
            return HdfsResponses.empty().at(answer);
        });
    }

    static Future<Response> allow(HdfsRequest request) {
        return snapshots(request).map(answer -> HdfsResponses.empty().at(answer.revision()));
    }

    static Future<Response> disallow(HdfsRequest request) {
        return snapshots(request).map(answer -> {
            if (!((Reply.Snapshots) answer.reply()).snapshots().isEmpty()) {
                throw HdfsResponses.failed("The directory " + request.path()
                        + " has snapshot(s). Please redo the operation after removing all the snapshots.");
            }
            return HdfsResponses.empty().at(answer.revision());
        });
    }

    /** The snapshots, for a caller who may write to the directory. */
    private static Future<RevisionedReply> snapshots(HdfsRequest request) {
        return request.call()
                .query(new Query.CheckAccess(request.path(), WRITE))
                .compose(permitted -> {
                    HdfsResponses.found(permitted);
                    return request.call().query(new Query.GetSnapshots(request.path()));
                })
                .map(answer -> {
                    HdfsResponses.found(answer);
                    return answer;
                });
    }

    static Future<Response> create(HdfsRequest request) {
        Name name = request.text("snapshotname", "").isEmpty()
                ? DirectorySnapshot.nameAt(Instant.now())
                : name(request, "snapshotname");
        return change(request, new SnapshotChange.Create(request.path(), name, false))
                .map(answer -> {
                    Reply.Snapshots taken = (Reply.Snapshots) HdfsResponses.found(answer);
                    String directory =
                            request.path().isRoot() ? "" : request.path().toString();
                    return HdfsResponses.text(
                                    "Path",
                                    directory + "/.snapshot/"
                                            + taken.snapshots().get(0).name())
                            .at(answer);
                });
    }

    static Future<Response> rename(HdfsRequest request) {
        return changed(
                request,
                new SnapshotChange.Alter(
                        request.path(), name(request, "oldsnapshotname"), name(request, "snapshotname"), null));
    }

    static Future<Response> delete(HdfsRequest request) {
        return changed(request, new SnapshotChange.Delete(request.path(), name(request, "snapshotname")));
    }

    /** The snapshots with their numbers in order of age, as HDFS counts them. */
    static Future<Response> list(HdfsRequest request) {
        FilePath directory = request.path();
        return request.call()
                .query(List.of(new Query.GetSnapshots(directory), new Query.GetStat(directory, true, true)))
                .map(answer -> {
                    List<Reply.Result> results = ((Reply.Results) HdfsResponses.found(answer)).items();
                    Reply found = HdfsResponses.found(new RevisionedReply(
                            answer.revision(), results.get(0).reply(), false));
                    List<DirectorySnapshot> snapshots = new ArrayList<>(((Reply.Snapshots) found).snapshots());
                    Stat stat = ((Reply.Stated) results.get(1).reply()).stat();
                    return HdfsResponses.document(json -> {
                                json.writeArrayFieldStart("SnapshotList");
                                for (DirectorySnapshot snapshot : snapshots) {
                                    long older = snapshots.stream()
                                            .filter(other -> other.revision() < snapshot.revision())
                                            .count();
                                    write(json, directory, snapshot, stat, (int) older);
                                }
                                json.writeEndArray();
                            })
                            .at(answer.revision());
                });
    }

    private static void write(JsonGenerator json, FilePath directory, DirectorySnapshot snapshot, Stat stat, int number)
            throws IOException {
        json.writeStartObject();
        json.writeNumberField("snapshotID", number);
        json.writeStringField("deletionStatus", "ACTIVE");
        json.writeStringField("fullPath", (directory.isRoot() ? "" : directory) + "/.snapshot/" + snapshot.name());
        json.writeObjectFieldStart("dirStatus");
        FileStatusJson.write(json, snapshot.name(), stat);
        json.writeEndObject();
        json.writeEndObject();
    }

    /** An empty name stands for the current state. At least one must be a snapshot. */
    static Future<Response> diff(HdfsRequest request) {
        String from = request.text("oldsnapshotname", "");
        String to = request.text("snapshotname", "");
        if (from.isEmpty() && to.isEmpty()) {
            throw HdfsRequest.invalid("oldsnapshotname", "one of the two states must be a snapshot");
        }
        return isBackwards(request, from, to).compose(backwards -> {
            Name older = name(request, backwards ? "snapshotname" : "oldsnapshotname");
            Name newer = from.isEmpty() || to.isEmpty()
                    ? null
                    : name(request, backwards ? "oldsnapshotname" : "snapshotname");
            Collected found = new Collected();
            return all(request, older, newer, null, found)
                    .compose(none -> Objects.requireNonNull(Vertx.currentContext())
                            .executeBlocking(
                                    () -> report(request.path(), from, to, found.differences, backwards), false))
                    .onComplete(done -> request.call().keep(-found.bytes));
        });
    }

    /** Whether the first state is the newer one. */
    private static Future<Boolean> isBackwards(HdfsRequest request, String from, String to) {
        if (from.isEmpty() || to.isEmpty()) {
            return Future.succeededFuture(from.isEmpty());
        }
        return request.call().query(new Query.GetSnapshots(request.path())).map(answer -> {
            List<DirectorySnapshot> all = ((Reply.Snapshots) HdfsResponses.found(answer)).snapshots();
            return revision(all, name(request, "oldsnapshotname")) > revision(all, name(request, "snapshotname"));
        });
    }

    /** 0 for an unknown snapshot, which the comparison refuses. */
    private static long revision(List<DirectorySnapshot> all, Name name) {
        return all.stream()
                .filter(one -> one.name().equals(name))
                .mapToLong(DirectorySnapshot::revision)
                .findAny()
                .orElse(0);
    }

    private static Response report(
            FilePath directory, String from, String to, List<Difference> found, boolean backwards) {
        return HdfsResponses.object("SnapshotDiffReport", json -> {
            json.writeStringField("snapshotRoot", directory.toString());
            json.writeStringField("fromSnapshot", from);
            json.writeStringField("toSnapshot", to);
            json.writeArrayFieldStart("diffList");
            for (DiffReport.Entry entry : DiffReport.of(directory, found)) {
                write(json, backwards ? entry.reversed() : entry);
            }
            json.writeEndArray();
        });
    }

    /** The pages so far, and what is charged for them and for the report that is made of them. */
    private static final class Collected {
        private final List<Difference> differences = new ArrayList<>();
        private long bytes;
    }

    private static Future<Void> all(
            HdfsRequest request, Name from, @Nullable Name to, @Nullable String cursor, Collected found) {
        return request.call()
                .query(new Query.GetDifferences(request.path(), from, to, PAGE_DIFFERENCES, cursor))
                .compose(answer -> {
                    Reply.Differences page = (Reply.Differences) HdfsResponses.found(answer);
                    long bytes = Math.min(HeapSize.withResponse(answer), CHARGE_MAX - found.bytes);
                    if (found.differences.size() + page.differences().size() > DIFFERENCES_MAX) {
                        throw HttpErrors.tooMany("differences", DIFFERENCES_MAX);
                    }
                    request.call().keep(bytes);
                    found.bytes += bytes;
                    found.differences.addAll(page.differences());
                    return page.cursor() == null
                            ? Future.succeededFuture()
                            : all(request, from, to, page.cursor(), found);
                });
    }

    private static void write(JsonGenerator json, DiffReport.Entry entry) throws IOException {
        json.writeStartObject();
        json.writeStringField("type", entry.type().name());
        json.writeStringField("sourcePath", entry.source());
        if (entry.target() != null) {
            json.writeStringField("targetPath", entry.target());
        }
        json.writeEndObject();
    }
}
