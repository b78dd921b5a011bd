package io.metroon.gateway.http;

/** Parses the numbers in a request. Not with regular expressions, which take a twentieth of the gateway's time for a small read. */
final class Digits {
    private Digits() {}

    /** The value of a text of 1 to {@code digitsMax} decimal digits of ASCII, at most 18; -1 for any other text. */
    static long parse(String text, int digitsMax) {
        long value = text.isEmpty() || text.length() > digitsMax ? -1 : 0;
        for (int at = 0; at < text.length() && value >= 0; at++) {
            char digit = text.charAt(at);
            value = digit >= '0' && digit <= '9' ? 10 * value + (digit - '0') : -1;
        }
        return value;
    }
}
