package io.metroon.replica.transport;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends frames between peers over TCP, with TLS if there are certificates. Any two nodes have two connections, each used in one direction. Listens only on the node's
 * own peer address. Thread-safe. Format: {@code docs/formats/peer-protocol.md}.
 *
 * <p>Call {@link #listen} before {@link #start}.
 */
public final class TcpPeerNetwork implements PeerNetwork {
    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** Between two saves of the positions, and two checks for silence. They share a timer, since each one wakes a node at rest. */
    static final long ROUND_MILLIS = 5_000;

    /** Checks in a row without a byte of a member, after which its connections count as dead. */
    static final int SILENT_CHECKS = 2;

    /** So many bytes are sent without waiting for the end of the turn. */
    private static final int UNFLUSHED_BYTES_MAX = 256 << 10;

    private final Vertx vertx;
    private final PeerAddress own;
    private final Greeting greeting;
    private final PeerPositions positions;
    private final NodeIdentity self;
    private final TrafficCounters counters = new TrafficCounters();
    private final Promise<Receiver> listening = Promise.promise();
    private final Context context;
    private final NetServer server;
    private final NetClient client;
    private final @Nullable PeerTls tls;
    private volatile Map<Integer, PeerLink> links = Map.of();
    private Map<Integer, Member> reached = Map.of();
    private @Nullable Receiver receiver;
    private @Nullable PeerAcceptor acceptor;
    private long round = -1;
    private Future<Void> saved = Future.succeededFuture();
    /** Bytes sent since the last flush; on the loop lane. */
    private long unflushedBytes;

    /**
     * Creates the network of a node, which need not be a member.
     *
     * @param self this node
     * @param ownAddress where it listens
     * @param config with the addresses of the other nodes, until {@link #reach} gives others
     * @param secret that every peer must know
     * @param positions of the other nodes' logs
     * @throws IllegalArgumentException if an address is invalid
     */
    public TcpPeerNetwork(
            Vertx vertx,
            NodeIdentity self,
            String ownAddress,
            EpochConfig config,
            PeerSecret secret,
            PeerPositions positions) {
        this(vertx, self, ownAddress, config, secret, positions, null);
    }

    /**
     * The same with TLS.
     *
     * @param tls the certificates; absent for plain TCP
     */
    public TcpPeerNetwork(
            Vertx vertx,
            NodeIdentity self,
            String ownAddress,
            EpochConfig config,
            PeerSecret secret,
            PeerPositions positions,
            @Nullable PeerTls tls) {
        this.vertx = vertx;
        this.tls = tls;
        this.self = self;
        this.reached = byNode(config.members());
        this.own = PeerAddress.parse(ownAddress);
        this.greeting = new Greeting(self, secret, config, positions);
        this.positions = positions;
        this.context = vertx.getOrCreateContext();
        this.server = vertx.createNetServer(options(tls));
        this.client =
                vertx.createNetClient(new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(CONNECT_MILLIS_MAX));
    }

    private static NetServerOptions options(@Nullable PeerTls tls) {
        NetServerOptions options = new NetServerOptions().setTcpNoDelay(true).setReuseAddress(true);
        if (tls != null) {
            ServerSSLOptions incoming = tls.incoming();
            options.setSsl(true)
                    .setKeyCertOptions(incoming.getKeyCertOptions())
                    .setTrustOptions(incoming.getTrustOptions())
                    .setClientAuth(incoming.getClientAuth());
            incoming.getCrlValues().forEach(options::addCrlValue);
        }
        return options;
    }

    /** Uses the newest certificates for new connections from other nodes. */
    public Future<Void> renewCertificates() {
        return tls == null
                ? Future.succeededFuture()
                : server.updateSSLOptions(tls.incoming()).mapEmpty();
    }

    /** The event loop of all connections to and from other nodes. Incoming ones mostly leave it after the greeting: see {@link LinkReader}. */
    public Context context() {
        return context;
    }

    @Override
    public void listen(Receiver receiver) {
        greeting.speakFor(receiver);
        listening.complete(receiver);
    }

    /**
     * Binds the node's peer address and starts connecting.
     *
     * @return fails if the address can't be bound
     */
    public Future<Void> start() {
        Promise<Void> started = Promise.promise();
        context.runOnContext(ignored -> listening
                .future()
                .compose(receiver -> {
                    PeerAcceptor incoming = new PeerAcceptor(vertx, greeting, counters, receiver, this::called);
                    acceptor = incoming;
                    return server.exceptionHandler(incoming::handshakeFailed)
                            .connectHandler(incoming::accept)
                            .listen(own.port(), own.host())
                            .map(receiver);
                })
                .onSuccess(this::connect)
                .<Void>mapEmpty()
                .onComplete(started));
        return started.future();
    }

    private static Map<Integer, Member> byNode(Collection<Member> members) {
        Map<Integer, Member> byNode = new HashMap<>();
        members.forEach(member -> byNode.putIfAbsent(member.node(), member));
        return byNode;
    }

    private void connect(Receiver listener) {
        receiver = listener;
        nextRound();
        relink();
    }

    /** Not a periodic timer: after a pause of this process that would catch up, and the pause would count as silence of the peers. */
    private void nextRound() {
        round = vertx.setTimer(ROUND_MILLIS, ignored -> {
            nextRound();
            checkSilence();
            closeRevoked();
            // Otherwise a disk that hangs would take one worker after the other.
            if (saved.isComplete()) {
                saved = savePositions();
            }
        });
    }

    private Future<Void> savePositions() {
        // Not ordered with other blocking work of this context, which may be waiting for the network to close.
        return vertx.executeBlocking(
                () -> {
                    positions.save();
                    return null;
                },
                false);
    }

    @Override
    public void heard(StoreId store, long durableLsn) {
        positions.heard(store, durableLsn);
    }

    @Override
    public void reach(EpochConfig epoch, Collection<Member> others) {
        greeting.enter(epoch);
        List<Member> all = new ArrayList<>(epoch.members());
        all.addAll(others);
        context.runOnContext(ignored -> {
            Map<Integer, Member> wanted = byNode(all);
            // Addresses given at the start override those of the epoch, as long as the data directory is the same.
            wanted.replaceAll((node, member) -> {
                Member known = reached.get(node);
                return known != null && known.store().equals(member.store()) ? known : member;
            });
            reached = wanted;
            relink();
        });
    }

    /** Creates missing links and closes those no longer needed; on the context. */
    private void relink() {
        Receiver listener = receiver;
        if (listener == null) {
            return;
        }
        Map<Integer, PeerLink> before = links;
        Map<Integer, PeerLink> now = new HashMap<>();
        reached.forEach((node, member) -> {
            PeerLink link = before.get(node);
            if (node != self.node()) {
                now.put(node, link != null && link.leadsTo(member) ? link : link(member, listener));
            }
        });
        links = Map.copyOf(now);
        before.values().stream().filter(link -> !now.containsValue(link)).forEach(PeerLink::close);
        now.values().stream().filter(link -> !before.containsValue(link)).forEach(PeerLink::connect);
    }

    /** Gives up the connections with members that have stopped reporting. TCP would take minutes to find them dead; on the context. */
    void checkSilence() {
        PeerAcceptor incoming = acceptor;
        if (incoming != null) {
            Set<Integer> heard = incoming.checkSilence();
            links.forEach((node, link) -> link.checkSilence(heard.contains(node) || !greeting.expectsReports(node)));
        }
    }

    private void closeRevoked() {
        PeerAcceptor incoming = acceptor;
        if (incoming != null && tls != null) {
            incoming.closeIf(tls::isRevoked);
            for (PeerLink link : links.values()) {
                link.closeIf(tls::isRevoked);
            }
        }
    }

    private void called(int node) {
        PeerLink link = links.get(node);
        if (link != null) {
            link.peerCalled();
        }
    }

    private PeerLink link(Member member, Receiver listener) {
        return new PeerLink(vertx, client, tls, member, greeting, counters, listener::onPeerDown);
    }

    @Override
    public void send(int node, byte[] frame) {
        PeerLink link = links.get(node);
        if (link == null) {
            counters.framesDropped.increment();
            return;
        }
        link.send(frame);
        unflushedBytes += frame.length;
        if (unflushedBytes >= UNFLUSHED_BYTES_MAX) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (unflushedBytes > 0) {
            unflushedBytes = 0;
            links.values().forEach(PeerLink::drain);
        }
    }

    @Override
    public String trouble(int node) {
        PeerLink link = links.get(node);
        return link == null ? "" : link.trouble();
    }

    /** The traffic so far. */
    public PeerTraffic traffic() {
        return counters.traffic();
    }

    /** Closes all connections; frames still queued are lost. */
    public Future<Void> close() {
        Promise<Void> closed = Promise.promise();
        context.runOnContext(ignored -> {
            links.values().forEach(PeerLink::close);
            vertx.cancelTimer(round);
            Future.join(server.close(), client.close(), savePositions())
                    .<Void>mapEmpty()
                    .onComplete(closed);
        });
        return closed.future();
    }
}
