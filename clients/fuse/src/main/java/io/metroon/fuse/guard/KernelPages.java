package io.metroon.fuse.guard;

import io.metroon.client.Listing;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Invalidator;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Request;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the kernel's size of an open file in step with its pages, and does for writes that bypass the pages what the kernel leaves out.
 *
 * <p>The kernel fills the last page of a file with zeros. When it learns a larger size, it takes the size first and drops that page later or
 * never, so a reader would get the zeros. Therefore the page is dropped before any reply that raises the size. A drop makes the kernel ignore
 * the attributes in that reply, and sendfile(2) and execve(2) don't ask for any, so the size is also sent on its own.
 *
 * <p>A drop waits for running reads, so no lock of the mount is held here.
 */
public final class KernelPages extends Forwarding<Request> {
    private final Cache cache;
    private final ShortReads kernel;
    private final GracePeriods periods;
    private final Consumer<Node> lostPages;
    private final Invalidator invalidator;
    private final PagedFiles files;
    private final Files<Request> nextFiles;
    private final Map<Long, Paged> byNode = new ConcurrentHashMap<>();
    private final Map<Long, Open> byHandle = new ConcurrentHashMap<>();

    /** The opens whose reply drops the pages, with the attributes of their content, until their first read. */
    private final Map<Long, Stat> dropping = new ConcurrentHashMap<>();

    /** An open file. The kernel knows a size of at least {@code end}, and has no padding before that. */
    private record Paged(int opens, AtomicLong end, Set<Long> readers, MappedWrites mapped) {}

    private record Open(long node, boolean writes, boolean direct) {}

    /** {@code lostPages} gets each file whose mapped pages were refused: the kernel takes them for clean, and munmap(2) succeeds. */
    public KernelPages(
            Operations<Request> next,
            Files<Request> nextFiles,
            Cache cache,
            ShortReads kernel,
            GracePeriods periods,
            Invalidator invalidator,
            Consumer<Node> lostPages) {
        super(next);
        this.cache = cache;
        this.nextFiles = nextFiles;
        this.kernel = kernel;
        this.periods = periods;
        this.invalidator = invalidator;
        this.lostPages = lostPages;
        files = new PagedFiles(nextFiles);
    }

    /** Takes an open file of an earlier process. The kernel may still have the size that this has recorded. */
    public void inherit(long handle, long node, int flags, long size) {
        files.add(node, FileHandles.opened(handle, flags, false), flags, 0);
        shown(node, size);
    }

    private boolean outgrows(long node, long size) {
        Paged paged = byNode.get(node);
        return paged != null && !paged.readers.isEmpty() && size > paged.end.get();
    }

    private void announce(long node, long size) {
        Paged paged = byNode.get(node);
        if (paged == null || !outgrows(node, size)) {
            return;
        }
        kernel.dropPagesFrom(node, paged.end.get());
        ByteBuffer last = ByteBuffer.allocate(1);
        for (long reader : paged.readers) {
            try {
                nextFiles.read(reader, size - 1, last, true);
                break;
            } catch (ErrnoException closedOrFenced) {
                // Another may work. If none does, nobody can read the new bytes.
            }
        }
        if (!last.hasRemaining()) {
            shown(node, size);
            kernel.grow(node, size, last.get(0));
            paged.end.accumulateAndGet(size, Math::max);
        }
    }

    private Status announced(long node, Supplier<Status> answer) {
        Paged paged = byNode.get(node);
        long before = paged == null ? 0 : paged.end.get();
        Node file = cache.node(node);
        boolean undisturbed = isCutAndUndisturbed(file);
        Status status = answer.get();
        if (paged != null && status.size() < before) {
            paged.end.compareAndSet(before, status.size());
        }
        if (undisturbed && !outgrows(node, status.size()) && isCutAndUndisturbed(file)) {
            file.inKernel.showSizeUndisturbed(status.size());
        }
        announce(node, status.size());
        return status;
    }

    private static boolean isCut(Node file) {
        return file.inKernel.sizeLikely() > file.stat.size();
    }

    private boolean isCutAndUndisturbed(Node file) {
        return isCut(file) && !invalidator.hasDrops(file);
    }

    private void shown(long id, long size) {
        cache.node(id).inKernel.showSizeOfAtLeast(size);
    }

    /** Notes a size that the kernel sets itself. */
    private void resized(long node, LongUnaryOperator size) {
        Optional.ofNullable(byNode.get(node)).ifPresent(paged -> paged.end.updateAndGet(size));
    }

    @Override
    public Entry lookup(Request request, long directory, byte[] name) {
        return announced(super.lookup(request, directory, name));
    }

    @Override
    public Entry link(Request request, long node, long directory, byte[] name) {
        return announced(super.link(request, node, directory, name));
    }

    private Entry announced(Entry entry) {
        noteIfCut(entry);
        announce(entry.node(), entry.status().size());
        return entry;
    }

    private void noteIfCut(Entry entry) {
        resized(entry.node(), end -> Math.min(end, entry.status().size()));
    }

    @Override
    public Status status(Request request, long node) {
        return announced(node, () -> super.status(request, node));
    }

    @Override
    public Status statusForSize(Request request, long node) {
        return announced(node, () -> super.statusForSize(request, node));
    }

    @Override
    public Status change(Request request, long node, Changes changes) {
        if (changes.size() == null) {
            return announced(node, () -> super.change(request, node, changes));
        }
        // A truncation holds back the writing of pages, for which a drop would wait.
        Status status = super.change(request, node, changes);
        resized(node, end -> status.size());
        cache.node(node).inKernel.showSize(status.size());
        return status;
    }

    @Override
    public Files<Request> files() {
        return files;
    }

    @Override
    public Directories<Request> directories() {
        return new OfDirectories<>(super.directories()) {
            @Override
            public void read(long handle, long offset, Listing into) {
                super.read(handle, offset, new WithoutGrownFiles(into));
            }
        };
    }

    /** Leaves their attributes to a lookup, since a listing holds a lock. */
    private final class WithoutGrownFiles implements Listing {
        private final Listing into;

        WithoutGrownFiles(Listing into) {
            this.into = into;
        }

        @Override
        public boolean fits(int nameBytes) {
            return into.fits(nameBytes);
        }

        @Override
        public boolean takesEntries() {
            return into.takesEntries();
        }

        @Override
        public void add(byte[] name, long inode, int mode, long next, @Nullable Entry entry) {
            if (entry != null && outgrows(entry.node(), entry.status().size())) {
                forget(entry.node(), 1);
                into.add(name, inode, mode, next, null);
            } else {
                Optional.ofNullable(entry).ifPresent(KernelPages.this::noteIfCut);
                into.add(name, inode, mode, next, entry);
            }
        }
    }

    private final class PagedFiles extends OfFiles<Request> {
        PagedFiles(Files<Request> next) {
            super(next);
        }

        @Override
        public Opened open(Request request, long node, int flags, boolean clearsSetId) {
            // A drop writes mapped pages back, so it must not follow the truncation.
            boolean droppedFirst = (flags & FileHandles.O_TRUNC) != 0 && byNode.containsKey(node);
            if (droppedFirst) {
                kernel.dropPages(node);
                maybeQueued(node)
                        .ifPresent(writes ->
                                writes.awaitQueued(cache.node(node).stat.size()));
            }
            Opened opened = super.open(request, node, flags, clearsSetId);
            Node file = cache.node(node);
            boolean current = false;
            if (droppedFirst) {
                // Nor may the reply drop them. The kernel discards them after it.
                file.inKernel.renewPages(file.stat, () -> {});
                current = true;
            } else if (!byNode.containsKey(node) && file.inKernel.leavesDropToReply()) {
                dropping.put(opened.handle(), file.stat);
            } else {
                current = dropOutdatedPages(file);
            }
            long size = file.stat.size();
            add(node, opened, flags, file.inKernel.isOutgrown(size) ? 0 : size);
            if ((flags & FileHandles.O_TRUNC) != 0) {
                resized(node, end -> 0);
                file.inKernel.showSize(0);
            } else {
                if (reads(flags)) {
                    catchUp(file);
                }
                awaitIfCut(file);
            }
            return new Opened(opened.handle(), current, opened.direct());
        }

        @Override
        public Created create(Request request, NewName name, int flags) {
            return added(super.create(request, name, flags), flags);
        }

        @Override
        public Created createNameless(Request request, NewName name, int flags) {
            return added(super.createNameless(request, name, flags), flags);
        }

        /**
         * Returns whether the pages were current. The reply to an open can drop them too, but only when its thread runs again, and another open
         * would read them meanwhile.
         */
        private boolean dropOutdatedPages(Node file) {
            return file.inKernel.renewPages(file.stat, () -> kernel.dropPages(file.id));
        }

        private void noteDropped(long handle, Open open) {
            Stat content = dropping.isEmpty() ? null : dropping.remove(handle);
            if (content != null) {
                cache.node(open.node).inKernel.droppedByReply(content);
            }
        }

        private Created added(Created created, int flags) {
            cache.node(created.entry().node()).inKernel.created();
            add(
                    created.entry().node(),
                    created.opened(),
                    flags,
                    created.entry().status().size());
            return created;
        }

        @Override
        public void lock(long handle, Lock lock) {
            super.lock(handle, lock);
            Open open = byHandle.get(handle);
            if (open != null) {
                if (lock.type() != LockType.NONE) {
                    dropOutdatedPages(cache.node(open.node));
                }
                announce(open.node, cache.node(open.node).stat.size());
                if (lock.type() != LockType.NONE) {
                    awaitIfCut(cache.node(open.node));
                }
            }
        }

        /** No notification can lower the kernel's size, only a reply that none overtakes. Otherwise lseek(2) finds the old end. */
        private void awaitIfCut(Node file) {
            if (isCut(file)) {
                invalidator.awaitDrops(file);
            }
        }

        private void catchUp(Node file) {
            long size = file.stat.size();
            if (file.inKernel.isOutgrown(size)) {
                announce(file.id, size);
                cache.announced(file, size);
            }
        }

        private static boolean reads(int flags) {
            return (flags & FileHandles.O_ACCMODE) != 1;
        }

        private void add(long node, Opened opened, int flags, long size) {
            byHandle.put(opened.handle(), new Open(node, (flags & FileHandles.O_ACCMODE) != 0, opened.direct()));
            Paged paged = byNode.merge(
                    node,
                    new Paged(1, new AtomicLong(size), ConcurrentHashMap.newKeySet(), new MappedWrites()),
                    (old, first) -> new Paged(old.opens + 1, old.end, old.readers, old.mapped));
            kernel.opened(node);
            if (reads(flags)) {
                paged.readers.add(opened.handle());
            }
        }

        @Override
        public void read(long handle, long offset, ByteBuffer into, boolean direct) {
            Open open = Optional.ofNullable(byHandle.get(handle)).orElseThrow(Errno.EBADF::exception);
            noteDropped(handle, open);
            // O_DIRECT at the open doesn't tell: fcntl(2) can change it, and the kernel completes a short direct read
            // through the pages.
            if (direct || open.direct) {
                super.read(handle, offset, into, direct);
                return;
            }
            boolean onlyTry = kernel.takePartlyWritten(open.node, offset, into.remaining());
            kernel.reading(open.node, onlyTry, () -> readPages(open, handle, offset, into, onlyTry));
        }

        private void readPages(Open open, long handle, long offset, ByteBuffer into, boolean onlyTry) {
            long queuedSince = periods.requestsQueuedSince();
            Node file = cache.node(open.node);
            long began = cache.clock.nanos();
            long before = file.inKernel.sizeMax();
            boolean undisturbed = onlyTry && !invalidator.hasDrops(file);
            int start = into.position();
            super.read(handle, offset, into, false);
            long size = offset + into.position() - start;
            if (into.hasRemaining() && size < Math.min(before, file.inKernel.sizeMax())) {
                if (!onlyTry) {
                    kernel.admit(open.node, queuedSince, began);
                    file.inKernel.showSize(size);
                } else if (size < file.inKernel.sizeLikely()) {
                    kernel.pass(open.node);
                    if (undisturbed) {
                        file.inKernel.showSizeUndisturbed(size);
                    }
                }
                resized(open.node, end -> Math.min(end, size));
            }
        }

        /** A hole in the cluster may have mapped pages with data, which the kernel doesn't look for. A drop writes them back. */
        @Override
        public long seek(long handle, long offset, boolean hole) {
            Open open = byHandle.get(handle);
            if (open != null && offset >= 0 && mayBeMapped(open.node)) {
                long from = offset;
                try {
                    long found = super.seek(handle, offset, hole);
                    if (!hole && found == offset) {
                        return found;
                    }
                    from = hole ? found : offset;
                } catch (ErrnoException failed) {
                    if (failed.errno() != Errno.ENXIO) {
                        throw failed;
                    }
                }
                kernel.dropPagesFrom(open.node, from);
                long size = cache.node(open.node).stat.size();
                if (offset < size && maybeQueued(open.node).isPresent()) {
                    // Any range may be called data.
                    return hole ? size : offset;
                }
            }
            return super.seek(handle, offset, hole);
        }

        /** Present if a drop may have left writes in the kernel's queue. The protocol doesn't tell, so this is assumed of each kernel that can't prune. */
        private Optional<MappedWrites> maybeQueued(long node) {
            return Optional.ofNullable(byNode.get(node))
                    .map(Paged::mapped)
                    .filter(writes -> !kernel.canPrune() && writes.haveBegun());
        }

        /** For writing, which takes an open that also reads. */
        private boolean mayBeMapped(long node) {
            Paged paged = byNode.get(node);
            return paged != null
                    && paged.readers.stream().map(byHandle::get).anyMatch(reader -> reader != null && reader.writes);
        }

        @Override
        public void allocate(long handle, int mode, long offset, long length) {
            super.allocate(handle, mode, offset, length);
            if ((mode & FileHandles.KEEP_SIZE) == 0) {
                extended(handle, offset + length);
            }
        }

        @Override
        public long copy(long source, long target, long length) {
            long copied = super.copy(source, target, length);
            extended(target, copied);
            return copied;
        }

        private void extended(long handle, long size) {
            Open open = byHandle.get(handle);
            if (open != null) {
                resized(open.node, end -> Math.max(end, size));
                shown(open.node, size);
            }
        }

        @Override
        public void write(Request request, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
            Open open = Optional.ofNullable(byHandle.get(handle)).orElseThrow(Errno.EBADF::exception);
            long written = offset + from.remaining();
            if (!open.direct || flags == MAPPED_PAGES) {
                resized(open.node, end -> Math.max(end, written));
                Paged paged = flags == MAPPED_PAGES ? byNode.get(open.node) : null;
                try {
                    if (paged == null) {
                        super.write(request, handle, offset, from, flags, clearsSetId);
                    } else {
                        paged.mapped.run(
                                from.remaining(), () -> super.write(request, handle, offset, from, flags, clearsSetId));
                    }
                } catch (RuntimeException refused) {
                    if (flags == MAPPED_PAGES) {
                        lostPages.accept(cache.node(open.node));
                    }
                    throw refused;
                }
                if (flags != MAPPED_PAGES) {
                    kernel.written(open.node, offset, written);
                }
                shown(open.node, written);
                return;
            }
            super.write(request, handle, offset, from, flags, clearsSetId);
            shown(open.node, written);
            Paged paged = byNode.get(open.node);
            if (paged != null && !paged.readers.isEmpty()) {
                kernel.dropPagesFrom(open.node, offset);
            }
            resized(open.node, end -> Math.max(end, written));
            if ((flags & FileHandles.O_DSYNC) != 0) {
                sync(handle);
            }
        }

        @Override
        public void release(long handle) {
            Open open = byHandle.remove(handle);
            Paged paged = open == null ? null : byNode.get(open.node);
            if (open != null) {
                dropping.remove(handle);
                byNode.computeIfPresent(open.node, (node, old) -> {
                    old.readers.remove(handle);
                    if (old.opens == 1) {
                        kernel.closed(node);
                    }
                    return old.opens == 1 ? null : new Paged(old.opens - 1, old.end, old.readers, old.mapped);
                });
            }
            super.release(handle);
            Node file = open == null ? null : cache.nodeIfKnown(open.node);
            if (file != null && paged != null && file.inKernel.isAsCreated()) {
                // The kernel knows the size that its own writes have made, so the next open needn't tell it.
                cache.announced(file, paged.end.get());
            }
        }
    }
}
