package io.metroon.fuse;

import io.metroon.client.EntryType;
import io.metroon.client.Listing;
import io.metroon.client.Octets;
import io.metroon.client.Page;
import io.metroon.client.RefusedException;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.Cache.Item;
import io.metroon.fuse.Cache.Listed;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads directories. Like the open of a file, a listing sees all that was done before it began: it comes from the cluster,
 * or from the cache if the cluster confirms the directory's version. An open directory holds one page of names. An offset
 * counts names from the beginning, so a seek before the page lists again.
 */
final class OpenDirectories implements Operations.Directories {
    private static final int READ = 4;

    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final Map<Long, Reading> open = new ConcurrentHashMap<>();
    private final AtomicLong handles = new AtomicLong();

    OpenDirectories(Cache cache, Remote remote, Inodes inodes) {
        this.cache = cache;
        this.remote = remote;
        this.inodes = inodes;
    }

    @Override
    public long open(Caller caller, long id) {
        Node node = cache.node(id);
        if (!inodes.owners().servesManyUsers() && !inodes.owners().allows(remote.stat(node), READ)) {
            throw Errno.EACCES.exception();
        }
        long handle = handles.incrementAndGet();
        open.put(handle, new Reading(node));
        return handle;
    }

    @Override
    public void read(long handle, long offset, Operations.Listing into) {
        Reading reading = open.get(handle);
        if (reading == null) {
            throw Errno.EBADF.exception();
        }
        reading.read(offset, into);
    }

    @Override
    public void sync(long handle) {
        // Each change of a name was durable when it was answered.
    }

    @Override
    public void release(long handle) {
        open.remove(handle);
    }

    private final class Reading {
        private final Node directory;
        private List<Item> page = List.of();
        /** The offset of the page's first name. */
        private long first = Long.MAX_VALUE;

        private @Nullable Listed listed;
        private @Nullable String cursor;
        private @Nullable Octets lastName;

        Reading(Node directory) {
            this.directory = directory;
        }

        synchronized void read(long offset, Operations.Listing into) {
            if (offset == 0 || offset < first) {
                begin();
            }
            // Not after names were added: a failure would lose the kernel's count of them.
            while (offset >= first + page.size() && cursor != null) {
                List<Item> next = next();
                first += page.size();
                page = next;
            }
            if (offset >= first + page.size()) {
                // Programs keep the directories above them open.
                first += page.size();
                page = List.of();
            }
            for (long at = offset; at < first + page.size(); at++) {
                Item item = page.get((int) (at - first));
                if (!into.fits(item.name().length())) {
                    break;
                }
                Found found = into.takesEntries() ? cache.find(directory, item.name()) : null;
                into.add(
                        item.name().toBytes(),
                        found == null ? item.shownInode() : found.node().inode,
                        Stats.typeBits(
                                found == null ? item.type() : found.stat().type()),
                        at + 1,
                        found == null ? null : inodes.entry(found));
            }
        }

        private void begin() {
            first = Long.MAX_VALUE;
            cursor = null;
            lastName = null;
            directory.listedNanos = System.nanoTime();
            List<Item> items = remote.unsent.cover(directory) ? cache.knownItems(directory) : null;
            if (items == null && cache.isListed(directory)) {
                remote.refresh(directory);
                items = cache.items(directory);
            }
            List<Item> all = new ArrayList<>();
            all.add(new Item(Octets.of("."), directory.shown(directory.inode), EntryType.DIRECTORY));
            all.add(new Item(Octets.of(".."), cache.shownParent(directory), EntryType.DIRECTORY));
            all.addAll(items == null ? next() : items);
            page = all;
            first = 0;
        }

        private List<Item> next() {
            return remote.unsent.listing(directory, this::fetch);
        }

        private List<Item> fetch() {
            return remote.at(directory, path -> {
                Page answer = null;
                if (cursor != null) {
                    try {
                        answer = remote.client.list(path, Listing.FIRST.after(cursor));
                    } catch (RefusedException refused) {
                        // The program was slow, the node that held the listing is gone, or the directory has moved.
                        if (!refused.code().equals("ESTALE") && !refused.code().equals("EINVAL")) {
                            throw refused;
                        }
                    }
                }
                if (answer == null || listed == null) {
                    listed = new Listed(directory.stat.version(), cache.ticket());
                    answer = remote.client.list(path, Listing.FIRST);
                }
                cursor = answer.cursor();
                Octets done = lastName;
                List<Item> items =
                        cache.listed(directory, listed, answer.entries(), answer.revision(), cursor == null).stream()
                                .filter(item -> done == null || item.name().compareTo(done) > 0)
                                .toList();
                lastName = items.isEmpty() ? done : items.get(items.size() - 1).name();
                return items;
            });
        }
    }
}
