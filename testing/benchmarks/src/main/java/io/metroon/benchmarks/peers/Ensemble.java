package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The processes of one system on this machine, and the file trees that it serves. Closing it ends them. */
interface Ensemble extends AutoCloseable {
    /** Makes a system that can be started. */
    interface Factory {
        /**
         * Starts nothing yet.
         *
         * @param directory for all data; does not exist yet
         * @param firstPort the first of {@link Ensemble#PORTS} free ports
         * @throws IOException if the system is not installed
         */
        Ensemble create(Path directory, int firstPort) throws IOException;
    }

    /** Number of consecutive ports for each system. */
    int PORTS = 10;

    /** Starts the processes that don't run, and waits until all serve. */
    void start() throws IOException, InterruptedException;

    /**
     * The trees by their name in the report. Several are several ways to reach the same system. Known
     * once it has started.
     */
    Map<String, FileTree> trees();

    /** The processes that run now, by name. */
    Map<String, ProcessHandle> processes();

    /** The process that orders all changes; empty if no other could take over. */
    Optional<ProcessHandle> leader() throws IOException;

    @Override
    void close() throws IOException;
}
