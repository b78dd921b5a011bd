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

    /** Copies of a bucket's chunks. They may be deleted at any time. */
    public Path cache() {
        return root.resolve("cache");
    }

    /** The location of the bucket that a restore or {@code metroon up} has chosen. It counts until the log names one. */
    public Path firstBucket() {
        return root.resolve("first-bucket");
    }

    /** The keys that a restore has found. They count until the log has them. */
    public Path firstKeys() {
        return root.resolve("first-keys");
    }

    /** While this exists, the node deletes no chunk. A restore without content makes it. */
    public Path keepChunks() {
        return root.resolve("keep-chunks");
    }

    /** What a scrub has found wrong with the store of a cluster's only node. */
    public Path storeDamage() {
        return root.resolve("store-damage");
    }

    /** The record of the chunks that no member has. */
    public Path lostChunks() {
        return root.resolve("lost-chunks");
    }

    /** The URL of the bucket from before a change of its endpoint, until the new one has all chunks. */
    public Path formerEndpoint() {
        return root.resolve("former-endpoint");
    }

    /** How many chunks the sweeps of this node have missed in each part of the bucket. */
    public Path missingInBucket() {
        return root.resolve("missing-in-bucket");
    }

    /** The same since the bucket is encrypted, which puts each chunk into another part. */
    public Path missingInEncryptedBucket() {
        return root.resolve("missing-in-encrypted-bucket");
    }

    /** How far the scrub of chunks has come. */
    public Path scrubPosition() {
        return root.resolve("scrub-position");
    }

    /** How many chunks that scrub could not repair in each part of a place, such as {@code bucket}. */
    public Path scrubDamage(String place) {
        return root.resolve("scrub-damage-" + place);
    }

    /** The node's log messages. */
    public Path nodeLog() {
        return root.resolve("node.log");
    }

    /** The authority and the secret of a single node in a container. */
    public Path secrets() {
        return root.resolve("secrets");
    }

    /** The certificates that a node in a container has made for itself. */
    public Path certificates() {
        return root.resolve("certificates");
    }

    /** Held by the process that runs the node. */
    public Path lock() {
        return root.resolve("lock");
    }
}
