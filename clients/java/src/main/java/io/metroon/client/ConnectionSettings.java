package io.metroon.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a cluster, from the authority of a {@code metroon://} URI and the settings that all plugins have.
 *
 * @param endpoints URLs
 * @param authorities a PEM file with those to trust; null for the JVM's
 * @param certificate a PEM file to log in with; null for none
 * @param key that of the certificate; null if it is in the same file
 */
public record ConnectionSettings(
        List<String> endpoints,
        @Nullable String authorities,
        @Nullable String certificate,
        @Nullable String key,
        Duration timeout) {
    /** The port of a node that is named without one. */
    public static final int DEFAULT_PORT = 8420;

    /** The settings that {@link #parse} asks for. */
    public static final Set<String> KEYS = Set.of("ca", "tls", "certificate", "key", "timeout", "timeoutSeconds");

    private static final Pattern TIME = Pattern.compile("([0-9]{1,18})([a-z]*)");
    private static final Map<String, TimeUnit> UNITS = Map.of(
            "ns",
            TimeUnit.NANOSECONDS,
            "us",
            TimeUnit.MICROSECONDS,
            "ms",
            TimeUnit.MILLISECONDS,
            "",
            TimeUnit.SECONDS,
            "s",
            TimeUnit.SECONDS,
            "m",
            TimeUnit.MINUTES,
            "h",
            TimeUnit.HOURS,
            "d",
            TimeUnit.DAYS);

    /**
     * Reads nodes and settings.
     *
     * @param nodes hosts with or without a port, or URLs, separated by {@code ,} or {@code +}
     * @throws IllegalArgumentException if a value is malformed, or the nodes name a user
     */
    public static ConnectionSettings parse(String nodes, Map<String, String> settings) {
        if (nodes.contains("@")) {
            throw new IllegalArgumentException("a URI names no user: the login belongs in the settings");
        }
        String scheme = flag(settings, "tls", settings.containsKey("ca")) ? "https://" : "http://";
        return new ConnectionSettings(
                Stream.of(nodes.split("[,+]", -1))
                        .map(String::strip)
                        .map(node -> node.contains("://")
                                ? node
                                : scheme + node + (node.matches(".*:[0-9]+") ? "" : ":" + DEFAULT_PORT))
                        .toList(),
                settings.get("ca"),
                settings.get("certificate"),
                settings.get("key"),
                duration(settings.getOrDefault("timeout", settings.getOrDefault("timeoutSeconds", "2m"))));
    }

    /** Reads {@code true} or {@code false}, and throws for anything else: a mistyped value must not turn a protection off. */
    public static boolean flag(Map<String, ?> settings, String key, boolean byDefault) {
        String value = String.valueOf(settings.containsKey(key) ? settings.get(key) : byDefault);
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("the setting " + key + " is true or false, not " + value);
        }
        return Boolean.parseBoolean(value);
    }

    private static Duration duration(String text) {
        Matcher time = TIME.matcher(text.toLowerCase(Locale.ROOT));
        TimeUnit unit = time.matches() ? UNITS.get(time.group(2)) : null;
        if (unit == null) {
            throw new IllegalArgumentException("a timeout is like 90, 90s or 2m, not " + text);
        }
        return Duration.ofNanos(unit.toNanos(Long.parseLong(time.group(1))));
    }

    /** A builder for a plugin's client. It shares threads and connections with the others, and its futures complete on those threads. */
    public MetroonClient.Builder builder() {
        // Completions only hand a result to a waiting thread, which takes less time than another change of thread.
        MetroonClient.Builder client = MetroonClient.builder()
                .endpoints(endpoints.toArray(String[]::new))
                .timeout(timeout)
                .sharedConnections(true)
                .executor(Runnable::run);
        if (authorities != null) {
            client.trust(Path.of(authorities));
        }
        if (certificate != null) {
            client.certificate(Path.of(certificate), Path.of(key == null ? certificate : key));
        }
        return client;
    }
}
