package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackCluster;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a lock stays alive. What it protects is tested with a real node. */
@Tag("full")
class HeldLockTest {
    private static final Locks.Options FOR_AN_HOUR =
            new Locks.Options(true, "test", Duration.ofHours(1), Duration.ZERO);

    private final AtomicLong wallMillis = new AtomicLong(1_700_000_000_000L);

    @Test
    void aLock_isExtended_untilItIsClosed() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(cluster.endpoints())
                        .discovery(false)
                        .build()) {
            HeldLock lock = client.blocking()
                    .locks()
                    .hold("/f", new Locks.Options(true, "test", Duration.ofSeconds(1), Duration.ZERO));
            assertThat(lock.fence()).isEqualTo(7);
            await().until(() -> cluster.node(1).requests().size() >= 5);
            assertThat(cluster.node(1).requests()).containsOnly("POST /v1/locks/f", "POST /v1/locks/f u=0");
            lock.close();
            lock.close();
            assertThat(lock.isHeld()).isFalse();
            assertThat(cluster.node(1).requests()).endsWith("DELETE /v1/locks/f");
        }
    }

    @Test
    void theRenewalOfALease_hasHighPriority_alsoAtAClientForBackgroundWork() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(cluster.endpoints())
                        .discovery(false)
                        .background(true)
                        .build()) {
            cluster.node(1).refuse(20, 404, "ESTALE");

            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> client.blocking()
                            .batch(List.of(new LeaseOperation.Renew(1), new LeaseOperation.Get(2)))
                            .get(0)
                            .done());
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> client.blocking().execute(new LeaseOperation.Get(2)));
            assertThat(cluster.node(1).requests()).isNotEmpty().allMatch(request -> request.endsWith(" u=0"));
        }
    }

    @Test
    void afterASuspend_aLockThatHasExpired_isNotHeld() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster);
                HeldLock lock = holdForAnHour(client)) {
            cluster.node(1).refuse(1, 412, "ECONDITION");
            wallMillis.addAndGet(Duration.ofHours(2).toMillis());

            assertThat(lock.isHeld()).isFalse();
            assertThat(lock.release()).isEqualTo(HeldLock.End.EXPIRED);
        }
    }

    @Test
    void aLockThatHasExpiredWhenItsAnswerComes_isNotHandedOut() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster)) {
            AtomicInteger readings = new AtomicInteger();
            LongSupplier suspendedWhileAsking = () -> {
                if (readings.incrementAndGet() == 2) {
                    cluster.node(1).refuse(20, 412, "ECONDITION");
                    wallMillis.addAndGet(Duration.ofHours(2).toMillis());
                }
                return wallMillis.get();
            };

            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() ->
                            client.blocking().locks().hold(MetroonPath.of("/f"), FOR_AN_HOUR, suspendedWhileAsking))
                    .matches(RefusedException::isLocked);
        }
    }

    @Test
    void afterASuspend_withoutAnAnswer_theWallClockCounts() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster);
                HeldLock lock = holdForAnHour(client)) {
            cluster.node(1).fail(Collections.nCopies(20, Fault.HANG_BEFORE).toArray(Fault[]::new));
            wallMillis.addAndGet(Duration.ofMinutes(40).toMillis());

            assertThat(lock.remaining()).isEqualTo(Duration.ofMinutes(20));
        }
    }

    @Test
    void onAnEventLoop_theExtensionIsNotAwaited() {
        Vertx vertx = Vertx.vertx();
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(cluster.endpoints())
                        .discovery(false)
                        .attemptTimeout(Duration.ofSeconds(2))
                        .build();
                HeldLock lock = holdForAnHour(client)) {
            cluster.node(1).fail(Fault.HANG_BEFORE);
            wallMillis.addAndGet(Duration.ofMinutes(40).toMillis());
            CompletableFuture<Duration> seen = new CompletableFuture<>();

            vertx.runOnContext(now -> seen.complete(lock.remaining()));

            assertThat(seen).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(Duration.ofMinutes(20));
            await().until(() -> lock.remaining().toMinutes() > 50);
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void aStepOfTheWallClock_costsOneExtension_andNotTheLock() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster);
                HeldLock lock = holdForAnHour(client)) {
            wallMillis.addAndGet(Duration.ofDays(1).toMillis());
            assertThat(lock.remaining()).isGreaterThan(Duration.ofMinutes(50));
            wallMillis.addAndGet(-Duration.ofDays(2).toMillis());
            assertThat(lock.remaining()).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));

            assertThat(cluster.node(1).requests()).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"401, EAUTH", "403, EACCES", "507, ENOSPC"})
    void aRefusedExtension_isRepeated_ifTheLockMayStillExist(int status, String code) {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster);
                HeldLock lock = client.blocking()
                        .locks()
                        .hold("/f", new Locks.Options(true, "test", Duration.ofSeconds(4), Duration.ZERO))) {
            cluster.node(1).refuse(1, status, code);

            await().until(() -> cluster.node(1).requests().size() >= 4);

            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void aReleaseWhoseFirstAnswerIsLost_isNoLoss() {
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = connect(cluster);
                HeldLock lock = holdForAnHour(client)) {
            cluster.node(1).fail(Fault.DROP_AFTER);

            assertThat(lock.release()).isEqualTo(HeldLock.End.RELEASED);
            assertThat(cluster.node(1).requests()).endsWith("DELETE /v1/locks/f", "DELETE /v1/locks/f");
            assertThat(cluster.effects()).as("the lock, and one release").isEqualTo(2);
        }
    }

    private static MetroonClient connect(LoopbackCluster cluster) {
        return MetroonClient.builder()
                .endpoints(cluster.endpoints())
                .discovery(false)
                .build();
    }

    private HeldLock holdForAnHour(MetroonClient client) {
        return client.blocking().locks().hold(MetroonPath.of("/f"), FOR_AN_HOUR, wallMillis::get);
    }
}
