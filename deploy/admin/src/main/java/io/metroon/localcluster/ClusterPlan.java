package io.metroon.localcluster;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.cli.console.Unfinished;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.Founding;
import io.metroon.node.config.HttpSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.node.config.TlsFiles;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.transport.CertifiedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A directory with the files for a cluster on several machines: its certificate authority, and for node N a directory {@code node-N}
 * with everything that belongs into {@code /etc/metroon} on its machine.
 *
 * @param directory the directory
 */
public record ClusterPlan(Path directory) {
    private static final Path DATA = Path.of("/var/lib/metroon");

    /**
     * Makes the files of a new cluster.
     *
     * @param hosts name or address of each machine, for clients and other nodes
     * @param httpPort for clients; the port for nodes is 100 higher
     * @param urls of the whole cluster, such as that of a load balancer
     * @param secret that the nodes share
     * @return when the last node must have been formatted
     * @throws LocalClusterException if the directory exists
     */
    public Instant create(List<String> hosts, int httpPort, EpochConfig.Engine engine, List<String> urls, String secret)
            throws IOException, LocalClusterException {
        if (Files.exists(directory)) {
            throw LocalClusterException.refused("EEXIST", directory + " exists already, and nothing was changed");
        }
        List<NodeConfig.Addresses> members = IntStream.range(0, hosts.size())
                .mapToObj(i -> addresses(i + 1, hosts.get(i), httpPort))
                .toList();
        HttpSettings http = urls.isEmpty() ? HttpSettings.DEFAULT : HttpSettings.of(urls);
        Founding founding = new Founding(
                new ClusterBootstrap(members, engine).withSecret(secret),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).plus(Founding.INIT_WITHIN));
        Files.createDirectories(
                Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        try (Unfinished building = Unfinished.nextTo(directory)) {
            ClusterPlan plan = new ClusterPlan(building.createDirectory());
            plan.authority().create(Life.OF_AUTHORITY);
            for (NodeConfig.Addresses member : members) {
                plan.equip(founding, member.node(), members, http);
            }
            building.finish();
        }
        return founding.initUntil();
    }

    /**
     * Makes the files of another node.
     *
     * @return its number
     * @throws LocalClusterException if there are no files of a cluster
     */
    public int add(String host) throws IOException, LocalClusterException {
        int number = 1;
        while (Files.exists(home(number))) {
            number++;
        }
        Path sibling = home(number - 1);
        try {
            NodeConfig known = NodeConfigFile.read(sibling.resolve("node.yaml"));
            List<NodeConfig.Addresses> members = new ArrayList<>(known.members());
            members.add(addresses(number, host, known.own().http().port()));
            equip(Founding.read(sibling.resolve(Founding.NAME)), number, members, known.http());
            return number;
        } catch (ConfigException e) {
            throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
        }
    }

    private static NodeConfig.Addresses addresses(int node, String host, int httpPort) {
        return new NodeConfig.Addresses(
                node, new Address(host, httpPort), new Address(host, httpPort + UpRequest.PEER_PORT_OFFSET));
    }

    private Authority authority() {
        return new Authority(directory);
    }

    private Path home(int node) {
        return NodeDirectory.of(directory, node).root();
    }

    private void equip(Founding founding, int node, List<NodeConfig.Addresses> members, HttpSettings http)
            throws IOException {
        Path home = Files.createDirectory(home(node));
        Path trusted = Files.copy(authority().certificate(), home.resolve("ca.crt"));
        Path list = authority().revoked();
        Path revoked = Files.exists(list) ? Files.copy(list, home.resolve("revoked.crl")) : null;
        TlsFiles tls = new TlsFiles(home.resolve("node.crt"), home.resolve("node.key"), trusted, revoked);
        NodeConfig config = new NodeConfig(node, DATA, members, 0, null, ContentSettings.DEFAULT, http, tls, false);
        String uri =
                CertifiedNode.of(founding.cluster().cluster().toString(), node).toString();
        authority()
                .issue(
                        home.getFileName() + "/node",
                        Subject.server("Metroon node " + node, uri, NodeCertificates.namesFor(config)),
                        Life.OF_CERTIFICATE);
        NodeConfigFile.write(home.resolve("node.yaml"), config);
        founding.write(home.resolve(Founding.NAME));
        PrivateFiles.tighten(directory, 1);
    }
}
