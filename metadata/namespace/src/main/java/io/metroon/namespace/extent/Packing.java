package io.metroon.namespace.extent;

import io.metroon.namespace.extent.PieceNode.Child;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ContentChange.Run;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies one {@link ContentChange.Pack} to a {@link PieceTree}.
 *
 * <p>Every node that stays keeps its number, its revision and the bytes that it stands for. So shared nodes are changed in place, for all
 * their owners, no inode changes, and a running read sees no write. Leaves that have shrunk are merged unless they are shared.
 *
 * <p>Writes may have come since the bytes were read. A slice is still right if it has the same chunk at the same place, and other bytes if
 * their leaf wasn't written. Apply thread only.
 */
final class Packing {
    private final Rows rows;
    private final Extents extents;
    private final ContentChange.Pack pack;
    private final NavigableMap<Long, Placed> runs = new TreeMap<>();
    private final List<Piece> dropped = new ArrayList<>();
    private int references;

    /** A run with its offset in the new chunk. */
    private record Placed(Run run, int offset) {}

    Packing(Rows rows, Extents extents, ContentChange.Pack pack) {
        this.rows = rows;
        this.extents = extents;
        this.pack = pack;
        int offset = 0;
        for (Run run : pack.runs()) {
            runs.put(run.start(), new Placed(run, offset));
            offset += run.length();
        }
    }

    void apply() {
        if (DeadChunks.isKnown(rows, pack.chunk())) {
            return;
        }
        if (Unpacked.find(rows, pack.content()) != null) {
            packBelow(pack.content());
        }
        if (references == 0) {
            // With this revision, since the archive will look for the chunks of this entry.
            DeadChunks.add(rows, new DeadChunks.Waiting(pack.chunk(), rows.revision(), 0));
        } else {
            extents.take(pack.chunk(), references);
        }
        if (!dropped.isEmpty()) {
            long number = extents.newNumber();
            store(number, new PieceNode(dropped, List.of()), rows.revision());
            extents.release(number);
        }
    }

    private void packBelow(long number) {
        byte[] value = rows.get(new ExtentKey.Node(number));
        // A span has only whole chunks.
        if (value != null) {
            long revision = RowFormat.revision(value);
            PieceNode node = PieceNode.decode(value);
            List<Piece> pieces = new ArrayList<>();
            node.pieces().forEach(piece -> pieces.add(moved(piece, revision)));
            store(number, node.children().isEmpty() ? leaf(pieces) : parent(node.children()), revision);
        }
    }

    private Piece moved(Piece piece, long leafRevision) {
        Placed placed = lastUpTo(piece.start());
        if (placed == null || piece.end() > placed.run().end()) {
            return piece;
        }
        Run run = placed.run();
        int skipped = (int) (piece.start() - run.start());
        boolean unchanged = piece instanceof Piece.Slice slice
                ? Objects.equals(slice.chunk(), run.chunk()) && slice.chunkOffset() == run.chunkOffset() + skipped
                : run.chunk() == null && leafRevision <= pack.revision();
        if (!unchanged) {
            return piece;
        }
        if (piece instanceof Piece.Slice) {
            dropped.add(piece);
        }
        references++;
        return new Piece.Slice(piece.start(), piece.length(), pack.chunk(), placed.offset() + skipped);
    }

    private @Nullable Placed lastUpTo(long offset) {
        Map.Entry<Long, Placed> found = runs.floorEntry(offset);
        return found == null ? null : found.getValue();
    }

    /** Joins adjacent slices of the new chunk. */
    private PieceNode leaf(List<Piece> pieces) {
        List<Piece> joined = new ArrayList<>();
        for (Piece piece : pieces) {
            int last = joined.size() - 1;
            if (last >= 0
                    && joined.get(last) instanceof Piece.Slice one
                    && piece instanceof Piece.Slice next
                    && one.chunk().equals(pack.chunk())
                    && next.chunk().equals(pack.chunk())
                    && one.end() == next.start()) {
                joined.set(
                        last,
                        new Piece.Slice(one.start(), one.length() + next.length(), one.chunk(), one.chunkOffset()));
                references--;
            } else {
                joined.add(piece);
            }
        }
        return new PieceNode(joined, List.of());
    }

    private PieceNode parent(List<Child> children) {
        List<Child> left = new ArrayList<>();
        for (Child child : children) {
            left.add(child);
            Placed placed = lastUpTo(child.end() - 1);
            if (placed != null && placed.run().end() > child.start()) {
                packBelow(child.number());
                mergeLastTwo(left);
            }
        }
        PieceNode only = left.size() == 1 ? ownLeaf(left.get(0).number()) : null;
        if (only == null) {
            return new PieceNode(List.of(), left);
        }
        rows.remove(new ExtentKey.Node(left.get(0).number()));
        return only;
    }

    private void mergeLastTwo(List<Child> children) {
        if (children.size() < 2) {
            return;
        }
        List<Child> pair = children.subList(children.size() - 2, children.size());
        long kept = pair.get(0).number();
        long gone = pair.get(1).number();
        PieceNode first = ownLeaf(kept);
        PieceNode second = ownLeaf(gone);
        if (first == null || second == null) {
            return;
        }
        List<Piece> both = new ArrayList<>(first.pieces());
        both.addAll(second.pieces());
        if (PieceTree.fitsLeaf(both)) {
            PieceNode merged = leaf(both);
            store(kept, merged, Math.max(ExtentReader.changed(rows, kept), ExtentReader.changed(rows, gone)));
            rows.remove(new ExtentKey.Node(gone));
            pair.clear();
            children.add(merged.as(kept));
        }
    }

    private @Nullable PieceNode ownLeaf(long number) {
        PieceNode node = extents.isShared(number) ? null : PieceNode.find(rows, number);
        return node != null && node.children().isEmpty() ? node : null;
    }

    private void store(long number, PieceNode node, long revision) {
        rows.backdated(revision, () -> rows.put(new ExtentKey.Node(number), node.encode(revision)));
    }
}
