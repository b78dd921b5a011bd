package io.metroon.localcluster.command;

import io.metroon.cli.MetroonCommand;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.MetroonClient;
import io.metroon.localcluster.FirstStart;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.node.NodeExit;
import io.metroon.node.NodeRun;
import io.metroon.node.bootstrap.Shrink;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeSettings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** {@code metroon node}. */
@Command(
        name = "node",
        description = "Run one node in the foreground, for systemd and containers.",
        footer = {
            "",
            "SIGTERM lets another node lead, finishes the requests in flight and closes the node.",
            "Except in a container, the first start needs \"metroon node init\", \"metroon node join\" or \"metroon restore\" before it."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            NodeExit.STOPPED + ":told to stop, and closed cleanly",
            NodeExit.REFUSED + ":not allowed to start, or unable to: see the last line of the log",
            NodeExit.USAGE + ":the command line is invalid",
            NodeExit.OUT_OF_MEMORY + ":out of memory: set a larger -Xmx in METROON_JAVA_OPTS",
            NodeExit.FAILED + ":had to stop: a disk failed, or an invariant was violated",
            NodeExit.NOT_YET + ":this machine doesn't have the node's address, perhaps not yet"
        },
        subcommands = {
            NodeCommand.Init.class,
            NodeCommand.Join.class,
            NodeCommand.ShrinkVerb.class,
            NodeCommand.DisksVerb.class
        })
public final class NodeCommand implements Callable<Integer>, MetroonCommand {
    @Option(
            names = "--config",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "/etc/metroon/node.yaml",
            description = "The node's configuration (default: ${DEFAULT-VALUE}).")
    private Path config = Path.of("node.yaml");

    @Mixin
    private SettingOptions settings = new SettingOptions();

    @Option(
            names = "--moved",
            description =
                    "Start although the directory looks like a copy: it was moved here and has run nowhere else since.")
    private boolean moved;

    @Override
    public Integer call() {
        NodeRun.configureLogging();
        return new NodeRun(() -> settings.of(config), moved).untilStopped();
    }

    /** What the subcommands that format a directory share. */
    @SuppressWarnings("NullAway.Init") // picocli sets the field
    abstract static class Format extends LocalCommand {
        @ParentCommand
        private NodeCommand node;

        @Option(names = "--if-needed", description = "Do nothing if the directory is formatted for this node already.")
        private boolean ifNeeded;

        abstract List<String> format(FirstStart start, Output out) throws IOException, LocalClusterException;

        @Override
        final void run(Output out) throws IOException, LocalClusterException {
            FirstStart start = new FirstStart(node.settings.read(node.config));
            boolean done = ifNeeded && start.isDone();
            out.result(new Report.Lines("done", done ? List.of("The node is formatted already") : format(start, out)));
        }
    }

    /** {@code metroon node init}. */
    @Command(
            name = "init",
            description = {
                "Format the data directory of a member of a new cluster.",
                "Reads node.yaml, and cluster.yaml next to it, which \"metroon config new\" made.",
                "The cluster begins when all of its first members run, and each is empty."
            })
    static final class Init extends Format {
        @Override
        List<String> format(FirstStart start, Output out) throws IOException, LocalClusterException {
            return List.of(start.init());
        }
    }

    /** {@code metroon node join}. */
    @Command(
            name = "join",
            description = {
                "Format the data directory of another node, and add it to the running cluster.",
                "Reads the same files as \"metroon node init\". The node votes once it has started and caught up."
            })
    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    static final class Join extends Format {
        @Mixin
        private ClusterOptions cluster;

        @Option(
                names = "--replace",
                paramLabel = "N",
                description = "Take the place of this member, which is lost. May be the node's own number.")
        private @Nullable Integer replaced;

        @Option(names = "--learner", description = "Stay a learner, without a vote, as at a second site.")
        private boolean learner;

        @Mixin
        private LossOptions loss = new LossOptions();

        @Override
        List<String> format(FirstStart start, Output out) throws IOException, LocalClusterException {
            try (MetroonClient client = cluster.connect()) {
                return start.join(client, replaced, loss.consent(), learner, out::progress);
            }
        }
    }

    /** {@code metroon node shrink}. */
    @Command(
            name = "shrink",
            description = {
                "Remove the members that METROON_HOSTS no longer lists, as the Helm chart does.",
                "Runs in a container with the secrets of the nodes and without data. Prints the members that are left."
            })
    @SuppressWarnings("NullAway.Init") // picocli sets the field
    static final class ShrinkVerb extends LocalCommand {
        @ParentCommand
        private NodeCommand node;

        @Option(
                names = "--drain",
                paramLabel = "SECONDS",
                defaultValue = "15",
                description =
                        "How long they report that they are not ready before they leave (default: ${DEFAULT-VALUE}).")
        private int drainSeconds;

        @Override
        void run(Output out) throws IOException, LocalClusterException {
            NodeSettings settings = node.settings.read(node.config);
            Vertx vertx = NodeRun.vertx(settings.config());
            try {
                List<Integer> members = Shrink.run(vertx, settings, Duration.ofSeconds(drainSeconds), out::progress);
                out.result(new Report.Lines(
                        "members", members.stream().map(String::valueOf).toList()));
            } catch (ConfigException | InterruptedException e) {
                throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
            } finally {
                vertx.close();
            }
        }
    }

    /** {@code metroon node disks}. */
    @Command(
            name = "disks",
            description =
                    "Print the disks for content that the nodes use or still drain. Runs where \"node shrink\" does.")
    @SuppressWarnings("NullAway.Init") // picocli sets the field
    static final class DisksVerb extends LocalCommand {
        @ParentCommand
        private NodeCommand node;

        @Override
        void run(Output out) throws IOException, LocalClusterException {
            NodeSettings settings = node.settings.read(node.config);
            Vertx vertx = NodeRun.vertx(settings.config());
            try {
                out.result(new Report.Lines("disks", Shrink.disksInUse(vertx, settings)));
            } catch (ConfigException | InterruptedException e) {
                throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
            } finally {
                vertx.close();
            }
        }
    }
}
