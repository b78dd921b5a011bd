package io.metroon.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Resource;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
final class BodyOutputTest {
    /** A stream of changes ends when its client leaves, and a read that it has begun completes later. */
    @Test
    void aWriteAfterTheEnd_fails_andDoesNotThrow(Vertx vertx) {
        CompletableFuture<BodyOutput> output = new CompletableFuture<>();
        Response.Source empty = out -> {
            output.complete(out);
            return Future.succeededFuture();
        };
        Resource stream = Resource.at(Access.PUBLIC, "/stream")
                .serves(HttpMethod.GET, exchange -> Future.succeededFuture(Response.endless("text/plain", empty)));
        try (RunningGateway metroon = new RunningGateway(vertx, () -> List.of(stream))) {
            assertThat(metroon.send("GET", "/stream").status()).isEqualTo(200);

            assertThat(output.join().write("late").failed()).isTrue();
        }
    }
}
