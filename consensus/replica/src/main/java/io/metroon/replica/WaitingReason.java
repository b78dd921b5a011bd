package io.metroon.replica;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Explains to the operator, in one sentence, why this node has had no leader for some time. On the loop. */
final class WaitingReason {
    /** Ticks without a leader that need no explanation; an election takes less. */
    private static final int USUAL_TICKS = 200;

    private final int self;
    private final long lostUpTo;
    private final IntPredicate answers;
    private final IntFunction<String> trouble;
    private int ticks;

    /**
     * Creates it for the node {@code self}.
     *
     * @param lostUpTo the last slot that is lost or damaged here and must be supplied by another member; 0 for none
     * @param answers whether a member sent a report recently
     * @param trouble why a member can't be reached; empty if unknown
     */
    WaitingReason(int self, long lostUpTo, IntPredicate answers, IntFunction<String> trouble) {
        this.self = self;
        this.lostUpTo = lostUpTo;
        this.answers = answers;
        this.trouble = trouble;
    }

    void tick(CoreView view) {
        ticks = view.leader() == 0 && view.membership() == CoreView.Membership.MEMBER ? ticks + 1 : 0;
    }

    void leaderKnown() {
        ticks = 0;
    }

    /** The sentence; empty if there is a leader, or was one a moment ago. */
    String sentence(EpochConfig epoch, long applied) {
        if (ticks < USUAL_TICKS) {
            return "";
        }
        List<Integer> voters = epoch.members().stream()
                .map(Member::node)
                .filter(epoch::isVoter)
                .toList();
        List<Integer> silent = voters.stream()
                .filter(node -> node != self && !answers.test(node))
                .toList();
        int present = voters.size() - silent.size();
        if (present < epoch.phase1Quorum()) {
            return "waits for a majority: " + present + " of " + voters.size() + " voters answer, and "
                    + epoch.phase1Quorum() + " are needed; start " + named(silent);
        }
        if (applied < lostUpTo) {
            return "waits for a member that still has the changes up to revision " + lostUpTo
                    + ", which are lost or damaged here; "
                    + (silent.isEmpty()
                            ? "no voter that answers has them: restore a backup"
                            : "start " + named(silent));
        }
        return "waits for an election: " + present + " of " + voters.size() + " voters answer, and none leads yet";
    }

    private String named(List<Integer> nodes) {
        return nodes.stream().map(this::named).collect(Collectors.joining(", "));
    }

    private String named(int node) {
        String why = trouble.apply(node);
        return "node " + node + (why.isEmpty() ? "" : " (" + why + ")");
    }
}
