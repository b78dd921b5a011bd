package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Counts what takes space, but is in the sum of no directory: open files without a name, and extended attributes beyond {@link #FREE_BYTES}.
 * A tenant could fill the disks with either. So they count against the quotas at and above its token: see {@link Payers}.
 *
 * <p>An inode is charged with all that it hides once a tenant's request makes that more. It stays charged to those directories, whoever changes or
 * moves it, until it hides nothing or a tenant grows it again. The total of a directory is the sum of its charges.
 *
 * <p>Open files can also grow below a deleted directory. That is charged in the same way, but in one row for the deleted directory, so that an
 * undelete drops it in constant time. Apply thread only.
 */
public final class HiddenUsage implements TreeObserver {
    /** Of each entry, for ACLs, labels and the metadata of an object. A limit of entries bounds their sum. */
    private static final int FREE_BYTES = 1_024;

    static final char TOTAL = 'D';
    private static final char CHARGE = 'I';
    private static final char TRASHED = 'T';

    private final Tree tree;
    private final Rows rows;

    /** The inodes that the current command has changed. Observers are told before rows are written, so these are measured later. */
    private final Map<Long, Change> requested = new LinkedHashMap<>();

    /**
     * The same for {@link Tree.Cause#BACKGROUND}, which only brings existing charges up to date. They outlast a rollback, since the guard of a batch
     * copies up before the savepoint of the first item.
     */
    private final Set<Long> inBackground = new LinkedHashSet<>();

    /** By how many bytes the current command has changed the files below each deleted directory. */
    private final Map<Long, Long> inTrash = new LinkedHashMap<>();

    /** The directory of the last entry that a request has changed; 0 for none. A token for a file changes only that file. */
    private long directory;

    /** What a command does to one inode. */
    private static final class Change {
        /** What the inode hid before, charged or not. Null if the caller makes no charges, so that only an existing one matters. */
        final @Nullable Usage before;

        /** What the loss of its last name has taken off the sums above it. */
        Usage freed = Usage.NONE;

        /** Whether a version has taken as much again. */
        boolean versioned;

        Change(@Nullable Usage before) {
            this.before = before;
        }

        /**
         * The part of its growth that a quota may refuse. No quota refuses a delete, so the charge of a deleted file only takes back the room
         * that is left: none after a version, and maybe none in the directory of an earlier charge, unless a tenant takes it over.
         */
        Usage refusable(Usage more, boolean byTenant) {
            return byTenant && !versioned
                    ? more
                    : more.minus(new Usage(
                            Math.max(0, Math.min(more.files(), freed.files())),
                            0,
                            0,
                            Math.max(0, Math.min(more.bytes(), freed.bytes()))));
        }
    }

    /** The value of all rows. A total names only its own directory. */
    record Charge(List<Long> payers, Usage usage) {
        static final Charge NONE = new Charge(List.of(), Usage.NONE);

        static Charge decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            List<Long> payers = new ArrayList<>(List.of(in.varint()));
            Usage usage = Usage.read(in);
            while (!in.atEnd()) {
                payers.add(in.varint());
            }
            return new Charge(payers, usage);
        }

        byte[] encode() {
            ByteWriter bytes = usage.write(new ByteWriter(24).varint(payers.get(0)));
            payers.subList(1, payers.size()).forEach(bytes::varint);
            return bytes.toBytes();
        }

        void addTo(Map<Long, Usage> byDirectory) {
            payers.forEach(payer -> byDirectory.merge(payer, usage, Usage::plus));
        }
    }

    HiddenUsage(Tree tree) {
        this.tree = tree;
        rows = tree.rows();
    }

    /** What is charged to a directory. */
    static Usage of(TreeView tree, long directory) {
        return read(tree, TOTAL, directory).usage();
    }

    /** By how many bytes the caller can grow an open file that no path leads to. */
    static long room(TreeView tree, LookupResult place, Inode file, LongUnaryOperator roomOf) {
        boolean nameless = file.nlink() == 0;
        Charge charge = nameless ? read(tree, CHARGE, file.number()) : read(tree, TRASHED, deletedAbove(place));
        long bytes = (nameless ? measure(tree, file.number()) : charge.usage()).bytes();
        List<Long> payers = Payers.of(tree, at -> Sum.of(tree.view(), new UsageKey.OfDirectory(at)), place.directory());
        long room = Long.MAX_VALUE;
        for (long payer : payers.isEmpty() ? charge.payers() : payers) {
            long free = roomOf.applyAsLong(payer);
            // The first growth brings a new payer all that is hidden already.
            long uncharged = free == Long.MAX_VALUE || charge.payers().contains(payer) ? 0 : bytes;
            room = Math.min(room, Math.max(0, free - uncharged));
        }
        return room;
    }

    /** The deleted directory in which the real path of a place ends. */
    private static long deletedAbove(LookupResult place) {
        LookupResult top = place;
        while (top.above() != null) {
            top = top.above();
        }
        return top.directory();
    }

    private static Charge read(TreeView tree, char kind, long number) {
        byte[] value = tree.has(Feature.HIDDEN_USAGE) ? tree.view().get(Table.HIDDEN_USAGE.tagged(kind, number)) : null;
        return value == null ? Charge.NONE : Charge.decode(value);
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        note(after.number(), after.changesXattrs());
        if (before != null && before.isDirectory()) {
            releaseDeleted(before.number());
        }
    }

    private void releaseDeleted(long deleted) {
        inTrash.remove(deleted);
        Charge before = read(tree, TRASHED, deleted);
        Map<Long, Usage> totals = new LinkedHashMap<>();
        replace(TRASHED, deleted, before, new Charge(before.payers(), Usage.NONE), totals);
        addToTotals(totals);
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        if (from == null && fate == Tree.Fate.FREED) {
            releaseDeleted(before.number());
        }
        note(before.number(), before.hasXattrs() && fate == Tree.Fate.FREED);
        if (isRequested() && from != null) {
            directory = from.directory();
        }
        if (fate == Tree.Fate.ORPHANED && mayBeDeleting()) {
            changeOf(before.number()).freed = Usage.of(before.type(), before.size());
        }
    }

    /** A recursive delete may free entries itself, with the cause BACKGROUND, but never while a restore is being written. */
    private boolean mayBeDeleting() {
        return tree.has(Feature.HIDDEN_USAGE)
                && (isRequested() || !tree.overlay().isWriting(Overlay.NOW));
    }

    /** To be called when an open file gets a version, before it loses its last name. */
    public void versioned(Inode file) {
        if (mayBeDeleting()) {
            changeOf(file.number()).versioned = true;
        }
    }

    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        note(after.number(), after.changesXattrs());
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        // The further names of a file have no entry, and may be anywhere.
        if (isRequested() && place.dentry() != null) {
            directory = place.directory();
            // A handle leads into a deleted directory only if the file has no name elsewhere.
            if (after.size != before.size() && place.path().anchor() instanceof Anchor.Handle && !place.hasPath()) {
                inTrash.merge(deletedAbove(place), after.size - before.size(), Long::sum);
            }
        }
        note(after.number(), after.changesXattrs());
    }

    @Override
    public void orphan(@Nullable Inode before, @Nullable Inode after) {
        note(Objects.requireNonNull(before == null ? after : before).number(), true);
    }

    @Override
    public void on(Step step) {
        directory = step == Step.BACKDATED ? directory : 0;
        if (step == Step.BEGIN || step == Step.RESET) {
            inBackground.clear();
        }
        if (step == Step.BEGIN || step == Step.RESET || step == Step.ROLLBACK) {
            requested.clear();
            inTrash.clear();
        }
    }

    private boolean isRequested() {
        return tree.has(Feature.HIDDEN_USAGE) && tree.cause() != Tree.Cause.BACKGROUND;
    }

    private void note(long inode, boolean mayDiffer) {
        if (mayDiffer && isRequested()) {
            changeOf(inode);
        } else if (mayDiffer && tree.has(Feature.HIDDEN_USAGE)) {
            inBackground.add(inode);
        }
    }

    private Change changeOf(long inode) {
        return requested.computeIfAbsent(
                inode, first -> new Change(tree.permissions().scope() == TreeView.ROOT ? null : measure(tree, inode)));
    }

    boolean isSettled() {
        return requested.isEmpty() && inTrash.isEmpty() && inBackground.isEmpty();
    }

    /** The directories that pay for what the current command has added. */
    List<Long> payers(LongFunction<Sum> sums) {
        return requested.isEmpty() && inTrash.isEmpty() ? List.of() : Payers.of(tree, sums, directory);
    }

    /**
     * Measures the inodes that have changed, and returns the growth that the quota of each directory may refuse.
     *
     * @param payers of new charges; none unless the caller is a tenant
     */
    Map<Long, Usage> settle(List<Long> payers) {
        Map<Long, Usage> totals = new LinkedHashMap<>();
        Map<Long, Usage> growth = new LinkedHashMap<>();
        Set<Long> changed = new LinkedHashSet<>(inBackground);
        changed.addAll(requested.keySet());
        for (long inode : changed) {
            Change change = requested.get(inode);
            Charge before = read(tree, CHARGE, inode);
            if (before.payers().isEmpty() && (change == null || payers.isEmpty())) {
                continue;
            }
            Usage now = measure(tree, inode);
            Usage more =
                    change == null ? Usage.NONE : now.minus(Objects.requireNonNullElse(change.before, before.usage()));
            List<Long> next = nextPayers(before, more, payers);
            replace(CHARGE, inode, before, new Charge(next, now), totals);
            if (change != null) {
                new Charge(next, change.refusable(more, !payers.isEmpty())).addTo(growth);
            }
        }
        inTrash.forEach((deleted, bytes) -> {
            Charge before = read(tree, TRASHED, deleted);
            // What was there at the delete isn't charged, and so makes no room.
            Usage more = Usage.NONE.plusBytes(Math.max(bytes, -before.usage().bytes()));
            List<Long> next = nextPayers(before, more, payers);
            replace(TRASHED, deleted, before, new Charge(next, before.usage().plus(more)), totals);
            new Charge(next, more).addTo(growth);
        });
        inBackground.clear();
        requested.clear();
        inTrash.clear();
        addToTotals(totals);
        return growth;
    }

    private static List<Long> nextPayers(Charge before, Usage more, List<Long> payers) {
        return !payers.isEmpty() && (more.entries() > 0 || more.bytes() > 0) ? payers : before.payers();
    }

    private void replace(char kind, long number, Charge before, Charge after, Map<Long, Usage> totals) {
        if (!after.payers().isEmpty() && !after.equals(before)) {
            write(kind, number, after);
            new Charge(before.payers(), Usage.NONE.minus(before.usage())).addTo(totals);
            after.addTo(totals);
        }
    }

    private void addToTotals(Map<Long, Usage> totals) {
        totals.forEach((payer, more) ->
                write(TOTAL, payer, new Charge(List.of(payer), of(tree, payer).plus(more))));
    }

    private static Usage measure(TreeView tree, long number) {
        Inode inode = tree.find(number);
        Usage nameless = inode != null && inode.nlink() == 0 ? Usage.of(inode.type(), inode.size()) : Usage.NONE;
        byte[] xattrs = tree.view().get(new TreeKey.Xattrs(number));
        return nameless.plusBytes(
                xattrs == null ? 0 : Math.max(0, RowFormat.payload(xattrs).rest().length - FREE_BYTES));
    }

    private void write(char kind, long number, Charge charge) {
        RowKey key = Table.HIDDEN_USAGE.tagged(kind, number);
        if (charge.usage().equals(Usage.NONE)) {
            rows.remove(key);
        } else {
            rows.putPayload(key, charge.encode());
        }
    }
}
