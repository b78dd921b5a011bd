package io.metroon.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Follows the changes at a path. When a stream ends, another node continues it after the last event that is complete. So no
 * change is lost or repeated, whatever happens to nodes and connections. Its steps follow each other, so no state is shared
 * between threads.
 */
final class Watching {
    /** Watch from the newest revision. */
    static final long FROM_NOW = -1;

    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final int DOUBLINGS_MAX = 5;

    private final Connection connection;
    private final String target;
    private final EventDelivery delivery;
    private final Runnable broken;
    private final long deadlineNanos;

    /** The nodes that have failed for a certificate since the last stream. */
    private final Set<URI> rejecting = new HashSet<>();

    private int turn = ThreadLocalRandom.current().nextInt(1 << 16);
    private int failures;
    private long rejectedNanos;
    private boolean everConnected;
    private volatile long told;

    /**
     * How to reach the cluster.
     *
     * @param headers of every request
     * @param attemptTimeout how long one node may take to answer
     * @param timeout how long all nodes together may take to answer for the first time, or refuse a certificate
     * @param inFlight whether the client is closed
     */
    record Connection(
            Transport transport,
            Endpoints endpoints,
            Discovery discovery,
            Map<String, String> headers,
            Duration attemptTimeout,
            Duration timeout,
            InFlightCalls inFlight) {}

    /** Watches a path after a revision, once it is started. Runs {@code broken} whenever a stream has ended. */
    Watching(Connection connection, MetroonPath path, long after, EventDelivery delivery, Runnable broken) {
        this.broken = broken;
        this.connection = connection;
        this.delivery = delivery;
        target = "/v1/watch" + path.encoded();
        told = after;
        deadlineNanos = System.nanoTime() + connection.timeout().toNanos();
    }

    void start() {
        connection.inFlight().add(delivery);
        next();
    }

    private void end(@Nullable Throwable cause) {
        delivery.end(cause);
        connection.inFlight().remove(delivery);
    }

    private void next() {
        if (delivery.isCancelled() || connection.inFlight().isClosed()) {
            end(null);
            return;
        }
        connection.discovery().touch();
        // Any node will do, so that watchers don't all burden the leader.
        List<URI> nodes = connection.endpoints().known();
        URI node = nodes.get(turn++ % nodes.size());
        HttpCall call = HttpCall.get(told == FROM_NOW ? target : target + "?after=" + told, connection.headers());
        Events events = new Events();
        Pending.whenDone(
                connection.transport().follow(node, call, connection.attemptTimeout(), events),
                (reply, failure) -> ended(node, nodes.size(), events, reply, failure));
    }

    /** Takes the events of one stream. */
    private final class Events implements Transport.ByteSink {
        private final EventStream stream = new EventStream();
        private boolean begun;

        @Override
        public void begin(HttpReply head) {
            // Whether it is a stream of events shows with the first one.
        }

        @Override
        public void canStopBy(Runnable stop) {
            // On a quiet path, the stream would keep its place at the node until the next sign of life.
            delivery.onCancel(stop);
        }

        @Override
        public CompletableFuture<Void> take(byte[] bytes) {
            if (delivery.isCancelled()) {
                return CompletableFuture.failedFuture(new UncheckedIOException(new IOException("no longer wanted")));
            }
            try {
                List<WatchEvent> events = stream.read(bytes);
                if (!events.isEmpty()) {
                    begun = true;
                    everConnected = true;
                    connection.endpoints().reachedANode();
                    told = events.get(events.size() - 1).revision();
                }
                return delivery.add(events);
            } catch (RuntimeException malformed) {
                return CompletableFuture.failedFuture(malformed);
            }
        }
    }

    private void ended(URI node, int nodes, Events events, @Nullable HttpReply reply, @Nullable Throwable failure) {
        if (delivery.isCancelled() || connection.inFlight().isClosed()) {
            end(null);
            return;
        }
        if (reply != null
                && reply.status() >= 300
                && !reply.nothingHappened()
                && !reply.unknown()
                && !hasLostRoute(reply)) {
            end(OperationReply.of(reply.ofOwnRoute()).refusal());
            return;
        }
        if (events.begun || !everConnected) {
            try {
                broken.run();
            } catch (RuntimeException | Error thrown) {
                end(thrown);
                return;
            }
        }
        failures = events.begun ? 0 : failures + 1;
        connection.discovery().trouble();
        if (isRejected(node, nodes, events, failure) || (!everConnected && System.nanoTime() - deadlineNanos >= 0)) {
            String last = reply != null
                    ? OperationReply.of(reply).detail()
                    : failure == null
                            ? ""
                            : String.valueOf(Pending.cause(failure).getMessage());
            end(new UnavailableException(
                    "no node of " + connection.endpoints().known() + " could answer; last: " + last));
        } else if (failures < nodes) {
            next();
        } else {
            Duration pause = PAUSE_MIN.multipliedBy(1L << Math.min(failures - nodes, DOUBLINGS_MAX));
            connection.transport().schedule(pause, this::next);
        }
    }

    private boolean hasLostRoute(HttpReply reply) {
        return reply.isOfProxy() && connection.endpoints().hasReachedANode();
    }

    /** Whether this node and most others have failed for a certificate, for longer than a renewal takes. One node's trouble may pass. */
    private boolean isRejected(URI node, int nodes, Events events, @Nullable Throwable failure) {
        if (events.begun) {
            rejecting.clear();
            return false;
        } else if (failure == null
                || !(Pending.cause(failure) instanceof TransportFailure known)
                || known.tls() != TransportFailure.Handshake.REJECTED) {
            return false;
        }
        long now = System.nanoTime();
        rejectedNanos = rejecting.size() > nodes / 2 ? rejectedNanos : now;
        rejecting.add(node);
        return now - rejectedNanos >= connection.timeout().toNanos();
    }
}
