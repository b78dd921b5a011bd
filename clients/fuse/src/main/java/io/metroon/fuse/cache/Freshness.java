package io.metroon.fuse.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.Interrupts;
import io.metroon.client.QuietSpan;
import io.metroon.fuse.host.Age;
import io.metroon.fuse.kernel.Errno;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the age of what the {@link Cache} trusts, for {@code --read bounded}. Thread-safe.
 *
 * <p>A silent feed may be a hung one, and an event may have been on its way for any time. So the mount asks the cluster for the last change
 * below its directory, with a linearizable read. Once the feed has brought that change, the cache is no older than the <em>question</em>.
 * This needs only the mount's own clock, and no state in the cluster. The mount asks while programs read, each time that half the bound is over.
 */
public final class Freshness {
    private final Cache cache;
    private final long boundNanos;
    private final LongFunction<CompletableFuture<QuietSpan>> cluster;

    /** The newest question, and the newest whose answer the feed has reached. */
    @GuardedBy("this") private @Nullable Question asked;

    @GuardedBy("this") private @Nullable Question confirmed;

    private record Question(Age age, long after, CompletableFuture<QuietSpan> answer) {}

    /** With a bound of zero, nothing is ever recent. {@code cluster} tells what has changed after a revision. */
    public Freshness(Cache cache, Duration bound, LongFunction<CompletableFuture<QuietSpan>> cluster) {
        this.cache = cache;
        this.cluster = cluster;
        boundNanos = bound.toNanos();
    }

    public boolean isBounded() {
        return boundNanos > 0;
    }

    /** Whether the cache has all changes that are older than the bound. Look at the cache afterwards. May wait for one round trip. */
    public boolean isRecent() {
        if (!isBounded() || !cache.hasFollowedTo(0)) {
            return false;
        }
        Question question = askIfDue();
        if (isConfirmed()) {
            return true;
        }
        try {
            long timeout = Math.min(boundNanos, Feed.GRACE.toNanos()) - question.age.nanos();
            return Interrupts.await(question.answer, TimeUnit.NANOSECONDS.toMillis(timeout)) && isConfirmed();
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
    }

    /** Lets no earlier question count, so that the next reads see all changes so far. */
    public synchronized void expire() {
        asked = null;
        confirmed = null;
    }

    private synchronized Question askIfDue() {
        takeAnswer();
        if (asked == null || (asked.answer.isDone() && asked.age.nanos() > pauseNanos(asked))) {
            // The feed of a quiet directory stays at a revision that a busy node may have forgotten.
            long after = Math.max(
                    cache.ticket().revision(),
                    confirmed == null ? 0 : confirmed.answer.join().through());
            asked = new Question(Age.fromNow(cache.clock), after, cluster.apply(after));
        }
        return asked;
    }

    private long pauseNanos(Question last) {
        return Math.min(boundNanos / 2, last.answer.isCompletedExceptionally() ? Feed.GRACE.toNanos() : Long.MAX_VALUE);
    }

    private synchronized boolean isConfirmed() {
        takeAnswer();
        return confirmed != null && confirmed.age.nanos() < boundNanos;
    }

    @GuardedBy("this") private void takeAnswer() {
        if (asked == null || !asked.answer.isDone() || asked.answer.isCompletedExceptionally()) {
            return;
        }
        long lastChange = asked.answer.join().after();
        if (lastChange < asked.after) {
            // The cluster was restored from a backup, and counts its revisions again.
            confirmed = null;
        } else if (lastChange == asked.after || cache.hasFollowedTo(lastChange)) {
            confirmed = asked;
        }
    }
}
