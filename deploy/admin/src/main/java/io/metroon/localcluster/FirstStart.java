package io.metroon.localcluster;

import io.metroon.client.Cluster;
import io.metroon.client.ClusterChange;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.content.ContentStoreProvider;
import io.metroon.namespace.FeatureLevel;
import io.metroon.node.NodeRun;
import io.metroon.node.bootstrap.ClusterSecrets;
import io.metroon.node.bootstrap.MembersClient;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.content.NodeContent;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats the data directory of a node on its own machine, before its first start. Refuses a directory that has, or may have had, the
 * data of a node.
 */
public final class FirstStart {
    private final NodeConfig config;
    private final Path foundingFile;
    private final Founding founding;
    private final NodeStore store;
    private final EmptyDirectory empty;
    private final boolean selfConfigured;

    /**
     * The first start of the node with these settings. Their file has {@code cluster.yaml} next to it.
     *
     * @throws LocalClusterException if that can't be used
     */
    public FirstStart(NodeSettings settings) throws IOException, LocalClusterException {
        config = settings.config();
        foundingFile = settings.file().resolveSibling(Founding.NAME);
        store = new NodeStore(new NodeDirectory(config.data()));
        empty = new EmptyDirectory(store.directory());
        selfConfigured = settings.isSelfConfigured();
        if (selfConfigured) {
            // Its peers join it when they start.
            founding = new Founding(
                    new ClusterBootstrap(List.of(config.own()))
                            .withSecret(ClusterSecrets.of(settings).secret()),
                    Instant.MAX);
            return;
        }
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
    }

    /** Whether the directory is formatted for this node already, or will be at its start. */
    public boolean isDone() throws IOException {
        return selfConfigured
                || empty.isPermitted()
                || identity().filter(this::isOurs).isPresent();
    }

    /**
     * Prepares the directory of a founding member. Unless it is the only one, the node formats it when its peers say that they are empty
     * too.
     *
     * @return what was done, a sentence
     */
    public String init() throws IOException, LocalClusterException {
        requireFiles();
        if (empty.isPermitted()) {
            // The others may have founded the cluster with the identity that it has told them.
            throw LocalClusterException.refused(
                    "EEXIST", config.data() + " is prepared already: start the node. Nothing was changed");
        }
        requireFounder();
        if (founding.cluster().epoch().members().size() > 1) {
            empty.permit(foundingFile);
            return formatted() + ". The cluster begins when all of its first members run";
        }
        founding.cluster().format(config.node(), config.data());
        return formatted();
    }

    private void requireFiles() throws LocalClusterException {
        if (selfConfigured) {
            throw LocalClusterException.usage("this node founds or joins its cluster by itself: just start it");
        }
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
            List<String> recipients = config.encryption() == null
                    ? backup.recipients()
                    : config.encryption().recipients();
            return backup.into(bucket).encryptedFor(recipients).format(founding.cluster(), config);
        } catch (IOException | LocalClusterException | RuntimeException e) {
            empty.clear();
            throw e;
        }
    }

    /** What the nodes of the new cluster share. */
    public String secret() {
        return founding.secret();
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
     * @param learner whether it stays without a vote, as it does anyway in the place of a learner
     * @return what was done, a sentence each
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public List<String> join(
            MetroonClient client,
            @Nullable Integer replaced,
            LossConsent loss,
            boolean learner,
            Consumer<String> progress)
            throws IOException, LocalClusterException {
        requireFiles();
        requireEmpty();
        Cluster cluster = client.blocking().cluster();
        requireAdmissible(cluster, replaced);
        Optional<Cluster.Membership> before = cluster.nodes().stream()
                .filter(node -> node.id().equals(String.valueOf(replaced)))
                .map(Cluster.Node::membership)
                .findAny();
        Optional<String> formerPeer = cluster.nodes().stream()
                .filter(node -> node.id().equals(Integer.toString(config.node())))
                .map(Cluster.Node::peer)
                .filter(peer -> !peer.equals(config.own().peer().toString()))
                .findAny();
        boolean replacesLearner =
                before.filter(member -> member.role().equals("learner")).isPresent();
        StoreId identity = founding.cluster().formatNewcomer(config.node(), config.data(), epochToJoinFrom(cluster));
        if (cluster.nodes().stream().anyMatch(node -> node.alarms().contains(NodeContent.KEEPS_CHUNKS_ALARM))) {
            empty.keepChunks();
        }
        ClusterChange.Newcomer newcomer = new ClusterChange.Newcomer(
                config.node(),
                identity.toString(),
                learner || replacesLearner ? ClusterChange.Role.LEARNER : ClusterChange.Role.JOINING,
                before.map(Cluster.Membership::priority).orElse(0),
                config.own().peer().toString(),
                config.own().http().toString());
        try {
            ClusterChange.Done done = replaced == null
                    ? client.blocking().change(new ClusterChange.Add(newcomer))
                    : loss.leave(client, replaced, agreed -> agreed.replacement(replaced, newcomer), progress);
            return Stream.concat(Stream.of(done.detail(), formatted()), formerPeer.map(this::readdress).stream())
                    .toList();
        } catch (MetroonException e) {
            if (!(e instanceof OutcomeUnknownException)) {
                empty.clear();
            }
            throw e;
        }
    }

    private String readdress(String formerPeer) {
        return "Node " + config.node() + " was reached at " + formerPeer + ", and now names "
                + config.own().peer()
                + ". If it has moved, put its addresses into node.yaml of the other nodes and restart them, one at a time:"
                + " until then they send it no large content";
    }

    /** A new node learns from the members of the epoch in its directory, and those of {@code cluster.yaml} may all have left. */
    private EpochConfig epochToJoinFrom(Cluster cluster) throws LocalClusterException {
        List<NodeConfig.Addresses> running = cluster.nodes().stream()
                .filter(node -> !node.role().equals("unreachable"))
                .map(this::addresses)
                .toList();
        Vertx vertx = NodeRun.vertx(config);
        try {
            return MembersClient.newestEpoch(vertx, config, founding.cluster(), running);
        } catch (IOException untold) {
            // The first epoch is enough while one of its members runs.
            EpochConfig first = founding.cluster().epoch();
            if (cluster.nodes().stream()
                    .filter(node -> !node.role().equals("unreachable") && !canAsk(node))
                    .map(node -> Integer.parseInt(node.id()))
                    .anyMatch(
                            node -> node != config.node() && first.member(node).isPresent())) {
                return first;
            }
            throw LocalClusterException.refused(
                    "EHOSTUNREACH",
                    "node " + config.node() + " can't get the current members, so nothing was changed: "
                            + untold.getMessage());
        } finally {
            vertx.close().await();
        }
    }

    /** Releases before level 13 don't tell their epoch, and an operator may install this node's certificates after the join. */
    private boolean canAsk(Cluster.Node member) {
        return member.release().map(Cluster.Release::newestLevel).orElse(0) >= FeatureLevel.THIRTEENTH
                && Stream.concat(
                                Stream.ofNullable(config.tls()),
                                Stream.ofNullable(config.http().tls()))
                        .allMatch(tls -> Files.exists(tls.certificate()));
    }

    /** Prefers this node's settings, as the running node does. Behind NAT they differ from the addresses that a member reports. */
    private NodeConfig.Addresses addresses(Cluster.Node node) {
        int number = Integer.parseInt(node.id());
        return config.members().stream()
                .filter(member -> member.node() == number && number != config.node())
                .findAny()
                .orElseGet(() -> new NodeConfig.Addresses(
                        number, Address.parse(node.http().replaceFirst("^https?://", "")), Address.parse(node.peer())));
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
        Optional<String> refusal = empty.againstFormatting();
        if (refusal.isPresent()) {
            throw LocalClusterException.refused("ENOTEMPTY", refusal.get());
        }
        store.requireOwner();
        if (Files.exists(store.directory().lock())) {
            DirectoryLock.take(store.directory().lock()).close();
        }
        empty.clear();
    }
}
