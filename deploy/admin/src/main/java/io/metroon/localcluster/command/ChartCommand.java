package io.metroon.localcluster.command;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.UnavailableException;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.chart.DriverTokens;
import io.metroon.localcluster.chart.Hook;
import io.metroon.localcluster.chart.Kubernetes;
import io.metroon.localcluster.chart.Nodes;
import io.metroon.localcluster.chart.Release;
import io.metroon.node.NodeRun;
import io.metroon.node.bootstrap.Shrink;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeSettings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code metroon chart}. */
@Command(
        name = "chart",
        description = "Run a job of the Helm chart.",
        subcommands = {ChartCommand.HookVerb.class, ChartCommand.TokensVerb.class})
public final class ChartCommand extends LocalCommand {
    @Override
    void run(Output out) throws LocalClusterException {
        throw LocalClusterException.usage("a subcommand is needed: metroon chart hook|tokens");
    }

    /** What the subcommands share. */
    abstract static class Job extends LocalCommand {
        @Parameters(paramLabel = "RELEASE", description = "JSON, as the chart renders it.")
        private String json = "";

        @Option(names = "--api", paramLabel = "URL", description = "Of Kubernetes. Default: ${DEFAULT-VALUE}.")
        private URI url = URI.create("https://kubernetes.default.svc");

        @Option(
                names = "--account",
                paramLabel = "DIR",
                description = "With token and ca.crt. Default: the pod's service account.")
        private Path account = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

        abstract void run(Kubernetes api, Release release, Output out)
                throws IOException, LocalClusterException, InterruptedException;

        @Override
        final void run(Output out) throws LocalClusterException {
            Release release = Release.parse(json);
            try {
                run(new Kubernetes(url, account), release, out);
            } catch (NoSuchFileException missing) {
                throw LocalClusterException.usage(
                        missing.getFile() + " is missing: this command runs in a pod of the chart");
            } catch (IOException | InterruptedException failed) {
                throw LocalClusterException.unavailable(String.valueOf(failed.getMessage()));
            }
            out.result(new Report.Lines("done", List.of("Done")));
        }
    }

    /** {@code metroon chart hook}. */
    @Command(
            name = "hook",
            description =
                    "Refuse a change that would do harm or nothing. Make missing secrets, and remove the members that are to go.")
    static final class HookVerb extends Job {
        @Option(names = "--uninstall", description = "Only check that no pod uses the driver.")
        private boolean uninstall;

        @Option(names = "--config", paramLabel = "FILE", description = "Of node 1. Default: ${DEFAULT-VALUE}.")
        private Path config = Path.of("/etc/metroon/node.yaml");

        @Override
        void run(Kubernetes api, Release release, Output out) throws IOException, LocalClusterException {
            Hook hook = new Hook(api, release, out::progress);
            if (uninstall) {
                hook.beforeUninstall();
            } else {
                hook.beforeChange(new Peers(new SettingOptions().read(config), out));
            }
        }
    }

    /** Asks the nodes with the keys of one of them. */
    private record Peers(NodeSettings settings, Output out) implements Nodes {
        /** Longer than the three failures of a pod's readiness probe. */
        private static final Duration DRAIN = Duration.ofSeconds(15);

        private interface Question<T> {
            T ask(Vertx vertx, NodeSettings settings) throws ConfigException, IOException, InterruptedException;
        }

        @Override
        public Map<Integer, Boolean> learners() throws IOException {
            return ask(Shrink::learners);
        }

        @Override
        public List<String> disksInUse() throws IOException {
            return ask(Shrink::disksInUse);
        }

        @Override
        public void shrink() throws IOException {
            var unused = ask((vertx, own) -> Shrink.run(vertx, own, DRAIN, out::progress));
        }

        private <T> T ask(Question<T> question) throws IOException {
            Vertx vertx = NodeRun.vertx(settings.config());
            try {
                return question.ask(vertx, settings);
            } catch (ConfigException | InterruptedException failed) {
                throw new IOException(failed.getMessage(), failed);
            } finally {
                vertx.close();
            }
        }
    }

    /** {@code metroon chart tokens}. */
    @Command(
            name = "tokens",
            description = "Give the driver a token for each of its directories. Waits for the cluster.")
    @SuppressWarnings("NullAway.Init") // picocli sets the field
    static final class TokensVerb extends Job {
        @Mixin
        private ClusterOptions cluster;

        @Override
        void run(Kubernetes api, Release release, Output out)
                throws IOException, LocalClusterException, InterruptedException {
            String login = UUID.nameUUIDFromBytes(cluster.token().orElse("").getBytes(StandardCharsets.UTF_8))
                    .toString();
            while (true) {
                try {
                    new DriverTokens(api, release, () -> cluster.builder(60).discovery(false), login, out::progress)
                            .renew();
                    return;
                } catch (UnavailableException away) {
                    out.progress("Waiting for the cluster: " + away.getMessage());
                    TimeUnit.SECONDS.sleep(2);
                }
            }
        }
    }
}
