package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the background work of the content store, with a thread for each duty, so that one that hangs stops no other. Thread-safe. */
final class Duties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);
    private static final long CLOSE_MILLIS = 5_000;
    private static final long RETRY_MILLIS_MIN = 100;

    private final int node;
    private final long retryMillisMax;
    private final BooleanSupplier storeHasAlarm;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    /** One round of a duty. */
    interface Round {
        void run() throws IOException, InterruptedException;
    }

    /** Failures of the store are logged only if it has no alarm, which tells the same. */
    Duties(int node, long retryMillisMax, BooleanSupplier storeHasAlarm) {
        this.node = node;
        this.retryMillisMax = retryMillisMax;
        this.storeHasAlarm = storeHasAlarm;
    }

    /** Runs rounds with a pause before each. After failures the pause grows, since requests may cost money. */
    void repeat(String name, long pauseMillis, Round round) {
        Thread thread = new Thread(() -> run(name, pauseMillis, round), "metroon-" + node + '-' + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(String name, long pauseMillis, Round round) {
        try {
            long pause = pauseMillis;
            while (!closing.await(pause, TimeUnit.MILLISECONDS)) {
                pause = attempt(name, round)
                        ? pauseMillis
                        : Math.min(Math.max(2 * pause, RETRY_MILLIS_MIN), retryMillisMax);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean attempt(String name, Round round) throws InterruptedException {
        try {
            round.run();
            return true;
        } catch (ContentStoreException e) {
            if (closing.getCount() > 0 && !storeHasAlarm.getAsBoolean()) {
                LOG.warn("a {} of the content store failed and will be repeated: {}", name, e.getMessage());
            }
        } catch (IOException | RuntimeException e) {
            if (closing.getCount() > 0) {
                LOG.warn("a {} of the content store failed and will be repeated", name, e);
            }
        }
        return false;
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
