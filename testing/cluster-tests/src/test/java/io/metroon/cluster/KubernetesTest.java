package io.metroon.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the commands of {@code docs/operations/kubernetes.md} and {@code volumes.md}. */
@Tag("full")
@Isolated
@Timeout(value = Engine.MINUTES_MAX, unit = TimeUnit.MINUTES)
class KubernetesTest {
    @BeforeEach
    void requireEngine() {
        Engine.require();
    }

    @Test
    @Tag("one-worker")
    void oneHelmInstall_onOneWorker_givesACluster_thatRepairsALostVolume_andServesVolumes() throws Exception {
        Engine.play(
                "kubernetes",
                Map.of("WORKERS", "1"),
                "installation first_volume_lost"
                        + (Program.mountsOutliveCrashes()
                                ? " volumes volumes_restarts volumes_database volumes_crash"
                                : ""));
        assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9 for the volumes");
    }

    @Test
    @Tag("helm-disks")
    void disksAreAddedReplacedAndDrained_andALearnerJoins() throws Exception {
        Engine.play("kubernetes", Map.of("WORKERS", "1"), "installation disks drain_and_learner");
    }

    @Test
    @Tag("volumes")
    void volumesOfTheLastRelease_outliveTheUpgradeRestartsAndCrashes() throws Exception {
        assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        Engine.play(
                "kubernetes",
                Map.of("WORKERS", "3", "OLD", EarlierRelease.LEVEL_13.checkout().toString()),
                "with_the_old_chart installation volumes volumes_upgrade volumes_restarts volumes_database volumes_crash");
    }

    /** Reports how long the next writer has to wait. */
    @Test
    @Tag("one-writer")
    void aDatabase_neverHasTwoWriters_andTheChartKeepsItsDriver() throws Exception {
        Engine.play(
                "kubernetes", Map.of("WORKERS", "3"), "installation driver one_writer driver_mistakes copied_volumes");
    }

    /** Also the benchmark: it reports a writer's longest pauses, and a worker's memory. */
    @Test
    @Tag("many-volumes")
    void twentyVolumes_shareAWorker() throws Exception {
        assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        Engine.play("kubernetes", Map.of("WORKERS", "3"), "installation volumes volumes_database volumes_benchmark");
    }

    @Test
    @Tag("volume-features")
    void volumes_haveTheirFeatures() throws Exception {
        assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        Engine.play(
                "kubernetes",
                Map.of("WORKERS", "3"),
                "installation volumes volumes_database volumes_features volumes_registration volumes_lost volumes_outside");
    }

    @Test
    @Tag("helm")
    void lostVolumesAndALostWorker_loseNothingAcknowledged() throws Exception {
        Engine.play("kubernetes", Map.of(), "installation first_volume_lost other_volumes worker_cut_off");
    }

    @Test
    @Tag("helm-nodes")
    void everyChangeOfNodes_works_andLosesNothingAcknowledged() throws Exception {
        Engine.play("kubernetes", Map.of(), "installation five_nodes_and_three mistakes one_node_and_three");
    }

    @Test
    @Tag("helm-recovery")
    void restoresAndReinstallation_work_andLoseNothingAcknowledged() throws Exception {
        Engine.play("kubernetes", Map.of(), "installation backup_and_restore lost_quorum uninstall");
    }

    @Test
    @Tag("helm-secrets")
    void ownSecrets_andThoseOfTheFirstChart_work_andLoseNothingAcknowledged() throws Exception {
        Engine.play(
                "kubernetes",
                Map.of("OLD", EarlierRelease.LEVEL_12.checkout().toString()),
                "own_secrets from_version_0_1");
    }
}
