package io.metroon.namespace.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of an inode under one of its names. Times are nanoseconds since 1970.
 *
 * @param path as requested
 * @param inode its number, never reused
 * @param type file, directory or symlink
 * @param size in bytes: of the content or the symlink's text, or as set by the system that keeps the bytes; 0 for
 *     directories
 * @param mode permission bits, 0 to 07777
 * @param owner name or decimal id
 * @param group name or decimal id
 * @param version increases with every change, for a directory also of its entries' names
 * @param contentVersion increases with changes of the bytes only
 * @param nlink number of names of this inode
 * @param content where the bytes are
 * @param target the text of a symlink, else absent
 * @param xattrs extended attributes, sorted by name
 * @param layout opaque block map, absent when none
 */
public record Stat(
        FilePath path,
        long inode,
        EntryType type,
        long size,
        int mode,
        String owner,
        String group,
        long atimeNanos,
        long mtimeNanos,
        long ctimeNanos,
        long version,
        long contentVersion,
        int nlink,
        ContentState content,
        byte @Nullable [] target,
        Map<String, byte[]> xattrs,
        byte @Nullable [] layout) {

    /** Packs the extended attributes if there are many. */
    public Stat {
        xattrs = PackedXattrs.ifMany(xattrs);
    }

    /** Where a file's bytes are. */
    public enum ContentState {
        /** In the namespace. Empty files are inline too. */
        INLINE,
        /** In chunks in the content store. */
        CHUNKED,
        /** Only the size is known: the bytes were not imported, or the layout says where they are. */
        ABSENT
    }
}
