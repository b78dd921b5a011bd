package io.metroon.localcluster;

import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * The secret of a local cluster: the same file in the directory of each node.
 *
 * @param directory of the cluster
 */
record SharedSecret(ClusterDirectory directory) {
    /**
     * Gives the secret to nodes that lack it. A cluster without one gets one, unless some nodes run: they could not
     * talk to nodes that have it.
     */
    void share(ClusterFile cluster) throws IOException {
        List<SecretFile> files = cluster.nodes().stream()
                .map(node -> NodeDirectory.of(directory.path(), node.id()))
                .filter(home -> Files.isDirectory(home.root()))
                .map(SecretFile::new)
                .toList();
        Optional<SecretFile> known = files.stream().filter(SecretFile::exists).findFirst();
        if (known.isEmpty() && cluster.isRunning()) {
            return;
        }
        String secret = known.isPresent() ? known.get().text() : SecretFile.draw();
        for (SecretFile file : files) {
            if (!file.exists()) {
                file.write(secret);
            }
        }
    }
}
