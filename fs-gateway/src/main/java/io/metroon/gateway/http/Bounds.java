package io.metroon.gateway.http;

import java.time.Duration;

/** Limits for clients. {@link GatewayConfig} has the defaults, and says why this is no record. */
public final class Bounds extends GatewayConfig.Bounds {
    /** The defaults of the HTTP API. The timeout of 4 s lets a client with a timeout of 5 s receive the 504. */
    public static final Bounds DEFAULT = new Bounds(GatewayConfig.Bounds.DEFAULT, Shares.DEFAULT);

    /**
     * Sets every limit.
     *
     * @param metadataBytesMax largest body of a metadata request, in bytes
     * @param requestsInFlightMax requests being served at a time; further ones are refused before their body is read
     * @param requestLineBytesMax longest request line in bytes: enough for a percent-encoded path of 4,096 bytes and a
     *     query
     * @param headerBytesMax longest header section, in bytes
     * @param bodyWithin span over which the rate of a request body is measured, and extra time for each write of a
     *     response body
     * @param idleTimeout how long a connection may be silent while the gateway waits for its client
     * @param drainTimeout how long requests in flight may take when the gateway stops
     * @param timeout how long a request waits for the service if it doesn't say
     * @param shares limits for one client
     */
    public Bounds(
            int metadataBytesMax,
            int requestsInFlightMax,
            int requestLineBytesMax,
            int headerBytesMax,
            Duration bodyWithin,
            Duration idleTimeout,
            Duration drainTimeout,
            Duration timeout,
            Shares shares) {
        super(
                metadataBytesMax,
                requestsInFlightMax,
                requestLineBytesMax,
                headerBytesMax,
                bodyWithin,
                idleTimeout,
                drainTimeout,
                timeout,
                shares);
    }

    private Bounds(GatewayConfig.Bounds same, Shares shares) {
        this(
                same.metadataBytesMax(),
                same.requestsInFlightMax(),
                same.requestLineBytesMax(),
                same.headerBytesMax(),
                same.bodyWithin(),
                same.idleTimeout(),
                same.drainTimeout(),
                same.timeout(),
                shares);
    }

    @Override
    public Shares shares() {
        return (Shares) super.shares();
    }

    /** The same limits with other shares, requests in flight and idle time. */
    public Bounds with(int requestsMax, Duration idle, Shares other) {
        return new Bounds(super.with(requestsMax, idle, other), other);
    }

    /** Limits for one client, identified by its user or, without users, by its address, so that it can't starve the others. */
    public static final class Shares extends GatewayConfig.Shares {
        /** Half of the requests, four served for each processor, half of the waiting reads, 1 KiB a second, half of the watchers. */
        public static final Shares DEFAULT = new Shares(GatewayConfig.Shares.DEFAULT);

        /**
         * Sets every share.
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
        public Shares(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin,
                int watchersMax,
                int watchersOfClientMax) {
            super(
                    requestsMax,
                    servedMax,
                    waitingReadsMax,
                    waitingReadsOfClientMax,
                    bodyBytesPerSecondMin,
                    watchersMax,
                    watchersOfClientMax);
        }

        /** Shares with the default limits for watchers. */
        public Shares(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin) {
            super(requestsMax, servedMax, waitingReadsMax, waitingReadsOfClientMax, bodyBytesPerSecondMin);
        }

        private Shares(GatewayConfig.Shares same) {
            this(
                    same.requestsMax(),
                    same.servedMax(),
                    same.waitingReadsMax(),
                    same.waitingReadsOfClientMax(),
                    same.bodyBytesPerSecondMin(),
                    same.watchersMax(),
                    same.watchersOfClientMax());
        }
    }
}
