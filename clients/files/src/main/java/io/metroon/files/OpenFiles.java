package io.metroon.files;

import io.metroon.client.Attributes;
import io.metroon.client.Bytes;
import io.metroon.client.CallingThread;
import io.metroon.client.ErrorCode;
import io.metroon.client.Handle;
import io.metroon.client.Interrupts;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Precondition;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open files of one client, with write buffers, read-ahead and locks. Thread-safe.
 *
 * <pre>{@code
 * try (var files = OpenFiles.over(client, OpenFiles.Settings.of("reports"));
 *         var file = files.open(MetroonPath.of("/log"), OpenOptions.WRITE.create(Attributes.NONE))) {
 *     file.write(0, ByteBuffer.wrap(bytes));
 * }
 * }</pre>
 *
 * <p>Calls block, and fail with the client's exceptions. They wait through a failover, and without a majority for the client's
 * {@linkplain MetroonClient.Builder#timeout timeout}. An interrupt ends the wait and leaves the interrupt status set: with an
 * {@link UnavailableException} if nothing has changed, and with an {@link OutcomeUnknownException} if a change has no answer a
 * second later. When the cluster has ended the lease, files with a handle are refused with {@code EFENCED}; new opens work.
 *
 * <p>An open sees what other clients flushed before it. While a file is open, this class sees their changes only by chance, after a
 * lock was granted, and after {@link #invalidate}.
 */
public final class OpenFiles implements AutoCloseable {
    private static final long CHECK_MILLIS = 100;

    /** How long bytes stay in a buffer without a flush. */
    static final long BUFFERED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A {@linkplain #openLasting lasting open} fetches a file up to this size at once. */
    public static final int WHOLE_BYTES_MAX = 512 << 10;

    /** How long it then does without a handle. */
    static final long UNHELD_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long it waits for the handle of a larger file. Reads may work without a majority, and handles don't. */
    private static final long HOLD_MILLIS = 500;

    /** How often those that were refused a handle ask again. */
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int REPLACEMENTS_MAX = 8;

    private static final long TICK_MILLIS = 100;
    /** How long closing waits for the end of the lease, which otherwise expires. */
    private static final long END_MILLIS = 2_000;

    /** One thread for all instances: a server may have one for each of its users. */
    private static final ScheduledExecutorService TIMER = timer();

    final Calls calls;
    final LeaseKeeper leases;
    final WriteBuffer.Budget budget;
    final ReadCache cache;
    final DiskCache disk;
    final Credits credits;
    final Losses losses = new Losses();
    /** Of the writes that pass the buffers, until they have ended. */
    long throughBytes;

    private final LongSupplier nanoClock;
    private final @Nullable ScheduledExecutorService timer;
    private final Map<Long, SharedFile> byInode = new HashMap<>();
    private final Map<FileLocks.Owner, Integer> lockedFiles = new HashMap<>();
    /** The files of sole writers. They share nothing: a fenced writer's bytes must not travel with its successor's handle. */
    private final Set<SharedFile> sole = new HashSet<>();
    /** The files that may have buffered bytes, and since when. */
    private final Map<SharedFile, Long> buffering = new LinkedHashMap<>();

    /** Resolving a symlink takes requests, for which neither the timer nor a thread of the client may wait. */
    private final Executor links = timer();

    /**
     * The last invalidation of the inodes with each hash, by its number. It may have come between the answer to an open and the moment
     * when the file is known here.
     */
    private final long[] lastInvalidation = new long[256];

    /** The lasting opens without a handle, and since when. */
    private final Map<OpenFile, Long> unheld = new LinkedHashMap<>();

    /** Those that were refused one. They wait apart, since an unheld open that is due makes the younger ones take handles too. */
    private final Set<OpenFile> refused = new LinkedHashSet<>();

    private long refusedSinceNanos;

    /** The unlocks and closes that a tick is to send again. */
    private final List<Runnable> repetitions = new ArrayList<>();

    private long invalidations;
    private long wholeBytes;
    private boolean ticking;
    private boolean closed;

    /**
     * The settings of all open files together.
     *
     * @param label tells operators whose lease this is
     * @param writeBytes bounds the memory for writes that the cluster has not acknowledged
     * @param readBytes bounds the memory for bytes that were read ahead
     */
    public record Settings(String label, long writeBytes, long readBytes) {
        private static final long BYTES_MIN = 1 << 20;

        /** Checks that each bound is at least 1 MiB. */
        public Settings {
            if (writeBytes < BYTES_MIN || readBytes < BYTES_MIN) {
                throw new IllegalArgumentException("the buffers for writing and for reading need at least 1 MiB each");
            }
        }

        /** 64 MiB for writing and 32 MiB for reading. */
        public static Settings of(String label) {
            return new Settings(label, 64 << 20, 32 << 20);
        }
    }

    /** Without a timer, the caller must call {@link #tick}. */
    OpenFiles(
            MetroonClient client, Settings settings, LongSupplier nanoClock, @Nullable ScheduledExecutorService timer) {
        this(client, settings, DiskCache.NONE, nanoClock, timer);
    }

    OpenFiles(
            MetroonClient client,
            Settings settings,
            DiskCache disk,
            LongSupplier nanoClock,
            @Nullable ScheduledExecutorService timer) {
        this.disk = disk;
        this.calls = new Calls(client, nanoClock);
        this.leases = new LeaseKeeper(calls, settings.label(), nanoClock, this::tickSoon);
        this.budget = new WriteBuffer.Budget(settings.writeBytes());
        this.cache = new ReadCache(settings.readBytes(), calls.monitor);
        this.nanoClock = nanoClock;
        this.timer = timer;
        this.credits = new Credits(calls, nanoClock, this::unstoredBytes);
    }

    /** Sends nothing yet. {@link #close} leaves the client open. */
    public static OpenFiles over(MetroonClient client, Settings settings) {
        return new OpenFiles(client, settings, System::nanoTime, TIMER);
    }

    /** The same, with copies of the files that are read. {@link #close} leaves the cache open too. */
    public static OpenFiles over(MetroonClient client, Settings settings, DiskCache disk) {
        return over(client, settings, disk, System::nanoTime);
    }

    /** The same with the monotonic clock by which buffers, closes and renewals become due. */
    public static OpenFiles over(MetroonClient client, Settings settings, DiskCache disk, LongSupplier nanoClock) {
        return new OpenFiles(client, settings, disk, nanoClock, TIMER);
    }

    private static ScheduledExecutorService timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "metroon-files");
            thread.setDaemon(true);
            return thread;
        });
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    /** Has a normal exit of the JVM wait until the buffered writes are stored. */
    public void flushAtExit() {
        ExitFlush.add(this);
    }

    /**
     * Has the unlocks and closes recorded that the cluster may still lack, so that a process which goes on with the lease can send
     * them, the unlocks first. A close is recorded only after it has waited for a moment.
     *
     * @param recorder gets a {@link LeaseOperation.Lock} that ends all locks of an owner, or a {@link LeaseOperation.Close}. It returns a new
     *     action, which removes that record. Neither may block, throw, or call this class
     */
    public void recordReleases(Function<LeaseOperation, Runnable> recorder) {
        synchronized (calls.monitor) {
            leases.due.recordWith(recorder);
        }
    }

    /** After {@link #resume}, sends the {@linkplain #recordReleases recorded} closes of the earlier process until they are answered. Doesn't wait. */
    public void closeInherited(Collection<Handle> handles) {
        synchronized (calls.monitor) {
            leases.closeInherited(handles);
        }
    }

    /** Starts to send all buffers, and returns the opens that write. */
    List<OpenFile> sealWriters() {
        synchronized (calls.monitor) {
            all().forEach(file -> file.queue.seal());
            return all().stream()
                    .flatMap(file -> file.opens.stream())
                    .filter(OpenFile::writes)
                    .toList();
        }
    }

    /** Opens a regular file, in one round trip. An open for reading causes no log entry, and brings the first 64 KiB along. */
    public OpenFile open(MetroonPath path, OpenOptions options) {
        return open(path, options, null);
    }

    /** With a {@code fence}, an open that changes something is refused if that lease has ended. */
    OpenFile open(MetroonPath path, OpenOptions options, LeaseKeeper.@Nullable Held fence) {
        if (options.onlyReads()) {
            return openByPath(path, WriteQueue.SMALL_BYTES_MAX, false);
        }
        boolean overtakes;
        synchronized (calls.monitor) {
            overtakes = options.truncates()
                    && options.writes()
                    && !options.sole()
                    && (budget.used() > 0 || calls.hasAbandoned());
        }
        return overtakes ? openThenTruncate(path, options, fence) : openWithHandle(path, options, fence);
    }

    /**
     * Opens a file for reading, so that it stays readable when another client deletes or replaces it, or takes the right away. A small file
     * comes whole with the open, and causes no log entry unless it stays open for a second. A larger one gets a handle at once. If the
     * cluster gives none, the file is read by its path.
     *
     * @param expectedSize decides only how much is fetched at first; {@link #WHOLE_BYTES_MAX} if it is not known
     */
    public OpenFile openLasting(MetroonPath path, long expectedSize) {
        return lasting(path, firstBytes(expectedSize));
    }

    /**
     * The same for a caller that has seen the file before. No content travels if the disk cache has that version.
     *
     * @param readBefore whether the caller's own cache probably has the first bytes
     */
    public OpenFile openLasting(MetroonPath path, Stat expected, boolean readBefore) {
        return lasting(
                path,
                disk.has(expected) || (readBefore && expected.size() > WHOLE_BYTES_MAX)
                        ? 0
                        : firstBytes(expected.size()));
    }

    /** A lasting open of a version in the disk cache, without a request. The caller answers for its age and for the right to read it. */
    public Optional<OpenFile> openCached(MetroonPath path, Stat version) {
        synchronized (calls.monitor) {
            requireOpen();
            OpenFile open = add(shared(path, version), path, OpenOptions.READ, null, invalidations);
            open.disk.keep();
            if (!open.disk.isKept()) {
                CompletableFuture<?> unused = open.startClose();
                return Optional.empty();
            }
            open.makeLasting();
            return Optional.of(open);
        }
    }

    /** Copies files to the disk cache by the paths and sizes in their attributes: the first ones, as many as fit one request. */
    public void prefetch(List<Stat> files) {
        new Prefetch(calls.client, cache, disk).run(files);
    }

    /** A small read can share its request with others. A medium file may have grown a little. */
    private static int firstBytes(long size) {
        boolean medium = size > WriteQueue.SMALL_BYTES_MAX && size <= WHOLE_BYTES_MAX;
        return (int) Math.min(WHOLE_BYTES_MAX, WriteQueue.SMALL_BYTES_MAX + (medium ? size : 0));
    }

    private OpenFile lasting(MetroonPath path, int firstBytes) {
        int bytes = firstBytes;
        for (int replaced = 0; ; replaced++) {
            OpenFile open = openByPath(path, bytes, true);
            if (open.stat().isInSnapshot()) {
                return open;
            }
            open.makeLasting();
            if (open.isFetched()) {
                return open;
            }
            long size = open.stat().size();
            if (replaced == 0 && size > bytes && size <= WHOLE_BYTES_MAX) {
                // It is not the expected version. A second read costs less than a handle.
                open.close();
                bytes = WHOLE_BYTES_MAX;
                continue;
            }
            try {
                boolean gone = isGone(open) && (!open.resolveLink() || isGone(open));
                if (!gone || replaced == REPLACEMENTS_MAX) {
                    return open;
                }
            } catch (UnavailableException interrupted) {
                return open; // the handle follows
            }
            open.close();
        }
    }

    /** Asks for a handle, and waits a while for it. True if the path no longer leads to the file. */
    private static boolean isGone(OpenFile open) {
        CompletableFuture<Boolean> gone = open.hold()
                .handle((held, failure) -> failure != null && Waits.isRefusal(Waits.cause(failure), ErrorCode.ESTALE));
        Waits.atMost(gone, HOLD_MILLIS);
        return gone.getNow(false);
    }

    void dropWhole(SharedFile file) {
        wholeBytes -= file.whole == null ? 0 : file.whole.stat().size();
        file.whole = null;
    }

    void repeatSoon(Runnable request) {
        repetitions.add(request);
        tickSoon();
    }

    void holdSoon(OpenFile open) {
        unheld.putIfAbsent(open, nanoClock.getAsLong());
        tickSoon();
    }

    void holdLater(OpenFile open) {
        if (refused.isEmpty()) {
            refusedSinceNanos = nanoClock.getAsLong();
        }
        refused.add(open);
        tickSoon();
    }

    /** When the oldest open is due, the younger ones share its log entry. */
    private List<OpenFile> takeDue(long now) {
        List<OpenFile> due = new ArrayList<>();
        if (!unheld.isEmpty() && now - unheld.values().iterator().next() >= UNHELD_NANOS) {
            unheld.entrySet().stream()
                    .takeWhile(since -> now - since.getValue() >= TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS))
                    .forEach(since -> due.add(since.getKey()));
            due.forEach(unheld::remove);
        }
        if (now - refusedSinceNanos >= REFUSED_NANOS) {
            due.addAll(refused);
            refused.clear();
        }
        return due;
    }

    /** Call it without the monitor. */
    private void holdDue(List<OpenFile> opens) {
        Map<Boolean, List<OpenFile>> found = opens.stream().collect(Collectors.partitioningBy(OpenFile::mayBeFound));
        synchronized (calls.monitor) {
            found.getOrDefault(false, List.of()).stream()
                    .filter(OpenFile::lacksHandle)
                    .forEach(this::holdLater);
        }
        List<OpenFile> due = found.getOrDefault(true, List.of());
        CompletableFuture<?> unused = CompletableFuture.allOf(hold(due).toArray(CompletableFuture[]::new))
                .whenComplete((held, failure) -> {
                    if (failure != null && Waits.isRefusal(Waits.cause(failure), ErrorCode.ESTALE)) {
                        due.stream()
                                .filter(OpenFile::mayBeBehindLink)
                                .forEach(open -> links.execute(() -> holdPastLink(open)));
                    }
                });
    }

    private static void holdPastLink(OpenFile open) {
        try {
            if (open.resolveLink()) {
                open.awaitHandle();
            }
        } catch (MetroonException failed) {
            // It has all its bytes, and a call that needs the handle asks again.
        }
    }

    /** Asks for the handles that these opens lack. Call it without the monitor. */
    List<CompletableFuture<?>> hold(List<OpenFile> opens) {
        Map<OpenFile, MetroonPath> paths = new LinkedHashMap<>();
        opens.forEach(open -> paths.put(open, open.path()));
        List<CompletableFuture<?>> held = new ArrayList<>();
        synchronized (calls.monitor) {
            paths.keySet().removeIf(open -> closed || !open.lacksHandle());
            if (!paths.isEmpty()) {
                Iterator<CompletableFuture<LeaseKeeper.Opened>> answers =
                        leases.openAll(List.copyOf(paths.values())).iterator();
                paths.forEach((open, path) -> held.add(open.adopting(answers.next(), path)));
            }
        }
        return held;
    }

    /** With the holes that buffered writes leave, which quotas count. */
    private long unstoredBytes() {
        long bytes = budget.used();
        for (SharedFile file : buffering.keySet()) {
            bytes += Math.max(0, file.size() - file.known().size() - file.queue.bytes());
        }
        return bytes;
    }

    /** Unstored writes and other changes must not land behind the truncation, and only the open tells whether this file has any. */
    private OpenFile openThenTruncate(MetroonPath path, OpenOptions options, LeaseKeeper.@Nullable Held fence) {
        OpenFile open = openWithHandle(
                path,
                new OpenOptions(
                        options.reads(),
                        true,
                        options.initial(),
                        options.mustBeNew(),
                        false,
                        options.sole(),
                        options.replaced()),
                fence);
        if (open.created()) {
            return open;
        }
        try {
            open.awaitQueue();
            // Unlike a change of the size, an open also stamps a file that is empty already.
            return openWithHandle(open.path(), new OpenOptions(options.reads(), true, null, false, true), fence);
        } finally {
            CompletableFuture<?> unused = open.startClose();
        }
    }

    private OpenFile openByPath(MetroonPath path, int firstBytes, boolean keepsWhole) {
        long before;
        synchronized (calls.monitor) {
            requireOpen();
            before = invalidations;
        }
        long seen = calls.client.revisionSeen();
        // However many threads open files, whole ones fit the cache. An open that finds no room fetches only the
        // attributes.
        try (ReadCache.Reservation room = cache.reserve(keepsWhole ? firstBytes : 0)) {
            Outcome.Done answer = Waits.repeatable(CallingThread.run(
                    () -> FileReader.fetch(calls.client, path, 0, keepsWhole ? room.bytes() : firstBytes)));
            Bytes first = answer.bytes();
            disk.offer(first);
            MetroonPath real = pastLinksIntoSnapshots(path, first.stat());
            synchronized (calls.monitor) {
                SharedFile file = shared(real, first.stat());
                file.checkForRestore(answer, seen);
                return addReader(file, real, first, keepsWhole, before);
            }
        }
    }

    /** The open stays in its snapshot when the symlink is pointed at a later one. */
    private MetroonPath pastLinksIntoSnapshots(MetroonPath path, Stat found) {
        if (!found.linkedIntoSnapshot() && !mayBeInSnapshot(path, found)) {
            return path;
        }
        try {
            MetroonPath real = RealPaths.of(calls.client.blocking(), path);
            return real.isInSnapshot() ? real : path;
        } catch (RefusedException changedSinceTheOpen) {
            return path;
        }
    }

    /** Below feature level 14 no answer says so. The only sign is that the file is older than the open one of its number. */
    private boolean mayBeInSnapshot(MetroonPath path, Stat found) {
        synchronized (calls.monitor) {
            SharedFile open = byInode.get(found.inode());
            return open != null
                    && open.known().version() > found.version()
                    && path.anchor() == null
                    && !path.isInSnapshot();
        }
    }

    private OpenFile addReader(SharedFile file, MetroonPath path, Bytes first, boolean keepsWhole, long before) {
        int length = first.buffer().remaining();
        boolean current = file.known().contentVersion() == first.stat().contentVersion();
        if (current && length > 0 && file.cache.gapEnd(-1) >= length) {
            ReadCache.Block block = new ReadCache.Block(0, length);
            block.fetched.complete(first);
            boolean unused = file.cache.add(block);
        }
        OpenFile open = add(file, path, OpenOptions.READ, null, before);
        if (keepsWhole && !first.stat().isInSnapshot()) {
            open.disk.keep();
        }
        if (keepsWhole
                && !open.disk.isKept()
                && current
                && length == first.stat().size()
                && wholeBytes + length <= cache.limit() / 4) {
            dropWhole(file);
            file.whole = first;
            wholeBytes += length;
        }
        return open;
    }

    private OpenFile openWithHandle(MetroonPath path, OpenOptions options, LeaseKeeper.@Nullable Held fence) {
        CompletableFuture<OpenFile> opened = calls.awaited(() -> {
            requireOpen();
            long before = invalidations;
            long seen = calls.client.revisionSeen();
            Credits.Credit asked = credits.ask();
            return (fence == null ? leases.open(path, options) : leases.openUnder(fence, path, options))
                    .thenApply(answer -> {
                        Stat stat = answer.answer().entry();
                        calls.tellsRoom |= answer.answer().room().isPresent();
                        if (options.truncates()) {
                            losses.forget(stat.inode());
                        }
                        SharedFile file = options.sole() ? unshared(stat) : shared(path, stat);
                        file.checkForRestore(answer.answer(), seen);
                        OpenFile open = add(file, path, options, answer, before);
                        credits.grant(open, asked.granted(answer.answer()));
                        return open;
                    });
        });
        try {
            return Waits.change(opened);
        } catch (OutcomeUnknownException abandoned) {
            CompletableFuture<?> unused = opened.thenCompose(OpenFile::startClose);
            throw abandoned;
        }
    }

    private SharedFile newFile(Stat stat, boolean inSnapshot) {
        return new SharedFile(stat, inSnapshot, calls, budget, cache, new FileLocks(lockedFiles));
    }

    private SharedFile unshared(Stat stat) {
        SharedFile file = newFile(stat, false);
        file.queue.keepOrder();
        sole.add(file);
        return file;
    }

    List<SharedFile> all() {
        return Stream.concat(byInode.values().stream(), sole.stream()).toList();
    }

    boolean mayHoldRecordLock(long owner) {
        return lockedFiles.containsKey(new FileLocks.Owner(owner, false));
    }

    private SharedFile shared(MetroonPath path, Stat stat) {
        // A file in a snapshot shows the number of the live one.
        if (path.isInSnapshot() || stat.linkedIntoSnapshot()) {
            return newFile(stat, true);
        }
        SharedFile file = byInode.computeIfAbsent(stat.inode(), inode -> newFile(stat, false));
        file.learn(stat);
        return file;
    }

    private OpenFile add(
            SharedFile file,
            MetroonPath path,
            OpenOptions options,
            LeaseKeeper.@Nullable Opened opened,
            long invalidationsBefore) {
        if (lastInvalidation[slot(file.known().inode())] > invalidationsBefore) {
            file.invalidate();
        }
        OpenFile open = new OpenFile(this, file, path, options, opened);
        file.opens.add(open);
        return open;
    }

    void closed(SharedFile file, OpenFile open) {
        file.opens.remove(open);
        unheld.remove(open);
        refused.remove(open);
        credits.forget(open);
        if (file.opens.isEmpty()) {
            byInode.remove(file.known().inode(), file);
            sole.remove(file);
            buffering.remove(file);
            file.cache.clear();
            dropWhole(file);
        }
    }

    /**
     * Adds the effect of unstored writes to attributes from the cluster, or replaces them by newer ones. Also tells the open file of
     * changes by others. Don't pass entries of snapshots.
     */
    public Stat merge(Stat stat) {
        synchronized (calls.monitor) {
            SharedFile file = byInode.get(stat.inode());
            if (file == null) {
                return stat;
            }
            // The caller may hand back what this method has returned, with a size that is not stored.
            if (stat.version() != file.known().version() || !file.queue.holdsWrites()) {
                file.learn(stat);
            }
            return file.stat(stat.path());
        }
    }

    /** Tells an open file that a restore of the cluster has brought back an older version, which {@link #merge} takes for a late answer. */
    public void setBack(Stat stat) {
        synchronized (calls.monitor) {
            Optional.ofNullable(byInode.get(stat.inode())).ifPresent(file -> file.setBack(stat));
        }
    }

    /** As {@link #merge}, but first stores the file's writes. So the times are the cluster's, and stay until the next change. */
    public Stat settle(Stat stat) {
        flush(stat.inode());
        return merge(stat);
    }

    /** Whether attributes from {@link #merge} stay as they are until the file is changed again. */
    public boolean isSettled(Stat stat) {
        synchronized (calls.monitor) {
            SharedFile file = byInode.get(stat.inode());
            return file == null
                    || (!file.queue.holdsWrites()
                            && stat.version() >= file.known().version());
        }
    }

    /** Whether a file's mode {@linkplain #setAttributes waits} behind buffered writes. The cluster checks an open by the mode that it has. */
    public boolean defersMode(long inode) {
        synchronized (calls.monitor) {
            SharedFile file = byInode.get(inode);
            return file != null && file.defersMode();
        }
    }

    /**
     * Changes attributes of a file, open or not, behind its buffered writes and in one round trip with them. The times and permission
     * bits of a new file with buffered writes wait for these.
     *
     * @param path leads to the inode; a symlink at its end is not followed
     */
    public Stat setAttributes(long inode, MetroonPath path, Attributes attributes) {
        Operation set = new Operation.SetAttributes(path, false, attributes, Precondition.NONE);
        AtomicReference<@Nullable SharedFile> open = new AtomicReference<>();
        CompletableFuture<Stat> answer = calls.awaited(() -> {
            SharedFile file = byInode.get(inode);
            open.set(file);
            if (file != null && file.defer(attributes)) {
                return CompletableFuture.completedFuture(file.stat(path));
            }
            if (file == null) {
                CompletableFuture<Outcome> sent = new CompletableFuture<>();
                calls.send(List.of(set), outcomes -> sent.complete(outcomes.get(0)));
                return sent.thenApply(outcome -> merge(outcome.entry()));
            }
            return file.change(set, null)
                    .thenApply(outcomes -> merge(outcomes.get(0).entry()));
        });
        SharedFile file = open.get();
        return file == null ? Waits.change(answer) : file.queue.await(answer);
    }

    /**
     * Gives each open of a file a handle, so that it can still be read after it has lost its name or its permissions. An open that
     * the cluster refuses a handle stays as it is.
     */
    public void keep(long inode) {
        List<OpenFile> opens = opensOf(inode);
        if (opens.size() > 1) {
            hold(opens).forEach(held -> ifPossible(() -> Waits.repeatable(held)));
        }
        // Some handles may have been on their way already.
        opens.forEach(open -> ifPossible(open::awaitHandle));
    }

    private static void ifPossible(Runnable awaitHandle) {
        try {
            awaitHandle.run();
        } catch (RefusedException closedOrStale) {
            // It could not be read anyway.
        }
    }

    private List<OpenFile> opensOf(long inode) {
        synchronized (calls.monitor) {
            SharedFile file = byInode.get(inode);
            return file == null ? List.of() : List.copyOf(file.opens);
        }
    }

    /** A path through a handle of this file, a writer's if possible, which leads to it also without a name; empty if no open has a handle. */
    public Optional<MetroonPath> handlePath(long inode) {
        synchronized (calls.monitor) {
            return opensOf(inode).stream()
                    .sorted(Comparator.comparing(open -> !open.writes()))
                    .flatMap(open -> open.liveHandle().stream())
                    .map(OpenHandle::path)
                    .findFirst();
        }
    }

    /** The same with a fence: if the lease of all its writers has ended, a path that is refused for that. */
    public Optional<MetroonPath> fencedPath(long inode) {
        synchronized (calls.monitor) {
            return opensOf(inode).stream()
                    .flatMap(open -> open.fence().stream())
                    .min(Comparator.comparing(held -> held.lease().fenced() != null))
                    .map(OpenHandle::path);
        }
    }

    /** The inodes that have lost writes which no flush has reported. */
    public Set<Long> unreportedLosses() {
        synchronized (calls.monitor) {
            return Set.copyOf(losses.inodes());
        }
    }

    /** Records that writes were lost outside the buffers. A {@linkplain OpenFile#flush flush} reports that, and further writes are accepted. */
    public void noteLoss(long inode, MetroonException failure) {
        synchronized (calls.monitor) {
            if (losses.of(inode) == null) {
                losses.add(inode, failure);
            }
            opensOf(inode).forEach(open -> open.noteLoss(failure));
        }
    }

    /** Whether an inode is among the {@link #unreportedLosses}. */
    public boolean hasUnreportedLoss(long inode) {
        synchronized (calls.monitor) {
            return losses.of(inode) != null;
        }
    }

    /** The lease on which the handles hang; 0 while there is none. */
    public long lease() {
        synchronized (calls.monitor) {
            return leases.id();
        }
    }

    /** Waits until the writes to a file have been answered. Its opens report those that failed. */
    public void flush(long inode) {
        SharedFile file;
        synchronized (calls.monitor) {
            file = byInode.get(inode);
        }
        if (file != null) {
            flush(file);
        }
    }

    void flush(SharedFile file) {
        Waits.repeatable(calls.awaited(() -> file.queue.holdsWrites() ? file.queue.flush() : Calls.NOTHING));
    }

    /** Precedes a change that may use up room which was promised to buffered writes. */
    void flushAll() {
        sendAll(WriteQueue::flush).forEach(Waits::repeatable);
    }

    /**
     * Sends the buffered writes of all files, and waits until they have ended. Their own files report those that fail. This call is not one that
     * they {@linkplain OpenFile#holdsUpCalls hold up}, so it must give up by itself.
     *
     * @param check runs ten times a second, and ends the wait by throwing
     */
    public void awaitAllWrites(Runnable check) {
        for (CompletableFuture<Void> ended : sendAll(WriteQueue::send)) {
            for (Waits.atMost(ended, CHECK_MILLIS); !ended.isDone(); Waits.atMost(ended, CHECK_MILLIS)) {
                check.run();
            }
        }
    }

    private List<CompletableFuture<Void>> sendAll(Function<WriteQueue, CompletableFuture<Void>> how) {
        synchronized (calls.monitor) {
            return budget.used() == 0
                    ? List.of()
                    : all().stream()
                            .filter(file -> file.queue.holdsWrites())
                            .map(file -> how.apply(file.queue))
                            .toList();
        }
    }

    /** Whether a version of an open file's content comes from one of this client's last changes. */
    public boolean hasWritten(Stat stat) {
        synchronized (calls.monitor) {
            SharedFile file = byInode.get(stat.inode());
            return file != null && file.queue.hasWritten(stat.contentVersion());
        }
    }

    /** Forgets what was read of a file, and its size. Doesn't wait. */
    public void invalidate(long inode) {
        synchronized (calls.monitor) {
            lastInvalidation[slot(inode)] = ++invalidations;
            Optional.ofNullable(byInode.get(inode)).ifPresent(SharedFile::invalidate);
        }
    }

    private int slot(long inode) {
        return Math.floorMod(inode, lastInvalidation.length);
    }

    /** The same for all files. */
    public void invalidateAll() {
        synchronized (calls.monitor) {
            Arrays.fill(lastInvalidation, ++invalidations);
            byInode.values().forEach(SharedFile::invalidate);
        }
    }

    /** Waits until the writes that pass the buffers take less than these may, and counts another. They stay after their callers were interrupted. */
    void reserveToWriteThrough(int bytes) {
        while (throughBytes >= budget.limit) {
            try {
                calls.monitor.wait();
            } catch (InterruptedException stopped) {
                if (!Interrupts.defer()) {
                    throw Waits.interrupted();
                }
            }
        }
        throughBytes += bytes;
    }

    void releaseWrittenThrough(int bytes) {
        throughBytes -= bytes;
        calls.monitor.notifyAll();
    }

    /** Waits until the buffers have room for one piece of a write. */
    void awaitRoom(boolean begun) {
        while (!budget.hasRoom()) {
            List.copyOf(buffering.keySet()).forEach(file -> file.queue.sealForRoom());
            try {
                if (!budget.hasRoom()) {
                    calls.monitor.wait();
                }
            } catch (InterruptedException stopped) {
                if (Interrupts.defer()) {
                    continue;
                }
                MetroonException nothing = Waits.interrupted();
                throw begun ? new OutcomeUnknownException("", "interrupted after a part of the write") : nothing;
            }
        }
    }

    void buffered(SharedFile file) {
        if (file.queue.isBuffering()) {
            buffering.computeIfAbsent(file, first -> nanoClock.getAsLong());
        } else {
            // The next run has its own second.
            buffering.put(file, nanoClock.getAsLong());
        }
    }

    private void tickSoon() {
        if (timer != null
                && !ticking
                && !closed
                && (leases.isActive() || !unheld.isEmpty() || !refused.isEmpty() || !repetitions.isEmpty())) {
            ticking = true;
            var unused = timer.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Sends old buffers, and looks after the lease and the lasting opens. */
    void tick() {
        List<OpenFile> lacking;
        synchronized (calls.monitor) {
            ticking = false;
            tickSoon();
            long now = nanoClock.getAsLong();
            for (Map.Entry<SharedFile, Long> since : Map.copyOf(buffering).entrySet()) {
                if (!since.getKey().queue.isBuffering() || now - since.getValue() >= BUFFERED_NANOS) {
                    buffering.remove(since.getKey());
                    since.getKey().queue.seal();
                }
            }
            leases.tick();
            if (leases.takeLoss()) {
                byInode.values().forEach(file -> file.opens.forEach(OpenFile::replaceFencedHandle));
            }
            if (!leases.pausesReleases()) {
                List<Runnable> due = List.copyOf(repetitions);
                repetitions.clear();
                due.forEach(Runnable::run);
            }
            lacking = takeDue(now);
        }
        if (!lacking.isEmpty()) {
            holdDue(lacking);
        }
    }

    /** Stops without a word to the cluster, as a crash does. What is not stored is lost, and the lease runs out. */
    public void abandon() {
        synchronized (calls.monitor) {
            closed = true;
            buffering.clear();
            repetitions.clear();
            leases.abandon();
        }
        ExitFlush.remove(this);
    }

    private void requireOpen() {
        if (closed) {
            throw new UnavailableException("the open files are closed");
        }
    }

    /**
     * Stores all writes, and leaves these opens and the lease to another process. Closes all other opens, those that have failed, and sole
     * writers. No call may run meanwhile, or follow a success.
     */
    public Handover suspend(Map<Long, OpenFile> opens) {
        return suspend(opens, Set.of());
    }

    /**
     * The same, but the opens with these keys keep their handles and locks although their writes have failed. The handover doesn't tell that, so
     * the caller must keep the next process from writing through one that is not {@linkplain OpenFile#isStored stored}.
     */
    public Handover suspend(Map<Long, OpenFile> opens, Set<Long> keptIfFailed) {
        Handovers handovers = new Handovers(this, calls);
        handovers.prepare(opens.values());
        Handover handover;
        synchronized (calls.monitor) {
            closed = true;
            handover = handovers.describe(opens, keptIfFailed);
            Set<OpenFile> others = new HashSet<>();
            all().forEach(file -> others.addAll(file.opens));
            handover.opens().stream()
                    .filter(kept -> !kept.onlyUnlocks())
                    .forEach(kept -> others.remove(opens.get(kept.key())));
            for (OpenFile open : others) {
                CompletableFuture<?> unused = open.startClose();
            }
            byInode.clear();
        }
        handovers.abandon(handover);
        ExitFlush.remove(this);
        return handover;
    }

    /**
     * After {@link #suspend}, the idempotency keys of the changes that may still land. There are some only if the cluster has refused to spend
     * them, as it does for a token that has ended.
     */
    public Set<String> unknownChanges() {
        return calls.unknown.keys();
    }

    /** Before {@link #resume}, takes the {@link #unknownChanges} of the earlier process, so that none lands behind a later write or unlock. */
    public void inheritUnknownChanges(Set<String> keys) {
        calls.unknown.inherit(calls.client, keys);
    }

    /** Goes on with what another process has left, before any other call. Returns the opens by their keys; none if the lease has ended. */
    public Map<Long, OpenFile> resume(Handover handover) {
        return new Handovers(this, calls).resume(handover);
    }

    OpenFile inherit(Stat stat, OpenOptions options) {
        SharedFile file = shared(stat.path(), stat);
        file.changed(stat);
        return add(file, stat.path(), options, null, invalidations);
    }

    /** Closes all files and ends the lease. Throws the first failure to store a write. Idempotent. */
    @Override
    public void close() {
        List<OpenFile> opens = new ArrayList<>();
        List<CompletableFuture<?>> closes = new ArrayList<>();
        List<MetroonException> lost = new ArrayList<>();
        synchronized (calls.monitor) {
            all().forEach(file -> opens.addAll(file.opens));
            opens.forEach(open -> closes.add(open.startClose()));
            // A close may have begun in another thread, which takes the failure as soon as it has the monitor.
            for (SharedFile file : all()) {
                List<OpenFile> closing = List.copyOf(file.opens);
                closes.add(file.queue
                        .flush()
                        .thenRun(() -> closing.forEach(open -> open.lostWrite().ifPresent(lost::add))));
            }
        }
        try {
            closes.forEach(Waits::change);
            opens.forEach(OpenFile::close);
            if (!lost.isEmpty()) {
                throw lost.get(0).copy();
            }
        } finally {
            CompletableFuture<?> ended;
            synchronized (calls.monitor) {
                closed = true;
                ended = leases.end();
            }
            ExitFlush.remove(this);
            Waits.atMost(ended, END_MILLIS);
        }
    }
}
