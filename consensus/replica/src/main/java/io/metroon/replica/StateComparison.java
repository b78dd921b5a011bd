package io.metroon.replica;

import io.metroon.consensus.Hash128;
import io.metroon.replica.health.StateChecksum;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the state checksums of all replicas at equal slots. The core compares the logs; this finds equal logs that led to
 * different states. On the loop.
 *
 * <p>A replica is wrong if its checksum differs from that of a majority of the members. Without such a majority, it is unknown which
 * replica is wrong.
 */
final class StateComparison {
    /** Checksums kept of each replica: those of 65,536 slots. */
    private static final int KEPT = 1_024;

    private final int self;
    private final Map<Integer, TreeMap<Long, Hash128>> marks = new HashMap<>();
    private final Map<Integer, StateDifference> open = new TreeMap<>();
    private long agreedSlot;
    private long trustedSlot;
    private long sharedSlot;

    StateComparison(int self) {
        this.self = self;
    }

    /** The newest slot at which the state of this replica, since it was last rebuilt, agreed with a majority; 0 for none. */
    long agreedSlot() {
        return agreedSlot;
    }

    /** The newest slot at which this replica ever agreed with a majority, and so the newest that a rebuild may begin with; 0 for none. */
    long trustedSlot() {
        return trustedSlot;
    }

    /** The newest slot at which another member had the state of this replica; 0 for none, and while any is known to differ. */
    long secondedSlot() {
        return open.isEmpty() ? sharedSlot : 0;
    }

    /** The newest difference to each node whose newest common checksum differs. */
    Map<Integer, StateDifference> open() {
        return open;
    }

    /** Forgets this replica's own checksums, since its state was rebuilt: a command may have failed that was applied before. */
    void forgetOwn() {
        marks.remove(self);
        agreedSlot = 0;
        sharedSlot = 0;
        open.clear();
    }

    /** Adds a checksum of any replica; returns the difference if it shows one. */
    Optional<StateDifference> add(int node, StateChecksum mark, Collection<Integer> members) {
        TreeMap<Long, Hash128> known = marks.computeIfAbsent(node, any -> new TreeMap<>());
        boolean isNews = !mark.digest().equals(known.put(mark.slot(), mark.digest()));
        while (known.size() > KEPT) {
            known.pollFirstEntry();
        }
        Hash128 own = at(self, mark.slot());
        return isNews && own != null ? compare(mark.slot(), own, members) : Optional.empty();
    }

    private @Nullable Hash128 at(int node, long slot) {
        TreeMap<Long, Hash128> known = marks.get(node);
        return known == null ? null : known.get(slot);
    }

    private Optional<StateDifference> compare(long slot, Hash128 own, Collection<Integer> members) {
        Map<Hash128, Integer> counts = new HashMap<>();
        Map<Integer, Hash128> differing = new TreeMap<>();
        for (int member : members) {
            Hash128 digest = at(member, slot);
            if (digest != null) {
                counts.merge(digest, 1, Integer::sum);
                note(member, slot, digest, own, differing);
            }
        }
        Optional<Hash128> common = counts.entrySet().stream()
                .filter(entry -> entry.getValue() * 2 > members.size())
                .map(Map.Entry::getKey)
                .findAny();
        if (common.filter(own::equals).isPresent()) {
            agreedSlot = Math.max(agreedSlot, slot);
            trustedSlot = Math.max(trustedSlot, slot);
        }
        if (counts.getOrDefault(own, 0) > 1) {
            sharedSlot = Math.max(sharedSlot, slot);
        }
        if (differing.isEmpty()) {
            return Optional.empty();
        }
        boolean ownIsWrong = common.isPresent() && !common.get().equals(own);
        StateDifference found = new StateDifference(slot, own, differing, ownIsWrong);
        differing.keySet().forEach(node -> open.put(node, found));
        return Optional.of(found);
    }

    private void note(int member, long slot, Hash128 digest, Hash128 own, Map<Integer, Hash128> differing) {
        if (!digest.equals(own)) {
            differing.put(member, digest);
        } else if (open.containsKey(member) && open.get(member).slot() < slot) {
            open.remove(member);
        }
    }
}
