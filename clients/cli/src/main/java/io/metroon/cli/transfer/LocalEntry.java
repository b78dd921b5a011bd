package io.metroon.cli.transfer;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;

/**
 * The attributes of a local file, from {@code lstat}.
 *
 * @param path where it is
 * @param type what it is
 * @param attributes mode, owner, group and times
 * @param size bytes
 * @param links number of names (hard links)
 * @param id the same for all names of a file
 * @param device as in the namespace
 * @param content which file it is, and the bytes of a regular one
 */
record LocalEntry(
        Path path,
        EntryType type,
        Attributes attributes,
        long size,
        int links,
        Id id,
        long device,
        LocalContent content) {
    private static final String WANTED =
            "unix:mode,dev,ino,rdev,nlink,uid,gid,size,lastModifiedTime,lastAccessTime,fileKey";

    /** The file type bits of {@code st_mode}, POSIX {@code sys/stat.h}. */
    private static final Map<EntryType, Integer> TYPE_BITS = Map.of(
            EntryType.FIFO, 0010000,
            EntryType.CHARACTER_DEVICE, 0020000,
            EntryType.DIRECTORY, 0040000,
            EntryType.BLOCK_DEVICE, 0060000,
            EntryType.FILE, 0100000,
            EntryType.SYMLINK, 0120000,
            EntryType.SOCKET, 0140000);

    /** An inode of a file system. */
    record Id(long fileSystem, long inode) {}

    /**
     * Reads the attributes of a file.
     *
     * @throws IOException if they can't be read
     */
    static LocalEntry read(Path path, OwnerNames owners, LinkOption... follow) throws IOException {
        Map<String, Object> stat = Files.readAttributes(path, WANTED, follow);
        // Only a look inside mounts an automount point, which then is another directory.
        if (type(value(stat, "mode", Integer.class)) == EntryType.DIRECTORY && Files.exists(path.resolve("."))) {
            stat = Files.readAttributes(path, WANTED, follow);
        }
        int mode = value(stat, "mode", Integer.class);
        long size = value(stat, "size", Long.class);
        FileTime mtime = value(stat, "lastModifiedTime", FileTime.class);
        Attributes attributes = Attributes.NONE
                .mode(mode & 07777)
                .owner(owners.user(value(stat, "uid", Integer.class), path))
                .group(owners.group(value(stat, "gid", Integer.class), path))
                .atime(value(stat, "lastAccessTime", FileTime.class).toInstant())
                .mtime(mtime.toInstant());
        return new LocalEntry(
                path,
                type(mode),
                attributes,
                size,
                value(stat, "nlink", Integer.class),
                new Id(value(stat, "dev", Long.class), value(stat, "ino", Long.class)),
                deviceOfLinux(value(stat, "rdev", Long.class)),
                new LocalContent(path, type(mode), stat.get("fileKey"), size, mtime));
    }

    private static <T> T value(Map<String, Object> stat, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(stat.get(name)));
    }

    /** Types that only other systems have, such as doors, count as sockets. */
    static EntryType type(int mode) {
        for (Map.Entry<EntryType, Integer> bits : TYPE_BITS.entrySet()) {
            if (bits.getValue() == (mode & 0170000)) {
                return bits.getKey();
            }
        }
        return EntryType.SOCKET;
    }

    static int typeBits(EntryType type) {
        return Objects.requireNonNull(TYPE_BITS.get(type));
    }

    boolean isDevice() {
        return type == EntryType.BLOCK_DEVICE || type == EntryType.CHARACTER_DEVICE;
    }

    /** From its highest bits down, a {@code dev_t} has 20 of the major number, 24 of the minor, 12 of the major and 8 of the minor. */
    private static long deviceOfLinux(long number) {
        long major = ((number >>> 32) & 0xFFFF_F000L) | ((number >>> 8) & 0xFFF);
        long minor = ((number >>> 12) & 0xFFFF_FF00L) | (number & 0xFF);
        return major << 32 | minor;
    }

    static long deviceForLinux(long device) {
        long major = device >>> 32;
        return (major & 0xFFFF_F000L) << 32 | (device & 0xFFFF_FF00L) << 12 | (major & 0xFFF) << 8 | (device & 0xFF);
    }
}
