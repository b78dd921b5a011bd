package io.metroon.node.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    /** In the refusal of a departure that should be asked for again. */
    public static final String STILL_COUNTING = "the members are still looking for their chunks";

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
        long spareVoters = count(node -> node.ready() && node.writes()) - Math.max(quorums.phase1(), quorums.phase2());
        return Math.max(0, Math.min(spareVoters, least(epochStart) - 1));
    }

    public Optional<ClusterStatus.Node> member(int number) {
        return members.stream()
                .filter(node -> node.id().equals(Integer.toString(number)))
                .findFirst();
    }

    public Copies without(int number) {
        return new Copies(members.stream()
                .filter(node -> !node.id().equals(Integer.toString(number)))
                .toList());
    }

    /** The number of a member, other than the leaving one, with a failed disk that had not failed in an earlier status. */
    public Optional<Integer> lostDiskSince(Copies earlier, int leaving) {
        return members().stream()
                .filter(now -> now.number() != leaving)
                .filter(now -> earlier.member(now.number())
                        .filter(then -> then.answers() && !failedDisks(then).containsAll(failedDisks(now)))
                        .isPresent())
                .map(ClusterStatus.Node::number)
                .findFirst();
    }

    /** The number of a voter, other than the leaving one, that doesn't answer, and did in an earlier status. */
    public Optional<Integer> silentSince(Copies earlier, int leaving) {
        return voters().stream()
                .filter(now -> now.number() != leaving && !now.answers())
                .map(ClusterStatus.Node::number)
                .filter(number -> earlier.member(number)
                        .filter(ClusterStatus.Node::answers)
                        .isPresent())
                .findFirst();
    }

    private static List<String> failedDisks(ClusterStatus.Node node) {
        return node.disks().stream()
                .filter(disk -> disk.state() == DiskStatus.State.FAILED)
                .map(DiskStatus::path)
                .toList();
    }

    /** Whether consensus refuses the departure anyway: of a stranger, or of the last voter. */
    public boolean cannotLeave(int number) {
        return member(number).isEmpty() || without(number).voters().isEmpty();
    }

    /**
     * How many other voters must have a chunk before a member leaves. A voter that still answers waits until so many have it that the cluster
     * can lose as many disks as before. One that is lost must not: that would only delay its replacement.
     */
    public long neededWithout(int number) {
        long wanted = isRunningVoter(number) ? (voters().size() + 1) / 2 : 1;
        return Math.max(1, Math.min(wanted, without(number).count(ClusterStatus.Node::answers)));
    }

    public boolean isRunningVoter(int number) {
        return member(number).filter(node -> node.votes() && node.answers()).isPresent();
    }

    /** Whether others count only with a state that is trusted. A lost or quarantined member must be replaceable beside one without. */
    public boolean needsTrustWithout(int number) {
        return isRunningVoter(number) && !member(number).orElseThrow().isQuarantined();
    }

    /** Whether a running voter must stay because too few of the others have answered. */
    public boolean lacksAnswersWithout(int number) {
        Copies others = without(number);
        return isRunningVoter(number) && others.count(ClusterStatus.Node::answers) < others.majority();
    }

    /**
     * Why the other voters are no majority of their own; empty if they are. One that is silent keeps only a running voter from leaving.
     * If the member is lost, consensus looks after those that don't answer.
     *
     * @param failed what a probe has found wrong with a node, by its number
     */
    public Optional<String> againstQuorumWithout(int number, Map<Integer, String> failed) {
        Copies others = without(number);
        List<String> reasons = new ArrayList<>();
        long sound = 0;
        for (ClusterStatus.Node node : others.voters()) {
            if (failed.containsKey(node.number())) {
                reasons.add("node " + node.id() + ' ' + failed.get(node.number()));
            } else if (node.isQuarantined() && needsTrustWithout(number)) {
                reasons.add("node " + node.id() + " is quarantined");
            } else if (node.answers()) {
                sound++;
            } else if (isRunningVoter(number)) {
                reasons.add("node " + node.id() + " does not answer");
            }
        }
        return reasons.isEmpty()
                        || sound >= others.majority()
                        || member(number).filter(ClusterStatus.Node::votes).isEmpty()
                ? Optional.empty()
                : Optional.of("without node " + number + " too few voters can write: " + String.join("; ", reasons));
    }

    /** Why the reports don't let a member leave; empty if they do. Enough other voters must have everything up to the revision. */
    public Optional<String> againstLeaving(int number, long revision) {
        Copies others = without(number);
        long complete = others.count(node -> node.content().completeUpTo() >= revision);
        if (cannotLeave(number) || complete >= neededWithout(number)) {
            return Optional.empty();
        }
        return Optional.of("without node " + number + (complete == 0 ? " no voter is" : " too few voters are")
                + " known to have the content of every file up to revision " + revision + ": "
                + others.describe());
    }

    /** What each voter has. */
    public String describe() {
        return voters().stream()
                .map(node -> "node " + node.id() + ' '
                        + (node.answers() ? node.content().describe() : "does not answer"))
                .collect(Collectors.joining("; "));
    }

    /** Whether so many voters have no room on their disks for content that no large file can be written. */
    public boolean lacksRoomForContent() {
        return voters().size() - count(Copies::hasFullDisksForContent) < majority();
    }

    private static boolean hasFullDisksForContent(ClusterStatus.Node node) {
        List<DiskStatus.State> working = node.disks().stream()
                .filter(disk -> disk.content() && disk.state() != DiskStatus.State.FAILED)
                .map(DiskStatus::state)
                .distinct()
                .toList();
        return node.disks().size() > 1 && working.equals(List.of(DiskStatus.State.FULL));
    }

    /** Whether a voter is about to tell more than it can now. */
    public boolean isCounting() {
        return count(node -> node.ready() && node.content().chunksLacking() == null) > 0;
    }
}
