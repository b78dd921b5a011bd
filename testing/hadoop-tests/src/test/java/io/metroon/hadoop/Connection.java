package io.metroon.hadoop;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/** The configuration with which Hadoop's clients find the file system. */
final class Connection {
    /** The property that names a file with the settings for a node with TLS and users. */
    static final String SECURED = "metroon.secured";

    private static final String SERVICE = "metroon";
    private static final String PROVIDER = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider";

    private Connection() {}

    /** One address, or several as for a pair of NameNodes, between which the client switches. */
    static Configuration to(List<String> addresses) {
        Configuration configuration = new Configuration();
        String secured = System.getProperty(SECURED);
        if (secured != null) {
            configuration.addResource(new Path(secured));
            configuration.set("fs.defaultFS", "swebhdfs://" + addresses.get(0));
            return configuration;
        }
        if (addresses.size() == 1) {
            configuration.set("fs.defaultFS", "webhdfs://" + addresses.get(0));
            return configuration;
        }
        configuration.set("fs.defaultFS", "webhdfs://" + SERVICE);
        configuration.set("dfs.nameservices", SERVICE);
        configuration.set(
                "dfs.ha.namenodes." + SERVICE,
                IntStream.range(0, addresses.size()).mapToObj(Connection::name).collect(Collectors.joining(",")));
        for (int node = 0; node < addresses.size(); node++) {
            configuration.set("dfs.namenode.http-address." + SERVICE + "." + name(node), addresses.get(node));
        }
        configuration.set("dfs.client.failover.proxy.provider." + SERVICE, PROVIDER);
        return configuration;
    }

    private static String name(int node) {
        return "node" + (node + 1);
    }
}
