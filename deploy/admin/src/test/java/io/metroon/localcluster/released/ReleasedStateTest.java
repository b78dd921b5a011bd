package io.metroon.localcluster.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.node.MetroonNode;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.S3ServerSettings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The directories, backups and archives of the releases open with their digests, and answer as the releases did. */
class ReleasedStateTest {
    private static final byte[] NO_BODY = {};

    @TempDir
    Path temporary;

    private final Vertx vertx = Vertx.vertx();
    private final int port = Gateway.freePorts();

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    @Tag("full")
    void dataDirectories_replayToTheSameDigest_andGoOnAtTheNewestLevel() throws Exception {
        requireDataDirectories(Release.newest());
    }

    @ParameterizedTest
    @MethodSource("io.metroon.localcluster.released.Release#earlier")
    @Tag("full")
    void soDoThoseOfEarlierReleases(Release release) throws Exception {
        requireDataDirectories(release);
    }

    private void requireDataDirectories(Release release) throws Exception {
        release.unpack("node-", temporary);
        String first = start(1, 2, temporary);
        await().atMost(Gateway.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(root(release).state())
                        .isEqualTo(facts(release).get("node").asText()));
        requireAnswers(facts(release).path("answersAlone"), "Metroon-Read", "stale");
        if (release.compareTo(Release.LEVEL_13) >= 0) {
            assertThat(root(release)
                            .call("GET", "/v1/space", "")
                            .get("keepHours")
                            .asInt())
                    .as("the setting of node 2, which is down")
                    .isEqualTo(Recorder.KEEP_HOURS);
        }
        start(2, 2, temporary);
        requireEverything(release);

        if (facts(release).has("s3")) {
            try (S3Objects objects = S3Objects.of(root(release), facts(release).at("/s3/key"))) {
                assertThat(objects.list()).isNotEmpty();
            }
        }
        // Members of the first release know no snapshots.
        await().atMost(Gateway.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> root(release).call("POST", "/v1/snapshots/logs?name=upgraded", "") != null);
        vertx.undeploy(first).await();
        start(1, 2, temporary);
        root(release).awaitReady();
        requireAnswers(facts(release).get("answers"));
        await().atMost(Gateway.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                root(release).call("GET", "/v1/cluster", "").findValuesAsText("digest"))
                        .hasSize(2)
                        .containsOnly(root(release).state().replaceFirst(".* ", "")));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aBackup_hasItsDigest_andIsRestoredWhole(Release release) throws Exception {
        release.unpack("backup", temporary);
        requireMembers("verify", facts(release).get("backup"), metroon("verify", "backup"));
        restore("backup");
        requireEverything(release);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEVEL_1")
    void anArchive_replaysToItsDigest_andIsRestoredWhole(Release release) throws Exception {
        release.unpack("archive", temporary);
        // A drill compares the digest after each entry.
        JsonNode drill = metroon("drill", "archive");
        for (String member : List.of("revision", "digest", "files", "directories", "contentChunks")) {
            assertThat(drill.get(member))
                    .as(member)
                    .isNotNull()
                    .isEqualTo(facts(release).get("archive").get(member));
        }
        // The rollback is not yet written at this revision.
        restore("archive", "--at", facts(release).at("/backup/revision").asText());
        requireEverything(release);
    }

    @ParameterizedTest
    @EnumSource(from = "LEVEL_12")
    @Tag("full")
    void aClusterInABucket_hasItsFiles_whileItsUpgradeIsHeld_andAfterwards(Release release) throws Exception {
        try (BucketServer bucket = bucketOf(release)) {
            Gateway node = new Gateway(port, "");
            Path cluster = temporary.resolve("in-bucket");
            ContentSettings usual = ContentSettings.DEFAULT;
            // Without a cache, each read reaches the bucket.
            start(
                    1,
                    1,
                    cluster,
                    new ContentSettings(
                            "s3",
                            bucket.settings(),
                            usual.fileBytesMax(),
                            usual.chunkLifeMillis(),
                            usual.lingerMillis(),
                            usual.sweepMillis(),
                            0,
                            usual.keepHours(),
                            0));
            node.awaitReady();
            requireAnswers(facts(release).get("answersInBucket"));
            requireHeld(node, release);

            Commands metroon = Commands.ofThisBuild(temporary);
            String endpoint = "--endpoints=http://127.0.0.1:" + port;
            assertThat(metroon.output("upgrade", "finalize", endpoint)).contains("level " + FeatureLevel.NEWEST);
            metroon.output("space", "sweep", endpoint);
            requireAnswers(facts(release).get("answersInBucket"));
        }
    }

    @ParameterizedTest
    @EnumSource(from = "LEVEL_12")
    @Tag("full")
    void aBackupWithoutContent_isRestoredOverItsBucket_andStaysHeld(Release release) throws Exception {
        try (BucketServer bucket = bucketOf(release)) {
            String recipient =
                    new X25519KeyPairGenerator().generateKeyPair().getPublic().toString();
            assertThatThrownBy(
                            () -> restore("in-bucket/backup", "--bucket", bucket.location(), "--recipient", recipient))
                    .hasMessageContaining("which has no encryption");

            restore("in-bucket/backup", "--bucket", bucket.location());
            Gateway node = new Gateway(port, "");
            node.awaitReady();
            requireAnswers(facts(release).get("answersInBucket"));
            requireHeld(node, release);
        }
    }

    private BucketServer bucketOf(Release release) throws Exception {
        release.unpack("in-bucket/", temporary);
        BucketServer bucket = BucketServer.start(vertx, temporary);
        Path objects = temporary.resolve("in-bucket/objects");
        for (Path object : Recorder.files(objects)) {
            bucket.objects().put(objects.relativize(object).toString(), Files.readAllBytes(object));
        }
        return bucket;
    }

    /** Through several rounds of the leader's housekeeping. */
    private static void requireHeld(Gateway node, Release release) {
        await().during(Duration.ofSeconds(2))
                .atMost(Gateway.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                "LEVEL_" + node.call("GET", "/v1/cluster", "").get("featureLevel"))
                        .isEqualTo(release.name()));
    }

    private static JsonNode facts(Release release) throws IOException {
        return Gateway.JSON.readTree(release.file(Release.FACTS).toFile());
    }

    private Gateway root(Release release) {
        return new Gateway(port, release == Release.LEVEL_1 ? "" : Recorder.basic("root"));
    }

    private JsonNode metroon(String command, String source, String... options) throws Exception {
        List<String> words =
                new ArrayList<>(List.of(command, temporary.resolve(source).toString(), "--json"));
        words.addAll(List.of(options));
        return Gateway.JSON.readTree(Commands.ofThisBuild(temporary).output(words.toArray(String[]::new)));
    }

    private void restore(String source, String... options) throws Exception {
        Path cluster = temporary.resolve("restored");
        List<String> words = new ArrayList<>(List.of("--nodes", "1", "--data", cluster.toString()));
        words.addAll(List.of(options));
        metroon("restore", source, words.toArray(String[]::new));
        start(1, 1, cluster);
    }

    private String start(int node, int nodes, Path cluster) {
        return start(node, nodes, cluster, ContentSettings.DEFAULT);
    }

    private String start(int node, int nodes, Path cluster, ContentSettings content) {
        List<NodeConfig.Addresses> members = IntStream.range(0, nodes)
                .mapToObj(i ->
                        new NodeConfig.Addresses(i + 1, Address.loopback(port + i), Address.loopback(port + 100 + i)))
                .toList();
        NodeConfig config = new NodeConfig(node, cluster.resolve("node-" + node), members, 0, null, content);
        S3ServerSettings s3 = new S3ServerSettings(new Gateway(port + node - 1, "").s3Port(), null, null, null);
        // S3 needs the shared secret, which the first release lacks.
        boolean hasSecret = Files.exists(config.data().resolve("secret"));
        return vertx.deployVerticle(new MetroonNode(config.withS3(hasSecret ? s3 : null)))
                .await();
    }

    private void requireEverything(Release release) throws Exception {
        Gateway root = root(release);
        root.awaitReady();
        if (release.compareTo(Release.LEVEL_11) >= 0) {
            root.endLeases();
            root.require("PUT", "/v1/fs/delegated/new", NO_BODY);
            assertThat(root.send("PUT", "/v1/fs/posix/beyond-the-quota", NO_BODY)
                            .statusCode())
                    .isEqualTo(507);
        }
        if (release != Release.LEVEL_1) {
            await().atMost(Gateway.TIMEOUT).until(() -> !root.isRestoring("/big"));
            assertThat(root.text("/webhdfs/v1/big?op=GETCONTENTSUMMARY"))
                    .contains("\"fileCount\":" + Recorder.RESTORED + ",");
            assertThat(root.text("/v1/snapshots/scheduled")).contains("\"everySeconds\":86400", "\"keep\":30");
            root.call("POST", "/v1/undelete", "{'path':'/deleted'}");
            assertThat(root.text("/v1/content/deleted/file")).isEqualTo("from the trash");
        }
        requireAnswers(facts(release).get("answers"));
        if (facts(release).has("s3")) {
            // A restored cluster has other keys.
            try (S3Objects objects = S3Objects.of(root, S3Objects.newKey(root))) {
                objects.require(facts(release).get("s3"));
                if (release.compareTo(Release.LEVEL_13) >= 0) {
                    objects.requireSettings(root);
                }
            }
        }
        if (release.compareTo(Release.LEVEL_13) >= 0) {
            root.require("PUT", "/v1/fs/walked/new", NO_BODY);
            try (CsiController controller = CsiController.of(Commands.ofThisBuild(temporary), temporary, root)) {
                controller.requireWritten(root);
            }
        }
        String lock = facts(release).get("lock").asText();
        assertThat(root.send("PUT", "/v1/fs/jobs/new", NO_BODY).statusCode()).isEqualTo(423);
        root.require("PUT", "/v1/fs/jobs/new", NO_BODY, "Metroon-Lock-Token", lock);
        assertThat(root.send("PUT", "/v1/fs/logs/once", NO_BODY).statusCode()).isEqualTo(409);
        // Sent by nobody, before there were users.
        if (release == Release.LEVEL_1) {
            root.require("PUT", "/v1/fs/logs/once", NO_BODY, "Idempotency-Key", "recorded");
        }
    }

    private void requireAnswers(JsonNode reads, String... headers) throws Exception {
        for (JsonNode read : reads) {
            String path = read.get("path").asText();
            Gateway gateway = new Gateway(port, read.get("authorization").asText());
            requireMembers(path, read.get("answer"), gateway.answer(path, headers));
        }
    }

    /** Objects may have gained members. */
    private static void requireMembers(String where, JsonNode recorded, JsonNode now) {
        if (recorded.isObject()) {
            recorded.properties()
                    .forEach(member -> requireMembers(
                            where + " " + member.getKey(), member.getValue(), now.path(member.getKey())));
        } else if (recorded.isArray()) {
            assertThat(now.size()).as(where).isEqualTo(recorded.size());
            for (int i = 0; i < recorded.size(); i++) {
                requireMembers(where + " " + i, recorded.get(i), now.get(i));
            }
        } else {
            assertThat(now.toString()).as(where).isEqualTo(recorded.toString());
        }
    }
}
