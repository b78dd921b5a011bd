package io.metroon.files;

import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One thread's wait for a record lock, as the cluster knows it. Only the cluster sees a deadlock that spans several clients. */
final class LockWait implements AutoCloseable {
    /** Half of the time for which the cluster counts a wait. */
    static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Calls calls;
    private final RangeLock lock;
    private @Nullable LongSupplier age;
    private @Nullable OpenHandle told;
    private CompletableFuture<?> answer = CompletableFuture.completedFuture(null);

    LockWait(Calls calls, RangeLock lock) {
        this.calls = calls;
        this.lock = lock;
    }

    /** Tells the cluster, unless it has just been told. Refused with {@code EDEADLK} if the wait can't end. */
    void tell(OpenHandle handle) {
        if (age != null && age.getAsLong() < REPEAT_NANOS) {
            return;
        }
        age = calls.stopwatch();
        if (!calls.client.blocking().features().contains("lock-waits")) {
            return;
        }
        told = handle;
        answer = calls.client.execute(new LeaseOperation.Wait(handle.id(), lock));
        try {
            Waits.repeatable(answer);
        } catch (RefusedException refused) {
            // After any other refusal the wait goes on untold, or its next question fails too.
            if (refused.is(ErrorCode.EDEADLK)) {
                throw refused;
            }
        }
    }

    /** Ends it before the program goes on, which could otherwise make another's wait look like a deadlock. */
    @Override
    public void close() {
        OpenHandle handle = told;
        if (handle == null) {
            return;
        }
        RangeLock none = new RangeLock(lock.owner(), false, RangeLock.Type.NONE, 0, 0, 0);
        try {
            Waits.change(answer.handle((done, failure) -> none)
                    .thenCompose(end -> calls.client.execute(new LeaseOperation.Wait(handle.id(), end))));
        } catch (MetroonException unheard) {
            // The wait expires in the cluster.
        }
    }
}
