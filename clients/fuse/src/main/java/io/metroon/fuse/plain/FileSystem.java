package io.metroon.fuse.plain;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.client.Usage;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Space;
import io.metroon.fuse.kernel.Operations.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's requests about names. Each change is one request to the cluster, and is durable when it is answered.
 */
public record FileSystem(
        Cache cache,
        Remote remote,
        Inodes inodes,
        FileHandles files,
        OpenDirectories directories,
        Xattrs<Request> xattrs)
        implements Operations<Request> {
    public static final int NAME_BYTES_MAX = 255;
    public static final int RENAME_NOREPLACE = 1;
    public static final int RENAME_EXCHANGE = 2;
    private static final int RENAME_WHITEOUT = 4;
    private static final int REPLACEMENTS_MAX = 64;
    private static final int WRITE = 2;
    /** The namespace has no limit of entries but the disk. */
    private static final int ENTRY_BYTES = 256;

    public static Octets name(byte[] bytes) {
        if (bytes.length > NAME_BYTES_MAX) {
            throw Errno.ENAMETOOLONG.exception();
        }
        return Octets.of(bytes);
    }

    @Override
    public Entry lookup(Request request, long directory, byte[] bytes) {
        return inodes.entry(remote.find(request.guard(), cache.node(directory), name(bytes)));
    }

    @Override
    public void forget(long node, long count) {
        cache.forget(node, count);
    }

    @Override
    public Status status(Request request, long id) {
        inodes.settle(cache.node(id));
        return statusForSize(request, id);
    }

    @Override
    public Status statusForSize(Request request, long id) {
        Node node = cache.node(id);
        return inodes.status(node, remote.stat(node));
    }

    @Override
    public Status change(Request request, long id, Changes changes) {
        Node node = inodes.writable(id);
        Long size = changes.size();
        if (size == null) {
            return inodes.status(node, inodes.change(request, node, changes));
        }
        Inodes.requireSize(size, 0);
        inodes.dropPrivileges(request, node, changes.clearsSetId());
        Attributes wanted = inodes.wanted(request.caller(), node, changes);
        return inodes.status(
                node,
                changes.handle() != 0
                        ? files.truncate(changes.handle(), size, wanted)
                        : inodes.set(request.guard(), node, wanted));
    }

    @Override
    public void access(long id, int rights) {
        Node node = (rights & WRITE) == 0 ? cache.node(id) : inodes.live(id);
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
    public Entry make(Request request, NewName name, int device) {
        EntryType type = Stats.type(name.mode());
        boolean isDevice = type == EntryType.BLOCK_DEVICE || type == EntryType.CHARACTER_DEVICE;
        return create(request, name, path -> switch (type) {
            case FILE -> Operation.Create.file(path);
            case DIRECTORY -> Operation.Create.directory(path);
            default -> Operation.Create.special(path, type, isDevice ? Stats.device(device) : 0);
        });
    }

    @Override
    public Entry symlink(Request request, long directory, byte[] name, byte[] target) {
        return create(request, ofSymlink(directory, name), path -> Operation.Create.symlink(path, Octets.of(target)));
    }

    public static NewName ofSymlink(long directory, byte[] name) {
        return new NewName(directory, name, Stats.typeBits(EntryType.SYMLINK), 0);
    }

    private Entry create(Request request, NewName wanted, Function<MetroonPath, Operation.Create> operation) {
        Node parent = inodes.writable(wanted.directory());
        Octets name = name(wanted.name());
        Attributes attributes = inodes.owners().ofNew(request.caller(), remote.stat(parent), wanted);
        return add(
                request.guard(),
                List.of(parent),
                name,
                paths -> operation.apply(paths.get(0).resolve(name)).with(attributes));
    }

    @Override
    public Entry link(Request request, long id, long directory, byte[] bytes) {
        Node parent = inodes.writable(directory);
        Node node = cache.node(id);
        if (!node.isLive()) {
            throw Errno.EXDEV.exception();
        }
        Octets name = name(bytes);
        Optional<MetroonPath> nameless = cache.isRemoved(node) ? remote.files.handlePath(node.inode) : Optional.empty();
        if (nameless.isPresent()) {
            // Programs use O_TMPFILE so that the file appears with its content.
            files.drain(node);
            return add(
                    request.guard(),
                    List.of(parent),
                    name,
                    paths -> new Operation.Link(nameless.get(), paths.get(0).resolve(name)));
        }
        return add(
                request.guard(),
                List.of(parent, node),
                name,
                paths -> new Operation.Link(paths.get(1), paths.get(0).resolve(name)));
    }

    /** Adds a name to the first of the nodes. */
    private Entry add(Guard guard, List<Node> nodes, Octets name, Function<List<MetroonPath>, Operation> operation) {
        Node parent = nodes.get(0);
        return inodes.entry(remote.changingName(parent, name, () -> {
            Ticket ticket = cache.ticket();
            Outcome.Done done = remote.at(guard, nodes, paths -> remote.client.execute(operation.apply(paths)));
            return cache.created(parent, name, done.entry(), ticket.changedAt(done.revision()));
        }));
    }

    @Override
    public void remove(Request request, long directory, byte[] bytes, boolean isDirectory) {
        Node parent = inodes.writable(directory);
        Octets name = name(bytes);

        Guard guard = request.guard();
        Node known = cache.child(parent, name);
        if (!isDirectory
                && known != null
                && mayHaveSeveralNames(known)
                && removeIfUnchanged(guard, parent, name, known)) {
            return;
        }
        withEntry(guard, parent, name, false, node -> {
            if (node.stat.isDirectory() != isDirectory) {
                throw (isDirectory ? Errno.ENOTDIR : Errno.EISDIR).exception();
            }
            return removing(
                    guard,
                    node,
                    parent,
                    name,
                    () -> remote.at(
                            guard,
                            parent,
                            path -> unlessReplaced(
                                    path, name, node, entry -> delete(parent, path, entry, Precondition.NONE))));
        });
    }

    /** The inode of such a file doesn't confirm its directory. The event of another client's link only outdates the attributes. */
    private boolean mayHaveSeveralNames(Node node) {
        return !node.stat.isDirectory() && (node.stat.nlink() != 1 || !cache.isFresh(node));
    }

    /** A path has one anchor. Here it confirms the directory, and a condition confirms the file. False if that is not met. */
    private boolean removeIfUnchanged(Guard guard, Node parent, Octets name, Node file) {
        return removing(
                guard,
                file,
                parent,
                name,
                () -> remote.at(guard, parent, path -> {
                    try {
                        delete(parent, path, path.resolve(name), Precondition.unchanged(file.stat));
                        return true;
                    } catch (RefusedException refused) {
                        if (!refused.isConditionFailed()) {
                            throw refused;
                        }
                        return false;
                    }
                }));
    }

    private void delete(Node parent, MetroonPath directory, MetroonPath entry, Precondition condition) {
        Ticket ticket = cache.ticket();
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.Delete(entry, false, condition));
        operations.add(new Operation.GetStat(directory, false));
        // Programs move a file by a link and an unlink to replace nothing, and then go on using it.
        // Without the condition, its attributes could show another client's change, unknown to the kernel.
        Octets other = condition.equals(Precondition.NONE) ? null : cache.otherName(parent, entry.name());
        if (other != null) {
            operations.add(new Operation.GetStat(directory.resolve(other), false));
        }
        List<Outcome> outcomes = remote.client.batch(operations);
        long revision = outcomes.get(0).done().revision();
        cache.removed(parent, entry.name(), statIn(outcomes, 1), statIn(outcomes, 2), ticket.changedAt(revision));
    }

    private static @Nullable Stat statIn(List<Outcome> outcomes, int index) {
        return index < outcomes.size() && outcomes.get(index) instanceof Outcome.Done done ? done.entry() : null;
    }

    /**
     * Tries a change of the entry that has a name. If that returns false, finds out which entry has the name now, and tries again.
     *
     * @param confirmsDirectory whether another path of the change does that
     */
    private void withEntry(
            Guard guard, Node directory, Octets name, boolean confirmsDirectory, Predicate<Node> change) {
        Node known = cache.child(directory, name);
        if (known != null && (confirmsDirectory || !mayHaveSeveralNames(known)) && change.test(known)) {
            return;
        }
        for (int i = 0; i < REPLACEMENTS_MAX; i++) {
            Ticket ticket = cache.ticket();
            Outcome.Done now = remote.changingName(directory, name, () -> remote.statOf(guard, directory, name));
            if (change.test(cache.seen(directory, name, now.entry(), ticket.answeredAt(now.revision())))) {
                return;
            }
        }
        throw Errno.ESTALE.exception();
    }

    /** Makes a change with a path that must lead to this entry. False if it doesn't. */
    private boolean unlessReplaced(MetroonPath directory, Octets name, Node entry, Consumer<MetroonPath> change) {
        MetroonPath path = directory.resolve(name).ofInode(entry.inode);
        try {
            change.accept(path);
            return true;
        } catch (RefusedException refused) {
            // A rename has a second path that can be stale.
            if (!refused.is(ErrorCode.ESTALE)
                    || remote.client
                                    .batch(List.of(new Operation.GetStat(path, false)))
                                    .get(0)
                            instanceof Outcome.Done) {
                throw refused;
            }
            return false;
        }
    }

    /** Changes a name that a node may lose by it. The programs that have the node open can go on using it. */
    private <T> T removing(Guard guard, @Nullable Node node, Node directory, Octets name, Supplier<T> change) {

        if (node == null) {
            return remote.changingName(directory, name, change);
        }
        if (!node.isLive()) {
            throw Errno.EROFS.exception();
        }
        return remote.gates.removing(node, () -> {
            if (node.opens > 0) {
                remote.at(guard, node, path -> {
                    remote.files.keep(node.inode);
                    return path;
                });
            }
            return remote.changingName(directory, name, change);
        });
    }

    @Override
    public void rename(Request request, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        RenameMode mode = switch (flags & ~RENAME_WHITEOUT) {
            case 0 -> RenameMode.REPLACE;
            case RENAME_NOREPLACE -> RenameMode.NOREPLACE;
            case RENAME_EXCHANGE -> RenameMode.EXCHANGE;
            default -> throw Errno.EINVAL.exception();
        };
        Node from = inodes.writable(directory);
        Node to = inodes.writable(toDirectory);
        Octets source = name(name);
        Octets target = name(toName);

        Attributes whiteout = (flags & RENAME_WHITEOUT) == 0
                ? null
                : inodes.owners()
                        .ofNew(
                                request.caller(),
                                remote.stat(from),
                                new NewName(directory, name, Stats.typeBits(EntryType.CHARACTER_DEVICE), 0));
        Predicate<Node> move = node -> remote.at(
                request.guard(),
                List.of(from, to),
                paths -> remote.gates.renaming(() -> unlessReplaced(paths.get(0), source, node, entry -> {
                    Ticket ticket = cache.ticket();
                    Operation rename = new Operation.Rename(entry, paths.get(1).resolve(target), mode);
                    Outcome.Done done = renameOrLetCopy(() -> whiteout == null
                            ? remote.client.execute(rename)
                            : withWhiteout(rename, paths.get(0).resolve(source), whiteout));
                    cache.renamed(
                            from,
                            source,
                            to,
                            target,
                            mode == RenameMode.EXCHANGE,
                            done.entry(),
                            ticket.changedAt(done.revision()));
                })));
        withEntry(
                request.guard(),
                from,
                source,
                directory == toDirectory,
                node -> removing(
                        request.guard(),
                        mode == RenameMode.REPLACE ? cache.child(to, target) : null,
                        to,
                        target,
                        () -> move.test(node)));
        if (whiteout != null) {
            cache.doubtNames(from, source);
        }
    }

    /** Where versions are kept, a large directory can't move in one step. After EXDEV, programs move it file by file. */
    private static Outcome.Done renameOrLetCopy(Supplier<Outcome.Done> rename) {
        try {
            return rename.get();
        } catch (RefusedException refused) {
            throw refused.is(ErrorCode.E2BIG) ? Errno.EXDEV.exception() : refused;
        }
    }

    /** Leaves the device 0:0 at the old name, by which overlayfs hides a name of its lower layer. */
    private Outcome.Done withWhiteout(Operation rename, MetroonPath source, Attributes attributes) {
        Transaction both = remote.client.transaction();
        both.add(rename);
        both.add(Operation.Create.special(source, EntryType.CHARACTER_DEVICE, 0).with(attributes));
        return both.commit().get(0);
    }

    @Override
    public void sync() {
        files.drainAll();
    }

    /** For bytes and for entries, the disk or the quota at or above the node that leaves the least. */
    @Override
    public Space space(long node) {
        return space(node, remote.client);
    }

    public Space space(long node, BlockingMetroonClient forQuotas) {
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
                    Guard.NONE,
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
