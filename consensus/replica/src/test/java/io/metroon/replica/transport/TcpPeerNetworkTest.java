package io.metroon.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.junit5.VertxExtension;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class TcpPeerNetworkTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 1);
    private static final PeerSecret SECRET = PeerSecret.of(new byte[32]);
    private static final PeerSecret ANOTHER =
            PeerSecret.of("another secret than theirs".getBytes(StandardCharsets.UTF_8));

    @TempDir
    Path root;

    private Vertx vertx;

    /** A field, since Vert.x closes a client that nobody refers to. */
    private NetClient stranger;

    private final List<TcpPeerNetwork> started = new ArrayList<>();
    private EpochConfig config = config(List.of(1, 2));

    private static final class Inbox implements PeerNetwork.Receiver {
        final Queue<byte[]> frames = new ConcurrentLinkedQueue<>();
        final Queue<Integer> down = new ConcurrentLinkedQueue<>();
        final Queue<String> setBack = new ConcurrentLinkedQueue<>();
        /** That of the last frames; at first the test's own. */
        volatile Thread reader = Thread.currentThread();

        private final long durableLsn;

        Inbox() {
            this(PeerPositions.UNKNOWN);
        }

        Inbox(long durableLsn) {
            this.durableLsn = durableLsn;
        }

        @Override
        public long durableLsn() {
            return durableLsn;
        }

        @Override
        public void onSetBack(String why) {
            setBack.add(why);
        }

        @Override
        public void onFrames(int from, List<byte[]> arrived) {
            reader = Thread.currentThread();
            synchronized (frames) {
                frames.addAll(arrived);
            }
        }

        @Override
        public void onPeerDown(int node) {
            down.add(node);
        }
    }

    @BeforeEach
    void open(Vertx injected) {
        vertx = injected;
        stranger = vertx.createNetClient();
        config = onFreePorts();
    }

    @AfterEach
    void closeAll() {
        for (TcpPeerNetwork network : started) {
            network.close().await();
        }
    }

    private static EpochConfig onFreePorts() {
        return config(List.of(Ports.free(), Ports.free()));
    }

    private static EpochConfig config(List<Integer> ports) {
        List<Member> members = IntStream.rangeClosed(1, ports.size())
                .mapToObj(node -> new Member(
                        node, store(node), Member.Role.VOTER, 0, "127.0.0.1:" + ports.get(node - 1), "127.0.0.1:1"))
                .toList();
        return EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, members);
    }

    private static StoreId store(int node) {
        return new StoreId(9, node);
    }

    private TcpPeerNetwork start(int node, Inbox inbox) throws Exception {
        return start(new NodeIdentity(CLUSTER, node, store(node)), inbox);
    }

    private TcpPeerNetwork start(NodeIdentity identity, Inbox inbox) throws Exception {
        return start(identity, SECRET, inbox);
    }

    private TcpPeerNetwork start(NodeIdentity identity, PeerSecret secret, Inbox inbox) throws Exception {
        String address = config.member(identity.node()).orElseThrow().peerAddress();
        TcpPeerNetwork network =
                new TcpPeerNetwork(vertx, identity, address, config, secret, positions(identity.node()));
        network.listen(inbox);
        network.start().await();
        started.add(network);
        return network;
    }

    private PeerPositions positions(int node) throws IOException {
        return PeerPositions.load(new RealDisk(root.resolve("node-" + node)));
    }

    private static byte[] numbered(int number, int length) {
        return ByteBuffer.allocate(length).putInt(number).array();
    }

    /** Sends until a frame arrives; those sent before the connection is made are lost. */
    private static void connect(TcpPeerNetwork from, int to, Inbox inbox) {
        await().until(() -> {
            from.send(to, numbered(-1, 8));
            from.flush();
            return !inbox.frames.isEmpty();
        });
        await().until(() -> {
            int before = inbox.frames.size();
            return before == inbox.frames.size();
        });
    }

    @Test
    void framesBothWays_arriveInOrderAndWhole() throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        TcpPeerNetwork first = start(1, one);
        TcpPeerNetwork second = start(2, two);
        connect(first, 2, two);
        connect(second, 1, one);
        for (int i = 0; i < 2_000; i++) {
            first.send(2, numbered(i, 8 + i % 900));
            second.send(1, numbered(i, 8 + i % 77));
        }
        first.flush();
        second.flush();
        assertNumbered(two, 2_000);
        assertNumbered(one, 2_000);
        assertThat(first.traffic().framesSent()).isGreaterThanOrEqualTo(2_000);
        assertThat(second.traffic().bytesReceived()).isGreaterThan(2_000 * 12L);
    }

    private static void assertNumbered(Inbox inbox, int count) {
        List<Integer> expected = IntStream.range(0, count).boxed().toList();
        await().untilAsserted(() -> assertThat(inbox.frames.stream()
                        .map(frame -> ByteBuffer.wrap(frame).getInt())
                        .filter(number -> number >= 0))
                .containsExactlyElementsOf(expected));
    }

    @Test
    @Tag("full")
    void aSaveOfPositionsThatHangs_takesOnlyOneWorker() throws Exception {
        Vertx twoWorkers = Vertx.vertx(new VertxOptions().setWorkerPoolSize(2));
        PeerPositions positions = positions(1);
        TcpPeerNetwork network = new TcpPeerNetwork(
                twoWorkers,
                new NodeIdentity(CLUSTER, 1, store(1)),
                config.member(1).orElseThrow().peerAddress(),
                config,
                SECRET,
                positions);
        network.listen(new Inbox());
        try {
            // A save holds this monitor while it waits for the disk.
            synchronized (positions) {
                String answer = network.start()
                        .compose(started -> twoWorkers.timer(TcpPeerNetwork.ROUND_MILLIS * 11 / 5))
                        .compose(later -> twoWorkers.executeBlocking(() -> "free", false))
                        .await(40, TimeUnit.SECONDS);

                assertThat(answer).isEqualTo("free");
            }
        } finally {
            network.close().await();
            twoWorkers.close().await();
        }
    }

    @Test
    void aFrame_leavesWhileTheEventLoopIsBusy() throws Exception {
        TcpPeerNetwork first = start(1, new Inbox());
        Inbox inbox = new Inbox();
        vertx = Vertx.vertx();
        try {
            TcpPeerNetwork second = start(2, inbox);
            connect(first, 2, inbox);

            assertArrivesWhileBusy(first, first, inbox);
            started.remove(second);
            second.close().await();
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void aFrame_arrivesWhileTheEventLoopIsBusy() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        TcpPeerNetwork second = start(2, inbox);
        awaitReader(first, inbox);

        assertArrivesWhileBusy(second, first, inbox);
    }

    private static void assertArrivesWhileBusy(TcpPeerNetwork busy, TcpPeerNetwork first, Inbox ofSecond) {
        Runnable release = block(busy);
        try {
            first.send(2, numbered(0, 8));
            first.flush();
            assertNumbered(ofSecond, 1);
        } finally {
            release.run();
        }
    }

    /** Returns the thread that reads for node 2, once that is not the event loop. */
    private static Thread awaitReader(TcpPeerNetwork first, Inbox ofSecond) {
        await().until(() -> {
            first.send(2, numbered(-1, 8));
            first.flush();
            return ofSecond.reader.getName().equals("metroon-2-from-1");
        });
        return ofSecond.reader;
    }

    @Test
    void aReader_endsWithItsNetwork() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        TcpPeerNetwork second = start(2, inbox);
        Thread reader = awaitReader(first, inbox);

        started.remove(second);
        second.close().await();

        assertThat(reader.join(Duration.ofSeconds(10))).isTrue();
    }

    @Test
    void aConnectionBeyondTheBoundOfThreads_isReadByTheEventLoop_andOneThatEndsFreesItsPermit() throws Exception {
        Inbox inbox = new Inbox();
        start(new NodeIdentity(CLUSTER, 2, store(2)), PeerSecret.NONE, inbox);
        Set<Thread> readers = new HashSet<>();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < PeerAcceptor.READERS_MAX; i++) {
                sockets.add(greetSecond());
                await().pollInterval(Duration.ofMillis(1))
                        .until(() -> !isEventLoop(readerOf(sockets.getLast(), inbox)));
                readers.add(inbox.reader);
            }
            sockets.add(greetSecond());

            assertThat(readers).hasSize(PeerAcceptor.READERS_MAX);
            await().during(Duration.ofMillis(200)).until(() -> isEventLoop(readerOf(sockets.getLast(), inbox)));

            sockets.getFirst().close();
            await().until(() -> inbox.down.contains(1));
            sockets.add(greetSecond());
            await().until(() -> !isEventLoop(readerOf(sockets.getLast(), inbox)));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aLengthOutOfBounds_endsTheConnectionOfAPeer_afterTheFramesBeforeIt() throws Exception {
        Inbox inbox = new Inbox();
        start(new NodeIdentity(CLUSTER, 2, store(2)), PeerSecret.NONE, inbox);
        try (Socket socket = greetSecond()) {
            await().until(() -> !isEventLoop(readerOf(socket, inbox)));

            socket.getOutputStream()
                    .write(ByteBuffer.allocate(16)
                            .put(framed(numbered(0, 8)))
                            .putInt(FrameAssembler.FRAME_BYTES_MAX + 1)
                            .array());

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            assertNumbered(inbox, 1);
            await().until(() -> inbox.down.contains(1));
        }
    }

    /** A connection as node 1 makes it without a secret. */
    private Socket greetSecond() throws IOException {
        int port =
                PeerAddress.parse(config.member(2).orElseThrow().peerAddress()).port();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        Hello hello = new Hello(new NodeIdentity(CLUSTER, 1, store(1)), 1, 2, PeerPositions.UNKNOWN, "", false);
        socket.getOutputStream().write(framed(PeerCodec.encodeHello(hello)));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(in.readInt());
        return socket;
    }

    /** Sends a frame, and returns the thread that has passed it on. */
    private static Thread readerOf(Socket socket, Inbox inbox) throws IOException {
        int before = inbox.frames.size();
        socket.getOutputStream().write(framed(numbered(-1, 8)));
        await().pollInterval(Duration.ofMillis(1)).until(() -> inbox.frames.size() > before);
        return inbox.reader;
    }

    private static boolean isEventLoop(Thread thread) {
        return thread.getName().contains("eventloop");
    }

    private static byte[] framed(byte[] frame) {
        return ByteBuffer.allocate(FrameAssembler.LENGTH_BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
    }

    /** Keeps the event loop of a network busy until the result is run. */
    private static Runnable block(TcpPeerNetwork network) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        network.context().runOnContext(ignored -> {
            begun.complete(null);
            released.join();
        });
        begun.join();
        return () -> released.complete(null);
    }

    /**
     * Sends frames of many sizes, more than the sockets hold, while nobody reads them. They must all arrive, in order and unchanged.
     *
     * @param arrived the receiver adds to it under its monitor
     */
    static void assertWholeAfterBackPressure(TcpPeerNetwork from, int to, Queue<byte[]> arrived) {
        Random random = new Random(1);
        List<byte[]> sent = new ArrayList<>();
        synchronized (arrived) {
            for (long bytes = 0; bytes < 14 << 20; bytes += sent.get(sent.size() - 1).length) {
                // Longer than the frames of connect(). Some end just where a piece does.
                byte[] frame =
                        new byte[random.nextBoolean() ? 9 + random.nextInt(200_000) : 65_536 - random.nextInt(12)];
                random.nextBytes(frame);
                sent.add(frame);
                from.send(to, frame);
                if (random.nextBoolean()) {
                    from.flush();
                }
            }
            from.flush();
        }

        await().until(() -> arrived.stream().filter(frame -> frame.length > 8).count() >= sent.size());
        assertThat(arrived.stream().filter(frame -> frame.length > 8).map(ByteBuffer::wrap))
                .containsExactlyElementsOf(sent.stream().map(ByteBuffer::wrap).toList());
    }

    @Test
    void framesThatTheSocketHadNoRoomFor_followInOrderAndWhole() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        start(2, inbox);
        connect(first, 2, inbox);

        assertWholeAfterBackPressure(first, 2, inbox.frames);
    }

    @Test
    void largeFrames_passThroughBackPressure() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        start(2, inbox);
        connect(first, 2, inbox);
        for (int i = 0; i < 12; i++) {
            first.send(2, numbered(i, 1 << 20));
        }
        assertNumbered(inbox, 12);
    }

    @Test
    void fullQueue_dropsAndCounts() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        start(2, inbox);
        connect(first, 2, inbox);
        long before = first.traffic().framesDropped();
        byte[] large = new byte[15 << 20];
        for (int i = 0; i < 12; i++) {
            first.send(2, large);
        }
        assertThat(first.traffic().framesDropped()).isGreaterThan(before);
    }

    @Test
    void peerThatStops_isReportedDown_andConnectedAgain() throws Exception {
        Inbox one = new Inbox();
        Inbox two = new Inbox();
        TcpPeerNetwork first = start(1, one);
        TcpPeerNetwork second = start(2, two);
        connect(first, 2, two);
        second.close().await();
        await().until(() -> one.down.contains(2));
        Inbox again = new Inbox();
        start(2, again);
        connect(first, 2, again);
    }

    @Test
    void nodeOfAnotherCluster_isRefusedOnceASecond() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork foreign = start(new NodeIdentity(new ClusterId(6, 6), 1, store(1)), new Inbox());
        TcpPeerNetwork second = start(2, inbox);
        await().until(() -> second.traffic().refusals() > 0 && foreign.traffic().refusals() > 0);
        foreign.send(2, numbered(1, 8));
        foreign.flush();
        assertThat(foreign.traffic().connects()).isLessThan(4);
        assertThat(inbox.frames).isEmpty();
    }

    @Test
    void nodeWithAReplacedStore_isRefused() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork wiped = start(new NodeIdentity(CLUSTER, 1, new StoreId(6, 6)), new Inbox());
        TcpPeerNetwork second = start(2, inbox);
        await().until(() -> second.traffic().refusals() > 0 && wiped.traffic().refusals() > 0);
        assertThat(inbox.frames).isEmpty();
    }

    @Test
    void aDirectoryOlderThanItsReportedPosition_isRefusedOnBothSides_alsoAfterARestart() throws Exception {
        TcpPeerNetwork before = start(2, new Inbox());
        before.heard(store(1), 100);
        before.close().await();
        Inbox one = new Inbox(99);
        Inbox two = new Inbox();
        TcpPeerNetwork older = start(1, one);
        TcpPeerNetwork second = start(2, two);
        await().until(() -> !one.setBack.isEmpty() && second.trouble(1).contains("older"));
        assertThat(one.setBack.element())
                .startsWith("the directory of node 1 is older than what node 1 told node 2 before")
                .contains("metroon members replace 1");
        older.send(2, numbered(1, 8));
        second.send(1, numbered(1, 8));
        older.flush();
        second.flush();
        assertThat(one.frames).isEmpty();
        assertThat(two.frames).isEmpty();
    }

    @Test
    void aDirectoryWithItsReportedPosition_orWithoutOne_isAccepted() throws Exception {
        for (long durableLsn : new long[] {100, PeerPositions.UNKNOWN}) {
            config = onFreePorts();
            Inbox one = new Inbox(durableLsn);
            Inbox two = new Inbox();
            TcpPeerNetwork first = start(1, one);
            TcpPeerNetwork second = start(2, two);
            second.heard(store(1), 100);
            connect(first, 2, two);
            connect(second, 1, one);
            assertThat(one.setBack).isEmpty();
        }
    }

    @Test
    void aPeerWithoutTheSecret_isRefused_onBothSides() throws Exception {
        for (PeerSecret theirs : List.of(ANOTHER, PeerSecret.NONE)) {
            config = onFreePorts();
            Inbox one = new Inbox();
            Inbox two = new Inbox();
            TcpPeerNetwork impostor = start(new NodeIdentity(CLUSTER, 1, store(1)), theirs, one);
            TcpPeerNetwork second = start(2, two);
            await().until(() -> impostor.traffic().refusals() > 0
                    && second.trouble(1).contains("does not know this cluster's secret"));
            impostor.send(2, numbered(1, 8));
            second.send(1, numbered(1, 8));
            impostor.flush();
            second.flush();
            assertThat(one.frames).isEmpty();
            assertThat(two.frames).isEmpty();
        }
    }

    @Test
    void aPeerWithoutTheSecret_learnsNoIdentity() throws Exception {
        for (PeerSecret secret : List.of(SECRET, PeerSecret.NONE)) {
            config = onFreePorts();
            start(new NodeIdentity(CLUSTER, 2, store(2)), secret, new Inbox());
            Hello foreign = new Hello(new NodeIdentity(new ClusterId(6, 6), 1, store(1)), 1, 2, 0, "", false);
            Queue<Hello> answers = new ConcurrentLinkedQueue<>();
            FrameAssembler frames = new FrameAssembler(frame -> {
                try {
                    answers.add(PeerCodec.decodeHello(frame));
                } catch (BadFrameException e) {
                    throw new IllegalStateException(e);
                }
            });
            stranger.connect(port(2), "127.0.0.1").onSuccess(socket -> {
                socket.handler(frames::take);
                PeerLink.write(socket, PeerCodec.encodeHello(foreign));
            });
            await().until(() -> !answers.isEmpty());
            assertThat(answers.element())
                    .isEqualTo(new Hello(
                            new NodeIdentity(new ClusterId(0, 0), 0, new StoreId(0, 0)),
                            0,
                            0,
                            PeerPositions.UNKNOWN,
                            "refused; the log of that node says why",
                            false));
        }
    }

    @Test
    void aLargeFrameBeforeTheHello_endsTheConnection() throws Exception {
        TcpPeerNetwork second = start(2, new Inbox());
        Queue<String> closed = new ConcurrentLinkedQueue<>();
        stranger.connect(port(2), "127.0.0.1").onSuccess(socket -> {
            socket.closeHandler(ignored -> closed.add("closed"));
            socket.write(Buffer.buffer().appendInt(FrameAssembler.HELLO_BYTES_MAX + 1));
        });
        await().until(() -> !closed.isEmpty());
        assertThat(second.traffic().refusals()).isPositive();
    }

    private int port(int node) {
        return PeerAddress.parse(config.member(node).orElseThrow().peerAddress())
                .port();
    }

    @Test
    void unknownProtocolOnThePort_isDisconnected_andDisturbsNoPeer() throws Exception {
        Inbox inbox = new Inbox();
        TcpPeerNetwork first = start(1, new Inbox());
        TcpPeerNetwork second = start(2, inbox);
        Queue<String> closed = new ConcurrentLinkedQueue<>();
        stranger.connect(port(2), "127.0.0.1").onSuccess(socket -> {
            socket.closeHandler(ignored -> closed.add("closed"));
            socket.write(Buffer.buffer("GET / HTTP/1.1\r\n\r\n"));
        });
        await().until(() -> !closed.isEmpty());
        assertThat(second.traffic().refusals()).isPositive();
        connect(first, 2, inbox);
    }

    @Test
    void silentConnections_keepNoPeerOut_becauseTheOldestGiveWay() throws Exception {
        Inbox inbox = new Inbox();
        start(2, inbox);
        List<Socket> silent = new ArrayList<>();
        try {
            for (int connection = 0; connection <= 1_000; connection++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port(2)));
            }
            connect(start(1, new Inbox()), 2, inbox);

            assertThat(silent.get(0).getInputStream().read()).isNegative();
            Socket newest = silent.get(silent.size() - 1);
            newest.setSoTimeout(1);
            assertThatThrownBy(() -> newest.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
