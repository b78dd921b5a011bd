package io.metroon.namespace.extent;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** A content store in memory, and what a leader does to pack and collect its chunks. */
final class StoredChunks {
    private final Tester tester;
    private final long lifeMillis;
    private final Map<Chunk, byte[]> store = new HashMap<>();
    private long names;

    /** A stored chunk must get into a file within the given time. */
    StoredChunks(Tester tester, long lifeMillis) {
        this.lifeMillis = lifeMillis;
        this.tester = tester;
    }

    Set<Chunk> chunks() {
        return store.keySet();
    }

    private View view() {
        return tester.namespace.state().view();
    }

    Chunk stored(byte[] bytes) {
        Chunk chunk = Tester.chunk(++names, bytes.length, tester.stampMillis + lifeMillis);
        store.put(chunk, bytes);
        return chunk;
    }

    private byte[] load(Chunk chunk) {
        return Objects.requireNonNull(store.get(chunk), "a chunk in use was deleted");
    }

    void requireBytes(String path, byte[] expected) {
        byte[] all = new byte[(int) tester.stat(path).size()];
        for (long at = 0; at < all.length; ) {
            Reply.Extent extent =
                    ((Reply.Range) tester.ask(new Query.GetRange(Tester.path(path), at, all.length))).extent();
            for (Piece piece : extent.pieces()) {
                if (piece instanceof Piece.Slice slice) {
                    System.arraycopy(
                            load(slice.chunk()), slice.chunkOffset(), all, (int) piece.start(), piece.length());
                } else {
                    System.arraycopy(((Piece.Bytes) piece).bytes(), 0, all, (int) piece.start(), piece.length());
                }
            }
            at = extent.end();
        }
        assertThat(Arrays.mismatch(all, expected)).as(path).isEqualTo(-1);
    }

    /** What a leader would propose now. */
    List<Command> plan() throws IOException {
        List<ContentChange> changes = new ArrayList<>();
        long revision = tester.namespace.revision();
        for (Optional<Unpacked> part = Unpacked.after(view(), 0);
                part.isPresent();
                part = Unpacked.after(view(), part.get().content())) {
            long content = part.get().content();
            PackPlan plan = new PackPlan(view(), content, PackPlan.first(part.get()), true);
            for (List<ContentChange.Run> runs : plan.chunks()) {
                changes.add(new ContentChange.Pack(content, revision, runs, stored(plan.bytes(runs, this::load))));
            }
            if (!plan.isPostponed() && plan.chunks().isEmpty()) {
                changes.add(new ContentChange.Packed(List.of(content), revision));
            }
        }
        return changes.stream().<Command>map(Command.Content::new).toList();
    }

    void collect() {
        while (tester.namespace.hasReclaimable(tester.stampMillis, 0)) {
            tester.must(new Command.Reclaim(1_000, 0, true));
        }
        tester.collect();
        store.keySet().removeIf(tester.namespace::isGarbage);
    }

    void settle() throws IOException {
        for (int round = 0; ; round++) {
            collect();
            List<Command> planned = plan();
            if (planned.isEmpty()) {
                return;
            }
            assertThat(round).isLessThan(20);
            planned.forEach(tester::must);
        }
    }

    long storedBytes() {
        return store.keySet().stream().mapToLong(Chunk::length).sum() + tester.bytesIn(Table.PIECE);
    }
}
