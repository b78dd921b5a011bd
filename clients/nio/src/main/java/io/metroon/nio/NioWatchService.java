package io.metroon.nio;

import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Stat;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.NotDirectoryException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Watches directories through the change feed. */
final class NioWatchService implements WatchService {
    private static final Set<WatchEvent.Kind<?>> KINDS = Set.of(
            StandardWatchEventKinds.ENTRY_CREATE,
            StandardWatchEventKinds.ENTRY_DELETE,
            StandardWatchEventKinds.ENTRY_MODIFY);

    private final NioFileSystem fileSystem;
    private final Map<Long, NioWatchKey> keys = new ConcurrentHashMap<>();
    /** Guarded by itself. It has each key at most once. */
    private final Deque<WatchKey> signalled = new ArrayDeque<>();

    private volatile boolean closed;

    NioWatchService(NioFileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    boolean watches(NioFileSystem other) {
        return fileSystem.equals(other);
    }

    synchronized WatchKey register(NioPath directory, List<WatchEvent.Kind<?>> wanted) throws IOException {
        requireOpen();
        Set<WatchEvent.Kind<?>> kinds = new HashSet<>(wanted);
        kinds.remove(StandardWatchEventKinds.OVERFLOW);
        if (!KINDS.containsAll(kinds)) {
            throw new UnsupportedOperationException("not all of these can be watched: " + kinds);
        }
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException("no events to watch");
        }
        Outcome.Done found = fileSystem.call(
                directory, path -> fileSystem.cluster().execute(new Operation.GetStat(fileSystem.real(path), false)));
        Stat stat = found.entry();
        if (!stat.isDirectory()) {
            throw new NotDirectoryException(directory.toString());
        }
        NioWatchKey key = keys.get(stat.inode());
        if (key != null && key.isValid()) {
            key.watch(kinds);
            return key;
        }
        NioWatchKey added = new NioWatchKey(this, directory, found, kinds);
        keys.put(stat.inode(), added);
        try {
            return fileSystem.call(directory, path -> {
                fileSystem.watches().attach(added);
                return added;
            });
        } catch (IOException unwatched) {
            added.cancel();
            throw unwatched;
        }
    }

    void signal(WatchKey key) {
        synchronized (signalled) {
            signalled.add(key);
            signalled.notifyAll();
        }
    }

    void forget(long inode, NioWatchKey key) {
        keys.remove(inode, key);
    }

    private void requireOpen() {
        if (closed) {
            throw new ClosedWatchServiceException();
        }
    }

    @Override
    public @Nullable WatchKey poll() {
        requireOpen();
        synchronized (signalled) {
            return signalled.poll();
        }
    }

    @Override
    public @Nullable WatchKey poll(long timeout, TimeUnit unit) throws InterruptedException {
        long deadline = System.nanoTime() + unit.toNanos(timeout);
        synchronized (signalled) {
            while (!closed && signalled.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(signalled, deadline - System.nanoTime());
            }
            return poll();
        }
    }

    @Override
    public WatchKey take() throws InterruptedException {
        return Objects.requireNonNull(poll(Long.MAX_VALUE, TimeUnit.NANOSECONDS));
    }

    @Override
    public synchronized void close() {
        synchronized (signalled) {
            closed = true;
            signalled.notifyAll();
        }
        keys.values().forEach(WatchKey::cancel);
        fileSystem.forget(this);
    }
}
