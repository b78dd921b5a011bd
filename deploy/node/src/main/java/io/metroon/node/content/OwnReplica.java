package io.metroon.node.content;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.peer.Peer;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.log.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the content code needs to know of this node's replica, which opens later than the store. Thread-safe. */
final class OwnReplica {
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    private final NodeConfig config;
    private final NodeIdentity identity;
    private volatile @Nullable Replica<?> replica;
    private volatile boolean caughtUp;

    OwnReplica(NodeConfig config, NodeIdentity identity) {
        this.config = config;
        this.identity = identity;
    }

    void serve(Replica<?> opened) {
        replica = opened;
    }

    private Optional<Replica<?>> opened() {
        return Optional.ofNullable(replica);
    }

    int node() {
        return config.node();
    }

    String cluster() {
        return identity.cluster().toString();
    }

    /** 0 until the replica is open. */
    long epoch() {
        return opened().map(open -> open.epoch().epoch()).orElse(0L);
    }

    /** The revision of the last change of members. */
    long epochStart() {
        return opened().map(open -> open.epoch().startsAfter()).orElse(0L);
    }

    /** The store ids of the members, by node; none until the replica is open. */
    Map<Integer, String> stores() {
        return opened().stream()
                .flatMap(open -> open.epoch().members().stream())
                .collect(Collectors.toMap(Member::node, member -> member.store().toString()));
    }

    /** The members that this node hears from. */
    Set<Integer> heard() {
        return opened().map(open -> Set.copyOf(open.machines().keySet())).orElse(Set.of());
    }

    boolean leads() {
        return opened().filter(open -> open.status().view().role() == CoreView.Role.LEADING)
                .isPresent();
    }

    boolean isDiskLow() {
        return opened().filter(open -> open.status().room() != DiskSpace.AMPLE).isPresent();
    }

    /** A state that is wrong or in doubt may lack chunks of a file. */
    boolean isTrusted() {
        return opened().filter(open -> !open.isQuarantined() && !open.isInDoubt())
                .isPresent();
    }

    /** Whether this node has been up to date since its start. Before, its state may not even name the bucket. */
    boolean hasCaughtUp() {
        return caughtUp;
    }

    /** Tries for a few seconds to apply all that is acknowledged, and returns whether it has. Blocks. */
    boolean catchUp() throws ContentStoreException {
        Replica<?> open = replica;
        boolean current =
                open != null && Transfers.await(open.readIndex(CATCH_UP).handle((index, failure) -> failure == null));
        if (current) {
            caughtUp = true;
        }
        return current;
    }

    /** The members of the current epoch, with the addresses of the configuration if it has them, else of the epoch. */
    Members members() {
        Replica<?> serving = replica;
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
                epoch.lists(config.node(), identity.store()) && epoch.isVoter(config.node()));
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
}
