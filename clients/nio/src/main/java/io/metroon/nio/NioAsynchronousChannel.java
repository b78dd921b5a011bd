package io.metroon.nio;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileLock;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs the calls of a {@link NioChannel} on an executor. Wrong arguments are thrown at once; all else reaches the handler or the future. */
final class NioAsynchronousChannel extends AsynchronousFileChannel {
    /** A thread for each call in progress. With a queue, calls that wait for locks could block those that would free them. */
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "metroon-nio");
        thread.setDaemon(true);
        return thread;
    });

    private final NioChannel channel;
    private final Executor executor;

    NioAsynchronousChannel(
            NioPath path,
            Set<? extends OpenOption> options,
            @Nullable Executor executor,
            FileAttribute<?>... attributes)
            throws IOException {
        if (options.contains(StandardOpenOption.APPEND)) {
            throw new UnsupportedOperationException("an asynchronous channel can't append");
        }
        this.channel = NioChannel.open(path, options, attributes).uninterruptible();
        this.executor = executor == null ? THREADS : executor;
    }

    /** Passes a result on to a future. */
    private static final class Completing<V> implements CompletionHandler<V, CompletableFuture<V>> {
        @Override
        public void completed(V result, CompletableFuture<V> future) {
            // After a cancel nobody else could release the lock.
            if (!future.complete(result) && result instanceof FileLock lock) {
                try {
                    lock.release();
                } catch (IOException unreleased) {
                    // It ends with the channel.
                }
            }
        }

        @Override
        public void failed(Throwable failure, CompletableFuture<V> future) {
            future.completeExceptionally(failure);
        }
    }

    private <V, A> void start(Callable<V> call, A attachment, CompletionHandler<V, ? super A> handler) {
        executor.execute(() -> {
            V result;
            try {
                result = call.call();
            } catch (Exception failure) { // of Callable.call
                // The channel was open when the call was accepted.
                boolean overtaken = failure.getClass().equals(ClosedChannelException.class);
                handler.failed(overtaken ? new AsynchronousCloseException() : failure, attachment);
                return;
            }
            handler.completed(result, attachment);
        });
    }

    @Override
    public <A> void read(ByteBuffer into, long offset, A attachment, CompletionHandler<Integer, ? super A> handler) {
        Objects.requireNonNull(handler);
        NioChannel.requireNotNegative(offset);
        NioChannel.requireFillable(into);
        try {
            channel.requireReadable();
            start(() -> channel.read(into, offset), attachment, handler);
        } catch (ClosedChannelException closed) {
            executor.execute(() -> handler.failed(closed, attachment));
        }
    }

    @Override
    public Future<Integer> read(ByteBuffer into, long offset) {
        CompletableFuture<Integer> bytes = new CompletableFuture<>();
        read(into, offset, bytes, new Completing<>());
        return bytes;
    }

    @Override
    public <A> void write(ByteBuffer from, long offset, A attachment, CompletionHandler<Integer, ? super A> handler) {
        Objects.requireNonNull(handler);
        Objects.requireNonNull(from);
        NioChannel.requireNotNegative(offset);
        try {
            channel.requireWritable();
            start(() -> channel.write(from, offset), attachment, handler);
        } catch (ClosedChannelException closed) {
            executor.execute(() -> handler.failed(closed, attachment));
        }
    }

    @Override
    public Future<Integer> write(ByteBuffer from, long offset) {
        CompletableFuture<Integer> bytes = new CompletableFuture<>();
        write(from, offset, bytes, new Completing<>());
        return bytes;
    }

    @Override
    public <A> void lock(
            long offset, long size, boolean shared, A attachment, CompletionHandler<FileLock, ? super A> handler) {
        Objects.requireNonNull(handler);
        ChannelLocks.Lock lock;
        try {
            lock = channel.reserve(offset, size, shared);
        } catch (ClosedChannelException closed) {
            executor.execute(() -> handler.failed(closed, attachment));
            return;
        }
        try {
            start(() -> own(Objects.requireNonNull(channel.acquire(lock, true))), attachment, handler);
        } catch (RejectedExecutionException rejected) {
            lock.forget();
            throw rejected;
        }
    }

    @Override
    public Future<FileLock> lock(long offset, long size, boolean shared) {
        CompletableFuture<FileLock> lock = new CompletableFuture<>();
        lock(offset, size, shared, lock, new Completing<>());
        return lock;
    }

    @Override
    public @Nullable FileLock tryLock(long offset, long size, boolean shared) throws IOException {
        FileLock lock = channel.tryLock(offset, size, shared);
        return lock == null ? null : own(lock);
    }

    /** A lock must name the channel that acquired it. */
    private FileLock own(FileLock lock) {
        return new FileLock(this, lock.position(), lock.size(), lock.isShared()) {
            @Override
            public boolean isValid() {
                return lock.isValid();
            }

            @Override
            public void release() throws IOException {
                lock.release();
            }
        };
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public AsynchronousFileChannel truncate(long size) throws IOException {
        channel.truncate(size);
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        channel.force(metadata);
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
