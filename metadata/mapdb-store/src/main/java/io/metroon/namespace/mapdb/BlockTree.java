package io.metroon.namespace.mapdb;

import io.metroon.namespace.run.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * A B+tree that is written once, with each {@link Block} in a MapDB record. A row of an inner block has the last key of a child and a
 * reference to it: record (8) and CRC32C (4). A block is copied out of the file and then compared with the checksum in its parent, each
 * time it is read. In runs of earlier releases a reference is the record alone, and {@link CheckedVolume} does the checking. See ADR 36.
 */
final class BlockTree implements StoredRows {
    /** Small, since a lookup copies and checks a whole leaf. A larger row gets a leaf of its own. */
    private static final int LEAF_BYTES = 1_536;

    private static final int INNER_BYTES = 4_096;

    private static final int CACHED_BYTES_MAX = INNER_BYTES + 64;

    static final Serializer<byte[]> WHOLE_RECORD = new Serializer<>() {
        @Override
        public byte[] deserialize(DataInput2 in, int length) {
            // The volume has made a copy of just this record.
            in.setPos(length);
            return in.internalByteArray();
        }

        @Override
        public void serialize(DataOutput2 out, byte[] block) {
            throw new UnsupportedOperationException("blocks are written as bytes");
        }
    };

    private final Store store;
    private final Block root;
    private final ReadCache.OfFile cache;

    /** Lookups of neighbouring keys mostly follow each other. A thread may see any earlier value. */
    private @Nullable Cached lastLeaf;

    private record Cached(long record, Block block) {}

    /** Opens the tree whose root is in this record, which the store's volume must check. */
    BlockTree(Store store, long root, ReadCache.OfFile cache) {
        this.cache = cache;
        this.store = store;
        this.root = read(root);
    }

    /** Whether it checks all blocks that it has yet to read. */
    boolean checksItself() {
        return root.height() == 0 || root.value(0).length > Long.BYTES;
    }

    private Block read(long record) {
        return new Block(Objects.requireNonNull(store.get(record, WHOLE_RECORD)));
    }

    private Block child(Block parent, int row) {
        ByteBuffer reference = ByteBuffer.wrap(parent.value(row));
        long record = reference.getLong();
        Cached leaf = lastLeaf;
        Block cached = parent.height() > 1
                ? cache.block(record)
                : leaf != null && leaf.record() == record ? leaf.block() : null;
        if (cached != null) {
            return cached;
        }
        Block block = read(record);
        byte[] bytes = block.bytes();
        if (reference.hasRemaining() && reference.getInt() != CheckedVolume.crc(bytes)) {
            throw new IllegalStateException("block " + record + " has a wrong checksum");
        }
        if (bytes.length <= CACHED_BYTES_MAX && parent.height() > 1) {
            cache.put(record, block);
        } else if (bytes.length <= CACHED_BYTES_MAX) {
            lastLeaf = new Cached(record, block);
        }
        return block;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Block block = root;
        int row = block.ceiling(key);
        if (row == block.rows()) {
            return null;
        }
        while (block.height() > 0) {
            block = child(block, row);
            row = block.ceiling(key);
        }
        return block.compare(row, key) == 0 ? block.value(row) : null;
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        return scan(from, Supplier::get);
    }

    /** The same; {@code guard} runs each read of a block, and nothing else touches the file. */
    Iterator<Row> scan(byte[] from, Function<Supplier<Block>, Block> guard) {
        return new Scan(from, guard);
    }

    /** The rows from a key on. A block is read only when a row of it is needed. */
    private final class Scan implements Iterator<Row> {
        /** By height: the block on the way to the next row, and its next row. */
        private final Block[] path = new Block[root.height() + 1];

        private final int[] next = new int[path.length];
        private final byte[] from;
        private final Function<Supplier<Block>, Block> guard;
        private int height = root.height();

        Scan(byte[] from, Function<Supplier<Block>, Block> guard) {
            this.from = from;
            this.guard = guard;
            path[height] = root;
            next[height] = root.ceiling(from);
        }

        @Override
        public boolean hasNext() {
            return (height == 0 && next[0] < path[0].rows()) || findsLeaf();
        }

        @Override
        public Row next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            int row = next[0]++;
            return new Row(path[0].key(row), path[0].value(row));
        }

        private boolean findsLeaf() {
            while (height < path.length) {
                Block block = path[height];
                int row = next[height];
                if (row >= block.rows()) {
                    height++;
                } else if (height == 0) {
                    return true;
                } else {
                    Block below = guard.apply(() -> child(block, row));
                    next[height--]++;
                    next[height] = path[height] == null ? below.ceiling(from) : 0;
                    path[height] = below;
                }
            }
            return false;
        }
    }

    /** Writes a tree from the leaves up. Holds one block for each level. Not thread-safe. */
    static final class Writer {
        private final Store store;
        private final int height;
        private final List<Row> rows = new ArrayList<>();
        private int bytes;
        private @Nullable Writer above;

        Writer(Store store) {
            this(store, 0);
        }

        private Writer(Store store, int height) {
            this.store = store;
            this.height = height;
        }

        /** Adds a row above all others. */
        void add(Row row) {
            // With one child for each block, long keys would add levels without end.
            if (bytes + Block.bytesOf(row) > (height == 0 ? LEAF_BYTES : INNER_BYTES)
                    && rows.size() >= (height == 0 ? 1 : 2)) {
                passUp();
            }
            rows.add(row);
            bytes += Block.bytesOf(row);
        }

        private Writer passUp() {
            Writer parent = above == null ? new Writer(store, height + 1) : above;
            above = parent;
            byte[] block = Block.encode(height, rows);
            ByteBuffer reference = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
            reference.putLong(write(block)).putInt(CheckedVolume.crc(block));
            parent.add(new Row(rows.get(rows.size() - 1).key(), reference.array()));
            rows.clear();
            bytes = 0;
            return parent;
        }

        private long write(byte[] block) {
            return store.put(block, Serializer.BYTE_ARRAY_NOSIZE);
        }

        /** Writes the rest. Returns the record of the root. */
        long finish() {
            return above == null ? write(Block.encode(height, rows)) : passUp().finish();
        }
    }
}
