package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.loopback.LoopbackCluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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

    @Test
    void aLoginThatAProxyRefuses_isNotTriedAgainForEachCall() {
        cluster.node(1).refuse(100, 407, "HTTP407");
        together().forEach(call -> assertRefused(call, "HTTP407"));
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

    static Stream<Error> errors() {
        return Stream.of(new OutOfMemoryError("Java heap space"), new NoClassDefFoundError("its jar was replaced"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void anError_failsTheCallsOfItsRequest_andNoLaterOnes(Error error) {
        AtomicBoolean full = new AtomicBoolean();
        client.onLanes((session, lanes) -> {
            if (full.get()) {
                throw error;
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

    /** The clock is read before a batch is built, before each attempt, and after its answer. */
    @Test
    void anErrorAtAnyStep_endsItsCall_andLeavesTheBatcherWorking() {
        AtomicInteger steps = new AtomicInteger(-1);
        Runnable step = () -> {
            if (steps.getAndDecrement() == 0) {
                throw new StackOverflowError();
            }
        };
        LongSupplier clock = () -> {
            step.run();
            return System.nanoTime();
        };
        try (Transport transport = Transport.open(false, 4, Tls.USUAL)) {
            Endpoints endpoints = new Endpoints(List.of(URI.create(cluster.endpoints())), Routing.LEADER);
            Discovery none = new Discovery(transport, endpoints, System::nanoTime, false, Map.of());
            RetryingSender sender = new RetryingSender(transport, endpoints, none, Duration.ofSeconds(30), clock);
            Executor threads = task -> {
                step.run();
                transport.execute(task);
            };
            RequestBatcher batcher =
                    new RequestBatcher(new Requests(sender, new IdempotencyKeys(clock), Map.of()), threads, 1, clock);

            for (int failing = 0; ; failing++) {
                steps.set(failing);
                CompletableFuture<OperationReply> call = batcher.submit(
                        new KeyedOperation(new Operation.GetStat("/")),
                        ReadMode.LINEARIZABLE,
                        System.nanoTime() + Duration.ofMinutes(1).toNanos());

                assertThat(call.handle((reply, failure) -> "ended"))
                        .as("after an error at step %d", failing)
                        .succeedsWithin(Duration.ofSeconds(20));
                if (steps.get() >= 0) {
                    assertThat(call).isCompleted();
                    return;
                }
            }
        }
    }

    @Test
    void aRefusalOfEachRequest_reachesEachCall() {
        cluster.node(1).refuse(1_000, 507, "ENOSPC");
        together().forEach(call -> assertRefused(call, "ENOSPC"));
    }
}
