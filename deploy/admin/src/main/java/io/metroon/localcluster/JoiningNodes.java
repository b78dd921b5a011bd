package io.metroon.localcluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.client.ClusterChange;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.PeerStatusClient;
import io.metroon.replica.log.Meta;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts the processes of nodes that join a local cluster under a new identity, and waits until they are members. */
final class JoiningNodes {

    private static final Duration CONTENT_STALLS = Duration.ofMinutes(5);

    private final ClusterDirectory directory;
    private final LocalCluster processes;
    private final Consumer<String> progress;
    private final NodeProbe probe;

    JoiningNodes(ClusterDirectory directory, Consumer<String> progress) {
        this.directory = directory;
        this.progress = progress;
        this.probe = new NodeProbe(directory);
        this.processes = new LocalCluster(directory, progress);
    }

    /**
     * A node that joins.
     *
     * @param node with its process
     * @param store its new identity
     */
    record JoiningNode(ClusterFile.Node node, String store) {
        ClusterChange.Newcomer as(ClusterChange.Role role, int priority) {
            return new ClusterChange.Newcomer(
                    node.id(),
                    store,
                    role,
                    priority,
                    node.peer().toString(),
                    node.http().toString());
        }
    }

    /** Creates a directory for a node, with the newest known epoch, starts its process, and waits until it answers. */
    JoiningNode start(ClusterFile cluster, ClusterFile.Node node, EpochConfig known)
            throws IOException, LocalClusterException {
        NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
        Meta meta = NodeStore.format(home, clusterId(cluster), node.id(), known)
                .meta()
                .orElseThrow();
        if (cluster.nodes().stream()
                .anyMatch(member -> Files.exists(
                        NodeDirectory.of(directory.path(), member.id()).keepChunks()))) {
            new EmptyDirectory(home).keepChunks();
        }
        ClusterFile with = cluster.without(node.id()).plus(node);
        new SharedSecret(directory).share(with);
        new LocalCertificates(directory).share(with);
        with.write(directory.path());
        ClusterFile.Node running = run(with, node);
        if (!Readiness.poll(LocalCluster.START_TIMEOUT, () -> probe.isLive(running.http()), () -> isAlive(running))) {
            processes.failed(running, null);
        }
        return new JoiningNode(running, meta.identity().store().toString());
    }

    /** Starts the process of a node that has a directory. */
    ClusterFile.Node run(ClusterFile cluster, ClusterFile.Node node) throws IOException, LocalClusterException {
        Process process = processes.start(cluster, node);
        ClusterFile.Node running = node.ranBy(processes.identify(node, process));
        cluster.with(running).write(directory.path());
        return running;
    }

    private ClusterId clusterId(ClusterFile cluster) throws IOException {
        for (ClusterFile.Node node : cluster.nodes()) {
            Optional<Meta> meta = new NodeStore(NodeDirectory.of(directory.path(), node.id())).meta();
            if (meta.isPresent()) {
                return meta.get().identity().cluster();
            }
        }
        throw new IOException("no node's directory in the cluster can be read, so its identity is unknown");
    }

    /**
     * Undoes {@link #start} when the cluster refuses the node: stops it and deletes its directory, from which it never
     * voted.
     */
    void discard(ClusterFile.Node node) throws IOException, LocalClusterException {
        stop(node);
        new ClusterDirectory(NodeDirectory.of(directory.path(), node.id()).root()).delete();
    }

    /** Stops the process of a node, if it runs. */
    void stop(ClusterFile.Node node) throws LocalClusterException {
        if (node.running().isPresent()) {
            node.running().flatMap(ProcessIdentity::alive).ifPresent(ProcessHandle::destroy);
            progress.accept(LocalCluster.awaitStop(node));
        }
    }

    /** Waits until the node has its role and can answer a linearizable read; reports progress. */
    void awaitMember(JoiningNode joined, ClusterChange.Role role) throws IOException, LocalClusterException {
        int number = joined.node().id();
        String goal = role == ClusterChange.Role.JOINING ? "voter" : role.name().toLowerCase(Locale.ROOT);
        MemberProgress shown = new MemberProgress();
        ClusterFile cluster = directory.read().orElseThrow();
        boolean done = Readiness.poll(
                Duration.ofDays(30),
                () -> {
                    Optional<JsonNode> line = probe.self(joined.node().http());
                    line.or(() -> probe.member(cluster, joined.node())).ifPresent(node -> shown.tell(number, node));
                    return line.filter(node -> node.path("member").asText().equals(goal))
                            .filter(node -> node.path("ready").asBoolean())
                            .isPresent();
                },
                () -> isAlive(joined.node()) && !shown.timeout.isOver());
        if (!done) {
            processes.failed(joined.node(), null);
        }
    }

    /**
     * Waits until the node has the content of every file, as long as it makes progress; reports that.
     *
     * @param revision at or after the one at which it joined
     * @return what it still lacks; empty if nothing
     */
    Optional<String> awaitContent(JoiningNode joined, long revision) {
        return new CopyWait(CONTENT_STALLS, progress)
                .until(() -> contentLeft(joined, revision), () -> isAlive(joined.node()));
    }

    /** Whether the node says that no chunk is missing on all members. */
    boolean knowsNoLoss(JoiningNode joined) {
        return probe.self(joined.node().http())
                .map(PeerStatusClient::node)
                .filter(node -> node.content().chunksLost() == 0)
                .isPresent();
    }

    Optional<CopyWait.Left> contentLeft(JoiningNode joined, long revision) {
        String name = "node " + joined.node().id();
        Optional<ClusterStatus.Node> self = probe.self(joined.node().http()).map(PeerStatusClient::node);
        if (self.isEmpty()) {
            return Optional.of(new CopyWait.Left(name + " does not answer", List.of()));
        }
        return self.filter(node -> node.content().completeUpTo() < revision)
                .map(node -> new CopyWait.Left(name + ' ' + node.content().describe(), List.of(node)));
    }

    /** Reports progress every two seconds. */
    private final class MemberProgress {
        private final CatchUpTimeout timeout = new CatchUpTimeout(System::nanoTime);
        private long nextNanos = System.nanoTime() + Duration.ofSeconds(2).toNanos();

        void tell(int number, JsonNode node) {
            String transfer = "";
            for (JsonNode alarm : node.path("alarms")) {
                transfer = alarm.asText().startsWith("state transfer") ? "; " + alarm.asText() : transfer;
            }
            timeout.saw(transfer);
            if (System.nanoTime() - nextNanos > 0) {
                nextNanos = System.nanoTime() + Duration.ofSeconds(2).toNanos();
                progress.accept("Node " + number + " is " + node.path("member").asText() + ", at revision "
                        + node.path("applied").asText("?") + ", "
                        + node.path("lag").asText("?") + " behind" + transfer + " ...");
            }
        }
    }

    private static boolean isAlive(ClusterFile.Node node) {
        return node.running().isPresent();
    }
}
