package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Where a directory is at or below a top.
 *
 * @param prefix of the keys of its entries
 * @param charged the nearest directory below the top that has a quota, or the top
 * @param deletion present if it was deleted with its entries, or one above it
 */
record Position(
        long top,
        String prefix,
        int depth,
        ClosedParents closed,
        long charged,
        @Nullable Deletion deletion) {
    /** When and by whom. The delete markers of all its files get this id. */
    record Deletion(long id, long nanos, String user) {}

    static Position ofTop(TreeView tree, long top) {
        return new Position(top, "", 0, ClosedParents.NONE.and(tree, tree.directory(top), 0), top, null);
    }

    /** That of the directory of a place whose real path is known; null if no versions are kept there. */
    static @Nullable Position of(TreeView tree, LookupResult place, LongPredicate isTop) {
        if (isTop.test(place.directory())) {
            return ofTop(tree, place.directory());
        }
        LookupResult above = place.above();
        Position parent = above == null ? null : of(tree, above, isTop);
        return above == null || parent == null
                ? null
                : parent.enter(tree, Checks.requireName(above), tree.directory(place.directory()));
    }

    /** Whether an entry has versions. Multipart uploads have none, nor has what no path can name. */
    boolean covers(byte[] name, EntryType type) {
        return prefix.length() + name.length < FilePath.BYTES_MAX
                && !(type == EntryType.DIRECTORY && ObjectKey.text(name).startsWith(ObjectKey.UPLOAD_PREFIX));
    }

    String key(byte[] name, EntryType type) {
        return prefix + ObjectKey.text(name) + (type == EntryType.DIRECTORY ? "/" : "");
    }

    /** That of a subdirectory; null unless it is {@linkplain #covers covered}. */
    @Nullable Position enter(TreeView tree, byte[] name, Inode directory) {
        return covers(name, EntryType.DIRECTORY)
                ? new Position(
                        top,
                        key(name, EntryType.DIRECTORY),
                        depth + 1,
                        closed.and(tree, directory, depth + 1),
                        new Standings(tree).isLimited(directory.number()) ? directory.number() : charged,
                        deletion)
                : null;
    }

    byte[] encode(Deletion deleted) {
        return closed.write(new ByteWriter(64).varint(top).string(prefix).int16(depth))
                .varint(charged)
                .varint(deleted.id)
                .int64(deleted.nanos)
                .string(deleted.user)
                .toBytes();
    }

    static Position read(ByteReader in) {
        return new Position(
                in.varint(),
                in.string(),
                in.int16(),
                ClosedParents.read(in),
                in.varint(),
                new Deletion(in.varint(), in.int64(), in.string()));
    }
}
