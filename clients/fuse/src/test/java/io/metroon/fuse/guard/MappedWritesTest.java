package io.metroon.fuse.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MappedWritesTest {
    private final MappedWrites writes = new MappedWrites();
    private final CompletableFuture<Void> stored = new CompletableFuture<>();

    /** Starts a write that lasts, and a wait for it. */
    private Thread waiter() {
        Thread.ofPlatform().daemon().start(() -> writes.run(4_096, stored::join));
        await().until(writes::haveBegun);
        return Thread.ofPlatform().daemon().start(() -> writes.awaitQueued(8_192));
    }

    @Test
    void theWait_outlastsASlowWrite() throws InterruptedException {
        Thread waiter = waiter();
        assertThat(waiter.join(Duration.ofMillis(300))).isFalse();

        stored.complete(null);

        assertThat(waiter.join(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void aProgramThatGoesOnWriting_endsTheWait() {
        Thread waiter = waiter();

        await().atMost(Duration.ofMinutes(1)).until(() -> {
            writes.run(8_192, () -> {});
            return !waiter.isAlive();
        });

        stored.complete(null);
    }
}
