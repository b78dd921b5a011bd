package io.metroon.gateway.server;

import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Sender;
import io.netty.util.NetUtil;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;

/**
 * Protects the gateway from web pages of other origins. Requests for a foreign {@code Host} are refused (DNS
 * rebinding), as are changes sent by such pages. Only the cluster's own origins and the configured ones may read
 * responses.
 */
public final class BrowserRules {

    private static final String EXPOSED =
            "ETag, Location, Retry-After, Metroon-Revision, Metroon-Epoch, Metroon-Node, Metroon-Fence,"
                    + " Idempotency-Replayed";
    private static final String REQUESTABLE =
            "Authorization, Content-Type, Last-Event-ID, If-Match, If-None-Match, If-Range, Range, Prefer,"
                    + " Idempotency-Key, Metroon-Read, Metroon-At, Metroon-Lock-Token, Content-Range, Depth, Destination, If, Lock-Token,"
                    + " Overwrite, Timeout";
    private static final String PREFLIGHT_SECONDS = "600";
    private static final CharSequence RESOURCE_POLICY = HttpHeaders.createOptimized("Cross-Origin-Resource-Policy");

    private final GatewayConfig config;
    private final NodeInfo node;
    /** The last {@code Host} that was ours: clients repeat it. */
    private volatile String recentHost = "localhost";

    public BrowserRules(GatewayConfig config, NodeInfo node) {
        this.config = config;
        this.node = node;
    }

    /** Refuses a request for another host. Only HTTP/1.0 may omit {@code Host}, and no browser does. */
    void requireOurHost(HttpServerRequest request) {
        String field = request.getHeader(HttpHeaders.HOST);
        if (field == null) {
            HostAndPort authority = request.authority();
            field = authority == null ? "localhost" : authority.host();
        } else if (request.headers().getAll(HttpHeaders.HOST).size() > 1) {
            throw HttpErrors.invalid("exactly one Host is required");
        }
        if (field.equals(recentHost)) {
            return;
        }
        if (!isOurs(withoutPort(field).toLowerCase(Locale.ROOT))) {
            throw HttpErrors.misdirected(field);
        }
        recentHost = field;
    }

    private static String withoutPort(String field) {
        int colon = field.lastIndexOf(':');
        return colon > field.lastIndexOf(']') ? field.substring(0, colon) : field;
    }

    // Public DNS can't redirect an IP address, nor a name without a dot, which proxies give to their upstreams. The DNS
    // of a local network can redirect such names, so they need a configured proxy.
    private boolean isOurs(String host) {
        List<URI> publicUrls = config.origins().publicUrls();
        return host.equals("localhost")
                || host.equalsIgnoreCase(config.host())
                || config.access().isCertified(host)
                || NetUtil.createByteArrayFromIpAddressString(host.replaceAll("[\\[\\]]", "")) != null
                || (!publicUrls.isEmpty() && host.indexOf('.') < 0)
                || publicUrls.stream().anyMatch(url -> url.getHost().equalsIgnoreCase(host));
    }

    /**
     * Refuses a change that a page of another origin sends. Browsers say where a request comes from in {@code
     * Sec-Fetch-Site}, older ones only in {@code Origin}; a request with neither doesn't come from a browser. Type and
     * body don't matter: a page can send an empty POST anywhere without a preflight request.
     */
    void requireNoForeignPage(HttpServerRequest request, Sender sender) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (RequestHeaders.SAFE_METHODS.contains(request.method()) || (origin != null && isAllowed(origin))) {
            return;
        }
        String site = request.getHeader("Sec-Fetch-Site");
        boolean ours = site == null
                ? origin == null || isOurs(origin, sender)
                : site.equals("same-origin") || site.equals("none");
        if (!ours) {
            throw HttpErrors.foreignPage(origin == null ? site : origin);
        }
    }

    private static boolean isOurs(String origin, Sender sender) {
        try {
            return sender.isOurs(new URI(origin));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private boolean isAllowed(String origin) {
        return config.origins().cors().contains(origin) || node.origins().contains(origin);
    }

    /** Adds the headers that let pages of an allowed origin read the response. */
    void addSharing(HttpServerRequest request, Resource resource, MultiMap answer) {
        // Pages of other origins must not embed responses; allowed ones read them through CORS.
        answer.set(RESOURCE_POLICY, "same-origin");
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null) {
            return;
        }
        answer.add(HttpHeaders.VARY, HttpHeaders.ORIGIN);
        if (!isAllowed(origin)) {
            return;
        }
        answer.set(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        answer.set(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED);
        if (request.method().equals(HttpMethod.OPTIONS)) {
            answer.set(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, resource.allow());
            answer.set(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, REQUESTABLE);
            answer.set(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS);
        }
    }
}
