package io.metroon.client.loopback;

/** A fault of a node in one request. */
public enum Fault {
    /** Replies 503 without executing the request. */
    UNAVAILABLE,
    /** Replies 503 with {@link LoopbackNode#retryAfter Retry-After} without executing the request. */
    UNAVAILABLE_FOR_A_WHILE,
    /** Executes the request, then replies 503 in plain text, as Envoy does when a node closes the connection. */
    PROXY_LOST_REPLY,
    /** Replies 504 without executing the request. */
    TIMEOUT_BEFORE,
    /** Executes the request, then replies 504. */
    TIMEOUT_AFTER,
    /** Closes the connection without executing the request. */
    DROP_BEFORE,
    /** Executes the request, then closes the connection. */
    DROP_AFTER,
    /** Closes the connection in the middle of a download; otherwise like {@link #DROP_BEFORE}. */
    DROP_HALFWAY,
    /** Never replies and does not execute the request. */
    HANG_BEFORE,
    /** Executes the request and never replies. */
    HANG_AFTER;

    boolean acts() {
        return this == PROXY_LOST_REPLY || this == TIMEOUT_AFTER || this == DROP_AFTER || this == HANG_AFTER;
    }
}
