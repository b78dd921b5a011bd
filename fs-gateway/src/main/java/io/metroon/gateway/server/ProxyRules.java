package io.metroon.gateway.server;

import io.metroon.gateway.http.Sender;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sent a request, and to which URL, behind reverse proxies. {@code Forwarded} (RFC 7239) and {@code
 * X-Forwarded-*} are trusted only from configured proxies. Immutable.
 */
public final class ProxyRules {
    private static final int CLIENT_CHARACTERS_MAX = 64;
    private static final List<CharSequence> OF_PROXIES = List.of(
            HttpHeaders.createOptimized("Forwarded"),
            HttpHeaders.createOptimized("X-Forwarded-For"),
            HttpHeaders.createOptimized("X-Forwarded-Proto"),
            HttpHeaders.createOptimized("X-Forwarded-Host"));

    private final List<URI> publicUrls;
    private final List<IpSubnetFilterRule> trusted;

    /** What one proxy says about the request it received; absent for what it doesn't say. */
    private record Hop(
            @Nullable String client,
            @Nullable String scheme,
            @Nullable String authority) {}

    public ProxyRules(GatewayConfig.Origins origins) {
        publicUrls = origins.publicUrls();
        trusted = origins.trustedProxies().stream().map(ProxyRules::subnet).toList();
    }

    /**
     * Parses an address, or a network such as {@code 10.0.0.0/8}.
     *
     * @throws IllegalArgumentException if it is neither
     */
    static IpSubnetFilterRule subnet(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        String bits = slash < 0 ? "" : text.substring(slash + 1);
        if (bytes == null || !bits.matches(slash < 0 ? "" : "\\d{1,3}") || (slash >= 0 && tooLong(bits, bytes))) {
            throw new IllegalArgumentException("\"" + text + "\" is not an address or a network such as 10.0.0.0/8");
        }
        int prefix = slash < 0 ? bytes.length * 8 : Integer.parseInt(bits);
        return new IpSubnetFilterRule(address, prefix, IpFilterRuleType.ACCEPT);
    }

    private static boolean tooLong(String bits, byte[] bytes) {
        return Integer.parseInt(bits) > bytes.length * 8;
    }

    /** The client of a request, and the names that it may use for this gateway. */
    Sender senderOf(HttpServerRequest request) {
        String client = request.connection().remoteAddress().hostAddress();
        String scheme = request.scheme();
        String host = authority(request);
        String authority = host;
        List<Hop> hops = hops(request.headers());
        boolean secure = request.isSSL();
        boolean relayed = !hops.isEmpty() && !isTrusted(client);
        // The nearest proxy wrote the last entry. Go back as long as an entry was written by a trusted proxy.
        for (int at = hops.size() - 1; at >= 0 && isTrusted(client); at--) {
            Hop hop = hops.get(at);
            scheme = hop.scheme() == null ? scheme : hop.scheme().toLowerCase(Locale.ROOT);
            secure = hop.scheme() == null ? secure : scheme.equals("https");
            authority = hop.authority() == null ? authority : hop.authority();
            if (hop.client() == null) {
                relayed = true;
                break;
            }
            client = hop.client();
        }
        return new Sender(client, base(scheme, authority), List.of(host, authority), publicUrls, secure, relayed);
    }

    private static String authority(HttpServerRequest request) {
        String host = request.getHeader(HttpHeaders.HOST);
        if (host != null) {
            return host;
        }
        HostAndPort authority = request.authority();
        return authority == null ? "localhost:" + request.localAddress().port() : authority.toString();
    }

    private String base(String scheme, String authority) {
        String told = (scheme.equals("https") ? "https" : "http") + "://" + authority;
        if (publicUrls.isEmpty()) {
            return told;
        }
        return publicUrls.stream()
                .filter(url -> Sender.isSame(url, url.getScheme() + "://" + authority))
                .findFirst()
                .orElse(publicUrls.get(0))
                .toString();
    }

    private boolean isTrusted(String client) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(client);
        if (bytes == null) {
            return false;
        }
        InetSocketAddress address = new InetSocketAddress(client, 0);
        return trusted.stream().anyMatch(rule -> rule.matches(address));
    }

    private static List<Hop> hops(MultiMap headers) {
        if (!isProxied(headers)) {
            return List.of();
        }
        List<Hop> hops = new ArrayList<>();
        if (headers.contains("Forwarded")) {
            for (String element : String.join(",", headers.getAll("Forwarded")).split(",", -1)) {
                hops.add(new Hop(
                        bare(parameter(element, "for")), parameter(element, "proto"), parameter(element, "host")));
            }
            return hops;
        }
        // X-Forwarded-Proto and X-Forwarded-Host have one value, from the proxy that the client connected to.
        String scheme = first(headers, "X-Forwarded-Proto");
        String authority = first(headers, "X-Forwarded-Host");
        String port = first(headers, "X-Forwarded-Port");
        if (authority != null && port != null && authority.matches("[^:]+|\\[.*]") && !isUsual(port)) {
            authority += ":" + port;
        }
        for (String client : String.join(",", headers.getAll("X-Forwarded-For")).split(",", -1)) {
            hops.add(new Hop(client.isBlank() ? null : bare(client.strip()), scheme, authority));
        }
        return hops;
    }

    private static boolean isProxied(MultiMap headers) {
        for (CharSequence name : OF_PROXIES) {
            if (headers.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUsual(String port) {
        return port.equals("80") || port.equals("443") || !port.matches("\\d{1,5}");
    }

    private static @Nullable String first(MultiMap headers, String name) {
        String value = headers.get(name);
        String first = value == null ? "" : value.split(",", 2)[0].strip();
        return first.isEmpty() ? null : first;
    }

    private static @Nullable String parameter(String element, String name) {
        for (String pair : element.split(";", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0 && pair.substring(0, equals).strip().equalsIgnoreCase(name)) {
                String value = pair.substring(equals + 1).strip().replace("\"", "");
                return value.isEmpty() ? null : value;
            }
        }
        return null;
    }

    /** An address without port and brackets; other text is returned unchanged. */
    private static @Nullable String bare(@Nullable String node) {
        if (node == null) {
            return null;
        }
        String address = node.startsWith("[") && node.indexOf(']') > 0
                ? node.substring(1, node.indexOf(']'))
                : node.indexOf(':') == node.lastIndexOf(':') ? node.split(":", 2)[0] : node;
        return address.substring(0, Math.min(address.length(), CLIENT_CHARACTERS_MAX));
    }
}
