package io.metroon.cli.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.age.Recipients;
import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Resumable;
import io.metroon.cli.console.Terminal;
import io.metroon.cli.console.Unfinished;
import io.metroon.client.Backup;
import io.metroon.client.BackupLosses;
import io.metroon.client.MetroonClient;
import io.metroon.client.RefusedException;
import io.metroon.client.Space;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code backup}. */
@Command(
        name = "backup",
        description = {
            "Back up the whole namespace with the content of its files, while it is in use.",
            "FILE appears when the backup has ended and is on disk. Only its owner can read it.",
            "If chunks are lost, it takes the rest, names their files, and exits with 1. Such a backup replaces no other.",
            "First a node prepares a snapshot, for at most --timeout seconds. Default: 600."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BackupVerb implements Callable<Integer>, Resumable {
    /** How long a node may prepare the snapshot before it sends the first byte. */
    private static final int PREPARATION_SECONDS = 600;

    private final Terminal terminal;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(names = "--force", description = "Replace FILE if it exists.")
    private boolean force;

    @Option(
            names = "--without-content",
            description =
                    "Leave out the content of files above 64 KiB. A restore finds it in the bucket, if there is one.")
    private boolean withoutContent;

    @Option(
            names = "--recipient",
            paramLabel = "KEY",
            description =
                    "Write an age file for this public key. May be repeated. Default: the recipients of the cluster.")
    private List<String> recipients = List.of();

    @Option(
            names = "--plain",
            description = "Don't encrypt, although the cluster does. The file then opens its bucket and archive too.")
    private boolean plain;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "The backup to write, or - for standard output.")
    private Path file;

    /** Empty if the cluster has shown no encryption. */
    private String keyId = Space.ANY_KEY;

    private Instant began;
    private Space.Salvaged taken;

    BackupVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        requireRecipients();
        boolean toStandardOutput = Terminal.isOut(file);
        if (!force && !toStandardOutput && Files.isRegularFile(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        try (MetroonClient client = cluster.connect(PREPARATION_SECONDS);
                Progress progress = print.progress("backup", Progress.Unit.BYTES)) {
            if (recipients.isEmpty() && !plain) {
                Optional<Space.Encryption> seen = encryptionOf(client);
                recipients = seen.map(Space.Encryption::recipients).orElse(List.of());
                keyId = seen.map(Space.Encryption::keyId).orElse("");
            }
            began = Instant.now();
            Optional<Space.Status> space = withoutContent ? SpaceVerb.ask(client) : Optional.empty();
            if (toStandardOutput) {
                take(client, progress.counting(terminal.content()));
            } else {
                Optional<Path> earlier = Files.isRegularFile(file) ? Optional.of(file.toRealPath()) : Optional.empty();
                Unfinished.file(
                        file, true, out -> take(client, progress.counting(out)), () -> earlier.flatMap(this::beside));
                file = earlier.flatMap(this::beside).orElse(file);
                report(taken.backup(), space);
            }
        }
        if (toStandardOutput || !print.isJson()) {
            taken.losses().ifPresent(losses -> terminal.err().println(DamageText.of("metroon: the backup", losses)));
        }
        return taken.losses().isPresent() ? ExitCode.REFUSED : ExitCode.DONE;
    }

    private void requireRecipients() {
        if (plain && !recipients.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--plain excludes --recipient");
        }
        try {
            recipients = recipients.isEmpty() ? recipients : new Recipients(recipients).keys();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
        }
    }

    /** Only an answer shows that there is none: the backup of a cluster that encrypts has its keys. */
    private static Optional<Space.Encryption> encryptionOf(MetroonClient client) {
        try {
            return client.blocking().space().status().encryption();
        } catch (RefusedException e) {
            if (e.status() != 404) {
                throw e;
            }
            // A node of an earlier release.
            return Optional.empty();
        }
    }

    private void take(MetroonClient client, OutputStream out) throws IOException {
        if (recipients.isEmpty()) {
            download(client, out);
            return;
        }
        OutputStream encrypted = new Recipients(recipients).encrypting(out);
        download(client, encrypted);
        // Not after a failure, so that age finds a part of a backup cut.
        encrypted.close();
    }

    private void download(MetroonClient client, OutputStream out) {
        if (!keyId.isEmpty()) {
            taken = client.blocking().space().backup(out, !withoutContent, keyId);
        } else if (withoutContent) {
            taken = new Space.Salvaged(client.blocking().backup(out, false), Optional.empty());
        } else {
            taken = client.blocking().space().salvage(out);
        }
    }

    /** The name for an incomplete backup. The earlier one may have the last copy of what it lacks. */
    private Optional<Path> beside(Path earlier) {
        return taken.losses()
                .map(losses -> earlier.resolveSibling(earlier.getFileName() + ".incomplete-" + began.toEpochMilli()));
    }

    private void fill(ObjectNode json, BackupLosses losses) {
        json.put("incomplete", true)
                .put("file", file.toString())
                .put("lostChunks", losses.chunks())
                .put("moreFiles", losses.more());
        ArrayNode files = json.putArray("lostFiles");
        losses.files().forEach(lost -> DamageText.fill(files.addObject(), lost));
    }

    @Override
    public String purpose() {
        return "To start again";
    }

    private void report(Backup backup, Optional<Space.Status> space) {
        // "octets" is the deprecated name of "bytes".
        print.json(json -> {
            json.put("revision", backup.revision())
                    .put("bytes", backup.octets())
                    .put("octets", backup.octets());
            taken.losses().ifPresent(losses -> fill(json, losses));
            if (!recipients.isEmpty()) {
                recipients.forEach(json.putArray("recipients")::add);
            }
        });
        print.line((taken.losses().isPresent() ? "Incomplete backup" : "Backup") + " of revision " + backup.revision()
                + ", " + ByteSize.text(backup.octets()) + ", in " + file);
        if (!recipients.isEmpty()) {
            print.line("Encrypted for " + String.join(" and ", recipients));
        }
        if (withoutContent) {
            print.line(space.flatMap(Space.Status::bucket)
                    .map(bucket -> "Without content: files above 64 KiB are in " + bucket)
                    .orElse("Without content: files above 64 KiB can't be read after a restore"));
            space.map(Space.Status::keep)
                    .ifPresent(keep -> print.line(
                            keep.isZero()
                                    ? "The cluster doesn't keep their chunks for this backup; see content.keepHours"
                                    : "Good until " + began.plus(keep).truncatedTo(ChronoUnit.MINUTES)
                                            + ": the cluster keeps their chunks so long"));
        }
    }
}
