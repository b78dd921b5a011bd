package io.metroon.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over all entries below a directory: each directory before its entries, names in byte order. It is
 * {@link BlockingMetroonClient#walk(MetroonPath)} for callers that need the depth, or skip subtrees. Its methods block, and may
 * throw a {@link MetroonException}.
 *
 * <p>Fetches the next directories while the current one is read, to save round trips. Memory grows with the depth of the tree,
 * not with its size. Symlinks are not followed. A subdirectory that is deleted during the walk counts as empty. A directory
 * that contains itself, as in a damaged namespace, is entered once, so that every walk ends. Not thread-safe.
 */
public final class TreeWalk implements Iterator<Stat> {
    private static final int AHEAD = 8;

    private final ClientOperations operations;
    private final List<Level> levels = new ArrayList<>();
    private @Nullable BiConsumer<MetroonPath, RefusedException> unlisted;
    private int depth;
    private boolean loop;

    /** Nodes before feature level 11 refuse them. */
    private boolean takesAnchors = true;

    /** A walk of everything below a directory, without the directory itself. Refused if that is deleted before it is read. */
    public TreeWalk(MetroonClient client, Stat directory) {
        this(client.operations, directory, false);
    }

    TreeWalk(ClientOperations operations, Stat directory, boolean emptyIfDeleted) {
        this.operations = operations;
        levels.add(new Level(directory, operations.list(directory.path(), Listing.FIRST), emptyIfDeleted));
    }

    /**
     * Has the walk tell of each subdirectory that it can't list to its end, and go on with the next entry. That includes one that was
     * deleted, moved or replaced meanwhile, whose entries a copy would lack.
     */
    public void onUnlisted(BiConsumer<MetroonPath, RefusedException> refusals) {
        unlisted = refusals;
    }

    /** The depth of the last returned entry: 1 for entries of the directory itself. */
    public int depth() {
        return depth;
    }

    /** Whether the last returned entry is a directory that contains itself. The walk does not enter it again. */
    public boolean isLoop() {
        return loop;
    }

    /** Skips everything below the last returned directory. */
    public void skip() {
        if (levels.size() > depth) {
            removeDeepest();
        }
    }

    private void removeDeepest() {
        levels.remove(levels.size() - 1);
    }

    /**
     * Whether more entries follow at a depth from 1 to {@link #depth()}, in the directory that the last returned entry
     * is in or below.
     */
    public boolean hasMore(int atDepth) {
        return levels.get(atDepth - 1).hasNext();
    }

    @Override
    public boolean hasNext() {
        while (!levels.isEmpty() && !levels.get(levels.size() - 1).hasNext()) {
            removeDeepest();
        }
        return !levels.isEmpty();
    }

    @Override
    public Stat next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Level level = levels.get(levels.size() - 1);
        depth = levels.size();
        Stat stat = level.next();
        loop = stat.isDirectory() && levels.stream().anyMatch(above -> above.directory.inode() == stat.inode());
        if (stat.isDirectory() && !loop) {
            levels.add(new Level(stat, level.firstPage(stat), true));
        }
        return stat;
    }

    /** A copy gives the entries the rights of the directory that it has seen, so it must not get those of another with that name. */
    private Pending<Page> listBelow(Stat subdirectory, Listing listing) {
        MetroonPath path = subdirectory.path();
        return operations.list(unlisted != null && takesAnchors ? path.ofInode(subdirectory.inode()) : path, listing);
    }

    /** One of the directories from the top to the current one. */
    private final class Level {
        private final Stat directory;
        private final boolean emptyIfDeleted;
        private final Map<MetroonPath, Pending<Page>> firstPages = new HashMap<>();
        private @Nullable Pending<Page> nextPage;

        /** Null until the directory is read: one that is skipped may be unreadable. */
        private @Nullable Iterator<Entry> entries;

        /** The entries of the current page that were not yet considered for {@link #firstPages}. */
        private Iterator<Entry> ahead = Collections.emptyIterator();

        Level(Stat directory, Pending<Page> first, boolean emptyIfDeleted) {
            this.directory = directory;
            this.nextPage = first;
            this.emptyIfDeleted = emptyIfDeleted;
        }

        boolean hasNext() {
            return entries().hasNext();
        }

        Stat next() {
            while (ahead.hasNext() && firstPages.size() < AHEAD) {
                Stat stat = ahead.next().stat();
                if (stat.isDirectory()) {
                    firstPages.put(stat.path(), listBelow(stat, Listing.FIRST));
                }
            }
            return entries().next().stat();
        }

        Pending<Page> firstPage(Stat child) {
            Pending<Page> requested = firstPages.remove(child.path());
            return requested == null ? listBelow(child, Listing.FIRST) : requested;
        }

        private Iterator<Entry> entries() {
            if (entries == null) {
                entries = new EntryIterator(this::fetch, Listing.FIRST);
            }
            return entries;
        }

        private Page fetch(Listing listing) {
            Pending<Page> requested = nextPage == null ? list(listing) : nextPage;
            nextPage = null;
            Page page = await(requested, listing);
            String cursor = page.cursor();
            nextPage = cursor == null ? null : list(listing.after(cursor));
            firstPages.clear();
            ahead = page.entries().iterator();
            return page;
        }

        private Pending<Page> list(Listing listing) {
            return emptyIfDeleted ? listBelow(directory, listing) : operations.list(directory.path(), listing);
        }

        private Page awaitOrRepeat(Pending<Page> page, Listing listing) {
            try {
                return page.await();
            } catch (RefusedException refused) {
                if (unlisted == null || !refused.is(ErrorCode.EINVAL)) {
                    throw refused;
                }
                takesAnchors = false;
                return list(listing).await();
            }
        }

        private Page await(Pending<Page> page, Listing listing) {
            try {
                return awaitOrRepeat(page, listing);
            } catch (RefusedException refused) {
                // After an expired cursor, the iterator lists again.
                boolean expired = refused.is(ErrorCode.ESTALE) && listing.cursor() != null;
                if (emptyIfDeleted && unlisted != null && !expired) {
                    unlisted.accept(directory.path(), refused);
                } else if (!emptyIfDeleted || !(refused.isNotFound() || refused.is(ErrorCode.ENOTDIR))) {
                    throw refused;
                }
                return new Page(directory.path(), 0, List.of(), null);
            }
        }
    }
}
