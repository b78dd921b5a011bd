package io.metroon.namespace.tree;

import io.metroon.namespace.EntryType;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Usage;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RevisionJump;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * The current tree, and the steps by which commands change it. Invariants between commands:
 *
 * <ul>
 *   <li>every dentry has an embedded inode or leads to one in {@link Table#INODE};
 *   <li>every inode but the root has {@code nlink} dentries or is a detached directory with a row in
 *       {@link Table#DETACHED} or {@link Table#TRASH};
 *   <li>a directory has one dentry, in its {@code parent};
 *   <li>no directory is its own ancestor;
 *   <li>a directory's {@link Reach} covers everything linked below it since the second feature level;
 *   <li>{@link Usage} counts the inodes in the table.
 * </ul>
 *
 * Apply thread only.
 */
final class Tree extends TreeView {
    private final Rows rows;
    private final Limits limits;
    private final Extents extents;
    private final Past past;
    private final NewNames newNames;
    private final Restores none;
    private final ChangeRecorder changes;
    private long nowNanos;
    private long clockMillis;
    private boolean restoring;

    Tree(Rows rows, Limits limits) {
        super(rows);
        this.limits = limits;
        this.rows = rows;
        changes = new ChangeRecorder(new TreeView(rows.uncounted()));
        extents = new Extents(rows);
        past = new Past(rows, extents);
        newNames = new NewNames(rows, past);
        none = new Restores(rows, List.of());
    }

    /** To be called when the rows were replaced. */
    void reset() {
        past.reset();
        newNames.reset();
    }

    /** Starts a unit that {@link #rollback} undoes. */
    void savepoint() {
        rows.savepoint();
        changes.savepoint();
        past.savepoint();
    }

    /** Undoes every change since the last {@link #savepoint}. */
    void rollback() {
        rows.rollback();
        changes.rollback();
        past.rollback();
    }

    /** The restores of which some entries have no rows. Each needs a snapshot, so most clusters pay no lookup. */
    Restores unwritten() {
        return past.count() == 0 ? none : Restores.unwritten(rows);
    }

    @Override
    void prepare(FilePath path, int depth, long directory, byte[] name) {
        Restores restores = unwritten();
        if (level() < FeatureLevel.NINTH && restores.hasOpen(directory)) {
            throw Restores.busy(path.prefix(depth));
        }
        writeAhead(restores, directory, name);
    }

    private void writeAhead(Restores restores, long directory, byte[] name) {
        for (PendingRestore restore : restores.all()) {
            RestoreMarks marks = restore.marks(rows);
            long source = marks.sourceOf(directory);
            if (source != 0 && !marks.has(directory, name)) {
                writeAhead(restores.upTo(restore.revision()), source, name);
                new RestoreWriter(rows, this, new AttributeRules(this, limits), restore)
                        .writeAhead(directory, source, name);
            }
        }
    }

    /** Writes rows as the log entry with an earlier revision and time would have. */
    void backdated(long revision, long nanos, Runnable writing) {
        long entryNanos = nowNanos;
        nowNanos = nanos;
        restoring = true;
        try {
            rows.backdated(revision, writing);
        } finally {
            restoring = false;
            nowNanos = entryNanos;
            newNames.forgetShown();
        }
    }

    /** Refuses to move or remove a directory whose entries an exclusive restore may still have to write: EBUSY. */
    void requireWritten(LookupResult place) {
        Dentry dentry = place.dentry();
        Restores restores = dentry != null && dentry.isDirectory() ? unwritten() : none;
        if (dentry != null
                && restores.isExclusive()
                && restores.hasOpen(dentry.inode())
                && dentry.inode() != restores.first().target()) {
            throw Restores.busy(place.path());
        }
    }

    @Override
    boolean isEmpty(long directory) {
        TreeView shown = unwritten().hasOpen(directory) ? forChecking() : this;
        return shown == this ? super.isEmpty(directory) : shown.isEmpty(directory);
    }

    /** The tree in which to check what is below a directory that a command removes. An exclusive restore refuses that anyway. */
    TreeView forChecking() {
        return unwritten().isExclusive() ? this : forReading();
    }

    /** The chunked contents. */
    Extents extents() {
        return extents;
    }

    /** What snapshots need. */
    Past past() {
        return past;
    }

    /** What the commands change, for watchers. Each command notes its own changes. */
    ChangeRecorder changes() {
        return changes;
    }

    @Override
    boolean reservesSnapshots() {
        return level() >= FeatureLevel.FIFTH;
    }

    /** Creates the root of a new tree, at revision 0 and with the times of 1970. */
    void format() {
        Inode.Draft root = Inode.create(ROOT, EntryType.DIRECTORY, 0, 0);
        root.parent = ROOT;
        saveRow(root.done());
    }

    /** Starts a log entry: sets the time of the changes that follow, and that of the log clock. */
    void begin(long stampMillis, long logClockMillis) {
        nowNanos = TimeUnit.MILLISECONDS.toNanos(stampMillis);
        clockMillis = logClockMillis;
        extents.begin(logClockMillis, stampMillis);
        changes.begin();
        past.forgetHolders();
    }

    /** The log clock. */
    long clockMillis() {
        return clockMillis;
    }

    /** The time of the current log entry. */
    long nowNanos() {
        return nowNanos;
    }

    @Override
    int level() {
        return rows.counters().level();
    }

    /** A draft of a new inode. Link it. */
    Inode.Draft create(EntryType type) {
        Counters counters = rows.counters();
        long number = RevisionJump.nextNumber(counters, rows.revision());
        rows.count(counters.withNextInode(number + 1).withUsage(counters.usage().plus(type, 1)));
        return Inode.create(number, type, rows.revision(), nowNanos);
    }

    /**
     * A draft of an entry's next state. Change and save it, but don't change the rows that belong to it before: this keeps them for
     * snapshots.
     */
    Inode.Draft change(LookupResult place, Inode inode) {
        keep(place, inode);
        return change(inode);
    }

    private Inode.Draft change(Inode inode) {
        return inode.change(rows.revision(), nowNanos);
    }

    private void keep(LookupResult place, Inode inode) {
        if (inode.isDirectory()) {
            past.keepDirectory(inode.number());
        } else {
            past.keepEntry(place.directory(), Checks.requireName(place));
        }
    }

    /** Gives an entry another name, whose entry it replaces. The caller removes the old name, or gives it to the other entry. */
    Inode move(LookupResult from, Inode inode, LookupResult to) {
        past.keepEntry(from.directory(), Checks.requireName(from));
        return attach(inode, to);
    }

    /** Gives an inode that exists a name, whose entry it replaces. */
    Inode attach(Inode inode, LookupResult to) {
        past.keepEntry(to.directory(), Checks.requireName(to));
        Inode.Draft draft = change(inode);
        if (inode.isDirectory()) {
            unwritten().moved(rows, inode.number());
            draft.holders = past.afterMove(inode, to.directory());
            draft.parent = to.directory();
        } else {
            draft.parent = 0;
        }
        Inode moved = draft.done();
        link(to, moved);
        if (inode.isDirectory()) {
            past.moved(inode, to.directory());
        }
        return moved;
    }

    /** Saves the changed attributes of an entry. */
    void save(LookupResult place, Inode inode) {
        if (isEmbedded(inode)) {
            link(place, inode);
        } else {
            saveRow(inode);
        }
    }

    /** Gives a new inode a name and saves its attributes. */
    void link(LookupResult place, Inode inode) {
        boolean embeds = isEmbedded(inode);
        if (embeds) {
            // An earlier level wrote one.
            removeRow(inode);
        } else {
            saveRow(inode);
        }
        Dentry dentry = embeds ? new Dentry(inode.number(), inode.type(), inode) : inode.dentry();
        byte[] name = Checks.requireName(place);
        byte[] before = rows.put(Table.DENTRY, Dentry.key(place.directory(), name), dentry.encode(rows.revision()));
        newNames.written(place.directory(), name, before);
    }

    /** Whether a saved inode is in its dentry: a file or symlink with one name, since the third feature level. */
    private boolean isEmbedded(Inode inode) {
        return rows.counters().level() >= FeatureLevel.THIRD && !inode.isDirectory() && inode.nlink() == 1;
    }

    private void saveRow(Inode inode) {
        if (inode.isDirectory()) {
            past.keepDirectory(inode.number());
        }
        rows.put(Table.INODE, ByteWriter.key(inode.number()), inode.encode(rows.revision()));
    }

    private void removeRow(Inode inode) {
        if (inode.isDirectory()) {
            past.keepDirectory(inode.number());
        }
        if (inode.hasRow()) {
            rows.remove(Table.INODE, ByteWriter.key(inode.number()));
        }
    }

    /** Stores the name in a new or moved directory, and its length for {@link #extendPaths} of later entries below it. */
    void nameDirectory(LookupResult place, Inode directory) {
        byte[] name = Checks.requireName(place);
        if (level() != FeatureLevel.FIRST) {
            Inode measured = directory.with(directory.reach().named(name));
            saveRow(level() < FeatureLevel.FIFTH ? measured : measured.named(name));
        }
    }

    /**
     * Updates the {@link Reach} of the directories above a newly linked entry. Refuses the command if a path would get
     * too long.
     */
    void extendPaths(LookupResult place, Inode entry) {
        if (rows.counters().level() == FeatureLevel.FIRST) {
            return;
        }
        byte[] name = Checks.requireName(place);
        if (entry.isDirectory()) {
            nameDirectory(place, entry);
        }
        int names = entry.reach().names() + 1;
        int bytes = entry.reach().bytes() + name.length + 1;
        Inode above = directory(place.directory());
        while (!above.reach().covers(names, bytes)) {
            if (above.number() == ROOT) {
                Checks.requireNameable(place.path(), names, bytes);
            }
            saveRow(above.with(above.reach().covering(names, bytes)));
            if (above.number() == ROOT) {
                return;
            }
            names++;
            bytes += above.reach().nameBytes() + 1;
            above = directory(above.parent());
        }
    }

    /** Removes a name. */
    void unlink(long directory, byte[] name) {
        past.keepEntry(directory, name);
        newNames.removed(directory, name, rows.remove(Table.DENTRY, Dentry.key(directory, name)));
    }

    /** Sets version and times of a directory after a change of its names. */
    void namesChanged(long directory) {
        Inode.Draft draft = change(directory(directory));
        draft.mtimeNanos = draft.ctimeNanos;
        saveRow(draft.done());
    }

    /** Removes one link to an inode without entries, and frees the inode after the last. */
    void release(Inode inode) {
        if (inode.isDirectory() && unwritten().hasOpen(inode.number())) {
            // A restore still needs its row.
            detach(inode.number());
        } else if (inode.nlink() > 1) {
            Inode.Draft draft = change(inode);
            draft.nlink--;
            saveRow(draft.done());
        } else {
            free(inode);
        }
    }

    private void free(Inode inode) {
        byte[] key = ByteWriter.key(inode.number());
        removeRow(inode);
        if (inode.hasContentRow()) {
            rows.remove(Table.CONTENT, key);
        }
        if (inode.isChunked()) {
            extents.doom(inode.contentNumber());
        }
        if (inode.hasXattrs()) {
            rows.remove(Table.XATTR, key);
        }
        if (inode.hasLayout()) {
            rows.remove(Table.LAYOUT, key);
        }
        Usage usage = rows.counters().usage().plus(inode.type(), -1).plusBytes(-inode.size());
        rows.count(rows.counters().withUsage(usage));
    }

    /** Releases an inode whose name was removed. A directory with entries is detached instead. */
    void dispose(Inode inode) {
        if (inode.isDirectory() && !isEmpty(inode.number())) {
            detach(inode.number());
        } else {
            release(inode);
        }
    }

    /** Marks a directory without a name for {@link ReclaimHandler}. */
    void detach(long directory) {
        noteHolders(directory);
        rows.put(Table.DETACHED, ByteWriter.key(directory), RowFormat.empty(rows.revision()));
        past.forgetHolders();
    }

    /** Stores in a directory that loses its parent whose snapshots still need it. */
    void noteHolders(long directory) {
        Holders holders = past.holders(directory);
        if (!holders.isEmpty()) {
            saveRow(directory(directory).with(holders));
        }
        past.forgetHolders();
    }

    /** At earlier levels a deleted directory counts until it is freed. */
    @Override
    boolean isDeleted(long directory) {
        return level() >= FeatureLevel.EIGHTH && super.isDeleted(directory);
    }

    /** Frees a detached directory without entries. */
    void freeDetached(long directory) {
        free(directory(directory));
        rows.remove(Table.DETACHED, ByteWriter.key(directory));
    }

    /** Sets a file's inline content, or removes the row if it is empty. */
    void putContent(long number, byte[] bytes) {
        putOrRemove(Table.CONTENT, number, bytes);
    }

    /** Sets an inode's extended attributes, or removes the row if there are none. */
    void putXattrs(long number, SortedMap<String, byte[]> xattrs) {
        ByteWriter bytes = new ByteWriter(256);
        xattrs.forEach((name, value) -> bytes.string(name).bytes(value));
        putOrRemove(Table.XATTR, number, bytes.toBytes());
    }

    /** Sets a file's layout. */
    void putLayout(long number, byte[] layout) {
        rows.put(Table.LAYOUT, ByteWriter.key(number), RowFormat.of(rows.revision(), layout));
    }

    /** Removes a file's layout. */
    void removeLayout(long number) {
        rows.remove(Table.LAYOUT, ByteWriter.key(number));
    }

    private void putOrRemove(Table table, long number, byte[] payload) {
        byte[] key = ByteWriter.key(number);
        if (payload.length == 0) {
            rows.remove(table, key);
        } else {
            rows.put(table, key, RowFormat.of(rows.revision(), payload));
        }
    }

    /** Updates the usage after a change of a file's size: ENOSPC above 63 bits, except for a restore, which has taken effect already. */
    void sizeChanged(long before, long after) {
        Counters counters = rows.counters();
        Usage usage = counters.usage().plusBytes(after - before);
        boolean overflows = after > before && usage.bytes() < counters.usage().bytes();
        if (overflows && !(restoring && level() >= FeatureLevel.ELEVENTH)) {
            throw new RefusedException(ErrorCode.ENOSPC, "the sizes of all files together would pass 2^63 bytes");
        }
        rows.count(counters.withUsage(usage));
    }
}
