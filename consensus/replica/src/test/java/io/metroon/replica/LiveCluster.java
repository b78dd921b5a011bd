package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.disk.SerialExecutor;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.WriteAheadLog;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.transport.PeerPositions;
import io.metroon.replica.transport.PeerSecret;
import io.metroon.replica.transport.Ports;
import io.metroon.replica.transport.TcpPeerNetwork;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Replicas in one process, with real disks and sockets. */
final class LiveCluster implements AutoCloseable {
    private static final Duration CHANGE = Duration.ofSeconds(30);

    private static final Set<Verdict> TRY_AGAIN =
            EnumSet.of(Verdict.CHANGE_PENDING, Verdict.QUORUM_NOT_LIVE, Verdict.NO_LEADER, Verdict.EPOCH_CHANGED);

    private final Vertx vertx;
    final EpochConfig epoch;
    final ReplicaSettings settings;
    private final Path root;
    private final ClusterId cluster = new ClusterId(7, 7);
    private final Map<Integer, Live> nodes = new TreeMap<>();
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final Map<Integer, FaultyDisk> disks = new TreeMap<>();
    private int incarnations;

    LiveCluster(Vertx vertx, Path root, int size, ReplicaSettings settings) throws IOException {
        this.vertx = vertx;
        this.root = root;
        this.settings = settings;
        List<Member> members = new ArrayList<>();
        for (int node = 1; node <= size; node++) {
            members.add(new Member(
                    node, new StoreId(9, node), Member.Role.VOTER, 0, "127.0.0.1:" + Ports.free(), "127.0.0.1:0"));
        }
        epoch = EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, members);
        for (Member member : members) {
            format(member, epoch);
        }
    }

    private void format(Member member, EpochConfig known) throws IOException {
        addresses.put(member.node(), member.peerAddress());
        disks.remove(member.node());
        RealDisk disk = new RealDisk(directory(member.node()));
        Meta meta = Meta.fresh(new NodeIdentity(cluster, member.node(), member.store()), known);
        WriteAheadLog.format(disk, "log", settings.log(), meta);
        MetaFile.format(disk, meta);
    }

    /**
     * Replaces the directory of a node by a new one that begins with a snapshot at this slot, like a restored backup.
     */
    void restore(int node, long slot) throws IOException {
        RealDisk disk = disk(node);
        Meta meta = MetaFile.load(disk).meta();
        for (String name : disk.list("")) {
            disk.delete(name);
        }
        Ledger machine = new Ledger();
        machine.apply(slot, 0, "restored".getBytes(StandardCharsets.UTF_8));
        Applier.Content content = new Applier<>(machine, settings, Observer.NONE, epoch).freeze();
        SnapshotStore.open(disk, "snapshots", cluster).write(slot, Hash128.ZERO, epoch, content::writeTo);
        WriteAheadLog.format(disk, "log", settings.log(), meta, slot);
        MetaFile.format(disk, meta);
    }

    /** Starts a node with a new data directory that is no member yet; returns the member to add. */
    Member addNode(int node, EpochConfig known) throws IOException {
        incarnations++;
        Member member = new Member(
                node,
                new StoreId(10 + incarnations, node),
                Member.Role.JOINING,
                0,
                "127.0.0.1:" + Ports.free(),
                "127.0.0.1:0");
        format(member, known);
        start(node);
        return member;
    }

    static ReplicaSettings settings(long snapshotIntervalSlots) {
        ReplicaSettings defaults = ReplicaSettings.DEFAULT;
        return new ReplicaSettings(
                defaults.consensus(),
                LogSettings.ofSegments(1 << 20),
                defaults.pendingMax(),
                snapshotIntervalSlots,
                defaults.snapshotIntervalBytes(),
                defaults.retryTicks());
    }

    private String address(int node) {
        return Objects.requireNonNull(addresses.get(node));
    }

    Path directory(int node) throws IOException {
        Path directory = root.resolve("node-" + node + "-" + address(node).replace(':', '-'));
        Files.createDirectories(directory);
        return directory;
    }

    /** Flips a bit in every chunk of every snapshot of a node that is not running. */
    void damageSnapshots(int node) throws IOException {
        try (Stream<Path> files = Files.walk(directory(node).resolve("snapshots"))) {
            for (Path chunk :
                    files.filter(file -> file.toString().contains("chunk-")).toList()) {
                byte[] bytes = Files.readAllBytes(chunk);
                bytes[bytes.length / 2] ^= 4;
                Files.write(chunk, bytes);
            }
        }
    }

    /** Flips a bit in the middle of a segment of a node that is not running. */
    void damageLog(int node, int segment) throws IOException {
        Path file = directory(node).resolve(String.format(Locale.ROOT, "log/%016d.segment", segment));
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 4;
        Files.write(file, bytes);
    }

    /** Whether the first segment of a node's log is gone. */
    boolean isLogCut(int node) throws IOException {
        return !Files.exists(directory(node).resolve("log/0000000000000001.segment"));
    }

    /** The data directory of a node that is not running. */
    RealDisk disk(int node) throws IOException {
        return new RealDisk(directory(node));
    }

    /** The disk of a node, with injected faults. */
    FaultyDisk faults(int node) throws IOException {
        FaultyDisk known = disks.get(node);
        if (known == null) {
            known = new FaultyDisk(disk(node));
            disks.put(node, known);
        }
        return known;
    }

    /** A running node. */
    final class Live {
        final Ledger machine;
        final Replica<Long> replica;
        private final TcpPeerNetwork network;
        private final PeerPositions positions;
        private final List<ExecutorService> lanes = new ArrayList<>();
        private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();

        /** The failure that stopped it; empty while it runs. */
        volatile String stopped = "";

        /** The reasons why its state was quarantined. */
        final List<String> quarantines = new CopyOnWriteArrayList<>();
        /** The slot up to which its state was rebuilt; 0 if it wasn't. */
        final AtomicLong rebuilt = new AtomicLong();

        Live(int node, Ledger machine) throws IOException {
            this.machine = machine;
            FaultyDisk disk = faults(node);
            Meta meta = MetaFile.load(disk).meta();
            positions = PeerPositions.load(disk(node));
            network = new TcpPeerNetwork(
                    vertx, meta.identity(), address(node), meta.current(), PeerSecret.NONE, positions);
            Environment environment =
                    new Environment(lane(), lane(), lane(), lane(), new TickingClock(ticker), (reason, cause) -> {
                        stopped = reason + ": " + cause.getMessage();
                    });
            replica = Replica.open(
                    settings,
                    System.nanoTime(),
                    disk,
                    network,
                    environment,
                    machine,
                    new Observer() {
                        @Override
                        public void onQuarantine(String reason) {
                            quarantines.add(reason);
                        }

                        @Override
                        public void onRebuilt(long slot) {
                            rebuilt.set(slot);
                        }
                    },
                    CoreFactory.ENGINES);
            network.start().await();
        }

        /** Asks until the answer is final: a new leader refuses until it has applied its log and heard from enough voters. */
        AdminOutcome change(MembershipChange change) {
            return await().atMost(CHANGE)
                    .until(
                            () -> replica.reconfigure(change, CHANGE).join(),
                            outcome -> !TRY_AGAIN.contains(outcome.verdict()));
        }

        /** On a slow machine the leader may change meanwhile. Then the epoch tells whether the request has to be repeated. */
        void requireChange(MembershipChange change) {
            long before = replica.epoch().epoch();
            Verdict first = change(change).verdict();
            assertThat(first).isIn(Verdict.DONE, Verdict.OUTCOME_UNKNOWN);
            if (first == Verdict.OUTCOME_UNKNOWN) {
                await().atMost(CHANGE)
                        .until(() -> replica.epoch().epoch() > before
                                || replica.reconfigure(change, CHANGE).join().verdict() == Verdict.DONE);
            }
        }

        /** Up to which LSN another node reported its log to be durable. */
        long heardLsn(int from) {
            return positions.highest(epoch.member(from).orElseThrow().store());
        }

        private SerialExecutor lane() {
            ExecutorService lane = Executors.newSingleThreadExecutor();
            lanes.add(lane);
            return task -> {
                if (!lane.isShutdown()) {
                    lane.execute(task);
                }
            };
        }

        void stop() {
            replica.shutdown().join();
            network.close().await();
            ticker.shutdown();
            lanes.forEach(ExecutorService::shutdown);
            // A snapshot may still be written, and older ones removed.
            await().until(() -> lanes.stream().allMatch(ExecutorService::isTerminated));
        }
    }

    record TickingClock(ScheduledExecutorService ticker) implements Environment.Clock {
        @Override
        public long wallClockMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public AutoCloseable everyTick(Runnable task) {
            var ticking = ticker.scheduleAtFixedRate(task, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
            return () -> ticking.cancel(false);
        }
    }

    Live start(int node) {
        return start(node, new Ledger());
    }

    Live start(int node, Ledger machine) {
        try {
            Live live = new Live(node, machine);
            nodes.put(node, live);
            return live;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stop(int node) {
        Live live = nodes.remove(node);
        if (live != null) {
            live.stop();
        }
    }

    Live node(int node) {
        Live live = nodes.get(node);
        if (live == null) {
            throw new IllegalStateException("node " + node + " is not running");
        }
        return live;
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }
}
