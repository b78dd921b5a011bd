package io.metroon.gateway.http;

import io.vertx.core.http.HttpHeaders;

/** Header names that Vert.x doesn't define. */
public final class HeaderNames {
    /** Revision of the response. */
    public static final CharSequence REVISION = HttpHeaders.createOptimized("metroon-revision");
    /** Number of the cluster configuration. */
    public static final CharSequence EPOCH = HttpHeaders.createOptimized("metroon-epoch");
    /** The node that answered. */
    public static final CharSequence NODE = HttpHeaders.createOptimized("metroon-node");
    /** Read level. */
    public static final CharSequence READ = HttpHeaders.createOptimized("metroon-read");
    /** A past revision to read at; reserved. */
    public static final CharSequence AT = HttpHeaders.createOptimized("metroon-at");
    /** Identifies one attempt to change something, so that retries don't repeat it. */
    public static final CharSequence IDEMPOTENCY_KEY = HttpHeaders.createOptimized("idempotency-key");
    /** Marks a response that repeats the first one. */
    public static final CharSequence IDEMPOTENCY_REPLAYED = HttpHeaders.createOptimized("idempotency-replayed");
    /** RFC 7240. */
    public static final CharSequence PREFER = HttpHeaders.createOptimized("prefer");
    /** RFC 9218. */
    public static final CharSequence PRIORITY = HttpHeaders.createOptimized("priority");
    /** Tokens of locks that the client holds. */
    public static final CharSequence LOCK_TOKEN = HttpHeaders.createOptimized("metroon-lock-token");
    /** The last event that the client of an event stream has seen. */
    public static final CharSequence LAST_EVENT_ID = HttpHeaders.createOptimized("last-event-id");
    /** Tells proxies such as nginx to pass a stream on at once. */
    public static final CharSequence ACCEL_BUFFERING = HttpHeaders.createOptimized("x-accel-buffering");
    /** Fencing token of a lock. */
    public static final CharSequence FENCE = HttpHeaders.createOptimized("metroon-fence");
    /** A part of the content. */
    public static final CharSequence RANGE = HttpHeaders.createOptimized("range");
    /** The state that a range must belong to. */
    public static final CharSequence IF_RANGE = HttpHeaders.createOptimized("if-range");
    /** The time since which an entry must not have changed. */
    public static final CharSequence IF_UNMODIFIED_SINCE = HttpHeaders.createOptimized("if-unmodified-since");
    /** Forbids browsers to guess the content type. */
    public static final CharSequence CONTENT_TYPE_OPTIONS = HttpHeaders.createOptimized("x-content-type-options");
    /** Restricts what a browser does with the response. */
    public static final CharSequence CONTENT_SECURITY_POLICY = HttpHeaders.createOptimized("content-security-policy");

    private HeaderNames() {}
}
