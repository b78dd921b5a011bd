package io.metroon.client;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Asks {@code /v1/cluster} for the nodes and the leader: with the first call, then every 30 s while the client is used,
 * and after failures, at most every 250 ms. If that fails, the last answer holds. Thread-safe.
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
    private volatile @Nullable Told last;

    private record Told(Cluster cluster, URI by) {}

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
        CompletableFuture<Boolean> asked = clusterAt(endpoint).thenCompose(answer -> {
            answer.ifPresent(cluster -> last = new Told(cluster, endpoint));
            // Without an answer, a node that has missed its check may be the only one left.
            return Optional.ofNullable(last)
                    .map(this::learn)
                    .orElse(CompletableFuture.completedFuture(null))
                    .thenApply(learned -> answer.flatMap(Cluster::leader).isPresent());
        });
        Pending.whenDone(asked, (hasLeader, failure) -> {
            askAtNanos = nanoClock.getAsLong() + (Boolean.TRUE.equals(hasLeader) ? EVERY_NANOS : PAUSE_NANOS);
            asking.set(false);
        });
    }

    /** Empty if no node answers there. */
    private CompletableFuture<Optional<Cluster>> clusterAt(URI endpoint) {
        return transport
                .send(endpoint, HttpCall.get("/v1/cluster", headers), TIMEOUT)
                .thenApply(reply -> reply.status() == 200
                        ? Optional.of(ClusterJson.read(OperationReply.of(reply).json()))
                        : Optional.<Cluster>empty())
                .exceptionally(failure -> Optional.empty());
    }

    private CompletableFuture<Void> learn(Told told) {
        Cluster cluster = told.cluster;
        Map<Cluster.Node, CompletableFuture<Boolean>> usable = new LinkedHashMap<>();
        cluster.nodes().forEach(node -> usable.put(node, isUsable(URI.create(node.url()), told)));
        return CompletableFuture.allOf(usable.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    usable.values().removeIf(one -> !one.join());
                    adopt(usable.keySet(), cluster.leader());
                });
    }

    private void adopt(Set<Cluster.Node> usable, Optional<String> leading) {
        List<URI> nodes = new ArrayList<>();
        @Nullable URI leader = null;
        for (Cluster.Node node : usable) {
            URI uri = URI.create(node.url());
            nodes.add(uri);
            leader = leading.filter(node.id()::equals).isPresent() ? uri : leader;
        }
        endpoints.learned(nodes, leader);
    }

    /** Behind a tunnel or a proxy, a loopback address is one of another machine. Here another cluster may have it. */
    private CompletableFuture<Boolean> isUsable(URI node, Told told) {
        if (endpoints.known().contains(node)) {
            return CompletableFuture.completedFuture(true);
        }
        if (!Endpoints.hasAddress(node)) {
            return CompletableFuture.completedFuture(false);
        }
        if ("https".equals(told.by.getScheme()) && !"https".equals(node.getScheme())) {
            // Past a proxy that ends TLS, login and content would go in the clear.
            return CompletableFuture.completedFuture(false);
        }
        if (!LOOPBACK.matcher(node.getHost()).matches()) {
            return CompletableFuture.completedFuture(true);
        }
        if (!isThisMachine(told.by)) {
            // The check would send the login to whatever listens there.
            return CompletableFuture.completedFuture(false);
        }
        return clusterAt(node)
                .thenApply(there ->
                        there.filter(one -> one.id().equals(told.cluster.id())).isPresent());
    }

    private static boolean isThisMachine(URI endpoint) {
        try {
            return InetAddress.getByName(endpoint.getHost()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
