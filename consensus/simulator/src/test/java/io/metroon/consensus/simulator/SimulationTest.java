package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.epoch.EpochConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every build runs new seeds. With the tag {@code full} a long batch continues
 * from there. {@code -Dsimulation.seeds=N} sets the number of seeds, {@code -Dsimulation.base=N} the first one, {@code
 * -Dsimulation.seconds=N} a minimum duration, and {@code -Dsimulation.long=N} the number of additional runs of about a
 * million steps.
 */
class SimulationTest {
    /** Number of new seeds after which every event must have occurred. */
    private static final int SEEDS = 2_000;

    /** First seed of the long batch: more than the short batch uses. */
    private static final int SEEDS_SHORT_MAX = 1_000;

    /** Rare events that a long batch must reach, to show that the simulator still goes where the bugs are. */
    private static final List<String> SOMETIMES = List.of(
            "core: RESENT",
            "core: COMMITS_BATCHED",
            "core: CAUGHT_UP_BY_LOG",
            "core: DISK_STALLED",
            "core: QUORUM_LOST",
            "core: RESTED",
            "core: WOKE",
            "core: REST_OVERDUE",
            "partition at rest",
            "crash at rest",
            "pause at rest",
            "core: OVERLOADED",
            "core: VOTE_REPAIRED",
            "core: SNAPSHOT_INSTALLED",
            "core: STEPPED_DOWN",
            "core: EPOCH_ENTERED",
            "core: EPOCH_JOINED",
            "core: LED_AT_ONCE",
            "core: NEWER_EPOCH_SEEN",
            "core: PROMOTED",
            "core: SEAL_RECOVERED",
            "core: SEAL_TOLD",
            "core: NON_MEMBER_IGNORED",
            "core: TRANSFER_ABANDONED",
            "core: TRANSFER_OBEYED",
            "core: RELEASED",
            "void votes after a seal",
            "leader changed with half the window open",
            "leader deposed with proposals open",
            "two nodes believe that they lead",
            "elected although others knew more slots to be chosen",
            "elected with unequal quorums",
            "elected by an even number of voters",
            "cluster of one",
            "cluster of two",
            "leadership transferred under load",
            "epoch changed under load",
            "seal chosen while the leader's state lags",
            "started in an epoch that had ended",
            "wiped store refused",
            "vote of a witness was decisive",
            "entries fetched from a node that doesn't lead",
            "repeated command had no second effect",
            "prepared command applied",
            "prepared command taken back",
            "snapshot installed below votes that remain",
            "snapshot source switched midway",
            "damaged snapshot set aside",
            "started without any snapshot and with a truncated log",
            "wrote again after the disk was full",
            "no room for a snapshot",
            "no room for the log",
            "sync failed of the log",
            "sync failed of the next segment",
            "sync failed of a snapshot",
            "power cut in the log",
            "power cut in the next segment",
            "power cut in a snapshot",
            "power cut in the meta file",
            "read failed of the log",
            "write was lost",
            "write was torn",
            "write went elsewhere",
            "all snapshots rot",
            "node stopped because of a fault",
            "node closed in order",
            "node suspended",
            "power lost everywhere",
            "successor cut off, and its predecessor back",
            "chained connectivity",
            "constrained connectivity",
            "quorum-loss connectivity",
            "frame arrived seconds late",
            "released member taken out of service",
            "disk lost",
            "proposal failed: OUTCOME_UNKNOWN",
            "admin: NOT_CAUGHT_UP",
            "admin: QUORUM_NOT_LIVE",
            "admin: OUTCOME_UNKNOWN",
            "admin: readmit DONE",
            "admin: switch engine to PAXOS DONE",
            "admin: switch engine to RAFT DONE",
            "read Linearizable",
            "read Quorum",
            "read Lease",
            "read Bounded",
            "read AtLeast",
            "read sent to a node that no longer leads",
            "core: LEASE_BEGUN",
            "core: LEASE_DROPPED",
            "core: CLOCKS_DISAGREED",
            "wall clock jumps",
            "process paused",
            "liveness with a node down");

    private static final Map<EpochConfig.Engine, List<String>> SOMETIMES_UNDER = Map.of(
            EpochConfig.Engine.PAXOS,
            List.of(
                    "core: REPROPOSED",
                    "damaged vote in a promise",
                    "elected with damaged votes",
                    "promise in several parts",
                    "two ballots in a duel"),
            EpochConfig.Engine.RAFT,
            List.of(
                    "core: TRUNCATED",
                    "core: MISMATCHED",
                    "core: VOTE_REFUSED",
                    "core: HELD_BACK_BY_DAMAGE",
                    "core: COMMITTED_INDIRECTLY"));

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void everyInvariantHolds_onNewSeeds(EpochConfig.Engine engine) {
        run(engine, new Batch(engine), FreshSeeds.base());
    }

    @Tag("full")
    @Tag("searches")
    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void everyInvariantHolds_onThousandsOfSeeds_whichReachEveryRareEvent(EpochConfig.Engine engine) {
        run(engine, new Batch(engine), FreshSeeds.base() + SEEDS_SHORT_MAX);
    }

    private static void run(EpochConfig.Engine engine, Batch batch, long base) {
        Batch.print("simulation: fresh seeds from " + base);
        long seconds = Long.getLong("simulation.seconds", 0);
        long begun = System.nanoTime();
        int least = Integer.getInteger("simulation.seeds", SEEDS);
        List<String> expected = new ArrayList<>(SOMETIMES);
        expected.addAll(SOMETIMES_UNDER.getOrDefault(engine, List.of()));
        // With less effort, a large batch ends early once it has reached every rare event.
        int effort =
                least >= SEEDS && Integer.getInteger("test.effort", 0) > 0 ? Integer.getInteger("test.effort") : 100;
        for (long i = 0;
                i * 100 < (long) least * effort
                        || (i < least
                                && expected.stream()
                                        .anyMatch(event -> batch.coverage().count(event) == 0))
                        || System.nanoTime() - begun < seconds * 1_000_000_000L;
                i++) {
            batch.run(base + i);
        }
        for (int i = 0; i * 100 < Integer.getInteger("simulation.long", 0) * effort; i++) {
            batch.runLong(base + i);
        }
        batch.publish();
        if (least >= SEEDS) {
            assertThat(expected)
                    .allSatisfy(situation -> assertThat(batch.coverage().count(situation))
                            .as("times that a batch of %d seeds reached: %s", batch.seeds(), situation)
                            .isPositive());
        }
    }
}
