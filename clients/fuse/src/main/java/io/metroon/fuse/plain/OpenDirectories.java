package io.metroon.fuse.plain;

import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.Octets;
import io.metroon.client.Page;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Item;
import io.metroon.fuse.cache.Cache.Listed;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads directories. Like the open of a file, a listing sees all that was done before it began: it comes from the cluster,
 * or from the cache if the cluster confirms the directory's version.
 *
 * <p>An offset counts names from the beginning. An open directory keeps the pages that it has read, so an offset stays with its name while
 * others are removed. If all kept pages together pass a bound, it keeps only its last two. A seek before those lists again, and fails with
 * ESTALE if the names before them are no longer the same. An open that begins with a seek goes on from the {@link Bookmarks}.
 *
 * <p>A listing from the cache is one page, however long. So beyond that bound, a large directory is read from the cluster, and beyond twice the
 * bound in short pages. Beyond four times the bound, no further listing begins: ENFILE.
 *
 * <p>For the next process, it records the names of its last reply. That one goes on as if it had dropped all names before them.
 *
 * <pre>
 * directory = handle(8) node(8) (offset(8) hashBefore(8) (inode(8) type(1) length(1) name)...)?
 * </pre>
 */
public final class OpenDirectories implements Operations.Directories<Request> {
    /** Set by opendir(3). */
    public static final int O_NONBLOCK = 04000;

    private static final int READ = 4;
    static final int READ_AND_SEARCH = 5;
    private static final int DOTS = 2;
    private static final int ITEM_BYTES = 88;
    private static final int TYPE_SHIFT = 12;

    /** So that a small heap still has room for some listings. */
    private static final long OVERDRAFT_BYTES_MIN = 1 << 20;

    /** A listing that begins within this time after its open needs no second confirmation. */
    private static final long CONFIRMED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final BoundedReads bounded;
    private final Map<Long, Reading> open = new ConcurrentHashMap<>();
    private final Bookmarks bookmarks = new Bookmarks();
    private final AtomicLong handles = new AtomicLong();

    private final long bytesMax;
    private final AtomicLong freeBytes;
    private final SharedState state;

    /** The slots of those that earlier processes have opened, until they are used. */
    private final Map<Long, Integer> inherited;

    public OpenDirectories(
            Cache cache, Remote remote, Inodes inodes, BoundedReads bounded, long bytesMax, SharedState state) {
        this.state = state;
        inherited = new ConcurrentHashMap<>(state.index(SharedState.Kind.DIRECTORY));
        handles.set(state.firstHandle());
        this.bounded = bounded;
        this.bytesMax = bytesMax;
        freeBytes = new AtomicLong(bytesMax);
        this.cache = cache;
        this.remote = remote;
        this.inodes = inodes;
    }

    @Override
    public long open(Request request, long id, int flags) {
        Node node = cache.node(id);
        boolean asks = request.reason() == Reason.ASK && !cache.isRemoved(node);
        request.guard().check();
        Reading reading = new Reading(node);
        reading.hasBookmarks = (flags & O_NONBLOCK) == 0;
        // An open must confirm its path, which the first page does too. Outside a walk, a program may open a directory
        // only to sync it or to work in it, and a listing would recall the delegations there.
        boolean lists = asks
                && (flags & O_NONBLOCK) != 0
                && cache.isInTreeWalk(node)
                && !cache.isListed(node)
                && inodes.owners().allows(node.stat, READ_AND_SEARCH);
        Stat stat = lists
                ? reading.readAhead(request.guard())
                : asks ? remote.refresh(request.guard(), node) : remote.stat(node);
        reading.confirmed = asks ? cache.clock.now() : Moment.NEVER;
        if (!inodes.owners().servesManyUsers() && !inodes.owners().allows(stat, READ)) {
            throw Errno.EACCES.exception();
        }
        long handle = handles.incrementAndGet();
        reading.slot = state.add(SharedState.Kind.DIRECTORY, SharedState.record("", handle, id));
        open.put(handle, reading);
        return handle;
    }

    @Override
    public void read(long handle, long offset, Operations.Listing into) {
        reading(handle).read(handle, offset, into);
    }

    /** The nodes of the inherited handles, by handle. The cache must have one before its handle is used. */
    public Map<Long, Long> inherited() {
        return inherited.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> state.get(one.getValue()).getLong(Long.BYTES)));
    }

    private Reading inherit(long handle) {
        int slot = Optional.ofNullable(inherited.get(handle)).orElseThrow(Errno.EBADF::exception);
        ByteBuffer record = state.get(slot).position(Long.BYTES);
        Reading reading = new Reading(cache.node(record.getLong()));
        reading.restore(slot, record);
        inherited.remove(handle);
        return reading;
    }

    public Node node(long handle) {
        return reading(handle).directory;
    }

    private Reading reading(long handle) {
        return open.computeIfAbsent(handle, this::inherit);
    }

    /** Each change of a name was durable when it was answered. The mounted directory also stands for what programs have left behind, which an unmount needs. */
    @Override
    public void sync(long handle) {
        if (node(handle).id == Operations.ROOT) {
            remote.abandoned.awaitAll();
            if (remote.untold.tellAll()) {
                throw Errno.EIO.exception();
            }
        }
    }

    @Override
    public void release(long handle) {
        Optional.ofNullable(open.remove(handle)).ifPresent(Reading::close);
        Optional.ofNullable(inherited.remove(handle)).ifPresent(state::remove);
    }

    /** How many names a page may have while there is so much room. */
    private int pageLimit(long free) {
        return free >= 0
                ? Integer.MAX_VALUE
                : free >= -bytesMax ? Listing.FIRST.limit() : PageBudget.SHORT_PAGE_ENTRIES;
    }

    private static long bytes(List<Item> page) {
        return page.stream()
                .mapToLong(item -> ITEM_BYTES + item.name().length())
                .sum();
    }

    private static long hash(long before, List<Item> page) {
        return page.stream()
                .mapToLong(item -> item.name().hashCode())
                .reduce(before, (all, one) -> all * 0x9E3779B97F4A7C15L + one);
    }

    private final class Reading {
        private final Node directory;
        /** By the offset of their first name. */
        private final NavigableMap<Long, List<Item>> pages = new TreeMap<>();
        /** The offset behind the last page; 0 before the first. */
        private long end;
        /** How many names are no longer kept, and a hash of them. */
        private long dropped;

        private long droppedHash;
        private Moment confirmed = Moment.NEVER;
        /** The directory's attributes when its open read the first page. */
        private @Nullable Stat readAheadAt;

        private @Nullable Listed listed;
        private @Nullable String cursor;
        private @Nullable Octets lastName;

        /** Whether names may follow those that an earlier process has recorded. */
        private boolean interrupted;

        /** Whether the last page had only names that were read before a cursor was lost. Those take no room. */
        private boolean catchingUp;

        /** Not after opendir(3), or a walk of a tree would displace all others. */
        private boolean hasBookmarks;

        /** Whether it began at a bookmark, and so has no hash of the names before that. */
        private boolean resumed;

        private int slot;

        /** The offset of the last record, and the hash of the names before it. */
        private long recorded;

        private long recordedHash;

        Reading(Node directory) {
            this.directory = directory;
        }

        synchronized Stat readAhead(Guard guard) {
            Stat before = directory.stat;
            begin(guard);
            readAheadAt = before;
            return before;
        }

        private boolean isConfirmed() {
            return confirmed.isAfter(cache.clock.nanos() - CONFIRMED_NANOS);
        }

        synchronized void read(long handle, long offset, Operations.Listing into) {
            if (offset < 0) {
                throw Errno.EINVAL.exception();
            }
            if (resumed && offset < dropped) {
                clear();
            } else if (offset > 0 && offset < dropped) {
                requireSameBeginning();
            }
            if (hasBookmarks && end == 0 && offset > DOTS) {
                bookmarks.before(directory.id, offset).ifPresent(name -> resume(offset, name));
            }
            boolean ready = isConfirmed() && directory.stat.equals(readAheadAt);
            readAheadAt = null;
            if ((offset == 0 && !ready) || end == 0 || offset < dropped) {
                begin(Guard.NONE);
            }
            confirmed = Moment.NEVER;
            // Not after names were added: a failure would lose the kernel's count of them.
            while (offset >= end && (cursor != null || interrupted)) {
                add(next(Guard.NONE));
                interrupted = false;
            }
            if (offset >= end) {
                // Programs keep the directories above them open.
                shrink(0);
                return;
            }
            long first = pages.floorKey(offset);
            List<Item> page = Objects.requireNonNull(pages.get(first));
            long at = offset;
            for (; at < first + page.size(); at++) {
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
            List<Item> answered = page.subList((int) (offset - first), (int) (at - first));
            if (hasBookmarks && at > offset) {
                bookmarks.add(directory.id, offset, answered);
            }
            if (state.isAttached() && at > offset) {
                record(handle, offset, answered);
            }
        }

        /** Goes on as if it had dropped all names up to one. */
        private void resume(long offset, Octets after) {
            begin(Guard.NONE);
            List<Item> rest = pages.firstEntry().getValue().stream()
                    .skip(DOTS)
                    .filter(item -> item.name().compareTo(after) > 0)
                    .toList();
            clear();
            resumed = true;
            dropped = offset;
            end = offset;
            lastName = rest.isEmpty() ? after : lastName;
            add(rest);
        }

        private void record(long handle, long offset, List<Item> items) {
            if (recorded > offset || recorded <= dropped) {
                recorded = dropped;
                recordedHash = droppedHash;
            }
            while (recorded < offset) {
                Map.Entry<Long, List<Item>> page = Objects.requireNonNull(pages.floorEntry(recorded));
                int upTo = (int) Math.min(page.getValue().size(), offset - page.getKey());
                recordedHash = hash(recordedHash, page.getValue().subList((int) (recorded - page.getKey()), upTo));
                recorded = page.getKey() + upTo;
            }
            ByteBuffer out = ByteBuffer.allocate((int) bytes(items));
            out.putLong(handle).putLong(directory.id).putLong(offset).putLong(recordedHash);
            for (Item item : items) {
                out.putLong(item.shownInode()).put((byte) (Stats.typeBits(item.type()) >> TYPE_SHIFT));
                out.put((byte) item.name().length()).put(item.name().toBytes());
            }
            slot = state.replace(slot, SharedState.Kind.DIRECTORY, out);
        }

        synchronized void restore(int inheritedSlot, ByteBuffer in) {
            slot = inheritedSlot;
            if (!in.hasRemaining()) {
                return;
            }
            dropped = in.getLong();
            droppedHash = in.getLong();
            end = dropped;
            List<Item> items = new ArrayList<>();
            while (in.hasRemaining()) {
                long inode = in.getLong();
                EntryType type = Stats.type(in.get() << TYPE_SHIFT);
                byte[] name = new byte[Byte.toUnsignedInt(in.get())];
                in.get(name);
                items.add(new Item(Octets.of(name), inode, type));
            }
            add(items);
            lastName = end > DOTS ? items.get(items.size() - 1).name() : null;
            interrupted = true;
        }

        synchronized void close() {
            clear();
            state.remove(slot);
        }

        private void add(List<Item> page) {
            if (!page.isEmpty()) {
                pages.put(end, page);
                end += page.size();
                freeBytes.addAndGet(-bytes(page));
                shrink(2);
            }
        }

        private void shrink(int pagesMin) {
            while (freeBytes.get() < 0 && pages.size() > pagesMin) {
                List<Item> oldest = pages.pollFirstEntry().getValue();
                freeBytes.addAndGet(bytes(oldest));
                dropped += oldest.size();
                droppedHash = hash(droppedHash, oldest);
            }
        }

        synchronized void clear() {
            pages.values().forEach(page -> freeBytes.addAndGet(bytes(page)));
            pages.clear();
            end = 0;
            dropped = 0;
            droppedHash = 0;
            recorded = 0;
            interrupted = false;
            resumed = false;
        }

        private void requireSameBeginning() {
            Reading again = new Reading(directory);
            long hash = 0;
            long left = dropped;
            boolean isSmall = cache.childCount(directory) <= Listing.FIRST.limit();
            for (List<Item> page = again.first(Guard.NONE, isSmall); ; page = again.next(Guard.NONE)) {
                hash = hash(hash, page.subList(0, (int) Math.min(left, page.size())));
                left -= page.size();
                if (left <= 0 || again.cursor == null) {
                    break;
                }
            }
            if (hash != droppedHash) {
                throw Errno.ESTALE.exception();
            }
        }

        private void begin(Guard guard) {
            clear();
            if (-freeBytes.get() > Math.max(3 * bytesMax, OVERDRAFT_BYTES_MIN)) {
                throw Errno.ENFILE.exception();
            }
            // Reserved first, since many readers may begin at once.
            int names = cache.childCount(directory);
            long bytes = (long) ITEM_BYTES * names;
            boolean fits =
                    names <= pageLimit(freeBytes.getAndUpdate(free -> names <= pageLimit(free) ? free - bytes : free));
            try {
                add(first(guard, fits));
            } finally {
                freeBytes.addAndGet(fits ? bytes : 0);
            }
        }

        private List<Item> first(Guard guard, boolean usesCache) {
            cursor = null;
            lastName = null;
            directory.listedNanos = cache.clock.nanos();
            List<Item> items = usesCache ? bounded.list(directory) : null;
            if (usesCache && items == null && cache.isListed(directory)) {
                if (!isConfirmed()) {
                    remote.refresh(guard, directory);
                }
                items = cache.items(directory);
            }
            List<Item> all = new ArrayList<>();
            all.add(new Item(Octets.of("."), directory.shown(directory.inode), EntryType.DIRECTORY));
            all.add(new Item(Octets.of(".."), cache.shownParent(directory), EntryType.DIRECTORY));
            all.addAll(items == null ? next(guard) : items);
            return all;
        }

        private List<Item> next(Guard guard) {
            return remote.list(
                    guard,
                    directory,
                    path -> remote.pages.sized(allowed -> {
                        int limit = catchingUp ? allowed : Math.min(allowed, pageLimit(freeBytes.get()));
                        Page answer = null;
                        if (cursor != null) {
                            try {
                                answer = remote.client.list(
                                        path, Listing.FIRST.withLimit(limit).after(cursor));
                            } catch (RefusedException refused) {
                                // The program was slow, the node that held the listing is gone, or the directory has
                                // moved.
                                if (!refused.is(ErrorCode.ESTALE) && !refused.is(ErrorCode.EINVAL)) {
                                    throw refused;
                                }
                            }
                        }
                        if (answer == null || listed == null) {
                            listed = new Listed(directory.stat.version(), cache.ticket());
                            answer = remote.client.list(path, Listing.FIRST.withLimit(limit));
                        }
                        cursor = answer.cursor();
                        Octets done = lastName;
                        List<Item> items =
                                cache
                                        .listed(directory, listed, answer.entries(), answer.revision(), cursor == null)
                                        .stream()
                                        .filter(item ->
                                                done == null || item.name().compareTo(done) > 0)
                                        .toList();
                        catchingUp = items.isEmpty() && cursor != null;
                        lastName = items.isEmpty()
                                ? done
                                : items.get(items.size() - 1).name();
                        return items;
                    }));
        }
    }
}
