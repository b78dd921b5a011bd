package io.metroon.cli.transfer;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Resumable;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code export}. */
@Command(
        name = "export",
        description = {
            "Copy a directory of the namespace to this machine. PATH itself becomes DIR.",
            "Keeps names (byte for byte), permissions, access control lists, extended attributes, times, hard and symbolic links,"
                    + " FIFOs, sockets, content and holes, and if run by root owners and devices.",
            "Where a group or list can't be kept, nobody gets more rights than before.",
            "Files whose content is not in the namespace are written empty, and their percent-encoded paths are listed in"
                    + " the file DIR.absent.",
            "DIR must be new, empty, or an unfinished export, which is then continued.",
            "Until the export is complete, only you can enter DIR."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Export implements Callable<Integer>, Resumable {
    private static final int WRITERS = 4;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(
            names = "--preserve-setid",
            description = {
                "Keep the set-user-id and set-group-id bits of files, and the attributes security.* and trusted.*.",
                "Such programs run as their owner: use this only if you trust everyone who can write to the namespace."
            })
    private boolean setIdKept;

    @Parameters(index = "0", paramLabel = "PATH", description = "A directory of the namespace.")
    private MetroonPath source;

    @Parameters(index = "1", paramLabel = "DIR", description = "A local directory.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        TransferStats tally = new TransferStats();
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try (MetroonClient client = cluster.bulk().executor(writers).build();
                Progress progress = print.progress("export", Progress.Unit.ENTRIES)) {
            Stat top = client.blocking().stat(source);
            if (!top.isDirectory()) {
                throw new RefusedException(ErrorCode.ENOTDIR, 409, source, source + " is not a directory");
            }
            export(client, top, tally, progress);
        } finally {
            writers.shutdown();
        }
        tally.print(print, "Exported");
        if (tally.isComplete()) {
            return ExitCode.DONE;
        }
        print.line("Not complete. Until it is, only you can enter " + directory);
        return ExitCode.REFUSED;
    }

    private void export(MetroonClient client, Stat top, TransferStats tally, Progress progress) throws IOException {
        try (ExportTarget target = ExportTarget.claim(directory, top)) {
            try (ExportRun run =
                    new ExportRun(client, tally, progress, LocalWriter.ofProcess(tally, setIdKept), target)) {
                run.run(top);
            }
            if (tally.get(Count.WITHOUT_CONTENT) == 0) {
                target.deleteAbsentList();
            }
            if (tally.isComplete()) {
                target.finish();
            }
        }
    }
}
