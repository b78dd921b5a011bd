package io.metroon.namespace.machine;

import io.metroon.namespace.extent.ChunkListener;
import io.metroon.namespace.model.Chunk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Keeps what one entry tells of chunks until it is published, since it may never be chosen. The entry's budget bounds it. Apply thread only. */
final class UnpublishedChunks implements ChunkListener {
    private final List<Consumer<ChunkListener>> calls = new ArrayList<>();

    @Override
    public void named(long revision, Chunk chunk) {
        calls.add(listener -> listener.named(revision, chunk));
    }

    @Override
    public void collected(long revision, Chunk chunk) {
        calls.add(listener -> listener.collected(revision, chunk));
    }

    void passTo(ChunkListener listener) {
        calls.forEach(call -> call.accept(listener));
        clear();
    }

    void clear() {
        calls.clear();
    }
}
