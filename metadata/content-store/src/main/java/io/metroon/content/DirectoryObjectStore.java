package io.metroon.content;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Objects as files that only their owner can read. Several processes may share the directory. */
final class DirectoryObjectStore implements ObjectStore {
    private static final String UNFINISHED = "unfinished";
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final Path root;
    /** Whether the directory may be another user's, who must read what is written, and can put links into it. */
    private final boolean guest;

    DirectoryObjectStore(Path root) {
        this(root, false);
    }

    DirectoryObjectStore(Path root, boolean guest) {
        this.root = root.toAbsolutePath();
        this.guest = guest;
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        Path target = root.resolve(name);
        Path directory = create(parent(target));
        Path unfinished = create(root.resolve(UNFINISHED));
        if (!guest) {
            deleteAbandoned(unfinished);
        }
        // Only its owner can read a temporary file.
        Path temporary = guest
                ? Files.createFile(unfinished.resolve(UUID.randomUUID().toString()))
                : Files.createTempFile(unfinished, "", "");
        try {
            Files.write(temporary, bytes, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            sync(temporary);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            sync(directory);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Deletes what killed writers left. */
    private static void deleteAbandoned(Path unfinished) throws IOException {
        for (String name : names(unfinished)) {
            Path file = unfinished.resolve(name);
            Instant limit = Instant.now().minus(ABANDONED_AFTER);
            if (attributes(file)
                    .filter(found -> found.lastModifiedTime().toInstant().isBefore(limit))
                    .isPresent()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static Path create(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = create(parent(directory));
            Files.createDirectories(directory);
            sync(parent);
        }
        return directory;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public Optional<byte[]> get(String name, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(root.resolve(name))) {
            return Optional.of(in.readNBytes(bytesMax));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean has(String name) throws IOException {
        return attributes(root.resolve(name)).isPresent();
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        for (String name : names(root.resolve(directory))) {
            Optional<BasicFileAttributes> found =
                    attributes(root.resolve(directory).resolve(name));
            if (found.filter(BasicFileAttributes::isDirectory).isPresent()) {
                list(directory + '/' + name, (below, bytes) -> visitor.visit(name + '/' + below, bytes));
            } else if (found.isPresent()) {
                visitor.visit(name, found.get().size());
            }
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void close() {
        // No file stays open.
    }
}
