package io.metroon.node.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.transport.CertifiedNode;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys in the forms that people have. */
@ExtendWith(VertxExtension.class)
@Tag("full")
class NodeCertificatesTest {
    private static final String CLUSTER = "1".repeat(32);

    @TempDir
    private Path directory;

    private Vertx vertx;
    private Authority authority;
    private String certificate = "";
    private String key = "";

    @BeforeEach
    void issue(Vertx injected) throws IOException {
        vertx = injected;
        authority = new Authority(directory.resolve("authority"));
        authority.create(Life.OF_AUTHORITY);
        issue("old.example");
    }

    private void issue(String host) throws IOException {
        issue(host, CertifiedNode.of(CLUSTER, 1));
    }

    private void issue(String host, CertifiedNode node) throws IOException {
        Authority.Issued issued =
                authority.issue(host, Subject.server("node", node.toString(), List.of(host)), Life.OF_CERTIFICATE);
        certificate = Files.readString(issued.certificate());
        key = Files.readString(issued.key());
    }

    private TlsFiles write(byte[] certificateFile, byte[] keyFile) throws IOException {
        return new TlsFiles(
                Files.write(directory.resolve("crt"), certificateFile),
                Files.write(directory.resolve("key"), keyFile),
                authority.certificate());
    }

    private NodeCertificates load(byte[] certificateFile, byte[] keyFile) throws IOException {
        return load(write(certificateFile, keyFile));
    }

    private NodeCertificates load(TlsFiles files) throws IOException {
        List<NodeConfig.Addresses> members = IntStream.of(1, 2)
                .mapToObj(node ->
                        new NodeConfig.Addresses(node, Address.loopback(8419 + node), Address.loopback(8519 + node)))
                .toList();
        return NodeCertificates.of(vertx, new NodeConfig(1, directory, members).with(files));
    }

    private NodeCertificates load(String certificateFile, String keyFile) throws IOException {
        return load(certificateFile.getBytes(UTF_8), keyFile.getBytes(UTF_8));
    }

    @Test
    void whatSurroundsTheBlocks_andTheirOrder_doNotMatter() throws IOException {
        String root = Files.readString(authority.certificate());
        for (NodeCertificates loaded : List.of(
                load("\uFEFF" + certificate, "\uFEFF" + key),
                load(key + certificate, certificate + key),
                load(root + certificate, key),
                load(certificate.indent(4).replace("\n", "\r\n"), key.replace('\n', ' ')),
                load(certificate.getBytes(UTF_16), key.getBytes(UTF_16)))) {
            assertThat(loaded.hosts()).containsExactly("old.example");
        }
    }

    @Test
    void aRefusal_saysWhatTheFileHasInstead() {
        assertThatIOException().isThrownBy(() -> load(key, key)).withMessageEndingWith("only PRIVATE KEY");
        assertThatIOException()
                .isThrownBy(() -> load(certificate, key.replace("PRIVATE", "ENCRYPTED PRIVATE")))
                .withMessageContaining("it has a password");
        assertThatIOException()
                .isThrownBy(() -> load(certificate.substring(0, 200), key))
                .withMessageContaining("no line that ends it");
        byte[] der = Base64.getMimeDecoder().decode(certificate.replaceAll("-----.*-----", ""));
        assertThatIOException().isThrownBy(() -> load(der, key.getBytes(UTF_8))).withMessageContaining("it is binary");
    }

    @Test
    void allServersAndClients_shareOneLoadedKey_untilARenewal() throws Exception {
        NodeCertificates loaded = load(certificate, key);
        KeyManagerFactory first = keyOf(loaded.forClients());
        assertThat(loaded.reload(CLUSTER)).isFalse();
        for (SSLOptions options : List.of(loaded.toGateways(), loaded.incoming(), loaded.outgoing())) {
            assertThat(keyOf(options)).isSameAs(first);
        }

        issue("new.example");
        install();
        assertThat(loaded.reload(CLUSTER)).isTrue();
        for (SSLOptions options : List.of(loaded.toGateways(), loaded.incoming(), loaded.outgoing())) {
            assertThat(keyOf(options)).isSameAs(keyOf(loaded.forClients())).isNotSameAs(first);
        }
    }

    /** Vert.x copies the options for each server and client. */
    private KeyManagerFactory keyOf(SSLOptions options) throws Exception {
        return options.copy().getKeyCertOptions().getKeyManagerFactory(vertx);
    }

    @Test
    void anIssuerThatRunsOutBeforeTheCertificate_isAnAlarm() throws IOException {
        authority = new Authority(directory.resolve("ending"));
        authority.create(new Life(100, 95));
        issue("ending.example");

        NodeCertificates loaded = load(certificate, key);

        assertThat(loaded.secondsLeft()).isBetween(0.0, 7 * 86_400.0);
        assertThat(loaded.alarms()).singleElement().asString().contains("runs out on");
    }

    @Test
    void hostNames_followARenewal() throws IOException {
        NodeCertificates loaded = load(certificate, key);
        Set<String> hosts = loaded.hosts();

        issue("new.example");
        install();

        assertThat(loaded.reload(CLUSTER)).isTrue();
        assertThat(hosts).containsExactly("new.example");
    }

    private void install() throws IOException {
        write(certificate.getBytes(UTF_8), key.getBytes(UTF_8));
    }

    @Test
    void aCertificateThatOtherNodesWouldRefuse_doesNotReplaceASoundOne() throws IOException {
        NodeCertificates loaded = load(certificate, key);

        for (CertifiedNode other : List.of(CertifiedNode.of(CLUSTER, 2), CertifiedNode.of("2".repeat(32), 1))) {
            issue("of" + other.node() + ".example", other);
            install();
            assertThat(loaded.reload(CLUSTER)).isFalse();
            assertThat(loaded.alarms()).singleElement().asString().endsWith("is not for metroon:" + CLUSTER + "/1");
        }
        authority = new Authority(directory.resolve("foreign"));
        authority.create(Life.OF_AUTHORITY);
        issue("foreign.example");
        install();

        assertThat(loaded.reload(CLUSTER)).isFalse();
        assertThat(loaded.alarms()).singleElement().asString().contains("not signed by an authority");
        assertThat(loaded.hosts()).containsExactly("old.example");
    }

    @Test
    void aNodeThatBeganAlone_refusesAForeignCertificate_onceItHasPeers() throws IOException {
        NodeConfig.Addresses own = new NodeConfig.Addresses(1, Address.loopback(8420), Address.loopback(8520));
        TlsFiles files = write(certificate.getBytes(UTF_8), key.getBytes(UTF_8));
        NodeCertificates loaded = NodeCertificates.of(vertx, new NodeConfig(1, directory, List.of(own)).with(files));
        authority = new Authority(directory.resolve("foreign"));
        authority.create(Life.OF_AUTHORITY);
        issue("foreign.example");
        install();

        loaded.notePeers();

        assertThat(loaded.reload(CLUSTER)).isFalse();
    }

    @Test
    void aNodeThatStartedWithTheFilesOfAnother_takesItsOwn() throws IOException {
        issue("other.example", CertifiedNode.of(CLUSTER, 2));
        NodeCertificates loaded = load(certificate, key);

        issue("own.example");
        install();

        assertThat(loaded.reload(CLUSTER)).isTrue();
    }

    @Test
    void aRevocation_counts_whileANewCertificateIsUnusable() throws Exception {
        Authority.Issued ada = authority.issue("ada", Subject.client("ada"), Life.OF_CERTIFICATE);
        authority.issue("bob", Subject.client("bob"), Life.OF_CERTIFICATE);
        authority.revoke(List.of("bob"));
        TlsFiles files = write(certificate.getBytes(UTF_8), key.getBytes(UTF_8));
        NodeCertificates loaded =
                load(new TlsFiles(files.certificate(), files.key(), files.authority(), authority.revoked()));
        SSLSession session = sessionOf(ada, loaded);

        Files.writeString(files.key(), "no key");
        authority.revoke(List.of("ada"));

        assertThat(loaded.reload(CLUSTER)).isTrue();
        assertThat(loaded.isRevoked(session)).isTrue();
        assertThat(loaded.reload(CLUSTER)).isFalse();
        assertThat(loaded.alarms())
                .singleElement()
                .asString()
                .contains(files.key().toString());
    }

    @Test
    void aUserOfARemovedAuthority_isLoggedOutOfAnOpenConnection() throws Exception {
        CertifiedUser ada = new CertifiedUser("0".repeat(32), "ada");
        NodeCertificates loaded = load(certificate, key);
        SSLSession session =
                sessionOf(authority.issue("ada", Subject.client("ada", ada.toString()), Life.OF_CERTIFICATE), loaded);
        SSLSession program =
                sessionOf(authority.issue("program", Subject.client("program"), Life.OF_CERTIFICATE), loaded);
        assertThat(loaded.user(session, ada.cluster())).contains("ada");
        assertThat(loaded.hasLapsed(program)).isFalse();
        Path trusted = authority.certificate();
        String old = Files.readString(trusted);
        authority = new Authority(directory.resolve("next"));
        authority.create(Life.OF_AUTHORITY);
        String next = Files.readString(authority.certificate());
        issue("new.example");
        install();

        Files.writeString(trusted, old + next);
        assertThat(loaded.reload(CLUSTER)).isTrue();
        assertThat(loaded.user(session, ada.cluster())).contains("ada");
        assertThat(loaded.hasLapsed(session)).isFalse();

        Files.writeString(trusted, next);
        assertThat(loaded.reload(CLUSTER)).isTrue();
        assertThat(loaded.user(session, ada.cluster())).isEmpty();
        assertThat(loaded.hasLapsed(session)).isTrue();
        assertThat(loaded.hasLapsed(program)).isFalse();
    }

    /** What a node sees of a client with this certificate. */
    private SSLSession sessionOf(Authority.Issued shown, NodeCertificates node) throws Exception {
        CompletableFuture<SSLSession> session = new CompletableFuture<>();
        NetServer server = vertx.createNetServer(new NetServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(node.forClients().getKeyCertOptions())
                        .setTrustOptions(node.forClients().getTrustOptions())
                        .setClientAuth(node.forClients().getClientAuth()))
                .connectHandler(socket -> session.complete(socket.sslSession()))
                .listen(0, "127.0.0.1")
                .await();
        ClientSSLOptions tls = node.outgoing()
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(shown.certificate().toString())
                        .setKeyPath(shown.key().toString()));
        NetClient client = vertx.createNetClient();
        try {
            client.connect(new ConnectOptions()
                            .setHost("127.0.0.1")
                            .setPort(server.actualPort())
                            .setSsl(true)
                            .setSslOptions(tls))
                    .await();
            return session.get(1, TimeUnit.MINUTES);
        } finally {
            client.close().await();
            server.close().await();
        }
    }

    @Test
    void aKeyForEd25519_servesConnections() throws Exception {
        Path file = directory.resolve("ed.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process making = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "Ed25519",
                        "-dname",
                        "CN=files",
                        "-storepass",
                        "secret",
                        "-keystore",
                        file.toString())
                .start();
        assertThat(making.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        String own = pem("CERTIFICATE", store.getCertificate("mykey").getEncoded());
        Files.writeString(authority.certificate(), own);

        NodeCertificates loaded = load(
                own,
                pem("PRIVATE KEY", store.getKey("mykey", "secret".toCharArray()).getEncoded()));

        NetServer server = vertx.createNetServer(new NetServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(loaded.forClients().getKeyCertOptions()))
                .connectHandler(socket -> {})
                .listen(0, "127.0.0.1")
                .await();
        ConnectOptions to = new ConnectOptions()
                .setHost("127.0.0.1")
                .setPort(server.actualPort())
                .setSsl(true)
                .setSslOptions(loaded.outgoing());
        // Vert.x closes a client or server that the garbage collector has found unused.
        NetClient client = vertx.createNetClient();
        assertThat(client.connect(to).await().peerCertificates()).containsExactly(store.getCertificate("mykey"));
        client.close().await();
        server.close().await();
        assertThatIOException().isThrownBy(() -> load(own, key)).withMessageContaining("is not the key of");
    }

    private static String pem(String label, byte[] bytes) {
        return Pem.text(List.of(new Pem(label, Base64.getEncoder().encodeToString(bytes))))
                .toString();
    }
}
