package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.health.StateChecksum;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose namespace's files are damaged, or fill the disk. */
@ExtendWith(VertxExtension.class)
class DamagedStoreTest {
    private static final int FILES = 20;

    private final ConditionFactory soon =
            Awaitility.await().atMost(180, TimeUnit.SECONDS).ignoreExceptions();
    private final List<String> deployed = new ArrayList<>();
    private Vertx vertx;
    private InProcessNodes nodes;

    @BeforeEach
    void prepare(Vertx given, @TempDir Path directory) {
        vertx = given;
        nodes = new InProcessNodes(vertx, directory);
    }

    @AfterEach
    void stopAll() {
        deployed.forEach(id -> vertx.undeploy(id).await());
    }

    private static String content(int file) {
        return ("<" + file + ">").repeat(10_000);
    }

    /** Writes files, and stops node 1, which puts them into a run. */
    private NodeConfig fillAndStopFirst(List<NodeConfig> cluster, int files) {
        cluster.forEach(node -> deployed.add(nodes.deploy(node)));
        NodeConfig first = cluster.get(0);
        for (int file = 0; file < files; file++) {
            int number = file;
            soon.pollDelay(0, TimeUnit.SECONDS)
                    .until(() -> nodes.send(first, "PUT", "/v1/content/f" + number, content(number))
                                    .statusCode()
                            < 300);
        }
        vertx.undeploy(deployed.remove(0)).await();
        return first;
    }

    private void start(NodeConfig node) {
        deployed.add(nodes.deploy(node));
        nodes.awaitReady(node);
    }

    private static List<Path> files(NodeConfig node, String ending) throws IOException {
        try (Stream<Path> all = Files.list(new NodeDirectory(node.data()).store())) {
            return all.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    private static void flip(NodeConfig node, int file) throws IOException {
        for (Path run : files(node, ".run")) {
            try (FileChannel open = FileChannel.open(run, StandardOpenOption.WRITE)) {
                int at = Files.readString(run, StandardCharsets.ISO_8859_1)
                        .indexOf(content(file).substring(0, 100));
                if (at >= 0) {
                    open.write(ByteBuffer.wrap(new byte[] {'='}), at);
                }
            } catch (NoSuchFileException replaced) {
                // The node has deleted a run that it no longer reads.
            }
        }
    }

    private void awaitContent(NodeConfig node, String name, int file) {
        HttpResponse<String> answer =
                soon.until(() -> nodes.send(node, "GET", "/v1/content/" + name), got -> got.statusCode() == 200);
        assertThat(answer.body().equals(content(file)))
                .as("the content of %s", name)
                .isTrue();
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void damage_foundByAReadOrByACommand_isRepairedFromAPeer() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = fillAndStopFirst(cluster, FILES);
        start(first);
        awaitContent(first, "f5", 5);

        flip(first, 5);
        assertThat(nodes.send(first, "GET", "/v1/content/f5").statusCode()).isEqualTo(503);
        awaitContent(first, "f5", 5);

        flip(first, 7);
        soon.until(() -> nodes.send(cluster.get(1), "DELETE", "/v1/fs/f7").statusCode() == 404);
        soon.until(() -> nodes.send(first, "GET", "/v1/fs/f7").statusCode() == 404);
        awaitContent(first, "f8", 8);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void damage_foundAtTheStart_needsNoSecondStart() throws Exception {
        NodeConfig first = fillAndStopFirst(nodes.found(3), FILES);
        for (Path run : files(first, ".run")) {
            Files.write(run, new byte[(int) Files.size(run)]);
        }

        start(first);

        awaitContent(first, "f5", 5);
    }

    @Test
    @Tag("full")
    @Tag("limits")
    void aStateOfManyChunks_isTransferredWithoutACopyOnEitherDisk() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = fillAndStopFirst(cluster, 300);
        start(first);
        try (WatchService copies = FileSystems.getDefault().newWatchService()) {
            for (NodeConfig node : cluster) {
                node.data().resolve("snapshots").register(copies, StandardWatchEventKinds.ENTRY_CREATE);
            }

            flip(first, 5);
            assertThat(nodes.send(first, "GET", "/v1/content/f5").statusCode()).isEqualTo(503);
            awaitContent(first, "f5", 5);

            assertThat(copies.poll()).isNull();
        }
        vertx.undeploy(deployed.remove(deployed.size() - 1)).await();
        start(first);
        awaitContent(first, "f299", 299);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void damage_foundWhileTheLogIsApplied_needsNoSecondStart() throws Exception {
        NodeConfig only = fillAndStopFirst(nodes.found(1), FILES);
        Path directory = new NodeDirectory(only.data()).store();
        Path earlier = Files.createDirectory(only.data().resolveSibling("earlier"));
        for (Path file : files(only, "")) {
            Files.copy(file, earlier.resolve(file.getFileName()));
        }
        start(only);
        assertThat(nodes.send(only, "DELETE", "/v1/fs/f5").statusCode()).isLessThan(300);
        // A start applies only what the log marks as chosen, and the next entry brings that mark.
        assertThat(nodes.send(only, "PUT", "/v1/fs/later").statusCode()).isLessThan(300);
        vertx.undeploy(deployed.remove(0)).await();
        // As after a kill: only the log has the deletion.
        Files.move(directory, only.data().resolveSibling("later"));
        Files.move(earlier, directory);
        flip(only, 5);

        start(only);

        assertThat(nodes.send(only, "GET", "/v1/fs/f5").statusCode()).isEqualTo(404);
        awaitContent(only, "f6", 6);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aWrongRowWithValidChecksums_isFoundByTheScrub_andNothingIsLeftBehind() throws Exception {
        NodeConfig first = fillAndStopFirst(nodes.found(3), FILES);
        Path directory = new NodeDirectory(first.data()).store();
        NamespaceStore store = new NamespaceStore(
                MapDbRunFiles.open(directory, failure -> false, damage -> {}), Runnable::run, 1 << 20);
        SavedState saved = store.saved();
        store.noteWith(saved::note);
        for (Table table : Table.values()) {
            store.scan(table, new byte[0]).forEachRemaining(row -> spoil(store, table, row));
        }
        store.publish(saved.head());
        store.seal();
        Files.writeString(directory.resolve("99.run.damaged"), "of an earlier repair");

        start(first);

        assertThat(nodes.send(first, "GET", "/v1/content/f5").body()).contains("=");
        soon.until(() -> nodes.send(first, "GET", "/v1/content/f5").body().equals(content(5)));
        soon.until(() -> files(first, ".damaged").isEmpty());
        for (int node = 1; node <= 3; node++) {
            soon.until(nodes.directory(node).resolve("snapshots").toFile()::list, names -> names.length == 0);
        }
    }

    private void stopNewest() {
        vertx.undeploy(deployed.remove(deployed.size() - 1)).await();
    }

    private String status(NodeConfig node) throws Exception {
        return nodes.send(node, "GET", "/v1/cluster?self").body();
    }

    /** Stops node 1 and creates {@code /missed}. Returns the revision of that. */
    private String createWithoutFirst(List<NodeConfig> cluster) {
        fillAndStopFirst(cluster, 1);
        return soon.until(
                        () -> nodes.send(cluster.get(1), "PUT", "/v1/fs/missed?exists=ok"),
                        answer -> answer.statusCode() < 300)
                .headers()
                .firstValue("metroon-revision")
                .orElseThrow();
    }

    /** Starts a node on which the command at a revision fails. With node 3 stopped, no majority can say which state is right. */
    private void startIntoDoubt(NodeConfig node, String revision) {
        stopNewest();
        System.setProperty("metroon.refuseRevisions", revision);
        try {
            deployed.add(nodes.deploy(node));
        } finally {
            System.clearProperty("metroon.refuseRevisions");
        }
        soon.until(() -> status(node).contains("have not confirmed its state"));
    }

    private int firstAnswer(NodeConfig node, String path) {
        return soon.until(() -> nodes.send(node, "GET", path).statusCode(), status -> status < 500);
    }

    /** Copies the files of a node's store, as a kill would leave them. */
    private static Path copyStore(NodeConfig node) throws IOException {
        Path copy = Files.createTempDirectory(node.data().getParent(), "copy");
        for (Path file : files(node, "")) {
            if (!file.endsWith("lock")) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aCommandThatFailedOnOneNode_isAppliedAfterAStopInDoubt() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = cluster.get(0);
        startIntoDoubt(first, createWithoutFirst(cluster));

        stopNewest();
        deployed.add(nodes.deploy(first));

        assertThat(firstAnswer(first, "/v1/fs/missed")).isEqualTo(200);
        soon.until(() -> Files.notExists(first.data().resolve("store-doubt")));
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aNodeInDoubt_givesNoBackup() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = cluster.get(0);
        startIntoDoubt(first, createWithoutFirst(cluster));
        soon.until(() -> nodes.send(cluster.get(1), "GET", "/v1/backup").statusCode() == 200);

        HttpResponse<String> backup = nodes.send(first, "GET", "/v1/backup");

        assertThat(backup.statusCode()).isEqualTo(503);
        assertThat(backup.body()).contains("in doubt");
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aNodeInDoubt_deletesNoChunk_untilItsStateIsConfirmed() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = cluster.get(0);
        startIntoDoubt(first, createWithoutFirst(cluster));
        stopNewest();
        stopNewest();
        // Unknown here and past its deadline, as the chunk of a failed write is after a while.
        Path chunk = Files.createDirectories(first.data().resolve("content/00"))
                .resolve(new Chunk(new byte[Chunk.HASH_BYTES], 1, 1).name());
        Files.write(chunk, new byte[21]);

        deployed.add(nodes.deploy(first));

        Awaitility.await().during(5, TimeUnit.SECONDS).until(() -> Files.exists(chunk));
        deployed.add(nodes.deploy(cluster.get(1)));
        soon.until(() -> Files.notExists(chunk));
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aLeaderInDoubt_leavesTheArchiveToANodeThatAppliedTheCommand(@TempDir Path location) throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        String revision = createWithoutFirst(cluster);
        NodeConfig first = cluster.get(0).withArchive(new ArchiveSettings(location.toString(), 1, 0, 0, 0));
        startIntoDoubt(first, revision);
        // If it won the first election, it may have begun the archive before it came to that command.
        soon.until(() -> {
            nodes.send(cluster.get(1), "POST", "/v1/cluster/leader", "{\"node\":2}");
            return !status(first).contains("\"role\":\"leader\"");
        });
        boolean hasBegun = Files.exists(location.resolve("owner"));

        soon.until(() -> {
            nodes.send(cluster.get(1), "POST", "/v1/cluster/leader", "{\"node\":1}");
            return status(first).contains("\"role\":\"leader\"");
        });

        Awaitility.await().during(3, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(Files.exists(location.resolve("owner"))).isEqualTo(hasBegun);
            assertThat(lastRevision(location.resolve("bases"), 0)).isLessThan(Long.parseLong(revision));
            assertThat(lastRevision(location.resolve("log"), 1)).isLessThan(Long.parseLong(revision));
        });
    }

    /** The highest number in a field of the names in a directory of an archive; 0 for none. */
    private static long lastRevision(Path directory, int field) {
        return Stream.of(Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
                .mapToLong(name -> Long.parseLong(name.split("-", -1)[field]))
                .max()
                .orElse(0);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aStateThatWasSavedInDoubt_answersNothingAfterARestart() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = cluster.get(0);
        String revision = createWithoutFirst(cluster);
        // No disk has so much headroom, so the node takes a checkpoint every few seconds.
        startIntoDoubt(
                new NodeConfig(1, first.data(), first.members(), Integer.MAX_VALUE, null, first.content()), revision);
        soon.pollInterval(1, TimeUnit.SECONDS).until(() -> {
            try (MapDbRunFiles copy = MapDbRunFiles.open(copyStore(first), failure -> false, damage -> {})) {
                return copy.saved().current().revision() >= Long.parseLong(revision);
            }
        });

        stopNewest();
        deployed.add(nodes.deploy(first));

        soon.until(() -> status(first).contains("differ")
                || nodes.send(first, "GET", "/v1/fs/missed").statusCode() == 404);
        assertThat(nodes.send(first, "GET", "/v1/fs/missed").statusCode()).isEqualTo(503);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aStateInDoubt_isCopiedToAPeer_onlyOnceTheOperatorAcceptsIt() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = cluster.get(0);
        NodeConfig third = cluster.get(2);
        String revision = createWithoutFirst(cluster);
        // No disk has so much headroom, so the node takes a checkpoint every few seconds, and cuts its log.
        startIntoDoubt(
                new NodeConfig(1, first.data(), first.members(), Integer.MAX_VALUE, null, first.content()), revision);
        soon.pollInterval(1, TimeUnit.SECONDS).until(() -> {
            try (MapDbRunFiles copy = MapDbRunFiles.open(copyStore(first), failure -> false, damage -> {})) {
                return copy.saved().kept().stream().anyMatch(kept -> kept.revision() > Long.parseLong(revision) + 10);
            }
        });
        stopNewest();
        stopNewest();

        deployed.add(nodes.deploy(third));
        deployed.add(nodes.deploy(first));

        soon.until(() -> status(third).contains("state transfer"));
        Awaitility.await()
                .during(5, TimeUnit.SECONDS)
                .until(() -> status(third).contains("state transfer")
                        && status(first).contains("have not confirmed its state"));

        stopNewest();
        Files.delete(first.data().resolve("store-doubt"));
        deployed.add(nodes.deploy(first));

        assertThat(firstAnswer(third, "/v1/fs/missed")).isEqualTo(404);
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aStateThatWasFoundWrong_isNotResumedAfterAKill() throws Exception {
        List<NodeConfig> cluster = nodes.found(3);
        NodeConfig first = fillAndStopFirst(cluster, FILES);
        Path directory = new NodeDirectory(first.data()).store();
        NamespaceStore store = new NamespaceStore(
                MapDbRunFiles.open(directory, failure -> false, damage -> {}), Runnable::run, 1 << 20);
        SavedState saved = store.saved();
        store.noteWith(saved::note);
        for (Table table : Table.values()) {
            store.scan(table, new byte[0]).forEachRemaining(row -> spoil(store, table, row));
        }
        StateHeader head = saved.head();
        store.publish(new StateHeader(head.revision(), head.logClockMillis(), head.counters(), Digest.ZERO));
        store.seal();
        start(first);
        for (int entry = 0; entry < StateChecksum.EVERY_SLOTS; entry++) {
            String path = "/v1/fs/later" + entry + "?exists=ok";
            soon.pollDelay(0, TimeUnit.SECONDS)
                    .until(() -> nodes.send(cluster.get(1), "PUT", path).statusCode() < 300);
        }
        soon.until(() -> status(first).contains("start the node again"));

        Path killed = copyStore(first);
        stopNewest();
        Files.move(directory, first.data().resolveSibling("stopped"));
        Files.move(killed, directory);
        deployed.add(nodes.deploy(first));

        awaitContent(first, "f5", 5);
        stopNewest();
        assertThat(first.data().resolve("store-wrong")).doesNotExist();
    }

    private static void spoil(NamespaceStore store, Table table, Row row) {
        String value = new String(row.value(), StandardCharsets.ISO_8859_1);
        store.put(table, row.key(), value.replace("<5><5>", "<5>=5>").getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    @Tag("full")
    @Tag("limits")
    void onAFullDisk_deletingAllFiles_givesTheirSpaceBack() throws Exception {
        int files = 400;
        NodeConfig node = fillAndStopFirst(nodes.found(1), files);
        assertThat(bytesOfRuns(node)).isGreaterThan(16 << 20);
        // No disk has so much headroom.
        start(new NodeConfig(1, node.data(), node.members(), Integer.MAX_VALUE, null, node.content()));

        for (int file = 0; file < files; file++) {
            assertThat(nodes.send(node, "DELETE", "/v1/fs/f" + file).statusCode())
                    .isLessThan(300);
        }

        soon.until(() -> bytesOfRuns(node) <= 4 << 20);
        soon.until(() -> Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .noneMatch(line -> line.contains(node.data().toString()) && line.endsWith("(deleted)")));
    }

    private static long bytesOfRuns(NodeConfig node) throws IOException {
        return files(node, ".run").stream()
                .mapToLong(run -> run.toFile().length())
                .sum();
    }
}
