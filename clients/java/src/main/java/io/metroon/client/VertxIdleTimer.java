package io.metroon.client;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Tells when the body of a response has paused for too long. The idle timeout of a Vert.x request can't: it takes the rest of its time for its
 * new limit, and so ends every long stream that has pauses. Confined to the event loop of the response.
 */
final class VertxIdleTimer {
    private final Context context = Objects.requireNonNull(Vertx.currentContext());
    private final Duration limit;
    private final Consumer<Throwable> expired;
    private long movedNanos = System.nanoTime();
    private long timer;
    private boolean suspended;

    VertxIdleTimer(Duration limit, Consumer<Throwable> expired) {
        this.limit = limit;
        this.expired = expired;
        checkAfter(limit);
    }

    /** Stops counting until {@link #moved}, since the client itself takes no bytes. */
    void suspend() {
        suspended = true;
    }

    /** Bytes have arrived, or may arrive again. */
    void moved() {
        suspended = false;
        movedNanos = System.nanoTime();
    }

    void cancel() {
        context.owner().cancelTimer(timer);
    }

    private void checkAfter(Duration delay) {
        timer = context.owner().setTimer(Transport.millis(delay), id -> {
            Duration left = suspended ? limit : limit.minusNanos(System.nanoTime() - movedNanos);
            if (left.isNegative()) {
                expired.accept(new SocketTimeoutException("no byte within the timeout of " + limit.toMillis() + " ms"));
            } else {
                checkAfter(left);
            }
        });
    }
}
