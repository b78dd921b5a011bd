package io.metroon.cli.transfer;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Resumable;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code import}. */
@Command(
        name = "import",
        description = {
            "Copy a local directory tree into the namespace. DIR itself becomes PATH.",
            "Keeps names (byte for byte), permissions, access control lists, extended attributes, times to the nanosecond,"
                    + " hard and symbolic links, FIFOs, sockets, devices, content and holes.",
            "Only superusers keep all owners and groups. Where the group changes, group and others keep the rights that"
                    + " both had.",
            "Of files above the size limit, only the size is kept and the content is marked as absent.",
            "Entries named .snapshot are skipped and listed, and so are devices unless you are a superuser.",
            "PATH must be new, empty, or an unfinished import, which is then continued.",
            "Until the import is complete, only you can enter PATH."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Import implements Callable<Integer>, Resumable {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(
            names = "--batches",
            paramLabel = "N",
            defaultValue = "4",
            description = "Batches of 100 entries in flight. Default: ${DEFAULT-VALUE}.")
    private int batches;

    @Option(
            names = "--content-max",
            paramLabel = "SIZE",
            defaultValue = "1T",
            converter = ByteSize.Converter.class,
            description = "Import only the size of larger files, such as 100M. Default: ${DEFAULT-VALUE}.")
    private long contentBytesMax;

    @Option(
            names = "--foreground",
            description = "Keep full speed while others use the cluster. They then wait longer.")
    private boolean foreground;

    @Parameters(index = "0", paramLabel = "DIR", description = "A local directory.")
    private Path source;

    @Parameters(index = "1", paramLabel = "PATH", description = "The target in the namespace.")
    private MetroonPath target;

    @Override
    public Integer call() throws IOException {
        TransferStats tally = new TransferStats();
        try (MetroonClient client = cluster.bulk().background(!foreground).build();
                Progress progress = print.progress("import", Progress.Unit.ENTRIES)) {
            ImportPipeline pipeline = new ImportPipeline(client, tally, progress, Math.max(1, batches));
            new ImportRun(client, tally, pipeline, contentBytesMax).run(source, target);
        }
        tally.print(print, "Imported");
        if (tally.isComplete()) {
            return ExitCode.DONE;
        }
        print.line("Not complete. Until it is, only you can enter " + target);
        return ExitCode.REFUSED;
    }
}
