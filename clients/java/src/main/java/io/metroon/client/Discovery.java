package io.metroon.client;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks {@code /v1/cluster} for the nodes and the leader: with the first call, then every 30 s while the client is used,
 * and after failures, at most every 250 ms. If that fails, nothing changes. Thread-safe.
 */
final class Discovery {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[[0:]+1]");

    private final Transport transport;
    private final Endpoints endpoints;
    private final LongSupplier nanoClock;
    private final boolean enabled;
    private final Map<String, String> headers;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile long askAtNanos;

    /** {@code headers} are those of every request. */
    Discovery(
            Transport transport,
            Endpoints endpoints,
            LongSupplier nanoClock,
            boolean enabled,
            Map<String, String> headers) {
        this.headers = headers;
        this.transport = transport;
        this.endpoints = endpoints;
        this.nanoClock = nanoClock;
        this.enabled = enabled;
        this.askAtNanos = nanoClock.getAsLong();
    }

    /** To be called with every request. Asks the cluster if it is time. */
    void touch() {
        long now = nanoClock.getAsLong();
        if (enabled && now - askAtNanos >= 0 && asking.compareAndSet(false, true)) {
            ask(endpoints.next(now).uri());
        }
    }

    /** To be called when an endpoint fails, because the leader may have changed. */
    void trouble() {
        long soon = nanoClock.getAsLong() + PAUSE_NANOS;
        if (soon - askAtNanos < 0) {
            askAtNanos = soon;
        }
        touch();
    }

    private void ask(URI endpoint) {
        HttpCall call = HttpCall.get("/v1/cluster", headers);
        Pending.whenDone(transport.send(endpoint, call, TIMEOUT), (reply, failure) -> {
            boolean learned = reply != null && reply.status() == 200 && learn(reply);
            askAtNanos = nanoClock.getAsLong() + (learned ? EVERY_NANOS : PAUSE_NANOS);
            asking.set(false);
        });
    }

    private boolean learn(HttpReply reply) {
        Cluster cluster;
        try {
            cluster = ClusterJson.read(OperationReply.of(reply).json());
        } catch (RuntimeException notACluster) {
            return false;
        }
        List<URI> nodes = new ArrayList<>();
        @Nullable URI leader = null;
        for (Cluster.Node node : cluster.nodes()) {
            URI uri = URI.create(node.url());
            nodes.add(uri);
            leader = cluster.leader().filter(node.id()::equals).isPresent() ? uri : leader;
        }
        if (areElsewhere(nodes)) {
            return true;
        }
        endpoints.learned(nodes, leader);
        return leader != null;
    }

    /** Whether these are loopback addresses of another machine, behind a tunnel or a proxy. Here another cluster may have them. */
    private boolean areElsewhere(List<URI> nodes) {
        Set<Integer> ports = nodes.stream()
                .filter(node -> LOOPBACK.matcher(String.valueOf(node.getHost())).matches())
                .map(Connections::port)
                .collect(Collectors.toSet());
        return !ports.isEmpty()
                && endpoints.configured().stream()
                        .noneMatch(given -> ports.contains(Connections.port(given)) && isThisMachine(given));
    }

    private static boolean isThisMachine(URI endpoint) {
        try {
            return InetAddress.getByName(endpoint.getHost()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
