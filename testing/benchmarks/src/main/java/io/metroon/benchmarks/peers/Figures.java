package io.metroon.benchmarks.peers;

import io.metroon.benchmarks.report.Samples;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** All measurements: for each measure and each tree, one trial a round. Not thread-safe. */
final class Figures {
    private final Map<Measure, Map<String, List<Trial>>> trials = new EnumMap<>(Measure.class);
    private final Set<String> own;
    private final Set<String> trees = new LinkedHashSet<>();

    /** No measurements yet. The named trees are Metroon's; all others are peers. */
    Figures(Set<String> own) {
        this.own = own;
    }

    void add(Measure measure, String tree, Trial trial) {
        trees.add(tree);
        trials.computeIfAbsent(measure, unused -> new LinkedHashMap<>())
                .computeIfAbsent(tree, unused -> new ArrayList<>())
                .add(trial);
    }

    /** What was measured, in the order of {@link Measure}. */
    List<Measure> measures() {
        return List.copyOf(trials.keySet());
    }

    List<String> trees() {
        return List.copyOf(trees);
    }

    List<String> own() {
        return trees.stream().filter(own::contains).toList();
    }

    List<String> peers() {
        return trees.stream().filter(tree -> !own.contains(tree)).toList();
    }

    /** One trial a round; empty if this tree was not measured. */
    List<Trial> trials(Measure measure, String tree) {
        return trials.getOrDefault(measure, Map.of()).getOrDefault(tree, List.of());
    }

    Optional<Samples> values(Measure measure, String tree) {
        return samples(trials(measure, tree).stream().map(Trial::value).toList());
    }

    /**
     * The quotients of two trees, each of two trials of the same round: they ran one shortly after the other, so that a
     * machine that is busy for a while affects both.
     */
    Optional<Samples> ratio(Measure measure, String tree, String peer) {
        return ratio(measure, tree, peer, Trial::value);
    }

    /** The same for the processor time per operation, which depends even less on what else the machine does. */
    Optional<Samples> processorRatio(Measure measure, String tree, String peer) {
        return ratio(measure, tree, peer, Trial::processorMicrosSum);
    }

    private Optional<Samples> ratio(Measure measure, String tree, String peer, ToDoubleFunction<Trial> figure) {
        List<Trial> ours = trials(measure, tree);
        List<Trial> theirs = trials(measure, peer);
        return samples(IntStream.range(0, Math.min(ours.size(), theirs.size()))
                .filter(round -> figure.applyAsDouble(theirs.get(round)) > 0)
                .mapToObj(round -> figure.applyAsDouble(ours.get(round)) / figure.applyAsDouble(theirs.get(round)))
                .toList());
    }

    private static Optional<Samples> samples(List<Double> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(new Samples(values));
    }
}
