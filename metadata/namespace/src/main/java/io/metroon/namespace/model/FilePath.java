package io.metroon.namespace.model;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An absolute path: a list of names, empty for the root. At most {@value #BYTES_MAX} bytes, one separator a name
 * included, and {@value #DEPTH_MAX} names. Immutable.
 *
 * @param names from the root's child to the last component
 * @param anchor absent for a plain path, and in the paths that are derived from this one
 */
public record FilePath(List<Name> names, @Nullable Anchor anchor) {
    /** The longest path, in bytes. */
    public static final int BYTES_MAX = 4096;
    /** The deepest path, in names. */
    public static final int DEPTH_MAX = 1024;

    private static final int NAME_HEAP_BYTES = 40;
    /** A name, its array, and its place in a list. */
    private static final int NAME_OBJECT_BYTES = 48;

    /** The path with no names. */
    public static final FilePath ROOT = new FilePath(List.of());

    /**
     * Checks the bounds.
     *
     * @throws RefusedException {@link ErrorCode#ENAMETOOLONG} for a longer path
     */
    public FilePath {
        names = names instanceof PackedNames ? names : List.copyOf(names);
        if (bytes(names) > BYTES_MAX || names.size() > DEPTH_MAX) {
            throw new RefusedException(
                    ErrorCode.ENAMETOOLONG, "a path has at most " + BYTES_MAX + " bytes and " + DEPTH_MAX + " names");
        }
        if (anchor instanceof Anchor.Inode inode && (inode.depth() < 0 || inode.depth() > names.size())) {
            throw new RefusedException(
                    ErrorCode.EINVAL, "the anchor is at name " + inode.depth() + " of a path with " + names.size());
        }
    }

    /** A plain path. */
    public FilePath(List<Name> names) {
        this(names, null);
    }

    /** The same names with another anchor, or with none. */
    public FilePath with(@Nullable Anchor other) {
        return Objects.equals(anchor, other) ? this : new FilePath(names, other);
    }

    /** Parses {@code /a/b}; {@code /} is the root. Refusals as for {@link Name#of(byte[])}. */
    public static FilePath parse(String text) {
        if (!text.startsWith("/")) {
            throw new RefusedException(ErrorCode.EINVAL, "a path starts with \"/\"");
        }
        if (text.length() == 1) {
            return ROOT;
        }
        List<Name> names = new ArrayList<>();
        for (String part : text.substring(1).split("/", -1)) {
            names.add(Name.of(part));
        }
        return new FilePath(names).compact();
    }

    /** An equal path that takes little heap even if it is deep. For paths that are parsed, and so share no names with others. */
    public FilePath compact() {
        return names.size() < PackedNames.COUNT_MIN ? this : new FilePath(PackedNames.of(this), anchor);
    }

    /** Heap that its names take besides their bytes, approximately. */
    public int overheadBytes() {
        return names instanceof PackedNames packed
                ? packed.overhead(NAME_OBJECT_BYTES)
                : NAME_OBJECT_BYTES * names.size();
    }

    /** Whether this is the root. */
    public boolean isRoot() {
        return names.isEmpty();
    }

    /**
     * The last name.
     *
     * @throws IllegalStateException for the root
     */
    public Name name() {
        if (isRoot()) {
            throw new IllegalStateException("the root has no name");
        }
        return names.get(names.size() - 1);
    }

    /** The path without its last name; the root's parent is the root. */
    public FilePath parent() {
        return isRoot() ? this : new FilePath(names.subList(0, names.size() - 1));
    }

    /** Whether this path can have one more name. */
    public boolean hasRoomFor(Name name) {
        return names.size() < DEPTH_MAX && bytes(names) + name.length() + 1 <= BYTES_MAX;
    }

    /** Length in bytes, with one separator before each name. */
    public int bytes() {
        return bytes(names);
    }

    /** Heap that it takes, approximately. */
    public int heapBytes() {
        return bytes() + NAME_HEAP_BYTES * names.size();
    }

    private static int bytes(List<Name> names) {
        if (names instanceof PackedNames packed) {
            return names.size() + packed.length();
        }
        int bytes = names.size();
        for (int i = 0; i < names.size(); i++) {
            bytes += names.get(i).length();
        }
        return bytes;
    }

    /** This path with one more name. */
    public FilePath child(Name name) {
        if (names instanceof PackedNames packed) {
            return new FilePath(packed.with(name));
        }
        Name[] longer = names.toArray(new Name[names.size() + 1]);
        longer[names.size()] = name;
        return new FilePath(List.of(longer));
    }

    /** The first {@code depth} names of this path. */
    public FilePath prefix(int depth) {
        return new FilePath(names.subList(0, depth));
    }

    /** The path for messages. It can't be parsed back: bytes that are not UTF-8 are replaced. */
    @Override
    public String toString() {
        if (isRoot()) {
            return "/";
        }
        StringBuilder text = new StringBuilder();
        names.forEach(name -> text.append('/').append(new String(name.toBytes(), StandardCharsets.UTF_8)));
        return text.toString();
    }

    /** Writes it into a row. */
    public void write(ByteWriter bytes) {
        bytes.int16(names.size());
        names.forEach(name -> bytes.int8(name.length()).raw(name.bytes()));
    }

    public static FilePath read(ByteReader in) {
        List<Name> names = new ArrayList<>();
        for (int count = in.int16(); count > 0; count--) {
            names.add(Name.of(in.raw(in.int8())));
        }
        return new FilePath(names);
    }
}
