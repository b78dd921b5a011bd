package io.metroon.fuse.delegation;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.Transaction;
import io.metroon.client.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends a transaction of the {@link Journal} until the cluster has decided it. Programs were told that its changes are made, so no time limit
 * may drop them.
 */
final class BatchSender implements ToLongFunction<List<Operation>> {
    /** Of one round of the client's retries, in which attempts get longer and longer for a slow link. */
    private static final Duration ROUND = Duration.ofMinutes(10);

    private final BlockingMetroonClient client;
    private final Consumer<MetroonException> onDelay;

    BatchSender(MetroonClient client, Consumer<MetroonException> onDelay) {
        this.client = client.within(ROUND).blocking();
        this.onDelay = onDelay;
    }

    /** Returns the revision. Fails only if the cluster will never take the changes, or no longer knows whether it has. */
    @Override
    public long applyAsLong(List<Operation> operations) {
        OutcomeUnknownException unknown = null;
        while (true) {
            try {
                return commit(operations, unknown == null ? null : unknown.key());
            } catch (OutcomeUnknownException failure) {
                // Once the key has expired too, a repetition would be executed anew.
                if (failure.getCause() instanceof RefusedException gone && gone.is(ErrorCode.EKEYEXPIRED)) {
                    throw failure;
                }
                unknown = failure;
                pause(failure);
            } catch (UnavailableException failure) {
                pause(failure);
            } catch (RefusedException refused) {
                if (unknown != null
                        && (refused.is(ErrorCode.EKEYEXPIRED)
                                || refused.is(ErrorCode.EKEYREUSED)
                                || refused.is(ErrorCode.EAUTH))) {
                    throw unknown;
                }
                if (refused.isOfProxy()) {
                    pause(refused);
                    continue;
                }
                if (!lacksRoom(refused) && !refused.is(ErrorCode.EKEYEXPIRED)) {
                    throw refused;
                }
                // The same key would get the same refusal. But a low disk refuses before the log, which says nothing of
                // an earlier attempt. Only a replay tells a stored ENOSPC from that.
                if (!refused.is(ErrorCode.ENOSPC) || refused.replayed()) {
                    unknown = null;
                }
                pause(refused);
            }
        }
    }

    static boolean lacksRoom(RefusedException refused) {
        return refused.is(ErrorCode.ENOSPC) || refused.is(ErrorCode.EDQUOT);
    }

    private long commit(List<Operation> operations, @Nullable String key) {
        if (operations.size() == 1) {
            return (key == null ? client.execute(operations.get(0)) : client.execute(operations.get(0), key))
                    .revision();
        }
        Transaction transaction = client.transaction();
        operations.forEach(transaction::add);
        return (key == null ? transaction.commit() : transaction.commit(key))
                .get(0)
                .revision();
    }

    private void pause(MetroonException failure) {
        onDelay.accept(failure);
        try {
            TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
