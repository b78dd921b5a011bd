package io.metroon.namespace.object;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.KnownTops;
import io.metroon.namespace.version.OldVersion;
import java.util.Map;
import java.util.function.Function;

/**
 * What a key names, if the caller may read it: an entry, an old version, or a delete marker, which reads as an empty file.
 *
 * @param tree has its content and extended attributes
 */
record ReadableObject(TreeView tree, Inode inode, Stat stat) {
    static ReadableObject find(
            TreeView tree, int level, KnownTops tops, ObjectKey key, Function<FilePath, PathWalk.Found> walk) {
        VersionedKey versioned = VersionedKey.findReadable(key, VersionedBucket.find(tree, key.bucket(), tops), walk);
        if (versioned != null && versioned.namedFile() == null) {
            return old(tree, versioned);
        }
        PathWalk.Found found = versioned == null
                ? walk.apply(key.path())
                : new PathWalk.Found(tree, versioned.path().place());
        Inode object = ObjectRules.requireReadable(found, key);
        Map<String, byte[]> version = versioned == null ? Map.of() : version(versioned, object);
        return new ReadableObject(
                found.tree(), object, new ObjectTimes(found.tree(), level).stat(key, found.place(), object, version));
    }

    private static Map<String, byte[]> version(VersionedKey key, Inode file) {
        if (!key.hasVersion(file)) {
            return key.bucket().settings().lockable() ? Map.of(ObjectVersion.UNWRITTEN_XATTR, new byte[0]) : Map.of();
        }
        return Map.of(ObjectVersion.XATTR, key.describe(file).encode());
    }

    private static ReadableObject old(TreeView tree, VersionedKey key) {
        OldVersion old = key.namedOld();
        if (old == null) {
            throw ObjectRules.absent(key.key());
        }
        TreeView then = old.in(tree);
        then.permissions().require(key.key().path(), old.inode(), Permissions.READ);
        return new ReadableObject(then, old.inode(), key.stat(old));
    }
}
