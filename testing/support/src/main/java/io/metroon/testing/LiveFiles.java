package io.metroon.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Lists directories that a running node or a parallel build changes. {@link Files#walk} can't: it fails when a file is
 * renamed or deleted during the walk.
 */
public final class LiveFiles {
    private static final Pattern CHUNK = Pattern.compile("[0-9a-f]{2}/[0-9a-f]{64}-[^/]+");

    private LiveFiles() {}

    /** The regular files below a directory, sorted. None if the directory doesn't exist. */
    public static List<Path> below(Path directory) {
        List<Path> files = new ArrayList<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile()) {
                        files.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failure;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files.stream().sorted().toList();
    }

    /** The complete chunks in a node's content directory, without temporary files and marks of damage. */
    public static List<Path> chunks(Path content) {
        return below(content).stream()
                .filter(file ->
                        CHUNK.matcher(content.relativize(file).toString()).matches())
                .toList();
    }
}
