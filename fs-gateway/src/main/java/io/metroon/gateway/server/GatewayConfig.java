package io.metroon.gateway.server;

import io.metroon.gateway.auth.IdentityProvider;
import io.metroon.gateway.http.Bounds;
import io.netty.util.NetUtil;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.ServerSSLOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Configuration of a gateway.
 *
 * @param version of the product, as {@code GET /v1} reports it
 * @param host name or address for clients; must be loopback unless {@code access} allows others
 * @param port to bind, 0 for any free one
 * @param eventLoops number of servers that share the port, each on its own event loop; at least 1
 * @param bounds limits for clients
 * @param origins other names of this gateway, and whom it trusts
 * @param access who may connect
 */
public record GatewayConfig(
        String version, String host, int port, int eventLoops, Bounds bounds, Origins origins, Access access) {

    /**
     * The address at which a server with this host listens. For a name that is every address: the machine itself may resolve it to
     * another one than clients do, as with Debian's {@code /etc/hosts}.
     */
    public static String listening(String host) {
        boolean exact = host.equalsIgnoreCase("localhost") || NetUtil.createByteArrayFromIpAddressString(host) != null;
        return exact ? host : "0.0.0.0";
    }

    /** A gateway that only this machine can reach. */
    public GatewayConfig(String version, String host, int port, int eventLoops, Bounds bounds, Origins origins) {
        this(version, host, port, eventLoops, bounds, origins, Access.LOOPBACK);
    }

    /**
     * Who may connect.
     *
     * @param tls certificates at the start; absent for plain HTTP
     * @param anyone whether other machines may connect without TLS, and without users
     * @param names host names in the certificate, in lower case: the page of a stranger can't have one of them
     * @param provider whose tokens log users in too; absent if there is none
     * @param certified the user whom the certificate of a client names; empty for others
     */
    public record Access(
            @Nullable ServerSSLOptions tls,
            boolean anyone,
            Set<String> names,
            @Nullable IdentityProvider provider,
            Function<SSLSession, Optional<String>> certified) {
        /** Only this machine, without TLS. */
        public static final Access LOOPBACK = new Access(null, false, Set.of(), null, session -> Optional.empty());

        boolean isCertified(String host) {
            return names.contains(host) || names.contains("*" + host.substring(Math.max(0, host.indexOf('.'))));
        }

        /** Whether an address may be bound that other machines can reach. */
        public boolean beyondLoopback() {
            return tls != null || anyone;
        }

        /** Whether only users may come from other machines: not if anyone may, or each client needs a certificate. */
        public boolean needsUsers() {
            return !anyone && (tls == null || tls.getClientAuth() != ClientAuth.REQUIRED);
        }
    }

    /** Names of this gateway, and the proxies and origins that it trusts. */
    public static final class Origins extends io.metroon.gateway.http.GatewayConfig.Origins {
        /** Trusts proxies on this machine, and no origins but the cluster's own. */
        public static final Origins DEFAULT = new Origins(List.of(), List.of("127.0.0.0/8", "::1"), Set.of());

        /**
         * Copies the lists.
         *
         * @param publicUrls names behind a reverse proxy: {@code scheme://host[:port]}. The first is used in responses when
         *     the request doesn't tell by which name it came
         * @param trustedProxies addresses and networks whose {@code Forwarded} and {@code X-Forwarded-*} are trusted
         * @param cors origins besides the cluster's own whose pages may read responses and change files: {@code
         *     scheme://host[:port]}
         * @throws IllegalArgumentException naming an invalid URL, address or origin
         */
        public Origins(List<URI> publicUrls, List<String> trustedProxies, Set<String> cors) {
            super(publicUrls, trustedProxies, cors);
            publicUrls.forEach(url -> requireOrigin(url.toString()));
            cors.forEach(Origins::requireOrigin);
            trustedProxies.forEach(ProxyRules::subnet);
        }

        private static void requireOrigin(String text) {
            if (!text.matches("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?")) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" must be http:// or https:// with a host, an optional port and no path");
            }
        }
    }

    /** A gateway on 127.0.0.1 with default limits. */
    public static GatewayConfig loopback(String version, int port) {
        return new GatewayConfig(version, "127.0.0.1", port, 1, Bounds.DEFAULT, Origins.DEFAULT);
    }
}
