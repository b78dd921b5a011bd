package io.metroon.content;

import static org.awaitility.Awaitility.await;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** An application that embeds a node may block every thread of the common pool. */
@Isolated
class BusyCommonPoolTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the mappings from /proc")
    void aDeletedChunk_isUnmapped(@TempDir Path root) throws Exception {
        byte[] bytes = new byte[ChunkFormat.BLOCK_BYTES];
        Chunk chunk = new Chunk(Hashes.of(bytes), bytes.length, 1);
        ChunkDirectory directory = ChunkDirectory.open(root);
        directory.write(chunk, bytes);
        // More than the pool runs at once, so that spare threads from earlier tests are taken too.
        int blockers = ForkJoinPool.getCommonPoolParallelism() + 64;
        Semaphore end = new Semaphore(0);
        try {
            for (int i = 0; i < blockers; i++) {
                CompletableFuture<?> _ = CompletableFuture.runAsync(end::acquireUninterruptibly);
            }
            await().until(() -> directory.read(chunk, 0, 1)[0] == 0 && isMapped(chunk));
            directory.delete(chunk);

            await().until(() -> !isMapped(chunk));
        } finally {
            end.release(blockers);
        }
    }

    private static boolean isMapped(Chunk chunk) throws IOException {
        return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                .contains(chunk.name());
    }
}
