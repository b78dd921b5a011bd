package io.metroon.localcluster;

import io.metroon.cli.console.Unfinished;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.S3ServerSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The ports that {@code metroon up --s3-port} gave to a local cluster. The first is kept in a file, so that later members get one too. */
record LocalS3(ClusterDirectory directory) {
    private Path file() {
        return directory.path().resolve("s3-port");
    }

    /** Empty if none was ever given, and 0 if S3 was turned off. */
    private Optional<Integer> first() throws IOException {
        try {
            return Files.exists(file())
                    ? Optional.of(Integer.valueOf(Files.readString(file()).strip()))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            throw new IOException(file() + " must hold the number of a port", e);
        }
    }

    /** Whether {@link #addTo} decides the port. */
    boolean givesPorts() throws IOException {
        return first().isPresent();
    }

    /** Where a node serves S3, if it does. */
    private Optional<Address> of(int node) throws IOException {
        return first().filter(port -> port > 0).map(port -> UpRequest.http(port, node));
    }

    Map<Integer, Address> addresses(ClusterFile cluster) throws IOException {
        Map<Integer, Address> all = new HashMap<>();
        for (ClusterFile.Node node : cluster.nodes()) {
            of(node.id()).ifPresent(address -> all.put(node.id(), address));
        }
        return all;
    }

    /** Requires that the nodes can have the requested ports, or their previous ones. */
    void check(UpRequest request, ClusterFile cluster) throws IOException, LocalClusterException {
        int before = first().orElse(0);
        int wanted = Objects.requireNonNullElse(request.s3Port(), before);
        if (wanted != before && cluster.isRunning()) {
            throw LocalClusterException.refused(
                    "EBUSY", "the cluster runs: to change its ports for S3, stop it first with metroon down");
        }
        for (ClusterFile.Node node : wanted == 0 ? List.<ClusterFile.Node>of() : cluster.nodes()) {
            int port = UpRequest.http(wanted, node.id()).port();
            boolean own = cluster.nodes().stream()
                    .anyMatch(
                            other -> other.http().port() == port || other.peer().port() == port);
            if (own || (node.running().isEmpty() && !PortOwner.isFree(port))) {
                throw LocalClusterException.refused(
                        "EADDRINUSE",
                        "port " + port + ", which node " + node.id() + " needs for S3, is taken by "
                                + (own ? "this cluster" : PortOwner.describe(port))
                                + "; choose other ports with --s3-port");
            }
        }
    }

    void keep(UpRequest request) throws IOException {
        if (request.s3Port() != null) {
            Unfinished.file(
                    file(), true, out -> out.write((request.s3Port() + "\n").getBytes(StandardCharsets.US_ASCII)));
        }
    }

    /** A node's configuration with its port; its other settings of S3 stay. */
    NodeConfig addTo(NodeConfig config) throws IOException {
        S3ServerSettings old = config.s3();
        return first().isEmpty()
                ? config
                : config.withS3(of(config.node())
                        .map(address -> old == null
                                ? new S3ServerSettings(address.port(), null, null, null)
                                : old.at(address.port()))
                        .orElse(null));
    }
}
