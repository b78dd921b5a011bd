package io.metroon.node.bootstrap;

import io.metroon.gateway.auth.AccessKeys;
import io.metroon.namespace.NamespaceService;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContainerSettings;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.Founding;
import io.metroon.node.config.ListedDisks;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.ReadinessHold;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.MetaFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a start around the node itself. {@link #prepare} runs before it opens, and {@link #follow} after it has recovered, both on
 * one thread, which they block.
 *
 * <p>A node in a container reports that it is ready only once the cluster has users. One that was empty also waits until it votes and has
 * all content, however often it restarts, so that an orchestrator stops no other node before that. One that misses a disk for content
 * waits for the content too.
 */
public final class Startup {
    private static final Logger LOG = LoggerFactory.getLogger(Startup.class);
    private static final long POLL_MILLIS = 250;
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** After this a node counts as started even without a quorum: its peers may be started only after it. */
    private static final Duration QUORUM_WITHIN = Duration.ofSeconds(15);

    /** The same for a node that was empty, whose peers run. */
    private static final Duration JOINED_WITHIN = Duration.ofSeconds(60);

    private final NodeConfig config;
    private final Supervisor supervisor;
    private final @Nullable Container container;
    private final @Nullable FirstUser firstUser;
    private final ReadinessHold hold = new ReadinessHold();

    private final ListedDisks disks;
    private boolean wasEmpty;

    /** Whether the directory was empty at this start, or an earlier one did not end its wait for content. */
    private boolean catchesUp;

    private volatile boolean missesDisk;
    private String cluster = PeerKeys.NO_CLUSTER;
    private String logged = "";
    private long loggedNanos = System.nanoTime() - LOG_NANOS;

    /** For a node inside another program. */
    public Startup(NodeConfig config) {
        this.config = config;
        supervisor = new Supervisor(Map.of());
        container = null;
        firstUser = null;
        disks = new ListedDisks(config, null);
    }

    /** For a node that is a process. */
    public Startup(NodeSettings settings) throws IOException {
        config = settings.config();
        disks = new ListedDisks(config, settings);
        supervisor = new Supervisor(settings.environment());
        ContainerSettings variables = settings.container();
        firstUser = variables == null ? null : new FirstUser(settings, variables);
        container = variables == null ? null : new Container(settings, variables);
    }

    /** Whether nodes may change the members without an operator. */
    public boolean isUnattended() {
        return container != null;
    }

    /** Whether a node creates root, so that no client may come before. */
    public boolean createsRoot() {
        return firstUser != null && firstUser.isExpected();
    }

    public AccessKeys.@Nullable RootKey rootKey() {
        return firstUser == null ? null : firstUser.key();
    }

    public ListedDisks disks() {
        return disks;
    }

    public ReadinessHold hold() {
        return hold;
    }

    /** Formats an empty directory with the help of the peers, in a container or after {@code metroon node init}. */
    public void prepare(Vertx vertx) throws ConfigException, IOException, InterruptedException {
        EmptyDirectory directory = directory();
        Optional<Founding> permitted = directory.permitted();
        if (permitted.isPresent()) {
            // The age of the file was checked by "node init".
            Founding files = new Founding(permitted.get().cluster(), Instant.MAX);
            discover(
                    vertx,
                    new Discovery.Plan(
                            files.secret(),
                            files,
                            container == null ? config::members : container::nodes,
                            container == null ? Set.of() : container.learners(),
                            nodes -> Optional.empty()));
        } else if (container != null && !directory.isFormatted()) {
            discover(vertx, container.plan());
        }
        catchesUp = wasEmpty || (isUnattended() && directory.isCatchingUp());
        OwnCertificates own = ownCertificates();
        if (own != null) {
            cluster = MetaFile.load(new RealDisk(config.data()))
                    .meta()
                    .identity()
                    .cluster()
                    .toString();
            own.keepCurrent(cluster);
            Objects.requireNonNull(container).nameCluster(cluster);
            supervisor.publishLogin(own.ofRoot());
            requireOwnHost(vertx);
        }
        if (createsRoot() || (catchesUp && isUnattended())) {
            hold.starting(Optional.of("the node is starting"));
        }
    }

    private EmptyDirectory directory() {
        return new EmptyDirectory(new NodeDirectory(config.data()));
    }

    /** The node has opened without a disk for content that it had. Call it before the node serves. A single node has nobody to copy from. */
    public void missedDisk() {
        if (isUnattended() && config.members().size() > 1) {
            missesDisk = true;
            try {
                // A new disk is missed only by the start that claims it.
                directory().markCatchingUp();
            } catch (IOException e) {
                LOG.warn("after a restart, this node may be ready without its content: {}", String.valueOf(e));
            }
            hold.starting(Optional.of("the node is starting"));
        }
    }

    private void discover(Vertx vertx, Discovery.Plan plan) throws IOException, InterruptedException {
        wasEmpty = true;
        PeerKeys keys = plan.keys(vertx, config);
        supervisor.publish(config, keys.certificates());
        new Discovery(config, plan, isUnattended(), reason -> {
                    waiting(reason);
                    supervisor.notifySystemd();
                })
                .run(vertx, keys);
    }

    private @Nullable OwnCertificates ownCertificates() {
        return container == null ? null : container.certificates();
    }

    /** Otherwise the node would be ready, and its peers could store no chunk on it. */
    private void requireOwnHost(Vertx vertx) throws IOException {
        if (config.http().tls() != null) {
            NodeCertificates.of(vertx, config).requireOwnHost();
        }
    }

    /** Completes the start, and then renews the node's own certificates for as long as it runs. */
    public void follow(
            NamespaceService service,
            ClusterView view,
            @Nullable NodeCertificates certificates,
            @Nullable AccessKeys s3)
            throws InterruptedException {
        if (container == null && !supervisor.exists()) {
            return;
        }
        supervisor.publish(config, certificates);
        long deadline = System.nanoTime() + (wasEmpty ? JOINED_WITHIN : QUORUM_WITHIN).toNanos();
        for (Optional<String> why = step(service, view, s3); why.isPresent(); why = step(service, view, s3)) {
            if (hold.isStarting()) {
                hold.starting(why);
            }
            waiting(why.get());
            if (System.nanoTime() - deadline > 0) {
                supervisor.started();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        markCaughtUp();
        // The first request to the peers is slow, and would show them to the operator as unreachable.
        view.status().toCompletableFuture().exceptionally(failure -> null).join();
        hold.starting(Optional.empty());
        supervisor.started();
        LOG.info("node {} is ready", config.node());
        while (true) {
            TimeUnit.MINUTES.sleep(1);
            renew();
            supervisor.publish(config, certificates);
        }
    }

    /** What the node still waits for. */
    private Optional<String> step(NamespaceService service, ClusterView view, @Nullable AccessKeys s3) {
        try {
            ClusterStatus.Node own =
                    view.ownStatus().toCompletableFuture().join().nodes().get(0);
            if (!wasEmpty
                    && List.of("outsider", "released").contains(own.membership().role())) {
                return Optional.of(
                        "this directory is no member, as far as it knows. A removed node joins again with an empty one");
            }
            if (!own.ready() || service.awaitsFeatureLevel()) {
                return Optional.of("this node waits for a quorum");
            }
            if (firstUser != null && createsRoot() && !firstUser.create(service, s3)) {
                return Optional.of("this node waits until node 1 has created root");
            }
            if (catchesUp && !own.votes() && !own.membership().role().equals("learner")) {
                return Optional.of("this node catches up");
            }
            return (catchesUp || missesDisk) && !own.content().lacksNothing()
                    ? Optional.of(
                            "this node copies the content: it " + own.content().describe())
                    : Optional.empty();
        } catch (CompletionException e) {
            return Optional.of("this node waits for its cluster: " + e.getMessage());
        }
    }

    private void markCaughtUp() {
        try {
            directory().markCaughtUp();
        } catch (IOException e) {
            LOG.warn("the next start will wait for all content again: {}", String.valueOf(e));
        }
    }

    private void waiting(String reason) {
        if (!reason.equals(logged) && System.nanoTime() - loggedNanos >= LOG_NANOS) {
            LOG.info("{}", reason);
            logged = reason;
            loggedNanos = System.nanoTime();
        }
        supervisor.waiting(reason);
    }

    private void renew() {
        OwnCertificates own = ownCertificates();
        try {
            if (own != null) {
                own.renew(cluster);
            }
        } catch (IOException e) {
            LOG.warn("the node's certificates can't be renewed: {}", e.getMessage());
        }
    }
}
