package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A part of a content in which writes have left small pieces, or chunks with dead bytes. */
public record Unpacked(long content, long from, long to) {
    /** The part grows in such steps, so that few writes change its row. */
    private static final long STEP_BYTES = 16 << 20;

    /** The first one after a content. */
    public static Optional<Unpacked> after(View view, long content) {
        return Optional.ofNullable(
                        view.scan(new ExtentKey.Unpacked(content + 1), 1).peek())
                .map(row -> decode(row.lastKeyNumber(), row.value()));
    }

    static @Nullable Unpacked find(View view, long content) {
        byte[] value = view.get(new ExtentKey.Unpacked(content));
        return value == null ? null : decode(content, value);
    }

    private static Unpacked decode(long content, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new Unpacked(content, in.varint(), in.varint());
    }

    /** The part that has these offsets, and an earlier part. */
    static Unpacked covering(long content, long from, long to, @Nullable Unpacked earlier) {
        long first = from / STEP_BYTES * STEP_BYTES;
        long last = (to / STEP_BYTES + 1) * STEP_BYTES;
        return earlier == null
                ? new Unpacked(content, first, last)
                : new Unpacked(content, Math.min(first, earlier.from), Math.max(last, earlier.to));
    }

    void store(Rows rows) {
        rows.putPayload(
                new ExtentKey.Unpacked(content),
                new ByteWriter(20).varint(from).varint(to).toBytes());
    }

    public static void remove(Rows rows, ContentChange.Packed packed) {
        for (long content : packed.contents()) {
            if (ExtentReader.changed(rows, content) <= packed.revision()) {
                rows.remove(new ExtentKey.Unpacked(content));
            }
        }
    }
}
