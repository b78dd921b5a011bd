package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays a proxy that misbehaves, for a host that only the proxy knows. {@link SquidTest} has a real one. */
@Timeout(60)
@Isolated
class JvmProxyTest {
    private static final URI NODE = URI.create("http://node.invalid:257");
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final String EMPTY = "\r\nContent-Length: 0\r\n\r\n";
    private static final String LOG_IN = "HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=office" + EMPTY;
    private static final String NO_ROUTE = "HTTP/1.1 503 Unavailable\r\nConnection: close" + EMPTY;
    private static final String LIVE = "GET " + NODE + "/health/live ";
    private static final HttpCall GET = HttpCall.get("/a", Map.of());
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final ProxySelector usual = ProxySelector.getDefault();
    private final Authenticator usualAuthenticator = Authenticator.getDefault();
    private final Transport transport = Transport.open(true, 1, Tls.USUAL);
    private final List<String> questions = new CopyOnWriteArrayList<>();
    private Socket proxy = new Socket();

    JvmProxyTest() throws IOException {}

    @BeforeEach
    void beTheProxy() throws IOException {
        listener.setSoTimeout(20_000);
        ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) listener.getLocalSocketAddress()));
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                questions.add(getRequestorType() + " " + getRequestingProtocol());
                return new PasswordAuthentication("ann", "secret".toCharArray());
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        ProxySelector.setDefault(usual);
        Authenticator.setDefault(usualAuthenticator);
        transport.close();
        proxy.close();
        listener.close();
    }

    private static HttpCall change(String method, int bytes) {
        return new HttpCall(method, "/a", Map.of(), new byte[bytes], "key");
    }

    private void accept() throws IOException {
        proxy.close();
        proxy = listener.accept();
    }

    /** Returns the head of the next request, and sends an answer. */
    private String answer(String answer) throws IOException {
        String head = new BufferedReader(new InputStreamReader(proxy.getInputStream(), ISO_8859_1))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
        proxy.getOutputStream().write(answer.getBytes(ISO_8859_1));
        return head;
    }

    /** Sends a change, and lets the request pass that goes before it. */
    private CompletableFuture<HttpReply> begin(HttpCall change, Duration timeout) throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, change, timeout);
        accept();
        assertThat(answer(OK)).startsWith(LIVE);
        return reply;
    }

    private void assertNoFurtherConnection() throws IOException {
        listener.setSoTimeout(1);
        assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
    }

    private static void assertFails(CompletableFuture<HttpReply> reply, boolean sent, String reason) {
        assertThatThrownBy(reply::join)
                .cause()
                .hasMessageContaining(reason)
                .matches(failure -> ((TransportFailure) failure).sent() == sent);
    }

    @Test
    void aRead_passesTheCacheOfTheProxy_andKeepsTheFieldsOfItsReply() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, GET, TIMEOUT);
        accept();

        assertThat(answer(OK.replace("OK", "OK\r\nMetroon-Revision: 7")))
                .startsWith("GET " + NODE + "/a ")
                .contains("Cache-Control: no-cache");

        assertThat(reply.join().body()).asString().isEqualTo("ok");
        assertThat(reply.join().revision()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE"})
    void aChangeWithoutAReply_isNotRepeated_andCountsAsSent(String method) throws IOException {
        CompletableFuture<HttpReply> reply = begin(change(method, 0), TIMEOUT);

        assertThat(answer("")).startsWith(method).contains("Content-Type: application/json");
        proxy.close();

        assertFails(reply, true, "node.invalid");
        assertNoFurtherConnection();
    }

    @Test
    void aChange_doesNotCountAsSent_ifTheRequestBeforeItFails() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, change("POST", 1), TIMEOUT);
        accept();

        assertThat(answer("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n")).startsWith(LIVE);
        proxy.close();

        assertFails(reply, false, "node.invalid");
    }

    @Test
    void aChange_isSentAgainWithALogin_ifTheProxyBeginsToAskForOne() throws IOException {
        CompletableFuture<HttpReply> first = begin(change("POST", 0), TIMEOUT);
        assertThat(answer(OK)).startsWith("POST");
        assertThat(first.join().status()).isEqualTo(200);

        CompletableFuture<HttpReply> reply = transport.send(NODE, change("POST", 0), TIMEOUT);
        assertThat(answer(LOG_IN)).startsWith("POST");
        accept();
        assertThat(answer(LOG_IN)).startsWith(LIVE);
        accept();
        assertThat(answer(OK)).startsWith(LIVE);

        assertThat(answer(OK)).startsWith("POST").containsIgnoringCase("Proxy-Authorization: Basic YW5uOnNlY3JldA==");
        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void aChange_isNotSent_ifTheProxyCannotReachTheNode() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, change("POST", 0), TIMEOUT);
        accept();

        assertThat(answer(NO_ROUTE)).startsWith(LIVE);
        accept();
        assertThat(answer(NO_ROUTE)).startsWith("GET " + NODE + "/v1 ");

        assertFails(reply, false, "the proxy answers 503");
    }

    @Test
    void aChange_isSent_ifOnlyThePathsOfTheApiArePassedOn() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, change("POST", 0), TIMEOUT);
        accept();
        assertThat(answer(NO_ROUTE)).startsWith(LIVE);
        accept();
        assertThat(answer(OK)).startsWith("GET " + NODE + "/v1 ");

        assertThat(answer(OK)).startsWith("POST");

        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void aChangeThatIsRefusedAlthoughTheLoginWorks_isTriedThreeTimes() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, change("POST", 0), TIMEOUT);

        for (int attempt = 0; attempt < 3; attempt++) {
            accept();
            assertThat(answer(OK)).startsWith(LIVE);
            assertThat(answer(LOG_IN)).startsWith("POST");
        }

        assertThat(reply.join().status()).isEqualTo(407);
        assertNoFurtherConnection();
    }

    @Test
    void silenceAfterTheLogin_isNotTakenForItsRefusal() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, GET, Duration.ofSeconds(3));
        accept();
        assertThat(answer(LOG_IN)).startsWith("GET");
        accept();

        assertThat(answer("")).containsIgnoringCase("Proxy-Authorization");

        assertFails(reply, true, "timed out");
    }

    @Test
    void aProxyThatStopsReading_failsTheRequest_andLeavesItsTurnToTheNext() throws IOException {
        CompletableFuture<HttpReply> reply = begin(change("PUT", 32 << 20), Duration.ofSeconds(3));
        assertFails(reply, true, "has taken nothing for 3000 ms");

        CompletableFuture<HttpReply> next = transport.send(NODE, GET, TIMEOUT);
        Socket stalled = proxy;
        try (stalled) {
            proxy = listener.accept();
            assertThat(answer(OK)).startsWith("GET");
            assertThat(next.join().status()).isEqualTo(200);
        }
    }

    @Test
    void aDownloadThatIsCutShort_fails_afterItsBytes() throws IOException {
        ByteArrayOutputStream taken = new ByteArrayOutputStream();
        CompletableFuture<HttpReply> reply = transport.download(NODE, GET, TIMEOUT, new Transport.ByteSink() {
            @Override
            public void begin(HttpReply head) {
                taken.writeBytes(head.etag().getBytes(ISO_8859_1));
            }

            @Override
            public CompletableFuture<Void> take(byte[] bytes) {
                taken.writeBytes(bytes);
                return CompletableFuture.completedFuture(null);
            }
        });
        accept();

        assertThat(answer("HTTP/1.1 200 OK\r\nETag: tag\r\nContent-Length: 9\r\n\r\npart"))
                .startsWith("GET");
        proxy.close();

        assertFails(reply, true, "node.invalid");
        assertThat(taken.toString(ISO_8859_1)).isEqualTo("tagpart");
    }

    @Test
    void closing_failsARequestThatWaitsForItsReply() throws IOException {
        CompletableFuture<HttpReply> reply = transport.send(NODE, GET, Duration.ofHours(1));
        accept();
        assertThat(answer("")).startsWith("GET");

        transport.close();

        assertFails(reply, true, "the client is closed");
        assertThat(proxy.getInputStream().read()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatAsksForALogin_getsNoPasswordOfTheProxy(boolean changes) throws IOException {
        CompletableFuture<HttpReply> reply =
                changes ? begin(change("POST", 0), TIMEOUT) : transport.send(NODE, GET, TIMEOUT);
        if (!changes) {
            accept();
        }
        String problem = "{\"code\":\"EAUTH\"}";

        assertThat(answer("HTTP/1.1 401 Login\r\nWWW-Authenticate: Basic realm=Metroon\r\nContent-Length: "
                        + problem.length() + "\r\n\r\n" + problem))
                .contains("/a ");

        assertThat(OperationReply.of(reply.join()).refusal().code()).isEqualTo("EAUTH");
        assertThat(questions).isEmpty();
    }

    /** As in 0.2.0, so that a proxy for the internet cuts off no cluster with certificates. */
    @Test
    void aClientWithACertificate_goesPastTheProxy(@TempDir Path directory) throws IOException {
        Path unread = Files.createFile(directory.resolve("client.pem"));
        try (ServerSocket node = new ServerSocket(0, 1, listener.getInetAddress());
                Transport showing = Transport.open(true, 1, Tls.USUAL.showing(unread, unread))) {
            node.setSoTimeout(20_000);
            CompletableFuture<HttpReply> reply =
                    showing.send(URI.create("http://localhost:" + node.getLocalPort()), GET, TIMEOUT);
            proxy = node.accept();

            assertThat(answer(OK)).startsWith("GET /a ");
            assertThat(reply.join().status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSocksProxy_getsALogin(boolean accepted) throws IOException {
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return List.of(new Proxy(Proxy.Type.SOCKS, listener.getLocalSocketAddress()));
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
        CompletableFuture<HttpReply> reply = transport.send(NODE, GET, TIMEOUT);

        // The JDK connects twice before it gives up.
        for (int connection = 0; connection < (accepted ? 1 : 2); connection++) {
            accept();
            socks("\5\2\0\2", "\5\2");
            socks("\1\3ann\6secret", accepted ? "\1\0" : "\1\1");
        }
        if (accepted) {
            socks("\5\1\0\3\14node.invalid\1\1", "\5\0\0\1\0\0\0\0\0\0");
            assertThat(answer(OK)).startsWith("GET /a ");
            assertThat(reply.join().status()).isEqualTo(200);
        } else {
            assertFails(reply, false, "authentication failed");
        }

        assertThat(questions).containsOnly("SERVER SOCKS5");
    }

    private void socks(String expected, String answer) throws IOException {
        assertThat(new String(proxy.getInputStream().readNBytes(expected.length()), ISO_8859_1))
                .isEqualTo(expected);
        proxy.getOutputStream().write(answer.getBytes(ISO_8859_1));
    }
}
