package io.metroon.hadoop;

import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.hadoop.fs.FSExceptionMessages;
import org.jspecify.annotations.Nullable;

/**
 * A file up to the length that it had at the open. As in HDFS, a reader goes on when the file is moved: a small file arrives whole with the open,
 * and a larger one gets a handle. Without the right to take one it is read by its path and number, and after a lost lease it is opened again. Thread-safe.
 */
final class ReadableFile implements Closeable {
    /** What an open brings along. */
    private static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int REPLACEMENTS_MAX = 8;

    final Stat stat;

    private final OpenFiles files;
    private final MetroonPath path;
    private final @Nullable ByteBuffer whole;
    private OpenFile file;
    private boolean closed;

    private ReadableFile(OpenFiles files, MetroonPath path, OpenFile file) {
        this.files = files;
        this.path = path;
        this.file = file;
        stat = file.stat();
        whole = stat.size() <= SMALL_BYTES_MAX ? ByteBuffer.allocate((int) stat.size()) : null;
        if (whole != null) {
            int unused = file.read(0, whole);
            whole.flip();
            file.close();
        } else if (!stat.isInSnapshot()) {
            hold(file);
        }
    }

    /** Starts again if the file loses its name before it has a handle. */
    static ReadableFile open(OpenFiles files, MetroonPath path) {
        for (int replaced = 0; ; replaced++) {
            OpenFile file = files.open(path, OpenOptions.READ);
            try {
                return new ReadableFile(files, path, file);
            } catch (MetroonException failed) {
                file.close();
                boolean stale = failed instanceof RefusedException refused && refused.is(ErrorCode.ESTALE);
                if (!stale || replaced == REPLACEMENTS_MAX) {
                    throw failed;
                }
            }
        }
    }

    private static void hold(OpenFile file) {
        try {
            file.awaitHandle();
        } catch (RefusedException refused) {
            // After any other refusal it can still be read by its path.
            if (refused.is(ErrorCode.ESTALE)) {
                throw refused;
            }
        }
    }

    /** Fills the buffer, or reads up to the end. Returns how many bytes that were. */
    int read(long offset, ByteBuffer into) throws IOException {
        int length = (int) Math.max(0, Math.min(into.remaining(), stat.size() - offset));
        ByteBuffer part = into.slice(into.position(), length);
        if (length > 0 && whole == null) {
            Failures.translated(() -> fetch(offset, part));
        } else if (length > 0 && whole != null && offset + length <= whole.limit()) {
            part.put(whole.slice((int) offset, length));
        }
        if (part.hasRemaining()) {
            throw new EOFException(path + " was truncated while it was read");
        }
        into.position(into.position() + length);
        return length;
    }

    private int fetch(long offset, ByteBuffer into) throws IOException {
        OpenFile used = current(null);
        try {
            return used.read(offset, into);
        } catch (RefusedException refused) {
            if (!refused.is(ErrorCode.EFENCED)) {
                throw refused;
            }
            return current(used).read(offset, into.rewind());
        }
    }

    private synchronized OpenFile current(@Nullable OpenFile fenced) throws IOException {
        if (closed) {
            throw new IOException(FSExceptionMessages.STREAM_IS_CLOSED);
        }
        if (file.equals(fenced)) {
            OpenFile again = files.open(file.path().ofInode(stat.inode()), OpenOptions.READ);
            file.close();
            file = again;
            files.keep(stat.inode());
        }
        return file;
    }

    boolean holdsHandle() {
        return whole == null;
    }

    /** Frees what was read ahead. */
    void unbuffer() {
        if (whole == null) {
            files.invalidate(stat.inode());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        file.close();
    }
}
