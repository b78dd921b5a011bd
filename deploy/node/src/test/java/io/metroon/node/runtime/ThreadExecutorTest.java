package io.metroon.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadExecutorTest {
    @Test
    void aTaskThatComesWhileTheThreadFallsAsleep_isRun() {
        AtomicInteger done = new AtomicInteger();
        try (ThreadExecutor lane = new ThreadExecutor("lane", failure -> {})) {
            for (int sent = 1; sent <= 1_000; sent++) {
                long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
                lane.execute(done::incrementAndGet);
                while (done.get() < sent && System.nanoTime() - deadline < 0) {
                    Thread.onSpinWait();
                }
                assertThat(done).hasValue(sent);
            }
            assertThat(lane.waiting()).isZero();
        }
    }

    @Test
    void aClose_runsTheWaitingTasksInOrder() {
        List<Integer> order = new ArrayList<>();
        try (ThreadExecutor lane = new ThreadExecutor("lane", failure -> {})) {
            IntStream.range(0, 1_000).forEach(number -> lane.execute(() -> order.add(number)));
        }
        assertThat(order).hasSize(1_000).isSorted();
    }

    /** An interrupt of the writing thread would close the log's file. */
    @Test
    void anInterrupt_reachesNoTask(@TempDir Path directory) throws Exception {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (FileChannel file = FileChannel.open(
                        directory.resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                ThreadExecutor lane = new ThreadExecutor("lane", failure::set)) {
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            lane.execute(() -> thread.complete(Thread.currentThread()));
            // Only this test gets hold of the thread, from one of its own tasks.
            Thread waiting = thread.get();
            while (waiting.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            waiting.interrupt();
            CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
            lane.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
            assertThat(interrupted.get()).isFalse();
            CompletableFuture<Integer> written = new CompletableFuture<>();
            lane.execute(() -> {
                try {
                    written.complete(file.write(ByteBuffer.allocate(8)));
                    file.force(true);
                } catch (IOException e) {
                    written.completeExceptionally(e);
                }
            });
            assertThat(written.get()).isEqualTo(8);
            assertThat(file.isOpen()).isTrue();
            assertThat(failure.get()).isNull();
        }
    }
}
