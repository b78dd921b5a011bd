package io.metroon.benchmarks.scale;

import io.metroon.benchmarks.report.Progress;
import io.metroon.benchmarks.report.RunOptions;
import io.metroon.benchmarks.report.Samples;
import io.metroon.cli.bench.Load;
import io.metroon.cli.bench.LoadGenerator;
import io.metroon.cli.bench.MetroonTree;
import io.metroon.cli.bench.Workload;
import io.metroon.cli.bench.Workload.Kind;
import io.metroon.client.MetroonClient;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.namespace.model.Limits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code deploy/benchmarks/scale.sh}. */
@Command(
        name = "scale.sh",
        sortOptions = false,
        description = {
            "Measure one node with more and more files: processor time of each operation, starts, heap and disk.",
            "Processor times are those of the node, so other programs on the machine disturb them little."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class Scale implements Callable<Integer> {
    private static final String WIDE = "/wide";
    private static final int STOCK = 20_000;
    private static final int JOIN_CREATES_A_SECOND = 500;
    private static final int DU_SAMPLES = 501;
    private static final int FIND_SAMPLES = 3;
    private static final int FIND_REPEATED_MAX = 10_000_000;
    /** Files that are created meanwhile when a node is killed: more than are saved at a time. */
    private static final int UNSAVED = 150_000;
    /** Files that are created through HTTP; the others before them faster. */
    private static final int IMPORTED = 200_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--files",
            paramLabel = "N",
            split = ",",
            defaultValue = "10000,1000000,10000000",
            description = "Numbers of files to measure with, ascending. Default: ${DEFAULT-VALUE}.")
    private List<Long> sizes;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Seconds for each operation. Default: ${DEFAULT-VALUE}.")
    private int seconds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "Seconds of mixed load before each number of files. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 20;

    @Option(names = "--starts", paramLabel = "N", description = "Starts of each kind. Default: ${DEFAULT-VALUE}.")
    private int starts = 3;

    @Option(
            names = "--bystander",
            paramLabel = "N",
            description = "Rounds with a bystander of imports and deletes. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(names = "--searches", paramLabel = "N", description = "Rounds with a bystander of searches. Default: none.")
    private int searches;

    @Option(
            names = "--wide",
            paramLabel = "N",
            description =
                    "Entries of the one directory that is listed, and deleted beside the bystander. Default: ${DEFAULT-VALUE}.")
    private int wideEntries = 1_000_000;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Instead of all that: N minutes of mixed load, and what the node holds meanwhile.")
    private int minutes;

    @Option(
            names = "--busy",
            paramLabel = "PERCENT",
            description = "The share of those minutes with load. Default: ${DEFAULT-VALUE}.")
    private int busyPercent = 100;

    @Option(
            names = "--file-bytes",
            paramLabel = "N",
            description = "Content of each file, up to 65536. The operations add empty ones. Default: none.")
    private int fileBytes;

    @Option(names = "--join", description = "In the end, add a member under steady writes. It fetches the whole state.")
    private boolean joins;

    @Option(names = "--keep", description = "Keep the data of the node.")
    private boolean keeps;

    @Option(
            names = "--reuse",
            paramLabel = "DIR",
            description = "Measure the data that --keep has left, with its --port and its last number of --files.")
    private @Nullable Path reused;

    @Mixin
    private RunOptions options;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Scale()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, LocalClusterException, InterruptedException {
        if (fileBytes < 0 || fileBytes > Limits.DEFAULT.contentBytesMax()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--file-bytes takes 0 to 65536");
        }
        Progress progress = new Progress(spec.commandLine().getErr());
        Path directory = reused == null ? options.createDirectory("metroon-scale") : reused;
        OneNode node = new OneNode(directory.resolve("node"), options.firstPort(3));
        try (MetroonClient client = node.client()) {
            Thread atInterrupt = new Thread(node::kill, "stop the measured node");
            Runtime.getRuntime().addShutdownHook(atInterrupt);
            node.start();
            if (minutes > 0) {
                new Endurance(node, new MetroonTree(client))
                        .measure(Duration.ofMinutes(minutes), busyPercent, this::row);
            } else {
                measureSizes(node, client, progress);
            }
            Runtime.getRuntime().removeShutdownHook(atInterrupt);
            if (keeps || reused != null) {
                node.stop();
                spec.commandLine().getErr().println("The data is in " + directory);
                return CommandLine.ExitCode.OK;
            }
            node.delete();
        }
        Files.delete(directory);
        return CommandLine.ExitCode.OK;
    }

    private void measureSizes(OneNode node, MetroonClient client, Progress progress)
            throws IOException, LocalClusterException, InterruptedException {
        row(List.of(
                "files",
                "import µs",
                "create",
                "stat",
                "list",
                "list, cached",
                "list, not cached",
                "rename",
                "delete",
                "mixed, a second",
                "the same, files cached",
                "du ms",
                "find, entries a second",
                "clean start s",
                "after kill -9 s",
                "heap MB",
                "disk bytes a file"));
        if (reused == null) {
            progress.at("starts of an empty node");
            List<String> cells = new ArrayList<>(List.of("0"));
            cells.addAll(Collections.nCopies(11, ""));
            cells.addAll(List.of(cleanStarts(node), "", megabytes(node.heapBytes()), ""));
            row(cells);
        }
        ManyFiles tree = new ManyFiles(client, "/files");
        for (long files : sizes) {
            measure(files, node, tree, progress);
        }
        if (searches > 0) {
            new Bystanders(node, client.blocking(), tree, progress)
                    .measureSearches(
                            searches, Duration.ofSeconds(seconds), Duration.ofSeconds(warmUpSeconds), this::row);
        }
        if (rounds > 0) {
            progress.at("one wide directory");
            measureWide(node, client);
            new Bystanders(node, client.blocking(), tree, progress)
                    .measure(rounds, Duration.ofSeconds(seconds), Duration.ofSeconds(warmUpSeconds), WIDE, this::row);
        }
        if (joins) {
            measureJoin(node, tree, progress);
        }
    }

    private void measureJoin(OneNode node, ManyFiles tree, Progress progress) throws IOException, InterruptedException {
        Workload workload = new Workload(tree, "/joins", ManyFiles.IN_DIRECTORY);
        workload.prepare();
        row(List.of("s until a new member votes", "creates meanwhile", "longest create ms"));
        progress.at("a member joins");
        long began = System.nanoTime();
        Process adding = node.addMember();
        Histogram micros = new Histogram(2);
        while (adding.isAlive()) {
            micros.add(new LoadGenerator(workload)
                    .run(Kind.CREATE, new Load.Rate(JOIN_CREATES_A_SECOND), Duration.ZERO, Duration.ofSeconds(1))
                    .micros());
        }
        if (adding.exitValue() != 0) {
            throw new IOException("the member was not added");
        }
        row(DoubleStream.of(
                        (System.nanoTime() - began) / 1e9, (double) micros.getTotalCount(), micros.getMaxValue() / 1e3)
                .mapToObj(Samples::number)
                .toList());
    }

    private void measureWide(OneNode node, MetroonClient client)
            throws IOException, LocalClusterException, InterruptedException {
        node.stop();
        Filler.fill(node.home(), 0, wideEntries, number -> WIDE + "/f" + number, 0);
        node.start();
        row(List.of("entries of a directory", "all pages s", "a page of 1,000 ms"));
        long began = System.nanoTime();
        long listed = client.blocking().entries(WIDE).count();
        double elapsed = (System.nanoTime() - began) / 1e9;
        row(List.of(Samples.number((double) listed), Samples.number(elapsed), Samples.number(elapsed * 1e6 / listed)));
    }

    private void row(List<String> cells) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(String.join(" | ", cells));
        out.flush();
    }

    private void measure(long files, OneNode node, ManyFiles tree, Progress progress)
            throws IOException, LocalClusterException, InterruptedException {
        List<String> cells = new ArrayList<>(List.of(String.format(Locale.ROOT, "%,d", files)));
        progress.at(cells.get(0) + " files: import");
        long filled = files - (fileBytes == 0 ? IMPORTED : ManyFiles.IN_DIRECTORY);
        if (reused != null && tree.files() == 0) {
            tree.found(Math.max(0, filled));
        } else if (filled > tree.files()) {
            node.stop();
            Filler.fill(node.home(), tree.files(), filled, tree::file, fileBytes);
            tree.found(filled);
            node.start();
        }
        double before = node.processorSeconds();
        long imported = files - tree.files();
        tree.grow(files);
        cells.add(micros(node.processorSeconds() - before, imported));
        progress.at("operations");
        Workload workload = new Workload(tree, "/load" + System.currentTimeMillis(), ManyFiles.IN_DIRECTORY);
        workload.prepare();
        new LoadGenerator(workload)
                .run(Kind.MIX, new Load.InFlight(64), Duration.ofSeconds(warmUpSeconds), Duration.ZERO);
        cells.add(micros(Kind.CREATE, workload, node));
        cells.add(micros(Kind.STAT, workload, node));
        for (ManyFiles.Lists pages : ManyFiles.Lists.values()) {
            tree.list(pages);
            cells.add(micros(Kind.LIST, workload, node));
        }
        tree.list(ManyFiles.Lists.ANY);
        cells.add(micros(Kind.RENAME, workload, node));
        cells.add(micros(Kind.DELETE, workload, node));
        cells.add(mixed(workload));
        node.cacheStore();
        cells.add(mixed(workload));
        cells.add(times(DU_SAMPLES, tree::du, seconds -> seconds * 1e3));
        cells.add(times(
                files > FIND_REPEATED_MAX ? 1 : FIND_SAMPLES, tree::findNothing, seconds -> tree.files() / seconds));
        String heap = megabytes(node.heapBytes());
        progress.at("clean starts");
        cells.add(cleanStarts(node));
        String disk = Samples.number((double) node.diskBytes() / tree.files());
        progress.at("kill -9 during an import");
        cells.addAll(List.of(startsAfterKill(node, tree), heap, disk));
        row(cells);
    }

    private String mixed(Workload workload) throws InterruptedException {
        workload.stock(STOCK);
        return Samples.number(new LoadGenerator(workload)
                .run(Kind.MIX, new Load.InFlight(64), Duration.ZERO, Duration.ofSeconds(seconds))
                .perSecond());
    }

    /** Runs a job several times, and tells a figure of the seconds that it takes. */
    private static String times(int samples, Runnable job, DoubleUnaryOperator figure) {
        List<Double> figures = new ArrayList<>();
        for (int sample = 0; sample < samples; sample++) {
            long began = System.nanoTime();
            job.run();
            figures.add(figure.applyAsDouble((System.nanoTime() - began) / 1e9));
        }
        return new Samples(figures).text();
    }

    /** The node's processor time for an operation. */
    private String micros(Kind kind, Workload workload, OneNode node) throws InterruptedException {
        workload.stock(STOCK);
        double began = node.processorSeconds();
        LoadGenerator.Result result = new LoadGenerator(workload)
                .run(kind, new Load.InFlight(64), Duration.ZERO, Duration.ofSeconds(seconds));
        return micros(node.processorSeconds() - began, result.micros().getTotalCount());
    }

    private static String micros(double seconds, long operations) {
        return Samples.number(seconds * 1e6 / Math.max(1, operations));
    }

    private static String megabytes(long bytes) {
        return Samples.number(bytes / 1e6);
    }

    private String cleanStarts(OneNode node) throws IOException, LocalClusterException {
        List<Double> seconds = new ArrayList<>();
        for (int start = 0; start < starts; start++) {
            node.stop();
            seconds.add(node.start());
        }
        return new Samples(seconds).text();
    }

    /** Kills the node at any moment between two saves of its state. */
    private String startsAfterKill(OneNode node, ManyFiles tree)
            throws IOException, LocalClusterException, InterruptedException {
        List<Double> seconds = new ArrayList<>();
        for (int start = 1; start <= starts; start++) {
            long before = tree.files();
            long killedAt = before + (long) UNSAVED * start / starts;
            CompletableFuture<?> growing = CompletableFuture.runAsync(() -> {
                try {
                    tree.grow(before + UNSAVED);
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            });
            while (tree.files() < killedAt && !growing.isDone()) {
                Thread.sleep(1);
            }
            node.kill();
            seconds.add(node.start());
            growing.join();
        }
        return new Samples(seconds).text();
    }
}
