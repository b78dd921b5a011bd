package io.metroon.gateway.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How the memory for content is shared between clients. */
@ExtendWith(VertxExtension.class)
final class HeapBudgetTest {
    @Test
    void slowTransfersOfOneClient_leaveMemoryForOthers_andItsNextTransferWaits(Vertx vertx) {
        HeapBudget budget = new HeapBudget(8);
        assertThat(budget.tryReserve(6, "slow")).isTrue();

        Future<Void> next = budget.reserve(1, "slow", vertx.getOrCreateContext());

        assertThat(next.isComplete()).isFalse();
        assertThat(budget.tryReserve(2, "other")).isTrue();
        budget.release(2, "other");
        assertThat(next.isComplete()).isFalse();
        budget.release(6, "slow");
        await().until(next::succeeded);
    }

    @Test
    void underOverload_begunTransfersGoFirst_thenTheNewest_andTheOldestInItsTurn(Vertx vertx) {
        AtomicLong nanos = new AtomicLong();
        HeapBudget budget = new HeapBudget(1, 100, nanos::get);
        Context context = vertx.getOrCreateContext();
        List<Integer> served = new CopyOnWriteArrayList<>();
        assertThat(budget.tryReserve(1)).isTrue();
        IntStream.range(0, 12)
                .forEach(number -> budget.reserve(1, HeapBudget.NO_CLIENT, number == 4, context)
                        .onSuccess(granted -> {
                            served.add(number);
                            budget.release(1);
                        }));
        nanos.set(TimeUnit.SECONDS.toNanos(3));
        budget.release(1);
        await().until(() -> served.size() == 12);
        assertThat(served).containsExactly(0, 4, 11, 10, 9, 8, 7, 6, 1, 5, 3, 2);
    }

    @Test
    void underOverload_transfersThatHaveYieldedGoInTheirOrder_behindNewOnes(Vertx vertx) {
        AtomicLong nanos = new AtomicLong();
        HeapBudget budget = new HeapBudget(1, 100, nanos::get);
        Context context = vertx.getOrCreateContext();
        List<Integer> served = new CopyOnWriteArrayList<>();
        assertThat(budget.tryReserve(1)).isTrue();
        IntStream.range(0, 6)
                .forEach(number -> (number == 3
                                ? budget.reserve(1, context)
                                : budget.reserveAgain(1, HeapBudget.NO_CLIENT, context))
                        .onSuccess(granted -> {
                            served.add(number);
                            budget.release(1);
                        }));
        nanos.set(TimeUnit.SECONDS.toNanos(3));
        budget.release(1);
        await().until(() -> served.size() == 6);
        assertThat(served).containsExactly(0, 3, 1, 2, 4, 5);
    }

    @Test
    void aClientThatWaitsForItsOwnShare_wantsNoMemoryOfOthers(Vertx vertx) {
        HeapBudget budget = new HeapBudget(8);
        assertThat(budget.tryReserve(6, "greedy")).isTrue();
        assertThat(budget.reserve(1, "greedy", vertx.getOrCreateContext()).isComplete())
                .isFalse();

        assertThat(budget.isAwaited("greedy")).isTrue();
        assertThat(budget.isAwaited("other")).isFalse();
    }

    @Test
    void aSlowStore_leavesAClientAThirdOfItsShare_forAMinute() {
        AtomicLong nanos = new AtomicLong();
        HeapBudget budget = new HeapBudget(8, 100, nanos::get);
        budget.throttle();
        assertThat(budget.tryReserve(2, "client")).isTrue();
        assertThat(budget.tryReserve(1, "client")).isFalse();
        nanos.set(TimeUnit.MINUTES.toNanos(1));
        assertThat(budget.tryReserve(4, "client")).isTrue();
    }

    @Test
    void aClientWithoutMemory_getsSome_evenOfASmallBudget() {
        HeapBudget budget = new HeapBudget(4);
        assertThat(budget.tryReserve(4, "only")).isTrue();
        assertThat(budget.tryReserve(4, "other")).isFalse();
    }
}
