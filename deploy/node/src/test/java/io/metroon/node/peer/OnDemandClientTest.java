package io.metroon.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OnDemandClientTest {
    private static final Duration LINGER = Duration.ofMillis(10);

    private final Vertx vertx = Vertx.vertx();
    private final OnDemandClient client = new OnDemandClient(vertx, LINGER, vertx::createHttpClient);

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private HttpClient used() {
        return client.use(Future::succeededFuture).await();
    }

    private static boolean isClosed(HttpClient http) {
        // A request fails later if nobody listens, but at once if the client is closed.
        return catchThrowable(() -> http.request(HttpMethod.GET, 1, "127.0.0.1", "/")) instanceof IllegalStateException;
    }

    @Test
    void aClientThatIsNotUsed_isClosed_andTheNextUseOpensAnother() {
        HttpClient first = used();

        await().until(() -> isClosed(first));

        assertThat(used()).isNotSameAs(first);
    }

    @Test
    void aLongExchange_keepsItOpen_untilItFails() {
        Promise<Void> exchange = Promise.promise();
        client.use(http -> exchange.future());
        HttpClient http = used();

        await().during(LINGER.multipliedBy(10)).until(() -> !isClosed(http));
        exchange.fail("no answer");

        await().until(() -> isClosed(http));
    }
}
