package io.metroon.localcluster.command;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.MetroonClient;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.LocalMembers;
import io.metroon.localcluster.RemoteMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** What the subcommands of {@code metroon members} share that start or stop processes, if they are on this machine. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class MembersCommand extends LocalCommand {
    @Mixin
    private ClusterOptions cluster;

    @Override
    public final String below() {
        return "members";
    }

    /** Makes the change in a cluster on this machine; returns what to print. */
    abstract String change(LocalMembers members) throws IOException, LocalClusterException;

    /**
     * The same in a cluster that was selected by URL.
     *
     * @throws LocalClusterException naming the command for the other machine, if it must be done there
     */
    abstract String changeElsewhere(RemoteMembers members) throws LocalClusterException;

    @Override
    final void run(Output out) throws IOException, LocalClusterException {
        Optional<Path> data = cluster.directory();
        if (data.isEmpty()) {
            String done = changeElsewhere(new RemoteMembers(cluster, out::progress));
            out.result(new Report.Lines("done", List.of(done)));
            return;
        }
        ClusterDirectory directory = ClusterDirectory.of(data.get());
        try (MetroonClient client = cluster.connect()) {
            String done = change(new LocalMembers(directory, client, out::progress));
            out.result(new Report.Lines("done", List.of(done)));
        }
    }
}
