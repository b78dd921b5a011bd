package io.metroon.localcluster;

import io.metroon.cli.console.Unfinished;
import io.metroon.content.SharedStore;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;

/** Tells the nodes of a local cluster the bucket of {@code metroon up --bucket}. Later members learn it from the log. */
record LocalBucket(ClusterDirectory directory) {
    void use(String location, ClusterFile cluster) throws IOException, LocalClusterException {
        List<NodeDirectory> homes = cluster.nodes().stream()
                .map(node -> NodeDirectory.of(directory.path(), node.id()))
                .filter(home -> Files.isDirectory(home.root()))
                .toList();
        try (SharedStore bucket = SharedStore.open(location, cluster.id(), false)) {
            for (NodeDirectory home : homes) {
                if (Files.exists(home.firstBucket())
                        && Files.readString(home.firstBucket()).equals(bucket.location())) {
                    return;
                }
            }
            if (homes.stream().anyMatch(home -> Files.exists(home.content()))) {
                throw LocalClusterException.usage(
                        "--bucket is for a new cluster; start this one without it, and use \"metroon space move\"");
            }
            bucket.check();
            for (NodeDirectory home : homes) {
                Unfinished.file(
                        home.firstBucket(),
                        true,
                        out -> out.write(bucket.location().getBytes(StandardCharsets.UTF_8)));
            }
        }
    }
}
