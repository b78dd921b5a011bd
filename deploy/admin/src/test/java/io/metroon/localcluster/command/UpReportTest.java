package io.metroon.localcluster.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.RunningCluster;
import io.metroon.node.config.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UpReportTest {
    private static List<String> lines(List<String> alarms) {
        RunningCluster.Node node = new RunningCluster.Node(1, Address.loopback(8420), true, 7, Optional.empty());
        ClusterDirectory directory = ClusterDirectory.of(Path.of("/data"));
        return new UpReport(new RunningCluster(directory, "paxos", List.of(node), Optional.empty(), alarms)).lines();
    }

    @Test
    void anExampleWriteIsShown_onlyWithoutAlarms() {
        assertThat(lines(List.of())).anyMatch(line -> line.startsWith("Try: curl -X PUT"));
        assertThat(lines(List.of("node 1: the disk is nearly full")))
                .contains("Alarm of node 1: the disk is nearly full", "Stop: metroon down --data /data")
                .noneMatch(line -> line.contains("Try:"));
    }
}
