package io.metroon.cli.mount;

import io.metroon.client.MetroonException;
import io.metroon.fuse.LostChangesException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BiConsumer;

/** Says on standard error why programs get EIO, once a second at most, each loss of changes, and the slow or traced requests. */
final class MountLog implements BiConsumer<String, Throwable> {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final long BYTES_MAX = 8 << 20;

    private final PrintStream err;
    private final Path file;
    private long lastNanos = System.nanoTime() - PAUSE.toNanos();
    private long skipped;

    /** The file is where standard error goes in the background. When it is full, its lines move to {@code log.1}. */
    MountLog(PrintStream err, Path file) {
        this.err = err;
        this.file = file;
    }

    /** Where the lines of a full log go, and those of the last mount. */
    static Path older(Path file) {
        return file.resolveSibling("log.1");
    }

    synchronized void line(String text) {
        if (file.toFile().length() > BYTES_MAX) {
            try {
                Files.copy(file, older(file), StandardCopyOption.REPLACE_EXISTING);
                Files.write(file, new byte[0]);
            } catch (IOException unwritable) {
                return;
            }
        }
        err.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    @Override
    public synchronized void accept(String what, Throwable failure) {
        boolean loss = failure instanceof LostChangesException;
        if (!loss && System.nanoTime() - lastNanos < PAUSE.toNanos()) {
            skipped++;
            return;
        }
        lastNanos = System.nanoTime();
        line(what + " failed: " + failure.getMessage()
                + (skipped == 0 ? "" : " (after " + skipped + " failures that are not shown)"));
        skipped = 0;
        if (!((loss ? failure.getCause() : failure) instanceof MetroonException)) {
            failure.printStackTrace(err);
        }
    }
}
