package io.metroon.hadoop;

import io.metroon.client.Change;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Outcome;
import io.metroon.client.Stat;
import io.metroon.client.WatchEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of regular files, kept right by the change feed. Thread-safe.
 *
 * <p>A change of a file drops its inode and its paths. Any path may lead through a directory or a symlink, so their changes drop everything, as
 * do this process's own changes, which it must see at once. An answer is stored only if the feed has not passed its revision, and nothing was
 * dropped as a whole while it travelled. The feed says nothing about directories that the user can't list, and a node may hang without
 * closing it: the age bounds both cases.
 *
 * <p>A feed that has failed is asked for again after a read has succeeded, which shows that the login works and the cluster answers.
 */
final class StatusCache implements Flow.Subscriber<WatchEvent> {
    private static final System.Logger LOG = System.getLogger(StatusCache.class.getName());
    private static final long BYTES_MAX = 32 << 20;
    private static final int ENTRY_BYTES = 700;
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final long ageNanos;
    private final LongSupplier nanoClock;
    private final Map<MetroonPath, Kept> byPath = new LinkedHashMap<>(16, 0.75f, true);
    /** A file is cached under one of its paths. */
    private final Map<Long, MetroonPath> byInode = new HashMap<>();

    private long bytes;
    private long clearings;
    /** Up to which the feed has told everything; the largest number while it can't be relied on. */
    private long revision = Long.MAX_VALUE;

    private volatile Flow.Publisher<WatchEvent> feed = subscriber -> {};
    /** When the feed failed; null while there is a subscription. */
    private @Nullable Long failedNanos;

    private boolean warned;

    private record Kept(Stat stat, long sinceNanos, long bytes) {}

    StatusCache(Duration age, LongSupplier nanoClock) {
        this.ageNanos = age.toNanos();
        this.nanoClock = nanoClock;
    }

    /** Each subscription must begin at the newest revision, and call {@link #broken} when its stream ends. */
    void subscribeTo(Flow.Publisher<WatchEvent> changes) {
        feed = changes;
        changes.subscribe(this);
    }

    /** The cached attributes, or else those that a linearizable read gives. */
    Stat get(MetroonPath path, Supplier<Outcome.Done> read) {
        if (ageNanos == 0) {
            return read.get().entry();
        }
        long now = nanoClock.getAsLong();
        long before;
        synchronized (this) {
            Kept kept = byPath.get(path);
            if (kept != null && now - kept.sinceNanos() < ageNanos) {
                return kept.stat();
            }
            before = clearings;
        }
        Outcome.Done answer = read.get();
        Stat stat = answer.entry();
        synchronized (this) {
            if (clearings == before
                    && answer.revision() >= revision
                    && stat.type() == EntryType.FILE
                    && !stat.isInSnapshot()) {
                put(path, stat, now);
            }
        }
        if (takeRetry(now)) {
            feed.subscribe(this);
        }
        return stat;
    }

    private synchronized boolean takeRetry(long now) {
        if (failedNanos == null || now - failedNanos < RETRY_NANOS) {
            return false;
        }
        failedNanos = null;
        return true;
    }

    private void put(MetroonPath path, Stat stat, long now) {
        drop(path);
        drop(byInode.get(stat.inode()));
        long size = ENTRY_BYTES
                + 4L * path.encoded().length()
                + (stat.layout() == null ? 0 : stat.layout().length());
        for (Map.Entry<String, Octets> xattr : stat.xattrs().entrySet()) {
            size += 128 + 2L * xattr.getKey().length() + xattr.getValue().length();
        }
        byPath.put(path, new Kept(stat, now, size));
        byInode.put(stat.inode(), path);
        bytes += size;
        while (bytes > BYTES_MAX) {
            drop(byPath.keySet().iterator().next());
        }
    }

    private void drop(@Nullable MetroonPath path) {
        Kept kept = path == null ? null : byPath.remove(path);
        if (kept != null) {
            byInode.remove(kept.stat().inode());
            bytes -= kept.bytes();
        }
    }

    void clear() {
        if (ageNanos > 0) {
            synchronized (this) {
                clearings++;
                bytes = 0;
                if (!byPath.isEmpty()) { // clearing takes as long as the table has ever been large
                    byPath.clear();
                    byInode.clear();
                }
            }
        }
    }

    /** The feed has ended, and may come back. */
    synchronized void broken() {
        revision = Long.MAX_VALUE;
        clear();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public synchronized void onNext(WatchEvent event) {
        if (event instanceof WatchEvent.Changes changes) {
            changes.changes().forEach(this::follow);
        } else if (event instanceof WatchEvent.Gap) {
            clear();
        }
        if (revision != Long.MAX_VALUE || event instanceof WatchEvent.Progress) {
            revision = event.revision();
            warned = false;
        }
    }

    private void follow(Change change) {
        if (!change.stat().isDirectory() && !change.stat().isSymlink()) {
            drop(byInode.get(change.stat().inode()));
            drop(change.from());
            drop(change.to());
        } else if (change.kind() != Change.Kind.CREATED || change.unlisted()) {
            clear();
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        LOG.log(
                warned ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "The status cache is off while the change feed is refused: " + failure.getMessage());
        warned = true;
        failedNanos = nanoClock.getAsLong();
        broken();
    }

    @Override
    public void onComplete() {
        broken();
    }
}
