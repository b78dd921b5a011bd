package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.Effect.Refused.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingProposalsTest {
    private static final long NONCE = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ReplicaSettings SETTINGS = ReplicaSettings.DEFAULT;

    private final List<Long> tickets = new ArrayList<>();
    private CompletableFuture<Committed<String>> added = new CompletableFuture<>();
    private @Nullable Reason refusal;
    private final ManualClock clock = new ManualClock();

    private final PendingProposals<String> proposals =
            new PendingProposals<>(clock, SETTINGS, () -> 0, NONCE, this::propose);

    private void propose(long ticket, byte[] payload) {
        tickets.add(ticket);
        if (refusal != null) {
            proposals().refused(ticket, refusal);
        }
    }

    private PendingProposals<String> proposals() {
        return proposals;
    }

    private void add(int bytes) {
        added = new CompletableFuture<>();
        proposals.add(new byte[bytes], TIMEOUT, added);
    }

    private void openSession() {
        add(1);
        proposals.sessionOpened(NONCE, 1);
        proposals.applied(1, 1, 2, "done");
        tickets.clear();
    }

    private void retry() {
        for (int tick = 0; tick < SETTINGS.retryTicks(); tick++) {
            proposals.tick(true, 1, 0);
        }
    }

    @Test
    @Timeout(value = 10, threadMode = ThreadMode.SEPARATE_THREAD)
    void aCommandOfUnknownOutcome_thatAnOverloadedLeaderRefuses_waitsForTheNextRetry() {
        openSession();
        add(1);
        refusal = Reason.OVERLOADED;
        proposals.leaderKnown();
        assertThat(tickets).hasSize(2);
        assertThat(added).isNotDone();

        retry();
        assertThat(tickets).hasSize(3);
    }

    @Test
    void aCommandThatTookEffect_isAnsweredBeforeTheLoopHearsOfIt_butOnlyInItsOwnSession() {
        openSession();
        add(1);

        proposals.answer(executed(5, 2, "of another node"));
        assertThat(added).isNotDone();

        proposals.answer(executed(1, 2, "own"));
        assertThat(added).isCompletedWithValue(new Committed<>(7, "own"));
        assertThat(proposals.size()).isEqualTo(1);
        proposals.applied(1, 2, 7, "own");
        assertThat(proposals.size()).isZero();
    }

    private static Applier.Result<String> executed(long session, long sequence, String reply) {
        SessionCall call = new SessionCall(session, sequence, sequence, new byte[0]);
        return new Applier.Result<>(7, call, SessionTable.Verdict.EXECUTE, reply);
    }

    @Test
    void commandsBeyondTheWindow_waitUntilEarlierOnesTakeEffect() {
        openSession();
        int half = SETTINGS.consensus().messageBytes() / 2;
        add(half);
        add(half);
        add(half);
        assertThat(tickets).hasSize(2);

        proposals.applied(1, 2, 3, "done");
        assertThat(tickets).hasSize(3);
    }

    @Test
    void aCommandThatALaterOneHasPassed_isProposedAgain() {
        openSession();
        add(10_000);
        add(10_000);

        proposals.applied(1, 3, 3, "done");

        assertThat(tickets).hasSize(3);
    }

    @Test
    void aCommandThatAnEarlierLeaderHad_showsNoLossOfOthers() {
        openSession();
        add(10_000);
        add(100);
        proposals.leaderKnown();

        proposals.applied(1, 2, 3, "done");

        assertThat(tickets).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"100, 2", "10000, 1"})
    void aCommandThatNeverReachesAnIdleLog_isProposedOnceMoreIfItIsSmall_andTimesOut(int bytes, int attempts) {
        openSession();
        clock.advance(Duration.ofMinutes(1));
        add(bytes);

        for (int tick = 0; tick < 20 * SETTINGS.consensus().electionTimeoutTicks(); tick++) {
            proposals.tick(true, 2, 2);
        }
        clock.advance(TIMEOUT.plusMillis(1));
        retry();

        assertThat(tickets).hasSize(attempts);
        assertThatThrownBy(() -> added.getNow(null)).hasMessageContaining("may have taken effect");
    }

    @Test
    void aSmallCommand_passesAFullQueueOfLargeOnes() {
        openSession();
        add(SETTINGS.consensus().queueBytes() / 2);
        add(SETTINGS.consensus().queueBytes() / 2);
        assertThat(tickets).hasSize(1);
        add(100);
        assertThat(tickets).hasSize(2);
    }

    @Test
    void aSlowLog_getsNoFurtherCommands_andFiveTimeoutsForThoseThatItHas() {
        openSession();

        add(SETTINGS.consensus().windowBytes());
        CompletableFuture<Committed<String>> proposed = added;
        add(10_000);
        for (int second = 0; second < 5 * TIMEOUT.toSeconds(); second++) {
            clock.advance(Duration.ofSeconds(1));
            retry();
        }
        assertThat(tickets).hasSize(1);
        assertThatThrownBy(() -> added.getNow(null)).hasMessageContaining("nothing happened");
        assertThat(proposed).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        retry();
        assertThatThrownBy(() -> proposed.getNow(null)).hasMessageContaining("may have taken effect");
    }

    @Test
    void underOverload_theNewestCommandGoesFirst() {
        openSession();
        add(SETTINGS.consensus().windowBytes());
        add(10_000);
        CompletableFuture<Committed<String>> old = added;
        clock.advance(TIMEOUT.minusSeconds(1));
        add(10_000);
        refusal = Reason.OVERLOADED;
        proposals.applied(1, 2, 3, "done");

        assertThat(added).isCompletedExceptionally();
        assertThat(old).isNotDone();
    }
}
