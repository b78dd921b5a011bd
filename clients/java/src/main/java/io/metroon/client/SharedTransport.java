package io.metroon.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** One use of a transport that all clients with the same settings share. The last use closes it. Thread-safe. */
final class SharedTransport {
    private static final Map<Key, Set<SharedTransport>> USES = new HashMap<>();

    final Transport transport;
    private final Key key;

    /** A new client must not get connections that were made with an earlier certificate of the same name. */
    private record Key(int connectionsMax, String tlsVersion) {}

    private SharedTransport(Key key, Transport transport) {
        this.key = key;
        this.transport = transport;
    }

    static SharedTransport acquire(int connectionsMax, Tls tls) {
        Key key = new Key(connectionsMax, tls.version());
        synchronized (USES) {
            Set<SharedTransport> uses = USES.computeIfAbsent(key, first -> new HashSet<>());
            SharedTransport use = new SharedTransport(
                    key,
                    uses.isEmpty()
                            ? Transport.open(false, connectionsMax, tls)
                            : uses.iterator().next().transport);
            uses.add(use);
            return use;
        }
    }

    /** Idempotent. */
    void release() {
        synchronized (USES) {
            Set<SharedTransport> uses = USES.get(key);
            if (uses != null && uses.remove(this) && uses.isEmpty()) {
                USES.remove(key);
                transport.close();
            }
        }
    }
}
