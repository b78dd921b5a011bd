package io.metroon.localcluster;

import static io.metroon.localcluster.OperatedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Snapshots;
import io.metroon.client.Space;
import io.metroon.client.Versions;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.node.config.ContentSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the administration of a cluster can do to a locked snapshot, with and without access to the servers. */
@Tag("full")
@Tag("failures")
class LockedClusterTest {
    private static final String SNAPSHOT = "/v1/snapshots/?name=s";
    private static final String THIRD = "/v1/cluster/members/3";

    @TempDir
    Path temporary;

    private OperatedCluster cluster;
    private AcknowledgedFiles files;

    private static ContentSettings bounded(long days) {
        return new ContentSettings(
                ContentSettings.EMBEDDED, Map.of(), 1L << 30, 3_600_000, 0, 60_000, 0, 0, 0, List.of(), days);
    }

    @BeforeEach
    void start() throws IOException {
        // A member that stops before it has declared its bound counts with the default.
        cluster = new OperatedCluster(temporary, 3, bounded(ContentSettings.DEFAULT.lockDaysMax()));
        files = new AcknowledgedFiles(cluster);
    }

    private void lockTheOnlyCopyOfAFile() {
        files.write(1, () -> 1, "");
        cluster.answered(1, "POST", SNAPSHOT, "");
        cluster.must(1, "PATCH", SNAPSHOT, "{\"lockSeconds\":86400}");
        files.delete("", Optional.of("s"));
        soon().until(() ->
                cluster.nodes().stream().allMatch(node -> cluster.chunks(node).containsAll(files.hashes())));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private void requireForbidden(String method, String target, String json, String why) {
        assertThat(cluster.answered(1, method, target, json).toString())
                .startsWith("403")
                .contains(why);
    }

    private void permit(Duration ago) throws IOException {
        for (int node = 1; node <= 3; node++) {
            Path file = Files.writeString(cluster.directory(node).resolve("allow-risk-to-locks"), "");
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(ago)));
        }
    }

    @Test
    void aLowerBound_freesFullDisks_onceEveryMemberHasIt() {
        lockTheOnlyCopyOfAFile();
        cluster.restart(1, bounded(0));
        cluster.restart(2, bounded(0));
        cluster.stop(3);
        soon().until(() ->
                cluster.alarms(1).contains("content.lockDaysMax of this node is not used, since that of node 3"));
        requireForbidden("DELETE", SNAPSHOT, "", "is locked until");
        requireForbidden("DELETE", THIRD, "", "a lower content.lockDaysMax");
        files.requireReadable(() -> 2);

        cluster.nodes().forEach(node -> cluster.fill(node, bounded(0)));

        soon().until(() ->
                !cluster.must(1, "GET", "/v1/snapshots/", "").toString().contains("lockedUntil"));
        cluster.answered(1, "DELETE", SNAPSHOT, "");
        soon().until(() ->
                cluster.nodes().stream().allMatch(node -> Collections.disjoint(cluster.chunks(node), files.hashes())));
    }

    @Test
    void aMember_leavesWithoutThePermit_onlyIfThatRisksNothing() throws IOException {
        lockTheOnlyCopyOfAFile();
        requireForbidden("DELETE", THIRD, "", "is a running voter");
        requireForbidden("PATCH", THIRD, "{\"role\":\"learner\"}", "is a running voter");
        cluster.stop(3);
        cluster.must(1, "DELETE", THIRD + "?dryRun=true", "");

        for (int node : List.of(1, 2)) {
            for (String hash : files.hashes()) {
                new ClusterDirectory(cluster.directory(node).resolve("content").resolve(hash.substring(0, 2))).delete();
            }
        }
        String id = cluster.answered(1, "DELETE", THIRD, "").toString().replaceAll(".*acceptLoss=(\\w+).*", "$1");
        requireForbidden("DELETE", THIRD + "?acceptLoss=" + id, "", "the content of node 3");
        requireForbidden("DELETE", THIRD + "?giveUpContent=true", "", "the content of node 3");
        permit(Duration.ZERO);
        cluster.must(1, "DELETE", THIRD + "?giveUpContent=true", "");
    }

    @Test
    void aBucket_getsLockedBytes_onlyWithARecentPermit() throws Exception {
        lockTheOnlyCopyOfAFile();
        try (BucketServer s3 = cluster.startBucket()) {
            String move = "{\"to\":\"" + s3.location() + "\"}";
            requireForbidden("POST", "/v1/space/move", move, "allow-risk-to-locks");
            permit(Duration.ZERO);
            cluster.must(1, "POST", "/v1/space/move", move);
            soon().until(() -> s3.chunkHashes(BucketServer.PREFIX).containsAll(files.hashes()));

            files.requireReadable(() -> 2);
            requireForbidden("DELETE", SNAPSHOT, "", "is locked until");
            assertThat(cluster.answered(1, "GET", "/v1/cluster/loss?node=3", "").toString())
                    .contains("ENOTSUP");
            permit(Duration.ofHours(2));
            requireForbidden("POST", "/v1/space/move", move.replace("?", "?region=other&"), "a move");
            requireForbidden("POST", "/v1/space/take-over?force=true", "", "a take-over");
        }
    }

    @Test
    void aDefaultLock_guardsOldFiles_beforeAnyLockIsMade() {
        files.write(1, () -> 1, "");
        cluster.must(1, "DELETE", THIRD + "?dryRun=true", "");
        try (MetroonClient client =
                MetroonClient.builder().endpoints(cluster.uri(1, "").toString()).build()) {
            client.blocking()
                    .versions()
                    .set(
                            MetroonPath.ROOT,
                            Versions.Settings.of(Versions.State.ENABLED)
                                    .lock(Duration.ofDays(1), Versions.LockMode.COMPLIANCE));
        }

        requireForbidden("DELETE", THIRD, "", "is a running voter");
    }

    @Test
    void aLock_isListedAsEnded_withoutAnotherEntry() {
        lockTheOnlyCopyOfAFile();
        try (MetroonClient client =
                MetroonClient.builder().endpoints(cluster.uri(1, "").toString()).build()) {
            Snapshots snapshots = client.blocking().snapshots();
            Snapshots.Snapshot brief =
                    snapshots.createLocked(MetroonPath.ROOT, Optional.empty(), false, Duration.ofSeconds(2));
            assertThat(brief.lockedUntil()).contains(brief.created().plusSeconds(2));

            soon().until(() -> snapshots.list(MetroonPath.ROOT).stream()
                            .filter(one -> one.lockedUntil().isPresent())
                            .count()
                    == 1);
        }
    }

    @Test
    void aLockedVersion_movesToABucket_outlastsTheCollector_andGoesWithTheBound() throws Exception {
        lockTheOnlyCopyOfAFile();
        MetroonPath file = MetroonPath.of("/kept");
        byte[] bytes = AcknowledgedFiles.bytes(100, AcknowledgedFiles.BYTES);
        String hash = AcknowledgedFiles.hash(bytes);
        try (BucketServer s3 = cluster.startBucket();
                MetroonClient client = MetroonClient.builder()
                        .endpoints(cluster.uri(1, "").toString())
                        .build()) {
            Versions versions = client.blocking().versions();
            versions.set(
                    MetroonPath.ROOT,
                    Versions.Settings.of(Versions.State.ENABLED)
                            .lock(Duration.ofDays(1), Versions.LockMode.COMPLIANCE));
            assertThat(cluster.call(1, "PUT", "/v1/content/kept", bytes).ok()).isTrue();
            long id = versions.list(file).findFirst().orElseThrow().id();
            cluster.must(1, "PUT", "/dav/kept", "overwritten");
            permit(Duration.ZERO);
            client.blocking().space().move(s3.location());
            soon().until(() -> cluster.nodes().stream()
                    .noneMatch(node -> cluster.chunks(node).contains(hash)));

            assertThat(versions.purge(file, Instant.now(), true).skipped()).isOne();
            // It is refused until the move has ended.
            soon().ignoreException(RefusedException.class)
                    .until(() -> client.blocking()
                                    .space()
                                    .sweep(Integer.parseInt(hash.substring(0, 2), 16))
                                    .kept()
                            > 0);
            soon().untilAsserted(
                            () -> assertThat(client.blocking().space().status().history())
                                    .isEqualTo(new Space.History(
                                            bytes.length, bytes.length, 1, OptionalLong.of(AcknowledgedFiles.BYTES))));
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            versions.read(file, id, read);
            assertThat(read.toByteArray()).isEqualTo(bytes);
            assertThat(client.blocking().space().check(file, true, page -> {}).bytes())
                    .isEqualTo(bytes.length);

            cluster.nodes().forEach(node -> cluster.restart(node, bounded(0)));
            soon().until(() -> versions.purge(file, Instant.now(), false).removed() == 1);
            assertThat(versions.status(file).bytes()).isZero();
        }
    }
}
