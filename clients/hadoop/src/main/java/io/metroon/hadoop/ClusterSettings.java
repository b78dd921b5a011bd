package io.metroon.hadoop;

import io.metroon.client.MetroonClient;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * How to reach one cluster, from the authority of a URI and Hadoop's configuration. {@code fs.metroon.AUTHORITY.KEY} overrides {@code
 * fs.metroon.KEY}. Endpoints and credentials exist only in the first form, so that a URI from elsewhere never gets a token.
 *
 * @param cacheAge how long a status may stay in the cache; zero for no cache
 */
record ClusterSettings(
        List<String> endpoints,
        @Nullable String token,
        @Nullable String authorities,
        @Nullable String certificate,
        @Nullable String key,
        Duration timeout,
        long writeBytes,
        long readBytes,
        Duration cacheAge) {
    private static final String PREFIX = "fs.metroon.";
    private static final int PORT = 8420;

    /** A task gets its job's settings, but not the files that they name: so a delegation token comes before the configured one. */
    static ClusterSettings of(URI uri, Configuration configuration, Optional<String> delegated) throws IOException {
        String authority = uri.getAuthority();
        if (authority == null || authority.contains("@")) {
            throw new IllegalArgumentException(
                    uri + " must name a node or a cluster and no user, as metroon://host:8420/path does");
        }
        String own = PREFIX + authority + '.';
        for (String bound : List.of("endpoints", "token", "token.file", "certificate", "key")) {
            if (configuration.get(PREFIX + bound) != null) {
                throw new IllegalArgumentException(PREFIX + bound + " must name its cluster: " + own + bound);
            }
        }
        Function<String, String> name = setting -> name(uri, configuration, setting);
        String authorities = configuration.getTrimmed(name.apply("ca"));
        String scheme = configuration.getBoolean(name.apply("tls"), authorities != null) ? "https://" : "http://";
        String certificate = configuration.getTrimmed(own + "certificate");
        String key = configuration.getTrimmed(own + "key");
        // A task still shows a certificate that it has, since nodes may demand one of every connection.
        boolean elsewhere = delegated.isPresent()
                && Stream.of(certificate, key).filter(Objects::nonNull).anyMatch(file -> !new File(file).canRead());
        return new ClusterSettings(
                Stream.of(configuration.get(own + "endpoints", authority).split("[,+]", -1))
                        .map(String::strip)
                        .map(node -> node.contains("://")
                                ? node
                                : scheme + node + (node.matches(".*:[0-9]+") ? "" : ":" + PORT))
                        .toList(),
                delegated.isPresent() ? delegated.get() : token(configuration, own),
                authorities,
                elsewhere ? null : certificate,
                key,
                duration(uri, configuration, "timeout", Duration.ofMinutes(2)),
                configuration.getLongBytes(name.apply("write.buffer"), 64 << 20),
                configuration.getLongBytes(name.apply("read.buffer"), 64 << 20),
                duration(uri, configuration, "status.cache.age", Duration.ZERO));
    }

    /** The name under which a setting that may hold for all clusters is found. */
    static String name(URI uri, Configuration configuration, String setting) {
        String own = PREFIX + uri.getAuthority() + '.' + setting;
        return configuration.get(own) != null ? own : PREFIX + setting;
    }

    /** A number without a unit is in seconds. */
    static Duration duration(URI uri, Configuration configuration, String setting, Duration byDefault) {
        return Duration.ofMillis(configuration.getTimeDuration(
                name(uri, configuration, setting), byDefault.toSeconds(), TimeUnit.SECONDS, TimeUnit.MILLISECONDS));
    }

    private static @Nullable String token(Configuration configuration, String own) throws IOException {
        String file = configuration.getTrimmed(own + "token.file");
        if (file != null) {
            try {
                return Files.readString(new File(file).toPath()).strip();
            } catch (IOException unread) {
                throw new IOException(own + "token.file: " + file + " can't be read: " + unread, unread);
            }
        }
        char[] token = configuration.getPassword(own + "token");
        return token == null ? null : new String(token).strip();
    }

    /** Whether the cluster learns of no user. It serves such a client only while it has none. */
    boolean isAnonymous() {
        return token == null && certificate == null;
    }

    MetroonClient connect() {
        // Completions only hand a result to a waiting thread, which takes less time than another change of thread.
        MetroonClient.Builder client = MetroonClient.builder()
                .endpoints(endpoints.toArray(String[]::new))
                .timeout(timeout)
                .executor(Runnable::run);
        if (token != null) {
            client.token(token);
        }
        if (authorities != null) {
            client.trust(new File(authorities).toPath());
        }
        if (certificate != null) {
            client.certificate(new File(certificate).toPath(), new File(key == null ? certificate : key).toPath());
        }
        return client.build();
    }

    /** Without the token. */
    @Override
    public String toString() {
        return endpoints.toString();
    }
}
