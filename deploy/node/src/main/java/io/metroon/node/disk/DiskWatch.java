package io.metroon.node.disk;

import io.metroon.content.Transfers;
import io.metroon.node.status.DiskStatus.State;
import io.metroon.replica.disk.NoSpaceException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Probes one disk every ten ticks, and sooner after an error. A tick is a second.
 *
 * <p>A disk has failed after two errors in a row, or when neither its probe nor any other write ends for 18 ticks. Ticks are counted, and no
 * clock is read, so a process that stands still blames no disk. A failed disk is probed on, and counts again when it works. A probe that
 * lasts 30 ticks while other writes end leaves the disk unproven until it is over. Thread-safe.
 */
final class DiskWatch {
    static final int INTERVAL_TICKS = 10;
    static final int HANG_TICKS = 18;
    static final int SLOW_TICKS = 30;

    private static final Pattern OF_THE_PROCESS = Pattern.compile("Too many open files|Cannot allocate memory");

    private final DiskThreads threads;
    private final Transfers.Transfer probe;
    private final LongSupplier writes;
    private final Runnable onChange;
    private volatile Verdict verdict = new Verdict(State.UNPROVEN, "", false);
    private volatile OptionalLong provenNanos = OptionalLong.empty();

    private @Nullable CompletableFuture<Verdict> running;
    private @Nullable ScheduledFuture<?> next;
    private boolean isStarted;
    private boolean isStopped;
    private boolean isSuspected;
    private boolean failedLast;
    private int silentTicks;
    private int probeTicks;
    private long writesSeen;

    /** {@code reason} completes a sentence that begins with the disk; empty if nothing is wrong. */
    record Verdict(State state, String reason, boolean hangs) {}

    /** {@code writes} changes with each sync that ends. {@code onChange} runs before a probe completes with a new verdict. */
    DiskWatch(DiskThreads threads, Transfers.Transfer probe, LongSupplier writes, Runnable onChange) {
        this.threads = threads;
        this.probe = probe;
        this.writes = writes;
        this.onChange = onChange;
    }

    Verdict verdict() {
        return verdict;
    }

    long proofAgeSeconds() {
        OptionalLong proven = provenNanos;
        return proven.isEmpty() ? -1 : TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - proven.getAsLong());
    }

    /** Probes now, unless a probe runs. Completes when that has a verdict. */
    synchronized CompletableFuture<Verdict> probe() {
        if (running != null) {
            return running;
        } else if (isStopped) {
            return CompletableFuture.completedFuture(verdict);
        }
        isStarted = true;
        running = new CompletableFuture<>();
        silentTicks = 0;
        probeTicks = 0;
        begin();
        return running;
    }

    private void probeWhenDue() {
        CompletableFuture<?> unused = probe();
    }

    /** An access has failed, or takes long. */
    synchronized void suspect() {
        if (isStarted && running == null && !isSuspected && verdict.state == State.SOUND) {
            isSuspected = true;
            after(1, this::probeWhenDue);
        }
    }

    synchronized void stop() {
        isStopped = true;
    }

    private void after(int ticks, Runnable task) {
        if (next != null) {
            next.cancel(false);
        }
        next = isStopped ? null : threads.after(ticks, task);
    }

    private synchronized void tick() {
        if (running != null) {
            long now = writes.getAsLong();
            silentTicks = now == writesSeen ? silentTicks + 1 : 0;
            writesSeen = now;
            if (silentTicks >= HANG_TICKS) {
                decide(new Verdict(State.FAILED, "hangs: no write has ended for " + HANG_TICKS + " s", true));
                running.complete(verdict);
            } else if (++probeTicks >= SLOW_TICKS && verdict.state != State.FAILED) {
                decide(new Verdict(State.UNPROVEN, "has not ended a probe for " + SLOW_TICKS + " s", false));
            }
            after(1, this::tick);
        }
    }

    private void run() {
        try {
            probe.run();
            provenNanos = OptionalLong.of(System.nanoTime());
            ended(new Verdict(State.SOUND, "", false), true);
        } catch (DiskMark.Refused e) {
            ended(new Verdict(State.FAILED, String.valueOf(e.getMessage()), false), true);
        } catch (IOException | RuntimeException e) {
            ended(verdictOn(e), false);
        }
    }

    private static Verdict verdictOn(Exception error) {
        String message = error instanceof AccessDeniedException
                ? "permission denied"
                : error instanceof NoSuchFileException ? "its directory is gone" : String.valueOf(error.getMessage());
        if (error instanceof IOException failure && NoSpaceException.isCauseOf(failure)) {
            return new Verdict(State.FULL, "takes no new file: it has no inode or no quota left", false);
        }
        return isOfTheProcess(error)
                ? new Verdict(State.UNPROVEN, "can't be probed: " + message, false)
                : new Verdict(State.FAILED, "has failed: " + message, false);
    }

    /**
     * Whether an error says nothing about the disk. Java drops its number. In any language, it is the process's if a file on no disk fails
     * alike. The English texts, with which the launcher runs nodes, also tell a shortage that has just passed.
     */
    static boolean isOfTheProcess(Exception error) {
        return OF_THE_PROCESS.matcher(String.valueOf(error.getMessage())).find()
                || failsAlike(Path.of("/dev/null"), error);
    }

    static boolean failsAlike(Path other, Exception error) {
        try {
            FileChannel.open(other).close();
            return false;
        } catch (IOException e) {
            return e instanceof FileSystemException control
                    && error instanceof FileSystemException failure
                    && control.getReason() != null
                    && control.getReason().equals(failure.getReason());
        }
    }

    private synchronized void ended(Verdict found, boolean isCertain) {
        if (!isCertain && !failedLast) {
            failedLast = true;
            after(1, this::begin);
            return;
        }
        failedLast = false;
        isSuspected = false;
        decide(found);
        Objects.requireNonNull(running).complete(found);
        running = null;
        after(INTERVAL_TICKS, this::probeWhenDue);
    }

    private synchronized void begin() {
        after(1, this::tick);
        threads.execute(this::run);
    }

    private void decide(Verdict found) {
        if (!found.equals(verdict)) {
            verdict = found;
            onChange.run();
        }
    }
}
