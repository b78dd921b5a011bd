package io.metroon.hadoop;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.apache.hadoop.fs.ByteBufferPositionedReadable;
import org.apache.hadoop.fs.ByteBufferReadable;
import org.apache.hadoop.fs.CanUnbuffer;
import org.apache.hadoop.fs.FSExceptionMessages;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsBinding;

/** Reads a file up to the length that it had at the open. Thread-safe; positioned and vectored reads don't wait for each other. */
final class MetroonInputStream extends FSInputStream
        implements ByteBufferReadable,
                ByteBufferPositionedReadable,
                CanUnbuffer,
                StreamCapabilities,
                IOStatisticsSource {
    /** Serves small reads, since each read of an open file takes a monitor that all files share. */
    private static final int WINDOW_BYTES = 4 << 10;

    private static final int RANGES_IN_FLIGHT_MAX = 16;
    private static final int RANGES_WAITING_MAX = 1_024;
    private static final Executor RANGES = rangeReaders();
    private static final Set<String> CAPABILITIES =
            Set.of(READBYTEBUFFER, PREADBYTEBUFFER, UNBUFFER, VECTOREDIO, IOSTATISTICS);

    private final ReadableFile file;
    private final long length;
    private final IntConsumer counter;
    private final LongAdder bytesRead = new LongAdder();
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long position;
    private volatile boolean closed;

    MetroonInputStream(ReadableFile file, IntConsumer counter) {
        this.file = file;
        this.length = file.stat.size();
        this.counter = counter;
    }

    private static Executor rangeReaders() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                RANGES_IN_FLIGHT_MAX,
                RANGES_IN_FLIGHT_MAX,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(RANGES_WAITING_MAX),
                task -> {
                    Thread thread = new Thread(task, "metroon-ranges");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.CallerRunsPolicy());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public synchronized int read() throws IOException {
        requireOpen();
        if (position >= length) {
            return -1;
        }
        fillWindow();
        count(1);
        return Byte.toUnsignedInt(window.get((int) (position++ - windowStart)));
    }

    @Override
    public int read(byte[] bytes, int from, int count) throws IOException {
        Objects.checkFromIndexSize(from, count, bytes.length);
        return read(ByteBuffer.wrap(bytes, from, count));
    }

    @Override
    public synchronized int read(ByteBuffer into) throws IOException {
        requireOpen();
        if (!into.hasRemaining() || position >= length) {
            return into.hasRemaining() ? -1 : 0;
        }
        long start = position;
        int filled = into.position();
        try {
            fill(into);
        } catch (IOException | RuntimeException failed) {
            // The caller gets no count, so its next read must bring these bytes again.
            position = start;
            into.position(filled);
            throw failed;
        }
        return count(into.position() - filled);
    }

    private void fill(ByteBuffer into) throws IOException {
        while (into.hasRemaining() && position < length) {
            if (into.remaining() >= WINDOW_BYTES && !isInWindow()) {
                position += file.read(position, into);
            } else {
                fillWindow();
                int from = (int) (position - windowStart);
                int count = Math.min(into.remaining(), window.limit() - from);
                into.put(window.array(), from, count);
                position += count;
            }
        }
    }

    private boolean isInWindow() {
        return position >= windowStart && position < windowStart + window.limit();
    }

    private void fillWindow() throws IOException {
        if (!isInWindow()) {
            ByteBuffer next = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, length - position));
            int unused = file.read(position, next);
            window = next;
            windowStart = position;
        }
    }

    @Override
    public int read(long offset, byte[] bytes, int from, int count) throws IOException {
        validatePositionedReadArgs(offset, bytes, from, count);
        return read(offset, ByteBuffer.wrap(bytes, from, count));
    }

    @Override
    public int read(long offset, ByteBuffer into) throws IOException {
        requireOpen();
        if (offset < 0) {
            throw new EOFException(FSExceptionMessages.NEGATIVE_SEEK + ": " + offset);
        }
        return offset >= length && into.hasRemaining() ? -1 : count(file.read(offset, into));
    }

    @Override
    public void readFully(long offset, ByteBuffer into) throws IOException {
        int unused = read(offset, into);
        if (into.hasRemaining()) {
            throw new EOFException(FSExceptionMessages.EOF_IN_READ_FULLY);
        }
    }

    /** Reads the ranges at the same time. They may overlap. */
    @Override
    public void readVectored(List<? extends FileRange> ranges, IntFunction<ByteBuffer> allocate) throws IOException {
        requireOpen();
        for (FileRange range : ranges) {
            if (range.getLength() < 0) {
                throw new IllegalArgumentException("length is negative in " + range);
            } else if (range.getOffset() < 0 || range.getOffset() + range.getLength() > length) {
                throw new EOFException(range + " is not within the " + length + " bytes of " + file.stat.path());
            }
        }
        for (FileRange range : ranges) {
            CompletableFuture<ByteBuffer> data = new CompletableFuture<>();
            ByteBuffer buffer = allocate.apply(range.getLength());
            range.setData(data);
            int bytes = count(range.getLength()); // here, since Hadoop counts by thread
            // The task must not mention FileRange, which Hadoop 3.3.4 lacks.
            long offset = range.getOffset();
            RANGES.execute(() -> {
                try {
                    int unused = file.read(offset, buffer.limit(buffer.position() + bytes));
                    data.complete(buffer.flip());
                } catch (IOException | RuntimeException failed) {
                    data.completeExceptionally(failed);
                }
            });
        }
    }

    private int count(int bytes) {
        bytesRead.add(bytes);
        counter.accept(bytes);
        return bytes;
    }

    @Override
    public synchronized void seek(long offset) throws IOException {
        requireOpen();
        if (offset < 0 || offset > length) {
            throw new EOFException(
                    (offset < 0 ? FSExceptionMessages.NEGATIVE_SEEK : FSExceptionMessages.CANNOT_SEEK_PAST_EOF) + ": "
                            + offset);
        }
        position = offset;
    }

    @Override
    public synchronized long skip(long bytes) throws IOException {
        long skipped = Math.max(0, Math.min(bytes, length - position));
        seek(position + skipped);
        return skipped;
    }

    @Override
    public synchronized long getPos() {
        return position;
    }

    @Override
    public synchronized int available() throws IOException {
        requireOpen();
        return (int) Math.min(Integer.MAX_VALUE, length - position);
    }

    @Override
    public boolean seekToNewSource(long offset) {
        return false;
    }

    @Override
    public synchronized void unbuffer() {
        window = ByteBuffer.allocate(0);
        file.unbuffer();
    }

    @Override
    public void close() {
        closed = true;
        file.close();
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException(FSExceptionMessages.STREAM_IS_CLOSED);
        }
    }

    @Override
    public boolean hasCapability(String capability) {
        return CAPABILITIES.contains(capability.toLowerCase(Locale.ROOT));
    }

    @Override
    public IOStatistics getIOStatistics() {
        return IOStatisticsBinding.dynamicIOStatistics()
                .withLongFunctionCounter(StreamStatisticNames.STREAM_READ_BYTES, name -> bytesRead.sum())
                .build();
    }
}
