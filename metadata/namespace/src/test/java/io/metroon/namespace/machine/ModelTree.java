package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.restore.Restores;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.TreeView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of the namespace: objects that refer to each other. Shares only the commands with it, and answers each
 * with {@link #DONE} or the name of an error code.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class ModelTree implements Command.Handler<String> {
    /** The result of a command that isn't refused. */
    public static final String DONE = "done";
    /** The end of a symlink's text that requires a directory. */
    private static final String SLASH = "/";

    static final class Node {
        final EntryType type;
        final TreeMap<String, Node> children = new TreeMap<>();
        /** Stays the same when a refusal restores the tree. */
        Object identity = new Object();

        Node parent;
        long version;
        long contentVersion;
        long mtime;
        int mode;
        String owner = "root";
        String group = "root";
        long size;
        byte @Nullable [] content = {};
        boolean chunked;
        byte @Nullable [] layout;

        String target = "";

        final TreeMap<String, String> xattrs = new TreeMap<>();
        /** Whether it is in a snapshot. */
        boolean past;
        /** A directory in a snapshot as it is now; null if it was deleted. */
        @Nullable Node today;

        Node(EntryType type, @Nullable Node parent, long version, long mtime) {
            this.type = type;
            this.parent = parent == null ? this : parent;
            this.version = version;
            this.contentVersion = version;
            this.mtime = mtime;
            this.mode = type == EntryType.FILE ? 0644 : type == EntryType.DIRECTORY ? 0755 : 0777;
        }

        boolean isDirectory() {
            return type == EntryType.DIRECTORY;
        }

        Node copy(@Nullable Node newParent) {
            Node copy = new Node(type, newParent, version, mtime);
            copy.identity = identity;
            copy.contentVersion = contentVersion;
            copy.mode = mode;
            copy.owner = owner;
            copy.group = group;
            copy.size = size;
            copy.content = content;
            copy.chunked = chunked;
            copy.layout = layout;
            copy.target = target;
            copy.xattrs.putAll(xattrs);
            children.forEach((name, child) -> copy.children.put(name, child.copy(copy)));
            return copy;
        }
    }

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final ErrorCode code;

        Refused(ErrorCode code) {
            super(code.name(), null, false, false);
            this.code = code;
        }
    }

    record Spot(
            Node directory, @Nullable String name, @Nullable Node node) {}

    /**
     * Where a replayed reply is looked for.
     *
     * @param path of the entry that the last command replied with
     * @param follow whether it is no symlink
     */
    public record Seen(FilePath path, boolean follow) {}

    private record Step(String name, boolean written) {}

    final Limits limits;
    Node root = new Node(EntryType.DIRECTORY, null, 0, 0);
    private final ModelAccounts accounts = new ModelAccounts(this);
    private final ModelSnapshots snapshots = new ModelSnapshots(this);
    private final ModelTrash trash = new ModelTrash(this);
    ModelRights rights = ModelRights.SYSTEM;
    private @Nullable Seen seen;
    private boolean lastWritten;
    private boolean posix;
    private boolean largeXattrs;
    private boolean inodeConditions;
    private boolean snapshotLinks;
    /** Whether a path is resolved for a change, and so may not lead into a snapshot. */
    private boolean changing;
    /** The identities of the entries whose inode numbers it has learnt. */
    private final Map<Long, Object> numbered = new HashMap<>();

    private Spot entered = new Spot(root, null, root);
    long revision;
    long now;

    /** A tree with only a root. */
    public ModelTree(Limits limits) {
        this.limits = limits;
    }

    /** Sets revision and time of the next command. */
    public void at(long revisionNow, long stampMillis) {
        revision = revisionNow;
        now = TimeUnit.MILLISECONDS.toNanos(stampMillis);
    }

    /** Sets the time of the log clock, by which tokens expire. */
    public void clock(long logClockMillis) {
        accounts.clockMillis = logClockMillis;
        trash.clockMillis = logClockMillis;
    }

    /** To be called after a command. The model doesn't predict the versions of restored entries, so it takes those of the namespace. */
    public void adoptVersions(Namespace namespace) {
        View view = namespace.state().view();
        snapshots.adoptVersions(new TreeView(view, Restores.of(view).entries(view, Overlay.NOW)));
    }

    /** To be called before a command, with the namespace's reply. The model doesn't predict which restores are large. */
    public void expect(Reply reply) {
        snapshots.expect(reply);
    }

    /** To be called with a fresh stat, before a condition names its inode. The model has no numbers. */
    public void learnNumber(Stat stat) {
        numbered.put(stat.inode(), there(walk(stat.path(), false, false)).identity);
    }

    /** What the last command replied with; null for nothing. */
    public @Nullable Seen seen() {
        return seen;
    }

    /** The result of a command that is replayed to a caller. */
    public String again(Caller caller, @Nullable Seen first) {
        if (first == null) {
            return DONE;
        }
        rights = accounts.admit(caller, true);
        try {
            String found = ask(() -> walk(first.path(), first.follow(), false).toString());
            return found.equals(ErrorCode.EACCES.name()) ? found : DONE;
        } finally {
            rights = ModelRights.SYSTEM;
        }
    }

    String saw(FilePath path, Node node) {
        seen = new Seen(path, node.type != EntryType.SYMLINK);
        return DONE;
    }

    /** Executes a command other than a batch. Returns {@link #DONE} or the name of an error code. */
    public String run(Command command) {
        return run(command, true);
    }

    private String run(Command command, boolean keep) {
        Node before = root.copy(null);
        List<ModelTrash.Item> deleted = new ArrayList<>(trash.items);
        seen = null;
        changing = true;
        String result = ask(() -> command.dispatch(this));
        changing = false;
        if (!keep || !result.equals(DONE)) {
            root = before;
            trash.items = deleted;
        }
        return result;
    }

    /** The same without an effect, for a command that takes no snapshot. */
    public String predict(Command command) {
        return run(command, false);
    }

    /** Whether the sender of a command is let in: {@link #DONE} or the name of an error code. */
    public String admit(Command command) {
        boolean housekeeping = command instanceof Command.Reclaim
                || command instanceof Command.RaiseLevel
                || (command instanceof Command.Trash of && of.change() instanceof TrashChange.MakeRoom);
        Caller caller = command instanceof Command.As as ? as.caller() : null;
        return ask(() -> {
            if (!housekeeping) {
                accounts.admit(caller, true);
            }
            return DONE;
        });
    }

    /** Answers one of the following questions with the rights of a caller; of the system if there is none. */
    public String ask(@Nullable Caller caller, Function<ModelTree, String> question) {
        try {
            return ask(() -> {
                rights = accounts.admit(caller, false);
                return question.apply(this);
            });
        } finally {
            rights = ModelRights.SYSTEM;
        }
    }

    /** The attributes of an entry as in {@link #line(Stat)}, or the name of an error code. */
    public String stat(FilePath path, boolean follow) {
        return ask(() -> {
            Node node = there(walk(path, follow, false));
            return line(node, rights.may(node, "r"));
        });
    }

    /** Whether only a symlink leads a path into a snapshot, as far as the feature level tells. It must lead to an entry. */
    boolean isLinkedIntoSnapshot(FilePath path, boolean follow) {
        return snapshotLinks
                && there(walk(path, follow, false)).past
                && !path.names().contains(Name.of(ModelSnapshots.NAME));
    }

    boolean isChunked(FilePath file) {
        return existing(file).chunked;
    }

    /** The names in a directory, or the name of an error code. */
    public String names(FilePath path) {
        return ask(() -> {
            Node node = there(walk(path, true, false));
            if (!node.isDirectory()) {
                return refuse(ErrorCode.ENOTDIR);
            }
            rights.needList(node);
            return node.children.navigableKeySet().toString();
        });
    }

    /** The bytes of a file, or the name of an error code. */
    public String content(FilePath path) {
        return ask(() -> {
            Node node = there(walk(path, true, false));
            if (node.isDirectory()) {
                return refuse(ErrorCode.EISDIR);
            }
            rights.need(node, "r");
            return node.content == null ? refuse(ErrorCode.ENODATA) : Arrays.toString(node.content);
        });
    }

    private static String ask(Supplier<String> question) {
        try {
            return question.get();
        } catch (Refused e) {
            return e.code.name();
        }
    }

    // Path lookup: a list of remaining steps, in front of which the text of a symlink is inserted.

    /** The identity of an entry, for a token that is limited to it; null for the root, which is no limit. */
    @Nullable Object limitAt(FilePath path) {
        Node node = there(walk(path, true, false));
        return node == root ? null : node.identity;
    }

    /** Outside the limit of a token, nothing tells what is there. */
    Spot walk(FilePath path, boolean follow, boolean makeParents) {
        entered = new Spot(root, null, root);
        try {
            Spot spot = walkAll(path, follow, makeParents);
            if (rights.covers(spot.directory(), spot.node())) {
                return spot;
            }
        } catch (Refused e) {
            if (rights.covers(entered.directory(), entered.node())) {
                throw e;
            }
        }
        throw new Refused(ErrorCode.EACCES);
    }

    /** The entry that a command copies, which may be in a snapshot. */
    Node source(FilePath path, boolean follow) {
        changing = false;
        try {
            return there(walk(path, follow, false));
        } finally {
            changing = true;
        }
    }

    Spot walkAll(FilePath path, boolean follow, boolean makeParents) {
        Deque<Step> todo = new ArrayDeque<>();
        path.names().forEach(name -> todo.add(new Step(name.toString(), true)));
        Spot spot = new Spot(root, null, root);
        int links = 0;
        while (!todo.isEmpty()) {
            Step step = todo.pop();
            Node at = spot.node();
            if (at == null && makeParents && spot.name() != null && lastWritten) {
                at = create(spot, EntryType.DIRECTORY, Attributes.NONE);
            }
            if (at == null) {
                throw new Refused(ErrorCode.ENOENT);
            }
            if (!at.isDirectory()) {
                throw new Refused(ErrorCode.ENOTDIR);
            }
            if (!step.name().equals(SLASH)) {
                rights.need(at, "x");
                entered = spot;
            }
            spot = enter(at, step.name());
            lastWritten = step.written();
            boolean last = todo.isEmpty() && step.written();
            if (spot.node() != null && spot.node().type == EntryType.SYMLINK && (follow || !last)) {
                if (++links > limits.linksFollowedMax()) {
                    throw new Refused(ErrorCode.ELOOP);
                }
                List<Step> more = steps(spot.node());
                Collections.reverse(more);
                more.forEach(todo::push);
                Node start = spot.node().target.startsWith("/") ? root : spot.directory();
                spot = new Spot(start, null, start);
            }
        }
        return spot;
    }

    private static List<Step> steps(Node link) {
        List<Step> steps = new ArrayList<>();
        for (String part : link.target.split("/", -1)) {
            if (!part.isEmpty()) {
                steps.add(new Step(part, false));
            }
        }
        if (link.target.endsWith("/")) {
            steps.add(new Step(SLASH, false));
        }
        return steps;
    }

    private Spot enter(Node directory, String name) {
        if (name.equals(ModelSnapshots.NAME)) {
            ModelSnapshots.require(!changing, ErrorCode.EPERM);
            return new Spot(directory, name, snapshots.directory(directory));
        }
        return switch (name) {
            case ".", SLASH -> new Spot(directory, null, directory);
            case ".." -> new Spot(directory.parent, null, directory.parent);
            default -> new Spot(directory, name, directory.children.get(name));
        };
    }

    /** An entry for a change; symlinks are followed. */
    Node existing(FilePath path) {
        return there(walk(path, true, false));
    }

    static Node there(Spot spot) {
        if (spot.node() == null) {
            throw new Refused(ErrorCode.ENOENT);
        }
        return spot.node();
    }

    // Changing

    void touch(Node node) {
        node.version = Math.max(revision, node.version + 1);
    }

    private void names(Node directory) {
        touch(directory);
        directory.mtime = now;
    }

    private void bytes(Node node) {
        node.contentVersion = node.version;
        node.mtime = now;
    }

    private Node create(Spot spot, EntryType type, Attributes attributes) {
        Node node = new Node(type, spot.directory(), revision, now);
        rights.own(spot.directory(), node, attributes);
        put(spot, node);
        return node;
    }

    void put(Spot spot, Node node) {
        node.parent = spot.directory();
        spot.directory().children.put(spot.name(), node);
        names(spot.directory());
    }

    private void check(Condition condition, @Nullable Node node) {
        List<Condition.Tag> wanted = condition.ifMatch();
        if (wanted != null && wanted.stream().noneMatch(tag -> has(node, tag))) {
            throw new Refused(ErrorCode.ECONDITION);
        }
        List<Condition.Tag> unwanted = condition.ifNoneMatch();
        if (unwanted != null && unwanted.stream().anyMatch(tag -> has(node, tag))) {
            throw new Refused(unwanted.contains(Condition.Tag.ANY) ? ErrorCode.EEXIST : ErrorCode.ECONDITION);
        }
    }

    private boolean has(@Nullable Node node, Condition.Tag tag) {
        if (node == null || tag.equals(Condition.Tag.ANY)) {
            return node != null;
        }
        return node.identity == numbered.get(tag.inode())
                && (tag.version() == Condition.Tag.ANY_VERSION
                        ? inodeConditions
                        : tag.version() == (tag.content() ? node.contentVersion : node.version));
    }

    private void set(Node node, Attributes attributes, boolean existed) {
        boolean truncates = posix
                && existed
                && node.layout == null
                && attributes.layout() == null
                && (node.chunked || node.content != null);
        if (attributes.layout() != null) {
            node.layout = attributes.layout().value();
            bytes(node);
        }
        if (attributes.size() != null && attributes.size() != node.size) {
            resize(node, attributes.size(), truncates);
        }
        attributes.xattrs().forEach((name, setting) -> {
            if (setting.value() == null) {
                node.xattrs.remove(name);
            } else {
                node.xattrs.put(name, new String(setting.value(), StandardCharsets.UTF_8));
            }
        });
        int xattrBytes = node.xattrs.entrySet().stream()
                .mapToInt(xattr -> xattr.getKey().length() + xattr.getValue().length())
                .sum();
        if (!attributes.xattrs().isEmpty() && xattrBytes > limits.xattrBytesMax() * (largeXattrs ? 17 : 16) / 16) {
            throw new Refused(ErrorCode.E2BIG);
        }
        node.mode = attributes.mode() == null ? node.mode : attributes.mode();
        node.owner = attributes.owner() == null ? node.owner : attributes.owner();
        node.mtime = attributes.mtimeNanos() == null ? node.mtime : attributes.mtimeNanos();
    }

    private void resize(Node node, long size, boolean truncates) {
        boolean here = node.content != null && node.size > 0;
        if (size == 0) {
            node.content = new byte[0];
            node.chunked = false;
        } else if (truncates) {
            node.chunked |= size > limits.contentBytesMax();
            node.content = node.content == null ? null : Arrays.copyOf(node.content, (int) size);
        } else if (node.chunked) {
            throw new Refused(ErrorCode.EINVAL);
        } else if (!here) {
            node.content = null;
        } else if (size <= limits.contentBytesMax()) {
            node.content = Arrays.copyOf(node.content, (int) size);
        } else if (node.layout != null) {
            node.content = null;
        } else {
            throw new Refused(ErrorCode.EFBIG);
        }
        node.size = size;
        bytes(node);
    }

    @Override
    public String handle(Command.Create create) {
        Spot spot = walk(create.path(), false, create.parents());
        if (spot.node() != null) {
            check(create.condition(), spot.node());
            boolean keep = create.ifExists() == Command.IfExists.KEEP && spot.node().type == create.type();
            return keep ? saw(create.path(), spot.node()) : refuse(ErrorCode.EEXIST);
        }
        check(create.condition(), null);
        Node node = new Node(create.type(), spot.directory(), revision, now);
        rights.own(spot.directory(), node, create.attributes());
        int mode = node.mode;
        node.target = create.target() == null ? "" : new String(create.target(), StandardCharsets.UTF_8);
        set(node, create.attributes(), false);
        node.mode = rights.system() ? node.mode : mode;
        spot.directory().children.put(spot.name(), node);
        names(spot.directory());
        return saw(create.path(), node);
    }

    private static String refuse(ErrorCode code) {
        throw new Refused(code);
    }

    @Override
    public String handle(Command.RaiseLevel raiseLevel) {
        posix |= Feature.POSIX.isIn(raiseLevel.level());
        largeXattrs |= Feature.LARGE_XATTRS.isIn(raiseLevel.level());
        inodeConditions |= Feature.INODE_CONDITIONS.isIn(raiseLevel.level());
        snapshotLinks |= Feature.SNAPSHOT_LINKS.isIn(raiseLevel.level());
        trash.enabled |= Feature.TRASH.isIn(raiseLevel.level());
        snapshots.narrow |= Feature.STRICT_RIGHTS.isIn(raiseLevel.level());
        return DONE;
    }

    @Override
    public String handle(Command.OnVersions command) {
        throw new UnsupportedOperationException("VersionsModelTest has the model of versions");
    }

    @Override
    public String handle(Command.Trash command) {
        return command.change().dispatch(trash);
    }

    @Override
    public String handle(Command.Account account) {
        return account.change().dispatch(accounts);
    }

    @Override
    public String handle(Command.Snapshot snapshot) {
        return snapshot.change().dispatch(snapshots);
    }

    @Override
    public String handle(Command.PutContent put) {
        if (put.content().length > limits.contentBytesMax()) {
            return refuse(ErrorCode.EFBIG);
        }
        Node node = written(put.path(), put.condition());
        node.content = put.content();
        node.chunked = false;
        node.size = put.content().length;
        bytes(node);
        return saw(put.path(), node);
    }

    private Node written(FilePath path, Condition condition) {
        Spot spot = walk(path, true, false);
        Node node = spot.node();
        if (node != null && node.isDirectory()) {
            throw new Refused(ErrorCode.EISDIR);
        }
        check(condition, node);
        if (node == null) {
            return create(spot, EntryType.FILE, Attributes.NONE);
        }
        rights.need(node, "w");
        node.mode = rights.afterwards(node, node.mode, true, false);
        touch(node);
        return node;
    }

    @Override
    public String handle(Command.PutChunks put) {
        Node node = written(put.path(), put.condition());
        node.content = null;
        node.chunked = true;
        node.size = put.chunks().stream().mapToLong(Chunk::length).sum();
        bytes(node);
        return saw(put.path(), node);
    }

    @Override
    public String handle(Command.StageChunks stage) {
        return DONE;
    }

    @Override
    public String handle(Command.Link link) {
        throw new IllegalStateException("see ModelFiles for links, writes in place and leases");
    }

    @Override
    public String handle(Command.Write write) {
        throw new IllegalStateException("see ModelFiles for links, writes in place and leases");
    }

    @Override
    public String handle(Command.Lease lease) {
        throw new IllegalStateException("see ModelFiles for links, writes in place and leases");
    }

    @Override
    public String handle(Command.OnObjects onObjects) {
        throw new IllegalStateException("see ObjectsTest for objects");
    }

    @Override
    public String handle(Command.SetQuota setQuota) {
        throw new IllegalStateException("see QuotaTest for quotas");
    }

    @Override
    public String handle(Command.SetAttributes change) {
        Node node = there(walk(change.path(), change.follow(), false));
        if (change.mustBeDirectory() && !node.isDirectory()) {
            return refuse(ErrorCode.ENOTDIR);
        }
        boolean file = node.type == EntryType.FILE;
        if (!file && (change.attributes().size() != null || change.attributes().layout() != null)) {
            return refuse(ErrorCode.EINVAL);
        }
        check(change.condition(), node);
        Attributes wanted = change.attributes();
        if (!wanted.equals(Attributes.NONE)) {
            rights.set(node, wanted);
            int before = node.mode;
            boolean written = wanted.size() != null || wanted.layout() != null;
            touch(node);
            Attributes all = ModelRights.inStep(node, wanted);
            set(node, all, true);
            node.mode = rights.afterwards(node, before, written, all.mode() != null);
        }
        return saw(change.path(), node);
    }

    @Override
    public String handle(Command.Delete delete) {
        Spot spot = walk(delete.path(), false, false);
        if (spot.name() == null) {
            return refuse(ErrorCode.EBUSY);
        }
        Node node = there(spot);
        rights.remove(spot.directory(), node);
        if (delete.mustBeDirectory() && !node.isDirectory()) {
            return refuse(ErrorCode.ENOTDIR);
        }
        check(delete.condition(), node);
        snapshots.requireNoneIn(node);
        if (delete.recursive()) {
            rights.removeBelow(node);
        }
        if (!node.children.isEmpty() && !delete.recursive()) {
            return refuse(ErrorCode.ENOTEMPTY);
        }
        trash.add(delete.path(), node);
        spot.directory().children.remove(spot.name());
        names(spot.directory());
        return DONE;
    }

    @Override
    public String handle(Command.Rename rename) {
        Spot from = walk(rename.from(), false, false);
        Node moved = there(from);
        if (from.name() == null) {
            return refuse(ErrorCode.EBUSY);
        }
        Spot to = walk(rename.to(), false, false);
        if (to.name() == null) {
            return refuse(ErrorCode.EBUSY);
        }
        if (rename.fromVersion() != null && rename.fromVersion() != moved.version) {
            return refuse(ErrorCode.ECONDITION);
        }
        if (rename.toVersion() != null && (to.node() == null || rename.toVersion() != to.node().version)) {
            return refuse(ErrorCode.ECONDITION);
        }
        String done = switch (rename.mode()) {
            case NOREPLACE -> to.node() != null ? refuse(ErrorCode.EEXIST) : move(from, to);
            case REPLACE -> replace(from, to);
            case EXCHANGE -> to.node() == null ? refuse(ErrorCode.ENOENT) : exchange(from, to);
            case OVERWRITE -> overwrite(from, to, rename.to());
        };
        saw(rename.to(), moved);
        return done;
    }

    private String replace(Spot from, Spot to) {
        Node moved = there(from);
        Node other = to.node();
        if (moved == other) {
            return DONE;
        }
        requireOutside(moved, to.directory());
        rights.move(from.directory(), moved, to.directory(), other, false);
        if (other != null && moved.isDirectory() && !other.isDirectory()) {
            return refuse(ErrorCode.ENOTDIR);
        }
        if (other != null && !moved.isDirectory() && other.isDirectory()) {
            return refuse(ErrorCode.EISDIR);
        }
        if (other != null && !other.children.isEmpty()) {
            return refuse(ErrorCode.ENOTEMPTY);
        }
        if (other != null) {
            snapshots.requireNoneIn(other);
        }
        return relocate(from, to);
    }

    private String overwrite(Spot from, Spot to, FilePath path) {
        if (to.node() == null || to.node() == there(from)) {
            return replace(from, to);
        }
        requireOutside(there(from), to.directory());
        requireOutside(to.node(), from.directory());
        rights.move(from.directory(), there(from), to.directory(), to.node(), false);
        rights.removeBelow(to.node());
        snapshots.requireNoneIn(to.node());
        trash.add(path, to.node());
        return relocate(from, to);
    }

    private String move(Spot from, Spot to) {
        requireOutside(there(from), to.directory());
        rights.move(from.directory(), there(from), to.directory(), null, false);
        return relocate(from, to);
    }

    private String relocate(Spot from, Spot to) {
        Node moved = there(from);
        from.directory().children.remove(from.name());
        to.directory().children.put(to.name(), moved);
        moved.parent = to.directory();
        touch(moved);
        parentsOf(from, to);
        return DONE;
    }

    private String exchange(Spot from, Spot to) {
        Node moved = there(from);
        Node other = there(to);
        if (moved == other) {
            return DONE;
        }
        requireOutside(moved, to.directory());
        requireOutside(other, from.directory());
        rights.move(from.directory(), moved, to.directory(), other, true);
        from.directory().children.put(from.name(), other);
        to.directory().children.put(to.name(), moved);
        moved.parent = to.directory();
        other.parent = from.directory();
        touch(moved);
        touch(other);
        parentsOf(from, to);
        return DONE;
    }

    private void parentsOf(Spot from, Spot to) {
        names(from.directory());
        if (to.directory() != from.directory()) {
            names(to.directory());
        }
    }

    private void requireOutside(Node moved, Node directory) {
        for (Node at = directory; ; at = at.parent) {
            if (at == moved && moved.isDirectory()) {
                throw new Refused(ErrorCode.EINVAL);
            }
            if (at == root) {
                return;
            }
        }
    }

    @Override
    public String handle(Command.Copy copy) {
        Node source = source(copy.from(), copy.follow());
        rights.need(source, source.type == EntryType.SYMLINK ? "" : "r");
        if (source.type == EntryType.FILE && source.content == null && !source.chunked) {
            return refuse(ErrorCode.ENODATA);
        }
        Spot to = walk(copy.to(), false, false);
        Node node = to.node();
        // Read before the copy is created, which changes the time if a directory is copied into itself.
        long mtime = source.mtime;
        if (node != null && (!copy.overwrite() || source.type != EntryType.FILE || node.type != EntryType.FILE)) {
            return refuse(ErrorCode.EEXIST);
        }
        if (node != null) {
            rights.need(node, "w");
        }
        if (node == source) {
            return saw(copy.to(), node);
        }
        boolean owned = true;
        // An overwritten file keeps its access control list.
        String list = node == null ? source.xattrs.get(Acl.ACCESS) : node.xattrs.get(Acl.ACCESS);
        if (node == null) {
            node = create(to, source.type, Attributes.NONE);
            rights.ownCopy(to.directory(), node, source);
            node.target = source.target;
        } else {
            owned = rights.owns(node);
            node.mode = rights.afterwards(node, node.mode, true, false);
            touch(node);
        }
        if (source.type == EntryType.FILE) {
            node.content = source.content;
            node.chunked = source.chunked;
            node.size = source.size;
            bytes(node);
        }
        node.xattrs.clear();
        node.xattrs.putAll(source.xattrs);
        node.xattrs.remove(Acl.ACCESS);
        if (list != null) {
            node.xattrs.put(Acl.ACCESS, list);
        }
        node.mtime = owned ? mtime : now;
        return saw(copy.to(), node);
    }

    @Override
    public String handle(Command.As as) {
        rights = accounts.admit(as.caller(), true);
        try {
            return as.command().dispatch(this);
        } finally {
            rights = ModelRights.SYSTEM;
        }
    }

    @Override
    public String handle(Command.Lock lock) {
        throw new IllegalStateException("see LockModelTest for locks");
    }

    @Override
    public String handle(Command.RefreshLock refreshLock) {
        throw new IllegalStateException("see LockModelTest for locks");
    }

    @Override
    public String handle(Command.Unlock unlock) {
        throw new IllegalStateException("see LockModelTest for locks");
    }

    /** Knows the conditions on tags. LockModelTest has the locks. */
    @Override
    public String handle(Command.Guarded guarded) {
        Guard guard = guarded.guard();
        boolean holds = (guard.anyOf().isEmpty() || guard.anyOf().stream().anyMatch(this::holds))
                && (guard.required() == null || holds(guard.required()));
        return holds ? guarded.command().dispatch(this) : refuse(ErrorCode.ECONDITION);
    }

    private boolean holds(Guard.Alternative alternative) {
        Node node = reached(alternative.path());
        return alternative.allOf().stream()
                .allMatch(term -> has(node, Objects.requireNonNull(term.tag())) != term.negated());
    }

    /** To a guard, an entry that the caller can't reach is missing. */
    private @Nullable Node reached(FilePath path) {
        try {
            return walk(path, true, false).node();
        } catch (Refused e) {
            return null;
        }
    }

    @Override
    public String handle(Command.Transaction transaction) {
        transaction.commands().forEach(command -> command.dispatch(this));
        return DONE;
    }

    @Override
    public String handle(Command.Batch batch) {
        throw new IllegalStateException("run the items of a batch separately");
    }

    @Override
    public String handle(Command.Reclaim reclaim) {
        trash.expire();
        return DONE;
    }

    /** One line for each entry, with all its attributes and bytes. */
    Map<String, String> lines() {
        return lines("", root);
    }

    /** The same for a directory, as if it had another path. */
    public Map<String, String> lines(FilePath directory, String shownAs) {
        return lines(shownAs, existing(directory));
    }

    /** The same for each snapshot, by its path. */
    Map<String, Map<String, String>> snapshotLines() {
        return snapshots.lines();
    }

    /** What differs between each snapshot, by its path, and the directory as it is now. */
    Map<String, Set<String>> differences() {
        return snapshots.differences();
    }

    static Map<String, String> lines(String path, Node top) {
        Map<String, String> lines = new TreeMap<>();
        addLines(path, top, lines);
        return lines;
    }

    private static void addLines(String path, Node node, Map<String, String> lines) {
        String bytes = node.content == null ? "absent" : Arrays.toString(node.content);
        lines.put(path + "/", line(node, true) + " " + (node.type == EntryType.FILE ? bytes : ""));
        node.children.forEach((name, child) -> addLines(path + "/" + name, child, lines));
    }

    /** Without the right to read an entry, only its access control list is shown of what is attached to it. */
    private static String line(Node node, boolean readable) {
        Map<String, String> xattrs = new TreeMap<>(node.xattrs);
        xattrs.keySet().removeIf(name -> !readable && !name.equals(Acl.ACCESS));
        long size = node.type == EntryType.SYMLINK ? node.target.length() : node.size;
        return line(
                        node.type,
                        size,
                        node.mode,
                        node.owner + ':' + node.group,
                        node.mtime,
                        node.version,
                        node.contentVersion)
                + " " + node.target + " " + xattrs + " " + Arrays.toString(readable ? node.layout : null);
    }

    /** The attributes in a reply of the namespace, in the format of the model. */
    public static String line(Stat stat) {
        String target = stat.target() == null ? "" : new String(stat.target(), StandardCharsets.UTF_8);
        Map<String, String> xattrs = new TreeMap<>();
        stat.xattrs().forEach((name, value) -> xattrs.put(name, new String(value, StandardCharsets.UTF_8)));
        xattrs.remove(ObjectAcl.WITHHELD_MARK);
        return line(
                        stat.type(),
                        stat.size(),
                        stat.mode(),
                        stat.owner() + ':' + stat.group(),
                        stat.mtimeNanos(),
                        stat.version(),
                        stat.contentVersion())
                + " " + target + " " + xattrs + " " + Arrays.toString(stat.layout());
    }

    private static String line(
            EntryType type, long size, int mode, String owner, long mtime, long version, long content) {
        return type + " " + size + " " + mode + " " + owner + " " + mtime + " v" + version + " c" + content;
    }

    @Override
    public String handle(Command.Content content) {
        throw new IllegalStateException("see PackingTest");
    }
}
