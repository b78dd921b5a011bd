package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.Table;
import java.util.Iterator;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives entries what they had in a snapshot. Content in chunks is shared, not copied. All other commands wait for it and all its rows
 * are in memory, so it refuses too much with E2BIG. For one command; apply thread only.
 */
final class Restorer {
    /**
     * How much may be done.
     *
     * @param rows that are only read
     * @param bytes of inline content, extended attributes and layouts that are written
     */
    record Bounds(long changes, long rows, long bytes) {
        static final Bounds NONE = new Bounds(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

        /** As many changes as in a batch; more at the levels that can't write a restore in the background. */
        static Bounds ofCommand(int level, Limits limits) {
            return level < FeatureLevel.EIGHTH
                    ? new Bounds(10_000, 100_000, Long.MAX_VALUE)
                    : new Bounds(limits.batchItemsMax(), 100_000, 4 << 20);
        }
    }

    private final Tree tree;
    private final AttributeRules attributeRules;
    private final FilePath path;
    private final SnapshotTree then;
    private final boolean inPlace;
    private final Bounds bounds;
    private int changes;
    private int visited;
    private long bytes;

    /**
     * A restorer.
     *
     * @param path for refusals
     * @param inPlace whether the entries get their own paths back
     */
    Restorer(
            Tree tree,
            AttributeRules attributeRules,
            FilePath path,
            SnapshotTree then,
            boolean inPlace,
            Bounds bounds) {
        this.bounds = bounds;
        this.tree = tree;
        this.attributeRules = attributeRules;
        this.path = path;
        this.then = then;
        this.inPlace = inPlace;
    }

    /** Counts a changed entry. */
    void countChange() {
        requireBound(++changes, bounds.changes(), "changed entries");
    }

    /** Counts a row that is read. */
    void countRow() {
        requireBound(++visited, bounds.rows(), "entries to check");
    }

    /** Counts the rows of an entry that is restored, or is replaced and so kept for the new snapshot. */
    void countBytes(TreeView of, Inode inode) {

        bytes += inode.hasContentRow() ? inode.size() : 0;
        bytes += length(inode.target()) + length(of.layout(inode));
        bytes += inode.hasXattrs() ? length(of.view().get(Table.XATTR, ByteWriter.key(inode.number()))) : 0;
        requireBound(bytes, bounds.bytes(), "bytes of small files and attributes");
    }

    /** The bytes counted so far. */
    long bytes() {
        return bytes;
    }

    private static long length(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    private void requireBound(long count, long most, String what) {
        if (count > most) {
            throw Checks.refused(
                    ErrorCode.E2BIG,
                    path,
                    "more than " + most + " " + what
                            + " are too much for one step: restore it in parts, or copy it from the snapshot");
        }
    }

    /** Sets a file back, which keeps its inode. Returns whether it was different. */
    boolean restoreFile(LookupResult place, Inode before) {
        Inode now = tree.inode(Checks.requireDentry(place));
        if (now.version() == before.version()) {
            return false;
        }
        countBytes(tree, now);
        Inode.Draft draft = tree.change(place, now);
        if (now.contentVersion() != before.contentVersion()) {
            restoreContent(draft, before);
        }
        restoreAttributes(draft, before);
        tree.save(place, draft.done());
        return true;
    }

    private void restoreContent(Inode.Draft draft, Inode before) {
        if (before.isChunked()) {
            tree.extents().share(before.contentNumber());
            attributeRules.setChunked(draft, new Extents.Whole(before.contentNumber(), before.size()));
        } else if (before.isFile()) {
            attributeRules.restore(path, draft, before, then.content(before));
        }
        byte[] layout = then.layout(before);
        if (layout != null) {
            tree.putLayout(draft.number(), layout);
        } else if (draft.hasLayout) {
            tree.removeLayout(draft.number());
        }
        draft.hasLayout = layout != null;
    }

    /** Sets the attributes of a directory back, which keeps its inode. */
    void restoreDirectory(long directory) {
        Inode now = tree.directory(directory);
        countBytes(tree, now);
        LookupResult itself = LookupResult.itself(path, directory);
        Inode.Draft draft = tree.change(itself, now);
        restoreAttributes(draft, then.directory(directory));
        tree.save(itself, draft.done());
    }

    private void restoreAttributes(Inode.Draft draft, Inode before) {
        countBytes(then, before);
        draft.mode = before.mode();
        draft.owner = before.owner();
        draft.group = before.group();
        draft.atimeNanos = before.atimeNanos();
        draft.mtimeNanos = before.mtimeNanos();
        if (before.hasXattrs() || draft.hasXattrs) {
            SortedMap<String, byte[]> xattrs = then.xattrs(before);
            if (draft.number() == TreeView.ROOT && tree.level() >= FeatureLevel.ELEVENTH) {
                // Who is a superuser belongs to the users, which no restore changes.
                xattrs.compute(
                        Permissions.SUPERUSERS,
                        (name, former) ->
                                tree.xattrs(tree.directory(TreeView.ROOT)).get(name));
            }
            tree.putXattrs(draft.number(), xattrs);
            draft.hasXattrs = !xattrs.isEmpty();
        }
    }

    /** Refuses what {@link #copy} would, without writing. Reads nothing if no entry can be refused. */
    void requireAllCopyable(Inode before) {
        if (!then.permissions().isSuperuser() || (!inPlace && mayHaveLayouts())) {
            requireEachCopyable(before);
        }
    }

    private boolean mayHaveLayouts() {
        Iterator<Row> kept = tree.view().scan(Table.PAST, Past.start(Table.LAYOUT, new byte[0]));
        return tree.view().scan(Table.LAYOUT, new byte[0]).hasNext()
                || (kept.hasNext() && Past.isOf(Table.LAYOUT, kept.next().key()));
    }

    private void requireEachCopyable(Inode before) {
        countRow();
        requireCopyable(before);
        if (before.isDirectory()) {
            then.children(before.number(), new byte[0])
                    .forEachRemaining(child -> requireEachCopyable(then.inode(Dentry.decode(child.value()))));
        }
    }

    private void requireCopyable(Inode before) {
        then.permissions().requireRestorable(path, before);
        if (before.hasLayout() && !inPlace) {
            throw Checks.refused(
                    ErrorCode.ENODATA, path, "two files must not have the same layout: restore it in place");
        }
    }

    /** Copies an entry of the snapshot without those below it, but with their {@link Reach}. See {@link Inode#alias}. */
    Inode copyAlone(Inode before, LookupResult to, long alias) {
        Inode.Draft draft = tree.create(before.type());
        draft.alias = alias;
        draft.reach = before.reach();
        draft.parent = before.isDirectory() ? to.directory() : 0;
        draft.target = before.target();
        restoreContent(draft, before);
        restoreAttributes(draft, before);
        Inode made = draft.done();
        tree.link(to, made);
        return made;
    }

    /** Copies an entry of the snapshot, with everything below it. */
    Inode copy(Inode before, LookupResult to) {
        Inode made = copyTree(before, to);
        tree.extendPaths(to, made);
        return made;
    }

    /** Each directory learns its {@link Reach} once, from its entries. Otherwise each entry would write all directories above it. */
    private Inode copyTree(Inode before, LookupResult to) {
        countChange();
        // Earlier levels find their refusals in this order.
        boolean checksEach = tree.level() < FeatureLevel.ELEVENTH;
        if (checksEach) {
            requireCopyable(before);
        }
        Inode made = copyAlone(before.with(Reach.NONE), to, 0);
        if (checksEach) {
            tree.extendPaths(to, made);
        }
        if (!before.isDirectory()) {
            return made;
        }
        Reach reach = Reach.NONE;
        Iterator<Row> children = then.children(before.number(), new byte[0]);
        while (children.hasNext()) {
            Row child = children.next();
            byte[] name = Dentry.name(child.key());
            Reach below = copyTree(
                            then.inode(Dentry.decode(child.value())), new LookupResult(path, made.number(), name, null))
                    .reach();
            reach = reach.covering(below.names() + 1, below.bytes() + name.length + 1);
        }
        Inode whole = made.with(reach);
        tree.nameDirectory(to, whole);
        return whole;
    }
}
