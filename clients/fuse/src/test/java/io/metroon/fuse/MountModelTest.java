package io.metroon.fuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two mounts keep the rules of the package comment, without a kernel. {@link ModelRun} has the steps. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class MountModelTest {
    static LongStream seeds() {
        return Seeds.of("mount", Effort.of(1, 4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneSeed(boolean delegates) throws IOException {
        run(Seeds.one("mount"), delegates, Bug.NONE, 50);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSeed_replays(boolean delegates) throws IOException {
        long seed = Seeds.one("mount");

        assertThat(run(seed, delegates, Bug.NONE, 100))
                .hasSizeGreaterThan(100)
                .isEqualTo(run(seed, delegates, Bug.NONE, 100));
    }

    @Test
    @Tag(Effort.SCALED)
    void aBoundedMount() {
        try (InMemoryNode node = InMemoryNode.start()) {
            new BoundedReader(node, new Random(Seeds.one("mount")), "/m")
                    .play(Effort.of(200, 600, 6_000), false, Bug.NONE);
        }
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void moreSeeds(long seed) throws IOException {
        run(seed, false, Bug.NONE, 1_000);
        run(seed, true, Bug.NONE, 1_000);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("full")
    @Tag("mutants")
    void aDeliberateBug_isCaught(Bug bug) {
        assertThatThrownBy(() -> run(1, Set.of(RestedTree.RULE, ModelRun.PREFIX).contains(bug.rule), bug, 5_000))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(bug.rule);
    }

    private static List<String> run(long seed, boolean delegates, Bug bug, int steps) throws IOException {
        try (ModelRun run = new ModelRun(seed, delegates, bug)) {
            run.run(steps);
            return run.trace;
        }
    }
}
