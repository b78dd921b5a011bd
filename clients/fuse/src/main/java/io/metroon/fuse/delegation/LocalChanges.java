package io.metroon.fuse.delegation;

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
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.delegation.ContentChange.Kind;
import io.metroon.fuse.delegation.Delegations.Use;
import io.metroon.fuse.delegation.Journal.Step;
import io.metroon.fuse.delegation.LocalFiles.LocalFile;
import io.metroon.fuse.delegation.LocalFiles.LocalOpen;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Guard;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Owners;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the mount answers itself under a delegation. Each goes into the cache and the journal in one step. Thread-safe.
 *
 * <p>A change is local only if the cache proves that the cluster will accept it, with exactly this result. Otherwise the method returns
 * nothing, and the caller asks the cluster. So no rule for errors, set-ID bits of files or other users' entries is repeated here.
 *
 * <p>Local attributes keep the last version that the cluster has told, so that whatever it tells later counts as newer.
 */
final class LocalChanges {
    /** Below the namespace's limits for the bytes and the names of a path, also with one more name. */
    private static final int PATH_CHARS_MAX = 2_000;
    /** Changes of a file within this time become one operation, with one time, as in a tick of the kernel's clock. */
    private static final long TICK_MILLIS = 10;
    /** A large file that is written in many pieces is better off as an ordinary one, whose buffer joins them. */
    private static final int STEPS_MAX = 16;

    /** Half of the namespace's limit. */
    private static final int XATTR_BYTES_MAX = 32 << 10;

    private static final Pattern PLAIN_XATTR = Pattern.compile("user\\.\\p{Graph}+");
    private static final int PLAIN_BITS = 0777;
    private static final int OWNER_BITS = 0700;
    private static final int READ = 4;
    private static final int WRITE = 2;

    private final Cache cache;

    private final Delegations delegations;
    private final Journal journal;
    private final LocalFiles files;
    private final Owners owners;
    private final LocalReads reads;
    private final FileHandles ordinary;

    LocalChanges(Inodes inodes, Delegations delegations, LocalReads reads, FileHandles ordinary) {
        this.reads = reads;
        this.ordinary = ordinary;
        cache = inodes.cache();

        this.delegations = delegations;
        owners = inodes.owners();
        journal = delegations.journal;
        files = delegations.files;
    }

    private <T> Optional<T> locally(Guard guard, Node node, Use use, Function<Delegation, Optional<T>> call) {
        return delegations.locally(node, use, held -> {
            guard.check();
            return call.apply(held);
        });
    }

    // New entries

    /** Makes a directory, or a symlink if there is a target. */
    Optional<Found> make(Guard guard, Node parent, Octets name, Attributes wanted, @Nullable Octets target) {
        EntryType type = target == null ? EntryType.DIRECTORY : EntryType.SYMLINK;
        return locally(
                guard,
                parent,
                Use.CREATES,
                held -> freePath(held, parent, name, type, wanted).map(path -> {
                    Found found = add(held, parent, name, type, wanted, target);
                    Stat stat = found.stat();
                    Operation create = (target == null
                                    ? Operation.Create.directory(path)
                                    : Operation.Create.symlink(path, target))
                            .with(owners.asNew(stat));
                    log(
                            held,
                            new Step(
                                    new LeaseOperation.Stamp(held.lease, stat.inode(), stat.ctime()),
                                    path,
                                    (int) stat.size(),
                                    () -> List.of(create)),
                            Subject.named(parent, found.node()));
                    return found;
                }));
    }

    /** Makes a file and opens it. */
    Optional<Found> create(
            Guard guard, Node parent, Octets name, Attributes wanted, Function<LocalFile, LocalOpen> open) {
        return locally(
                guard,
                parent,
                Use.CREATES,
                held -> freePath(held, parent, name, EntryType.FILE, wanted)
                        .filter(path -> files.makeRoomForOpen())
                        .map(path -> {
                            Found found = add(held, parent, name, EntryType.FILE, wanted, null);
                            LocalFile file = files.add(found.node(), held);
                            files.add(open.apply(file), path);
                            files.setContent(file, new byte[0]);
                            file.node.inKernel.createdLocally();
                            log(
                                    held,
                                    new ContentChange(file.node, Kind.CREATES, path, held, 0, owners)
                                            .step(new LeaseOperation.Stamp(
                                                    held.lease,
                                                    file.node.inode,
                                                    found.stat().ctime())),
                                    Subject.named(parent, file.node));
                            return found;
                        }));
    }

    private Optional<MetroonPath> freePath(
            Delegation held, Node parent, Octets name, EntryType type, Attributes wanted) {
        int inherited = type == EntryType.DIRECTORY ? parent.stat.mode() & Stats.SET_GROUP : 0;
        Octets list = parent.stat.xattrs().get(PosixAcl.Use.DEFAULT.inNamespace);
        boolean plain = reads.lacks(held, parent, name)
                && (list == null || LocalAcls.isValid(list))
                && (wanted.mode() == null || isPlain(type, wanted.mode() & ~inherited));
        return plain ? path(held, parent).map(path -> path.resolve(name)) : Optional.empty();
    }

    private Found add(
            Delegation held, Node parent, Octets name, EntryType type, Attributes wanted, @Nullable Octets target) {
        Instant now = now();
        String group = (parent.stat.mode() & Stats.SET_GROUP) != 0 ? parent.stat.group() : owners.own(false);
        Stat stat = new Stat(
                MetroonPath.ROOT,
                held.takeNumber(),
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
        return cache.created(parent, name, LocalAcls.inherited(parent.stat, stat), cache.localTicket());
    }

    // Content and attributes

    /** Opens a file. A large one is not read through a local open, which reads nothing ahead. */
    boolean open(Guard guard, Node node, int flags, Function<LocalFile, LocalOpen> open) {
        int rights = FileHandles.rights(flags);
        boolean truncates = (flags & FileHandles.O_TRUNC) != 0;
        return locally(
                        guard,
                        node,
                        truncates ? Use.CHANGES : Use.READS,
                        held -> path(held, node).filter(path -> {
                            Stat stat = node.stat;
                            if (!((rights & WRITE) == 0 ? hasBytes(stat) : isWritable(stat))
                                    || !owners.allows(stat, rights)
                                    || (stat.size() > ContentChange.BYTES_MAX && (rights & READ) != 0 && !truncates)
                                    || !files.makeRoomForOpen()) {
                                return false;
                            }
                            LocalFile file = Objects.requireNonNullElseGet(files.of(node), () -> files.add(node, held));
                            files.add(open.apply(file), path);
                            if (truncates || stat.size() == 0) {
                                files.setContent(file, new byte[0]);
                            }
                            if (truncates) {
                                log(
                                        held,
                                        written(
                                                new ContentChange(node, Kind.REPLACES, path, held, 0, owners),
                                                0,
                                                stamp(held)),
                                        Subject.changed(node));
                            }
                            return true;
                        }))
                .isPresent();
    }

    private static boolean hasBytes(Stat stat) {
        return stat.type() == EntryType.FILE && !stat.contentAbsent() && stat.layout() == null && stat.holeBytes() == 0;
    }

    /** Quotas count a file once for each name, and the journal's bound doesn't. */
    private boolean isWritable(Stat stat) {
        return hasBytes(stat) && stat.nlink() == 1 && isPlain(stat, Attributes.NONE);
    }

    /** Writes at an offset, or at the end if that is negative. Leaves the buffer as it is. */
    boolean write(LocalFile file, long offset, ByteBuffer from) {
        return locally(
                        Guard.NONE,
                        file.node,
                        Use.CHANGES,
                        held -> path(held, file.node)
                                .filter(path -> !file.leaving
                                        && isWritable(file.node.stat)
                                        && files.makeRoom()
                                        && write(
                                                file,
                                                path,
                                                offset < 0 ? file.node.stat.size() : offset,
                                                from,
                                                offset < 0)))
                .isPresent();
    }

    private boolean write(LocalFile file, MetroonPath path, long start, ByteBuffer from, boolean appends) {
        Delegation held = file.delegation;
        Node node = file.node;
        Inodes.requireSize(start, from.remaining());
        long size = Math.max(node.stat.size(), start + from.remaining());
        boolean large = size > LocalFiles.CONTENT_BYTES_MAX;
        Step last = openStep(node);
        ContentChange joined =
                last != null && last.operations() instanceof ContentChange open && open.takes(start, from.remaining())
                        ? open
                        : null;
        byte[] content = resized(file, size);
        if (large && start > node.stat.size()) {
            return false;
        }
        if (large && !appends) {
            file.written += from.remaining();
            if (file.written > ContentChange.BYTES_MAX || (joined == null && ++file.steps > STEPS_MAX)) {
                return false;
            }
        }
        if (content != null) {
            from.get(from.position(), content, (int) start, from.remaining());
        }
        files.setContent(file, content);
        if (last != null
                && joined != null
                && journal.replaceLast(last, () -> {
                    joined.append(from);
                    return written(joined, size, joined.kind == Kind.CREATES ? last.stamp() : stamp(held));
                })) {
            return true;
        }
        ContentChange change = new ContentChange(node, Kind.WRITES, path, held, start, owners);
        change.append(from);
        log(held, written(change, size, stamp(held)), Subject.changed(node));
        return true;
    }

    /** A copy of the content; null if it is not here or gets too large. */
    private static byte @Nullable [] resized(LocalFile file, long size) {
        byte[] content = file.content;
        return content == null || size > LocalFiles.CONTENT_BYTES_MAX ? null : Arrays.copyOf(content, (int) size);
    }

    private Step written(ContentChange change, long size, LeaseOperation.Stamp stamp) {
        cache.setLocal(
                change.node,
                Stats.changed(change.node.stat, Attributes.NONE.mtime(Attributes.NOW), size, stamp.time()));
        return change.step(stamp);
    }

    /**
     * The newest step, if a further change of this file can join it. Joining an earlier one would change the order. A create keeps its time,
     * which its directory has too.
     */
    private @Nullable Step openStep(Node file) {
        Step last = journal.last();
        return last != null
                        && last.operations() instanceof ContentChange change
                        && change.node == file
                        && (change.kind != Kind.CREATES
                                || System.currentTimeMillis()
                                                - last.stamp().time().toEpochMilli()
                                        < TICK_MILLIS)
                ? last
                : null;
    }

    /** Changes attributes, and returns all. */
    Optional<Stat> set(Guard guard, Node node, Attributes wanted) {
        return set(guard, node, stat -> wanted);
    }

    /** The same for a change that depends on the attributes. */
    Optional<Stat> set(Guard guard, Node node, Function<Stat, Attributes> change) {
        return locally(
                guard,
                node,
                Use.CHANGES,
                held -> path(held, node)
                        .filter(path -> {
                            Attributes wanted = change.apply(node.stat);
                            return wanted.equals(Attributes.NONE)
                                    || (isPlain(node.stat, wanted) && set(held, node, path, wanted));
                        })
                        .map(path -> node.stat));
    }

    private boolean set(Delegation held, Node node, MetroonPath path, Attributes wanted) {
        Stat before = node.stat;
        // A default list would cut the mode of a create.
        boolean inherits = Optional.ofNullable(node.bestLink())
                .filter(link -> link.directory.stat.xattrs().containsKey(PosixAcl.Use.DEFAULT.inNamespace))
                .isPresent();
        Step last = wanted.size() == null && wanted.xattrs().isEmpty() && !(inherits && wanted.mode() != null)
                ? openStep(node)
                : null;
        if (last != null
                && last.operations() instanceof ContentChange change
                && change.kind == Kind.CREATES
                && journal.replaceLast(last, () -> {
                    cache.setLocal(
                            node,
                            Stats.changed(
                                    before, wanted, before.size(), last.stamp().time()));
                    return change.step(last.stamp());
                })) {
            return true;
        }
        Stat after = Stats.changed(
                before,
                LocalAcls.inStep(before, wanted),
                Objects.requireNonNullElse(wanted.size(), before.size()),
                now());
        List<Subject> subjects = Subject.changed(node);
        if (before.isDirectory() && !Stats.haveSameRights(before, after)) {
            if (held.since != 0 && before.version() != 0) {
                // Its rights count in snapshots too, whose readers recall nothing.
                return false;
            }
            subjects.add(new Subject(node.inode, Subject.PASSAGE));
        }
        if (!fits(before, wanted, after) || (after.mode() != before.mode() && !isPlainMode(before, after.mode()))) {
            return false;
        }
        if (wanted.size() != null) {
            Optional.ofNullable(files.of(node)).ifPresent(file -> files.setContent(file, resized(file, after.size())));
        }
        cache.setLocal(node, after);
        files.recount(node);
        boolean counts = wanted.size() != null || !hasSameOwners(before, after);
        log(
                held,
                after.ctime(),
                new Operation.SetAttributes(path, false, withTimesOf(after, wanted), Precondition.NONE),
                Stats.extraBytes(after) + (counts ? (int) after.size() : 0),
                subjects);
        return true;
    }

    /** For {@link Attributes#NOW} the cluster would take its own time if the stamp is old, as after an outage. Writes name theirs too. */
    private static Attributes withTimesOf(Stat after, Attributes wanted) {
        Attributes accessed = wanted.atime() == null ? wanted : wanted.atime(after.atime());
        return wanted.mtime() == null ? accessed : accessed.mtime(after.mtime());
    }

    /** Bytes that a quota gets must fit the journal's bound, and extended attributes their limit. */
    private boolean fits(Stat before, Attributes wanted, Stat after) {
        if (wanted.size() != null
                && !(isWritable(before)
                        && owners.allows(before, WRITE)
                        && after.size()
                                <= Math.max(
                                        LocalFiles.CONTENT_BYTES_MAX, Math.min(before.size(), ContentChange.BYTES_MAX))
                        && files.makeRoom())) {
            return false;
        }
        return (hasSameOwners(before, after) || after.size() <= ContentChange.BYTES_MAX)
                && (wanted.xattrs().isEmpty()
                        || ((owners.allows(before, WRITE)
                                        || wanted.xattrs().keySet().stream().allMatch(LocalAcls::isList))
                                && Stats.extraBytes(after) <= XATTR_BYTES_MAX));
    }

    private static boolean hasSameOwners(Stat one, Stat other) {
        return one.owner().equals(other.owner()) && one.group().equals(other.group());
    }

    private boolean isPlain(Stat stat, Attributes wanted) {
        boolean givesAway = (wanted.owner() != null && !wanted.owner().equals(stat.owner()))
                || (wanted.group() != null && !wanted.group().equals(stat.group()));
        // The cluster shows extended attributes only to those who may read.
        return arePlain(stat, wanted)
                && arePlain(stat.xattrs())
                && (stat.version() == 0 || owners.allows(stat, READ))
                && (stat.isDirectory() || isPlain(stat.type(), stat.mode()))
                && (wanted.mode() == null || isPlainMode(stat, wanted.mode()))
                && (!givesAway || owners.isSuperuser());
    }

    private static boolean arePlain(Map<String, Octets> xattrs) {
        return xattrs.isEmpty()
                || xattrs.entrySet().stream()
                        .allMatch(one -> LocalAcls.isList(one.getKey())
                                ? LocalAcls.isValid(one.getValue())
                                : PLAIN_XATTR.matcher(one.getKey()).matches());
    }

    private boolean arePlain(Stat stat, Attributes wanted) {
        return wanted.xattrs().isEmpty()
                || wanted.xattrs().entrySet().stream()
                        .allMatch(one -> LocalAcls.isList(one.getKey())
                                ? isPlainMode(stat, stat.mode())
                                        && LocalAcls.maySet(
                                                stat,
                                                wanted,
                                                one.getKey(),
                                                one.getValue().value())
                                : PLAIN_XATTR.matcher(one.getKey()).matches());
    }

    /** The directories of a team hand on their group, and copying tools keep that bit. */
    private boolean isPlainMode(Stat stat, int mode) {
        return isPlain(stat.type(), stat.isDirectory() && owners.mayActInGroup(stat) ? mode & ~Stats.SET_GROUP : mode);
    }

    private boolean isPlain(EntryType type, int mode) {
        return (mode & ~PLAIN_BITS) == 0
                && (type != EntryType.DIRECTORY || owners.isSuperuser() || (mode & OWNER_BITS) == OWNER_BITS);
    }

    // Names

    Optional<Found> link(Guard guard, Node node, Node parent, Octets name) {
        return locally(guard, parent, Use.CHANGES, held -> {
            Stat stat = node.stat;
            if (!hasBytes(stat)
                    || stat.nlink() >= Inodes.NAMES_MAX
                    || stat.size() > ContentChange.BYTES_MAX
                    || !reads.lacks(held, parent, name)) {
                return Optional.empty();
            }
            return path(held, node)
                    .flatMap(source -> path(held, parent).map(directory -> {
                        MetroonPath target = directory.resolve(name);
                        cache.setLocal(node, Stats.with(stat, stat.mtime(), now(), stat.nlink() + 1));
                        Found found = cache.created(parent, name, node.stat, cache.localTicket());
                        held.notePath(target.encoded().length());
                        log(
                                held,
                                node.stat.ctime(),
                                new Operation.Link(source, target),
                                target.encoded().length() + (int) stat.size(),
                                Subject.named(parent, node));
                        return found;
                    }));
        });
    }

    boolean remove(Guard guard, Node parent, Octets name, boolean isDirectory) {
        return locally(
                        guard,
                        parent,
                        Use.CHANGES,
                        held -> path(held, parent, name).filter(path -> {
                            Node node = Objects.requireNonNull(cache.child(parent, name));
                            if (isDirectory && cache.hasTrustedNames(node)) {
                                // git tries to remove the directory of each file that it deletes.
                                throw Errno.ENOTEMPTY.exception();
                            }
                            boolean stays = node.links.size() > 1;
                            if (node.stat.isDirectory() != isDirectory || !(stays || isRemovable(node))) {
                                return false;
                            }
                            Instant now = now();
                            int links = parent.stat.nlink() - (isDirectory && parent.stat.nlink() > 2 ? 1 : 0);
                            log(
                                    held,
                                    now,
                                    new Operation.Delete(path, false, Precondition.NONE),
                                    0,
                                    Subject.named(parent, node));
                            cache.removed(
                                    parent, name, Stats.with(parent.stat, now, now, links), null, cache.localTicket());
                            cache.vacated(parent, new Node.Absent(name, held.lease));
                            if (stays) {
                                files.move(path, cache.path(node).anchored(null));
                            } else {
                                files.drop(node);
                            }
                            return true;
                        }))
                .isPresent();
    }

    private boolean isRemovable(Node node) {
        LocalFile file = files.of(node);
        return node.stat.isDirectory() ? cache.isKnownEmpty(node) : file == null || file.opens.isEmpty();
    }

    boolean rename(Guard guard, Node from, Octets name, Node to, Octets toName, RenameMode mode) {
        return locally(guard, from, Use.CHANGES, held -> {
                    Node node = cache.child(from, name);
                    Node replaced = cache.child(to, toName);
                    boolean free = replaced == null
                            ? reads.lacks(held, to, toName)
                            : mode == RenameMode.REPLACE
                                    && node != null
                                    && replaced != node
                                    && replaced.stat.isDirectory() == node.stat.isDirectory()
                                    && isRemovable(replaced)
                                    && path(held, to, toName).isPresent();
                    if (node == null || !free) {
                        return Optional.empty();
                    }
                    return path(held, from, name)
                            .flatMap(source -> path(held, to)
                                    .map(directory -> directory.resolve(toName))
                                    .filter(target -> {
                                        if (node.stat.isDirectory() && !mayMove(held, node, source, target)) {
                                            return false;
                                        }
                                        List<Subject> subjects = Subject.named(from, node);
                                        if (replaced != null) {
                                            subjects.addAll(Subject.named(to, replaced));
                                            files.drop(replaced);
                                        }
                                        files.move(source, target);
                                        cache.setLocal(
                                                node,
                                                Stats.with(node.stat, node.stat.mtime(), now(), node.stat.nlink()));
                                        cache.renamed(from, name, to, toName, false, node.stat, cache.localTicket());
                                        cache.vacated(from, new Node.Absent(name, held.lease));
                                        subjects.addAll(Subject.named(to, node));
                                        held.notePath(target.encoded().length());
                                        log(
                                                held,
                                                node.stat.ctime(),
                                                new Operation.Rename(source, target, mode),
                                                target.encoded().length(),
                                                subjects);
                                        return true;
                                    }));
                })
                .isPresent();
    }

    /** No path below a directory may get too long, and ordinary opens there would read by a path that the cluster doesn't have yet. */
    private boolean mayMove(Delegation held, Node directory, MetroonPath source, MetroonPath target) {
        return held.lengthenPaths(Math.max(0, bytes(target) - bytes(source))) < PATH_CHARS_MAX
                && !target.startsWith(source)
                && !ordinary.hasOpenBelow(directory);
    }

    private static int bytes(MetroonPath path) {
        return path.names().stream().mapToInt(name -> name.length() + 1).sum();
    }

    private void log(Delegation held, Instant time, Operation operation, int moreBytes, List<Subject> subjects) {
        log(
                held,
                new Step(
                        new LeaseOperation.Stamp(held.lease, 0, time),
                        operation.path(),
                        moreBytes,
                        () -> List.of(operation)),
                subjects);
    }

    private void log(Delegation held, Step step, List<Subject> subjects) {
        held.countChanges(1);
        held.notePath(step.path().encoded().length());
        journal.add(step, subjects);
    }

    /** The path of a node that may be changed locally: the cache is sure of it and of the way there, and the cluster has no open of it. */
    private Optional<MetroonPath> path(Delegation held, Node node) {
        LocalFile file = files.of(node);
        if (node.opens > 0
                || (file != null && (file.leaving || file.delegation != held))
                || !owners.controls(node.stat)
                || !delegations.isCertain(held, node)) {
            return Optional.empty();
        }
        Deque<Octets> names = new ArrayDeque<>();
        for (Node at = node; at.inode != held.inode; ) {
            Link link = Objects.requireNonNull(at.bestLink());
            if (!owners.controls(link.directory.stat)) {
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
        return link == null
                ? Optional.empty()
                : path(held, link.node)
                        .flatMap(best -> link == link.node.bestLink()
                                ? Optional.of(best)
                                : path(held, directory).map(path -> path.resolve(name)));
    }

    private static LeaseOperation.Stamp stamp(Delegation held) {
        return new LeaseOperation.Stamp(held.lease, 0, now());
    }

    /** In milliseconds, as the cluster stamps: with more digits, a later change there could look earlier. */
    private static Instant now() {
        return Instant.ofEpochMilli(System.currentTimeMillis());
    }
}
