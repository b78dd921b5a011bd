package io.metroon.node.admin;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.machine.Retained;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ClusterStatus.Membership;
import io.metroon.node.status.ClusterStatus.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whether node 3 may leave, by what the others have. */
class ContentElsewhereTest {
    private static final Node LEAVING = node(3, "voter", "leader", 0L);

    private static Node node(int number, String member, String role, @Nullable Long lacking) {
        return new Node(
                "" + number,
                "http://127.0.0.1:1",
                "127.0.0.1:2",
                role,
                new Membership(member, 0, "00"),
                true,
                1L,
                0L,
                1L,
                "00",
                List.of(),
                lacking == null ? null : 1L,
                lacking,
                null,
                null);
    }

    private static ClusterStatus cluster(Node... nodes) {
        return new ClusterStatus(
                "c", 1, "paxos", 1, "3", new ClusterStatus.Quorums(2, 2), List.of(nodes), Retained.NONE, 12, false);
    }

    private static void refuses(String reason, Node... nodes) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> ContentElsewhere.require(cluster(nodes), 3))
                .withMessageContaining(reason);
    }

    private static void allows(Node... nodes) {
        assertThatCode(() -> ContentElsewhere.require(cluster(nodes), 3)).doesNotThrowAnyException();
    }

    @Test
    void aVoter_leaves_ifAnotherOneHasAllContent() {
        allows(node(1, "voter", "unreachable", null), node(2, "voter", "follower", 0L), LEAVING);
        allows(node(1, "voter", "follower", 5L), node(2, "witness", "follower", 0L), LEAVING);
    }

    @Test
    void aVoter_stays_whileTheOthersLackContent_evenIfALearnerHasIt() {
        refuses(
                "node 1 lacks 5 chunks, node 2 does not answer",
                node(1, "voter", "follower", 5L),
                node(2, "voter", "unreachable", null),
                LEAVING,
                node(4, "learner", "follower", 0L));
    }

    @Test
    void aVoter_stays_whileAnotherOneCompares() {
        refuses(
                "node 2 has not compared yet",
                node(1, "voter", "follower", 5L),
                node(2, "voter", "follower", null),
                LEAVING);
    }

    @Test
    void aLearner_andTheOnlyVoter_areLeftToOtherChecks() {
        allows(node(1, "voter", "leader", 5L), node(3, "learner", "follower", 0L));
        allows(LEAVING);
    }
}
