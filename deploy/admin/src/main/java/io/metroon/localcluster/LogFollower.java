package io.metroon.localcluster;

import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines that are added to a log, also when the log is renamed and a new one begins under its name. Starts at
 * most 256 KiB before its end. Not thread-safe.
 */
public final class LogFollower implements AutoCloseable {
    private static final int BYTES_MAX = 256 << 10;

    private final Path file;
    private final ByteArrayOutputStream begun = new ByteArrayOutputStream();
    private @Nullable RandomAccessFile opened;
    private @Nullable Object identity;

    /** Follows a file, which need not exist yet. */
    public LogFollower(Path file) {
        this.file = file;
    }

    /** The complete lines since the last call, oldest first; of many, only some. */
    public List<String> next() throws IOException {
        List<String> lines = new ArrayList<>();
        if (opened == null) {
            open(true);
        }
        if (opened != null && !read(opened, lines) && isReplaced()) {
            open(false);
        }
        return lines;
    }

    private void open(boolean first) throws IOException {
        close();
        try {
            Object found = key();
            RandomAccessFile log = new RandomAccessFile(file.toFile(), "r");
            opened = log;
            identity = found;
            long skipped = Math.max(0, log.length() - BYTES_MAX);
            if (first && skipped > 0) {
                log.seek(skipped);
                String unused = log.readLine(); // the end of a line
            }
        } catch (NoSuchFileException | FileNotFoundException notYet) {
            return; // the next call looks again
        }
    }

    private @Nullable Object key() throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    private boolean isReplaced() throws IOException {
        try {
            return !Objects.equals(key(), identity);
        } catch (NoSuchFileException between) {
            return false;
        }
    }

    /** Reads what was added, up to a limit. Returns whether there was anything. */
    private boolean read(RandomAccessFile log, List<String> lines) throws IOException {
        byte[] bytes = new byte[BYTES_MAX];
        int length = log.read(bytes);
        for (int i = 0; i < length; i++) {
            if (bytes[i] == '\n') {
                lines.add(begun.toString(StandardCharsets.UTF_8));
                begun.reset();
            } else {
                begun.write(bytes[i]);
            }
        }
        return length > 0;
    }

    @Override
    public void close() throws IOException {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }
}
