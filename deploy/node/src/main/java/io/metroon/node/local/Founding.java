package io.metroon.node.local;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates a cluster.
 *
 * @deprecated use {@link ClusterBootstrap}, which has the same methods
 */
@Deprecated
public final class Founding {
    private final ClusterBootstrap bootstrap;

    /** A cluster of these members, all voters, that begins with Multi-Paxos. */
    public Founding(List<NodeConfig.Addresses> addresses) {
        bootstrap = new ClusterBootstrap(addresses);
    }

    /** A cluster of these members, all voters. */
    public Founding(List<NodeConfig.Addresses> addresses, EpochConfig.Engine engine) {
        bootstrap = new ClusterBootstrap(addresses, engine);
    }

    /** See {@link ClusterBootstrap#cluster}. */
    public ClusterId cluster() {
        return bootstrap.cluster();
    }

    /** See {@link ClusterBootstrap#epoch}. */
    public EpochConfig epoch() {
        return bootstrap.epoch();
    }

    /** See {@link ClusterBootstrap#identity}. */
    public NodeIdentity identity(int node) {
        return bootstrap.identity(node);
    }

    /** See {@link ClusterBootstrap#format(int, Path)}. */
    public void format(int node, Path directory) throws IOException {
        bootstrap.format(node, directory);
    }
}
