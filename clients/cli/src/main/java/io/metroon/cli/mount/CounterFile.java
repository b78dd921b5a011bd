package io.metroon.cli.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Keeps the counters of a mount in a file, where they can be read also when the mount hangs. It is rewritten once a second if they change. */
final class CounterFile implements AutoCloseable {
    private final Path file;
    private final Supplier<String> counters;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private String written = "";

    CounterFile(Path file, Supplier<String> counters) {
        this.file = file;
        this.counters = counters;
    }

    void start() {
        var unused = timer.scheduleWithFixedDelay(this::write, 0, 1, TimeUnit.SECONDS);
    }

    private synchronized void write() {
        String now = counters.get();
        if (timer.isShutdown() || now.equals(written)) {
            return;
        }
        try {
            Files.move(
                    Files.writeString(file.resolveSibling(file.getFileName() + ".new"), now),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
            written = now;
        } catch (IOException unwritable) {
            // The mount works without the file, and the next second tries again.
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
    }
}
