package io.metroon.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for libraries that run in an application's threads. An interrupt ends a wait, except within {@link #deferred}.
 *
 * <p>No wait involves the caller's {@code ForkJoinPool}. That of a future would run the application's other tasks meanwhile, start a spare thread,
 * and fail when the pool has no more of these.
 */
public final class Interrupts {
    /** Whether an interrupt was put off; null outside {@link #deferred}. */
    private static final ThreadLocal<@Nullable Boolean> PUT_OFF = new ThreadLocal<>();

    private Interrupts() {}

    /** Runs calls whose waits for a reply go on after an interrupt, as system calls on a local disk do. The interrupt status is kept. */
    public static <T> T deferred(Supplier<T> calls) {
        if (PUT_OFF.get() != null) {
            return calls.get();
        }
        PUT_OFF.set(Thread.interrupted());
        try {
            return calls.get();
        } finally {
            if (Boolean.TRUE.equals(PUT_OFF.get())) {
                Thread.currentThread().interrupt();
            }
            PUT_OFF.set(null);
        }
    }

    /** To be called when a wait was interrupted. Returns whether it is to go on, since it is within {@link #deferred}. */
    public static boolean defer() {
        boolean within = PUT_OFF.get() != null;
        if (within) {
            PUT_OFF.set(true);
        }
        return within;
    }

    /** As {@link CompletableFuture#get()}. */
    public static <T> T get(CompletableFuture<T> result) throws InterruptedException, ExecutionException {
        boolean unused = await(result, Long.MAX_VALUE);
        return result.get();
    }

    /** Waits at most so long, and returns whether the future has completed, well or not. */
    public static boolean await(CompletableFuture<?> event, long millis) throws InterruptedException {
        if (event.isDone()) {
            return true;
        }
        CountDownLatch done = new CountDownLatch(1);
        CompletableFuture<Void> abandoned = new CompletableFuture<>();
        // Through a second future, so that a wait that ends early leaves nothing on the first.
        Pending.whenDone(CompletableFuture.anyOf(event, abandoned), (result, failure) -> done.countDown());
        try {
            return awaitUntil(done, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        } finally {
            abandoned.complete(null);
        }
    }

    private static boolean awaitUntil(CountDownLatch done, long deadlineNanos) throws InterruptedException {
        while (true) {
            try {
                return done.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException stopped) {
                if (!defer()) {
                    throw stopped;
                }
            }
        }
    }
}
