package io.metroon.nio;

import io.metroon.client.ConnectionSettings;
import io.metroon.client.MetroonClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes a client from the authority of a URI and the settings of a file system. */
final class Connection {
    private static final List<String> KEYS = Stream.concat(
                    ConnectionSettings.KEYS.stream(), Stream.of("token", "token.file", "user", "password", "readOnly"))
            .sorted()
            .toList();

    private Connection() {}

    static MetroonClient open(String authority, Map<String, ?> given, Map<String, String> variables) {
        Map<String, String> settings = new HashMap<>();
        // The variables belong to their endpoints: a URI from elsewhere must not get the token.
        if (authority.isEmpty()) {
            Optional.ofNullable(variables.get("METROON_TOKEN")).ifPresent(token -> settings.put("token", token));
            Optional.ofNullable(variables.get("METROON_CA")).ifPresent(file -> settings.put("ca", file));
        }
        given.forEach((key, value) -> {
            if (!KEYS.contains(key)) {
                throw new IllegalArgumentException("unknown setting " + key + "; there are " + KEYS);
            }
            settings.put(key, String.valueOf(value));
        });
        if (settings.containsKey("ca")) {
            settings.remove("tls");
        }
        String nodes = authority.isEmpty() ? variables.getOrDefault("METROON_ENDPOINTS", "127.0.0.1") : authority;
        MetroonClient.Builder client = ConnectionSettings.parse(nodes, settings).builder();
        Optional.ofNullable(settings.get("token.file")).map(Path::of).ifPresent(client::tokenFile);
        Optional.ofNullable(settings.get("token")).ifPresent(client::token);
        Optional.ofNullable(settings.get("user"))
                .ifPresent(user -> client.user(user, settings.getOrDefault("password", "")));
        return client.build();
    }
}
