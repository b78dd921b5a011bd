package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.bytesOf;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Difference;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.tree.TreeView;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of files as objects that directories, snapshots, the trash and handles refer to. It follows a namespace command by command,
 * says whether each must succeed, and compares everything that can be read afterwards. It knows only the commands of {@link RandomFiles}.
 */
public final class ModelFiles {
    /** Content of over 64 bytes is in pieces, and a restore of over four entries is large. */
    public static final Limits LIMITS = new Limits(64, 400, 32, 5, 4, 1_000_000, 86_400_000);

    /** Locks are modelled for so many bytes, of which the last stands for all further ones. */
    static final int LOCKED_BYTES = 8;

    final Node root = new Node(EntryType.DIRECTORY);

    /** By their paths. */
    final Map<String, Node> snapshots = new TreeMap<>();

    final List<Trashed> trash = new ArrayList<>();
    final Map<Anchor.Handle, Node> handles = new LinkedHashMap<>();
    private final Set<Anchor.Handle> sole = new HashSet<>();

    /** The sole writers whose content a restore has replaced. They change nothing more. */
    final Set<Anchor.Handle> stopped = new HashSet<>();

    private final Map<Anchor.Handle, Long> soleVersions = new HashMap<>();
    private final Map<Holder, Wait> waits = new HashMap<>();

    /** When each was renewed. */
    final Map<Long, Long> leases = new TreeMap<>();
    /** An operator can still end those of them that are only revoked. */
    private final Set<Long> expired = new HashSet<>();

    private final Tester tester;
    private final Map<String, Integer> successes = new TreeMap<>();
    private Map<String, Long> versions = Map.of();

    static final class Node {
        final EntryType type;
        final Map<String, Node> children = new TreeMap<>();
        final Map<Holder, RangeLock.Type[]> locks = new HashMap<>();
        long number;
        long device;
        byte[] content = {};
        String label = "";

        Node(EntryType type) {
            this.type = type;
        }

        boolean isDirectory() {
            return type == EntryType.DIRECTORY;
        }

        Node copy(Map<Node, Node> copies) {
            Node copy = copies.get(this);
            if (copy == null) {
                copy = new Node(type);
                copies.put(this, copy);
                copy.number = number;
                copy.device = device;
                copy.content = content;
                copy.label = label;
                for (Map.Entry<String, Node> child : children.entrySet()) {
                    copy.children.put(child.getKey(), child.getValue().copy(copies));
                }
            }
            return copy;
        }

        /** It and all below it, by path. */
        Map<String, Node> all(String path) {
            Map<String, Node> all = new TreeMap<>(Map.of(path, this));
            children.forEach((name, child) -> all.putAll(child.all((path.equals("/") ? "" : path) + "/" + name)));
            return all;
        }
    }

    record Trashed(FilePath path, Node directory) {}

    private record Holder(long lease, long owner, boolean flock) {}

    private record Wait(Node file, RangeLock lock, long untilMillis) {}

    /** Follows a namespace that has nothing in it yet. */
    public ModelFiles(Tester tester) {
        this.tester = tester;
        root.number = TreeView.ROOT;
    }

    /** How often each kind of command has succeeded. */
    public Map<String, Integer> successes() {
        return successes;
    }

    /** To be called with each command that the namespace has applied. */
    public void follow(Command command, Reply reply) {
        if (!(command instanceof Command.Lease change && change.change() instanceof LeaseChange.End)) {
            expire(); // it may have revoked leases that were in its way
        }
        Runnable effect = effect(command, reply);
        assertThat(reply instanceof Refusal).as("%s: %s", command, reply).isEqualTo(effect == null);
        if (effect != null) {
            effect.run();
            Object kind = command instanceof Command.Lease lease
                    ? lease.change()
                    : command instanceof Command.Snapshot snapshot ? snapshot.change() : command;
            boolean large = reply instanceof Reply.Snapshots restore && restore.restoring() != null;
            successes.merge(kind.getClass().getSimpleName() + (large ? " (large)" : ""), 1, Integer::sum);
        }
        followSoleWriters(command instanceof Command.Snapshot);
        compare();
    }

    /** The model doesn't predict which contents a restore replaces: they may have the same bytes. */
    private void followSoleWriters(boolean restores) {
        soleVersions.keySet().retainAll(sole);
        stopped.retainAll(sole);
        for (Anchor.Handle handle : sole) {
            long version = ((Reply.Stated) tester.ask(new Query.GetStat(FilePath.ROOT.with(handle), false, false)))
                    .stat()
                    .contentVersion();
            Long before = soleVersions.put(handle, version);
            if (restores && before != null && before != version) {
                stopped.add(handle);
            }
        }
    }

    /** What a command does; null if it must be refused. */
    private @Nullable Runnable effect(Command command, Reply reply) {
        return switch (command) {
            case Command.Create create -> {
                Node made = new Node(create.type());
                made.device = create.device();
                yield isFree(create.path()) ? () -> put(create.path(), made, reply) : null;
            }
            case Command.Link link -> {
                Node file = find(link.from());
                if (file == null || !root.all("/").containsValue(file)) {
                    yield null;
                }
                yield !file.isDirectory() && isFree(link.to()) ? () -> put(link.to(), file, reply) : null;
            }
            case Command.Copy copy -> copy(copy, reply);
            case Command.Write write -> {
                Node file = writable(write.path());
                yield file == null ? null : () -> write(file, write);
            }
            case Command.SetAttributes set -> change(set.path(), set.attributes());
            case Command.Delete delete -> delete(delete.path());
            case Command.Rename rename -> rename(rename);
            case Command.Lease lease -> lease(lease.change(), reply);
            case Command.Trash change -> trash(change.change(), reply);
            // DirectorySnapshotTest and RestoreTest say when these are refused.
            case Command.Snapshot snapshot ->
                reply instanceof Refusal ? null : () -> snapshot(snapshot.change(), reply);
            default -> this::expire;
        };
    }

    private @Nullable Node find(FilePath path) {
        if (path.anchor() instanceof Anchor.Handle handle) {
            return stopped.contains(handle) ? null : handles.get(handle);
        }
        String text = path.toString();
        Node node = root.all("/").get(text);
        for (Map.Entry<String, Node> snapshot : snapshots.entrySet()) {
            node = (text + "/").startsWith(snapshot.getKey() + "/")
                    ? snapshot.getValue().all(snapshot.getKey()).get(text)
                    : node;
        }
        return node;
    }

    private @Nullable Node file(FilePath path) {
        Node node = find(path);
        return node != null && node.type == EntryType.FILE ? node : null;
    }

    private @Nullable Node writable(FilePath path) {
        Node file = file(path);
        Anchor.Handle writer = soleWriter(file);
        return writer == null || writer.equals(path.anchor()) ? file : null;
    }

    private Anchor.@Nullable Handle soleWriter(@Nullable Node file) {
        return sole.stream()
                .filter(handle -> handles.get(handle) == file)
                .findAny()
                .orElse(null);
    }

    private Map<String, Node> siblings(FilePath path) {
        return Objects.requireNonNull(find(path.parent())).children;
    }

    private boolean isFree(FilePath path) {
        Node parent = find(path.parent());
        return parent != null && parent.isDirectory() && find(path) == null;
    }

    private void put(FilePath path, Node node, Reply reply) {
        node.number = ((Reply.Stated) reply).stat().inode();
        siblings(path).put(path.name().toString(), node);
    }

    private @Nullable Runnable copy(Command.Copy copy, Reply reply) {
        if (copy.to().anchor() instanceof Anchor.Handle) {
            Node from = sole.contains(copy.from().anchor()) ? null : file(copy.from());
            Node to = writable(copy.to());
            return from == null || to == null || to.content.length > 0 ? null : () -> to.content = from.content.clone();
        }
        Node source = find(copy.from());
        if (source == null || !isFree(copy.to())) {
            return null;
        }
        Node made = source.copy(new HashMap<>());
        made.children.clear();
        return () -> put(copy.to(), made, reply);
    }

    private static void write(Node file, Command.Write write) {
        int size = file.content.length;
        int offset = write.offset() == Command.Write.APPEND ? size : (int) write.offset();
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        if (write.data() instanceof Command.Data.Bytes bytes) {
            data.writeBytes(bytes.bytes());
        } else if (write.data() instanceof Command.Data.Chunks chunks) {
            chunks.chunks().forEach(chunk -> data.writeBytes(bytesOf(chunk)));
        } else {
            data.writeBytes(
                    new byte[(int) Math.max(0, Math.min(((Command.Data.Hole) write.data()).length(), size - offset))]);
        }
        if (data.size() > 0) {
            file.content = Arrays.copyOf(file.content, Math.max(size, offset + data.size()));
            System.arraycopy(data.toByteArray(), 0, file.content, offset, data.size());
        }
    }

    private @Nullable Runnable change(FilePath path, Attributes attributes) {
        Long size = attributes.size();
        Node node = size == null ? find(path) : writable(path);
        if (node == null) {
            return null;
        }
        return size == null
                ? () -> node.label = Arrays.toString(
                        Objects.requireNonNull(attributes.xattrs().get(RandomFiles.LABEL))
                                .value())
                : () -> node.content = Arrays.copyOf(node.content, size.intValue());
    }

    private @Nullable Runnable delete(FilePath path) {
        Node node = find(path);
        return node == null
                ? null
                : () -> {
                    siblings(path).remove(path.name().toString());
                    if (!node.children.isEmpty()) {
                        trash.add(new Trashed(path, node));
                    }
                };
    }

    private @Nullable Runnable rename(Command.Rename rename) {
        Node moved = find(rename.from());
        Node other = find(rename.to());
        boolean exchange = rename.mode() == Command.RenameMode.EXCHANGE;
        if (moved == null || (other == null && (exchange || !isFree(rename.to())))) {
            return null;
        }
        if (moved == other) {
            return () -> {};
        }
        boolean nested = (rename.to() + "/").startsWith(rename.from() + "/")
                || (rename.from() + "/").startsWith(rename.to() + "/");
        if (nested
                || (other != null
                        && !exchange
                        && (other.isDirectory() != moved.isDirectory() || !other.children.isEmpty()))) {
            return null;
        }
        return () -> {
            siblings(rename.from()).compute(rename.from().name().toString(), (name, node) -> exchange ? other : null);
            siblings(rename.to()).put(rename.to().name().toString(), moved);
        };
    }

    private @Nullable Runnable trash(TrashChange change, Reply reply) {
        if (!(change instanceof TrashChange.Undelete undelete)) {
            return trash::clear;
        }
        Trashed item = trash.stream()
                .filter(one -> one.path.equals(undelete.path()))
                .reduce((older, newer) -> newer)
                .orElse(null);
        return item == null || !isFree(undelete.to())
                ? null
                : () -> {
                    trash.remove(item);
                    put(undelete.to(), item.directory, reply);
                };
    }

    // ---- leases ----

    private @Nullable Runnable lease(LeaseChange change, Reply reply) {
        long now = tester.namespace.logClockMillis();
        if (change instanceof LeaseChange.Acquire) {
            return () -> leases.put(((Reply.Leases) reply).leases().get(0).id(), now);
        } else if (change instanceof LeaseChange.Renew renew) {
            return leases.containsKey(renew.id()) ? () -> leases.put(renew.id(), now) : null;
        } else if (change instanceof LeaseChange.End end) {
            return leases.containsKey(end.id()) || (expired.remove(end.id()) && !(reply instanceof Refusal))
                    ? () -> end(end.id())
                    : null;
        } else if (change instanceof LeaseChange.Close close) {
            return handles.containsKey(close.handle()) ? () -> close(close.handle()) : null;
        } else if (change instanceof LeaseChange.Lock lock) {
            return lock(lock, reply);
        } else if (change instanceof LeaseChange.Wait wait) {
            return waitFor(wait, reply);
        } else if (change instanceof LeaseChange.Recover recover) {
            Node written = file(recover.path());
            return written == null
                    ? null
                    : () -> Optional.ofNullable(soleWriter(written)).ifPresent(this::close);
        }
        LeaseChange.Open open = (LeaseChange.Open) change;
        boolean creates = open.create() != null && isFree(open.path());
        Node file = creates ? new Node(EntryType.FILE) : file(open.path());
        if (file == null
                || soleWriter(file) != null
                || !leases.containsKey(open.handle().lease())
                || handles.containsKey(open.handle())) {
            return null;
        }
        return () -> {
            handles.put(open.handle(), file);
            if (open.access() == LeaseChange.Access.SOLE_WRITE) {
                sole.add(open.handle());
            }
            file.content = open.truncate() ? new byte[0] : file.content;
            if (creates) {
                put(open.path(), file, reply);
            }
        };
    }

    private void close(Anchor.Handle handle) {
        Node file = Objects.requireNonNull(handles.remove(handle));
        sole.remove(handle);
        if (handles.entrySet().stream()
                .noneMatch(other -> other.getKey().lease() == handle.lease() && other.getValue() == file)) {
            file.locks.keySet().removeIf(holder -> holder.lease == handle.lease());
        }
    }

    private void end(long lease) {
        leases.remove(lease);
        waits.keySet().removeIf(holder -> holder.lease == lease);
        handles.keySet().stream()
                .filter(handle -> handle.lease() == lease)
                .toList()
                .forEach(this::close);
    }

    /** A lease may end or be revoked, but never before its life and its grace are over. */
    private void expire() {
        List<Long> left = ((Reply.Leases) tester.ask(new Query.GetLeases(0)))
                .leases().stream()
                        .map(Lease::id)
                        .filter(id -> new Leases(tester.namespace.state().view())
                                        .require(id)
                                        .phase()
                                != LeaseRow.Phase.REVOKED)
                        .toList();
        Map.copyOf(leases).forEach((lease, renewed) -> {
            if (!left.contains(lease)) {
                assertThat(tester.namespace.logClockMillis() - renewed)
                        .isGreaterThanOrEqualTo(Lease.LIFE_MILLIS + Lease.GRACE_MILLIS);
                successes.merge("expired", 1, Integer::sum);
                expired.add(lease);
                end(lease);
            }
        });
    }

    private @Nullable Runnable lock(LeaseChange.Lock request, Reply reply) {
        Node file = handles.get(request.handle());
        // Housekeeping has yet to release the locks of a lease that it has ended.
        if (file == null
                || (reply instanceof Refusal
                        && new Leases(tester.namespace.state().view()).firstEnded() != 0)) {
            return null;
        }
        RangeLock lock = request.lock();
        Holder holder = new Holder(request.handle().lease(), lock.owner(), lock.flock());
        if (!inTheWay(file, holder, lock).isEmpty()) {
            successes.merge("conflict", 1, Integer::sum);
            return null;
        }
        return () -> Collections.fill(
                covered(file.locks.computeIfAbsent(holder, none -> new RangeLock.Type[LOCKED_BYTES]), lock),
                lock.type());
    }

    private static List<RangeLock.Type> covered(RangeLock.Type[] bytes, RangeLock lock) {
        return Arrays.asList(bytes).subList((int) lock.start(), (int) Math.min(lock.end(), LOCKED_BYTES - 1) + 1);
    }

    private static List<Holder> inTheWay(Node file, Holder holder, RangeLock lock) {
        List<Holder> others = new ArrayList<>();
        file.locks.forEach((other, bytes) -> {
            List<RangeLock.Type> held = covered(bytes, lock);
            boolean conflicts = held.contains(RangeLock.Type.EXCLUSIVE)
                    || (lock.type() == RangeLock.Type.EXCLUSIVE && held.contains(RangeLock.Type.SHARED));
            if (conflicts
                    && lock.type() != RangeLock.Type.NONE
                    && other.flock == lock.flock()
                    && !other.equals(holder)) {
                others.add(other);
            }
        });
        return others;
    }

    private @Nullable Runnable waitFor(LeaseChange.Wait request, Reply reply) {
        Node file = handles.get(request.handle());
        RangeLock lock = request.lock();
        if (file == null || lock.flock()) {
            return null;
        }
        long now = tester.namespace.logClockMillis();
        waits.values().removeIf(wait -> wait.untilMillis <= now);
        Holder waiter = new Holder(request.handle().lease(), lock.owner(), false);
        List<Holder> awaited = inTheWay(file, waiter, lock);
        for (int i = 0; i < awaited.size(); i++) {
            Wait next = waits.get(awaited.get(i));
            if (awaited.get(i).equals(waiter)) {
                assertThat(reply)
                        .isInstanceOfSatisfying(
                                Refusal.class,
                                refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.EDEADLK));
                successes.merge("deadlock", 1, Integer::sum);
                return null;
            } else if (next != null) {
                inTheWay(next.file, awaited.get(i), next.lock).stream()
                        .filter(holder -> !awaited.contains(holder))
                        .forEach(awaited::add);
            }
        }
        return () -> waits.put(waiter, new Wait(file, lock, now + Lease.LIFE_MILLIS));
    }

    // ---- snapshots ----

    private static String pathOf(FilePath directory, Name snapshot) {
        return directory.child(Name.of(".snapshot")).child(snapshot).toString();
    }

    private void take(FilePath directory, Name name) {
        snapshots.put(
                pathOf(directory, name), Objects.requireNonNull(find(directory)).copy(new HashMap<>()));
    }

    private void snapshot(SnapshotChange change, Reply reply) {
        if (change instanceof SnapshotChange.Create) {
            take(change.path(), change.name());
        } else if (change instanceof SnapshotChange.Delete) {
            snapshots.remove(pathOf(change.path(), change.name()));
        } else {
            ((Reply.Snapshots) reply).snapshots().forEach(kept -> take(change.path(), kept.name()));
            if (change instanceof SnapshotChange.Restore restore) {
                restore(restore.source(), restore.target());
            } else {
                restore(path(pathOf(change.path(), change.name())), change.path());
            }
        }
    }

    /** The model doesn't predict which inodes a restore keeps. But it must not change one that has a name elsewhere. */
    private void restore(FilePath source, FilePath target) {
        Node restored = Objects.requireNonNull(find(source)).copy(new HashMap<>());
        Map<Long, Node> known = new HashMap<>();
        Stream.concat(root.all("/").values().stream(), handles.values().stream())
                .forEach(node -> known.put(node.number, node));
        trash.forEach(item -> item.directory.all("/").values().forEach(node -> known.put(node.number, node)));
        if (target.isRoot()) {
            root.children.clear();
            root.children.putAll(restored.children);
            root.label = restored.label;
        } else {
            siblings(target).put(target.name().toString(), restored);
        }
        Map<Node, Long> numbers = new HashMap<>();
        restored.all(target.toString()).forEach((path, node) -> {
            node.number = tester.linkStat(path).inode();
            assertThat(numbers.computeIfAbsent(node, first -> node.number))
                    .as(path)
                    .isEqualTo(node.number);
            Node kept = node.isDirectory() ? null : known.get(node.number);
            if (kept != null) {
                if (!Arrays.equals(kept.content, node.content) || !kept.label.equals(node.label)) {
                    assertThat(root.all("/")).as(path).doesNotContainValue(kept);
                }
                kept.content = node.content;
                kept.label = node.label;
                siblings(path(path)).put(path(path).name().toString(), kept);
            }
        });
    }

    // ---- comparing ----

    private void compare() {
        Map<String, Node> live = root.all("/");
        Map<Node, Integer> names = new HashMap<>();
        live.values().forEach(node -> names.merge(node, 1, Integer::sum));
        trash.forEach(item -> item.directory.all("/").values().forEach(node -> names.merge(node, 1, Integer::sum)));
        assertThat(live.values().stream().distinct().map(node -> node.number)).doesNotHaveDuplicates();
        Map<String, Long> now = new HashMap<>();
        live.forEach((path, node) -> {
            Stat stat = compare(path(path), node);
            compareLinks(stat, node, names);
            if (!node.isDirectory()) {
                now.put(path, stat.version());
            }
        });
        if (!sole.isEmpty()) {
            root.all("/").forEach((path, node) -> compareWriter(path, node, soleWriter(node)));
            snapshots.forEach(
                    (top, snapshot) -> snapshot.all(top).forEach((path, node) -> compareWriter(path, node, null)));
        }
        handles.forEach((handle, file) -> {
            if (!sole.contains(handle)) { // which can't read
                compareLinks(compare(FilePath.ROOT.with(handle), file), file, names);
            }
        });
        snapshots.forEach((top, snapshot) -> snapshot.all(top).forEach((path, node) -> compare(path(path), node)));
        compareFeed(now);
        compareUsage(live);
        compareSearch(live);
        snapshots.forEach(this::compareDiff);
        versions = now;
    }

    private Stat compare(FilePath path, Node node) {
        Reply reply = tester.ask(new Query.GetStat(path, false, false));
        assertThat(reply).as("%s", path).isInstanceOf(Reply.Stated.class);
        Stat stat = ((Reply.Stated) reply).stat();
        byte[] label = stat.xattrs().get(RandomFiles.LABEL);
        assertThat(List.of(stat.type(), stat.inode(), stat.device(), label == null ? "" : Arrays.toString(label)))
                .as("%s", path)
                .isEqualTo(List.of(node.type, node.number, node.device, node.label));
        if (node.isDirectory()) {
            assertThat(tester.names(path.toString())).as("%s", path).isEqualTo(List.copyOf(node.children.keySet()));
            assertThat(stat.nlink())
                    .as("%s", path)
                    .isEqualTo(2
                            + node.children.values().stream()
                                    .filter(Node::isDirectory)
                                    .count());
        } else if (node.type == EntryType.FILE) {
            assertThat(tester.range(path)).as("%s", path).isEqualTo(node.content);
        }
        return stat;
    }

    /** The names in deleted directories count until housekeeping has freed them. */
    private void compareLinks(Stat stat, Node node, Map<Node, Integer> names) {
        int expected = names.getOrDefault(node, 0);
        if (!node.isDirectory() && (stat.nlink() < expected || !tester.hasReclaimable())) {
            assertThat(stat.nlink()).as("%s", stat.path()).isEqualTo(expected);
        }
    }

    private void compareUsage(Map<String, Node> live) {
        live.forEach((path, node) -> {
            Reply.Standings usage = node.isDirectory() ? tester.usage(path) : null;
            if (usage != null && (usage.exact() || !tester.namespace.isRestoring())) {
                Usage below = node.all("/").values().stream()
                        .map(one -> Usage.of(one.type, one.content.length))
                        .reduce(Usage.NONE, Usage::plus)
                        .minus(Usage.ROOT_ONLY);
                assertThat(usage.standings().get(0).usage()).as(path).isEqualTo(below);
            }
        });
    }

    private void compareSearch(Map<String, Node> live) {
        List<String> found = new ArrayList<>();
        String cursor = null;
        do {
            Reply.Found page = (Reply.Found) tester.ask(new Query.Find(FilePath.ROOT, Search.ALL, 7, cursor));
            page.entries().forEach(stat -> found.add(stat.path().toString()));
            cursor = page.cursor();
        } while (cursor != null);
        assertThat(found).isEqualTo(List.copyOf(live.keySet()));

        Node some = List.copyOf(live.values()).get((int) (tester.namespace.revision() % live.size()));
        Reply.Found names = (Reply.Found) tester.ask(new Query.Find(FilePath.ROOT, numbered(some.number), 1_000, null));
        assertThat(names.entries())
                .extracting(stat -> live.get(stat.path().toString()))
                .containsOnly(some)
                .hasSize(Collections.frequency(live.values(), some));
    }

    @SuppressWarnings("NullAway") // it doesn't see "byte @Nullable []" in class files
    private static Search numbered(long inode) {
        return new Search(
                null, Set.of(), null, null, 0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE, null, null, 99, inode);
    }

    /** A cache that follows the feed learns of a changed file under each of its names. */
    private void compareFeed(Map<String, Long> now) {
        long revision = tester.namespace.revision();
        Reply.Changes changes = (Reply.Changes) tester.ask(new Query.GetChanges(FilePath.ROOT, revision - 1));
        List<FilePath> told = changes.revisions().stream()
                .flatMap(one -> one.changes().stream())
                .flatMap(change -> Stream.ofNullable(change.to()))
                .toList();
        now.forEach((path, version) -> {
            if (!changes.gap() && !version.equals(versions.get(path))) {
                assertThat(told).as(path).anyMatch(above -> isAtOrBelow(path, above));
            }
        });
    }

    /** A diff tells each name under which other bytes are found. */
    private void compareDiff(String top, Node snapshot) {
        FilePath directory = path(top).parent().parent();
        List<FilePath> told = ((Reply.Differences)
                        tester.ask(new Query.GetDifferences(directory, path(top).name(), null, 10_000, null)))
                .differences().stream()
                        .filter(one -> one.type() != EntryType.DIRECTORY || one.kind() != Difference.Kind.UPDATED)
                        .flatMap(one -> Stream.of(one.from(), one.to()))
                        .filter(Objects::nonNull)
                        .toList();
        Map<String, Node> then = snapshot.all(directory.toString());
        Map<String, Node> now = Objects.requireNonNull(find(directory)).all(directory.toString());
        Stream.concat(then.keySet().stream(), now.keySet().stream()).forEach(path -> {
            Node one = then.get(path);
            Node other = now.get(path);
            if (one == null || other == null || !Arrays.equals(one.content, other.content)) {
                assertThat(told).as("%s since %s", path, top).anyMatch(above -> isAtOrBelow(path, above));
            }
        });
    }

    private static boolean isAtOrBelow(String path, FilePath above) {
        return above.isRoot() || (path + "/").startsWith(above + "/");
    }

    private void compareWriter(String path, Node node, Anchor.@Nullable Handle writer) {
        if (node.type == EntryType.FILE) {
            Reply reply = tester.ask(new Query.GetWriter(path(path)));
            assertThat(
                            reply instanceof Reply.Leases found
                                    ? found.leases().get(0).id()
                                    : reply)
                    .as("writer of %s", path)
                    .isEqualTo(writer == null ? new Reply.Done() : writer.lease());
        }
    }
}
