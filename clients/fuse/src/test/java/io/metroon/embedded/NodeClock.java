package io.metroon.embedded;

import java.time.Duration;

/** The clock by which the leases of a node end. */
public record NodeClock(InMemoryNode node) {
    /** Lets the life and the grace of all leases pass. */
    public void outlastLeases() {
        node.namespace.skip(Duration.ofSeconds(21));
        node.namespace.skip(Duration.ofSeconds(11));
    }
}
