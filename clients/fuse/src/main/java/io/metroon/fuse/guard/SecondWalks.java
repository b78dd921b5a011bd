package io.metroon.fuse.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.Octets;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Caller;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which moves the kernel's second walk of a path has taken into account. The kernel walks again after one ESTALE, asking for each name,
 * and gives a second ESTALE to the program.
 *
 * <p>A request doesn't say which walk it belongs to, a second walk can end without one, and all threads outside the mount's PID namespace
 * have the id 0. So an ESTALE doesn't let the caller's next request pass. It passes a moved node only with one of these proofs:
 *
 * <ul>
 *   <li>The caller has looked the node up since the move, and so has come by its new name.
 *   <li>It ends where the refused request ended, and the move was known then. The walk began below the node, as in a working directory.
 *   <li>It ends there, and no lookup in between has left that way. The kernel was then bound to repeat the request, so later moves pass too.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class SecondWalks {
    private static final int EXPECTED_MAX = 1_024;
    private static final int LOOKUPS_MAX = 32;

    private final Cache cache;
    private final GracePeriods periods;
    /** The oldest first. */
    @GuardedBy("this") private final Deque<Walk> expected = new ArrayDeque<>();

    /** What has got ESTALE. */
    enum Refused {
        REQUEST,
        /** A request for a file to which no name in the kernel leads any more. */
        NAMELESS,
        LOOKUP,
        /** A lookup that may have been the check of a cached name. The kernel then repeats only the lookup. */
        REVALIDATION
    }

    /** Covers the moves of a node, or without one of all nodes, that the mount knew at a time, or that happened up to a revision. */
    private record Proof(@Nullable Node node, long nanos, long revision) {
        boolean covers(Node moved) {
            return (node == null || node == moved) && (!moved.moved.isAfter(nanos) || moved.movedVersion <= revision);
        }
    }

    /**
     * What is known of the walk behind a request.
     *
     * @param maybeSecond whether its caller has got an ESTALE lately
     * @param repeats whether it ends where that request ended
     * @param renewed whether the kernel has checked the rights on its way since such an ESTALE
     * @param straight whether it is sure to be that request again, unless the kernel has learned of other rights or entries
     * @param passedNoName whether it is a {@link Refused#NAMELESS} one again, and has asked for no name on its way
     */
    record Evidence(
            boolean maybeSecond,
            boolean repeats,
            boolean renewed,
            boolean straight,
            boolean passedNoName,
            Predicate<Node> coversMove) {
        static final Evidence NONE = new Evidence(false, false, false, false, false, node -> false);
    }

    private static final class Walk {
        final Caller caller;
        final List<End> ends;
        final Refused refused;
        final long nanos;
        final List<Proof> lookups = new ArrayList<>(0);
        boolean straight;
        boolean endLookedUp;

        Walk(Caller caller, List<End> ends, Refused refused, long nanos, boolean straight) {
            this.caller = caller;
            this.ends = ends;
            this.refused = refused;
            this.nanos = nanos;
            this.straight = straight;
        }

        boolean endsAt(Node node, @Nullable Octets name) {
            return ends.stream().anyMatch(end -> end.isAt(node, name));
        }

        boolean isRepeatedBy(End end) {
            // Another thread without an id may have come to the same file by cached names.
            return refused != Refused.REVALIDATION
                    && endsAt(end.node(), end.name())
                    && (caller.pid() != 0 || endLookedUp || end.node().stat.isDirectory());
        }
    }

    SecondWalks(Cache cache, GracePeriods periods) {
        this.cache = cache;
        this.periods = periods;
    }

    /** Notes an ESTALE. */
    synchronized void expect(Caller caller, List<End> ends, Refused refused, Evidence before) {
        if (expected.size() == EXPECTED_MAX) {
            expected.remove();
        }
        expected.add(new Walk(caller, ends, refused, cache.clock.nanos(), !before.repeats));
    }

    @GuardedBy("this") private List<Walk> of(Caller caller) {
        while (!expected.isEmpty() && expected.element().nanos - periods.walksUnsureSince() < 0) {
            expected.remove();
        }
        return expected.isEmpty()
                ? List.of()
                : expected.stream().filter(walk -> walk.caller.equals(caller)).toList();
    }

    /** For a lookup. It needs less proof than a change, since it only passes on that a name is missing. */
    synchronized Evidence before(Caller caller, Node directory, Octets name) {
        List<Walk> walks = of(caller);
        return evidence(
                walks,
                walk -> walk.refused == Refused.REQUEST
                        || walk.refused == Refused.NAMELESS
                        || walk.endsAt(directory, name),
                List.of());
    }

    /** Takes the result of a lookup; null if it has failed. */
    synchronized void lookedUp(Caller caller, Node directory, Octets name, @Nullable Node found) {
        for (Walk walk : of(caller)) {
            boolean atEnd = walk.endsAt(directory, name) || (found != null && walk.endsAt(found, null));
            boolean onWay = walk.ends.stream()
                    .anyMatch(end -> end.isAt(directory, name)
                            ? !end.missing() || (found == null && !walk.endLookedUp)
                            : found != null && cache.isAtOrBelow(end.node(), found));
            walk.straight &= onWay;
            walk.endLookedUp |= atEnd;
            if (found != null) {
                walk.lookups.removeIf(proof -> proof.node == found);
                walk.lookups.add(new Proof(found, cache.clock.nanos(), found.stat.version()));
                if (walk.lookups.size() > LOOKUPS_MAX) {
                    // Most are of nodes that have never moved.
                    walk.lookups.remove(Collections.min(
                            walk.lookups,
                            Comparator.comparing(proof -> proof.node != null && proof.node.moved.happened())));
                }
            }
        }
    }

    /** For the request at the end of a walk. */
    synchronized Evidence arrived(Caller caller, List<End> ends) {
        List<Walk> walks = of(caller);
        Evidence evidence = evidence(walks, walk -> ends.stream().anyMatch(walk::isRepeatedBy), ends);
        if (caller.pid() != 0) {
            walks.forEach(expected::remove);
            return evidence;
        }
        // The walks may be those of other threads, and still on their way.
        walks.forEach(walk -> walk.straight = false);
        for (End end : ends) {
            if (!end.node().stat.isDirectory() && end.node().moved.isAfter(periods.namesDroppedUntil())) {
                spend(walks, end.node());
            }
        }
        return evidence;
    }

    /** A file keeps its old name in the kernel until that is dropped. Until then, each ESTALE for the file lets only one request pass. */
    @GuardedBy("this") private void spend(List<Walk> walks, Node file) {
        walks.stream()
                .filter(walk -> walk.endsAt(file, null) && walk.endLookedUp)
                .findFirst()
                .ifPresent(expected::remove);
        walks.stream()
                .filter(walk -> !walk.endsAt(file, null))
                .forEach(walk -> walk.lookups.removeIf(proof -> proof.node == file));
    }

    private static Evidence evidence(List<Walk> walks, Predicate<Walk> repeated, List<End> ends) {
        if (walks.isEmpty()) {
            return Evidence.NONE;
        }
        List<Walk> same = walks.stream().filter(repeated).toList();
        List<Proof> proofs = Stream.concat(
                        same.stream().map(walk -> new Proof(null, walk.nanos, -1)),
                        walks.stream().flatMap(walk -> walk.lookups.stream()))
                .toList();
        return new Evidence(
                true,
                !same.isEmpty(),
                !same.isEmpty()
                        || walks.get(0).caller.pid() != 0
                        || ends.stream().allMatch(end -> proofs.stream().anyMatch(proof -> proof.node == end.node())),
                same.stream().anyMatch(walk -> walk.straight),
                same.stream()
                        .anyMatch(walk ->
                                walk.refused == Refused.NAMELESS && walk.lookups.isEmpty() && !walk.endLookedUp),
                node -> proofs.stream().anyMatch(proof -> proof.covers(node)));
    }
}
