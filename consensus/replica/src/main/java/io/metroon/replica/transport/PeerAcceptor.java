package io.metroon.replica.transport;

import io.netty.handler.ssl.NotSslRecordException;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections from peers, which send a hello first and then frames. On one event loop, except that a {@link LinkReader} takes the frames. */
final class PeerAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAcceptor.class);
    private static final int COMPLAINTS_MAX = 1_000;
    private static final int REASON_CHARACTERS_MAX = 200;
    /** Connections that have not sent a valid hello yet. One more closes the oldest: a peer sends its hello at once. */
    private static final int UNIDENTIFIED_MAX = 1_000;

    private static final long HELLO_MILLIS_MAX = 5_000;

    /** Connections that have a thread of their own. The event loop reads further ones. */
    static final int READERS_MAX = 32;

    private final Vertx vertx;

    private final Greeting greeting;
    private final TrafficCounters counters;
    private final PeerNetwork.Receiver receiver;
    private final IntConsumer onCall;
    private final Semaphore readers = new Semaphore(READERS_MAX);
    private final Set<String> complaints = ConcurrentHashMap.newKeySet();
    private final Set<Incoming> unidentified = new LinkedHashSet<>();
    private final Set<Incoming> identified = new HashSet<>();

    /** {@code onCall} is called with every peer that is accepted. */
    PeerAcceptor(
            Vertx vertx,
            Greeting greeting,
            TrafficCounters counters,
            PeerNetwork.Receiver receiver,
            IntConsumer onCall) {
        this.vertx = vertx;
        this.greeting = greeting;
        this.counters = counters;
        this.receiver = receiver;
        this.onCall = onCall;
    }

    void accept(NetSocket socket) {
        if (!greeting.isOfCluster(socket.sslSession())) {
            complain("refused: the certificate of a connection from "
                    + socket.remoteAddress().host() + " names no node of this cluster");
            socket.close();
            return;
        }
        if (unidentified.size() >= UNIDENTIFIED_MAX) {
            unidentified.iterator().next().close();
        }
        Incoming incoming = new Incoming(socket);
        unidentified.add(incoming);
        socket.handler(arrived -> incoming.afterRead(incoming.frames.take(arrived)));
        socket.exceptionHandler(failure -> LOG.debug("connection from a peer: {}", failure.getMessage()));
        ((NetSocketInternal) socket)
                .channelHandlerContext()
                .channel()
                .closeFuture()
                .addListener(_ -> incoming.closed());
    }

    /**
     * Closes the connections of members that have been silent for too long. Nothing is written to them, so TCP would never end them.
     *
     * @return the nodes from which a byte has arrived since the last call
     */
    Set<Integer> checkSilence() {
        Set<Integer> heard = new HashSet<>();
        for (Incoming incoming : List.copyOf(identified)) {
            int node = Objects.requireNonNull(incoming.peer).sender().node();
            boolean alive = incoming.heard.getAndSet(false);
            if (alive) {
                heard.add(node);
            }
            incoming.silentChecks = alive || !greeting.expectsReports(node) ? 0 : incoming.silentChecks + 1;
            if (incoming.silentChecks >= TcpPeerNetwork.SILENT_CHECKS) {
                // Not reported as down: the peer may have a newer connection. If not, the link to it reports the
                // silence.
                identified.remove(incoming);
                PeerLink.abort(incoming.socket);
            }
        }
        return heard;
    }

    /** Closes the connections of peers whose session of TLS matches. */
    void closeIf(Predicate<SSLSession> unwanted) {
        List.copyOf(identified).stream()
                .filter(incoming -> incoming.session != null && unwanted.test(incoming.session))
                .forEach(incoming -> PeerLink.abort(incoming.socket));
    }

    /** A connection that ended before TLS was established. */
    void handshakeFailed(Throwable failure) {
        complain("refused: a connection to the port for nodes: " + reason(failure));
    }

    /** Why TLS failed, for the operator. */
    static String reason(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "it does not use TLS"; // The message contains all that was received.
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = String.valueOf(root.getMessage());
        return message.substring(0, Math.min(message.length(), REASON_CHARACTERS_MAX));
    }

    private void complain(String complaint) {
        counters.refusals.increment();
        if (complaints.size() < COMPLAINTS_MAX && complaints.add(complaint)) {
            LOG.warn("{}", complaint);
        }
    }

    private final class Incoming {
        private final NetSocket socket;

        /** The socket forgets it when a reader takes its engine. */
        private final @Nullable SSLSession session;

        private final AtomicBoolean heard = new AtomicBoolean();
        private final List<byte[]> received = new ArrayList<>();
        private final FrameAssembler frames = new FrameAssembler(this::frame);
        private final byte[] nonce = PeerSecret.nonce();
        private final long deadline;
        private byte[] callersNonce = {};
        private boolean proven = greeting.secret().isNone();
        private @Nullable Hello peer;
        private boolean refused;
        private int silentChecks;
        private boolean timesFrame;
        private long frameBeganNanos;
        private long reportedNanos;

        Incoming(NetSocket socket) {
            this.socket = socket;
            session = socket.sslSession();
            deadline = vertx.setTimer(HELLO_MILLIS_MAX, ignored -> socket.close());
        }

        /** A close takes a moment, and the bytes behind a wrong length are no frames. */
        private void read(ByteBuffer arrived) {
            if (!refused) {
                afterRead(frames.take(arrived));
            }
        }

        void afterRead(boolean wellFormed) {
            heard.set(true);
            if (peer != null && !received.isEmpty()) {
                List<byte[]> complete = List.copyOf(received);
                received.clear();
                receiver.onFrames(peer.sender().node(), complete);
            }
            if (wellFormed) {
                reportSlowFrame();
            } else {
                complain("a connection from " + socket.remoteAddress() + " does not speak this protocol: closed");
                refused = true;
                PeerLink.abort(socket);
            }
        }

        private void reportSlowFrame() {
            if (peer == null || refused || !frames.isWithinFrame()) {
                return;
            }
            long now = System.nanoTime();
            if (!timesFrame) {
                timesFrame = true;
                frameBeganNanos = now;
                reportedNanos = now;
            } else if (now - reportedNanos >= PeerNetwork.Receiver.SLOW_FRAME_NANOS) {
                reportedNanos = now;
                receiver.onSlowFrame(peer.sender().node(), now - frameBeganNanos);
            }
        }

        void frame(byte[] frame) {
            timesFrame = false;
            if (refused) {
                return;
            }
            if (peer == null) {
                meet(frame);
                return;
            }
            counters.received(frame);
            received.add(frame);
        }

        private void meet(byte[] frame) {
            try {
                if (proven) {
                    greet(frame);
                } else {
                    prove(PeerCodec.decodeProof(frame));
                }
            } catch (BadFrameException e) {
                refuseUnidentified("a connection from " + socket.remoteAddress().host() + ": " + e.getMessage());
            }
        }

        /** Answers the caller's nonce with this side's proof, then checks the caller's proof. */
        private void prove(Proof proof) {
            PeerSecret secret = greeting.secret();
            if (callersNonce.length == 0 && proof.nonce().length == PeerSecret.NONCE_BYTES) {
                callersNonce = proof.nonce();
                byte[] mac = secret.proof(PeerSecret.Side.LISTENER, callersNonce, nonce);
                PeerLink.write(socket, PeerCodec.encodeProof(new Proof(nonce, mac)));
            } else if (callersNonce.length > 0
                    && secret.isProven(PeerSecret.Side.CALLER, callersNonce, nonce, proof.mac())) {
                proven = true;
            } else {
                refuseUnidentified(
                        "a connection from " + socket.remoteAddress().host() + " does not know this cluster's secret:"
                                + " the file \"secret\" must be the same in the directories of all nodes");
            }
        }

        private void greet(byte[] frame) throws BadFrameException {
            Hello hello = PeerCodec.decodeHello(frame);
            int caller = hello.sender().node();
            String impostor = greeting.impostor(session, caller);
            String objection = impostor.isEmpty() ? greeting.objection(hello) : impostor;
            String setBack =
                    greeting.setBack(hello, greeting.heardOf(hello.sender().store()));
            if (!objection.isEmpty()) {
                refuse(objection, greeting.refusal(caller, objection, proven));
            } else if (!setBack.isEmpty()) {
                refuse(setBack, greeting.setBackRefusal(caller, setBack));
            } else {
                peer = hello;
                endIdentification();
                identified.add(this);
                frames.trust();
                ThreadFactory threads = Thread.ofPlatform()
                        .daemon()
                        .name("metroon-" + hello.to() + "-from-" + caller)
                        .factory();
                LinkReader reader = new LinkReader(socket, this::read);
                PeerLink.write(socket, PeerCodec.encodeHello(greeting.welcome(caller)))
                        .onSuccess(_ -> reader.startThread(threads, readers));
                onCall.accept(caller);
            }
        }

        /** The peer is identified, or the connection is closed. */
        private void endIdentification() {
            vertx.cancelTimer(deadline);
            unidentified.remove(this);
        }

        void close() {
            endIdentification();
            socket.close();
        }

        private void refuseUnidentified(String why) {
            refuse(why, greeting.refusal(0, why, proven));
        }

        private void refuse(String why, Hello answer) {
            refused = true;
            complain("refused: " + why);
            PeerLink.write(socket, PeerCodec.encodeHello(answer));
            socket.end();
        }

        void closed() {
            endIdentification();
            if (identified.remove(this) && peer != null) {
                receiver.onPeerDown(peer.sender().node());
            }
        }
    }
}
