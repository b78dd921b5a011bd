package io.metroon.benchmarks.scale;

import io.metroon.client.MetroonClient;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.LocalCluster;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.UpRequest;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** A cluster of one node in a process of its own, as {@code metroon up} starts it. Not thread-safe. */
final class OneNode {
    private final Path data;
    private final int port;
    private final LocalCluster cluster;
    private ProcessHandle process = ProcessHandle.current();

    /** A node that will keep its data in a directory, and listen to a port and the one 100 above. */
    OneNode(Path data, int port) {
        this.data = data;
        this.port = port;
        this.cluster = new LocalCluster(ClusterDirectory.of(data), line -> {});
    }

    /** Starts it. Returns the processor time that it needed until it served, in seconds. */
    double start() throws IOException, LocalClusterException {
        long pid = cluster.up(new UpRequest(1, port, null)).nodes().get(0).pid();
        process = ProcessHandle.of(pid).orElseThrow(() -> new IOException("the node has ended"));
        return processorSeconds();
    }

    /** The processor time that its process has used. */
    double processorSeconds() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    /** The heap that is in use after a garbage collection. */
    long heapBytes() throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process histogram = new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String total = output.lines()
                .filter(line -> line.startsWith("Total"))
                .findFirst()
                .orElseThrow(() -> new IOException(jcmd + " failed: " + output));
        histogram.waitFor();
        return Long.parseLong(total.split("\\s+", -1)[2]);
    }

    /** The entries of one of its directories in {@code /proc}: "task" for threads, "fd" for descriptors. */
    int count(String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(process.pid()), directory))) {
            return (int) entries.count();
        }
    }

    /** The size of all files in its directory. */
    long diskBytes() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.mapToLong(file -> {
                        try {
                            return Files.isRegularFile(file) ? Files.size(file) : 0;
                        } catch (IOException deleted) {
                            return 0;
                        }
                    })
                    .sum();
        }
    }

    /** Reads the files of its namespace, so that the page cache has as many of them as it holds. */
    void cacheStore() throws IOException {
        try (Stream<Path> files = Files.list(home().store())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (InputStream in = Files.newInputStream(file)) {
                    in.transferTo(OutputStream.nullOutputStream());
                } catch (NoSuchFileException merged) {
                    // The merge has just written its rows again, so they are cached.
                }
            }
        }
    }

    /** Where it listens. */
    String url() {
        return "http://" + UpRequest.http(port, 1);
    }

    /** Its directory. */
    NodeDirectory home() {
        return NodeDirectory.of(data, 1);
    }

    /** A client whose calls wait while the node starts again. */
    MetroonClient client() {
        return MetroonClient.builder()
                .endpoints(url())
                .timeout(Duration.ofMinutes(2))
                .executor(Runnable::run)
                .build();
    }

    /** Begins {@code metroon members add}, which ends when the new node votes. */
    Process addMember() throws IOException {
        String launcher = Path.of(System.getProperty("metroon.home", ""), "bin", "metroon")
                .toString();
        return new ProcessBuilder(launcher, "members", "add", "--data", data.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Stops it cleanly. */
    void stop() throws IOException, LocalClusterException {
        cluster.down(false);
    }

    /** {@code kill -9}. */
    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Stops it and deletes its data. */
    void delete() throws IOException, LocalClusterException {
        cluster.down(true);
    }
}
