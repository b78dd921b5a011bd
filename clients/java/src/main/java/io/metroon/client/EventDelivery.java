package io.metroon.client;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Hands events to a subscriber on an executor, one after the other and only as many as it asks for. Whoever adds events waits
 * until they are taken, so that few are in memory. Thread-safe.
 */
final class EventDelivery implements Flow.Subscription {
    private final Flow.Subscriber<? super WatchEvent> subscriber;
    private final Executor executor;
    private final Queue<WatchEvent> events = new ArrayDeque<>();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private CompletableFuture<Void> taken = CompletableFuture.completedFuture(null);
    private Runnable stop = () -> {};
    private long demand;
    private boolean running;
    private boolean cancelled;
    private boolean ended;
    private @Nullable Throwable failure;

    EventDelivery(Flow.Subscriber<? super WatchEvent> subscriber, Executor executor) {
        this.subscriber = subscriber;
        this.executor = executor;
    }

    /** Completes with the first event or the end, whether or not the subscriber asks for them. */
    CompletableFuture<Void> begun() {
        return begun;
    }

    /** Adds events. Completes when the subscriber has taken them, or no more are wanted. */
    CompletableFuture<Void> add(Collection<WatchEvent> more) {
        CompletableFuture<Void> done;
        synchronized (this) {
            if (cancelled || ended || more.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            events.addAll(more);
            taken = taken.isDone() ? new CompletableFuture<>() : taken;
            done = taken;
        }
        begun.complete(null);
        run();
        return done;
    }

    /** Ends the subscription after the events that were added, with a failure if there is one. */
    void end(@Nullable Throwable cause) {
        CompletableFuture<Void> waiting;
        Runnable action;
        synchronized (this) {
            ended = true;
            failure = cause;
            waiting = taken;
            action = stop;
        }
        begun.complete(null);
        run();
        action.run();
        waiting.complete(null);
    }

    /** Has a cancel or the end run this, in place of what was given before; at once if that is past. */
    void onCancel(Runnable action) {
        synchronized (this) {
            if (!cancelled && !ended) {
                stop = action;
                return;
            }
        }
        action.run();
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void request(long more) {
        synchronized (this) {
            if (more <= 0) {
                ended = true;
                failure = new IllegalArgumentException("a subscriber requests 1 or more, not " + more);
                events.clear();
            } else {
                demand = demand + more < 0 ? Long.MAX_VALUE : demand + more;
            }
        }
        run();
    }

    @Override
    public void cancel() {
        CompletableFuture<Void> waiting;
        Runnable action;
        synchronized (this) {
            action = cancelled ? () -> {} : stop;
            cancelled = true;
            events.clear();
            waiting = taken;
        }
        waiting.complete(null);
        action.run();
    }

    private void run() {
        synchronized (this) {
            if (running || !isDue()) {
                return;
            }
            running = true;
        }
        try {
            executor.execute(this::deliver);
        } catch (RejectedExecutionException rejected) {
            abort(rejected);
        }
    }

    /** Ends the subscription on this thread, since the executor offers none. It fails if events are lost. */
    private void abort(RejectedExecutionException rejected) {
        Throwable cause;
        synchronized (this) {
            if (cancelled) {
                return;
            }
            cause = events.isEmpty() ? failure : rejected;
        }
        cancel();
        finish(cause);
    }

    private boolean isDue() {
        return !cancelled && (events.isEmpty() ? ended : demand > 0);
    }

    private void deliver() {
        boolean more = true;
        boolean thrown = true;
        try {
            while (more) {
                more = deliverNext();
            }
            thrown = false;
        } finally {
            if (thrown) {
                cancel(); // by the subscriber, which gets nothing more
            }
        }
    }

    /** Returns whether there may be more. */
    private boolean deliverNext() {
        WatchEvent next;
        synchronized (this) {
            if (!isDue()) {
                running = false;
                return false;
            }
            next = events.poll();
            demand--;
            cancelled = next == null;
        }
        if (next != null) {
            subscriber.onNext(next);
        }
        lastTaken().ifPresent(empty -> empty.complete(null));
        if (next == null) {
            finish(failure);
        }
        return next != null;
    }

    private synchronized Optional<CompletableFuture<Void>> lastTaken() {
        return events.isEmpty() ? Optional.of(taken) : Optional.empty();
    }

    private void finish(@Nullable Throwable cause) {
        if (cause == null) {
            subscriber.onComplete();
        } else {
            subscriber.onError(cause);
        }
    }
}
