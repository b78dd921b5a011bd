package io.metroon.benchmarks.report;

import io.metroon.cli.demo.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options of every benchmark that starts processes. */
public final class RunOptions {
    @Option(names = "--port", paramLabel = "N", description = "Use ports from N on. Default: free ones.")
    private int port;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Where a temporary directory with all data is created. Default: ${DEFAULT-VALUE}.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @SuppressWarnings("UnusedVariable") // picocli reads it
    @Option(names = "--help", usageHelp = true, description = "Show this.")
    private boolean help;

    /** The first of this many ports. */
    public int firstPort(int ports) throws IOException {
        return port > 0 ? port : Ports.free(ports);
    }

    /** Creates a temporary directory for all data. */
    public Path createDirectory(String prefix) throws IOException {
        return Files.createTempDirectory(data, prefix);
    }
}
