package io.metroon.node.content;

import io.metroon.content.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether the endpoint in {@code node.yaml} is the store that the log names. It may be another name of that store, or a former store
 * with a copy of all objects, so only a new object can tell them apart. Thread-safe; one thread compares.
 */
final class OwnEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(OwnEndpoint.class);
    private static final int SWEEPS_PER_ATTEMPT = 10;

    private final String object;
    private final long pauseNanos;

    /** The URL in the log at the last comparison that had a result. */
    private String compared = "";

    /** That URL, if it is of another store. */
    private volatile String differing = "";

    private long nextNanos = System.nanoTime();

    OwnEndpoint(int node, long sweepMillis) {
        object = "comparison-" + node;
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(SWEEPS_PER_ATTEMPT * sweepMillis);
    }

    /** Compares until the two are found to be one store. Blocks. */
    void compare(Placement now) {
        if (!Placement.changesEndpoint(now.location(), now.logged())
                || (compared.equals(now.logged()) && differing.isEmpty())
                || System.nanoTime() - nextNanos < 0) {
            return;
        }
        byte[] drawn = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
        try (ObjectStore own = ObjectStore.open(now.location());
                ObjectStore logged = ObjectStore.open(now.logged())) {
            // If the log's endpoint is out of reach, this fails before a write costs anything.
            Optional<byte[]> unused = logged.get(object, 1);
            own.put(object, drawn);
            try {
                boolean same =
                        Arrays.equals(drawn, logged.get(object, drawn.length).orElse(null));
                differing = same ? "" : now.logged();
                compared = now.logged();
            } finally {
                own.delete(object);
            }
        } catch (IOException e) {
            // A node may have its own endpoint because it can't reach the other.
            LOG.debug("the endpoint of node.yaml can't be compared with that of the log", e);
        } finally {
            nextNanos = System.nanoTime() + pauseNanos;
        }
    }

    List<String> alarms(Placement now) {
        return !differing.isEmpty() && differing.equals(now.logged())
                ? List.of("the endpoint in node.yaml is another store than the cluster's, so the other nodes can't read"
                        + " what this one writes. Correct it, and copy the new objects of that store to the cluster's")
                : List.of();
    }
}
