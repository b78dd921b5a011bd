package io.metroon.node.peer;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that is open only while it is used, since an open one wakes an event loop every second to look for old
 * addresses and connections. Thread-safe.
 */
final class OnDemandClient {
    private final Vertx vertx;
    private final Duration linger;
    private final Supplier<HttpClient> open;
    private @Nullable HttpClient client;
    private int inFlight;
    private boolean wasUsed;

    /** The client is closed when it has not been used for between once and twice {@code linger}. */
    OnDemandClient(Vertx vertx, Duration linger, Supplier<HttpClient> open) {
        this.vertx = vertx;
        this.linger = linger;
        this.open = open;
    }

    /** Keeps the client open until the exchange is complete. */
    <T> Future<T> use(Function<HttpClient, Future<T>> exchange) {
        return Future.succeededFuture(acquire()).compose(exchange).andThen(done -> release());
    }

    private synchronized HttpClient acquire() {
        if (client == null) {
            client = open.get();
            vertx.setPeriodic(linger.toMillis(), this::closeIfUnused);
        }
        inFlight++;
        return client;
    }

    private synchronized void release() {
        inFlight--;
        wasUsed = true;
    }

    private synchronized void closeIfUnused(long timer) {
        if (client != null && inFlight == 0 && !wasUsed) {
            vertx.cancelTimer(timer);
            client.close();
            client = null;
        }
        wasUsed = false;
    }
}
