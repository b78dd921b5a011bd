package io.metroon.fuse.restart;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.metroon.client.Listing;
import io.metroon.client.Octets;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Space;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.SharedState.Kind;
import io.metroon.fuse.plain.FileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The outermost layer of a mount that outlives its process. The layers below get only nodes and handles that they know. */
public final class Restartable extends Forwarding<Caller> {
    /** How long the kernel's FORGET for a dropped name may take. */
    private static final long FORGET_MILLIS = 40;

    private final SharedState state;
    private final Lanes lanes;
    private final InheritedNodes nodes;
    private final Descriptors files;
    private final Descriptors.Guards guards;

    /** The nodes of the inherited open directories, by handle. */
    private final Map<Long, Long> directories;

    /** The handles of the mounted directory. */
    private final Set<Long> roots = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<?> expiry = CompletableFuture.completedFuture(true);

    /** The record of a planned restart, in JSON. Its presence tells that from a crash. */
    record Saved(Descriptors.Saved files, List<byte[]> requests) {
        static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    public Restartable(
            SharedState state, Lanes lanes, InheritedNodes nodes, FileSystem plain, Descriptors.Guards guards) {
        super(nodes.exports());
        this.state = state;
        this.lanes = lanes;
        this.nodes = nodes;
        this.guards = guards;
        files = new Descriptors(state, nodes, plain.files(), guards);
        directories = plain.directories().inherited();
        directories.forEach((handle, node) -> guards.paths().inherit(handle, node, true));
    }

    /** The leases of the open files of the process that serves. */
    public static List<Long> leases(SharedState state) {
        return state.words(Kind.FILE, Descriptor.LEASE_WORD).stream()
                .filter(lease -> lease > 0)
                .distinct()
                .toList();
    }

    /** The part of a handover that can be done while requests are served. */
    public void prepare() {
        files.openNodes().forEach(files::ready);
        // Jackson's first use of a type is slow.
        var unused = Saved.JSON.writerFor(Saved.class);
    }

    /** False while a program is between two pieces of an append, or a killed one's change could land behind those of the next process. */
    public boolean canSuspend() {
        return guards.appends().settle() && !nodes.remote().hasAbandonedChanges();
    }

    /** Leaves everything to the next process, with the requests that are read and not answered. No other may run. */
    public void suspend(List<byte[]> requests) {
        try {
            state.add(
                    Kind.HANDOVER,
                    SharedState.record(Saved.JSON.writeValueAsString(new Saved(files.suspend(), requests))));
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Takes over, before the first request.
     *
     * @return the requests that the last process has left; empty if it has crashed
     */
    public Optional<List<byte[]>> resume(Executor threads, Consumer<String> log) throws IOException {
        Optional<String> text = state.first(Kind.HANDOVER).map(SharedState::text);
        Saved saved = text.isEmpty() ? null : Saved.JSON.readValue(text.get(), Saved.class);
        if (saved == null) {
            log.accept("the mount goes on after a crash; " + files.recover(lanes.fence())
                    + " open files may have lost data or locks, and get EIO");
        } else {
            files.resume(saved.files);
        }
        files.damage.describe().forEach(log);
        lanes.record();
        List<Long> open = files.openNodes();
        Runnable dropNames = nodes.expire();
        guards.paths().takeOver();
        // As late as possible: until now the last process can take the mount back.
        state.slots(Kind.HANDOVER).forEach(state::remove);
        expiry = CompletableFuture.runAsync(dropNames, threads);
        if (!nodes.kernel().canExpireNames()) {
            CompletableFuture<?> unused = expiry.thenRunAsync(
                    nodes::reattach, CompletableFuture.delayedExecutor(FORGET_MILLIS, TimeUnit.MILLISECONDS, threads));
        }
        threads.execute(() -> open.forEach(this::follow));
        return Optional.ofNullable(saved).map(Saved::requests);
    }

    /** Notes that mapped pages of an open file were refused while no process served. */
    public void lostPages(long handle) {
        files.lostPages(handle);
    }

    /** A program that reads only cached pages sends no request, and the feed tells only of nodes in the cache. */
    private void follow(long node) {
        try {
            files.ready(node);
        } catch (ErrnoException unavailable) {
            // The next read tries again.
        }
        nodes.kernel().dropPages(node);
    }

    /** Whether the kernel may still trust names that no feed watches. */
    public boolean isExpiring() {
        return !expiry.isDone();
    }

    /** Whether the mount is read-only, or a file unreadable, because a crash has lost writes, and their program has closed the file without being told. */
    public boolean isReadOnlyAfterCrash() {
        return files.hasAbandonedLoss();
    }

    /** The nodes that have lost writes in an earlier process or its crash, of which no program was told. */
    public List<Long> untoldLosses() {
        return files.damage.untold();
    }

    /** To be called every second. */
    public void tick() {
        files.updateAll();
    }

    @Override
    public Entry lookup(Caller caller, long directory, byte[] name) {
        return super.lookup(caller, files.ready(caller, directory), name);
    }

    @Override
    public Status status(Caller caller, long node) {
        return super.status(caller, files.ready(caller, node));
    }

    @Override
    public Status statusForSize(Caller caller, long node) {
        return super.statusForSize(caller, files.ready(caller, node));
    }

    @Override
    public Status change(Caller caller, long node, Changes changes) {
        boolean empties = Long.valueOf(0).equals(changes.size());
        if (empties) {
            files.damage.requireDiscardable(node);
        } else {
            files.damage.requireWritable();
        }
        Supplier<Status> change = () -> super.change(caller, files.ready(caller, node), changes);
        Status changed = changes.handle() == 0
                ? files.keepingReaders(nodes.cache().nodeIfKnown(node), change)
                : files.changing(changes.handle(), change);
        if (changes.handle() != 0 && changes.size() != null) {
            files.resized(node);
        }
        if (empties) {
            files.damage.forget(node);
        }
        return changed;
    }

    /** Precedes a change of a node or of its entries. */
    private long writable(Caller caller, long node) {
        files.damage.requireWritable();
        return files.ready(caller, node);
    }

    @Override
    public void access(long node, int rights) {
        super.access(files.ready(node), rights);
    }

    @Override
    public byte[] readLink(long node) {
        return super.readLink(files.ready(node));
    }

    @Override
    public Entry make(Caller caller, NewName name, int device) {
        writable(caller, name.directory());
        return super.make(caller, name, device);
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        return super.symlink(caller, writable(caller, directory), name, target);
    }

    @Override
    public Entry link(Caller caller, long node, long directory, byte[] name) {
        files.damage.requireIntact(node);
        return super.link(caller, files.ready(caller, node), writable(caller, directory), name);
    }

    @Override
    public void remove(Caller caller, long directory, byte[] name, boolean isDirectory) {
        Node entry = readyChild(caller, directory, name);
        long node = entry == null ? 0 : entry.id;
        files.damage.requireDiscardable(node);
        files.keepingReaders(entry, returning(() -> super.remove(caller, directory, name, isDirectory)));
        files.damage.removed(node);
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        writable(caller, directory);
        Node replaced = readyChild(caller, toDirectory, toName);
        long node = replaced == null || (flags & FileSystem.RENAME_EXCHANGE) != 0 ? 0 : replaced.id;
        files.keepingReaders(
                replaced, returning(() -> super.rename(caller, directory, name, toDirectory, toName, flags)));
        files.damage.removed(node);
    }

    /** The entry that is about to lose a name. Its readers can be opened again only until then. */
    private @Nullable Node readyChild(Caller caller, long directory, byte[] bytes) {
        Node parent = nodes.cache().nodeIfKnown(files.ready(caller, directory));
        if (parent == null) {
            return null;
        }
        Octets name = Octets.of(bytes);
        files.readyAt(parent, name);
        return nodes.cache().child(parent, name);
    }

    @Override
    public Space space(long node) {
        return super.space(files.ready(node));
    }

    @Override
    public Files<Caller> files() {
        return files;
    }

    @Override
    public Directories<Caller> directories() {
        return new OfDirectories<>(super.directories()) {
            @Override
            public long open(Caller caller, long node, int flags) {
                long handle = super.open(caller, files.ready(caller, node), flags);
                if (node == ROOT) {
                    roots.add(handle);
                }
                return handle;
            }

            @Override
            public void read(long handle, long offset, Listing into) {
                files.ready(directories.getOrDefault(handle, ROOT));
                super.read(handle, offset, into);
            }

            @Override
            public void sync(long handle) {
                files.ready(directories.getOrDefault(handle, ROOT));
                if (roots.contains(handle)) {
                    files.damage.reportAll();
                }
                super.sync(handle);
            }

            @Override
            public void release(long handle) {
                roots.remove(handle);
                super.release(handle);
            }
        };
    }

    @Override
    public Xattrs<Caller> xattrs() {
        Xattrs<Caller> next = super.xattrs();
        return new Xattrs<>() {
            @Override
            public byte[] get(Caller caller, long node, byte[] name) {
                return next.get(caller, files.ready(caller, node), name);
            }

            @Override
            public byte[] names(Caller caller, long node) {
                return next.names(caller, files.ready(caller, node));
            }

            @Override
            public void set(Caller caller, long node, byte[] name, byte[] value, int flags, boolean clearsSetGroupId) {
                next.set(caller, writable(caller, node), name, value, flags, clearsSetGroupId);
            }

            @Override
            public void remove(Caller caller, long node, byte[] name) {
                next.remove(caller, writable(caller, node), name);
            }
        };
    }
}
