package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.node.config.NodeConfig;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** How a real node makes room. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class LowDiskTrashTest {
    @Test
    void theTrash_isShownInMetrics_andEmptiesItselfWhenTheDiskIsLow(Vertx vertx, @TempDir Path directory)
            throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, directory);
        NodeConfig node = nodes.found(1).get(0);
        String deployed = nodes.deploy(node);
        nodes.awaitReady(node);
        ConditionFactory soon = Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions();
        soon.until(() -> nodes.send(node, "DELETE", "/v1/trash").statusCode() == 204);
        nodes.send(node, "PUT", "/v1/fs/a/b/c?type=directory&parents=true");
        nodes.send(node, "DELETE", "/v1/fs/a?recursive=true");
        soon.until(() -> nodes.send(node, "GET", "/metrics").body().contains("metroon_retained_trash_entries 3"));
        vertx.undeploy(deployed).await();

        // No disk has so much headroom.
        String low =
                nodes.deploy(new NodeConfig(1, node.data(), node.members(), Integer.MAX_VALUE, null, node.content()));

        soon.until(() -> nodes.send(node, "GET", "/v1/trash").body().contains("\"items\":[]"));
        vertx.undeploy(low).await();
    }

    @Test
    void aRestoreThatALowDiskHasPaused_isAnAlarm(Vertx vertx, @TempDir Path directory) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, directory);
        NodeConfig node = nodes.found(1).get(0);
        String deployed = nodes.deploy(node);
        nodes.awaitReady(node);
        ConditionFactory soon = Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions();
        soon.until(() -> nodes.send(node, "PUT", "/v1/content/f", "1").statusCode() < 300);
        // Each round doubles the tree. The last ones return at once, and leave far more than a node writes while it
        // stops.
        for (int round = 0; round < 17; round++) {
            HttpResponse<String> taken =
                    nodes.send(node, "POST", "/v1/snapshots/?name=s" + round, "", "Prefer", "wait=60");
            assertThat(taken.statusCode()).as(taken.body()).isEqualTo(201);
            String restore = "{\"from\":\"/.snapshot/s%s\",\"to\":\"/c%s\"}".formatted(round, round);
            HttpResponse<String> restored = nodes.send(node, "POST", "/v1/restore", restore, "Prefer", "wait=60");
            assertThat(restored.statusCode()).as(restored.body()).isLessThan(300);
        }
        vertx.undeploy(deployed).await();

        String low =
                nodes.deploy(new NodeConfig(1, node.data(), node.members(), Integer.MAX_VALUE, null, node.content()));

        soon.until(() -> nodes.send(node, "GET", "/v1/cluster").body().contains("a large restore is paused"));
        vertx.undeploy(low).await();
    }

    @Test
    void onALowDisk_aFileCanBeShortened_butNotExtended(Vertx vertx, @TempDir Path directory) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, directory);
        NodeConfig node = nodes.found(1).get(0);
        String deployed = nodes.deploy(node);
        nodes.awaitReady(node);
        ConditionFactory soon = Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions();
        soon.until(() -> nodes.send(node, "PUT", "/v1/content/f", "123456789").statusCode() < 300);
        vertx.undeploy(deployed).await();
        String low =
                nodes.deploy(new NodeConfig(1, node.data(), node.members(), Integer.MAX_VALUE, null, node.content()));
        soon.until(() -> nodes.send(node, "PUT", "/v1/content/new", "1").statusCode() == 507);

        soon.until(() -> nodes.send(node, "PATCH", "/v1/fs/f", "{\"size\":5}").statusCode() == 200);
        assertThat(nodes.send(node, "PATCH", "/v1/fs/f", "{\"size\":6}").statusCode())
                .isEqualTo(507);
        assertThat(nodes.send(node, "GET", "/v1/content/f").body()).isEqualTo("12345");
        vertx.undeploy(low).await();
    }
}
