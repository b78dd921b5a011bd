package io.metroon.client;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A result that is not complete or not decoded yet. The asynchronous client decodes it on its executor, the blocking
 * client in the waiting thread; neither blocks a transport thread.
 *
 * @param <T> the result
 */
final class Pending<T> {
    private final CompletableFuture<Supplied<T>> raw;
    private final @Nullable Supplier<String> key;

    /** Decodes a reply. */
    private interface Supplied<T> {
        T decode();
    }

    private Pending(CompletableFuture<Supplied<T>> raw, @Nullable Supplier<String> key) {
        this.raw = raw;
        this.key = key;
    }

    /** A result that {@code decode} makes of the reply to a read. */
    static <A, T> Pending<T> ofRead(CompletableFuture<A> raw, Function<? super A, ? extends T> decode) {
        return new Pending<>(raw.thenApply(reply -> () -> decode.apply(reply)), null);
    }

    /**
     * A result that {@code decode} makes of the reply to a change.
     *
     * @param key the idempotency key, empty until the change is sent
     */
    static <A, T> Pending<T> ofChange(
            CompletableFuture<A> raw, Supplier<String> key, Function<? super A, ? extends T> decode) {
        return new Pending<>(raw.thenApply(reply -> () -> decode.apply(reply)), key);
    }

    /** Converts the result when it is decoded. */
    <U> Pending<U> map(Function<? super T, ? extends U> change) {
        return new Pending<>(raw.thenApply(supplied -> () -> change.apply(supplied.decode())), key);
    }

    /** A future that completes on the executor, also with a failure. */
    CompletableFuture<T> on(Executor executor) {
        return raw.handleAsync(
                (supplied, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(cause(failure));
                    }
                    return supplied.decode();
                },
                executor);
    }

    /**
     * Waits for the result.
     *
     * @throws MetroonException if the call failed, or if the thread was interrupted, whose interrupt status is then set
     */
    T await() {
        try {
            return Interrupts.get(raw).decode();
        } catch (ExecutionException failed) {
            throw rethrown(cause(failed));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw key == null
                    ? new UnavailableException("interrupted while waiting")
                    : new OutcomeUnknownException(key.get(), "interrupted while waiting for the reply", raw);
        }
    }

    /** Starts a call, {@linkplain CallingThread works for it} and waits as {@link #await()} does. */
    static <T> T await(Supplier<Pending<T>> start) {
        return CallingThread.run(start, pending -> pending.raw).await();
    }

    /** A copy whose stack trace shows the caller instead of a transport thread. */
    static RuntimeException rethrown(Throwable cause) {
        if (cause instanceof MetroonException known) {
            return known.copy();
        }
        if (cause instanceof UncheckedIOException local) {
            return new UncheckedIOException(local.getCause());
        }
        return new CompletionException(cause);
    }

    /** Calls {@code action} with the result or the failure, on the completing thread. The action must not throw. */
    static <T> void whenDone(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        CompletableFuture<T> unused = future.whenComplete(action);
    }

    /** The cause inside the wrapper exceptions of {@code java.util.concurrent}. */
    static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
