package io.metroon.localcluster;

import io.metroon.cli.console.Unfinished;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The location that {@code metroon up --archive} gave to a local cluster. It is kept in a file, so that later members get it too.
 *
 * @param directory of the cluster
 */
record LocalArchive(ClusterDirectory directory) {
    private Path file() {
        return directory.path().resolve("archive-location");
    }

    /** The location; empty if none was given. */
    private Optional<String> location() throws IOException {
        return Files.exists(file()) ? Optional.of(Files.readString(file()).strip()) : Optional.empty();
    }

    /** Keeps the location of a request, if it has one. */
    void keep(UpRequest request, ClusterFile cluster) throws IOException, LocalClusterException {
        if (request.archive() != null && !location().equals(Optional.of(request.archive()))) {
            if (cluster.nodes().stream().anyMatch(node -> node.running().isPresent())) {
                throw LocalClusterException.refused(
                        "EBUSY", "the cluster runs: to change its archive, stop it first with metroon down");
            }
            byte[] line = (request.archive() + '\n').getBytes(StandardCharsets.UTF_8);
            Unfinished.file(file(), true, out -> out.write(line));
        }
    }

    /** A node's configuration with the location; its other settings of the archive stay. */
    NodeConfig addTo(NodeConfig config) throws IOException {
        ArchiveSettings old = config.archive();
        return location()
                .map(location -> old == null
                        ? ArchiveSettings.at(location)
                        : new ArchiveSettings(
                                location,
                                old.flushSeconds(),
                                old.baseHours(),
                                old.keepHours(),
                                old.sizeMibMax(),
                                old.copyBucket()))
                .map(config::withArchive)
                .orElse(config);
    }
}
