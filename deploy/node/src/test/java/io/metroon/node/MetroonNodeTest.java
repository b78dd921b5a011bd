package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.node.config.Address;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.ThreadExecutor;
import io.metroon.replica.Replica;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes deployed as verticles, one and several in this process. */
@ExtendWith(VertxExtension.class)
class MetroonNodeTest {
    @TempDir
    Path temporary;

    private InProcessNodes nodes;

    @BeforeEach
    void open(Vertx vertx) {
        nodes = new InProcessNodes(vertx, temporary);
    }

    @Test
    void deploy_oneNode_servesOverHttp(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        MetroonNode verticle = new MetroonNode(node);
        vertx.deployVerticle(verticle).await();
        verticle.serving().await();
        nodes.awaitReady(node);
        assertThat(verticle.httpPort()).isEqualTo(node.own().http().port());
        assertThat(nodes.send(node, "PUT", "/v1/fs/hello").statusCode()).isEqualTo(201);
        assertThat(nodes.send(node, "GET", "/v1/fs/hello").statusCode()).isEqualTo(200);
        assertThat(nodes.send(node, "GET", "/metrics").body())
                .contains("metroon_leader 1.0")
                .contains("metroon_commit_seconds");
    }

    @Test
    void aNewNodeThatIsReady_hasTheNewestFeatures(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        vertx.deployVerticle(new MetroonNode(node)).await();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.send(node, "GET", "/health/ready").statusCode() == 200);

        assertThat(nodes.send(node, "GET", "/v1/fs/").body()).containsPattern("\"nlink\": ?2");
    }

    @Test
    void undeploy_thenDeployAgain_keepsTheData(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        String deployment = vertx.deployVerticle(new MetroonNode(node)).await();
        nodes.awaitReady(node);
        nodes.send(node, "PUT", "/v1/fs/kept");
        vertx.undeploy(deployment).await();
        vertx.deployVerticle(new MetroonNode(node)).await();
        nodes.awaitReady(node);
        assertThat(nodes.send(node, "GET", "/v1/fs/kept").statusCode()).isEqualTo(200);
    }

    @Test
    void deploy_threeNodesInOneProcess_theyAgree(Vertx vertx) throws Exception {
        List<NodeConfig> all = nodes.found(3);
        for (NodeConfig node : all) {
            vertx.deployVerticle(new MetroonNode(node)).await();
        }
        all.forEach(nodes::awaitReady);
        for (NodeConfig node : all) {
            assertThat(nodes.send(node, "PUT", "/v1/fs/from-" + node.node()).statusCode())
                    .isEqualTo(201);
        }
        for (NodeConfig node : all) {
            assertThat(nodes.send(node, "GET", "/v1/fs?list").body()).contains("from-1", "from-2", "from-3");
        }
        String cluster = nodes.send(all.get(2), "GET", "/v1/cluster").body();
        assertThat(cluster).containsOnlyOnce("\"role\":\"leader\"").doesNotContain("unreachable");
    }

    @Test
    @Tag("full")
    void deploy_atNamesAndIpv6Addresses_theyReachEachOther(Vertx vertx) throws Exception {
        assumeTrue(
                NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .anyMatch(address -> address instanceof Inet6Address && address.isLoopbackAddress()),
                "needs IPv6");
        List<NodeConfig> all = nodes.found(List.of("localhost", "::1"));
        for (NodeConfig node : all) {
            vertx.deployVerticle(new MetroonNode(node)).await();
        }
        all.forEach(nodes::awaitReady);
        for (NodeConfig node : all) {
            // Stored when both have it.
            assertThat(nodes.send(node, "PUT", "/v1/content/by-" + node.node(), "1".repeat(100_000))
                            .statusCode())
                    .isEqualTo(201);
            await().untilAsserted(() -> assertThat(
                            nodes.send(node, "GET", "/v1/cluster").body())
                    .contains("http://localhost:", "http://[::1]:")
                    .doesNotContain("unreachable"));
        }
    }

    @Test
    @Tag("full")
    void aNodeWithAnotherAddress_isReached_onceAllHaveStartedWithIt(Vertx vertx) throws Exception {
        List<NodeConfig> before = nodes.found(3);
        List<String> running = before.stream().map(nodes::deploy).toList();
        before.forEach(nodes::awaitReady);
        List<NodeConfig.Addresses> members = new ArrayList<>(before.get(0).members());
        members.set(2, InProcessNodes.addresses(3));
        List<NodeConfig> after = new ArrayList<>();
        for (NodeConfig node : before) {
            vertx.undeploy(running.get(node.node() - 1)).await();
            NodeConfig changed = new NodeConfig(node.node(), node.data(), members);
            nodes.deploy(changed);
            after.add(changed);
        }
        after.forEach(nodes::awaitReady);
        await().untilAsserted(() -> assertThat(
                        nodes.send(after.get(0), "GET", "/v1/cluster").body())
                .contains("http://" + members.get(2).http())
                .doesNotContain("unreachable"));
    }

    @Test
    void deploy_inADirectoryInUse_isRefused(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        vertx.deployVerticle(new MetroonNode(node)).await();
        NodeConfig second = new NodeConfig(
                1,
                node.data(),
                List.of(new NodeConfig.Addresses(
                        1, Address.loopback(InProcessNodes.freePort()), Address.loopback(InProcessNodes.freePort()))));
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> vertx.deployVerticle(new MetroonNode(second)).await())
                .withMessageContaining("another node runs in");
    }

    @Test
    void deploy_whosePortIsTaken_fails_andLeavesItsDirectoryFree() throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        try (ServerSocket taken = new ServerSocket(node.own().http().port(), 1, InetAddress.getLoopbackAddress())) {
            assertThatExceptionOfType(CompletionException.class)
                    .as("port %s is taken", taken.getLocalPort())
                    .isThrownBy(() -> nodes.deploy(node));
        }
        nodes.deploy(node);
        nodes.awaitReady(node);
    }

    @Test
    void deploy_thatItsArchiveRefuses_leavesNoThread(@TempDir Path disk) throws Exception {
        NodeConfig found = nodes.found(1).get(0);
        ContentSettings onDisk =
                ContentSettings.DEFAULT.withDirectories(List.of(Files.createDirectory(disk.resolve("content"))));
        NodeConfig node = new NodeConfig(1, found.data(), found.members(), 0, null, onDisk)
                .withArchive(ArchiveSettings.at("s3://bucket/prefix?unknown=1"));
        Set<Thread> before = Thread.getAllStackTraces().keySet();

        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> nodes.deploy(node))
                .withMessageContaining("unknown");

        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("metroon-1-")));
    }

    @Test
    void aNodeWhoseReplicaHasStopped_hasAnAlarm_andIsNoLeader(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        MetroonNode verticle = new MetroonNode(node, (reason, cause) -> {});
        vertx.deployVerticle(verticle).await();
        nodes.awaitReady(node);

        assertThat(verticle)
                .extracting("node.components.replica", type(Replica.class))
                .satisfies(replica -> replica.damaged("a file is cut"));

        await().until(() -> nodes.send(node, "GET", "/metrics").body().contains("metroon_failed 1"));
        assertThat(nodes.send(node, "GET", "/metrics").body())
                .contains("metroon_leader 0")
                .doesNotContain("metroon_alarms 0");
        assertThat(nodes.send(node, "GET", "/v1/cluster").body())
                .contains("this node has stopped")
                .doesNotContain("\"leader\":\"1\"");
    }

    @Test
    void aNodeWhosePeerPortIsTaken_stopsItsReplica_andTellsItOnce(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        List<String> failures = new CopyOnWriteArrayList<>();
        MetroonNode verticle = new MetroonNode(node, (reason, cause) -> failures.add(reason));
        String deployment;
        try (ServerSocket taken = new ServerSocket(node.own().peer().port(), 1, InetAddress.getLoopbackAddress())) {
            deployment = vertx.deployVerticle(verticle).await();
            await("port " + taken.getLocalPort()).until(verticle.serving()::failed);
        }

        assertThat(verticle).extracting("node.components.replica.loop.failed").isEqualTo("the node can't start");
        vertx.undeploy(deployment).await();
        assertThat(failures).containsExactly("the node can't start");
        nodes.deploy(node);
        nodes.awaitReady(node);
    }

    @Test
    @Tag("full")
    void undeploy_whileTheLogHangs_waitsForIt_andLeavesTheDirectoryFree(Vertx vertx) throws Exception {
        NodeConfig node = nodes.found(1).get(0);
        MetroonNode verticle = new MetroonNode(node);
        String deployment = vertx.deployVerticle(verticle).await();
        nodes.awaitReady(node);
        nodes.send(node, "PUT", "/v1/fs/kept");
        CompletableFuture<Void> disk = new CompletableFuture<>();
        assertThat(verticle)
                .extracting("node.components.surroundings.log", type(ThreadExecutor.class))
                .satisfies(log -> log.execute(disk::join));
        vertx.setTimer(15_000, id -> disk.complete(null));

        vertx.undeploy(deployment).await();

        assertThat(disk).isDone();
        nodes.deploy(node);
        nodes.awaitReady(node);
        assertThat(nodes.send(node, "GET", "/v1/fs/kept").statusCode()).isEqualTo(200);
    }

    @Test
    void deploy_inTheDirectoryOfAnotherNode_isRefused(Vertx vertx) throws Exception {
        List<NodeConfig> all = nodes.found(3);
        NodeConfig swapped = new NodeConfig(2, all.get(0).data(), all.get(0).members());
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> vertx.deployVerticle(new MetroonNode(swapped)).await())
                .withMessageContaining("belongs to node 1, not to node 2");
    }

    @Test
    void deploy_inAnUnformattedDirectory_isRefused(Vertx vertx) {
        NodeConfig node = new NodeConfig(
                1, temporary, List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0))));
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> vertx.deployVerticle(new MetroonNode(node)).await())
                .withMessageContaining("not formatted");
    }
}
