package io.metroon.gateway;

import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A content store in one directory, which counts writes. Without maintenance. */
public final class DirectoryContentStore implements ContentStore {
    private final ChunkDirectory directory;
    private final ExecutorService disk = Executors.newSingleThreadExecutor();
    private final AtomicInteger puts = new AtomicInteger();

    public DirectoryContentStore(Path root) {
        try {
            directory = ChunkDirectory.open(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes the disk hang until the future is complete. */
    public void hangUntil(CompletableFuture<?> end) {
        disk.execute(end::join);
    }

    /** Number of chunks stored so far. */
    public int puts() {
        return puts.get();
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        puts.incrementAndGet();
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        directory.write(chunk, bytes);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                disk);
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return directory.read(chunk, offset, length);
                    } catch (IOException e) {
                        throw new CompletionException(
                                new ContentStoreException(ContentStoreException.Kind.MISSING, chunk.name()));
                    }
                },
                disk);
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) {
        throw new UnsupportedOperationException("this store has no maintenance");
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) {
        throw new UnsupportedOperationException("this store has no maintenance");
    }

    @Override
    public void close() {
        disk.shutdown();
    }
}
