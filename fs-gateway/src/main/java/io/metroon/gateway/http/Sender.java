package io.metroon.gateway.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;

/**
 * The client of a request, and the names that it may use for this gateway.
 *
 * @param client address of the client, or what the last trusted proxy calls it
 * @param base scheme and authority of the requested URL
 * @param hosts the {@code Host} of the request, and the one that a trusted proxy reports
 * @param publicUrls configured names of this gateway
 * @param secure whether the client uses TLS, as the connection or a trusted proxy tells
 * @param relayed whether {@code client} says that it is a proxy, but is not trusted as one or names no client
 */
public record Sender(
        String client, String base, List<String> hosts, List<URI> publicUrls, boolean secure, boolean relayed) {
    /** A client without a proxy. */
    public Sender(String client, String base, List<String> hosts, List<URI> publicUrls) {
        this(client, base, hosts, publicUrls, base.startsWith("https:"), false);
    }

    /** Whether a URL names this gateway, by a name from the request or a configured one. */
    public boolean isOurs(URI url) {
        String scheme = url.getScheme() + "://";
        return hosts.stream().anyMatch(host -> isSame(url, scheme + host))
                || publicUrls.stream().anyMatch(ours -> isSame(url, ours.toString()));
    }

    /** Whether two URLs have the same host and port. Schemes only determine default ports. */
    public static boolean isSame(URI url, String other) {
        try {
            URI parsed = new URI(other);
            return url.getHost() != null
                    && parsed.getHost() != null
                    && url.getHost()
                            .toLowerCase(Locale.ROOT)
                            .equals(parsed.getHost().toLowerCase(Locale.ROOT))
                    && port(url) == port(parsed);
        } catch (URISyntaxException notAnAuthority) {
            return false;
        }
    }

    private static int port(URI url) {
        return url.getPort() >= 0 ? url.getPort() : "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
    }
}
