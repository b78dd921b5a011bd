package io.metroon.node;

import io.metroon.namespace.FeatureLevel;
import io.metroon.node.status.ClusterStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The version that a node reports to its clients. */
final class NodeVersion {
    private NodeVersion() {}

    /** Such as {@code 0.1.0}; a snapshot build has the number of the next release. */
    static String current() {
        return property("version").replace("-SNAPSHOT", "");
    }

    /** The commit of the sources, with {@code -dirty} if they differed from it. Empty if the build had no Git history. */
    static String commit() {
        return property("commit");
    }

    static ClusterStatus.Release release() {
        return new ClusterStatus.Release(current(), commit(), FeatureLevel.NEWEST);
    }

    private static String property(String name) {
        try (InputStream in = NodeVersion.class.getResourceAsStream("version.properties")) {
            Properties properties = new Properties();
            properties.load(Objects.requireNonNull(in, "version.properties is missing from the build"));
            return properties.getProperty(name, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
