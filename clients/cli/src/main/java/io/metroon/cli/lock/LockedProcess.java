package io.metroon.cli.lock;

import io.metroon.client.ErrorCode;
import io.metroon.client.HeldLock;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A command that runs only while a lock is held. The lock is extended in time. If that fails, the command gets TERM when
 * a quarter of the lock's time is left, and KILL when a twelfth is left. If this process is told to stop, it first stops
 * the command, then releases the lock. If it is killed or hangs, a {@link Watchdog} stops the command.
 */
final class LockedProcess {
    private static final long CHECK_MILLIS = 100;

    /** The exit code of a process that a signal has ended is this plus the number of the signal. */
    private static final int SIGNALLED = 128;

    private static final int SIGNALS = 64;

    private final MetroonPath path;
    private final HeldLock lock;
    private final Duration ttl;
    private final CommandProcesses processes;
    private final Consumer<Exception> warnings;

    private boolean exiting;

    /** Whether processes have survived KILL. The lock then keeps others out until it expires. */
    private boolean survived;

    /** For a lock that was just taken, and that lasts for {@code ttl} after each extension. */
    LockedProcess(
            MetroonPath path, HeldLock lock, Duration ttl, CommandProcesses processes, Consumer<Exception> warnings) {
        this.path = path;
        this.lock = lock;
        this.ttl = ttl;
        this.processes = processes;
        this.warnings = warnings;
    }

    /**
     * Runs a command with the streams of this process, releases the lock, and returns the command's exit code.
     *
     * @throws IOException if the command can't be started
     * @throws RefusedException {@code ELOCKED} if the lock was lost and the command stopped, or if it has expired unnoticed
     */
    int run(List<String> command) throws IOException, InterruptedException {
        Thread atExit = new Thread(this::exit);
        try (Watchdog watchdog = Watchdog.start(lock.token())) {
            // Before the start: a signal in between would leave the command running while nobody extends the lock.
            Runtime.getRuntime().addShutdownHook(atExit);
            Process process = start(command);
            watchdog.watch(process);
            int code = await(process, watchdog);
            if (code > SIGNALLED && code <= SIGNALLED + SIGNALS) {
                // It could not wait for its children, which would work beside the next holder.
                stopAndWarn();
            }
            finish(code); // waits until a stop has ended the children too, for which the watchdog stays
            return code;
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
        builder.environment().put(CommandProcesses.TOKEN, lock.token());
        builder.environment().put("METROON_LOCK_FENCE", Long.toString(lock.fence()));
        restoreLocale(builder.environment());
        Process started = builder.start();
        processes.add(started.toHandle());
        return started;
    }

    /** Undoes what the launcher did to the locale. An empty value stands for a variable that was not set. */
    private static void restoreLocale(Map<String, String> environment) {
        for (String assignment : System.getProperty("metroon.locale", "").split(" ", -1)) {
            String[] pair = assignment.split("=", 2);
            if (pair.length == 2) {
                environment.compute(pair[0], (name, changed) -> pair[1].isEmpty() ? null : pair[1]);
            }
        }
    }

    /** How long the command may still run if the lock is not extended. */
    private Duration allowed() {
        return lock.remaining().minus(ttl.dividedBy(12));
    }

    /** This process was told to stop. */
    private synchronized void exit() {
        exiting = true;
        stopAndWarn();
        release();
    }

    private synchronized List<Long> stop() {
        List<Long> survivors = processes.stop(allowed());
        survived = !survivors.isEmpty();
        return survivors;
    }

    private void stopAndWarn() {
        List<Long> survivors = stop();
        if (!survivors.isEmpty()) {
            warnings.accept(aboutLock("is left to expire, because " + CommandProcesses.describe(survivors)));
        }
    }

    /** Releases the lock of a command that has ended, and reports if the lock has ended first. */
    private synchronized void finish(int code) {
        if (exiting || survived) {
            return;
        }
        HeldLock.End end = lock.release();
        if (end == HeldLock.End.EXPIRED && code == 0) {
            throw aboutLock("has expired, and the command may have run without it");
        } else if (end == HeldLock.End.REMOVED) {
            // No failure: the command may have done that itself, as its last step.
            warnings.accept(aboutLock("ended before the command, as by --release or by replacing its entry"));
        }
    }

    private RefusedException aboutLock(String what) {
        return new RefusedException(ErrorCode.ELOCKED, 423, path, "the lock of " + path + " " + what);
    }

    /** Synchronized, so that the end of the command doesn't release the lock while {@link #exit} waits for its children. */
    private synchronized void release() {
        if (!survived) {
            lock.close();
        }
    }

    private int await(Process process, Watchdog watchdog) throws InterruptedException {
        boolean ended = false;
        while (!ended) {
            watchdog.allow(allowed());
            ended = process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            boolean succeeded = ended && process.exitValue() == 0;
            // A command that failed may have been stopped by the watchdog.
            if (!succeeded && isLost(ended)) {
                List<Long> survivors = stop();
                throw aboutLock("was lost, and "
                        + (survivors.isEmpty() ? "the command was stopped" : CommandProcesses.describe(survivors)));
            }
        }
        return process.exitValue();
    }

    /** Synchronized, because {@link #exit} releases the lock, which is no loss. */
    private synchronized boolean isLost(boolean ended) {
        return !exiting && lock.remaining().compareTo(ttl.dividedBy(ended ? 12 : 4)) <= 0;
    }

    private static void forget(Thread atExit) {
        try {
            boolean unused = Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException stopping) {
            return; // it runs already
        }
    }
}
