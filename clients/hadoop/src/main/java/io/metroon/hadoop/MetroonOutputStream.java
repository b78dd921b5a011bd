package io.metroon.hadoop;

import io.metroon.client.Attributes;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsBinding;
import org.apache.hadoop.util.Progressable;
import org.jspecify.annotations.Nullable;

/**
 * Writes at the end of a file, as its sole writer. {@link #hflush} and {@link #hsync} both return when a majority has the bytes on disk,
 * and every client then sees the new length. Thread-safe: others can write on while one thread waits for a flush.
 */
final class MetroonOutputStream extends OutputStream implements Syncable, StreamCapabilities, IOStatisticsSource {
    /** Collects small writes, since each write of an open file takes a monitor that all files share. */
    private static final int BUFFER_BYTES = 4 << 10;

    /** A close so soon after the last write leaves the time of that write, and saves a change. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SharedClient shared;
    private final OpenFile file;
    private final Progressable progress;
    private final Consumer<MetroonOutputStream> whenClosed;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final long start;
    /** The offset of the buffer's first byte. */
    private long offset;

    private long passedNanos = System.nanoTime();
    /** Why a write has thrown. Later bytes would take the place of those that it left out. */
    private @Nullable MetroonException torn;

    private volatile boolean closed;
    private @Nullable IOException failedByOther;

    MetroonOutputStream(
            SharedClient shared, OpenFile file, Progressable progress, Consumer<MetroonOutputStream> whenClosed) {
        this.shared = shared;
        this.file = file;
        this.progress = progress;
        this.whenClosed = whenClosed;
        start = file.stat().size();
        offset = start;
    }

    long start() {
        return start;
    }

    @Override
    public synchronized void write(int b) throws IOException {
        requireWritable();
        try {
            if (!buffer.hasRemaining()) {
                drain();
            }
            buffer.put((byte) b);
        } catch (MetroonException failed) {
            throw tear(failed);
        }
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, bytes.length);
        requireWritable();
        try {
            if (length > buffer.remaining()) {
                drain();
            }
            if (length > buffer.remaining()) {
                pass(ByteBuffer.wrap(bytes, from, length));
            } else {
                buffer.put(bytes, from, length);
            }
        } catch (MetroonException failed) {
            throw tear(failed);
        }
    }

    private IOException tear(MetroonException failed) {
        torn = failed;
        return Failures.of(failed);
    }

    /** Keeps the bytes that it could not pass on, so a flush that fails here can be repeated. */
    private void drain() {
        try {
            if (buffer.flip().hasRemaining()) {
                pass(buffer);
            }
        } finally {
            buffer.compact();
        }
    }

    private void pass(ByteBuffer bytes) {
        int before = bytes.remaining();
        try {
            file.write(offset, bytes);
            passedNanos = System.nanoTime();
            progress.progress();
        } finally {
            offset += before - bytes.remaining();
        }
    }

    /** As in HDFS, this promises nothing. The bytes are sent within a second. */
    @Override
    public synchronized void flush() throws IOException {
        try {
            if (!closed) {
                drain();
            }
        } catch (MetroonException failed) {
            throw Failures.of(failed);
        }
    }

    @Override
    public void hflush() throws IOException {
        hsync();
    }

    @Override
    public void hsync() throws IOException {
        synchronized (this) {
            requireWritable();
            flush();
        }
        shared.change(() -> {
            file.flush();
            return true;
        });
    }

    @Override
    public synchronized void close() throws IOException {
        IOException untold = failedByOther;
        failedByOther = null;
        if (untold != null) {
            // A try-with-resources can't add an exception to itself.
            throw untold instanceof FileNotFoundException
                    ? new FileNotFoundException(untold.getMessage())
                    : new IOException(untold.getMessage(), untold);
        } else if (closed) {
            return;
        }
        closed = true;
        try {
            // What was written before an interrupt must still be stored.
            Stat stored = shared.change(() -> Interrupts.deferred(this::finish));
            if (stored.nlink() == 0) {
                throw new FileNotFoundException(
                        "File does not exist: " + stored.path() + " was deleted while it was written");
            }
        } finally {
            whenClosed.accept(this);
        }
    }

    /** Closes it with its file system. A failure is also for the next {@link #close}: another thread may own the stream. */
    synchronized void closeWithFileSystem() throws IOException {
        try {
            close();
        } catch (IOException failed) {
            failedByOther = failed;
            throw failed;
        }
    }

    private Stat finish() {
        try (file) {
            if (torn != null) {
                throw torn.copy();
            }
            drain();
            if (System.nanoTime() - passedNanos > RECENT_NANOS) {
                touch();
            }
        }
        return file.stat();
    }

    /** As in HDFS, a file was modified when it was closed: jobs find new files by that time. Only the owner may set one time alone. */
    private void touch() {
        file.flush();
        try {
            Outcome.Done unused = shared.client.execute(new Operation.SetAttributes(
                    file.path(),
                    false,
                    Attributes.NONE.mtime(Attributes.NOW).atime(Attributes.NOW),
                    Precondition.NONE));
        } catch (RefusedException lowDiskOrFenced) {
            // The bytes are stored, and the close tells a lost lease.
        }
    }

    private void requireWritable() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (torn != null) {
            throw Failures.of(torn.copy());
        }
    }

    @Override
    @SuppressWarnings("deprecation") // HBase asks for HFLUSH
    public boolean hasCapability(String capability) {
        return Set.of(HFLUSH, HSYNC, IOSTATISTICS).contains(capability.toLowerCase(Locale.ROOT));
    }

    @Override
    public IOStatistics getIOStatistics() {
        return IOStatisticsBinding.dynamicIOStatistics()
                .withLongFunctionCounter(StreamStatisticNames.STREAM_WRITE_BYTES, name -> written())
                .build();
    }

    private synchronized long written() {
        return offset + buffer.position() - start;
    }
}
