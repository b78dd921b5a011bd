package io.metroon.client;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out that a client's settings of TLS don't fit its cluster, which no wait can heal. Thread-safe.
 *
 * <p>It looks only until the first reply. From then on the settings are known to be right, and a bad certificate is a node's trouble, which may pass.
 */
final class TlsMismatches {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final Transport transport;
    private final Map<URI, String> reasons = new ConcurrentHashMap<>();
    private final Map<URI, Integer> failures = new ConcurrentHashMap<>();
    private volatile boolean answered;

    TlsMismatches(Transport transport) {
        this.transport = transport;
    }

    void answered() {
        answered = true;
    }

    /** Notes a failure. Returns why to give up, if all endpoints have failed and most of them for their TLS. */
    Optional<String> failed(URI endpoint, TransportFailure failure, List<URI> all) {
        if (answered) {
            return Optional.empty();
        }
        int count = failures.merge(endpoint, 1, Integer::sum);
        if (failure.tls() != TransportFailure.Handshake.UNKNOWN) {
            reasons.put(endpoint, String.valueOf(failure.getMessage()));
        } else if (!failure.sent()) {
            reasons.remove(endpoint);
        } else if (count % 4 == 3 && endpoint.getScheme().equals("http")) {
            probe(endpoint);
        }
        return failures.keySet().containsAll(all) && reasons.size() > all.size() / 2
                ? reasons.values().stream().findAny()
                : Optional.empty();
    }

    /** A server with TLS closes a plain connection without a word, as one does that dies. So after some such failures a handshake decides. */
    private void probe(URI plain) {
        URI secure = URI.create("https://" + plain.getHost() + ':' + (plain.getPort() < 0 ? 80 : plain.getPort()));
        Pending.whenDone(transport.send(secure, HttpCall.LIVE, PROBE_TIMEOUT), (reply, failure) -> {
            if (failure == null
                    || (Pending.cause(failure) instanceof TransportFailure known
                            && known.tls() == TransportFailure.Handshake.REJECTED)) {
                reasons.put(plain, plain + ": it speaks only TLS. Use https://, or give a plugin the setting ca");
            }
        });
    }
}
