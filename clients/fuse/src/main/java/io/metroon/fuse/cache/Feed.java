package io.metroon.fuse.cache;

import io.metroon.client.Change;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Passes the changes below the mounted directory to the cache, on a thread of its own.
 *
 * <p>When a stream breaks, the client continues it at another node and loses nothing. If that takes longer than
 * {@link #GRACE}, the cache is dropped, and stays off until the feed has caught up.
 */
public final class Feed implements Runnable {
    static final Duration GRACE = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(5);

    /** How long an event waits for the answer to a change of this mount, whose echo it may be. For the same name it waits up to {@link #GRACE}. */
    private static final Duration HOLD = Duration.ofMillis(10);

    /** An event that waits does so this much longer. Those behind it are then due too, and need no wake-up each. */
    private static final Duration GATHER = Duration.ofMillis(10);

    /** The stream pauses while so many changes wait. */
    private static final int CHANGES_AHEAD = 4_096;

    private final Source source;
    private final MetroonPath path;
    private final Cache cache;
    private final OwnChanges own;
    private final Runnable renewRights;
    private final BiConsumer<String, Throwable> failures;
    private long revision;

    /** {@link MetroonClient#watch(MetroonPath, long, Runnable)}. */
    public interface Source {
        Flow.Publisher<WatchEvent> watch(MetroonPath path, long after, Runnable broken);
    }

    /** The feed also brings the changes of this mount. */
    public interface OwnChanges {
        /** Whether the feed may tell of one that the cache doesn't know yet. */
        boolean mayBeChanging();

        /** Waits, at most until a time, for the requests that were changing the names in an event when it was told. */
        void awaitAnswers(List<Change> changes, long toldNanos, long untilNanos) throws InterruptedException;

        /** Whether a revision has only changes that the cache knows, and expects no event for. */
        default boolean areCached(long revision) throws InterruptedException {
            return false;
        }

        /** The cache has taken the changes of a revision, since they were not {@linkplain #areCached cached}. They may have {@code moved} a node there. */
        default void applied(long revision, boolean moved) {}

        /** The feed has told its progress, as it does at once after a recall. */
        default void progressed() {}
    }

    /** {@code renewRights} runs at each gap, which may stand for other rights of the user. */
    public Feed(
            Source source,
            MetroonPath path,
            long revision,
            Cache cache,
            OwnChanges own,
            Runnable renewRights,
            BiConsumer<String, Throwable> failures) {
        this.source = source;
        this.path = path;
        this.revision = revision;
        this.cache = cache;
        this.own = own;
        this.renewRights = renewRights;
        this.failures = failures;
    }

    private sealed interface Signal {}

    private record Event(WatchEvent event, long nanos) implements Signal {}

    private record Broken() implements Signal {}

    private record Failed(Throwable cause) implements Signal {}

    private record Closed() implements Signal {}

    /** Runs until the client is closed or the thread is interrupted. */
    @Override
    public void run() {
        try {
            while (follow()) {
                cache.following(false);
                TimeUnit.NANOSECONDS.sleep(RETRY.toNanos());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** One subscription. False if the client is closed. */
    private boolean follow() throws InterruptedException {
        Inbox inbox = new Inbox();
        source.watch(path, revision, () -> inbox.signals.add(new Broken())).subscribe(inbox);
        try {
            long deadline = 0;
            boolean late = false;
            while (true) {
                Signal signal = late
                        ? inbox.signals.poll(deadline - cache.clock.nanos(), TimeUnit.NANOSECONDS)
                        : inbox.signals.take();
                switch (signal) {
                    case Broken _ -> {
                        deadline = late ? deadline : cache.clock.nanos() + GRACE.toNanos();
                        late = true;
                    }
                    case Event next -> {
                        take(next);
                        late &= !(next.event instanceof WatchEvent.Progress);
                        inbox.done(next.event);
                    }
                    case Failed failed -> {
                        failures.accept("watching " + path + " (nothing is cached meanwhile)", failed.cause);
                        return true;
                    }
                    case null -> {
                        cache.following(false);
                        late = false;
                    }
                    case Closed _ -> {
                        return false;
                    }
                }
            }
        } catch (RuntimeException unexpected) {
            failures.accept("applying a change", unexpected);
            return true;
        } finally {
            inbox.subscription.cancel();
        }
    }

    private void take(Event next) throws InterruptedException {
        if (next.event instanceof WatchEvent.Gap) {
            // Before the revision moves: nobody may take the old entries for its own, and a failure must bring the gap
            // again.
            cache.dropAll();
            renewRights.run();
            cache.passGap(next.event.revision());
        }
        revision = next.event.revision();
        if (next.event instanceof WatchEvent.Changes changes) {
            if (own.areCached(revision)) {
                cache.told(revision, List.of());
                return;
            }
            if (own.mayBeChanging()) {
                long left = next.nanos + HOLD.toNanos() - cache.clock.nanos();
                TimeUnit.NANOSECONDS.sleep(left > 0 ? left + GATHER.toNanos() : 0);
                own.awaitAnswers(changes.changes(), next.nanos, next.nanos + GRACE.toNanos());
            }
            own.applied(revision, cache.told(revision, changes.changes()));
            return;
        }
        cache.told(revision, List.of());
        if (next.event instanceof WatchEvent.Progress) {
            cache.following(true);
            own.progressed();
        }
    }

    private final class Inbox implements Flow.Subscriber<WatchEvent> {
        private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();

        private int waiting;
        private boolean paused;

        @SuppressWarnings("NullAway.Init") // the publisher sets it before it returns
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
            given.request(1);
        }

        @Override
        public void onNext(WatchEvent event) {
            signals.add(new Event(event, cache.clock.nanos()));
            count(size(event), true);
        }

        void done(WatchEvent event) {
            count(-size(event), false);
        }

        private static int size(WatchEvent event) {
            return event instanceof WatchEvent.Changes changes
                    ? changes.changes().size()
                    : 1;
        }

        private void count(int changes, boolean arrived) {
            boolean asks;
            synchronized (this) {
                waiting += changes;
                paused |= arrived;
                asks = paused && waiting < CHANGES_AHEAD;
                paused &= !asks;
            }
            if (asks) {
                subscription.request(1);
            }
        }

        @Override
        public void onError(Throwable cause) {
            signals.add(new Failed(cause));
        }

        @Override
        public void onComplete() {
            signals.add(new Closed());
        }
    }
}
