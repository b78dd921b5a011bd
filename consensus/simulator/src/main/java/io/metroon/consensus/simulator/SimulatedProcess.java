package io.metroon.consensus.simulator;

import io.metroon.consensus.simulator.check.Violation;
import io.metroon.consensus.simulator.disk.PowerCut;
import java.util.ArrayDeque;
import java.util.Deque;

/** A process of a node, from start to crash: its threads, and whether it is running, paused or stopped. */
final class SimulatedProcess {
    private final SimulatedHost<?, ?> host;
    private final EventQueue events;
    private final double hiccups;
    private final SimulatedExecutor loop;
    private final SimulatedExecutor log;
    private final SimulatedExecutor apply;
    private final SimulatedExecutor snapshot;
    private final Deque<Runnable> deferred = new ArrayDeque<>();
    private boolean alive = true;
    private boolean stopped;
    private boolean paused;

    /** The time that the disk had worked when the running task of the log began; -1 outside such a task. */
    private long diskNanosBefore = -1;

    SimulatedProcess(SimulatedHost<?, ?> host, EventQueue events, SeededRandom random, double hiccups) {
        this.host = host;
        this.events = events;
        this.hiccups = hiccups;
        this.loop = new SimulatedExecutor(
                this,
                events,
                random,
                () -> random.between(1_000L, 20_000L) + host.hardware().turnNanos());
        this.log = new SimulatedExecutor(this, events, random, host.disk().faults()::taskNanos);
        this.apply = new SimulatedExecutor(
                this, events, random, () -> random.between(1_000L, 50_000L) + host.takeApplyDelayNanos());
        this.snapshot = new SimulatedExecutor(
                this, events, random, () -> random.between(10_000L, 5_000_000L) + host.takeSnapshotDelayNanos());
    }

    SimulatedExecutor loop() {
        return loop;
    }

    SimulatedExecutor log() {
        return log;
    }

    SimulatedExecutor apply() {
        return apply;
    }

    SimulatedExecutor snapshot() {
        return snapshot;
    }

    /** The probability that a thread isn't scheduled for a while when a task arrives. */
    double hiccups() {
        return hiccups;
    }

    boolean isAlive() {
        return alive;
    }

    boolean isPaused() {
        return paused;
    }

    /** Whether it reported that it can't continue. */
    boolean isStopped() {
        return stopped;
    }

    void markStopped() {
        stopped = true;
    }

    /** How long the running task has waited for the disk. */
    long spentNanos() {
        return diskNanosBefore < 0 ? 0 : diskNanos() - diskNanosBefore;
    }

    private long diskNanos() {
        return host.hardware().diskNanos(host.disk().bytesWritten(), host.disk().syncs());
    }

    /** Runs a task of one of its threads. Returns how long it has waited for the disk. */
    long run(SimulatedExecutor thread, Runnable task) {
        diskNanosBefore = thread == log ? diskNanos() : -1;
        try {
            task.run();
        } catch (PowerCut cut) {
            // The host checks the disk after every task, because the power cut may also be hidden in a failed future.
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException | Error failure) {
            host.onStop("a task failed: " + failure, failure);
        }
        long spent = spentNanos();
        diskNanosBefore = -1;
        host.afterTask(this);
        return spent;
    }

    /** Runs the action now, after the current pause, or never if the process is dead. */
    void whenRunning(Runnable action) {
        if (paused) {
            deferred.addLast(action);
        } else if (alive) {
            action.run();
        }
    }

    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        while (!deferred.isEmpty()) {
            Runnable action = deferred.removeFirst();
            events.after(0, () -> whenRunning(action));
        }
    }

    void die() {
        alive = false;
        deferred.clear();
    }
}
