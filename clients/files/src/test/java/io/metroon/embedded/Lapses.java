package io.metroon.embedded;

import java.time.Duration;

/** Moves the clock of a node, which only this package can reach. */
public final class Lapses {
    private Lapses() {}

    /** One on which no lease ends by itself. */
    public static InMemoryNode nodeWithAStoppedClock() {
        return InMemoryNode.start(() -> 0);
    }

    /** Lets the life and the grace of all leases pass. */
    public static void outlastLeases(InMemoryNode node) {
        node.namespace.skip(Duration.ofSeconds(21));
        node.namespace.skip(Duration.ofSeconds(11));
    }
}
