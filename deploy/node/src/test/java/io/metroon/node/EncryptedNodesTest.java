package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.HttpSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.TlsFiles;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.tls.CertifiedUser;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.transport.CertifiedNode;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with TLS on all ports, in this process. */
@ExtendWith(VertxExtension.class)
@Tag("full")
@Tag("logins")
class EncryptedNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path temporary;

    private InProcessNodes nodes;
    private Authority authority;

    @BeforeEach
    void open(Vertx vertx) throws Exception {
        nodes = new InProcessNodes(vertx, temporary);
        authority = new Authority(temporary.resolve("certs"));
        Authority.Issued unused = authority.create(Life.OF_AUTHORITY);
    }

    /** Founds a cluster, and gives each node a certificate for 127.0.0.1. */
    private List<NodeConfig> found(int count) throws Exception {
        List<NodeConfig> certified = new ArrayList<>();
        for (NodeConfig node : nodes.found(count)) {
            Authority.Issued own = authority.issue("node-" + node.node(), subject(node), Life.OF_CERTIFICATE);
            certified.add(node.with(new TlsFiles(own.certificate(), own.key(), authority.certificate())));
        }
        return certified;
    }

    private static Subject subject(NodeConfig node) throws IOException {
        String uri = new CertifiedNode(cluster(node), node.node()).toString();
        return Subject.server("node", uri, List.of("127.0.0.1", ownAddress()));
    }

    /** An address by which other machines reach this one; the loopback address if there is none. */
    private static String ownAddress() throws IOException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElse("127.0.0.1");
    }

    private static ClusterId cluster(NodeConfig node) throws IOException {
        return MetaFile.load(new RealDisk(node.data())).meta().identity().cluster();
    }

    /** A client without connections, so that its first request begins with a handshake. */
    private static HttpClient client(Authority trusted) throws IOException {
        return HttpClient.newBuilder().sslContext(trusted.context()).build();
    }

    private static HttpResponse<byte[]> send(
            HttpClient client, NodeConfig node, String method, String path, byte[] body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://" + node.own().http() + path))
                .method(method, BodyPublishers.ofByteArray(body))
                .build();
        return client.send(request, BodyHandlers.ofByteArray());
    }

    private static String text(HttpClient client, NodeConfig node, String path) throws Exception {
        return new String(send(client, node, "GET", path, new byte[0]).body(), StandardCharsets.UTF_8);
    }

    private static int status(HttpClient client, NodeConfig node, String path) throws Exception {
        return send(client, node, "GET", path, new byte[0]).statusCode();
    }

    @Test
    void threeNodes_agreeAndExchangeContent() throws Exception {
        List<NodeConfig> all = found(3);
        all.forEach(nodes::deploy);
        HttpClient client = client(authority);
        for (NodeConfig node : all) {
            await().atMost(TIMEOUT).until(() -> status(client, node, "/health/ready") == 200);
        }
        byte[] content = new byte[5 << 20];
        HttpResponse<byte[]> put = send(client, all.get(0), "PUT", "/v1/content/large", content);
        assertThat(put.statusCode()).isEqualTo(201);
        assertThat(put.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(send(client, all.get(2), "GET", "/v1/content/large", new byte[0])
                        .body())
                .isEqualTo(content);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(text(client, all.get(1), "/v1/cluster"))
                        .contains("\"http\":\"https://" + all.get(0).own().http())
                        .doesNotContain("unreachable"));
        HttpRequest asIfFromANode = HttpRequest.newBuilder(URI.create("https://"
                        + all.get(0).own().http() + "/peer/v1/chunks/" + "0".repeat(64) + "-" + "0".repeat(16)))
                .header("metroon-cluster", cluster(all.get(0)).toString())
                .header("metroon-chunk-length", "1")
                .build();
        assertThat(client.send(asIfFromANode, BodyHandlers.ofString()).body())
                .contains("only nodes of this cluster may access this");
    }

    /** The pause is longer than the ten seconds for which connections are kept without TLS. */
    @Test
    void aPauseBetweenTwoUploads_costsNoFurtherHandshake(Vertx vertx) throws Exception {
        NodeConfig node = found(1).get(0);
        TlsFiles files = Objects.requireNonNull(node.tls());
        AtomicInteger handshakes = new AtomicInteger();
        HttpServer other = vertx.createHttpServer(new HttpServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(new PemKeyCertOptions()
                                .setCertPath(files.certificate().toString())
                                .setKeyPath(files.key().toString())))
                .connectionHandler(connection -> handshakes.incrementAndGet())
                .requestHandler(request -> request.response().end())
                .listen(0, "127.0.0.1")
                .await();
        PeerKeys keys = new PeerKeys(1, "c1", PeerSecret.NONE, NodeCertificates.of(vertx, node));
        PeerClient client = new PeerClient(vertx, keys, 1, TIMEOUT.toMillis());
        Peer peer = new Peer(2, Address.loopback(other.actualPort()));

        client.send(peer, HttpMethod.PUT, "/", Map.of(), Buffer.buffer()).await();
        vertx.timer(12, TimeUnit.SECONDS).await();
        client.send(peer, HttpMethod.PUT, "/", Map.of(), Buffer.buffer()).await();

        assertThat(handshakes).hasValue(1);
    }

    @Test
    void otherMachines_areRefused_untilThereAreUsers() throws Exception {
        NodeConfig node = found(1).get(0);
        Address everywhere = new Address("0.0.0.0", node.own().http().port());
        nodes.deploy(new NodeConfig(
                1,
                node.data(),
                List.of(new NodeConfig.Addresses(1, everywhere, node.own().peer())),
                0,
                null,
                node.content(),
                node.http(),
                node.tls(),
                false));
        HttpClient client = client(authority);
        await().atMost(TIMEOUT).until(() -> status(client, node, "/health/ready") == 200);

        assertThat(status(client, node, "/v1/fs")).isEqualTo(200);
        URI byItsAddress = URI.create("https://" + ownAddress() + ":" + everywhere.port() + "/v1/fs");
        HttpRequest fromHere = HttpRequest.newBuilder(byItsAddress).build();
        assertThat(client.send(fromHere, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        HttpRequest.Builder fromElsewhere = HttpRequest.newBuilder().header("X-Forwarded-For", "192.0.2.7");
        URI url = URI.create("https://" + node.own().http());
        HttpResponse<String> refused =
                client.send(fromElsewhere.uri(url.resolve("/v1/fs")).build(), BodyHandlers.ofString());
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).contains("metroon user add root");
        HttpRequest health = fromElsewhere.uri(url.resolve("/health/live")).build();
        assertThat(client.send(health, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    }

    @Test
    void certificatesAreReplacedUnderLoad_andBrokenOnesAreNotUsed() throws Exception {
        NodeConfig node = found(1).get(0);
        Authority next = new Authority(temporary.resolve("next"));
        Authority.Issued unused = next.create(Life.OF_AUTHORITY);
        Authority.Issued renewed = next.issue("node-1", subject(node), new Life(30, 25));
        nodes.deploy(node);
        HttpClient steady = client(authority);
        await().atMost(TIMEOUT).until(() -> status(steady, node, "/health/ready") == 200);
        TlsFiles files = Objects.requireNonNull(node.tls());

        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> requests(steady, node, done));

        Files.copy(renewed.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);
        await().atMost(TIMEOUT).until(() -> text(steady, node, "/v1/cluster").contains("node-1.key is not the key of"));
        assertThat(status(client(authority), node, "/v1/fs")).isEqualTo(200);

        Files.copy(renewed.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
        await().atMost(TIMEOUT)
                .ignoreException(SSLHandshakeException.class)
                .until(() -> status(client(next), node, "/v1/fs") == 200);
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> status(client(authority), node, "/v1/fs"));
        assertThat(send(client(next), node, "GET", "/v1/fs", new byte[0]).version())
                .isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(text(steady, node, "/v1/cluster")).contains("a certificate of this node runs out on");
        done.set(true);
        assertThat(load.join()).as("requests on a connection that began before").isPositive();
    }

    /** Sends requests until it is done; each must succeed. */
    private static long requests(HttpClient client, NodeConfig node, AtomicBoolean done) {
        long sent = 0;
        while (!done.get()) {
            try {
                assertThat(status(client, node, "/v1/fs")).isEqualTo(200);
            } catch (Exception e) {
                throw new IllegalStateException("request " + sent, e);
            }
            sent++;
        }
        return sent;
    }

    /** The same node with another certificate for clients, whose file ends with that of its authority. */
    private static NodeConfig withCertificateForClients(NodeConfig node, Authority other, @Nullable Path authority)
            throws IOException {
        Subject subject = Subject.server("files", "urn:files", List.of("127.0.0.1", "Files.example"));
        Authority.Issued own = other.issue("files-" + node.node(), subject, Life.OF_CERTIFICATE);
        Files.write(own.certificate(), Files.readAllBytes(other.certificate()), StandardOpenOption.APPEND);
        TlsFiles files = new TlsFiles(own.certificate(), own.key(), authority);
        HttpSettings http = new HttpSettings(
                null, null, null, null, null, null, null, null, null, null, null, null, null, files, null);
        return new NodeConfig(
                node.node(), node.data(), node.members(), 0, null, ContentSettings.DEFAULT, http, node.tls(), false);
    }

    @Test
    void clientsCanGetAnotherCertificate_whichNodesTrustToo() throws Exception {
        Authority other = new Authority(temporary.resolve("other"));
        Authority.Issued unused = other.create(Life.OF_AUTHORITY);
        List<NodeConfig> all = new ArrayList<>();
        for (NodeConfig node : found(2)) {
            all.add(withCertificateForClients(node, other, null));
        }
        all.forEach(nodes::deploy);
        HttpClient client = client(other);
        await().atMost(TIMEOUT).until(() -> status(client, all.get(1), "/health/ready") == 200);
        // Stored when both nodes have it.
        assertThat(send(client, all.get(0), "PUT", "/v1/content/large", new byte[100_000])
                        .statusCode())
                .isEqualTo(201);
    }

    @Test
    void clientsNeedACertificate_ifTheConfigurationNamesTheirAuthority(Vertx vertx) throws Exception {
        Authority other = new Authority(temporary.resolve("other"));
        Authority.Issued unused = other.create(Life.OF_AUTHORITY);
        NodeConfig node = withCertificateForClients(found(1).get(0), other, other.certificate());
        nodes.deploy(node);
        Authority.Issued own = other.issue("client", Subject.client("somebody"), Life.OF_CERTIFICATE);
        HttpClientOptions options = new HttpClientOptions()
                .setSsl(true)
                .setTrustOptions(
                        new PemTrustOptions().addCertPath(other.certificate().toString()))
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(own.certificate().toString())
                        .setKeyPath(own.key().toString()));
        io.vertx.core.http.HttpClient named = vertx.createHttpClient(options);
        assertThat(named.request(new RequestOptions()
                                .setServer(SocketAddress.inetSocketAddress(
                                        node.own().http().port(), "127.0.0.1"))
                                .setHost("files.example")
                                .setURI("/health/live"))
                        .compose(HttpClientRequest::send)
                        .await()
                        .statusCode())
                .isEqualTo(200);
        // Without this reference, a garbage collection would close it during the request.
        named.close().await();
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> status(client(other), node, "/health/live"));
    }

    /** The status of a request on a new connection, which shows a certificate; 0 if the node refuses the connection. */
    private static int status(
            Vertx vertx, Authority trusted, Authority.Issued own, NodeConfig node, String path, String... json) {
        io.vertx.core.http.HttpClient client = vertx.createHttpClient(showing(trusted, own));
        try {
            return status(client, node, path, json);
        } finally {
            client.close();
        }
    }

    private static HttpClientOptions showing(Authority trusted, Authority.Issued own) {
        return new HttpClientOptions()
                .setSsl(true)
                .setTrustOptions(
                        new PemTrustOptions().addCertPath(trusted.certificate().toString()))
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(own.certificate().toString())
                        .setKeyPath(own.key().toString()));
    }

    /** The same for a client that keeps its connections. */
    private static int status(io.vertx.core.http.HttpClient client, NodeConfig node, String path, String... json) {
        try {
            Address address = node.own().http();
            return client.request(
                            json.length == 0 ? HttpMethod.GET : HttpMethod.POST, address.port(), address.host(), path)
                    .compose(request -> json.length == 0
                            ? request.send()
                            : withLogin(request, json).send(json[0]))
                    .await()
                    .statusCode();
        } catch (Exception refused) {
            return 0;
        }
    }

    /** The reply on a new connection, which resumes the last session of this context; empty if the node refuses it. */
    private static String replyOnce(SSLContext tls, NodeConfig node) {
        Address address = node.own().http();
        try (Socket socket = tls.getSocketFactory().createSocket(address.host(), address.port())) {
            String request = "GET /v1/fs HTTP/1.1\r\nHost: " + address + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException refused) {
            return "";
        }
    }

    /** Opens a watch, and returns its end. */
    private static Future<Void> watch(io.vertx.core.http.HttpClient client, NodeConfig node) {
        Address address = node.own().http();
        HttpClientResponse stream = client.request(HttpMethod.GET, address.port(), address.host(), "/v1/watch/")
                .compose(HttpClientRequest::send)
                .map(response -> response.exceptionHandler(closed -> {}))
                .await();
        assertThat(stream.statusCode()).isEqualTo(200);
        return stream.end();
    }

    private static HttpClientRequest withLogin(HttpClientRequest request, String... json) {
        request.putHeader("Content-Type", "application/json");
        return json.length == 1 ? request : request.putHeader("Authorization", json[1]);
    }

    @Test
    void theCertificateOfAUser_logsIn_untilItIsRevoked(Vertx vertx) throws Exception {
        Authority other = new Authority(temporary.resolve("other"));
        Authority.Issued unused = other.create(Life.OF_AUTHORITY);
        NodeConfig plain = withCertificateForClients(found(1).get(0), other, other.certificate());
        Subject ada = Subject.client("ada", new CertifiedUser(cluster(plain).toString(), "ada").toString());
        Authority.Issued own = authority.issue("user-ada", ada, Life.OF_CERTIFICATE);
        Authority.Issued forged = other.issue("user-ada", ada, Life.OF_CERTIFICATE);
        Authority.Issued elsewhere = authority.issue(
                "elsewhere",
                Subject.client("ada", new CertifiedUser("0".repeat(32), "ada").toString()),
                Life.OF_CERTIFICATE);
        Authority.Issued lost = authority.issue("lost", Subject.client("x"), Life.OF_CERTIFICATE);
        authority.revoke(List.of("lost"));
        TlsFiles files = Objects.requireNonNull(plain.tls());
        NodeConfig node =
                plain.with(new TlsFiles(files.certificate(), files.key(), files.authority(), authority.revoked()));
        nodes.deploy(node);
        await().atMost(TIMEOUT).until(() -> status(vertx, other, own, node, "/health/ready") == 200);
        String root = "{\"name\":\"root\",\"password\":\"long enough\"}";
        // Users need a feature level that the leader raises soon.
        await().atMost(TIMEOUT).until(() -> status(vertx, other, own, node, "/v1/users", root) == 201);
        String login =
                "Basic " + Base64.getEncoder().encodeToString("root:long enough".getBytes(StandardCharsets.UTF_8));
        String withoutPassword = "{\"name\":\"ada\",\"password\":null}";
        assertThat(status(vertx, other, own, node, "/v1/users", withoutPassword, login))
                .isEqualTo(201);

        assertThat(status(vertx, other, own, node, "/v1/fs")).isEqualTo(200);
        assertThat(status(vertx, other, forged, node, "/v1/fs"))
                .as("of an authority that may not name users")
                .isEqualTo(401);
        assertThat(status(vertx, other, elsewhere, node, "/v1/fs")).isEqualTo(401);
        assertThat(status(
                        vertx,
                        other,
                        new Authority.Issued(files.certificate(), files.key(), own.until()),
                        node,
                        "/v1/fs"))
                .as("of the node itself")
                .isEqualTo(401);
        assertThat(status(vertx, other, own, node, "/peer/v1/status")).isEqualTo(403);
        assertThat(status(vertx, other, lost, node, "/health/live")).isZero();

        Authority.Issued spare = authority.issue("spare", ada, Life.OF_CERTIFICATE);
        io.vertx.core.http.HttpClient held = vertx.createHttpClient(showing(other, own));
        io.vertx.core.http.HttpClient held2 =
                vertx.createHttpClient(showing(other, own).setUseAlpn(true).setProtocolVersion(HttpVersion.HTTP_2));
        io.vertx.core.http.HttpClient spared = vertx.createHttpClient(showing(other, spare));
        List<Future<Void>> watches = List.of(watch(held, node), watch(held2, node));
        Future<Void> sparedWatch = watch(spared, node);
        assertThat(status(held, node, "/v1/fs")).isEqualTo(200);
        HttpClientOptions ofAda = showing(other, own);
        SSLContext resuming = SSLContext.getInstance("TLS");
        resuming.init(
                ofAda.getKeyCertOptions().getKeyManagerFactory(vertx).getKeyManagers(),
                ofAda.getTrustOptions().getTrustManagerFactory(vertx).getTrustManagers(),
                null);
        assertThat(replyOnce(resuming, node)).startsWith("HTTP/1.1 200");

        authority.revoke(List.of("user-ada"));
        await().atMost(TIMEOUT).until(() -> status(vertx, other, own, node, "/v1/fs") == 0);
        await().atMost(TIMEOUT).until(() -> watches.stream().allMatch(Future::isComplete));
        assertThat(status(held, node, "/v1/fs")).isZero();
        assertThat(status(held2, node, "/v1/fs")).isZero();
        assertThat(replyOnce(resuming, node)).isEmpty();
        assertThat(sparedWatch.isComplete()).isFalse();
        List.of(held, held2, spared).forEach(client -> client.close().await());
        assertThat(status(vertx, other, lost, node, "/health/live")).isZero();
        assertThat(status(vertx, other, forged, node, "/health/live")).isEqualTo(200);
    }

    @Test
    void aNodeWhoseCertificateIsRevoked_losesItsConnections() throws Exception {
        Authority.Issued unused = authority.issue("lost", Subject.client("x"), Life.OF_CERTIFICATE);
        authority.revoke(List.of("lost"));
        List<NodeConfig> all = found(2);
        TlsFiles files = Objects.requireNonNull(all.get(0).tls());
        // The revoked node doesn't get the list, so the other must close both directions.
        NodeConfig node =
                all.get(0).with(new TlsFiles(files.certificate(), files.key(), files.authority(), authority.revoked()));
        nodes.deploy(node);
        nodes.deploy(all.get(1));
        HttpClient client = client(authority);
        await().atMost(TIMEOUT).until(() -> status(client, node, "/v1/fs") == 200);

        authority.revoke(List.of("node-2"));
        await().atMost(TIMEOUT).until(() -> status(client, node, "/v1/fs") == 503);
        assertThat(status(client, all.get(1), "/v1/fs")).isEqualTo(503);
    }

    @Test
    void whenTheCertificateOfAUserRunsOut_watchesEnd_andRequestsMayBeRepeated(Vertx vertx) throws Exception {
        NodeConfig node = found(1).get(0);
        Subject root = Subject.client("root", new CertifiedUser(cluster(node).toString(), "root").toString());
        Authority.Issued own = authority.issue("user-root", root, Life.OF_CERTIFICATE);
        nodes.deploy(node);
        String user = "{\"name\":\"root\",\"password\":\"long enough\"}";
        await().atMost(TIMEOUT).until(() -> status(vertx, authority, own, node, "/v1/users", user) == 201);
        Instant end = Instant.now().plusSeconds(20).truncatedTo(ChronoUnit.SECONDS);
        shorten(own, end);
        io.vertx.core.http.HttpClient client = vertx.createHttpClient(showing(authority, own));

        Future<Void> watch = watch(client, node);
        Set<Integer> statuses = ConcurrentHashMap.newKeySet();
        await().atMost(TIMEOUT).until(() -> {
            statuses.add(status(client, node, "/v1/me"));
            return watch.isComplete();
        });
        assertThat(Instant.now()).isAfterOrEqualTo(end);
        assertThat(statuses).contains(200).doesNotContain(401);
        client.close().await();
    }

    /** Signs a certificate again with an earlier end, since the authority counts in days. */
    private void shorten(Authority.Issued issued, Instant end) throws Exception {
        X509Certificate old = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(issued.certificate())));
        DateTimeFormatter time =
                DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
        byte[] signed = new String(old.getTBSCertificate(), StandardCharsets.ISO_8859_1)
                .replace(time.format(old.getNotAfter().toInstant()), time.format(end))
                .getBytes(StandardCharsets.ISO_8859_1);
        String key = Files.readString(authority.certificate().resolveSibling("ca.key"));
        Signature signer = Signature.getInstance(old.getSigAlgName());
        signer.initSign(KeyFactory.getInstance("EC")
                .generatePrivate(
                        new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key.replaceAll("-----.*-----", "")))));
        byte[] signature;
        // With the length of the old one, nothing else in the encoding changes.
        do {
            signer.update(signed);
            signature = signer.sign();
        } while (signature.length != old.getSignature().length);
        byte[] whole = old.getEncoded();
        System.arraycopy(signed, 0, whole, 4, signed.length);
        System.arraycopy(signature, 0, whole, whole.length - signature.length, signature.length);
        Files.writeString(
                issued.certificate(),
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(whole)
                        + "\n-----END CERTIFICATE-----\n");
    }

    @Test
    void plainText_isClosed_andTheNodeStaysUp() throws Exception {
        NodeConfig node = found(1).get(0);
        nodes.deploy(node);
        HttpClient client = client(authority);
        await().atMost(TIMEOUT).until(() -> status(client, node, "/health/ready") == 200);
        for (Address address : List.of(node.own().http(), node.own().peer())) {
            try (Socket socket = new Socket(address.host(), address.port())) {
                socket.getOutputStream()
                        .write("GET /v1/fs HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                        .doesNotContain("HTTP");
            }
        }
        assertThat(status(client, node, "/health/ready")).isEqualTo(200);
    }

    @Test
    void aNodeWithoutItsKey_doesNotStart_andNamesTheFile() throws Exception {
        NodeConfig node = found(1).get(0);
        Path key = Objects.requireNonNull(node.tls()).key();
        Files.writeString(key, "no key");
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> nodes.deploy(node))
                .withMessageContaining("node-1.key is not a key in PEM format without password");
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> NodeCertificates.check(node))
                .withMessageContaining("node-1.key is not a key");
        Files.delete(key);
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> nodes.deploy(node))
                .withMessageContaining("node-1.key: there is no such file");
    }
}
