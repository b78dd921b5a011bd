package io.metroon.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.bench.LoadGenerator.Result;
import io.metroon.cli.bench.Workload.Kind;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** A server that stalls once delays all operations that were due meanwhile, also those that a client didn't send. */
class LoadGeneratorTest {
    private static final int STALL_MILLIS = 300;
    private static final Duration LASTS = Duration.ofMillis(600);

    @Test
    void atAFixedRate_aStallCountsForEveryOperationThatItDelays() throws Exception {
        Result result = new LoadGenerator(new Workload(new StallingTree(), "/", 100))
                .run(Kind.STAT, new Load.Rate(1_000), Duration.ZERO, LASTS);
        Histogram micros = result.micros();
        assertThat(micros.getTotalCount()).isBetween(599L, 601L);
        assertThat(micros.getCountBetweenValues(100_000, micros.getMaxValue())).isGreaterThan(150);
        assertThat(result.failures()).isZero();
    }

    @Test
    void inAClosedLoop_oneOperationAtATimeIsInFlight() throws Exception {
        StallingTree tree = new StallingTree();
        Result result = new LoadGenerator(new Workload(tree, "/", 100))
                .run(Kind.STAT, new Load.InFlight(1), Duration.ZERO, LASTS);
        assertThat(result.micros().getTotalCount()).isEqualTo(tree.calls.get());
        assertThat(result.micros().getMaxValue()).isGreaterThanOrEqualTo(STALL_MILLIS * 1_000L);
    }

    @Test
    void aMixedLoad_goesOnWhileThereIsNothingToDelete() {
        FileTree instant = (FileTree) Proxy.newProxyInstance(
                FileTree.class.getClassLoader(),
                new Class<?>[] {FileTree.class},
                (tree, method, arguments) -> CompletableFuture.completedFuture(null));
        Workload workload = new Workload(instant, "/", 100);
        workload.prepare();

        for (int operation = 0; operation < 1_000; operation++) {
            assertThat(workload.start(Kind.MIX)).isCompleted();
        }
    }

    /** Answers at once, except the hundredth stat, which keeps its caller waiting. */
    private static final class StallingTree implements FileTree {
        private final AtomicInteger calls = new AtomicInteger();
        private final CountDownLatch never = new CountDownLatch(1);

        @Override
        public CompletableFuture<?> stat(String path) {
            return CompletableFuture.supplyAsync(() -> calls.incrementAndGet() == 100 && stall(), Runnable::run);
        }

        private boolean stall() {
            try {
                return never.await(STALL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException stopped) {
                throw new IllegalStateException(stopped);
            }
        }

        @Override
        public CompletableFuture<?> createDirectory(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> createFile(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> staleStat(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> list(String directory, int entries) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> rename(String from, String to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> deleteFile(String path) {
            throw new UnsupportedOperationException();
        }
    }
}
