package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a subtree of a {@link PieceTree} whose pieces are still whole extents of another content, in which it has a share. So no
 * command has to turn a million chunks into pieces. A write expands the spans on its paths, and housekeeping the others. Expanding keeps the
 * number and the bytes of a node, so its owners don't notice. A root is never a span.
 *
 * @param from the start of its first extent in that content
 * @param to the end of the last
 */
record Span(long content, long from, long to) {
    private static final int PARTS = 16;

    static @Nullable Span find(View view, long number) {
        byte[] value = view.get(new ExtentKey.Pending(number));
        return value == null ? null : decode(value);
    }

    static Span decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new Span(in.varint(), in.varint(), in.varint());
    }

    byte[] encode(long revision) {
        return RowFormat.begin(revision, 32)
                .varint(content)
                .varint(from)
                .varint(to)
                .toBytes();
    }

    PieceNode.Child as(long number) {
        return new PieceNode.Child(number, from, to, to - from);
    }

    /** Cuts it into parts that are one extent, or at most a sixteenth of its length. One extent stays one part. */
    List<Span> parts(View view) {
        List<Span> parts = new ArrayList<>();
        for (long at = from; at < to; ) {
            Row extent = extentAt(view, Math.min(to - 1, at + (to - from) / PARTS));
            long start = Extents.start(extent.value());
            long end = start > at ? start : extent.lastKeyNumber();
            parts.add(new Span(content, at, end));
            at = end;
        }
        return parts;
    }

    Row extentAt(View view, long offset) {
        return Objects.requireNonNull(Extents.extentAt(view, content, offset), "an extent of a span is missing");
    }
}
