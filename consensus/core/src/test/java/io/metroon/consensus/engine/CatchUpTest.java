package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import io.metroon.consensus.paxos.ScriptedCluster.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower returns and lacks many windows of entries. Its requests and their answers take one round trip for each tick. */
class CatchUpTest {
    private static final int MESSAGE_BYTES = 1 << 10;
    private static final int WINDOW_BYTES = 32 * MESSAGE_BYTES;
    private static final int WINDOWS = 16;
    private static final int SMALL = MESSAGE_BYTES / 2;
    /** For the first heartbeat, the wait for late entries, and the growth from one message to a window. */
    private static final int ROUND_TRIPS_TO_BEGIN = 16;

    private static final class Absence {
        private final List<Wire> underWay = new ArrayList<>();
        private final ScriptedCluster cluster;
        private final Node leader;
        private final Node away;
        private long sentBytes;
        private long burstBytes;
        private int answers;
        private int lostAnswer = -1;

        Absence(EpochConfig.Engine engine, int cacheBytes) {
            cluster = new ScriptedCluster(
                    3,
                    0,
                    engine,
                    new ConsensusSettings(
                            2, 10, 64, WINDOW_BYTES, 1 << 20, 2 * WINDOW_BYTES, MESSAGE_BYTES, cacheBytes));
            leader = cluster.awaitLeader(1, 2, 3);
            away = cluster.node(leader.id % 3 + 1);
            cluster.ticks(2);
            cluster.cut(away.id);
        }

        void write(int bytes, int entryBytes) {
            for (int i = 0; i < bytes / entryBytes; i++) {
                leader.propose("x".repeat(entryBytes - 64));
                cluster.settle();
            }
            assertThat(leader.view().chosenUpTo()).isEqualTo(leader.view().lastSlot());
        }

        void endEpoch() {
            EpochConfig next = new MembershipChange.SetPriority(leader.id, 1).applyTo(cluster.epoch);
            leader.step(new Input.AdminAsked(1, new Admin.Reconfigure(next)));
            cluster.ticks(2);
            assertThat(leader.view().epoch()).isEqualTo(2);
        }

        boolean hasEnded() {
            return away.view().chosenUpTo() == leader.view().chosenUpTo();
        }

        /** Returns the round trips until the follower has all entries. */
        int catchUp(IntConsumer eachRoundTrip) {
            cluster.join(away.id);
            cluster.loses = wire -> wire.message() instanceof EpochMessage.LearnResponse && underWay.add(wire);
            int roundTrips = 0;
            while (!hasEnded() && roundTrips < 1_000) {
                cluster.ticks(1);
                deliverAnswers();
                eachRoundTrip.accept(++roundTrips);
            }
            assertThat(away.commands()).isEqualTo(leader.commands());
            return roundTrips;
        }

        private void deliverAnswers() {
            long before = sentBytes;
            for (Wire wire : underWay) {
                EpochMessage.LearnResponse answer = (EpochMessage.LearnResponse) wire.message();
                sentBytes += answer.entries().stream().mapToInt(Entry::weight).sum();
                if (answers++ != lostAnswer) {
                    away.step(new Input.Received(wire.from(), wire.store(), wire.epoch(), answer));
                }
            }
            underWay.clear();
            burstBytes = Math.max(burstBytes, sentBytes - before);
        }
    }

    @ParameterizedTest
    @CsvSource({"PAXOS,512,1024", "RAFT,512,1024", "PAXOS,4096,8192", "RAFT,4096,8192"})
    void aWindowTravelsInEachRoundTrip_andNoMore(EpochConfig.Engine engine, int entryBytes, int cacheBytes) {
        Absence absence = new Absence(engine, cacheBytes);
        absence.write(WINDOWS * WINDOW_BYTES, entryBytes);

        assertThat(absence.catchUp(roundTrip -> {})).isLessThan(WINDOWS + ROUND_TRIPS_TO_BEGIN);
        assertThat(absence.burstBytes).isLessThanOrEqualTo(WINDOW_BYTES + entryBytes + MESSAGE_BYTES);
        assertThat(absence.sentBytes).isLessThanOrEqualTo(WINDOWS * WINDOW_BYTES);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void itOvertakesWriters_thatFillHalfAWindowInEachRoundTrip(EpochConfig.Engine engine) {
        Absence absence = new Absence(engine, 2 * WINDOW_BYTES);
        absence.write(WINDOWS / 2 * WINDOW_BYTES, SMALL);

        int roundTrips = absence.catchUp(roundTrip -> {
            if (roundTrip < 100 && !absence.hasEnded()) {
                absence.write(WINDOW_BYTES / 2, SMALL);
            }
        });

        assertThat(roundTrips).isLessThan(WINDOWS + ROUND_TRIPS_TO_BEGIN + 4);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aSlowDisk_isKeptBusy_andIsSentNothingTwice(EpochConfig.Engine engine) {
        Absence absence = new Absence(engine, MESSAGE_BYTES);
        absence.write(WINDOWS * WINDOW_BYTES, SMALL);
        absence.away.autoSync = false;

        int roundTrips = absence.catchUp(roundTrip -> {
            if (roundTrip % 10 == 0) {
                absence.away.sync();
            }
        });

        assertThat(roundTrips).isLessThanOrEqualTo(10 * WINDOWS + ROUND_TRIPS_TO_BEGIN);
        assertThat(absence.sentBytes).isLessThanOrEqualTo(WINDOWS * WINDOW_BYTES);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aNodeWithLessMemory_getsWhatItDropped_withoutATimeout(EpochConfig.Engine engine) {
        Absence absence = new Absence(engine, MESSAGE_BYTES);
        absence.write(2 * WINDOW_BYTES, SMALL);
        int backlogBytes = WINDOW_BYTES / 4;
        absence.away.settings =
                new ConsensusSettings(2, 10, 64, backlogBytes / 2, 1 << 20, backlogBytes, MESSAGE_BYTES, MESSAGE_BYTES);
        absence.away.restart();
        absence.away.autoSync = false;

        int roundTrips = absence.catchUp(roundTrip -> {
            if (roundTrip % 10 == 0) {
                absence.away.sync();
            }
        });

        assertThat(roundTrips).isLessThanOrEqualTo(10 * 2 * WINDOW_BYTES / backlogBytes + ROUND_TRIPS_TO_BEGIN);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aLostAnswer_costsOneTimeout_andOneWindow(EpochConfig.Engine engine) {
        Absence absence = new Absence(engine, MESSAGE_BYTES);
        absence.write(WINDOWS * WINDOW_BYTES, SMALL);
        absence.lostAnswer = 100;

        assertThat(absence.catchUp(roundTrip -> {}))
                .isLessThan(WINDOWS + 2 * ROUND_TRIPS_TO_BEGIN + Learner.LEARN_TIMEOUT_TICKS);
        assertThat(absence.sentBytes).isLessThanOrEqualTo((WINDOWS + 1) * WINDOW_BYTES + 2 * MESSAGE_BYTES);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void theEndOfAnEpoch_costsNoTimeout(EpochConfig.Engine engine) {
        Absence absence = new Absence(engine, MESSAGE_BYTES);
        absence.write(WINDOWS / 2 * WINDOW_BYTES, SMALL);
        absence.endEpoch();
        absence.write(WINDOWS / 2 * WINDOW_BYTES, SMALL);

        assertThat(absence.catchUp(roundTrip -> {})).isLessThan(WINDOWS + ROUND_TRIPS_TO_BEGIN);
    }
}
