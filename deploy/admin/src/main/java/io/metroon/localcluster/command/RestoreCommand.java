package io.metroon.localcluster.command;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.PathArguments;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Unfinished;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.content.SharedStore;
import io.metroon.localcluster.ArchivedState;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.DirectoryRestore;
import io.metroon.localcluster.FirstStart;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.Restore;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code metroon restore}. */
@Command(
        name = "restore",
        description = {
            "Create a new cluster from a backup or an archive, or bring one directory back.",
            "With --data DIR, creates a cluster in DIR. If the backup is damaged, nothing is created.",
            "With --config, formats one node of a cluster on several machines, as \"metroon node init\" does. Restore the"
                    + " same file or revision on each of them.",
            "With --path, copies a directory or a file from an archive into a running cluster."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RestoreCommand extends LocalCommand {
    private static final int NODES = 3;

    @Parameters(paramLabel = "SOURCE", description = "A backup file, or an archive: its directory or s3:// URL.")
    private String source;

    @Option(
            names = "--at",
            paramLabel = "REVISION|TIME",
            description = "A revision of the archive, or a time such as 2030-01-31T14:05:00Z. Default: the newest.")
    private @Nullable String at;

    @Option(
            names = "--history",
            paramLabel = "N",
            description =
                    "A history of the archive, if the cluster was copied or set back. Default: the one that began last.")
    private @Nullable Integer historyNumber;

    @Option(names = "--path", paramLabel = "PATH", description = "Restore only this, into a running cluster.")
    private @Nullable MetroonPath path;

    @Option(
            names = "--to",
            paramLabel = "PATH",
            description = "Its new path, which must be free. Default: its old one.")
    private @Nullable MetroonPath to;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes of a new cluster (default: 3).")
    private @Nullable Integer nodeCount;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration of this machine's node; \"metroon config new\" makes it.")
    private @Nullable Path config;

    @Mixin
    private SettingOptions settings;

    @Mixin
    private ClusterOptions cluster;

    @Option(
            names = "--without-content",
            description =
                    "Accept a backup without the content of large files, or leave it in the archive. Those files can't be read afterwards.")
    private boolean withoutContent;

    @Option(
            names = "--incomplete",
            description = "Accept a source that has lost some chunks. Their files can't be read afterwards.")
    private boolean incomplete;

    @Option(
            names = "--bucket",
            paramLabel = "URL",
            description =
                    "The s3:// URL where the chunks are, or are to be put. Default: the bucket to which the source refers, or else the disks.")
    private @Nullable String bucket;

    @Mixin
    private SecretOption secret;

    @Mixin
    private IdentityOption identity = new IdentityOption();

    @Mixin
    private RecipientOption recipients = new RecipientOption();

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        requireOneTarget();
        boolean isArchive = source.contains("://") || Files.isDirectory(PathArguments.local(source));
        out.result(new Report.Lines("done", isArchive ? fromArchive(out) : fromFile(out)));
    }

    private void requireOneTarget() throws LocalClusterException {
        if (secret.isGiven() && (path != null || config != null)) {
            throw LocalClusterException.usage(
                    "--secret goes with --data. For several machines, give it to metroon config new");
        }
        if (!recipients.keys().isEmpty() && (path != null || config != null)) {
            throw LocalClusterException.usage(
                    "--recipient goes with --data. For several machines, set encryption.recipients");
        }
        if (path != null) {
            if (config != null || nodeCount != null || withoutContent || incomplete) {
                throw LocalClusterException.usage(
                        "--path excludes --config, --nodes, --incomplete and --without-content");
            }
        } else if (to != null) {
            throw LocalClusterException.usage("--to needs --path");
        } else if (cluster.givenData().isPresent() == (config != null) || (config != null && nodeCount != null)) {
            throw LocalClusterException.usage("give one of --data DIR [--nodes N], --config FILE and --path PATH");
        }
    }

    private List<String> fromFile(Output out) throws IOException, LocalClusterException {
        if (at != null || path != null || historyNumber != null) {
            throw LocalClusterException.usage(
                    "--history, --at and --path need an archive, a directory or an s3:// URL, and " + source
                            + " is neither");
        }
        try (Progress progress = out.reading("restore")) {
            return restore(
                    new Restore(identity.backup(PathArguments.local(source)), withoutContent, incomplete, progress::at),
                    Optional.empty());
        }
    }

    private List<String> fromArchive(Output out) throws IOException, LocalClusterException {
        try (Archive archive = identity.archive(source)) {
            History history = History.of(archive, historyNumber);
            try (ArchivedState state = ArchivedState.of(history, revision(history), identity.identities())) {
                List<String> lines = new ArrayList<>(
                        path == null
                                ? restore(
                                        state.restore(withoutContent, incomplete),
                                        state.secret().filter(bytes -> !secret.isGiven()))
                                : copy(state.reaching(bucket), path, out));
                if (path == null
                        && !secret.isGiven()
                        && state.keys().isPresent()
                        && state.secret().isEmpty()) {
                    lines.add("The keys for S3 were not restored: the archive has no secret for them, or several");
                }
                history.choice().ifPresent(lines::add);
                return lines;
            }
        }
    }

    private long revision(History history) throws IOException, LocalClusterException {
        if (at == null) {
            return history.requireNewest();
        }
        try {
            return at.matches("[0-9]{1,18}")
                    ? Long.parseLong(at)
                    : history.revisionAt(OffsetDateTime.parse(at).toInstant());
        } catch (DateTimeParseException e) {
            throw LocalClusterException.usage(
                    "--at takes a revision, or a time with its zone such as 2030-01-31T14:05:00+01:00, not " + at);
        }
    }

    private List<String> copy(ArchivedState state, MetroonPath from, Output out) throws LocalClusterException {
        MetroonPath target = to == null ? from : to;
        try (MetroonClient client = cluster.bulk().discovery(false).build()) {
            DirectoryRestore.Copied copied =
                    new DirectoryRestore(state, client.blocking(), out::progress).copy(from, target);
            List<String> lines = new ArrayList<>(List.of("Restored " + from + " of revision "
                    + state.header().revision() + " to " + target + ", " + entries(copied.entries())));
            if (copied.propertiesLeftOut() > 0) {
                lines.add("Left out: " + copied.propertiesLeftOut()
                        + " WebDAV properties; a restore with --data has them");
            }
            if (copied.objectsLeftOut() > 0) {
                lines.add("Left out: S3's metadata of " + entries(copied.objectsLeftOut())
                        + "; a restore with --data has it");
            }
            if (copied.uploadsLeftOut() > 0) {
                lines.add("Left out: " + copied.uploadsLeftOut() + " unfinished "
                        + (copied.uploadsLeftOut() == 1 ? "upload" : "uploads")
                        + " of S3; a restore with --data has all uploads");
            }
            if (copied.closed() > 0) {
                lines.add("Closed to other users: " + entries(copied.closed())
                        + " that S3 withheld from the public; chmod o+r opens them");
            }
            return lines;
        }
    }

    private static String entries(long count) {
        return count == 1 ? "1 entry" : count + " entries";
    }

    /** Where the new cluster has another secret, the old one can serve as its {@code s3.keyFile}. */
    private static List<String> keepS3Keys(Optional<byte[]> old, String shared, Path directory) throws IOException {
        if (old.isEmpty() || Arrays.equals(old.get(), shared.getBytes(StandardCharsets.UTF_8))) {
            return List.of();
        }
        Path file = directory.resolve("s3.key");
        Unfinished.file(file, true, out -> out.write(old.get()));
        return List.of("To keep the keys for S3, give every node " + file + " as its s3.keyFile");
    }

    /** {@code oldSecret} is that of an encrypted archive. */
    private List<String> restore(Restore restore, Optional<byte[]> oldSecret)
            throws IOException, LocalClusterException {
        List<String> lines = new ArrayList<>();
        Restore.Restored restored;
        if (config == null) {
            ClusterDirectory directory = directory(cluster.givenData().orElseThrow());
            int nodes = nodeCount == null ? NODES : nodeCount;
            String shared = oldSecret.flatMap(SecretOption::asText).orElse(secret.text());
            restored = restore.into(bucket).encryptedFor(recipients.keys()).create(directory, nodes, shared);
            lines.add("Restored revision " + restored.revision() + " to " + directory.display() + ", "
                    + (nodes == 1 ? "1 node" : nodes + " nodes") + "; start it with metroon up --data "
                    + directory.display());
            lines.addAll(keepS3Keys(oldSecret, shared, directory.path()));
        } else {
            NodeSettings given = settings.read(config);
            FirstStart node = new FirstStart(given);
            restored = node.restore(restore.into(bucket));
            lines.add("Restored revision " + restored.revision() + " for this node. "
                    + (given.isSelfConfigured()
                            ? "Start it, and the others with empty volumes"
                            : "Restore the same on the machines of the others, and start the nodes"));
            lines.addAll(keepS3Keys(oldSecret, node.secret(), given.config().data()));
            if (restored.lacking().chunks() == 0
                    && Files.exists(new NodeDirectory(given.config().data()).keepChunks())) {
                lines.add(
                        "The disks for content may have chunks of the old cluster. Those are kept until you run metroon space take-over");
            }
        }
        if (!restored.recipients().isEmpty()) {
            lines.add("The new cluster encrypts for " + String.join(" and ", restored.recipients()));
        } else if (identity.acceptsPlain()) {
            lines.add("The new cluster does not encrypt: for that, restore with --recipient");
        }
        if (restored.kept().chunks() > 0) {
            lines.add("Content: " + restored.kept().chunks() + " chunks, "
                    + restored.kept().bytes() + " bytes, "
                    + restored.bucket()
                            .map(location -> "in " + SharedStore.place(location))
                            .orElse("at every node"));
        }
        if (restored.lacking().chunks() > 0) {
            lines.add("Without content: files of " + restored.lacking().chunks() + " chunks, "
                    + restored.lacking().bytes() + " bytes, can't be read until these chunks are in "
                    + (restored.bucket().isPresent() ? "the bucket" : "the directory content of a node"));
            lines.add("\"metroon fsck\" on the new cluster names these files");
        }
        if (restored.bucket().isPresent()) {
            lines.add(
                    "If another cluster has used the bucket, neither deletes a chunk until you run metroon space take-over on the one that stays");
        } else if (restored.lacking().chunks() > 0) {
            lines.add("The cluster deletes no chunk until you run metroon space take-over");
        }
        return lines;
    }
}
