package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chunks that nothing uses any more. Death is final: no command can name a dead chunk, so it can be deleted before its deadline.
 *
 * <p>A dead chunk first <em>waits</em>, because a backup or the archive may need it. The leader decides for how long, and then
 * <em>collects</em> it. From then on it is garbage. Its last row goes once its deadline has passed, which forbids the name as well.
 */
public final class DeadChunks {
    private static final long COLLECTED = -1;
    private static final byte[] FIRST = {};

    private DeadChunks() {}

    /**
     * A chunk that waits.
     *
     * @param revision the first state without it; 0 if no state has had it
     * @param sinceMillis the log clock at that revision
     */
    public record Waiting(Chunk chunk, long revision, long sinceMillis) {}

    static void add(Rows rows, Waiting dead) {
        Chunk chunk = dead.chunk();
        rows.putPayload(new ExtentKey.Dead(chunk), ByteWriter.key(dead.revision()));
        rows.putPayload(
                new ExtentKey.Waiting(dead.revision(), chunk.key()),
                new ByteWriter(12)
                        .int64(dead.sinceMillis())
                        .int32(chunk.length())
                        .toBytes());
        rows.add(new ExtentKey.WaitingBytes(), chunk.length());
    }

    /** Makes garbage of those chunks that wait. */
    public static void collect(Rows rows, List<Chunk> chunks, long clockMillis) {
        for (Chunk chunk : chunks) {
            RowKey dead = new ExtentKey.Dead(chunk);
            RowKey waiting = new ExtentKey.Waiting(rows.number(dead), chunk.key());
            byte[] value = rows.remove(waiting);
            if (value != null) {
                rows.add(
                        new ExtentKey.WaitingBytes(),
                        -decode(new Row(waiting.bytes(), value)).chunk().length());
                rows.putNumber(dead, COLLECTED);
                rows.mark(new ExtentKey.Collected(chunk.deadlineMillis(), chunk.key()));
            }
        }
        // Here and not by a timer, so that an idle cluster writes no entries for it.
        List<Row> expired = rows.scan(new ExtentKey.Collected(0, FIRST), 1).stream()
                .limit(2L * ContentChange.ITEMS_MAX)
                .takeWhile(row -> ByteWriter.int64At(row.key(), 1) < clockMillis)
                .toList();
        for (Row row : expired) {
            rows.remove(Table.SPACE, row.key());
            rows.remove(new ExtentKey.Dead(chunkOf(row, 1)));
        }
    }

    /** The chunks that wait, oldest first. */
    public static Stream<Waiting> waiting(View view) {
        return view.scan(new ExtentKey.Waiting(0, FIRST), 1).stream().map(DeadChunks::decode);
    }

    /** The record of the chunk with this name, if it waits. */
    static Optional<Waiting> find(View view, Chunk chunk) {
        RowKey waiting = new ExtentKey.Waiting(view.number(new ExtentKey.Dead(chunk)), chunk.key());
        return Optional.ofNullable(view.get(waiting)).map(value -> decode(new Row(waiting.bytes(), value)));
    }

    private static Waiting decode(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        long sinceMillis = in.int64();
        return new Waiting(chunkOf(row, in.int32()), ByteWriter.int64At(row.key(), 1), sinceMillis);
    }

    private static Chunk chunkOf(Row row, int length) {
        return Chunk.ofKey(Arrays.copyOfRange(row.key(), 1 + Long.BYTES, row.key().length), length);
    }

    /** Whether a chunk is in use or dead. An upload then chooses another name. */
    public static boolean isKnown(View view, Chunk chunk) {
        return view.contains(new ExtentKey.References(chunk)) || view.contains(new ExtentKey.Dead(chunk));
    }

    /** Whether a chunk was collected, or has passed its deadline without reaching the log. */
    public static boolean isGarbage(View view, Chunk chunk, long clockMillis) {
        return isKnown(view, chunk)
                ? view.number(new ExtentKey.Dead(chunk)) == COLLECTED
                : clockMillis > chunk.deadlineMillis();
    }
}
