package io.metroon.localcluster.command;

import io.metroon.localcluster.LocalCluster;
import io.metroon.localcluster.LocalClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code metroon down}. */
@Command(name = "down", description = "Stop a cluster that \"up\" started, and wait for its processes.")
public final class DownCommand extends LocalCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "Where the data is (default: ~/.metroon/default).")
    private @Nullable Path data;

    @Option(names = "--purge", description = "Also delete the data.")
    private boolean purge;

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        List<String> done = new LocalCluster(directory(data), out::progress).down(purge);
        out.result(new Report.Lines("done", done));
    }
}
