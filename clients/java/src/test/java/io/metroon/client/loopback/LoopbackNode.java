package io.metroon.client.loopback;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.loopback.LoopbackCluster.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A node of the cluster: the JDK's HTTP server with a queue of faults. */
public final class LoopbackNode {
    /** A batch with a longer path is refused as a whole. */
    private static final int PATH_MAX = 255;

    private final LoopbackCluster cluster;
    private final int id;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final Queue<Fault> uploadFaults = new ConcurrentLinkedQueue<>();
    private final Queue<Problem> refusals = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Duration retryAfter = Duration.ofSeconds(1);
    private volatile byte[] backup = {};
    private volatile Duration backupPreparation = Duration.ZERO;
    private volatile boolean rangesIgnored;
    private volatile boolean hidesCluster;
    private volatile @Nullable String announced;
    private volatile @Nullable LoopbackCluster named;

    LoopbackNode(LoopbackCluster cluster, int id) {
        this.cluster = cluster;
        this.id = id;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
        server.createContext("/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    /** The URL of the node. */
    public String url() {
        return "http://" + address();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Adds faults for the next requests, one for each. Requests for {@code /v1/cluster} are not affected. */
    public void fail(Fault... next) {
        faults.addAll(List.of(next));
    }

    /** Adds faults for the next uploads, one for each. */
    public void failUploads(Fault... next) {
        uploadFaults.addAll(List.of(next));
    }

    /** Refuses so many requests after those with faults, without a look at their keys. Without a code it answers as a proxy. */
    public void refuse(int times, int status, String code) {
        refusals.addAll(Collections.nCopies(times, new Problem(status, code, "/")));
    }

    /** The pause that {@link Fault#UNAVAILABLE_FOR_A_WHILE} asks for, by default a second. */
    public void retryAfter(Duration pause) {
        retryAfter = pause;
    }

    /** The received requests: method, target, read mode and range. */
    public List<String> requests() {
        return requests;
    }

    /** These bytes with the trailer of a backup. */
    public static byte[] wholeBackup(byte... start) {
        ByteBuffer whole =
                ByteBuffer.allocate(start.length + 24).put(start).put("MRce".getBytes(StandardCharsets.US_ASCII));
        CRC32C crc = new CRC32C();
        crc.update(whole.array(), start.length, 20);
        return whole.putInt(start.length + 20, (int) crc.getValue()).array();
    }

    /** Sets the body of {@code /v1/backup}. */
    public void backup(byte[] bytes) {
        backup = bytes;
    }

    /** Sets how long the node prepares a backup. */
    public void backupTakes(Duration preparation) {
        backupPreparation = preparation;
    }

    /** Ignores {@code Range} from now on, as some proxies do. */
    public void ignoreRanges() {
        rangesIgnored = true;
    }

    /** Tells the addresses of other nodes as the first of its cluster, as happens at the far end of a tunnel. */
    public void nameNodesOf(LoopbackCluster other) {
        named = other;
    }

    /** Has the cluster tell this address for the node. */
    public void announce(String address) {
        announced = address;
    }

    /** Whether requests for {@code /v1/cluster} fail. */
    public void hideCluster(boolean hides) {
        hidesCluster = hides;
    }

    /** Refuses connections from now on. */
    public void stop() {
        stopping.countDown();
        server.stop(0);
        threads.shutdown();
    }

    private void serve(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toASCIIString();
        String read = exchange.getRequestHeaders().getFirst("Metroon-Read");
        String range = exchange.getRequestHeaders().getFirst("Range");
        String priority = exchange.getRequestHeaders().getFirst("Priority");
        requests.add(exchange.getRequestMethod() + " " + target + (read == null ? "" : " " + read)
                + (range == null ? "" : " " + range) + (priority == null ? "" : " " + priority));
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (target.equals("/v1/cluster") && hidesCluster) {
            problem(exchange, 504, "ETIMEDOUT");
            return;
        } else if (target.equals("/v1/cluster")) {
            send(exchange, 200, cluster(), false);
            return;
        }
        boolean upload = exchange.getRequestMethod().equals("PUT") && target.startsWith("/v1/content");
        Fault fault = cluster.isUnavailable()
                ? Fault.UNAVAILABLE
                : (upload && !uploadFaults.isEmpty() ? uploadFaults : faults).poll();
        Problem refusal = fault == null ? refusals.poll() : null;
        if (refusal != null) {
            problem(exchange, refusal.status, refusal.code);
        } else if (fault == null) {
            answer(exchange, target, body);
        } else {
            misbehave(exchange, target, body, fault);
        }
    }

    private void misbehave(HttpExchange exchange, String target, byte[] body, Fault fault) throws IOException {
        if (fault.acts()) {
            act(exchange, target, body);
        }
        switch (fault) {
            case UNAVAILABLE -> problem(exchange, 503, "EAGAIN");
            case UNAVAILABLE_FOR_A_WHILE -> {
                exchange.getResponseHeaders().set("Retry-After", Long.toString(retryAfter.toSeconds()));
                problem(exchange, 503, "EAGAIN");
            }
            case PROXY_LOST_REPLY -> sendBytes(exchange, 503, "upstream reset".getBytes(StandardCharsets.UTF_8));
            case TIMEOUT_BEFORE, TIMEOUT_AFTER -> problem(exchange, 504, "ETIMEDOUT");
            case DROP_BEFORE, DROP_AFTER -> exchange.close();
            case DROP_HALFWAY -> dropHalfway(exchange, target);
            case HANG_BEFORE, HANG_AFTER -> hang();
        }
    }

    private void dropHalfway(HttpExchange exchange, String target) throws IOException {
        if (exchange.getRequestMethod().equals("GET") && target.startsWith("/v1/content")) {
            content(exchange, target, true);
        } else if (target.equals("/v1/backup")) {
            sendHalf(exchange, 200, backup);
        }
        exchange.close();
    }

    private static void sendHalf(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body, 0, body.length / 2);
        exchange.getResponseBody().flush();
        exchange.close();
    }

    private void hang() {
        try {
            stopping.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void problem(HttpExchange exchange, int status, String code) throws IOException {
        if (code.isEmpty()) {
            byte[] page = "a page of a proxy".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        } else {
            send(exchange, status, LoopbackCluster.document(new Problem(status, code, "/")), false);
        }
    }

    private void answer(HttpExchange exchange, String target, byte[] body) throws IOException {
        if (target.startsWith("/v1/content") && exchange.getRequestMethod().equals("GET")) {
            content(exchange, target, false);
        } else if (target.equals("/v1/backup?incomplete=true")) {
            // As the releases before 0.2.0 answer.
            problem(exchange, 400, "EINVAL");
        } else if (target.equals("/v1/backup") || target.equals("/v1/backup?content=false")) {
            LockSupport.parkNanos(backupPreparation.toNanos());
            sendBytes(exchange, 200, backup);
        } else if (target.startsWith("/v1/watch")) {
            stream(exchange);
        } else if (target.equals("/v1/space")) {
            problem(exchange, 404, "ENOENT");
        } else if (target.equals("/v1")) {
            // Like the releases without sums and searches, so that the clients walk.
            send(exchange, 200, LoopbackTree.JSON.createObjectNode(), false);
        } else {
            Reply reply = act(exchange, target, body);
            send(exchange, reply.status(), reply.document(), reply.replayed());
        }
    }

    private void stream(HttpExchange exchange) throws IOException {
        String body = cluster.nextStream().orElse("");
        if (body.equals("403") || body.equals("404")) {
            problem(exchange, Integer.parseInt(body), body.equals("403") ? "EACCES" : "");
            return;
        }
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        if (body.isEmpty()) {
            hang();
        }
        exchange.close();
    }

    private void content(HttpExchange exchange, String target, boolean half) throws IOException {
        byte[][] content = new byte[1][];
        Reply reply = cluster.refusable(() -> {
            MetroonPath path = path(target, "/v1/content");
            content[0] = cluster.tree().content(path);
            String etag = cluster.tree().contentTag(path);
            String wanted = exchange.getRequestHeaders().getFirst("If-Match");
            if (wanted != null && !wanted.equals(etag)) {
                throw new Problem(412, "ECONDITION", path.toString());
            }
            exchange.getResponseHeaders().set("ETag", etag);
            return new Reply(200, LoopbackTree.JSON.createObjectNode(), false);
        });
        String range = exchange.getRequestHeaders().getFirst("Range");
        boolean part = range != null && !rangesIgnored;
        if (reply.status() != 200) {
            send(exchange, reply.status(), reply.document(), false);
            return;
        }
        byte[] body = part ? part(content[0], range) : content[0];
        if (part && body.length == 0) {
            problem(exchange, 416, "EPROTO");
            return;
        }
        if (half) {
            sendHalf(exchange, part ? 206 : 200, body);
        } else {
            sendBytes(exchange, part ? 206 : 200, body);
        }
    }

    /** The bytes of a range such as {@code bytes=100-} or {@code bytes=100-199}; none behind the end. */
    private static byte[] part(byte[] content, String range) {
        String[] ends = range.substring("bytes=".length()).split("-", 2);
        int first = Math.min(content.length, Integer.parseInt(ends[0]));
        long behind = ends[1].isEmpty() ? content.length : Long.parseLong(ends[1]) + 1;
        return Arrays.copyOfRange(content, first, (int) Math.min(content.length, behind));
    }

    private Reply act(HttpExchange exchange, String target, byte[] body) {
        Map<String, String> query = query(target);
        String method = exchange.getRequestMethod();
        if (method.equals("GET")) {
            return cluster.refusable(() -> read(target, query));
        }
        if (target.startsWith("/v1/cluster/")) {
            ObjectNode done = LoopbackTree.JSON.createObjectNode();
            done.put("epoch", 2).put("changed", true).put("detail", "epoch 2 began");
            return cluster.once("", () -> new Reply(200, done, false));
        }
        String quoted = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        String key = quoted == null ? "" : quoted.replace("\"", "");
        if (target.equals("/v1/batch")) {
            return cluster.answer(key, () -> batch(json(body)));
        }
        if (target.startsWith("/v1/locks")) {
            // Every lock is granted; other tests have a real namespace.
            long seconds =
                    body.length == 0 ? 1 : json(body).path("timeoutSeconds").asLong();
            ObjectNode lock =
                    LoopbackTree.JSON.createObjectNode().put("path", "/f").put("timeoutSeconds", seconds);
            return cluster.once(
                    key, () -> new Reply(200, lock.put("token", "urn:uuid:1").put("fence", 7), false));
        }
        return cluster.once(key, () -> change(method, target, query, body));
    }

    private Reply read(String target, Map<String, String> query) {
        MetroonPath path = path(target, "/v1/fs");
        if (path.encoded().length() > PATH_MAX) {
            throw new Problem(400, "ENAMETOOLONG", "/");
        }
        if (query.containsKey("list")) {
            int from = Integer.parseInt(query.getOrDefault("cursor", "0"));
            return new Reply(200, cluster.tree().list(path, Integer.parseInt(query.get("limit")), from), false);
        }
        return new Reply(200, cluster.tree().stat(path), false);
    }

    private Reply change(String method, String target, Map<String, String> query, byte[] body) {
        if (target.startsWith("/v1/content")) {
            MetroonPath path = path(target, "/v1/content");
            boolean created = cluster.tree().putContent(path, body, LoopbackTree.JSON.createObjectNode());
            return stated(created, path);
        }
        ObjectNode operation =
                target.equals("/v1/rename") ? (ObjectNode) json(body) : LoopbackTree.JSON.createObjectNode();
        query.forEach(operation::put);
        if (!target.equals("/v1/rename")) {
            operation.put("pathBytes", path(target, "/v1/fs").encoded());
            operation.set("attributes", json(body));
        }
        String op = Map.of("PUT", "create", "PATCH", "patch", "DELETE", "delete", "POST", "rename")
                .get(method);
        if (query.containsKey("target")) {
            operation.put("targetBytes", query.get("target"));
        }
        return Operations.carryOut(cluster.tree(), operation.put("op", op));
    }

    private Reply stated(boolean created, MetroonPath path) {
        return new Reply(created ? 201 : 200, cluster.tree().stat(path), false);
    }

    private Reply batch(JsonNode batch) {
        ObjectNode answer = LoopbackTree.JSON
                .createObjectNode()
                .put("revision", cluster.tree().revision());
        for (JsonNode operation : batch.path("operations")) {
            if (operation.path("path").asText().length() > PATH_MAX) {
                return new Reply(400, LoopbackCluster.document(new Problem(400, "ENAMETOOLONG", "/")), false);
            }
        }
        for (JsonNode operation : batch.path("operations")) {
            boolean reads = operation.path("op").asText().equals("stat");
            Reply reply = reads
                    ? cluster.refusable(() -> Operations.carryOut(cluster.tree(), operation))
                    : cluster.once(
                            operation.path("key").asText(), () -> Operations.carryOut(cluster.tree(), operation));
            ObjectNode item = answer.withArray("/results").addObject().put("status", reply.status());
            if (reply.replayed()) {
                item.put("replayed", true);
            }
            if (!reply.document().isEmpty()) {
                item.set(reply.status() < 300 ? "stat" : "problem", reply.document());
            }
        }
        return new Reply(200, answer, false);
    }

    private static JsonNode json(byte[] body) {
        try {
            return body.length == 0 ? LoopbackTree.JSON.createObjectNode() : LoopbackTree.JSON.readTree(body);
        } catch (IOException notJson) {
            throw new UncheckedIOException(notJson);
        }
    }

    private ObjectNode cluster() {
        ObjectNode json = LoopbackTree.JSON.createObjectNode();
        json.put("id", named == null ? "loopback" : "far").put("epoch", 1).put("engine", "paxos");
        json.put("revision", cluster.tree().revision()).put("leader", "1");
        List<LoopbackNode> nodes = new ArrayList<>(named == null ? List.of() : named.nodes());
        nodes.addAll(cluster.nodes());
        for (LoopbackNode node : nodes) {
            ObjectNode one = json.withArray("/nodes").addObject();
            one.put("id", Integer.toString(nodes.indexOf(node) + 1))
                    .put("http", node.announced == null ? node.address() : node.announced)
                    .put("peer", "127.0.0.1:1");
            one.put("role", node.id == 1 ? "leader" : "follower")
                    .put("ready", true)
                    .put("applied", 7)
                    .put("lag", 0);
            one.put("diskFree", 1L << 30).put("digest", "00ff");
            if (node.id == 2) {
                one.withArray("/alarms").add("the disk is full");
            }
        }
        return json;
    }

    private static MetroonPath path(String target, String prefix) {
        int end = target.indexOf('?');
        String path = target.substring(prefix.length(), end < 0 ? target.length() : end);
        return MetroonPath.ofEncoded(path.isEmpty() ? "/" : path);
    }

    private static Map<String, String> query(String target) {
        Map<String, String> parameters = new HashMap<>();
        int start = target.indexOf('?');
        if (start >= 0) {
            for (String pair : target.substring(start + 1).split("&", -1)) {
                String[] sides = pair.split("=", 2);
                parameters.put(sides[0], sides.length < 2 ? "" : sides[1]);
            }
        }
        return parameters;
    }

    private void send(HttpExchange exchange, int status, ObjectNode document, boolean replayed) throws IOException {
        exchange.getResponseHeaders()
                .set("Content-Type", status < 300 ? "application/json" : "application/problem+json");
        if (replayed) {
            exchange.getResponseHeaders().set("Idempotency-Replayed", "true");
        }
        sendBytes(exchange, status, document.isEmpty() ? new byte[0] : LoopbackTree.JSON.writeValueAsBytes(document));
    }

    private void sendBytes(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders()
                .set("Metroon-Revision", Long.toString(cluster.tree().revision()));
        exchange.getResponseHeaders().set("Metroon-Node", Integer.toString(id));
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** Reads a path of an operation. */
    static MetroonPath member(JsonNode operation, String field) {
        return operation.has(field + "Bytes")
                ? MetroonPath.ofEncoded(operation.get(field + "Bytes").asText())
                : MetroonPath.of(operation.path(field).asText());
    }

    static Octets bytes(JsonNode operation, String field) {
        return operation.has(field + "Bytes")
                ? Octets.ofEncoded(operation.get(field + "Bytes").asText())
                : Octets.of(operation.path(field).asText());
    }
}
