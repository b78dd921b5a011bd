package io.metroon.namespace.model.object;

import io.metroon.namespace.model.Stat;
import java.util.List;

/**
 * The conditions of a request on an object. Tags are without quotes, and {@code *} is any. Dates count only without the tags of
 * their kind (RFC 9110, 13.2.2).
 *
 * @param ifMatch empty for no condition, as the next
 * @param unmodifiedSince in seconds since 1970, as the next
 */
public record ObjectMatch(List<String> ifMatch, List<String> ifNoneMatch, long unmodifiedSince, long modifiedSince) {
    public static final ObjectMatch NONE = new ObjectMatch(List.of(), List.of(), Long.MAX_VALUE, Long.MIN_VALUE);

    /** Whether If-Match or If-Unmodified-Since holds. */
    public boolean isExpected(Stat object) {
        return ifMatch.isEmpty() ? seconds(object) <= unmodifiedSince : matches(ifMatch, object);
    }

    /** Whether If-None-Match or If-Modified-Since holds. */
    public boolean isModified(Stat object) {
        return ifNoneMatch.isEmpty() ? seconds(object) > modifiedSince : !matches(ifNoneMatch, object);
    }

    private static boolean matches(List<String> tags, Stat object) {
        return tags.contains("*") || tags.contains(ObjectInfo.of(object).etag());
    }

    private static long seconds(Stat object) {
        return Math.floorDiv(object.mtimeNanos(), 1_000_000_000L);
    }
}
