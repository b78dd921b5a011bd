package io.metroon.localcluster;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.localcluster.QuorumRecovery.Survivor;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Continues with one node of a local cluster. The directories of all others are renamed to {@code node-N.lost}. */
public final class LocalQuorumRecovery implements QuorumRecovery {
    private final ClusterDirectory directory;
    private final Consumer<String> leftOut;

    /** A recovery of the cluster in a directory. {@code leftOut} is told of each node whose data can't be used. */
    public LocalQuorumRecovery(ClusterDirectory directory, Consumer<String> leftOut) {
        this.leftOut = leftOut;
        this.directory = directory;
    }

    @Override
    public List<Survivor> survivors() throws IOException, LocalClusterException {
        return directory.whileLocked(() -> survivors(stopped()));
    }

    private ClusterFile stopped() throws IOException, LocalClusterException {
        ClusterFile cluster =
                directory.read().orElseThrow(() -> LocalClusterException.usage("no cluster in " + directory.display()));
        List<ClusterFile.Node> running = cluster.nodes().stream()
                .filter(node -> node.running().isPresent())
                .toList();
        if (!running.isEmpty()) {
            throw LocalClusterException.refused(
                    "EBUSY", LocalMembership.numbers(running) + " still run: stop them first, with metroon down");
        }
        return cluster;
    }

    private List<Survivor> survivors(ClusterFile cluster) throws IOException, LocalClusterException {
        LocalMembership membership = LocalMembership.of(directory, cluster);
        membership.requireInPlace();
        EpochConfig epoch = membership
                .epoch()
                .orElseThrow(() -> LocalClusterException.refused(
                        "ENODATA", "no node's directory is left in " + directory.display() + ": restore a backup"));
        List<Survivor> survivors = new ArrayList<>();
        Set<Integer> suspect = new HashSet<>();
        int voters = 0;
        for (ClusterFile.Node node : cluster.nodes()) {
            if (membership.nonMembers().contains(node) || membership.wiped().contains(node)) {
                continue;
            }
            NodeDirectory home = NodeDirectory.of(directory.path(), node.id());
            try {
                SurvivingNode surviving = new SurvivingNode(home);
                if (surviving.suspicion().isInDoubt()) {
                    suspect.add(node.id());
                }
                survivors.add(surviving.assess(() -> Files.exists(home.config())
                        ? NodeConfigFile.read(home.config()).content()
                        : ContentSettings.DEFAULT));
                voters += epoch.isVoter(node.id()) ? 1 : 0;
            } catch (StoreRefusedException e) {
                // A node that lacks only what others can supply can vote once they run.
                boolean votes = e.reason() == StoreRefusedException.Reason.UNREPAIRABLE && epoch.isVoter(node.id());
                voters += votes ? 1 : 0;
                leftOut.accept("Node " + node.id() + " can't continue: " + e.getMessage());
            } catch (IOException e) {
                leftOut.accept("Node " + node.id() + " can't continue: " + e.getMessage());
            }
        }
        requireLost(epoch, voters);
        if (survivors.isEmpty()) {
            throw LocalClusterException.refused(
                    "ENODATA", "no node's directory in " + directory.display() + " can be read: restore a backup");
        }
        // Newest epoch first: entries of an older epoch after its seal are void.
        survivors.sort(Comparator.comparingLong(
                        (Survivor survivor) -> survivor.assessment().epoch().epoch())
                .thenComparingLong(survivor -> survivor.assessment().keptUpTo())
                .thenComparing(survivor -> !suspect.contains(survivor.node()))
                .thenComparing(survivor -> survivor.content().unchecked().isEmpty())
                .thenComparingLong(survivor -> -survivor.content().chunks())
                .reversed());
        return survivors;
    }

    private static void requireLost(EpochConfig epoch, int voters) throws LocalClusterException {
        int needed = Math.max(epoch.phase1Quorum(), epoch.phase2Quorum());
        if (voters >= needed) {
            throw LocalClusterException.refused(
                    "EBUSY",
                    "the quorum is not lost: " + voters + " of " + epoch.voterCount() + " voters have their data, and "
                            + needed + " are enough. Start them with metroon up, then replace the others");
        }
    }

    @Override
    public long proceed(Survivor agreed) throws IOException, LocalClusterException {
        return directory.whileLocked(() -> {
            ClusterFile cluster = stopped();
            NodeDirectory home = NodeDirectory.of(directory.path(), agreed.node());
            EpochConfig alone = new SurvivingNode(home).proceed(agreed.assessment());
            for (ClusterFile.Node node : cluster.nodes()) {
                if (node.id() != agreed.node()) {
                    setAside(node.id());
                    cluster = cluster.without(node.id());
                }
            }
            cluster.write(directory.path());
            return alone.epoch();
        });
    }

    @Override
    public String next() {
        return "Start it with metroon up --data " + directory.display() + ", then add others with metroon members add";
    }

    private void setAside(int number) throws IOException {
        Path home = NodeDirectory.of(directory.path(), number).root();
        Path lost = directory.path().resolve("node-" + number + ".lost");
        if (Files.exists(home) && !Files.exists(lost)) {
            Files.move(home, lost);
        }
    }
}
