package io.metroon.namespace.object;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.operation.DeleteHandler;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.version.VersionStore;
import io.metroon.namespace.version.Versions;
import java.util.Objects;
import java.util.SortedMap;

/** Deletes objects and buckets. A directory is removed only if it is one of the {@link ImplicitParents}; any other is hidden. Apply thread only. */
record ObjectDeletes(Tree tree, LockRules locks, DeleteHandler deletes) {
    void delete(ObjectKey key, ObjectMatch match) {
        delete(key, match, false);
    }

    private void delete(ObjectKey key, ObjectMatch match, boolean expired) {
        LookupResult place;
        try {
            place = tree.openLiteral(key.path());
        } catch (RefusedException refusal) {
            if (ObjectRules.leadsNowhere(refusal, key.bucketDepth())) {
                return;
            }
            throw refusal;
        }
        Inode entry = place.dentry() == null ? null : tree.inode(place.dentry());
        if (entry == null || !ObjectRules.isObject(tree, entry, key.directory())) {
            return;
        }
        ObjectRules.require(match, new ObjectTimes(tree, tree.level()).stat(key, place, entry));
        boolean hides = tree.has(Feature.SHARED_OBJECTS);
        if (entry.isDirectory() && hides) {
            deleteDirectory(key, place, entry);
        } else if (entry.isDirectory() && !tree.isEmpty(entry.number())) {
            new ObjectSettings(tree, locks).setInfo(key.path(), null);
            new ImplicitParents(tree).mark(tree.directory(entry.number()));
        } else {
            boolean writtenByOthers =
                    hides && ObjectRules.storedInfo(tree, entry).etag().isEmpty();
            if (expired && tree.has(Feature.UNDONE_EXPIRY) && !new Versions(tree).wouldKeep(place, entry)) {
                deletes.expire(key.path(), key.bucketDepth());
            } else {
                remove(key.path(), false);
            }
            if (writtenByOthers) {
                new ImplicitParents(tree).keep(tree.directory(place.directory()));
            }
            removeParents(key, place);
        }
    }

    /** Who could put the key may delete it, so a token for this directory may. */
    private void deleteDirectory(ObjectKey key, LookupResult place, Inode directory) {
        if (!tree.permissions().allows(directory, Permissions.WRITE)) {
            tree.permissions().requireRemovable(place, directory);
        }
        locks.requireUnlocked(place);
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        xattrs.remove(ObjectInfo.XATTR);
        xattrs.put(DirectoryMarks.DELETED, new byte[0]);
        tree.update(place, directory, draft -> draft.setXattrs(xattrs));
        if (removeIfUnused(key.path(), directory.number())) {
            removeParents(key, place);
        }
    }

    private void removeParents(ObjectKey key, LookupResult removed) {
        LookupResult below = removed;
        for (int depth = key.path().names().size() - 1; depth > key.bucketDepth(); depth--) {
            if (!removeIfUnused(key.path().prefix(depth), below.directory())) {
                hide(below.directory());
                return;
            }
            below = Objects.requireNonNull(below.above());
        }
    }

    private boolean removeIfUnused(FilePath path, long directory) {
        if (!new ImplicitParents(tree).isUnused(directory)) {
            return false;
        }
        try {
            remove(path, false);
            return true;
        } catch (RefusedException stays) {
            // Rights, a lock or a snapshot keep it. A delete checks before it changes anything.
            return false;
        }
    }

    private void hide(long number) {
        if (tree.has(Feature.SHARED_OBJECTS)) {
            Inode directory = tree.directory(number);
            SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
            if (xattrs.put(DirectoryMarks.DELETED, new byte[0]) == null) {
                tree.annotate(directory, draft -> draft.setXattrs(xattrs));
            }
        }
    }

    /** Whether the lifecycle rules of a bucket are still those of a revision. */
    boolean hasRules(FilePath bucket, long revision) {
        return ObjectSetting.of(
                        ObjectSetting.Kind.LIFECYCLE,
                        bucket,
                        tree.xattrs(tree.inode(Checks.requireDirectory(tree.openLiteral(bucket)))))
                .filter(rules -> rules.revision() == revision)
                .isPresent();
    }

    void expire(ObjectChange.Expire expire) {
        boolean sameRules = hasRules(expire.key().bucket(), expire.rules());
        LookupResult place = tree.openLiteral(expire.path());
        Inode object = tree.inode(Checks.requireDentry(place));
        ObjectTimes times = new ObjectTimes(tree, tree.level());
        if (!sameRules
                || object.version() > expire.seen()
                || times.agedSince(object, times.movedAbove(place)) != expire.mtimeNanos()
                || new Leases(tree.rows()).isOpen(object.number())) {
            throw Checks.refused(
                    ErrorCode.ECONDITION, expire.path(), "the object is open, or it or the rules have changed");
        }
        delete(expire.key(), ObjectMatch.NONE, true);
    }

    /** A bucket with hidden directories goes to the trash, with their rights and quotas. */
    void deleteBucket(FilePath bucket, VersionStore store) {
        VersionedBucket versioned = VersionedBucket.find(tree, bucket);
        if (versioned != null) {
            LookupResult place = tree.openLiteral(bucket);
            tree.permissions().requireRemovable(place, tree.inode(Checks.requireDirectory(place)));
            if (versioned.hasOldVersions()) {
                throw Checks.refused(ErrorCode.ENOTEMPTY, bucket, "the bucket has old versions or delete markers");
            }
            if (versioned.settings().lockable() && versioned.prefix().isEmpty()) {
                versioned.unlisted().forEach(old -> store.removeUnlessLocked(bucket, old));
            }
        }
        remove(
                bucket,
                tree.has(Feature.SHARED_OBJECTS)
                        && hasOnlyHidden(tree.inode(Checks.requireDirectory(tree.openLiteral(bucket)))));
    }

    private boolean hasOnlyHidden(Inode bucket) {
        return !tree.isEmpty(bucket.number()) && new HiddenDirectories(tree.withOverlay()).isVacant(bucket);
    }

    private void remove(FilePath path, boolean recursive) {
        deletes.handle(new Command.Delete(path, recursive, false, Condition.NONE));
    }
}
