package io.metroon.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a batcher keeps its queues. All calls are late, so each ends at its turn and nothing is sent. */
class RequestBatcherQueuesTest {
    /** These fill an {@code ArrayDeque}, which loses them all if it then can't grow. */
    private static final int WAITING = 16;

    private static final KeyedOperation STAT = new KeyedOperation(new Operation.GetStat("/"));

    private static volatile Object @Nullable [] ballast;

    @SuppressWarnings("UnusedVariable") // only holds memory
    private static volatile byte @Nullable [] spare;

    private static RequestBatcher batcher(Transport transport, Executor threads) {
        return batcher(transport, threads, () -> 0);
    }

    private static RequestBatcher batcher(Transport transport, Executor threads, LongSupplier clock) {
        Endpoints endpoints = new Endpoints(List.of(URI.create("http://node.invalid")), Routing.LEADER);
        Discovery none = new Discovery(transport, endpoints, () -> 0, false, Map.of());
        RetryingSender sender = new RetryingSender(transport, endpoints, none, Duration.ofSeconds(1), () -> 0);
        return new RequestBatcher(new Requests(sender, new IdempotencyKeys(() -> 0), Map.of()), threads, 1, clock);
    }

    @Test
    void theModes_takeTurns() {
        AtomicReference<Runnable> task = new AtomicReference<>(() -> {});
        List<ReadMode> ended = new ArrayList<>();
        try (Transport transport = Transport.open(true, 1, Tls.USUAL)) {
            RequestBatcher batcher = batcher(transport, task::set);
            // Each is so heavy that 64 fill a request.
            KeyedOperation read = new KeyedOperation(new Operation.Read(MetroonPath.ROOT, 0, 1));
            List<ReadMode> modes = List.of(ReadMode.STALE, ReadMode.LEASE, ReadMode.QUORUM);
            int[] requests = {3, 1, 2};
            for (int i = 0; i < modes.size(); i++) {
                ReadMode mode = modes.get(i);
                for (int call = 0; call < 64 * requests[i]; call++) {
                    Pending.whenDone(batcher.submit(read, mode, 0), (reply, late) -> ended.add(mode));
                }
            }

            requireNonNull(task.get()).run();

            int[] turns = {0, 1, 2, 0, 2, 0};
            assertThat(ended).hasSize(64 * turns.length);
            for (int turn = 0; turn < turns.length; turn++) {
                assertThat(ended.subList(64 * turn, 64 * turn + 64)).containsOnly(modes.get(turns[turn]));
            }
        }
    }

    @Test
    void aTransportThatTakesNoTask_deepensNoStack() {
        AtomicReference<Runnable> task = new AtomicReference<>(() -> {});
        AtomicBoolean full = new AtomicBoolean();
        List<Integer> depths = new ArrayList<>();
        try (Transport transport = Transport.open(true, 1, Tls.USUAL)) {
            RequestBatcher batcher = batcher(transport, pump -> {
                if (full.getAndSet(true)) {
                    throw new OutOfMemoryError("Java heap space");
                }
                task.set(pump);
            });
            for (int revision = 1; revision <= 20; revision++) {
                Pending.whenDone(
                        batcher.submit(STAT, ReadMode.atLeast(revision), 0),
                        (reply, late) -> depths.add(new Throwable().getStackTrace().length));
            }

            requireNonNull(task.get()).run();
        }

        assertThat(depths).hasSize(20);
        assertThat(depths.get(19)).isEqualTo(depths.get(1));
    }

    @Test
    void aTaskThatIsLost_isMadeUpForByALaterCall() {
        AtomicLong nanos = new AtomicLong();
        List<Runnable> tasks = new ArrayList<>();
        try (Transport transport = Transport.open(true, 1, Tls.USUAL)) {
            RequestBatcher batcher = batcher(transport, tasks::add, nanos::get);
            List<CompletableFuture<?>> calls = new ArrayList<>();
            calls.add(batcher.submit(STAT, ReadMode.STALE, 0));
            calls.add(batcher.submit(STAT, ReadMode.STALE, 0));
            assertThat(tasks).hasSize(1);
            tasks.clear();
            nanos.set(TimeUnit.SECONDS.toNanos(2));

            calls.add(batcher.submit(STAT, ReadMode.STALE, 0));
            List.copyOf(tasks).forEach(Runnable::run);

            assertThat(calls).allMatch(CompletableFuture::isDone);
        }
    }

    @Test
    @Tag("full")
    void aFullHeap_leavesNoCallWaiting(@TempDir Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx8m",
                        "-XX:+UseSerialGC",
                        "-XX:-UseTLAB",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RequestBatcherQueuesTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(2, TimeUnit.MINUTES);
            assertThat(ended && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Each amount of free memory lets another allocation fail. The first round has enough to load all classes. */
    public static void main(String[] arguments) throws InterruptedException {
        try (Transport transport = Transport.open(true, 1, Tls.USUAL)) {
            withFreeBytes(transport, 1 << 20);
            for (int bytes = 384; bytes >= 0; bytes -= 32) {
                withFreeBytes(transport, bytes);
            }
        }
    }

    private static void withFreeBytes(Transport transport, int bytes) throws InterruptedException {
        AtomicReference<Runnable> task = new AtomicReference<>(() -> {});
        RequestBatcher batcher = batcher(transport, task::set);
        List<CompletableFuture<?>> calls = new ArrayList<>(2 * WAITING);
        for (int call = 0; call < WAITING; call++) {
            calls.add(batcher.submit(STAT, ReadMode.STALE, 0));
        }
        calls.add(batcher.submit(STAT, ReadMode.LEASE, 0));
        Thread worker = Thread.currentThread();
        AtomicBoolean done = new AtomicBoolean();
        Thread relief = new Thread(() -> {
            while (!done.get() && worker.getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(1_000_000);
            }
            ballast = null;
        });
        relief.setDaemon(true);
        relief.start();
        spare = new byte[bytes];
        fillHeap();
        spare = null;

        try {
            calls.add(batcher.submit(STAT, ReadMode.STALE, 0));
        } catch (OutOfMemoryError refused) {
            // Its caller knows, and waits for nothing.
        }
        try {
            requireNonNull(task.get()).run();
        } finally {
            done.set(true);
            relief.join();
        }
        requireNonNull(task.get()).run();

        if (!calls.stream().allMatch(CompletableFuture::isDone)) {
            throw new AssertionError("calls still wait after a heap with " + bytes + " free bytes");
        }
    }

    private static void fillHeap() {
        for (int length = 1 << 12; length > 0; length >>= 6) {
            try {
                while (true) {
                    Object[] more = new Object[length];
                    more[0] = ballast;
                    ballast = more;
                }
            } catch (OutOfMemoryError full) {
                // Smaller pieces may still fit.
            }
        }
    }
}
