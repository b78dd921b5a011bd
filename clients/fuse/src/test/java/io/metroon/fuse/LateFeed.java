package io.metroon.fuse;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.WatchEvent;
import io.metroon.fuse.cache.Feed;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** A change feed that a test can hold back, and in which it can replace changes by a gap. */
final class LateFeed implements Feed.Source {
    /** Tells the mount that the stream has ended. */
    volatile Runnable broken = () -> {};

    private volatile Consumer<WatchEvent> subscriber = event -> {};
    private final MetroonClient client;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean holding;
    private boolean losesNext;

    LateFeed(MetroonClient client) {
        this.client = client;
    }

    synchronized void hold() {
        holding = true;
    }

    synchronized void release() {
        holding = false;
        while (!held.isEmpty()) {
            held.remove().run();
        }
    }

    /** Begins as a new stream does that has nothing to catch up on. */
    synchronized void resume(long revision) {
        subscriber.accept(new WatchEvent.Progress(revision));
        release();
    }

    synchronized void loseNext() {
        losesNext = true;
    }

    private synchronized void pass(WatchEvent event, Flow.Subscriber<? super WatchEvent> to) {
        WatchEvent told = losesNext ? new WatchEvent.Gap(event.revision()) : event;
        losesNext = false;
        held.add(() -> to.onNext(told));
        if (!holding) {
            release();
        }
    }

    @Override
    public Flow.Publisher<WatchEvent> watch(MetroonPath path, long after, Runnable broken) {
        this.broken = broken;
        return mount -> client.watch(path, after, broken).subscribe(new Flow.Subscriber<WatchEvent>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscriber = mount::onNext;
                mount.onSubscribe(subscription);
            }

            @Override
            public void onNext(WatchEvent event) {
                pass(event, mount);
            }

            @Override
            public void onError(Throwable cause) {
                mount.onError(cause);
            }

            @Override
            public void onComplete() {
                mount.onComplete();
            }
        });
    }
}
