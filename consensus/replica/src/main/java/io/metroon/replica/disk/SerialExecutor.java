package io.metroon.replica.disk;

import java.util.function.BooleanSupplier;

/**
 * Runs tasks one at a time, in order. In production its threads are never interrupted, since an interrupt closes a FileChannel; in the
 * simulator it is a queue in virtual time.
 */
@FunctionalInterface
public interface SerialExecutor {
    /** Runs the task after all earlier ones, and never inside the caller. A task that throws stops the node. */
    void execute(Runnable task);

    /**
     * The same, but if no task is running, the caller may run this one and a few others itself, which saves waking a thread. It must hold no
     * lock that a task takes.
     */
    default void executeHere(Runnable task) {
        execute(task);
    }

    /**
     * For a caller that may hold locks. If it is an event loop, it first ends its current work, and then calls {@link #executeHere} if
     * {@code here} holds. So the task may run after later ones. In all other cases this is {@link #execute}.
     */
    default void executeAfterCaller(Runnable task, BooleanSupplier here) {
        execute(task);
    }
}
