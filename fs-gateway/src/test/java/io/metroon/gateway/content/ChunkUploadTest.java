package io.metroon.gateway.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.namespace.Condition;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(VertxExtension.class)
class ChunkUploadTest {
    private final HeapBudget budget = new HeapBudget(8L * Chunk.BYTES_MAX);

    /** A trailer of S3 and the last frame of HTTP/2 can be empty pieces. */
    @ParameterizedTest
    @ValueSource(ints = {0, Chunk.BYTES_MAX - 1, Chunk.BYTES_MAX, Chunk.BYTES_MAX + 1})
    void aBodyThatEndsWithAnEmptyPiece_givesAllMemoryBack(int length, Vertx vertx, @TempDir Path chunks) {
        try (DirectoryContentStore store = new DirectoryContentStore(chunks);
                RunningGateway gateway = new RunningGateway(vertx, store, 600_000)) {
            ContentConfig config = new ContentConfig(store, System::currentTimeMillis, 1 << 30, 600_000, 0);
            ContentWrite write = ContentWrite.to(FilePath.parse("/f"), Condition.NONE, Duration.ofMinutes(1));
            Context context = vertx.getOrCreateContext();
            Body body = new Body();
            Promise<RevisionedReply> written = Promise.promise();

            context.runOnContext(here -> {
                Uploads uploads = new Uploads(gateway.service, config);
                new ChunkUpload(gateway.service, config, budget, budget, uploads, write, body, context)
                        .start()
                        .onComplete(written);
                body.take.handle(Buffer.buffer(new byte[length]));
                body.take.handle(Buffer.buffer());
                body.end.handle(null);
            });
            written.future().await();

            assertThat(gateway.send("GET", "/v1/fs/f").json().path("size").asInt())
                    .isEqualTo(length);
            await().until(budget::reservedBytes, reserved -> reserved == 0);
        }
    }

    @Test
    void aBufferWithoutReservation_cancelsNoTimerOfOthers(Vertx vertx) {
        long first = vertx.setTimer(600_000, id -> {});

        new ChunkBuffer(budget, "", vertx.getOrCreateContext(), 0, failure -> {}).close();

        assertThat(vertx.cancelTimer(first)).isTrue();
    }

    private static final class Body implements ReadStream<Buffer> {
        private Handler<Buffer> take = piece -> {};
        private Handler<Void> end = none -> {};

        @Override
        public Body handler(Handler<Buffer> handler) {
            take = handler;
            return this;
        }

        @Override
        public Body endHandler(Handler<Void> handler) {
            end = handler;
            return this;
        }

        @Override
        public Body exceptionHandler(@Nullable Handler<Throwable> handler) {
            return this;
        }

        @Override
        public Body pause() {
            return this;
        }

        @Override
        public Body resume() {
            return this;
        }

        @Override
        public Body fetch(long amount) {
            return this;
        }
    }
}
