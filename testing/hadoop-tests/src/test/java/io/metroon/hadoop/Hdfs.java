package io.metroon.hadoop;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.DFSConfigKeys;
import org.apache.hadoop.hdfs.MiniDFSCluster;

/** A real HDFS in this process. */
final class Hdfs {
    private Hdfs() {}

    static MiniDFSCluster start() throws IOException {
        Configuration configuration = new Configuration();
        configuration.setInt(DFSConfigKeys.DFS_REPLICATION_KEY, 1);
        // Otherwise a close sleeps for 0.4 s whenever it overtakes the DataNode's report.
        configuration.setInt("dfs.client.block.write.locateFollowingBlock.initial.delay.ms", 5);
        configuration.setInt("dfs.client.block.write.locateFollowingBlock.retries", 12);
        configuration.set("dfs.client.block.write.replace-datanode-on-failure.policy", "NEVER");
        configuration.setBoolean(DFSConfigKeys.DFS_NAMENODE_DELEGATION_TOKEN_ALWAYS_USE_KEY, true);
        configuration.set("hadoop.proxyuser.hive.hosts", "*");
        configuration.set("hadoop.proxyuser.hive.users", "ada");
        MiniDFSCluster hdfs =
                new MiniDFSCluster.Builder(configuration).numDataNodes(1).build();
        hdfs.waitActive();
        return hdfs;
    }
}
