package io.metroon.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventLoopExecutorTest {
    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1));
    private final Context context = vertx.getOrCreateContext();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final EventLoopExecutor loop = new EventLoopExecutor(vertx, context, failure::set);

    @AfterEach
    void close() {
        loop.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void thePeriodicTask_runsAmongTheOthers_onTheSameThread_untilItIsEnded() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        loop.execute(() -> thread.complete(Thread.currentThread()));
        CountDownLatch ran = new CountDownLatch(3);
        AtomicBoolean elsewhere = new AtomicBoolean();
        AtomicInteger runs = new AtomicInteger();
        AutoCloseable periodic = loop.every(
                Duration.ofMillis(1),
                () -> {
                    elsewhere.compareAndSet(false, Thread.currentThread() != thread.join());
                    runs.incrementAndGet();
                    ran.countDown();
                },
                () -> 0);
        // Never idle: each task adds the next.
        AtomicBoolean busy = new AtomicBoolean(true);
        loop.execute(new Runnable() {
            @Override
            public void run() {
                if (busy.get()) {
                    loop.execute(this);
                }
            }
        });
        ran.await();
        busy.set(false);
        assertThat(elsewhere).isFalse();

        periodic.close();
        int before = after(Duration.ZERO, runs);
        assertThat(after(Duration.ofMillis(20), runs)).isEqualTo(before);
    }

    /** The number of runs, read on the event loop after this time. */
    private int after(Duration delay, AtomicInteger runs) {
        CompletableFuture<Integer> read = new CompletableFuture<>();
        context.runOnContext(now ->
                vertx.setTimer(Math.max(1, delay.toMillis()), timer -> loop.execute(() -> read.complete(runs.get()))));
        return read.join();
    }

    @Test
    void whileNothingIsUrgent_theEventLoopWakesOnceForSeveralPeriodicRuns() throws Exception {
        CountDownLatch ran = new CountDownLatch(20);
        AtomicInteger together = new AtomicInteger();
        AtomicLong last = new AtomicLong(System.nanoTime());
        long period = Duration.ofMillis(20).toNanos();
        AutoCloseable periodic = loop.every(
                Duration.ofNanos(period),
                () -> {
                    long now = System.nanoTime();
                    together.addAndGet(now - last.getAndSet(now) < period / 2 ? 1 : 0);
                    ran.countDown();
                },
                () -> 4);
        ran.await();
        periodic.close();

        assertThat(together.get()).isGreaterThanOrEqualTo(12);
    }

    @Test
    void aTaskThatMakesTheNextRunUrgent_bringsItForward() throws Exception {
        AtomicInteger lateMax = new AtomicInteger(9);
        CountDownLatch ran = new CountDownLatch(1);
        AutoCloseable periodic = loop.every(Duration.ofMillis(300), ran::countDown, lateMax::get);
        long began = System.nanoTime();

        loop.execute(() -> lateMax.set(0));

        ran.await();
        periodic.close();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofMillis(2_500));
    }

    /** Returns once a task of this caller has run on its thread, which it does as soon as the loop is idle. */
    private void runHere(Runnable task) {
        Thread caller = Thread.currentThread();
        await().pollInSameThread().until(() -> {
            CompletableFuture<Boolean> here = new CompletableFuture<>();
            loop.executeHere(() -> {
                if (Thread.currentThread() == caller) {
                    task.run();
                }
                here.complete(Thread.currentThread() == caller);
            });
            return here.join();
        });
    }

    @Test
    void aCallerThatMakesTheNextRunUrgent_wakesTheEventLoopForIt() throws Exception {
        AtomicInteger lateMax = new AtomicInteger(1_000_000);
        AtomicInteger runs = new AtomicInteger();
        AutoCloseable periodic = loop.every(Duration.ofMillis(10), runs::incrementAndGet, lateMax::get);
        int before = after(Duration.ofMillis(30), runs);

        runHere(() -> lateMax.set(0));

        int caughtUp = runs.get();
        await().until(() -> runs.get() > Math.max(before, caughtUp) + 2);
        periodic.close();
    }

    /** As a lone read does: it is urgent until its permit has come. */
    @Test
    void callersThatMakeTheSameRunUrgentAgainAndAgain_wakeTheEventLoopOnlyOnce() throws Exception {
        AtomicInteger lateMax = new AtomicInteger(5);
        AtomicInteger wakeUps = new AtomicInteger();
        AutoCloseable periodic = loop.every(Duration.ofHours(1), () -> {}, () -> {
            wakeUps.addAndGet(Context.isOnEventLoopThread() ? 1 : 0);
            return lateMax.get();
        });
        int byCallers = 0;

        for (int i = 0; i < 10; i++) {
            loop.execute(() -> lateMax.set(5));
            awaitEventLoop();
            int before = wakeUps.get();
            loop.executeHere(() -> lateMax.set(0));
            awaitEventLoop();
            byCallers += wakeUps.get() - before;
        }

        periodic.close();
        assertThat(byCallers).isEqualTo(1);
    }

    /** Waits for what the event loop has to do, and for what that leaves to it. */
    private void awaitEventLoop() {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        context.runOnContext(now -> context.runOnContext(later -> reached.complete(null)));
        reached.join();
    }

    @Test
    void aCaller_leavesAnEndlessChainOfTasksToTheEventLoop() {
        CompletableFuture<Void> onEventLoop = new CompletableFuture<>();

        runHere(new Runnable() {
            @Override
            public void run() {
                if (Context.isOnEventLoopThread()) {
                    onEventLoop.complete(null);
                } else {
                    loop.execute(this);
                }
            }
        });

        assertThat(onEventLoop).succeedsWithin(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherEventLoop_decidesAfterItsOwnWorkWhetherToRunTheTask(boolean here) {
        Vertx other = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        CompletableFuture<Boolean> ranThere = new CompletableFuture<>();
        AtomicBoolean wanted = new AtomicBoolean(!here);
        try {
            other.runOnContext(now -> {
                Thread caller = Thread.currentThread();
                loop.executeAfterCaller(() -> ranThere.complete(Thread.currentThread() == caller), wanted::get);
                wanted.set(here);
            });

            assertThat(ranThere.join()).isEqualTo(here);
        } finally {
            other.close().await();
        }
    }

    @Test
    void aCallerThatIsNoEventLoop_leavesItsTaskToTheLoop() {
        CompletableFuture<Boolean> onEventLoop = new CompletableFuture<>();

        loop.executeAfterCaller(() -> onEventLoop.complete(Context.isOnEventLoopThread()), () -> true);

        assertThat(onEventLoop.join()).isTrue();
    }

    @Test
    void aCaller_doesNotWaitForATaskThatRuns() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Boolean> ranAfterIt = new CompletableFuture<>();
        loop.execute(() -> {
            begun.complete(null);
            release.join();
        });
        begun.join();

        loop.executeHere(() -> ranAfterIt.complete(release.isDone()));
        release.complete(null);

        assertThat(ranAfterIt.join()).isTrue();
    }

    /** Each caller waits for its task, so one that nobody runs stops the test. */
    @Test
    void tasksOfManyCallers_allRun_oneAtATime() {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        Stream<Consumer<Runnable>> ways = Stream.of(loop::execute, loop::executeHere, loop::executeHere);

        CompletableFuture<?>[] callers = ways.map(way -> CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 5_000; i++) {
                                CompletableFuture<Void> ran = new CompletableFuture<>();
                                way.accept(() -> {
                                    overlaps.addAndGet(running.getAndIncrement());
                                    ran.complete(null);
                                    running.decrementAndGet();
                                });
                                ran.join();
                            }
                        },
                        task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new);

        assertThat(CompletableFuture.allOf(callers)).succeedsWithin(Duration.ofMinutes(2));
        assertThat(overlaps).hasValue(0);
    }

    @Test
    void aTaskThatThrows_isReported_andTheNextRuns() {
        IllegalStateException thrown = new IllegalStateException("a bug");
        loop.execute(() -> {
            throw thrown;
        });
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        loop.execute(() -> reported.complete(failure.get()));

        assertThat(reported.join()).isSameAs(thrown);
    }

    @Test
    void closing_runsWhatWaits_andNothingLater() {
        AtomicInteger runs = new AtomicInteger();
        loop.execute(runs::incrementAndGet);

        loop.close();
        loop.execute(runs::incrementAndGet);

        CompletableFuture<Integer> read = new CompletableFuture<>();
        context.runOnContext(now -> read.complete(runs.get()));
        assertThat(read.join()).isEqualTo(1);
    }

    @Test
    void runsThatTheEventLoopSleptThrough_allComeBeforeTheTaskThatWakesIt() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        AutoCloseable periodic = loop.every(Duration.ofMillis(1), runs::incrementAndGet, () -> 100_000);

        assertThat(after(Duration.ofMillis(40), runs)).isGreaterThanOrEqualTo(30);
        periodic.close();
    }
}
