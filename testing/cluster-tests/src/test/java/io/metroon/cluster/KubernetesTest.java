package io.metroon.cluster;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the commands of {@code docs/operations/kubernetes.md}. */
@Tag("full")
@Isolated
@Timeout(value = Engine.MINUTES_MAX, unit = TimeUnit.MINUTES)
class KubernetesTest {
    @BeforeEach
    void requireEngine() {
        Engine.require();
    }

    @Test
    void oneHelmInstall_onOneWorker_givesACluster_thatRepairsALostVolume() throws Exception {
        Engine.play("kubernetes", Map.of("WORKERS", "1"), "installation first_volume_lost");
    }

    @Test
    @Tag("soak")
    void everyRecipe_works_andLosesNothingAcknowledged() throws Exception {
        Engine.play(
                "kubernetes",
                Engine.withLastRelease(),
                "installation first_volume_lost other_volumes five_nodes_and_three mistakes one_node_and_three worker_cut_off backup_and_restore"
                        + " lost_quorum uninstall own_secrets from_the_last_release");
    }
}
