package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of the tree. */
public interface TreeKey {
    /** A name in a directory → its {@link Dentry}. */
    record Entry(long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.DENTRY.keyOf(directory, name);
        }
    }

    /** The {@link Inode}, unless it is embedded in its entry. */
    record Attributes(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.INODE.keyOf(inode);
        }
    }

    /** Marks a name of a file that has several, or a handle. Only such files can be found by their numbers. */
    record NameOf(long inode, long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.NAME.keyOf(new ByteWriter(16 + name.length)
                    .int64(inode)
                    .int64(directory)
                    .raw(name));
        }
    }

    /** The bytes of an inline file that is not empty. */
    record Content(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.CONTENT.keyOf(inode);
        }
    }

    /** Extended attributes, sorted by name. */
    record Xattrs(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.XATTR.keyOf(inode);
        }
    }

    /** The opaque layout of a file. */
    record Layout(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LAYOUT.keyOf(inode);
        }
    }

    /** Marks a deleted directory whose entries are not freed yet. */
    record Detached(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.DETACHED.keyOf(directory);
        }
    }

    /** Marks a deleted directory that is in the trash. */
    record Trashed(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.TRASH.tagged(TAG, directory);
        }

        public static final char TAG = 'D';
    }
}
