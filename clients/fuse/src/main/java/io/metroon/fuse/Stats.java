package io.metroon.fuse;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.kernel.Errno;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/** Attributes as the cache keeps them, and their types and device numbers as Linux writes them. */
final class Stats {
    static final int SET_USER = 04000;
    static final int SET_GROUP = 02000;
    static final int PERMISSIONS = 07777;

    private static final int TYPE = 0170000;
    private static final int XATTR_BYTES = 128;

    private Stats() {}

    /** Without what the mount doesn't need, and with equal parts shared. */
    static Stat compact(Stat stat) {
        return with(stat, stat.mtime(), stat.ctime(), stat.nlink());
    }

    static Stat with(Stat stat, Instant mtime, Instant ctime, int nlink) {
        return new Stat(
                MetroonPath.ROOT,
                stat.inode(),
                stat.type(),
                stat.size(),
                stat.mode(),
                stat.owner().intern(),
                stat.group().intern(),
                stat.atime().equals(mtime) ? mtime : stat.atime(),
                mtime,
                ctime.equals(mtime) ? mtime : ctime,
                stat.version(),
                stat.contentVersion(),
                nlink,
                stat.contentAbsent(),
                stat.target(),
                stat.xattrs().isEmpty() ? Map.of() : stat.xattrs(),
                null,
                stat.device(),
                stat.holeBytes());
    }

    /** After a change at a time, of anything but extended attributes. */
    static Stat changed(Stat stat, Attributes set, long size, Instant time) {
        return new Stat(
                MetroonPath.ROOT,
                stat.inode(),
                stat.type(),
                size,
                Objects.requireNonNullElse(set.mode(), stat.mode()),
                Objects.requireNonNullElse(set.owner(), stat.owner()),
                Objects.requireNonNullElse(set.group(), stat.group()),
                Attributes.NOW.equals(set.atime()) ? time : Objects.requireNonNullElse(set.atime(), stat.atime()),
                Attributes.NOW.equals(set.mtime()) ? time : Objects.requireNonNullElse(set.mtime(), stat.mtime()),
                time,
                stat.version(),
                stat.contentVersion(),
                stat.nlink(),
                stat.contentAbsent(),
                stat.target(),
                stat.xattrs(),
                null,
                stat.device(),
                stat.holeBytes());
    }

    /** The heap that its parts of variable size take. */
    static int extraBytes(Stat stat) {
        Octets target = stat.target();
        int bytes = target == null ? 0 : target.length();
        for (Map.Entry<String, Octets> xattr : stat.xattrs().entrySet()) {
            bytes += XATTR_BYTES + xattr.getKey().length() + xattr.getValue().length();
        }
        return bytes;
    }

    static int typeBits(EntryType type) {
        return switch (type) {
            case FIFO -> 0010000;
            case CHARACTER_DEVICE -> 0020000;
            case DIRECTORY -> 0040000;
            case BLOCK_DEVICE -> 0060000;
            case FILE -> 0100000;
            case SYMLINK -> 0120000;
            case SOCKET -> 0140000;
        };
    }

    static EntryType type(int mode) {
        for (EntryType type : EntryType.values()) {
            if (typeBits(type) == (mode & TYPE)) {
                return type;
            }
        }
        throw Errno.EINVAL.exception();
    }

    /** The kernel keeps 12 bits of the major number between the lower 8 and the upper 12 of the minor. */
    static int kernelDevice(long device) {
        int minor = (int) device;
        return (minor & 0xff) | ((int) (device >>> 32) & 0xfff) << 8 | (minor & ~0xff) << 12;
    }

    static long device(int kernel) {
        return (long) (kernel >>> 8 & 0xfff) << 32 | (kernel & 0xff) | (kernel >>> 12 & 0xfff00);
    }
}
