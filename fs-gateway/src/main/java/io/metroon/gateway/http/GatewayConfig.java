package io.metroon.gateway.http;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The types that a node's {@code HttpSettings} returned in the release 894748ab. The next release returned types of other names, and a
 * method has only one return type. So those types extend these, which is why none is a record, and programs of both releases compile
 * and link. New code uses the subclasses.
 */
public final class GatewayConfig {
    private GatewayConfig() {}

    /** See {@link io.metroon.gateway.http.Bounds}. */
    public static class Bounds {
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

        private record BoundsValues(
                int metadataBytesMax,
                int requestsInFlightMax,
                int requestLineBytesMax,
                int headerBytesMax,
                Duration bodyWithin,
                Duration idleTimeout,
                Duration drainTimeout,
                Duration timeout,
                Shares shares) {}

        private final BoundsValues values;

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
            values = new BoundsValues(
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

        public Bounds with(int requestsMax, Duration idle, Shares other) {
            return new Bounds(
                    metadataBytesMax(),
                    requestsMax,
                    requestLineBytesMax(),
                    headerBytesMax(),
                    bodyWithin(),
                    idle,
                    drainTimeout(),
                    timeout(),
                    other);
        }

        public int metadataBytesMax() {
            return values.metadataBytesMax();
        }

        public int requestsInFlightMax() {
            return values.requestsInFlightMax();
        }

        public int requestLineBytesMax() {
            return values.requestLineBytesMax();
        }

        public int headerBytesMax() {
            return values.headerBytesMax();
        }

        public Duration bodyWithin() {
            return values.bodyWithin();
        }

        public Duration idleTimeout() {
            return values.idleTimeout();
        }

        public Duration drainTimeout() {
            return values.drainTimeout();
        }

        public Duration timeout() {
            return values.timeout();
        }

        public Shares shares() {
            return values.shares();
        }

        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof Bounds that && values.equals(that.values);
        }

        @Override
        public final int hashCode() {
            return values.hashCode();
        }

        @Override
        public final String toString() {
            return values.toString().replaceFirst("Values", "");
        }
    }

    /** See {@link io.metroon.gateway.http.Bounds.Shares}. */
    public static class Shares {
        public static final Shares DEFAULT =
                new Shares(2_048, 4 * Runtime.getRuntime().availableProcessors(), 1_024, 512, 1 << 10);

        private record SharesValues(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin,
                int watchersMax,
                int watchersOfClientMax) {}

        private final SharesValues values;

        public Shares(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin,
                int watchersMax,
                int watchersOfClientMax) {
            values = new SharesValues(
                    requestsMax,
                    servedMax,
                    waitingReadsMax,
                    waitingReadsOfClientMax,
                    bodyBytesPerSecondMin,
                    watchersMax,
                    watchersOfClientMax);
        }

        public Shares(
                int requestsMax,
                int servedMax,
                int waitingReadsMax,
                int waitingReadsOfClientMax,
                int bodyBytesPerSecondMin) {
            this(requestsMax, servedMax, waitingReadsMax, waitingReadsOfClientMax, bodyBytesPerSecondMin, 2_048, 1_024);
        }

        public int requestsMax() {
            return values.requestsMax();
        }

        public int servedMax() {
            return values.servedMax();
        }

        public int waitingReadsMax() {
            return values.waitingReadsMax();
        }

        public int waitingReadsOfClientMax() {
            return values.waitingReadsOfClientMax();
        }

        public int bodyBytesPerSecondMin() {
            return values.bodyBytesPerSecondMin();
        }

        public int watchersMax() {
            return values.watchersMax();
        }

        public int watchersOfClientMax() {
            return values.watchersOfClientMax();
        }

        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof Shares that && values.equals(that.values);
        }

        @Override
        public final int hashCode() {
            return values.hashCode();
        }

        @Override
        public final String toString() {
            return values.toString().replaceFirst("Values", "");
        }
    }

    /** See {@code io.metroon.gateway.server.GatewayConfig.Origins}. */
    public static class Origins {
        public static final Origins DEFAULT = new Origins(List.of(), List.of("127.0.0.0/8", "::1"), Set.of());

        private record OriginsValues(List<URI> publicUrls, List<String> trustedProxies, Set<String> cors) {}

        private final OriginsValues values;

        public Origins(List<URI> publicUrls, List<String> trustedProxies, Set<String> cors) {
            values = new OriginsValues(List.copyOf(publicUrls), List.copyOf(trustedProxies), Set.copyOf(cors));
        }

        public List<URI> publicUrls() {
            return values.publicUrls();
        }

        public List<String> trustedProxies() {
            return values.trustedProxies();
        }

        public Set<String> cors() {
            return values.cors();
        }

        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof Origins that && values.equals(that.values);
        }

        @Override
        public final int hashCode() {
            return values.hashCode();
        }

        @Override
        public final String toString() {
            return values.toString().replaceFirst("Values", "");
        }
    }
}
