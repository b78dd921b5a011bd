package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Tree;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides what the locks of versions allow. Apply thread only. */
record VersionLocks(Tree tree, long top) {
    private static final long RECHECK_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** Bounds the chain of {@link VersionLock#also}. Further retentions of one mode are merged, which never shortens one. */
    private static final int APART_MAX = 2;

    /** A bound of 0 ends legal holds too, so that the operator's way out needs no S3. */
    private boolean isHeld(VersionLock lock) {
        return lock.held() && RetentionLocks.boundMillis(tree.rows()) > 0;
    }

    boolean holds(VersionLock lock) {
        return isHeld(lock)
                || RetentionLocks.holds(tree, lock.retention())
                || (lock.also() != null && holds(lock.also()));
    }

    /** Requires that a version with this lock may be removed: {@link RetentionLocks#FORBIDDEN}. */
    void requireRemovable(FilePath path, VersionLock lock, boolean overrides) {
        if (isHeld(lock)) {
            throw Checks.refused(RetentionLocks.FORBIDDEN, path, "the version has a legal hold");
        }
        requireEnded(path, lock, overrides);
        if (lock.also() != null) {
            requireRemovable(path, lock.also(), overrides);
        }
    }

    private void requireEnded(FilePath path, VersionLock lock, boolean overrides) {
        if (!(overrides
                && lock.mode() == VersionLock.Mode.GOVERNANCE
                && tree.permissions().isOwner(tree.directory(top)))) {
            RetentionLocks.requireEnded(tree, lock.retention(), path, "the version");
        }
    }

    /** Requires that a lock may become another. Its retention can always grow. Only the top's owner lifts its hold. */
    void requireChangeable(FilePath path, VersionLock before, VersionLock after, boolean overrides) {
        if (isHeld(before) && !after.held()) {
            tree.permissions().requireOwner(path, tree.directory(top));
        }
        RetentionLock next = after.retention();
        if (next == null
                || after.mode() != before.mode()
                || !next.atLeast(before.retention()).equals(next)) {
            requireEnded(path, before, overrides);
        }
    }

    /** A lock with at least the default of the settings from now on. */
    VersionLock withDefault(VersionSettings settings, VersionLock lock) {
        return settings.lockMillis() == 0
                ? lock
                : add(lock, settings.lockMode(), RetentionLocks.lockByRule(tree, settings.lockMillis()));
    }

    /** Whether a retention is before its own end. One that only the bound has ended must stay stored, since the bound may be set back. */
    private boolean lasts(@Nullable RetentionLock retention) {
        return retention != null
                && retention.remainingMillis(tree.stampMillis(), tree.clockMillis(), RetentionLock.MILLIS_MAX) > 0;
    }

    private VersionLock add(VersionLock lock, VersionLock.Mode mode, RetentionLock retention) {
        return add(lock, mode, retention, APART_MAX);
    }

    private VersionLock add(VersionLock lock, VersionLock.Mode mode, RetentionLock retention, int apartMax) {
        RetentionLock old = lasts(lock.retention()) ? lock.retention() : null;
        return old != null && (lock.mode() != mode || (apartMax > 0 && mergingRenews(old, retention)))
                ? new VersionLock(
                        lock.mode(),
                        old,
                        lock.held(),
                        add(Objects.requireNonNullElse(lock.also(), VersionLock.NONE), mode, retention, apartMax - 1))
                : new VersionLock(mode, retention.atLeast(old), lock.held(), lock.also());
    }

    /** Whether the far end of a retention that the bound has ended would meet the later start of the other, from which the bound counts again. */
    private boolean mergingRenews(RetentionLock one, RetentionLock other) {
        RetentionLock merged = one.atLeast(other);
        return !merged.equals(one)
                && !merged.equals(other)
                && !(RetentionLocks.holds(tree, one) && RetentionLocks.holds(tree, other));
    }

    /** Lets a default lock of the mode compliance count for its own time after it is weakened. Otherwise an intruder would end it first, and delete then. */
    void changeDefault(VersionSettings before, VersionSettings after) {
        if (before.lockMillis() > 0
                && before.lockMode() == VersionLock.Mode.COMPLIANCE
                && after.isOn()
                && (after.lockMillis() < before.lockMillis() || after.lockMode() != before.lockMode())) {
            tree.rows()
                    .putPayload(
                            new VersionKey.FormerLock(top),
                            RetentionLocks.lockByRule(tree, before.lockMillis())
                                    .atLeast(former())
                                    .write(new ByteWriter(32))
                                    .toBytes());
        }
    }

    private @Nullable RetentionLock former() {
        byte[] value = tree.rows().get(new VersionKey.FormerLock(top));
        return value == null ? null : RetentionLock.read(RowFormat.payload(value));
    }

    /**
     * The lock of a current version that ends now. S3 counts a lock from the put, and its clients extend it. Other programs don't, and expect to get back
     * what was overwritten lately, however old it was. So unless S3 has both written and ended the version, the default counts again.
     */
    VersionLock atEnd(VersionSettings settings, VersionInfo info, boolean endedByS3) {
        if (!settings.lockable() || (endedByS3 && info.byS3())) {
            return info.lock();
        }
        RetentionLock former = former();
        return withDefault(
                settings,
                former != null && lasts(former) ? add(info.lock(), VersionLock.Mode.COMPLIANCE, former) : info.lock());
    }

    /** When to look again at a lock that doesn't hold: daily while a higher bound would bring it back. So a new bound need not visit every top. */
    long revivalCheckMillis(VersionLock lock) {
        if (lock.held() || lasts(lock.retention())) {
            return tree.clockMillis() + RECHECK_MILLIS;
        }
        return lock.also() == null ? Sweep.NEVER : revivalCheckMillis(lock.also());
    }

    /** When to look again at a lock that holds, by the log clock: at its end, or sooner, since the operator may lower the bound. */
    long recheckMillis(VersionLock lock) {
        if (lock.also() != null && holds(lock.also())) {
            return recheckMillis(lock.also());
        }
        RetentionLock retention = lock.retention();
        long left = retention == null || lock.held()
                ? Long.MAX_VALUE
                : retention.remainingMillis(
                        tree.stampMillis(), tree.clockMillis(), RetentionLocks.boundMillis(tree.rows()));
        return tree.clockMillis() + Math.min(left, RECHECK_MILLIS);
    }
}
