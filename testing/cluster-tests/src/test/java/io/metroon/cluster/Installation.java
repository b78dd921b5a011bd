package io.metroon.cluster;

import io.metroon.testing.Effort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A copy of the distribution, installed as {@code deploy/metroon} does it: with class data archives, which halve the
 * start time of nodes and commands. Created for each run: a JVM checks only size and time of an archive's jars, and in
 * reproducible builds the time is always the same.
 */
final class Installation {
    private static final int MINUTES_MAX = 3;

    private Installation() {}

    /** Copies a distribution to a directory of the tests, unless it has its archives already, as in {@code .ci/run}. */
    static Path of(Path distribution, Path home) {
        if (Files.exists(distribution.resolve("node.jsa"))) {
            return distribution;
        }
        try {
            if (Files.exists(home)) {
                TestCluster.delete(home);
            }
            copy(distribution, home);
            // The fast check starts too few processes to repay the half minute.
            if (Effort.of(0, 100) > 0) {
                try (Program installer = new Program("install")) {
                    installer.run(MINUTES_MAX, home + "/bin/metroon", "--archive-classes");
                }
            }
            return home;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while installing " + distribution, e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                Files.createDirectories(to.resolve(from.relativize(directory).toString()));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.copy(file, to.resolve(from.relativize(file).toString()), StandardCopyOption.COPY_ATTRIBUTES);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
