package io.metroon.node.config;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.disk.SmallFile;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The directory of a node until it is formatted. While the node waits for its peers, the file {@code store-id} has the identity that it
 * tells them. That file is deleted before the node first votes.
 *
 * @param directory of the node
 */
public record EmptyDirectory(NodeDirectory directory) {
    private static final String STORE_ID = "store-id";
    private static final String PERMIT = "founding";
    private static final String CATCHING_UP = "catching-up";
    private static final String LOG = "log";

    /** What a refused start, {@link #permit} and a wait for the peers leave. */
    private static final Set<String> WITHOUT_DATA =
            Set.of("place", STORE_ID, STORE_ID + ".tmp", PERMIT, PERMIT + ".tmp");

    /** What a crash in {@link #format} leaves. */
    private static final Pattern HALF_FORMATTED = Pattern.compile("log|secret.*|meta.*|keep-chunks|" + CATCHING_UP);

    public boolean isFormatted() throws IOException {
        return Files.isDirectory(directory.root()) && MetaFile.isFormatted(disk());
    }

    /** Why a directory that is not formatted may have had the data of a node; empty if it has not. */
    public Optional<String> againstFormatting() throws IOException {
        List<String> names = entries();
        return names.stream()
                .filter(name -> !WITHOUT_DATA.contains(name))
                .filter(name -> !names.contains(STORE_ID)
                        || !HALF_FORMATTED.matcher(name).matches())
                .findFirst()
                .map(name -> directory.root() + " is not empty, but says nowhere whose data it has: there is " + name
                        + ". Nothing was changed. Empty it if no node ever ran there");
    }

    /** Deletes everything but the keys of a container. */
    public void clear() throws IOException {
        for (String name : entries()) {
            disk().delete(name);
        }
    }

    private List<String> entries() throws IOException {
        if (!Files.exists(directory.root())) {
            return List.of();
        }
        Set<Path> kept = Set.of(
                directory.root().resolve("lost+found"),
                directory.lock(),
                directory.secrets(),
                directory.certificates());
        return disk().list("").stream()
                .filter(name -> !kept.contains(directory.root().resolve(name)))
                .toList();
    }

    /** Allows the node to found the cluster of a {@code cluster.yaml} with its peers. */
    public void permit(Path founding) throws IOException {
        Files.createDirectories(directory.root());
        PrivateFiles.tighten(directory.root(), 0);
        SmallFile.replace(disk(), "", PERMIT, Files.readAllBytes(founding));
        PrivateFiles.tighten(directory.root(), 0);
    }

    /** The cluster that {@link #permit} has named, unless the directory is formatted by now. */
    public Optional<Founding> permitted() throws ConfigException, IOException {
        return isPermitted() ? Optional.of(Founding.read(directory.root().resolve(PERMIT))) : Optional.empty();
    }

    public boolean isPermitted() throws IOException {
        return Files.exists(directory.root().resolve(PERMIT)) && !isFormatted();
    }

    /** The identity of this directory; durable on return. */
    public StoreId store() throws IOException {
        Path file = directory.root().resolve(STORE_ID);
        return Files.exists(file) ? StoreId.parse(Files.readString(file)) : drawStore();
    }

    /** Gives the directory another identity. */
    public StoreId drawStore() throws IOException {
        StoreId store = ClusterBootstrap.drawStore();
        SmallFile.replace(disk(), "", STORE_ID, store.toString().getBytes(StandardCharsets.US_ASCII));
        return store;
    }

    /** {@code epoch} is the first one for a first member, and otherwise one from before the node was admitted. */
    public void format(NodeIdentity identity, String secret, EpochConfig epoch) throws IOException {
        disk().delete(LOG);
        new ClusterBootstrap(identity.cluster(), secret, epoch, Instant.now()).format(identity, directory.root(), 0);
    }

    /** Call it before {@link #format}, or for a missed disk. Until {@link #markCaughtUp}, each start knows that the node lacks content. */
    public void markCatchingUp() throws IOException {
        SmallFile.write(disk(), CATCHING_UP, new byte[0]);
        disk().syncDirectory("");
    }

    /** For a newcomer to a cluster that deletes no chunk since a restore. Its disks for content may have the last copies. */
    public void keepChunks() throws IOException {
        SmallFile.write(
                disk(), directory.root().relativize(directory.keepChunks()).toString(), new byte[0]);
        disk().syncDirectory("");
    }

    public boolean isCatchingUp() throws IOException {
        return disk().exists(CATCHING_UP);
    }

    public void markCaughtUp() throws IOException {
        delete(CATCHING_UP);
    }

    /** Makes sure that a formatted directory never counts as empty again, whatever else it loses. */
    public void markUsed() throws IOException {
        delete(STORE_ID);
        delete(PERMIT);
    }

    private void delete(String name) throws IOException {
        if (disk().exists(name)) {
            disk().delete(name);
            disk().syncDirectory("");
        }
    }

    private Disk disk() throws IOException {
        return new RealDisk(directory.root());
    }
}
