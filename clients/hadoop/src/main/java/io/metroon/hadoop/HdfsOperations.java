package io.metroon.hadoop;

import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.HadoopIllegalArgumentException;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport;
import org.apache.hadoop.ipc.RemoteException;
import org.jspecify.annotations.Nullable;

/** The operations that the nodes' WebHDFS decides by the rules of HDFS. Each takes effect once, also through a failover. */
final class HdfsOperations {
    private static final int CONFLICTS_MAX = 100;
    private static final int SOURCES_MAX = 900;

    private final SharedClient shared;

    HdfsOperations(SharedClient shared) {
        this.shared = shared;
    }

    private Map<String, Object> get(String operation, MetroonPath path, Map<String, String> parameters)
            throws IOException {
        return shared.read(() -> shared.client.webHdfs().call("GET", operation, path, parameters));
    }

    private Map<String, Object> change(
            String method, String operation, MetroonPath path, Map<String, String> parameters) throws IOException {
        return shared.change(() -> shared.client.webHdfs().call(method, operation, path, parameters));
    }

    private static Map<?, ?> object(Map<?, ?> document, String member) {
        return (Map<?, ?>) Objects.requireNonNull(document.get(member), member);
    }

    private static List<?> list(Map<?, ?> document, String member) {
        return (List<?>) Objects.requireNonNull(document.get(member), member);
    }

    private static String text(Map<?, ?> document, String member) {
        return Objects.requireNonNull(document.get(member), member).toString();
    }

    private static long number(Map<?, ?> document, String member) {
        return Long.parseLong(text(document, member));
    }

    boolean rename(MetroonPath from, MetroonPath to) throws IOException {
        return Boolean.parseBoolean(
                text(change("PUT", "RENAME", from, Map.of("destination", to.toString())), "boolean"));
    }

    /** Moves to exactly this path. */
    void rename(MetroonPath from, MetroonPath to, boolean overwrite) throws IOException {
        change(
                "PUT",
                "RENAME",
                from,
                Map.of("destination", to.toString(), "renameoptions", overwrite ? "OVERWRITE" : "NONE"));
    }

    void access(MetroonPath path, FsAction action) throws IOException {
        get("CHECKACCESS", path, Map.of("fsaction", action.SYMBOL));
    }

    /** It takes no idempotency key. But it deletes its sources in the same step, so that their absence shows that it has happened. */
    void concat(MetroonPath target, List<MetroonPath> sources) throws IOException {
        long length = joinedLength(target, sources);
        Map<String, String> parameters =
                Map.of("sources", sources.stream().map(MetroonPath::toString).collect(Collectors.joining(",")));
        long deadline =
                System.nanoTime() + shared.settings.connection().timeout().toNanos();
        for (OutcomeUnknownException unknown = null; ; ) {
            try {
                Map<String, Object> unused = shared.client.webHdfs().call("POST", "CONCAT", target, parameters);
                return;
            } catch (OutcomeUnknownException lost) {
                if (Thread.currentThread().isInterrupted() || System.nanoTime() - deadline > 0) {
                    throw lost;
                }
                unknown = lost;
            } catch (MetroonException failed) {
                if (unknown == null) {
                    throw failed;
                } else if (!isJoined(target, sources, length)) {
                    throw unknown;
                }
                return;
            }
        }
    }

    /** Checks all parts in one request for their attributes and one for their writers. */
    private long joinedLength(MetroonPath target, List<MetroonPath> sources) throws IOException {
        if (sources.size() > SOURCES_MAX
                || sources.stream().anyMatch(source -> source.toString().contains(","))) {
            throw new HadoopIllegalArgumentException(
                    "concat takes up to " + SOURCES_MAX + " sources, without commas in their paths");
        }
        List<MetroonPath> parts =
                Stream.concat(Stream.of(target), sources.stream()).toList();
        List<Outcome> stats = shared.client.batch(
                parts.stream().map(part -> new Operation.GetStat(part, true)).toList());
        List<Outcome> writers = shared.client.batch(
                parts.stream().map(LeaseOperation.GetWriter::new).toList());
        long length = 0;
        for (int i = 0; i < parts.size(); i++) {
            length += Failures.ofExisting(parts.get(i), stats.get(i)::entry).size();
            if (writers.get(i).done().writer().isPresent()) {
                throw Failures.named(Failures.ILLEGAL_ARGUMENT, "concat: " + parts.get(i) + " is under construction");
            }
        }
        return length;
    }

    /** False also if the cluster can't tell: the outcome then stays unknown. */
    private boolean isJoined(MetroonPath target, List<MetroonPath> sources, long length) {
        try {
            return shared.client.stat(target).size() == length
                    && sources.stream().noneMatch(shared.client::exists);
        } catch (MetroonException unanswered) {
            return false;
        }
    }

    AclStatus aclStatus(MetroonPath path) throws IOException {
        Map<?, ?> status = object(get("GETACLSTATUS", path, Map.of()), "AclStatus");
        return new AclStatus.Builder()
                .owner(text(status, "owner"))
                .group(text(status, "group"))
                .stickyBit(Boolean.parseBoolean(text(status, "stickyBit")))
                .setPermission(new FsPermission(Short.parseShort(text(status, "permission"), 8)))
                .addEntries(list(status, "entries").stream()
                        .map(entry -> AclEntry.parseAclEntry(String.valueOf(entry), true))
                        .toList())
                .build();
    }

    /** A node refuses the edit if the entry changes between its read and its write. */
    void editAcl(String operation, MetroonPath path, List<AclEntry> entries) throws IOException {
        String spec = entries.stream().map(AclEntry::toStringStable).collect(Collectors.joining(","));
        for (int conflicts = 0; ; conflicts++) {
            try {
                change("PUT", operation, path, Map.of("aclspec", spec));
                return;
            } catch (RemoteException refused) {
                if (refused.getClassName().equals(Failures.ILLEGAL_ARGUMENT)) {
                    throw Failures.named(Failures.INVALID_ACL, String.valueOf(refused.getMessage()));
                } else if (!refused.getClassName().equals(Failures.BEING_WRITTEN) || conflicts == CONFLICTS_MAX) {
                    throw refused;
                }
            }
        }
    }

    ContentSummary contentSummary(MetroonPath path) throws IOException {
        Map<?, ?> summary = object(get("GETCONTENTSUMMARY", path, Map.of()), "ContentSummary");
        return new ContentSummary.Builder()
                .length(number(summary, "length"))
                .fileCount(number(summary, "fileCount"))
                .directoryCount(number(summary, "directoryCount"))
                .quota(number(summary, "quota"))
                .spaceConsumed(number(summary, "spaceConsumed"))
                .spaceQuota(number(summary, "spaceQuota"))
                .build();
    }

    void setQuota(MetroonPath path, long names, long bytes) throws IOException {
        change(
                "PUT",
                "SETQUOTA",
                path,
                Map.of("namespacequota", Long.toString(names), "storagespacequota", Long.toString(bytes)));
    }

    void allowSnapshots(MetroonPath path, boolean allowed) throws IOException {
        change("PUT", allowed ? "ALLOWSNAPSHOT" : "DISALLOWSNAPSHOT", path, Map.of());
    }

    /** Returns the path of the snapshot. */
    String createSnapshot(MetroonPath path, @Nullable String name) throws IOException {
        return text(
                changeSnapshot(
                        "PUT", "CREATESNAPSHOT", path, Map.of("snapshotname", Objects.requireNonNullElse(name, ""))),
                "Path");
    }

    void renameSnapshot(MetroonPath path, String name, String newName) throws IOException {
        changeSnapshot("PUT", "RENAMESNAPSHOT", path, Map.of("oldsnapshotname", name, "snapshotname", newName));
    }

    void deleteSnapshot(MetroonPath path, String name) throws IOException {
        changeSnapshot("DELETE", "DELETESNAPSHOT", path, Map.of("snapshotname", name));
    }

    private Map<String, Object> changeSnapshot(
            String method, String operation, MetroonPath path, Map<String, String> parameters) throws IOException {
        try {
            return change(method, operation, path, parameters);
        } catch (FileAlreadyExistsException | FileNotFoundException refused) {
            // A name of a snapshot that is taken or unknown has another class than a missing directory.
            throw shared.read(() -> shared.client.exists(path))
                    ? Failures.named(Failures.SNAPSHOT, String.valueOf(refused.getMessage()))
                    : refused;
        }
    }

    /** An empty name stands for the current state. */
    SnapshotDiffReport snapshotDiff(MetroonPath path, String from, String to) throws IOException {
        Map<?, ?> report = object(
                get("GETSNAPSHOTDIFF", path, Map.of("oldsnapshotname", from, "snapshotname", to)),
                "SnapshotDiffReport");
        List<SnapshotDiffReport.DiffReportEntry> entries = new ArrayList<>();
        for (Object listed : list(report, "diffList")) {
            Map<?, ?> entry = (Map<?, ?>) Objects.requireNonNull(listed);
            entries.add(new SnapshotDiffReport.DiffReportEntry(
                    SnapshotDiffReport.DiffType.valueOf(text(entry, "type")),
                    text(entry, "sourcePath").getBytes(StandardCharsets.UTF_8),
                    entry.containsKey("targetPath")
                            ? text(entry, "targetPath").getBytes(StandardCharsets.UTF_8)
                            : null));
        }
        return new SnapshotDiffReport(path.toString(), from, to, entries);
    }
}
