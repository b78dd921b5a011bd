package io.metroon.node.runtime;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;

/** Reads what other servers answer to a node. */
public final class Responses {
    private Responses() {}

    /**
     * The whole body. Fails, and aborts the request, as soon as more than {@code bytesMax} have arrived. Call it on the event loop of the
     * response, before the body can arrive.
     */
    public static Future<Buffer> body(HttpClientResponse response, int bytesMax) {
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
        return whole.future();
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
