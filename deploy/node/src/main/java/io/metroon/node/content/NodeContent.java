package io.metroon.node.content;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreProvider;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.facade.Facade;
import io.metroon.namespace.Feature;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The content store of a node, connected to the cluster and the namespace. */
public final class NodeContent implements ContentMaintenance.NodeState {
    private final NodeConfig config;
    private final NodeIdentity identity;
    private final Namespace namespace;
    private final LongSupplier clockMillis;
    private final ContentStore store;
    private final List<Facade> facades;
    private volatile @Nullable Replica<RevisionedReply> replica;
    private final AtomicInteger holds = new AtomicInteger();
    private volatile @Nullable ContentMaintenance maintenance;

    /**
     * Opens the store that the configuration names.
     *
     * @param clockMillis the log clock
     * @param keys what this node shows others
     * @param guard checks what they show
     */
    public NodeContent(
            Vertx vertx,
            NodeConfig config,
            NodeIdentity identity,
            Namespace namespace,
            LongSupplier clockMillis,
            PeerKeys keys,
            PeerGuard guard)
            throws IOException {
        this.clockMillis = clockMillis;
        this.config = config;
        this.identity = identity;
        this.namespace = namespace;
        if (config.content().store().equals(ContentSettings.EMBEDDED)) {
            EmbeddedContentStore embedded = EmbeddedContentStore.open(
                    vertx,
                    new NodeDirectory(config.data()).content(),
                    keys,
                    guard,
                    this::members,
                    ContentConfig.heapBytesByDefault());
            store = embedded;
            facades = List.of(embedded.facade());
        } else {
            store = provider(config.content().store()).open(settings());
            facades = List.of();
        }
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(config.content().settings());
        settings.put(ContentStoreProvider.CLUSTER, identity.cluster().toString());
        return settings;
    }

    private static ContentStoreProvider provider(String name) throws IOException {
        List<ContentStoreProvider> found = ServiceLoader.load(ContentStoreProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
        return found.stream()
                .filter(provider -> provider.name().equals(name))
                .findFirst()
                .orElseThrow(() -> {
                    String known =
                            found.stream().map(ContentStoreProvider::name).collect(Collectors.joining(", "));
                    return new IOException("unknown content store \"" + name + "\"; known: embedded"
                            + (known.isEmpty() ? "" : ", " + known));
                });
    }

    /** The settings for the gateway. */
    public ContentConfig forGateway() {
        return new ContentConfig(
                store,
                clockMillis,
                config.content().fileBytesMax(),
                config.content().chunkLifeMillis(),
                ContentConfig.heapBytesByDefault(),
                namespace::knows,
                () -> store instanceof EmbeddedContentStore
                        ? config.data().toFile().getUsableSpace() - config.diskHeadroomBytes()
                        : Long.MAX_VALUE);
    }

    /** The routes for other nodes. */
    public List<Facade> facades() {
        return facades;
    }

    /** Starts the maintenance of the store. */
    public ContentMaintenance serve(Replica<RevisionedReply> opened, ContentRedundancy holders) {
        replica = opened;
        ContentMaintenance running = new ContentMaintenance(config.node(), store, this, holders, config.content());
        maintenance = running;
        return running;
    }

    /** The members of the current epoch, with the addresses of the configuration if it has them, else of the epoch. */
    private Members members() {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            List<Peer> peers = config.members().stream()
                    .filter(member -> member.node() != config.node())
                    .map(member -> new Peer(member.node(), member.http()))
                    .toList();
            return new Members(peers, List.of(), true);
        }
        EpochConfig epoch = serving.epoch();
        return new Members(
                others(epoch, true),
                others(epoch, false),
                own(epoch).filter(Member::isVoter).isPresent());
    }

    private List<Peer> others(EpochConfig epoch, boolean voters) {
        return epoch.members().stream()
                .filter(member -> member.node() != config.node() && member.isVoter() == voters)
                .map(this::peer)
                .toList();
    }

    private Peer peer(Member member) {
        return config.members().stream()
                .filter(known -> known.node() == member.node())
                .findFirst()
                .map(known -> new Peer(known.node(), known.http()))
                .orElseGet(() -> new Peer(member.node(), Address.parse(member.httpAddress())));
    }

    @Override
    public boolean holds(Chunk chunk) {
        return namespace.holds(chunk);
    }

    @Override
    public List<Chunk> held(Chunk after, int chunksMax) {
        return namespace.held(after, chunksMax);
    }

    @Override
    public boolean isGarbage(Chunk chunk) {
        Replica<RevisionedReply> serving = replica;
        // A wrong state may lack chunks of a file.
        return holds.get() == 0 && serving != null && !serving.isQuarantined() && namespace.isGarbage(chunk);
    }

    @Override
    public long revision() {
        return namespace.revision();
    }

    @Override
    public boolean isSettled() {
        Replica<RevisionedReply> serving = replica;
        return serving != null
                && !serving.isQuarantined()
                && own(serving.epoch())
                        .filter(own -> own.role() != Member.Role.JOINING)
                        .isPresent();
    }

    /** This node as a member; empty while its number still belongs to the data directory that it replaces. */
    private Optional<Member> own(EpochConfig epoch) {
        return epoch.lists(config.node(), identity.store()) ? epoch.member(config.node()) : Optional.empty();
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        ContentMaintenance running = maintenance;
        return running == null ? List.of() : running.alarms();
    }

    /** The result of the last sweep; empty until this node has caught up as a member. */
    public Optional<ContentMaintenance.Compared> compared() {
        ContentMaintenance running = maintenance;
        return running == null ? Optional.empty() : running.compared();
    }

    @Override
    public boolean leads() {
        Replica<RevisionedReply> serving = replica;
        return serving != null && serving.status().view().role() == CoreView.Role.LEADING;
    }

    /** An archive may still have to copy deleted chunks, and those in another store take no room here. */
    @Override
    public boolean freesAtOnce() {
        Replica<RevisionedReply> serving = replica;
        return serving != null
                && serving.status().room() != DiskSpace.AMPLE
                && store instanceof EmbeddedContentStore
                && config.archive() == null
                && Feature.DEAD_CHUNKS.isIn(namespace.featureLevel());
    }

    /** Whether unused chunks could be deleted if the log clock advanced: without writes it stands still. */
    public boolean waitsForClock(long nowMillis) {
        ContentMaintenance running = maintenance;
        long deadlineMillis =
                running == null ? Long.MAX_VALUE : running.lastSweep().nextDeadlineMillis();
        return deadlineMillis < nowMillis && namespace.logClockMillis() <= deadlineMillis;
    }

    /** The store. */
    public ContentStore store() {
        return store;
    }

    /** Keeps every chunk that is on this node now until it is closed; closing it again does nothing. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /** Stops this node from deleting chunks until the hold is closed, even those that no file has any more. */
    public Hold hold() {
        holds.incrementAndGet();
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.compareAndSet(false, true)) {
                holds.decrementAndGet();
            }
        };
    }

    /** Stops the maintenance, then closes the store. */
    public void close() {
        ContentMaintenance running = maintenance;
        if (running != null) {
            running.close();
        }
        store.close();
    }
}
