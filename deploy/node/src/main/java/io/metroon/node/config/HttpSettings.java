package io.metroon.node.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.Bounds.Shares;
import io.metroon.gateway.server.GatewayConfig.Origins;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code http}: how clients reach a node, and the limits for them. An absent value means the default.
 *
 * @param publicUrls the URLs of the cluster behind a reverse proxy, as {@code scheme://host[:port]}. Default: none.
 * @param trustedProxies addresses and networks whose {@code Forwarded} and {@code X-Forwarded-*} are trusted. Default:
 *     this machine.
 * @param corsOrigins other origins whose web pages may read responses and change files. Default: none.
 * @param connectionsMax open connections, without the spare ones; never more than half of the process's file descriptors. Default:
 *     {@code 4096}.
 * @param idleSeconds how long a connection may be silent; 48 times as long while the node works on a request that has
 *     arrived whole. At least 61, since a request may wait for 60. Default: {@code 75}.
 * @param requestsMax requests in flight. Default: {@code 4096}.
 * @param requestsOfClientMax requests of one client in flight. Default: half of {@code requestsMax}.
 * @param servedOfClientMax requests of one client that are served at a time while others use the node. Default: four
 *     for each processor.
 * @param waitingReadsMax reads that wait for a revision that the node has not applied yet. Default: a quarter of
 *     {@code requestsMax}.
 * @param waitingReadsOfClientMax such reads of one client. Default: half of {@code waitingReadsMax}.
 * @param bodyBytesPerSecondMin the minimum rate of an upload or download, after 20 s of grace; 0 for none. Default:
 *     {@code 1024}.
 * @param watchersMax open watches. Default: half of {@code connectionsMax}.
 * @param watchersOfClientMax open watches of one client. Default: half of {@code watchersMax}.
 * @param tls another certificate for clients than for nodes. With {@code authority}, clients must present a
 *     certificate. Default: that of {@code tls}.
 * @param identityProvider a provider whose JSON Web Tokens log users in. Default: none.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HttpSettings(
        @Nullable List<String> publicUrls,
        @Nullable List<String> trustedProxies,
        @Nullable List<String> corsOrigins,
        @Nullable Integer connectionsMax,
        @Nullable Integer idleSeconds,
        @Nullable Integer requestsMax,
        @Nullable Integer requestsOfClientMax,
        @Nullable Integer servedOfClientMax,
        @Nullable Integer waitingReadsMax,
        @Nullable Integer waitingReadsOfClientMax,
        @Nullable Integer bodyBytesPerSecondMin,
        @Nullable Integer watchersMax,
        @Nullable Integer watchersOfClientMax,
        @Nullable TlsFiles tls,
        @Nullable IdentitySettings identityProvider)
        implements ReleasedHttpSettings {
    /** All defaults. */
    public static final HttpSettings DEFAULT =
            new HttpSettings(null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);

    /** Defaults, for a cluster with these URLs. */
    public static HttpSettings of(List<String> publicUrls) {
        return new HttpSettings(
                publicUrls, null, null, null, null, null, null, null, null, null, null, null, null, null, null);
    }

    private static final int CONNECTIONS_MAX = 4_096;
    private static final int IDLE_SECONDS_MIN = 61;

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException with a sentence that names the offending value
     */
    @JsonCreator
    public HttpSettings {
        requireAtLeast("connectionsMax", connectionsMax, 1);
        requireAtLeast("idleSeconds", idleSeconds, IDLE_SECONDS_MIN);
        requireAtLeast("requestsMax", requestsMax, 1);
        requireAtLeast("requestsOfClientMax", requestsOfClientMax, 1);
        requireAtLeast("servedOfClientMax", servedOfClientMax, 1);
        requireAtLeast("waitingReadsMax", waitingReadsMax, 1);
        requireAtLeast("waitingReadsOfClientMax", waitingReadsOfClientMax, 1);
        requireAtLeast("bodyBytesPerSecondMin", bodyBytesPerSecondMin, 0);
        requireAtLeast("watchersMax", watchersMax, 1);
        requireAtLeast("watchersOfClientMax", watchersOfClientMax, 1);
        // Not for the defaults: checking addresses loads Netty, which `metroon up` doesn't need.
        if (publicUrls != null || trustedProxies != null || corsOrigins != null) {
            origins(publicUrls, trustedProxies, corsOrigins);
        }
    }

    private static void requireAtLeast(String name, @Nullable Integer value, int least) {
        if (value != null && value < least) {
            throw new IllegalArgumentException("http." + name + " is " + least + " or more, not " + value);
        }
    }

    /** The URLs of the gateway, and the trusted proxies and origins. */
    @Override
    public Origins origins() {
        return origins(publicUrls, trustedProxies, corsOrigins);
    }

    private static Origins origins(
            @Nullable List<String> urls, @Nullable List<String> proxies, @Nullable List<String> cors) {
        return new Origins(
                urls == null ? List.of() : urls.stream().map(URI::create).toList(),
                proxies == null ? Origins.DEFAULT.trustedProxies() : proxies,
                cors == null ? Origins.DEFAULT.cors() : new LinkedHashSet<>(cors));
    }

    /** The limits for clients. */
    @Override
    public Bounds bounds() {
        int requests = or(requestsMax, Bounds.DEFAULT.requestsInFlightMax());
        int waiting = or(waitingReadsMax, Math.max(1, requests / 4));
        int watchers = or(watchersMax, Math.max(1, connectionBound() / 2));
        Shares shares = new Shares(
                or(requestsOfClientMax, Math.max(1, requests / 2)),
                or(servedOfClientMax, Shares.DEFAULT.servedMax()),
                waiting,
                or(waitingReadsOfClientMax, Math.max(1, waiting / 2)),
                or(bodyBytesPerSecondMin, Shares.DEFAULT.bodyBytesPerSecondMin()),
                watchers,
                or(watchersOfClientMax, Math.max(1, watchers / 2)));
        int idle = or(idleSeconds, (int) Bounds.DEFAULT.idleTimeout().toSeconds());
        return Bounds.DEFAULT.with(requests, Duration.ofSeconds(idle), shares);
    }

    /** The maximum number of open connections. */
    public int connectionBound() {
        return or(connectionsMax, CONNECTIONS_MAX);
    }

    private static int or(@Nullable Integer value, int byDefault) {
        return value == null ? byDefault : value;
    }
}
