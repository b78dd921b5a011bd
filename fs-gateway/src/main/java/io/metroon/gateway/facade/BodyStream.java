package io.metroon.gateway.facade;

import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * A request body as a stream. It fails if the body is longer than allowed, broken off, too slow, or doesn't match its
 * digest; a body whose announced length is too long is refused before it is read. After a failure nothing more is
 * delivered. Confined to the request's event loop.
 */
final class BodyStream implements ReadStream<Buffer> {
    private final HttpServerRequest request;
    private final Vertx vertx;
    private final long bytesMax;
    private final BodyRate rate;
    private final boolean announced;
    private final ContentDigest digest;
    private @Nullable Handler<Buffer> take;
    private @Nullable Handler<Void> end;
    private @Nullable Handler<Throwable> fail;
    private long bytes;
    private boolean wanted = true;
    private boolean over;

    private BodyStream(HttpServerRequest request, Vertx vertx, long bytesMax, Bounds bounds) {
        this.request = request;
        this.vertx = vertx;
        this.bytesMax = bytesMax;
        rate = new BodyRate(vertx, bounds, this::failed);
        announced = RequestBody.isPending(request);
        digest = ContentDigest.of(request.headers());
    }

    /** The body of a request, paused. Call it before the request handler returns. */
    static BodyStream of(HttpServerRequest request, Vertx vertx, long bytesMax, Bounds bounds) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && (length.length() > 18 || Long.parseLong(length) > bytesMax)) {
            throw HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax);
        }
        RequestBody.requireKnownExpectation(request);
        RequestBody.pause(request);
        return new BodyStream(request, vertx, bytesMax, bounds);
    }

    /** Starts reading; a client that sent {@code Expect: 100-continue} is told to continue only now. */
    @Override
    public BodyStream handler(@Nullable Handler<Buffer> handler) {
        take = handler;
        if (handler == null || over) {
            return this;
        }
        if (!announced) {
            vertx.getOrCreateContext().runOnContext(none -> finish());
            return this;
        }
        if (RequestBody.isCutOff(request)) {
            // In a task of its own, since the caller may set its other handlers after this one.
            vertx.getOrCreateContext().runOnContext(none -> failed(HttpErrors.bodyBroken()));
            return this;
        }
        RequestBody.continueIfExpected(request);
        request.exceptionHandler(broken -> failed(HttpErrors.bodyBroken()))
                .endHandler(ended -> finish())
                .handler(this::take);
        if (wanted) {
            rate.resume();
            RequestBody.resume(request);
        }
        return this;
    }

    private void take(Buffer piece) {
        Handler<Buffer> taker = take;
        if (over || taker == null) {
            return;
        }
        bytes += piece.length();
        if (bytes > bytesMax) {
            failed(HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax));
            return;
        }
        rate.received(piece.length());
        digest.update(piece);
        taker.handle(piece);
    }

    private void finish() {
        if (over) {
            return;
        }
        try {
            digest.require();
        } catch (ProblemException damaged) {
            failed(damaged);
            return;
        }
        if (close() && end != null) {
            end.handle(null);
        }
    }

    private void failed(Throwable cause) {
        if (close() && fail != null) {
            fail.handle(cause);
        }
    }

    private boolean close() {
        boolean first = !over;
        over = true;
        rate.pause();
        return first;
    }

    @Override
    public BodyStream endHandler(@Nullable Handler<Void> handler) {
        end = handler;
        return this;
    }

    @Override
    public BodyStream exceptionHandler(@Nullable Handler<Throwable> handler) {
        fail = handler;
        return this;
    }

    @Override
    public BodyStream pause() {
        wanted = false;
        rate.pause();
        if (announced) {
            RequestBody.pause(request);
        }
        return this;
    }

    @Override
    public BodyStream resume() {
        wanted = true;
        if (take != null && announced) {
            if (!over) {
                rate.resume();
            }
            RequestBody.resume(request);
        }
        return this;
    }

    @Override
    public BodyStream fetch(long amount) {
        return resume();
    }
}
