package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProposalWindowTest {
    private static final ConsensusSettings SETTINGS = ConsensusSettings.DEFAULT;
    private static final int LARGEST = SETTINGS.windowBytes();
    private static final int SMALLEST = SETTINGS.messageBytes();
    private static final int COMMAND = 64 << 10;

    private final ManualClock clock = new ManualClock();
    private Duration sync = Duration.ZERO;
    private final ProposalWindow window = new ProposalWindow(SETTINGS, clock, () -> sync.toNanos());
    private long sequence;

    /** Fills the window and writes it in one sync, so many times. Returns the bytes of the last round. */
    private long rounds(int count, long bytesPerSecond) {
        long bytes = 0;
        for (int round = 0; round < count; round++) {
            long first = sequence + 1;
            while (window.hasRoomFor(COMMAND)) {
                window.proposed(++sequence, COMMAND);
            }
            bytes = (sequence + 1 - first) * COMMAND;
            clock.advance(sync.plusMillis(bytes * 1_000 / bytesPerSecond));
            LongStream.rangeClosed(first, sequence).forEach(window::applied);
        }
        return bytes;
    }

    private void tick(int electionTimeouts) {
        for (int tick = 0; tick <= electionTimeouts * SETTINGS.electionTimeoutTicks(); tick++) {
            window.tick();
        }
    }

    @Test
    void theWindow_growsOnAFastDisk_andShrinksWhenThatIsThrottled() {
        assertThat(rounds(1, 500_000_000)).isEqualTo(SMALLEST);
        assertThat(rounds(5, 500_000_000)).isEqualTo(LARGEST);
        assertThat(rounds(2, 2_000_000)).isLessThan(1_100_000);
        assertThat(rounds(20, 2_000_000)).isLessThan(1_100_000);
    }

    @Test
    void slowSyncs_leaveTheWindowLarge_sinceFewerBytesWouldTakeAsLong() {
        sync = Duration.ofSeconds(2);
        assertThat(rounds(6, 500_000_000)).isEqualTo(LARGEST);
    }

    @Test
    void afterAnIdleTime_theWindowBeginsAgain() {
        rounds(6, 500_000_000);
        clock.advance(Duration.ofSeconds(1));
        assertThat(rounds(1, 500_000_000)).isEqualTo(SMALLEST);
    }

    @Test
    void anEmptyWindow_hasRoomForACommandOfAnySize() {
        assertThat(window.hasRoomFor(Integer.MAX_VALUE)).isTrue();
    }

    @Test
    void aCommandThatIsProposedAgain_countsOnce() {
        window.proposed(1, SMALLEST / 2);
        window.proposed(1, SMALLEST / 2);
        assertThat(window.hasRoomFor(COMMAND)).isTrue();
    }

    @Test
    void aCommandThatALaterOneHasPassed_wasLost() {
        window.proposed(1, LARGEST);
        window.proposed(2, 1);
        window.applied(2);
        assertThat(window.hasRoomFor(COMMAND)).isTrue();
    }

    @Test
    void commandsLostOnTheirWay_giveTheirRoomBack_laterEachTime() {
        window.proposed(1, SMALLEST);
        tick(3);
        assertThat(window.hasRoomFor(COMMAND)).isTrue();
        window.proposed(2, SMALLEST);
        tick(3);
        assertThat(window.hasRoomFor(COMMAND)).isFalse();
        tick(3);
        assertThat(window.hasRoomFor(COMMAND)).isTrue();
    }
}
