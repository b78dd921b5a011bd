package io.metroon.fuse.delegation;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.ReadMode;
import io.metroon.client.RenameMode;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Space;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.plain.ExtendedAttributes;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Guard;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Reason;
import io.metroon.fuse.plain.Reasons;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The requests of a mount with delegations. Each change is first offered to {@link LocalChanges}. If that declines, the delegations in its
 * way are given back, and it goes to the plain {@link FileSystem} behind the changes that were answered before it.
 */
public final class DelegatedFileSystem extends Forwarding<Request> {
    private final FileSystem plain;
    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final Delegations delegations;
    private final LocalChanges local;
    private final DelegatedFiles files;
    private final LocalReads reads;
    private final Grants grants;
    private final Reasons reasons;

    public DelegatedFileSystem(FileSystem plain, Grants grants, Reasons reasons) {
        super(plain);
        this.reasons = reasons;
        this.plain = plain;
        this.grants = grants;
        delegations = grants.delegations();
        cache = plain.cache();
        remote = plain.remote();
        inodes = plain.inodes();
        reads = new LocalReads(inodes, delegations);
        local = new LocalChanges(inodes, delegations, reads, plain.files());
        files = new DelegatedFiles(cache, inodes, delegations, grants, reads, local, plain.files());
    }

    /** A directory in which a name is about to change. */
    private Node prepared(long id) {
        Node directory = inodes.writable(id);
        grants.note(directory, true);
        reads.list(directory);
        return directory;
    }

    @Override
    public Entry lookup(Request request, long directory, byte[] bytes) {
        Node parent = cache.node(directory);
        Octets name = FileSystem.name(bytes);
        Found found = reads.find(parent, name);
        return found != null
                ? inodes.entry(found)
                : reads.lookUp(parent, name, () -> plain.lookup(request, directory, bytes));
    }

    @Override
    public Status change(Request request, long id, Changes changes) {
        Node node = inodes.writable(id);
        // Fails for a descriptor whose file is lost.
        var unused = delegations.files.open(changes.handle());
        if (!node.stat.isDirectory()) {
            grants.note(node, true);
        }
        reads.confirm(node);
        return local.set(request.guard(), node, inodes.wanted(request.caller(), node, changes))
                .map(stat -> inodes.status(node, stat))
                .orElseGet(() -> setting(node, () -> plain.change(request, id, changes)));
    }

    private <T> T setting(Node node, Supplier<T> request) {
        delegations.giveBackBelow(node);
        return delegations.changing(node, node.stat.isDirectory(), request);
    }

    @Override
    public Entry make(Request request, NewName wanted, int device) {
        Node parent = prepared(wanted.directory());
        Supplier<Entry> ordinary = () -> plain.make(request, wanted, device);
        if (Stats.type(wanted.mode()) != EntryType.DIRECTORY) {
            return delegations.changing(parent, false, ordinary);
        }
        Octets name = FileSystem.name(wanted.name());
        Attributes attributes = inodes.owners().ofNew(request.caller(), remote.stat(parent), wanted);
        return local.make(request.guard(), parent, name, attributes, null)
                .map(inodes::entry)
                .orElseGet(() -> delegations.changing(
                        parent,
                        false,
                        grants.wantIn(parent)
                                ? () -> makeDelegated(request.guard(), parent, name, attributes)
                                : ordinary));
    }

    private Entry makeDelegated(Guard guard, Node parent, Octets name, Attributes attributes) {
        return inodes.entry(remote.changingName(parent, name, () -> {
            Ticket ticket = cache.ticket();
            return remote.at(
                    guard,
                    parent,
                    path -> grants.makeDirectory(
                            Operation.Create.directory(path.resolve(name)).with(attributes),
                            stat -> cache.created(parent, name, stat, ticket)));
        }));
    }

    @Override
    public Entry symlink(Request request, long directory, byte[] name, byte[] target) {
        Node parent = prepared(directory);
        Attributes attributes =
                inodes.owners().ofNew(request.caller(), remote.stat(parent), FileSystem.ofSymlink(directory, name));
        return local.make(request.guard(), parent, FileSystem.name(name), attributes, Octets.of(target))
                .map(inodes::entry)
                .orElseGet(() ->
                        delegations.changing(parent, false, () -> plain.symlink(request, directory, name, target)));
    }

    @Override
    public Entry link(Request request, long id, long directory, byte[] name) {
        Node node = cache.node(id);
        grants.note(node, false);
        Node parent = prepared(directory);
        reads.confirm(node);
        return local.link(request.guard(), node, parent, FileSystem.name(name))
                .map(inodes::entry)
                .orElseGet(() -> {
                    delegations.giveBackBetween(parent, node);
                    return delegations.changing(
                            parent,
                            false,
                            () -> delegations.changing(node, false, () -> plain.link(request, id, directory, name)));
                });
    }

    @Override
    public void remove(Request request, long directory, byte[] bytes, boolean isDirectory) {
        Node parent = prepared(directory);
        Octets name = FileSystem.name(bytes);
        Optional.ofNullable(cache.child(parent, name)).ifPresent(isDirectory ? reads::list : reads::confirm);
        if (!local.remove(request.guard(), parent, name, isDirectory)) {
            Node entry = cache.child(parent, name);
            if (isDirectory && entry != null) {
                grants.noteRemoval(entry, parent);
            }
            delegations.giveBackAt(entry);

            delegations.changing(parent, true, returning(() -> plain.remove(request, directory, bytes, isDirectory)));
        }
    }

    @Override
    public void rename(Request request, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        Node from = prepared(directory);
        Node to = toDirectory == directory ? from : prepared(toDirectory);
        Octets source = FileSystem.name(name);
        Octets target = FileSystem.name(toName);
        Node moved = cache.child(from, source);
        Optional.ofNullable(moved).ifPresent(reads::confirm);

        boolean onlyMoves = (flags & ~FileSystem.RENAME_NOREPLACE) == 0;
        if (onlyMoves
                && local.rename(
                        request.guard(),
                        from,
                        source,
                        to,
                        target,
                        flags == 0 ? RenameMode.REPLACE : RenameMode.NOREPLACE)) {
            return;
        }
        delegations.giveBackBetween(from, to);
        delegations.giveBackAt(cache.child(from, source));
        delegations.giveBackAt(cache.child(to, target));
        delegations.changing(to, true, returning(() -> {
            if (moved == null || moved.stat.isDirectory() || !onlyMoves) {
                delegations.movingInto(to);
                delegations.movingInto(from);
            }
            plain.rename(request, directory, name, toDirectory, toName, flags);
        }));
    }

    /** Programs ask in passing, rm and find among them. An exact sum would recall the mount's own delegations. */
    @Override
    public Space space(long node) {
        return delegations.all().isEmpty()
                ? plain.space(node)
                : plain.space(node, remote.client.reading(ReadMode.OWN_WRITES));
    }

    @Override
    public Files<Request> files() {
        return files;
    }

    @Override
    public Directories<Request> directories() {
        return new OfDirectories<>(plain.directories()) {
            @Override
            public long open(Request request, long id, int flags) {
                Node node = cache.node(id);
                grants.noteOpen(node);
                reads.confirm(node);
                // The reads may have made the cache sure of it just now.
                return super.open(
                        request.reason() == Reason.ASK
                                ? request.because(reasons.of(Reason.Need.CURRENT, node))
                                : request,
                        id,
                        flags);
            }

            @Override
            public void sync(long handle) {
                delegations.sync(plain.directories().node(handle));
                files.awaitBuffers();
                super.sync(handle);
            }
        };
    }

    @Override
    public void sync() {
        delegations.sync(cache.node(ROOT));
        plain.sync();
    }

    @Override
    public Xattrs<Request> xattrs() {
        return new ExtendedAttributes(cache, remote, inodes, reasons, (guard, node, change, basis) -> {
            grants.note(node, true);
            reads.confirm(node);
            if (local.set(guard, node, change).isEmpty()) {
                setting(node, returning(() -> inodes.update(guard, node, change, basis)));
            } else {
                node.inKernel.listSet(node.stat);
            }
        });
    }
}
