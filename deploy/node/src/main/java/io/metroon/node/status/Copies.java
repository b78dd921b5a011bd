package io.metroon.node.status;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the members' reports prove about the copies of the content. Only voters count, and only those that answer.
 *
 * <p>Two facts give the proof. A node has everything up to its {@link ContentProgress#completeUpTo}. And a chunk that was named in the current
 * epoch was stored on a majority of its voters.
 */
public record Copies(List<ClusterStatus.Node> members) {
    public List<ClusterStatus.Node> voters() {
        return members.stream().filter(ClusterStatus.Node::votes).toList();
    }

    private long count(Predicate<ClusterStatus.Node> which) {
        return voters().stream().filter(which).count();
    }

    /** The voters that have all content. */
    public long holders() {
        return count(Copies::holdsAll);
    }

    /** A release that tells no bytes reports its last sweep, which may be old. */
    private static boolean holdsAll(ClusterStatus.Node node) {
        ContentProgress content = node.content();
        return content.lacksNothing()
                && (content.bytesLacking() != null
                        || (node.ready() && node.applied() != null && content.completeUpTo() >= node.applied()));
    }

    /**
     * On how many voters each chunk is at least.
     *
     * @param epochStart the revision of the last change of members
     */
    public long least(long epochStart) {
        long intact = count(node -> node.content().completeUpTo() >= Math.max(1, epochStart));
        return Math.max(holders(), majority() - (voters().size() - intact));
    }

    public int majority() {
        return voters().size() / 2 + 1;
    }

    /** How many more disks can be lost now, whichever they are, without the loss of a byte or of the quorum. */
    public long disksMayBeLost(ClusterStatus.Quorums quorums, long epochStart) {
        long spareVoters = count(ClusterStatus.Node::ready) - Math.max(quorums.phase1(), quorums.phase2());
        return Math.max(0, Math.min(spareVoters, least(epochStart) - 1));
    }

    /**
     * Why a member may not leave; empty if it may. Another voter must have everything up to the revision. A voter that still answers also
     * waits until so many have it that the cluster can lose as many disks as before. One that is lost must not: that would only delay its
     * replacement.
     */
    public Optional<String> againstLeaving(int number, long revision) {
        Optional<ClusterStatus.Node> leaving = members.stream()
                .filter(node -> node.id().equals(Integer.toString(number)))
                .findFirst();
        List<ClusterStatus.Node> others = voters().stream()
                .filter(node -> !leaving.equals(Optional.of(node)))
                .toList();
        long complete = others.stream()
                .filter(node -> node.content().completeUpTo() >= revision)
                .count();
        long wanted =
                leaving.filter(node -> node.votes() && node.answers()).isPresent() ? (voters().size() + 1) / 2 : 1;
        long needed = Math.max(
                1,
                Math.min(
                        wanted,
                        others.stream().filter(ClusterStatus.Node::answers).count()));
        // Consensus refuses the first two.
        if (leaving.isEmpty() || others.isEmpty() || complete >= needed) {
            return Optional.empty();
        }
        return Optional.of("without node " + number + (complete == 0 ? " no voter is" : " too few voters are")
                + " known to have the content of every file up to revision " + revision + ": "
                + new Copies(others).describe());
    }

    /** What each voter has. */
    public String describe() {
        return voters().stream()
                .map(node -> "node " + node.id() + ' '
                        + (node.answers() ? node.content().describe() : "does not answer"))
                .collect(Collectors.joining("; "));
    }

    /** Whether a voter is about to tell more than it can now. */
    public boolean isCounting() {
        return count(node -> node.ready() && node.content().chunksLacking() == null) > 0;
    }
}
