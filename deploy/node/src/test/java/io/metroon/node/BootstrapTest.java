package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.bootstrap.ClusterSecrets;
import io.metroon.node.bootstrap.Shrink;
import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.config.SecretFile;
import io.metroon.replica.disk.RealDisk;
import io.metroon.testing.Effort;
import io.metroon.testing.FaultyDisk;
import io.metroon.testing.Ports;
import io.metroon.testing.Seeds;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three nodes that start as in a container, with the files of {@code metroon config new}, and lose their disks. */
@Tag("full")
@Tag("csi")
class BootstrapTest {
    @TempDir
    Path root;

    private final int port = Ports.freeBlock(3);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Integer, Running> running = new TreeMap<>();
    private final Map<String, String> acknowledged = new HashMap<>();

    private String learners = "";
    private String thirdHost = Address.LOOPBACK;

    private record Running(Vertx vertx, Thread thread, FutureTask<Void> start) {}

    private void plan(EpochConfig.Engine engine, Instant until) throws IOException {
        List<NodeConfig.Addresses> members = IntStream.range(0, 3)
                .mapToObj(i -> new NodeConfig.Addresses(
                        i + 1,
                        new Address(i == 2 ? thirdHost : Address.LOOPBACK, port + i),
                        Address.loopback(port + i + Ports.PEER_OFFSET)))
                .toList();
        new Founding(new ClusterBootstrap(members, engine), until).write(root.resolve(Founding.NAME));
        for (int node = 1; node <= 3; node++) {
            NodeConfigFile.write(
                    root.resolve(node + ".yaml"), new NodeConfig(node, root.resolve("data-" + node), members));
        }
    }

    private void start(int... nodes) throws Exception {
        for (int node : nodes) {
            NodeSettings settings = NodeSettings.read(
                    root.resolve(node + ".yaml"),
                    Map.of(),
                    Map.of("METROON_BOOTSTRAP", "true", "METROON_LEARNERS", learners));
            Vertx vertx = ConnectionLimit.vertx(settings.config());
            FutureTask<Void> start = new FutureTask<>(() -> {
                Startup startup = new Startup(settings);
                startup.prepare(vertx);
                NodeVerticle verticle = new NodeVerticle(settings.config(), startup, (reason, cause) -> {});
                vertx.deployVerticle(verticle)
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join();
                verticle.followStart();
                return null;
            });
            Thread thread = new Thread(start);
            running.put(node, new Running(vertx, thread, start));
            thread.start();
        }
    }

    /** The interrupt also ends a write to a file, as a crash would. */
    private void stop(int node) throws InterruptedException {
        Running one = Objects.requireNonNull(running.remove(node));
        one.thread().interrupt();
        one.thread().join();
        one.vertx().close().await();
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        for (int node : List.copyOf(running.keySet())) {
            stop(node);
        }
    }

    private void wipe(int node) throws IOException {
        new RealDisk(root).delete("data-" + node);
    }

    private HttpResponse<String> send(int node, String method, String target, String body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + node - 1) + target))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
    }

    private void awaitHealth(String text, int... nodes) {
        for (int node : nodes) {
            await().untilAsserted(() ->
                    assertThat(send(node, "GET", "/health/ready", "").body()).contains(text));
        }
    }

    private void write(int node) {
        String target = "/v1/content/" + acknowledged.size();
        String chunk = target.repeat(10_000);
        await().untilAsserted(() ->
                assertThat(send(node, "PUT", target, chunk).statusCode()).isLessThan(300));
        acknowledged.put(target, chunk);
    }

    private void requireAll(int node) {
        acknowledged.forEach((target, content) -> assertThat(
                        await().until(() -> send(node, "GET", target, ""), read -> read.statusCode() < 503)
                                .body())
                .as(target)
                .isEqualTo(content));
    }

    /** Prepares an empty node 1 that knows no peer. Returns what it waits for, or nothing if it has founded a cluster. */
    private String startAlone(String data, boolean single) throws Exception {
        Path run = Files.createTempDirectory(root, "run");
        // The image's ports are fixed, so the address is this test's own.
        String host = "127.31." + port / 256 + "." + port % 256;
        NodeSettings settings = NodeSettings.read(
                root.resolve("shared/node.yaml"),
                Map.of("data", root.resolve(data).toString()),
                Map.of(
                        "METROON_BOOTSTRAP",
                        "true",
                        "METROON_HOSTS",
                        host,
                        "METROON_SINGLE",
                        "" + single,
                        "METROON_RUN_DIR",
                        run.toString()));
        Vertx vertx = ConnectionLimit.vertx(settings.config());
        FutureTask<Void> start = new FutureTask<>(() -> {
            new Startup(settings).prepare(vertx);
            return null;
        });
        Thread thread = new Thread(start);
        running.put(1, new Running(vertx, thread, start));
        thread.start();
        await().until(() -> start.isDone() || Files.exists(run.resolve("waiting")));
        String reason = start.isDone() ? Objects.toString(start.get(), "") : Files.readString(run.resolve("waiting"));
        stop(1);
        return reason;
    }

    @Test
    void sharedSecrets_foundAClusterOfOneOnlyWhenTold_andNeverASecond() throws Exception {
        assertThat(startAlone("with its own secrets", false)).isEmpty();
        new ClusterSecrets(root.resolve("shared")).create(SecretFile.draw());
        assertThat(startAlone("first", false)).contains("METROON_SINGLE=true");
        assertThat(startAlone("first", true)).isEmpty();
        assertThat(startAlone("first", false)).isEmpty();
        assertThat(startAlone("second", true)).contains("its secrets belong to a cluster");
    }

    private List<Integer> shrinkTo(String hosts) throws Exception {
        NodeSettings settings = NodeSettings.read(
                root.resolve("1.yaml"),
                Map.of("data", root.resolve("shrink").toString()),
                Map.of("METROON_BOOTSTRAP", "true", "METROON_HOSTS", hosts));
        return Shrink.run(Objects.requireNonNull(running.get(1)).vertx(), settings, Duration.ZERO, line -> {});
    }

    @Test
    void aShrink_removesNoNodeThatIsNamedToStay() throws Exception {
        thirdHost = "127.0.0.3";
        plan(EpochConfig.Engine.PAXOS, Instant.now().plusSeconds(3_600));
        start(1, 2, 3);
        write(1);

        assertThatIOException()
                .isThrownBy(() -> shrinkTo("127.0.0.1,127.0.0.3"))
                .withMessageContaining("in place 2, but that is node 3");

        assertThat(shrinkTo("127.0.0.1,localhost")).containsExactly(1, 2);
        requireAll(2);
    }

    static LongStream seeds() {
        return Seeds.of("bootstrap", Effort.of(1, 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void disksLostInTurn_andStartsThatAreCutOff_loseNothing_andAnEmptyMajorityWaits(long seed) throws Exception {
        Random random = new Random(seed);
        plan(seed % 2 == 0 ? EpochConfig.Engine.PAXOS : EpochConfig.Engine.RAFT, Instant.MAX);
        start(1, 2);
        awaitHealth("node 2 is empty; node 3 at", 1);
        start(3);
        for (int round = 0; round < Effort.of(3, 8); round++) {
            awaitHealth("UP", 1, 2, 3);
            int lost = 1 + random.nextInt(3);
            write(lost);
            stop(lost);
            wipe(lost);
            write(1 + lost % 3);
            for (int cut = random.nextInt(3); cut > 0; cut--) {
                start(lost);
                Thread.sleep(random.nextInt(200));
                stop(lost);
            }
            start(lost);
        }
        awaitHealth("UP", 1, 2, 3);
        IntStream.of(1, 2, 3).forEach(this::requireAll);

        stopAll();
        wipe(1);
        wipe(2);
        start(1, 2);
        awaitHealth("is empty; node 3 at", 1, 2);
        start(3);
        awaitHealth("needs a quorum", 1, 2);
        assertThat(send(1, "GET", "/v1/content/0", "").statusCode()).isEqualTo(503);
    }

    @Test
    void aNodeThatMissesADiskForContent_isReadyOnlyWhenItHasItsChunksAgain() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.MAX);
        FaultyDisk disk = FaultyDisk.create(root.resolve("disk"));
        Files.writeString(
                root.resolve("3.yaml"), "content: {directories: [" + disk.path() + "]}\n", StandardOpenOption.APPEND);
        start(1, 2, 3);
        awaitHealth("UP", 1, 2, 3);
        write(3);
        stop(3);

        disk.unmount();
        start(3);
        awaitHealth("copies the content: it lacks", 3);
        assertThat(root.resolve("data-3/catching-up"))
                .as("the mark for later starts")
                .exists();

        FaultyDisk.create(disk.path());
        awaitHealth("UP", 3);
        assertThat(root.resolve("data-3/catching-up")).doesNotExist();
    }

    /** Its disks for content may have the last copies of what the restored node lacks. */
    @Test
    void aNodeThatJoins_keepsAllChunks_whileAnotherDoesSoAfterARestore() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.MAX);
        start(1, 2, 3);
        awaitHealth("UP", 1, 2, 3);
        assertThat(root.resolve("data-3/keep-chunks")).doesNotExist();
        stop(2);
        Files.createFile(root.resolve("data-2/keep-chunks"));
        start(2);
        awaitHealth("UP", 2);

        stop(3);
        wipe(3);
        start(3);
        awaitHealth("UP", 3);

        assertThat(root.resolve("data-3/keep-chunks")).exists();
    }

    @Test
    void aReplacedNode_thatRestartsBeforeItHasEverything_isStillNotReady() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.MAX);
        start(1, 2, 3);
        awaitHealth("UP", 1, 2, 3);
        write(3);
        stop(3);
        wipe(3);
        Path file = root.resolve("3.yaml");
        NodeConfig roomy = NodeConfigFile.read(file);
        // No disk has so much headroom, so the node copies nothing.
        NodeConfigFile.write(
                file, new NodeConfig(3, roomy.data(), roomy.members(), Integer.MAX_VALUE, null, roomy.content()));

        for (int run = 1; run <= 2; run++) {
            start(3);
            assertThat(await().until(
                                    () -> send(3, "GET", "/health/ready", "").body(),
                                    health -> health.contains("UP")
                                            || health.contains("catches up")
                                            || health.contains("copies the content: it lacks")))
                    .as("run " + run)
                    .doesNotContain("UP");
            stop(3);
        }

        stopAll();
        NodeConfigFile.write(file, roomy);
        start(1, 2, 3);
        awaitHealth("UP", 1, 2, 3);
        assertThat(root.resolve("data-3/catching-up")).doesNotExist();
    }

    @Test
    void aListedLearner_getsNoVote_asAFirstMemberOrLater() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.MAX);
        learners = "1";
        start(1, 2, 3);
        awaitHealth("UP", 1, 2, 3);
        assertThat(send(1, "GET", "/v1/cluster?self", "").body()).contains("\"member\":\"learner\"");
        stop(1);
        wipe(1);
        write(2);
        await().until(() -> send(2, "DELETE", "/v1/cluster/members/1", "").statusCode() == 404);

        start(1);

        awaitHealth("UP", 1);
        assertThat(send(1, "GET", "/v1/cluster?self", "").body()).contains("\"member\":\"learner\"");
        requireAll(1);
    }

    @Test
    void oldFiles_foundNoSecondCluster() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.EPOCH);
        start(1, 2, 3);

        awaitHealth("too old to found a cluster", 1);
    }

    @Test
    void aDirectoryThatHasLostItsIdentity_isNotEmpty_andStrangersChangeNoMember() throws Exception {
        plan(EpochConfig.Engine.PAXOS, Instant.MAX);
        start(1, 2, 3);
        awaitHealth("UP", 1, 3);
        stop(3);
        Files.delete(root.resolve("data-3/meta.a"));
        Files.delete(root.resolve("data-3/meta.b"));

        start(3);

        assertThatThrownBy(Objects.requireNonNull(running.get(3)).start()::get).hasMessageContaining("is not empty");
        assertThat(root.resolve("data-3/log")).isNotEmptyDirectory();
        for (String request : List.of("GET members", "PUT members/3", "DELETE members/3", "POST drain")) {
            String[] words = request.split(" ", 2);
            assertThat(send(1, words[0], "/peer/v1/" + words[1], "").statusCode())
                    .as(request)
                    .isEqualTo(403);
        }
    }
}
