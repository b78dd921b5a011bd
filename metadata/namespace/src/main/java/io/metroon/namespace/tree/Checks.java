package io.metroon.namespace.tree;

import io.metroon.namespace.Refusal;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks whose failure is a {@link Refusal}. Each returns what it checked or throws {@link RefusedException}. A
 * corrupt tree is an {@link IllegalStateException} instead.
 */
public final class Checks {
    /** The largest file size. JSON numbers are exact up to it. */
    public static final long SIZE_MAX = (1L << 53) - 1;

    private static final int MODE_MAX = 07777;
    private static final int TARGET_BYTES_MAX = 4095;
    private static final int PRINCIPAL_BYTES_MAX = 255;
    private static final int XATTR_NAME_BYTES_MAX = 255;

    private Checks() {}

    // Entries

    public static Dentry requireDentry(LookupResult place) {
        Dentry dentry = place.dentry();
        if (dentry == null) {
            throw refused(ErrorCode.ENOENT, place.path(), "no such file or directory");
        }
        return dentry;
    }

    public static Dentry requireDirectory(LookupResult place) {
        Dentry dentry = requireDentry(place);
        if (!dentry.isDirectory()) {
            throw refused(ErrorCode.ENOTDIR, place.path(), "not a directory");
        }
        return dentry;
    }

    /** The name of an entry. Only the root, or a symlink to {@code .} or {@code ..}, has none. */
    public static byte[] requireName(LookupResult place) {
        byte[] name = place.name();
        if (name == null) {
            throw refused(ErrorCode.EBUSY, place.path(), "the root directory stays where it is");
        }
        return name;
    }

    public static void requireFile(LookupResult place) {
        EntryType type = requireDentry(place).type();
        if (type == EntryType.DIRECTORY) {
            throw refused(ErrorCode.EISDIR, place.path(), "is a directory");
        }
        if (type != EntryType.FILE) {
            throw refused(ErrorCode.EINVAL, place.path(), "not a regular file");
        }
    }

    /** Refuses a place where an entry would get deeper than any path can name. */
    static void requireNameable(FilePath path, int names, int bytes) {
        if (names > FilePath.DEPTH_MAX || bytes > FilePath.BYTES_MAX) {
            throw refused(
                    ErrorCode.ENAMETOOLONG,
                    path,
                    "a path there would have " + names + " names and " + bytes + " bytes; the limits are "
                            + FilePath.DEPTH_MAX + " and " + FilePath.BYTES_MAX);
        }
    }

    /** The text of a symlink. */
    static byte[] requireTarget(Inode symlink) {
        byte[] target = symlink.target();
        if (target == null || target.length == 0) {
            throw new IllegalStateException("symlink inode " + symlink.number() + " has no text");
        }
        return target;
    }

    // Arguments

    /** Checks what doesn't depend on the tree. */
    public static void requireLegal(Attributes attributes, EntryType type, Limits limits) {
        requireMode(attributes.mode());
        requirePrincipal("owner", attributes.owner());
        requirePrincipal("group", attributes.group());
        requireSize(attributes.size(), type);
        attributes.xattrs().forEach(Checks::requireXattr);
        requireLayout(attributes.layout(), type, limits);
    }

    private static void requireMode(@Nullable Integer mode) {
        if (mode != null && (mode < 0 || mode > MODE_MAX)) {
            throw invalid("a mode is 0 to 07777");
        }
    }

    /** A name or decimal id. Excludes what would break a line of a listing or a passwd file. */
    public static void requirePrincipal(String what, @Nullable String principal) {
        if (principal == null) {
            return;
        }
        int bytes = principal.getBytes(StandardCharsets.UTF_8).length;
        boolean legal = true;
        for (int i = 0; i < principal.length(); i++) {
            char c = principal.charAt(i);
            legal &= !Character.isISOControl(c) && c != ':' && c != '/';
        }
        if (bytes == 0 || bytes > PRINCIPAL_BYTES_MAX || !legal) {
            throw invalid("an " + what + " is a name or decimal id of 1 to " + PRINCIPAL_BYTES_MAX
                    + " bytes without \":\", \"/\" and control characters");
        }
    }

    private static void requireSize(@Nullable Long size, EntryType type) {
        if (size != null && (size < 0 || size > SIZE_MAX)) {
            throw invalid("a size is 0 to 2^53 - 1");
        }
        if (size != null && type != EntryType.FILE) {
            throw invalid("only a regular file has a size to set");
        }
    }

    private static void requireXattr(String name, Attributes.Setting setting) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || name.indexOf(0) >= 0) {
            throw invalid("the name of an extended attribute must not be empty or contain NUL");
        }
        if (bytes > XATTR_NAME_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.ENAMETOOLONG,
                    "the name of an extended attribute has at most " + XATTR_NAME_BYTES_MAX + " bytes");
        }
    }

    private static void requireLayout(Attributes.@Nullable Setting layout, EntryType type, Limits limits) {
        if (layout != null && type != EntryType.FILE) {
            throw invalid("only a regular file has a layout");
        }
        byte[] value = layout == null ? null : layout.value();
        if (value != null && value.length > limits.layoutBytesMax()) {
            throw new RefusedException(ErrorCode.E2BIG, "a layout has at most " + limits.layoutBytesMax() + " bytes");
        }
    }

    public static void requireXattrsFit(FilePath path, Map<String, byte[]> xattrs, int bytesMax) {
        long bytes = 0;
        for (Map.Entry<String, byte[]> xattr : xattrs.entrySet()) {
            bytes += xattr.getKey().getBytes(StandardCharsets.UTF_8).length + (long) xattr.getValue().length;
        }
        if (bytes > bytesMax) {
            throw refused(ErrorCode.E2BIG, path, "extended attributes have at most " + bytesMax + " bytes");
        }
    }

    /** A symlink must have a target, and other types must not. */
    public static void requireLegalTarget(EntryType type, byte @Nullable [] target) {
        if ((type == EntryType.SYMLINK) != (target != null)) {
            throw invalid("a symlink has a target, and nothing else has");
        }
        if (target == null) {
            return;
        }
        if (target.length == 0) {
            throw invalid("the target of a symlink must not be empty");
        }
        if (target.length > TARGET_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.ENAMETOOLONG, "the target of a symlink has at most " + TARGET_BYTES_MAX + " bytes");
        }
        for (byte b : target) {
            if (b == 0) {
                throw invalid("the target of a symlink must not contain NUL");
            }
        }
    }

    /** Only a device has a number. */
    public static void requireLegalDevice(EntryType type, long device) {
        if (device != 0 && !type.isDevice()) {
            throw invalid("only a block or character device has a device number");
        }
    }

    public static void requireContentFits(FilePath path, long bytes, Limits limits) {
        if (bytes > limits.contentBytesMax()) {
            throw refused(
                    ErrorCode.EFBIG, path, "the namespace holds at most " + limits.contentBytesMax() + " bytes a file");
        }
    }

    public static RefusedException invalid(String detail) {
        return new RefusedException(ErrorCode.EINVAL, detail);
    }

    public static RefusedException refused(ErrorCode code, FilePath path, String detail) {
        return RefusedException.at(code, path, path + ": " + detail);
    }
}
