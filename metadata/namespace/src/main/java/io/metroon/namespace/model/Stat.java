package io.metroon.namespace.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of an inode under one of its names. Times are nanoseconds since 1970.
 *
 * @param path as requested
 * @param inode its number, never reused
 * @param type of the inode
 * @param size in bytes: of the content or the symlink's text, or as set by the system that keeps the bytes; 0 for
 *     directories
 * @param mode permission bits, 0 to 07777
 * @param owner name or decimal id
 * @param group name or decimal id
 * @param version increases with every change, for a directory also of its entries' names
 * @param contentVersion increases with changes of the bytes only
 * @param nlink number of names of this inode. Of a directory 2 plus its subdirectories, or 1 if these are not counted
 * @param content where the bytes are
 * @param target the text of a symlink, else absent
 * @param xattrs extended attributes, sorted by name
 * @param layout opaque block map, absent when none
 * @param device the major number of a device times 2^32, plus its minor number; otherwise 0
 * @param holeBytes how much of the size is in holes, which take no space
 * @param linkedIntoSnapshot whether it is in a snapshot although its path doesn't show that; set only for a stat or a read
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
        byte @Nullable [] layout,
        long device,
        long holeBytes,
        boolean linkedIntoSnapshot) {

    /** Packs the extended attributes if there are many. */
    public Stat {
        xattrs = PackedXattrs.ifMany(xattrs);
    }

    /** The attributes of an entry to which no symlink has led into a snapshot. */
    public Stat(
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
            byte @Nullable [] layout,
            long device,
            long holeBytes) {
        this(
                path,
                inode,
                type,
                size,
                mode,
                owner,
                group,
                atimeNanos,
                mtimeNanos,
                ctimeNanos,
                version,
                contentVersion,
                nlink,
                content,
                target,
                xattrs,
                layout,
                device,
                holeBytes,
                false);
    }

    /** The attributes of an inode that is no device and has no holes. */
    public Stat(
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
        this(
                path,
                inode,
                type,
                size,
                mode,
                owner,
                group,
                atimeNanos,
                mtimeNanos,
                ctimeNanos,
                version,
                contentVersion,
                nlink,
                content,
                target,
                xattrs,
                layout,
                0,
                0);
    }

    /** The same, reached through a symlink into a snapshot. */
    public Stat asLinkedIntoSnapshot() {
        return new Stat(
                path,
                inode,
                type,
                size,
                mode,
                owner,
                group,
                atimeNanos,
                mtimeNanos,
                ctimeNanos,
                version,
                contentVersion,
                nlink,
                content,
                target,
                xattrs,
                layout,
                device,
                holeBytes,
                true);
    }

    /** Where a file's bytes are. */
    public enum ContentState {
        /** In the namespace. Empty files are inline too. */
        INLINE,
        /** In {@link Piece}s, most of which are chunks in the content store. */
        CHUNKED,
        /** Only the size is known: the bytes were not imported, or the layout says where they are. */
        ABSENT
    }
}
