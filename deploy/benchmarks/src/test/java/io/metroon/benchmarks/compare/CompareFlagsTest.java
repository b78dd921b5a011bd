package io.metroon.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What {@code ReleasedApiTest} does for the other commands. */
class CompareFlagsTest {
    private static final String FLAG = "flag metroon compare ";

    @ParameterizedTest
    @ValueSource(strings = {"dd7643b8", "894748ab", "c496e8fc"})
    void theFlagsOfARelease_areStillThere(String commit) throws Exception {
        assertThat(Files.readAllLines(Path.of("../admin/src/test/released", commit, "names.txt")).stream()
                        .filter(name -> name.startsWith(FLAG))
                        .map(name -> name.substring(FLAG.length())))
                .isNotEmpty()
                .isSubsetOf(new CommandLine(Compare.class)
                        .getCommandSpec()
                        .optionsMap()
                        .keySet());
    }
}
