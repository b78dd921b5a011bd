package io.metroon.namespace.extent;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ContentChange.Run;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses what to pack in one window of a content: bytes in the namespace, and what is left of chunks that are over a quarter dead.
 * Reads one state, on any thread.
 *
 * <p>The slices of a chunk lie within {@link #SPREAD_BYTES} of each other. So a look that far beyond the window finds all of its live bytes.
 */
public final class PackPlan {
    /** Up to so many bytes stay in the namespace, as those of a small file do. */
    public static final int INLINE_BYTES_MAX = 64 << 10;

    private static final long SPREAD_BYTES = 2L * Chunk.BYTES_MAX;
    private static final long WINDOW_BYTES = 64 << 20;
    private static final int SMALL_CHUNK_BYTES = 1 << 20;

    /** Bounds the heap of a plan to about 10 MiB. */
    private static final int RUNS_MAX = 60_000;

    private final View view;
    private final long content;
    private final int inlineBytesMax;
    /** The slices of one chunk, or one run of the namespace's bytes; by first offset. */
    private final List<List<Run>> units = new ArrayList<>();

    private final List<List<Run>> chunks = new ArrayList<>();
    private final List<Run> group = new ArrayList<>();
    private long groupBytes;
    private boolean groupFreesAChunk;
    private boolean postponed;
    /** Owners of shared leaves would merge and split each other's chunks for ever. Splitting alone comes to an end. */
    private boolean mayMerge;

    private long next = Long.MAX_VALUE;

    /** Reads a whole chunk. */
    public interface ChunkReader {
        byte[] read(Chunk chunk) throws IOException;
    }

    /**
     * The plan for the window that begins at an offset.
     *
     * @param quiet whether the writes have ended. Otherwise more bytes may gather in the namespace, to make larger chunks
     */
    public PackPlan(View view, long content, long from, boolean quiet) {
        this.view = view;
        this.content = content;
        inlineBytesMax = quiet ? INLINE_BYTES_MAX : SMALL_CHUNK_BYTES;
        if (Unpacked.find(view, content) != null) {
            look(from);
            mayMerge = !sharesNodes(content, from);
            units.stream()
                    .filter(unit -> unit.get(0).start() >= from && unit.get(0).start() < next)
                    .forEach(this::consider);
            endGroup();
        }
    }

    /** Where the first window of a part begins. */
    public static long first(Unpacked part) {
        return Math.max(0, part.from() - SPREAD_BYTES);
    }

    /** Whether this is the last window of a part. */
    public boolean ends(Unpacked part) {
        return next > part.to() + SPREAD_BYTES;
    }

    /** Where the next window begins. */
    public long next() {
        return next;
    }

    /** The runs of each chunk to make. */
    public List<List<Run>> chunks() {
        return chunks;
    }

    /** Whether a chunk was left alone because a snapshot, a copy or a reader keeps it anyway. It needs another look later. */
    public boolean isPostponed() {
        return postponed;
    }

    private void look(long from) {
        Map<Chunk, List<Run>> slices = new HashMap<>();
        int count = 0;
        for (long at = Math.max(0, from - SPREAD_BYTES); at < Long.MAX_VALUE; ) {
            Reply.Extent extent = ExtentReader.read(view, content, at, Long.MAX_VALUE);
            for (Piece piece : extent.pieces()) {
                if (piece.start() >= from + WINDOW_BYTES || count >= RUNS_MAX) {
                    next = Math.min(next, piece.start());
                }
                if (count >= RUNS_MAX || piece.start() - SPREAD_BYTES >= next) {
                    return;
                }
                if (piece instanceof Piece.Slice slice && (piece.start() >= from || count < RUNS_MAX / 2)) {
                    slices.computeIfAbsent(slice.chunk(), chunk -> newUnit())
                            .add(new Run(slice.start(), slice.length(), slice.chunk(), slice.chunkOffset()));
                    count++;
                } else if (piece.start() >= from) {
                    newUnit().add(new Run(piece.start(), piece.length(), null, 0));
                    count++;
                }
            }
            at = extent.end();
        }
    }

    private boolean sharesNodes(long number, long from) {
        PieceNode node = PieceNode.find(view, number);
        return node != null
                && node.children().stream()
                        .filter(child -> child.end() > from && child.start() - SPREAD_BYTES < next)
                        .anyMatch(child -> view.contains(new ExtentKey.Sharers(child.number()))
                                || sharesNodes(child.number(), from));
    }

    private List<Run> newUnit() {
        List<Run> unit = new ArrayList<>(1);
        units.add(unit);
        return unit;
    }

    private void consider(List<Run> unit) {
        Chunk chunk = unit.get(0).chunk();
        long live = unit.stream().mapToLong(Run::length).sum();
        if (chunk == null) {
            add(unit, live, false);
            return;
        }
        boolean sole = view.number(new ExtentKey.References(chunk)) == unit.size();
        boolean sparse = 4 * live < 3L * chunk.length();
        // Owners that wait for each other would keep a chunk for ever, so a small rest is copied in any case.
        if (sparse && (sole || 3 * live < chunk.length())) {
            add(unit, live, true);
        } else if (sparse) {
            postponed = true;
        } else if (mayMerge && sole && unit.size() > 1 && chunk.length() < SMALL_CHUNK_BYTES) {
            // Scattered writes of an earlier round. Taking them along saves readers a request.
            add(unit, live, false);
        }
    }

    private void add(List<Run> unit, long bytes, boolean freesAChunk) {
        if (!group.isEmpty()
                && (groupBytes + bytes > Chunk.BYTES_MAX
                        || (freesAChunk && groupFreesAChunk && !mayMerge)
                        || group.size() + unit.size() > ContentChange.Pack.RUNS_MAX
                        || unit.get(unit.size() - 1).end() - group.get(0).start() > SPREAD_BYTES)) {
            endGroup();
        }
        for (Run run : unit) {
            if (group.size() == ContentChange.Pack.RUNS_MAX || groupBytes + run.length() > Chunk.BYTES_MAX) {
                endGroup();
            }
            Run last = group.isEmpty() ? null : group.get(group.size() - 1);
            if (last != null && last.chunk() == null && run.chunk() == null && last.end() == run.start()) {
                group.set(group.size() - 1, new Run(last.start(), last.length() + run.length(), null, 0));
            } else {
                group.add(run);
            }
            groupBytes += run.length();
            groupFreesAChunk |= freesAChunk;
        }
    }

    private void endGroup() {
        long inline = group.stream()
                .filter(run -> run.chunk() == null)
                .mapToLong(Run::length)
                .sum();
        if (groupFreesAChunk || inline > inlineBytesMax) {
            chunks.add(
                    group.stream().sorted(Comparator.comparingLong(Run::start)).toList());
        }
        group.clear();
        groupBytes = 0;
        groupFreesAChunk = false;
    }

    /** The bytes of one of the {@link #chunks}. Reads each old chunk once. */
    public byte[] bytes(List<Run> runs, ChunkReader store) throws IOException {
        byte[] all = new byte[runs.stream().mapToInt(Run::length).sum()];
        Map<Chunk, Map<Integer, Run>> slices = new LinkedHashMap<>();
        int offset = 0;
        for (Run run : runs) {
            if (run.chunk() == null) {
                copyInline(run, all, offset);
            } else {
                slices.computeIfAbsent(run.chunk(), chunk -> new HashMap<>()).put(offset, run);
            }
            offset += run.length();
        }
        for (Map.Entry<Chunk, Map<Integer, Run>> old : slices.entrySet()) {
            byte[] bytes = store.read(old.getKey());
            old.getValue().forEach((at, run) -> System.arraycopy(bytes, run.chunkOffset(), all, at, run.length()));
        }
        return all;
    }

    private void copyInline(Run run, byte[] into, int offset) {
        for (long at = run.start(); at < run.end(); ) {
            Reply.Extent extent = ExtentReader.read(view, content, at, run.end());
            for (Piece piece : extent.pieces()) {
                System.arraycopy(
                        ((Piece.Bytes) piece).bytes(),
                        0,
                        into,
                        offset + (int) (piece.start() - run.start()),
                        piece.length());
            }
            at = extent.end();
        }
    }
}
