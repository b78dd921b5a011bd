package io.metroon.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import io.metroon.cli.bench.Workload.Kind;
import io.metroon.client.MetroonClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Runs the operations of a {@link Workload} as a {@link Load} says, and measures how long they take. */
public final class LoadGenerator {
    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final int DIGITS = 3;

    private final Function<Kind, @Nullable CompletableFuture<?>> workload;

    /** Generates the operations of a workload. */
    public LoadGenerator(Workload workload) {
        this.workload = workload::start;
    }

    /** Generates one operation, whichever kind is asked for. */
    public LoadGenerator(Supplier<CompletableFuture<?>> operation) {
        this.workload = kind -> operation.get();
    }

    /**
     * The result of a measurement.
     *
     * @param kind what was measured
     * @param load how operations were started
     * @param seconds measured time, without the warm-up
     * @param failures number of failed operations
     * @param micros latencies in microseconds
     * @param clientMicros processor time of this process per operation, in microseconds
     */
    public record Result(Kind kind, Load load, double seconds, long failures, Histogram micros, double clientMicros) {
        /** Completed operations per second. */
        public double perSecond() {
            return micros.getTotalCount() / seconds;
        }
    }

    /**
     * Measures creates, renames, lists and stats one after the other, 64 in flight, in a new directory {@code /bench}.
     * The directory stays. After a delete the leader would count it in the background, and the digest would keep changing meanwhile.
     *
     * @param each how long to measure each kind, after a warm-up of 1 s
     * @return operations per second by kind, in the order measured
     */
    public static Map<String, Double> rates(MetroonClient client, Duration each) throws InterruptedException {
        Workload workload = new Workload(new MetroonTree(client), "/bench", 100);
        workload.prepare();
        LoadGenerator generator = new LoadGenerator(workload);
        Map<String, Double> rates = new LinkedHashMap<>();
        for (Kind kind : List.of(Kind.CREATE, Kind.RENAME, Kind.LIST, Kind.STAT)) {
            double rate = generator
                    .run(kind, new Load.InFlight(64), Duration.ofSeconds(1), each)
                    .perSecond();
            rates.put(kind.name().toLowerCase(Locale.ROOT), rate);
        }
        return rates;
    }

    /** Warms up, then measures. */
    public Result run(Kind kind, Load load, Duration warmUp, Duration measured) throws InterruptedException {
        long begin = System.nanoTime();
        long end = begin + warmUp.plus(measured).toNanos();
        Run run = load instanceof Load.Rate rate
                ? new PacedRun(kind, begin, end, rate.perSecond())
                : new ClosedRun(kind, end, ((Load.InFlight) load).operations());
        run.begin();
        if (!warmUp.isZero()) {
            TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
            run.reset();
        }
        long start = System.nanoTime();
        long processorStart = processorNanos();
        run.awaitEnd();
        double seconds = (System.nanoTime() - start) / 1e9;
        Histogram micros = run.latencies.getIntervalHistogram();
        double processor = (processorNanos() - processorStart) / 1e3 / Math.max(1, micros.getTotalCount());
        return new Result(kind, load, seconds, run.failures.get(), micros, processor);
    }

    private static long processorNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    /** One measurement. */
    private abstract static class Run {
        final Recorder latencies = new Recorder(MICROS_MAX, DIGITS);
        final AtomicLong failures = new AtomicLong();
        final Kind kind;
        final long endNanos;

        Run(Kind kind, long endNanos) {
            this.kind = kind;
            this.endNanos = endNanos;
        }

        abstract void begin();

        /** Waits for the operations in flight, too. */
        abstract void awaitEnd() throws InterruptedException;

        void reset() {
            latencies.reset();
            failures.set(0);
        }

        void record(long sinceNanos, @Nullable Throwable failure) {
            if (failure == null) {
                long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sinceNanos);
                latencies.recordValue(Math.min(micros, MICROS_MAX));
            } else {
                failures.incrementAndGet();
            }
        }
    }

    /** {@link Load.InFlight}. */
    private final class ClosedRun extends Run {
        private final int inFlight;
        private final CountDownLatch slots;

        ClosedRun(Kind kind, long endNanos, int inFlight) {
            super(kind, endNanos);
            this.inFlight = inFlight;
            this.slots = new CountDownLatch(inFlight);
        }

        @Override
        void begin() {
            for (int slot = 0; slot < inFlight; slot++) {
                next();
            }
        }

        @Override
        void awaitEnd() throws InterruptedException {
            slots.await();
        }

        private void next() {
            // A loop for operations that are complete at once: a callback within each callback would fill the stack.
            while (true) {
                long start = System.nanoTime();
                CompletableFuture<?> operation = start - endNanos >= 0 ? null : workload.apply(kind);
                if (operation == null) {
                    slots.countDown();
                    return;
                }
                if (!operation.isDone()) {
                    CompletableFuture<?> unused = operation.whenComplete((result, failure) -> {
                        record(start, failure);
                        next();
                    });
                    return;
                }
                record(start, operation.handle((result, failure) -> failure).join());
            }
        }
    }

    /** {@link Load.Rate}. An operation that is due while too many are in flight waits, and its wait counts. */
    private final class PacedRun extends Run {
        private final int perSecond;
        private final long beginNanos;
        private final Semaphore free = new Semaphore(Workload.IN_FLIGHT_MAX);
        private final Thread thread = new Thread(this::pace, "load generator");

        PacedRun(Kind kind, long beginNanos, long endNanos, int perSecond) {
            super(kind, endNanos);
            this.beginNanos = beginNanos;
            this.perSecond = perSecond;
        }

        @Override
        void begin() {
            thread.setDaemon(true);
            thread.start();
        }

        @Override
        void awaitEnd() throws InterruptedException {
            thread.join();
            free.acquire(Workload.IN_FLIGHT_MAX);
        }

        private void pace() {
            long due = beginNanos;
            for (long number = 1; due - endNanos < 0; number++) {
                for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
                    LockSupport.parkNanos(early);
                }
                free.acquireUninterruptibly();
                if (!start(due)) {
                    return;
                }
                due = beginNanos + (long) (number * 1e9 / perSecond);
            }
        }

        /** Starts an operation, or only counts how late it is if the measurement has ended. */
        private boolean start(long due) {
            CompletableFuture<?> operation =
                    System.nanoTime() - endNanos >= 0 ? CompletableFuture.completedFuture(null) : workload.apply(kind);
            if (operation == null) {
                free.release();
                return false;
            }
            CompletableFuture<?> unused = operation.whenComplete((result, failure) -> {
                record(due, failure);
                free.release();
            });
            return true;
        }
    }
}
