package io.metroon.namespace.bytes;

/** Parses the numbers in a request. Not with regular expressions, which take a twentieth of the gateway's time for a small read. */
public final class Digits {
    private Digits() {}

    /** The value of a text of 1 to {@code digitsMax} decimal digits of ASCII, at most 18; -1 for any other text. */
    public static long parse(String text, int digitsMax) {
        return parse(text, 0, text.length(), digitsMax);
    }

    /** The same for a part of a text. */
    public static long parse(String text, int from, int to, int digitsMax) {
        long value = from < to && to - from <= digitsMax ? 0 : -1;
        for (int at = from; at < to && value >= 0; at++) {
            char digit = text.charAt(at);
            value = digit >= '0' && digit <= '9' ? 10 * value + (digit - '0') : -1;
        }
        return value;
    }
}
