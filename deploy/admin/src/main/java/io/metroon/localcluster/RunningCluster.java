package io.metroon.localcluster;

import io.metroon.node.config.Address;
import java.util.List;
import java.util.Optional;

/**
 * A local cluster that is ready.
 *
 * @param directory where its data is
 * @param engine consensus engine of the current epoch
 * @param nodes its running nodes, by number
 * @param loss which nodes lost their data, and what to do; empty when none did
 * @param alarms its nodes' alarms, such as a full disk
 */
public record RunningCluster(
        ClusterDirectory directory, String engine, List<Node> nodes, Optional<String> loss, List<String> alarms) {
    /**
     * One of its nodes.
     *
     * @param id its number
     * @param http where clients reach it
     * @param leader whether it leads
     * @param pid of its process
     * @param s3 where S3's clients reach it, if they do
     */
    public record Node(int id, Address http, boolean leader, long pid, Optional<Address> s3) {}
}
