package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.testing.LiveFiles;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that write an archive. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class ArchivingNodesTest {
    private static final String LARGE = "x".repeat(100_000);

    private final ConditionFactory soon =
            Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions();

    @TempDir
    Path archive;

    @Test
    void aLeaderThatStops_archivesItsLastChanges_withoutListingTheLog(Vertx vertx, @TempDir Path directory)
            throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, directory);
        NodeConfig node = nodes.found(1).get(0).withArchive(new ArchiveSettings(archive.toString(), 60, 0, 0, 0));
        String deployed = nodes.deploy(node);
        soon.until(() -> nodes.send(node, "GET", "/metrics")
                .body()
                .lines()
                .anyMatch(line -> line.matches("metroon_archive_unbroken_since_seconds [0-9].*")));
        // From now on a listing fails.
        Path loop = Files.createDirectories(archive.resolve("log")).resolve("loop");
        Files.createSymbolicLink(loop, loop);
        HttpResponse<String> put =
                soon.until(() -> nodes.send(node, "PUT", "/v1/content/f", LARGE), reply -> reply.statusCode() < 300);

        vertx.undeploy(deployed).await();

        Files.delete(loop);
        assertThat(newestRestorable())
                .isGreaterThanOrEqualTo(
                        put.headers().firstValueAsLong("Metroon-Revision").orElseThrow());
        assertThat(archive.resolve("chunks")).isNotEmptyDirectory();
    }

    @Test
    void aChunkThatIsKnownAsLost_stopsNoBase_whileAMemberIsDown(Vertx vertx, @TempDir Path directory) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, directory);
        ContentSettings eager = new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1L << 30, 600_000, 0, 100, 0);
        List<NodeConfig> cluster = nodes.found(3).stream()
                .map(node -> new NodeConfig(node.node(), node.data(), node.members(), 0, null, eager))
                .toList();
        List<NodeDirectory> homes =
                cluster.stream().map(node -> new NodeDirectory(node.data())).toList();
        List<String> deployed = cluster.stream().map(nodes::deploy).toList();
        soon.until(
                () -> nodes.send(cluster.get(0), "PUT", "/v1/content/f", LARGE).statusCode() < 300);
        soon.until(() -> !deleteChunks(homes) && homes.stream().allMatch(ArchivingNodesTest::knowsALoss));
        deployed.forEach(id -> vertx.undeploy(id).await());

        List<String> majority = cluster.subList(0, 2).stream()
                .map(node -> nodes.deploy(node.withArchive(new ArchiveSettings(archive.toString(), 1, 0, 0, 0))))
                .toList();

        try {
            soon.alias("a base").until(() -> newestRestorable() > 0);
            assertThat(archive.resolve("lost")).isNotEmptyDirectory();
        } finally {
            majority.forEach(id -> vertx.undeploy(id).await());
        }
    }

    /** Returns whether there were any. */
    private static boolean deleteChunks(List<NodeDirectory> homes) throws IOException {
        List<Path> chunks = new ArrayList<>();
        homes.forEach(home -> chunks.addAll(LiveFiles.chunks(home.content())));
        for (Path chunk : chunks) {
            Files.deleteIfExists(chunk);
        }
        return !chunks.isEmpty();
    }

    private static boolean knowsALoss(NodeDirectory home) {
        String[] parts = home.lostChunks().toFile().list((in, name) -> name.length() == 2);
        return parts != null && parts.length > 0;
    }

    private long newestRestorable() throws IOException {
        try (Archive opened = Archive.open(archive.toString())) {
            return History.of(opened, null).ranges().stream()
                    .mapToLong(range -> range.to())
                    .reduce(0, Math::max);
        }
    }
}
