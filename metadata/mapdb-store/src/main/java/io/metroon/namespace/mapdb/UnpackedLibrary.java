package io.metroon.namespace.mapdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the native library that MapDB unpacks into the temporary directory. MapDB deletes it only at a normal exit,
 * so every killed node would leave a copy. Linux doesn't need the file after loading it.
 */
final class UnpackedLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(UnpackedLibrary.class);
    private static final Path MAPPED = Path.of("/proc/self/maps");
    private static final String NAME = "/liblz4-java";

    /** A process loads it once, and reading its mappings takes a millisecond. */
    private static volatile boolean deleted;

    private UnpackedLibrary() {}

    /** Deletes the file, if this process has loaded it. */
    static void delete() {
        if (deleted) {
            return;
        }
        try {
            for (Path file : files()) {
                Files.deleteIfExists(file);
                deleted = true;
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("can't delete the unpacked library of MapDB before the process exits", e);
        }
    }

    /** The library files that this process has loaded and that still exist. */
    static List<Path> files() throws IOException {
        if (!Files.isReadable(MAPPED)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(MAPPED, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(NAME) && !line.endsWith(" (deleted)"))
                    .map(line -> Path.of(line.substring(line.indexOf('/'))))
                    .distinct()
                    .toList();
        }
    }
}
