package io.metroon.fuse.plain;

import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Invalidator;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.plain.ClusterFeatures.Feature;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The kernel's open files, each an {@link OpenFile} of the library, which buffers and reads ahead.
 *
 * <p>An open and a granted lock ask the cluster. A
 * close and an unlock send what is buffered. So a program sees what another machine has closed or unlocked before.
 */
public final class FileHandles implements Operations.Files<Request> {
    public static final int O_ACCMODE = 3;
    public static final int O_CREAT = 0100;
    public static final int O_EXCL = 0200;
    public static final int O_TRUNC = 01000;
    public static final int O_APPEND = 02000;
    /** O_SYNC includes it. */
    public static final int O_DSYNC = 010000;
    /** The kernel's flag for the open of execve(2). */
    private static final int O_EXEC = 040;

    /** How long a release may take from the kernel to this class. */
    private static final long RELEASE_MILLIS = 50;

    public static final int KEEP_SIZE = 1;
    private static final int PUNCH_HOLE = 2;
    private static final int ZERO_RANGE = 16;

    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final KernelCache kernel;
    private final Invalidator invalidator;
    private final BoundedReads bounded;
    private final Map<Long, Handle> open = new ConcurrentHashMap<>();
    private final AtomicLong handles = new AtomicLong();

    /** The opens with locks whose release runs, or may be on its way since a descriptor of theirs was closed. */
    private final Map<Long, Closing> closing = new ConcurrentHashMap<>();

    /** How many releases have ended locks. */
    private final AtomicLong unlocked = new AtomicLong();

    private volatile LongConsumer beforeLock = number -> {};

    public record Owner(long id, boolean flock) {}

    /** An open file, with those who have taken locks through it. */
    private record Handle(Node node, OpenFile file, boolean writes, Set<Owner> owners) {}

    private record Closing(Node node, Set<Owner> owners, CompletableFuture<Handle> released) {
        Closing(Handle handle) {
            this(handle.node, handle.owners, new CompletableFuture<>());
        }
    }

    public FileHandles(
            Cache cache,
            Remote remote,
            Inodes inodes,
            KernelCache kernel,
            Invalidator invalidator,
            BoundedReads bounded) {
        this.bounded = bounded;
        this.cache = cache;
        this.remote = remote;
        this.inodes = inodes;
        this.kernel = kernel;
        this.invalidator = invalidator;
    }

    @Override
    public Opened open(Request request, long id, int flags, boolean clearsSetId) {
        boolean truncates = (flags & O_TRUNC) != 0;
        Node node = truncates || (flags & O_ACCMODE) != 0 ? inodes.writable(id) : cache.node(id);
        OpenOptions options = truncates ? options(flags).truncate() : options(flags);
        if (truncates) {
            dropPrivileges(request, node, clearsSetId);
        }
        if (node.writers > 0 && remote.files.defersMode(node.inode)) {
            Stat unused = remote.settle(node.stat);
        }
        return remote.gates.opening(
                node,
                () -> remote.changing(() -> {
                    Optional<OpenFile> cached = bounded.open(request, node);
                    if (cached.isPresent()) {
                        return add(nextHandle(), node, requireExecutable(cached.get(), node.stat, flags), flags);
                    }
                    Stat before = node.stat;
                    Ticket ticket = cache.ticket();
                    // A file without a name is opened through /proc. If it has lost that elsewhere, only a second walk
                    // tells.
                    Function<MetroonPath, OpenFile> opening = path -> options.writes()
                            ? remote.files.open(path, options)
                            : remote.files.openLasting(path, before, node.inKernel.hasPagesOf(before.contentVersion()));
                    OpenFile file = cache.isRemoved(node) || request.guard().passedNoName()
                            ? remote.atFile(request.guard(), node, opening.andThen(FileHandles::withHandle))
                            : remote.at(request.guard(), node, opening);
                    Stat stat = file.stat();
                    if (!node.is(stat)) {
                        file.close();
                        throw Errno.ESTALE.exception();
                    }
                    cache.learn(node, stat, ticket);
                    if (stat.version() != before.version()) {
                        kernel.dropAttributes(node.id);
                    }
                    return add(nextHandle(), node, requireExecutable(file, stat, flags), flags);
                }));
    }

    /** Nothing else will lead to a file without a name. */
    private static OpenFile withHandle(OpenFile file) {
        try {
            file.awaitHandle();
        } catch (RefusedException refused) {
            // As on a full disk. It still has the bytes that came with the open.
        } catch (RuntimeException failed) {
            file.close();
            throw failed;
        }
        return file;
    }

    /** The cluster takes the start of a program for a read. Closes the file if it is refused. */
    private OpenFile requireExecutable(OpenFile file, Stat stat, int flags) {
        if ((flags & O_EXEC) != 0
                && !inodes.owners().servesManyUsers()
                && !inodes.owners().allows(stat, 1)) {
            file.close();
            throw Errno.EACCES.exception();
        }
        return file;
    }

    @Override
    public Created createNameless(Request request, NewName name, int flags) {
        if (!remote.features.has(Feature.TEMPORARY_FILES)) {
            throw Errno.EOPNOTSUPP.exception();
        }
        Node parent = inodes.writable(name.directory());
        OpenOptions options = OpenOptions.nameless(inodes.owners().ofNew(request.caller(), remote.stat(parent), name));
        OpenFile file = remote.at(request.guard(), parent, path -> remote.files.open(path, options));
        Found found = cache.nameless(parent, file.stat());
        return new Created(inodes.entry(found), add(nextHandle(), found.node(), file, flags));
    }

    @Override
    public Created create(Request request, NewName wanted, int flags) {
        Node parent = inodes.writable(wanted.directory());
        Octets name = FileSystem.name(wanted.name());
        Attributes attributes = inodes.owners().ofNew(request.caller(), remote.stat(parent), wanted);
        OpenOptions options = options(flags).create(attributes).exclusive();
        try {
            return remote.changingName(parent, name, () -> {
                Ticket ticket = cache.ticket();
                OpenFile file =
                        remote.at(request.guard(), parent, path -> remote.files.open(path.resolve(name), options));
                Found found = cache.created(parent, name, file.stat(), ticket);
                return new Created(inodes.entry(found), add(nextHandle(), found.node(), file, flags));
            });
        } catch (ErrnoException failed) {
            // Another machine was faster. The kernel has not checked the rights to that file, so it must begin again.
            throw failed.errno() == Errno.EEXIST && (flags & O_EXCL) == 0 ? Errno.ESTALE.exception() : failed;
        }
    }

    private static OpenOptions options(int flags) {
        return switch (flags & O_ACCMODE) {
            case 0 -> (flags & O_TRUNC) == 0 ? OpenOptions.READ : OpenOptions.READ_WRITE;
            case 1 -> OpenOptions.WRITE;
            default -> OpenOptions.READ_WRITE;
        };
    }

    /** What an open needs, as bits of a mode. */
    public static int rights(int flags) {
        OpenOptions options = options(flags);
        return (options.reads() ? 4 : 0) | (options.writes() ? 2 : 0) | ((flags & O_EXEC) != 0 ? 1 : 0);
    }

    public long nextHandle() {
        return handles.incrementAndGet();
    }

    /** Tells of each open that is about to ask for a lock, when it has its handle in the cluster. */
    public void beforeLock(LongConsumer listener) {
        beforeLock = listener;
    }

    /** Leaves the lower numbers to earlier processes. */
    public void countFrom(long first) {
        handles.set(first);
    }

    /** Empty for an open that a delegation answers, or that is closed. */
    public Optional<OpenFile> file(long handle) {
        return Optional.ofNullable(open.get(handle)).map(Handle::file);
    }

    /** Takes an open that the last process has handed over. */
    public void inherit(long number, Node node, OpenFile file, int flags, Set<Owner> owners) {
        Opened unused = add(number, node, file, flags);
        handle(number).owners.addAll(owners);
    }

    /** Opens a file again that the kernel has open from an earlier process. */
    public void reopen(long number, Node node, int flags) {
        OpenOptions options = options(flags & O_ACCMODE);
        OpenFile file = remote.at(
                Guard.NONE,
                node,
                path -> options.writes()
                        ? remote.files.open(path, options)
                        : remote.files.openLasting(path, node.stat, true));
        if (!node.is(file.stat())) {
            file.close();
            throw Errno.ESTALE.exception();
        }
        inherit(number, node, file, flags, Set.of());
    }

    /** Those who have taken locks, by handle. */
    public Map<Long, Set<Owner>> lockOwners() {
        return open.entrySet().stream()
                .filter(one -> !one.getValue().owners.isEmpty())
                .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().owners));
    }

    /** Those who have asked for locks through one open. */
    public Set<Owner> lockOwners(long handle) {
        Handle one = open.get(handle);
        return one == null ? Set.of() : one.owners;
    }

    public Node node(long handle) {
        return handle(handle).node;
    }

    public boolean hasOpenBelow(Node directory) {
        return open.values().stream().anyMatch(handle -> cache.isAtOrBelow(handle.node, directory));
    }

    /** Opens a file in the cluster that the kernel has open already, under a delegation. */
    public void adopt(long number, Node node, MetroonPath path, int flags) {
        int access = flags & O_ACCMODE;
        int mode = node.stat.mode();
        OpenFile file = remote.call(() -> {
            if (inodes.owners().allows(node.stat, rights(access))) {
                return remote.files.open(path, options(access));
            }
            // An open keeps its rights whatever the mode is now. The file is the user's own.
            remote.files.setAttributes(node.inode, path, Attributes.NONE.mode(mode | 0600));
            try {
                OpenFile granted = remote.files.open(path, options(access));
                remote.files.keep(node.inode);
                return granted;
            } finally {
                remote.files.setAttributes(node.inode, path, Attributes.NONE.mode(mode));
            }
        });
        if (access == 0) {
            file.makeLasting();
            // Whoever has recalled the delegation may delete the file at once.
            remote.call(Forwarding.returning(() -> remote.files.keep(node.inode)));
        }
        cache.learnOwn(node, file.stat());
        Opened unused = add(number, node, file, flags);
    }

    private Opened add(long number, Node node, OpenFile file, int flags) {
        Handle handle = new Handle(node, file, (flags & O_ACCMODE) != 0, ConcurrentHashMap.newKeySet());
        file.follow(() -> cache.path(node));
        file.onLoss(() -> {
            remote.untold.add(node);
            invalidator.lostWrites(node);
        });
        if (handle.writes) {
            remote.orderWrites(node, file);
        }
        count(handle, 1);

        open.put(number, handle);
        return opened(number, flags, false);
    }

    public static Opened opened(long number, int flags, boolean keepsPages) {
        // Through its pages, the kernel would split an append at their borders, and cache it at the wrong offset.
        return new Opened(number, keepsPages, (flags & O_ACCMODE) != 0 && (flags & O_APPEND) != 0);
    }

    private void count(Handle handle, int more) {
        synchronized (handle.node) {
            handle.node.opens += more;
            handle.node.writers += handle.writes ? more : 0;
        }
        // The library sends a writer's data when it likes.
        if (handle.writes && more > 0) {
            remote.beginChange();
        } else if (handle.writes) {
            remote.endChange();
        }
    }

    private Handle handle(long number) {
        Handle handle = open.get(number);
        if (handle == null) {
            throw Errno.EBADF.exception();
        }
        return handle;
    }

    private <T> T ask(Handle handle, Function<OpenFile, T> call) {
        return remote.at(Guard.NONE, handle.node, path -> call.apply(handle.file));
    }

    /** Makes a call that may change the file's attributes. */
    private void change(Handle handle, Consumer<OpenFile> call) {
        remote.call(() -> {
            try {
                call.accept(handle.file);
            } catch (OutcomeUnknownException unknown) {
                remote.abandoned.add(List.of(handle.node), unknown);
                throw unknown;
            }
            return handle;
        });
        if (handle.writes) {
            learn(handle);
        }
    }

    private void learn(Handle handle) {
        Stat stat = handle.file.stat();
        if (stat.version() <= handle.file.lastOwnVersion()) {
            cache.learnOwn(handle.node, stat);
        } else {
            cache.learnForeign(handle.node, stat);
        }
    }

    @Override
    public void read(long handle, long offset, ByteBuffer into, boolean direct) {
        int start = into.position();
        ask(handle(handle), file -> file.read(offset, into.position(start)));
    }

    @Override
    public void write(Request request, long number, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
        Handle handle = handle(number);
        Inodes.requireSize(offset, from.remaining());
        remote.abandoned.awaitAt(handle.node);
        dropPrivileges(request, handle.node, clearsSetId);
        try {
            write(handle, offset, from, flags);
        } catch (ErrnoException failed) {
            // No program waits for mapped pages.
            if (flags != MAPPED_PAGES) {
                noteTold(handle);
            }
            throw failed;
        }
    }

    /** Follows a call that has failed, perhaps for lost writes. A killed program hears nothing. */
    private void noteTold(Handle handle) {
        if (!Thread.currentThread().isInterrupted() && !handle.file.isStored()) {
            remote.untold.told(handle.node);
        }
    }

    private void write(Handle handle, long offset, ByteBuffer from, int flags) {
        if ((flags & O_APPEND) == 0) {
            change(handle, file -> {
                file.write(offset, from);
                if (flags == MAPPED_PAGES) {
                    // munmap(2) waits for this reply, and sends nothing else.
                    file.drain();
                }
            });
            return;
        }
        change(handle, file -> {
            if (file.append(from) != offset) {
                handle.node.inKernel.outgrow();
                invalidator.pages(handle.node);
            }
        });
    }

    /** For ftruncate(2), which has the rights and the fence of its open. */
    Stat truncate(long number, long size, Attributes others) {
        Handle handle = handle(number);
        change(handle, file -> file.truncate(size, others));
        return handle.file.stat();
    }

    private void dropPrivileges(Request request, Node node, boolean clearsSetId) {
        if (inodes.dropPrivileges(request, node, clearsSetId)) {
            kernel.dropAttributes(node.id);
        }
    }

    @Override
    public void flush(long number, long lockOwner) {
        Handle handle = handle(number);
        try {
            if (handle.writes) {
                change(handle, OpenFile::drain);
            }
        } catch (ErrnoException failed) {
            noteTold(handle);
            throw failed;
        } finally {
            change(handle, file -> file.unlockAll(lockOwner, false));
            // Only now, so that the release or the next process ends the locks if this has not.
            handle.owners.remove(new Owner(lockOwner, false));
            if (!handle.owners.isEmpty()) {
                closing.put(number, new Closing(handle));
            }
        }
    }

    @Override
    public void sync(long number) {
        change(handle(number), OpenFile::flush);
    }

    /** Stores the buffered writes of all files, and fails as the close of one of them would. */
    void drainAll() {
        drain(open.values());
    }

    /** The same for one file. */
    void drain(Node file) {
        drain(open.values().stream()
                .filter(handle -> handle.writes && handle.node.equals(file))
                .toList());
    }

    private void drain(Collection<Handle> some) {
        ErrnoException failure = null;
        for (Handle handle : some) {
            try {
                change(handle, OpenFile::drain);
            } catch (ErrnoException failed) {
                failure = failed.errno() == Errno.EBADF ? failure : failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * The owners that are left are the open file itself: those of flock(2) and of F_OFD_SETLK. The close ends their locks, unless a later open has
     * locked as the same owner. That is the address of the kernel's open file, which it can use again before it sends the release.
     */
    @Override
    public void release(long number) {
        Handle handle = handle(number);
        open.remove(number);
        if (!handle.owners.isEmpty()) {
            closing.putIfAbsent(number, new Closing(handle));
        }
        try {
            change(handle, OpenFile::close);
        } finally {
            count(handle, -1);
            if (!handle.owners.isEmpty()) {
                unlocked.incrementAndGet();
            }
            Optional.ofNullable(closing.remove(number)).ifPresent(one -> one.released.complete(handle));
        }
    }

    @Override
    public void allocate(long number, int mode, long offset, long length) {
        if ((mode & ~(KEEP_SIZE | PUNCH_HOLE | ZERO_RANGE)) != 0) {
            throw Errno.EOPNOTSUPP.exception();
        }
        Inodes.requireSize(offset, length);
        remote.abandoned.awaitAt(handle(number).node);
        change(handle(number), file -> {
            if ((mode & (PUNCH_HOLE | ZERO_RANGE)) != 0) {
                file.punchHole(offset, length);
            }
            if ((mode & KEEP_SIZE) == 0) {
                file.extend(offset + length);
            }
        });
    }

    public long size(long number) {
        return handle(number).file.stat().size();
    }

    /** The cluster shares only whole contents. A small file came with its open, and a buffered write of it costs no more. */
    public static void requireWorthSharing(long size, long length) {
        if (size > length || size <= OpenFiles.WHOLE_BYTES_MAX) {
            throw Errno.EOPNOTSUPP.exception();
        }
    }

    @Override
    public long copy(long source, long target, long length) {
        requireWorthSharing(size(source), length);
        Handle to = handle(target);
        remote.abandoned.awaitAt(to.node);
        // Only a write tells whether its program may leave the privileges of a file.
        if (size(target) > 0 || Inodes.hasPrivileges(to.node.stat)) {
            throw Errno.EOPNOTSUPP.exception();
        }
        change(to, file -> {
            if (share(handle(source).file, file) > length) {
                // The source has grown meanwhile.
                file.truncate(length);
            }
        });
        return Math.min(length, size(target));
    }

    private static long share(OpenFile source, OpenFile target) {
        MetroonPath named = source.handle().isEmpty() ? source.path() : null;
        try {
            return target.copyFrom(source);
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.ESTALE) && (named == null || isStillAt(named, source))) {
                throw refused; // new writes would land over what another client has written meanwhile
            }
            // The kernel's reads and writes succeed in an older cluster, and otherwise fail with the right error.
            throw Errno.EOPNOTSUPP.exception();
        }
    }

    /** An open without a handle is named by its path. It can still be read after another machine has moved or deleted its file. */
    private static boolean isStillAt(MetroonPath named, OpenFile file) {
        try {
            file.refresh();
            return file.path().equals(named);
        } catch (RefusedException refused) {
            return !refused.is(ErrorCode.ESTALE);
        }
    }

    @Override
    public long seek(long handle, long offset, boolean hole) {
        if (offset < 0 || offset > Inodes.SIZE_MAX) {
            throw Errno.ENXIO.exception();
        }
        return ask(handle(handle), file -> hole ? file.nextHole(offset) : file.nextData(offset))
                .orElseThrow(Errno.ENXIO::exception);
    }

    @Override
    public Optional<Lock> conflict(long number, Lock lock) {
        Handle handle = handle(number);
        if (!handle.node.isLive()) {
            return Optional.empty();
        }
        return pastReleases(number, () -> ask(handle, file -> file.conflict(range(lock))), Optional::isEmpty)
                .map(held -> {
                    LockType type = held.type() == RangeLock.Type.SHARED ? LockType.SHARED : LockType.EXCLUSIVE;
                    // The kernel would take the id of another machine's process for one of its own.
                    int pid = isLocal(handle.node, new Owner(held.owner(), held.flock())) ? held.pid() : 0;
                    return new Lock(held.owner(), held.flock(), type, held.start(), held.end(), pid);
                });
    }

    private boolean isLocal(Node node, Owner owner) {
        return open.values().stream().anyMatch(handle -> handle.node == node && handle.owners.contains(owner));
    }

    @Override
    public void awaitUnlock(long number, Lock lock) {
        // The refused try has given the file a handle, so the wait needs no path.
        remote.call(Forwarding.returning(() -> handle(number).file.awaitUnlock(range(lock))));
    }

    @Override
    public void lock(long number, Lock lock) {
        Handle handle = handle(number);
        Node node = handle.node;
        if (!node.isLive()) {
            // Nothing can change a snapshot, so a lock there has nothing to exclude.
            return;
        }
        RangeLock range = range(lock);
        if (lock.type() == LockType.NONE) {
            ask(handle, file -> file.tryLock(range));
            learn(handle);
            return;
        }
        Owner owner = new Owner(lock.owner(), lock.flock());
        if (!handle.owners.contains(owner)) {
            // A closed open may have had this owner, and this one would inherit its ranges.
            awaitReleases(number, other -> other.owners.contains(owner));
            handle.owners.add(owner);
        }
        Ticket ticket = cache.ticket();
        Function<OpenFile, Boolean> take = file -> {
            file.awaitHandle();
            beforeLock.accept(number);
            return file.tryLock(range);
        };
        if (!pastReleases(number, () -> ask(handle, take), granted -> granted)) {
            throw Errno.EAGAIN.exception();
        }
        bounded.lockGranted();
        Stat stat = handle.file.stat();
        long version = node.stat.version();
        cache.learn(node, stat, ticket);
        if (stat.version() != version) {
            kernel.dropAttributes(node.id);
        }
    }

    /** A close returns before its release has ended the file's locks. The next program must not find them. */
    private <T> T pastReleases(long asking, Supplier<T> request, Predicate<T> isFree) {
        long before = unlocked.get();
        T answer = request.get();
        if (isFree.test(answer)) {
            return answer;
        }
        awaitReleases(asking, other -> true);
        return unlocked.get() == before ? answer : request.get();
    }

    /** For some other opens of the same file. */
    private void awaitReleases(long asking, Predicate<Closing> wanted) {
        Node node = node(asking);
        Map<Long, Closing> others = new HashMap<>(closing);
        others.remove(asking);
        others.values().removeIf(one -> one.node != node || !wanted.test(one));
        awaitReleases(others);
    }

    /**
     * Only the close of the last descriptor is followed by a release. The kernel doesn't tell which that is, and may send later requests first. So
     * the closes since the last refusal share one short wait. A release that has arrived is awaited to its end.
     */
    private void awaitReleases(Map<Long, Closing> closed) {
        CompletableFuture<?>[] releases =
                closed.values().stream().map(Closing::released).toArray(CompletableFuture<?>[]::new);
        try {
            boolean unused = Interrupts.await(CompletableFuture.allOf(releases), RELEASE_MILLIS);
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
        closed.forEach((number, awaited) -> {
            // A close during the wait keeps its entry.
            Closing left = closing.computeIfPresent(
                    number, (same, now) -> open.containsKey(number) && now.equals(awaited) ? null : now);
            if (left != null && !open.containsKey(number)) {
                left.released.join();
            }
        });
    }

    private static RangeLock range(Lock lock) {
        RangeLock.Type type = switch (lock.type()) {
            case SHARED -> RangeLock.Type.SHARED;
            case EXCLUSIVE -> RangeLock.Type.EXCLUSIVE;
            case NONE -> RangeLock.Type.NONE;
        };
        return new RangeLock(lock.owner(), lock.flock(), type, lock.start(), lock.end(), lock.pid());
    }
}
