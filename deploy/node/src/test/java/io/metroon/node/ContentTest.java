package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.metroon.content.ChunkFormat;
import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.testing.LiveFiles;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Content in chunks on three nodes in one process: stored, fetched, repaired, deleted. Runs in parallel, since the
 * tests mostly wait.
 */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(VertxExtension.class)
class ContentTest {
    private static final ContentSettings EAGER =
            new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1L << 30, 6_000, 0, 100, 0);
    private static final int CHUNK = 4 << 20;

    @TempDir
    Path temporary;

    private Vertx vertx;
    private String cluster = "";
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<NodeConfig> nodes = new ArrayList<>();
    private final List<String> deployments = new ArrayList<>();

    @BeforeEach
    void start(Vertx injected) throws Exception {
        vertx = injected;
        List<NodeConfig.Addresses> members = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            members.add(InProcessNodes.addresses(node));
        }
        ClusterBootstrap founding = new ClusterBootstrap(members);
        cluster = founding.cluster().toString();
        for (int node = 1; node <= 3; node++) {
            founding.format(node, temporary.resolve("node-" + node));
            nodes.add(new NodeConfig(node, temporary.resolve("node-" + node), members, 0, null, EAGER));
            deployments.add(
                    vertx.deployVerticle(new MetroonNode(nodes.get(node - 1))).await());
        }
        nodes.forEach(this::awaitReady);
    }

    private HttpResponse<byte[]> send(int node, String method, String target, byte[] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + nodes.get(node - 1).own().http() + target))
                .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitReady(NodeConfig node) {
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .ignoreExceptions()
                .until(() ->
                        send(node.node(), "GET", "/health/ready", new byte[0]).statusCode() == 200);
    }

    private byte[] get(int node, String path, String... headers) {
        HttpResponse<byte[]> response = send(node, "GET", "/v1/content" + path, new byte[0], headers);
        assertThat(response.statusCode()).isBetween(200, 206);
        return response.body();
    }

    /** Starts again if a busy machine has let the short deadline of the upload pass. */
    private void put(int node, String path, byte[] bytes, String... headers) {
        HttpResponse<byte[]> response = Awaitility.await()
                .pollInSameThread()
                .atMost(2, TimeUnit.MINUTES)
                .until(
                        () -> send(node, "PUT", "/v1/content" + path, bytes, headers),
                        answer ->
                                !new String(answer.body(), StandardCharsets.UTF_8).contains("the upload has expired"));
        assertThat(response.statusCode())
                .as(() -> new String(response.body(), StandardCharsets.UTF_8))
                .isBetween(200, 201);
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private Path content(int node) {
        return temporary.resolve("node-" + node + "/content");
    }

    private List<Path> chunks(int node) {
        return LiveFiles.chunks(content(node));
    }

    private void awaitChunks(int count, int... onNodes) {
        for (int node : onNodes) {
            Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> {
                assertThat(content(node).resolve("unfinished")).isEmptyDirectory();
                assertThat(chunks(node)).hasSize(count);
            });
        }
    }

    @Test
    void aLargeFile_isReadAtEveryNode_wholeAndInParts() {
        byte[] bytes = bytes(2 * CHUNK + 12_345);
        put(1, "/large", bytes);

        for (int node = 1; node <= 3; node++) {
            assertThat(get(node, "/large")).isEqualTo(bytes);
        }
        assertThat(get(2, "/large", "Range", "bytes=" + (CHUNK - 10) + "-" + (CHUNK + 9)))
                .isEqualTo(Arrays.copyOfRange(bytes, CHUNK - 10, CHUNK + 10));
        assertThat(get(3, "/large", "Range", "bytes=-5"))
                .isEqualTo(Arrays.copyOfRange(bytes, bytes.length - 5, bytes.length));
        assertThat(send(2, "HEAD", "/v1/content/large", new byte[0]).headers().firstValue("content-length"))
                .contains("" + bytes.length);
        awaitChunks(3, 1, 2, 3);
    }

    @Test
    @Tag("full")
    void replacedAndDeletedContent_leavesNoChunk() {
        put(1, "/f", bytes(CHUNK + 1));
        put(2, "/f", bytes(CHUNK));
        assertThat(get(3, "/f")).isEqualTo(bytes(CHUNK));
        awaitChunks(1, 1, 2, 3);
        assertThat(send(1, "DELETE", "/v1/fs/f", new byte[0]).statusCode()).isEqualTo(204);
        awaitChunks(0, 1, 2, 3);
    }

    @Test
    @Tag("full")
    void anAbortedUpload_createsNoFile_andLeavesNoChunk() throws IOException {
        for (String framing : List.of("Content-Length: 20000000", "Transfer-Encoding: chunked")) {
            try (Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(), nodes.get(0).own().http().port())) {
                OutputStream out = socket.getOutputStream();
                out.write(("PUT /v1/content/half HTTP/1.1\r\nHost: localhost\r\n" + framing + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
                if (framing.startsWith("Transfer")) {
                    out.write("600000\r\n".getBytes(StandardCharsets.US_ASCII));
                }
                out.write(bytes(0x600000));
                out.flush();
                Awaitility.await()
                        .atMost(30, TimeUnit.SECONDS)
                        .until(() -> !chunks(1).isEmpty());
            }
            awaitChunks(0, 1, 2, 3);
            assertThat(send(1, "GET", "/v1/fs/half", new byte[0]).statusCode()).isEqualTo(404);
        }
    }

    @Test
    @Tag("full")
    void aNodeThatWasDown_fetchesWhatItLacks() {
        vertx.undeploy(deployments.get(2)).await();
        put(1, "/while-away", bytes(CHUNK + 7));
        awaitChunks(2, 1, 2);
        vertx.deployVerticle(new MetroonNode(nodes.get(2))).await();
        awaitReady(nodes.get(2));

        awaitChunks(2, 3);
        assertThat(get(3, "/while-away")).isEqualTo(bytes(CHUNK + 7));
    }

    /** Superusers have no share of the space, so this takes an ordinary user. */
    @Test
    @Tag("full")
    void aNodeWhoseDiskIsFull_storesTheUploadsOfUsersOnTheOthers() {
        NodeConfig roomy = nodes.get(2);
        NodeConfig full = new NodeConfig(3, roomy.data(), roomy.members(), Integer.MAX_VALUE, null, EAGER);
        vertx.undeploy(deployments.get(2)).await();
        vertx.deployVerticle(new MetroonNode(full)).await();
        awaitReady(full);
        awaitStatus(201, "PUT", "/v1/fs/shared?type=directory", "");
        awaitStatus(200, "PATCH", "/v1/fs/shared", "{\"mode\":\"0777\"}");
        for (String user : List.of("root", "ada")) {
            awaitStatus(201, "POST", "/v1/users", "{\"name\":\"" + user + "\",\"password\":\"long enough\"}");
        }

        put(3, "/shared/f", bytes(2 * CHUNK), "Authorization", login("ada"));

        assertThat(get(3, "/shared/f", "Authorization", login("ada"))).isEqualTo(bytes(2 * CHUNK));
        assertThat(chunks(3)).isEmpty();
    }

    private static String login(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":long enough").getBytes(StandardCharsets.UTF_8));
    }

    /** As root. The cluster may be electing a leader, or raising its feature level. */
    private void awaitStatus(int status, String method, String target, String json) {
        String[] headers = {"Content-Type", "application/json", "Authorization", login("root"), "Prefer", "wait=60"};
        Awaitility.await()
                .atMost(2, TimeUnit.MINUTES)
                .untilAsserted(() -> assertThat(send(3, method, target, json.getBytes(StandardCharsets.UTF_8), headers)
                                .statusCode())
                        .isEqualTo(status));
    }

    @Test
    @Tag("full")
    void withoutAMajority_largeContentIsRefused() {
        vertx.undeploy(deployments.get(1)).await();
        vertx.undeploy(deployments.get(2)).await();

        assertThat(send(1, "PUT", "/v1/content/alone", bytes(CHUNK)).statusCode())
                .isEqualTo(503);
    }

    @Test
    @Tag("full")
    void aDamagedOrLostChunk_isReadFromAnotherNodeAndRepaired() throws IOException {
        put(1, "/f", bytes(CHUNK + 7));
        awaitChunks(2, 1, 2, 3);
        for (Path file : chunks(2)) {
            byte[] rotten = Files.readAllBytes(file);
            rotten[rotten.length - 6] ^= 1;
            Files.write(file, rotten);
        }
        Path lost = chunks(3).get(0);
        Files.delete(lost);

        assertThat(get(2, "/f")).isEqualTo(bytes(CHUNK + 7));
        assertThat(get(3, "/f")).isEqualTo(bytes(CHUNK + 7));
        Awaitility.await().atMost(Duration.ofSeconds(30)).ignoreExceptions().untilAsserted(() -> {
            for (Path file : chunks(2)) {
                assertThat(Files.readAllBytes(file))
                        .isEqualTo(Files.readAllBytes(Path.of(file.toString().replace("node-2", "node-1"))));
            }
        });
        awaitChunks(2, 3);
    }

    /** With right checksums, and in one step: a node that saw a cut file would mark it, and fetch an equal copy. */
    private void replaceByZeros(int node, Chunk chunk) throws IOException {
        Path wrong = Files.write(temporary.resolve("wrong"), ChunkFormat.encode(chunk, new byte[chunk.length()]));
        Files.move(wrong, chunks(node).get(0), StandardCopyOption.ATOMIC_MOVE);
    }

    /** As after an error in the memory of the node that took the upload, between the hash and the checksums. */
    @Test
    @Tag("full")
    void aChunkWithTheWrongHash_isNeitherPacked_norRepairedFromAnEqualCopy() throws IOException {
        put(1, "/f", bytes(CHUNK));
        awaitChunks(1, 1, 2, 3);
        Chunk chunk = Chunk.named(chunks(1).get(0).getFileName().toString(), CHUNK);
        for (int node = 1; node <= 3; node++) {
            replaceByZeros(node, chunk);
        }

        send(1, "PATCH", "/v1/content/f?offset=0&hole=" + (CHUNK - 100_000), new byte[0]);

        // The leader finds it when it packs the file.
        int leader = Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(
                        () -> Stream.of(1, 2, 3)
                                .filter(node -> Files.exists(content(node).resolve("damaged/" + chunk.name())))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        Awaitility.await()
                .during(Duration.ofSeconds(2))
                .atMost(60, TimeUnit.SECONDS)
                .untilAsserted(() -> {
                    assertThat(send(leader, "GET", "/v1/content/f?offset=" + (CHUNK - 10), new byte[0])
                                    .statusCode())
                            .isEqualTo(500);
                    assertThat(chunks(leader)).hasSize(1);
                });
    }

    @Test
    @Tag("full")
    void aBackup_takesNoChunkWithTheWrongHash_butTheCopyOfAnotherNode() throws IOException {
        byte[] bytes = bytes(100_000);
        put(1, "/f", bytes);
        awaitChunks(1, 1, 2, 3);
        Chunk chunk = Chunk.named(chunks(1).get(0).getFileName().toString(), bytes.length);
        replaceByZeros(1, chunk);

        byte[] backup = send(1, "GET", "/v1/backup", new byte[0]).body();

        assertThat(Bytes.indexOf(backup, bytes)).isPositive();
    }

    /** The disk has also damaged an earlier entry of the log, so the node doesn't know the chunk until a peer is back. */
    @Test
    @Tag("full")
    void damage_stillCounts_onANodeThatHasNotCaughtUpSinceItsStart() throws IOException {
        ContentSettings scrubs =
                new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1L << 30, 6_000, 0, 100, 1L << 30);
        NodeConfig first = new NodeConfig(1, nodes.get(0).data(), nodes.get(0).members(), 0, null, scrubs);
        vertx.undeploy(deployments.get(0)).await();
        Path store = first.data().resolve("store");
        Path earlier = Files.createDirectory(temporary.resolve("earlier"));
        for (Path one : LiveFiles.below(store)) {
            Files.copy(one, earlier.resolve(one.getFileName()));
        }
        String scrubbing = vertx.deployVerticle(new MetroonNode(first)).await();
        awaitReady(first);
        put(1, "/most-of-the-log", bytes(60_000));
        put(1, "/f", bytes(1 << 20));
        awaitChunks(1, 1, 2, 3);
        vertx.undeploy(deployments.get(1)).await();
        vertx.undeploy(deployments.get(2)).await();
        Path file = chunks(1).get(0);
        byte[] rotten = Files.readAllBytes(file);
        rotten[rotten.length - 6] ^= 1;
        Files.write(file, rotten);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> damagedChunks(1) == 1);

        vertx.undeploy(scrubbing).await();
        // As after a kill: only the log has the file.
        Files.move(store, temporary.resolve("later"));
        Files.move(earlier, store);
        for (Path segment : LiveFiles.below(first.data().resolve("log"))) {
            byte[] log = Files.readAllBytes(segment);
            int[] used =
                    IntStream.range(0, log.length).filter(at -> log[at] != 0).toArray();
            if (used.length > 50_000) {
                log[used[used.length / 2]] ^= 1;
                Files.write(segment, log);
            }
        }
        vertx.deployVerticle(new MetroonNode(first)).await();

        Awaitility.await()
                .during(Duration.ofSeconds(2))
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(damagedChunks(1)).isOne());
        vertx.deployVerticle(new MetroonNode(nodes.get(1))).await();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> damagedChunks(1) == 0);
    }

    /** NaN until the node has that metric. */
    private double damagedChunks(int node) {
        return new String(send(node, "GET", "/metrics", new byte[0]).body(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("metroon_content_damaged"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(Double.NaN);
    }

    @Test
    @Tag("full")
    void onlyNodesOfTheCluster_getChunks() {
        put(1, "/f", bytes(CHUNK));
        awaitChunks(1, 1);
        String name = chunks(1).get(0).getFileName().toString();
        String[] known = {"metroon-cluster", cluster, "metroon-chunk-length", Integer.toString(CHUNK)};

        assertThat(send(1, "GET", "/peer/v1/chunks/" + name, new byte[0], known).statusCode())
                .as("with all that a user can know")
                .isEqualTo(403);
        assertThat(send(1, "GET", "/peer/v1/status", new byte[0], known).statusCode())
                .isEqualTo(403);
    }

    @Test
    @Tag("full")
    void theSameKey_givesTheFirstAnswerOnce() {
        byte[] bytes = bytes(CHUNK + 1);
        HttpResponse<byte[]> first = send(1, "PUT", "/v1/content/once", bytes, "Idempotency-Key", "k");
        HttpResponse<byte[]> again = send(2, "PUT", "/v1/content/once", bytes, "Idempotency-Key", "k");
        HttpResponse<byte[]> other = send(3, "PUT", "/v1/content/once", bytes(CHUNK + 2), "Idempotency-Key", "k");

        assertThat(first.statusCode()).isEqualTo(201);
        assertThat(again.statusCode()).isEqualTo(201);
        assertThat(again.headers().firstValue("idempotency-replayed")).contains("true");
        assertThat(other.statusCode()).isEqualTo(422);
        awaitChunks(2, 1, 2, 3);
    }

    @Test
    @Tag("full")
    void aSlowReader_getsItsBytes_afterTheirChunkWasPackedAndDeleted() throws Exception {
        byte[] expected = bytes(6 * CHUNK + 100_000);
        put(1, "/f", expected);
        String last = HexFormat.of().formatHex(Hashes.of(Arrays.copyOfRange(expected, 6 * CHUNK, expected.length)));
        // The snapshot holds packing back until the readers know the old chunk.
        send(1, "POST", "/v1/snapshots/?name=s", new byte[0]);
        send(1, "PATCH", "/v1/content/f?offset=" + 6 * CHUNK, new byte[50_000]);
        Arrays.fill(expected, 6 * CHUNK, 6 * CHUNK + 50_000, (byte) 0);
        List<InputStream> readers = new ArrayList<>();
        for (String query : List.of("", "?offset=0")) {
            readers.add(URI.create("http://" + nodes.get(0).own().http() + "/v1/content/f" + query)
                    .toURL()
                    .openStream());
        }

        send(1, "DELETE", "/v1/snapshots/?name=s", new byte[0]);
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> Stream.of(1, 2, 3)
                        .noneMatch(node -> chunks(node).toString().contains(last)));

        for (InputStream reader : readers) {
            try (reader) {
                assertThat(Arrays.mismatch(reader.readAllBytes(), expected)).isEqualTo(-1);
            }
        }
    }
}
