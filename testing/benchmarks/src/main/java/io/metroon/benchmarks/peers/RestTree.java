package io.metroon.benchmarks.peers;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;

/** The namespace through the routes below {@code /v1}. */
final class RestTree extends HttpTree {
    RestTree(String url, HttpVersion version) {
        super(url, version);
    }

    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return send(HttpMethod.PUT, "/v1/fs" + path + "?type=directory");
    }

    @Override
    public CompletableFuture<?> createFile(String path) {
        return send(HttpMethod.PUT, "/v1/fs" + path);
    }

    @Override
    public CompletableFuture<?> stat(String path) {
        return send(HttpMethod.GET, "/v1/fs" + path);
    }

    @Override
    public CompletableFuture<?> staleStat(String path) {
        return send(request(HttpMethod.GET, "/v1/fs" + path).putHeader("Metroon-Read", "stale"), Buffer.buffer());
    }

    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        return send(HttpMethod.GET, "/v1/fs" + directory + "?list&limit=" + entries);
    }

    @Override
    public CompletableFuture<?> rename(String from, String to) {
        return send(
                request(HttpMethod.POST, "/v1/rename").putHeader("Content-Type", "application/json"),
                new JsonObject().put("from", from).put("to", to).toBuffer());
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        return send(HttpMethod.DELETE, "/v1/fs" + path);
    }
}
