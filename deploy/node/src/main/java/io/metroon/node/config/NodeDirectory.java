package io.metroon.node.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The names inside the directory of one node.
 *
 * @param root the directory
 */
public record NodeDirectory(Path root) {
    /** The directory of a node of a local cluster. */
    public static NodeDirectory of(Path cluster, int node) {
        return new NodeDirectory(cluster.resolve("node-" + node));
    }

    /** The node's configuration, written by {@code metroon up}. */
    public Path config() {
        return root.resolve("node.yaml");
    }

    /** Who changed what through this node. */
    public Path auditLog() {
        return root.resolve("audit.log");
    }

    /** The states of the namespace. If they are lost, peers must supply them, unless there is a snapshot. */
    public Path store() {
        return root.resolve("store");
    }

    /** Deletes the states of the namespace. The next start needs a snapshot, or the log from its beginning. */
    public void deleteStore() throws IOException {
        if (Files.isDirectory(store())) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(store())) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Chunks of files that are too large for the namespace, unless another content store keeps them. */
    public Path content() {
        return root.resolve("content");
    }

    /** The node's log messages. */
    public Path nodeLog() {
        return root.resolve("node.log");
    }

    /** Held by the process that runs the node. */
    public Path lock() {
        return root.resolve("lock");
    }
}
