package io.metroon.namespace.object;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.version.OldVersion;
import io.metroon.namespace.version.VersionStore;
import io.metroon.namespace.version.Versions;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives versions the locks that requests ask for. The {@link VersionStore} refuses what would weaken one. Apply thread only. */
record ObjectLocks(Tree tree, VersionStore store) {
    static void requireLockable(ObjectKey key, @Nullable VersionedBucket bucket) {
        if (key.directory()) {
            throw Checks.refused(ErrorCode.EINVAL, key.path(), "a key that ends with a slash has no versions to lock");
        }
        if (bucket == null || !bucket.settings().lockable()) {
            throw Checks.refused(ErrorCode.ENOLCK, key.path(), "the bucket has no locks");
        }
    }

    /** The version that a put has made. A retention in its headers takes the place of the bucket's default. */
    ObjectVersion ofNew(VersionedBucket bucket, LookupResult place, Inode file, ObjectInfo put) {
        VersionInfo info = new Versions(tree).head(bucket.top(), place, file).info();
        Optional<VersionLock> own = ObjectLock.in(put.headers())
                .map(wanted -> put.upload().isEmpty() ? wanted : withoutPassedRetention(wanted))
                .map(wanted -> after(info.lock(), wanted));
        own.ifPresent(lock -> store.lockNew(bucket.top(), place, file, lock));
        return bucket.describe(own.map(info::with).orElse(info), false);
    }

    /** The date of an upload was ahead at its begin, and its completion can't name another. */
    private ObjectLock withoutPassedRetention(ObjectLock wanted) {
        Long until = wanted.untilMillis();
        return until != null && until <= tree.stampMillis()
                ? new ObjectLock(wanted.mode(), null, wanted.held())
                : wanted;
    }

    /** {@code key} is absent if it has no versions. */
    Reply change(@Nullable VersionedKey key, ObjectChange.Lock change) {
        if (key == null) {
            Checks.requireDentry(tree.openLiteral(change.path()));
        }
        requireLockable(change.key(), key == null ? null : key.bucket());
        Inode file = Objects.requireNonNull(key).namedFile();
        if (file == null) {
            OldVersion old = key.requireOld();
            key.requireManageable(old.info(), old.inode());
            store.lock(change.path(), old, after(old.info().lock(), change.lock()), change.overrides());
            return key.reply(key.describe(key.requireOld()));
        }
        VersionInfo info = key.describe(file).info();
        key.requireManageable(info, file);
        store.lock(key.path().top(), key.path().place(), file, after(info.lock(), change.lock()), change.overrides());
        return key.reply(key.describe(file));
    }

    private VersionLock after(VersionLock before, ObjectLock wanted) {
        boolean held = Objects.requireNonNullElse(wanted.held(), before.held());
        RetentionLock old = before.retention();
        Long until = wanted.untilMillis();
        if (until == null) {
            return new VersionLock(before.mode(), old, held);
        }
        // The clocks drift apart, so the same date could otherwise mean an earlier end by the log clock.
        RetentionLock extended = old != null && until >= old.untilMillis() ? old : null;
        return new VersionLock(
                wanted.mode(), until == 0 ? null : RetentionLocks.lockUntil(tree, extended, until), held);
    }
}
