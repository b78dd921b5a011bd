package io.metroon.client;

import java.net.URI;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for the next attempt. A node that failed is not tried for a while, longer after each failure in a
 * row. A node that sent {@code Retry-After} is not tried until then. Thread-safe.
 */
final class Endpoints {
    private static final long REST_NANOS_MIN = 50_000_000L;
    private static final long REST_NANOS_MAX = 1_000_000_000L;

    /** A firewall may keep the client from all but its proxy, and then each attempt waits for its connection in vain. */
    private static final long UNREACHED_NANOS = 60_000_000_000L;

    private final Routing routing;
    private final List<URI> configured;
    private final Map<URI, Rest> resting = new HashMap<>();
    private final Set<URI> reached = new HashSet<>();

    /** Until when a leader that has failed and never answered is not preferred. */
    private final Map<URI, Long> unreached = new HashMap<>();

    private List<URI> known;
    private List<URI> discovered = List.of();
    private @Nullable URI leader;
    private int turn;
    private volatile boolean reachedANode;

    /** Until when an endpoint is not tried, and the number of failures in a row before the last one. */
    private record Rest(long untilNanos, int failures) {}

    /**
     * The endpoint for the next attempt.
     *
     * @param uri its URL
     * @param waitNanos how long to wait before the attempt; 0 to start at once
     */
    record Choice(URI uri, long waitNanos) {}

    Endpoints(List<URI> configured, Routing routing) {
        this.configured = List.copyOf(configured);
        this.known = this.configured;
        this.routing = routing;
    }

    /**
     * Reads URLs of nodes, several in one string separated by commas.
     *
     * @throws IllegalArgumentException if there is none, or one is not an HTTP or HTTPS URL with only a host and port
     */
    static List<URI> parse(String... urls) {
        List<URI> parsed = Arrays.stream(urls)
                .flatMap(list -> Arrays.stream(list.split(",", -1)))
                .map(String::trim)
                .filter(url -> !url.isEmpty())
                .map(Endpoints::parseOne)
                .toList();
        if (parsed.isEmpty()) {
            throw new IllegalArgumentException("no endpoint given");
        }
        return parsed;
    }

    private static URI parseOne(String url) {
        URI uri = URI.create(url.contains("://") ? url : "http://" + url);
        boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        boolean bare = uri.getRawPath().isEmpty() || uri.getRawPath().equals("/");
        if (!http || !hasAddress(uri) || !bare) {
            throw new IllegalArgumentException("not an endpoint such as http://127.0.0.1:8420: " + url);
        }
        return URI.create(uri.getScheme() + "://" + uri.getRawAuthority());
    }

    /** A URI takes any number as its port, and has no host if the name has an underscore. */
    static boolean hasAddress(URI uri) {
        return uri.getHost() != null && uri.getPort() <= 0xFFFF;
    }

    /** The best endpoint now. If all of them are resting, the one that is available first. */
    synchronized Choice next(long nowNanos) {
        URI best = preferred(nowNanos);
        long bestWait = wait(best, nowNanos);
        for (int i = 0; i < known.size() && bestWait > 0; i++) {
            URI other = known.get((turn + i) % known.size());
            long wait = wait(other, nowNanos);
            if (wait < bestWait) {
                best = other;
                bestWait = wait;
            }
        }
        return new Choice(best, bestWait);
    }

    private URI preferred(long nowNanos) {
        if (routing == Routing.LEADER && leader != null && !isUnreached(leader, nowNanos)) {
            return leader;
        }
        URI inTurn = known.get(turn % known.size());
        if (routing == Routing.SPREAD) {
            turn = (turn + 1) % known.size();
        }
        return inTurn;
    }

    private boolean isUnreached(URI endpoint, long nowNanos) {
        Long until = unreached.get(endpoint);
        return until != null && until - nowNanos > 0;
    }

    private long wait(URI endpoint, long nowNanos) {
        Rest rest = resting.get(endpoint);
        return rest == null ? 0 : Math.max(0, rest.untilNanos - nowNanos);
    }

    /** Records a reply. While no leader is known, calls stay with this endpoint. */
    synchronized void answered(URI endpoint) {
        resting.remove(endpoint);
        if (reached.add(endpoint)) {
            unreached.remove(endpoint);
        }
        if (routing == Routing.LEADER) {
            turn = Math.max(0, known.indexOf(endpoint));
        }
    }

    /** Records a reply or an event with a revision, which no proxy makes up. */
    void reachedANode() {
        reachedANode = true;
    }

    /** Whether the endpoints have ever led to a node, and so are no typo. */
    boolean hasReachedANode() {
        return reachedANode;
    }

    /** Records a failure. The endpoint rests for 50 ms, doubled with each failure in a row up to 1 s. */
    synchronized void failed(URI endpoint, long nowNanos) {
        Rest before = resting.get(endpoint);
        int failures = before == null ? 0 : before.failures + 1;
        long rest = Math.min(REST_NANOS_MAX, REST_NANOS_MIN << Math.min(failures, 5));
        resting.put(endpoint, new Rest(nowNanos + rest, failures));
        if (endpoint.equals(leader) && !reached.contains(endpoint)) {
            unreached.put(endpoint, nowNanos + UNREACHED_NANOS);
        }
    }

    /** Lets an endpoint rest until a time that it asked for. */
    synchronized void rest(URI endpoint, long untilNanos) {
        resting.put(endpoint, new Rest(untilNanos, 0));
    }

    /** Sets the nodes and the leader that the cluster reported. The configured endpoints remain. */
    synchronized void learned(List<URI> nodes, @Nullable URI leading) {
        Set<URI> all = new LinkedHashSet<>(configured);
        all.addAll(nodes);
        known = List.copyOf(all);
        discovered = List.copyOf(nodes);
        resting.keySet().retainAll(all);
        reached.retainAll(all);
        unreached.keySet().retainAll(all);
        leader = leading;
    }

    synchronized List<URI> discovered() {
        return discovered;
    }

    synchronized List<URI> known() {
        return known;
    }
}
