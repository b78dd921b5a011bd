package io.metroon.localcluster;

import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.log.Meta;
import java.io.IOException;
import java.util.Optional;

/**
 * Which cluster the data in a directory belongs to.
 *
 * @param directory of a local cluster, or of one node
 */
public record ClusterIdentity(ClusterDirectory directory) {
    /**
     * The cluster's identity, 32 hexadecimal digits.
     *
     * @throws LocalClusterException if there is no such data
     */
    public String read() throws IOException, LocalClusterException {
        Optional<Meta> ofNode = new NodeStore(new NodeDirectory(directory.path())).meta();
        if (ofNode.isPresent()) {
            return ofNode.get().identity().cluster().toString();
        }
        return directory
                .read()
                .map(ClusterFile::id)
                .orElseThrow(() -> LocalClusterException.refused(
                        "ENOENT",
                        "there is no cluster in " + directory.display()
                                + ": name it with --cluster, or its directory with --data"));
    }
}
