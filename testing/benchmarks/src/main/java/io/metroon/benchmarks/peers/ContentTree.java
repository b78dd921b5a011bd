package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A tree whose files have content. Its first call of each kind makes the files that it needs. */
interface ContentTree extends FileTree {
    /** Opens a file of 4 KiB, reads and closes it. */
    CompletableFuture<?> read();

    /** Appends 100 bytes to an open file that nobody else uses now, and waits until they are durable. */
    CompletableFuture<?> sync();

    void close();

    /** Gives stale stats an empty cache, if the system has one. Close it after them: its change feed would slow the other measures. */
    Closeable openCache() throws IOException;
}
