package io.metroon.localcluster;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nodes of a local cluster, compared with the newest epoch in any of their directories. The log defines the
 * members, not {@code cluster.json}.
 *
 * @param epoch the newest one known; empty when no directory can be read
 * @param members nodes whose directory belongs to a member, or can't be read
 * @param wiped members whose directory is empty or gone
 * @param copied members whose directory is a copy of the one that they ran with, perhaps an old one
 * @param nonMembers nodes that are not members, not yet or no longer
 * @param misplaced directories that belong to another node or cluster: a sentence each, by the number of the node in
 *     whose place they are
 */
record LocalMembership(
        Optional<EpochConfig> epoch,
        List<ClusterFile.Node> members,
        List<ClusterFile.Node> wiped,
        List<ClusterFile.Node> copied,
        List<ClusterFile.Node> nonMembers,
        Map<Integer, String> misplaced) {

    static LocalMembership of(ClusterDirectory directory, ClusterFile cluster) throws IOException {
        List<Meta> metas = new ArrayList<>();
        Map<Integer, String> misplaced = new TreeMap<>();
        for (ClusterFile.Node node : cluster.nodes()) {
            Optional<Meta> meta = store(directory, node).meta();
            meta.ifPresent(metas::add);
            meta.flatMap(found -> misplaced(cluster, node, found.identity()))
                    .ifPresent(sentence -> misplaced.put(node.id(), sentence));
        }
        Optional<EpochConfig> epoch =
                metas.stream().map(Meta::current).max(Comparator.comparingLong(EpochConfig::epoch));
        LocalMembership membership = new LocalMembership(
                epoch, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), misplaced);
        for (ClusterFile.Node node : cluster.nodes()) {
            membership.list(node, store(directory, node)).add(node);
        }
        return membership;
    }

    private static Optional<String> misplaced(ClusterFile cluster, ClusterFile.Node node, NodeIdentity owner) {
        String place = "the directory node-" + node.id() + " holds the data of node " + owner.node();
        if (!cluster.id().isEmpty() && !cluster.id().equals(owner.cluster().toString())) {
            return Optional.of(place + " of another cluster, " + owner.cluster());
        }
        return owner.node() == node.id() ? Optional.empty() : Optional.of(place);
    }

    /**
     * Requires that every directory is in its own place.
     *
     * @throws LocalClusterException naming those that are not
     */
    void requireInPlace() throws LocalClusterException {
        if (!misplaced.isEmpty()) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    String.join(", and ", misplaced.values())
                            + ". Nothing was changed. Stop the cluster, rename each directory back to its own node,"
                            + " and delete none: it may be the last copy");
        }
    }

    private static NodeStore store(ClusterDirectory directory, ClusterFile.Node node) {
        return new NodeStore(NodeDirectory.of(directory.path(), node.id()));
    }

    private List<ClusterFile.Node> list(ClusterFile.Node node, NodeStore store) throws IOException {
        if (epoch.isEmpty()) {
            return members;
        }
        EpochConfig known = epoch.get();
        Optional<Meta> meta = store.meta();
        boolean isListed = meta.isPresent()
                ? known.lists(node.id(), meta.get().identity().store())
                : known.member(node.id()).isPresent();
        if (!isListed) {
            return nonMembers;
        }
        if (node.running().isPresent()) {
            return members;
        }
        return store.isWiped() ? wiped : new DirectoryMark(store.directory()).isCopy() ? copied : members;
    }

    /**
     * Requires a quorum of voters that have their data.
     *
     * @throws LocalClusterException when too few do
     */
    void requireQuorum() throws LocalClusterException {
        if (epoch.isEmpty() || (wiped.isEmpty() && copied.isEmpty())) {
            return;
        }
        EpochConfig known = epoch.get();
        long lost = Stream.concat(wiped.stream(), copied.stream())
                .filter(node -> known.isVoter(node.id()))
                .count();
        int needed = Math.max(known.phase1Quorum(), known.phase2Quorum());
        if (known.voterCount() - lost < needed) {
            throw LocalClusterException.refused(
                    "ENODATA",
                    leftOut() + ", and so the quorum is lost: " + needed + " of " + known.voterCount()
                            + " voters are needed. "
                            + (copied.isEmpty() ? "" : "If the directories were only moved: metroon up --moved. ")
                            + "Put the directories back. As a last resort, metroon members recover-quorum shows what"
                            + " it would lose");
        }
    }

    private String leftOut() {
        List<String> why = new ArrayList<>();
        if (!wiped.isEmpty()) {
            why.add(numbers(wiped) + " lost all data");
        }
        if (!copied.isEmpty()) {
            why.add(numbers(copied)
                    + (copied.size() == 1 ? " has a copy of its directory" : " have copies of their directories")
                    + ", made by cp, rsync, tar or a restore of files");
        }
        return String.join(", and ", why);
    }

    /** Why some members are not started, and how to readmit them; empty when there are none. */
    Optional<String> loss(ClusterDirectory directory) {
        if (wiped.isEmpty() && copied.isEmpty()) {
            return Optional.empty();
        }
        int first = (wiped.isEmpty() ? copied : wiped).get(0).id();
        String data = " --data " + directory.display();
        return Optional.of(
                leftOut() + ", and is not started: a node that forgot its votes could contradict them. Readmit it"
                        + " under a new identity: metroon members replace " + first + data
                        + (copied.isEmpty()
                                ? ""
                                : ". If the directory was only moved, and the node has not run elsewhere since:"
                                        + " metroon up --moved"
                                        + data));
    }

    static String numbers(List<ClusterFile.Node> nodes) {
        List<Integer> numbers = nodes.stream().map(ClusterFile.Node::id).toList();
        return (numbers.size() == 1 ? "node " : "nodes ") + numbers.toString().replaceAll("[\\[\\]]", "");
    }
}
