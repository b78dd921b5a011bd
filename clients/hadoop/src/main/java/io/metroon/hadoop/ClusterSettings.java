package io.metroon.hadoop;

import io.metroon.client.ConnectionSettings;
import java.io.File;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;

/**
 * How to reach one cluster, from the authority of a URI and Hadoop's configuration.
 *
 * @param cacheAge how long a status may stay in the cache; zero for no cache
 */
record ClusterSettings(ConnectionSettings connection, Login login, long writeBytes, long readBytes, Duration cacheAge) {

    static ClusterSettings of(URI uri, Configuration configuration, Login login) {
        return new ClusterSettings(
                connection(uri, configuration, login.holder() != null),
                login,
                configuration.getLongBytes(ClusterNames.key(uri, configuration, "write.buffer"), 64 << 20),
                configuration.getLongBytes(ClusterNames.key(uri, configuration, "read.buffer"), 64 << 20),
                duration(uri, configuration, "status.cache.age", Duration.ZERO));
    }

    static ConnectionSettings connection(URI uri, Configuration configuration, boolean delegated) {
        ClusterNames.requireBound(uri, configuration);
        Map<String, String> settings = new HashMap<>();
        for (String key : ConnectionSettings.KEYS) {
            Optional.ofNullable(configuration.getTrimmed(ClusterNames.key(uri, configuration, key)))
                    .ifPresent(value -> settings.put(key, value));
        }
        // A task still shows a certificate that it has, since nodes may demand one of every connection.
        if (delegated
                && Stream.of("certificate", "key")
                        .map(settings::get)
                        .anyMatch(file -> file != null && !new File(file).canRead())) {
            settings.remove("certificate");
        }
        return ConnectionSettings.parse(
                configuration.get(ClusterNames.key(uri, configuration, "endpoints"), uri.getAuthority()), settings);
    }

    /** A number without a unit is in seconds. */
    static Duration duration(URI uri, Configuration configuration, String setting, Duration byDefault) {
        return Duration.ofMillis(configuration.getTimeDuration(
                ClusterNames.key(uri, configuration, setting),
                byDefault.toSeconds(),
                TimeUnit.SECONDS,
                TimeUnit.MILLISECONDS));
    }
}
