package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Quota;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.Usage.QuotaLimit;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Sum}s in step with the tree. It holds those that a log entry touches in memory and writes each once at the end, so a
 * batch pays for the directories above its entries once. A directory adds its whole sum where it is linked, so a move costs the depth.
 *
 * <p>The entries of earlier releases are counted by a sweep over all names in the order of their keys. Until it ends, a change counts only
 * if the sweep has passed its name.
 *
 * <p>Each name is counted alike, and {@link #linkedFile} then takes a file's further names off the sums of its owners. A second sweep, by inode,
 * does that for the files from before {@link Feature#LINKED_FILES}. Apply thread only.
 */
public final class SumKeeper implements TreeObserver {
    /** The heap of a {@link Line} and of its row. Both last until the entry ends, so they count as written. */
    private static final int LINE_BYTES = 512;

    private final Rows rows;
    private final Tree tree;
    private final HiddenUsage hidden;

    /** Each log entry begins without any, so all replicas read the same rows. */
    private final Map<RowKey, Line> lines = new LinkedHashMap<>();

    private final List<Line> changed = new ArrayList<>();

    /** The payload of {@link UsageKey.Counting}, or empty if there is no such row. Read once in each entry. */
    private Optional<byte[]> counted = Optional.empty();

    private boolean countedIsRead;

    /** Picks the directories whose quotas the current command may fill twice; null unless it may fill any so. */
    private @Nullable LongPredicate twice;

    private volatile boolean mayHaveQuotas = true;

    /** A sum during one log entry. */
    private static final class Line {
        final RowKey key;
        final Sum stored;
        Sum now;

        /** Its value at the savepoint; null unless it has changed since. */
        @Nullable Sum saved;

        /** What requests have added since the savepoint, as opposed to the background. */
        Usage growth = Usage.NONE;

        Line(RowKey key, Sum stored) {
            this.key = key;
            this.stored = stored;
            now = stored;
        }
    }

    public SumKeeper(Tree tree) {
        this.tree = tree;
        rows = tree.rows();
        hidden = new HiddenUsage(tree);
    }

    /** It must observe the tree too. */
    public HiddenUsage hidden() {
        return hidden;
    }

    @Override
    public void on(Step step) {
        if (step != Step.BACKDATED) {
            settle(step);
        }
        // Not at the end of an entry, which may never be chosen.
        if (step == Step.BEGIN || step == Step.RESET) {
            mayHaveQuotas =
                    step == Step.RESET || (mayHaveQuotas && rows.uncounted().contains(new UsageKey.Quotas()));
        }
    }

    private void settle(Step step) {
        for (Line line : changed) {
            line.now = step == Step.ROLLBACK ? Objects.requireNonNull(line.saved) : line.now;
            line.saved = null;
            line.growth = Usage.NONE;
        }
        changed.clear();
        twice = null;
        countedIsRead &= step == Step.SAVEPOINT;
        if (step == Step.BEGIN || step == Step.RESET) {
            lines.clear();
        }
    }

    /** False only if the newest state has no quota. Thread-safe. */
    public boolean mayHaveQuotas() {
        return mayHaveQuotas;
    }

    /** Writes the sums, at the end of a log entry. */
    public void flush() {
        if (!hidden.isSettled()) {
            // Housekeeping has freed or restored entries.
            var unused = hidden.settle(List.of());
        }
        for (Line line : lines.values()) {
            // Most sums differ in their entries, and the generated equals of records is slow until it is compiled.
            long entries = line.now.usage().entries();
            if (entries == line.stored.usage().entries() && line.now.equals(line.stored)) {
                continue;
            }
            if (entries == 0 && line.now.equals(Sum.EMPTY)) {
                rows.remove(line.key);
            } else {
                rows.put(line.key, line.now.encode(rows.revision()));
            }
        }
        settle(Step.BEGIN);
    }

    private Line line(RowKey key) {
        return lines.computeIfAbsent(key, absent -> {
            if (tree.has(Feature.BOUNDED_LINKS)) {
                rows.charge(0, LINE_BYTES);
            }
            return new Line(key, Sum.of(rows, key));
        });
    }

    private Line directory(long number) {
        return line(new UsageKey.OfDirectory(number));
    }

    private void set(Line line, Sum next) {
        if (line.saved == null) {
            line.saved = line.now;
            changed.add(line);
        }
        line.now = next;
    }

    private void add(Line line, Usage more) {
        set(line, line.now.plus(more));
        if ((line.now.isLimited() || tree.has(Feature.SHARES)) && tree.cause() != Tree.Cause.BACKGROUND) {
            line.growth = line.growth.plus(more);
        } else if (line.now.reservedAt() != 0 && tree.overlay().isWriting(line.now.reservedAt())) {
            // What a restore adds was reserved. What it removes is no free room, since the reservation was less by
            // that.
            set(line, line.now.written(more));
        }
    }

    /** Returns how many sums it has changed. */
    private int addBelow(long directory, Usage more) {
        int depth = 0;
        for (long at = directory; at != 0; depth++) {
            Line line = directory(at);
            add(line, more);
            at = line.now.parent();
        }
        return depth;
    }

    private void addOwned(Inode inode, boolean adds) {
        addOwned(inode, signed(Usage.of(inode.type(), inode.size()), adds));
    }

    private void addOwned(Inode inode, Usage usage) {
        add(line(new UsageKey.OfOwner(false, inode.owner())), usage);
        add(line(new UsageKey.OfOwner(true, inode.group())), usage);
    }

    private static Usage signed(Usage usage, boolean adds) {
        return adds ? usage : Usage.NONE.minus(usage);
    }

    /** Counts a name in a directory, with everything below it, or takes it away. */
    private void count(long directory, Inode inode, boolean adds) {
        Usage usage = Usage.of(inode.type(), inode.size());
        if (inode.isDirectory()) {
            Line own = directory(inode.number());
            usage = usage.plus(own.now.usage());
            set(own, own.now.in(adds ? directory : 0));
        }
        addBelow(directory, signed(usage, adds));
        addOwned(inode, adds);
    }

    private boolean isCounted(LookupResult place) {
        if (!tree.has(Feature.QUOTAS)) {
            return false;
        }
        byte[] last = lastCounted().orElse(null);
        return last == null
                || Arrays.compareUnsigned(new TreeKey.Entry(place.directory(), Checks.requireName(place)).bytes(), last)
                        <= 0;
    }

    private Optional<byte[]> lastCounted() {
        if (!countedIsRead) {
            countedIsRead = true;
            counted = Optional.ofNullable(rows.get(new UsageKey.Counting()))
                    .map(value -> RowFormat.payload(value).rest());
        }
        return counted;
    }

    // ---- the changes of the tree ----

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        if (before != null && before.isDirectory() && tree.has(Feature.RESERVED_MOVES)) {
            requireReserved(to, before);
        }
        if (isCounted(to)) {
            count(to.directory(), after.done(), true);
        }
    }

    /** The sum of a directory lacks what a large restore has yet to write there, and only the quotas at its old place have reserved that. */
    private void requireReserved(LookupResult to, Inode moved) {
        Overlay restores = tree.overlay();
        if (tree.cause() == Tree.Cause.BACKGROUND || !restores.isWriting(Overlay.NOW)) {
            return;
        }
        boolean undeleted = tree.isDetached(moved.number());
        // The former parent of a deleted directory may have moved since.
        List<RowKey> reserving = limitedFrom(undeleted ? TreeView.ROOT : moved.parent());
        if ((undeleted || tree.cause().isVisible())
                && !reserving.containsAll(limitedFrom(to.directory()))
                && (restores.isOpen(moved.number())
                        || (restores.isScattered() && !tree.isEmpty(moved.number()))
                        || restores.targets().stream().anyMatch(target -> tree.isAttached(target, moved.number())))) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    to.path(),
                    "a large restore is still being written, and a quota here can't count it yet: try again later");
        }
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        if (from != null && isCounted(from)) {
            count(from.directory(), before, false);
        }
        if (before.isDirectory() && fate == Tree.Fate.FREED && tree.has(Feature.QUOTAS)) {
            limit(new UsageKey.OfDirectory(before.number()), Quota.NONE);
        }
    }

    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        unlink(from, before, Tree.Fate.UNDECIDED);
        link(to, before, after);
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        if ((after.size == before.size() && after.owner.equals(before.owner()) && after.group.equals(before.group()))
                || !tree.has(Feature.QUOTAS)) {
            return;
        }
        if (before.isDirectory() ? directory(before.number()).now.parent() != 0 : isCounted(place)) {
            addOwned(before, false);
            addOwned(after.done(), true);
            int depth = addBelow(
                    before.isDirectory() ? 0 : place.directory(), Usage.NONE.plusBytes(after.size - before.size()));
            if (before.isLinked() && tree.has(Feature.BOUNDED_LINKS)) {
                // No path lookup has paid for the depth of the other names.
                rows.charge(depth, 0);
            }
        }
    }

    @Override
    public void orphan(@Nullable Inode before, @Nullable Inode after) {
        Optional.ofNullable(before).ifPresent(file -> addOwned(file, false));
        Optional.ofNullable(after).ifPresent(file -> addOwned(file, true));
    }

    @Override
    public void linkedFile(Inode before, Inode.Draft draft) {
        if (!tree.has(Feature.LINKED_FILES)) {
            return;
        }
        Inode after = draft.done();
        if (tree.cause() != Tree.Cause.BACKGROUND) {
            new SizeRules(tree)
                    .requireLinkable(
                            furtherNames(before).bytes(), furtherNames(after).bytes());
        }
        long unswept = rows.number(new UsageKey.CountingLinks());
        if (unswept == 0 || before.number() < unswept) {
            addOwned(before, furtherNames(before));
            addOwned(after, signed(furtherNames(after), false));
        }
        if (after.size() > before.size()
                && rows.contains(new UsageKey.Quotas())
                && lastCounted().isEmpty()) {
            new ForeignNames(tree).of(before).forEach(directory -> excuse(directory, after.size() - before.size()));
        }
    }

    private static Usage furtherNames(Inode file) {
        return Usage.NONE.plus(file.type(), file.nlink() - 1).plusBytes((file.nlink() - 1) * file.size());
    }

    /** Keeps so much growth below a directory from being refused. It still counts. */
    private void excuse(long directory, long bytes) {
        for (RowKey key : limitedFrom(directory)) {
            Line line = line(key);
            set(line, line.now);
            line.growth = line.growth.plusBytes(-bytes);
        }
    }

    // ---- what is kept besides the entries ----

    /** Counts so much more at and above a directory. Unless it is {@code refusable}, it may exceed a quota. */
    public void addKept(long directory, Usage more, boolean refusable) {
        for (long at = directory; at != 0; at = directory(at).now.parent()) {
            addKept(directory(at), more, refusable);
        }
    }

    /** Counts so much more for the owners of an inode. */
    public void addKept(Inode owned, Usage more, boolean refusable) {
        addKept(line(new UsageKey.OfOwner(false, owned.owner())), more, refusable);
        addKept(line(new UsageKey.OfOwner(true, owned.group())), more, refusable);
    }

    /** To be called before a directory is detached whose entries become versions. Its delete then makes up for nothing that the command adds. */
    public void keepCounting(long directory) {
        Sum deleted = directory(directory).now;
        for (RowKey key : limitedFrom(deleted.parent())) {
            Line line = line(key);
            set(line, line.now);
            line.growth = line.growth.plus(deleted.usage());
        }
    }

    /** Refuses the current command if a quota at or above a directory is exceeded, though it adds nothing. */
    public void checkAbove(long directory) {
        limitedFrom(directory).forEach(this::check);
    }

    /** The same for the quotas of the owners of an inode. */
    public void checkOwners(Inode owned) {
        check(new UsageKey.OfOwner(false, owned.owner()));
        check(new UsageKey.OfOwner(true, owned.group()));
    }

    private void check(RowKey key) {
        Line line = line(key);
        set(line, line.now);
        line.growth = new Usage(Math.max(1, line.growth.entries()), 0, 0, Math.max(1, line.growth.bytes()));
    }

    /** Lets the current command fill the quotas of owners and of some directories twice. So what filled one can come back beside its old versions. */
    public void allowTwice(LongPredicate directories) {
        twice = directories;
    }

    private boolean mayFillTwice(RowKey key) {
        return twice != null && (!(key instanceof UsageKey.OfDirectory sum) || twice.test(sum.directory()));
    }

    private void addKept(Line line, Usage more, boolean refusable) {
        set(line, line.now.plus(more));
        line.growth = refusable ? line.growth.plus(more) : line.growth;
    }

    // ---- the sweeps ----

    /** Begins to count the files that exist once for their owners, and does so for so many. */
    public void beginCountingLinks(int filesMax) {
        rows.putNumber(new UsageKey.CountingLinks(), TreeView.ROOT);
        countLinks(filesMax);
    }

    /** Waits for the first sweep: only what is counted can be taken off. */
    private void countLinks(int filesMax) {
        long next = tree.has(Feature.LINKED_FILES) && lastCounted().isEmpty()
                ? rows.number(new UsageKey.CountingLinks())
                : 0;
        for (int left = filesMax; next != 0 && left > 0 && !rows.isSpent(); left--) {
            Inode file = new FileNames(rows).firstFrom(next);
            if (file != null) {
                tree.during(Tree.Cause.BACKGROUND, () -> {
                    addOwned(file, signed(furtherNames(file), false));
                    return file;
                });
            }
            next = file == null ? 0 : file.number() + 1;
            rows.putNumber(new UsageKey.CountingLinks(), next);
        }
    }

    /** Begins to count the entries that exist, and counts so many of them. */
    public void beginCounting(int entriesMax) {
        rows.putPayload(new UsageKey.Counting(), new byte[0]);
        countedIsRead = false;
        countSome(entriesMax);
    }

    /** Counts so many more entries of earlier releases, if there are any. */
    public void countSome(int entriesMax) {
        byte[] last = tree.has(Feature.QUOTAS) ? lastCounted().orElse(null) : null;
        if (last == null) {
            countLinks(entriesMax);
            return;
        }
        Iterator<Row> entries = rows.scan(Table.DENTRY, Arrays.copyOf(last, last.length + 1));
        for (int left = entriesMax; left > 0 && entries.hasNext() && !rows.isSpent(); left--) {
            Row entry = entries.next();
            tree.during(Tree.Cause.BACKGROUND, () -> {
                count(entry.keyNumber(0), tree.inode(Dentry.decode(entry.value())), true);
                return entry;
            });
            last = entry.key();
        }
        if (entries.hasNext()) {
            rows.putPayload(new UsageKey.Counting(), last);
        } else {
            rows.remove(new UsageKey.Counting());
        }
        countedIsRead = false;
    }

    /** The usage below a directory; null unless that is exact. */
    public @Nullable Usage below(long directory) {
        boolean exact = tree.has(Feature.QUOTAS)
                && lastCounted().isEmpty()
                && !tree.overlay().isWriting(Overlay.NOW);
        return exact ? directory(directory).now.usage() : null;
    }

    /** Whether the usage below a directory is known to be the same as at a revision. */
    boolean isUnchangedSince(UsageKey.OfDirectory key, long revision) {
        byte[] row = rows.get(key);
        return row != null
                && RowFormat.revision(row) <= revision
                && Sum.decode(row).usage().equals(below(key.directory()));
    }

    // ---- quotas ----

    /** Sets the quota of a sum. */
    public void limit(RowKey key, Quota quota) {
        Line line = line(key);
        boolean before = line.now.isLimited();
        set(line, line.now.with(quota));
        if (line.now.isLimited() && !before) {
            new Shares(tree).take(Pool.QUOTAS, key);
            rows.mark(new UsageKey.Limited(key));
            rows.add(new UsageKey.Quotas(), 1);
            mayHaveQuotas = true;
        } else if (before && !line.now.isLimited()) {
            new Shares(tree).release(Pool.QUOTAS, key);
            rows.remove(new UsageKey.Limited(key));
            rows.add(new UsageKey.Quotas(), -1);
        }
    }

    /** Sets the quota of a directory, unless that exceeds it already. */
    public void limitIfWithin(long directory, Quota quota) {
        if (directory(directory).now.with(quota).excess(new Usage(1, 0, 0, 1), tree.overlay()) == null) {
            limit(new UsageKey.OfDirectory(directory), quota);
        }
    }

    /** The limit of a directory's quota that a copy of one directory in another would exceed; null if none is known. */
    public @Nullable QuotaLimit exceededByCopy(long directory, long to) {
        Usage copied = below(directory);
        for (RowKey key : limitedFrom(to)) {
            Sum sum = new Standings(tree).withHidden(key, line(key).now);
            Sum.Excess excess = copied == null ? null : sum.plus(copied).excess(copied, tree.overlay());
            if (excess != null) {
                return excess.limit();
            }
        }
        return null;
    }

    /** The sums at and above a directory that have a quota. */
    List<RowKey> limitedFrom(long directory) {
        List<RowKey> keys = new ArrayList<>();
        for (long at = directory; at != 0; at = directory(at).now.parent()) {
            if (directory(at).now.isLimited()) {
                keys.add(new UsageKey.OfDirectory(at));
            }
        }
        return keys;
    }

    /** Counts what a large restore will add to a sum as if it were there. */
    void reserve(RowKey key, Usage growth) {
        Line line = line(key);
        Sum sum = line.now;
        if (growth.bytes() > 0) {
            new SizeRules(tree).requireOwnable(key, sum.usage().plus(growth));
        }
        if (sum.isLimited()) {
            Usage more = new Usage(Math.max(0, growth.entries()), 0, 0, Math.max(0, growth.bytes()));
            set(
                    line,
                    new Sum(
                            sum.parent(),
                            sum.usage(),
                            sum.quota(),
                            sum.reserved(tree.overlay()).plus(more),
                            rows.revision()));
            line.growth = line.growth.plus(more);
        }
    }

    private void chargeHidden() {
        hidden.settle(hidden.payers(at -> directory(at).now)).forEach((payer, more) -> {
            Line line = directory(payer);
            set(line, line.now);
            line.growth = line.growth.plus(more);
        });
    }

    /**
     * Whether a sum is that of a deleted directory, and the current command also changes the tree that is left. Otherwise its quota still bounds
     * the open files there.
     */
    private boolean hasEnded(Line line) {
        if (!(line.key instanceof UsageKey.OfDirectory of) || !tree.has(Feature.ENDED_QUOTAS)) {
            return false;
        }
        long top = of.directory();
        while (directory(top).now.parent() != 0) {
            top = directory(top).now.parent();
        }
        return top != TreeView.ROOT
                && directory(TreeView.ROOT).saved != null
                && !tree.isAttached(of.directory(), TreeView.ROOT);
    }

    /** Requires that what the current command has added, less what it has removed, exceeds no quota: EDQUOT. */
    public void requireWithinQuotas() {
        if (!hidden.isSettled()) {
            chargeHidden();
        }
        for (Line line : changed) {
            if (line.now.isLimited() && !line.growth.equals(Usage.NONE) && !hasEnded(line)) {
                new Standings(tree)
                        .requireWithin(
                                line.key,
                                mayFillTwice(line.key) ? line.now.withTwiceTheQuota() : line.now,
                                line.growth);
            }
            if (line.growth.bytes() > 0) {
                new SizeRules(tree).requireOwnable(line.key, line.now.usage());
            }
        }
    }
}
