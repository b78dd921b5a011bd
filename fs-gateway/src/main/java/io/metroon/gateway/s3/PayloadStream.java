package io.metroon.gateway.s3;

import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/** The content of a body. It fails instead of ending if the {@link Payload} is wrong. */
final class PayloadStream implements ReadStream<Buffer> {
    private final ReadStream<Buffer> body;
    private final Payload payload;
    private Handler<Throwable> fail = cause -> {};
    private boolean failed;

    PayloadStream(ReadStream<Buffer> body, Payload payload) {
        this.body = body;
        this.payload = payload;
    }

    @Override
    public PayloadStream handler(@Nullable Handler<Buffer> take) {
        body.handler(take == null ? null : piece -> unlessFailed(() -> take.handle(payload.decode(piece))));
        return this;
    }

    @Override
    public PayloadStream endHandler(@Nullable Handler<Void> end) {
        body.endHandler(
                end == null
                        ? null
                        : none -> unlessFailed(() -> {
                            payload.finish();
                            end.handle(null);
                        }));
        return this;
    }

    private void unlessFailed(Runnable step) {
        try {
            if (!failed) {
                step.run();
            }
        } catch (ProblemException wrong) {
            failed = true;
            fail.handle(wrong);
        }
    }

    @Override
    public PayloadStream exceptionHandler(@Nullable Handler<Throwable> handler) {
        fail = handler == null ? cause -> {} : handler;
        body.exceptionHandler(handler);
        return this;
    }

    @Override
    public PayloadStream pause() {
        body.pause();
        return this;
    }

    @Override
    public PayloadStream resume() {
        body.resume();
        return this;
    }

    @Override
    public PayloadStream fetch(long amount) {
        body.fetch(amount);
        return this;
    }
}
