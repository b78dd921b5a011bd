package io.metroon.localcluster;

import io.metroon.cli.console.LocalTrees;
import io.metroon.client.Cluster;
import io.metroon.client.ClusterChange;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.content.ContentStoreProvider;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats the data directory of a node on its own machine, before its first start. Refuses a directory that has, or may have had, the
 * data of a node.
 */
public final class FirstStart {
    /** In the root of a file system of its own. */
    private static final String LOST_AND_FOUND = "lost+found";

    /** What a start leaves in a directory that it refuses, if it is embedded or of an earlier release. */
    private static final Set<String> OF_A_REFUSED_START = Set.of("lock", "place");

    private final NodeConfig config;
    private final Path foundingFile;
    private final Founding founding;
    private final NodeStore store;

    /**
     * The first start of the node with these settings. Their file has {@code cluster.yaml} next to it.
     *
     * @throws LocalClusterException if that can't be used
     */
    public FirstStart(NodeSettings settings) throws IOException, LocalClusterException {
        config = settings.config();
        foundingFile = settings.file().resolveSibling(Founding.NAME);
        if (!Files.exists(foundingFile)) {
            throw LocalClusterException.refused(
                    "ENOENT",
                    foundingFile + " is missing: \"metroon config new\" makes it, once for all nodes of a cluster");
        }
        try {
            founding = Founding.read(foundingFile);
        } catch (ConfigException e) {
            throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
        }
        store = new NodeStore(new NodeDirectory(config.data()));
    }

    /** Whether the directory is formatted for this node already. */
    public boolean isDone() throws IOException {
        return identity().filter(this::isOurs).isPresent();
    }

    /**
     * Formats the directory of a founding member.
     *
     * @return what was done, a sentence
     */
    public String init() throws IOException, LocalClusterException {
        requireFounder();
        founding.cluster().format(config.node(), config.data());
        return formatted();
    }

    /**
     * Formats the directory of a founding member with the state and content of a backup. The same backup must be restored on the machine
     * of each founding member: those that begin with another state refuse each other.
     */
    public Restore.Restored restore(Restore backup) throws IOException, LocalClusterException {
        requireFounder();
        boolean embedded = config.content().store().equals(ContentSettings.EMBEDDED);
        if (!embedded && backup.bucket() != null) {
            throw LocalClusterException.usage("--bucket excludes the setting content.store");
        }
        String bucket = embedded ? backup.bucket() : configuredBucket();
        if (!backup.withoutContent() && !embedded && bucket == null) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    "content can only be restored to the disks of the nodes or to a bucket, and content.store is "
                            + config.content().store() + ": use a backup without content, and --without-content");
        }
        try {
            return backup.into(bucket).format(founding.cluster(), config.node(), store.directory());
        } catch (IOException | LocalClusterException | RuntimeException e) {
            clear();
            throw e;
        }
    }

    private @Nullable String configuredBucket() throws IOException, LocalClusterException {
        try {
            return ContentStoreProvider.named(config.content().store())
                    .location(config.content().settings())
                    .orElse(null);
        } catch (IllegalArgumentException e) {
            throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
        }
    }

    private void requireFounder() throws IOException, LocalClusterException {
        requireEmpty();
        if (founding.cluster().epoch().member(config.node()).isEmpty()) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    "node " + config.node() + " is not among the first members in " + foundingFile
                            + ": \"metroon node join\" adds it to the running cluster");
        }
        if (Instant.now().isAfter(founding.initUntil())) {
            throw LocalClusterException.refused(
                    "ESTALE",
                    "the first members had to be formatted before " + founding.initUntil() + ". If node "
                            + config.node() + " ran before, it has lost its votes, and needs a new identity:"
                            + " \"metroon node join --replace " + config.node() + "\". For a new cluster, make new"
                            + " files: \"metroon config new\"");
        }
    }

    private String formatted() {
        return "Formatted " + config.data() + " for node " + config.node() + " of cluster "
                + founding.cluster().cluster() + ": start the node";
    }

    /**
     * Formats the directory under a new identity, and asks the running cluster to admit the node. It votes once it has started and
     * caught up.
     *
     * @param replaced the member whose place it takes, perhaps of the same number; absent for none
     * @param giveUpContent whether to replace a voter even if no other is known to have the content of every file
     * @return what was done, a sentence each
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public List<String> join(MetroonClient client, @Nullable Integer replaced, boolean giveUpContent)
            throws IOException, LocalClusterException {
        requireEmpty();
        requireAdmissible(client.blocking().cluster(), replaced);
        StoreId identity = founding.cluster().formatNewcomer(config.node(), config.data());
        ClusterChange.Newcomer newcomer = new ClusterChange.Newcomer(
                config.node(),
                identity.toString(),
                ClusterChange.Role.JOINING,
                0,
                config.own().peer().toString(),
                config.own().http().toString());
        try {
            ClusterChange.Done done = client.blocking()
                    .change(
                            replaced == null
                                    ? new ClusterChange.Add(newcomer)
                                    : new ClusterChange.Replace(replaced, newcomer, giveUpContent));
            return List.of(done.detail(), formatted());
        } catch (MetroonException e) {
            if (!(e instanceof OutcomeUnknownException)) {
                clear();
            }
            throw e;
        }
    }

    private void requireAdmissible(Cluster cluster, @Nullable Integer replaced) throws LocalClusterException {
        String expected = founding.cluster().cluster().toString();
        if (!cluster.id().equals(expected)) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    "cluster " + cluster.id() + " answered, but " + foundingFile + " is for cluster " + expected);
        }
        boolean isMember = cluster.nodes().stream().anyMatch(node -> node.id().equals(Integer.toString(config.node())));
        if (isMember && replaced == null) {
            throw LocalClusterException.refused(
                    "EEXIST",
                    "node " + config.node()
                            + " is a member already. If its data is lost: \"metroon node join --replace "
                            + config.node() + "\"");
        }
    }

    // ---- the directory ----

    private Optional<NodeIdentity> identity() throws IOException {
        return store.meta().map(meta -> meta.identity());
    }

    private boolean isOurs(NodeIdentity identity) {
        return identity.node() == config.node()
                && identity.cluster().equals(founding.cluster().cluster());
    }

    private void requireEmpty() throws IOException, LocalClusterException {
        Path data = config.data();
        if (!store.isWiped()) {
            String whose = identity()
                    .map(found -> "of node " + found.node() + " of cluster " + found.cluster())
                    .orElse("of a node, but it can't be read");
            throw LocalClusterException.refused("EEXIST", data + " has the data " + whose + ". Nothing was changed");
        }
        if (!entries().stream().allMatch(entry -> OF_A_REFUSED_START.contains(String.valueOf(entry.getFileName())))) {
            throw LocalClusterException.refused(
                    "ENOTEMPTY",
                    data + " is not empty, but says nowhere whose data it has. Nothing was changed. Empty it if no node"
                            + " ever ran there");
        }
        store.requireOwner();
        clear();
    }

    private void clear() throws IOException {
        for (Path entry : entries()) {
            LocalTrees.delete(entry);
        }
    }

    private List<Path> entries() throws IOException {
        if (!Files.exists(config.data())) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(config.data())) {
            return entries.filter(entry -> !entry.endsWith(LOST_AND_FOUND)).toList();
        }
    }
}
