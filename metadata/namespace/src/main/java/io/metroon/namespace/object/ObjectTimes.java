package io.metroon.namespace.object;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAge;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.TreeView;
import java.util.Map;
import java.util.TreeMap;

/**
 * The times of objects. Users set modification times as they like, and a rename or a restore brings old ones. So S3 shows when the bytes arrived at
 * their key: the later of the file's own arrival and the last move of a directory above it.
 *
 * @param level the feature level in force
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
record ObjectTimes(TreeView tree, int level) {
    private boolean knowsArrivals() {
        return Feature.ARRIVAL_TIMES.isIn(level);
    }

    /** When a directory above a place was last moved; 0 if none was, and in a snapshot. */
    long movedAbove(LookupResult place) {
        long moved = 0;
        for (LookupResult at = place; at != null && knowsArrivals() && tree == tree.today(); at = at.above()) {
            moved = moved(tree.directory(at.directory()), moved);
        }
        return moved;
    }

    /** The same for the entries of a directory, given that of the directory. */
    long moved(Inode directory, long above) {
        return tree == tree.today() ? Math.max(above, directory.arrivedNanos()) : 0;
    }

    /** The time that S3 shows as Last-Modified. */
    long modified(Inode object, long movedAbove) {
        return knowsArrivals()
                ? Math.max(movedAbove, object.isFile() ? object.arrivalNanos() : object.ctimeNanos())
                : object.mtimeNanos();
    }

    /** From when lifecycle rules count. A later modification time delays them, as it always has. */
    long agedSince(Inode object, long movedAbove) {
        return Math.max(object.mtimeNanos(), modified(object, movedAbove));
    }

    /** The attributes of an object, with its time as that of modification, perhaps its {@link ObjectAge}, and no ACL that a move has ended. */
    Stat stat(ObjectKey key, LookupResult place, Inode object) {
        return stat(key, place, object, Map.of());
    }

    /** Those attributes, with more extended ones that are not stored. */
    Stat stat(ObjectKey key, LookupResult place, Inode object, Map<String, byte[]> more) {
        Stat plain = tree.stat(key.path(), object);
        if (!knowsArrivals()) {
            return plain;
        }
        long moved = movedAbove(place);
        Inode.Draft shown = object.draft();
        shown.mtimeNanos = modified(object, moved);
        Map<String, byte[]> xattrs = new TreeMap<>(plain.xattrs());
        xattrs.putAll(more);
        if (tree == tree.today()) {
            if (object.isFile()
                    && ObjectSetting.of(ObjectSetting.Kind.ACL, key.path(), xattrs)
                            .filter(acl -> !acl.isAclBelow(moved))
                            .isPresent()) {
                xattrs.remove(ObjectSetting.Kind.ACL.xattr());
            }
            ObjectRules.ofBucket(tree, key, place, ObjectSetting.Kind.LIFECYCLE)
                    .ifPresent(rules -> xattrs.put(
                            ObjectAge.XATTR, new ObjectAge(rules.revision(), agedSince(object, moved)).encode()));
        }
        return shown.done().stat(key.path(), xattrs, plain.layout());
    }
}
