package io.metroon.gateway.content;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Piece;
import java.util.ArrayList;
import java.util.List;

/** Bytes that a file has stored, between holes. */
public record DataRange(long offset, long length) {
    /** Joins the pieces that touch each other. */
    public static List<DataRange> of(Reply.Extent extent) {
        List<DataRange> ranges = new ArrayList<>();
        long end = -1;
        for (Piece piece : extent.pieces()) {
            long start = piece.start() == end ? ranges.remove(ranges.size() - 1).offset() : piece.start();
            end = piece.end();
            ranges.add(new DataRange(start, end - start));
        }
        return ranges;
    }
}
