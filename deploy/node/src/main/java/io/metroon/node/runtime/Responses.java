package io.metroon.node.runtime;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads what other servers answer to a node. */
public final class Responses {
    private Responses() {}

    /**
     * The whole body. Fails, and aborts the request, as soon as more than {@code bytesMax} have arrived, or none for a whole period. Call it on the
     * event loop of the response, before the body can arrive.
     */
    public static Future<Buffer> body(HttpClientResponse response, int bytesMax, long periodMillis) {
        Buffer body = Buffer.buffer(Math.min(bytesMax, announced(response)));
        Promise<Buffer> whole = Promise.promise();
        response.exceptionHandler(whole::tryFail)
                .endHandler(end -> whole.tryComplete(body))
                .handler(piece -> {
                    if (piece.length() <= bytesMax - body.length()) {
                        body.appendBuffer(piece);
                    } else if (whole.tryFail("the response has more than " + bytesMax + " bytes")) {
                        response.request().reset();
                    }
                });
        // The idle timeout of Vert.x ends with the head of the response.
        Vertx vertx = Objects.requireNonNull(Vertx.currentContext()).owner();
        AtomicInteger seen = new AtomicInteger();
        long timer = vertx.setPeriodic(periodMillis, id -> {
            if (seen.getAndSet(body.length()) == body.length()
                    && whole.tryFail("the response has stopped for " + periodMillis + " ms")) {
                response.request().reset();
            }
        });
        return whole.future().onComplete(done -> vertx.cancelTimer(timer));
    }

    private static int announced(HttpClientResponse response) {
        String length = response.getHeader("Content-Length");
        try {
            return length == null ? 0 : Math.max(0, Integer.parseInt(length));
        } catch (NumberFormatException tooLong) {
            return 0;
        }
    }
}
