package io.metroon.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections between two nodes with TLS on real sockets; node 1 is the honest one. */
@Tag("full")
@ExtendWith(VertxExtension.class)
@Tag("logins")
class PeerTlsTest {
    private static final ClusterId CLUSTER = new ClusterId(0xa, 0xb);
    private static final ClusterId ANOTHER_CLUSTER = new ClusterId(6, 6);

    @TempDir
    static Path authorities;

    @TempDir
    Path root;

    private Vertx vertx;

    /** A field, since Vert.x closes a client that nobody refers to. */
    private NetClient stranger;

    private EpochConfig config;
    private final List<TcpPeerNetwork> started = new ArrayList<>();

    /** The certificates of one node; the test may replace them. */
    private static final class Certificates implements PeerTls {
        volatile String own;
        volatile boolean revokesAll;

        Certificates(String own) {
            this.own = own;
        }

        @Override
        public ServerSSLOptions incoming() {
            return new ServerSSLOptions()
                    .setKeyCertOptions(key())
                    .setTrustOptions(trust())
                    .setClientAuth(ClientAuth.REQUIRED);
        }

        @Override
        public ClientSSLOptions outgoing() {
            return new ClientSSLOptions()
                    .setKeyCertOptions(key())
                    .setTrustOptions(trust())
                    .setHostnameVerificationAlgorithm("");
        }

        @Override
        public boolean isRevoked(SSLSession session) {
            return revokesAll;
        }

        private PemKeyCertOptions key() {
            return new PemKeyCertOptions()
                    .setCertPath(authorities.resolve(own + ".crt").toString())
                    .setKeyPath(authorities.resolve(own + ".key").toString());
        }

        private static PemTrustOptions trust() {
            return new PemTrustOptions()
                    .addCertPath(new Authority(authorities).certificate().toString());
        }
    }

    private static final class Inbox implements PeerNetwork.Receiver {
        final Queue<Integer> senders = new ConcurrentLinkedQueue<>();
        final Queue<byte[]> frames = new ConcurrentLinkedQueue<>();
        volatile String reader = "";

        @Override
        public void onFrames(int from, List<byte[]> arrived) {
            reader = Thread.currentThread().getName();
            synchronized (frames) {
                frames.addAll(arrived);
            }
            senders.add(from);
        }

        @Override
        public void onPeerDown(int node) {}
    }

    @BeforeAll
    static void sign() throws IOException {
        Authority authority = new Authority(authorities);
        Authority.Issued unused = authority.create(Life.OF_AUTHORITY);
        unused = new Authority(authorities.resolve("another")).create(Life.OF_AUTHORITY);
        Map<String, Subject> subjects = Map.of(
                "node-1", node(CLUSTER, 1),
                "node-2", node(CLUSTER, 2),
                "another-cluster", node(ANOTHER_CLUSTER, 2),
                "client", Subject.client("somebody"));
        subjects.entrySet().parallelStream().forEach(certificate -> {
            try {
                authority.issue(certificate.getKey(), certificate.getValue(), Life.OF_CERTIFICATE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        unused = authority.issue("expired", node(CLUSTER, 2), new Life(1, 2));
    }

    private static Subject node(ClusterId cluster, int node) {
        return Subject.server("node", new CertifiedNode(cluster, node).toString(), List.of("a.example"));
    }

    @BeforeEach
    void open(Vertx injected) {
        vertx = injected;
        stranger = vertx.createNetClient();
        config = EpochConfig.ofMajorities(
                1,
                EpochConfig.Engine.PAXOS,
                Stream.of(1, 2)
                        .map(node -> new Member(
                                node, store(node), Member.Role.VOTER, 0, "localhost:" + Ports.free(), "localhost:1"))
                        .toList());
    }

    @AfterEach
    void closeAll() {
        started.forEach(network -> network.close().await());
    }

    private static StoreId store(int node) {
        return new StoreId(9, node);
    }

    private TcpPeerNetwork start(int node, Inbox inbox, Certificates certificates) throws Exception {
        TcpPeerNetwork network = new TcpPeerNetwork(
                vertx,
                new NodeIdentity(CLUSTER, node, store(node)),
                config.member(node).orElseThrow().peerAddress(),
                config,
                PeerSecret.NONE,
                PeerPositions.load(new RealDisk(root.resolve("node-" + node))),
                certificates);
        network.listen(inbox);
        network.start().await();
        started.add(network);
        return network;
    }

    private static void connect(TcpPeerNetwork from, int to, Inbox inbox) {
        await().until(() -> {
            from.send(to, new byte[8]);
            from.flush();
            return !inbox.senders.isEmpty();
        });
    }

    @Test
    void nodesOfOneAuthority_talkBothWays() throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        TcpPeerNetwork first = start(1, one, new Certificates("node-1"));
        TcpPeerNetwork second = start(2, two, new Certificates("node-2"));
        connect(first, 2, two);
        connect(second, 1, one);
        assertThat(two.senders).containsOnly(1);
    }

    @Test
    void framesThatTheSocketHadNoRoomFor_followInOrderAndWhole_throughChangesOfKeys() throws Exception {
        assertThat(Security.getProperty("jdk.tls.keyLimits"))
                .as("from short-keys.security")
                .contains("2^16");
        Inbox two = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox(), new Certificates("node-1"));
        start(2, two, new Certificates("node-2"));
        connect(first, 2, two);

        TcpPeerNetworkTest.assertWholeAfterBackPressure(first, 2, two.frames);
        assertThat(two.reader).isEqualTo("metroon-2-from-1");
    }

    @Test
    void aRevokedCertificate_endsBothConnections_beforeTheirSilenceWould() throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        Certificates ofFirst = new Certificates("node-1");
        TcpPeerNetwork first = start(1, one, ofFirst);
        TcpPeerNetwork second = start(2, two, new Certificates("node-2"));
        connect(first, 2, two);
        connect(second, 1, one);

        ofFirst.revokesAll = true;

        // The list of these tests stops no handshake, so each node connects again.
        await().atMost(Duration.ofMillis(TcpPeerNetwork.SILENT_CHECKS * TcpPeerNetwork.ROUND_MILLIS - 1_000))
                .until(() -> first.traffic().connects() > 1 && second.traffic().connects() > 1);
    }

    /** Node 2 shows the certificate of somebody else. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "another/ca      | unable to find valid certification path",
                "expired         | NotAfter",
                "another-cluster | must be for metroon:000000000000000a000000000000000b/2, not for metroon:00000000000000060000000000000006/2",
                "node-1          | must be for metroon:000000000000000a000000000000000b/2, not for metroon:000000000000000a000000000000000b/1",
                "client          | Extended key usage does not permit use for TLS server authentication",
            })
    void anImpostor_isRefused_andNothingOfItArrives(String certificate, String complaint) throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        TcpPeerNetwork first = start(1, one, new Certificates("node-1"));
        TcpPeerNetwork second = start(2, two, new Certificates(certificate));
        await().untilAsserted(() -> assertThat(first.trouble(2)).contains(complaint));
        await().until(() -> first.traffic().refusals() > 0);
        first.send(2, new byte[8]);
        second.send(1, new byte[8]);
        first.flush();
        second.flush();
        assertThat(one.senders).isEmpty();
        assertThat(two.senders).isEmpty();
    }

    @Test
    void aConnectionWithoutTls_isClosedBeforeAnythingIsParsed() throws Exception {
        TcpPeerNetwork first = start(1, new Inbox(), new Certificates("node-1"));
        Queue<String> closed = new ConcurrentLinkedQueue<>();
        int port =
                PeerAddress.parse(config.member(1).orElseThrow().peerAddress()).port();
        stranger.connect(port, "localhost").onSuccess(socket -> {
            socket.closeHandler(ignored -> closed.add("closed"));
            socket.write(Buffer.buffer("GET / HTTP/1.1\r\n\r\n"));
        });
        await().until(() -> !closed.isEmpty());
        await().until(() -> first.traffic().refusals() == 1);
    }

    @Test
    void aRenewedCertificate_isUsedForNewConnections() throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        Certificates ofSecond = new Certificates("another-cluster");
        TcpPeerNetwork first = start(1, one, new Certificates("node-1"));
        TcpPeerNetwork second = start(2, two, ofSecond);
        await().until(() -> first.traffic().refusals() > 0);
        ofSecond.own = "node-2";
        second.renewCertificates().await();
        connect(second, 1, one);
        connect(first, 2, two);
    }
}
