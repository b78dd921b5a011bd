package io.metroon.benchmarks.peers;

import io.metroon.benchmarks.peers.Measure.Value;
import io.metroon.benchmarks.report.Progress;
import io.metroon.cli.bench.FileTree;
import io.metroon.cli.bench.Load;
import io.metroon.cli.bench.LoadGenerator;
import io.metroon.cli.bench.LoadGenerator.Result;
import io.metroon.cli.bench.Workload;
import io.metroon.cli.bench.Workload.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures all systems in rounds: first each system's creates, then each system's stats, and so on, in the opposite order
 * in every other round. So a machine that is busy for a while affects all of them alike.
 */
final class Rounds {
    static final int DEPTH_MIN = 3;

    private static final int LISTED = 1_000;
    /** Files that can be deleted before a trial; before one that deletes, as many as the warm-up says, and some more. */
    private static final int STOCK = 1_000;

    private static final double RESERVE = 1.5;
    /** Linux counts processor time in hundredths of a second. */
    private static final int IDLE_SECONDS = 10;

    private static final int WARM_UP_TRIALS_MAX = 12;
    private static final double LEVEL_GAIN_MAX = 1.03;
    private static final Duration COLD = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration FILLS_CACHE = Duration.ofSeconds(1);

    private final Settings settings;
    private final Figures figures;
    private final Progress progress;
    private final List<Subject> subjects = new ArrayList<>();

    /**
     * What to measure.
     *
     * @param measures that are wanted
     * @param rounds number of trials of each
     * @param each duration of a trial, after half a second of warm-up
     * @param inFlight operations in flight where the measure doesn't say otherwise
     * @param perSecond operations a second at a fixed rate
     * @param warmUp how long each system gets a mixed load before the first round
     * @param depth names in the path of a file, at least {@link #DEPTH_MIN}
     */
    record Settings(
            Set<Measure> measures,
            int rounds,
            Duration each,
            int inFlight,
            int perSecond,
            Duration warmUp,
            int depth) {}

    /** A tree with its load. */
    private record Subject(String name, Ensemble ensemble, FileTree tree, Workload workload, LoadGenerator generator) {}

    Rounds(Settings settings, Figures figures, Progress progress) {
        this.settings = settings;
        this.figures = figures;
        this.progress = progress;
    }

    void run(List<Ensemble> ensembles) throws IOException, InterruptedException {
        for (Ensemble ensemble : ensembles) {
            for (Map.Entry<String, FileTree> tree : ensemble.trees().entrySet()) {
                subjects.add(prepare(ensemble, tree.getKey(), tree.getValue()));
            }
        }
        if (!settings.warmUp.isZero()) {
            // The mixed load leaves code uncompiled that only some measures use, also in the load generator.
            forEachLoad("warm-up", this::levelOff);
        }
        for (int round = 1; round <= settings.rounds; round++) {
            forEachLoad(
                    "round " + round + " of " + settings.rounds,
                    (measure, subject, trial) -> figures.add(measure, subject.name, trial.run()));
            Collections.reverse(subjects);
        }
        for (int round = 1; round <= settings.rounds; round++) {
            if (settings.measures.contains(Measure.IDLE)) {
                progress.at("idle: round " + round + " of " + settings.rounds);
                idle(ensembles);
            }
        }
        for (int round = 1; round <= settings.rounds; round++) {
            if (settings.measures.contains(Measure.FIRST_WRITE)) {
                progress.at("kill -9 of each leader: round " + round + " of " + settings.rounds);
                kills(ensembles, round);
            }
        }
        for (int round = 1; round <= settings.rounds; round++) {
            if (settings.measures.contains(Measure.CREATE_COLD)) {
                progress.at("creates after a start: round " + round + " of " + settings.rounds);
                coldCreates();
            }
        }
    }

    /** Only Metroon's nodes start again. The load generator stays warm. */
    private void coldCreates() throws IOException, InterruptedException {
        for (Subject subject : subjects) {
            if (subject.ensemble instanceof MetroonEnsemble cluster && subject.name.equals(firstTree(cluster))) {
                cluster.restart();
                Result result =
                        subject.generator.run(Kind.CREATE, new Load.InFlight(settings.inFlight), Duration.ZERO, COLD);
                figures.add(Measure.CREATE_COLD, subject.name, Trial.of(result.perSecond()));
            }
        }
    }

    /** One trial of a measure on a subject. */
    private interface Attempt {
        Trial run() throws IOException, InterruptedException;
    }

    private interface Use {
        void of(Measure measure, Subject subject, Attempt trial) throws IOException, InterruptedException;
    }

    private void forEachLoad(String name, Use use) throws IOException, InterruptedException {
        for (Measure measure : Measure.values()) {
            Kind kind = measure.kind;
            if (kind != null && settings.measures.contains(measure)) {
                progress.at(name + ": " + measure.title);
                for (Subject subject : subjects) {
                    LoadGenerator generator = generator(subject, measure);
                    if (generator != null) {
                        use.of(measure, subject, () -> prepared(subject, generator, kind, measure.value));
                    }
                }
            }
        }
    }

    /** Repeats a trial until its rate is level. A fixed rate can't get better. */
    private void levelOff(Measure measure, Subject subject, Attempt trial) throws IOException, InterruptedException {
        List<Double> rates = new ArrayList<>();
        while (!isLevel(rates)) {
            if (rates.size() == WARM_UP_TRIALS_MAX) {
                progress.at(measure.title + " of " + subject.name + " has not levelled off: raise --warm-up");
                return;
            }
            double value = trial.run().value();
            if (measure.value == Value.P99_PACED) {
                return;
            }
            rates.add(measure.value == Value.PER_SECOND ? value : 1 / value);
        }
    }

    /** Compares the best rates of both halves. The JIT gains less and less, so from one trial to the next the noise hides it. */
    private static boolean isLevel(List<Double> rates) {
        int half = rates.size() / 2;
        return half >= 2
                && Collections.max(rates.subList(half, rates.size()))
                        <= LEVEL_GAIN_MAX * Collections.max(rates.subList(0, half));
    }

    private Subject prepare(Ensemble ensemble, String name, FileTree tree) throws InterruptedException {
        progress.at("first files and warm-up: " + name);
        String top = "/load" + subjects.size();
        for (int depth = DEPTH_MIN; depth < settings.depth; depth++) {
            tree.createDirectory(top).join();
            top += "/" + depth;
        }
        Workload workload = new Workload(tree, top, LISTED);
        workload.prepare();
        LoadGenerator generator = new LoadGenerator(workload);
        generator.run(Kind.MIX, new Load.InFlight(settings.inFlight), settings.warmUp, Duration.ZERO);
        return new Subject(name, ensemble, tree, workload, generator);
    }

    private Trial prepared(Subject subject, LoadGenerator generator, Kind kind, Value value)
            throws IOException, InterruptedException {
        Load load = switch (value) {
            case MEDIAN_ALONE -> new Load.InFlight(1);
            case P99_PACED -> new Load.Rate(settings.perSecond);
            case PER_SECOND, MILLIS -> new Load.InFlight(settings.inFlight);
        };
        subject.workload.stock(STOCK);
        if (kind == Kind.STALE && subject.tree instanceof ContentTree tree) {
            Closeable cache = tree.openCache();
            try (cache) {
                generator.run(kind, new Load.InFlight(settings.inFlight), FILLS_CACHE, Duration.ZERO);
                return trial(subject, generator, kind, load, value);
            }
        }
        return trial(subject, generator, kind, load, value);
    }

    private Trial trial(Subject subject, LoadGenerator generator, Kind kind, Load load, Value value)
            throws InterruptedException {
        double perSecond = generator.run(kind, load, Duration.ZERO, SHORT).perSecond();
        if (kind == Kind.DELETE) {
            subject.workload.stock((int) (perSecond * settings.each.toSeconds() * RESERVE));
        }
        ProcessorTimes before = ProcessorTimes.now(subject.ensemble);
        Result result = generator.run(kind, load, Duration.ZERO, settings.each);
        Map<String, Double> processor = ProcessorTimes.now(subject.ensemble)
                .since(before, (double) result.micros().getTotalCount());
        return new Trial(value(value, result), result.micros(), processor, result.failures());
    }

    /** Null if the measure needs content, and the tree has none. */
    private static @Nullable LoadGenerator generator(Subject subject, Measure measure) {
        Function<ContentTree, CompletableFuture<?>> operation = measure.onContent();
        if (operation == null) {
            return subject.generator;
        }
        return subject.tree instanceof ContentTree tree ? new LoadGenerator(() -> operation.apply(tree)) : null;
    }

    private static double value(Value value, Result result) {
        return switch (value) {
            case PER_SECOND -> result.perSecond();
            case MEDIAN_ALONE -> result.micros().getValueAtPercentile(50) / 1e3;
            case P99_PACED -> result.micros().getValueAtPercentile(99) / 1e3;
            case MILLIS -> throw new IllegalArgumentException("not measured by a load");
        };
    }

    /** All systems at once: they have nothing to do. */
    private void idle(List<Ensemble> ensembles) throws InterruptedException {
        Map<Ensemble, ProcessorTimes> before = new LinkedHashMap<>();
        ensembles.forEach(ensemble -> before.put(ensemble, ProcessorTimes.now(ensemble)));
        long began = System.nanoTime();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        double seconds = (System.nanoTime() - began) / 1e9;
        before.forEach((ensemble, earlier) -> {
            Map<String, Double> micros = ProcessorTimes.now(ensemble).since(earlier, seconds);
            double servers = micros.entrySet().stream()
                    .filter(process -> !process.getKey().equals(ProcessorTimes.CLIENT))
                    .mapToDouble(Map.Entry::getValue)
                    .sum();
            figures.add(Measure.IDLE, firstTree(ensemble), Trial.of(servers / 1e3));
        });
    }

    private void kills(List<Ensemble> ensembles, int round) throws IOException, InterruptedException {
        for (Ensemble ensemble : ensembles) {
            Optional<ProcessHandle> leader = ensemble.leader();
            if (leader.isPresent()) {
                String name = firstTree(ensemble);
                FileTree tree = ensemble.trees().values().iterator().next();
                figures.add(
                        Measure.FIRST_WRITE,
                        name,
                        Trial.of(FirstWrite.afterKilling(leader.get(), tree, "/killed" + round)));
                ensemble.start();
            }
        }
    }

    private static String firstTree(Ensemble ensemble) {
        return ensemble.trees().keySet().iterator().next();
    }
}
