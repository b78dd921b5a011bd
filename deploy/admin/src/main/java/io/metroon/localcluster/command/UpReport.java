package io.metroon.localcluster.command;

import io.metroon.cli.console.ProductVersion;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.LocalCertificates;
import io.metroon.localcluster.RunningCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@code metroon up} prints when the cluster is ready.
 *
 * @param running the cluster
 */
record UpReport(RunningCluster running) implements Report {
    @Override
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        int count = running.nodes().size();
        lines.add("Metroon " + ProductVersion.current() + ", " + count + (count == 1 ? " node, " : " nodes, ")
                + running.engine() + ", data in " + running.directory().display());
        LocalCertificates certificates = new LocalCertificates(running.directory());
        for (RunningCluster.Node node : running.nodes()) {
            lines.add("  " + certificates.url(node.http())
                    + node.s3().map(s3 -> "  S3 " + certificates.url(s3)).orElse("")
                    + (node.leader() ? "  leader" : ""));
        }
        running.alarms().forEach(alarm -> lines.add("Alarm of " + alarm));
        // With an alarm, such as a full disk, the example might be refused.
        lines.add((running.alarms().isEmpty()
                        ? "Try: curl " + example(certificates, running.nodes().get(0)) + "    "
                        : "")
                + "Stop: " + System.getProperty("metroon.command", "metroon") + " down"
                + (isDefault() ? "" : " --data " + running.directory().display()));
        return lines;
    }

    private static String example(LocalCertificates certificates, RunningCluster.Node node) {
        return certificates
                .forClients()
                .map(authority ->
                        "--cacert " + authority + " -X PUT '" + certificates.url(node.http()) + "/v1/fs/hello'")
                .orElse("-X PUT '" + node.http() + "/v1/fs/hello'");
    }

    private boolean isDefault() {
        return running.directory().equals(ClusterDirectory.of(ClusterDirectory.byDefault()));
    }

    @Override
    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("version", ProductVersion.current());
        json.put("engine", running.engine());
        json.put("data", running.directory().path().toString());
        json.put("nodes", running.nodes().stream().map(this::json).toList());
        json.put("alarms", running.alarms());
        return json;
    }

    private Map<String, Object> json(RunningCluster.Node node) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", node.id());
        json.put("http", new LocalCertificates(running.directory()).url(node.http()));
        node.s3().ifPresent(s3 -> json.put("s3", new LocalCertificates(running.directory()).url(s3)));
        json.put("leader", node.leader());
        json.put("pid", node.pid());
        return json;
    }
}
