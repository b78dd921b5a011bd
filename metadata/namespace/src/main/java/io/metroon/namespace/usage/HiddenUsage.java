package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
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
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts what takes space, but is in the sum of no directory: open files without a name, and extended attributes beyond {@link #FREE_BYTES}.
 * A tenant could fill the disks with either. So if its token is for a directory, they count against the nearest quota at or above that, except the root's.
 *
 * <p>An inode is charged with all that it hides once a tenant's request makes that more. It stays charged to that directory, whoever changes or moves it,
 * until it hides nothing or another tenant grows it. The total of a directory is the sum of its charges. Apply thread only.
 */
public final class HiddenUsage implements TreeObserver {
    /** Of each entry, for ACLs, labels and the metadata of an object. A limit of entries bounds their sum. */
    private static final int FREE_BYTES = 1_024;

    static final char CHARGE = 'I';
    private static final char TOTAL = 'D';

    private final Tree tree;
    private final Rows rows;

    /** The inodes that the current command has changed. Observers are told before rows are written, so these are measured later. */
    private final Map<Long, Change> requested = new LinkedHashMap<>();

    /**
     * The same for {@link Tree.Cause#BACKGROUND}, which only brings existing charges up to date. They outlast a rollback, since the guard of a batch
     * copies up before the savepoint of the first item.
     */
    private final Set<Long> inBackground = new LinkedHashSet<>();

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

    /** The value of both kinds of rows. */
    record Charge(long directory, Usage usage) {
        static final Charge NONE = new Charge(0, Usage.NONE);

        static Charge decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            return new Charge(in.varint(), Usage.read(in));
        }
    }

    HiddenUsage(Tree tree) {
        this.tree = tree;
        rows = tree.rows();
    }

    /** What is charged to a directory. */
    static Usage of(TreeView tree, long directory) {
        byte[] value =
                tree.has(Feature.HIDDEN_USAGE) ? tree.view().get(Table.HIDDEN_USAGE.tagged(TOTAL, directory)) : null;
        return value == null ? Usage.NONE : Charge.decode(value).usage();
    }

    /** Null if the inode is charged to no directory. */
    static @Nullable Charge chargeOf(TreeView tree, long inode) {
        byte[] value =
                tree.has(Feature.HIDDEN_USAGE) ? tree.view().get(Table.HIDDEN_USAGE.tagged(CHARGE, inode)) : null;
        return value == null ? null : Charge.decode(value);
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        note(after.number(), after.changesXattrs());
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        note(before.number(), before.hasXattrs() && fate == Tree.Fate.FREED);
        // A recursive delete may free entries itself, with the cause BACKGROUND, but never while a restore is being
        // written.
        if (fate == Tree.Fate.ORPHANED
                && tree.has(Feature.HIDDEN_USAGE)
                && (isRequested() || !tree.overlay().isWriting(Overlay.NOW))) {
            changeOf(before.number()).freed = Usage.of(before.type(), before.size());
        }
    }

    /** To be called when a version of an open file counts as growth, before the file loses its last name. */
    public void versioned(Inode file) {
        if (isRequested()) {
            changeOf(file.number()).versioned = true;
        }
    }

    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        note(after.number(), after.changesXattrs());
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        note(after.number(), after.changesXattrs());
    }

    @Override
    public void orphan(@Nullable Inode before, @Nullable Inode after) {
        note(Objects.requireNonNull(before == null ? after : before).number(), true);
    }

    @Override
    public void on(Step step) {
        if (step == Step.BEGIN || step == Step.RESET) {
            inBackground.clear();
            requested.clear();
        } else if (step == Step.ROLLBACK) {
            requested.clear();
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
                inode, first -> new Change(tree.permissions().scope() == TreeView.ROOT ? null : measure(inode)));
    }

    boolean isSettled() {
        return requested.isEmpty() && inBackground.isEmpty();
    }

    /**
     * Measures the inodes that have changed, and returns the growth that the quota of each directory may refuse.
     *
     * @param payer the directory for new charges; 0 for none
     */
    Map<Long, Usage> settle(long payer) {
        Map<Long, Usage> totals = new LinkedHashMap<>();
        Map<Long, Usage> growth = new LinkedHashMap<>();
        Set<Long> changed = new LinkedHashSet<>(inBackground);
        changed.addAll(requested.keySet());
        for (long inode : changed) {
            Change change = requested.get(inode);
            Charge before = Objects.requireNonNullElse(chargeOf(tree, inode), Charge.NONE);
            if (before.directory() == 0 && (change == null || payer == 0)) {
                continue;
            }
            Usage now = measure(inode);
            Usage more =
                    change == null ? Usage.NONE : now.minus(Objects.requireNonNullElse(change.before, before.usage()));
            long next = payer != 0 && (more.entries() > 0 || more.bytes() > 0) ? payer : before.directory();
            if (next != 0 && !before.equals(new Charge(next, now))) {
                write(Table.HIDDEN_USAGE.tagged(CHARGE, inode), next, now);
                totals.merge(before.directory(), Usage.NONE.minus(before.usage()), Usage::plus);
                totals.merge(next, now, Usage::plus);
            }
            if (next != 0 && change != null) {
                growth.merge(next, change.refusable(more, payer != 0), Usage::plus);
            }
        }
        inBackground.clear();
        requested.clear();
        totals.remove(0L);
        totals.forEach((directory, more) -> write(
                Table.HIDDEN_USAGE.tagged(TOTAL, directory),
                directory,
                of(tree, directory).plus(more)));
        return growth;
    }

    private Usage measure(long number) {
        Inode inode = tree.find(number);
        Usage nameless = inode != null && inode.nlink() == 0 ? Usage.of(inode.type(), inode.size()) : Usage.NONE;
        byte[] xattrs = rows.get(new TreeKey.Xattrs(number));
        return nameless.plusBytes(
                xattrs == null ? 0 : Math.max(0, RowFormat.payload(xattrs).rest().length - FREE_BYTES));
    }

    private void write(RowKey key, long directory, Usage usage) {
        if (usage.equals(Usage.NONE)) {
            rows.remove(key);
        } else {
            rows.putPayload(
                    key, usage.write(new ByteWriter(24).varint(directory)).toBytes());
        }
    }
}
