package io.metroon.cli.cluster;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Resumable;
import io.metroon.cli.console.Terminal;
import io.metroon.cli.console.Unfinished;
import io.metroon.client.Backup;
import io.metroon.client.MetroonClient;
import io.metroon.client.Space;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup}. */
@Command(
        name = "backup",
        description = {
            "Back up the whole namespace with the content of its files, while it is in use.",
            "FILE appears when the backup is complete and on disk. Only its owner can read it.",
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

    @Parameters(paramLabel = "FILE", description = "The backup to write, or - for standard output.")
    private Path file;

    BackupVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        boolean toStandardOutput = file.toString().equals("-");
        if (!force && !toStandardOutput && Files.isRegularFile(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        try (MetroonClient client = cluster.connect(PREPARATION_SECONDS);
                Progress progress = print.progress("backup", Progress.Unit.BYTES)) {
            Instant began = Instant.now();
            Optional<Space.Status> space = withoutContent ? SpaceVerb.ask(client) : Optional.empty();
            if (toStandardOutput) {
                Backup unused = client.blocking().backup(progress.counting(terminal.out()), !withoutContent);
            } else {
                Unfinished.file(
                        file,
                        true,
                        out -> report(client.blocking().backup(progress.counting(out), !withoutContent), began, space));
            }
        }
        return 0;
    }

    @Override
    public String purpose() {
        return "To start again";
    }

    private void report(Backup backup, Instant began, Optional<Space.Status> space) {
        // "octets" is the deprecated name of "bytes".
        print.json(json -> json.put("revision", backup.revision())
                .put("bytes", backup.octets())
                .put("octets", backup.octets()));
        print.line("Backup of revision " + backup.revision() + ", " + ByteSize.text(backup.octets()) + ", in " + file);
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
