package io.metroon.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test when any thread ends with an exception, or when a node logs a stack trace. JUnit finds it on the class path.
 *
 * <p>The traces that tests cause on purpose are listed in {@code expected-traces.txt}, and nowhere else. A thread doesn't tell which test
 * it works for. So a trace is expected if any running class expects it, and otherwise fails the test that ends next.
 */
public final class StackTraces implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Pattern CONTINUATION = Pattern.compile("\t.*|Caused by: .*");
    /** The exception's own line, and the message that was logged with it. */
    private static final int LINES_BEFORE = 2;

    private static final int SHOWN_MAX = 5;
    private static final List<Expected> EXPECTED = readExpected();
    private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();
    private static final Queue<String> UNEXPECTED = new ConcurrentLinkedQueue<>();

    private record Expected(String test, Pattern trace) {}

    private static List<Expected> readExpected() {
        try (InputStream in = Objects.requireNonNull(StackTraces.class.getResourceAsStream("expected-traces.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" +", 2))
                    .map(words -> new Expected(words[0], Pattern.compile(words[1], Pattern.DOTALL)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        // It would replace the handler while it waits, and knows no expected traces.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> report("uncaught in thread " + thread.getName(), failure));
        RUNNING.add(context.getRequiredTestClass().getSimpleName());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        requireNoneReported();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        RUNNING.remove(context.getRequiredTestClass().getSimpleName());
        requireNoneReported();
    }

    /** Notes a trace of this process. */
    static void report(String message, Throwable failure) {
        StringWriter trace = new StringWriter().append(message).append('\n');
        failure.printStackTrace(new PrintWriter(trace));
        if (!isExpected(trace.toString())) {
            UNEXPECTED.add(trace.toString());
        }
    }

    static void requireNoneReported() {
        List<String> traces = new ArrayList<>();
        for (String trace = UNEXPECTED.poll(); trace != null; trace = UNEXPECTED.poll()) {
            traces.add(trace);
        }
        requireNone(traces);
    }

    /** The unexpected traces in {@code node.log*} and {@code journal} of each subdirectory, which is a node's or a host's. */
    public static List<String> inLogsBelow(Path directory) {
        List<String> traces = new ArrayList<>();
        try {
            for (Path home : entries(directory, "*")) {
                for (Path file : entries(home, "{node.log*,journal}")) {
                    in(Files.readAllLines(file, StandardCharsets.ISO_8859_1)).stream()
                            .filter(trace -> !isExpected(trace))
                            .forEach(trace -> traces.add(file + ":\n" + trace));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return traces;
    }

    private static List<Path> entries(Path directory, String glob) throws IOException {
        List<Path> entries = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, glob)) {
                all.forEach(entries::add);
            }
        }
        return entries;
    }

    private static List<String> in(List<String> lines) {
        List<String> traces = new ArrayList<>();
        int line = 0;
        while (line < lines.size()) {
            int first = line++;
            if (lines.get(first).startsWith("\tat ")) {
                while (line < lines.size()
                        && CONTINUATION.matcher(lines.get(line)).matches()) {
                    line++;
                }
                traces.add(String.join("\n", lines.subList(Math.max(0, first - LINES_BEFORE), line)));
            }
        }
        return traces;
    }

    private static boolean isExpected(String trace) {
        return EXPECTED.stream()
                .filter(expected -> expected.test().equals("*") || RUNNING.contains(expected.test()))
                .anyMatch(expected -> expected.trace().matcher(trace).find());
    }

    /** Fails unless the list is empty. */
    public static void requireNone(List<String> traces) {
        if (!traces.isEmpty()) {
            throw new AssertionError(traces.size()
                    + " unexpected stack traces: "
                    // Maven's summary shows only the first line.
                    + traces.get(0)
                            .lines()
                            .limit(LINES_BEFORE + 4)
                            .map(String::strip)
                            .collect(Collectors.joining(" | "))
                    + "\nIf a test causes them on purpose, add a line to expected-traces.txt in the module testing.\n"
                    + String.join("\n\n", traces.subList(0, Math.min(SHOWN_MAX, traces.size()))));
        }
    }
}
