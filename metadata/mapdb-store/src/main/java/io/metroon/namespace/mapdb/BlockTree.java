package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * A B+tree that is written once, with each {@link Block} in a MapDB record. A row of an inner block has the last key and the record of
 * a child. A lookup copies nothing to the heap but the row that it returns. See ADR 27.
 */
final class BlockTree implements StoredRows {
    /** A larger row gets a block of its own, so that reading its neighbours doesn't read it. */
    private static final int BLOCK_BYTES = 4_096;

    private static final Serializer<Block> IN_PLACE = new Serializer<>() {
        @Override
        public Block deserialize(DataInput2 in, int length) throws IOException {
            // MapDB copies only records of over 64 KiB.
            ByteBuffer mapped = in.internalByteBuffer();
            Block block = new Block(mapped == null ? ByteBuffer.wrap(in.internalByteArray()) : mapped, in.getPos());
            in.setPos(in.getPos() + length);
            return block;
        }

        @Override
        public void serialize(DataOutput2 out, Block block) {
            throw new UnsupportedOperationException("blocks are written as bytes");
        }
    };

    private final Store store;
    private final Block root;

    /** Opens the tree whose root is in this record. */
    BlockTree(Store store, long root) {
        this.store = store;
        this.root = block(root);
    }

    private Block block(long record) {
        return Objects.requireNonNull(store.get(record, IN_PLACE));
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Block block = root;
        int row = block.ceiling(key);
        if (row == block.rows()) {
            return null;
        }
        while (block.height() > 0) {
            block = block(block.number(row));
            row = block.ceiling(key);
        }
        return block.compare(row, key) == 0 ? block.value(row) : null;
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        Iterator<Row> rows = new Level(root, Collections.emptyIterator(), from);
        for (int height = root.height(); height > 0 && rows.hasNext(); height--) {
            rows = new Level(child(rows.next()), rows, from);
        }
        return rows;
    }

    private Block child(Row reference) {
        return block(ByteWriter.int64At(reference.value(), 0));
    }

    /** The rows of the blocks at one height, from a key on. Most scans end in their first block, so only later ones are decoded whole. */
    private final class Level extends Lookahead<Row> {
        private final Iterator<Row> above;
        private final Block first;
        private int next;
        private Iterator<Row> later = Collections.emptyIterator();

        Level(Block first, Iterator<Row> above, byte[] from) {
            this.above = above;
            this.first = first;
            next = first.ceiling(from);
        }

        @Override
        protected @Nullable Row advance() {
            if (later.hasNext()) {
                return later.next();
            }
            if (next < first.rows()) {
                int row = next++;
                return new Row(first.key(row), first.value(row));
            }
            if (!above.hasNext()) {
                return null;
            }
            later = child(above.next()).decode().iterator();
            return later.next();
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
            if (bytes + Block.bytesOf(row) > BLOCK_BYTES && rows.size() >= (height == 0 ? 1 : 2)) {
                passUp();
            }
            rows.add(row);
            bytes += Block.bytesOf(row);
        }

        private Writer passUp() {
            Writer parent = above == null ? new Writer(store, height + 1) : above;
            above = parent;
            parent.add(new Row(rows.get(rows.size() - 1).key(), ByteWriter.key(write())));
            rows.clear();
            bytes = 0;
            return parent;
        }

        private long write() {
            return store.put(Block.encode(height, rows), Serializer.BYTE_ARRAY_NOSIZE);
        }

        /** Writes the rest. Returns the record of the root. */
        long finish() {
            return above == null ? write() : passUp().finish();
        }
    }
}
