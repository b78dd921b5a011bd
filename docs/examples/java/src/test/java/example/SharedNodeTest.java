package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.MetroonExtension;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One node for all tests of a class. */
@ExtendWith(MetroonExtension.class)
class SharedNodeTest {
    @BeforeAll
    static void fill(BlockingMetroonClient fs) {
        fs.putContent("/settings", "shared");
    }

    @RepeatedTest(2)
    void everyTest_seesTheSameFiles(BlockingMetroonClient fs) {
        assertEquals("shared", fs.readString("/settings"));
    }

    @Test
    void aNodeStartedByHand_isAnotherOne() {
        try (var node = InMemoryNode.start()) {
            assertFalse(node.client().blocking().exists("/settings"));
        }
    }

    @Test
    void theNode_bringsNoLoggingBackend_commandLineOrDatabase() {
        for (String name : List.of("ch.qos.logback.classic.Logger", "picocli.CommandLine", "org.mapdb.DB")) {
            assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
        }
    }
}
