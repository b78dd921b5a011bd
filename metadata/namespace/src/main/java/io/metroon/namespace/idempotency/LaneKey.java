package io.metroon.namespace.idempotency;

import io.metroon.namespace.bytes.Digits;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key of a client that numbers its requests: {@code session:REVISION.RANDOM/LANE/NUMBER}. A session has
 * a lane for each request that the client has in flight. In each lane, every request has a higher number than the one
 * before. RFC 8881, section 2.10.6, calls lanes slots; here a slot is a place in the log.
 *
 * @param begun a revision that the client had seen when it began the session
 * @param lane names the session and the lane
 * @param number of the request in its lane, 1 or more
 */
record LaneKey(long begun, String lane, long number) {
    private static final String PREFIX = "session:";
    private static final int RANDOM_CHARACTERS = 16;
    private static final int LANE_DIGITS_MAX = 9;
    private static final int DIGITS_MAX = 18;

    /** Reads a key; null for an ordinary one, which is any other text. */
    static @Nullable LaneKey parse(String key) {
        if (!key.startsWith(PREFIX)) {
            return null;
        }
        // Not a regular expression, which is slow for something that every node does for every change.
        int dot = key.indexOf('.');
        int beforeLane = dot + 1 + RANDOM_CHARACTERS;
        int beforeNumber = key.lastIndexOf('/');
        long begun = Digits.parse(key, PREFIX.length(), dot, DIGITS_MAX);
        long number = Digits.parse(key, beforeNumber + 1, key.length(), DIGITS_MAX);
        boolean matches = begun >= 0
                && key.startsWith("/", beforeLane)
                && isBase64Url(key, dot + 1, beforeLane)
                && Digits.parse(key, beforeLane + 1, beforeNumber, LANE_DIGITS_MAX) >= 0
                && number > 0
                && key.charAt(beforeNumber + 1) != '0';
        return matches ? new LaneKey(begun, key.substring(PREFIX.length(), beforeNumber), number) : null;
    }

    private static boolean isBase64Url(String key, int from, int to) {
        for (int at = from; at < to; at++) {
            char c = key.charAt(at);
            if (c > 'z' || !(Character.isLetterOrDigit(c) || c == '-' || c == '_')) {
                return false;
            }
        }
        return true;
    }
}
