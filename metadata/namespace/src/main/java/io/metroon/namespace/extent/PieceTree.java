package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.extent.PieceNode.Child;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Changes content in place. Such a content is a B-tree of {@link Piece}s that never overlap, so a reader resolves no layers, and a write
 * rewrites only the nodes on the paths to the two ends of its range.
 *
 * <p>Nodes are shared as whole contents are, by a count of their further owners. A shared node is copied before it changes, which
 * adds an owner to its children. So snapshots and copies take constant time, and the first write after one copies a path, not the file.
 *
 * <p>The chunks and subtrees that a write drops go into a node of their own, which is released as a deleted content is. So running reads
 * find them for the retention, and cutting off a terabyte costs the command as little as cutting off a byte. Nodes are split and removed,
 * and only {@link Packing} merges them. For one write; apply thread only.
 */
final class PieceTree {
    /** Adjacent {@link Piece.Bytes} are joined up to this length, and longer ones are cut. */
    private static final int PIECE_BYTES_MAX = 4 << 10;

    /** A write rewrites its leaves, so these are small: two full pieces, or 160 slices. */
    private static final int LEAF_BYTES_MAX = 10 << 10;

    private static final int PIECE_OVERHEAD_BYTES = 64;
    private static final int CHILDREN_MAX = 128;

    private final Rows rows;
    private final Extents extents;
    private final long from;
    private final long to;
    private final PieceNode dropped = new PieceNode(new ArrayList<>(), new ArrayList<>());
    private boolean cutsAChunk;

    /** A write of the bytes from one offset up to another. */
    PieceTree(Rows rows, Extents extents, long from, long to) {
        this.rows = rows;
        this.extents = extents;
        this.from = from;
        this.to = to;
    }

    /**
     * Replaces what is in the range, and returns the new root, which takes the place of the caller's share in the old one.
     *
     * @param root 0 for a new content
     * @param pieces within the range, in order. Their chunks are counted already
     */
    Child replace(long root, List<Piece> pieces) {
        List<Child> level = root == 0 ? leaves(0, pieces) : replaceBelow(root, pieces);
        while (level.size() > 1) {
            level = parents(0, level);
        }
        if (!dropped.equals(PieceNode.EMPTY)) {
            extents.release(store(0, dropped));
        }
        return level.isEmpty() ? new Child(store(0, PieceNode.EMPTY), 0, 0, 0) : level.get(0);
    }

    /** Whether the write may have left a chunk with dead bytes. */
    boolean leftDeadBytes() {
        return cutsAChunk || !dropped.children().isEmpty();
    }

    /** Stores a span as a node with a number, or with a new one for 0, and gives up its share in the extents. */
    Child expand(long number, Span span) {
        List<Span> parts = span.parts(rows);
        List<Child> children = new ArrayList<>();
        if (parts.size() == 1) {
            List<Chunk> chunks = Extents.chunks(span.extentAt(rows, span.from()).value());
            chunks.forEach(extents::take);
            children.addAll(leaves(0, Extents.slices(span.from(), chunks)));
        } else {
            for (Span part : parts) {
                long child = extents.newNumber();
                rows.put(new ExtentKey.Pending(child), part.encode(rows.revision()));
                extents.share(span.content());
                children.add(part.as(child));
            }
        }
        rows.remove(new ExtentKey.Pending(number));
        extents.release(span.content());
        return span.as(store(number, new PieceNode(List.of(), children)));
    }

    /** Returns the nodes that take the place of one. */
    private List<Child> replaceBelow(long number, List<Piece> pieces) {
        Span span = extents.span(number);
        if (span != null) {
            expand(number, span);
        }
        PieceNode node = PieceNode.read(rows, number);
        long own = number;
        if (extents.isShared(number)) {
            extents.release(number);
            node.chunks().forEach(extents::take);
            node.children().forEach(child -> extents.share(child.number()));
            own = 0;
        }
        List<Child> made = node.children().isEmpty()
                ? leaves(own, replaceIn(node.pieces(), pieces))
                : parents(own, replaceAmong(node.children(), pieces));
        if (made.isEmpty() && own != 0) {
            rows.remove(new ExtentKey.Node(own));
        }
        return made;
    }

    private List<Child> replaceAmong(List<Child> children, List<Piece> pieces) {
        int receiver = 0;
        while (receiver + 1 < children.size() && children.get(receiver + 1).start() <= from) {
            receiver++;
        }
        List<Child> all = new ArrayList<>();
        for (int i = 0; i < children.size(); i++) {
            Child child = children.get(i);
            if (i == receiver && !pieces.isEmpty()) {
                all.addAll(replaceBelow(child.number(), pieces));
            } else if (child.end() <= from || child.start() >= to) {
                all.add(child);
            } else if (child.start() >= from && child.end() <= to) {
                dropped.children().add(child);
            } else {
                all.addAll(replaceBelow(child.number(), List.of()));
            }
        }
        return all;
    }

    private List<Piece> replaceIn(List<Piece> old, List<Piece> pieces) {
        List<Piece> all = new ArrayList<>();
        List<Piece> behind = new ArrayList<>();
        for (Piece piece : old) {
            boolean head = piece.start() < from;
            boolean tail = piece.end() > to;
            cutsAChunk |= piece instanceof Piece.Slice slice
                    && piece.end() > from
                    && piece.start() < to
                    && (head || tail || slice.length() < slice.chunk().length());
            if (head) {
                all.add(piece.within(0, from));
            }
            if (tail) {
                behind.add(piece.within(to, Long.MAX_VALUE));
            }
            if (piece instanceof Piece.Slice slice && head && tail) {
                extents.take(slice.chunk());
            } else if (piece instanceof Piece.Slice && !head && !tail) {
                dropped.pieces().add(piece);
            }
        }
        all.addAll(pieces);
        all.addAll(behind);
        return all;
    }

    private List<Child> leaves(long number, List<Piece> pieces) {
        List<Piece> even = new ArrayList<>();
        for (Piece piece : pieces) {
            int step = piece instanceof Piece.Bytes ? PIECE_BYTES_MAX : piece.length();
            for (long at = piece.start(); at < piece.end(); at += step) {
                join(even, piece.within(at, at + step));
            }
        }
        return split(number, even, PieceTree::fitsLeaf, some -> new PieceNode(some, List.of()));
    }

    private static void join(List<Piece> pieces, Piece next) {
        int last = pieces.size() - 1;
        if (last >= 0
                && pieces.get(last) instanceof Piece.Bytes one
                && next instanceof Piece.Bytes other
                && one.end() == other.start()
                && one.length() + other.length() <= PIECE_BYTES_MAX) {
            pieces.set(
                    last,
                    new Piece.Bytes(
                            one.start(),
                            new ByteWriter(one.length() + other.length())
                                    .raw(one.bytes())
                                    .raw(other.bytes())
                                    .toBytes()));
        } else {
            pieces.add(next);
        }
    }

    static boolean fitsLeaf(List<Piece> pieces) {
        return bytes(pieces) <= LEAF_BYTES_MAX;
    }

    private static long bytes(List<Piece> pieces) {
        return pieces.stream()
                .mapToLong(piece -> PIECE_OVERHEAD_BYTES + (piece instanceof Piece.Bytes ? piece.length() : 0))
                .sum();
    }

    private List<Child> parents(long number, List<Child> children) {
        return split(number, children, some -> some.size() <= CHILDREN_MAX, some -> new PieceNode(List.of(), some));
    }

    /** Stores items as one node, or else each half of them. The first node gets the number, unless that is 0. */
    private <T> List<Child> split(
            long number, List<T> items, Predicate<List<T>> fits, Function<List<T>, PieceNode> nodeOf) {
        List<Child> made = new ArrayList<>();
        if (!fits.test(items)) {
            int half = items.size() / 2;
            made.addAll(split(number, items.subList(0, half), fits, nodeOf));
            made.addAll(split(0, items.subList(half, items.size()), fits, nodeOf));
        } else if (!items.isEmpty()) {
            PieceNode node = nodeOf.apply(items);
            made.add(node.as(store(number, node)));
        }
        return made;
    }

    private long store(long number, PieceNode node) {
        long stored = number == 0 ? extents.newNumber() : number;
        rows.put(new ExtentKey.Node(stored), node.encode(rows.revision()));
        return stored;
    }
}
