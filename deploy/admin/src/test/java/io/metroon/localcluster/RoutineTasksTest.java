package io.metroon.localcluster;

import static io.metroon.localcluster.OperatedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.localcluster.released.BucketServer;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ContentSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Situations in which a routine task would cost the last copy of a chunk, or history. */
@Tag("full")
@Tag("bucket")
class RoutineTasksTest {
    @TempDir
    Path temporary;

    private OperatedCluster cluster;
    private AcknowledgedFiles files;

    private static ContentSettings keeping(long hours) {
        return new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1L << 30, 3_600_000, 0, 60_000, 0, hours, 0);
    }

    @BeforeEach
    void start() throws IOException {
        cluster = new OperatedCluster(temporary, 3, keeping(1));
        files = new AcknowledgedFiles(cluster);
        cluster.lead(1);
        soon().until(() -> cluster.status().findValuesAsText("contentLacking").equals(List.of("0", "0", "0")));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void twoVotersLeave_onlyWhenTheThirdHasWhatItMissed() throws IOException {
        cluster.pause(3, 4);
        files.write(40, () -> 1, "");
        cluster.resume(3);

        cluster.remove(1);
        cluster.remove(2);

        files.requireReadable(() -> 3);
    }

    @Test
    void aFullVoter_takesNoChunk_emptiesNoTrash_andIsNotReliedOn() {
        cluster.must(1, "PUT", "/v1/fs/d/e?type=directory&parents=true", "");
        cluster.must(1, "DELETE", "/v1/fs/d?recursive=true", "");
        cluster.fill(3, keeping(1));
        files.write(5, () -> 1, "");

        soon().until(
                        () -> cluster.alarms(3),
                        alarms -> alarms.contains("lacks 5 chunks") && alarms.contains("headroom"));
        assertThat(cluster.chunks(3)).isEmpty();
        assertThat(cluster.answered(1, "PATCH", "/v1/cluster/members/2", "{\"role\":\"learner\"}")
                        .toString())
                .startsWith("409")
                .contains("node 3 lacks 5 chunks");
        assertThat(cluster.must(1, "GET", "/v1/trash", "").json().path("items")).hasSize(1);
        files.requireReadable(() -> 3);
    }

    @Test
    void aFullNodeThatGetsNoLog_deletesWhatTheOthersCallGarbage_andNothingElse() {
        cluster.nodes().forEach(node -> cluster.restart(node, keeping(0)));
        cluster.must(1, "PUT", "/v1/fs/d?type=directory&parents=true", "");
        files.write(3, () -> 3, "/d");
        files.write(3, () -> 3, "");
        soon().until(() -> cluster.chunks(3).containsAll(files.hashes()));
        Set<String> before = files.hashes();
        cluster.fill(3, keeping(0));
        cluster.pause(3, 60);

        files.delete("/d", Optional.empty());

        soon().until(
                        () -> cluster.chunks(3).stream()
                                .filter(before::contains)
                                .collect(Collectors.toSet()),
                        files.hashes()::equals);
        assertThat(cluster.call(3, "GET", "/health/ready", "").ok())
                .as("it gets the log again")
                .isFalse();
    }

    @Test
    void anUploadThatOutlastsAReplacement_isAcknowledgedWithAllItsCopies() throws IOException {
        byte[] first = AcknowledgedFiles.bytes(0, Chunk.BYTES_MAX);
        cluster.stop(3);
        HttpURLConnection upload =
                (HttpURLConnection) cluster.uri(1, "/v1/content/slow").toURL().openConnection();
        upload.setRequestMethod("PUT");
        upload.setDoOutput(true);
        upload.setChunkedStreamingMode(0);
        try (OutputStream body = upload.getOutputStream()) {
            body.write(first);
            body.flush();
            soon().until(() -> !cluster.chunks(2).isEmpty());
            FutureTask<Void> replacement = new FutureTask<>(() -> {
                cluster.start(3);
                cluster.replace(2);
                return null;
            });
            new Thread(replacement).start();
            soon().until(() -> {
                // A client that sends nothing is disconnected.
                body.write(0);
                body.flush();
                return replacement.isDone();
            });
            assertThat(replacement).succeedsWithin(Duration.ZERO);
        }

        assertThat(upload.getResponseCode()).isEqualTo(201);
        String hash = AcknowledgedFiles.hash(first);
        assertThat(cluster.nodes())
                .filteredOn(node -> cluster.chunks(node).contains(hash))
                .hasSizeGreaterThan(1);
    }

    @Test
    void theRetryOfAnUpload_isAcknowledgedWithTheCopiesThatItsFirstAttemptLost() throws IOException {
        byte[] bytes = AcknowledgedFiles.bytes(0, AcknowledgedFiles.BYTES);
        String hash = AcknowledgedFiles.hash(bytes);
        Callable<OperatedCluster.Answer> upload =
                () -> cluster.call(1, "PUT", "/v1/content/once", bytes, "Idempotency-Key", "once");
        soon().until(upload, OperatedCluster.Answer::ok);
        soon().until(() -> cluster.chunks(1).contains(hash) && cluster.chunks(2).contains(hash));
        cluster.remove(3);
        // As if only members that left before the command had stored the chunk.
        for (int node : cluster.nodes()) {
            new ClusterDirectory(cluster.directory(node).resolve("content").resolve(hash.substring(0, 2))).delete();
        }

        soon().until(upload, OperatedCluster.Answer::ok);

        assertThat(cluster.answered(2, "GET", "/v1/content/once", "").body()).isEqualTo(bytes);
    }

    @Test
    void chunksThatVanishFromADisk_areAllFetchedAgain_whenOneIsMissed() throws IOException {
        files.write(20, () -> 3, "");
        soon().until(() -> cluster.status().findValuesAsText("contentLacking").equals(List.of("0", "0", "0")));
        Path content = cluster.directory(3).resolve("content");
        // The other two nodes may have acknowledged the last write.
        soon().untilAsserted(() -> {
            assertThat(cluster.chunks(3)).containsAll(files.hashes());
            assertThat(content.resolve("unfinished")).isEmptyDirectory();
        });
        new ClusterDirectory(content).delete();

        cluster.must(3, "GET", "/v1/content/f20", "");

        soon().until(() -> cluster.chunks(3).containsAll(files.hashes()));
    }

    @Test
    void aShorterRetention_countsOnlyWhenAllMembersHaveIt_alsoThoseThatAreDown() {
        files.write(3, () -> 1, "");
        soon().until(() ->
                cluster.must(1, "GET", "/v1/space", "").json().path("keepHours").asInt() == 1);
        cluster.restart(1, keeping(0));
        cluster.restart(2, keeping(0));
        cluster.lead(1);
        soon().until(
                        () -> cluster.alarms(1),
                        alarms -> alarms.contains(
                                "content.keepHours of this node is not used, since that of node 3 keeps"));
        cluster.stop(3);
        files.delete("", Optional.empty());
        // Its alarm comes after several rounds of collection.
        cluster.restart(2, keeping(0));
        soon().until(() -> cluster.alarms(2).contains("content.keepHours"));
        assertThat(cluster.chunks(1)).hasSizeGreaterThanOrEqualTo(3);

        cluster.restart(3, keeping(0));

        soon().until(() -> cluster.nodes().stream()
                .allMatch(node ->
                        cluster.chunks(node).isEmpty() && cluster.alarms(node).equals("[]")));
    }

    @Test
    void aBucketInTheSettings_isTakenUp_whenAMajorityNamesIt() throws Exception {
        try (BucketServer s3 = cluster.startBucket()) {
            ContentSettings inBucket =
                    new ContentSettings("s3", s3.settings(), 1L << 30, 3_600_000, 0, 60_000, 0, 1, 0);
            cluster.restart(1, inBucket);
            files.write(3, () -> 1, "");
            soon().until(() -> cluster.alarms(1).contains("until a majority"));
            assertThat(s3.chunkHashes(BucketServer.PREFIX)).isEmpty();

            cluster.restart(2, inBucket);

            soon().until(() -> cluster.nodes().stream()
                    .allMatch(node -> cluster.chunks(node).isEmpty()
                            && cluster.alarms(node).equals("[]")));
            files.requireReadable(() -> 3);
        }
    }
}
