package io.metroon.benchmarks.scale;

import io.metroon.benchmarks.report.Progress;
import io.metroon.benchmarks.report.Samples;
import io.metroon.cli.bench.Load;
import io.metroon.cli.bench.LoadGenerator;
import io.metroon.cli.bench.Workload;
import io.metroon.cli.bench.Workload.Kind;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * How long others wait while somebody searches or imports files, deletes a snapshot or a large directory, or restores one. Alone and import take turns, since
 * the machine may be busy.
 */
final class Bystanders {
    private static final int PER_SECOND = 200;
    private static final String IMPORTS = "/imports";
    private static final List<Kind> KINDS = List.of(Kind.STAT, Kind.CREATE);

    private final OneNode node;
    private final BlockingMetroonClient client;
    private final ManyFiles tree;
    private final Progress progress;
    private final List<Wait> waits = new ArrayList<>();
    private final List<Double> searchRates = new ArrayList<>();

    /** What somebody else does meanwhile. */
    private enum Neighbour {
        NOBODY,
        FIND,
        IMPORT,
        SNAPSHOT_DELETE,
        DELETE,
        RESTORE
    }

    private record Wait(Neighbour neighbour, Kind kind, double millis) {}

    Bystanders(OneNode node, BlockingMetroonClient client, ManyFiles tree, Progress progress) {
        this.client = client;
        this.node = node;
        this.tree = tree;
        this.progress = progress;
    }

    /** Measures in rounds, and passes on one row for each neighbour: the 99th percentiles of stats and creates in ms. */
    void measure(int rounds, Duration each, Duration warmUp, String large, Consumer<List<String>> rows)
            throws IOException, InterruptedException {
        LoadGenerator generator = warm(warmUp);
        for (int round = 0; round < rounds; round++) {
            measure(Neighbour.NOBODY, generator, each);

            Process importer = beginImport(IMPORTS + "/files/" + round);
            try {
                measure(Neighbour.IMPORT, generator, each);
            } finally {
                importer.destroy();
                importer.waitFor();
            }
        }
        // The node does all of the following in the background.
        client.snapshots().delete(MetroonPath.of(IMPORTS), snapshotOfDeletedImports());
        for (int round = 0; round < rounds && keptEntries() > 0; round++) {
            measure(Neighbour.SNAPSHOT_DELETE, generator, each);
        }
        deleteForGood(large);
        for (int round = 0; round < rounds; round++) {
            measure(Neighbour.DELETE, generator, each);
        }
        rows.accept(List.of("entries restored a second", Samples.number(measureRestore(rounds, generator, each))));
        report(rows);
    }

    /** The same with searches as the only neighbour, and their rate meanwhile. */
    void measureSearches(int rounds, Duration each, Duration warmUp, Consumer<List<String>> rows)
            throws InterruptedException {
        LoadGenerator generator = warm(warmUp);
        for (int round = 0; round < rounds; round++) {
            measure(Neighbour.NOBODY, generator, each);
            measureBesideSearches(generator, each);
        }
        rows.accept(List.of(
                "entries searched a second",
                searchRates.isEmpty() ? "no search ended within a round" : new Samples(searchRates).text()));
        report(rows);
    }

    private LoadGenerator warm(Duration time) throws InterruptedException {
        Workload workload = new Workload(tree, "/bystander" + System.nanoTime(), ManyFiles.IN_DIRECTORY);
        workload.prepare();
        LoadGenerator generator = new LoadGenerator(workload);
        generator.run(Kind.MIX, new Load.InFlight(4), time, Duration.ZERO);
        return generator;
    }

    private void report(Consumer<List<String>> rows) {
        rows.accept(List.of("meanwhile", "stat p99 ms", "create p99 ms"));
        waits.stream()
                .map(Wait::neighbour)
                .distinct()
                .forEach(neighbour -> rows.accept(
                        List.of(neighbour.name(), text(neighbour, Kind.STAT), text(neighbour, Kind.CREATE))));
    }

    private void measureBesideSearches(LoadGenerator generator, Duration each) throws InterruptedException {
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<?> searches = CompletableFuture.runAsync(() -> {
            while (!over.get()) {
                long began = System.nanoTime();
                tree.findNothing();
                if (!over.get()) {
                    searchRates.add(tree.files() * 1e9 / (System.nanoTime() - began));
                }
            }
        });
        try {
            measure(Neighbour.FIND, generator, each);
        } finally {
            over.set(true);
        }
        searches.join();
    }

    private void deleteForGood(String directory) {
        client.delete(MetroonPath.of(directory), true);
        client.trash().empty();
    }

    private Octets snapshotOfDeletedImports() throws InterruptedException {
        Octets name = client.snapshots().create(MetroonPath.of(IMPORTS)).name();
        deleteForGood(IMPORTS + "/files");
        long before;
        do {
            before = keptEntries();
            TimeUnit.SECONDS.sleep(2);
        } while (keptEntries() > before);
        return name;
    }

    private long keptEntries() {
        return client.cluster().retained().snapshotEntries();
    }

    /** Restores all files to another path, and doesn't wait for the end. Returns the entries written in a second. */
    private double measureRestore(int rounds, LoadGenerator generator, Duration each) throws InterruptedException {
        Snapshots snapshots = client.snapshots();
        MetroonPath to = MetroonPath.of("/restored");
        snapshots.restore(
                MetroonPath.of(
                        "/.snapshot/" + snapshots.create(MetroonPath.ROOT).name()),
                to);
        long began = System.nanoTime();
        double perSecond = 0;
        for (int round = 0; round < rounds && snapshots.restoring(to).isPresent(); round++) {
            measure(Neighbour.RESTORE, generator, each);
            perSecond = Math.max(perSecond, snapshots.restoring(to).orElse(0) * 1e9 / (System.nanoTime() - began));
        }
        return perSecond;
    }

    private void measure(Neighbour neighbour, LoadGenerator generator, Duration each) throws InterruptedException {
        for (Kind kind : KINDS) {
            LoadGenerator.Result result = generator.run(kind, new Load.Rate(PER_SECOND), Duration.ofSeconds(1), each);
            double p99 = result.micros().getValueAtPercentile(99) / 1e3;
            waits.add(new Wait(neighbour, kind, p99));
            progress.at("bystander of " + neighbour + ", " + kind + ": " + Samples.number(p99) + " ms");
        }
    }

    private String text(Neighbour neighbour, Kind kind) {
        return new Samples(waits.stream()
                        .filter(wait -> wait.neighbour == neighbour && wait.kind == kind)
                        .map(Wait::millis)
                        .toList())
                .text();
    }

    /** Starts an import in a process of its own, and waits until it is at work. */
    private Process beginImport(String directory) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1", // as the command metroon
                        "-Dlogback.configurationFile=io/metroon/node/logback-command.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Bystanders.class.getName(),
                        node.url(),
                        directory)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (process.getInputStream().read() < 0) {
            throw new IOException("the import has ended");
        }
        return process;
    }

    /** An import. Arguments: the node's URL and a directory. Ends when it is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        try (MetroonClient client =
                MetroonClient.builder().endpoints(arguments[0]).background(true).build()) {
            ManyFiles files = new ManyFiles(client, arguments[1]);
            files.grow(30_000);
            System.out.println("at work");
            files.grow(Long.MAX_VALUE);
        }
    }
}
