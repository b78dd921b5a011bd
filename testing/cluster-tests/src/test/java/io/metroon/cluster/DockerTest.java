package io.metroon.cluster;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the commands of {@code docs/operations/containers.md}. */
@Tag("full")
@Tag("docker")
@Isolated
@Timeout(value = Engine.MINUTES_MAX, unit = TimeUnit.MINUTES)
class DockerTest {
    @BeforeEach
    void requireEngine() {
        Engine.require();
    }

    @Test
    void oneDockerRun_givesANodeWithALogin_thatKeepsItsData() throws Exception {
        Engine.play("docker", Map.of(), "from_distribution one_node disks");
    }

    @Test
    void everyRecipe_works_andLosesNothingAcknowledged() throws Exception {
        Engine.play(
                "docker",
                Map.of("OLD", EarlierRelease.LEVEL_12.checkout().toString()),
                "from_sources one_node as_a_client three_nodes backup restore lost_quorum uninstall several_machines released_recipe");
    }
}
