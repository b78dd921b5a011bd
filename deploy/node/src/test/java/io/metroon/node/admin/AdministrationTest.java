package io.metroon.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.Answer;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.server.GatewayConfig;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state of the cluster, and its backup, over HTTP. */
@ExtendWith(VertxExtension.class)
final class AdministrationTest {
    private static final TwoNodes CLUSTER = new TwoNodes();
    private static final PiecewiseBackup BACKUPS = new PiecewiseBackup();
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx, new AdminFacade(CLUSTER, CLUSTER, BACKUPS));
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    @Test
    void cluster_showsUnknownValuesAsNull() {
        JsonNode cluster = metroon.send("GET", "/v1/cluster").json();

        assertThat(cluster.path("leader").asText()).isEqualTo("n1");
        assertThat(cluster.path("nodes").get(0).path("digest").asText()).isEqualTo("00ff");
        JsonNode gone = cluster.path("nodes").get(1);
        assertThat(gone.path("role").asText()).isEqualTo("unreachable");
        assertThat(gone.has("applied")).isTrue();
        assertThat(gone.path("applied").isNull()).isTrue();
    }

    @Test
    void backup_isStreamedWithItsRevision() {
        Answer backup = metroon.send("GET", "/v1/backup");

        assertThat(backup.status()).isEqualTo(200);
        assertThat(backup.header("metroon-revision")).isEqualTo("7");
        assertThat(backup.header("content-type")).isEqualTo("application/octet-stream");
        assertThat(backup.header("content-disposition")).contains("metroon-7.backup");
        assertThat(backup.bytes()).hasSize(4 * PiecewiseBackup.PIECE_BYTES);
        assertThat(metroon.send("HEAD", "/v1/backup").status()).isEqualTo(200);
    }

    @Test
    void backup_includesContent_unlessItIsTurnedOff() {
        metroon.send("GET", "/v1/backup");
        assertThat(BACKUPS.content).isTrue();
        metroon.send("GET", "/v1/backup?content=false");
        assertThat(BACKUPS.content).isFalse();
        assertThat(metroon.send("GET", "/v1/backup?content=perhaps").status()).isEqualTo(400);
    }

    @Test
    void aBackupThatIsNotRead_isNotProduced_andIsReleasedWhenTheClientLeaves() {
        BACKUPS.pieces = 10_000;
        int closes = BACKUPS.closes.get();
        try (RawConnection raw = metroon.connect()) {
            raw.say("GET /v1/backup HTTP/1.1\nHost: localhost\n\n");
            assertThat(raw.read(1)).isEqualTo(1);
            await().during(Duration.ofMillis(500))
                    .atMost(Duration.ofSeconds(10))
                    .until(BACKUPS.piecesAsked::get, asked -> asked < 1_000);
        } finally {
            BACKUPS.pieces = 4;
        }
        await().until(() -> BACKUPS.closes.get() > closes);
    }

    @Test
    void aBackupWhoseClientLeavesBeforeItsSnapshotIsTaken_isReleased() {
        int opens = BACKUPS.opens.get();
        BACKUPS.snapshot = new CompletableFuture<>();
        try (RawConnection raw = metroon.connect()) {
            raw.say("GET /v1/backup HTTP/1.1\nHost: localhost\n\n");
            await().until(() -> BACKUPS.opens.get() > opens);
            assertThat(raw.finish().isClosedByPeer()).isTrue();
        } finally {
            BACKUPS.snapshot.complete(null);
        }
        await().until(() -> BACKUPS.closes.get() == BACKUPS.opens.get());
    }

    @Test
    @Tag("full")
    void aBackup_isSent_ifItsSnapshotTakesLongerThanAConnectionMayBeIdle(Vertx vertx) {
        PiecewiseBackup slow = new PiecewiseBackup();
        slow.snapshot = new CompletableFuture<>();
        Bounds bounds = Bounds.DEFAULT.with(10, Duration.ofMillis(500), Bounds.Shares.DEFAULT);
        GatewayConfig config =
                new GatewayConfig("0.1.0-test", "127.0.0.1", 0, 1, bounds, GatewayConfig.Origins.DEFAULT);
        try (RunningGateway impatient = new RunningGateway(vertx, config, new AdminFacade(CLUSTER, CLUSTER, slow));
                RawConnection raw = impatient.connect()) {
            raw.say("GET /v1/backup HTTP/1.1\nHost: localhost\n\n");
            await().until(() -> slow.opens.get() == 1);
            try (RawConnection idle = impatient.connect()) {
                assertThat(idle.say("GET /v1 HTTP/1.1\nHost: localhost\n\n").isClosedByPeer())
                        .isTrue();
            }

            slow.snapshot.complete(null);

            assertThat(raw.hear().bytes()).hasSize(4 * PiecewiseBackup.PIECE_BYTES);
        }
    }

    @Test
    void aBackupWhoseClusterGetsUsersBeforeItsSnapshotIsTaken_isRefused_andReleased(Vertx vertx) {
        PiecewiseBackup slow = new PiecewiseBackup();
        slow.snapshot = new CompletableFuture<>();
        try (RunningGateway open = new RunningGateway(vertx, new AdminFacade(CLUSTER, CLUSTER, slow));
                RawConnection raw = open.connect()) {
            open.service.raiseLevel();
            raw.say("GET /v1/backup HTTP/1.1\nHost: localhost\n\n");
            await().until(() -> slow.opens.get() == 1);
            String root = "{\"name\":\"root\",\"password\":\"long enough\"}";
            assertThat(open.sendJson("POST", "/v1/users", root).status()).isEqualTo(201);

            slow.snapshot.complete(null);

            assertThat(raw.hear().status()).isEqualTo(401);
            await().until(() -> slow.closes.get() > 0);
        }
    }

    @Test
    void aBackupThatFails_endsTheConnection() {
        BACKUPS.breaksOff = true;
        try (RawConnection raw = metroon.connect()) {
            raw.say("GET /v1/backup HTTP/1.1\nHost: localhost\n\n");
            assertThat(raw.isClosedByPeer()).isTrue();
        } finally {
            BACKUPS.breaksOff = false;
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT, /v1/cluster", "DELETE, /v1/backup"})
    void anUnsupportedMethod_isRefused(String method, String target) {
        assertThat(metroon.send(method, target).problem()).isEqualTo("405 EPROTO");
    }
}
