package io.metroon.fuse.cache;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.Stat;
import io.metroon.fuse.kernel.Errno;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Attributes as the cache keeps them, and their types and device numbers as Linux writes them. */
public final class Stats {
    public static final int SET_USER = 04000;
    public static final int SET_GROUP = 02000;
    public static final int STICKY = 01000;
    public static final int PERMISSIONS = 07777;

    private static final int TYPE = 0170000;
    private static final int XATTR_BYTES = 128;

    private static final AtomicReferenceArray<@Nullable String> PRINCIPALS = new AtomicReferenceArray<>(16);

    private Stats() {}

    /** Without what the mount doesn't need, and with equal parts shared. */
    static Stat compact(Stat stat) {
        return with(stat, stat.mtime(), stat.ctime(), stat.nlink());
    }

    public static Stat with(Stat stat, Instant mtime, Instant ctime, int nlink) {
        Attributes shared = Attributes.NONE
                .owner(shared(stat.owner()))
                .group(shared(stat.group()))
                .atime(stat.atime().equals(mtime) ? mtime : stat.atime())
                .mtime(mtime);
        // It only matters whether there is one.
        shared = stat.layout() == null ? shared : shared.layout(Octets.of(""));
        return stat.with(MetroonPath.ROOT, shared, ctime.equals(mtime) ? mtime : ctime, nlink, stat.holeBytes());
    }

    /** As {@link String#intern}, which is a slow call into the JVM. */
    private static String shared(String principal) {
        int slot = Math.floorMod(principal.hashCode(), PRINCIPALS.length());
        String recent = PRINCIPALS.get(slot);
        if (recent == null || !recent.equals(principal)) {
            recent = principal.intern();
            PRINCIPALS.set(slot, recent);
        }
        return recent;
    }

    /** After a change at a time. */
    public static Stat changed(Stat stat, Attributes set, long size, Instant time) {
        return stat.with(MetroonPath.ROOT, set.size(size), time, stat.nlink(), stat.holeBytes());
    }

    /** The heap that its parts of variable size take. */
    public static int extraBytes(Stat stat) {
        Octets target = stat.target();
        int bytes = target == null ? 0 : target.length();
        for (Map.Entry<String, Octets> xattr : stat.xattrs().entrySet()) {
            bytes += XATTR_BYTES + xattr.getKey().length() + xattr.getValue().length();
        }
        return bytes;
    }

    public static boolean hasSetId(Stat stat) {
        return (stat.mode() & (SET_USER | SET_GROUP)) != 0;
    }

    public static boolean haveSameRights(Stat one, Stat other) {
        return haveSamePermissions(one, other)
                && one.owner().equals(other.owner())
                && one.group().equals(other.group());
    }

    /** Whether everybody keeps all rights, whatever their groups. */
    public static boolean takesNoRight(Stat before, Stat after) {
        if (!before.owner().equals(after.owner())
                || !before.group().equals(after.group())
                || ((before.mode() ^ after.mode()) & STICKY) != 0
                || (before.mode() & ~after.mode() & 0777) != 0) {
            return false;
        }
        // The mode has the mask. A new entry takes the place of what its user or group had by the others.
        int mask = after.mode() >> 3 & 7;
        int byOthers = (before.mode() >> 3 | before.mode()) & 7;
        Map<List<Object>, Integer> old = rightsByEntry(before);
        Map<List<Object>, Integer> now = rightsByEntry(after);
        return now.keySet().containsAll(old.keySet())
                && now.entrySet().stream()
                        .allMatch(entry -> old.containsKey(entry.getKey())
                                ? (old.get(entry.getKey()) & ~entry.getValue()) == 0
                                : (byOthers & ~(entry.getValue() & mask)) == 0);
    }

    private static Map<List<Object>, Integer> rightsByEntry(Stat stat) {
        return PosixAcl.of(stat, PosixAcl.Use.ACCESS).orElseGet(() -> PosixAcl.ofMode(stat.mode())).entries().stream()
                .filter(entry -> entry.tag() != PosixAcl.Tag.MASK)
                .collect(Collectors.toMap(
                        entry -> List.of(entry.tag(), entry.name()),
                        PosixAcl.Entry::rights,
                        (one, other) -> one & other));
    }

    /** Compares the modes without set-ID bits, and the access control lists. */
    static boolean haveSamePermissions(Stat one, Stat other) {
        String list = PosixAcl.Use.ACCESS.inNamespace;
        return ((one.mode() ^ other.mode()) & (STICKY | 0777)) == 0
                && Objects.equals(one.xattrs().get(list), other.xattrs().get(list));
    }

    /** Compares the times of access and modification too. The cache works out those of a directory, but not its version. */
    static boolean haveSameContent(Stat one, Stat other) {
        return (one.isDirectory() || (one.contentVersion() == other.contentVersion() && one.size() == other.size()))
                && one.atime().equals(other.atime())
                && one.mtime().equals(other.mtime());
    }

    /** Whether one more hard link explains all differences that the kernel can see. */
    static boolean hasOnlyGainedName(Stat before, Stat after) {
        return after.nlink() == before.nlink() + 1
                && !after.isDirectory()
                && haveSameContent(before, after)
                && after.mode() == before.mode()
                && haveSameRights(before, after)
                && after.xattrs().equals(before.xattrs());
    }

    public static int typeBits(EntryType type) {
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

    public static EntryType type(int mode) {
        for (EntryType type : EntryType.values()) {
            if (typeBits(type) == (mode & TYPE)) {
                return type;
            }
        }
        throw Errno.EINVAL.exception();
    }

    public static boolean isSocket(int mode) {
        return (mode & TYPE) == typeBits(EntryType.SOCKET);
    }

    /** The kernel keeps 12 bits of the major number between the lower 8 and the upper 12 of the minor. */
    public static int kernelDevice(long device) {
        int minor = (int) device;
        return (minor & 0xff) | ((int) (device >>> 32) & 0xfff) << 8 | (minor & ~0xff) << 12;
    }

    public static long device(int kernel) {
        return (long) (kernel >>> 8 & 0xfff) << 32 | (kernel & 0xff) | (kernel >>> 12 & 0xfff00);
    }
}
