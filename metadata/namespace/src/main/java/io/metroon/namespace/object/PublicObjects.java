package io.metroon.namespace.object;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what anybody may read. An ACL publishes its own object. A policy publishes the keys that it names, apart from files and directories below
 * the bucket that are closed to other users. Snapshots are never public. Refusals tell that a key is absent only where anybody may list it.
 */
record PublicObjects(TreeView tree) {
    /** The user who has allowed it. */
    String requirePublisher(ObjectQuery.Publisher wanted) {
        Optional<ObjectSetting> setting;
        boolean absent = false;
        try {
            PathWalk.Found found = PathWalk.find(tree, wanted.path(), false, 0);
            Inode bucket = found.tree().inode(Checks.requireDirectory(found.place()));
            setting = found.isInSnapshot() ? Optional.empty() : allowing(wanted, bucket);
            absent = setting.isEmpty() && !found.isInSnapshot() && isKnownAbsent(wanted, bucket);
        } catch (RefusedException noSuchBucketOrKey) {
            setting = Optional.empty();
        }
        if (absent) {
            throw ObjectRules.absent(ObjectKey.of(wanted.path(), wanted.key()));
        }
        return setting.orElseThrow(() -> new RefusedException(ErrorCode.EACCES, "this is not public"))
                .user();
    }

    private boolean isKnownAbsent(ObjectQuery.Publisher wanted, Inode bucket) {
        FilePath path = wanted.path();
        return wanted.action() == ObjectQuery.Publisher.Action.READ
                && allowing(new ObjectQuery.Publisher(path, ObjectQuery.Publisher.Action.LIST, wanted.key()), bucket)
                        .isPresent()
                && follow(bucket, path, ObjectKey.of(path, wanted.key()).path()).end() == null;
    }

    private Optional<ObjectSetting> allowing(ObjectQuery.Publisher wanted, Inode bucket) {
        FilePath path = wanted.path();
        Map<String, byte[]> xattrs = tree.xattrs(bucket);
        Optional<ObjectSetting> policy = ObjectSetting.of(ObjectSetting.Kind.POLICY, path, xattrs);
        Optional<ObjectSetting> acl = ObjectSetting.publicAcl(path, bucket.mode(), xattrs);
        return switch (wanted.action()) {
            case LOCATE -> policy.or(() -> acl);
            case LIST ->
                policy.filter(set -> matches(set.value().listable(), wanted.key()))
                        .or(() -> acl)
                        .filter(set -> follow(
                                        bucket, path, new ObjectQuery.Keys(path, wanted.key(), true, "", 1).path())
                                .open());
            case READ -> {
                FilePath object = ObjectKey.of(path, wanted.key()).path();
                Way way = follow(bucket, path, object);
                Inode entry = way.end();
                yield policy.filter(set -> way.open()
                                && matches(set.value().readable(), wanted.key())
                                && (entry == null || isOpen(entry, set.user())))
                        .or(() -> entry == null || !entry.isFile()
                                ? Optional.empty()
                                : ObjectSetting.publicAcl(object, entry.mode(), tree.xattrs(entry)));
            }
        };
    }

    /** The entry at a path, if there is one, and whether other users may search all directories between the bucket and it. */
    private record Way(@Nullable Inode end, boolean open) {}

    private Way follow(Inode bucket, FilePath from, FilePath to) {
        Inode at = bucket;
        boolean open = true;
        for (Name name : to.names().subList(from.names().size(), to.names().size())) {
            Dentry next = at.isDirectory() ? tree.lookup(at.number(), name.bytes()) : null;
            if (next == null) {
                return new Way(null, open && !name.toString().equals(".snapshot"));
            }
            at = tree.inode(next);
            open &= !at.isDirectory() || isOpen(at, "");
        }
        return new Way(at, open);
    }

    /** Whether a policy of a user reaches an entry. As in AWS, it overrides the ACL {@code private} of that user's own objects. */
    boolean isOpen(Inode entry, String publisher) {
        return Permissions.has(
                        ObjectRights.ofEverybody(tree, entry),
                        entry.isDirectory() ? Permissions.READ | Permissions.SEARCH : Permissions.READ)
                || (entry.owner().equals(publisher) && tree.xattrs(entry).containsKey(ObjectRights.PRIVATE));
    }

    private static boolean matches(List<String> patterns, String key) {
        return patterns.stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? key.regionMatches(0, pattern, 0, pattern.length() - 1)
                        : key.equals(pattern));
    }
}
