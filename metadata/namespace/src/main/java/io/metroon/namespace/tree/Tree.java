package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.lease.LastChange;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The current tree, and the only way to change it: {@link #link}, {@link #unlink}, {@link #move} and {@link #update}. Each tells the
 * {@link TreeObserver}s, writes the rows, and sets the times of the directories whose names change. So a handler decides whether a change
 * is allowed, and nothing else. Apply thread only.
 *
 * <p>A file with several names is embedded in each of its entries, and every change rewrites them all. So listings, snapshots, diffs and
 * the change feed treat each name as they treat any other.
 */
public final class Tree extends TreeView {
    private static final int COUNTED_MAX = 1000;

    private final Rows rows;
    private final Limits limits;
    private final Extents extents;
    private final Supplier<Overlay> overlay;
    private List<TreeObserver> observers = List.of();
    private Cause cause = Cause.REQUEST;
    private PathGuard guard = PathGuard.NONE;
    private boolean ofObjects;
    private long reservedNumber;

    /** The time of the log entry while changes have the time of a delegation's holder, whose clock must not date an object; else 0. */
    private long stampedArrivalNanos;

    private boolean isStamped;

    private long nowNanos;
    private long stampMillis;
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
        /** It has no name, and stays until its last handle is closed. */
        ORPHANED,
        /** Housekeeping frees the directory and its entries. */
        DETACHED,
        TRASHED,
        /** The same command links it again, or gives it another fate. */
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

    /** See {@link TreeObserver#regrouped}. */
    public void regrouped(String user) {
        observers.forEach(observer -> observer.regrouped(user));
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
        this.stampMillis = stampMillis;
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
        for (TreeObserver observer : observers) {
            observer.on(step);
        }
    }

    public Rows rows() {
        return rows;
    }

    /** For all extended attributes of an entry. The sixteenth leaves room for names beside a value of the largest size. */
    public int xattrBytesMax() {
        return limits.xattrBytesMax() + (has(Feature.LARGE_XATTRS) ? limits.xattrBytesMax() / 16 : 0);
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

    /** The leader's wall clock at the current entry. Unlike {@link #nowNanos}, the holder of a delegation can't choose it. */
    public long stampMillis() {
        return stampMillis;
    }

    /** Whether the holder of a delegation has already answered the current change. */
    boolean isStamped() {
        return isStamped;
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
    public boolean changesObjects() {
        return ofObjects && has(Feature.SHARED_PARENTS);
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

    /** The same, or the file of a handle. */
    public LookupResult openFile(FilePath path, boolean follow) {
        if (!(path.anchor() instanceof Anchor.Handle handle)) {
            return open(path, follow);
        }
        long number = permissions().requireHandle(handle).inode();
        if (overlay().isPending()) {
            copyUp(new FileNames(rows).first(path, number));
        }
        LastChange.requireSeen(rows, path, handle, number);
        return new FileNames(rows).first(path, number);
    }

    private void copyUp(LookupResult place) {
        if (place.above() != null) {
            copyUp(place.above());
        }
        if (place.name() != null) {
            overlay().copyUp(this, place.directory(), place.name());
        }
    }

    /** The same in another view of this tree; {@code missing} may create missing parents. */
    public PathWalk.Found open(TreeView shown, FilePath path, boolean follow, UnaryOperator<LookupResult> missing) {
        return walk(shown, path, limits.linksFollowedMax(), missing).walk(follow, guard);
    }

    /** The same for a path that must not lead through a symlink: ELOOP. */
    public PathWalk.Found openLiteral(TreeView shown, FilePath path, UnaryOperator<LookupResult> missing) {
        return walk(shown, path, 0, missing).walk(false, guard);
    }

    public LookupResult openLiteral(FilePath path) {
        return openLiteral(this, path, UnaryOperator.identity()).place();
    }

    private PathWalk walk(TreeView shown, FilePath path, int linksMax, UnaryOperator<LookupResult> missing) {
        return new PathWalk(
                shown, path, linksMax, (directory, name) -> overlay().copyUp(this, directory, name), missing);
    }

    /** Sets so many inode numbers aside, and returns the first. */
    public long reserve(int count) {
        long first = RevisionJump.nextNumber(rows.counters(), rows.revision());
        rows.count(rows.counters().withNextInode(first + count));
        return first;
    }

    /** A draft of a new inode, for {@link #link}. */
    public Inode.Draft create(EntryType type) {
        long number;
        if (reservedNumber != 0 && cause == Cause.REQUEST) {
            number = reservedNumber;
            reservedNumber = 0;
        } else {
            number = reserve(1);
        }
        Inode.Draft draft = Inode.create(number, type, rows.revision(), nowNanos);
        draft.nlink = type == EntryType.DIRECTORY && has(Feature.POSIX) ? 2 : 1;
        dateArrival(draft);
        return draft;
    }

    /** Gives a new inode a free name. */
    public Inode link(LookupResult to, Inode.Draft draft) {
        draft.parent = draft.type == EntryType.DIRECTORY ? to.directory() : 0;
        return link(to, null, draft);
    }

    /** Adds a new file that only its handle keeps. */
    public Inode addNameless(Inode.Draft draft) {
        draft.nlink = 0;
        observers.forEach(observer -> observer.orphan(null, draft.done()));
        return write(LookupResult.nameless(FilePath.ROOT, draft.done()), draft, false);
    }

    /** Gives such a file its first name. */
    public Inode linkNameless(LookupResult to, Inode file) {
        observers.forEach(observer -> observer.orphan(file, null));
        Inode.Draft named = file.change(rows.revision(), nowNanos);
        named.nlink = 1;
        arrive(named);
        rows.mark(nameOf(to, file));
        return link(to, null, named);
    }

    /** Gives a directory that has lost its name a free one. */
    public Inode link(LookupResult to, Inode directory) {
        Inode linked = link(to, directory, moved(directory, to));
        rows.remove(new TreeKey.Trashed(directory.number()));
        return linked;
    }

    /** Gives a file a free name besides those that it has. */
    public Inode link(LookupResult from, Inode file, LookupResult to) {
        return link(from, file, List.of(to));
    }

    /** The same for several names, which rewrites the existing ones only once. */
    public Inode link(LookupResult from, Inode file, List<LookupResult> names) {
        Inode linked = update(from, file, draft -> {
            draft.nlink += names.size();
            arrive(draft);
        });
        rows.mark(nameOf(from, file));
        for (LookupResult to : names) {
            rows.mark(nameOf(to, file));
            linked = link(to, null, linked.draft());
        }
        return linked;
    }

    private Inode link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        observers.forEach(observer -> observer.link(to, before, after));
        Inode linked = write(to, after, true);
        namesChanged(to, directories(linked));
        return linked;
    }

    /** The fate of an inode that is deleted for good. */
    public Fate fateOf(Inode inode) {
        if (!inode.isDirectory()) {
            return inode.isLinked() ? Fate.LINKED : isOpen(inode) ? Fate.ORPHANED : Fate.FREED;
        }
        return overlay().isOpen(inode.number()) || !super.isEmpty(inode.number()) ? Fate.DETACHED : Fate.FREED;
    }

    private boolean isOpen(Inode inode) {
        return has(Feature.POSIX) && inode.isFile() && new Leases(rows).isOpen(inode.number());
    }

    /** To be called when a file gets its first handle. From then on {@link FileNames} finds it. */
    public void opened(LookupResult place, Inode file) {
        rows.mark(nameOf(place, file));
    }

    /** To be called when a file has lost its last handle. Frees it if it has no name. */
    public void closed(long number) {
        List<LookupResult> names = new FileNames(rows).of(FilePath.ROOT, number);
        if (names.isEmpty()) {
            Inode orphan = directory(number);
            observers.forEach(observer -> observer.orphan(orphan, null));
            free(orphan);
        } else if (names.size() == 1) {
            rows.remove(new TreeKey.NameOf(number, names.get(0).directory(), Checks.requireName(names.get(0))));
        }
    }

    private static RowKey nameOf(LookupResult place, Inode file) {
        return new TreeKey.NameOf(file.number(), place.directory(), Checks.requireName(place));
    }

    /** The names of a file apart from one, without entries and real paths: those could have a million directories. */
    private List<LookupResult> otherNames(LookupResult place, Inode inode) {
        if (!inode.isLinked()) {
            return List.of();
        }
        FileNames names = new FileNames(rows);
        List<LookupResult> others = names.of(place.path(), inode.number()).stream()
                .filter(other -> other.directory() != place.directory() || !Arrays.equals(other.name(), place.name()))
                .toList();
        if (!has(Feature.BOUNDED_LINKS)) {
            // These reads count towards the budget, so they decide replies.
            others.forEach(names::resolve);
        }
        return others;
    }

    /**
     * Writes the next state of a file under its other names, which were {@linkplain #announce announced}. Users see that, whatever the
     * cause: these names may lie outside of what is restored or freed.
     */
    private void updateNames(List<LookupResult> names, Inode before, Inode.Draft after) {
        if (!before.isDirectory() && Math.max(before.nlink(), after.nlink) > 1) {
            observers.forEach(observer -> observer.linkedFile(before, after));
        }
        for (LookupResult name : names) {
            during(Cause.REQUEST, () -> {
                observers.forEach(observer -> observer.update(name, before, after));
                return name;
            });
            writeEntry(name, after.done(), true);
        }
    }

    private List<LookupResult> announce(List<LookupResult> names, Inode before) {
        names.forEach(name -> observers.forEach(observer -> observer.willUpdate(name, before)));
        return names;
    }

    /** Takes the name from an inode. Without a place it is a directory that has lost its name before. */
    public void unlink(@Nullable LookupResult from, Inode inode, Fate fate) {
        release(from, inode, fate);
        if (from != null) {
            removeEntry(from);
            namesChanged(from, -directories(inode));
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
            case LINKED, ORPHANED -> loseName(Objects.requireNonNull(from), inode);
            case DETACHED -> rows.mark(new TreeKey.Detached(inode.number()));
            case TRASHED -> rows.mark(new TreeKey.Trashed(inode.number()));
            case UNDECIDED -> {}
        }
    }

    private void loseName(LookupResult from, Inode file) {
        List<LookupResult> others = announce(otherNames(from, file), file);
        Inode.Draft after = changed(file);
        after.nlink--;
        updateNames(others, file, after);
        rows.remove(nameOf(from, file));
        if (others.isEmpty()) {
            observers.forEach(observer -> observer.orphan(null, after.done()));
            rows.put(new TreeKey.Attributes(file.number()), after.done().encode(rows.revision()));
        } else if (others.size() == 1 && !isOpen(file)) {
            rows.remove(nameOf(others.get(0), file));
        }
    }

    private void free(Inode inode) {
        if (inode.hasRow()) {
            rows.remove(new TreeKey.Attributes(inode.number()));
        }
        inode.dependentRows().forEach(rows::drop);
        if (inode.isChunked()) {
            extents.release(inode.contentNumber());
        }
    }

    /** Gives an inode a free name instead of its own. */
    public Inode move(LookupResult from, Inode inode, LookupResult to) {
        return move(from, inode, to, 0);
    }

    /** Gives an inode the name of another one, which meets a fate. */
    public Inode move(LookupResult from, Inode inode, LookupResult to, Inode replaced, Fate fate) {
        release(to, replaced, fate);
        return move(from, inode, to, directories(replaced));
    }

    private Inode move(LookupResult from, Inode inode, LookupResult to, int replacedDirectories) {
        Move move = new Move(from, inode, to, moved(inode, to));
        if (cause.isVisible()) {
            dropMarks(move.after());
        }
        moveName(move);
        observers.forEach(observer -> observer.move(from, inode, to, move.after()));
        Inode moved = write(to, move.after(), true);
        removeEntry(from);
        namesChanged(from, -directories(inode), to, directories(inode) - replacedDirectories);
        return moved;
    }

    /** Keeps {@link FileNames} in step, and gives the other names of a file its new change time. */
    private void moveName(Move move) {
        Inode file = move.before();
        if (file.isLinked() || isOpen(file)) {
            updateNames(announce(otherNames(move.from(), file), file), file, move.after());
            rows.remove(nameOf(move.from(), file));
            rows.mark(nameOf(move.to(), file));
        }
    }

    /** Moves two inodes, each to the name of the other. Returns the first. */
    public Inode exchange(LookupResult from, Inode inode, LookupResult to, Inode other) {
        Move there = new Move(from, inode, to, moved(inode, to));
        Move back = new Move(to, other, from, moved(other, from));
        // First, since the other names of one may be below the other.
        moveName(there);
        moveName(back);
        observers.forEach(observer -> observer.exchange(there, back));
        write(from, back.after(), true);
        Inode moved = write(to, there.after(), true);
        int difference = directories(inode) - directories(other);
        namesChanged(from, -difference, to, difference);
        return moved;
    }

    /** Moves a file into a directory of the trash, or out of one. Users see a delete or a new file. */
    public Inode moveWithTrash(LookupResult from, Inode file, LookupResult to, boolean intoTrash) {
        Move move = new Move(from, file, to, intoTrash ? changed(file) : moved(file, to));
        moveName(move);
        during(intoTrash ? cause : Cause.RESTORE, () -> {
            unlink(from, file, Fate.UNDECIDED);
            return file;
        });
        return during(intoTrash ? Cause.RESTORE : cause, () -> link(to, null, move.after()));
    }

    private Inode.Draft changed(Inode inode) {
        Inode.Draft draft = inode.change(rows.revision(), nowNanos);
        if (inode.isFile() && has(Feature.ARRIVAL_TIMES)) {
            draft.arrivedNanos = inode.arrivalNanos();
        }
        return draft;
    }

    /** To be called for an inode that gets other bytes or a name. */
    void dateArrival(Inode.Draft draft) {
        if (draft.type == EntryType.FILE) {
            draft.arrivedNanos = stampedArrivalNanos;
        }
    }

    /** To be called for an inode that gets another or a further name. */
    private void arrive(Inode.Draft draft) {
        dateArrival(draft);
        if (draft.type == EntryType.DIRECTORY && has(Feature.ARRIVAL_TIMES)) {
            draft.arrivedNanos = stampedArrivalNanos == 0 ? nowNanos : stampedArrivalNanos;
        }
        // A file with another name is no longer the object that was put.
        if (draft.hasXattrs && draft.type == EntryType.FILE && has(Feature.CLOSED_OBJECTS)) {
            SortedMap<String, byte[]> xattrs = xattrs(draft.done());
            if (xattrs.remove(ObjectAcl.PRIVATE_MARK) != null) {
                draft.setXattrs(xattrs);
            }
        }
    }

    private Inode.Draft moved(Inode inode, LookupResult to) {
        Inode.Draft draft = inode.change(rows.revision(), nowNanos);
        arrive(draft);
        if (inode.isDirectory()) {
            overlay().moved(rows, inode.number());
            draft.parent = to.directory();
        }
        return draft;
    }

    /** Changes the attributes or content of an entry, which gets a new version and change time. */
    public Inode update(LookupResult place, Inode inode, Consumer<Inode.Draft> edit) {
        return update(place, inode, changed(inode), edit);
    }

    private Inode update(LookupResult place, Inode before, Inode.Draft after, Consumer<Inode.Draft> edit) {
        if (before.nlink() == 0) {
            edit.accept(after);
            noteContent(place, before, after);
            observers.forEach(observer -> observer.orphan(before, after.done()));
            return write(place, after, false);
        }
        observers.forEach(observer -> observer.willUpdate(place, before));
        List<LookupResult> others = announce(otherNames(place, before), before);
        edit.accept(after);
        noteContent(place, before, after);
        observers.forEach(observer -> observer.update(place, before, after));
        updateNames(others, before, after);
        return write(place, after, false);
    }

    /** Only its holder has open files in a delegation, so a stamped change is foreign to nobody. */
    private void noteContent(LookupResult place, Inode before, Inode.Draft after) {
        if (after.contentVersion != before.contentVersion() && !isStamped) {
            LastChange.note(rows, before.number(), place.path().anchor());
        }
    }

    /** See {@link TreeObserver#willWrite}. */
    void willWrite(long from, long to, long size) {
        observers.forEach(observer -> observer.willWrite(from, to, size));
    }

    /** Changes what users don't see of a directory. Its version stays. */
    public void annotate(Inode directory, Consumer<Inode.Draft> edit) {
        during(
                Cause.BACKGROUND,
                () -> update(
                        LookupResult.itself(FilePath.ROOT, directory.number()), directory, directory.draft(), edit));
    }

    /** Sets version and times of a directory whose names have changed, and which has got so many more subdirectories. */
    public void touch(long directory, int subdirectories) {
        touch(directory, subdirectories, false);
    }

    private void touch(long directory, int subdirectories, boolean used) {
        LookupResult itself = LookupResult.itself(FilePath.ROOT, directory);
        during(
                Cause.BACKGROUND,
                () -> update(itself, directory(directory), draft -> {
                    draft.mtimeNanos = draft.ctimeNanos;
                    if (used) {
                        dropMarks(draft);
                    }
                    if (subdirectories != 0 && has(Feature.POSIX)) {
                        draft.nlink = draft.nlink > 1 ? draft.nlink + subdirectories : countLinks(directory);
                    }
                }));
    }

    private void dropMarks(Inode.Draft used) {
        if (used.hasXattrs && used.type == EntryType.DIRECTORY && !ofObjects && has(Feature.SHARED_OBJECTS)) {
            SortedMap<String, byte[]> xattrs = xattrs(used.done());
            if (xattrs.keySet().removeAll(DirectoryMarks.ALL)) {
                used.setXattrs(xattrs);
            }
        }
    }

    /** The {@code nlink} of a directory from before {@link Feature#POSIX}; 1 if it has too many entries to count. */
    public int countLinks(long directory) {
        List<Row> entries = withOverlay().children(directory, new byte[0], COUNTED_MAX + 1);
        return entries.size() > COUNTED_MAX
                ? 1
                : 2
                        + (int) entries.stream()
                                .filter(row -> Dentry.decode(row.value()).isDirectory())
                                .count();
    }

    private static int directories(@Nullable Inode inode) {
        return inode != null && inode.isDirectory() ? 1 : 0;
    }

    /** A restore takes the times and counts of directories from its snapshot. */
    private void namesChanged(LookupResult place, int subdirectories) {
        if (cause.isVisible()) {
            touch(place.directory(), subdirectories, true);
        }
    }

    private void namesChanged(LookupResult from, int fromSubdirectories, LookupResult to, int toSubdirectories) {
        if (to.directory() == from.directory()) {
            namesChanged(from, fromSubdirectories + toSubdirectories);
        } else {
            namesChanged(from, fromSubdirectories);
            namesChanged(to, toSubdirectories);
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
            touch(place.directory(), directories(after) - directories(before));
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

    /** Makes changes for S3, which leave the {@link DirectoryMarks} as they are. */
    public <T> T asObjects(Supplier<T> changes) {
        ofObjects = true;
        try {
            return changes.get();
        } finally {
            ofObjects = false;
        }
    }

    /** Makes changes whose paths are opened under a guard. */
    public <T> T guarded(PathGuard inner, Supplier<T> changes) {
        PathGuard outer = guard;
        guard = inner;
        try {
            return changes.get();
        } finally {
            guard = outer;
        }
    }

    /** See {@link PathGuard#clears}. */
    public void willClear(LookupResult place) {
        guard.clears(place);
    }

    /** Makes changes at another time than that of the log entry. The first new entry gets a reserved number, unless that is 0. */
    public void stamped(long number, long nanos, Runnable changes) {
        long entryNanos = nowNanos;
        nowNanos = nanos;
        reservedNumber = number;
        isStamped = true;
        stampedArrivalNanos = nanos != entryNanos && has(Feature.ARRIVAL_TIMES) ? entryNanos : 0;
        try {
            changes.run();
        } finally {
            nowNanos = entryNanos;
            reservedNumber = 0;
            isStamped = false;
            stampedArrivalNanos = 0;
        }
    }

    /** Makes changes in the background, as the log entry with an earlier revision and time would have. */
    public void backdated(long revision, long nanos, Runnable changes) {
        long entryNanos = nowNanos;
        long outerArrivalNanos = stampedArrivalNanos;
        Cause outer = cause;
        nowNanos = nanos;
        stampedArrivalNanos = 0;
        cause = Cause.BACKGROUND;
        try {
            rows.backdated(revision, changes);
        } finally {
            cause = outer;
            nowNanos = entryNanos;
            stampedArrivalNanos = outerArrivalNanos;
            tell(TreeObserver.Step.BACKDATED);
        }
    }

    private Inode write(LookupResult place, Inode.Draft draft, boolean newName) {
        draft.payloads.forEach((key, payload) -> {
            if (payload == null) {
                rows.drop(key);
            } else {
                rows.putPayload(key, payload);
            }
        });
        if (draft.releasedContent != 0) {
            extents.release(draft.releasedContent);
        }
        Inode inode = draft.done();
        boolean embedded = has(Feature.EMBEDDED_INODES) && !inode.isDirectory() && inode.nlink() > 0;
        if (!embedded) {
            rows.put(new TreeKey.Attributes(inode.number()), inode.encode(rows.revision()));
        } else if (inode.hasRow()) {
            rows.remove(new TreeKey.Attributes(inode.number()));
        }
        if (embedded || newName) {
            writeEntry(place, inode, embedded);
        }
        return inode;
    }

    private void writeEntry(LookupResult place, Inode inode, boolean embedded) {
        Dentry dentry = new Dentry(inode.number(), inode.type(), embedded ? inode : null);
        TreeKey.Entry key = new TreeKey.Entry(place.directory(), Checks.requireName(place));
        byte[] before = rows.put(key, dentry.encode(rows.revision()));
        observers.forEach(observer -> observer.entryWritten(key, before, true));
    }

    private void removeEntry(LookupResult place) {
        TreeKey.Entry key = new TreeKey.Entry(place.directory(), Checks.requireName(place));
        byte[] before = rows.remove(key);
        observers.forEach(observer -> observer.entryWritten(key, before, false));
    }
}
