package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of content in chunks. A content has a number from the same counter as inodes. */
public interface ExtentKey {
    /** A part of a content → its start offset, and its chunks. Keyed by its end, so the first row after an offset covers it. */
    record Extent(long content, long end) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.EXTENT.keyOf(content, end);
        }
    }

    /** A {@link PieceNode}. The root's number is that of the content. */
    record Node(long number) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PIECE.keyOf(number);
        }
    }

    /** A node that is still a {@link Span}. */
    record Pending(long number) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPAN.keyOf(number);
        }
    }

    /** How many extents and pieces name a chunk, and its length. */
    record References(Chunk chunk) implements RowKey {
        @Override
        public Encoded encode() {
            return new Encoded(Table.CHUNK, chunk.key());
        }
    }

    /** A chunk that can get no reference any more → the revision in its {@link Waiting} key, or -1 once it is collected. */
    record Dead(Chunk chunk) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.keyOf(new ByteWriter(41).int8('d').raw(chunk.key()));
        }
    }

    /** A dead chunk that is not collected → the log time of its death, and its length. No state from the revision on has it. */
    record Waiting(long revision, byte[] chunkKey) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.keyOf(
                    new ByteWriter(49).int8('w').int64(revision).raw(chunkKey));
        }
    }

    /** A collected chunk whose {@link Dead} row must stay until its deadline. */
    record Collected(long deadlineMillis, byte[] chunkKey) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.keyOf(
                    new ByteWriter(49).int8('c').int64(deadlineMillis).raw(chunkKey));
        }
    }

    /** The length of all {@link Waiting} chunks. */
    record WaitingBytes() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('W');
        }
    }

    /** By how much the length of all chunks in use has grown since {@code Feature.DEAD_CHUNKS} began. */
    record HeldGrowth() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('H');
        }
    }

    /** A content that may be worth packing → from which offset up to which. */
    record Unpacked(long content) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('p', content);
        }
    }

    /** The cluster that uses a bucket, and its location. */
    record Bucket() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('B');
        }
    }

    /** The cluster that has last changed the keys, and its keyring. */
    record Keys() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('K');
        }
    }

    /** The cluster whose move to a bucket has ended. */
    record Moved() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('M');
        }
    }

    /** The cluster that has last begun or found an archive, and the place of that. */
    record Archive() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('R');
        }
    }

    /** A member → its cluster, and its settings of retention. */
    record Declared(int node) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SPACE.tagged('S', node);
        }
    }

    /** The size of an unfinished upload. */
    record Upload(UploadId id) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.UPLOAD.keyOf(id.deadlineMillis(), id.number());
        }
    }

    /** Marks a content that no inode has, with the log time of its deletion. */
    record Deleted(long sinceMillis, long content) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.DOOMED.keyOf(sinceMillis, content);
        }
    }

    /** How many inodes, preimages, nodes and spans have a content or a node, without the first. */
    record Sharers(long content) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SHARED.keyOf(content);
        }
    }
}
