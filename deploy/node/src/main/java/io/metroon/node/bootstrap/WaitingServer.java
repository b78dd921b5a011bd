package io.metroon.node.bootstrap;

import io.metroon.consensus.epoch.StoreId;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.ProblemJson;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.node.config.Address;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Supplier;

/** Listens at the port for clients while a node has no data. Tells peers that it is empty, and everybody else what it waits for. */
final class WaitingServer implements AutoCloseable {
    private static final int IDLE_SECONDS = 30;

    private final PeerGuard guard;
    private final Supplier<StoreId> store;
    private final Supplier<String> reason;
    private final HttpServer server;

    WaitingServer(Vertx vertx, Address own, PeerKeys keys, Supplier<StoreId> store, Supplier<String> reason) {
        this.store = store;
        this.reason = reason;
        guard = new PeerGuard(keys, System::nanoTime);
        HttpServerConfig config = new HttpServerConfig(new HttpServerOptions().setIdleTimeout(IDLE_SECONDS));
        server = keys.certificates() == null
                ? vertx.createHttpServer(config)
                : vertx.createHttpServer(config, keys.certificates().forClients());
        server.requestHandler(this::answer)
                .exceptionHandler(ofAClient -> {})
                .listen(own.port(), GatewayConfig.listening(own.host()))
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private void answer(HttpServerRequest request) {
        try {
            request.response().end(text(String.valueOf(request.path())));
        } catch (ProblemException refused) {
            request.response()
                    .setStatusCode(refused.problem().status())
                    .putHeader(HttpHeaders.CONTENT_TYPE, ProblemJson.MEDIA_TYPE)
                    .end(Json.document(json -> ProblemJson.write(json, refused.problem())));
        }
    }

    private String text(String path) {
        if (path.startsWith(PeerGuard.NONCES)) {
            return guard.greeting(path.substring(PeerGuard.NONCES.length()));
        }
        return switch (path) {
            case MembersClient.MEMBERS -> "{\"store\":\"" + store.get() + "\"}";
            case "/health/live" -> "{\"status\":\"UP\"}";
            default -> throw HttpErrors.notReady(reason.get());
        };
    }

    @Override
    public void close() {
        server.close().toCompletionStage().toCompletableFuture().join();
    }
}
