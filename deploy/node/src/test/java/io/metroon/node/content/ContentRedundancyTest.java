package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.machine.Retained;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ContentProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ContentRedundancyTest {
    private static final long ALL = 0;
    private static final long SOME_LACKING = 7;

    private final List<ClusterStatus.Node> nodes = new ArrayList<>();
    private boolean answers = true;
    private long seconds;
    private final ContentRedundancy holders = new ContentRedundancy(this::status, () -> seconds * 1_000_000_000);

    private CompletionStage<ClusterStatus> status() {
        return answers
                ? CompletableFuture.completedFuture(new ClusterStatus(
                        "c",
                        1,
                        "paxos",
                        1,
                        "1",
                        new ClusterStatus.Quorums(2, 2),
                        List.copyOf(nodes),
                        Retained.NONE,
                        12,
                        false,
                        null))
                : CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }

    private void nodes(String role, @Nullable Long... lacking) {
        for (Long chunks : lacking) {
            String id = Integer.toString(nodes.size() + 1);
            nodes.add(new ClusterStatus.Node(
                    id,
                    "http://127.0.0.1:1",
                    "127.0.0.1:2",
                    "follower",
                    new ClusterStatus.Membership(role, 0, ""),
                    chunks != null,
                    1L,
                    0L,
                    0L,
                    "",
                    List.of(),
                    chunks == null
                            ? ContentProgress.UNKNOWN
                            : new ContentProgress(chunks == ALL ? 1 : 0, chunks, chunks, 0),
                    null,
                    null,
                    List.of(),
                    role.equals("learner") ? new ClusterStatus.Behind(chunks, chunks) : null));
        }
    }

    private void lookTwice() throws InterruptedException {
        holders.poll(0, 0);
        holders.poll(0, 0);
    }

    @Test
    void aMajorityWithAllContent_isEnough() throws Exception {
        nodes("voter", ALL, ALL, SOME_LACKING);
        lookTwice();
        assertThat(holders.alarms()).isEmpty();
        assertThat(holders.holders()).isEqualTo(2);
        assertThat(holders.atRisk()).isZero();
    }

    @Test
    void tooFewCopies_raiseAnAlarm_fromTheSecondCheckOn_untilThereAreEnough() throws Exception {
        nodes("voter", ALL, SOME_LACKING, null);
        holders.poll(0, 0);
        assertThat(holders.alarms())
                .as("a node that has just started has not swept yet")
                .isEmpty();
        holders.poll(0, 0);
        assertThat(holders.alarms())
                .containsExactly("only 1 voters have the content of every file, which is not a majority");
        assertThat(holders.atRisk()).isEqualTo(1);

        nodes.clear();
        nodes("voter", ALL, ALL, null);
        holders.poll(0, 0);
        assertThat(holders.alarms()).isEmpty();
    }

    @Test
    void learners_areNotCounted() throws Exception {
        nodes("voter", ALL);
        nodes("learner", SOME_LACKING, SOME_LACKING);
        lookTwice();
        assertThat(holders.alarms()).isEmpty();
        assertThat(holders.holders()).isEqualTo(1);
    }

    @Test
    void aLearnerWhoseLagIsUnknown_isAnAlarmAfterAMinute() throws Exception {
        nodes("voter", ALL);
        nodes("learner", SOME_LACKING, null);
        lookTwice();
        assertThat(holders.alarms()).isEmpty();
        seconds = 61;
        lookTwice();
        assertThat(holders.alarms()).singleElement().asString().startsWith("learner 3 ");
    }

    @Test
    void withoutAnswers_aRiskStays() throws Exception {
        nodes("voter", ALL, SOME_LACKING, SOME_LACKING);
        lookTwice();
        answers = false;
        holders.poll(0, 0);
        assertThat(holders.alarms()).hasSize(1);
        assertThat(holders.atRisk()).isEqualTo(1);
        assertThat(holders.holders()).isNaN();
    }
}
