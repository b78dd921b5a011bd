package io.metroon.namespace.extent;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the pieces of a part of a content, in extents or in a {@link PieceTree}, for one reply. */
public final class ExtentReader {
    private static final int PIECES_MAX = 1024;
    private static final int BYTES_MAX = 1 << 20;

    private final View view;
    private final long from;
    private final List<Piece> pieces = new ArrayList<>();
    private long to;
    private long bytes;

    private ExtentReader(View view, long from, long to) {
        this.view = view;
        this.from = from;
        this.to = to;
    }

    /** The pieces from one offset up to a greater one, or the first of them. ESTALE if the content is gone. */
    public static Reply.Extent read(View view, long number, long from, long to) {
        ExtentReader reader = new ExtentReader(view, from, to);
        PieceNode root = PieceNode.find(view, number);
        if (root != null) {
            reader.addBelow(root);
        } else {
            reader.addExtent(number);
        }
        return new Reply.Extent(reader.pieces, reader.to);
    }

    /** All bytes of a small content; null unless the namespace has them itself. */
    public static byte @Nullable [] inline(View view, Extents.Whole content) {
        byte[] all = new byte[(int) content.size()];
        for (long at = 0; at < all.length; ) {
            Reply.Extent extent = read(view, content.number(), at, all.length);
            for (Piece piece : extent.pieces()) {
                if (!(piece instanceof Piece.Bytes some)) {
                    return null;
                }
                System.arraycopy(some.bytes(), 0, all, (int) some.start(), some.length());
            }
            at = extent.end();
        }
        return all;
    }

    /** The revision of the last change of a content that can change in place; 0 for any other, and for one that is gone. */
    public static long changed(View view, long number) {
        byte[] root = view.get(new ExtentKey.Node(number));
        return root == null ? 0 : RowFormat.revision(root);
    }

    /** Requires that the chunks that were read from an earlier state are still kept in the newest: ESTALE. */
    public static void requireKept(View newest, Reply.Extent extent) {
        if (!new PieceNode(extent.pieces(), List.of())
                .chunks().stream().allMatch(chunk -> newest.contains(new ExtentKey.References(chunk)))) {
            throw gone();
        }
    }

    /** The refusal of a content that can no longer be read. */
    public static RefusedException gone() {
        return new RefusedException(
                ErrorCode.ESTALE, "the content was replaced or deleted, and is no longer available");
    }

    private void addBelow(PieceNode node) {
        node.pieces().forEach(this::add);
        for (PieceNode.Child child : node.children()) {
            if (child.end() > from && child.start() < to) {

                addBelow(child.number());
            }
        }
    }

    private void addBelow(long number) {
        PieceNode node = PieceNode.find(view, number);
        if (node != null) {
            addBelow(node);
            return;
        }
        Span span = Span.find(view, number);
        if (span == null) {
            throw PieceNode.missing(number);
        }
        for (long at = Math.max(from, span.from()); at < Math.min(to, span.to()); ) {
            Row extent = span.extentAt(view, at);
            addChunks(extent);
            at = extent.lastKeyNumber();
        }
    }

    private void addExtent(long number) {
        Row extent = Extents.extentAt(view, number, from);
        if (extent == null || Extents.start(extent.value()) > from) {
            throw gone();
        }
        to = Math.min(to, extent.lastKeyNumber());
        addChunks(extent);
    }

    private void addChunks(Row extent) {
        Extents.slices(Extents.start(extent.value()), Extents.chunks(extent.value()))
                .forEach(this::add);
    }

    private void add(Piece piece) {
        if (piece.end() <= from || piece.start() >= to) {
            return;
        }
        if (pieces.size() == PIECES_MAX || bytes >= BYTES_MAX) {
            to = piece.start();
        } else {
            Piece part = piece.within(from, to);
            pieces.add(part);
            bytes += part instanceof Piece.Bytes ? part.length() : 0;
        }
    }
}
