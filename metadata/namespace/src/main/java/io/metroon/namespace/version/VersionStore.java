package io.metroon.namespace.version;

import io.metroon.namespace.Quota;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Holders;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.usage.SumKeeper;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Adds, changes and removes versions. It enforces their locks, and leaves all other rights to its callers. The settings of all tops are in memory,
 * so that changes elsewhere read no row for them. Apply thread only.
 */
public final class VersionStore {
    /** Room for S3's metadata and an ACL. */
    private static final int FREE_ATTRIBUTE_BYTES = 1 << 10;

    private final Tree tree;
    private final Rows rows;
    private final Versions versions;
    private final Charges charges;
    private final Map<Long, VersionSettings> tops = new HashMap<>();
    private boolean topsChanged;
    private volatile KnownTops known = KnownTops.UNKNOWN;

    public VersionStore(Tree tree, SumKeeper sums) {
        this.tree = tree;
        rows = tree.rows();
        versions = new Versions(tree);
        charges = new Charges(tree, sums);
    }

    void on(TreeObserver.Step step) {
        if (step == TreeObserver.Step.RESET || (step == TreeObserver.Step.ROLLBACK && topsChanged)) {
            tops.clear();
            rows.uncounted()
                    .scan(new VersionKey.Settings(0), 1)
                    .forEachRemaining(
                            row -> tops.put(row.lastKeyNumber(), VersionSettings.read(RowFormat.payload(row.value()))));
            publishTops();
        }
        topsChanged &= step == TreeObserver.Step.BACKDATED;
    }

    private void publishTops() {
        known = new KnownTops(Set.copyOf(tops.keySet()), rows.revision());
    }

    /** Thread-safe. */
    public KnownTops knownTops() {
        return known;
    }

    Charges charges() {
        return charges;
    }

    /** Whether there is no top, not even one whose versions are still being removed. */
    public boolean isUnused() {
        return tops.isEmpty();
    }

    VersionSettings settings(long directory) {
        return tops.getOrDefault(directory, VersionSettings.OFF);
    }

    boolean isTop(long directory) {
        return settings(directory).isOn();
    }

    void configure(long top, VersionSettings settings) {
        RowKey key = new VersionKey.Settings(top);
        new Shares(tree).take(Pool.VERSIONED, key);
        if (!isTop(top)) {
            noteGap(top, tree.nowNanos());
        }
        new VersionLocks(tree, top).changeDefault(settings(top), settings);
        topsChanged = true;
        if (tops.put(top, settings) == null) {
            publishTops();
        }
        rows.putPayload(key, settings.encode());
        if (settings.isOn()) {
            versions.tops().add(rows, top);
        } else {
            versions.tops().prune(rows, top);
        }
        Sweep.waiting(tree.clockMillis(), 0).save(rows, top);
    }

    /** To be called when a top that is off has no versions and heads left. */
    void forget(long top) {
        topsChanged = true;
        tops.remove(top);
        publishTops();
        new Shares(tree).release(Pool.VERSIONED, new VersionKey.Settings(top));
        rows.remove(new VersionKey.Settings(top));
        rows.remove(new VersionKey.Missing(top));
        rows.remove(new VersionKey.FormerLock(top));
        Sweep.remove(rows, top);
    }

    /** Notes that versions which were current before a time may be missing. */
    void noteGap(long top, long nanos) {
        noteGap(top, 0, nanos);
    }

    private void noteGap(long top, long sinceNanos, long untilNanos) {
        Gaps gaps = sinceNanos < untilNanos ? Gaps.of(rows, top) : null;
        if (gaps != null && !gaps.cover(sinceNanos, untilNanos)) {
            rows.putPayload(
                    new VersionKey.Missing(top),
                    gaps.and(sinceNanos, untilNanos).encode());
        }
    }

    // ---- current versions ----

    void saveHead(long top, LookupResult place, Head head) {
        rows.putPayload(new VersionKey.Current(top, place.directory(), Checks.requireName(place)), head.encode());
    }

    /** Gives a file that this command has made a lock in place of the default one. */
    public void lockNew(long top, LookupResult place, Inode file, VersionLock lock) {

        saveHead(
                top, place, Head.finished(versions.head(top, place, file).info().with(lock)));
    }

    /** Treats an object that this command has put as any other file, if S3 doesn't show its versions: no client could extend its lock. */
    public void hideFromS3(LookupResult place, Inode file) {
        long top = isUnused() ? 0 : versions.topOf(place.directory());
        if (top != 0) {
            saveHead(
                    top,
                    place,
                    Head.finished(versions.head(top, place, file).info().notByS3()));
        }
    }

    /** Changes the lock of a current version, which no write continues afterwards. */
    public void lock(long top, LookupResult place, Inode file, VersionLock lock, boolean overrides) {
        VersionInfo info = versions.head(top, place, file).info();
        new VersionLocks(tree, top).requireChangeable(place.path(), info.lock(), lock, overrides);
        saveHead(top, place, Head.finished(info.with(lock.replacing(info.lock()))));
    }

    /** Lets a current version go for good, without a marker, unless it is locked. The same command must then delete its file. */
    public void discard(long top, LookupResult place, Inode file, boolean overrides) {
        VersionLocks locks = new VersionLocks(tree, top);
        VersionInfo info = versions.head(top, place, file).info();
        locks.requireRemovable(place.path(), locks.atEnd(settings(top), info, true), overrides);
        saveHead(top, place, Head.GONE);
        noteGap(top, info.sinceNanos(), tree.nowNanos());
    }

    // ---- old versions ----

    /** Keeps an entry as it is stored now. */
    void add(Position position, LookupResult place, Inode entry, VersionInfo info, long untilNanos, Tree.Fate fate) {
        long top = position.top();

        Inode.Draft plain = entry.draft();
        plain.holders = Holders.NONE;
        OldVersion.Storage storage = new OldVersion.Storage(
                tree.reserve(1),
                charged(position),
                extraBytes(entry, UnaryOperator.identity()),
                !entry.isDirectory() && new HardLinks(tree, top).add(place, entry),
                new VersionLocks(tree, top).holds(info.lock()));
        OldVersion version = new OldVersion(
                top,
                position.key(Checks.requireName(place), entry.type()),
                info,
                plain.done(),
                untilNanos,
                tree.clockMillis(),
                position.closed(),
                storage);
        entry.dependentRows().forEach(row -> rows.put(version.bodyKey(row), Objects.requireNonNull(rows.get(row))));
        Quota quota = entry.isDirectory() ? new Standings(tree).quotaOf(entry.number()) : Quota.NONE;
        if (entry.isDirectory() && !quota.equals(Quota.NONE)) {
            rows.putPayload(
                    new VersionKey.QuotaOf(storage.body()),
                    new ByteWriter(16)
                            .int64(quota.entriesMax())
                            .int64(quota.bytesMax())
                            .toBytes());
        }
        if (entry.isChunked()) {
            tree.extents().share(entry.contentNumber());
        }
        add(version, fate);
    }

    private long extraBytes(Inode entry, UnaryOperator<RowKey> stored) {
        long bytes = entry.dependentRows().stream()
                .filter(row -> !(row instanceof TreeKey.Content))
                .mapToLong(row -> Objects.requireNonNull(rows.get(stored.apply(row))).length)
                .sum();
        return Math.max(0, bytes - FREE_ATTRIBUTE_BYTES);
    }

    /** Adds a delete marker that counts for the owners of an inode. */
    void addMarker(Position position, String key, VersionInfo info, Inode owned) {
        if (info.isNull()) {
            removeNull(position.top(), key);
        }
        Inode.Draft empty = Inode.create(0, EntryType.FILE, 0, info.sinceNanos());
        empty.owner = owned.owner();
        empty.group = owned.group();
        add(
                new OldVersion(
                        position.top(),
                        key,
                        info,
                        empty.done(),
                        info.sinceNanos(),
                        tree.clockMillis(),
                        position.closed(),
                        new OldVersion.Storage(0, charged(position), 0, false, false)),
                Tree.Fate.UNDECIDED);
    }

    /** A deleted directory is freed before its subdirectories. */
    private long charged(Position position) {
        return position.deletion() != null && tree.find(position.charged()) == null
                ? position.top()
                : position.charged();
    }

    private void add(OldVersion version, Tree.Fate fate) {
        if (rows.put(version.rowKey(), RowFormat.of(rows.revision(), version.encode())) != null) {
            throw new IllegalStateException(
                    "two versions of a path have the id " + version.info().id());
        }
        if (version.info().isNull()) {
            rows.putNumber(
                    new VersionKey.Null(version.top(), version.key()),
                    version.info().id() + 1);
        }
        charges.add(version, fate);
        requestSweep(version);
    }

    private void requestSweep(OldVersion version) {
        Sweep.request(
                rows,
                version.top(),
                settings(version.top()).keepCount() > 0 ? tree.clockMillis() : visitMillis(version));
    }

    /** When a sweep has to visit a version: when it is due, or sooner if its lock may hold again. */
    long visitMillis(OldVersion version) {
        return Math.min(
                dueMillis(version),
                new VersionLocks(tree, version.top())
                        .revivalCheckMillis(version.info().lock()));
    }

    /** When housekeeping has to look at a version because of its age or its lock. */
    long dueMillis(OldVersion version) {
        long keepMillis = settings(version.top()).keepMillis();
        if (version.storage().locked()) {
            return new VersionLocks(tree, version.top())
                    .recheckMillis(version.info().lock());
        }
        return keepMillis == 0 ? Sweep.NEVER : version.clockMillis() + keepMillis;
    }

    /** Changes the lock of an old version. */
    public void lock(FilePath path, OldVersion version, VersionLock lock, boolean overrides) {
        new VersionLocks(tree, version.top())
                .requireChangeable(path, version.info().lock(), lock, overrides);
        requestSweep(rewrite(version, lock.replacing(version.info().lock())));
    }

    /** Replaces the extended attributes of an old version by at least one, for S3's tags. */
    public void setXattrs(OldVersion version, SortedMap<String, byte[]> xattrs) {
        Inode.Draft tagged = version.inode().draft();
        tagged.setXattrs(xattrs);
        rows.putPayload(version.bodyKey(new TreeKey.Xattrs(0)), Inode.encodeXattrs(xattrs));
        OldVersion.Storage was = version.storage();
        OldVersion after = version.with(
                version.info().lock(),
                tagged.done(),
                new OldVersion.Storage(
                        was.body(),
                        tree.find(was.charged()) == null ? version.top() : was.charged(),
                        extraBytes(tagged.done(), version::bodyKey),
                        was.linked(),
                        was.locked()));
        rows.putPayload(after.rowKey(), after.encode());
        charges.remove(version);
        charges.add(after, Tree.Fate.UNDECIDED);
    }

    /** The revision at which an old version was kept or last changed. */
    public long revision(OldVersion version) {
        return RowFormat.revision(Objects.requireNonNull(rows.get(version.rowKey())));
    }

    /** The version as it counts now: its lock may have ended. */
    OldVersion recount(OldVersion version) {
        VersionLock lock = version.info().lock();
        return new VersionLocks(tree, version.top()).holds(lock)
                        == version.storage().locked()
                ? version
                : rewrite(version, lock);
    }

    private OldVersion rewrite(OldVersion before, VersionLock lock) {
        OldVersion after = before.with(lock, new VersionLocks(tree, before.top()).holds(lock));
        rows.putPayload(after.rowKey(), after.encode());
        charges.addTotals(after.top(), after.totals().plus(before.totals().negated()));
        return after;
    }

    /** Removes an old version for good, unless it is locked. A top with locks is off only if it was deleted, and had only versions of directories. */
    public void remove(FilePath path, OldVersion version, boolean overrides) {
        if (isTop(version.top())) {
            new VersionLocks(tree, version.top())
                    .requireRemovable(path, version.info().lock(), overrides);
        }
        if (!version.isMarker()) {
            noteGap(version.top(), version.info().sinceNanos(), version.untilNanos());
        }
        free(version);
    }

    public void removeUnlessLocked(FilePath path, OldVersion version) {
        if (!new VersionLocks(tree, version.top()).holds(version.info().lock())) {
            remove(path, version, false);
        }
    }

    /** Removes an old version that is beyond a limit. If that is their number, only its own key has a gap, and newer versions lead a restore there. */
    void expire(OldVersion version) {
        if (dueMillis(version) <= tree.clockMillis()) {
            remove(FilePath.ROOT, version, false);
            return;
        }
        new VersionLocks(tree, version.top())
                .requireRemovable(FilePath.ROOT, version.info().lock(), false);
        RowKey gap = new VersionKey.KeyCompleteSince(version.top(), version.key());
        rows.putNumber(gap, Math.max(rows.number(gap), version.untilNanos()));
        free(version);
    }

    /** Gives the old version {@code null} of a key its ordinary id, so that there can be a new one. */
    void renameNull(long top, String key) {
        OldVersion old = versions.findNull(top, key);
        if (old != null && old.isMarker()) {
            remove(FilePath.ROOT, old, false);
        } else if (old != null) {
            rows.remove(new VersionKey.Null(top, key));
            rows.putPayload(
                    old.rowKey(),
                    new OldVersion(
                                    top,
                                    key,
                                    old.info().notNull(),
                                    old.inode(),
                                    old.untilNanos(),
                                    old.clockMillis(),
                                    old.closed(),
                                    old.storage())
                            .encode());
        }
    }

    /** Gives a directory the quota that an old version had, unless it exceeds that: the files that come back would be refused. */
    void restoreQuota(OldVersion version, long directory) {
        byte[] value = rows.get(new VersionKey.QuotaOf(version.storage().body()));
        if (value != null) {
            ByteReader in = RowFormat.payload(value);
            charges.sums().limitIfWithin(directory, new Quota(in.int64(), in.int64()));
        }
    }

    /** Removes the old version {@code null} of a key for a new one. */
    void removeNull(long top, String key) {
        OldVersion replaced = versions.findNull(top, key);
        if (replaced != null) {
            remove(FilePath.ROOT, replaced, false);
        }
    }

    /** The delete marker of a key if that has no other version; otherwise null. */
    @Nullable OldVersion loneMarker(long top, String key) {
        Lookahead<OldVersion> left = versions.of(top, key);
        OldVersion first = left.hasNext() ? left.next() : null;
        return first != null && first.isMarker() && !left.hasNext() ? first : null;
    }

    /** To be called when a name has got the entry of an old version, to be that version again, with its lock. */
    void makeCurrent(OldVersion version, LookupResult place) {
        saveHead(version.top(), place, Head.finished(version.info()));
        free(version);
    }

    private void free(OldVersion version) {
        Inode inode = version.inode();
        rows.remove(version.rowKey());
        long since = versions.completeSince(version.top(), version.key());
        // Only the versions of a key lead a restore to its gap.
        if (since != 0 && !versions.of(version.top(), version.key()).hasNext()) {
            noteGap(version.top(), since);
            rows.remove(new VersionKey.KeyCompleteSince(version.top(), version.key()));
        }
        if (inode.isDirectory()) {
            rows.remove(new VersionKey.QuotaOf(version.storage().body()));
        }
        inode.dependentRows().forEach(row -> rows.remove(version.bodyKey(row)));
        if (inode.isChunked()) {
            tree.extents().release(inode.contentNumber());
        }
        if (version.info().isNull()) {
            rows.remove(new VersionKey.Null(version.top(), version.key()));
        }
        if (version.storage().linked()) {
            new HardLinks(tree, version.top()).remove(inode);
        }
        charges.remove(version);
    }
}
