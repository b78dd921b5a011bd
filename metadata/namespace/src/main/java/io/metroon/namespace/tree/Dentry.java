package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A directory entry: the inode of a name. Most files and symlinks have their inode here, so that a listing reads one
 * range of rows; see {@code Feature.EMBEDDED_INODES}.
 *
 * @param inode the inode's number
 * @param type the inode's type, so that path lookups needn't read the inode
 * @param embedded the inode itself; absent if it has a row in {@link Table#INODE}
 */
public record Dentry(long inode, EntryType type, @Nullable Inode embedded) {
    /** The entry of an inode with a row in {@link Table#INODE}. */
    public Dentry(long inode, EntryType type) {
        this(inode, type, null);
    }

    /** The name in the key of a {@link TreeKey.Entry}, or in another key of a number and a name. */
    public static byte[] name(byte[] key) {
        return Arrays.copyOfRange(key, Long.BYTES, key.length);
    }

    /** Whether the value of a row is that of a directory, without decoding it. */
    public static boolean isDirectory(byte[] value) {
        return value[RowFormat.HEADER_BYTES] == EntryType.DIRECTORY.code();
    }

    public byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, embedded == null ? 9 : 64);
        bytes.int8(type.code()).int64(inode);
        if (embedded != null) {
            embedded.embed(bytes);
        }
        return bytes.toBytes();
    }

    public static Dentry decode(byte[] value) {
        return decode(value, null);
    }

    /** The same, faster if the inode of another entry of the directory is at hand. */
    public static Dentry decode(byte[] value, @Nullable Inode sibling) {
        ByteReader in = RowFormat.payload(value);
        EntryType type = EntryType.ofCode(in.int8());
        long number = in.int64();
        return new Dentry(number, type, in.atEnd() ? null : Inode.embedded(number, type, in, sibling));
    }

    public boolean isDirectory() {
        return type == EntryType.DIRECTORY;
    }
}
