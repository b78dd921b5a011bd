package io.metroon.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client with a quick start logs in to Squid, for a host that only Squid knows. */
@Tag("full")
@Tag("logins")
@Timeout(120)
@Isolated
class SquidTest {
    private static final Path SQUID = Path.of("/usr/sbin/squid");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** Squid's own program for NTLM goes through the handshake, but takes any password. */
    private static final Map<String, String> CHECKS = Map.of(
            "basic", "/usr/lib/squid/basic_ncsa_auth %s/basic\nauth_param basic realm office",
            "digest", "/usr/lib/squid/digest_file_auth %s/digest\nauth_param digest realm office",
            "ntlm", "/usr/lib/squid/ntlm_fake_auth");

    @TempDir
    Path directory;

    private final ProxySelector usual = ProxySelector.getDefault();
    private final Authenticator usualAuthenticator = Authenticator.getDefault();
    private final HostnameVerifier usualVerifier = HttpsURLConnection.getDefaultHostnameVerifier();
    private final List<String> questions = new CopyOnWriteArrayList<>();
    private final List<String> arrived = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile String password = "secret";
    private Authority authority;
    private @Nullable HttpServer node;
    private @Nullable Process squid;

    /** Squid's Digest knows only MD5. The JDK reads this once, with the first Digest. */
    @BeforeAll
    static void allowMd5() {
        System.setProperty("http.auth.digest.reEnabledAlgorithms", "MD5");
    }

    @BeforeEach
    void knowAPassword() throws IOException {
        assumeTrue(Files.isExecutable(SQUID), "squid is not installed");
        authority = new Authority(directory.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                questions.add(getRequestorType() + " " + getRequestingScheme());
                return new PasswordAuthentication("ann", password.toCharArray());
            }
        });
    }

    @AfterEach
    void stop() throws InterruptedException {
        ProxySelector.setDefault(usual);
        Authenticator.setDefault(usualAuthenticator);
        HttpsURLConnection.setDefaultHostnameVerifier(usualVerifier);
        if (squid != null) {
            squid.destroy();
            squid.waitFor();
        }
        if (node != null) {
            node.stop(0);
        }
    }

    /** It answers with the body of the request. */
    private URI startNode(boolean tls) throws IOException {
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, 0);
        node = tls ? HttpsServer.create(address, 0) : HttpServer.create(address, 0);
        if (node instanceof HttpsServer secure) {
            Issued own = authority.issue(
                    "node", Subject.server("node", "a:b", List.of("node.invalid")), Life.OF_CERTIFICATE);
            secure.setHttpsConfigurator(new HttpsConfigurator(
                    Tls.USUAL.showing(own.certificate(), own.key()).current().context()));
        }
        node.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (exchange.getRequestURI().getPath().equals("/a")) {
                arrived.add(exchange.getRequestMethod()
                        + (exchange.getRequestHeaders().containsKey("Proxy-Authorization") ? " with a login" : ""));
            }
            exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=node");
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        node.start();
        return URI.create((tls ? "https" : "http") + "://node.invalid:"
                + node.getAddress().getPort());
    }

    private void startSquid(String scheme) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
            port = free.getLocalPort();
        }
        // Squid gives up root.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        publish("basic", "ann:$apr1$metroon$v8pYgjE.oeokm5sUPKMrv/\n");
        publish("digest", "ann:secret\n");
        publish("hosts", "127.0.0.1 node.invalid other.invalid\n");
        publish("squid.conf", """
                http_port 127.0.0.1:%s
                hosts_file %s/hosts
                dns_nameservers 127.0.0.1
                visible_hostname proxy
                auth_param %s program %s
                acl known proxy_auth REQUIRED
                http_access allow known
                pid_filename none
                access_log none
                cache_log /dev/null
                netdb_filename none
                pinger_enable off
                shutdown_lifetime 0 seconds
                """.formatted(
                        port,
                        directory,
                        scheme,
                        Objects.requireNonNull(CHECKS.get(scheme)).replace("%s", directory.toString())));
        squid = new ProcessBuilder("timeout", "120", SQUID.toString(), "-N", "-f", directory + "/squid.conf")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("squid.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            try (Socket probe = new Socket(LOOPBACK, port)) {
                return probe.isConnected();
            }
        });
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(LOOPBACK, port)));
    }

    private void publish(String name, String content) throws IOException {
        Path file = Files.writeString(directory.resolve(name), content, UTF_8);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    @ParameterizedTest
    @CsvSource({"basic, false", "digest, false", "digest, true", "ntlm, false", "ntlm, true"})
    void everyRequest_arrivesOnce_afterOneQuestion(String scheme, boolean tls) throws IOException {
        URI endpoint = startNode(tls);
        startSquid(scheme);
        List<String> methods = List.of("POST", "GET", "PUT", "DELETE", "POST");

        try (Transport transport = Transport.open(true, 1, Tls.USUAL.trusting(authority.certificate()))) {
            for (String method : methods) {
                byte[] body = method.startsWith("P") ? "x".repeat(300_000).getBytes(UTF_8) : HttpCall.NO_BODY;
                HttpCall call = new HttpCall(method, "/a", Map.of(), body, "");
                HttpReply reply =
                        transport.send(endpoint, call, Duration.ofMinutes(1)).join();

                assertThat(reply.status()).as(method).isEqualTo(200);
                assertThat(reply.body()).isEqualTo(body);
            }
        }

        assertThat(arrived).isEqualTo(methods);
        assertThat(questions).singleElement().asString().isEqualToIgnoringCase("PROXY " + scheme);
    }

    @ParameterizedTest
    @CsvSource({"basic, false", "digest, false", "digest, true"})
    void aWrongPassword_isTriedOnce_andEndsTheCall(String scheme, boolean tls) throws IOException {
        URI endpoint = startNode(tls);
        startSquid(scheme);
        password = "typo";

        try (MetroonClient client = MetroonClient.builder()
                .endpoints(endpoint.toString())
                .discovery(false)
                .quickStart(true)
                .timeout(Duration.ofHours(1))
                .build()) {
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> client.blocking().createFile("/a"))
                    .withMessageContaining("the proxy needs a valid login")
                    .matches(refused -> refused.code().equals("HTTP407"));
        }

        assertThat(questions)
                .as("the second answer repeats the first, and is not sent")
                .hasSize(2);
    }

    private HttpReply get(URI endpoint) {
        try (Transport transport = Transport.open(true, 1, Tls.USUAL.trusting(authority.certificate()))) {
            return transport
                    .send(endpoint, HttpCall.get("/a", Map.of()), Duration.ofMinutes(1))
                    .join();
        }
    }

    @Test
    void aNodeBehindATunnel_thatAsksLikeAnotherProxy_getsNoLogin() throws IOException {
        URI endpoint = startNode(true);
        startSquid("digest");
        status = 407;

        assertThat(get(endpoint).status()).isEqualTo(407);

        assertThat(arrived).containsExactly("GET");
    }

    @Test
    void theNameOfANode_isChecked_whateverTheDefaultOfTheJvm() throws IOException {
        URI endpoint = URI.create(startNode(true).toString().replace("node", "other"));
        startSquid("digest");
        HttpsURLConnection.setDefaultHostnameVerifier((host, session) -> true);

        assertThatThrownBy(() -> get(endpoint)).hasMessageContaining("a TLS certificate was not accepted");

        assertThat(arrived).isEmpty();
    }
}
