package io.metroon.client;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of a response to a sink. Bytes that arrive while the sink is busy are collected and passed in one
 * piece, so that network and disk work at the same time with few changes of thread. The response pauses while enough is
 * collected. Confined to the event loop of the response.
 */
final class VertxDrain {
    private static final int ENOUGH_BYTES = 1 << 20;

    private final HttpClientResponse response;
    private final Transport.ByteSink sink;
    private final Context context = Objects.requireNonNull(Vertx.currentContext());
    private final Promise<Void> drained = Promise.promise();
    private final VertxIdleTimer timer;
    private Buffer collected = Buffer.buffer();
    private boolean busy;
    private boolean ended;
    private @Nullable Throwable lost;

    private VertxDrain(HttpClientResponse response, Duration pauseMax, Transport.ByteSink sink) {
        this.response = response;
        this.sink = sink;
        timer = new VertxIdleTimer(pauseMax, this::stop);
    }

    /** Starts, and completes when the sink has taken everything. */
    static Future<Void> start(HttpClientResponse response, Duration pauseMax, Transport.ByteSink sink) {
        VertxDrain drain = new VertxDrain(response, pauseMax, sink);
        response.exceptionHandler(drain::lose);
        response.endHandler(end -> drain.end());
        response.handler(drain::collect);
        sink.canStopBy(drain::stopSoon);
        return drain.drained.future();
    }

    private void collect(Buffer buffer) {
        timer.moved();
        collected.appendBuffer(buffer);
        if (collected.length() >= ENOUGH_BYTES) {
            response.pause();
            timer.suspend();
        }
        advance();
    }

    /** The connection broke. The sink still takes the bytes that arrived before. */
    private void lose(Throwable cause) {
        if (!ended) {
            lost = cause;
            end();
        }
    }

    private void end() {
        ended = true;
        timer.cancel();
        advance();
    }

    /** From any thread. */
    private void stopSoon() {
        try {
            context.runOnContext(here -> stop(new IOException("no longer wanted")));
        } catch (RejectedExecutionException closed) {
            // The client has closed its connections.
        }
    }

    private void stop(Throwable cause) {
        // After the end, the connection may serve another request.
        if (!ended) {
            lose(cause);
            response.request().reset();
        }
    }

    private void advance() {
        if (busy) {
            return;
        }
        if (collected.length() > 0) {
            busy = true;
            byte[] piece = collected.getBytes();
            collected = Buffer.buffer();
            response.resume();
            timer.moved();
            Pending.whenDone(sink.take(piece), (taken, failure) -> context.runOnContext(here -> taken(failure)));
        } else if (lost != null) {
            drained.tryFail(lost);
        } else if (ended) {
            drained.tryComplete();
        }
    }

    private void taken(@Nullable Throwable failure) {
        if (failure == null) {
            busy = false;
            advance();
        } else {
            timer.cancel();
            drained.tryFail(Pending.cause(failure)); // stays busy, so that the sink gets nothing more
            response.request().reset();
        }
    }
}
