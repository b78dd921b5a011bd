package io.metroon.cluster;

import org.jspecify.annotations.Nullable;

/**
 * One request as its client saw it.
 *
 * @param request the request
 * @param result the answer; absent if the client never learned whether the change took effect
 * @param revision at which the node answered
 * @param began start of the first attempt, nanoseconds of the monotonic clock
 * @param ended when the answer arrived; {@link Long#MAX_VALUE} without one
 * @param attempts how often it was sent
 * @param abandoned whether the client gave up at first, and learned the outcome only at the end
 */
record Observed(
        Request request,
        Request.@Nullable Result result,
        long revision,
        long began,
        long ended,
        int attempts,
        boolean abandoned) {
    /** The history at the end of the load, in which abandoned requests have no answer. */
    Observed atTheTime() {
        return abandoned ? new Observed(request, null, -1, began, Long.MAX_VALUE, attempts, true) : this;
    }

    boolean isKnown() {
        return result != null;
    }

    boolean isChange() {
        return request instanceof Change;
    }
}
