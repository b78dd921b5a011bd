package io.metroon.csi;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.Lease;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.RefusedException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A lease that tells other workers that a mount lives, also while it has no open file. It is renewed with the mount's token, and so
 * finds out when that is revoked. Thread-safe.
 */
final class Heartbeat {
    private static final Duration PERIOD = Duration.ofSeconds(4);
    private static final Duration RETRY = Duration.ofMillis(500);

    /** A renewal gives 20 s, so a lease with less has been silent for 8 s. */
    private static final Duration REMAINING_MIN = Duration.ofSeconds(12);

    private final MetroonClient client;
    private final String label;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile long lease;
    private volatile boolean tokenEnded;

    /** Takes the client over. */
    Heartbeat(MetroonClient client, String label) {
        this.client = client;
        this.label = label;
    }

    /** The mount uses it too: it has found a node that answers. */
    MetroonClient client() {
        return client;
    }

    /** Takes a failure of its client. After ten refusals of the mount's requests, a node of 0.2.0 answers renewals with a 429 that doesn't blame the token. */
    void saw(Throwable failure) {
        if (failure instanceof RefusedException refused && refused.is(ErrorCode.EAUTH)) {
            tokenEnded = true;
        }
    }

    static boolean isRecent(Lease lease) {
        return lease.remaining().compareTo(REMAINING_MIN) > 0;
    }

    void acquire() {
        lease = client.within(PERIOD.multipliedBy(2))
                .blocking()
                .execute(new LeaseOperation.Acquire(label))
                .lease()
                .id();
    }

    /**
     * Renews it in the background.
     *
     * @param mayGoOn is asked before and after a lease that has ended is replaced
     * @param refused runs if it says no, or the token has ended
     */
    void start(BooleanSupplier mayGoOn, Runnable refused) {
        Thread thread = new Thread(
                () -> {
                    if (!beatUntilStopped(mayGoOn)) {
                        refused.run();
                    }
                },
                "csi-heartbeat");
        thread.setDaemon(true);
        thread.start();
    }

    private boolean beatUntilStopped(BooleanSupplier mayGoOn) {
        boolean isNew = false;
        for (Duration pause = PERIOD; !isStoppedWithin(pause); ) {
            try {
                if (lease == 0 || !renew()) {
                    if (!mayGoOn.getAsBoolean()) {
                        return isStoppedWithin(Duration.ZERO);
                    }
                    acquire();
                    isNew = true;
                }
                // A rival that came in between has seen no lease.
                if (isNew && !mayGoOn.getAsBoolean()) {
                    return isStoppedWithin(Duration.ZERO);
                }
                isNew = false;
                pause = PERIOD;
            } catch (RuntimeException failed) {
                saw(failed);
                if (tokenEnded) {
                    return isStoppedWithin(Duration.ZERO);
                }
                pause = RETRY;
            }
        }
        return true;
    }

    private boolean renew() {
        try {
            var unused = client.within(PERIOD).blocking().execute(new LeaseOperation.Renew(lease));
            return true;
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EFENCED)) {
                return false;
            }
            throw refused;
        }
    }

    private boolean isStoppedWithin(Duration time) {
        try {
            return stopped.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Leaves the lease to expire, so that it covers a handover. */
    void stop() {
        stopped.countDown();
        client.close();
    }

    /** Ends the lease, and the token unless that is 0. A token can revoke itself at every feature level. */
    void end(long token) {
        stopped.countDown();
        BlockingMetroonClient brief = client.within(PERIOD).blocking();
        try {
            Refusals.ignore(ErrorCode.EAUTH, () -> {
                if (lease != 0) {
                    Refusals.ignore(ErrorCode.EFENCED, () -> brief.leases().evict(lease));
                }
                if (token != 0) {
                    brief.accounts().revokeToken(token);
                }
            });
        } finally {
            client.close();
        }
    }
}
