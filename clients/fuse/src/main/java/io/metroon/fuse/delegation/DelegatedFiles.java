package io.metroon.fuse.delegation;

import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.delegation.LocalFiles.LocalFile;
import io.metroon.fuse.delegation.LocalFiles.LocalOpen;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The kernel's open files in a mount with delegations: {@link LocalFiles} as long as possible, and otherwise ordinary ones. */
record DelegatedFiles(
        Cache cache,
        Inodes inodes,
        Delegations delegations,
        Grants grants,
        LocalReads reads,
        LocalChanges local,
        FileHandles ordinary)
        implements Operations.Files<Request> {

    @Override
    public Opened open(Request request, long id, int flags, boolean clearsSetId) {
        boolean truncates = (flags & FileHandles.O_TRUNC) != 0;
        boolean writes = truncates || (flags & FileHandles.O_ACCMODE) != 0;
        Node node = writes ? inodes.writable(id) : cache.node(id);
        long handle = ordinary.nextHandle();
        grants.note(node, writes);
        reads.confirm(node);
        // Only an ordinary open reports a loss at its fsync, or ends it by a truncation.
        if ((flags & FileHandles.O_DSYNC) == 0
                && !inodes.remote().files.hasUnreportedLoss(node.inode)
                && local.open(request.guard(), node, flags, opener(handle, flags))) {
            return FileHandles.opened(handle, flags, false);
        }
        Supplier<Opened> open = () -> ordinary.open(request, id, flags, clearsSetId);
        return truncates ? delegations.changing(node, false, open) : delegations.opening(node, open);
    }

    @Override
    public Created createNameless(Request request, NewName name, int flags) {
        return delegations.changing(
                inodes.writable(name.directory()), false, () -> ordinary.createNameless(request, name, flags));
    }

    @Override
    public Created create(Request request, NewName name, int flags) {
        Node parent = inodes.writable(name.directory());
        long handle = ordinary.nextHandle();
        grants.note(parent, true);
        reads.list(parent);
        Optional<Found> made = (flags & FileHandles.O_DSYNC) != 0
                ? Optional.empty()
                : local.create(
                        request.guard(),
                        parent,
                        FileSystem.name(name.name()),
                        inodes.owners().ofNew(request.caller(), inodes.remote().stat(parent), name),
                        opener(handle, flags));
        return made.map(found -> new Created(inodes.entry(found), FileHandles.opened(handle, flags, false)))
                .orElseGet(() -> delegations.changing(parent, false, () -> ordinary.create(request, name, flags)));
    }

    private Function<LocalFile, LocalOpen> opener(long handle, int flags) {
        return file -> new LocalOpen(handle, file, flags, path -> ordinary.adopt(handle, file.node, path, flags));
    }

    /** Makes an open an ordinary one, if it isn't. */
    private long handedOver(long handle) {
        for (LocalOpen open = delegations.files.open(handle); open != null; open = delegations.files.open(handle)) {
            delegations.files.handOver(open.file.node);
        }
        return handle;
    }

    /** The same for a change, which must not overtake the local ones. */
    private long inOrder(long handle) {
        delegations.beforeWrite(ordinary.node(handedOver(handle)));
        return handle;
    }

    @Override
    public void read(long handle, long offset, ByteBuffer into, boolean direct) {
        LocalOpen open = delegations.files.open(handle);
        if (open == null) {
            ordinary.read(handle, offset, into, direct);
            return;
        }
        try {
            reads.read(open.file, offset, into);
        } catch (ErrnoException failed) {
            // An open keeps its rights, which a read by path doesn't have. Or it was handed over meanwhile, and another
            // client has taken its path.
            if (failed.errno() != Errno.EACCES && delegations.files.open(handle) != null) {
                throw failed;
            }
            ordinary.read(handedOver(handle), offset, into, direct);
        }
    }

    @Override
    public void write(Request request, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
        LocalOpen open = delegations.files.open(handle);
        boolean appends = (flags & FileHandles.O_APPEND) != 0;
        if (open != null && writeLocally(open, appends ? -1 : offset, from)) {
            return;
        }
        awaitTurn(ordinary.node(handedOver(handle)), appends, flags == MAPPED_PAGES);
        ordinary.write(request, handle, offset, from, flags, clearsSetId);
    }

    private boolean writeLocally(LocalOpen open, long offset, ByteBuffer from) {
        reads.confirm(open.file.node);
        if ((open.flags & FileHandles.O_APPEND) != 0) {
            // It bypasses the kernel's pages, and a local change leaves the version of the content as it is.
            open.file.node.inKernel.doubtPages();
        }
        return local.write(open.file, offset, from);
    }

    /** Precedes a write through an ordinary open. Mapped pages wait for room if they can be buffered, since the kernel drops them at a refusal. */
    private void awaitTurn(Node file, boolean appends, boolean pages) {
        if (appends || Inodes.hasPrivileges(file.stat)) {
            delegations.beforeWrite(file);
            return;
        }
        if (!pages) {
            delegations.journal.requireClusterRoom();
        }
        delegations.beforeBufferedWrite(file);
    }

    @Override
    public void flush(long handle, long lockOwner) {
        if (delegations.files.open(handle) == null) {
            ordinary.flush(handle, lockOwner);
        }
    }

    @Override
    public void sync(long handle) {
        LocalOpen open = delegations.files.open(handle);
        delegations.sync(open == null ? ordinary.node(handle) : open.file.node);
        if (delegations.files.open(handle) == null) {
            ordinary.sync(handle);
        }
        awaitBuffers();
    }

    /** An fsync covers the buffered writes of all files. Without room it fails, and they stay. */
    void awaitBuffers() {
        Remote remote = inodes.remote();
        remote.call(Forwarding.returning(() -> remote.files.awaitAllWrites(delegations.journal::requireClusterRoom)));
    }

    @Override
    public void release(long handle) {
        if (!delegations.files.release(handle)) {
            ordinary.release(handle);
        }
    }

    @Override
    public void allocate(long handle, int mode, long offset, long length) {
        ordinary.allocate(inOrder(handle), mode, offset, length);
    }

    @Override
    public long copy(long source, long target, long length) {
        LocalOpen open = delegations.files.open(source);
        FileHandles.requireWorthSharing(open == null ? ordinary.size(source) : open.file.node.stat.size(), length);
        return ordinary.copy(inOrder(source), inOrder(target), length);
    }

    @Override
    public long seek(long handle, long offset, boolean hole) {
        LocalOpen open = delegations.files.open(handle);
        if (open == null) {
            return ordinary.seek(handle, offset, hole);
        }
        // A local file has no holes.
        long size = open.file.node.stat.size();
        if (offset < 0 || offset >= size) {
            throw Errno.ENXIO.exception();
        }
        return hole ? size : offset;
    }

    @Override
    public Optional<Lock> conflict(long handle, Lock lock) {
        return ordinary.conflict(handedOver(handle), lock);
    }

    @Override
    public void lock(long handle, Lock lock) {
        ordinary.lock(handedOver(handle), lock);
    }

    @Override
    public void awaitUnlock(long handle, Lock lock) {
        ordinary.awaitUnlock(handedOver(handle), lock);
    }
}
