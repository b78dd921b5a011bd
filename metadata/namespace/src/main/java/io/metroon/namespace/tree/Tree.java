package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.Rows;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The current tree, and the only way to change it: {@link #link}, {@link #unlink}, {@link #move} and {@link #update}. Each tells the
 * {@link TreeObserver}s, writes the rows, and sets the times of the directories whose names change. So a handler decides whether a change
 * is allowed, and nothing else. Apply thread only.
 */
public final class Tree extends TreeView {
    private final Rows rows;
    private final Limits limits;
    private final Extents extents;
    private final Supplier<Overlay> overlay;
    private List<TreeObserver> observers = List.of();
    private Cause cause = Cause.REQUEST;
    private long nowNanos;
    private long clockMillis;

    /** Why the tree changes. */
    public enum Cause {
        REQUEST,
        /** A request needs a missing parent. The entry that follows below it extends the path bounds, once for all. */
        PARENT,
        /** A part of a {@link Tree#restore}, which users see as one change. */
        RESTORE,
        /** Users have seen the effect before, or never will: the rows of a pending restore, deleted entries, bookkeeping. */
        BACKGROUND;

        /** Whether watchers are told, and the times of directories are set. */
        public boolean isVisible() {
            return this == REQUEST || this == PARENT;
        }
    }

    /** What becomes of an inode that loses its name. */
    public enum Fate {
        FREED,
        /** It has other names. */
        LINKED,
        /** Housekeeping frees the directory and its entries. */
        DETACHED,
        TRASHED,
        /** The same command links the directory again, or gives it another fate. */
        UNDECIDED
    }

    /** One half of an exchange. */
    public record Move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {}

    public Tree(Rows rows, Limits limits, Supplier<Overlay> overlay) {
        super(rows);
        this.rows = rows;
        this.limits = limits;
        this.overlay = overlay;
        extents = new Extents(rows);
    }

    /** Sets the observers, which are told in this order. */
    public void observe(TreeObserver... all) {
        observers = List.of(all);
    }

    /** Creates the root of a new tree, at revision 0 and with the times of 1970. */
    public void format() {
        Inode.Draft root = Inode.create(ROOT, EntryType.DIRECTORY, 0, 0);
        root.parent = ROOT;
        write(LookupResult.itself(FilePath.ROOT, ROOT), root, false);
    }

    /** To be called when the rows were replaced. */
    public void reset() {
        tell(TreeObserver.Step.RESET);
    }

    /** Starts a log entry: sets the time of the changes that follow, and that of the log clock. */
    public void begin(long stampMillis, long logClockMillis) {
        nowNanos = TimeUnit.MILLISECONDS.toNanos(stampMillis);
        clockMillis = logClockMillis;
        extents.begin(logClockMillis, stampMillis);
        tell(TreeObserver.Step.BEGIN);
    }

    /** Starts a unit that {@link #rollback} undoes. */
    public void savepoint() {
        rows.savepoint();
        tell(TreeObserver.Step.SAVEPOINT);
    }

    public void rollback() {
        rows.rollback();
        tell(TreeObserver.Step.ROLLBACK);
    }

    private void tell(TreeObserver.Step step) {
        observers.forEach(observer -> observer.on(step));
    }

    public Rows rows() {
        return rows;
    }

    public Limits limits() {
        return limits;
    }

    public Extents extents() {
        return extents;
    }

    public Cause cause() {
        return cause;
    }

    /** The log clock. */
    public long clockMillis() {
        return clockMillis;
    }

    /** The time of the current log entry. */
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public Overlay overlay() {
        return overlay.get();
    }

    @Override
    public boolean isEmpty(long directory) {
        return overlay().isOpen(directory) ? withOverlay().isEmpty(directory) : super.isEmpty(directory);
    }

    @Override
    boolean reservesSnapshots() {
        return has(Feature.SNAPSHOTS);
    }

    /**
     * Resolves a path that a command is going to change. Copies up the names on its way, so that the command sees what readers see.
     *
     * @throws RefusedException as {@link PathWalk#find}, and EPERM if it leads to a snapshot
     */
    public LookupResult open(FilePath path, boolean follow) {
        return open(this, path, follow, UnaryOperator.identity()).place();
    }

    /** The same in another view of this tree; {@code missing} may create missing parents. */
    public PathWalk.Found open(TreeView shown, FilePath path, boolean follow, UnaryOperator<LookupResult> missing) {
        PathWalk.BeforeLookup copyUp = (directory, name) -> overlay().copyUp(this, directory, name);
        return new PathWalk(shown, path, limits.linksFollowedMax(), copyUp, missing).walk(follow);
    }

    /** A draft of a new inode, for {@link #link}. */
    public Inode.Draft create(EntryType type) {
        long number = RevisionJump.nextNumber(rows.counters(), rows.revision());
        rows.count(rows.counters().withNextInode(number + 1));
        return Inode.create(number, type, rows.revision(), nowNanos);
    }

    /** Gives a new inode a free name. */
    public Inode link(LookupResult to, Inode.Draft draft) {
        draft.parent = draft.type == EntryType.DIRECTORY ? to.directory() : 0;
        return link(to, null, draft);
    }

    /** Gives a directory that has lost its name a free one. */
    public Inode link(LookupResult to, Inode directory) {
        Inode linked = link(to, directory, moved(directory, to));
        rows.remove(new TreeKey.Trashed(directory.number()));
        return linked;
    }

    private Inode link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        observers.forEach(observer -> observer.link(to, before, after));
        Inode linked = write(to, after, true);
        namesChanged(to, to);
        return linked;
    }

    /** The fate of an inode that is deleted for good. */
    public Fate fateOf(Inode inode) {
        if (!inode.isDirectory()) {
            return inode.nlink() > 1 ? Fate.LINKED : Fate.FREED;
        }
        return overlay().isOpen(inode.number()) || !super.isEmpty(inode.number()) ? Fate.DETACHED : Fate.FREED;
    }

    /** Takes the name from an inode. Without a place it is a directory that has lost its name before. */
    public void unlink(@Nullable LookupResult from, Inode inode, Fate fate) {
        release(from, inode, fate);
        if (from != null) {
            removeEntry(from);
            namesChanged(from, from);
        } else {
            rows.remove(new TreeKey.Trashed(inode.number()));
        }
        if (from == null && fate == Fate.FREED) {
            rows.remove(new TreeKey.Detached(inode.number()));
        }
    }

    private void release(@Nullable LookupResult from, Inode inode, Fate fate) {
        observers.forEach(observer -> observer.unlink(from, inode, fate));
        switch (fate) {
            case FREED -> free(inode);
            case LINKED -> {
                Inode.Draft draft = inode.change(rows.revision(), nowNanos);
                draft.nlink--;
                rows.put(new TreeKey.Attributes(inode.number()), draft.done().encode(rows.revision()));
            }
            case DETACHED -> rows.mark(new TreeKey.Detached(inode.number()));
            case TRASHED -> rows.mark(new TreeKey.Trashed(inode.number()));
            case UNDECIDED -> {}
        }
    }

    private void free(Inode inode) {
        if (inode.hasRow()) {
            rows.remove(new TreeKey.Attributes(inode.number()));
        }
        inode.dependentRows().forEach(rows::remove);
        if (inode.isChunked()) {
            extents.release(inode.contentNumber());
        }
    }

    /** Gives an inode a free name instead of its own. */
    public Inode move(LookupResult from, Inode inode, LookupResult to) {
        Inode.Draft after = moved(inode, to);
        observers.forEach(observer -> observer.move(from, inode, to, after));
        Inode moved = write(to, after, true);
        removeEntry(from);
        namesChanged(from, to);
        return moved;
    }

    /** Gives an inode the name of another one, which meets a fate. */
    public Inode move(LookupResult from, Inode inode, LookupResult to, Inode replaced, Fate fate) {
        release(to, replaced, fate);
        return move(from, inode, to);
    }

    /** Moves two inodes, each to the name of the other. Returns the first. */
    public Inode exchange(LookupResult from, Inode inode, LookupResult to, Inode other) {
        Move there = new Move(from, inode, to, moved(inode, to));
        Move back = new Move(to, other, from, moved(other, from));
        observers.forEach(observer -> observer.exchange(there, back));
        write(from, back.after(), true);
        Inode moved = write(to, there.after(), true);
        namesChanged(from, to);
        return moved;
    }

    private Inode.Draft moved(Inode inode, LookupResult to) {
        Inode.Draft draft = inode.change(rows.revision(), nowNanos);
        if (inode.isDirectory()) {
            overlay().moved(rows, inode.number());
            draft.parent = to.directory();
        }
        return draft;
    }

    /** Changes the attributes or content of an entry, which gets a new version and change time. */
    public Inode update(LookupResult place, Inode inode, Consumer<Inode.Draft> edit) {
        return update(place, inode, inode.change(rows.revision(), nowNanos), edit);
    }

    private Inode update(LookupResult place, Inode before, Inode.Draft after, Consumer<Inode.Draft> edit) {
        edit.accept(after);
        observers.forEach(observer -> observer.update(place, before, after));
        return write(place, after, false);
    }

    /** Changes what users don't see of a directory. Its version stays. */
    public void annotate(Inode directory, Consumer<Inode.Draft> edit) {
        during(
                Cause.BACKGROUND,
                () -> update(
                        LookupResult.itself(FilePath.ROOT, directory.number()), directory, directory.draft(), edit));
    }

    /** Sets version and times of a directory whose names have changed. */
    public void touch(long directory) {
        LookupResult itself = LookupResult.itself(FilePath.ROOT, directory);
        during(
                Cause.BACKGROUND,
                () -> update(itself, directory(directory), draft -> draft.mtimeNanos = draft.ctimeNanos));
    }

    private void namesChanged(LookupResult from, LookupResult to) {
        if (cause.isVisible()) {
            touch(from.directory());
            if (to.directory() != from.directory()) {
                touch(to.directory());
            }
        }
    }

    /**
     * Replaces an entry and everything below it, as one change.
     *
     * @param before absent if the name is free
     * @param changes return the entry as it is afterwards
     */
    public void restore(LookupResult place, @Nullable Inode before, Supplier<Inode> changes) {
        Inode after = during(Cause.RESTORE, changes);
        if (before == null || before.number() != after.number()) {
            touch(place.directory());
        }
        observers.forEach(observer -> observer.restored(place, before, after));
    }

    /** Makes changes for another cause than a request. */
    public <T> T during(Cause inner, Supplier<T> changes) {
        Cause outer = cause;
        cause = inner;
        try {
            return changes.get();
        } finally {
            cause = outer;
        }
    }

    /** Makes changes in the background, as the log entry with an earlier revision and time would have. */
    public void backdated(long revision, long nanos, Runnable changes) {
        long entryNanos = nowNanos;
        Cause outer = cause;
        nowNanos = nanos;
        cause = Cause.BACKGROUND;
        try {
            rows.backdated(revision, changes);
        } finally {
            cause = outer;
            nowNanos = entryNanos;
            tell(TreeObserver.Step.BACKDATED);
        }
    }

    private Inode write(LookupResult place, Inode.Draft draft, boolean newName) {
        draft.payloads.forEach((key, payload) -> {
            if (payload == null) {
                rows.remove(key);
            } else {
                rows.putPayload(key, payload);
            }
        });
        if (draft.releasedContent != 0) {
            extents.release(draft.releasedContent);
        }
        Inode inode = draft.done();
        boolean embedded = has(Feature.EMBEDDED_INODES) && !inode.isDirectory() && inode.nlink() == 1;
        if (!embedded) {
            rows.put(new TreeKey.Attributes(inode.number()), inode.encode(rows.revision()));
        } else if (inode.hasRow()) {
            rows.remove(new TreeKey.Attributes(inode.number()));
        }
        if (embedded || newName) {
            Dentry dentry = new Dentry(inode.number(), inode.type(), embedded ? inode : null);
            TreeKey.Entry key = new TreeKey.Entry(place.directory(), Checks.requireName(place));
            byte[] before = rows.put(key, dentry.encode(rows.revision()));
            observers.forEach(observer -> observer.entryWritten(key, before, true));
        }
        return inode;
    }

    private void removeEntry(LookupResult place) {
        TreeKey.Entry key = new TreeKey.Entry(place.directory(), Checks.requireName(place));
        byte[] before = rows.remove(key);
        observers.forEach(observer -> observer.entryWritten(key, before, false));
    }
}
