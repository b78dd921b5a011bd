package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.testing.Ports;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes on slow disks, under ten times the load that they take. The script fails if they take no write afterwards. */
@Tag("full")
class SlowDiskTest {
    @ParameterizedTest
    @CsvSource({"paxos, 1, 20, 0, 1024", "paxos, 3, 2, 0, 60", "raft, 3, 0, 2000, 60"})
    void writesGoOn(String engine, int nodes, int megabytes, int syncMillis, int kibibytes) throws Exception {
        Program.require("python3", "cc");
        try (Program program = new Program("slow-disk")) {
            Program.Started started = program.start(
                    Map.of(
                            "METROON_JAVA_OPTS",
                            Launcher.NODE_OPTIONS,
                            "TMPDIR",
                            program.work().toString()),
                    Program.script("../../deploy/benchmarks/overload.py"),
                    "--metroon=" + Launcher.home().resolve("bin/metroon"),
                    "--port=" + Ports.freeBlock(nodes),
                    "--engine=" + engine,
                    "--nodes=" + nodes,
                    "--mb=" + megabytes,
                    "--kib=" + kibibytes,
                    "--sync-millis=" + syncMillis,
                    "--seconds=" + (syncMillis == 0 ? 6 : 12),
                    "--timeout=30");
            String said = program.ended(started, 5);
            JsonNode result = new JsonMapper().readTree(said.substring(said.indexOf('{')));
            Report.line("%s, %d nodes, %d MB/s, syncs of %d ms: %s", engine, nodes, megabytes, syncMillis, result);
            assertThat(result.path("statuses").path("201").asInt()).as(said).isPositive();
        }
    }
}
