package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.loopback.LoopbackCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of calls whose common request is refused as a whole. */
class RequestBatcherTest {
    private final LoopbackCluster cluster = LoopbackCluster.start(1);
    private final MetroonClient client = MetroonClient.builder()
            .endpoints(cluster.endpoints())
            .discovery(false)
            .attemptTimeout(Duration.ofSeconds(30))
            .build();

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** The calls share one request, since a thread that works for a call sends only after it has started all. */
    private List<CompletableFuture<Stat>> together() {
        return CallingThread.run(
                () -> IntStream.range(0, 64)
                        .mapToObj(i -> client.createFile("/" + i))
                        .toList(),
                calls -> calls.get(0));
    }

    private static void assertRefused(CompletableFuture<?> call, String code) {
        assertThat(call)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    @Test
    void aRefusedLogin_isNotTriedAgainForEachCall() {
        cluster.node(1).refuse(100, 401, "EAUTH");
        together().forEach(call -> assertRefused(call, "EAUTH"));
        assertThat(cluster.node(1).requests()).hasSize(1);
    }

    /** A low disk refuses a request for any operation that needs room. */
    @Test
    void anotherRefusal_halvesTheRequest() {
        cluster.node(1).refuse(1, 507, "ENOSPC");
        together().forEach(CompletableFuture::join);
        assertThat(cluster.node(1).requests()).hasSize(3);
        assertThat(cluster.effects()).isEqualTo(64);
    }

    @Test
    void aFullHeap_failsTheCallsOfItsRequest_andNoLaterOnes() {
        AtomicBoolean full = new AtomicBoolean();
        client.onLanes((session, lanes) -> {
            if (full.get()) {
                throw new OutOfMemoryError("Java heap space");
            }
        });
        full.set(true);
        for (int request = 0; request < 3; request++) {
            assertThat(client.createFile("/lost"))
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableThat()
                    .withCauseInstanceOf(UnavailableException.class);
        }
        full.set(false);

        assertThat(client.createFile("/f")).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aRefusalOfEachRequest_reachesEachCall() {
        cluster.node(1).refuse(1_000, 507, "ENOSPC");
        together().forEach(call -> assertRefused(call, "ENOSPC"));
    }
}
