package io.metroon.namespace.object;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.KnownTops;
import io.metroon.namespace.version.OldVersion;
import io.metroon.namespace.version.Versions;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket at or below a directory that keeps versions. S3 doesn't show those of a directory within a bucket. Checks no rights.
 *
 * @param topDepth how many names of the path lead to that directory
 */
record VersionedBucket(TreeView tree, FilePath path, long top, int topDepth, VersionSettings settings) {
    /** Symlinks and directories have versions too. A search for those of objects reads at most so many. */
    static final int SEARCHED_MAX = 2_000;

    /** Null unless versions are kept there. The bucket itself may be missing. */
    static @Nullable VersionedBucket find(TreeView tree, FilePath path) {
        return find(tree, path, KnownTops.UNKNOWN);
    }

    static @Nullable VersionedBucket find(TreeView tree, FilePath path, KnownTops tops) {
        long at = TreeView.ROOT;
        for (int depth = 0; tops.mayExist() && tree.has(Feature.VERSIONS); depth++) {
            VersionSettings settings = tops.mayInclude(at) ? new Versions(tree).settings(at) : VersionSettings.OFF;
            if (settings.isOn()) {
                return new VersionedBucket(tree, path, at, depth, settings);
            }
            Dentry next = depth < path.names().size()
                    ? tree.lookup(at, path.names().get(depth).bytes())
                    : null;
            if (next == null || !next.isDirectory()) {
                break;
            }
            at = next.inode();
        }
        return null;
    }

    /** What the keys of its old versions begin with. */
    String prefix() {
        return path.names().stream()
                .skip(topDepth)
                .map(name -> ObjectKey.text(name.bytes()) + '/')
                .collect(Collectors.joining());
    }

    ObjectVersion describe(VersionInfo info, boolean isMarker) {
        return new ObjectVersion(info, isMarker, settings.lockable());
    }

    /** The version that a file is. */
    ObjectVersion current(long directory, byte[] name, Inode file) {
        return describe(new Versions(tree).head(top, directory, name, file).info(), false);
    }

    /** The version of the file that a key has; null if it has none. */
    @Nullable ObjectVersion current(String key) {
        long directory = top;
        for (Iterator<String> names = List.of((prefix() + key).split("/", -1)).iterator(); ; ) {
            byte[] name = ObjectKey.bytes(names.next());
            Dentry entry = tree.lookup(directory, name);
            if (entry == null || entry.type() != (names.hasNext() ? EntryType.DIRECTORY : EntryType.FILE)) {
                return null;
            } else if (!names.hasNext()) {
                return current(directory, name, tree.inode(entry));
            }
            directory = entry.inode();
        }
    }

    /** The old version or marker of a key with an id, or {@link ObjectKey#NULL_VERSION}. */
    @Nullable OldVersion old(String key, long id) {
        Versions versions = new Versions(tree);
        OldVersion found = id == ObjectKey.NULL_VERSION
                ? versions.findNull(top, prefix() + key)
                : versions.find(top, prefix() + key, id);
        return found != null && found.isObject() ? found : null;
    }

    /** The newest old versions and markers of a key. */
    Stream<OldVersion> newest(String key) {
        return objects(key + '\0');
    }

    boolean hasOldVersions() {
        return objects("").findAny().isPresent();
    }

    /** The old versions of symlinks and special files, which S3 doesn't show. */
    List<OldVersion> unlisted() {
        return search("")
                .filter(old -> !old.isObject() && !old.inode().isDirectory())
                .toList();
    }

    private Stream<OldVersion> objects(String start) {
        return search(start).filter(OldVersion::isObject);
    }

    private Stream<OldVersion> search(String start) {
        return new Versions(tree).scan(top, prefix() + start, "").stream().limit(SEARCHED_MAX);
    }

    /** Whether a directory between the bucket and a version was closed to any user. */
    boolean wasClosedAbove(OldVersion version) {
        int depth = path.names().size() - topDepth;
        return version.wasClosedBelow(depth)
                || new Versions(tree)
                        .formerParents(version).tailMap(depth + 1).values().stream()
                                .anyMatch(parent -> !Permissions.isOpen(parent.in(tree), parent.inode()));
    }
}
