package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.node.config.ContentSettings;
import io.metroon.testing.Effort;
import io.metroon.testing.FaultyDisk;
import io.metroon.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator who takes each step as soon as the cluster allows it, while a client writes. Each status that the operator reads is compared
 * with the disks and the bucket. A seed draws the steps; their timing is that of real threads.
 */
class OperatorTest {
    private static final String MISTYPED = "mistyped";

    @TempDir
    Path temporary;

    private enum Step {
        ADD,
        REMOVE,
        REPLACE,
        WIPE,
        FILL,
        READ_ONLY,
        VANISH,
        HANG,
        PAUSE,
        MISCONFIGURE,
        SNAPSHOT,
        DELETE,
        BACKUP,
        MOVE
    }

    static LongStream seeds() {
        return Seeds.of("operator", Effort.of(1, 3));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void noAcknowledgedByteIsLost_andEachStatusIsTrue(long seed) throws Exception {
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        for (int round = Effort.of(1, 4); round > 0; round--) {
            steps.addAll(EnumSet.complementOf(EnumSet.of(Step.MOVE, Step.HANG)));
        }
        // A hang takes 18 s to show.
        steps.addAll(Collections.nCopies(Effort.of(0, 1, 1), Step.HANG));
        Collections.shuffle(steps, random);
        // Late, since disks matter no more afterwards.
        steps.add(steps.size() - 1 - random.nextInt(steps.size() / 3), Step.MOVE);
        steps.subList(Effort.of(2, steps.size(), steps.size()), steps.size()).clear();

        ContentSettings settings = settings(ContentSettings.EMBEDDED, Map.of(), random.nextInt(2));
        try (OperatedCluster cluster = new OperatedCluster(temporary, 3, settings, true);
                BucketServer s3 = cluster.startBucket()) {
            new Operator(random, cluster, settings, s3).run(steps);
        }
    }

    /** Sweeps keep their default, so nothing here can rely on one. */
    private static ContentSettings settings(String store, Map<String, String> ofStore, long keepHours) {
        return new ContentSettings(store, ofStore, 1L << 30, 3_600_000, 0, 60_000, 0, keepHours, 0);
    }

    private final class Operator {
        private final Random random;
        private final OperatedCluster cluster;
        private final ContentSettings settings;
        private final BucketServer s3;
        private final AcknowledgedFiles files;
        private volatile boolean isIdle;
        private boolean moved;
        private int misconfigured;
        private int directories;
        private long deletedBytes;

        Operator(Random random, OperatedCluster cluster, ContentSettings settings, BucketServer s3) {
            this.random = random;
            this.cluster = cluster;
            this.settings = settings;
            this.s3 = s3;
            files = new AcknowledgedFiles(cluster);
        }

        void run(List<Step> steps) throws Exception {
            OperatedCluster.soon()
                    .until(
                            this::status,
                            now -> now.findValuesAsText("contentLacking").equals(List.of("0", "0", "0")));
            ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
            try {
                Future<?> writing = client.scheduleWithFixedDelay(
                        () -> {
                            if (!isIdle) {
                                files.tryWrite(cluster.any(), "");
                            }
                        },
                        0,
                        250,
                        TimeUnit.MILLISECONDS);
                for (Step step : steps) {
                    int node =
                            cluster.nodes().get(random.nextInt(cluster.nodes().size()));
                    System.out.println(step + " at node " + node);
                    take(step, node);
                    status();
                }
                assertThat(writing).isNotDone();
            } finally {
                client.shutdown();
                assertThat(client.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            }
            awaitSpareDisk();
            files.requireReadable(cluster::any);
            assertThat(s3.chunkHashes(MISTYPED))
                    .as("chunks under the mistyped prefix")
                    .isEmpty();
            OperatedCluster.soon()
                    .until(
                            () -> cluster.must(cluster.any(), "GET", "/v1/space", "")
                                    .json(),
                            space -> space.path("waitingBytes").asLong() >= settings.keepHours() * deletedBytes);
        }

        private JsonNode status() {
            return files.auditedStatus(() -> moved ? s3.chunkHashes(BucketServer.PREFIX) : Set.of());
        }

        private void awaitSpareDisk() { // Each audit lists the bucket.
            OperatedCluster.soon()
                    .pollInterval(Duration.ofMillis(moved ? 1_000 : 50))
                    .until(this::status, now -> now.path("disksMayBeLost").asInt() > 0);
        }

        private void take(Step step, int node) throws Exception {
            switch (step) {
                case ADD -> {
                    if (cluster.nodes().size() == 5) {
                        cluster.remove(node);
                    }
                    cluster.add(settings);
                }
                case REMOVE -> {
                    cluster.remove(node);
                    if (cluster.nodes().size() < 3) {
                        cluster.add(settings);
                    }
                }
                case REPLACE -> cluster.replace(node);
                case WIPE -> {
                    awaitSpareDisk();
                    cluster.wipe(node);
                    writeWithout(node, 3);
                    cluster.readmit(node);
                }
                case FILL -> {
                    cluster.fill(node, settings);
                    writeWithout(node, 10);
                    requireNoSpare(node);
                    cluster.restart(node, settings);
                }
                case READ_ONLY -> {
                    FaultyDisk disk = new FaultyDisk(cluster.directory(node));
                    disk.turnReadOnly();
                    writeWithout(node, 3);
                    awaitAlarm(node, "has failed", true);
                    requireNoSpare(node);
                    disk.heal();
                    awaitAlarm(node, "has failed", false);
                }
                case VANISH, HANG -> loseDisk(step == Step.HANG);
                case PAUSE -> {
                    cluster.pause(node, 2);
                    // More than wait for a member that hangs.
                    writeWithout(node, 20);
                    cluster.resume(node);
                }
                case MISCONFIGURE -> misconfigure(node);
                case SNAPSHOT -> {
                    String directory = filledDirectory();
                    OperatedCluster.soon()
                            .until(
                                    () -> cluster.call(
                                            cluster.any(), "POST", "/v1/snapshots" + directory + "?name=s", ""),
                                    answer -> answer.ok() || answer.status() == 409);
                    files.delete(directory, Optional.of("s"));
                }
                case DELETE -> delete();
                case BACKUP -> backUp(node);
                case MOVE -> {
                    moved = true;
                    cluster.must(node, "POST", "/v1/space/move", "{\"to\":\"" + s3.location() + "\"}");
                }
            }
        }

        /** The others must be a majority without as many more as the status allows to lose. */
        private void requireNoSpare(int node) {
            int voters = cluster.nodes().size();
            assertThat(status().path("disksMayBeLost").asInt())
                    .as("with node %s unable to write", node)
                    .isLessThanOrEqualTo(voters - 1 - (voters / 2 + 1));
        }

        private void awaitAlarm(int node, String words, boolean raised) {
            OperatedCluster.soon().until(() -> {
                cluster.rehearseRemoval(other(node));
                return cluster.alarms(node).contains(words) == raised;
            });
        }

        /** One of a node's two disks for content fails, and is swapped or comes back. */
        private void loseDisk(boolean hangs) throws Exception {
            while (cluster.nodes().stream().allMatch(node -> cluster.disks(node).isEmpty())) {
                cluster.replace(cluster.any());
            }
            int node = cluster.nodes().stream()
                    .filter(some -> !cluster.disks(some).isEmpty())
                    .findFirst()
                    .orElseThrow();
            FaultyDisk disk = new FaultyDisk(cluster.disks(node).get(random.nextInt(2)));
            awaitSpareDisk();
            awaitAlarm(node, disk.path() + " ", false);
            if (hangs) {
                isIdle = true;
                disk.hang();
                awaitAlarm(node, disk.path() + " hangs", true);
                isIdle = false;
                files.write(3, () -> node, "");
                status();
                disk.heal();
            } else {
                disk.unmount();
                awaitAlarm(node, disk.path() + " is not mounted", true);
                files.write(3, () -> node, "");
                status();
                assertThat(disk.path()).isEmptyDirectory();
                FaultyDisk.create(disk.path());
            }
        }

        private int other(int node) {
            return cluster.nodes().stream()
                    .filter(number -> number != node)
                    .findFirst()
                    .orElseThrow();
        }

        private void writeWithout(int node, int count) {
            files.write(count, () -> other(node), "");
        }

        /** One node at a time names another bucket, keeps no dead chunks, and leads. */
        private void misconfigure(int node) {
            if (cluster.nodes().contains(misconfigured)) {
                cluster.restart(misconfigured, settings);
            }
            misconfigured = node;
            Map<String, String> bucket = new HashMap<>(s3.settings());
            bucket.put("prefix", MISTYPED);
            cluster.restart(node, settings("s3", bucket, 0));
            cluster.lead(node);
            files.write(3, () -> node, "");
            delete();
            OperatedCluster.soon().until(() -> cluster.alarms(node), alarms -> alarms.contains("node.yaml names"));
        }

        private void delete() {
            files.delete(filledDirectory(), Optional.empty());
            deletedBytes += 3 * AcknowledgedFiles.BYTES;
        }

        private String filledDirectory() {
            String directory = "/d" + ++directories;
            cluster.must(cluster.any(), "PUT", "/v1/fs" + directory + "?type=directory&parents=true", "");
            files.write(3, cluster::any, directory);
            return directory;
        }

        private void backUp(int node) throws Exception {
            int acknowledged = files.hashes().size();
            Path backup = Files.write(
                    temporary.resolve("backup"),
                    cluster.must(node, "GET", "/v1/backup", "").body());
            assertThat(BackupCheck.check(backup, (done, all) -> {}).held().chunks())
                    .isGreaterThanOrEqualTo(acknowledged);
        }
    }
}
