package io.metroon.hadoop;

import java.io.IOException;

/**
 * Loads the plugin's classes by name. Hadoop and Flink load every service on the class path, and one that can't be linked breaks all their file systems.
 * So this class and the services are compiled for Java 8, use only what Hadoop 2 has, and name no other class of the plugin.
 */
final class PluginClasses {
    private PluginClasses() {}

    static <T> T create(String simpleName, Class<T> type) throws IOException {
        try {
            return Class.forName("io.metroon.hadoop." + simpleName)
                    .asSubclass(type)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError unusable) {
            throw new IOException(
                    "metroon:// needs Java 17, and Hadoop 3.3.4 or later with its HDFS client: " + unusable, unusable);
        }
    }
}
