package io.metroon.localcluster;

import io.metroon.certificates.Authority;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.EncryptionSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.S3ServerSettings;
import io.metroon.node.config.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster on this machine, with one process per node. Each operation holds the directory's lock. It stops only
 * processes that it started, identified by pid and start time.
 */
public final class LocalCluster {
    /** How long {@code up} waits for all nodes: a large store may have to be rebuilt after an unclean stop. */
    static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    /** How long a node may take to close before it is killed, which is as safe as a power failure. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** How long a node with too little disk space may take to report it. */
    private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(5);

    /** How long a lock may outlast its process: the process table shows the end before the last thread has gone. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private final ClusterDirectory directory;
    private final Consumer<String> progress;
    private final PeerRoutes routes;
    private final NodeProbe probe;

    /**
     * The cluster in a directory, which need not exist.
     *
     * @param progress receives lines that tell the user what is going on
     */
    public LocalCluster(ClusterDirectory directory, Consumer<String> progress) {
        this(directory, progress, PeerRoutes.DIRECT);
    }

    /** The same; the nodes reach each other through these routes. */
    public LocalCluster(ClusterDirectory directory, Consumer<String> progress, PeerRoutes routes) {
        this.directory = directory;
        this.progress = progress;
        this.routes = routes;
        this.probe = new NodeProbe(directory);
    }

    /**
     * Starts the nodes that don't run, and waits until all are ready. Creates the cluster first if the directory is
     * empty.
     *
     * @throws LocalClusterException when the cluster can't be started
     */
    public RunningCluster up(UpRequest request) throws IOException, LocalClusterException {
        return up(request, null);
    }

    /** The same, with the chunks in a bucket from now on. */
    public RunningCluster up(UpRequest request, @Nullable String bucket) throws IOException, LocalClusterException {
        request.checked();
        directory.read();
        boolean existed = Files.exists(directory.path());
        try {
            return directory.whileLocked(() -> {
                ClusterFile cluster = prepare(request);
                if (bucket != null) {
                    new LocalBucket(directory).use(bucket, cluster);
                }
                return start(cluster);
            });
        } catch (LocalClusterException e) {
            leaveNothing(existed);
            throw e;
        }
    }

    private RunningCluster start(ClusterFile prepared) throws IOException, LocalClusterException {
        LocalMembership membership = withoutMoves(prepared);
        membership.requireQuorum();
        new SharedSecret(directory).share(prepared);
        new LocalCertificates(directory).share(prepared);
        for (ClusterFile.Node node : membership.members()) {
            if (node.running().isPresent() && probe.runsAnotherBuild(node.http())) {
                progress.accept("Node " + node.id()
                        + " keeps running another build: to use this one, run metroon down, then metroon up");
            }
        }
        ClusterFile cluster = startAll(prepared, membership.members());
        // The nodes have read their logs, and with them the last epoch: start those that joined in it.
        LocalMembership now = LocalMembership.of(directory, cluster);
        cluster = startAll(cluster, now.members());
        return describe(withoutNonMembers(cluster, now), now);
    }

    /**
     * The members. Copied directories count if all of them were copied together: such copies can't contradict each
     * other.
     */
    private LocalMembership withoutMoves(ClusterFile cluster) throws IOException {
        LocalMembership membership = LocalMembership.of(directory, cluster);
        if (membership.copied().isEmpty()
                || !membership.members().isEmpty()
                || !membership.wiped().isEmpty()) {
            return membership;
        }
        progress.accept("All directories in " + directory.display() + " were copied here: the cluster continues from"
                + " them. That is safe only if they were copied while all nodes were stopped, and the original must"
                + " never run again");
        markInPlace(cluster, membership.copied());
        return LocalMembership.of(directory, cluster);
    }

    private void markInPlace(ClusterFile cluster, List<ClusterFile.Node> nodes) throws IOException {
        // First: with the new marks, the original's processes in the file would pass for those of the copy.
        cluster.write(directory.path());
        for (ClusterFile.Node node : nodes) {
            new DirectoryMark(NodeDirectory.of(directory.path(), node.id())).write();
        }
    }

    /**
     * Accepts directories that look like copies: the operator says that they are the newest.
     *
     * @throws LocalClusterException when the directory is not a cluster's
     */
    public void acceptMoved() throws IOException, LocalClusterException {
        Optional<ClusterFile> before = directory.read();
        if (before.isPresent()) {
            directory.whileLocked(() -> {
                ClusterFile cluster = directory.read().orElse(before.get());
                markInPlace(cluster, LocalMembership.of(directory, cluster).copied());
                return cluster;
            });
        }
    }

    private ClusterFile startAll(ClusterFile prepared, List<ClusterFile.Node> members)
            throws IOException, LocalClusterException {
        ClusterFile cluster = prepared;
        Map<Integer, Process> started = new TreeMap<>();
        List<ClusterFile.Node> awaited = new ArrayList<>();
        for (ClusterFile.Node node : members) {
            ClusterFile.Node running = node;
            if (node.running().isEmpty()) {
                Process process = start(cluster, node);
                started.put(node.id(), process);
                running = node.ranBy(identify(node, process));
                cluster = cluster.with(running);
                cluster.write(directory.path());
            }
            awaited.add(running);
        }
        awaitReady(awaited, started);
        return cluster;
    }

    /** Drops nodes that are not members, unless they still run: {@code down} must find them. */
    private ClusterFile withoutNonMembers(ClusterFile cluster, LocalMembership membership) throws IOException {
        ClusterFile rest = cluster;
        for (ClusterFile.Node node : membership.nonMembers()) {
            if (membership.epoch().flatMap(epoch -> epoch.member(node.id())).isPresent()) {
                progress.accept("Node " + node.id() + " was never admitted with its new directory, and was not"
                        + " started: metroon members replace " + node.id() + " completes that");
            } else if (node.running().isPresent()) {
                progress.accept("Node " + node.id() + " runs but is not a member: metroon members remove " + node.id()
                        + " stops it");
            } else {
                progress.accept("Node " + node.id() + " is not a member and was not started; you can delete "
                        + NodeDirectory.of(directory.path(), node.id()).root() + " while the members are healthy");
                rest = rest.without(node.id());
            }
        }
        rest.write(directory.path());
        return rest;
    }

    // A refusal before the cluster was created: the directory was made only for its lock.
    private void leaveNothing(boolean existed) throws IOException {
        if (!existed && directory.isVacant()) {
            directory.delete();
        }
    }

    private ClusterFile prepare(UpRequest request) throws IOException, LocalClusterException {
        Optional<ClusterFile> found = directory.read();
        ClusterFile planned = found.isPresent() ? agree(found.get(), request) : ClusterFile.plan(request);
        for (ClusterFile.Node node : planned.nodes()) {
            requireFreePorts(node);
        }
        new LocalS3(directory).check(request, planned);
        ClusterFile cluster = planned.complete() ? planned : found(planned);
        cluster.write(directory.path());
        new LocalArchive(directory).keep(request, cluster);
        new LocalS3(directory).keep(request);
        if (!request.recipients().isEmpty()) {
            setRecipients(cluster, new EncryptionSettings(request.recipients()));
        }
        if (request.tls()) {
            encrypt(cluster);
        }
        return cluster;
    }

    private void encrypt(ClusterFile cluster) throws IOException, LocalClusterException {
        Authority authority = new LocalCertificates(directory).authority();
        if (authority.exists()) {
            return;
        }
        if (cluster.isRunning()) {
            throw LocalClusterException.usage(
                    "--tls was asked for, but nodes of " + directory.display() + " run without it; stop them first");
        }
        authority.create(Authority.Life.OF_AUTHORITY);
    }

    /** The existing cluster, with the requested ports, or its previous ones. */
    private ClusterFile agree(ClusterFile cluster, UpRequest request) throws IOException, LocalClusterException {
        LocalMembership membership = LocalMembership.of(directory, cluster);
        membership.requireInPlace();
        int members = cluster.nodes().size() - membership.nonMembers().size();
        if (request.nodes() != null && request.nodes() != members) {
            throw LocalClusterException.usage("--nodes " + request.nodes() + " was asked for, but "
                    + directory.display() + " has " + members + "; omit --nodes, or choose another --data");
        }
        String engine = engine(cluster, membership);
        if (request.engine() != null && !request.engine().equals(engine)) {
            throw LocalClusterException.usage("--engine " + request.engine() + " was asked for, but "
                    + directory.display() + " has " + engine + "; omit --engine, or choose another --data");
        }
        int basePort = request.httpPort() == null ? cluster.basePort() : request.httpPort();
        if (basePort != cluster.basePort() && cluster.isRunning()) {
            throw LocalClusterException.usage("--http-port " + basePort + " was asked for, but nodes of "
                    + directory.display() + " run on ports from " + cluster.basePort() + "; stop them first");
        }
        ClusterFile moved = cluster;
        for (ClusterFile.Node node : cluster.nodes()) {
            moved = moved.with(node.at(UpRequest.http(basePort, node.id()), UpRequest.peer(basePort, node.id())));
        }
        return moved;
    }

    /** The engine of the current epoch, not the one that the cluster was created with. */
    private static String engine(ClusterFile cluster, LocalMembership membership) {
        return membership
                .epoch()
                .map(epoch -> epoch.engine().name().toLowerCase(Locale.ROOT))
                .orElse(cluster.engine());
    }

    static void requireFreePorts(ClusterFile.Node node) throws LocalClusterException {
        if (node.running().isPresent()) {
            return;
        }
        for (Address address : List.of(node.http(), node.peer())) {
            if (!PortOwner.isFree(address.port())) {
                throw LocalClusterException.refused(
                        "EADDRINUSE",
                        "port " + address.port() + ", which node " + node.id() + " needs, is taken by "
                                + PortOwner.describe(address.port()) + "; choose other ports with --http-port");
            }
        }
    }

    private ClusterFile found(ClusterFile planned) throws IOException {
        EpochConfig.Engine engine = UpRequest.ENGINES.get(planned.engine());
        if (engine == null) {
            throw new IOException(
                    "cluster.json names the engine " + planned.engine() + ", which this version doesn't have");
        }
        ClusterBootstrap founding = new ClusterBootstrap(planned.addresses(), engine);
        ClusterFile incomplete = planned.identified(founding.cluster().toString());
        incomplete.write(directory.path());
        for (ClusterFile.Node node : incomplete.nodes()) {
            NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
            if (Files.exists(home.nodeLog())) {
                throw new IOException(home.root() + " holds the data of a node that has run, but"
                        + " " + ClusterFile.NAME + " says that the cluster was never completed: put the right"
                        + " " + ClusterFile.NAME
                        + " back, or set "
                        + "\"complete\" to true in it");
            }
            if (Files.exists(home.root())) {
                // Left by an interrupted start: no node ever ran there.
                new ClusterDirectory(home.root()).delete();
            }
            Files.createDirectories(home.root());
            founding.format(node.id(), home.root());
        }
        return incomplete.completed();
    }

    Process start(ClusterFile cluster, ClusterFile.Node node) throws IOException {
        NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
        configure(home, node.id(), routes.seenBy(node.id(), cluster.addresses()));
        return NodeProcess.start(home);
    }

    /** Writes the members' addresses, and keeps all other settings. */
    private void configure(NodeDirectory home, int node, List<NodeConfig.Addresses> members) throws IOException {
        NodeConfig fresh = new NodeConfig(node, home.root(), members);
        Optional<NodeConfig> kept = Files.exists(home.config()) ? Optional.of(existing(home)) : Optional.empty();
        NodeConfig wanted = new LocalArchive(directory)
                .addTo(kept.isPresent() ? fresh.withSettingsOf(kept.get()) : withSharedSettings(fresh));
        Optional<TlsFiles> tls = new LocalCertificates(directory).of(node);
        NodeConfig certified =
                new LocalS3(directory).addTo(tls.map(wanted::with).orElse(wanted));
        if (kept.filter(certified::equals).isEmpty()) {
            NodeConfigFile.write(home.config(), certified);
        }
    }

    private void setRecipients(ClusterFile cluster, EncryptionSettings wanted)
            throws IOException, LocalClusterException {
        for (ClusterFile.Node node : cluster.nodes()) {
            NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
            if (!Files.isDirectory(home.root())
                    || (Files.exists(home.config())
                            && wanted.equals(existing(home).encryption()))) {
                continue;
            }
            if (cluster.isRunning()) {
                throw LocalClusterException.refused(
                        "EBUSY", "the cluster runs: to change its recipients, stop it first with metroon down");
            }
            configure(home, node.id(), cluster.addresses());
            NodeConfigFile.write(home.config(), existing(home).withEncryption(wanted));
        }
    }

    /** A new node gets the settings of another one. One that is replaced keeps its disks for content, and a port for S3 that was set by hand. */
    private NodeConfig withSharedSettings(NodeConfig fresh) throws IOException {
        Optional<NodeConfig> replaced = replaced(fresh.data());
        for (NodeConfig.Addresses member : fresh.members()) {
            NodeDirectory home = NodeDirectory.of(directory.path(), member.node());
            if (Files.exists(home.config()) && Files.exists(home.content())) {
                NodeConfig other = existing(home);
                return new NodeConfig(
                        fresh.node(),
                        fresh.data(),
                        fresh.members(),
                        other.diskHeadroomMib(),
                        other.lease(),
                        other.content()
                                .withDirectories(
                                        replaced.orElse(fresh).content().directories()),
                        other.http(),
                        null,
                        false,
                        other.archive(),
                        s3Like(other.s3(), replaced.orElse(fresh).s3()),
                        other.encryption());
            }
        }
        return fresh;
    }

    /** Only the port of a replaced node stays: its paths may lead through a directory that is about to be deleted. */
    private @Nullable S3ServerSettings s3Like(@Nullable S3ServerSettings other, @Nullable S3ServerSettings replaced)
            throws IOException {
        if (other == null || new LocalS3(directory).givesPorts()) {
            return other;
        }
        return replaced == null ? null : other.at(replaced.port());
    }

    private static Optional<NodeConfig> replaced(Path home) {
        try {
            return Optional.of(existing(new NodeDirectory(home.resolveSibling(home.getFileName() + ".old"))));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private static NodeConfig existing(NodeDirectory home) throws IOException {
        try {
            return NodeConfigFile.read(home.config());
        } catch (ConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    ProcessIdentity identify(ClusterFile.Node node, Process process) throws IOException, LocalClusterException {
        Optional<ProcessIdentity> identity = ProcessIdentity.of(process.pid());
        return identity.isPresent() ? identity.get() : failed(node, process);
    }

    private void awaitReady(List<ClusterFile.Node> nodes, Map<Integer, Process> started)
            throws IOException, LocalClusterException {
        Readiness readiness = new Readiness(START_TIMEOUT, probe, progress);
        for (ClusterFile.Node node : nodes) {
            Optional<ProcessIdentity> process = node.running();
            if (process.isEmpty()
                    || !readiness.await(
                            node, process.get(), () -> anyEnded(nodes).isEmpty())) {
                ClusterFile.Node ended = anyEnded(nodes).orElse(node);
                failed(ended, started.get(ended.id()));
            }
        }
    }

    private static Optional<ClusterFile.Node> anyEnded(List<ClusterFile.Node> nodes) {
        return nodes.stream().filter(node -> node.running().isEmpty()).findFirst();
    }

    ProcessIdentity failed(ClusterFile.Node node, @Nullable Process process) throws IOException, LocalClusterException {
        NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
        String how = node.running().isPresent()
                ? "did not become ready within " + START_TIMEOUT.toMinutes() + " minutes"
                // The process table shows the end slightly before the parent learns of it.
                : process == null
                        ? "ended"
                        : "ended at its start with exit code "
                                + process.onExit().join().exitValue();
        List<String> tail = new LogTail(home.nodeLog()).sentences(5);
        throw LocalClusterException.unavailable("node " + node.id() + " " + how + probe.waitsFor(node.http())
                + "; the end of " + home.nodeLog() + ":\n  " + String.join("\n  ", tail));
    }

    private RunningCluster describe(ClusterFile cluster, LocalMembership membership) throws IOException {
        OptionalInt leader = cluster.nodes().stream()
                .map(node -> probe.leader(node.http()))
                .filter(OptionalInt::isPresent)
                .findFirst()
                .orElse(OptionalInt.empty());
        Map<Integer, Address> s3 = new LocalS3(directory).addresses(cluster);
        List<RunningCluster.Node> nodes = cluster.nodes().stream()
                .filter(node -> node.running().isPresent())
                .map(node -> new RunningCluster.Node(
                        node.id(),
                        node.http(),
                        leader.isPresent() && leader.getAsInt() == node.id(),
                        node.running().map(ProcessIdentity::pid).orElse(0L),
                        Optional.ofNullable(s3.get(node.id()))))
                .toList();
        return new RunningCluster(
                directory, engine(cluster, membership), nodes, membership.loss(directory), alarms(cluster));
    }

    /** The running nodes' alarms. A node that has just started needs a moment to notice a full disk. */
    private List<String> alarms(ClusterFile cluster) throws IOException {
        List<String> alarms = new ArrayList<>();
        for (ClusterFile.Node node : cluster.nodes()) {
            if (node.running().isPresent()) {
                boolean isShort = lacksRoom(NodeDirectory.of(directory.path(), node.id()));
                Readiness.poll(
                        NOTICE_TIMEOUT,
                        () -> !isShort || !probe.alarms(node.http()).isEmpty(),
                        () -> node.running().isPresent());
                probe.alarms(node.http()).forEach(alarm -> alarms.add("node " + node.id() + ": " + alarm));
            }
        }
        return alarms;
    }

    private static boolean lacksRoom(NodeDirectory home) throws IOException {
        return Files.getFileStore(home.root()).getUsableSpace() < existing(home).diskHeadroomBytes();
    }

    /**
     * The directory of each node, by number; empty without a cluster.
     *
     * @throws LocalClusterException when the directory is not a cluster's
     */
    public Map<Integer, NodeDirectory> nodeDirectories() throws IOException, LocalClusterException {
        Map<Integer, NodeDirectory> directories = new TreeMap<>();
        directory
                .read()
                .ifPresent(cluster -> cluster.nodes()
                        .forEach(node -> directories.put(node.id(), NodeDirectory.of(directory.path(), node.id()))));
        return directories;
    }

    /**
     * Stops the nodes that run and waits for their processes.
     *
     * @param purge whether to delete the cluster's files afterwards
     * @return what was done, a line each
     * @throws LocalClusterException when the directory is not a cluster's, or a node runs in it that was started otherwise
     */
    public List<String> down(boolean purge) throws IOException, LocalClusterException {
        Optional<ClusterFile> before = directory.read();
        if (before.isEmpty()) {
            return List.of("Nothing is running in " + directory.display());
        }
        return directory.whileLocked(() -> {
            List<String> done = new ArrayList<>();
            stopAll(directory.read().orElse(before.get()), done);
            requireUnused(done);
            if (done.isEmpty()) {
                done.add("Nothing is running in " + directory.display());
            }
            if (purge) {
                done.add(directory.purge());
            }
            return done;
        });
    }

    private void stopAll(ClusterFile cluster, List<String> done) throws LocalClusterException {
        List<ClusterFile.Node> running = cluster.nodes().stream()
                .filter(node -> node.running().isPresent())
                .toList();
        running.forEach(node -> node.running().flatMap(ProcessIdentity::alive).ifPresent(ProcessHandle::destroy));
        for (ClusterFile.Node node : running) {
            done.add(awaitStop(node));
        }
    }

    private void requireUnused(List<String> done) throws IOException, LocalClusterException {
        for (NodeDirectory home : directory.homes()) {
            if (!Readiness.poll(RELEASE_TIMEOUT, () -> isReleased(home), () -> true)) {
                done.forEach(progress);
                throw LocalClusterException.refused(
                        "EBUSY",
                        "a node whose process is not in " + ClusterFile.NAME + " still runs in " + home.root()
                                + ". Nothing was deleted. Stop the process that has " + home.lock()
                                + " open, and repeat this command");
            }
        }
    }

    private static boolean isReleased(NodeDirectory home) {
        try {
            return !DirectoryLock.isHeld(home.lock());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String awaitStop(ClusterFile.Node node) throws LocalClusterException {
        Optional<ProcessIdentity> process = node.running();
        String name = "node " + node.id() + " (" + node.http() + ")";
        if (process.isEmpty() || process.get().awaitEnd(STOP_TIMEOUT)) {
            return "Stopped " + name;
        }
        process.get().alive().ifPresent(ProcessHandle::destroyForcibly);
        if (!process.get().awaitEnd(STOP_TIMEOUT)) {
            throw LocalClusterException.unavailable(
                    name + " can't be stopped: process " + process.get().pid() + " does not react to SIGKILL");
        }
        return "Killed " + name + ", which did not stop within " + STOP_TIMEOUT.toSeconds()
                + " s; it recovers at its next start";
    }
}
