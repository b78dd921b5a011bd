package io.metroon.hadoop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands before a node, notes the requests, and can lose one. It hides the list of nodes, so that a client finds no other way. */
final class Proxy implements AutoCloseable {
    private static final Set<String> OF_THE_CONNECTION =
            Set.of("connection", "content-length", "host", "transfer-encoding", "upgrade");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> targets = new CopyOnWriteArrayList<>();
    private final String node;
    private volatile String doomed = "";
    private volatile Loss loss = Loss.REQUEST;
    private volatile boolean refusing;

    enum Loss {
        REQUEST,
        REPLY,
        /** All later requests are refused. */
        REPLY_AND_ACCESS
    }

    Proxy(String node) throws IOException {
        this.node = node;
        server.createContext("/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    URI uri() {
        return URI.create("metroon://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Closes the connection of the first request with this text in its target. */
    void lose(String text, Loss what) {
        doomed = text;
        loss = what;
    }

    long requestsWith(String text) {
        return targets.stream().filter(target -> target.contains(text)).count();
    }

    private void serve(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        boolean lost = !doomed.isEmpty() && target.contains(doomed) && requestsWith(doomed) == 0;
        targets.add(target);
        try (exchange) {
            if (refusing || target.startsWith("/v1/cluster")) {
                exchange.sendResponseHeaders(403, -1);
            } else if (!lost) {
                answer(exchange, forward(exchange));
            } else if (loss != Loss.REQUEST) {
                forward(exchange).body().close();
                refusing = loss == Loss.REPLY_AND_ACCESS;
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpResponse<InputStream> forward(HttpExchange exchange) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + node + exchange.getRequestURI()))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!OF_THE_CONNECTION.contains(name.toLowerCase(Locale.ROOT))) {
                request.header(name, values.get(0));
            }
        });
        return http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    private static void answer(HttpExchange exchange, HttpResponse<InputStream> reply) throws IOException {
        reply.headers().map().forEach(exchange.getResponseHeaders()::put);
        OF_THE_CONNECTION.forEach(exchange.getResponseHeaders()::remove);
        exchange.sendResponseHeaders(reply.statusCode(), 0);
        try (InputStream in = reply.body()) {
            byte[] bytes = new byte[8 << 10];
            for (int length = in.read(bytes); length > 0; length = in.read(bytes)) {
                exchange.getResponseBody().write(bytes, 0, length);
                exchange.getResponseBody().flush(); // the change feed has no end
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
