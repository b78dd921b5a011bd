package io.metroon.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock of an entry and everything below it. It is extended in the background until it is closed. If this
 * program dies or loses the cluster, the lock ends by itself, by default within 30 seconds. Thread-safe.
 *
 * <p>The servers refuse changes of locked entries with {@code ELOCKED}, also from this program, except through
 * {@link #client}.
 */
public final class HeldLock implements AutoCloseable {
    private static final int EXTENSIONS_PER_TTL = 3;
    private static final int RETRIES_PER_TTL = 10;

    /** How long a caller waits for the extension that tells a suspend from a step of the wall clock. */
    private static final long CONFIRM_SECONDS = 3;

    private final Locks locks;
    private final BlockingMetroonClient client;
    private final MetroonPath path;
    private final Locks.Lock lock;
    private final LongSupplier wallMillis;
    private final AtomicReference<@Nullable End> end = new AtomicReference<>();
    private volatile Term term;
    private volatile boolean over;

    /** How a lock has ended. */
    public enum End {
        /** It was held until {@link HeldLock#release}. */
        RELEASED,
        /** Before its time was up, its entry was deleted or moved. */
        ENTRY_GONE,
        /** Before its time was up, its entry no longer had it: it was released by its token, or the entry was replaced. */
        REMOVED,
        /** Its time was up, so that others may have taken it. */
        EXPIRED
    }

    /** The lock's time, from the start of a request that took or extended it. The monotonic clock stands still in a suspend. */
    static final class Term {
        private final long nanos = System.nanoTime();
        private final long wallMillis;
        private final AtomicBoolean doubted = new AtomicBoolean();
        private final CompletableFuture<Boolean> checked = new CompletableFuture<>();

        Term(long wallMillis) {
            this.wallMillis = wallMillis;
        }

        private Duration passed() {
            return Duration.ofNanos(System.nanoTime() - nanos);
        }

        /** By the clock that has run further. */
        Duration passed(LongSupplier wallClock) {
            return Collections.max(List.of(passed(), Duration.ofMillis(wallClock.getAsLong() - wallMillis)));
        }
    }

    private HeldLock(
            Locks locks,
            BlockingMetroonClient client,
            MetroonPath path,
            Locks.Lock lock,
            Term first,
            LongSupplier wallMillis) {
        this.locks = locks;
        this.client = client;
        this.path = path;
        this.lock = lock;
        this.wallMillis = wallMillis;
        term = first;
    }

    /** Begins to extend a lock. */
    static HeldLock keepAlive(
            Locks locks,
            BlockingMetroonClient client,
            MetroonPath path,
            Locks.Lock lock,
            Term first,
            LongSupplier wallMillis) {
        HeldLock held = new HeldLock(locks, client, path, lock, first, wallMillis);
        held.extendInTime();
        return held;
    }

    private void extendInTime() {
        extendAfter(lock.ttl().dividedBy(EXTENSIONS_PER_TTL).minus(term.passed()));
    }

    private void extendAfter(Duration pause) {
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> extend(extended -> {
                    if (extended) {
                        extendInTime();
                    } else if (term.passed().compareTo(lock.ttl()) < 0) {
                        extendAfter(lock.ttl().dividedBy(RETRIES_PER_TTL));
                    }
                }));
    }

    /** Asks once, unless the lock is over, and then tells whether it was extended. */
    private void extend(Consumer<Boolean> then) {
        if (over) {
            return;
        }
        Term next = new Term(wallMillis.getAsLong());
        Pending.whenDone(locks.extend(path, lock).on(Runnable::run), (extended, failure) -> {
            if (failure == null) {
                // Of two answers that cross, the older may win: it only promises less.
                term = next;
            } else {
                End gone = gone(Pending.cause(failure));
                // An extension that a release has overtaken says nothing about the time before.
                if (gone != null && !over) {
                    end.compareAndSet(null, timeLeft().isZero() ? End.EXPIRED : gone);
                    over = true;
                }
            }
            then.accept(failure == null);
        });
    }

    /** Why the lock is gone, if a failed extension or release says that it is. */
    static @Nullable End gone(Throwable failure) {
        if (!(failure instanceof RefusedException refused)) {
            return null;
        }
        return switch (refused.error()) {
            case ECONDITION, ENODATA -> End.REMOVED;
            case ENOENT, ENOTDIR, ELOOP, ESTALE -> End.ENTRY_GONE;
            default -> null;
        };
    }

    private Duration passedByWallClock(Term since) {
        return Duration.ofMillis(wallMillis.getAsLong() - since.wallMillis);
    }

    private Duration timeLeft() {
        Duration left = lock.ttl().minus(term.passed(wallMillis));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** If the wall clock has jumped ahead, only the cluster knows whether that time has passed. */
    private void confirmAfterJump() {
        Term last = term;
        Duration jump = passedByWallClock(last).minus(last.passed());
        if (over || jump.compareTo(lock.ttl().dividedBy(RETRIES_PER_TTL)) <= 0) {
            return;
        }
        if (last.doubted.compareAndSet(false, true)) {
            extend(last.checked::complete);
        }
        if (!VertxStreams.isOnEventLoop()) {
            boolean unused = last.checked
                    .completeOnTimeout(false, CONFIRM_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    /**
     * The fencing token: greater than that of every earlier lock. If the lock protects another system, pass it there, and have
     * that system refuse tokens smaller than the greatest it has seen.
     */
    public long fence() {
        return lock.fence();
    }

    /**
     * The value of {@code Metroon-Lock-Token}, with which other programs may change the locked entries. As with {@link #client}, their
     * changes don't require the lock.
     */
    public String token() {
        return lock.token();
    }

    /**
     * How long this lock is still held if no further extension succeeds; zero if it may have ended. After the wall clock has jumped
     * ahead, as in a suspend, it extends the lock and waits up to three seconds for the answer, except on an event loop.
     * Without one, the jump counts as time.
     */
    public Duration remaining() {
        confirmAfterJump();
        return over ? Duration.ZERO : timeLeft();
    }

    /**
     * Whether this lock has time {@link #remaining}. It ends early if its path leads elsewhere, as after a delete or move, if it is released by its
     * token, or in rare cases after a node has restarted; this shows only at the next extension.
     */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /**
     * A view of the client that may change the locked entries. Closing it closes the client.
     *
     * <p>Its changes don't require the lock: after a loss they succeed unless another lock is in the way. To overwrite nothing of a later
     * holder, give them a condition such as {@link Precondition#contentUnchanged}.
     */
    public BlockingMetroonClient client() {
        return client;
    }

    /** Releases the lock, if it still exists. Does not throw: if no node answers, the lock ends by itself. Idempotent. */
    @Override
    public void close() {
        End unused = release();
    }

    /** As {@link #close}, and tells whether the lock has lasted until now. */
    public synchronized End release() {
        End known = end.get();
        if (known != null) {
            return known;
        }
        over = true;
        boolean inTime = !timeLeft().isZero();
        End found = End.RELEASED;
        try {
            locks.release(path, lock.token());
        } catch (MetroonException failure) {
            found = inTime ? Objects.requireNonNullElse(gone(failure), End.RELEASED) : End.EXPIRED;
        }
        end.set(found);
        return found;
    }

    @Override
    public String toString() {
        return "lock of " + path + ", fence " + lock.fence();
    }
}
