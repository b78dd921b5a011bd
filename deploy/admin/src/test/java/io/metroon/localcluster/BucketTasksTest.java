package io.metroon.localcluster;

import static io.metroon.localcluster.OperatedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.content.ObjectStore;
import io.metroon.content.s3.FaultyLink;
import io.metroon.localcluster.OperatedCluster.Answer;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ContentSettings;
import io.metroon.testing.FaultyDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The move to a bucket, changes of its parameters, and its upkeep, when a file, a disk or an object is in the way. */
@Tag("full")
@Tag("bucket")
@SuppressWarnings("NullAway.Init") // each test starts them
class BucketTasksTest {
    private static final ContentSettings PLAIN = settings(ContentSettings.EMBEDDED, Map.of());

    @TempDir
    Path temporary;

    private OperatedCluster cluster;
    private AcknowledgedFiles files;
    private BucketServer s3;
    private FaultyLink link;

    /** Without a cache, and with unused chunks kept for an hour. */
    private static ContentSettings settings(String store, Map<String, String> settings) {
        return new ContentSettings(store, settings, 1L << 30, 3_600_000, 0, 300, 0, 1, 0);
    }

    private void start(int nodes, boolean hasDisks) throws Exception {
        cluster = new OperatedCluster(temporary, nodes, PLAIN, hasDisks);
        files = new AcknowledgedFiles(cluster);
        s3 = cluster.startBucket();
        link = linkTo(s3);
    }

    private void startInBucket(int nodes) throws Exception {
        start(nodes, false);
        moveTo(behind(link, s3));
        awaitMoved();
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        s3.close();
        link.close();
    }

    private static FaultyLink linkTo(BucketServer server) throws IOException {
        return new FaultyLink(URI.create(server.endpoint()).getPort());
    }

    private static String behind(FaultyLink proxy, BucketServer server) {
        return server.location().replace(server.endpoint(), proxy.url());
    }

    private void moveTo(String location) {
        cluster.must(1, "POST", "/v1/space/move", "{\"to\":\"" + location + "\"}");
    }

    private Answer tryMoveTo(String location) {
        return cluster.answered(1, "POST", "/v1/space/move", "{\"to\":\"" + location + "\"}");
    }

    /** What {@code space move} waits for. */
    private boolean hasMoved(int asked) {
        JsonNode space = cluster.must(asked, "GET", "/v1/space", "").json();
        return space.findValuesAsText("bytesToMove").stream()
                        .filter("0"::equals)
                        .count()
                == cluster.nodes().size();
    }

    private void awaitMoved() {
        soon().until(() -> cluster.nodes().stream().allMatch(this::hasMoved));
    }

    private String writeOne(String directory) {
        return writeOne(1, directory);
    }

    private String writeOne(int node, String directory) {
        Set<String> before = files.hashes();
        files.write(1, () -> node, directory);
        return files.hashes().stream()
                .filter(hash -> !before.contains(hash))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the hash of a chunk that only backups need. */
    private String writeAndDeleteOne() {
        cluster.must(1, "PUT", "/v1/fs/d?type=directory", "");
        String hash = writeOne("/d");
        files.delete("/d", Optional.empty());
        soon().until(() -> sweepAround(hash).path("waiting").asInt() == 1);
        return hash;
    }

    private JsonNode sweepAround(String hash) {
        return cluster.must(1, "POST", "/v1/space/sweep", "{\"part\":" + HexFormat.fromHexDigits(hash, 0, 2) + "}")
                .json();
    }

    private static ObjectStore whole(BucketServer server) throws IOException {
        return ObjectStore.open(server.location().replace("/" + BucketServer.PREFIX + "?", "?"));
    }

    /** Copies the object {@code cluster}, and the chunks with some hashes. */
    private static void copy(BucketServer from, BucketServer to, Set<String> hashes) throws IOException {
        try (ObjectStore source = whole(from);
                ObjectStore target = whole(to)) {
            source.list(BucketServer.PREFIX, (name, bytes) -> {
                String key = BucketServer.PREFIX + '/' + name;
                if (name.equals("cluster") || hashes.stream().anyMatch(name::contains)) {
                    target.put(key, source.get(key, (int) bytes).orElseThrow());
                }
            });
        }
    }

    /** Runs a task while the first listing of all chunks is on its way. */
    private static void duringListing(FaultyLink proxy, Runnable task) {
        AtomicBoolean done = new AtomicBoolean();
        proxy.error = head -> {
            if (head.matches("(?s)GET \\S*prefix=" + BucketServer.PREFIX + "(%2F|/)[& ].*") && !done.getAndSet(true)) {
                task.run();
            }
            return "";
        };
    }

    @Test
    void anotherEndpoint_getsWhatWasWrittenMeanwhile_andWhatBackupsNeed() throws Exception {
        startInBucket(1);
        writeOne("");
        String deleted = writeAndDeleteOne();
        try (BucketServer other = cluster.startOtherBucket();
                FaultyLink toOther = linkTo(other)) {
            copy(s3, other, files.hashes());
            duringListing(toOther, () -> writeOne(""));

            assertThat(tryMoveTo(behind(toOther, other))).matches(Answer::ok);

            awaitMoved();
            assertThat(files.hashes()).hasSize(2);
            assertThat(other.chunkHashes(BucketServer.PREFIX))
                    .containsAll(files.hashes())
                    .contains(deleted);
            files.requireReadable(() -> 1);
        }
    }

    @Test
    void aCopyFromTheFormerEndpoint_outlastsARestart_andEndsWithoutACommand() throws Exception {
        startInBucket(2);
        String deleted = writeAndDeleteOne();
        link.error = head -> head.contains(deleted) ? "403 AccessDenied" : "";
        try (BucketServer other = cluster.startOtherBucket()) {
            copy(s3, other, Set.of());
            tryMoveTo(other.location());
            soon().untilAsserted(() -> assertThat(cluster.alarms(1)).contains("1 of backups", "AccessDenied"));

            cluster.restart(1, PLAIN);

            moveTo(other.location());
            assertThat(cluster.alarms(1)).contains("the endpoint has changed");
            assertThat(hasMoved(2)).isFalse();
            link.error = head -> "";
            awaitMoved();
            assertThat(other.chunkHashes(BucketServer.PREFIX)).contains(deleted);
            assertThat(cluster.alarms(1)).doesNotContain("endpoint");
            assertThat(cluster.directory(1).resolve("former-endpoint")).doesNotExist();
        }
    }

    @Test
    void anOpenCopy_forbidsAThirdEndpoint_untilItsFileIsDeleted() throws Exception {
        startInBucket(2);
        String deleted = writeAndDeleteOne();
        link.error = head -> head.contains(deleted) ? "403 AccessDenied" : "";
        try (BucketServer other = cluster.startOtherBucket();
                FaultyLink toOther = linkTo(other)) {
            copy(s3, other, Set.of());
            tryMoveTo(other.location());
            String third = "{\"to\":\"" + behind(toOther, other) + "\"}";

            for (int asked : cluster.nodes()) {
                assertThat(cluster.answered(asked, "POST", "/v1/space/move", third)
                                .toString())
                        .startsWith("400")
                        .contains("the copy from the former endpoint has not ended");
            }

            Files.delete(cluster.directory(1).resolve("former-endpoint"));
            awaitMoved();
            assertThat(cluster.alarms(1)).doesNotContain("endpoint");
            assertThat(cluster.answered(2, "POST", "/v1/space/move", third)).matches(Answer::ok);
        }
    }

    @Test
    void aChunkThatIsOnlyAtTheFormerEndpoint_isReadThere() throws Exception {
        startInBucket(2);
        try (BucketServer other = cluster.startOtherBucket();
                FaultyLink toOther = linkTo(other)) {
            copy(s3, other, Set.of());
            duringListing(toOther, () -> {
                String hash = writeOne("");
                toOther.error = head -> head.startsWith("PUT") && head.contains(hash) ? "403 AccessDenied" : "";
            });

            tryMoveTo(behind(toOther, other));

            soon().untilAsserted(() -> assertThat(cluster.alarms(1)).contains("lacks 1 chunks of files"));
            files.requireReadable(() -> 1);
            files.requireReadable(() -> 2);
        }
    }

    @Test
    void aWriteInFlight_reachesTheNewEndpoint() throws Exception {
        startInBucket(1);
        byte[] bytes = AcknowledgedFiles.bytes(0, AcknowledgedFiles.BYTES);
        String hash = AcknowledgedFiles.hash(bytes);
        try (BucketServer other = cluster.startOtherBucket()) {
            copy(s3, other, Set.of());
            link.error = head -> {
                if (head.startsWith("PUT") && head.contains(hash)) {
                    moveTo(other.location());
                    awaitMoved();
                }
                return "";
            };

            assertThat(cluster.call(1, "PUT", "/v1/content/f", bytes)).matches(Answer::ok);

            assertThat(other.chunkHashes(BucketServer.PREFIX)).contains(hash);
        }
    }

    @Test
    void anEndpointThatAMemberHasInItsSettings_isNotLeftByACommand() throws Exception {
        start(2, false);
        moveTo(s3.location());
        awaitMoved();
        cluster.restart(2, settings("s3", s3.settings()));
        awaitMoved();

        assertThat(tryMoveTo(behind(link, s3)).toString()).startsWith("400").contains("node 2", "node.yaml");

        cluster.restart(2, PLAIN);
        moveTo(behind(link, s3));
    }

    @Test
    void anEndpointInTheSettingsThatLacksChunks_isAnAlarm_untilItHasThem() throws Exception {
        startInBucket(1);
        writeOne("");
        try (BucketServer other = cluster.startOtherBucket()) {
            copy(s3, other, Set.of());

            cluster.restart(1, settings("s3", other.settings()));

            soon().until(() -> cluster.alarms(1), alarms -> alarms.contains("lacks 1 chunks"));
            copy(s3, other, files.hashes());
            soon().until(() -> cluster.alarms(1), alarms -> !alarms.contains("lacks 1 chunks"));
        }
    }

    @Test
    void aMemberWhoseSettingsNameAnotherStore_hasAnAlarm_butNotForAnotherNameOfTheSame() throws Exception {
        startInBucket(3);
        try (BucketServer former = cluster.startOtherBucket()) {
            copy(s3, former, Set.of());

            cluster.restart(2, settings("s3", s3.settings()));
            cluster.restart(3, settings("s3", former.settings()));

            soon().until(() -> cluster.alarms(3), alarms -> alarms.contains("another store"));
            soon().until(() -> link.requests.stream().anyMatch(line -> line.matches(".*/comparison-2\\b.*")));
            soon().during(Duration.ofSeconds(1)).until(() -> !cluster.alarms(2).contains("another store"));
        }
    }

    @Test
    void anEndpointOfAMajority_isTakenUp_alsoIfTheLeaderHasNoSettings() throws Exception {
        startInBucket(3);
        Map<String, String> direct = s3.settings();
        cluster.restart(1, settings("s3", direct));
        cluster.awaitReady(1);
        cluster.lead(3);
        cluster.restart(2, settings("s3", direct));
        cluster.awaitReady(2);

        soon().until(() -> {
            String hash = writeOne(3, "");
            return link.requests.stream().noneMatch(line -> line.contains(hash));
        });
    }

    @Test
    void theEncryption_doesNotEnd_whilePlainChunksAreOnlyAtTheFormerEndpoint() throws Exception {
        startInBucket(1);
        String deleted = writeAndDeleteOne();
        link.error = head -> head.contains(deleted) ? "403 AccessDenied" : "";
        try (BucketServer other = cluster.startOtherBucket()) {
            copy(s3, other, Set.of());
            tryMoveTo(other.location());
            soon().untilAsserted(() -> assertThat(cluster.alarms(1)).contains("1 of backups"));

            cluster.encryptFor(
                    new X25519KeyPairGenerator().generateKeyPair().getPublic().toString());
            cluster.restart(1, PLAIN);

            soon().untilAsserted(() ->
                    assertThat(cluster.alarms(1)).containsPattern("may still have plain chunks[^\"]*former endpoint"));
            link.requests.clear();
            link.error = head -> "";
            awaitMoved();
            assertThat(link.requests).anyMatch(line -> line.contains(deleted));
        }
    }

    @Test
    void aMemberThatRunsWithoutTheLog_holdsUpNoMove() throws Exception {
        start(3, false);
        String hash = writeOne("");
        soon().until(() ->
                cluster.nodes().stream().allMatch(node -> cluster.chunks(node).contains(hash)));
        link.error = head -> head.contains(hash) ? "403 AccessDenied" : "";
        moveTo(behind(link, s3));
        cluster.nodes().forEach(cluster::stop);
        link.error = head -> "";

        cluster.startDeaf(1);
        cluster.start(2);
        cluster.start(3);

        soon().until(() -> cluster.chunks(2).isEmpty() && cluster.chunks(3).isEmpty());
        assertThat(cluster.chunks(1)).containsExactly(hash);
    }

    @Test
    void anObjectThatCannotBeRead_keepsOnlyItsChunkFromMoving() throws Exception {
        start(1, false);
        files.write(30, () -> 1, "");
        String refused = files.hashes().stream().sorted().findFirst().orElseThrow();
        link.error = head -> head.startsWith("GET") && head.contains(refused) ? "403 AccessDenied" : "";

        moveTo(behind(link, s3));

        soon().untilAsserted(() -> {
            assertThat(cluster.chunks(1)).containsExactly(refused);
            assertThat(cluster.alarms(1)).contains(refused).doesNotContain("large content can't", "damaged");
        });
        link.error = head -> "";
        awaitMoved();
    }

    @Test
    void aWriteInFlight_outlastsAChangeOfParameters() throws Exception {
        startInBucket(1);
        byte[] bytes = AcknowledgedFiles.bytes(0, AcknowledgedFiles.BYTES);
        String hash = AcknowledgedFiles.hash(bytes);
        AtomicBoolean changed = new AtomicBoolean();
        link.error = head -> {
            if (head.startsWith("PUT") && head.contains(hash) && !changed.getAndSet(true)) {
                moveTo(behind(link, s3) + "&connections=8");
            }
            return "";
        };

        assertThat(cluster.call(1, "PUT", "/v1/content/f", bytes)).matches(Answer::ok);

        assertThat(changed).isTrue();
        assertThat(cluster.must(1, "GET", "/v1/content/f", "").body()).isEqualTo(bytes);
    }

    @Test
    void aCutFile_leavesItsDisk_whenTheBucketHasTheChunk() throws Exception {
        start(2, false);
        cluster.must(1, "PUT", "/v1/fs/d?type=directory", "");
        Set<String> hashes = Set.of(writeOne(""), writeOne("/d"));
        files.delete("/d", Optional.empty());
        // No repair runs once the first chunk is on its way.
        CompletableFuture<Void> cut = new CompletableFuture<>();
        link.error = head -> {
            if (hashes.stream().anyMatch(head::contains)) {
                cut.join();
            }
            return "";
        };
        moveTo(behind(link, s3));
        try (Stream<Path> all = Files.walk(cluster.directory(2).resolve("content"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 1_000));
            }
        } finally {
            cut.complete(null);
        }

        awaitMoved();

        assertThat(cluster.chunks(2)).isEmpty();
        files.requireReadable(() -> 2);
    }

    @Test
    void aFileThatCannotBeDeleted_isAnAlarm_andTheNextNodeGetsItsTurn() throws Exception {
        start(2, false);
        writeOne("");
        String garbage = new Chunk(new byte[Chunk.HASH_BYTES], 1, 1).name();
        // Not even root can delete a directory that has an entry.
        Path entry = Files.createDirectories(cluster.directory(1).resolve("content/00/" + garbage + "/entry"));

        moveTo(s3.location());

        soon().until(() -> cluster.chunks(2).isEmpty());
        soon().untilAsserted(() -> assertThat(cluster.alarms(1))
                .containsPattern("1 chunks on this node can't be deleted[^\"]*DirectoryNotEmpty[^\"]*" + garbage));
        Files.delete(entry);
        awaitMoved();
    }

    @Test
    void aDiskThatIsAwayAfterTheMove_doesNotOpenItAgain() throws Exception {
        start(2, true);
        writeOne("");
        moveTo(s3.location());
        awaitMoved();
        cluster.stop(2);
        new FaultyDisk(cluster.disks(2).get(0)).unmount();

        cluster.start(2);

        awaitMoved();
    }

    @Test
    void anObjectThatCannotBeRead_stopsNoPackingOfOthers() throws Exception {
        startInBucket(1);
        byte[] first = AcknowledgedFiles.bytes(1, 512 << 10);
        byte[] second = AcknowledgedFiles.bytes(2, first.length);
        byte[] patch = AcknowledgedFiles.bytes(3, 384 << 10);
        String refused = AcknowledgedFiles.hash(first);
        link.error = head -> head.startsWith("GET") && head.contains(refused) ? "403 AccessDenied" : "";
        for (byte[] bytes : new byte[][] {first, second}) {
            String file = "/v1/content/" + AcknowledgedFiles.hash(bytes);
            soon().until(() -> cluster.call(1, "PUT", file, bytes), Answer::ok);
            soon().until(() -> cluster.call(1, "PATCH", file + "?offset=0", patch), Answer::ok);
        }

        String rest = AcknowledgedFiles.hash(Arrays.copyOfRange(second, patch.length, second.length));
        soon().until(() -> s3.chunkHashes(BucketServer.PREFIX).contains(rest));

        assertThat(cluster.alarms(1)).contains(refused).doesNotContain("large content can't");
    }

    @Test
    void theAlarmForALostObject_outlastsARestart() throws Exception {
        startInBucket(1);
        String hash = writeOne("");
        String folder = hash.substring(0, 2);
        try (ObjectStore objects = ObjectStore.open(s3.location())) {
            objects.list(folder, (name, bytes) -> objects.delete(folder + '/' + name));
        }
        assertThat(sweepAround(hash).path("lacking").asInt()).isEqualTo(1);

        cluster.restart(1, PLAIN);

        soon().until(() -> cluster.alarms(1), alarms -> alarms.contains("1 chunks of files are not in the bucket"));
    }
}
