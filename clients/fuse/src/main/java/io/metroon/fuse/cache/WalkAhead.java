package io.metroon.fuse.cache;

import io.metroon.client.Octets;
import io.metroon.fuse.cache.Node.Link;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Guesses the nodes that a program will ask for next: those that follow in a walk of the tree, depth first and by name. The number of guesses
 * halves with each miss, and grows with each guess that was used. So a program that picks a few files fetches little else, and one that reads
 * all of them gets full batches in any order. Thread-safe.
 */
public final class WalkAhead {
    /** Bounds the time for which a search holds the cache's lock. */
    private static final int VISITS_MAX = 2_048;

    private final Cache cache;
    private final int guessesMax;
    private final AtomicInteger window = new AtomicInteger();

    public WalkAhead(Cache cache, int guessesMax) {
        this.cache = cache;
        this.guessesMax = guessesMax;
    }

    /** Notes that a program has found a node's content in the cache. */
    public void hit(Node node) {
        if (node.guessed) {
            node.guessed = false;
            window.updateAndGet(count -> Math.min(2 * guessesMax, count + 4));
        }
    }

    /** The nodes to fetch together with one that was missed, which comes first. {@code wanted} is called with the cache's lock. */
    public List<Node> miss(Node node, Predicate<Node> wanted) {
        Search search = new Search(
                Math.max(1, window.updateAndGet(count -> count / 2)), other -> other != node && wanted.test(other));
        node.guessed = false;
        search.found.add(node);
        return cache.atomically(() -> {
            List<Link> way = cache.above(node);
            for (int i = 0; i < way.size() && (i == 0 || way.get(i).directory.listedNanos != 0); i++) {
                search.visit(siblings(way.get(i)).tailMap(way.get(i).name, false));
            }
            if (!way.isEmpty()) {
                search.visit(siblings(way.get(0)).headMap(way.get(0).name, false));
            }
            return List.copyOf(search.found);
        });
    }

    private static NavigableMap<Octets, Link> siblings(Link link) {
        return Objects.requireNonNull(link.directory.children);
    }

    private static final class Search {
        final Set<Node> found = new LinkedHashSet<>();
        private final int guesses;
        private final Predicate<Node> wanted;
        private int visits;

        Search(int guesses, Predicate<Node> wanted) {
            this.guesses = guesses;
            this.wanted = wanted;
        }

        void visit(Map<Octets, Link> names) {
            for (Link link : names.values()) {
                if (found.size() > guesses || ++visits > VISITS_MAX) {
                    return;
                }
                Node node = link.node;
                if (link.trusted && wanted.test(node)) {
                    node.guessed = true;
                    found.add(node);
                }
                if (link.trusted && node.children != null) {
                    visit(node.children);
                }
            }
        }
    }
}
