package io.metroon.nio;

import io.metroon.client.MetroonClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Makes a client from the authority of a URI and the settings of a file system. */
final class Connection {
    private static final int PORT = 8420;
    private static final Set<String> KEYS =
            Set.of("ca", "tls", "token", "user", "password", "timeoutSeconds", "readOnly");

    private Connection() {}

    /** A mistyped value must not turn a protection off. */
    static boolean flag(Map<String, ?> settings, String key) {
        String value = settings.containsKey(key) ? String.valueOf(settings.get(key)) : "false";
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("the setting " + key + " is true or false, not " + value);
        }
        return Boolean.parseBoolean(value);
    }

    static MetroonClient open(String authority, Map<String, ?> given, Map<String, String> variables) {
        Map<String, String> settings = new HashMap<>();
        // The variables belong to their endpoints: a URI from elsewhere must not get the token.
        if (authority.isEmpty()) {
            Optional.ofNullable(variables.get("METROON_TOKEN")).ifPresent(token -> settings.put("token", token));
            Optional.ofNullable(variables.get("METROON_CA")).ifPresent(file -> settings.put("ca", file));
        }
        given.forEach((key, value) -> {
            if (!KEYS.contains(key)) {
                throw new IllegalArgumentException("unknown setting " + key + "; there are "
                        + KEYS.stream().sorted().toList());
            }
            settings.put(key, String.valueOf(value));
        });
        if (authority.contains("@")) {
            throw new IllegalArgumentException("a URI names no user: give the settings user and password, or token");
        }
        String nodes = authority.isEmpty() ? variables.getOrDefault("METROON_ENDPOINTS", "127.0.0.1") : authority;
        String scheme = settings.containsKey("ca") || flag(settings, "tls") ? "https://" : "http://";
        MetroonClient.Builder client = MetroonClient.builder()
                .endpoints(Stream.of(nodes.split(",", -1))
                        .map(String::strip)
                        .map(node -> node.contains("://")
                                ? node
                                : scheme + node + (node.matches(".*:[0-9]+") ? "" : ":" + PORT))
                        .toArray(String[]::new))
                .timeout(Duration.ofSeconds(Long.parseLong(settings.getOrDefault("timeoutSeconds", "120"))));
        Optional.ofNullable(settings.get("ca")).map(Path::of).ifPresent(client::trust);
        Optional.ofNullable(settings.get("token")).ifPresent(client::token);
        Optional.ofNullable(settings.get("user"))
                .ifPresent(user -> client.user(user, settings.getOrDefault("password", "")));
        return client.build();
    }
}
