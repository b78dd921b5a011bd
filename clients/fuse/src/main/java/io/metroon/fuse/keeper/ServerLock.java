package io.metroon.fuse.keeper;

import io.metroon.fuse.kernel.ProcessLock;
import java.io.IOException;
import java.nio.file.Path;

/** The right to serve the mounts of some {@link Keepers}. A process that waits for it holds a second lock, which the server sees. */
public final class ServerLock implements AutoCloseable {
    static final String HELD = "serving";
    static final String WANTED = "wanted";

    private final Path wanted;
    private final ProcessLock held;

    @SuppressWarnings("try") // the lock works by being open
    ServerLock(Path directory) throws IOException {
        wanted = directory.resolve(WANTED);
        try (ProcessLock asking = new ProcessLock(wanted)) {
            held = new ProcessLock(directory.resolve(HELD));
        }
    }

    /** Whether another process waits to take over. */
    public boolean isWanted() {
        return ProcessLock.isHeld(wanted);
    }

    @Override
    public void close() {
        held.close();
    }
}
