package io.metroon.namespace.idempotency;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final Pattern FORM =
            Pattern.compile(PREFIX + "((\\d{1,18})\\.[\\w-]{16}/\\d{1,9})/([1-9]\\d{0,17})");

    /** Reads a key; null for an ordinary one, which is any other text. */
    static @Nullable LaneKey parse(String key) {
        if (!key.startsWith(PREFIX)) {
            return null;
        }
        Matcher parts = FORM.matcher(key);
        return parts.matches()
                ? new LaneKey(Long.parseLong(parts.group(2)), parts.group(1), Long.parseLong(parts.group(3)))
                : null;
    }
}
