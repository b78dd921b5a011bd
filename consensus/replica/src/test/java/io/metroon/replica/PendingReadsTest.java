package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Input;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PendingReadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final List<Input> asked = new ArrayList<>();
    private final CompletableFuture<Long> read = new CompletableFuture<>();
    private long epoch = 6;
    private final PendingReads positions =
            new PendingReads(new ManualClock(), ReplicaSettings.DEFAULT, 152, 1, () -> epoch, asked::add);

    private long begin(PendingReads.Ask whom) {
        positions.add(whom, TIMEOUT, read);
        return lastAsked();
    }

    private long lastAsked() {
        positions.flush();
        Input last = asked.get(asked.size() - 1);
        return last instanceof Input.Read one ? one.token() : ((Input.QuorumRead) last).token();
    }

    @Test
    void aReadThatWaitsForARevision_makesItselfKnownToTheLeader_twiceAnElectionTimeout() {
        positions.awaitApplied(152, TIMEOUT, new CompletableFuture<>());
        positions.flush();
        assertThat(asked).isEmpty();

        positions.awaitApplied(153, TIMEOUT, read);
        for (int tick = 0; tick < ReplicaSettings.DEFAULT.consensus().electionTimeoutTicks(); tick++) {
            positions.flush();
            positions.tick();
        }

        assertThat(asked).hasSize(2).allMatch(Input.Read.class::isInstance);
        positions.ready(lastAsked(), 152);
        assertThat(read).isNotDone();
    }

    @ParameterizedTest
    @EnumSource
    void aRead_isCompleteOnceItsPositionIsApplied(PendingReads.Ask whom) {
        positions.ready(begin(whom), 154);
        positions.applied(153);
        assertThat(read).isNotDone();
        positions.applied(154);
        assertThat(read).isCompletedWithValue(154L);
    }

    /** Slot 154 has another entry now: the one of the leader that gave the position was never chosen. */
    @ParameterizedTest
    @EnumSource
    void aReadWhoseEpochEnds_asksForAPositionOfTheNextEpoch(PendingReads.Ask whom) {
        positions.ready(begin(whom), 154);
        epoch = 7;
        positions.applied(154);
        assertThat(read).isNotDone();

        long again = lastAsked();
        assertThat(asked).hasSize(2).hasOnlyElementsOfType(asked.get(0).getClass());
        positions.ready(again, 155);
        assertThat(read).isNotDone();
        positions.applied(155);
        assertThat(read).isCompletedWithValue(155L);
    }

    @Test
    void anAnswerThatComesAfterTheRequestWasRepeated_counts() {
        long first = begin(PendingReads.Ask.LEADER);
        for (int tick = 0; tick < 2 * ReplicaSettings.DEFAULT.retryTicks(); tick++) {
            positions.tick();
            positions.flush();
        }
        assertThat(asked).hasSize(2);
        positions.ready(first, 152);
        assertThat(read).isCompletedWithValue(152L);
    }

    @Test
    void anAnswer_servesEarlierReads_butNoLaterOnes() {
        begin(PendingReads.Ask.LEADER);
        positions.add(PendingReads.Ask.LEADER, TIMEOUT, new CompletableFuture<>());
        long second = lastAsked();
        CompletableFuture<Long> later = new CompletableFuture<>();
        positions.add(PendingReads.Ask.LEADER, TIMEOUT, later);
        positions.flush();
        positions.ready(second, 152);
        assertThat(read).isCompletedWithValue(152L);
        assertThat(later).isNotDone();
    }

    @Test
    void aReadThatNamesASlot_doesNotDependOnEpochs() {
        positions.awaitApplied(154, TIMEOUT, read);
        epoch = 7;
        positions.applied(154);
        assertThat(read).isCompletedWithValue(154L);
    }
}
