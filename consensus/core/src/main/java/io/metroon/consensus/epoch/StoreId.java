package io.metroon.consensus.epoch;

import java.util.Locale;

/**
 * The identity of a data directory: random, created when it is formatted. A wiped disk gets a new one, so it can't vote
 * as the member whose votes it lost.
 *
 * @param high bits 0 to 63
 * @param low bits 64 to 127
 */
public record StoreId(long high, long low) {
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }

    /**
     * Reads what {@link #toString} writes.
     *
     * @throws IllegalArgumentException naming any other text
     */
    public static StoreId parse(String text) {
        if (!text.matches("[0-9a-f]{32}")) {
            throw new IllegalArgumentException("\"" + text + "\" is not an identity of 32 hexadecimal digits");
        }
        return new StoreId(Long.parseUnsignedLong(text, 0, 16, 16), Long.parseUnsignedLong(text, 16, 32, 16));
    }
}
