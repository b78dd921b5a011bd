package io.metroon.replica.disk;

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
}
