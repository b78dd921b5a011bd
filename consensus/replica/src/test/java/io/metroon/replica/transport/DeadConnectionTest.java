package io.metroon.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Connections that stay open and deliver nothing, as after a cut or when a machine has vanished. */
@ExtendWith(VertxExtension.class)
class DeadConnectionTest {
    private final ConditionFactory soon = await().atMost(Duration.ofSeconds(40)).pollInterval(Duration.ofMillis(10));
    private Vertx vertx;
    private Node one;
    private Node two;

    /** A network behind a relay. */
    private final class Node implements PeerNetwork.Receiver {
        final int number;
        final int port = Ports.free();
        final NetClient client = vertx.createNetClient();
        final NetServer relay = vertx.createNetServer()
                .connectHandler(this::pass)
                .listen(0, "127.0.0.1")
                .await();
        final Queue<NetSocket> relayed = new ConcurrentLinkedQueue<>();
        final AtomicInteger frames = new AtomicInteger();
        final AtomicInteger downs = new AtomicInteger();
        final CompletableFuture<TcpPeerNetwork> started = new CompletableFuture<>();

        Node(int number) {
            this.number = number;
        }

        Member member() {
            String address = "127.0.0.1:" + relay.actualPort();
            return new Member(number, new StoreId(9, number), Member.Role.VOTER, 0, address, "127.0.0.1:1");
        }

        void start(EpochConfig epoch, Path root) throws IOException {
            TcpPeerNetwork network = new TcpPeerNetwork(
                    vertx,
                    new NodeIdentity(new ClusterId(1, 1), number, member().store()),
                    "127.0.0.1:" + port,
                    epoch,
                    PeerSecret.of(new byte[32]),
                    PeerPositions.load(new RealDisk(root.resolve("node-" + number))));
            network.listen(this);
            network.start().await();
            started.complete(network);
        }

        TcpPeerNetwork network() {
            return started.join();
        }

        private void pass(NetSocket caller) {
            caller.pause();
            client.connect(port, "127.0.0.1")
                    .onFailure(notYet -> caller.close())
                    .onSuccess(called -> {
                        forward(caller, called);
                        forward(called, caller);
                    });
        }

        private void forward(NetSocket from, NetSocket to) {
            relayed.add(from);
            from.handler(to::write);
            from.closeHandler(closed -> {
                if (relayed.remove(from)) {
                    to.close();
                }
            });
            from.resume();
        }

        /** The present connections to this node pass nothing any more, not even their end. New ones work. */
        void swallow() {
            for (NetSocket socket = relayed.poll(); socket != null; socket = relayed.poll()) {
                socket.pause();
            }
        }

        void send(Node to, int bytes) {
            network().send(to.number, new byte[bytes]);
            network().flush();
        }

        /** Lets the time between two checks pass. */
        void check() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            network().context().runOnContext(ignored -> {
                network().checkSilence();
                done.complete(null);
            });
            done.join();
        }

        long connects() {
            return network().traffic().connects();
        }

        @Override
        public void onFrames(int from, List<byte[]> arrived) {
            frames.addAndGet(arrived.size());
        }

        @Override
        public void onPeerDown(int node) {
            downs.incrementAndGet();
        }
    }

    @BeforeEach
    void connect(Vertx injected, @TempDir Path root) throws IOException {
        vertx = injected;
        one = new Node(1);
        two = new Node(2);
        EpochConfig epoch = EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, List.of(one.member(), two.member()));
        one.start(epoch, root);
        two.start(epoch, root);
        awaitFramesBothWays();
    }

    @AfterEach
    void close() {
        one.network().close().await();
        two.network().close().await();
    }

    private void awaitFramesBothWays() {
        // More than may have been on their way.
        int atOne = one.frames.get() + 5;
        int atTwo = two.frames.get() + 5;
        soon.until(() -> {
            one.send(two, 8);
            two.send(one, 8);
            return one.frames.get() > atOne && two.frames.get() > atTwo;
        });
    }

    private void checkBoth(int times) {
        for (int check = 0; check < times; check++) {
            one.check();
            two.check();
        }
    }

    @Test
    @Tag("full")
    void deadConnections_areReplacedAfterSomeSeconds() {
        one.swallow();
        two.swallow();

        awaitFramesBothWays();
    }

    @Test
    void aDeadConnectionWithUnsentBytes_isReportedDown_andReplaced() {
        one.swallow();
        two.swallow();
        one.send(two, 15 << 20);

        soon.until(() -> {
            one.check();
            return one.downs.get() > 0;
        });

        awaitFramesBothWays();
    }

    @Test
    void aConnectionThatIsDeadAlone_isReplacedWhenItsListenerCallsAgain_andThatEndsIt() {
        for (int check = 0; check < 2; check++) {
            checkBoth(1);
            awaitFramesBothWays();
        }
        long before = one.connects() + two.connects();
        two.swallow();

        // The first node still hears the second.
        soon.until(() -> {
            two.check();
            return two.downs.get() > 0;
        });

        awaitFramesBothWays();
        awaitFramesBothWays();
        assertThat(one.connects() + two.connects()).isBetween(before + 2, before + 4);
    }

    @Test
    void peersThatAreHeardBetweenChecks_keepTheirConnections() {
        for (int check = 0; check < 5; check++) {
            checkBoth(1);
            awaitFramesBothWays();
        }

        assertThat(one.downs.get() + two.downs.get()).isZero();
    }

    @Test
    void aClose_doesNotWaitForUnsentBytes() {
        two.swallow();
        one.swallow();
        int downs = one.downs.get();
        one.send(two, 15 << 20);
        // Until the buffers on the way are full.
        soon.during(Duration.ofMillis(500)).until(() -> one.downs.get() == downs);

        assertThat(one.network().close().toCompletionStage()).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void aFormerMember_isSentNoReports_soSilenceMeansNothing() {
        EpochConfig alone = EpochConfig.ofMajorities(2, EpochConfig.Engine.PAXOS, List.of(one.member()));
        one.network().reach(alone, List.of(two.member()));
        two.network().reach(alone, List.of(two.member()));

        checkBoth(5);

        awaitFramesBothWays();
        assertThat(one.downs.get() + two.downs.get()).isZero();
    }
}
