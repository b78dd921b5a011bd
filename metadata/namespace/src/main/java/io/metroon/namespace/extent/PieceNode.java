package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node of a {@link PieceTree}. A leaf has pieces and any other node has children, in the order of their offsets. */
public record PieceNode(List<Piece> pieces, List<Child> children) {
    static final PieceNode EMPTY = new PieceNode(List.of(), List.of());

    /**
     * A node as its parent knows it.
     *
     * @param start of its first piece
     * @param end of its last piece
     * @param dataBytes the length of all its pieces
     */
    public record Child(long number, long start, long end, long dataBytes) {}

    /** The node with a number; null if there is none, as for a content in extents. */
    static @Nullable PieceNode find(View view, long number) {
        byte[] value = view.get(new ExtentKey.Node(number));
        return value == null ? null : decode(value);
    }

    static PieceNode read(View view, long number) {
        PieceNode node = find(view, number);
        if (node == null) {
            throw missing(number);
        }
        return node;
    }

    static IllegalStateException missing(long number) {
        return new IllegalStateException("node " + number + " of a content is missing");
    }

    public static PieceNode decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        List<Child> children = new ArrayList<>();
        for (long count = in.varint(); count > 0; count--) {
            children.add(new Child(in.varint(), in.varint(), in.varint(), in.varint()));
        }
        List<Piece> pieces = new ArrayList<>();
        while (!in.atEnd()) {
            pieces.add(Piece.read(in));
        }
        return new PieceNode(pieces, children);
    }

    byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 1024).varint(children.size());
        for (Child child : children) {
            bytes.varint(child.number).varint(child.start).varint(child.end).varint(child.dataBytes);
        }
        pieces.forEach(piece -> piece.write(bytes));
        return bytes.toBytes();
    }

    /** The chunks of its pieces, each as often as it is named. */
    public List<Chunk> chunks() {
        return pieces.stream()
                .filter(Piece.Slice.class::isInstance)
                .map(piece -> ((Piece.Slice) piece).chunk())
                .toList();
    }

    /** What its parent knows. It must not be empty. */
    Child as(long number) {
        if (children.isEmpty()) {
            return new Child(
                    number,
                    pieces.get(0).start(),
                    pieces.get(pieces.size() - 1).end(),
                    pieces.stream().mapToLong(Piece::length).sum());
        }
        return new Child(
                number,
                children.get(0).start,
                children.get(children.size() - 1).end,
                children.stream().mapToLong(Child::dataBytes).sum());
    }
}
