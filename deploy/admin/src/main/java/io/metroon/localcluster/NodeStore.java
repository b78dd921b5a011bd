package io.metroon.localcluster;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.StoreRefusedException;
import io.metroon.replica.log.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * Reads the directory of a node, whether or not the node runs.
 *
 * @param directory of the node
 */
record NodeStore(NodeDirectory directory) {
    private static final String LOG = "log";

    /** Whether the node's votes are gone. */
    boolean isWiped() throws IOException {
        return !Files.isDirectory(directory.root()) || !MetaFile.isFormatted(new RealDisk(directory.root()));
    }

    /** The node's identity and newest epoch; empty when the directory was wiped or can't be read. */
    Optional<Meta> meta() throws IOException {
        if (isWiped()) {
            return Optional.empty();
        }
        try {
            return Optional.of(MetaFile.load(new RealDisk(directory.root())).meta());
        } catch (StoreRefusedException e) {
            // The node reports the reason when it starts.
            return Optional.empty();
        }
    }

    /**
     * Requires that the node can read what this process writes: root could write to the directory of another user.
     *
     * @throws LocalClusterException naming the user
     */
    void requireOwner() throws IOException, LocalClusterException {
        Path root = directory.root();
        String owner = Files.exists(root) ? Files.getOwner(root).getName() : "root";
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw LocalClusterException.refused(
                    "EPERM",
                    root + " belongs to " + owner + ". Run the command as that user: runuser -u " + owner
                            + " -- metroon ...");
        }
    }

    /**
     * Creates a directory for a node under a new identity, which has never voted.
     *
     * @param known an epoch of the cluster
     * @throws IOException when it exists already or can't be written
     */
    static NodeStore format(NodeDirectory directory, ClusterId cluster, int node, EpochConfig known)
            throws IOException {
        SecureRandom random = new SecureRandom();
        StoreId store = new StoreId(random.nextLong(), random.nextLong());
        Files.createDirectories(directory.root());
        Disk disk = new RealDisk(directory.root());
        Meta meta = Meta.fresh(new NodeIdentity(cluster, node, store), known);
        WriteAheadLog.format(disk, LOG, LogSettings.DEFAULT, meta);
        MetaFile.format(disk, meta);
        return new NodeStore(directory);
    }
}
