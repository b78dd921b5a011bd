package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.node.config.HttpSettings;
import io.metroon.node.config.IdentitySettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.identity.SmallProvider;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Users of a cluster of three nodes in this process. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class UsersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROOT =
            "Basic " + Base64.getEncoder().encodeToString("root:long enough".getBytes(StandardCharsets.UTF_8));

    @TempDir
    Path temporary;

    @Test
    void usersHoldAtAllNodes_andANodeThatMissedTheirCreation_letsNobodyIn(Vertx vertx) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, temporary);
        List<NodeConfig> all = nodes.found(3);
        NodeConfig first = all.get(0);
        NodeConfig second = all.get(1);
        NodeConfig late = all.get(2);
        nodes.deploy(first);
        nodes.deploy(second);
        String deployment = nodes.deploy(late);
        all.forEach(nodes::awaitReady);
        // Users need a feature level that the leader raises once all nodes have reported theirs.
        await().atMost(TIMEOUT)
                .until(() -> nodes.send(late, "DELETE", "/v1/users/nobody").statusCode() == 404);
        vertx.undeploy(deployment).await();
        String root = "{\"name\":\"root\",\"password\":\"long enough\"}";
        assertThat(nodes.send(first, "POST", "/v1/users", root).statusCode()).isEqualTo(201);

        assertThat(nodes.send(second, "GET", "/v1/fs").statusCode()).isEqualTo(401);
        assertThat(nodes.send(second, "GET", "/v1/fs", "", "Authorization", ROOT)
                        .statusCode())
                .isEqualTo(200);

        nodes.deploy(late);
        List<Integer> statuses = new ArrayList<>();
        await().atMost(TIMEOUT).until(() -> {
            statuses.add(nodes.send(late, "PUT", "/v1/fs/intruder").statusCode());
            statuses.add(nodes.send(late, "GET", "/v1/fs").statusCode());
            return nodes.send(late, "GET", "/health/ready").statusCode() == 200;
        });
        assertThat(statuses).isSubsetOf(401, 503, 504).isNotEmpty();
        assertThat(nodes.send(late, "GET", "/v1/fs/intruder", "", "Authorization", ROOT)
                        .statusCode())
                .isEqualTo(404);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.send(late, "GET", "/v1/cluster", "", "Authorization", ROOT)
                                .body())
                        .contains("\"leader\":")
                        .doesNotContain("unreachable"));
    }

    @Test
    void aNodeThatCatchesUpForAnOperator_refusesATokenThatWasRevokedMeanwhile(Vertx vertx) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, temporary);
        List<NodeConfig> all = nodes.found(3);
        NodeConfig first = all.get(0);
        NodeConfig late = all.get(2);
        all.forEach(nodes::deploy);
        all.forEach(nodes::awaitReady);
        addRoot(nodes, first);
        JsonObject token = new JsonObject(nodes.send(late, "POST", "/v1/tokens", "{}", "Authorization", ROOT)
                .body());
        String login = "Bearer " + token.getString("token");
        assertThat(nodes.send(late, "GET", "/v1/backup", "", "Authorization", login)
                        .statusCode())
                .isEqualTo(200);
        assertThat(nodes.send(late, "POST", "/v1/cluster/cut", "{\"seconds\":4}", "Authorization", login)
                        .statusCode())
                .isLessThan(300);
        String revoked = "/v1/tokens/" + token.getValue("id");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.send(first, "DELETE", revoked, "", "Authorization", ROOT)
                                .statusCode())
                        .isIn(204, 404));

        List<FutureTask<Integer>> reads = new ArrayList<>();
        for (String target : List.of("/v1/backup", "/v1/cluster/loss?node=2", "/v1/space/check")) {
            FutureTask<Integer> read = new FutureTask<>(() ->
                    nodes.send(late, "GET", target, "", "Authorization", login).statusCode());
            new Thread(read).start();
            reads.add(read);
        }

        assertThat(List.of(reads.get(0).get(), reads.get(1).get(), reads.get(2).get()))
                .isSubsetOf(401, 503, 504);
    }

    private static void addRoot(InProcessNodes nodes, NodeConfig node) throws Exception {
        await().atMost(TIMEOUT)
                .until(() -> nodes.send(node, "DELETE", "/v1/users/nobody").statusCode() == 404);
        String root = "{\"name\":\"root\",\"password\":\"long enough\"}";
        assertThat(nodes.send(node, "POST", "/v1/users", root).statusCode()).isEqualTo(201);
    }

    @Test
    void aNodeHasTheKeysOfTheProvider_beforeItsFirstToken(Vertx vertx) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, temporary);
        NodeConfig node = nodes.found(1).get(0);
        String token;
        try (SmallProvider provider = new SmallProvider(vertx)) {
            KeyPair key = SmallProvider.newKey();
            provider.publish("1", key);
            token = SmallProvider.sign("1", key, provider.claims("metroon", "ada"));
            IdentitySettings issuer =
                    new IdentitySettings(provider.issuer(), "metroon", null, null, null, null, true, null, null);
            HttpSettings http = new HttpSettings(
                    null, null, null, null, null, null, null, null, null, null, null, null, null, null, issuer);
            nodes.deploy(new NodeConfig(1, node.data(), node.members(), 0, null, node.content(), http, null, false));
            await().until(() -> provider.fetches() > 0);
            nodes.awaitReady(node);
            addRoot(nodes, node);
        }

        assertThat(nodes.send(node, "GET", "/v1/me", "", "Authorization", "Bearer " + token)
                        .body())
                .contains("\"ada\"");
    }
}
