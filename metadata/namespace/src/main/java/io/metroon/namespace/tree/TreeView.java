package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The file tree at one revision, for one caller. It has no way to change anything. As thread-safe as its view. */
@SuppressWarnings("ReferenceEquality") // identity is meant
public class TreeView {
    /** The root's inode. */
    public static final long ROOT = Counters.ROOT_INODE;

    private final View view;

    /** The rows of entries; not those of the view while a restore is pending. */
    private final View entries;

    private Principal principal = Principal.SYSTEM;
    private @Nullable Successors successors;

    public TreeView(View view) {
        this(view, view);
    }

    public TreeView(View view, View entries) {
        this.view = view;
        this.entries = entries;
    }

    /** The restores that are pending. */
    public Overlay overlay() {
        return Overlay.NONE;
    }

    /** This tree with their results. For one query. */
    public final TreeView withOverlay() {
        TreeView shown = new TreeView(view, entries == view ? overlay().entries(view, Overlay.NOW) : entries);
        shown.serve(principal);
        return shown;
    }

    /** Whether this is the newest tree, read from its own rows. */
    public final boolean isPlain() {
        return this == newest() && entries == view;
    }

    /** The directory {@code .snapshot} of a directory; null if this tree shows none there. */
    public @Nullable TreeView snapshotsOf(long directory) {
        return null;
    }

    /** The tree in which the entry with a name is, if this one is a directory {@code .snapshot}; otherwise this one. */
    public TreeView below(byte[] name) {
        return this;
    }

    /** Sets who sends the commands and queries from here on. */
    public final void serve(Principal next) {
        principal = next;
        successors = null;
    }

    /** Who sends the current command or query. */
    public final Principal principal() {
        return principal;
    }

    /** The rows. */
    public final View view() {
        return view;
    }

    /** The rows of entries, with the results of restores. */
    public final View entries() {
        return entries;
    }

    /** The current tree; another one if this is that of a snapshot. */
    public TreeView today() {
        return this;
    }

    /** The parent of a directory. */
    public long parent(long directory) {
        return directory(directory).parent();
    }

    /** The tree in which the parent of a directory is. */
    public TreeView above(long directory) {
        return this;
    }

    /** Whether a directory is another one, or below it. */
    public boolean isWithin(long directory, long other) {
        long at = directory;
        while (at != other && at != ROOT) {
            at = directory(at).parent();
        }
        return at == other;
    }

    /** Whether a directory was deleted itself, and is in the trash or waits to be freed. */
    public final boolean isDetached(long directory) {
        return view.contains(new TreeKey.Detached(directory)) || view.contains(new TreeKey.Trashed(directory));
    }

    /** Whether a directory is at or below one that can be undeleted. */
    public final boolean isInTrash(long directory) {
        long at = directory;
        while (at != ROOT && !isDetached(at)) {
            Inode inode = find(at);
            at = inode == null ? ROOT : inode.parent();
        }
        return view.contains(new TreeKey.Trashed(at));
    }

    /** Whether a directory is at or below another one, and nothing between them is detached. */
    public final boolean isAttached(long directory, long top) {
        long at = directory;
        while (at != top) {
            Inode inode = at == ROOT || isDetached(at) ? null : find(at);
            if (inode == null) {
                return false;
            }
            at = inode.parent();
        }
        return true;
    }

    /** Whether a path leads to a directory. One that an unwritten restore removes is still attached, but has no name. */
    public final boolean hasPath(long directory) {
        if (!overlay().isPending()) {
            return isAttached(directory, ROOT);
        }
        long at = directory;
        while (at != ROOT) {
            Inode inode = find(at);
            if (inode == null || nameOf(inode) == null) {
                return false;
            }
            at = inode.parent();
        }
        return true;
    }

    /** Whether a directory other than the root has a name in its parent. */
    public final boolean isLinked(Inode directory) {
        // One of the first feature level doesn't know its name, which takes a search.
        return (directory.name() == null && entries == view)
                ? !isDetached(directory.number())
                : nameOf(directory) != null;
    }

    /** The tree with the rights that are in force. */
    public final TreeView newest() {
        TreeView newest = principal.newest();
        return newest == null ? today() : newest;
    }

    /** Which directories of the {@link #newest} tree stand for those of this one. */
    final Successors successors() {
        if (successors == null) {
            successors = new Successors(this, newest());
        }
        return successors;
    }

    /** The attributes of a directory's {@linkplain Successors successor}, without other extended ones than its list; its own if it has none. */
    public final Stat successorStat(FilePath path, Inode directory) {
        Inode successor = newest() == this ? null : successors().of(directory);
        if (successor == null) {
            return stat(path, directory);
        }
        byte[] list = newest().xattrs(successor).get(Acl.ACCESS);
        return successor.stat(path, list == null ? Map.of() : Map.of(Acl.ACCESS, list), null);
    }

    /** The {@link FeatureLevel} whose rules apply: that in force for a command, the newest for a reader. */
    public final int level() {
        return today().view instanceof Rows rows ? rows.counters().level() : FeatureLevel.NEWEST;
    }

    public final boolean has(Feature feature) {
        return feature.isIn(level());
    }

    /** Whether {@code .snapshot} stands for the snapshots of a directory, so that no entry can have this name. */
    boolean reservesSnapshots() {
        return false;
    }

    /** Whether the current command has the rights of S3: see {@link Permissions#ofObjects}. */
    boolean changesObjects() {
        return false;
    }

    /** What the current caller may do. */
    public final Permissions permissions() {
        return new Permissions(this, principal.caller(), principal.scope(), changesObjects());
    }

    /** The entry of a name, or null. */
    public @Nullable Dentry lookup(long directory, byte[] name) {
        byte[] value = entries.get(new TreeKey.Entry(directory, name));
        return value == null ? null : Dentry.decode(value);
    }

    /** The inode of an entry. Errors as for {@link #directory}. */
    public Inode inode(Dentry dentry) {
        Inode embedded = dentry.embedded();
        return embedded != null ? embedded : directory(dentry.inode());
    }

    /**
     * The inode of a directory.
     *
     * @throws IllegalStateException if it is missing: the tree is corrupt
     */
    public Inode directory(long number) {
        Inode inode = find(number);
        if (inode == null) {
            throw new IllegalStateException("inode " + number + " is missing");
        }
        return inode;
    }

    /** Whether a directory has no entries. */
    public boolean isEmpty(long directory) {
        return !children(directory, new byte[0]).hasNext();
    }

    /** The dentry rows of a directory, from a name on, in byte order. */
    public Lookahead<Row> children(long directory, byte[] from) {
        return entries.scan(new TreeKey.Entry(directory, from), Long.BYTES);
    }

    /** The first of these rows as a new list. */
    public final List<Row> children(long directory, byte[] from, int entriesMax) {
        return children(directory, from).stream().limit(entriesMax).collect(Collectors.toCollection(ArrayList::new));
    }

    /** The content of an inline file. */
    public byte[] content(Inode file) {
        return file.hasContentRow() ? required(new TreeKey.Content(file.number())) : new byte[0];
    }

    /** The extended attributes, sorted by name. */
    public SortedMap<String, byte[]> xattrs(Inode inode) {
        return inode.hasXattrs() ? decodeXattrs(required(new TreeKey.Xattrs(inode.number()))) : new TreeMap<>();
    }

    /** The extended attributes of a draft, with those changes that are not written yet. */
    public SortedMap<String, byte[]> xattrsAfter(Inode.Draft draft) {
        byte[] changed = draft.payloads.get(new TreeKey.Xattrs(draft.number()));
        return changed == null ? xattrs(draft.done()) : decodeXattrs(changed);
    }

    public static SortedMap<String, byte[]> decodeXattrs(byte[] payload) {
        SortedMap<String, byte[]> xattrs = new TreeMap<>();
        for (ByteReader in = new ByteReader(payload, 0); !in.atEnd(); ) {
            xattrs.put(in.string(), in.bytes());
        }
        return xattrs;
    }

    public byte @Nullable [] layout(Inode inode) {
        return inode.hasLayout() ? required(new TreeKey.Layout(inode.number())) : null;
    }

    private byte[] required(RowKey key) {
        byte[] value = entries.get(key);
        if (value == null) {
            throw new IllegalStateException(key + " is missing");
        }
        return RowFormat.payload(value).rest();
    }

    /** A directory, or null if there is none with this number. */
    public @Nullable Inode find(long number) {
        byte[] value = entries.get(new TreeKey.Attributes(number));
        return value == null ? null : Inode.decode(number, value);
    }

    /** The name of a directory; null if it has been deleted. */
    public final byte @Nullable [] nameOf(Inode directory) {
        byte[] name = directory.name();
        if (name != null) {
            Dentry dentry = lookup(directory.parent(), name);
            return dentry != null && dentry.inode() == directory.number() ? name : null;
        }
        // It is of the first feature level.
        Iterator<Row> siblings = children(directory.parent(), new byte[0]);
        while (siblings.hasNext()) {
            Row sibling = siblings.next();
            if (Dentry.decode(sibling.value()).inode() == directory.number()) {
                return Dentry.name(sibling.key());
            }
        }
        return null;
    }

    /** The inode of an entry of a listed directory. */
    public Inode child(byte[] name, Dentry dentry) {
        return inode(dentry);
    }

    /** The attributes of an inode for a reply. */
    public Stat stat(FilePath path, Inode inode) {
        return inode.stat(
                path,
                inode.hasXattrs() ? permissions().readable(inode, xattrs(inode)) : Map.of(),
                inode.hasLayout() && permissions().allows(inode, Permissions.READ) ? layout(inode) : null);
    }
}
