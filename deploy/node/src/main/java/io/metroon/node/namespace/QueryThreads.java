package io.metroon.node.namespace;

import io.metroon.namespace.ServiceException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that evaluate queries, so that a page fault in the memory-mapped store doesn't block an event loop. When
 * the queue is full, a query is rejected, which the caller reports as overload.
 */
public final class QueryThreads implements Executor, AutoCloseable {
    private static final int WAITING_MAX = 8_192;

    private final ThreadPoolExecutor pool;

    public QueryThreads(int node, int threads) {
        AtomicInteger number = new AtomicInteger();
        pool = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = new Thread(task, "metroon-" + node + "-reader-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** As {@link #execute}, for a step of a request that has changed nothing. Its client is told to try again if the step is rejected. */
    public void executeOrRefuse(Runnable step) {
        try {
            execute(step);
        } catch (RejectedExecutionException rejected) {
            throw pool.isShutdown()
                    ? new ServiceException(ServiceException.Kind.UNAVAILABLE, "the node is closing")
                    : new ServiceException(ServiceException.Kind.OVERLOADED, "too many reads wait on this node");
        }
    }

    /** Queries that wait for a thread. */
    public int waiting() {
        return pool.getQueue().size();
    }

    /** Refuses new queries, and waits for running ones for at most a second. */
    @Override
    public void close() {
        pool.shutdown();
        try {
            if (!pool.awaitTermination(1, TimeUnit.SECONDS)) {
                pool.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
