package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.MetroonClient;
import io.metroon.client.ReadMode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --at} of commands that only read. */
final class AtRevision {
    @Option(
            names = "--at",
            paramLabel = "REVISION",
            description = "Read the state at a revision that is held, such as that of a snapshot of /.")
    private @Nullable Long revision;

    /** A client that reads at the revision, if one was given. */
    MetroonClient connect(ClusterOptions cluster) {
        MetroonClient client = cluster.connect();
        return revision == null ? client : client.reading(ReadMode.at(revision));
    }
}
