package io.metroon.hadoop;

import io.metroon.client.ConnectionSettings;
import java.net.URI;
import java.util.List;
import org.apache.hadoop.conf.Configuration;

/** Finds the settings of a cluster. {@code fs.metroon.AUTHORITY.KEY} overrides {@code fs.metroon.KEY}. */
final class ClusterNames {
    private static final String PREFIX = "fs.metroon.";
    private static final String PORT = ":" + ConnectionSettings.DEFAULT_PORT;

    /** These exist only with an authority, so that a URI from elsewhere never gets a token. */
    private static final List<String> BOUND = List.of("endpoints", "token", "token.file", "certificate", "key");

    private ClusterNames() {}

    /** The authority as it is written, and then with or without the default port. */
    static List<String> of(URI uri) {
        String authority = uri.getAuthority();
        if (authority == null || authority.contains("@")) {
            throw new IllegalArgumentException(
                    uri + " must name a node or a cluster and no user, as metroon://host:8420/path does");
        }
        if (uri.getHost() != null && uri.getPort() < 0) {
            return List.of(authority, authority + PORT);
        }
        return uri.getPort() == ConnectionSettings.DEFAULT_PORT
                ? List.of(authority, uri.getHost())
                : List.of(authority);
    }

    /** The full names of a setting for this cluster alone. */
    static List<String> own(URI uri, String setting) {
        return of(uri).stream().map(name -> PREFIX + name + '.' + setting).toList();
    }

    /** The name under which a setting is found, if anywhere. */
    static String key(URI uri, Configuration configuration, String setting) {
        return own(uri, setting).stream()
                .filter(key -> configuration.get(key) != null)
                .findFirst()
                .orElse(PREFIX + setting);
    }

    static void requireBound(URI uri, Configuration configuration) {
        for (String setting : BOUND) {
            if (configuration.get(PREFIX + setting) != null) {
                throw new IllegalArgumentException(PREFIX + setting + " must name its cluster: "
                        + own(uri, setting).get(0));
            }
        }
    }
}
