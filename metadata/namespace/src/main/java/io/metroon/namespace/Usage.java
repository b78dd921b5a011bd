package io.metroon.namespace;

/**
 * Exact counts of the entries and bytes in the namespace. A deleted subtree counts until it is reclaimed.
 *
 * @param files regular files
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
            case FILE -> new Usage(files + count, directories, symlinks, bytes);
            case DIRECTORY -> new Usage(files, directories + count, symlinks, bytes);
            case SYMLINK -> new Usage(files, directories, symlinks + count, bytes);
        };
    }

    /**
     * These counts with more bytes, or fewer.
     *
     * @throws RefusedException {@link ErrorCode#ENOSPC} if the sum exceeds 63 bits
     */
    public Usage plusBytes(long difference) {
        long sum = bytes + difference;
        if (difference > 0 && sum < bytes) {
            throw new RefusedException(ErrorCode.ENOSPC, "the sizes of all files together would pass 2^63 bytes");
        }
        return new Usage(files, directories, symlinks, sum);
    }
}
