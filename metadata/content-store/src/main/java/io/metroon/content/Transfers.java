package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/** Runs blocking requests to a store, several at a time. For one thread, which calls {@link #finish} before it relies on them. */
public final class Transfers implements AutoCloseable {
    private final ExecutorService threads;
    private final Deque<CompletableFuture<Void>> running = new ArrayDeque<>();
    private final int runningMax;

    /** One request. */
    public interface Transfer {
        void run() throws IOException;
    }

    public Transfers(int runningMax) {
        this.runningMax = runningMax;
        threads = Executors.newFixedThreadPool(runningMax, threads("transfer"));
    }

    /** As many as a sixteenth of the heap has room for, with a chunk and its copy each. */
    public static Transfers ofChunks() {
        return new Transfers((int) Math.max(2, Math.min(16, Runtime.getRuntime().maxMemory() / 32 / Chunk.BYTES_MAX)));
    }

    /** Makes daemon threads. */
    public static ThreadFactory threads(String name) {
        return task -> {
            Thread thread = new Thread(task, "metroon-" + name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Starts a request when there is room for it. Throws the failure of an earlier one. */
    public void start(Transfer transfer) throws ContentStoreException {
        if (running.size() == runningMax) {
            await(running.remove());
        }
        running.add(CompletableFuture.runAsync(
                () -> {
                    try {
                        transfer.run();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                threads));
    }

    /** Waits until all have succeeded, or throws the failure of one. */
    public void finish() throws ContentStoreException {
        while (!running.isEmpty()) {
            await(running.remove());
        }
    }

    /** Waits for a stage. Any failure that a store hasn't classified counts as UNAVAILABLE. */
    public static <T> T await(CompletionStage<T> stage) throws ContentStoreException {
        try {
            return stage.toCompletableFuture().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, "interrupted", e);
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    /** The failure of a stage, without its wrappers. */
    public static ContentStoreException failure(Throwable thrown) {
        if ((thrown instanceof ExecutionException || thrown instanceof CompletionException)
                && thrown.getCause() != null) {
            return failure(thrown.getCause());
        }
        // The message of some is only the name of a file.
        String message = thrown instanceof FileSystemException || thrown.getMessage() == null
                ? thrown.toString()
                : thrown.getMessage();
        return thrown instanceof ContentStoreException known
                ? known
                : new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, message, thrown);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
