package io.metroon.localcluster.command;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.localcluster.ClusterPlan;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.node.bootstrap.ClusterSecrets;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.IdentitySettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.identity.OpenIdProvider;
import io.metroon.node.tls.NodeCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code metroon config}. */
@Command(
        name = "config",
        description = "Make and check the configuration of nodes.",
        subcommands = {
            ConfigCommand.New.class,
            ConfigCommand.Add.class,
            ConfigCommand.Secrets.class,
            ConfigCommand.Check.class,
            ConfigCommand.Show.class
        })
public final class ConfigCommand extends LocalCommand {
    @Override
    void run(Output out) throws LocalClusterException {
        throw LocalClusterException.usage("a subcommand is needed: metroon config new|add|secrets|check|show");
    }

    /** {@code metroon config new}. */
    @Command(
            name = "new",
            description = {
                "Make the files for a new cluster on several machines: configuration, certificates and a secret.",
                "Those in DIR/node-N belong into /etc/metroon on the machine of node N."
            })
    static final class New extends LocalCommand {
        @Parameters(index = "0", paramLabel = "DIR", description = "New directory for the files.")
        private Path directory = Path.of("metroon");

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "HOST",
                description = "Name or address of each machine, by which clients and other nodes reach it.")
        private List<String> hosts = List.of();

        @Option(
                names = "--http-port",
                paramLabel = "PORT",
                defaultValue = "8420",
                description = "Port for clients (default: ${DEFAULT-VALUE}). That for nodes is 100 higher.")
        private int httpPort;

        @Option(
                names = "--url",
                paramLabel = "URL",
                description = "URL of the whole cluster, such as that of a load balancer. May be repeated.")
        private List<String> urls = List.of();

        @Option(
                names = "--engine",
                paramLabel = "ENGINE",
                defaultValue = "PAXOS",
                description = "paxos or raft (default: paxos).")
        private EpochConfig.Engine engine = EpochConfig.Engine.PAXOS;

        @Mixin
        private SecretOption secret = new SecretOption();

        @Override
        void run(Output out) throws IOException, LocalClusterException {
            try {
                Instant until = new ClusterPlan(directory).create(hosts, httpPort, engine, urls, secret.text());
                out.result(new Report.Lines(
                        "done",
                        List.of(
                                "Made " + directory + " for a cluster of " + hosts.size(),
                                "Copy the files in node-N to /etc/metroon on the machine of node N, and run \"metroon node"
                                        + " init\" there before " + until,
                                "Keep ca.key secret: whoever has it can pose as any node")));
            } catch (IllegalArgumentException e) {
                throw LocalClusterException.usage(String.valueOf(e.getMessage()));
            }
        }
    }

    /** {@code metroon config add}. */
    @Command(name = "add", description = "Make the files for another node of such a cluster.")
    static final class Add extends LocalCommand {
        @Parameters(index = "0", paramLabel = "DIR", description = "Directory that \"metroon config new\" made.")
        private Path directory = Path.of("metroon");

        @Parameters(index = "1", paramLabel = "HOST", description = "Name or address of its machine.")
        private String host = "";

        @Override
        void run(Output out) throws IOException, LocalClusterException {
            try {
                int node = new ClusterPlan(directory).add(host);
                out.result(
                        new Report.Lines(
                                "done",
                                List.of(
                                        "Made " + directory + "/node-" + node
                                                + ": copy the files to /etc/metroon on its machine, and run \"metroon node join\" there")));
            } catch (IllegalArgumentException e) {
                throw LocalClusterException.usage(String.valueOf(e.getMessage()));
            }
        }
    }

    /** {@code metroon config secrets}. */
    @Command(
            name = "secrets",
            description = "Make the three files that containers on several machines share: ca.crt, ca.key and secret.")
    static final class Secrets extends LocalCommand {
        @Parameters(paramLabel = "DIR", description = "Directory for the files. An authority in it is kept.")
        private Path directory = Path.of("metroon");

        @Mixin
        private SecretOption secret = new SecretOption();

        @Override
        void run(Output out) throws IOException, LocalClusterException {
            ClusterSecrets secrets = new ClusterSecrets(directory);
            if (secrets.exist()) {
                throw LocalClusterException.refused(
                        "EEXIST", directory + " has a secret already, and nothing was changed");
            }
            secrets.create(secret.text());
            out.result(new Report.Lines(
                    "done", List.of("Made " + directory + ". Whoever has its files can pose as any node and user")));
        }
    }

    /** What the subcommands for one node share. */
    abstract static class OfNode extends LocalCommand {
        @Parameters(
                paramLabel = "FILE",
                arity = "0..1",
                defaultValue = "/etc/metroon/node.yaml",
                description = "The configuration file (default: ${DEFAULT-VALUE}).")
        private Path file = Path.of("node.yaml");

        @Mixin
        private SettingOptions options = new SettingOptions();

        abstract Report about(NodeSettings settings) throws IOException, LocalClusterException;

        @Override
        final void run(Output out) throws IOException, LocalClusterException {
            NodeSettings settings = options.read(file);
            settings.ignored().forEach(name -> out.progress(name + " is no setting, and is ignored"));
            out.result(about(settings));
        }
    }

    /** {@code metroon config check}. */
    @Command(name = "check", description = "Check the configuration of a node, and its certificates.")
    static final class Check extends OfNode {
        @Override
        Report about(NodeSettings settings) throws LocalClusterException {
            NodeConfig config = settings.config();
            try {
                NodeCertificates.check(config);
                IdentitySettings provider = config.http().identityProvider();
                if (provider != null) {
                    OpenIdProvider.check(provider);
                }
            } catch (IOException e) {
                throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
            }
            return new Report.Lines(
                    "result",
                    List.of(settings.file() + " is valid: node " + config.node() + " of "
                            + config.members().size() + ", http " + config.own().http() + ", data in "
                            + config.data()));
        }
    }

    /** {@code metroon config show}. */
    @Command(
            name = "show",
            description =
                    "Show the settings of a node that were made, and where each comes from: the file, an environment"
                            + " variable or --set.")
    static final class Show extends OfNode {
        @Override
        Report about(NodeSettings settings) throws IOException, LocalClusterException {
            try {
                return new Settings(settings.show());
            } catch (ConfigException e) {
                throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
            }
        }
    }

    private record Settings(List<NodeSettings.Shown> all) implements Report {
        @Override
        public List<String> lines() {
            int width =
                    all.stream().mapToInt(one -> one.source().length()).max().orElse(0);
            return all.stream()
                    .map(one -> one.source()
                            + " ".repeat(width + 2 - one.source().length()) + one.name() + "=" + one.value())
                    .toList();
        }

        @Override
        public Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            all.forEach(one -> json.put(one.name(), Map.of("value", one.value(), "from", one.source())));
            return json;
        }
    }
}
