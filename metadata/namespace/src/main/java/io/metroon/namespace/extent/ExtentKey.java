package io.metroon.namespace.extent;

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

    /** Deadlines below this one count as passed, whatever the log clock says. It never falls. */
    record DeadlineFloor() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.tagged('F');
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
