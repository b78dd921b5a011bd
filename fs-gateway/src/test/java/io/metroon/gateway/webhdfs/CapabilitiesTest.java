package io.metroon.gateway.webhdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.facade.NodeInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table of operations equals the one in the documentation. */
final class CapabilitiesTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "webhdfs.md");

    /** The table never uses it. */
    private static final class NoNode implements NodeInfo {
        @Override
        public String nodeId() {
            return "n1";
        }

        @Override
        public Set<String> origins() {
            return Set.of();
        }

        @Override
        public CompletionStage<Long> diskFree() {
            throw new IllegalStateException("unexpected query of the disk");
        }
    }

    private static String answered(Capability row) {
        return row.handler() == null ? "no: " + row.reason() : "yes";
    }

    @Test
    void theDocumentation_hasAllRows_inOrder() throws IOException {
        List<String> rows = new ArrayList<>();
        new Capabilities(new NoNode())
                .rows().stream()
                        .collect(Collectors.groupingBy(
                                CapabilitiesTest::answered,
                                LinkedHashMap::new,
                                Collectors.mapping(row -> "`" + row.name() + "`", Collectors.joining(", "))))
                        .forEach((answer, names) -> rows.add("| " + answer + " | " + names + " |"));
        List<String> printed = Files.readAllLines(DOCUMENT).stream()
                .filter(line -> line.matches("\\| (yes|no: .*) \\| `.*"))
                .toList();

        assertThat(printed).isEqualTo(rows);
    }

    @Test
    void aRow_isSupportedOrHasAReason_andTierThreeIsNeverSupported() {
        for (Capability row : new Capabilities(new NoNode()).rows()) {
            assertThat(row.handler() == null)
                    .as(row.name())
                    .isEqualTo(!row.reason().isEmpty());
            assertThat(row.tier() == 3 && row.handler() != null).as(row.name()).isFalse();
        }
    }
}
