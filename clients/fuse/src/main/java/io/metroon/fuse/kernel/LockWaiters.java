package io.metroon.fuse.kernel;

import io.metroon.fuse.kernel.Interrupts.Call;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads on which requests wait for locks. If there are more such requests than threads, they take turns. Thread-safe. */
final class LockWaiters {
    private final ThreadPoolExecutor threads;
    /** The longest waiting first. */
    private final Queue<Call> waiting = new ConcurrentLinkedQueue<>();

    LockWaiters(int threadsMax, ThreadFactory factory) {
        // The queue has a few hundred bytes for each blocked thread of a program.
        threads = new ThreadPoolExecutor(
                threadsMax, threadsMax, 100, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    void add(Call call, Runnable serve) {
        threads.execute(() -> {
            call.allowWait(true);
            waiting.add(call);
            try {
                serve.run();
            } finally {
                waiting.remove(call);
            }
        });
    }

    /** Ends a turn for each request that has no thread. Its lock may be free, or its program may have a signal. */
    void rotate() {
        waiting.stream().limit(threads.getQueue().size()).toList().forEach(call -> call.allowWait(false));
    }

    void endAllTurns() {
        waiting.forEach(call -> call.allowWait(false));
    }
}
