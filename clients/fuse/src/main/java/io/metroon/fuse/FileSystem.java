package io.metroon.fuse;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.Quota;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.client.Usage;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.Cache.Ticket;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's requests about names. Each change is one request to the cluster, and is durable when it is answered.
 */
record FileSystem(Cache cache, Remote remote, Inodes inodes, Files files, Directories directories, Xattrs xattrs)
        implements Operations {
    private static final int NAME_BYTES_MAX = 255;
    static final int RENAME_NOREPLACE = 1;
    private static final int RENAME_EXCHANGE = 2;
    private static final int WRITE = 2;
    /** The namespace has no limit of entries but the disk. */
    private static final int ENTRY_BYTES = 256;

    static Octets name(byte[] bytes) {
        if (bytes.length > NAME_BYTES_MAX) {
            throw Errno.ENAMETOOLONG.exception();
        }
        return Octets.of(bytes);
    }

    /**
     * An open must find a file that another machine has just made, so the kernel may not cache that a name is missing, and
     * the cache says so only to other calls. A cached name that exists is checked by the open itself.
     */
    @Override
    public Entry lookup(Caller caller, long directory, byte[] bytes) {
        Node parent = cache.node(directory);
        Octets name = name(bytes);
        Found known = cache.find(parent, name);
        if (known != null) {
            return inodes.entry(known);
        }
        if (cache.lacks(parent, name) && (remote.unsent.cover(parent) || !caller.mayNeedToOpen())) {
            throw Errno.ENOENT.exception();
        }
        return remote.unsent.asking(parent, () -> fetch(parent, name));
    }

    private Entry fetch(Node parent, Octets name) {
        Ticket ticket = cache.ticket();
        try {
            Outcome.Done done =
                    remote.at(parent, path -> remote.client.execute(new Operation.GetStat(path.resolve(name), false)));
            return inodes.entry(cache.found(parent, name, done.entry(), ticket.answeredAt(done.revision())));
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.ENOENT) {
                cache.missing(parent, name);
            }
            throw failed;
        }
    }

    @Override
    public void forget(long node, long count) {
        cache.forget(node, count);
    }

    @Override
    public Status status(Caller caller, long id) {
        inodes.settle(cache.node(id));
        return statusForSize(caller, id);
    }

    @Override
    public Status statusForSize(Caller caller, long id) {
        Node node = cache.node(id);
        return inodes.status(node, remote.stat(node));
    }

    @Override
    public Status change(Caller caller, long id, Changes changes) {
        Node node = inodes.writable(id);
        return inodes.status(node, inodes.set(node, inodes.wanted(caller, node, changes)));
    }

    @Override
    public void access(long id, int rights) {
        Node node = (rights & WRITE) == 0 ? cache.node(id) : inodes.writable(id);
        if (!inodes.owners().allows(remote.stat(node), rights)) {
            throw Errno.EACCES.exception();
        }
    }

    @Override
    public byte[] readLink(long node) {
        // The target of an inode never changes.
        Octets target = cache.node(node).stat.target();
        if (target == null) {
            throw Errno.EINVAL.exception();
        }
        return target.toBytes();
    }

    @Override
    public Entry make(Caller caller, NewName name, int device) {
        EntryType type = Stats.type(name.mode());
        boolean isDevice = type == EntryType.BLOCK_DEVICE || type == EntryType.CHARACTER_DEVICE;
        return create(caller, name, path -> switch (type) {
            case FILE -> Operation.Create.file(path);
            case DIRECTORY -> Operation.Create.directory(path);
            default -> Operation.Create.special(path, type, isDevice ? Stats.device(device) : 0);
        });
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        return create(caller, ofSymlink(directory, name), path -> Operation.Create.symlink(path, Octets.of(target)));
    }

    static NewName ofSymlink(long directory, byte[] name) {
        return new NewName(directory, name, Stats.typeBits(EntryType.SYMLINK), 0);
    }

    private Entry create(Caller caller, NewName wanted, Function<MetroonPath, Operation.Create> operation) {
        Node parent = inodes.writable(wanted.directory());
        Octets name = name(wanted.name());
        Attributes attributes = inodes.owners().ofNew(caller, remote.stat(parent), wanted);
        return add(
                List.of(parent),
                name,
                paths -> operation.apply(paths.get(0).resolve(name)).with(attributes));
    }

    @Override
    public Entry link(Caller caller, long id, long directory, byte[] bytes) {
        Node parent = inodes.writable(directory);
        Node node = cache.node(id);
        if (!node.isLive()) {
            throw Errno.EXDEV.exception();
        }
        Octets name = name(bytes);
        return add(
                List.of(parent, node),
                name,
                paths -> new Operation.Link(paths.get(1), paths.get(0).resolve(name)));
    }

    /** Adds a name to the first of the nodes. */
    private Entry add(List<Node> nodes, Octets name, Function<List<MetroonPath>, Operation> operation) {
        Node parent = nodes.get(0);
        return inodes.entry(remote.changingName(parent, name, () -> {
            Ticket ticket = cache.ticket();
            Stat stat = remote.at(nodes, paths -> remote.client.execute(operation.apply(paths)))
                    .entry();
            return cache.created(parent, name, stat, ticket);
        }));
    }

    @Override
    public void remove(Caller caller, long directory, byte[] bytes, boolean isDirectory) {
        Node parent = inodes.writable(directory);
        Octets name = name(bytes);

        removing(cache.child(parent, name), parent, name, () -> {
            Ticket ticket = cache.ticket();
            Outcome after = remote.at(parent, path -> {
                List<Outcome> both = remote.client.batch(List.of(
                        new Operation.Delete(path.resolve(name), false, Precondition.NONE),
                        new Operation.GetStat(path, false)));
                both.get(0).done();
                return both.get(1);
            });
            cache.removed(parent, name, after instanceof Outcome.Done ? after.entry() : null, ticket);
            return after;
        });
    }

    /** Changes a name that a node may lose by it. The programs that have the node open can go on using it. */
    private <T> T removing(@Nullable Node node, Node directory, Octets name, Supplier<T> change) {

        if (node == null) {
            return remote.changingName(directory, name, change);
        }
        if (!node.isLive()) {
            throw Errno.EROFS.exception();
        }
        return remote.gates.removing(node, () -> {
            if (node.opens > 0) {
                remote.at(node, path -> {
                    remote.files.keep(node.inode);
                    return path;
                });
            }
            return remote.changingName(directory, name, change);
        });
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        RenameMode mode = switch (flags) {
            case 0 -> RenameMode.REPLACE;
            case RENAME_NOREPLACE -> RenameMode.NOREPLACE;
            case RENAME_EXCHANGE -> RenameMode.EXCHANGE;
            default -> throw Errno.EINVAL.exception();
        };
        Node from = inodes.writable(directory);
        Node to = inodes.writable(toDirectory);
        Octets source = name(name);
        Octets target = name(toName);

        removing(
                mode == RenameMode.REPLACE ? cache.child(to, target) : null,
                to,
                target,
                () -> remote.at(
                        List.of(from, to),
                        paths -> remote.gates.renaming(() -> {
                            Ticket ticket = cache.ticket();
                            Stat stat = remote.client.rename(
                                    paths.get(0).resolve(source), paths.get(1).resolve(target), mode);
                            cache.renamed(from, source, to, target, mode == RenameMode.EXCHANGE, stat, ticket);
                            return stat;
                        })));
    }

    /** For bytes and for entries, the disk or the quota at or above the node that leaves the least. */
    @Override
    public Space space(long node) {
        return space(node, remote.client);
    }

    Space space(long node, BlockingMetroonClient forQuotas) {
        Usage usage = remote.call(remote.client::usage);
        Room bytes = new Room(usage.bytes(), usage.freeBytes());
        Room entries = new Room(usage.entries(), usage.freeBytes() / ENTRY_BYTES);
        for (Quota.Standing above : quotas(cache.node(node), forQuotas)) {
            bytes = bytes.within(above.bytes(), above.quota().bytes());
            entries = entries.within(above.entries(), above.quota().entries());
        }
        return new Space(
                bytes.used + bytes.free, bytes.free, entries.used + entries.free, entries.free, NAME_BYTES_MAX);
    }

    private List<Quota.Standing> quotas(Node node, BlockingMetroonClient client) {
        try {
            return remote.at(
                    node,
                    path -> client.quotas().limiting(node.stat.type() == EntryType.DIRECTORY ? path : path.parent()));
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.EIO || failed.errno() == Errno.EINTR) {
                throw failed;
            }
            // A snapshot, a directory that is gone or closed to the user: statfs works for these too.
            return List.of();
        }
    }

    private record Room(long used, long free) {
        Room within(long counted, OptionalLong limit) {
            long left = Math.max(0, limit.orElse(Long.MAX_VALUE) - counted);
            return left < free ? new Room(counted, left) : this;
        }
    }
}
