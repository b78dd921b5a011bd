package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InFlightCallsTest {
    @Test
    void close_waitsForAnyNumberOfCalls_andAdmitsNoMore() {
        InFlightCalls calls = new InFlightCalls();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        for (int i = 0; i < 70_000; i++) {
            CompletableFuture<Void> unused = calls.track(() -> answer);
        }

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(() -> calls.close(Duration.ofHours(1)), task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(1)).until(calls::isClosed);
        assertThat(calls.track(() -> answer)).isCompletedExceptionally();
        assertThat(closed).isNotDone();

        answer.complete(null);
        assertThat(closed).succeedsWithin(Duration.ofMinutes(1));
    }
}
