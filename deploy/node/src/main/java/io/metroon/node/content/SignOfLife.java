package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows in the bucket that this cluster runs, so that a restored one doesn't take the bucket over. The leader renews the sign, and a node
 * that stops takes its own back. After a crash the sign expires.
 */
final class SignOfLife {
    private static final Logger LOG = LoggerFactory.getLogger(SignOfLife.class);
    private static final int SWEEPS_PER_SIGN = 10;

    /** By default that leaves 20 minutes to spare. S3 refuses a client whose clock is off by 15. */
    private static final int INTERVALS_VALID = 3;

    private static final long INTERVAL_MILLIS_MIN = 10_000;
    private static final long WITHDRAW_SECONDS = 3;

    private final OwnReplica replica;
    private final NodeChunks chunks;
    private final Duration interval;
    private long dueNanos = System.nanoTime();

    SignOfLife(OwnReplica replica, NodeChunks chunks, long sweepMillis) {
        this.replica = replica;
        this.chunks = chunks;
        interval = Duration.ofMillis(Math.max(INTERVAL_MILLIS_MIN, SWEEPS_PER_SIGN * sweepMillis));
    }

    /** For one thread. Blocks. */
    void round() throws ContentStoreException {
        if (chunks.placement().isInBucket() && replica.leads() && System.nanoTime() - dueNanos >= 0) {
            chunks.requireBucket().showLife(replica.node(), interval.multipliedBy(INTERVALS_VALID));
            dueNanos = System.nanoTime() + interval.toNanos();
        }
    }

    /** Call it after the last round. Blocks for a few seconds at most. */
    void withdraw() {
        if (!chunks.placement().isInBucket()) {
            return;
        }
        FutureTask<Boolean> request = new FutureTask<>(() -> {
            chunks.requireBucket().showLife(replica.node(), Duration.ZERO);
            return true;
        });
        Transfers.threads("sign").newThread(request).start();
        try {
            request.get(WITHDRAW_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "this node's sign of life stays in the bucket until it expires: {}",
                    Transfers.failure(e).getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
