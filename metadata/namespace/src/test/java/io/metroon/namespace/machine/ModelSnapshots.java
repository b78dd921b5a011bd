package io.metroon.namespace.machine;

import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.ModelTree.Node;
import io.metroon.namespace.machine.ModelTree.Refused;
import io.metroon.namespace.machine.ModelTree.Spot;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The model's snapshots: each is a copy of a whole directory. */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class ModelSnapshots implements SnapshotChange.Handler<String> {
    /** The directory that shows them. */
    static final String NAME = ".snapshot";

    private final ModelTree tree;
    private final Map<Object, Taken> ofDirectories = new HashMap<>();

    /** What the last command has restored. */
    private @Nullable Node restored;

    /** Whether the namespace finds the next restore too large for one step, and whether it has no room for one more of these. */
    private boolean large;

    private boolean full;

    /** Whether no restore widens rights, as from the eleventh feature level on. */
    boolean narrow;

    private static final class Taken {
        final TreeMap<String, Node> copies = new TreeMap<>();
        final Map<String, Boolean> held = new HashMap<>();
        long version;
        long time;
    }

    ModelSnapshots(ModelTree tree) {
        this.tree = tree;
    }

    /** Learns what the model doesn't predict from the namespace's reply to the next command. */
    void expect(Reply reply) {
        String refused = reply instanceof Refusal refusal ? refusal.detail() : "";
        full = refused.contains("large restores are still being written");
        large = refused.contains("a new or moved directory")
                || (reply instanceof Reply.Snapshots snapshots && snapshots.restoring() != null);
    }

    private Node own(FilePath path) {
        Node node = tree.existing(path);
        require(node.isDirectory(), ErrorCode.ENOTDIR);
        require(tree.rights.owns(node), ErrorCode.EPERM);
        return node;
    }

    static void require(boolean condition, ErrorCode code) {
        if (!condition) {
            throw new Refused(code);
        }
    }

    private String changed(Taken taken) {
        taken.version = tree.revision;
        taken.time = tree.now;
        return ModelTree.DONE;
    }

    @Override
    public String handle(SnapshotChange.Create create) {
        Node node = own(create.path());
        Taken taken = ofDirectories.computeIfAbsent(node.identity, identity -> new Taken());
        String name = create.name().toString();
        require(!taken.copies.containsKey(name), ErrorCode.EEXIST);
        taken.copies.put(name, node.copy(null));
        taken.held.put(name, create.held());
        return changed(taken);
    }

    private Taken existing(SnapshotChange change) {
        Taken taken = ofDirectories.get(own(change.path()).identity);
        if (taken == null || !taken.copies.containsKey(change.name().toString())) {
            throw new Refused(ErrorCode.ENOENT);
        }
        return taken;
    }

    @Override
    public String handle(SnapshotChange.Alter alter) {
        Taken taken = existing(alter);
        String before = alter.name().toString();
        String after = alter.newName() == null ? before : alter.newName().toString();
        require(after.equals(before) || !taken.copies.containsKey(after), ErrorCode.EEXIST);
        taken.copies.put(after, taken.copies.remove(before));
        boolean held = Boolean.TRUE.equals(taken.held.remove(before));
        taken.held.put(after, alter.held() == null ? held : alter.held());
        return changed(taken);
    }

    @Override
    public String handle(SnapshotChange.Rollback rollback) {
        Node top = tree.existing(rollback.path());
        require(top.isDirectory(), ErrorCode.ENOTDIR);
        require(tree.rights.all(), ErrorCode.EPERM);
        Node then = Objects.requireNonNull(
                existing(rollback).copies.get(rollback.name().toString()));
        return rollBack(top, then, new SnapshotChange.Create(rollback.path(), rollback.kept(), false));
    }

    private void requireFree(SnapshotChange.Create kept) {
        Taken taken = Objects.requireNonNull(ofDirectories.get(own(kept.path()).identity));
        require(!taken.copies.containsKey(kept.name().toString()), ErrorCode.EEXIST);
    }

    private String rollBack(Node now, Node then, SnapshotChange.Create kept) {
        requireFree(kept);
        Map<Object, Node> gone = new HashMap<>();
        collect(now, gone);
        Node back = then.copy(now == tree.root ? null : now.parent);
        identify(back, gone);
        gone.values().forEach(this::requireNone);
        require(!full, ErrorCode.EBUSY);
        handle(kept);
        now.parent.children.replaceAll((name, child) -> child == now ? back : child);
        tree.root = now == tree.root ? back : tree.root;
        restored = back;
        return ModelTree.DONE;
    }

    /** Entries that still have their names stay who they are. So do moved directories, unless the rollback is large. */
    private void identify(Node directory, Map<Object, Node> unclaimed) {
        Node now = Objects.requireNonNull(unclaimed.remove(directory.identity));
        directory.children.forEach((name, child) -> {
            Node there = now.children.get(name);
            boolean stays = there != null && there.identity == child.identity;
            if (child.isDirectory() && unclaimed.containsKey(child.identity) && (stays || !large)) {
                identify(child, unclaimed);
            } else if (!stays) {
                renew(child);
            }
        });
    }

    private static void renew(Node node) {
        node.identity = new Object();
        node.children.values().forEach(ModelSnapshots::renew);
    }

    @Override
    public String handle(SnapshotChange.Restore restore) {
        Node then = tree.source(restore.source(), false);
        require(then.past, ErrorCode.EINVAL);
        boolean inPlace = restore.to() == null;
        Spot to = tree.walk(restore.target(), inPlace && restore.entry().isRoot(), false);
        Node now = to.node();
        SnapshotChange.Create kept = new SnapshotChange.Create(restore.path(), restore.kept(), false);
        if (now == null) {
            tree.rights.needNames(to.directory());
        } else {
            require(inPlace, ErrorCode.EEXIST);
            Node top = ModelTree.there(tree.walkAll(restore.path(), true, false));
            Map<Object, Node> below = new HashMap<>();
            collect(top, below);
            require(below.containsKey(now.identity), ErrorCode.EEXIST);
            require(
                    own(restore.path()) != now || (tree.rights.all() && now.identity == then.identity),
                    ErrorCode.EPERM);
            if (now.isDirectory() && now.identity == then.identity && tree.rights.all()) {
                return rollBack(now, then, kept);
            }
            tree.rights.remove(to.directory(), now);
            requireNoneIn(now);
            tree.rights.removeBelow(now);
            requireFree(kept);
        }
        requireRestorable(then, inPlace);
        if (narrow && now != null && now.isDirectory() && now.identity == then.identity) {
            return rollBack(now, then, kept);
        }
        require(!full, ErrorCode.EBUSY);
        if (now != null) {
            handle(kept);
        }
        Node back = then.copy(null);
        renew(back);
        tree.put(to, back);
        restored = back;
        return ModelTree.DONE;
    }

    private void requireRestorable(Node node, boolean inPlace) {
        tree.rights.restore(node);
        require(inPlace || node.layout == null, ErrorCode.ENODATA);
        node.children.values().forEach(child -> requireRestorable(child, inPlace));
    }

    void adoptVersions(TreeView real) {
        if (restored != null) {
            adoptVersions(real, real.directory(TreeView.ROOT), tree.root, false);
            restored = null;
        }
    }

    private void adoptVersions(TreeView real, Inode inode, Node node, boolean below) {
        boolean adopts = below || node == restored;
        if (adopts) {
            node.version = inode.version();
            node.contentVersion = inode.contentVersion();
        }
        node.children.forEach((name, child) -> {
            Dentry dentry = Objects.requireNonNull(
                    real.lookup(inode.number(), Tester.bytes(name)), "the namespace lacks " + name);
            adoptVersions(real, real.inode(dentry), child, adopts);
        });
    }

    @Override
    public String handle(SnapshotChange.Schedule schedule) {
        throw new IllegalStateException("see ScheduleTest");
    }

    @Override
    public String handle(SnapshotChange.Delete delete) {
        Taken taken = existing(delete);
        String name = delete.name().toString();
        require(!taken.held.getOrDefault(name, false), ErrorCode.EBUSY);
        taken.copies.remove(name);
        taken.held.remove(name);
        return changed(taken);
    }

    /** Refuses to delete a directory with snapshots, or above one. */
    void requireNoneIn(Node node) {
        requireNone(node);
        node.children.values().forEach(this::requireNoneIn);
    }

    private void requireNone(Node node) {
        Taken taken = ofDirectories.get(node.identity);
        require(taken == null || taken.copies.isEmpty(), ErrorCode.EBUSY);
    }

    /** The directory with the snapshots of a directory; null if it has none. */
    @Nullable Node directory(Node of) {
        Taken taken = ofDirectories.get(of.identity);
        if (taken == null || taken.copies.isEmpty() || of.past) {
            return null;
        }
        Node list = new Node(EntryType.DIRECTORY, of, Math.max(taken.version, of.version + 1), taken.time);
        list.identity = of.identity;
        list.mode = of.mode & ~0222;
        list.owner = of.owner;
        list.group = of.group;
        list.xattrs.putAll(of.xattrs);
        Map<Object, Node> today = new HashMap<>();
        collect(tree.root, today);
        mark(list, null, today);
        taken.copies.forEach((name, copy) -> {
            list.children.put(name, copy);
            copy.parent = of.parent;
            mark(copy, null, today);
        });
        return list;
    }

    private static void collect(Node node, Map<Object, Node> found) {
        found.put(node.identity, node);
        node.children.values().forEach(child -> collect(child, found));
    }

    private void mark(Node node, @Nullable Node inItsPlace, Map<Object, Node> today) {
        boolean succeeds =
                narrow && inItsPlace != null && inItsPlace.isDirectory() && inItsPlace.owner.equals(node.owner);
        node.past = true;
        node.today = node.isDirectory() ? today.getOrDefault(node.identity, succeeds ? inItsPlace : null) : null;
        node.children.forEach(
                (name, child) -> mark(child, node.today == null ? null : node.today.children.get(name), today));
    }

    /** For each snapshot by its path: what differs from its directory as it is now. */
    Map<String, Set<String>> differences() {
        Map<String, Set<String>> differences = new TreeMap<>();
        Map<Object, String> today = new HashMap<>();
        addPaths("", tree.root, today);
        Map<Object, Node> nodes = new HashMap<>();
        collect(tree.root, nodes);
        ofDirectories.forEach((identity, taken) -> taken.copies.forEach((name, copy) -> {
            String top = today.getOrDefault(identity, "");
            Node now = Objects.requireNonNull(nodes.get(identity));
            differences.put(top + "/" + NAME + "/" + name, differences(top, copy, now));
        }));
        return differences;
    }

    private static Set<String> differences(String path, Node before, Node after) {
        Map<Object, Node> left = new HashMap<>();
        Map<Object, Node> right = new HashMap<>();
        collect(before, left);
        collect(after, right);
        Map<Object, String> from = new HashMap<>();
        Map<Object, String> to = new HashMap<>();
        addPaths(path, before, from);
        addPaths(path, after, to);
        Map<Object, Node> gone = new HashMap<>();
        Map<Object, Node> made = new HashMap<>();
        Set<String> differences = new TreeSet<>();
        left.forEach((identity, one) -> {
            Node other = right.get(identity);
            if (other == null || !one.isDirectory()) {
                return;
            }
            if (!haveSameAttributes(one, other)
                    || (one.mtime != other.mtime && entries(one).equals(entries(other)))) {
                differences.add("UPDATED " + shown(from, identity) + " " + shown(to, identity));
            }
            one.children.forEach((name, child) -> {
                Node there = other.children.get(name);
                if (there == null || there.identity != child.identity) {
                    gone.put(child.identity, child);
                } else if (!child.isDirectory() && child.version != there.version) {
                    differences.add("UPDATED " + from.get(child.identity) + " " + to.get(child.identity));
                }
            });
            other.children.forEach((name, child) -> {
                Node there = one.children.get(name);
                if (there == null || there.identity != child.identity) {
                    made.put(child.identity, child);
                }
            });
        });
        gone.forEach((identity, one) -> {
            Node other = made.get(identity);
            String ends = from.get(identity) + " " + (other == null ? null : to.get(identity));
            differences.add((other == null ? "DELETED " : "MOVED ") + ends);
            if (other != null
                    && !one.isDirectory()
                    && (one.contentVersion != other.contentVersion
                            || one.mtime != other.mtime
                            || !haveSameAttributes(one, other))) {
                differences.add("UPDATED " + ends);
            }
        });
        made.keySet().removeAll(gone.keySet());
        made.keySet().forEach(identity -> differences.add("CREATED null " + to.get(identity)));
        return differences;
    }

    private static boolean haveSameAttributes(Node one, Node other) {
        return one.mode == other.mode
                && one.owner.equals(other.owner)
                && one.group.equals(other.group)
                && one.xattrs.equals(other.xattrs);
    }

    private static Map<String, Object> entries(Node directory) {
        Map<String, Object> entries = new HashMap<>();
        directory.children.forEach((name, child) -> entries.put(name, child.identity));
        return entries;
    }

    private static String shown(Map<Object, String> paths, Object identity) {
        String path = paths.getOrDefault(identity, "");
        return path.isEmpty() ? "/" : path;
    }

    private static void addPaths(String path, Node node, Map<Object, String> paths) {
        paths.put(node.identity, path);
        node.children.forEach((name, child) -> addPaths(path + "/" + name, child, paths));
    }

    /** Every snapshot: its path, and a line for each entry in it. */
    Map<String, Map<String, String>> lines() {
        Map<String, Map<String, String>> lines = new TreeMap<>();
        addLines("", tree.root, lines);
        return lines;
    }

    private void addLines(String path, Node node, Map<String, Map<String, String>> lines) {
        Taken taken = ofDirectories.get(node.identity);
        if (taken != null) {
            taken.copies.forEach((name, copy) -> {
                String top = path + "/" + NAME + "/" + name;
                lines.put(top, ModelTree.lines(top, copy));
            });
        }
        node.children.forEach((name, child) -> addLines(path + "/" + name, child, lines));
    }
}
