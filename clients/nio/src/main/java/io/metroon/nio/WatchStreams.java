package io.metroon.nio;

import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Gives each watch key of a file system a stream of the change feed that is known to run. Thread-safe.
 *
 * <p>A node has a limited number of streams for a client, and programs register every directory of a tree. So a key joins a stream further up, if the user
 * may list all directories in between: the feed tells nothing behind others. Beyond a few streams, a new one begins at the nearest directory that it has
 * in common with another.
 */
final class WatchStreams {
    private static final int SEPARATE_MAX = 8;

    /** Streams tell their events on a thread that must not wait for the cluster. */
    private static final Executor CHECKS =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "metroon-watches");
                thread.setDaemon(true);
                return thread;
            });

    private final MetroonClient client;
    private final Map<MetroonPath, WatchStream> byPath = new HashMap<>();

    /** Holds each key at most once, which bounds the queue of checks. */
    private final Set<NioWatchKey> doubted = ConcurrentHashMap.newKeySet();

    WatchStreams(MetroonClient client) {
        this.client = client;
    }

    /** Returns when the key gets all further events. Otherwise it throws, and the key must be cancelled. */
    void attach(NioWatchKey key) {
        MetroonPath path = key.directory().path();
        if (!mayList(path)) {
            Stat unused = client.blocking().stat(path);
            throw Failures.refusal(ErrorCode.EACCES, path, "only a directory that may be listed can be watched");
        }
        MetroonPath wanted = wantedTop(path);
        MetroonPath top = path;
        while (!top.equals(wanted) && mayList(top.parent())) {
            top = top.parent();
        }
        WatchStream stream = join(top, key);
        stream.awaitStart();
        key.fedBy(stream);
        if (stream.hasEnded()) {
            doubt(key);
        }
        // It may have gone before the stream knew the key.
        if (client.blocking().stat(path, false).inode() != key.directory().inode()) {
            key.end();
        }
    }

    private boolean mayList(MetroonPath directory) {
        return client.blocking().webHdfs().allows(directory, "r-x");
    }

    private synchronized MetroonPath wantedTop(MetroonPath path) {
        byPath.values().removeIf(WatchStream::hasEnded);
        List<MetroonPath> upwards = Stream.iterate(path, MetroonPath::parent)
                .limit(path.names().size() + 1)
                .toList();
        return upwards.stream()
                .filter(byPath::containsKey)
                .findFirst()
                .or(() -> upwards.stream()
                        .filter(above -> byPath.size() >= SEPARATE_MAX
                                && byPath.keySet().stream().anyMatch(other -> other.startsWith(above)))
                        .findFirst())
                .orElse(path);
    }

    private synchronized WatchStream join(MetroonPath top, NioWatchKey key) {
        WatchStream stream = byPath.get(top);
        if (stream == null || !stream.add(key)) {
            stream = new WatchStream(this::doubt);
            boolean unused = stream.add(key);
            byPath.put(top, stream);
            client.watch(top, -1).subscribe(stream);
        }
        return stream;
    }

    /** The directory of a key may be gone, or hidden from its stream. */
    private void doubt(NioWatchKey key) {
        if (doubted.add(key)) {
            CHECKS.execute(() -> {
                doubted.remove(key);
                try {
                    if (key.isValid()) {
                        attach(key);
                    }
                } catch (MetroonException unwatchable) {
                    key.end();
                }
            });
        }
    }
}
