package io.metroon.fuse.delegation;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.fuse.host.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalTest {

    private final List<List<String>> sent = new CopyOnWriteArrayList<>();
    private final List<Loss> losses = new CopyOnWriteArrayList<>();
    private final Journal journal = new Journal(Clock.SYSTEM, this::commit, 8 << 20, Duration.ofMinutes(1), this::drop);
    private final Thread sender = new Thread(() -> journal.run(() -> {}));
    private volatile @Nullable RuntimeException failureOfSecond;

    @BeforeEach
    void start() {
        sender.start();
    }

    @AfterEach
    void stop() {
        sender.interrupt();
    }

    private void drop(Journal.Failure failure) {
        synchronized (journal) {
            losses.add(journal.drop(failure));
        }
    }

    private long commit(List<Operation> operations) {
        sent.add(operations.stream()
                .filter(Operation.Delete.class::isInstance)
                .map(one -> one.path().toString())
                .toList());
        RuntimeException failure = failureOfSecond;
        if (failure != null && sent.size() == 2) {
            throw failure;
        }
        return 10L * sent.size();
    }

    /** Two of them fill a transaction. */
    private void add(String... paths) {
        synchronized (journal) {
            for (String path : paths) {
                journal.add(
                        new Journal.Step(
                                new LeaseOperation.Stamp(1, 0, Instant.EPOCH),
                                MetroonPath.of(path),
                                600_000,
                                () -> List.of(new Operation.Delete(path))),
                        List.of());
            }
        }
    }

    @Test
    void changes_goInOrder_inBoundedTransactions() throws InterruptedException {
        add("/a", "/b", "/c");

        assertThat(journal.sync()).isEmpty();
        assertThat(sent).containsExactly(List.of("/a", "/b"), List.of("/c"));
        assertThat(List.of(journal.isOwn(10), journal.isOwn(15), journal.isOwn(20)))
                .containsExactly(true, false, true);
    }

    @Test
    void behindATransactionThatCountedAsForeign_allDo_untilTheFeedHasCaughtUp() throws InterruptedException {
        journal.applied(10, true);
        add("/a", "/b", "/c");
        journal.drain();
        add("/d");
        journal.drain();

        assertThat(journal.isOwn(20)).isFalse();
        journal.applied(20, true);
        assertThat(journal.isOwn(30)).isFalse();
        journal.applied(30, true);

        add("/e");
        journal.drain();
        assertThat(journal.isOwn(40)).isTrue();
    }

    @Test
    void aReplayThatMovesNothing_leavesLaterTransactionsOwn() throws InterruptedException {
        add("/a");
        journal.drain();
        add("/b");
        journal.drain();
        journal.applied(10, false);

        assertThat(journal.isOwn(20)).isTrue();
    }

    @Test
    void aChangeOfAnotherClient_leavesLaterTransactionsOwn() throws InterruptedException {
        synchronized (journal) {
            add("/a", "/b", "/c");
            journal.applied(5, true);
        }
        journal.drain();

        assertThat(List.of(journal.isOwn(10), journal.isOwn(20))).containsOnly(true);
    }

    @Test
    void aRefusal_takesAllLaterChangesAlong_andFailsOneSync() {
        failureOfSecond = new RefusedException("EDQUOT", 507, null, "full");
        add("/a", "/b", "/c", "/d", "/e");

        assertThat(journal.sync().orElseThrow().message()).isEqualTo("from /c on, 3 changes are lost: full");
        assertThat(journal.sync()).isEmpty();
        assertThat(sent).hasSize(2);
        assertThat(losses).hasSize(1);
    }

    @Test
    void anUnknownOutcome_isCalledSo() {
        failureOfSecond = new OutcomeUnknownException("key", "no answer");
        add("/a", "/b", "/c", "/d", "/e");

        assertThat(journal.sync().orElseThrow().message()).contains("the outcome of 2 changes is unknown, and 1 later");
    }
}
