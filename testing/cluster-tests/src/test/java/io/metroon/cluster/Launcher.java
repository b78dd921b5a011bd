package io.metroon.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the {@code metroon} of the distribution that was just built. */
final class Launcher {
    private static final Path HOME = Installation.of(
            absolute(System.getProperty("metroon.distribution", "../../deploy/distribution/target/metroon")),
            absolute(System.getProperty("metroon.reports", "target")).resolve("metroon"));
    /**
     * A small heap and only the first compiler, since most nodes live for seconds: this saves a sixth of the work at
     * start. And a locale with its own digits, which must not appear in files and responses.
     */
    static final String NODE_OPTIONS = "-Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=2"
            + " -Dmetroon.password.iterations=10000 -Duser.language=ar -Duser.country=EG";

    /** Numbers with a decimal comma, which no output may show. */
    private static final String COMMAND_OPTIONS = "-Duser.language=de -Duser.country=DE";

    private static final long MINUTES_MAX = 5;

    private Launcher() {}

    private static Path absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize();
    }

    /**
     * The result of a command.
     *
     * @param exit its exit code
     * @param out its standard output
     * @param err its standard error
     */
    record Result(int exit, String out, String err) {}

    static Path home() {
        return HOME;
    }

    /** Runs {@code metroon} with these arguments and waits for it. */
    static Result run(String... arguments) {
        return run(HOME.resolve("bin/metroon"), List.of(arguments));
    }

    /** The same, with other options for the JVMs of the nodes that the command starts. */
    static Result runWith(String nodeOptions, List<String> arguments) {
        List<String> words = new ArrayList<>(List.of("METROON_JAVA_OPTS=" + nodeOptions, HOME + "/bin/metroon"));
        words.addAll(arguments);
        return run(Path.of("/usr/bin/env"), words);
    }

    /** Runs a launcher in another directory. */
    static Result run(Path launcher, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(arguments);
        try {
            return run(new ProcessBuilder(command));
        } catch (IOException e) {
            throw new IllegalStateException("can't run " + command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }

    private static Result run(ProcessBuilder builder) throws IOException, InterruptedException {
        Path out = Files.createTempFile("metroon", ".out");
        Path err = Files.createTempFile("metroon", ".err");
        builder.environment().putIfAbsent("METROON_JAVA_OPTS", NODE_OPTIONS);
        builder.environment().putIfAbsent("METROON_CLI_JAVA_OPTS", COMMAND_OPTIONS);
        // Files instead of pipes: nodes would inherit a pipe and keep its reader waiting.
        Process process =
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                throw new IllegalStateException(
                        "still running after " + MINUTES_MAX + " minutes: " + builder.command());
            }
            return new Result(process.exitValue(), text(out), text(err));
        } finally {
            process.destroyForcibly();
            Files.delete(out);
            Files.delete(err);
        }
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
