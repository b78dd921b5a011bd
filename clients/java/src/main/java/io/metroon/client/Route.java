package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How connections reach an endpoint: directly, or through a proxy. An HTTP proxy forwards plain requests, and opens a tunnel for TLS. A SOCKS proxy
 * (RFC 1928) always opens one.
 */
record Route(URI endpoint, Proxy proxy, ProxyLogin login) {
    private static final byte SOCKS_5 = 5;
    private static final byte SOCKS_NO_LOGIN = 0;
    private static final byte SOCKS_PASSWORD = 2;
    private static final byte SOCKS_PASSWORD_VERSION = 1;
    private static final byte SOCKS_CONNECT = 1;
    private static final byte SOCKS_IPV4 = 1;
    private static final byte SOCKS_NAME = 3;

    static Route direct(URI endpoint) {
        return new Route(endpoint, Proxy.NO_PROXY, new ProxyLogin());
    }

    /**
     * The first that a selector offers. The JVM's own follows properties such as {@code http.proxyHost}.
     *
     * @param logins those of earlier routes. Tunnels have their own, since the JVM may forbid Basic for them alone
     */
    static Route selected(URI endpoint, @Nullable ProxySelector selector, Map<String, ProxyLogin> logins) {
        if (selector == null) {
            return direct(endpoint);
        }
        Proxy proxy = selector.select(endpoint).get(0);
        return new Route(
                endpoint, proxy, logins.computeIfAbsent(endpoint.getScheme() + " " + proxy, first -> new ProxyLogin()));
    }

    boolean hasTls() {
        return "https".equals(endpoint.getScheme());
    }

    /** Where to connect. */
    InetSocketAddress firstHop() {
        return proxy.address() instanceof InetSocketAddress address
                ? address
                : InetSocketAddress.createUnresolved(endpoint.getHost(), Connections.port(endpoint));
    }

    /** Whether a proxy reads each request. Otherwise all its headers reach the endpoint, and a 407 is the endpoint's. */
    boolean isForwarded() {
        return proxy.type() == Proxy.Type.HTTP && !hasTls();
    }

    /** What stands before the path in a request. */
    String targetPrefix() {
        return isForwarded() ? "http://" + authority() : "";
    }

    private String authority() {
        return endpoint.getHost() + ":" + Connections.port(endpoint);
    }

    /**
     * Makes a new connection to the first hop lead to the endpoint.
     *
     * @param mayRenew whether to get another login if an HTTP proxy asks for one
     * @return false if it has got one, which needs another connection
     */
    boolean tunnel(Connection connection, long deadlineNanos, boolean mayRenew) throws IOException {
        if (proxy.type() == Proxy.Type.SOCKS) {
            bySocks(connection, deadlineNanos);
        } else if (proxy.type() == Proxy.Type.HTTP && hasTls()) {
            return byConnect(connection, deadlineNanos, mayRenew);
        }
        return true;
    }

    private boolean byConnect(Connection connection, long deadlineNanos, boolean mayRenew) throws IOException {
        String shown = login.value();
        String request = "CONNECT " + authority() + " HTTP/1.1\r\nhost: " + authority() + "\r\n"
                + (shown == null ? "" : ProxyLogin.HEADER + ": " + shown + "\r\n") + "\r\n";
        connection.writeAll(request.getBytes(ISO_8859_1), deadlineNanos);
        ReplyReader reply = new ReplyReader(true);
        while (!reply.isComplete()) {
            reply.read(connection.readExactly(1, deadlineNanos));
        }
        if (reply.status() == ProxyLogin.REQUIRED
                && mayRenew
                && login.renew(this, connection.address, shown, reply.proxyChallenges())) {
            return false;
        }
        require(reply.status() / 100 == 2, "status " + reply.status());
        login.accepted();
        return true;
    }

    private void bySocks(Connection connection, long deadlineNanos) throws IOException {
        connection.writeAll(new byte[] {SOCKS_5, 2, SOCKS_NO_LOGIN, SOCKS_PASSWORD}, deadlineNanos);
        byte method = connection.readExactly(2, deadlineNanos).get(1);
        if (method != SOCKS_NO_LOGIN) {
            require(method == SOCKS_PASSWORD, "it wants a login other than a password");
            logInToSocks(connection, deadlineNanos);
        }
        byte[] host = endpoint.getHost().replaceAll("[\\[\\]]", "").getBytes(ISO_8859_1);
        ByteBuffer request = ByteBuffer.allocate(host.length + 7)
                .put(new byte[] {SOCKS_5, SOCKS_CONNECT, 0, SOCKS_NAME, (byte) host.length})
                .put(host)
                .putShort((short) Connections.port(endpoint));
        connection.writeAll(request.array(), deadlineNanos);
        ByteBuffer reply = connection.readExactly(5, deadlineNanos);
        require(reply.get(1) == 0, "SOCKS error " + reply.get(1));
        int restOfAddress = reply.get(3) == SOCKS_NAME ? reply.get(4) & 0xff : reply.get(3) == SOCKS_IPV4 ? 3 : 15;
        connection.readExactly(restOfAddress + Short.BYTES, deadlineNanos);
    }

    /** RFC 1929. The question to the authenticator, and the user's name in place of an answer, are those of {@link java.net.Socket}. */
    private void logInToSocks(Connection connection, long deadlineNanos) throws IOException {
        require(!login.isPaused(), "it has just refused the login");
        InetSocketAddress address = connection.address;
        PasswordAuthentication known = Authenticator.requestPasswordAuthentication(
                firstHop().getHostString(),
                address.getAddress(),
                address.getPort(),
                "SOCKS5",
                "SOCKS authentication",
                null);
        byte[] user = (known == null ? System.getProperty("user.name", "") : known.getUserName()).getBytes(ISO_8859_1);
        byte[] password = (known == null ? "" : new String(known.getPassword())).getBytes(ISO_8859_1);
        require(user.length <= 255 && password.length <= 255, "SOCKS takes no user or password above 255 bytes");
        ByteBuffer request = ByteBuffer.allocate(user.length + password.length + 3)
                .put(SOCKS_PASSWORD_VERSION)
                .put((byte) user.length)
                .put(user)
                .put((byte) password.length)
                .put(password);
        connection.writeAll(request.array(), deadlineNanos);
        boolean accepted = connection.readExactly(2, deadlineNanos).get(1) == 0;
        if (!accepted) {
            login.pause();
        }
        require(accepted, "it refuses the login");
        login.accepted();
    }

    private void require(boolean accepted, String otherwise) throws IOException {
        if (!accepted) {
            throw new IOException("the proxy " + firstHop().getHostString() + " opens no tunnel: " + otherwise);
        }
    }
}
