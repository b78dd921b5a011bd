package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.client.loopback.LoopbackCluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of the addresses that a cluster tells a client uses. */
class DiscoveryTest {
    private static final URI PROXY = URI.create("https://files.example.org");
    private static final URI LEADER = URI.create("https://files-1.example.org:8420");

    @Test
    void changesThroughATunnel_stayInTheirCluster() {
        try (LoopbackCluster far = LoopbackCluster.start(1);
                LoopbackCluster local = LoopbackCluster.start(1);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(far.endpoints())
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            far.node(1).nameNodesOf(local);

            for (int i = 0; i < 50; i++) {
                client.blocking().createFile("/" + i);
            }

            assertThat(far.node(1).requests()).contains("GET /v1/cluster");
            assertThat(local.effects()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void aClusterOnThisMachine_isDiscoveredThroughOneNode(String host) {
        try (LoopbackCluster local = LoopbackCluster.start(3);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(local.node(2).url().replace("127.0.0.1", host))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                client.blocking().stat("/");
                return client.discoveredNodes().size() == 3;
            });
        }
    }

    /** Compose and Swarm give such names, which nodes accept and {@link URI} doesn't. */
    @Test
    void aLeaderWithAnUnderscoreInItsName_isReachedThroughTheOthers() {
        try (LoopbackCluster local = LoopbackCluster.start(2);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(local.node(2).url())
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            local.node(1).announce("metroon_1.invalid:8420");
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                client.blocking().stat("/");
                return !client.discoveredNodes().isEmpty();
            });

            assertThat(client.createFile("/a")).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void aNodeThatMissedItsCheck_isAskedAgainWhenTheKnownOneFails() {
        try (LoopbackCluster local = LoopbackCluster.start(2);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(local.node(1).url())
                        .timeout(Duration.ofSeconds(20))
                        .build()) {
            local.node(2).hideCluster(true);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                client.blocking().stat("/");
                return client.discoveredNodes().size() == 1;
            });

            local.node(2).hideCluster(false);
            local.node(1).stop();

            assertThat(client.blocking().stat("/").isDirectory()).isTrue();
        }
    }

    /** A mount that was restarted is given the nodes that it had learned. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatCannotBeReachedFromHere_isTriedOnceAMinute(boolean given) {
        Endpoints endpoints = new Endpoints(given ? List.of(PROXY, LEADER) : List.of(PROXY), Routing.LEADER);
        int attempts = 0;

        for (int second = 0; second < 600; second += 2) {
            long now = TimeUnit.SECONDS.toNanos(second);
            endpoints.learned(List.of(LEADER), LEADER);
            if (endpoints.next(now).uri().equals(LEADER)) {
                endpoints.failed(LEADER, now);
                attempts++;
            }
            endpoints.answered(PROXY);
        }

        assertThat(attempts).isEqualTo(10);
    }

    @Test
    void aLeaderThatHasAnswered_isTriedAgainSoon() {
        Endpoints endpoints = new Endpoints(List.of(PROXY), Routing.LEADER);
        endpoints.learned(List.of(LEADER), LEADER);
        endpoints.answered(LEADER);

        endpoints.failed(LEADER, 0);
        endpoints.answered(PROXY);

        assertThat(endpoints.next(TimeUnit.SECONDS.toNanos(1)).uri()).isEqualTo(LEADER);
    }
}
