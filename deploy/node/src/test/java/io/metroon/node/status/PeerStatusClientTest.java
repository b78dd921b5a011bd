package io.metroon.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.node.config.Address;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class PeerStatusClientTest {
    @Test
    void aNodeOfTheFirstRelease_isAskedWhereItAnswers(Vertx vertx) {
        HttpServer old = vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .setStatusCode(request.uri().equals("/v1/cluster?self") ? 200 : 404)
                        .end("{\"nodes\":[{\"id\":\"2\",\"role\":\"follower\",\"ready\":true}]}"))
                .listen(0, "127.0.0.1")
                .await();
        PeerStatusClient client = new PeerStatusClient(vertx, new PeerKeys(1, "c", PeerSecret.NONE, null));
        Peer peer = new Peer(2, Address.loopback(old.actualPort()));

        // A busy machine may miss the second that a node has to answer.
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(client.of(peer).await().role()).isEqualTo("follower"));
    }
}
