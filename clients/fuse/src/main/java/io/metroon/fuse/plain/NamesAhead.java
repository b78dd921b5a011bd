package io.metroon.fuse.plain;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.Listing;
import io.metroon.client.Octets;
import io.metroon.client.Page;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Listed;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.host.Moment;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a page of a directory when a program looks up one unknown name after the other there, as git and make do. Thread-safe.
 *
 * <p>A page has paid if it has the wanted name, and most of its names were new. So has one that has answered for enough missing names. After one
 * that has not paid, twice as many misses are needed for the next. While programs use at least half of the names that pages bring, the first miss in a directory is enough.
 *
 * <p>Pages are read at a level that recalls no delegation, so a lookup never waits for a neighbour of its name.
 */
public final class NamesAhead {
    private static final int DIRECTORIES_MAX = 256;

    /** About so many entries of a page take as long as a round trip. */
    private static final int ENTRIES_A_ROUND_TRIP = 32;

    private final Cache cache;
    private final Remote remote;
    private final Owners owners;
    private final Delegated delegated;

    /** By inode, the least recently used first. */
    @GuardedBy("this") private final Map<Long, Scan> scans = new LinkedHashMap<>(16, 0.75f, true);

    /** Twice the names that were used, less those that were fetched, within the size of a page. */
    private final AtomicInteger credit = new AtomicInteger();

    /** Guarded by its lock, for which nobody waits. */
    private static final class Scan {
        final Lock lock = new ReentrantLock();
        long misses;
        long missesNeeded = 1;
        Moment missed = Moment.NEVER;

        /** For so many more missing names the pages of the last listing must answer to have paid. */
        int answersOwed;

        @Nullable Listed listed;

        @Nullable String cursor;
    }

    public NamesAhead(Inodes inodes, Delegated delegated) {
        this.delegated = delegated;
        cache = inodes.cache();
        remote = inodes.remote();
        owners = inodes.owners();
    }

    /** Notes the lookup of a name that the cache has. */
    public void hit(Node entry) {
        if (entry.inKernel.attributes() == null) {
            addCredit(2);
        }
    }

    /** Notes that the cache has answered for a missing name. */
    public void answeredMissing(Node directory) {
        Scan scan = scanIfAny(directory);
        if (scan == null || !scan.lock.tryLock()) {
            return;
        }
        try {
            if (scan.answersOwed > 0 && --scan.answersOwed == 0) {
                scan.missesNeeded = 1;
            }
        } finally {
            scan.lock.unlock();
        }
    }

    private void addCredit(int names) {
        int limit = Listing.FIRST.limit();
        credit.updateAndGet(before -> Math.max(-limit, Math.min(limit, before + names)));
    }

    /**
     * Notes a name of which the cache knows nothing, and perhaps reads a page.
     *
     * @param atOnce whether a single miss is enough, since the page also answers for missing names
     */
    public void miss(Node directory, Octets name, boolean atOnce) {
        if (!cache.hasFollowedTo(0) || !owners.allows(directory.stat, OpenDirectories.READ_AND_SEARCH)) {
            return;
        }
        Scan scan = scanOf(directory);
        if (!scan.lock.tryLock()) {
            return;
        }
        try {
            boolean follows = scan.missed.isAfter(cache.clock.nanos() - Cache.WALK_NANOS);
            scan.missed = cache.clock.now();
            if ((follows || atOnce || credit.get() > 0)
                    && ++scan.misses >= scan.missesNeeded
                    && !delegated.delaysListing(directory)) {
                scan.misses = 0;
                scan.missesNeeded = read(directory, name, scan) ? 1 : 2 * scan.missesNeeded;
            }
        } finally {
            scan.lock.unlock();
        }
    }

    private synchronized @Nullable Scan scanIfAny(Node directory) {
        return scans.get(directory.inode);
    }

    private synchronized Scan scanOf(Node directory) {
        Scan scan = scans.computeIfAbsent(directory.inode, first -> new Scan());
        if (scans.size() > DIRECTORIES_MAX) {
            scans.remove(scans.keySet().iterator().next());
        }
        return scan;
    }

    /** Returns whether the page has paid. */
    private boolean read(Node directory, Octets name, Scan scan) {
        String cursor = scan.cursor;
        scan.cursor = null;
        return remote.list(
                Guard.NONE,
                directory,
                path -> remote.pages.sized(limit -> {
                    if (cursor == null || scan.listed == null) {
                        scan.listed = new Listed(directory.stat.version(), cache.ticket());
                    }
                    Page page;
                    try {
                        page = remote.client.reading(ReadMode.OWN_WRITES).list(path, new Listing(limit, cursor, null));
                    } catch (RefusedException leftToTheLookup) {
                        return false;
                    }
                    long known = page.entries().stream()
                            .filter(entry -> cache.child(directory, entry.name()) != null)
                            .count();
                    scan.cursor = page.cursor();
                    scan.answersOwed = (cursor == null ? 0 : scan.answersOwed)
                            + 2
                            + page.entries().size() / ENTRIES_A_ROUND_TRIP;
                    addCredit(-page.entries().size());
                    cache.listed(directory, scan.listed, page.entries(), page.revision(), page.cursor() == null);
                    return cache.child(directory, name) != null
                            && 2 * known <= page.entries().size();
                }));
    }
}
