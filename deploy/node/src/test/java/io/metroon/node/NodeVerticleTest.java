package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class NodeVerticleTest {
    @Test
    void noServer_getsTheEventLoopOfTheCore(Vertx outer, @TempDir Path directory) throws Exception {
        NodeConfig config = new InProcessNodes(outer, directory).found(1).get(0);
        Vertx vertx = ConnectionLimit.vertx(config);
        try {
            NodeVerticle node = new NodeVerticle(config, new Startup(config), (reason, cause) -> {});
            Future<Thread> serving = node.serving().map(done -> Thread.currentThread());
            Thread ofCore = vertx.deployVerticle(node).compose(id -> serving).await(1, TimeUnit.MINUTES);
            Set<Thread> ofServers = ConcurrentHashMap.newKeySet();

            for (int i = 0; i < 2 * VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE; i++) {
                vertx.deployVerticle(context -> Future.succeededFuture(ofServers.add(Thread.currentThread())))
                        .await();
            }

            assertThat(ofCore.getName()).contains("eventloop");
            assertThat(ofServers).isNotEmpty().doesNotContain(ofCore);
        } finally {
            vertx.close().await();
        }
    }
}
