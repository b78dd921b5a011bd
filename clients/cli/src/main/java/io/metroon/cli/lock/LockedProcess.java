package io.metroon.cli.lock;

import io.metroon.client.HeldLock;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command that runs only while a lock is held. The lock is extended in time. If that fails until the lock may have
 * ended, the command is stopped. If this process is told to stop, it first stops the command, then releases the lock.
 */
final class LockedProcess {
    /** How long the command may take to stop before it is killed. */
    private static final long STOP_SECONDS = 10;

    private static final long CHECK_MILLIS = 200;

    private final MetroonPath path;
    private final HeldLock lock;
    /** The command is stopped this long before the lock may end. */
    private final Duration margin;

    private @Nullable Process started;
    private boolean exiting;

    /** For a lock that was just taken. */
    LockedProcess(MetroonPath path, HeldLock lock) {
        this.path = path;
        this.lock = lock;
        margin = lock.remaining().dividedBy(6);
    }

    /**
     * Runs a command with the streams of this process, releases the lock, and returns the command's exit code.
     *
     * @throws IOException if the command can't be started
     * @throws RefusedException {@code ELOCKED} if the lock was lost and the command stopped
     */
    int run(List<String> command) throws IOException, InterruptedException {
        Thread atExit = new Thread(this::exit);
        try {
            // Before the start: a signal in between would leave the command running while nobody extends the lock.
            Runtime.getRuntime().addShutdownHook(atExit);
            return await(start(command));
        } finally {
            release();
            forget(atExit);
        }
    }

    private synchronized Process start(List<String> command) throws IOException, InterruptedException {
        if (exiting) {
            throw new InterruptedException("stopped before the command was started");
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("METROON_LOCK_TOKEN", lock.token());
        builder.environment().put("METROON_LOCK_FENCE", Long.toString(lock.fence()));
        started = builder.start();
        return started;
    }

    /** This process was told to stop. */
    private synchronized void exit() {
        exiting = true;
        if (started != null) {
            stop(started);
        }
        release();
    }

    /** Synchronized, so that the end of the command doesn't release the lock while {@link #exit} waits for its children. */
    private synchronized void release() {
        lock.close();
    }

    private int await(Process process) throws InterruptedException {
        while (!process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
            if (lock.remaining().compareTo(margin) <= 0) {
                stop(process);
                throw new RefusedException(
                        "ELOCKED", 423, path, "the lock of " + path + " was lost, and the command was stopped");
            }
        }
        return process.exitValue();
    }

    private static void forget(Thread atExit) {
        try {
            boolean unused = Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException stopping) {
            return; // it runs already
        }
    }

    /** Stops the command and its children, which may outlive it. */
    private static void stop(Process process) {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroy);
        try {
            CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                    .get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException stillThere) {
            all.forEach(ProcessHandle::destroyForcibly);
        } catch (InterruptedException stopped) {
            all.forEach(ProcessHandle::destroyForcibly);
            Thread.currentThread().interrupt();
        }
    }
}
