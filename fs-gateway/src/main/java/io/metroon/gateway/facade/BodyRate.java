package io.metroon.gateway.facade;

import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Aborts a request body that arrives more slowly than the least rate. Only time in which the server waits for the
 * client counts. Confined to an event loop.
 */
final class BodyRate {
    private final Vertx vertx;
    private final long spanNanos;
    private final int bytesPerSecondMin;
    private final Consumer<ProblemException> tooSlow;
    private long received;
    private long leftNanos;
    private long sinceNanos;
    private long timer;
    private boolean running;

    /** Measures nothing until {@link #resume}. */
    BodyRate(Vertx vertx, Bounds bounds, Consumer<ProblemException> tooSlow) {
        this.vertx = vertx;
        this.tooSlow = tooSlow;
        spanNanos = bounds.bodyWithin().toNanos();
        bytesPerSecondMin = bounds.shares().bodyBytesPerSecondMin();
        leftNanos = spanNanos;
    }

    void received(int bytes) {
        received += bytes;
    }

    /** The server waits for the client from now on. */
    void resume() {
        if (!running) {
            running = true;
            sinceNanos = System.nanoTime();
            timer = vertx.setTimer(Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos)), id -> check());
        }
    }

    /** The server doesn't wait for the client now. */
    void pause() {
        if (running) {
            running = false;
            vertx.cancelTimer(timer);
            leftNanos = Math.max(0, leftNanos - (System.nanoTime() - sinceNanos));
        }
    }

    private void check() {
        running = false;
        if (received < bytesPerSecondMin * (double) spanNanos / TimeUnit.SECONDS.toNanos(1)) {
            tooSlow.accept(
                    HttpErrors.bodyTooSlow(received, TimeUnit.NANOSECONDS.toMillis(spanNanos), bytesPerSecondMin));
            return;
        }
        received = 0;
        leftNanos = spanNanos;
        resume();
    }
}
