package io.metroon.node;

import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** Nodes as verticles in this process, each with its own directory, and a client for them. */
final class InProcessNodes {
    /** Below the system's range for outgoing connections and for port 0, which another process may take at any time. */
    private static final int FIRST_PORT = 15_000;

    private static final int LAST_PORT = 32_000;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT));

    private final Vertx vertx;
    private final Path root;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    InProcessNodes(Vertx vertx, Path root) {
        this.vertx = vertx;
        this.root = root;
    }

    List<NodeConfig> found(int nodes) throws Exception {
        return found(Collections.nCopies(nodes, Address.LOOPBACK));
    }

    /** Founds a cluster with a node at each of these hosts. */
    List<NodeConfig> found(List<String> hosts) throws Exception {
        List<NodeConfig.Addresses> members = new ArrayList<>();
        for (String host : hosts) {
            members.add(new NodeConfig.Addresses(
                    members.size() + 1, new Address(host, freePort()), new Address(host, freePort())));
        }
        ClusterBootstrap founding = new ClusterBootstrap(members);
        List<NodeConfig> configs = new ArrayList<>();
        for (int node = 1; node <= hosts.size(); node++) {
            founding.format(node, directory(node));
            configs.add(new NodeConfig(node, directory(node), members));
        }
        return configs;
    }

    Path directory(int node) {
        return root.resolve("node-" + node);
    }

    static NodeConfig.Addresses addresses(int node) throws Exception {
        return new NodeConfig.Addresses(node, Address.loopback(freePort()), Address.loopback(freePort()));
    }

    /** A free port that no other test in this process uses. */
    static int freePort() {
        for (; ; ) {
            int port = NEXT_PORT.getAndUpdate(last -> last < LAST_PORT ? last + 1 : FIRST_PORT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException taken) {
                // The next one.
            }
        }
    }

    String deploy(NodeConfig node) {
        return vertx.deployVerticle(new MetroonNode(node)).await();
    }

    HttpResponse<String> send(NodeConfig node, String method, String path) throws Exception {
        return send(node, method, path, "");
    }

    /** Sends JSON, unless it is empty, with headers as name, value, name, value. */
    HttpResponse<String> send(NodeConfig node, String method, String path, String json, String... headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + node.own().http() + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (json.isEmpty()) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.method(method, HttpRequest.BodyPublishers.ofString(json))
                    .header("Content-Type", "application/json");
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    void awaitReady(NodeConfig node) {
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                // A node that meets damage in its recovery closes its port, and starts again.
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(node, "GET", "/health/ready").statusCode() == 200);
    }
}
