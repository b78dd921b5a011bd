package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the background work of the content store, with a thread for each duty, so that one that hangs stops no other. Thread-safe. */
final class Duties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);
    private static final long CLOSE_MILLIS = 5_000;
    private static final long RETRY_MILLIS_MIN = 100;

    /** So many failures in a row, over so long, are an alarm. */
    private static final int FAILURES_MIN = 3;

    private static final long FAILING_NANOS_MIN = TimeUnit.SECONDS.toNanos(20);

    private final Map<String, Failing> failing = new ConcurrentSkipListMap<>();
    private final int node;
    private final long retryMillisMax;
    private final BooleanSupplier storeIsFailing;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    private record Failing(long sinceNanos, int failures, String reason) {}

    /** One round of a duty. */
    interface Round {
        void run() throws IOException, InterruptedException;
    }

    /** Failures of the store are logged, unless it fails as a whole, which its alarm tells. */
    Duties(int node, long retryMillisMax, BooleanSupplier storeIsFailing) {
        this.node = node;
        this.retryMillisMax = retryMillisMax;
        this.storeIsFailing = storeIsFailing;
    }

    /** Runs rounds with a pause before each. After failures the pause grows, since requests may cost money. */
    void repeat(String name, long pauseMillis, Round round) {
        repeat(name, tookMillis -> pauseMillis, round);
    }

    /** As {@link #repeat(String, long, Round)}, with a pause that depends on the milliseconds of the last round, at first 0. */
    void repeat(String name, LongUnaryOperator pauseMillis, Round round) {
        Thread thread = new Thread(() -> run(name, pauseMillis, round), "metroon-" + node + '-' + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(String name, LongUnaryOperator pauseMillis, Round round) {
        try {
            long pause = pauseMillis.applyAsLong(0);
            while (!closing.await(pause, TimeUnit.MILLISECONDS)) {
                long beganNanos = System.nanoTime();
                pause = attempt(name, round)
                        ? pauseMillis.applyAsLong(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos))
                        : Math.min(Math.max(2 * pause, RETRY_MILLIS_MIN), retryMillisMax);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean attempt(String name, Round round) throws InterruptedException {
        try {
            round.run();
            failing.remove(name);
            return true;
        } catch (ContentStoreException e) {
            // Disks, bucket and quorum have their own alarms.
            failing.remove(name);
            if (closing.getCount() > 0 && !storeIsFailing.getAsBoolean()) {
                LOG.warn("a {} of the content store failed and will be repeated: {}", name, e.getMessage());
            }
        } catch (IOException | RuntimeException e) {
            failing.merge(
                    name,
                    new Failing(System.nanoTime(), 1, e.toString()),
                    (first, last) -> new Failing(first.sinceNanos, first.failures + 1, last.reason));
            if (closing.getCount() > 0) {
                LOG.warn("a {} of the content store failed and will be repeated", name, e);
            }
        }
        return false;
    }

    /** The duties that keep failing, a sentence each. */
    List<String> alarms() {
        return failing.entrySet().stream()
                .filter(duty -> duty.getValue().failures >= FAILURES_MIN
                        && System.nanoTime() - duty.getValue().sinceNanos >= FAILING_NANOS_MIN)
                .map(duty -> "the " + duty.getKey() + " of the content store keeps failing: " + duty.getValue().reason)
                .toList();
    }

    /** Stops all threads, within a few seconds. */
    @Override
    public void close() {
        closing.countDown();
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
