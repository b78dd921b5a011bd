package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the JVM's proxy, for a host that only the proxy knows. */
@Timeout(60)
@Isolated
class RouteTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final int TLS_HANDSHAKE = 22;
    private static final String GET = "GET http://node.invalid:257/a HTTP/1.1\r\nhost: node.invalid:257\r\n";
    private static final String CONNECT = "CONNECT node.invalid:257 HTTP/1.1\r\nhost: node.invalid:257\r\n";
    private static final String BASIC = "Basic realm=\"office\"";
    /** For {@code ann:secret}. */
    private static final String LOGIN = "proxy-authorization: Basic YW5uOnNlY3JldA==\r\n";

    private static final String SOCKS_GREETING = "\5\2\0\2";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ProxySelector usual = ProxySelector.getDefault();
    private final Authenticator usualAuthenticator = Authenticator.getDefault();
    private final Properties usualProperties =
            (Properties) System.getProperties().clone();
    private final Transport transport = Transport.open(true, 1, Tls.USUAL);
    private final List<String> questions = new CopyOnWriteArrayList<>();
    private volatile String password = "secret";
    private Socket proxy = new Socket();

    RouteTest() throws IOException {}

    @BeforeEach
    void knowAPassword() throws IOException {
        listener.setSoTimeout(20_000);
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                assertThat(getRequestingSite()).isEqualTo(listener.getInetAddress());
                assertThat(getRequestingPort()).isEqualTo(listener.getLocalPort());
                questions.add(getRequestorType() + " " + getRequestingProtocol() + " " + getRequestingPrompt());
                return new PasswordAuthentication("ann", password.toCharArray());
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        ProxySelector.setDefault(usual);
        Authenticator.setDefault(usualAuthenticator);
        System.setProperties(usualProperties);
        transport.close();
        proxy.close();
        listener.close();
    }

    private void select(Proxy.Type type) {
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return List.of(new Proxy(type, listener.getLocalSocketAddress()));
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
    }

    private CompletableFuture<HttpReply> send(String scheme, HttpCall call) {
        return transport.send(URI.create(scheme + "://node.invalid:257"), call, TIMEOUT);
    }

    private CompletableFuture<HttpReply> get(String scheme, Proxy.Type type) throws IOException {
        select(type);
        CompletableFuture<HttpReply> reply = send(scheme, HttpCall.get("/a", Map.of()));
        accept();
        return reply;
    }

    private void accept() throws IOException {
        proxy.close();
        proxy = listener.accept();
    }

    private static String asksFor(String... challenges) {
        return "HTTP/1.1 407 Login\r\nProxy-Authenticate: " + String.join("\r\nProxy-Authenticate: ", challenges)
                + "\r\nContent-Length: 2\r\n\r\nno";
    }

    private static void assertNothingSent(CompletableFuture<HttpReply> reply, String reason) {
        assertThatThrownBy(reply::join)
                .cause()
                .hasMessageEndingWith("opens no tunnel: " + reason)
                .matches(failure -> !((TransportFailure) failure).sent());
    }

    private void answer(String expected, String answer) throws IOException {
        assertThat(new String(proxy.getInputStream().readNBytes(expected.length()), ISO_8859_1))
                .isEqualTo(expected);
        proxy.getOutputStream().write(answer.getBytes(ISO_8859_1));
    }

    /** Asks a request without a login for one, and then lets it succeed. */
    private void logIn(CompletableFuture<HttpReply> reply) throws IOException {
        answer(GET + "\r\n", asksFor(BASIC));
        accept();
        answer(GET + LOGIN + "\r\n", OK);
        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void anHttpProxy_getsAPlainRequestWithItsWholeUrl() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);

        answer("GET http://node.invalid:257/a HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n", OK);

        assertThat(reply.join().body()).asString().isEqualTo("ok");
    }

    @Test
    void anHttpProxy_opensATunnelForTls() throws IOException {
        CompletableFuture<HttpReply> unused = get("https", Proxy.Type.HTTP);

        answer("CONNECT node.invalid:257 HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n");

        assertThat(proxy.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
    }

    @Test
    void aRefusedTunnel_isNamed_andHasSentNothing() throws IOException {
        CompletableFuture<HttpReply> reply = get("https", Proxy.Type.HTTP);

        answer("CONNECT node.invalid:257 HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n", "HTTP/1.1 407 Login\r\n\r\n");

        assertNothingSent(reply, "status 407");
    }

    @Test
    void aSocksProxy_getsTheNameOfTheHost() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.SOCKS);

        answer(SOCKS_GREETING, "\5\0");
        answer("\5\1\0\3\14node.invalid\1\1", "\5\0\0\1\0\0\0\0\0\0");
        answer("GET /a HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n", OK);

        assertThat(reply.join().body()).asString().isEqualTo("ok");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 40_000})
    void anHttpProxyThatAsks_getsTheRequestAgainWithALogin(int length) throws IOException {
        String body = "x".repeat(length);
        String head = GET.replace("GET", "PATCH");
        String rest = "content-length: " + length + "\r\n\r\n" + body;
        select(Proxy.Type.HTTP);
        CompletableFuture<HttpReply> reply =
                send("http", new HttpCall("PATCH", "/a", Map.of(), body.getBytes(ISO_8859_1), "key"));

        accept();
        answer(head + rest, asksFor("Digest realm=\"other\"", BASIC, "NTLM"));
        accept();
        answer(head + LOGIN + rest, OK);

        assertThat(reply.join().body()).asString().isEqualTo("ok");
        assertThat(questions).containsExactly("PROXY http office");
    }

    @Test
    void aLogin_isKeptUntilItIsRefused() throws IOException {
        logIn(get("http", Proxy.Type.HTTP));
        password = "né";

        // A caller that waits begins the request itself.
        CompletableFuture<HttpReply> reply = CompletableFuture.supplyAsync(
                () -> CallingThread.run(() -> send("http", HttpCall.get("/a", Map.of())))
                        .join(),
                task -> new Thread(task).start());
        answer(GET + LOGIN + "\r\n", asksFor("basic realm=office, charset=\"UTF-8\""));
        accept();
        answer(GET + "proxy-authorization: Basic YW5uOm7DqQ==\r\n\r\n", OK);

        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(questions).containsExactly("PROXY http office", "PROXY http office");
    }

    @Test
    void aWrongPassword_isNotSentAgain_onceTheAuthenticatorHasRepeatedIt() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);
        answer(GET + "\r\n", asksFor(BASIC));
        accept();
        answer(GET + LOGIN + "\r\n", asksFor(BASIC));
        assertThat(reply.join().status()).isEqualTo(407);

        reply = send("http", HttpCall.get("/a", Map.of()));
        answer(GET + LOGIN + "\r\n", asksFor(BASIC));
        assertThat(reply.join().status()).isEqualTo(407);

        reply = send("http", HttpCall.get("/a", Map.of()));
        answer(GET + "\r\n", asksFor(BASIC));
        assertThat(reply.join().status()).isEqualTo(407);
        assertThat(questions).hasSize(2);
    }

    @Test
    void aLoginThatHasWorked_isTriedAgainSoonAfterOneRefusal() throws IOException, InterruptedException {
        logIn(get("http", Proxy.Type.HTTP));
        CompletableFuture<HttpReply> reply = send("http", HttpCall.get("/a", Map.of()));
        answer(GET + LOGIN + "\r\n", asksFor(BASIC));
        assertThat(reply.join().status()).isEqualTo(407);
        Thread.sleep(1_100); // longer than the short pause; a further delay does no harm

        logIn(send("http", HttpCall.get("/a", Map.of())));
    }

    @Test
    void refusalsAtTheSameTime_doNotLengthenTheShortPause() {
        ProxyLogin login = new ProxyLogin();
        login.accepted();

        login.pause();
        login.pause();

        await().atMost(Duration.ofSeconds(10)).until(() -> !login.isPaused());
    }

    @Test
    void anAuthenticatorThatIsSetAfterARefusal_isAskedAtOnce() throws IOException {
        Authenticator late = Authenticator.getDefault();
        Authenticator.setDefault(null);
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);
        answer(GET + "\r\n", asksFor(BASIC));
        assertThat(reply.join().status()).isEqualTo(407);
        Authenticator.setDefault(late);

        logIn(send("http", HttpCall.get("/a", Map.of())));
    }

    @Test
    void theEndpointsBehindAProxy_shareItsLogin() throws IOException {
        logIn(get("http", Proxy.Type.HTTP));

        CompletableFuture<HttpReply> reply =
                transport.send(URI.create("http://other.invalid:257"), HttpCall.get("/a", Map.of()), TIMEOUT);
        accept();
        answer(GET.replace("node", "other") + LOGIN + "\r\n", OK);

        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void aProxyThatIsGoneAfterItsQuestion_hasPassedNothingOn() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                assertThatCode(listener::close).doesNotThrowAnyException();
                return new PasswordAuthentication("ann", password.toCharArray());
            }
        });

        answer(GET + "\r\n", asksFor(BASIC));

        assertThatThrownBy(reply::join).cause().matches(failure -> !((TransportFailure) failure).sent());
    }

    @Test
    void aProxyThatKnowsNoBasic_getsNoPassword() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);

        answer(GET + "\r\n", asksFor("Digest realm=\"not Basic at all\""));

        assertThat(reply.join().status()).isEqualTo(407);
        assertThat(questions).isEmpty();
    }

    @Test
    void theJvm_canForbidBasicForPlainRequests() throws IOException {
        System.setProperty("jdk.http.auth.proxying.disabledSchemes", "NTLM , basic");
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.HTTP);

        answer(GET + "\r\n", asksFor(BASIC));

        assertThat(reply.join().status()).isEqualTo(407);
        assertThat(questions).isEmpty();
    }

    @Test
    void theJdksOwnSettings_forbidBasicForTunnels() throws IOException {
        CompletableFuture<HttpReply> reply = get("https", Proxy.Type.HTTP);

        answer(CONNECT + "\r\n", asksFor(BASIC));

        assertNothingSent(reply, "status 407");
        assertThat(questions).isEmpty();
    }

    @Test
    void aTunnel_isOpenedWithALogin_thatTheEndpointDoesNotGet(@TempDir Path directory) throws IOException {
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        select(Proxy.Type.HTTP);
        Authority authority = new Authority(directory.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        Issued node =
                authority.issue("node", Subject.server("node", "a:b", List.of("node.invalid")), Life.OF_CERTIFICATE);
        SSLContext ofNode =
                Tls.USUAL.showing(node.certificate(), node.key()).current().context();
        try (Transport trusting = Transport.open(true, 1, Tls.USUAL.trusting(authority.certificate()))) {
            for (int request = 0; request < 2; request++) {
                CompletableFuture<HttpReply> reply =
                        trusting.send(URI.create("https://node.invalid:257"), HttpCall.get("/a", Map.of()), TIMEOUT);
                accept();
                if (request == 0) {
                    answer(CONNECT + "\r\n", asksFor(BASIC));
                    accept();
                }
                answer(CONNECT + LOGIN + "\r\n", "HTTP/1.1 200 OK\r\n\r\n");
                proxy = ofNode.getSocketFactory().createSocket(proxy, null, true);

                answer(
                        "GET /a HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n",
                        asksFor(BASIC).replace("Login", "Login\r\nConnection: close"));

                assertThat(reply.join().status()).isEqualTo(407);
            }
        }
        assertThat(questions).containsExactly("PROXY http office");
    }

    @Test
    void aWrongPasswordForATunnel_isTriedOnce() throws IOException {
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        CompletableFuture<HttpReply> reply = get("https", Proxy.Type.HTTP);

        answer(CONNECT + "\r\n", asksFor(BASIC));
        accept();
        answer(CONNECT + LOGIN + "\r\n", asksFor(BASIC));

        assertNothingSent(reply, "status 407");
    }

    @Test
    void aSocksProxy_getsALogin_butNotTheEndpointBehindIt() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.SOCKS);

        answer(SOCKS_GREETING, "\5\2");
        answer("\1\3ann\6secret", "\1\0");
        answer("\5\1\0\3\14node.invalid\1\1", "\5\0\0\1\0\0\0\0\0\0");
        answer("GET /a HTTP/1.1\r\nhost: node.invalid:257\r\n\r\n", asksFor(BASIC));

        assertThat(reply.join().status()).isEqualTo(407);
        assertThat(questions).containsExactly("SERVER SOCKS5 SOCKS authentication");
    }

    @Test
    void aSocksProxy_getsTheUsersName_ifThereIsNoAuthenticator() throws IOException {
        Authenticator.setDefault(null);
        System.setProperty("user.name", "bob");
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.SOCKS);

        answer(SOCKS_GREETING, "\5\2");
        answer("\1\3bob\0", "\1\1");

        assertNothingSent(reply, "it refuses the login");
    }

    @Test
    void aPasswordThatSocksHasRefused_isNotSentAtTheNextAttempt() throws IOException {
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.SOCKS);
        answer(SOCKS_GREETING, "\5\2");
        answer("\1\3ann\6secret", "\1\1");
        assertNothingSent(reply, "it refuses the login");

        reply = get("http", Proxy.Type.SOCKS);
        answer(SOCKS_GREETING, "\5\2");

        assertThat(proxy.getInputStream().read()).isEqualTo(-1);
        assertNothingSent(reply, "it has just refused the login");
        assertThat(questions).hasSize(1);
    }

    @Test
    void aPasswordThatSocksCannotCarry_isNotSent() throws IOException {
        password = "x".repeat(256);
        CompletableFuture<HttpReply> reply = get("http", Proxy.Type.SOCKS);

        answer(SOCKS_GREETING, "\5\2");

        assertNothingSent(reply, "SOCKS takes no user or password above 255 bytes");
    }

    @Test
    void anEndpointThatAsksLikeAProxy_getsNoLogin() throws IOException {
        ProxySelector.setDefault(null);
        String host = "localhost:" + listener.getLocalPort();
        CompletableFuture<HttpReply> reply =
                transport.send(URI.create("http://" + host), HttpCall.get("/a", Map.of()), TIMEOUT);
        accept();

        answer("GET /a HTTP/1.1\r\nhost: " + host + "\r\n\r\n", asksFor(BASIC));

        assertThat(reply.join().status()).isEqualTo(407);
        assertThat(questions).isEmpty();
    }
}
