package io.metroon.hadoop;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs as processes of their own. */
final class Program {
    private static final long MINUTES_MAX = 10;
    private static final Path JVMS = Path.of("/usr/lib/jvm");

    private Program() {}

    /**
     * The result of a command.
     *
     * @param exit its exit code
     * @param output its standard output and error
     */
    record Result(int exit, String output) {}

    /** Runs a main class of this module with one of Hadoop's clients. */
    static Result run(Client client, Class<?> main, List<String> arguments, String... jvmOptions) {
        return run(java(client.classPath(), main.getName(), arguments, jvmOptions));
    }

    /** The command for a main class. */
    static ProcessBuilder java(List<String> classPath, String main, List<String> arguments, String... jvmOptions) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dmetroon.reports=" + System.getProperty("metroon.reports", "target"),
                "-cp",
                String.join(File.pathSeparator, classPath),
                main));
        command.addAll(1, List.of(jvmOptions));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** The {@code java} for Hadoop 3.3 and Spark 3, which don't start on Java 25. Skips the test without it. */
    static String java17() throws IOException {
        try (Stream<Path> homes = Files.isDirectory(JVMS) ? Files.list(JVMS) : Stream.empty()) {
            return homes.filter(home -> home.toString().contains("-17-"))
                    .map(home -> home.resolve("bin/java"))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseGet(() -> abort("needs the package openjdk-17-jre-headless"))
                    .toString();
        }
    }

    /** Makes a command of {@link #java} run on {@link #java17}. */
    static ProcessBuilder onJava17(ProcessBuilder command) throws IOException {
        command.command().set(0, java17());
        return command;
    }

    /** Runs a command. */
    static Result run(ProcessBuilder command) {
        try {
            return runToItsEnd(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Result runToItsEnd(ProcessBuilder command) throws IOException {
        // A file instead of a pipe: the started nodes would inherit a pipe and keep its reader waiting.
        Path output = Files.createTempFile("metroon-hadoop", ".out");
        Process process = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                throw new IOException("still running: " + command.command() + "\n" + Files.readString(output));
            }
            return new Result(process.exitValue(), Files.readString(output));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    /** The oldest release that the plugin supports, without the plugin. */
    static List<String> oldestHadoop() {
        return List.of(System.getProperty("hadoop.oldest") + "/*");
    }

    /** The two packagings of Hadoop's client. */
    enum Client {
        /** hadoop-hdfs-client with its dependencies, the class path of this module's tests. */
        UNSHADED {
            @Override
            List<String> classPath() {
                return entries();
            }
        },
        /** hadoop-client-api and hadoop-client-runtime, what other projects usually depend on. */
        SHADED {
            @Override
            List<String> classPath() {
                List<String> path = new ArrayList<>(List.of(
                        System.getProperty("hadoop.shaded") + "/*",
                        Cluster.plugin().toString()));
                entries().stream()
                        .filter(entry -> entry.endsWith("test-classes") || entry.contains("assertj-core"))
                        .forEach(path::add);
                return path;
            }
        };

        abstract List<String> classPath();

        private static List<String> entries() {
            return Arrays.asList(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        }
    }
}
