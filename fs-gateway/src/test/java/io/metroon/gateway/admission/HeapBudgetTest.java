package io.metroon.gateway.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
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
    void aClientWithoutMemory_getsSome_evenOfASmallBudget() {
        HeapBudget budget = new HeapBudget(4);
        assertThat(budget.tryReserve(4, "only")).isTrue();
        assertThat(budget.tryReserve(4, "other")).isFalse();
    }
}
