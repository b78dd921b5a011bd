package io.metroon.gateway;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import java.net.http.HttpClient.Version;
import java.util.Map;

/** One connection of HTTP/2. Unlike the JDK's client, it can leave out the length of an empty body, and keep a stream open. */
public final class Http2Connection implements AutoCloseable {
    private final HttpClient client;
    private final int port;

    public Http2Connection(Vertx vertx, int port) {
        this(vertx, port, false);
    }

    /** With {@code upgrade}, the first request is one of HTTP/1.1. */
    public Http2Connection(Vertx vertx, int port, boolean upgrade) {
        this.port = port;
        client = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(upgrade),
                new PoolOptions().setHttp2MaxSize(1));
    }

    /** A request of which nothing is sent yet. */
    public HttpClientRequest open(String method, String target) {
        return client.request(HttpMethod.valueOf(method), port, "127.0.0.1", target)
                .await();
    }

    /** Sends a request that ends with its head, and has no length. */
    public Future<Answer> send(String method, String target) {
        HttpClientRequest request = open(method, target);
        Future<Answer> answer = answerTo(request);
        request.end();
        return answer;
    }

    /** Sends bytes with their length; headers are given as name, value, name, value. */
    public Future<Answer> sendBytes(String method, String target, Buffer bytes, String... headers) {
        HttpClientRequest request = open(method, target);
        for (int name = 0; name < headers.length; name += 2) {
            request.putHeader(headers[name], headers[name + 1]);
        }
        Future<Answer> answer = answerTo(request);
        request.end(bytes);
        return answer;
    }

    /** The status and the body. Call it before the request is sent. */
    public static Future<Answer> answerTo(HttpClientRequest request) {
        return request.response()
                .compose(response -> response.body()
                        .map(body -> new Answer(response.statusCode(), Version.HTTP_2, Map.of(), body.getBytes())));
    }

    @Override
    public void close() {
        client.close().await();
    }
}
