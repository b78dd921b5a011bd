package io.metroon.fuse;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.PosixAcl;
import io.metroon.client.Precondition;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.Journal.Step;
import io.metroon.fuse.LocalFiles.LocalFile;
import io.metroon.fuse.LocalFiles.LocalOpen;
import io.metroon.fuse.Node.Link;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the mount answers itself under a delegation. Each goes into the cache and the journal in one step. Thread-safe.
 *
 * <p>A change is local only if the cache proves that the cluster will accept it, with exactly this result. Otherwise the method returns
 * nothing, and the caller asks the cluster. So no rule for errors, access control lists, set-ID bits or hard links is repeated here. The
 * mount's user is a superuser or owns everything in the delegation.
 *
 * <p>Local attributes keep the last version that the cluster has told, so that whatever it tells later counts as newer.
 */
final class LocalChanges {
    /** Below the namespace's limits for the bytes and the names of a path, also with one more name. */
    private static final int PATH_CHARS_MAX = 2_000;
    /** Changes of a file within this time become one operation, with one time, as in a tick of the kernel's clock. */
    private static final long TICK_MILLIS = 10;
    /** Each operation carries the whole content, so a file that keeps changing is better off as an ordinary one. */
    private static final int COPIES_MAX = 16;

    private static final int PLAIN_BITS = 0777;
    private static final int OWNER_BITS = 0700;
    private static final int OWNER_WRITES = 0200;
    private static final int WRITE = 2;

    private final Cache cache;
    private final Delegations delegations;
    private final Journal journal;
    private final LocalFiles files;
    private final Owners owners;

    LocalChanges(Cache cache, Delegations delegations, Owners owners) {
        this.cache = cache;
        this.delegations = delegations;
        this.owners = owners;
        journal = delegations.journal;
        files = delegations.files;
    }

    /**
     * Writes a whole file with its attributes.
     *
     * @param unlocks whether its mode forbids that, although it was opened for writing
     */
    private record Put(
            Node node,
            MetroonPath path,
            Supplier<Octets> content,
            Attributes attributes,
            boolean creates,
            boolean unlocks)
            implements Supplier<List<Operation>> {
        @Override
        public List<Operation> get() {
            Operation put = new Operation.PutContent(
                    path, content.get(), attributes, creates ? Precondition.ABSENT : Precondition.EXISTS);
            return unlocks
                    ? List.of(
                            new Operation.SetAttributes(
                                    path, false, Attributes.NONE.mode(OWNER_WRITES), Precondition.NONE),
                            put)
                    : List.of(put);
        }
    }

    // New entries

    /** Makes a directory, or a symlink if there is a target. */
    Optional<Found> make(Node parent, Octets name, Attributes wanted, @Nullable Octets target) {
        EntryType type = target == null ? EntryType.DIRECTORY : EntryType.SYMLINK;
        return delegations.locally(
                parent,
                true,
                held -> freePath(held, parent, name, type, wanted).map(path -> {
                    Found found = add(held, parent, name, type, wanted, target);
                    Stat stat = found.stat();
                    Operation create = (target == null
                                    ? Operation.Create.directory(path)
                                    : Operation.Create.symlink(path, target))
                            .with(attributes(stat));
                    journal.add(new Step(
                            new LeaseOperation.Stamp(held.lease, stat.inode(), stat.ctime()),
                            path,
                            (int) stat.size(),
                            () -> List.of(create)));
                    return found;
                }));
    }

    /** Makes a file and opens it. */
    Optional<Found> create(Node parent, Octets name, Attributes wanted, Function<LocalFile, LocalOpen> open) {
        return delegations.locally(
                parent,
                true,
                held -> freePath(held, parent, name, EntryType.FILE, wanted)
                        .filter(path -> files.makeRoom())
                        .map(path -> {
                            Found found = add(held, parent, name, EntryType.FILE, wanted, null);
                            LocalFile file = files.add(found.node(), held);
                            files.add(open.apply(file), path);
                            journal.add(put(
                                    file,
                                    path,
                                    new LeaseOperation.Stamp(
                                            held.lease,
                                            file.node.inode,
                                            found.stat().ctime()),
                                    false));
                            return found;
                        }));
    }

    private Optional<MetroonPath> freePath(
            Delegation held, Node parent, Octets name, EntryType type, Attributes wanted) {
        int inherited = type == EntryType.DIRECTORY ? parent.stat.mode() & Stats.SET_GROUP : 0;
        boolean plain = cache.lacks(parent, name)
                && !parent.stat.xattrs().containsKey(PosixAcl.Use.DEFAULT.inNamespace)
                && (wanted.mode() == null || isPlain(type, wanted.mode() & ~inherited));
        return plain ? path(held, parent).map(path -> path.resolve(name)) : Optional.empty();
    }

    private Found add(
            Delegation held, Node parent, Octets name, EntryType type, Attributes wanted, @Nullable Octets target) {
        Instant now = now();
        String group = (parent.stat.mode() & Stats.SET_GROUP) != 0 ? parent.stat.group() : owners.own(false);
        Stat stat = new Stat(
                MetroonPath.ROOT,
                held.nextInode++,
                type,
                target == null ? 0 : target.length(),
                Objects.requireNonNullElse(wanted.mode(), PLAIN_BITS),
                Objects.requireNonNullElse(wanted.owner(), owners.own(true)),
                Objects.requireNonNullElse(wanted.group(), group),
                now,
                now,
                now,
                0,
                0,
                type == EntryType.DIRECTORY ? 2 : 1,
                false,
                target,
                Map.of(),
                null);
        return cache.created(parent, name, stat, cache.localTicket());
    }

    // Content and attributes

    /** Opens a file whose content is here. The rights are bits of a mode. */
    boolean open(Node node, int rights, boolean truncates, Function<LocalFile, LocalOpen> open) {
        return delegations
                .locally(
                        node,
                        false,
                        held -> path(held, node).filter(path -> {
                            LocalFile file = files.makeRoom() ? files.of(node) : null;
                            if (file == null
                                    || !owners.allows(node.stat, rights)
                                    || (truncates
                                            && !rewrite(
                                                    file, path, new byte[0], Attributes.NONE.mtime(Attributes.NOW)))) {
                                return false;
                            }
                            files.add(open.apply(file), path);
                            return true;
                        }))
                .isPresent();
    }

    /** Writes at an offset, or at the end if that is negative. Leaves the buffer as it is. */
    boolean write(LocalFile file, long offset, ByteBuffer from) {
        return delegations
                .locally(
                        file.node,
                        false,
                        held -> path(held, file.node).filter(path -> {
                            long start = offset < 0 ? file.content.length : offset;
                            if (file.leaving
                                    || start > LocalFiles.CONTENT_BYTES_MAX - from.remaining()
                                    || !files.makeRoom()) {
                                return false;
                            }
                            byte[] content = Arrays.copyOf(
                                    file.content, Math.max(file.content.length, (int) start + from.remaining()));
                            from.get(from.position(), content, (int) start, from.remaining());
                            return rewrite(file, path, content, Attributes.NONE.mtime(Attributes.NOW));
                        }))
                .isPresent();
    }

    /** Changes attributes, and returns all. */
    Optional<Stat> set(Node node, Attributes wanted) {
        return delegations.locally(
                node,
                false,
                held -> path(held, node)
                        .filter(path -> wanted.equals(Attributes.NONE)
                                || (isPlain(node.stat, wanted) && set(held, node, path, wanted)))
                        .map(path -> node.stat));
    }

    private boolean set(Delegation held, Node node, MetroonPath path, Attributes wanted) {
        if (node.stat.isDirectory() && held.since != 0) {
            // Its rights count in snapshots too, whose readers recall nothing.
            return false;
        }
        LocalFile file = files.makeRoom() ? files.of(node) : null;
        if (wanted.size() != null) {
            return file != null
                    && wanted.size() <= LocalFiles.CONTENT_BYTES_MAX
                    && owners.allows(node.stat, WRITE)
                    && rewrite(
                            file,
                            path,
                            Arrays.copyOf(file.content, wanted.size().intValue()),
                            wanted);
        }
        if (file == null || openStep(file) == null || !rewrite(file, path, file.content, wanted)) {
            Instant now = now();
            cache.setLocal(node, Stats.changed(node.stat, wanted, node.stat.size(), now));
            log(held, now, new Operation.SetAttributes(path, false, wanted, Precondition.NONE), 0);
        }
        return true;
    }

    private boolean isPlain(Stat stat, Attributes wanted) {
        boolean givesAway = (wanted.owner() != null && !wanted.owner().equals(stat.owner()))
                || (wanted.group() != null && !wanted.group().equals(stat.group()));
        return wanted.xattrs().isEmpty()
                && stat.xattrs().isEmpty()
                && (stat.isDirectory() || isPlain(stat.type(), stat.mode()))
                && (wanted.mode() == null || isPlain(stat.type(), wanted.mode()))
                && (!givesAway || owners.isSuperuser());
    }

    private boolean isPlain(EntryType type, int mode) {
        return (mode & ~PLAIN_BITS) == 0 && (type != EntryType.DIRECTORY || allowsAll(mode));
    }

    private boolean allowsAll(int mode) {
        return owners.isSuperuser() || (mode & OWNER_BITS) == OWNER_BITS;
    }

    /** The newest step, if a further change of this file can join it. Joining an earlier one would change the order. */
    private @Nullable Step openStep(LocalFile file) {
        Step last = journal.last();
        return last != null
                        && last.operations() instanceof Put put
                        && put.node == file.node
                        && System.currentTimeMillis() - last.stamp().time().toEpochMilli() < TICK_MILLIS
                ? last
                : null;
    }

    private boolean rewrite(LocalFile file, MetroonPath path, byte[] content, Attributes wanted) {
        Step joined = openStep(file);
        if (joined == null && ++file.copies > COPIES_MAX) {
            return false;
        }
        LeaseOperation.Stamp stamp =
                joined == null ? new LeaseOperation.Stamp(file.delegation.lease, 0, now()) : joined.stamp();
        Stat before = file.node.stat;
        files.setContent(file, content);
        cache.setLocal(file.node, Stats.changed(before, wanted, content.length, stamp.time()));
        if (joined == null) {
            journal.add(put(file, path, stamp, !owners.allows(before, WRITE)));
        } else {
            journal.replaceLast(put(file, path, stamp, ((Put) joined.operations()).unlocks));
        }
        return true;
    }

    private Step put(LocalFile file, MetroonPath path, LeaseOperation.Stamp stamp, boolean unlocks) {
        byte[] content = file.content;
        return new Step(
                stamp,
                path,
                content.length,
                new Put(
                        file.node,
                        path,
                        () -> Octets.of(content),
                        attributes(file.node.stat),
                        stamp.inode() != 0,
                        unlocks));
    }

    private Attributes attributes(Stat stat) {
        boolean names = owners.isSuperuser();
        return new Attributes(
                stat.mode(),
                names ? stat.owner() : null,
                names ? stat.group() : null,
                stat.atime(),
                stat.mtime(),
                null,
                Map.of(),
                null);
    }

    // Names

    boolean remove(Node parent, Octets name) {
        return delegations
                .locally(parent, false, held -> {
                    Node node = cache.child(parent, name);
                    if (node == null || !parent.fresh || !isRemovable(node)) {
                        return Optional.empty();
                    }
                    return path(held, parent, name).map(path -> {
                        Instant now = now();
                        int links = parent.stat.nlink() - (node.stat.isDirectory() && parent.stat.nlink() > 2 ? 1 : 0);
                        files.drop(node);
                        cache.removed(parent, name, Stats.with(parent.stat, now, now, links), cache.localTicket());
                        log(held, now, new Operation.Delete(path, false, Precondition.NONE), 0);
                        return path;
                    });
                })
                .isPresent();
    }

    private boolean isRemovable(Node node) {
        LocalFile file = files.of(node);
        return node.stat.isDirectory() ? node.complete && node.children == null : file == null || file.opens.isEmpty();
    }

    /** Moves anything but a directory, whose ordinary opens would lose their paths. */
    boolean rename(Node from, Octets name, Node to, Octets toName, RenameMode mode) {
        return delegations
                .locally(from, false, held -> {
                    Node node = cache.child(from, name);
                    Node replaced = cache.child(to, toName);
                    boolean free = replaced == null
                            ? cache.lacks(to, toName)
                            : mode == RenameMode.REPLACE
                                    && replaced != node
                                    && !replaced.stat.isDirectory()
                                    && isRemovable(replaced)
                                    && path(held, to, toName).isPresent();
                    if (node == null || node.stat.isDirectory() || !free) {
                        return Optional.empty();
                    }
                    return path(held, from, name)
                            .flatMap(source -> path(held, to).map(directory -> {
                                MetroonPath target = directory.resolve(toName);
                                Instant now = now();
                                Optional.ofNullable(replaced).ifPresent(files::drop);
                                Optional.ofNullable(files.of(node))
                                        .filter(file -> !file.opens.isEmpty())
                                        .ifPresent(file -> file.path = target);
                                cache.setLocal(node, Stats.with(node.stat, node.stat.mtime(), now, 1));
                                cache.renamed(from, name, to, toName, false, node.stat, cache.localTicket());
                                log(
                                        held,
                                        now,
                                        new Operation.Rename(source, target, mode),
                                        target.encoded().length());
                                return target;
                            }));
                })
                .isPresent();
    }

    private void log(Delegation held, Instant time, Operation operation, int moreBytes) {
        journal.add(new Step(
                new LeaseOperation.Stamp(held.lease, 0, time), operation.path(), moreBytes, () -> List.of(operation)));
    }

    /** The path of a node that may be changed locally: the cache is sure of it and of the way there, and the cluster has no open of it. */
    private Optional<MetroonPath> path(Delegation held, Node node) {
        LocalFile file = files.of(node);
        if (!node.fresh
                || node.opens > 0
                || (file != null && (file.leaving || file.delegation != held))
                || !(node.stat.isDirectory() ? allowsAll(node.stat.mode()) : node.stat.nlink() == 1)) {
            return Optional.empty();
        }
        Deque<Octets> names = new ArrayDeque<>();
        for (Node at = node; at.inode != held.inode; ) {
            Link link = at.bestLink();
            if (link == null
                    || !link.trusted
                    || !allowsAll(link.directory.stat.mode())
                    || names.size() > PATH_CHARS_MAX) {
                return Optional.empty();
            }
            names.push(link.name);
            at = link.directory;
        }
        MetroonPath path = held.path;
        for (Octets name : names) {
            path = path.resolve(name);
        }
        return path.encoded().length() < PATH_CHARS_MAX ? Optional.of(path) : Optional.empty();
    }

    /** The same for the node that has a name. */
    private Optional<MetroonPath> path(Delegation held, Node directory, Octets name) {
        Link link = directory.child(name);
        return link != null && link == link.node.bestLink() ? path(held, link.node) : Optional.empty();
    }

    /** In milliseconds, as the cluster stamps: with more digits, a later change there could look earlier. */
    private static Instant now() {
        return Instant.ofEpochMilli(System.currentTimeMillis());
    }
}
