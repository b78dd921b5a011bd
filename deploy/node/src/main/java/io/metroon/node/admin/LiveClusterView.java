package io.metroon.node.admin;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.store.StateDigest;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.content.NodeContent;
import io.metroon.node.peer.Peer;
import io.metroon.node.status.ArchiveStatus;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ClusterStatus.Membership;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.ContentProgress;
import io.metroon.node.status.Copies;
import io.metroon.node.status.DiskStatus;
import io.metroon.node.status.LearnerLag;
import io.metroon.node.status.PeerStatusClient;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaStatus;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status of the cluster: the members from the current epoch, this node's status from its replica, the other nodes'
 * from themselves.
 */
public final class LiveClusterView implements ClusterView, NodeInfo {
    private static final Duration READY_WITHIN = Duration.ofMillis(500);
    private static final int CONTENT_POLLS = 10;
    private static final long CONTENT_POLL_MILLIS = 20;

    /** Each open for writing asks for the free space. While there is so much, an answer serves for so long. */
    private static final long PLENTY_BYTES = 1L << 30;

    private static final long PLENTY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeConfig config;
    private final NodeIdentity identity;
    private final ClusterStatus.Release release;
    private final EpochConfig started;
    private final Namespace namespace;
    private final PeerStatusClient peers;
    private final NodeContent content;
    private final LearnerLag lag;
    private final Supplier<List<String>> contentAlarms;
    private final Executor readers;
    private final String cursorSecret;
    private volatile @Nullable Replica<RevisionedReply> replica;
    private volatile @Nullable Supplier<ArchiveStatus> archive;
    private volatile Usable usable = new Usable(0, 0);

    private record Usable(long bytes, long nanos) {}

    /**
     * A view of the cluster of this node.
     *
     * @param started the newest epoch known when the node started, with the configured addresses
     * @param contentAlarms alarms of the content store, a sentence each
     * @param readers runs queries, such as for the digest
     */
    public LiveClusterView(
            NodeConfig config,
            String cursorSecret,
            NodeIdentity identity,
            ClusterStatus.Release release,
            EpochConfig started,
            Namespace namespace,
            PeerStatusClient peers,
            NodeContent content,
            LearnerLag lag,
            Supplier<List<String>> contentAlarms,
            Executor readers) {
        this.config = config;
        this.cursorSecret = cursorSecret;
        this.identity = identity;
        this.release = release;
        this.started = started;
        this.namespace = namespace;
        this.peers = peers;
        this.content = content;
        this.lag = lag;
        this.contentAlarms = contentAlarms;
        this.readers = readers;
    }

    public void serve(Replica<RevisionedReply> opened) {
        replica = opened;
    }

    /** Adds the archive to the status of this node. */
    public void show(Supplier<ArchiveStatus> status) {
        archive = status;
    }

    @Override
    public String cursorSecret() {
        return cursorSecret;
    }

    @Override
    public String nodeId() {
        return Integer.toString(config.node());
    }

    private EpochConfig epoch() {
        Replica<RevisionedReply> serving = replica;
        return serving == null ? started : serving.epoch();
    }

    /** A member with its configured address, unless it has another data directory by now. */
    private Member addressed(Member member) {
        return started.member(member.node())
                .filter(known -> known.store().equals(member.store()))
                .map(known -> new Member(
                        member.node(),
                        member.store(),
                        member.role(),
                        member.priority(),
                        known.peerAddress(),
                        known.httpAddress()))
                .orElse(member);
    }

    @Override
    public Set<String> origins() {
        return epoch().members().stream()
                .map(member -> config.url(addressed(member).httpAddress()))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public CompletionStage<ClusterStatus> status() {
        EpochConfig epoch = epoch();
        long asked = lag.mark();
        List<Future<ClusterStatus.Node>> lines = epoch.members().stream()
                .map(this::addressed)
                .map(member -> line(member, asked))
                .toList();
        return Future.join(lines)
                .toCompletionStage()
                .thenApplyAsync(
                        all -> status(epoch, lines.stream().map(Future::result).toList()), readers);
    }

    @Override
    public CompletionStage<ClusterStatus> ownStatus() {
        return own().thenApplyAsync(line -> status(epoch(), List.of(line)), readers);
    }

    private Future<ClusterStatus.Node> line(Member member, long asked) {
        return member.node() == config.node() && member.store().equals(identity.store())
                ? Future.fromCompletionStage(own())
                : peers.of(new Peer(member.node(), Address.parse(member.httpAddress())))
                        .map(report -> reported(member, report, asked))
                        .otherwise(failure -> unreachable(member, asked));
    }

    private ClusterStatus.@Nullable Behind behind(
            Member member, ContentProgress has, List<DiskStatus> disks, long asked) {
        boolean hasFailedDisk = disks.stream().anyMatch(disk -> disk.state() == DiskStatus.State.FAILED);
        return member.role() == Member.Role.LEARNER
                ? lag.of(member.store().toString(), has, hasFailedDisk, asked)
                : null;
    }

    /** A member's own report, but with this node's newer knowledge of its membership. */
    private ClusterStatus.Node reported(Member member, ClusterStatus.Node report, long asked) {
        Membership membership = membership(member);
        if (!report.membership().store().equals(membership.store())) {
            return unreachable(member, asked);
        }
        return new ClusterStatus.Node(
                Integer.toString(member.node()),
                config.url(member.httpAddress()),
                member.peerAddress(),
                report.role(),
                membership,
                report.ready(),
                report.applied(),
                report.lag(),
                report.diskFree(),
                report.digest(),
                report.alarms(),
                report.content(),
                report.archive(),
                report.release(),
                report.disks(),
                behind(member, report.content(), report.disks(), asked));
    }

    private ClusterStatus.Node unreachable(Member member, long asked) {
        return new ClusterStatus.Node(
                Integer.toString(member.node()),
                config.url(member.httpAddress()),
                member.peerAddress(),
                "unreachable",
                membership(member),
                false,
                null,
                null,
                null,
                null,
                List.of(),
                ContentProgress.UNKNOWN,
                null,
                null,
                List.of(),
                behind(member, ContentProgress.UNKNOWN, List.of(), asked));
    }

    private static Membership membership(Member member) {
        String role = member.role().name().toLowerCase(Locale.ROOT);
        return new Membership(role, member.priority(), member.store().toString());
    }

    private CompletableFuture<ClusterStatus.Node> own() {
        Replica<RevisionedReply> serving = replica;
        CompletableFuture<OptionalLong> acknowledged = serving == null
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : serving.readIndex(READY_WITHIN)
                        .thenApply(OptionalLong::of)
                        .exceptionally(failure -> OptionalLong.empty());
        return acknowledged.thenComposeAsync(
                index -> contentUpTo(index.orElse(Long.MAX_VALUE), index.isPresent() ? CONTENT_POLLS : 0)
                        .thenApplyAsync(
                                progress -> own(index.isPresent(), progress, serving == null ? null : serving.status()),
                                readers),
                readers);
    }

    /** Gives the chunks that are on their way a moment, so that a sound node under load doesn't count as lacking them. */
    private CompletableFuture<ContentProgress> contentUpTo(long revision, int polls) {
        ContentProgress now = content.progress().towards(revision);
        return polls == 0 || now.lacksNothing() || now.bytesPerSecond() > 0
                ? CompletableFuture.completedFuture(now)
                : new CompletableFuture<Integer>()
                        .completeOnTimeout(polls - 1, CONTENT_POLL_MILLIS, TimeUnit.MILLISECONDS)
                        .thenComposeAsync(left -> contentUpTo(revision, left), readers);
    }

    private ClusterStatus.Node own(boolean ready, ContentProgress progress, @Nullable ReplicaStatus status) {
        StateDigest state = namespace.digest();
        Long lag = status == null ? null : Math.max(0, status.view().knownChosenUpTo() - state.revision());
        return new ClusterStatus.Node(
                nodeId(),
                config.url(config.own().http().toString()),
                config.own().peer().toString(),
                role(status),
                ownMembership(status),
                ready && content.disks().logFailure().isEmpty(),
                state.revision(),
                lag,
                bytesFree(),
                state.digest().toString(),
                status == null ? List.of() : alarms(status),
                progress,
                archive == null ? null : archive.get(),
                release,
                content.disks().status(),
                null);
    }

    private List<String> alarms(ReplicaStatus status) {
        List<String> alarms = new ArrayList<>(status.alarms());
        alarms.addAll(contentAlarms.get());
        return alarms;
    }

    private Membership ownMembership(@Nullable ReplicaStatus status) {
        EpochConfig epoch = status == null ? started : status.config();
        if (epoch.lists(config.node(), identity.store())) {
            return membership(epoch.member(config.node()).orElseThrow());
        }
        boolean released = status != null && status.view().membership() == CoreView.Membership.RELEASED;
        return new Membership(
                released ? "released" : "outsider", 0, identity.store().toString());
    }

    private static String role(@Nullable ReplicaStatus status) {
        if (status == null) {
            return "recovering";
        }
        if (!status.quarantined().isEmpty()) {
            return "quarantined";
        }
        return switch (status.view().role()) {
            case LEADING -> "leader";
            case PROBING, PREPARING -> "candidate";
            case FOLLOWER -> "follower";
        };
    }

    @Override
    public CompletionStage<Long> diskFree() {
        long now = System.nanoTime();
        Usable last = usable;
        if (last.bytes >= PLENTY_BYTES && now - last.nanos < PLENTY_NANOS) {
            return CompletableFuture.completedFuture(last.bytes);
        }
        return CompletableFuture.completedFuture(0L)
                .thenApplyAsync(
                        unknown -> {
                            long bytes = bytesUsable();
                            usable = new Usable(bytes, now);
                            return bytes;
                        },
                        readers);
    }

    /** Writes are refused once the headroom is all that is left. */
    private long bytesUsable() {
        Replica<RevisionedReply> serving = replica;
        return serving != null && serving.status().room() != DiskSpace.AMPLE ? 0 : Math.max(0, content.bytesFree());
    }

    private @Nullable Long bytesFree() {
        try {
            return Files.getFileStore(config.data()).getUsableSpace();
        } catch (IOException e) {
            return null;
        }
    }

    private ClusterStatus status(EpochConfig epoch, List<ClusterStatus.Node> lines) {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException(
                    "an event loop must not read the rows of the status: they may be on the disk");
        }
        Replica<RevisionedReply> serving = replica;
        int leader = serving == null || !serving.status().failed().isEmpty()
                ? 0
                : serving.status().view().leader();
        ClusterStatus.Quorums quorums = new ClusterStatus.Quorums(epoch.phase1Quorum(), epoch.phase2Quorum());
        return new ClusterStatus(
                identity.cluster().toString(),
                epoch.epoch(),
                epoch.engine().name().toLowerCase(Locale.ROOT),
                namespace.revision(),
                leader == 0 ? null : Integer.toString(leader),
                quorums,
                lines,
                namespace.retained(),
                namespace.featureLevel(),
                namespace.isUpgradeHeld(),
                lines.size() == epoch.members().size() ? disksMayBeLost(epoch, quorums, lines) : null);
    }

    /** A node that is not ready may have missed a change of the voters or their quorums. */
    private Long disksMayBeLost(EpochConfig epoch, ClusterStatus.Quorums quorums, List<ClusterStatus.Node> lines) {
        Copies copies = new Copies(lines);
        return copies.member(config.node()).filter(ClusterStatus.Node::ready).isPresent()
                ? copies.disksMayBeLost(quorums, epoch.startsAfter())
                : 0L;
    }
}
