package io.metroon.nio;

import io.metroon.client.Change;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.Watchable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** The events of one directory. The key ends when the directory is deleted or moved, or may no longer be watched. */
final class NioWatchKey implements WatchKey, Flow.Subscriber<io.metroon.client.WatchEvent> {
    private static final int EVENTS_MAX = 512;

    private final NioWatchService service;
    private final NioPath watched;
    private final Stat directory;
    private Set<WatchEvent.Kind<?>> kinds;
    private List<WatchEvent<?>> events = new ArrayList<>();
    private Flow.@Nullable Subscription subscription;
    private boolean signalled;
    private volatile boolean valid = true;

    private record Event<T>(
            WatchEvent.Kind<T> kind, @Nullable T context, int count) implements WatchEvent<T> {}

    NioWatchKey(NioWatchService service, NioPath watched, Stat directory, Set<WatchEvent.Kind<?>> kinds) {
        this.service = service;
        this.watched = watched;
        this.directory = directory;
        this.kinds = kinds;
    }

    synchronized void watch(Set<WatchEvent.Kind<?>> others) {
        kinds = others;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        synchronized (this) {
            subscription = given;
        }
        given.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(io.metroon.client.WatchEvent event) {
        if (event instanceof io.metroon.client.WatchEvent.Changes all) {
            all.changes().forEach(this::tell);
        } else if (event instanceof io.metroon.client.WatchEvent.Gap) {
            add(StandardWatchEventKinds.OVERFLOW, null);
        }
    }

    private void tell(Change change) {
        if (change.kind() == Change.Kind.UPDATED) {
            tell(StandardWatchEventKinds.ENTRY_MODIFY, change.to());
        } else if (change.from() != null && directory.path().startsWith(change.from())) {
            onComplete();
        } else {
            tell(StandardWatchEventKinds.ENTRY_DELETE, change.from());
            tell(StandardWatchEventKinds.ENTRY_CREATE, change.to());
        }
    }

    private synchronized void tell(WatchEvent.Kind<Path> kind, @Nullable MetroonPath path) {
        if (path != null && !path.isRoot() && path.parent().equals(directory.path()) && kinds.contains(kind)) {
            add(kind, new NioPath(watched.fileSystem(), false, List.of(path.name())));
        }
    }

    private synchronized <T> void add(WatchEvent.Kind<T> kind, @Nullable T context) {
        if (!valid) {
            return;
        }
        WatchEvent<?> last = events.isEmpty() ? null : events.get(events.size() - 1);
        if (last != null && last.kind().equals(kind) && Objects.equals(last.context(), context)) {
            events.set(events.size() - 1, new Event<>(kind, context, last.count() + 1));
        } else if (events.size() < EVENTS_MAX || kind.equals(StandardWatchEventKinds.OVERFLOW)) {
            events.add(new Event<>(kind, context, 1));
        } else {
            add(StandardWatchEventKinds.OVERFLOW, null);
        }
        signal();
    }

    private synchronized void signal() {
        if (!signalled) {
            signalled = true;
            service.signal(this);
        }
    }

    @Override
    public void onError(Throwable failure) {
        onComplete();
    }

    @Override
    public void onComplete() {
        if (valid) {
            cancel();
            signal();
        }
    }

    @Override
    public boolean isValid() {
        return valid;
    }

    @Override
    public synchronized List<WatchEvent<?>> pollEvents() {
        List<WatchEvent<?>> told = events;
        events = new ArrayList<>();
        return told;
    }

    @Override
    public synchronized boolean reset() {
        if (valid && signalled) {
            signalled = false;
            if (!events.isEmpty()) {
                signal();
            }
        }
        return valid;
    }

    @Override
    public void cancel() {
        Flow.Subscription ended;
        synchronized (this) {
            valid = false;
            ended = subscription;
        }
        service.forget(directory.inode(), this);
        if (ended != null) {
            ended.cancel();
        }
    }

    @Override
    public Watchable watchable() {
        return watched;
    }
}
