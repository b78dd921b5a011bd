package io.metroon.localcluster.command;

import io.metroon.localcluster.LocalCluster;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.LogFollower;
import io.metroon.localcluster.LogTail;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code metroon logs}. */
@Command(name = "logs", description = "Show the last lines that each node of a local cluster logged.")
public final class LogsCommand extends LocalCommand {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    @Option(names = "--data", paramLabel = "DIR", description = "Where the data is (default: ~/.metroon/default).")
    private @Nullable Path data;

    @Option(names = "--node", paramLabel = "N", description = "Only this node.")
    private @Nullable Integer node;

    @Option(names = "-n", paramLabel = "LINES", description = "Lines of each node (default: ${DEFAULT-VALUE}).")
    private int lines = 20;

    @Option(
            names = {"-f", "--follow"},
            description = "Go on with new lines as they are logged, until interrupted.")
    private boolean follows;

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        Map<Integer, NodeDirectory> nodes = new LocalCluster(directory(data), out::progress).nodeDirectories();
        if (node != null && !nodes.containsKey(node)) {
            throw LocalClusterException.usage(
                    "there is no node " + node + " in " + directory(data).display());
        }
        if (node != null) {
            nodes = Map.of(node, nodes.get(node));
        }
        if (follows) {
            follow(nodes, out);
            return;
        }
        List<String> shown = new ArrayList<>();
        for (Map.Entry<Integer, NodeDirectory> entry : nodes.entrySet()) {
            List<String> last = new LogTail(entry.getValue().nodeLog()).last(Math.max(1, lines));
            shown.addAll(named(entry.getKey(), last));
        }
        out.result(new Report.Lines("lines", shown));
    }

    private static List<String> named(int node, List<String> lines) {
        return lines.stream().map(line -> "node-" + node + "  " + line).toList();
    }

    private void follow(Map<Integer, NodeDirectory> nodes, Output out) throws IOException {
        Map<Integer, LogFollower> logs = new TreeMap<>();
        nodes.forEach((id, home) -> logs.put(id, new LogFollower(home.nodeLog())));
        int most = Math.max(1, lines);
        while (!Thread.currentThread().isInterrupted()) {
            List<String> shown = new ArrayList<>();
            for (Map.Entry<Integer, LogFollower> log : logs.entrySet()) {
                List<String> next = log.getValue().next();
                shown.addAll(named(log.getKey(), next.subList(Math.max(0, next.size() - most), next.size())));
            }
            most = Integer.MAX_VALUE; // only the beginning is limited
            if (!shown.isEmpty()) {
                out.result(new Report.Lines("lines", shown));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
