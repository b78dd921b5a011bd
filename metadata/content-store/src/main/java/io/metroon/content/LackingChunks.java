package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.util.Iterator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Merges a listing of objects {@code ab/NAME} with chunks in the same order, and reports those that it lacks. Not thread-safe. */
public final class LackingChunks implements ObjectStore.Visitor {
    private final Iterator<Chunk> chunks;
    private final ToLongFunction<Chunk> objectBytes;
    private final Receiver lacking;
    private @Nullable Chunk next;

    /** Receives a chunk. */
    public interface Receiver {
        void accept(Chunk chunk) throws IOException;
    }

    /** An object of another length than {@code objectBytes} doesn't count. */
    public LackingChunks(Iterator<Chunk> chunks, ToLongFunction<Chunk> objectBytes, Receiver lacking) {
        this.chunks = chunks;
        this.objectBytes = objectBytes;
        this.lacking = lacking;
        advance();
    }

    private void advance() {
        next = chunks.hasNext() ? chunks.next() : null;
    }

    /** The name of a chunk's object. */
    public static String name(Chunk chunk) {
        String name = chunk.name();
        return name.substring(0, 2) + '/' + name;
    }

    @Override
    public void visit(String name, long bytes) throws IOException {
        for (; next != null && name(next).compareTo(name) <= 0; advance()) {
            if (!name(next).equals(name) || objectBytes.applyAsLong(next) != bytes) {
                lacking.accept(next);
            }
        }
    }

    /** To be called after a complete listing. */
    public void finish() throws IOException {
        for (; next != null; advance()) {
            lacking.accept(next);
        }
    }
}
