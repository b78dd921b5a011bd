package io.metroon.content;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A count of bad chunks for each first byte of their hashes. It can take weeks to find them again, so a file keeps the counts over a restart.
 * Thread-safe; reading a count never waits for the disk.
 */
public final class PartCounts {
    static final int PARTS = 256;

    private final String subject;
    private final AtomicLongArray counts = new AtomicLongArray(PARTS);
    private @Nullable Path file;
    private Consumer<String> warnings = unheard -> {};

    /** {@code subject} names what is counted, in warnings. */
    public PartCounts(String subject) {
        this.subject = subject;
    }

    /**
     * Takes the counts from a file, and keeps them there from now on.
     *
     * @param warnings is told if the file fails. The counting goes on without it
     */
    public synchronized void keepIn(Path kept, Consumer<String> warnings) {
        file = kept;
        this.warnings = warnings;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(kept));
            if (bytes.capacity() != PARTS * Long.BYTES) {
                throw new IOException("it has " + bytes.capacity() + " bytes");
            }
            IntStream.range(0, PARTS).forEach(part -> counts.set(part, Math.max(0, bytes.getLong())));
        } catch (NoSuchFileException none) {
            // Nothing has been counted yet.
        } catch (IOException e) {
            warnings.accept("the counts of " + subject + " in " + kept + " can't be read (" + e
                    + "); \"metroon fsck --read\" finds them");
        }
    }

    public long get(int part) {
        return counts.get(part);
    }

    /** Writes the file if the count has changed. */
    public synchronized void set(int part, long count) {
        Path kept = file;
        if (counts.getAndSet(part, count) != count && kept != null) {
            ByteBuffer bytes = ByteBuffer.allocate(PARTS * Long.BYTES);
            IntStream.range(0, PARTS).mapToLong(counts::get).forEach(bytes::putLong);
            try {
                // In place, which needs no room on a full disk.
                Files.write(kept, bytes.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            } catch (IOException e) {
                warnings.accept("the counts of " + subject + " can't be written to " + kept + " (" + e
                        + "), so a restart will forget them");
            }
        }
    }

    public long sum() {
        return IntStream.range(0, PARTS).mapToLong(counts::get).sum();
    }
}
