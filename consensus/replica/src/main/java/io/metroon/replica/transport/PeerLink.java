package io.metroon.replica.transport;

import io.metroon.consensus.epoch.Member;
import io.netty.channel.ChannelFuture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing connection to one peer. When it breaks, it is made again after 10 ms at first and 1 s at most, or as soon as the peer
 * connects to this node. A silent peer counts as a break. {@link #send} and {@link #drain} may be called on any thread, everything else on the link's context.
 *
 * <p>Frames wait in a queue bounded in bytes; a full queue drops new ones. A {@link LinkWriter} sends them. Frames for a
 * peer that is not connected are dropped, since they would be outdated later.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final int QUEUE_BYTES_MAX = 16 << 20;
    private static final long BACKOFF_MILLIS_MIN = 10;
    private static final long BACKOFF_MILLIS_MAX = 1_000;
    private static final long HELLO_MILLIS_MAX = 5_000;

    private final Vertx vertx;
    private final NetClient client;
    private final @Nullable PeerTls tls;
    private final Member peer;
    private final PeerAddress address;
    private final Greeting greeting;
    private final TrafficCounters counters;
    private final IntConsumer onDown;
    private final FrameQueue queue = new FrameQueue(QUEUE_BYTES_MAX);
    private @Nullable NetSocket socket;
    /** The socket forgets it when a writer takes its engine. */
    private @Nullable SSLSession session;

    private volatile @Nullable LinkWriter writer;
    private boolean proven;
    /** The position of the peer's log when this connection began. Until the peer answers, its own connection may report a later one. */
    private long heardLsn = PeerPositions.UNKNOWN;

    private boolean welcome;
    /** Checks for silence since the welcome, and those in a row that found it. */
    private long checks;

    private int silentChecks;
    private boolean closed;
    private long backoffMillis = BACKOFF_MILLIS_MIN;
    private long retry = -1;
    private volatile String lastComplaint = "";

    PeerLink(
            Vertx vertx,
            NetClient client,
            @Nullable PeerTls tls,
            Member peer,
            Greeting greeting,
            TrafficCounters counters,
            IntConsumer onDown) {
        this.vertx = vertx;
        this.client = client;
        this.tls = tls;
        this.peer = peer;
        this.address = PeerAddress.parse(peer.peerAddress());
        this.greeting = greeting;
        this.counters = counters;
        this.onDown = onDown;
    }

    /** Whether this link connects to the member's address. */
    boolean leadsTo(Member member) {
        return peer.node() == member.node() && peer.peerAddress().equals(member.peerAddress());
    }

    /** Queues a frame until {@link #drain}. Never blocks. */
    void send(byte[] frame) {
        if (!queue.offer(frame)) {
            counters.framesDropped.increment();
        }
    }

    void connect() {
        if (closed) {
            return;
        }
        // With the host, not an address: it is resolved again each time.
        ConnectOptions options = new ConnectOptions().setHost(address.host()).setPort(address.port());
        if (tls != null) {
            options.setSsl(true).setSslOptions(tls.outgoing());
        }
        client.connect(options).onComplete(attempt -> {
            if (attempt.succeeded()) {
                connected(attempt.result());
            } else {
                complain("can't connect to " + name() + ": " + PeerAcceptor.reason(attempt.cause()));
                retryLater();
            }
        });
    }

    private void connected(NetSocket connected) {
        if (closed) {
            connected.close();
            return;
        }
        counters.connects.increment();
        socket = connected;
        session = connected.sslSession();
        byte[] nonce = PeerSecret.nonce();
        proven = greeting.secret().isNone();
        heardLsn = greeting.heardOf(peer.store());
        FrameAssembler frames = new FrameAssembler(frame -> {
            if (proven) {
                greeted(connected, frame);
            } else {
                prove(connected, nonce, frame);
            }
        });
        connected.handler(arrived -> {
            if (!frames.take(arrived)) {
                connected.close();
            }
        });
        connected.exceptionHandler(failure -> broken(connected, failure));
        connected.closeHandler(ignored -> disconnected());
        String impostor = greeting.impostor(session, peer.node());
        if (!impostor.isEmpty()) {
            refused(connected, name() + " is not the peer it should be: " + impostor);
            return;
        }
        write(
                connected,
                proven
                        ? PeerCodec.encodeHello(greeting.welcome(peer.node()))
                        : PeerCodec.encodeProof(new Proof(nonce, new byte[0])));
        long timer = vertx.setTimer(HELLO_MILLIS_MAX, ignored -> closeUnlessWelcome(connected));
        connected.endHandler(ignored -> vertx.cancelTimer(timer));
    }

    private void broken(NetSocket connected, Throwable failure) {
        if (connected.isSsl() && !welcome) {
            // In TLS 1.3, this side learns only now that the other refused its certificate.
            complain("can't connect to " + name() + ": " + PeerAcceptor.reason(failure));
        } else {
            LOG.debug("connection to {}: {}", name(), failure.getMessage());
        }
    }

    private void closeUnlessWelcome(NetSocket connected) {
        if (socket == connected && !welcome) {
            connected.close();
        }
    }

    /** The other side must prove first that it knows the secret. Then this side sends its own proof and its hello. */
    private void prove(NetSocket connected, byte[] nonce, byte[] frame) {
        try {
            Proof proof = PeerCodec.decodeProof(frame);
            PeerSecret secret = greeting.secret();
            if (!secret.isProven(PeerSecret.Side.LISTENER, nonce, proof.nonce(), proof.mac())) {
                refused(
                        connected,
                        name()
                                + " does not know this cluster's secret: the file \"secret\" must be"
                                + " the same in the directories of all nodes");
                return;
            }
            proven = true;
            byte[] mac = secret.proof(PeerSecret.Side.CALLER, nonce, proof.nonce());
            write(connected, PeerCodec.encodeProof(new Proof(new byte[0], mac)));
            write(connected, PeerCodec.encodeHello(greeting.welcome(peer.node())));
        } catch (BadFrameException e) {
            refused(connected, name() + " can't be understood: " + e.getMessage());
        }
    }

    private void refused(NetSocket connected, String complaint) {
        counters.refusals.increment();
        complain(complaint);
        backoffMillis = BACKOFF_MILLIS_MAX;
        connected.close();
    }

    /** Takes the hello of the peer, the only frame that it sends on this connection after the proof. */
    private void greeted(NetSocket connected, byte[] frame) {
        if (welcome) {
            return;
        }
        try {
            Hello hello = PeerCodec.decodeHello(frame);
            String objection = objection(hello);
            if (!objection.isEmpty()) {
                refused(connected, name() + " is not the peer it should be, or refuses: " + objection);
                return;
            }
            welcome = true;
            checks = 0;
            silentChecks = 0;
            writer = new LinkWriter(connected, queue, counters);
            backoffMillis = BACKOFF_MILLIS_MIN;
            lastComplaint = "";
            LOG.info("connected to {}", name());
            drain();
        } catch (BadFrameException e) {
            refused(connected, name() + " can't be understood: " + e.getMessage());
        }
    }

    private String objection(Hello hello) {
        if (!hello.refusal().isEmpty()) {
            if (hello.isSetBack() && hello.sender().node() == peer.node()) {
                greeting.refusedAsSetBack(hello.refusal());
            }
            return hello.refusal();
        }
        if (hello.sender().node() != peer.node()) {
            return "node " + hello.sender().node() + " answers at its address: correct the peer addresses";
        }
        String objection = greeting.objection(hello);
        boolean isKnown = hello.sender().store().equals(peer.store());
        return objection.isEmpty() && isKnown ? greeting.setBack(hello, heardLsn) : objection;
    }

    private void disconnected() {
        boolean wasWelcome = welcome;
        socket = null;
        writer = null;
        welcome = false;
        dropQueue();
        if (wasWelcome) {
            LOG.info("connection to {} is down", name());
            onDown.accept(peer.node());
        }
        retryLater();
    }

    private void retryLater() {
        if (closed) {
            return;
        }
        dropQueue();
        long delay = backoffMillis;
        backoffMillis = Math.min(BACKOFF_MILLIS_MAX, backoffMillis * 2);
        retry = vertx.setTimer(delay, ignored -> connect());
    }

    /**
     * The peer connected to this node, so it is up: connects without waiting longer. If this side is connected, the peer has restarted or
     * hears nothing on that connection, so it is replaced. A young one stays, or each side would answer the other's call with another.
     */
    void peerCalled() {
        NetSocket current = socket;
        if (vertx.cancelTimer(retry)) {
            connect();
        } else if (current != null && welcome && checks >= TcpPeerNetwork.SILENT_CHECKS) {
            abort(current);
        }
    }

    /**
     * Replaces the connection if the peer has been silent for too long.
     *
     * @param alive whether it was heard since the last check, or had nothing to send
     */
    void checkSilence(boolean alive) {
        NetSocket current = socket;
        if (current == null || !welcome) {
            return;
        }
        // The first check may follow the welcome at once.
        silentChecks = ++checks == 1 || alive ? 0 : silentChecks + 1;
        if (silentChecks >= TcpPeerNetwork.SILENT_CHECKS) {
            complain(name() + " has sent nothing for "
                    + TcpPeerNetwork.SILENT_CHECKS * TcpPeerNetwork.ROUND_MILLIS / 1_000 + " s");
            abort(current);
        }
    }

    /** Replaces the connection if its session of TLS matches. */
    void closeIf(Predicate<SSLSession> unwanted) {
        NetSocket current = socket;
        if (current != null && session != null && unwanted.test(session)) {
            abort(current);
        }
    }

    /** Closes a connection at once. {@link NetSocket#close} waits for unsent bytes, which a dead connection never takes. */
    static void abort(NetSocket socket) {
        ChannelFuture unused =
                ((NetSocketInternal) socket).channelHandlerContext().close();
    }

    private void dropQueue() {
        counters.framesDropped.add(queue.clear());
    }

    /** Writes the queued frames, as far as the connection accepts them. */
    void drain() {
        LinkWriter current = writer;
        if (current != null) {
            current.drain();
        }
    }

    /** For the greeting. Completes when the frame has left. */
    static Future<Void> write(NetSocket socket, byte[] frame) {
        return socket.write(Buffer.buffer(frame.length + FrameAssembler.LENGTH_BYTES)
                .appendInt(frame.length)
                .appendBytes(frame));
    }

    /** Logs a complaint, unless it is the same as the last. */
    private void complain(String complaint) {
        if (!complaint.equals(lastComplaint)) {
            LOG.warn("{}", complaint);
            lastComplaint = complaint;
        }
    }

    /** Why there is no connection; empty if there is one. On any thread. */
    String trouble() {
        return lastComplaint;
    }

    private String name() {
        return "node " + peer.node() + " at " + address;
    }

    void close() {
        closed = true;
        if (socket != null) {
            abort(socket);
        }
    }
}
