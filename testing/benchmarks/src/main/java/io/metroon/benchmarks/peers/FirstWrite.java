package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Kills a leader under load and measures how long it takes until a file is created whose creation began afterwards.
 * Creates several files at a time, so that a client that uses several connections can use the first that recovers.
 *
 * <p>All of these writers may wait for a request that went to the dead leader, in etcd for 7 s. So further creates begin at a fixed rate.
 * Otherwise the result would be that timeout.
 */
final class FirstWrite {
    private static final int WRITERS = 8;
    private static final long WARM_UP_MILLIS = 500;
    private static final long PROBE_MILLIS = 20;
    private static final long TIMEOUT_SECONDS = 60;

    private final Executor soon = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);
    private final FileTree tree;
    private final String directory;
    private final AtomicLong next = new AtomicLong();
    private final CompletableFuture<Long> writtenNanos = new CompletableFuture<>();
    private volatile @Nullable Long killedNanos;

    private FirstWrite(FileTree tree, String directory) {
        this.tree = tree;
        this.directory = directory;
    }

    /** Returns the time in milliseconds. */
    static double afterKilling(ProcessHandle leader, FileTree tree, String directory)
            throws IOException, InterruptedException {
        tree.createDirectory(directory).join();
        FirstWrite load = new FirstWrite(tree, directory);
        for (int writer = 0; writer < WRITERS; writer++) {
            load.write();
        }
        TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
        long killed = System.nanoTime();
        leader.destroyForcibly(); // SIGKILL
        // Not before the signal: the old leader could answer a write that began in between.
        load.killedNanos = System.nanoTime();
        return (load.awaitWritten() - killed) / 1e6;
    }

    private long awaitWritten() throws IOException, InterruptedException {
        for (long waited = 0; waited < TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS); waited += PROBE_MILLIS) {
            if (writtenNanos.isDone()) {
                return writtenNanos.join();
            }
            CompletableFuture<?> unused = create();
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
        throw new IOException("nothing was written within " + TIMEOUT_SECONDS + " s after the leader's end");
    }

    private void write() {
        if (!writtenNanos.isDone()) {
            CompletableFuture<?> unused = create().whenComplete((_, failure) -> {
                if (failure == null) {
                    write();
                } else {
                    soon.execute(this::write);
                }
            });
        }
    }

    private CompletableFuture<?> create() {
        long began = System.nanoTime();
        return tree.createFile(directory + "/w" + next.getAndIncrement()).thenRun(() -> {
            Long killed = killedNanos;
            if (killed != null && began - killed > 0) {
                writtenNanos.complete(System.nanoTime());
            }
        });
    }
}
