package io.metroon.gateway.http;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the body of a response. A write fails with {@link TimeoutException} when the client takes it more slowly than the
 * least rate of {@link Bounds.Shares}; {@code Dispatcher} then closes the connection, or resets the stream of HTTP/2.
 * Confined to the request's event loop.
 */
public final class BodyOutput {
    private final HttpServerResponse response;
    private final Bounds bounds;
    private @Nullable Buffer prefix;
    private Future<Void> lastWrite = Future.succeededFuture();

    public BodyOutput(HttpServerResponse response, Bounds bounds) {
        this.response = response;
        this.bounds = bounds;
    }

    /** Holds bytes back until the next {@link #write}, so that a failure before that can still change the status. */
    public BodyOutput after(Buffer first) {
        prefix = first;
        return this;
    }

    /** Writes bytes. Completes when the socket has them: wait for it before making more, to keep few in memory. */
    public Future<Void> write(Buffer bytes) {
        Buffer first = prefix;
        if (first != null) {
            prefix = null;
            return write(first).compose(sent -> write(bytes));
        }
        if (response.ended()) {
            return Future.failedFuture("the response has ended");
        }
        lastWrite = response.write(bytes);
        return timed(lastWrite, bytes.length());
    }

    /** Whether a {@link #write} waits for the client to read. */
    public boolean isSending() {
        return !lastWrite.isComplete();
    }

    /** Calls back when the client is gone, for bodies that pause. */
    public void onClose(Runnable gone) {
        response.closeHandler(closed -> gone.run());
    }

    /** Writes text as UTF-8. */
    public Future<Void> write(String text) {
        return write(Buffer.buffer(text));
    }

    /** Writes the last bytes and ends the response. */
    public Future<Void> end(Buffer bytes) {
        return timed(response.end(bytes), bytes.length());
    }

    // The socket takes bytes in bursts, so the rate is not measured over a span: each
    // write has a timeout by its length.
    private Future<Void> timed(Future<Void> written, int bytes) {
        int bytesPerSecondMin = bounds.shares().bodyBytesPerSecondMin();
        return bytesPerSecondMin == 0
                ? written
                : written.timeout(
                        bounds.bodyWithin().toMillis() + 1_000L * bytes / bytesPerSecondMin, TimeUnit.MILLISECONDS);
    }
}
