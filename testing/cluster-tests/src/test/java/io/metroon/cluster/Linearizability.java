package io.metroon.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Searches for an order that explains what clients saw: each request takes effect at one moment between its start and
 * its end, with the answer that a plain tree gives then. A change without an answer may take effect at any time after
 * its start, or never.
 *
 * <p>The algorithm of Wing and Gong (Testing and verifying concurrent objects, 1993) with Lowe's cache of
 * configurations (Testing for linearizability, 2017): a depth-first search, in which a configuration is the set of
 * requests that took effect and the resulting tree. Two dozen unanswered changes would create millions of such sets, so
 * each is delayed until just before an answered request that depends on its paths, directly or through other changes.
 * The search first tries orders with at most one such change before an answer, then with two, and so on while that can
 * help.
 */
final class Linearizability {
    private final List<Observed> history;
    private final long stepsMax;
    private final Set<Configuration> seen = new HashSet<>();
    private int blockMax;
    private boolean cutShort;
    private long steps;
    private int deepest;

    private record Configuration(BitSet done, Model model) {}

    /** The result of a search. */
    enum Verdict {
        /** An order explains all answers. */
        LINEARIZABLE,
        /** No order explains them. */
        VIOLATED,
        /** The search was given up. */
        UNDECIDED
    }

    /**
     * A verdict.
     *
     * @param verdict it
     * @param steps requests tried in some configuration
     * @param explained number of requests in the longest valid order
     */
    record Finding(Verdict verdict, long steps, int explained) {}

    private Linearizability(List<Observed> history, long stepsMax) {
        this.history = history;
        this.stepsMax = stepsMax;
    }

    /** Searches, and gives up after this many steps. */
    static Finding search(List<Observed> history, long stepsMax) {
        List<Observed> byBegin = new ArrayList<>(history);
        byBegin.sort(Comparator.comparingLong(Observed::began));
        return new Linearizability(byBegin, stepsMax).search();
    }

    private Finding search() {
        do {
            seen.clear();
            cutShort = false;
            if (findsAnOrder()) {
                return new Finding(Verdict.LINEARIZABLE, steps, history.size());
            }
            blockMax++;
        } while (cutShort && steps < stepsMax);
        return new Finding(steps < stepsMax ? Verdict.VIOLATED : Verdict.UNDECIDED, steps, deepest);
    }

    private boolean findsAnOrder() {
        Deque<Iterator<Configuration>> path = new ArrayDeque<>();
        path.push(List.of(new Configuration(new BitSet(), new Model())).iterator());
        while (!path.isEmpty() && steps < stepsMax) {
            if (!path.element().hasNext()) {
                path.pop();
                continue;
            }
            Configuration next = path.element().next();
            if (isComplete(next)) {
                return true;
            }
            deepest = Math.max(deepest, next.done().cardinality());
            path.push(successors(next));
        }
        return false;
    }

    private boolean isComplete(Configuration configuration) {
        for (int i = configuration.done().nextClearBit(0);
                i < history.size();
                i = configuration.done().nextClearBit(i + 1)) {
            if (history.get(i).isKnown()) {
                return false;
            }
        }
        return true;
    }

    /** Each one only once in the whole search, and created on demand. */
    private Iterator<Configuration> successors(Configuration from) {
        List<Integer> able = able(from.done());
        return able.stream()
                .filter(this::isKnown)
                .flatMap(answered -> through(from, answered, touching(answered, able), blockMax, new HashSet<>()))
                .filter(seen::add)
                .iterator();
    }

    /** An answered request takes effect, after a number of these unanswered changes in any order. */
    private Stream<Configuration> through(
            Configuration from, int answered, List<Integer> unanswered, int most, Set<Configuration> tried) {
        Stream<Configuration> at = take(from, answered).stream();
        if (most == 0) {
            cutShort |= unanswered.stream().anyMatch(i -> !from.done().get(i));
            return at;
        }
        Stream<Configuration> later = unanswered.stream()
                .filter(i -> !from.done().get(i))
                .flatMap(i -> take(from, i).stream())
                .filter(tried::add)
                .flatMap(changed -> through(changed, answered, unanswered, most - 1, tried));
        return Stream.concat(at, later);
    }

    private boolean isKnown(int index) {
        return history.get(index).isKnown();
    }

    /** The unanswered changes that an answer may depend on: for all others, the order doesn't matter. */
    private List<Integer> touching(int answered, List<Integer> able) {
        List<Integer> touching = new ArrayList<>();
        List<String> paths = new ArrayList<>(history.get(answered).request().paths());
        List<Integer> others = new ArrayList<>(able);
        others.removeIf(this::isKnown);
        while (others.removeIf(i -> joins(history.get(i).request(), paths) && touching.add(i))) {
            touching.forEach(i -> paths.addAll(history.get(i).request().paths()));
        }
        return touching;
    }

    private static boolean joins(Request request, List<String> paths) {
        return request.paths().stream().anyMatch(own -> paths.stream().anyMatch(path -> isOneAboveTheOther(own, path)));
    }

    private static boolean isOneAboveTheOther(String one, String other) {
        return one.equals(other) || one.startsWith(other + "/") || other.startsWith(one + "/");
    }

    /** The requests that started before any other remaining one ended. */
    private List<Integer> able(BitSet done) {
        List<Integer> able = new ArrayList<>();
        long firstEnd = Long.MAX_VALUE;
        for (int i = done.nextClearBit(0); i < history.size(); i = done.nextClearBit(i + 1)) {
            Observed observed = history.get(i);
            if (observed.began() > firstEnd) {
                break;
            }
            able.add(i);
            firstEnd = Math.min(firstEnd, observed.ended());
        }
        return able;
    }

    /** The configuration after one more request, if its answer matches. Changes without effect are ignored. */
    private Optional<Configuration> take(Configuration from, int index) {
        steps++;
        Observed observed = history.get(index);
        Model model = from.model().copy();
        Request.Result result = observed.request().on(model);
        boolean explains = observed.isKnown() ? result.equals(observed.result()) : !model.equals(from.model());
        if (!explains) {
            return Optional.empty();
        }
        BitSet done = (BitSet) from.done().clone();
        done.set(index);
        return Optional.of(new Configuration(done, model));
    }
}
