package io.metroon.replica.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a state, made as one peer asks for them, so that no copy is written. A state can only be read from its start. So the last
 * chunks stay in memory for repeated requests, and an earlier one costs another pass. Not thread-safe.
 */
public final class StreamedSnapshot {
    private final Source source;
    private final TreeMap<Integer, byte[]> recent = new TreeMap<>();
    private @Nullable InputStream stream;
    private int next;

    /** Gives the same bytes each time. */
    @FunctionalInterface
    public interface Source {
        /** The stream needs no closing. */
        InputStream open() throws IOException;
    }

    public StreamedSnapshot(Source source) {
        this.source = source;
    }

    /** The chunk with this number; empty if there is none. */
    public byte[] chunk(int number) throws IOException {
        if (stream == null || (number < next && !recent.containsKey(number))) {
            stream = source.open();
            recent.clear();
            next = 0;
        }
        InputStream in = stream;
        stream = null; // after a failure its position is unknown
        while (next <= number) {
            byte[] bytes = in.readNBytes(SnapshotStore.CHUNK_BYTES);
            if (bytes.length == 0) {
                break;
            }
            recent.put(next++, bytes);
            recent.headMap(next - SnapshotFetch.WINDOW).clear();
        }
        stream = in;
        return recent.getOrDefault(number, new byte[0]);
    }

    /** Reads all chunks, and describes them for a manifest. */
    public List<SnapshotManifest.Chunk> describe() throws IOException {
        List<SnapshotManifest.Chunk> chunks = new ArrayList<>();
        for (byte[] bytes = chunk(0); bytes.length > 0; bytes = chunk(chunks.size())) {
            chunks.add(SnapshotManifest.Chunk.of(bytes));
        }
        return chunks;
    }
}
