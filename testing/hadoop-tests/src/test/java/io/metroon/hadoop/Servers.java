package io.metroon.hadoop;

import java.io.IOException;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** The servers that the test classes share, since starting one takes longer than most tests. Each starts with its first use, and all stop after the last test. */
final class Servers implements AutoCloseable {
    private @Nullable Cluster plain;
    private @Nullable Cluster secured;
    private @Nullable MiniDFSCluster hdfs;

    /** Gives them to a parameter. */
    static final class Shared extends TypeBasedParameterResolver<Servers> {
        @Override
        public Servers resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(Servers.class);
        }
    }

    /** Three nodes without users. */
    Cluster plain() throws IOException {
        if (plain == null) {
            plain = Cluster.start(3);
        }
        return plain;
    }

    /** One node with TLS and users, of whom hive may act for ada. */
    Cluster secured() throws IOException {
        if (secured == null) {
            secured = Cluster.start(1, "--tls");
            secured.addProxy("hive", "ada");
        }
        return secured;
    }

    /** With the same rule for hive. */
    MiniDFSCluster hdfs() throws IOException {
        if (hdfs == null) {
            hdfs = Hdfs.start();
        }
        return hdfs;
    }

    @Override
    public void close() throws IOException {
        Cluster first = plain;
        Cluster second = secured;
        try (first;
                second) {
            if (hdfs != null) {
                hdfs.close();
            }
        }
    }
}
