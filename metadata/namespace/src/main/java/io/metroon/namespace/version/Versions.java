package io.metroon.namespace.version;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.BranchIndex;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.TreeView;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the rows of versions, and checks no rights. As thread-safe as its tree. */
public record Versions(TreeView tree) {
    public VersionSettings settings(long directory) {
        byte[] value = tree.view().get(new VersionKey.Settings(directory));
        return value == null ? VersionSettings.OFF : VersionSettings.read(RowFormat.payload(value));
    }

    public boolean isTop(long directory) {
        return settings(directory).isOn();
    }

    /** Whether a top has a default lock. That protects its files however old they are, also before any lock is made. Reads all tops. */
    public static boolean anyLocksByDefault(View view) {
        for (Iterator<Row> tops = view.scan(new VersionKey.Settings(0), 1); tops.hasNext(); ) {
            VersionSettings settings =
                    VersionSettings.read(RowFormat.payload(tops.next().value()));
            if (settings.isOn() && settings.lockMillis() > 0) {
                return RetentionLocks.boundMillis(view) > 0;
            }
        }
        return false;
    }

    /** The directories that lead to tops. */
    public BranchIndex tops() {
        return new BranchIndex(tree, VersionKey.Branch::new, this::isTop);
    }

    /** The top at or above a directory that has a path; 0 if there is none. */
    public long topOf(long directory) {
        if (!tree.has(Feature.VERSIONS) || !tops().hasAnyIn(TreeView.ROOT)) {
            return 0;
        }
        long at = directory;
        while (!isTop(at)) {
            if (at == TreeView.ROOT) {
                return 0;
            }
            at = tree.parent(at);
        }
        return at;
    }

    /** Whether the entry at a path would become an old version if it were deleted. */
    public boolean wouldKeep(LookupResult place, Inode entry) {
        long top = topOf(place.directory());
        return top != 0
                && (settings(top).state() == VersionSettings.State.ENABLED
                        || !head(top, place, entry).info().isNull());
    }

    /** Requires that only its owner links a file into a top: EPERM. Its versions count for that owner, and may get locked. */
    public void requireLinkable(LookupResult from, Inode file, LookupResult to) {
        long top = !tree.has(Feature.VERSIONS) || tree.permissions().isOwner(file) ? 0 : topOf(to.directory());
        if (top != 0 && !tree.isAttached(from.directory(), top)) {
            throw Checks.refused(
                    ErrorCode.EPERM, to.path(), "only its owner links a file into a directory that keeps versions");
        }
    }

    /** The directories that an old version was in and that are old versions by now, by their depth below the top. */
    public SortedMap<Integer, OldVersion> formerParents(OldVersion version) {
        SortedMap<Integer, OldVersion> found = new TreeMap<>();
        String key = version.key();
        for (int depth = 1, end = key.indexOf('/') + 1;
                end > 0 && end < key.length();
                depth++, end = key.indexOf('/', end) + 1) {
            String directory = key.substring(0, end);
            // A directory gets its id before its entries.
            OldVersion parent = scan(
                            version.top(),
                            directory + '\0',
                            OldVersion.successor(directory, version.info().id() + 1))
                    .peek();
            if (parent != null && parent.untilNanos() >= version.untilNanos()) {
                found.put(depth, parent);
            }
        }
        return found;
    }

    /** Whether there is a top above, at or below a directory. */
    public boolean concern(long directory) {
        return topOf(directory) != 0 || (tree.has(Feature.VERSIONS) && tops().hasAnyIn(directory));
    }

    public VersionTotals totals(long top) {
        byte[] value = tree.view().get(new VersionKey.Totals(top));
        return value == null ? VersionTotals.NONE : VersionTotals.read(RowFormat.payload(value));
    }

    /** What is left of the room of an open file once its next write has made its versions. Later writes can make more, whose refusal the next sync reports. */
    public long room(Inode file, long room) {
        if (room == Long.MAX_VALUE || !tops().hasAnyIn(TreeView.ROOT)) {
            return room;
        }
        long left = room;
        for (LookupResult name :
                room == 0 ? List.<LookupResult>of() : new FileNames(tree.view()).of(FilePath.ROOT, file.number())) {
            long top = tree.isAttached(name.directory(), TreeView.ROOT) ? topOf(name.directory()) : 0;
            if (top != 0) {
                left = Math.max(0, left - file.size());
            }
        }
        return left;
    }

    /** What old versions add to the sum of a directory. Reads a few rows for each top, and for each quota below one. */
    Usage countedIn(long directory) {
        return tree.view().scan(new VersionKey.Charge(0, 0), 1).stream()
                .filter(row -> tree.isAttached(row.keyNumber(1), directory))
                .map(row -> Usage.read(RowFormat.payload(row.value())))
                .reduce(Usage.NONE, Usage::plus);
    }

    /** Of the whole cluster. Reads a row for each top. */
    public VersionTotals totals() {
        return tree.view().scan(new VersionKey.Totals(0), 1).stream()
                .map(row -> VersionTotals.read(RowFormat.payload(row.value())))
                .reduce(VersionTotals.NONE, VersionTotals::plus);
    }

    /** The time from which on a key has lost no version to the limit of their number. */
    public long completeSince(long top, String key) {
        return tree.view().number(new VersionKey.KeyCompleteSince(top, key));
    }

    /** The time from which on a top lacks no version, apart from those. */
    public long completeSince(long top) {
        return Gaps.of(tree.view(), top).endNanos();
    }

    /** Whether a top has all versions of a time, apart from those. */
    public boolean isCompleteAt(long top, long nanos) {
        return !Gaps.of(tree.view(), top).cover(nanos, nanos + 1);
    }

    /** False while housekeeping writes the versions that a recursive delete or a large restore leaves. Until then, absence proves nothing. */
    public boolean areWritten(long top) {
        return !tree.view().contains(new VersionKey.Origins(top)) && !isRestoring(top);
    }

    /** Whether a large restore has rows left to write above, at or below a directory. */
    private boolean isRestoring(long directory) {
        return tree.overlay().targets().stream()
                .anyMatch(target -> tree.isAttached(target, directory) || tree.isAttached(directory, target));
    }

    /** Requires that the stored entries of a directory are those that readers see, since their versions follow from them: EBUSY. */
    public void requireRestored(FilePath path, long directory) {
        if (tree.overlay().isOpen(directory) || isRestoring(directory)) {
            throw Checks.refused(
                    ErrorCode.EBUSY, path, "a large restore is still being written where versions are kept");
        }
    }

    /** Requires that they {@link #areWritten}: EAGAIN for a query. A command gets EBUSY, since its refusal is stored. */
    public void requireWritten(long top, FilePath path) {
        if (!areWritten(top)) {
            throw Checks.refused(
                    tree.view() instanceof Rows ? ErrorCode.EBUSY : ErrorCode.EAGAIN,
                    path,
                    "the versions that a large delete or restore leaves are still being written");
        }
    }

    /** The current version of a stored name. */
    public Head head(long top, long directory, byte[] name, Inode entry) {
        byte[] value = tree.view().get(new VersionKey.Current(top, directory, name));
        return value == null ? Head.original(entry) : Head.read(RowFormat.payload(value));
    }

    public Head head(long top, LookupResult place, Inode entry) {
        return head(top, place.directory(), Checks.requireName(place), entry);
    }

    public @Nullable OldVersion find(long top, String key, long id) {
        RowKey row = new VersionKey.Old(top, key, id);
        byte[] value = tree.view().get(row);
        return value == null ? null : OldVersion.decode(new Row(row.bytes(), value));
    }

    /** The old version or marker {@code null} of a key. */
    public @Nullable OldVersion findNull(long top, String key) {
        long stored = tree.view().number(new VersionKey.Null(top, key));
        return stored == 0 ? null : find(top, key, stored - 1);
    }

    /** The old versions of one key, the newest first. */
    public Lookahead<OldVersion> of(long top, String key) {
        return scan(top, key + '\0', "");
    }

    /**
     * The old versions whose keys have a prefix, in S3's order.
     *
     * @param from a key, or a {@link OldVersion#successor}
     */
    public Lookahead<OldVersion> scan(long top, String prefix, String from) {
        String start = from.compareTo(prefix) < 0 ? prefix : from;
        Iterator<Row> rows = start.startsWith(prefix)
                ? tree.view().scan(new VersionKey.OldFrom(top, start), VersionKey.PREFIX_BYTES + prefix.length())
                : Collections.emptyIterator();
        return new Lookahead<>() {
            @Override
            protected @Nullable OldVersion advance() {
                return rows.hasNext() ? OldVersion.decode(rows.next()) : null;
            }
        };
    }
}
