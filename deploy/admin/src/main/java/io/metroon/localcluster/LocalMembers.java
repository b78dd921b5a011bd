package io.metroon.localcluster;

import io.metroon.client.ClusterChange;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.localcluster.JoiningNodes.JoiningNode;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.Copies;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes the members of a running local cluster. Starts the process of a node that joins, asks the cluster, waits
 * until the change is complete, and stops the process of a node that leaves. If the cluster refuses, everything is
 * undone.
 */
public final class LocalMembers {
    private static final int NUMBER_MAX = UpRequest.PEER_PORT_OFFSET - 1;
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);
    /** A node that has just started first checks which content it has. */
    private static final Duration CONTENT_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterDirectory directory;
    private final MetroonClient client;
    private final Consumer<String> progress;
    private final NodeProbe probe;
    private final JoiningNodes joining;

    /**
     * The members of the cluster in a directory.
     *
     * @param client of that cluster
     * @param progress receives lines that tell the user what is going on
     */
    public LocalMembers(ClusterDirectory directory, MetroonClient client, Consumer<String> progress) {
        this.directory = directory;
        this.client = client;
        this.progress = progress;
        this.probe = new NodeProbe(directory);
        this.joining = new JoiningNodes(directory, progress);
    }

    /**
     * Starts a new node and makes it a member; waits until it has caught up.
     *
     * @return its number
     * @throws LocalClusterException when it can't be started
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public int add(ClusterChange.Role role, int priority) throws IOException, LocalClusterException {
        JoiningNode joined = directory.whileLocked(() -> {
            ClusterFile cluster = require();
            ClusterFile.Node node = place(cluster, next(cluster));
            try {
                return joining.start(cluster, node, known(cluster));
            } catch (LocalClusterException | IOException e) {
                undo(require().node(node.id()).orElse(node));
                throw e;
            }
        });
        int number = joined.node().id();
        try {
            ask(new ClusterChange.Add(joined.as(role, priority)));
        } catch (MetroonException e) {
            if (!(e instanceof OutcomeUnknownException)) {
                directory.whileLocked(() -> undo(joined.node()));
            }
            throw e;
        }
        joining.awaitMember(joined, role);
        joining.contentLeft(joined, acknowledged())
                .ifPresent(left -> progress.accept("It counts as a copy once it has all content: " + left.sentence()
                        + ". \"metroon status\" shows the progress"));
        return number;
    }

    /**
     * Gives a member a new data directory and identity, and waits until it has caught up and has the content of every
     * file.
     *
     * @throws LocalClusterException when there is no such member, the others have no quorum or not all content without it, it can't be
     *     started, or it stops short of all content
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public void replace(int number, LossConsent loss) throws IOException, LocalClusterException {
        Member before = directory.whileLocked(() -> member(number));
        requireContentElsewhere(number, loss);
        ClusterChange.Role role =
                before.role() == Member.Role.LEARNER ? ClusterChange.Role.LEARNER : ClusterChange.Role.JOINING;
        try {
            letAnotherLead(number);
        } catch (OutcomeUnknownException e) {
            // The transfer only shortens a pause: if this node still leads when it stops, the others elect a leader.
            progress.accept("It is unknown which node leads now");
        }
        JoiningNode joined = directory.whileLocked(() -> {
            ClusterFile cluster = require();
            ClusterFile.Node node = node(cluster, number);
            EpochConfig known = known(cluster);
            joining.stop(node);
            setAside(before);
            try {
                return joining.start(cluster, node, known);
            } catch (LocalClusterException | IOException e) {
                putBack(require().node(number).orElse(node));
                throw e;
            }
        });
        try {
            progress.accept(loss.leave(
                            client,
                            number,
                            agreed -> agreed.replacement(number, joined.as(role, before.priority())),
                            progress)
                    .detail());
        } catch (MetroonException e) {
            if (!(e instanceof OutcomeUnknownException)) {
                directory.whileLocked(() -> putBack(joined.node()));
            }
            throw e;
        }
        joining.awaitMember(joined, role);
        // The old directory may have the only copy of a chunk.
        Optional<String> lacking = joining.awaitContent(joined, acknowledged());
        if (lacking.isPresent()) {
            throw LocalClusterException.refused(
                    "EAGAIN",
                    "the node is a member, but its copying has stopped: " + lacking.get()
                            + probe.waitsFor(joined.node().http())
                            + ". It keeps trying; don't take another disk away before \"metroon status\" allows it"
                            + (Files.exists(aside(number)) ? ". " + aside(number) + " is kept" : ""));
        }
        if (Files.exists(aside(number)) && !joining.knowsNoLoss(joined)) {
            progress.accept(
                    aside(number) + " is kept, since chunks are on no node. \"metroon fsck\" names their files");
            return;
        }
        for (Path old = aside(number); Files.exists(old); old = older(old)) {
            new ClusterDirectory(old).delete();
        }
    }

    /** A revision with everything that is acknowledged now: a node that is ready has applied that. */
    private long acknowledged() {
        return client.blocking().cluster().nodes().stream()
                .mapToLong(node -> node.applied())
                .reduce(1, Math::max);
    }

    /**
     * Removes a member, waits until the others no longer need its data, and stops its process. Its data is kept.
     *
     * @throws LocalClusterException when its process can't be stopped
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public void remove(int number, LossConsent loss) throws IOException, LocalClusterException {
        if (isMember(number)) {
            progress.accept(loss.leave(client, number, agreed -> agreed.removal(number, false), progress)
                    .detail());
        } else if (require().node(number).isEmpty()
                && !Files.exists(NodeDirectory.of(directory.path(), number).root())) {
            throw LocalClusterException.refused("ENOENT", "node " + number + " is not a member");
        }
        Optional<ClusterFile.Node> here = directory.whileLocked(this::require).node(number);
        if (here.isPresent()) {
            awaitRelease(here.get());
            directory.whileLocked(() -> {
                ClusterFile cluster = require();
                joining.stop(cluster.node(number).orElse(here.get()));
                cluster.without(number).write(directory.path());
                return cluster;
            });
        }
    }

    private void ask(ClusterChange change) {
        progress.accept(LossConsent.ask(client, change, progress).detail());
    }

    private ClusterFile require() throws IOException, LocalClusterException {
        return directory
                .read()
                .orElseThrow(() -> LocalClusterException.usage(
                        "no cluster in " + directory.display() + "; metroon up creates one"));
    }

    // ---- joining ----

    private int next(ClusterFile cluster) throws IOException, LocalClusterException {
        int highest =
                cluster.nodes().stream().mapToInt(ClusterFile.Node::id).max().orElse(0);
        for (Member member : known(cluster).members()) {
            highest = Math.max(highest, member.node());
        }
        // A number is never reused: the directory of the node that had it may still exist.
        try (DirectoryStream<Path> homes = Files.newDirectoryStream(directory.path(), "node-*")) {
            for (Path home : homes) {
                String digits = String.valueOf(home.getFileName()).replaceAll("\\D", "");
                highest = Math.max(highest, digits.isEmpty() || digits.length() > 6 ? 0 : Integer.parseInt(digits));
            }
        }
        if (highest >= NUMBER_MAX) {
            throw LocalClusterException.refused("ENOSPC", "node numbers on one machine end at " + NUMBER_MAX);
        }
        return highest + 1;
    }

    private EpochConfig known(ClusterFile cluster) throws IOException, LocalClusterException {
        LocalMembership membership = LocalMembership.of(directory, cluster);
        membership.requireInPlace();
        return membership
                .epoch()
                .orElseThrow(() -> LocalClusterException.refused(
                        "ENODATA",
                        "no node's directory in " + directory.display() + " can be read, so the members"
                                + " are unknown"));
    }

    private static ClusterFile.Node node(ClusterFile cluster, int number) throws LocalClusterException {
        Optional<ClusterFile.Node> node = cluster.node(number);
        return node.isPresent() ? node.get() : place(cluster, number);
    }

    private static ClusterFile.Node place(ClusterFile cluster, int number) throws LocalClusterException {
        if (!cluster.isRunning()) {
            throw LocalClusterException.unavailable("no node is running; metroon up starts them");
        }
        int base = cluster.basePort();
        ClusterFile.Node node =
                new ClusterFile.Node(number, UpRequest.http(base, number), UpRequest.peer(base, number), null, null);
        LocalCluster.requireFreePorts(node);
        return node;
    }

    private ClusterFile undo(ClusterFile.Node node) throws IOException, LocalClusterException {
        int number = node.id();
        joining.discard(node);
        ClusterFile rest = require().without(number);
        rest.write(directory.path());
        return rest;
    }

    // ---- leaving, and returning ----

    private Member member(int number) throws IOException, LocalClusterException {
        ClusterFile cluster = require();
        EpochConfig epoch = known(cluster);
        Member member = epoch.member(number)
                .orElseThrow(() -> LocalClusterException.refused(
                        "ENOENT", "node " + number + " is not a member of epoch " + epoch.epoch()));
        if (member.isVoter()) {
            requireOthers(cluster, epoch, number);
        }
        return member;
    }

    /** Checked here before a process is stopped; the leader checks again. */
    private void requireOthers(ClusterFile cluster, EpochConfig epoch, int leaving) throws LocalClusterException {
        EpochConfig without;
        try {
            without = new MembershipChange.Remove(leaving).applyTo(epoch);
        } catch (IllegalArgumentException e) {
            throw LocalClusterException.refused("EBUSY", "node " + leaving + " is the only voter: add another first");
        }
        long able = cluster.nodes().stream()
                .filter(node -> without.isVoter(node.id()) && probe.isReady(node.http()))
                .count();
        int needed = Math.max(without.phase1Quorum(), without.phase2Quorum());
        if (able < needed) {
            throw LocalClusterException.refused(
                    "EBUSY",
                    "without node " + leaving + ", " + needed + " of the other voters are needed and " + able
                            + " are ready: repair the others first, or add a node");
        }
    }

    /** Checked here before the process is stopped; the cluster checks again. */
    private void requireContentElsewhere(int leaving, LossConsent loss) throws IOException, LocalClusterException {
        ClusterFile cluster = directory.whileLocked(this::require);
        long revision = acknowledged();
        Optional<String> byReports = loss.equals(LossConsent.NONE)
                ? new CopyWait(CONTENT_TIMEOUT, progress)
                        .until(() -> againstLeaving(cluster, leaving, revision), cluster::isRunning)
                : Optional.empty();
        try {
            LossConsent.ask(client, loss.removal(leaving, true), progress);
        } catch (RefusedException e) {
            // A node of an earlier release knows no dry run.
            if (!e.is(ErrorCode.EINVAL)) {
                throw e;
            } else if (byReports.isPresent()) {
                throw LocalClusterException.refused(
                        "EBUSY",
                        byReports.get() + ". Repair the others first, or use --give-up-content to lose what only node "
                                + leaving + " may have");
            }
        }
    }

    private Optional<CopyWait.Left> againstLeaving(ClusterFile cluster, int leaving, long revision) {
        for (ClusterFile.Node node : cluster.nodes()) {
            List<ClusterStatus.Node> members = probe.isReady(node.http()) ? probe.members(node.http()) : List.of();
            if (!members.isEmpty()) {
                return new Copies(members)
                        .againstLeaving(leaving, revision)
                        .map(why -> new CopyWait.Left(why, members));
            }
        }
        return Optional.of(new CopyWait.Left("no node is ready", List.of()));
    }

    private boolean isMember(int number) {
        return client.blocking().cluster().nodes().stream()
                .anyMatch(node -> node.id().equals(Integer.toString(number)));
    }

    private void letAnotherLead(int number) {
        var cluster = client.blocking().cluster();
        if (cluster.leader().filter(Integer.toString(number)::equals).isEmpty()) {
            return;
        }
        cluster.nodes().stream()
                .filter(node -> node.ready() && node.membership().role().equals("voter"))
                .filter(node -> !node.id().equals(Integer.toString(number)))
                .findFirst()
                .ifPresent(node -> ask(new ClusterChange.TransferLeader(Integer.parseInt(node.id()))));
    }

    private Path aside(int number) {
        return directory.path().resolve("node-" + number + ".old");
    }

    private static Path older(Path aside) {
        return aside.resolveSibling(aside.getFileName() + ".old");
    }

    /** Deletes nothing: after a replacement that was cut short, either directory may have the last copy of a chunk. */
    private void setAside(Member member) throws IOException {
        NodeDirectory home = NodeDirectory.of(directory.path(), member.node());
        Path aside = aside(member.node());
        if (Files.exists(home.root())) {
            // The member's own directory takes the first name, from which a refusal puts it back.
            boolean isAside = Files.exists(aside)
                    && new NodeStore(new NodeDirectory(aside))
                            .meta()
                            .filter(meta -> meta.identity().store().equals(member.store()))
                            .isPresent();
            shift(home.root(), isAside ? older(aside) : aside);
        }
    }

    private static void shift(Path from, Path to) throws IOException {
        if (Files.exists(to)) {
            shift(to, older(to));
        }
        Files.move(from, to);
    }

    /** Nothing changed in the cluster: the member gets its old directory back. */
    private ClusterFile putBack(ClusterFile.Node node) throws IOException, LocalClusterException {
        int number = node.id();
        joining.discard(node);
        NodeDirectory home = NodeDirectory.of(directory.path(), number);
        ClusterFile cluster = require();
        if (Files.exists(aside(number))) {
            Files.move(aside(number), home.root());
            if (!new NodeStore(home).isWiped()) {
                joining.run(cluster, node);
            }
        }
        return cluster;
    }

    private void awaitRelease(ClusterFile.Node node) {
        boolean released = Readiness.poll(
                RELEASE_TIMEOUT,
                () -> probe.self(node.http())
                        .filter(self -> self.path("member").asText().equals("released"))
                        .isPresent(),
                () -> node.running().isPresent());
        if (!released && node.running().isPresent()) {
            progress.accept("Node " + node.id() + " was not released by the cluster within "
                    + RELEASE_TIMEOUT.toSeconds() + " s; it is stopped anyway, and its data is kept");
        }
    }
}
