package io.metroon.replica.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Passes fetched chunks to a reader as they arrive, so that a state is written only once, by the state machine.
 *
 * <p>The reader pulls from a stream while the snapshot lane pushes, so it needs a thread. That starts when more than a few chunks wait.
 * A smaller state is read on the lane itself, which keeps simulations deterministic.
 */
public final class StreamedFetch implements SnapshotFetch.Target {
    private static final int WAITING_CHUNKS_MAX = 4;

    private final Reader reader;
    private @Nullable Pipe pipe;
    private boolean closed;

    /** Reads a whole snapshot. */
    @FunctionalInterface
    public interface Reader {
        /** Leaves nothing behind if it fails. */
        FetchedState read(SnapshotManifest manifest, InputStream content) throws IOException;
    }

    public StreamedFetch(Reader reader) {
        this.reader = reader;
    }

    @Override
    public synchronized List<Integer> stage(SnapshotManifest manifest) {
        abandon();
        pipe = closed ? null : new Pipe(manifest);
        return IntStream.range(0, manifest.chunks().size()).boxed().toList();
    }

    @Override
    public void put(SnapshotManifest manifest, int number, byte[] bytes) throws IOException {
        pipe().put(number, bytes);
    }

    @Override
    public FetchedState complete(SnapshotManifest manifest) throws IOException {
        return pipe().finish();
    }

    private synchronized Pipe pipe() throws IOException {
        if (pipe == null) {
            throw ended();
        }
        return pipe;
    }

    private static IOException ended() {
        return new InterruptedIOException("the state transfer has ended");
    }

    @Override
    public synchronized void abandon() {
        if (pipe != null) {
            pipe.end();
            pipe = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        abandon();
    }

    /** One snapshot on its way to the reader. */
    private final class Pipe {
        private final int count;
        private final FutureTask<FetchedState> reading;
        private final Map<Integer, byte[]> waiting = new HashMap<>();
        private int next;
        private boolean started;
        private boolean whole;
        private boolean over;

        Pipe(SnapshotManifest manifest) {
            count = manifest.chunks().size();
            reading = new FutureTask<>(() -> {
                try {
                    return reader.read(manifest, new ChunkStream(count, this::take));
                } finally {
                    end();
                }
            });
        }

        void put(int number, byte[] bytes) throws IOException {
            if (!offer(number, bytes)) {
                result().discard().run();
                throw new IOException("the snapshot continues after the end of its state");
            }
        }

        /** Waits while the reader has enough to do. Returns false if it has ended. */
        private synchronized boolean offer(int number, byte[] bytes) throws IOException {
            waiting.put(number, bytes);
            notifyAll();
            if (!started && waiting.size() > WAITING_CHUNKS_MAX) {
                started = true;
                Thread thread = new Thread(reading, Thread.currentThread().getName() + "-receiver");
                thread.setDaemon(true);
                thread.start();
            }
            while (!over && waiting.size() > WAITING_CHUNKS_MAX && waiting.containsKey(next)) {
                await();
            }
            return !over;
        }

        /** Holds the last chunk back until {@link #finish}, so that no result arises that nobody takes. */
        private synchronized byte[] take(int number) throws IOException {
            while (!over && !(waiting.containsKey(number) && (whole || number < count - 1))) {
                await();
            }
            if (over) {
                throw ended();
            }
            next = number + 1;
            notifyAll();
            return Objects.requireNonNull(waiting.remove(number));
        }

        @SuppressWarnings("WaitNotInLoop") // the callers loop
        private void await() throws IOException {
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw ended();
            }
        }

        synchronized void end() {
            over = true;
            waiting.clear();
            notifyAll();
        }

        FetchedState finish() throws IOException {
            synchronized (this) {
                whole = true;
                notifyAll();
            }
            return result();
        }

        private FetchedState result() throws IOException {
            reading.run(); // does nothing if the thread has begun
            try {
                return reading.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw ended();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof IOException failure) {
                    throw failure;
                }
                throw new IllegalStateException("a fetched snapshot can't be loaded: " + e.getCause(), e.getCause());
            }
        }
    }
}
