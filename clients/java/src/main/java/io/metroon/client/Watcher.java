package io.metroon.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes at a path, one event after the other, without end: {@link #hasNext} and {@link #next} wait for the next. They throw
 * a {@link MetroonException} if the user may no longer watch the path, or a certificate is refused for the client's timeout. Close it to stop; then, and when the client is closed,
 * there is no next event. {@link #close} may be called by any thread, the other methods by one.
 */
public final class Watcher implements Iterator<WatchEvent>, AutoCloseable {
    private final BlockingQueue<Supplier<@Nullable WatchEvent>> arrived = new LinkedBlockingQueue<>();
    private final Flow.Subscription subscription;
    private boolean over;
    private @Nullable WatchEvent next;

    Watcher(Flow.Publisher<WatchEvent> events) {
        Inbox inbox = new Inbox();
        events.subscribe(inbox);
        subscription = inbox.subscription;
    }

    /** Takes the events, at most one in advance. */
    private final class Inbox implements Flow.Subscriber<WatchEvent> {
        @SuppressWarnings("NullAway.Init") // the publisher sets it before it returns
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
        }

        @Override
        public void onNext(WatchEvent event) {
            arrived.add(() -> event);
        }

        @Override
        public void onError(Throwable failure) {
            arrived.add(() -> {
                throw failure instanceof MetroonException known
                        ? known.copy()
                        : new UnavailableException(String.valueOf(failure.getMessage()));
            });
        }

        @Override
        public void onComplete() {
            arrived.add(() -> null);
        }
    }

    /** Waits for the next event; false if the watcher or the client was closed. */
    @Override
    public boolean hasNext() {
        if (next == null && !over) {
            subscription.request(1);
            try {
                over = true;
                next = arrived.take().get();
                over = next == null;
            } catch (InterruptedException stopped) {
                close();
                Thread.currentThread().interrupt();
                throw new UnavailableException("interrupted while waiting for changes");
            }
        }
        return next != null;
    }

    @Override
    public WatchEvent next() {
        if (!hasNext() || next == null) {
            throw new NoSuchElementException();
        }
        WatchEvent event = next;
        next = null;
        return event;
    }

    @Override
    public void close() {
        subscription.cancel();
        arrived.add(() -> null);
    }
}
