package io.metroon.fuse.restart;

import io.metroon.client.Handle;
import io.metroon.client.Octets;
import io.metroon.files.Handover;
import io.metroon.files.OpenFile;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.guard.CurrentPaths;
import io.metroon.fuse.guard.KernelPages;
import io.metroon.fuse.guard.SqliteWal;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.plain.FileHandles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the kernel's open files, and goes on with those of earlier processes. Thread-safe.
 *
 * <p>After a crash, all descriptors of a file with unstored writes are broken, and keep their locks until they are closed. The others go on with
 * their handles, which the next process {@linkplain CrashedLeases takes over}. A change that was on its way through one must be fenced: by its
 * {@linkplain Lanes lane}, or else by the end of the handle, or for a holder of locks by breaking the descriptor. If a lock is lost, all writers
 * are broken, as after an eviction. {@link Damage} stops those who would not notice a loss by that.
 */
public final class Descriptors extends Forwarding.OfFiles<Caller> {
    private final SharedState state;
    private final InheritedNodes nodes;
    private final FileHandles handles;
    private final Guards guards;
    private final RecentHandles recent;
    private final ReleaseRecords releases;
    private final LossRecords losses;
    final Damage damage;
    private final Map<Long, Descriptor> open = new ConcurrentHashMap<>();

    /** The inherited ones that the layers below don't know yet, by node. A list is its own lock. */
    private final Map<Long, List<Inherited>> pending = new ConcurrentHashMap<>();

    /** The guards that know open files. */
    public record Guards(CurrentPaths paths, KernelPages pages, WholeAppends appends, SqliteWal databases) {}

    /**
     * What a planned restart passes on.
     *
     * @param unknownChanges null from a process of 0.2.0
     */
    record Saved(
            Handover files,
            Map<Long, Set<FileHandles.Owner>> owners,
            SqliteWal.Claims claims,
            @Nullable Set<String> unknownChanges) {}

    /** Without a file, it is opened again by its path. */
    private record Inherited(
            Descriptor descriptor, @Nullable OpenFile file, Set<FileHandles.Owner> owners) {}

    Descriptors(SharedState state, InheritedNodes nodes, FileHandles handles, Guards guards) {
        super(nodes.exports().files());
        this.state = state;
        this.nodes = nodes;
        this.handles = handles;
        this.guards = guards;
        recent = new RecentHandles(state);
        releases = new ReleaseRecords(state, nodes.remote().files);
        losses = new LossRecords(state, nodes.remote().files);
        handles.countFrom(state.firstHandle());
        open.putAll(Descriptor.all(state));
        damage = new Damage(state, open.values());
        // A lock under a lease that no record names would shut out its own holder after a crash.
        handles.beforeLock(handle -> update(known(handle)));
        state.first(SharedState.Kind.CLAIM_BYTE)
                .ifPresentOrElse(
                        record -> guards.databases.inherit(new SqliteWal.Claims(record.getLong(), Map.of())),
                        this::recordClaimByte);
    }

    boolean hasAbandonedLoss() {
        return damage.hasAbandonedLoss(open.values());
    }

    private void recordClaimByte() {
        state.put(
                SharedState.Kind.CLAIM_BYTE,
                SharedState.record("", guards.databases.claims().ownByte()));
    }

    // From one process to the next

    /** No request may run. */
    Saved suspend() {
        Map<Long, OpenFile> files = new HashMap<>();
        Set<Long> locked = new HashSet<>();
        Set<Long> holders = new HashSet<>();
        for (Descriptor one : open.values()) {
            update(one);
            if (one.mayHoldLock()
                    && handles.file(one.handle).filter(OpenFile::isFenced).isPresent()) {
                // This process has gone on without that lock, so the next one does too.
                one.fail();
                one.setOwners(Set.of());
            }
            if (one.mayHoldLock()) {
                holders.add(one.handle);
            }
            handles.file(one.handle)
                    .filter(file -> holders.contains(one.handle) || !guards.appends.hasUnstored(one.handle))
                    .ifPresent(file -> files.put(one.handle, file));
            if (one.has(Descriptor.LOCKED)) {
                locked.add(one.handle);
            }
        }
        Handover handover = nodes.remote().files.suspend(files, holders);
        Set<Long> kept = handover.opens().stream().map(Handover.Open::key).collect(Collectors.toSet());
        for (Descriptor one : open.values()) {
            if (kept.contains(one.handle)) {
                update(one);
                // As after a crash, a holder that has lost data keeps its lock until it is closed.
                if (guards.appends.hasUnstored(one.handle)
                        || !Objects.requireNonNull(files.get(one.handle)).isStored()) {
                    if (nodes.cache().isRemoved(handles.node(one.handle))) {
                        // So that it gets no name.
                        damage.lostData(one, false);
                    }
                    one.fail();
                }
            } else if (holders.contains(one.handle)) {
                damage.lostLock(one);
            } else if (locked.contains(one.handle) || !files.containsKey(one.handle)) {
                one.fail();
            }
        }
        // A sound writer reports no loss of mapped pages when it is closed.
        Set<Long> reporting = open.values().stream()
                .filter(one -> one.isWriter() && one.has(Descriptor.BROKEN))
                .map(one -> one.node)
                .collect(Collectors.toSet());
        nodes.remote().untold.nodes().stream()
                .filter(node -> node.writers == 0 || !reporting.contains(node.id))
                .forEach(node -> damage.handOver(node.id));
        return new Saved(
                handover,
                handles.lockOwners(),
                guards.databases.claims(),
                nodes.remote().files.unknownChanges());
    }

    void resume(Saved saved) {
        // The handover itself has the unlocks.
        List<Handle> unclosed = releases.inherited().stream()
                .filter(due -> !due.unlocks())
                .map(ReleaseRecords.Due::handle)
                .toList();
        if (saved.unknownChanges != null) {
            nodes.remote().files.inheritUnknownChanges(saved.unknownChanges);
        }
        Map<Long, OpenFile> files = nodes.remote().files.resume(saved.files);
        nodes.remote().files.closeInherited(unclosed);
        releases.dropInherited();
        losses.update();
        guards.databases.inherit(saved.claims);
        recordClaimByte();
        for (Descriptor one : open.values()) {
            OpenFile file = files.get(one.handle);
            if (file == null && one.mayHoldLock()) {
                damage.lostLock(one);
            } else if (file == null && (one.isWriter() || one.has(Descriptor.LOCKED | Descriptor.BROKEN))) {
                one.fail();
            } else {
                inherit(new Inherited(one, file, saved.owners.getOrDefault(one.handle, Set.of())));
            }
        }
    }

    /** After a crash, with the result of {@link Lanes#fence}. Returns how many descriptors it has broken. */
    int recover(boolean fenced) {
        Predicate<Descriptor> mayStillChange = one -> !fenced && one.has(Descriptor.CHANGING);
        Set<Long> harmed = open.values().stream()
                .filter(one -> one.has(Descriptor.UNSTORED) && !one.has(Descriptor.BROKEN))
                .map(one -> one.node)
                .collect(Collectors.toSet());
        open.values().forEach(one -> damage.lostData(one, !nodes.isGone(one.node)));
        CrashedLeases leases = CrashedLeases.fence(
                nodes.remote().client,
                open.values(),
                one -> !one.owners().isEmpty()
                        || !(one.has(Descriptor.BROKEN) || harmed.contains(one.node) || mayStillChange.test(one)),
                recent,
                releases.inherited());
        releases.dropInherited();
        Map<Long, OpenFile> held = takeOver(leases);
        losses.update();
        // One without a lease had no answer yet. One that was changing under a valid lease has closed its handle
        // itself.
        List<Descriptor> lockless = open.values().stream()
                .filter(one -> one.mayHoldLock() && !held.containsKey(one.handle) && one.lease() != 0)
                .filter(one -> !(one.has(Descriptor.CHANGING) && leases.valid().contains(one.lease())))
                .toList();
        Set<Long> unlocked = lockless.stream().map(one -> one.node).collect(Collectors.toSet());
        lockless.forEach(damage::lostLock);
        int broken = lockless.size();
        for (Descriptor one : open.values()) {
            OpenFile file = held.get(one.handle);
            // A writer without a lease has written under a delegation, or is still to be opened again.
            boolean evicted =
                    !unlocked.isEmpty() || (one.lease() != 0 && !leases.valid().contains(one.lease()));
            boolean lost = harmed.contains(one.node)
                    || unlocked.contains(one.node)
                    || (one.isWriter() && evicted)
                    || (file != null && mayStillChange.test(one));
            if (lost && !one.has(Descriptor.BROKEN)) {
                one.fail();
                broken++;
            }
            if (file == null && !one.has(Descriptor.BROKEN)) {
                one.dropHandle();
            }
            if (file != null || !one.has(Descriptor.BROKEN)) {
                inherit(new Inherited(one, file, one.owners()));
            }
        }
        return broken;
    }

    /** Makes of the records what a planned restart would have passed on. Returns the open files of those whose handles stay. */
    private Map<Long, OpenFile> takeOver(CrashedLeases leases) {
        Set<Long> lost = new HashSet<>(losses.inherited());
        open.values().stream()
                .filter(one -> one.has(Descriptor.UNSTORED))
                .forEach(one -> lost.add(NodeTable.inodeOf(one.node).orElseThrow()));
        Map<Long, Long> claims = new HashMap<>();
        List<Handover.Open> opens = new ArrayList<>();
        for (Descriptor one : leases.holders()) {
            opens.add(new Handover.Open(
                    one.handle,
                    one.clusterHandle().orElseThrow().id(),
                    "/",
                    one.isReader(),
                    one.isWriter(),
                    !one.isWriter() && one.owners().isEmpty(),
                    one.owners().stream()
                            .map(owner -> new Handover.LockOwner(owner.id(), owner.flock(), true))
                            .toList()));
            one.owners().stream().filter(owner -> !owner.flock()).forEach(owner -> claims.put(one.handle, owner.id()));
        }
        guards.databases.inherit(new SqliteWal.Claims(guards.databases.claims().ownByte(), claims));
        // No earlier process has used a handle from this number on.
        return nodes.remote().files.resume(new Handover(leases.kept(), state.firstHandle(), opens, lost));
    }

    private void inherit(Inherited one) {
        pending.computeIfAbsent(one.descriptor.node, node -> new ArrayList<>()).add(one);
    }

    List<Long> openNodes() {
        return open.values().stream().map(one -> one.node).distinct().toList();
    }

    /** Precedes each request about a node: finds it, and the files that are open on it. */
    long ready(long node) {
        List<Inherited> files = pending.isEmpty() ? null : pending.get(node);
        if (files != null) {
            synchronized (files) {
                while (!files.isEmpty()) {
                    register(files.get(files.size() - 1));
                    files.remove(files.size() - 1);
                }
                pending.remove(node);
            }
        }
        nodes.find(node, false);
        return node;
    }

    /** The same for a request of a path walk. A node that was not found gets ESTALE, upon which the kernel walks again. */
    long ready(Caller caller, long node) {
        if (nodes.isLost(ready(node))) {
            guards.paths.expectSecondWalk(caller);
        }
        return node;
    }

    /** The same for the files that are open under a name. */
    void readyAt(Node directory, Octets name) {
        for (long node : pending.keySet()) {
            if (nodes.hasName(node, directory, name)) {
                ready(node);
            }
        }
    }

    private void register(Inherited inherited) {
        Descriptor one = inherited.descriptor;
        OpenFile file = inherited.file;
        nodes.find(one.node, file == null || file.stat().nlink() > 0);
        try {
            if (file == null) {
                handles.reopen(one.handle, nodes.cache().node(one.node), one.flags);
            } else {
                Node node = nodes.cache().inheritOpen(file.stat());
                handles.inherit(one.handle, node, file, one.flags, inherited.owners);
                // Until now the feed could not tell the file of changes.
                nodes.remote().files.invalidate(node.inode);
            }
        } catch (ErrnoException failed) {
            if (InheritedNodes.isTransient(failed)) {
                throw failed;
            }
            one.fail();
            return;
        }
        guards.pages.inherit(one.handle, one.node, one.flags, one.inheritedSize);
        guards.paths.inherit(one.handle, one.node, false);
        update(one);
    }

    // Records

    /** Buffers are also sent without a request, readers get their handles late, and other machines change sizes. */
    void updateAll() {
        losses.update();
        for (Descriptor one : open.values()) {
            if (one.has(Descriptor.UNSTORED | Descriptor.LOCKED)
                    || one.lease() == 0
                    || one.recordedSize() != kernelSize(one)) {
                update(one);
            }
        }
    }

    /** Runs a request that may take a file's name or rights. Its readers, and the opens of a delegation, get their handles then, and have no other way to it. */
    <T> T keepingReaders(@Nullable Node file, Supplier<T> request) {
        T answer = request.get();
        if (file != null && file.opens > 0) {
            updateAll(file);
        }
        return answer;
    }

    /** Follows a truncation through one descriptor. The others have recorded the old size. */
    void resized(long node) {
        Node file = nodes.cache().nodeIfKnown(node);
        if (file != null && file.opens > 1) {
            updateAll(file);
        }
    }

    private void updateAll(Node file) {
        open.values().stream().filter(one -> one.node == file.id).forEach(this::update);
    }

    private void update(Descriptor one) {
        handles.file(one.handle).ifPresent(file -> {
            Optional<Handle> before = one.clusterHandle();
            one.setOwners(handles.lockOwners(one.handle));
            one.update(file, guards.appends, kernelSize(one));
            if (before.isEmpty()) {
                one.clusterHandle().ifPresent(now -> recent.opened(now.id()));
            }
        });
    }

    private long kernelSize(Descriptor one) {
        Node node = nodes.cache().nodeIfKnown(one.node);
        return node == null ? 0 : node.inKernel.sizeMax();
    }

    private Opened added(Opened opened, long node, int flags) {
        Descriptor one = Descriptor.add(state, opened.handle(), node, flags);
        open.put(one.handle, one);
        update(one);
        return opened;
    }

    private Created added(Created created, int flags) {
        return new Created(
                created.entry(), added(created.opened(), created.entry().node(), flags));
    }

    private Descriptor known(long handle) {
        Descriptor one = Optional.ofNullable(open.get(handle)).orElseThrow(Errno.EBADF::exception);
        if (!pending.isEmpty()) {
            ready(one.node);
        }
        return one;
    }

    /** The same as {@link #usable}, for a request that needs the file's bytes. */
    private Descriptor intact(long handle) {
        Descriptor one = usable(handle);
        damage.requireIntact(one.node);
        return one;
    }

    /** The same as {@link #intact}, for mapped pages, which a refusal loses. */
    private Descriptor takingPages(long handle) {
        try {
            return intact(handle);
        } catch (ErrnoException refused) {
            lostPages(handle);
            throw refused;
        }
    }

    /** The cache may not know the file of a broken descriptor. */
    void lostPages(long handle) {
        Descriptor one = open.get(handle);
        if (one != null && !nodes.isGone(one.node)) {
            nodes.remote().untold.failNextSync(NodeTable.inodeOf(one.node).orElseThrow());
            losses.update();
            damage.handOver(one.node);
            Optional.ofNullable(nodes.cache().nodeIfKnown(one.node)).ifPresent(nodes.invalidator()::lostWrites);
        }
    }

    /** The same as {@link #intact}, for one that changes them. */
    private Descriptor writable(long handle) {
        Descriptor one = known(handle);
        if (one.has(Descriptor.BROKEN)) {
            damage.told(one);
        }
        intact(handle);
        damage.requireWritable();
        return one;
    }

    /** EIO if it is broken. */
    Descriptor usable(long handle) {
        Descriptor one = known(handle);
        if (one.has(Descriptor.BROKEN)) {
            throw Errno.EIO.exception();
        }
        return one;
    }

    private void updating(long handle, Runnable request) {
        Descriptor one = usable(handle);
        try {
            request.run();
        } finally {
            update(one);
        }
    }

    /** Runs a request that changes an open file or its locks. */
    <T> T changing(long handle, Supplier<T> request) {
        Descriptor one = usable(handle);
        one.beginChange();
        try {
            return request.get();
        } finally {
            one.endChange();
            update(one);
        }
    }

    /** A first lock that lands late harms nobody. A late unlock would end one that its owner has taken again. */
    private void locking(long handle, FileHandles.Owner owner, Runnable request) {
        if (usable(handle).mayHoldLockOf(owner)) {
            changing(handle, Forwarding.returning(request));
        } else {
            updating(handle, request);
        }
    }

    /** The kernel doesn't repeat the end of a lock, so that of a broken descriptor takes effect before its EIO. */
    private void unlocking(long handle, FileHandles.Owner owner, Runnable request) {
        Descriptor one = known(handle);
        if (one.has(Descriptor.BROKEN) && handles.file(handle).isPresent()) {
            request.run();
            update(one);
        }
        locking(handle, owner, request);
    }

    // Requests

    @Override
    public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
        boolean empties = (flags & FileHandles.O_TRUNC) != 0;
        if (empties) {
            damage.requireDiscardable(node);
        }
        Opened opened = added(super.open(caller, ready(caller, node), flags, clearsSetId), node, flags);
        if (empties) {
            damage.forget(node);
            resized(node);
        }
        return opened;
    }

    @Override
    public Created create(Caller caller, NewName name, int flags) {
        damage.requireWritable();
        ready(caller, name.directory());
        return added(super.create(caller, name, flags), flags);
    }

    @Override
    public Created createNameless(Caller caller, NewName name, int flags) {
        damage.requireWritable();
        ready(caller, name.directory());
        return added(super.createNameless(caller, name, flags), flags);
    }

    @Override
    public void read(long handle, long offset, ByteBuffer into, boolean direct) {
        super.read(intact(handle).handle, offset, into, direct);
    }

    @Override
    public void write(Caller caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
        // The kernel would drop mapped pages at a refusal, and no program would hear of it.
        boolean pages = flags == MAPPED_PAGES;
        Descriptor one = pages ? takingPages(handle) : writable(handle);
        one.beginWrite(pages);
        try {
            super.write(caller, handle, offset, from, flags, clearsSetId);
        } finally {
            one.endWrite(pages);
            if (handles.file(handle).isEmpty()) {
                one.wroteLocally(guards.appends);
            }
            update(one);
        }
    }

    @Override
    public void flush(long handle, long lockOwner) {
        unlocking(handle, new FileHandles.Owner(lockOwner, false), () -> super.flush(handle, lockOwner));
    }

    @Override
    public void sync(long handle) {
        Descriptor one = known(handle);
        try {
            updating(handle, () -> super.sync(handle));
        } finally {
            losses.update();
            damage.forget(one.node);
        }
    }

    @Override
    public void release(long handle) {
        Descriptor one = open.get(handle);
        if (one == null) {
            // The last process had done it, and crashed before its reply.
            return;
        }
        if (one.has(Descriptor.BROKEN)) {
            damage.released(one);
        }
        one.beginChange();
        one.clusterHandle().ifPresent(held -> recent.released(held.id()));
        try {
            if (!dropPending(one)
                    && (!one.has(Descriptor.BROKEN) || handles.file(handle).isPresent())) {
                super.release(handle);
            }
        } finally {
            if (one.has(Descriptor.UNSTORED)) {
                losses.update();
            }
            open.remove(handle);
            one.remove();
        }
    }

    private boolean dropPending(Descriptor one) {
        List<Inherited> files = pending.get(one.node);
        if (files == null) {
            return false;
        }
        synchronized (files) {
            Optional<Inherited> found =
                    files.stream().filter(file -> file.descriptor == one).findAny();
            found.ifPresent(files::remove);
            found.map(Inherited::file).ifPresent(OpenFile::close);
            return found.isPresent();
        }
    }

    @Override
    public void allocate(long handle, int mode, long offset, long length) {
        changing(writable(handle).handle, Forwarding.returning(() -> super.allocate(handle, mode, offset, length)));
    }

    @Override
    public long copy(long source, long target, long length) {
        return changing(writable(target).handle, () -> super.copy(intact(source).handle, target, length));
    }

    @Override
    public long seek(long handle, long offset, boolean hole) {
        return super.seek(usable(handle).handle, offset, hole);
    }

    @Override
    public Optional<Lock> conflict(long handle, Lock lock) {
        Descriptor one = usable(handle);
        try {
            return super.conflict(handle, lock);
        } finally {
            // It may have made the claim to a database.
            update(one);
        }
    }

    @Override
    public void lock(long handle, Lock lock) {
        FileHandles.Owner owner = new FileHandles.Owner(lock.owner(), lock.flock());
        if (lock.type() == LockType.NONE && known(handle).has(Descriptor.BROKEN)) {
            unlocking(handle, owner, () -> super.lock(handle, lock));
            return;
        }
        locking(handle, owner, () -> {
            usable(handle).addOwner(owner);
            super.lock(handle, lock);
        });
    }

    @Override
    public void awaitUnlock(long handle, Lock lock) {
        super.awaitUnlock(usable(handle).handle, lock);
    }
}
