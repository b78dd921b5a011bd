package io.metroon.benchmarks.peers;

import java.util.LinkedHashMap;
import java.util.Map;

/** Runs {@link Peers} with all peers that there are. */
final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        Map<String, Ensemble.Factory> known = new LinkedHashMap<>();
        known.put("zookeeper", ZooKeeperEnsemble::new);
        known.put("etcd", EtcdEnsemble::new);
        known.put("hdfs", HdfsEnsemble::new);
        System.exit(Peers.run(known, arguments));
    }
}
