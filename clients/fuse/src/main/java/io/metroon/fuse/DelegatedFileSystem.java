package io.metroon.fuse;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.ReadMode;
import io.metroon.client.RenameMode;
import io.metroon.fuse.Cache.Ticket;
import io.metroon.fuse.kernel.Caller;
import java.util.function.Supplier;

/**
 * The requests of a mount with delegations. Each change is first offered to {@link LocalChanges}. If that declines, the delegations in its
 * way are given back, and it goes to the plain {@link FileSystem} behind the changes that were answered before it.
 */
final class DelegatedFileSystem extends Forwarding {
    private final FileSystem plain;
    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final Delegations delegations;
    private final LocalChanges local;
    private final Files files;

    DelegatedFileSystem(FileSystem plain, Delegations delegations, LocalChanges local, Files files) {
        super(plain);
        this.plain = plain;
        this.delegations = delegations;
        this.local = local;
        this.files = files;
        cache = plain.cache();
        remote = plain.remote();
        inodes = plain.inodes();
    }

    @Override
    public Status change(Caller caller, long id, Changes changes) {
        Node node = inodes.writable(id);
        // Fails for a descriptor whose file is lost.
        var unused = delegations.files.open(changes.handle());
        return local.set(node, inodes.wanted(caller, node, changes))
                .map(stat -> inodes.status(node, stat))
                .orElseGet(() -> setting(node, () -> plain.change(caller, id, changes)));
    }

    private <T> T setting(Node node, Supplier<T> request) {
        delegations.giveBackBelow(node);
        return delegations.changing(node, node.stat.isDirectory(), request);
    }

    @Override
    public Entry make(Caller caller, NewName wanted, int device) {
        Node parent = inodes.writable(wanted.directory());
        Supplier<Entry> ordinary = () -> plain.make(caller, wanted, device);
        if (Stats.type(wanted.mode()) != EntryType.DIRECTORY) {
            return delegations.changing(parent, false, ordinary);
        }
        Octets name = FileSystem.name(wanted.name());
        Attributes attributes = inodes.owners().ofNew(caller, remote.stat(parent), wanted);
        return local.make(parent, name, attributes, null)
                .map(inodes::entry)
                .orElseGet(() -> delegations.changing(
                        parent,
                        false,
                        delegations.wantIn(parent) ? () -> makeDelegated(parent, name, attributes) : ordinary));
    }

    private Entry makeDelegated(Node parent, Octets name, Attributes attributes) {
        return inodes.entry(remote.changingName(parent, name, () -> {
            Ticket ticket = cache.ticket();
            return remote.at(
                    parent,
                    path -> delegations.makeDirectory(
                            Operation.Create.directory(path.resolve(name)).with(attributes),
                            stat -> cache.created(parent, name, stat, ticket)));
        }));
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        Node parent = inodes.writable(directory);
        Attributes attributes =
                inodes.owners().ofNew(caller, remote.stat(parent), FileSystem.ofSymlink(directory, name));
        return local.make(parent, FileSystem.name(name), attributes, Octets.of(target))
                .map(inodes::entry)
                .orElseGet(() ->
                        delegations.changing(parent, false, () -> plain.symlink(caller, directory, name, target)));
    }

    @Override
    public Entry link(Caller caller, long id, long directory, byte[] name) {
        Node node = cache.node(id);
        delegations.giveBackBetween(inodes.writable(directory), node);
        return delegations.changing(node, false, () -> plain.link(caller, id, directory, name));
    }

    @Override
    public void remove(Caller caller, long directory, byte[] bytes, boolean isDirectory) {
        Node parent = inodes.writable(directory);
        Octets name = FileSystem.name(bytes);
        if (!local.remove(parent, name)) {
            delegations.giveBackAt(cache.child(parent, name));
            delegations.beforeRemoval(parent);
            delegations.changing(parent, true, returning(() -> plain.remove(caller, directory, bytes, isDirectory)));
        }
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        Node from = inodes.writable(directory);
        Node to = inodes.writable(toDirectory);
        Octets source = FileSystem.name(name);
        Octets target = FileSystem.name(toName);
        boolean onlyMoves = (flags & ~FileSystem.RENAME_NOREPLACE) == 0;
        if (onlyMoves
                && local.rename(from, source, to, target, flags == 0 ? RenameMode.REPLACE : RenameMode.NOREPLACE)) {
            return;
        }
        delegations.giveBackBetween(from, to);
        delegations.giveBackAt(cache.child(from, source));
        delegations.giveBackAt(cache.child(to, target));
        delegations.changing(
                to, true, returning(() -> plain.rename(caller, directory, name, toDirectory, toName, flags)));
    }

    /** Programs ask in passing, rm and find among them. An exact sum would recall the mount's own delegations. */
    @Override
    public Space space(long node) {
        return delegations.all().isEmpty()
                ? plain.space(node)
                : plain.space(node, remote.client.reading(ReadMode.OWN_WRITES));
    }

    @Override
    public Files files() {
        return files;
    }

    @Override
    public Directories directories() {
        return new OfDirectories(plain.directories()) {
            @Override
            public void sync(long handle) {
                delegations.sync();
            }
        };
    }

    @Override
    public Xattrs xattrs() {
        Xattrs stored = plain.xattrs();
        return new Xattrs() {
            @Override
            public byte[] get(long node, byte[] name) {
                return stored.get(node, name);
            }

            @Override
            public byte[] names(Caller caller, long node) {
                return stored.names(caller, node);
            }

            @Override
            public void set(long node, byte[] name, byte[] value, int flags, boolean clearsSetGroupId) {
                setting(inodes.writable(node), returning(() -> stored.set(node, name, value, flags, clearsSetGroupId)));
            }

            @Override
            public void remove(long id, byte[] name) {
                Node node = inodes.writable(id);
                // Copying tools remove access control lists that aren't there, which changes nothing.
                if (remote.stat(node).xattrs().isEmpty()) {
                    stored.remove(id, name);
                } else {
                    setting(node, returning(() -> stored.remove(id, name)));
                }
            }
        };
    }
}
