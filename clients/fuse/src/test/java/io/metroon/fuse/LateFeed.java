package io.metroon.fuse;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.WatchEvent;
import io.metroon.fuse.cache.Feed;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Flow;

/** A change feed that a test can hold back, and in which it can replace changes by a gap. */
final class LateFeed implements Feed.Source {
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
        return mount -> client.watch(path, after, broken).subscribe(new Flow.Subscriber<WatchEvent>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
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
