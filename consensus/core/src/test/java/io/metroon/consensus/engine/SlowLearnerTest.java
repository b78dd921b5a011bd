package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No tick passes between a request and its answer here, so the voters can't have waited for the learner, not even until a timeout. */
class SlowLearnerTest {
    private static final int LEARNER = 4;

    enum Fault {
        SLOW_DISK,
        HUNG_DISK,
        SILENT
    }

    @ParameterizedTest
    @CsvSource({"PAXOS,SLOW_DISK", "PAXOS,HUNG_DISK", "PAXOS,SILENT", "RAFT,SLOW_DISK", "RAFT,HUNG_DISK", "RAFT,SILENT"
    })
    void aBareMajority_writesAndReadsAtOnce_forSeveralWindows(EpochConfig.Engine engine, Fault fault) {
        ScriptedCluster cluster = new ScriptedCluster(3, 1, engine);
        Member learner = new Member(LEARNER, ScriptedCluster.store(LEARNER), Member.Role.LEARNER, 0, "", "");
        cluster.awaitLeader(1, 2, 3)
                .step(new Input.AdminAsked(
                        1, new Admin.Reconfigure(new MembershipChange.Add(learner).applyTo(cluster.epoch))));
        cluster.ticks(30);
        Node leader = cluster.awaitLeader(1, 2, 3);
        leader.propose("first");
        cluster.ticks(30);
        assertThat(cluster.node(LEARNER).commands()).containsExactly("first");

        cluster.cut(leader.id % 3 + 1);
        cluster.node(LEARNER).autoSync = false;
        cluster.loses = wire -> fault == Fault.SILENT && wire.to() == LEARNER;
        for (int write = 1; write <= 200; write++) {
            int before = leader.committed.size();
            leader.seen.clear();
            leader.step(new Input.Read(write));
            leader.propose("x".repeat(16 << 10));
            cluster.settle();

            assertThat(leader.committed).hasSize(before + 1);
            assertThat(leader.seen).anyMatch(Effect.ReadReady.class::isInstance);
            cluster.ticks(1);
            if (fault == Fault.SLOW_DISK && write % 80 == 0) {
                cluster.node(LEARNER).sync();
            }
        }
    }
}
