package io.metroon.nio;

import io.metroon.client.MetroonPath;
import io.metroon.client.Outcome;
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
import org.jspecify.annotations.Nullable;

/** The events of one directory. The key ends when the directory is deleted or moved, or may no longer be watched. */
final class NioWatchKey implements WatchKey {
    private static final int EVENTS_MAX = 512;

    private final NioWatchService service;
    private final NioPath watched;
    private final Stat directory;
    private final long registeredRevision;
    private Set<WatchEvent.Kind<?>> kinds;
    private List<WatchEvent<?>> events = new ArrayList<>();
    private @Nullable WatchStream stream;
    private boolean signalled;
    private volatile boolean valid = true;

    private record Event<T>(
            WatchEvent.Kind<T> kind, @Nullable T context, int count) implements WatchEvent<T> {}

    NioWatchKey(NioWatchService service, NioPath watched, Outcome.Done found, Set<WatchEvent.Kind<?>> kinds) {
        this.service = service;
        this.watched = watched;
        this.directory = found.entry();
        this.registeredRevision = found.revision();
        this.kinds = kinds;
    }

    synchronized void watch(Set<WatchEvent.Kind<?>> others) {
        kinds = others;
    }

    Stat directory() {
        return directory;
    }

    /** Whether it was registered before this revision. A shared stream may still bring earlier ones. */
    boolean isBefore(long revision) {
        return registeredRevision < revision;
    }

    synchronized boolean isFedBy(WatchStream one) {
        return one.equals(stream);
    }

    /** Takes note of the stream that has this key. Events may be missing between two streams. */
    void fedBy(WatchStream next) {
        WatchStream before;
        synchronized (this) {
            before = stream;
            stream = next;
        }
        if (before != null && !before.equals(next)) {
            before.remove(this);
            overflow();
        }
        if (!valid) {
            next.remove(this);
        }
    }

    void overflow() {
        add(StandardWatchEventKinds.OVERFLOW, null);
    }

    synchronized void tell(WatchEvent.Kind<Path> kind, MetroonPath entry, long revision) {
        if (isBefore(revision) && kinds.contains(kind)) {
            add(kind, new NioPath(watched.fileSystem(), false, List.of(entry.name())));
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

    /** Cancels the key, and tells the program. */
    void end() {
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
        WatchStream ended;
        synchronized (this) {
            valid = false;
            ended = stream;
        }
        service.forget(directory.inode(), this);
        if (ended != null) {
            ended.remove(this);
        }
    }

    @Override
    public Watchable watchable() {
        return watched;
    }
}
