package io.metroon.benchmarks.peers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One process of a system. Its output is in a file beside its data. */
final class Server {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final List<String> command;
    private final Path directory;
    private @Nullable Process process;

    /** A program that will run in a new directory of its own. */
    Server(Path directory, List<String> command) {
        this.command = List.copyOf(command);
        this.directory = directory;
    }

    /** The command that runs a Java class with the class path and JVM of this process, and a heap of 1 GiB. */
    static List<String> java(String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-Dlogback.configurationFile=io/metroon/benchmarks/peers/logback.xml",
                "-Dzookeeper.admin.enableServer=false",
                "-cp",
                System.getProperty("java.class.path"),
                mainClass));
        command.addAll(arguments);
        return command;
    }

    /** Starts it, unless it runs. */
    void start() throws IOException {
        if (process == null || !process.isAlive()) {
            Files.createDirectories(directory);
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("output.log").toFile()))
                    .start();
        }
    }

    /** Runs it to its end. */
    void run() throws IOException, InterruptedException {
        start();
        if (process == null || process.waitFor() != 0) {
            throw new IOException("a program failed: see the output in " + directory);
        }
    }

    /** The processes of these servers, by the same names. */
    static Map<String, ProcessHandle> processes(Map<String, Server> servers) {
        Map<String, ProcessHandle> processes = new LinkedHashMap<>();
        servers.forEach((name, server) -> {
            if (server.process != null) {
                processes.put(name, server.process.toHandle());
            }
        });
        return processes;
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    /**
     * Waits until a check returns true. A check that throws is repeated, too.
     *
     * @throws IOException after two minutes
     */
    static void await(String what, Callable<Boolean> check) throws IOException, InterruptedException {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        Exception last = new IOException("it does not serve");
        while (System.nanoTime() - end < 0) {
            try {
                if (check.call()) {
                    return;
                }
            } catch (InterruptedException stopped) {
                throw stopped;
            } catch (Exception notYet) { // of the system's own kind
                last = notYet;
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        throw new IOException(what + " did not start within " + START_TIMEOUT.toSeconds() + " s", last);
    }
}
