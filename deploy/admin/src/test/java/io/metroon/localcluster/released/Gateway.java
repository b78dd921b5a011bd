package io.metroon.localcluster.released;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Plain HTTP with a node of any release.
 *
 * @param port on the loopback interface
 * @param authorization that header, or empty
 */
record Gateway(int port, String authorization) {
    static final JsonMapper JSON = new JsonMapper();
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The first of two free ports for clients. Those that {@code up} derives from them for peers are free too, and those for S3. */
    static int freePorts() {
        for (; ; ) {
            int port = ThreadLocalRandom.current().nextInt(15_000, 31_000);
            if (IntStream.of(0, 1, 100, 101, 200, 201).allMatch(offset -> isFree(port + offset))) {
                return port;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    int s3Port() {
        return port + 200;
    }

    Gateway as(String otherAuthorization) {
        return new Gateway(port, otherAuthorization);
    }

    /** Sends a request with headers as name, value, name, value. */
    HttpResponse<byte[]> send(String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Prefer", "wait=60")
                .method(method, BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** The body of a request that must succeed. */
    byte[] require(String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response = send(method, path, body, headers);
        if (response.statusCode() >= 300) {
            throw new IOException(method + " " + path + ": " + new String(response.body(), StandardCharsets.UTF_8));
        }
        return response.body();
    }

    /** The same with JSON, in which ' stands for a quote. */
    JsonNode call(String method, String path, String json) throws IOException, InterruptedException {
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return JSON.readTree(
                json.isEmpty() ? require(method, path, body) : require(method, path, body, "Content-Type", type));
    }

    String text(String path) throws IOException, InterruptedException {
        return new String(require("GET", path, new byte[0]), StandardCharsets.UTF_8);
    }

    /** What a GET gives, without what changes by itself: its status, and its document, or the hash of content. */
    ObjectNode answer(String path, String... headers) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = send("GET", path, new byte[0], headers);
        ObjectNode answer = JSON.createObjectNode().put("status", response.statusCode());
        if (response.statusCode() == 200 && path.startsWith("/v1/content/")) {
            answer.put("sha256", sha256(response.body()));
        } else if (response.statusCode() == 200) {
            JsonNode document = JSON.readTree(response.body());
            for (String member : List.of("remainingSeconds", "remainingMillis", "cursor", "next")) {
                document.findParents(member).forEach(parent -> ((ObjectNode) parent).remove(member));
            }
            answer.set("document", ((ObjectNode) document).without("revision"));
        }
        return answer;
    }

    static String sha256(byte[] bytes) {
        try {
            return new BigInteger(1, MessageDigest.getInstance("SHA-256").digest(bytes)).toString(16);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    void awaitReady() {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send("GET", "/health/ready", new byte[0]).statusCode() == 200);
    }

    /** The revision and the digest of node 1, which needs no quorum. */
    String state() throws IOException, InterruptedException {
        JsonNode node = call("GET", "/v1/cluster", "").path("nodes").path(0);
        return node.path("applied").asText() + " " + node.path("digest").asText();
    }

    /** Some may expire meanwhile. */
    void endLeases() throws IOException, InterruptedException {
        for (JsonNode id : call("GET", "/v1/leases", "").findValues("id")) {
            send("DELETE", "/v1/leases/" + id, new byte[0]);
        }
    }

    boolean isRestoring(String directory) throws IOException, InterruptedException {
        return call("GET", "/v1/snapshots" + directory, "").has("restoring");
    }
}
