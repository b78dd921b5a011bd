package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusCore;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.simulator.disk.DiskFaults;
import io.metroon.consensus.simulator.disk.SimulatedDisk;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.ReadLevel;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What must outlast a process, and what must not. */
class RestartTest {
    private record Watched(ConsensusCore core, List<Long> tokens) implements ConsensusCore {
        @Override
        public void step(Input input, Consumer<Effect> out) {
            if (input instanceof Input.Read read) {
                tokens.add(read.token());
            }
            core.step(input, out);
        }

        @Override
        public CoreView view() {
            return core.view();
        }
    }

    /** Otherwise a late answer to the process before would serve a read that began after it was given. */
    @Test
    void aNewProcess_numbersItsReadsDifferently() {
        List<Long> tokens = new ArrayList<>();
        SimulationOptions watched = SimulationOptions.DEFAULT.withInjectedBug(new InjectedBug() {
            @Override
            public CoreFactory core(CoreFactory honest) {
                return (self, store, epoch, settings, random, recovered) ->
                        new Watched(honest.create(self, store, epoch, settings, random, recovered), tokens);
            }
        });
        SteadyCluster cluster = new SteadyCluster(
                1, watched, 1, Overload.SETTINGS, new SteadyCluster.Load(1, 1e8, 100), Capacity.ofLinks(0));
        cluster.start();
        for (int process = 0; process < 2; process++) {
            cluster.awaitLeader();
            assertThat(cluster.runUntil(cluster.read(1, new ReadLevel.Linearizable())::isDone, Overload.SECOND))
                    .isTrue();
            cluster.kill(1);
            cluster.startNode(1);
        }

        assertThat(tokens).hasSizeGreaterThan(1).doesNotHaveDuplicates();
    }

    /** The log is cut because of what lies in it. Each power cut keeps other unsynced names. */
    @Test
    void theDirectoryOfSnapshots_survivesAPowerCut() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int cut = 0; cut < 50; cut++) {
            SimulatedDisk disk = new SimulatedDisk(512, 1 << 20, random, new DiskFaults(random));
            SnapshotStore.open(disk, "snapshots", new ClusterId(1, 2));

            disk.crash(true);
            disk.powerOn();

            assertThat(disk.exists("snapshots")).isTrue();
        }
    }
}
