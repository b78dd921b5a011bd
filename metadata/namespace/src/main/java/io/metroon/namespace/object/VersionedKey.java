package io.metroon.namespace.object;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.OldVersion;
import io.metroon.namespace.version.VersionedPath;
import io.metroon.namespace.version.Versions;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A key that has versions, as the caller has found it, and the version that it names. For one query or command. */
record VersionedKey(ObjectKey key, VersionedBucket bucket, VersionedPath path) {
    /**
     * Null if the key has only the version {@code null}, and EINVAL if it then names another. That is so for directories, parts and snapshots too.
     *
     * @param bucket absent if it keeps no versions
     */
    static @Nullable VersionedKey find(
            ObjectKey key, @Nullable VersionedBucket bucket, Function<FilePath, PathWalk.Found> walk) {
        VersionedKey found = locate(key, bucket, walk);
        if (found != null) {
            found.requireWritten();
        }
        return found;
    }

    /** The same for a read, which needn't wait for other versions if it names the current one. */
    static @Nullable VersionedKey findReadable(
            ObjectKey key, @Nullable VersionedBucket bucket, Function<FilePath, PathWalk.Found> walk) {
        VersionedKey found = locate(key, bucket, walk);
        if (found != null && key.namesVersion()) {
            Inode file = found.namedFile();
            if (file == null || !found.hasVersion(file)) {
                found.requireWritten();
            }
        }
        return found;
    }

    private static @Nullable VersionedKey locate(
            ObjectKey key, @Nullable VersionedBucket bucket, Function<FilePath, PathWalk.Found> walk) {
        VersionedPath path = bucket == null || key.directory() ? null : VersionedPath.find(key.path(), walk);
        if (bucket == null || path == null || path.place().path().names().size() <= key.bucketDepth()) {
            if (key.namesVersion() && key.version() != ObjectKey.NULL_VERSION) {
                if (path != null) {
                    Checks.requireDirectory(path.place());
                }
                throw Checks.refused(ErrorCode.EINVAL, key.path(), "no versions are kept of this key");
            }
            return null;
        }
        return new VersionedKey(key, bucket, path);
    }

    private void requireWritten() {
        if (key.namesVersion()) {
            new Versions(path.tree()).requireWritten(path.top(), key.path());
        }
    }

    /** False if a large restore has yet to write the key's file or its bytes. Only then do these get an id and a lock. */
    boolean hasVersion(Inode file) {
        if (!path.tree().overlay().isPending()) {
            return true;
        }
        TreeView stored = new TreeView(path.tree().view());
        Dentry entry = stored.lookup(path.place().directory(), Checks.requireName(path.place()));
        return entry != null
                && entry.inode() == file.number()
                && stored.inode(entry).contentVersion() == file.contentVersion();
    }

    boolean hasFile() {
        Inode entry = path.entry();
        return entry != null && entry.isFile();
    }

    /** Its file, unless another version is named. */
    @Nullable Inode namedFile() {
        Inode file = hasFile() ? path.entry() : null;
        if (file == null || !key.namesVersion()) {
            return file;
        }
        VersionInfo info = describe(file).info();
        return (key.version() == ObjectKey.NULL_VERSION ? info.isNull() : info.id() == key.version()) ? file : null;
    }

    /** Where there is no such file: the old version that is named, or without an id the latest if that is a marker. EACCES if it is out of reach. */
    @Nullable OldVersion namedOld() {
        if (!key.namesVersion()) {
            return newest().findFirst()
                    .filter(old -> old.isMarker() && path.reaches(old))
                    .orElse(null);
        }
        OldVersion old = bucket.old(key.below(key.bucketDepth()), key.version());
        if (old != null && !path.reaches(old)) {
            throw Checks.refused(ErrorCode.EACCES, key.path(), "the version was in a closed directory");
        }
        return old;
    }

    /** As {@link #namedOld}, but refuses if that is none or a marker. */
    OldVersion requireOld() {
        OldVersion old = namedOld();
        if (old == null || old.isMarker()) {
            throw old == null ? ObjectRules.absent(key) : ObjectRules.marker(key);
        }
        return old;
    }

    Stream<OldVersion> newest() {
        return bucket.newest(key.below(key.bucketDepth()));
    }

    ObjectVersion describe(Inode file) {
        return bucket.current(path.place().directory(), Checks.requireName(path.place()), file);
    }

    ObjectVersion describe(OldVersion old) {
        return bucket.describe(old.info(), old.isMarker());
    }

    /** As {@link ObjectTimes#stat}. No ACL publishes an old version. */
    Stat stat(OldVersion old) {
        Map<String, byte[]> xattrs =
                new TreeMap<>(old.in(path.tree()).stat(key.path(), old.inode()).xattrs());
        xattrs.remove(ObjectSetting.Kind.ACL.xattr());
        xattrs.put(ObjectVersion.XATTR, describe(old).encode());
        Inode.Draft shown = old.inode().draft();
        shown.mtimeNanos = old.info().writtenNanos();
        return shown.done().stat(key.path(), xattrs, null);
    }

    /** The reply to a change, which tells nothing but the version. */
    Reply reply(ObjectVersion version) {
        return new Reply.Stated(
                Inode.create(0, EntryType.FILE, 0, 0)
                        .done()
                        .stat(key.path(), Map.of(ObjectVersion.XATTR, version.encode()), null),
                false);
    }

    /** Requires the right to remove, lock or tag a version. Who may no longer put the key has lost it. */
    void requireManageable(VersionInfo info, Inode inode) {
        path.tree().permissions().requireAddable(path.place());
        path.requireManageable(info, inode);
    }
}
