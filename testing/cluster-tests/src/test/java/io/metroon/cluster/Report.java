package io.metroon.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

/** Measurements of a test: printed, and stored in {@code target/figures.txt}. */
final class Report {
    private static final Path FILE = Path.of(System.getProperty("metroon.reports", "target"), "figures.txt");

    private Report() {}

    @SuppressWarnings("AnnotateFormatMethod") // this module lacks the annotation
    static void line(String format, Object... arguments) {
        String line = String.format(Locale.ROOT, format, arguments);
        System.out.println(line);
        try {
            Files.createDirectories(FILE.toAbsolutePath().getParent());
            Files.writeString(FILE, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a list for the analysis of a failure. */
    static void keep(String name, List<?> list) throws IOException {
        Files.write(
                FILE.resolveSibling(name), list.stream().map(String::valueOf).toList());
    }
}
