package io.metroon.node.bootstrap;

import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContainerSettings;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.peer.PeerKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys and peers of a node in a container: from the files of {@code metroon config new}, or else from {@link ClusterSecrets}. */
final class Container {
    private final NodeSettings settings;
    private final ContainerSettings variables;
    private final @Nullable ClusterSecrets secrets;
    private final @Nullable OwnCertificates certificates;

    Container(NodeSettings settings, ContainerSettings variables) throws IOException {
        this.settings = settings;
        this.variables = variables;
        Path data = Files.createDirectories(settings.config().data());
        if (!Files.isWritable(data)) {
            throw new IOException(data + " belongs to " + Files.getOwner(data)
                    + ", and the node can't write there. Give it to the container's user, by default 10001");
        }
        secrets = settings.isSelfConfigured() ? ClusterSecrets.of(settings) : null;
        certificates = secrets == null ? null : new OwnCertificates(settings.config(), secrets, variables.names());
    }

    /** Null if the node was given its certificates. */
    @Nullable OwnCertificates certificates() {
        return certificates;
    }

    /** For a directory that is not formatted. */
    Discovery.Plan plan() throws ConfigException, IOException {
        if (secrets != null && certificates != null) {
            certificates.keepCurrent(PeerKeys.NO_CLUSTER);
            return new Discovery.Plan(secrets.secret(), null, this::nodes, learners());
        }
        Founding founding = Founding.read(settings.file().resolveSibling(Founding.NAME));
        return new Discovery.Plan(founding.secret(), founding, this::nodes, learners());
    }

    Set<Integer> learners() throws IOException {
        return variables.learners();
    }

    /** A {@code node.yaml} doesn't know the nodes that came and went after it was made. */
    List<NodeConfig.Addresses> nodes() throws IOException {
        List<NodeConfig.Addresses> known = settings.config().members();
        List<NodeConfig.Addresses> hosts = variables.hosts();
        return hosts.isEmpty()
                ? known
                : hosts.stream()
                        .map(host -> known.stream()
                                .filter(node -> node.node() == host.node())
                                .findFirst()
                                .orElse(host))
                        .toList();
    }
}
