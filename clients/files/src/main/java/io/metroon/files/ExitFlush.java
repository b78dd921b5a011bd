package io.metroon.files;

import io.metroon.client.MetroonException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stores buffered writes when the JVM exits. It closes nothing, since the application's own shutdown hooks run at the same time: their writes are
 * stored before they return.
 */
final class ExitFlush {
    private static final Set<OpenFiles> OPEN = ConcurrentHashMap.newKeySet();
    private static final AtomicBoolean HOOKED = new AtomicBoolean();
    private static volatile boolean exiting;

    private ExitFlush() {}

    static void add(OpenFiles files) {
        OPEN.add(files);
        try {
            if (!HOOKED.getAndSet(true)) {
                Runtime.getRuntime().addShutdownHook(new Thread(ExitFlush::run, "metroon-exit"));
            }
        } catch (IllegalStateException tooLate) {
            exiting = true;
        }
    }

    static void remove(OpenFiles files) {
        OPEN.remove(files);
    }

    static boolean isExiting() {
        return exiting;
    }

    private static void run() {
        exiting = true;
        for (OpenFiles files : OPEN) {
            for (OpenFile open : files.sealWriters()) {
                try {
                    open.drainAtExit();
                } catch (MetroonException lost) {
                    // Loggers may be closed by now.
                    System.err.println("metroon: writes to " + open.path() + " may be lost: " + lost.getMessage());
                }
            }
        }
    }
}
