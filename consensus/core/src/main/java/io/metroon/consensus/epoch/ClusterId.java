package io.metroon.consensus.epoch;

import java.util.Locale;

/**
 * The identity of a cluster: random, and never changed. Nodes of different clusters do not talk to each other. A backup
 * contains the id of its cluster.
 *
 * @param high bits 0 to 63
 * @param low bits 64 to 127
 */
public record ClusterId(long high, long low) {
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }

    /** As {@link StoreId#parse}. */
    public static ClusterId parse(String text) {
        StoreId bits = StoreId.parse(text);
        return new ClusterId(bits.high(), bits.low());
    }
}
