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
        known.put("hdfs", (directory, port) -> new HdfsEnsemble(directory, port, false));
        Peers.Hadoop hadoop = new Peers.Hadoop(
                (directory, port) -> new HdfsEnsemble(directory, port, true),
                url -> new HadoopContentTree(url.replace("http://", "metroon://")));
        System.exit(Peers.run(known, hadoop, arguments));
    }
}
