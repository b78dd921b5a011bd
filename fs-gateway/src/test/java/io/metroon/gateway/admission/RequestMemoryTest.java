package io.metroon.gateway.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An answer is a number here, which is its size. */
@ExtendWith(VertxExtension.class)
final class RequestMemoryTest {
    private static final long MIB = 1 << 20;
    private static final Duration LONG = Duration.ofHours(1);

    private final HeapBudget answers = new HeapBudget(8 * MIB);
    private final AtomicInteger calls = new AtomicInteger();
    private Context context;

    @BeforeEach
    void start(Vertx vertx) {
        context = vertx.getOrCreateContext();
    }

    @Test
    void aReadWithoutRoom_isRepeatedWhenThereIs_andSmallOnesPassMeanwhile() {
        RequestMemory slow = request("slow");
        read(slow, 6 * MIB, LONG).await();

        RequestMemory next = request("next");
        Future<Long> waiting = read(next, 3 * MIB, LONG);
        read(request("small"), RequestMemory.FREE_BYTES, LONG).await();
        assertThat(waiting.isComplete()).isFalse();

        slow.end();
        assertThat(waiting.await()).isEqualTo(3 * MIB);
        assertThat(calls).hasValue(4);
        next.end();
        assertThat(answers.tryReserve(8 * MIB)).isTrue();
    }

    @Test
    void aWaitThatEnds_is503_andLeavesTheQueue() {
        read(request("slow"), 6 * MIB, LONG).await();

        requireStatus(read(request("late"), 3 * MIB, Duration.ofMillis(1)), 503);

        assertThat(answers.tryReserve(2 * MIB)).isTrue();
    }

    @Test
    void aChangeThatWasMade_isNever503() {
        read(request("slow"), 8 * MIB, LONG).await();

        requireStatus(change(request("large"), 3 * MIB), 504);
        assertThat(change(request("within the overdraft"), 2 * MIB).await()).isEqualTo(2 * MIB);

        int made = calls.get();
        requireStatus(change(request("refused"), 1), 503);
        assertThat(calls).hasValue(made);
    }

    @Test
    void whatTheServiceStillBuilds_staysChargedWhenTheClientIsGone() {
        RequestMemory gone = request("gone");
        CompletableFuture<Long> building = new CompletableFuture<>();
        Future<Long> read = gone.read(8 * MIB, () -> building, size -> size, context, LONG);
        await().until(() -> building.getNumberOfDependents() > 0);

        gone.end();
        assertThat(answers.tryReserve(1)).isFalse();

        building.complete(MIB);
        read.await();
        assertThat(answers.tryReserve(8 * MIB)).isTrue();
    }

    @Test
    void answersReplaceEachOther_unlessTheyAreKept() {
        RequestMemory walk = request("walk");
        read(walk, 4 * MIB, LONG).await();
        read(walk, 4 * MIB, LONG).await();
        walk.keep(4 * MIB);

        requireStatus(read(walk, 4 * MIB, Duration.ofMillis(1)), 503);

        walk.keep(-4 * MIB);
        read(walk, 4 * MIB, LONG).await();
        walk.end();
        assertThat(answers.tryReserve(8 * MIB)).isTrue();
    }

    @Test
    void smallChanges_reserveTheirAnswers_beyondALimitedNumber() {
        RequestMemory.Budgets budgets = new RequestMemory.Budgets(answers, answers, answers);
        CompletableFuture<Long> applied = new CompletableFuture<>();
        List<Future<Long>> changes = new ArrayList<>();
        for (int i = 0; i <= RequestMemory.UNRESERVED_CHANGES_MAX; i++) {
            assertThat(answers.tryReserve(8 * MIB)).isTrue();
            answers.release(8 * MIB);
            changes.add(new RequestMemory(budgets, "client")
                    .change(HeapSize.SMALL_CHANGE_BYTES, () -> applied, size -> size, context, LONG));
        }
        assertThat(answers.tryReserve(8 * MIB)).isFalse();

        applied.complete(0L);
        Future.all(changes).await();
        await().until(() -> budgets.unreserved().availablePermits() == RequestMemory.UNRESERVED_CHANGES_MAX);
        assertThat(answers.tryReserve(8 * MIB)).isTrue();
    }

    @Test
    void aResponse_isChargedOnce_andRefusedBeyondTheOverdraft() {
        RequestMemory first = request("first");
        read(first, 8 * MIB, LONG).await();
        first.holdResponse(4 * MIB);
        request("second").holdResponse(2 * MIB);

        assertThatThrownBy(() -> request("third").holdResponse(MIB)).hasMessageContaining("too much memory");
    }

    @Test
    void aHead_movesFromTheAddressToTheUser() {
        RequestMemory.Budgets budgets = new RequestMemory.Budgets(answers, answers, answers);
        RequestMemory first = new RequestMemory(budgets, "address");
        first.holdBody(4 * MIB);
        first.passTo("user");

        assertThat(answers.tryReserve(3 * MIB, "user")).isFalse();
        assertThat(answers.tryReserve(3 * MIB, "address")).isTrue();
    }

    private RequestMemory request(String client) {
        return new RequestMemory(new RequestMemory.Budgets(new HeapBudget(0), new HeapBudget(0), answers), client);
    }

    private Future<Long> read(RequestMemory request, long bytes, Duration wait) {
        return request.read(0, () -> answer(bytes), size -> size, context, wait);
    }

    private Future<Long> change(RequestMemory request, long bytes) {
        return request.change(0, () -> answer(bytes), size -> size, context, LONG);
    }

    private CompletableFuture<Long> answer(long bytes) {
        calls.incrementAndGet();
        return CompletableFuture.completedFuture(bytes);
    }

    private static void requireStatus(Future<Long> answer, int status) {
        assertThatThrownBy(answer::await)
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        refused -> assertThat(refused.problem().status()).isEqualTo(status));
    }
}
