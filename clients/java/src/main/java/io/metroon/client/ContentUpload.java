package io.metroon.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends the bytes of a source as fast as the server accepts them, with one piece in memory at a time. */
final class ContentUpload {
    private static final int PIECE_BYTES = 256 << 10;
    /**
     * In each second, so many bytes are sent as soon as they are read. Only the rest waits for a full piece. Any read may block, and both sides
     * would take a source for too slow whose bytes wait here.
     */
    private static final int PROMPT_BYTES = 64 << 10;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final InputStream bytes;
    private final Executor reader;
    private final Function<byte[], CompletableFuture<Void>> out;
    private final CompletableFuture<Void> sent = new CompletableFuture<>();

    private byte[] piece = new byte[PIECE_BYTES];
    private long secondNanos = System.nanoTime();
    private long sentInSecond;

    private ContentUpload(InputStream bytes, Executor reader, Function<byte[], CompletableFuture<Void>> out) {
        this.bytes = bytes;
        this.reader = reader;
        this.out = out;
    }

    /**
     * Sends everything. Fails with an {@link UncheckedIOException} if the source fails.
     *
     * @param out sends a piece; its future completes when the next may follow. An empty piece ends the body
     */
    static CompletableFuture<Void> send(
            ContentSource source, Executor reader, Function<byte[], CompletableFuture<Void>> out) {
        return fromSource(source::open, reader).thenCompose(bytes -> new ContentUpload(bytes, reader, out).start());
    }

    /** The same source, which tells when a stream of it has been read to its end. */
    static ContentSource onEnd(ContentSource source, Runnable ended) {
        return () -> new FilterInputStream(source.open()) {
            @Override
            public int read() throws IOException {
                return noted(in.read());
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return noted(in.read(into, offset, length));
            }

            private int noted(int result) {
                if (result < 0) {
                    ended.run();
                }
                return result;
            }
        };
    }

    /** Opens or reads a source on the executor. Any failure becomes an {@link UncheckedIOException}, so that it isn't blamed on the network. */
    static <T> CompletableFuture<T> fromSource(Callable<T> step, Executor reader) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return step.call();
                        } catch (Exception | Error failed) {
                            throw local(failed);
                        }
                    },
                    reader);
        } catch (RejectedExecutionException rejected) {
            return CompletableFuture.failedFuture(local(rejected));
        }
    }

    private static UncheckedIOException local(Throwable failure) {
        return failure instanceof UncheckedIOException known
                ? known
                : new UncheckedIOException(failure instanceof IOException checked ? checked : new IOException(failure));
    }

    private CompletableFuture<Void> start() {
        next();
        return sent.whenComplete((done, failure) -> close(bytes));
    }

    private void next() {
        CompletableFuture<byte[]> read = fromSource(this::read, reader);
        Pending.whenDone(
                read.thenCompose(bytesRead -> out.apply(bytesRead).thenApply(gone -> bytesRead.length == 0)),
                (ended, failure) -> {
                    if (ended == null) {
                        sent.completeExceptionally(Pending.cause(Objects.requireNonNull(failure)));
                    } else if (ended) {
                        sent.complete(null);
                    } else {
                        next();
                    }
                });
    }

    private byte[] read() throws IOException {
        int count = 0;
        int read = 0;
        while (read >= 0 && count < piece.length && (count == 0 || sentInSecond >= PROMPT_BYTES)) {
            read = bytes.read(piece, count, piece.length - count);
            count += Math.max(0, read);
            if (System.nanoTime() - secondNanos >= SECOND_NANOS) {
                secondNanos = System.nanoTime();
                sentInSecond = 0;
            }
        }
        sentInSecond += count;
        if (count < piece.length) {
            return Arrays.copyOf(piece, count);
        }
        byte[] full = piece;
        piece = new byte[PIECE_BYTES];
        return full;
    }

    static void close(InputStream bytes) {
        try {
            bytes.close();
        } catch (IOException | RuntimeException e) {
            // Everything that is needed was read.
        }
    }
}
