package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The main guarantees, each tested once on one cluster of real processes. The other tests here stress them, and take
 * longer.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class PromisesTest {
    private static TestCluster cluster;

    @TempDir
    Path temporary;

    @BeforeAll
    static void up() {
        cluster = TestCluster.start(3);
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    private static Http.Answer send(int node, String method, String target, String body, Map<String, String> headers)
            throws IOException {
        Http.Answer answer = cluster.http().send(method, cluster.url(node) + target, body, headers);
        assertThat(answer.status())
                .as("%s %s: %s", method, target, answer.text())
                .isBetween(200, 299);
        return answer;
    }

    private static Http.Answer send(int node, String method, String target) throws IOException {
        return send(node, method, target, "", Map.of());
    }

    @Test
    void everyNode_acceptsWrites_andShowsTheOthers() throws Exception {
        for (int node : cluster.nodes()) {
            send(node, "PUT", "/v1/fs/from-" + node);
        }
        for (int node : cluster.nodes()) {
            assertThat(send(node, "GET", "/v1/fs/?list").json().findValuesAsText("name"))
                    .contains("from-1", "from-2", "from-3");
        }
    }

    @Test
    void theSimulatorAndTheBenchmarks_areOnlyOnTheClassPathOfCommands() throws Exception {
        // What "metroon up" gave a node, and what the launcher gives "metroon node".
        String[] ofUp = ProcessHandle.of(cluster.pid(1))
                .orElseThrow()
                .info()
                .arguments()
                .orElseThrow();
        Path lib = Launcher.home().toRealPath().resolve("lib");
        assertThat(ofUp).containsSequence("-cp", lib + "/*:" + lib + "/s3/*");
        Launcher.Result ofLauncher = Launcher.run(
                Path.of("/usr/bin/env"),
                List.of(
                        "METROON_JAVA_OPTS=-XshowSettings:properties",
                        Launcher.home() + "/bin/metroon",
                        "node",
                        "--help"));
        assertThat(ofLauncher.err())
                .contains("/lib/metroon-node-")
                .doesNotContain("metroon-simulator", "metroon-benchmarks");

        assertThat(Launcher.run("compare", "--help").out()).contains("Usage: metroon compare");
    }

    /** Before the tests that delete directories: housekeeping after them would change the digests of both clusters. */
    @Test
    @Order(1)
    void restore_toAClusterOfAnotherSize_givesTheSameDigest() throws Exception {
        send(1, "PUT", "/v1/content/kept", "content", Map.of());
        Path file = temporary.resolve("backup");
        String digest = "";
        // A new cluster may still raise its feature level.
        while (!cluster.awaitEqualDigests().equals(digest)) {
            digest = cluster.awaitEqualDigests();
            Files.deleteIfExists(file);
            cluster.run("backup", file.toString());
        }
        try (TestCluster restored = TestCluster.in(temporary.resolve("restored"), 1)) {
            Launcher.Result restore = Launcher.run(
                    "restore", file.toString(), "--data", restored.directory().toString(), "--nodes", "1");
            assertThat(restore.exit()).as(restore.err()).isZero();
            restored.up();
            assertThat(restored.awaitEqualDigests().split(" ", 2)[1]).isEqualTo(digest.split(" ", 2)[1]);
            assertThat(restored.http()
                            .send("GET", restored.url(1) + "/v1/content/kept")
                            .text())
                    .isEqualTo("content");
        }
    }

    @Test
    void webDav_createsWritesListsMovesAndDeletes_eachAtAnotherNode() throws Exception {
        send(1, "MKCOL", "/dav/notes");
        send(2, "PUT", "/dav/notes/a", "content", Map.of());
        send(3, "MOVE", "/dav/notes/a", "", Map.of("Destination", "/dav/notes/b"));
        assertThat(send(1, "PROPFIND", "/dav/notes/", "", Map.of("Depth", "1")).text())
                .contains("/dav/notes/b")
                .doesNotContain("/dav/notes/a");
        assertThat(send(2, "GET", "/dav/notes/b").text()).isEqualTo("content");
        send(3, "DELETE", "/dav/notes/");
        assertThat(cluster.http().send("GET", cluster.url(1) + "/dav/notes/").status())
                .isEqualTo(404);
    }

    @Test
    void webHdfs_createsWritesListsRenamesAndDeletes_eachAtAnotherNode() throws Exception {
        String logs = "/webhdfs/v1/logs";
        send(1, "PUT", logs + "?op=MKDIRS");
        String bytes = send(2, "PUT", logs + "/a?op=CREATE&noredirect=true")
                .json()
                .path("Location")
                .asText();
        assertThat(cluster.http()
                        .send("PUT", bytes, "content", Map.of("Content-Type", "application/octet-stream"))
                        .status())
                .isEqualTo(201);
        send(3, "PUT", logs + "/a?op=RENAME&destination=/logs/b");
        assertThat(send(1, "GET", logs + "?op=LISTSTATUS").json().findValuesAsText("pathSuffix"))
                .containsExactly("b");
        assertThat(send(2, "GET", logs + "/b?op=GETFILESTATUS")
                        .json()
                        .path("FileStatus")
                        .path("length")
                        .asInt())
                .isEqualTo("content".length());
        assertThat(send(3, "DELETE", logs + "?op=DELETE&recursive=true")
                        .json()
                        .path("boolean")
                        .asBoolean())
                .isTrue();
    }
}
