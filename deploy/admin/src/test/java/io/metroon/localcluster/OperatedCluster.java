package io.metroon.localcluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.node.MetroonNode;
import io.metroon.node.bootstrap.MembersClient;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.EncryptionSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.testing.FaultyDisk;
import io.metroon.testing.Ports;
import io.metroon.testing.Relay;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Real nodes in this process, with what an operator can do to them. Nodes reach each other's gateways through relays, so that one can hang. */
final class OperatedCluster implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path root;
    private final ContentSettings settings;
    private final ClusterBootstrap founding;
    private final NavigableMap<Integer, Machine> machines = new ConcurrentSkipListMap<>();
    private final boolean hasDisks;
    private int highest;
    private List<String> recipients = List.of();

    private static final class Machine {
        volatile NodeConfig.Addresses own;
        final NodeConfig.Addresses seen;
        final Relay relay;
        volatile String deployment = "";
        volatile boolean paused;

        Machine(int number) {
            int port = Ports.freeBlock(1);
            own = new NodeConfig.Addresses(number, Address.loopback(port), Address.loopback(port + Ports.PEER_OFFSET));
            relay = new Relay("http://" + own.http());
            seen = new NodeConfig.Addresses(
                    number, Address.loopback(URI.create(relay.url()).getPort()), own.peer());
        }
    }

    /** An answer; status 0 if none came. */
    record Answer(int status, byte[] body) {
        boolean ok() {
            return status / 100 == 2;
        }

        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String toString() {
            return status + " " + new String(body, 0, Math.min(body.length, 4_000), StandardCharsets.UTF_8);
        }
    }

    OperatedCluster(Path root, int nodes, ContentSettings settings) throws IOException {
        this(root, nodes, settings, false);
    }

    /** With {@code hasDisks}, nodes with even numbers have two disks for content. */
    OperatedCluster(Path root, int nodes, ContentSettings settings, boolean hasDisks) throws IOException {
        this.hasDisks = hasDisks;
        this.root = root;
        this.settings = settings;
        while (highest < nodes) {
            newMachine();
        }
        founding = new ClusterBootstrap(
                machines.values().stream().map(machine -> machine.seen).toList());
        for (int node : nodes()) {
            founding.format(node, directory(node));
            createDisks(node);
            start(node);
        }
        nodes().forEach(this::awaitReady);
    }

    static ConditionFactory soon() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(2));
    }

    private int newMachine() {
        machines.put(++highest, new Machine(highest));
        return highest;
    }

    private Machine machine(int node) {
        return Objects.requireNonNull(machines.get(node));
    }

    List<Integer> nodes() {
        return List.copyOf(machines.keySet());
    }

    List<NodeConfig.Addresses> addresses() {
        return machines.values().stream().map(machine -> machine.own).toList();
    }

    Path directory(int node) {
        return root.resolve("node-" + node);
    }

    List<Path> disks(int node) {
        Path all = root.resolve("disks-" + node);
        return hasDisks && node % 2 == 0 ? List.of(all.resolve("a"), all.resolve("b")) : List.of();
    }

    private void createDisks(int node) throws IOException {
        for (Path disk : disks(node)) {
            FaultyDisk.create(disk);
        }
    }

    URI uri(int node, String target) {
        return URI.create("http://" + machine(node).own.http() + target);
    }

    BucketServer startBucket() throws Exception {
        return BucketServer.start(vertx, root);
    }

    BucketServer startOtherBucket() throws Exception {
        return BucketServer.start(vertx, Files.createDirectory(root.resolve("other")));
    }

    // ---- processes and disks ----

    void start(int node) {
        start(node, 0, settings);
    }

    private void start(int node, int headroomMib, ContentSettings content) {
        List<NodeConfig.Addresses> members = machines.values().stream()
                .map(machine -> machine.own.node() == node ? machine.own : machine.seen)
                .toList();
        NodeConfig config = new NodeConfig(
                node,
                directory(node),
                members,
                headroomMib,
                null,
                hasDisks ? content.withDirectories(disks(node)) : content);
        machine(node).deployment = vertx.deployVerticle(new MetroonNode(
                        recipients.isEmpty() ? config : config.withEncryption(new EncryptionSettings(recipients))))
                .await();
    }

    /** For the nodes that start from now on. */
    void encryptFor(String recipient) {
        recipients = List.of(recipient);
    }

    /** Starts a node whose gateway answers, but which gets no message of the consensus. */
    void startDeaf(int node) {
        Machine machine = machine(node);
        NodeConfig.Addresses own = machine.own;
        machine.own = new NodeConfig.Addresses(node, own.http(), Address.loopback(Ports.freeBlock(1)));
        start(node);
        machine.own = own;
    }

    void stop(int node) {
        String deployment = machine(node).deployment;
        machine(node).deployment = "";
        if (!deployment.isEmpty()) {
            vertx.undeploy(deployment).await();
        }
    }

    void restart(int node, ContentSettings content) {
        stop(node);
        start(node, 0, content);
    }

    /** Restarts a node with more headroom than its disk has. */
    void fill(int node, ContentSettings content) {
        stop(node);
        start(node, Integer.MAX_VALUE, content);
    }

    /** The node keeps its memory. It gets no log for so long, and no request of another node until it is resumed. */
    void pause(int node, int seconds) {
        machine(node).paused = true;
        machine(node).relay.hold();
        must(node, "POST", "/v1/cluster/cut", "{\"seconds\":" + seconds + "}");
    }

    /** What the requests of other nodes to this one pass through. */
    Relay relay(int node) {
        return machine(node).relay;
    }

    void resume(int node) {
        machine(node).relay.release();
        machine(node).paused = false;
    }

    void wipe(int node) throws IOException {
        stop(node);
        new ClusterDirectory(directory(node)).delete();
        new ClusterDirectory(root.resolve("disks-" + node)).delete();
    }

    /** The hashes of the chunks on a node's disk. */
    Set<String> chunks(int node) {
        return Stream.concat(Stream.of(directory(node).resolve("content")), disks(node).stream())
                .flatMap(disk -> IntStream.range(0, 256)
                        .mapToObj(part -> disk.resolve(HexFormat.of().toHexDigits((byte) part))
                                .toFile()
                                .list()))
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .map(name -> name.substring(0, name.indexOf('-')))
                .collect(Collectors.toSet());
    }

    // ---- members: each change is asked for until the cluster allows it ----

    int add(ContentSettings content) throws IOException {
        int node = newMachine();
        join(node, "POST", "/v1/cluster/members", content);
        return node;
    }

    /** Gives a node whose disk is lost an empty one. */
    void readmit(int node) throws IOException {
        join(node, "PUT", "/v1/cluster/members/" + node, settings);
    }

    /** Puts a new machine in the place of a running one. */
    void replace(int node) throws IOException {
        join(newMachine(), "PUT", "/v1/cluster/members/" + node, settings);
        scrap(node);
    }

    void remove(int node) throws IOException {
        change(
                "DELETE",
                "/v1/cluster/members/" + node,
                "",
                now -> member(now, node).isMissingNode());
        soon().until(
                        () -> call(node, "GET", "/v1/cluster?self", ""),
                        self -> self.toString().contains("\"released\""));
        scrap(node);
    }

    private void scrap(int node) throws IOException {
        wipe(node);
        machine(node).relay.close();
        machines.remove(node);
    }

    private void join(int node, String method, String target, ContentSettings content) throws IOException {
        createDisks(node);
        NodeConfig asking = new NodeConfig(node, directory(node), addresses());
        EpochConfig known = MembersClient.newestEpoch(vertx, asking, founding, addresses());
        String store = founding.formatNewcomer(node, directory(node), known).toString();
        NodeConfig.Addresses seen = machine(node).seen;
        String member = JSON.createObjectNode()
                .put("node", node)
                .put("store", store)
                .put("peer", seen.peer().toString())
                .put("http", seen.http().toString())
                .toString();
        change(
                method,
                target,
                member,
                now -> member(now, node).path("store").asText().equals(store));
        start(node, 0, content);
        soon().until(
                        this::status,
                        now -> member(now, node).path("member").asText().equals("voter"));
    }

    private void change(String method, String target, String body, Predicate<JsonNode> isDone) {
        soon().until(() -> call(any(), method, target, body), answer -> answer.ok() || isDone.test(status()));
    }

    /** Asks whether a member could leave, for which the others probe their disks. */
    Answer rehearseRemoval(int node) {
        return call(any(), "DELETE", "/v1/cluster/members/" + node + "?dryRun=true", "");
    }

    void lead(int node) {
        must(node, "POST", "/v1/cluster/leader", "{\"node\":" + node + "}");
    }

    // ---- requests ----

    /** A node that runs and doesn't hang. */
    int any() {
        List<Integer> running = machines.values().stream()
                .filter(machine -> !machine.deployment.isEmpty() && !machine.paused)
                .map(machine -> machine.own.node())
                .toList();
        return running.get(ThreadLocalRandom.current().nextInt(running.size()));
    }

    void awaitReady(int node) {
        must(node, "GET", "/health/ready", "");
    }

    /** The status from a node that is up to date. */
    JsonNode status() {
        int node = soon().until(
                        this::any,
                        asked -> call(asked, "GET", "/health/ready", "").ok());
        return must(node, "GET", "/v1/cluster", "").json();
    }

    static JsonNode member(JsonNode status, int node) {
        for (JsonNode member : status.path("nodes")) {
            if (member.path("id").asInt() == node) {
                return member;
            }
        }
        return JSON.missingNode();
    }

    String alarms(int node) {
        return must(node, "GET", "/v1/cluster?self", "")
                .json()
                .at("/nodes/0/alarms")
                .toString();
    }

    Answer must(int node, String method, String target, String json) {
        return soon().until(() -> call(node, method, target, json), Answer::ok);
    }

    /** The first answer that doesn't say to come again. */
    Answer answered(int node, String method, String target, String json) {
        return soon().until(
                        () -> call(node, method, target, json),
                        answer -> answer.status() != 503 && answer.status() != 0);
    }

    Answer call(int node, String method, String target, String json) {
        return call(node, method, target, json.getBytes(StandardCharsets.UTF_8));
    }

    Answer call(int node, String method, String target, byte[] body, String... headers) {
        Machine machine = machines.get(node);
        if (machine == null) {
            return new Answer(0, new byte[0]);
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + machine.own.http() + target))
                .timeout(Duration.ofSeconds(30))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .thenApply(response -> new Answer(response.statusCode(), response.body()))
                .exceptionally(failure -> new Answer(0, failure.toString().getBytes(StandardCharsets.UTF_8)))
                .join();
    }

    @Override
    public void close() throws IOException {
        vertx.close().await();
        for (Machine machine : machines.values()) {
            machine.relay.close();
        }
    }
}
