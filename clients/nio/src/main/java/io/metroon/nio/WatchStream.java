package io.metroon.nio;

import io.metroon.client.Change;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.UnavailableException;
import io.metroon.client.WatchEvent;
import java.nio.file.StandardWatchEventKinds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** One stream of the change feed, and the keys at and below its path. It ends with the last key. Thread-safe; calls keys without its monitor. */
final class WatchStream implements Flow.Subscriber<WatchEvent> {
    private static final int ALL_LIST = 0555;

    private final Consumer<NioWatchKey> doubt;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    /** By the encoded path with a slash at its end, so that those below a directory are adjacent. */
    private final TreeMap<String, Set<NioWatchKey>> keys = new TreeMap<>();

    private boolean ended;

    /** {@code doubt} gets the keys that may no longer hear of their directories. */
    WatchStream(Consumer<NioWatchKey> doubt) {
        this.doubt = doubt;
    }

    private static String prefix(MetroonPath path) {
        return path.isRoot() ? "/" : path.encoded() + '/';
    }

    /** False if the stream has ended. */
    synchronized boolean add(NioWatchKey key) {
        if (!ended) {
            keys.computeIfAbsent(prefix(key.directory().path()), first -> new HashSet<>())
                    .add(key);
        }
        return !ended;
    }

    void remove(NioWatchKey key) {
        synchronized (this) {
            keys.computeIfPresent(
                    prefix(key.directory().path()), (path, all) -> all.remove(key) && all.isEmpty() ? null : all);
            if (!keys.isEmpty()) {
                return;
            }
            ended = true;
        }
        CompletableFuture<?> unused = subscription.thenAccept(Flow.Subscription::cancel);
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    /** Throws if no node gives the stream within the client's timeout. */
    void awaitStart() {
        try {
            Interrupts.get(started);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof MetroonException known
                    ? known.copy()
                    : new UnavailableException(failed.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while waiting");
        }
    }

    private synchronized List<NioWatchKey> atOrBelow(MetroonPath path) {
        return keys.subMap(prefix(path), prefix(path) + Character.MAX_VALUE).values().stream()
                .flatMap(Set::stream)
                .toList();
    }

    private synchronized List<NioWatchKey> ofParent(MetroonPath path) {
        return path.isRoot() ? List.of() : List.copyOf(keys.getOrDefault(prefix(path.parent()), Set.of()));
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription.complete(given);
        given.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(WatchEvent event) {
        started.complete(null);
        if (event instanceof WatchEvent.Changes all) {
            all.changes().forEach(change -> tell(change, all.revision()));
        } else if (event instanceof WatchEvent.Gap) {
            atOrBelow(MetroonPath.ROOT).forEach(doubt.andThen(NioWatchKey::overflow));
        }
    }

    private void tell(Change change, long revision) {
        boolean updated = change.kind() == Change.Kind.UPDATED;
        MetroonPath from = change.from();
        MetroonPath to = change.to();
        if (from != null && !updated) {
            ofParent(from).forEach(key -> key.tell(StandardWatchEventKinds.ENTRY_DELETE, from, revision));
            atOrBelow(from).stream().filter(key -> key.isBefore(revision)).forEach(NioWatchKey::end);
        }
        if (to == null) {
            return;
        }
        ofParent(to)
                .forEach(key -> key.tell(
                        updated ? StandardWatchEventKinds.ENTRY_MODIFY : StandardWatchEventKinds.ENTRY_CREATE,
                        to,
                        revision));
        for (NioWatchKey key : atOrBelow(to)) {
            if (key.isBefore(revision)) {
                doubt.accept(key);
                // The directory may be open again before the check sees it closed.
                if ((change.stat().mode() & ALL_LIST) != ALL_LIST
                        && !to.equals(key.directory().path())) {
                    key.overflow();
                }
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        synchronized (this) {
            ended = true;
        }
        started.completeExceptionally(failure);
        // Keys further down may still be watched when the top may not.
        atOrBelow(MetroonPath.ROOT).stream().filter(key -> key.isFedBy(this)).forEach(doubt);
    }

    @Override
    public void onComplete() {
        onError(new UnavailableException("the file system is closed"));
    }
}
