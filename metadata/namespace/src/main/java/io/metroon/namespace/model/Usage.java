package io.metroon.namespace.model;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import java.util.Locale;

/**
 * Exact counts of the entries and bytes in the namespace. A deleted subtree counts until it is reclaimed, and a file counts once
 * for each of its names.
 *
 * @param files regular and special files
 * @param directories directories, the root included
 * @param symlinks symbolic links
 * @param bytes logical sizes of all files together
 */
public record Usage(long files, long directories, long symlinks, long bytes) {
    /** Only the root directory. */
    public static final Usage ROOT_ONLY = new Usage(0, 1, 0, 0);

    /** No entries. */
    public static final Usage NONE = new Usage(0, 0, 0, 0);

    /** The entries of all types. */
    public long entries() {
        return files + directories + symlinks;
    }

    /** These counts without others. */
    public Usage minus(Usage other) {
        return new Usage(
                files - other.files, directories - other.directories, symlinks - other.symlinks, bytes - other.bytes);
    }

    /** These counts and others. */
    public Usage plus(Usage other) {
        return new Usage(
                files + other.files, directories + other.directories, symlinks + other.symlinks, bytes + other.bytes);
    }

    /** These counts with more inodes of a type, or fewer. */
    public Usage plus(EntryType type, long count) {
        return switch (type) {
            case FILE, FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE ->
                new Usage(files + count, directories, symlinks, bytes);
            case DIRECTORY -> new Usage(files, directories + count, symlinks, bytes);
            case SYMLINK -> new Usage(files, directories, symlinks + count, bytes);
        };
    }

    /** One entry. */
    public static Usage of(EntryType type, long size) {
        return NONE.plus(type, 1).plusBytes(size);
    }

    /** Writes it into a row. */
    public ByteWriter write(ByteWriter out) {
        return out.varint(files).varint(directories).varint(symlinks).varint(bytes);
    }

    public static Usage read(ByteReader in) {
        return new Usage(in.varint(), in.varint(), in.varint(), in.varint());
    }

    /** These counts with more bytes, or fewer. The sum wraps around, so that it is right again once it fits. */
    public Usage plusBytes(long difference) {
        return new Usage(files, directories, symlinks, bytes + difference);
    }

    /** These counts for users, with the greatest number in place of a sum above 63 bits. */
    public Usage capped() {
        return bytes < 0 ? new Usage(files, directories, symlinks, Long.MAX_VALUE) : this;
    }

    /** The limit of a quota that a change would exceed. Stored refusals have these names. */
    public enum QuotaLimit {
        ENTRIES,
        BYTES;

        /** As messages and clients have it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
