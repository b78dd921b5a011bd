package io.metroon.namespace.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One component of a path: 1 to {@value #BYTES_MAX} bytes, which need not be UTF-8. Never {@code .} or {@code ..}, and
 * without {@code /} and NUL. Ordered by unsigned bytes. Immutable.
 */
public final class Name implements Comparable<Name> {
    /** The longest name, in bytes. */
    public static final int BYTES_MAX = 255;

    private final byte[] bytes;

    private Name(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * The name with these bytes.
     *
     * @throws RefusedException {@link ErrorCode#EINVAL} for an illegal name, {@link ErrorCode#ENAMETOOLONG} for more
     *     than {@value #BYTES_MAX} bytes
     */
    public static Name of(byte[] bytes) {
        return owning(bytes.clone());
    }

    /** The same without a copy. Don't change the bytes afterwards. */
    public static Name owning(byte[] bytes) {
        if (bytes.length > BYTES_MAX) {
            throw new RefusedException(ErrorCode.ENAMETOOLONG, "a name has at most " + BYTES_MAX + " bytes");
        }
        requireLegal(bytes);
        return new Name(bytes);
    }

    /** The name with this text in UTF-8. Refusals as for {@link #of(byte[])}. */
    public static Name of(String text) {
        return owning(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void requireLegal(byte[] bytes) {
        boolean dotted = bytes.length <= 2 && bytes.length > 0 && bytes[0] == '.' && bytes[bytes.length - 1] == '.';
        if (bytes.length == 0 || dotted) {
            throw new RefusedException(ErrorCode.EINVAL, "a name must not be empty, \".\" or \"..\"");
        }
        for (byte b : bytes) {
            if (b == 0 || b == '/') {
                throw new RefusedException(ErrorCode.EINVAL, "a name must not contain \"/\" or NUL");
            }
        }
    }

    /** A copy of the bytes. */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /** The bytes, not copied. Don't change them. */
    public byte[] bytes() {
        return bytes;
    }

    /** Length in bytes, 1 to {@value #BYTES_MAX}. */
    public int length() {
        return bytes.length;
    }

    @Override
    public int compareTo(Name other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Name name && Arrays.equals(bytes, name.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** The name for messages. Bytes that are not UTF-8 are replaced. */
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
