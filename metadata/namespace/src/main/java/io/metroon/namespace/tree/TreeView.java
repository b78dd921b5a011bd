package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Stat;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The file tree at one revision. As thread-safe as its view. */
class TreeView {
    /** The root's inode. */
    static final long ROOT = Counters.ROOT_INODE;

    private final View view;

    /** The rows of entries; not those of the view while a restore is pending. */
    private final View entries;

    private Admission admission = Admission.SYSTEM;
    private @Nullable Successors successors;

    TreeView(View view) {
        this(view, view);
    }

    TreeView(View view, View entries) {
        this.view = view;
        this.entries = entries;
    }

    /** The current tree as readers see it: with the results of {@link Restores}. For one query. */
    final TreeView forReading() {
        View shown = view instanceof PastReads.TreeOnly past
                ? past.entries()
                : Restores.unwritten(view).entries(Restores.NOW);
        if (shown == view) {
            return this;
        }
        TreeView restored = new TreeView(view, shown);
        restored.serve(admission);
        return restored;
    }

    /** Whether this is the newest tree, read from its own rows. */
    final boolean isPlain() {
        return this == newest() && entries == view;
    }

    /** Called before a path leads through a name. */
    void prepare(FilePath path, int depth, long directory, byte[] name) {
        // Only commands need something.
    }

    /** Sets who sends the commands and queries from here on. */
    final void serve(Admission next) {
        admission = next;
        successors = null;
    }

    /** Who sends the current command or query. */
    final Admission admission() {
        return admission;
    }

    /** The rows. */
    final View view() {
        return view;
    }

    /** The rows of entries, with the results of restores. */
    final View entries() {
        return entries;
    }

    /** The current tree; another one if this is that of a snapshot. */
    TreeView today() {
        return this;
    }

    /** The parent of a directory. */
    long parent(long directory) {
        return directory(directory).parent();
    }

    /** The tree in which the parent of a directory is. */
    TreeView above(long directory) {
        return this;
    }

    /** Whether a directory is another one, or below it. */
    boolean isWithin(long directory, long other) {
        long at = directory;
        while (at != other && at != ROOT) {
            at = directory(at).parent();
        }
        return at == other;
    }

    /** Whether a directory was deleted itself, and is in the trash or waits for {@link ReclaimHandler}. */
    final boolean isDetached(long directory) {
        return view.get(Table.DETACHED, ByteWriter.key(directory)) != null || new TrashView(view).has(directory);
    }

    /** Whether a directory is at or below another one, and nothing between them is detached. */
    final boolean isAttached(long directory, long top) {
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
    final boolean hasPath(long directory) {
        if (!Restores.of(view).areBackdated()) {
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
    final boolean isLinked(Inode directory) {
        // One from before the fifth feature level doesn't know its name, which takes a search.
        return (directory.name() == null && entries == view)
                ? !isDetached(directory.number())
                : nameOf(directory) != null;
    }

    /** Whether a directory, or one above it, was deleted. */
    boolean isDeleted(long directory) {
        return !hasPath(directory);
    }

    /** The tree with the rights that are in force. */
    final TreeView newest() {
        TreeView newest = admission.newest();
        return newest == null ? today() : newest;
    }

    /** Which directories of the {@link #newest} tree stand for those of this one. */
    final Successors successors() {
        if (successors == null) {
            successors = new Successors(this, newest());
        }
        return successors;
    }

    /** The {@link FeatureLevel} whose rules apply: that in force for a command, the newest for a reader. */
    int level() {
        return today().view instanceof Rows rows ? rows.counters().level() : FeatureLevel.NEWEST;
    }

    /** Whether {@code .snapshot} stands for the snapshots of a directory, so that no entry can have this name. */
    boolean reservesSnapshots() {
        return false;
    }

    /** What the current caller may do. */
    final Permissions permissions() {
        return new Permissions(this, admission.caller(), admission.scope());
    }

    /** The entry of a name, or null. */
    @Nullable Dentry lookup(long directory, byte[] name) {
        byte[] value = entries.get(Table.DENTRY, Dentry.key(directory, name));
        return value == null ? null : Dentry.decode(value);
    }

    /** The inode of an entry. Errors as for {@link #directory}. */
    Inode inode(Dentry dentry) {
        Inode embedded = dentry.embedded();
        return embedded != null ? embedded : directory(dentry.inode());
    }

    /**
     * The inode of a directory.
     *
     * @throws IllegalStateException if it is missing: the tree is corrupt
     */
    Inode directory(long number) {
        return row(number);
    }

    private Inode row(long number) {
        byte[] value = entries.get(Table.INODE, ByteWriter.key(number));
        if (value == null) {
            throw new IllegalStateException("inode " + number + " is missing");
        }
        return Inode.decode(number, value);
    }

    /** Whether a directory has no entries. */
    boolean isEmpty(long directory) {
        return !children(directory, new byte[0]).hasNext();
    }

    /** The dentry rows of a directory, from a name on, in byte order. */
    Lookahead<Row> children(long directory, byte[] from) {
        return entries.scan(Table.DENTRY, Dentry.key(directory, from), Long.BYTES);
    }

    /** The first of these rows as a new list. */
    final List<Row> children(long directory, byte[] from, int entriesMax) {
        Iterator<Row> rows = children(directory, from);
        List<Row> children = new ArrayList<>();
        while (children.size() < entriesMax && rows.hasNext()) {
            children.add(rows.next());
        }
        return children;
    }

    /** The content of an inline file. */
    byte[] content(Inode file) {
        return file.hasContentRow() ? required(Table.CONTENT, file) : new byte[0];
    }

    /** The extent of a content that covers an offset. */
    Reply.Extent extent(long number, long offset) {
        Row extent = Extents.extentAt(view, number, offset);
        if (extent == null) {
            throw new RefusedException(
                    ErrorCode.ESTALE, "the content was replaced or deleted, and is no longer available");
        }
        return new Reply.Extent(Extents.start(extent.value()), Extents.chunks(extent.value()));
    }

    /** The extended attributes, sorted by name. */
    SortedMap<String, byte[]> xattrs(Inode inode) {
        SortedMap<String, byte[]> xattrs = new TreeMap<>();
        if (inode.hasXattrs()) {
            ByteReader in = new ByteReader(required(Table.XATTR, inode), 0);
            while (!in.atEnd()) {
                xattrs.put(in.string(), in.bytes());
            }
        }
        return xattrs;
    }

    byte @Nullable [] layout(Inode inode) {
        return inode.hasLayout() ? required(Table.LAYOUT, inode) : null;
    }

    private byte[] required(Table table, Inode inode) {
        byte[] value = entries.get(table, ByteWriter.key(inode.number()));
        if (value == null) {
            throw new IllegalStateException(table + " of inode " + inode.number() + " is missing");
        }
        return RowFormat.payload(value).rest();
    }

    /** A directory, or null if there is none with this number. */
    @Nullable Inode find(long number) {
        byte[] value = entries.get(Table.INODE, ByteWriter.key(number));
        return value == null ? null : Inode.decode(number, value);
    }

    /** The name of a directory; null if it has been deleted. */
    final byte @Nullable [] nameOf(Inode directory) {
        byte[] name = directory.name();
        if (name != null) {
            Dentry dentry = lookup(directory.parent(), name);
            return dentry != null && dentry.inode() == directory.number() ? name : null;
        }
        // From before the fifth feature level.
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
    Inode child(byte[] name, Dentry dentry) {
        return inode(dentry);
    }

    /** The attributes of an inode for a reply. */
    Stat stat(FilePath path, Inode inode) {
        return inode.stat(
                path,
                inode.hasXattrs() ? permissions().readable(inode, xattrs(inode)) : Map.of(),
                inode.hasLayout() && permissions().allows(inode, Permissions.READ) ? layout(inode) : null);
    }
}
