package io.metroon.benchmarks.scale;

import io.metroon.benchmarks.report.Samples;
import io.metroon.cli.bench.FileTree;
import io.metroon.cli.bench.Load;
import io.metroon.cli.bench.LoadGenerator;
import io.metroon.cli.bench.Workload;
import io.metroon.cli.bench.Workload.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;

/** What a node holds during a long mixed load. The files that the load adds are deleted again, so nothing should grow. */
final class Endurance {
    private static final int ROWS = 12;
    private static final Load LOAD = new Load.InFlight(64);
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final OneNode node;
    private final Workload workload;
    private final LoadGenerator generator;
    private long operations;
    private long failures;

    Endurance(OneNode node, FileTree tree) {
        this.node = node;
        workload = new Workload(tree, "/endurance", ManyFiles.IN_DIRECTORY);
        generator = new LoadGenerator(workload);
    }

    /** Passes on a heading and {@value #ROWS} rows. The load runs for {@code busyPercent} of every five seconds. */
    void measure(Duration duration, int busyPercent, Consumer<List<String>> rows)
            throws IOException, InterruptedException {
        workload.prepare();
        rows.accept(List.of("minutes", "operations", "failed", "heap MB", "threads", "descriptors", "disk MB"));
        Duration busy = PERIOD.multipliedBy(busyPercent).dividedBy(100);
        long began = System.nanoTime();
        for (int row = 1; row <= ROWS; row++) {
            while (System.nanoTime() - began < duration.toNanos() / ROWS * row) {
                workload.stock(ManyFiles.IN_DIRECTORY / 10);
                run(Kind.MIX, busy);
                run(Kind.DELETE, PERIOD); // ends when the added files are gone
                TimeUnit.NANOSECONDS.sleep(PERIOD.minus(busy).toNanos());
            }
            rows.accept(DoubleStream.of(
                            (System.nanoTime() - began) / 60e9,
                            (double) operations,
                            (double) failures,
                            node.heapBytes() / 1e6,
                            node.count("task"),
                            node.count("fd"),
                            node.diskBytes() / 1e6)
                    .mapToObj(Samples::number)
                    .toList());
        }
    }

    private void run(Kind kind, Duration duration) throws InterruptedException {
        LoadGenerator.Result result = generator.run(kind, LOAD, Duration.ZERO, duration);
        operations += result.micros().getTotalCount();
        failures += result.failures();
    }
}
