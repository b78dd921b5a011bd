package io.metroon.files;

import io.metroon.client.ErrorCode;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonException;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for requests, and turns failures and interrupts into the exception that tells what happened. */
final class Waits {
    /** Signals interrupt programs also while the cluster is well. Then the answer is near, and better than "unknown". */
    private static final long GRACE_MILLIS = 1_000;

    private Waits() {}

    /** Waits for something that the caller may ask for again. */
    static <T> T repeatable(CompletableFuture<T> result) {
        try {
            return Interrupts.get(result);
        } catch (ExecutionException failed) {
            throw cause(failed).copy();
        } catch (InterruptedException stopped) {
            throw interrupted();
        }
    }

    /** Waits for a change that has been started. */
    static <T> T change(CompletableFuture<T> result) {
        try {
            return Interrupts.get(result);
        } catch (ExecutionException failed) {
            throw cause(failed).copy();
        } catch (InterruptedException stopped) {
            return afterInterrupt(result);
        }
    }

    private static <T> T afterInterrupt(CompletableFuture<T> result) {
        try {
            boolean unused = Interrupts.await(result, GRACE_MILLIS);
            return result.get(0, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw cause(failed).copy();
        } catch (InterruptedException | TimeoutException unanswered) {
            throw new OutcomeUnknownException("", "interrupted while waiting for the reply", result);
        } finally {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for something whose outcome doesn't matter. */
    static void atMost(CompletableFuture<?> event, long millis) {
        try {
            boolean unused = Interrupts.await(event, millis);
        } catch (InterruptedException stopped) {
            throw interrupted();
        }
    }

    /** Sets the interrupt status again. */
    static UnavailableException interrupted() {
        Thread.currentThread().interrupt();
        return new UnavailableException("interrupted while waiting");
    }

    /** Why a future failed. A failure that the client doesn't explain leaves the outcome open. */
    static MetroonException cause(@Nullable Throwable failure) {
        Throwable cause = Objects.requireNonNull(failure);
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof MetroonException known) {
            return known;
        }
        MetroonException unknown = new OutcomeUnknownException("", cause.toString());
        unknown.initCause(cause);
        return unknown;
    }

    static boolean isRefusal(@Nullable MetroonException failure, ErrorCode code) {
        return failure instanceof RefusedException refused && refused.is(code);
    }

    /** Whether a login or a proxy has kept a request from the namespace. */
    static boolean wasTurnedAway(@Nullable MetroonException failure) {
        return failure instanceof RefusedException refused && (refused.is(ErrorCode.EAUTH) || refused.isOfProxy());
    }
}
