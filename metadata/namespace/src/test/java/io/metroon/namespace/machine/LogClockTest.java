package io.metroon.namespace.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogClockTest {
    private static final long NOW = Tester.STAMP;

    @Test
    void newClock_startsAtTheFirstStamp() {
        assertThat(LogClock.after(0, NOW, false)).isEqualTo(NOW);
    }

    @Test
    void atTheFirstLevel_anEntryMovesTheClockByAtMostTwoSeconds() {
        assertThat(LogClock.after(NOW, NOW + 2_000, false)).isEqualTo(NOW + 2_000);
        assertThat(LogClock.after(NOW, NOW + 2_001, false)).isEqualTo(NOW + 2_000);
    }

    @Test
    void atTheFirstLevel_reclaimMovesTheClockByAtMostAMinute() {
        assertThat(LogClock.after(NOW, NOW + 60_000, true)).isEqualTo(NOW + 60_000);
        assertThat(LogClock.after(NOW, NOW + 60_001, true)).isEqualTo(NOW + 60_000);
    }

    @Test
    void clock_neverGoesBack() {
        assertThat(LogClock.after(NOW, NOW - 1, false)).isEqualTo(NOW);
        assertThat(LogClock.after(NOW, -5, true)).isEqualTo(NOW);
    }

    @Test
    void timesOfFiles_areTheStampsOfTheirEntries() {
        Tester tester = new Tester();
        tester.must(Tester.file("/a"));
        tester.stampMillis -= 1_000_000;
        tester.must(Tester.file("/b"));

        assertThat(tester.stat("/b").ctimeNanos()).isEqualTo(tester.stampMillis * 1_000_000);
        assertThat(tester.namespace.logClockMillis()).isEqualTo(NOW);
    }

    // From the second feature level on.

    private static final long HOUR = 3_600_000;

    private final Tester node = new Tester();

    private void pass(long millis) {
        node.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Proposes a command on this node, under a leader with any wall clock. */
    private RevisionedReply propose(long wallClockMillis, Command command, @Nullable IdempotencyKey key) {
        byte[] bytes = CommandCodec.encode(command, key, node.namespace.nowMillis());
        return node.namespace.apply(node.namespace.revision() + 1, wallClockMillis, bytes);
    }

    private static Command.Lock lock(String token, long millis) {
        return new Command.Lock(Tester.path("/f"), token, true, false, new byte[0], millis);
    }

    @Test
    void aClockWithoutAReading_isZero() {
        AtomicLong nanos = new AtomicLong();
        LogClock clock = new LogClock(nanos::get);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        assertThat(clock.nowMillis()).isZero();
        clock.read(NOW);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        assertThat(clock.nowMillis()).isEqualTo(NOW + 5_000);
    }

    @Test
    void theClockOfANewCluster_startsWhenTheLevelIsRaised() {
        Namespace empty = new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT);
        empty.apply(1, NOW, CommandCodec.encode(new Command.RaiseLevel(FeatureLevel.NEWEST), null));
        assertThat(empty.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(empty.nowMillis()).isGreaterThanOrEqualTo(NOW);
    }

    @Test
    void aLock_lastsForItsTimeout_alsoAfterAQuietPeriod() {
        propose(NOW, Tester.file("/f"), null);
        pass(100 * HOUR);
        propose(NOW + 100 * HOUR, lock("mine", 60_000), null);

        pass(59_999);
        assertThat(propose(NOW + 100 * HOUR + 59_999, lock("yours", 1_000), null)
                        .reply())
                .isInstanceOf(Refusal.class);
        pass(1);
        assertThat(propose(NOW + 100 * HOUR + 60_000, lock("yours", 1_000), null)
                        .reply())
                .isInstanceOf(Reply.Locked.class);
    }

    @Test
    void leaderWithAFastWallClock_expiresNoLocksOrKeys() {
        long wrong = NOW + 25 * HOUR;
        propose(NOW, Tester.file("/f"), Tester.key("k"));
        propose(NOW, lock("mine", 12 * HOUR), null);
        for (int entry = 0; entry < 2_000; entry++) {
            pass(100);
            propose(wrong + entry * 100L, new Command.Reclaim(1_000), null);
        }

        assertThat(propose(wrong, lock("yours", HOUR), null).reply()).isInstanceOf(Refusal.class);
        assertThat(propose(wrong, Tester.file("/f"), Tester.key("k")).replayed())
                .isTrue();
        assertThat(node.namespace.logClockMillis()).isEqualTo(NOW + 200_000);
    }

    @Test
    void correctedWallClock_extendsNoLocks() {
        propose(NOW + 25 * HOUR, Tester.file("/f"), null);
        propose(NOW, lock("mine", 10_000), null);
        pass(10_000);

        assertThat(propose(NOW - HOUR, lock("yours", 10_000), null).reply()).isInstanceOf(Reply.Locked.class);
    }

    @Test
    void entriesWithoutTheTime_dontMoveTheClock() {
        propose(NOW, Tester.file("/f"), null);
        node.namespace.advance(100, NOW + HOUR);

        assertThat(node.namespace.logClockMillis()).isEqualTo(NOW);
    }

    /** After a quiet day all other nodes have restarted, and count from the last entry. */
    @Test
    void nodeFarAheadOfTheOthers_adoptsTheirTime_andExpiresNoLocks() {
        propose(NOW, Tester.file("/f"), null);
        pass(24 * HOUR);
        byte[] others = CommandCodec.encode(lock("mine", 60_000), null, NOW + 5_000);
        node.namespace.apply(node.namespace.revision() + 1, NOW, others);

        pass(59_999);
        assertThat(propose(NOW, lock("yours", 1_000), null).reply()).isInstanceOf(Refusal.class);
    }

    /** A node that has restarted after 45 quiet seconds, and has no report of the others yet, stamps a lock with its own time. */
    @Test
    void lockWithTheLaggingTimeOfARestartedNode_lastsForItsTimeout() {
        propose(NOW, Tester.file("/f"), null);
        pass(45_000);
        byte[] restarted = CommandCodec.encode(lock("mine", 60_000), null, NOW);
        node.namespace.apply(node.namespace.revision() + 1, NOW, restarted);

        pass(59_999);
        assertThat(propose(NOW, lock("yours", 1_000), null).reply()).isInstanceOf(Refusal.class);
        pass(1);
        assertThat(propose(NOW, lock("yours", 1_000), null).reply()).isInstanceOf(Reply.Locked.class);
    }

    @ParameterizedTest
    @CsvSource({"10, 1.0", "1000, 1.0", "1001, 0.9", "5000, 0.9", "60000, 0.9"})
    void entriesThatAreAppliedLate_slowTheClockByAtMostATenth(long latencyMillis, double rate) {
        AtomicLong nanos = new AtomicLong();
        LogClock clock = new LogClock(nanos::get);
        clock.read(NOW);
        int entries = 1_000;
        for (int entry = 0; entry < entries; entry++) {
            long proposed = clock.nowMillis();
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(latencyMillis));
            clock.read(proposed);
        }

        long elapsed = entries * latencyMillis;
        assertThat(clock.nowMillis() - NOW).isBetween(Math.round(rate * elapsed), elapsed);
    }
}
