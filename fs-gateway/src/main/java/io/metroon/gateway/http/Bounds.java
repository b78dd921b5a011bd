package io.metroon.gateway.http;

import java.time.Duration;

/**
 * Limits for clients.
 *
 * @param metadataBytesMax largest body of a metadata request, in bytes
 * @param requestsInFlightMax requests being served at a time; further ones are refused before their body is read
 * @param requestLineBytesMax longest request line in bytes: enough for a percent-encoded path of 4,096 bytes and a
 *     query
 * @param headerBytesMax longest header section, in bytes
 * @param bodyWithin span over which the rate of a request body is measured, and extra time for each write of a
 *     response body
 * @param idleTimeout how long a connection may be silent; longer than any request may wait
 * @param drainTimeout how long requests in flight may take when the gateway stops
 * @param timeout how long a request waits for the service if it doesn't say
 * @param shares limits for one client
 */
public record Bounds(
        int metadataBytesMax,
        int requestsInFlightMax,
        int requestLineBytesMax,
        int headerBytesMax,
        Duration bodyWithin,
        Duration idleTimeout,
        Duration drainTimeout,
        Duration timeout,
        Shares shares) {
    /** The defaults of the HTTP API. The timeout of 4 s lets a client with a timeout of 5 s receive the 504. */
    public static final Bounds DEFAULT = new Bounds(
            8 << 20,
            4_096,
            32 << 10,
            32 << 10,
            Duration.ofSeconds(20),
            Duration.ofSeconds(75),
            Duration.ofSeconds(10),
            Duration.ofSeconds(4),
            Shares.DEFAULT);

    /** The same limits with other shares, requests in flight and idle time. */
    public Bounds with(int requestsMax, Duration idle, Shares other) {
        return new Bounds(
                metadataBytesMax,
                requestsMax,
                requestLineBytesMax,
                headerBytesMax,
                bodyWithin,
                idle,
                drainTimeout,
                timeout,
                other);
    }

    /**
     * Limits for one client, identified by its user or, without users, by its address, so that it can't starve the others.
     *
     * @param requestsMax requests of one client in flight
     * @param servedMax how many of them are served at a time while others use the node; the rest waits
     * @param waitingReadsMax reads of all clients that wait for a revision this node hasn't applied
     * @param waitingReadsOfClientMax the same for one client
     * @param bodyBytesPerSecondMin least rate at which a client sends a request body and reads a response body; 0 for
     *     none
     * @param watchersMax open streams of changes of all clients
     * @param watchersOfClientMax the same for one client
     */
    public record Shares(
            int requestsMax,
            int servedMax,
            int waitingReadsMax,
            int waitingReadsOfClientMax,
            int bodyBytesPerSecondMin,
            int watchersMax,
            int watchersOfClientMax) {
        /** Half of the requests, four served for each processor, half of the waiting reads, 1 KiB a second, half of the watchers. */
        public static final Shares DEFAULT =
                new Shares(2_048, 4 * Runtime.getRuntime().availableProcessors(), 1_024, 512, 1 << 10, 2_048, 1_024);

        /** Shares with the default limits for watchers. */
        public Shares(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin) {
            this(requestsMax, servedMax, waitingReadsMax, waitingReadsOfClientMax, bodyBytesPerSecondMin, 2_048, 1_024);
        }
    }
}
