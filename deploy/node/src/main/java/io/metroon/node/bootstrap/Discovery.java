package io.metroon.node.bootstrap;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.node.bootstrap.MembersClient.Answer;
import io.metroon.node.bootstrap.MembersClient.Empty;
import io.metroon.node.bootstrap.MembersClient.Running;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.log.NodeIdentity;
import io.netty.handler.codec.http.QueryStringEncoder;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Formats an empty directory according to what the node's peers say.
 *
 * <p>An empty directory draws its own store id, and an epoch lists each member with its store id. So a node that has lost its disk can
 * never vote as the member that it was, whatever it is told. What is left to decide is whether there is a cluster:
 *
 * <ul>
 *   <li>If a peer has data, the node asks it for admission, unless the first epoch lists this directory already.
 *   <li>If every peer says that it is empty, the node with the lowest number makes the first epoch from their store ids, and starts.
 *   <li>Otherwise the node waits: a peer that is silent may have the only copy.
 * </ul>
 *
 * <p>The directory is formatted last, so each step may be repeated after a crash.
 */
final class Discovery {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    private static final long POLL_MILLIS = 500;

    private final NodeConfig config;
    private final Plan plan;
    private final boolean isUnattended;
    private final Consumer<String> onWait;
    private final EmptyDirectory directory;

    private volatile StoreId store = new StoreId(0, 0);
    private volatile String reason = "this node is empty, and asks its peers";

    /** The epoch of the last request for admission. */
    private @Nullable EpochConfig asked;

    /** All nodes, including this one. */
    interface Nodes {
        List<NodeConfig.Addresses> now() throws IOException;
    }

    /** Peers that all say that they are empty prove nothing if the list of peers is wrong. */
    interface Objection {
        /** What so many empty nodes must wait for, instead of founding a cluster. */
        Optional<String> toFounding(int nodes) throws IOException;
    }

    /**
     * What a node knows of its cluster beforehand.
     *
     * @param founding absent if a new cluster draws its identity
     * @param learners the nodes that are not to vote
     */
    record Plan(String secret, @Nullable Founding founding, Nodes nodes, Set<Integer> learners, Objection objection) {
        PeerKeys keys(Vertx vertx, NodeConfig config) throws IOException {
            return MembersClient.keys(
                    vertx,
                    config,
                    founding == null
                            ? PeerKeys.NO_CLUSTER
                            : founding.cluster().cluster().toString(),
                    secret);
        }
    }

    /** {@code onWait} gets the reason after each round that has formatted nothing. */
    Discovery(NodeConfig config, Plan plan, boolean isUnattended, Consumer<String> onWait) {
        this.config = config;
        this.plan = plan;
        this.isUnattended = isUnattended;
        this.onWait = onWait;
        directory = new EmptyDirectory(new NodeDirectory(config.data()));
    }

    /** Returns when the directory is formatted. */
    @SuppressWarnings("try") // lock and server work by being open
    void run(Vertx vertx, PeerKeys keys) throws IOException, InterruptedException {
        try (DirectoryLock lock = DirectoryLock.take(directory.directory().lock())) {
            if (directory.isFormatted()) {
                return;
            }
            Optional<String> refusal = directory.againstFormatting();
            if (refusal.isPresent()) {
                throw new IOException(refusal.get());
            }
            store = directory.store();
            MembersClient client = new MembersClient(vertx, keys);
            try (WaitingServer server =
                    new WaitingServer(vertx, config.own().http(), keys, () -> store, () -> reason)) {
                for (Optional<String> why = round(client); why.isPresent(); why = round(client)) {
                    reason = "this node is empty, and waits " + why.get();
                    onWait.accept(reason);
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
            }
        }
    }

    /** Formats the directory, or returns what it waits for. */
    private Optional<String> round(MembersClient client) throws IOException {
        List<NodeConfig.Addresses> nodes = plan.nodes().now();
        List<NodeConfig.Addresses> others =
                nodes.stream().filter(node -> node.node() != config.node()).toList();
        if (others.size() == nodes.size()) {
            return Optional.of("until it is listed among the hosts");
        }
        List<Answer> answers = client.ask(others);
        List<Running> running = MembersClient.running(answers);
        if (running.stream().map(Running::cluster).distinct().count() > 1) {
            return Optional.of("until its peers are in one cluster: " + MembersClient.describe(running));
        }
        if (!running.isEmpty()) {
            return join(client, running);
        }
        List<Member> members = new ArrayList<>(List.of(member(config.own(), store)));
        for (int i = 0; i < others.size(); i++) {
            if (!(answers.get(i) instanceof Empty empty)) {
                return Optional.of("for a peer with data, or until all say that they are empty: "
                        + MembersClient.describe(answers));
            }
            members.add(member(others.get(i), empty.store()));
        }
        return found(members);
    }

    private Member member(NodeConfig.Addresses node, StoreId store) {
        return new Member(
                node.node(),
                store,
                plan.learners().contains(node.node()) ? Member.Role.LEARNER : Member.Role.VOTER,
                0,
                node.peer().toString(),
                node.http().toString());
    }

    private Optional<String> found(List<Member> members) throws IOException {
        Founding files = plan.founding();
        if (files != null && Instant.now().isAfter(files.initUntil())) {
            return Optional.of("for a peer with data. All are empty, but " + Founding.NAME
                    + " is too old to found a cluster: make new files with \"metroon config new\"");
        }
        Optional<String> objection = plan.objection().toFounding(members.size());
        if (objection.isPresent()) {
            return objection;
        }
        if (members.stream().noneMatch(Member::isVoter)) {
            return Optional.of("for a voter: METROON_LEARNERS lists all nodes");
        }
        int first = members.stream().mapToInt(Member::node).min().orElseThrow();
        if (first != config.node()) {
            return Optional.of("for node " + first + " to found the cluster");
        }
        ClusterBootstrap cluster = files == null ? new ClusterBootstrap(config.members()) : files.cluster();
        return format(
                cluster.cluster(), EpochConfig.ofMajorities(1, cluster.epoch().engine(), members), "founds");
    }

    private Optional<String> join(MembersClient client, List<Running> running) throws IOException {
        Running newest = running.get(0);
        if (newest.epoch().lists(config.node(), store)) {
            if (newest.epoch().epoch() == 1) {
                return format(running, newest.epoch(), "is a first member of");
            }
            if (asked != null) {
                return format(running, asked, "was admitted to");
            }
            // A newcomer must start from an epoch before its own, and a restart has lost that. It takes its own place.
            store = directory.drawStore();
        }
        List<String> refusals = new ArrayList<>();
        for (Running peer : running) {
            try {
                asked = newest.epoch();
                client.send(peer.peer(), HttpMethod.PUT, admission(newest.epoch()));
            } catch (IOException refused) {
                refusals.add(refused.getMessage());
                continue;
            }
            return format(running, newest.epoch(), "was admitted to");
        }
        return Optional.of("for admission, which needs a quorum of the others and their copies of the content: "
                + String.join("; ", refusals));
    }

    private String admission(EpochConfig onlyIn) {
        QueryStringEncoder target = new QueryStringEncoder(MembersClient.MEMBERS + '/' + config.node());
        target.addParam("epoch", Long.toString(onlyIn.epoch()));
        target.addParam("store", store.toString());
        target.addParam("peer", config.own().peer().toString());
        target.addParam("http", config.own().http().toString());
        target.addParam("learner", Boolean.toString(plan.learners().contains(config.node())));
        return target.toString();
    }

    private Optional<String> format(List<Running> running, EpochConfig epoch, String how) throws IOException {
        if (running.stream().anyMatch(Running::keepsChunks)) {
            directory.keepChunks();
        }
        return format(running.get(0).cluster(), epoch, how);
    }

    private Optional<String> format(ClusterId cluster, EpochConfig epoch, String how) throws IOException {
        if (isUnattended) {
            directory.markCatchingUp();
        }
        directory.format(new NodeIdentity(cluster, config.node(), store), plan.secret(), epoch);
        LOG.info("node {} {} cluster {}", config.node(), how, cluster);
        return Optional.empty();
    }
}
