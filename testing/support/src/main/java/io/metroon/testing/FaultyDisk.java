package io.metroon.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** A directory that stands for a disk of a node, with faults that need no root. None reaches the log or the namespace. */
public record FaultyDisk(Path path) {
    /** An empty disk that a node may take. */
    public static FaultyDisk create(Path path) throws IOException {
        Files.createFile(Files.createDirectories(path).resolve("metroon-disk"));
        return new FaultyDisk(path);
    }

    private Path probe() {
        return path.resolve("probe");
    }

    /** Where chunks are written first. In a node's own directory they are below {@code content}. */
    private Path unfinished() {
        return path.resolve(Files.isDirectory(path.resolve("content")) ? "content/unfinished" : "unfinished");
    }

    /** No file can be created for a probe or a chunk. Those that exist can be read. */
    public void turnReadOnly() throws IOException {
        while (!Files.isRegularFile(unfinished())) {
            try {
                Files.createFile(unfinished());
            } catch (FileAlreadyExistsException folder) {
                Files.move(unfinished(), path.resolveSibling("unfinished-" + UUID.randomUUID()));
            }
        }
        while (!Files.exists(probe().resolve("blocked"))) {
            try {
                Files.createDirectories(probe().resolve("blocked"));
            } catch (FileSystemException probing) {
                Thread.onSpinWait();
            }
        }
    }

    /** The next probe waits for a pipe. Chunks can still be read and written. */
    public void hang() throws IOException, InterruptedException {
        for (int attempt = 0;
                new ProcessBuilder("mkfifo", probe().toString()).start().waitFor() != 0;
                attempt++) {
            if (attempt == 10_000) {
                throw new IOException("can't create the pipe " + probe());
            }
        }
    }

    /** Ends either fault. */
    public void heal() throws IOException {
        if (Files.isDirectory(probe())) {
            Files.delete(unfinished());
            Files.move(probe(), path.resolveSibling("healed-" + UUID.randomUUID()));
        } else {
            try (FileChannel pipe = FileChannel.open(probe(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                Files.deleteIfExists(probe());
                // Whoever has opened the pipe goes on, and fails.
                pipe.write(ByteBuffer.allocate(1));
            }
        }
    }

    /** Leaves the empty place where the disk was mounted, and returns where the disk is now. */
    public Path unmount() throws IOException {
        Path away = Files.move(path, path.resolveSibling("away-" + UUID.randomUUID()));
        Files.createDirectory(path);
        return away;
    }

    /** Fails if something was written into the place meanwhile. */
    public void mount(Path disk) throws IOException {
        Files.move(disk, path, StandardCopyOption.ATOMIC_MOVE);
    }
}
