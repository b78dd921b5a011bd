package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonException;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An open file. As on Linux, a directory can be opened for reading, which programs do only to call {@link #force}. */
final class NioChannel extends FileChannel {
    private static final int TRANSFER_BYTES = 1 << 20;

    private final NioPath path;
    private final Set<OpenOption> options;
    private final long inode;
    private final @Nullable OpenFile file;
    private final Object positioning = new Object();
    private volatile boolean interruptible = true;
    private long position;

    /** Has a thread, so it is loaded only when a file is read. */
    private static final class Forgotten {
        static final Cleaner CLEANER = Cleaner.create();
    }

    private NioChannel(NioPath path, Set<OpenOption> options, long inode, @Nullable OpenFile file) {
        this.path = path;
        this.options = options;
        this.inode = inode;
        this.file = file;
        if (file != null && !writes()) {
            // As on a local disk. A channel with locks stays reachable through them, so this close never waits.
            Cleaner.Cleanable unused = Forgotten.CLEANER.register(this, file::close);
        }
    }

    static NioChannel open(NioPath path, Set<? extends OpenOption> given, FileAttribute<?>... attributes)
            throws IOException {
        Set<OpenOption> options = complete(given);
        OpenOptions how = how(options, NioAttributes.initial(attributes));
        NioFileSystem fileSystem = path.fileSystem();
        if (how.writes() || options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            fileSystem.requireWritable();
        }
        NioChannel channel = fileSystem.call(path, at -> {
            if (options.contains(LinkOption.NOFOLLOW_LINKS)
                    && !how.mustBeNew()
                    && fileSystem.find(at, false).filter(Stat::isSymlink).isPresent()) {
                throw Failures.refusal(ErrorCode.ELOOP, at, "it is a symbolic link");
            }
            try {
                OpenFile file = how.equals(OpenOptions.READ)
                        ? fileSystem.files().openLasting(at, OpenFiles.WHOLE_BYTES_MAX)
                        : fileSystem.open(at, how);
                return fileSystem.track(
                        new NioChannel(path, options, file.stat().inode(), file));
            } catch (RefusedException refused) {
                if (how.writes() || !refused.is(ErrorCode.EISDIR)) {
                    throw refused;
                }
                return fileSystem.track(new NioChannel(path, options, 0, null));
            }
        });
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            try {
                // At once, as on Linux: then it also goes if the program dies.
                Files.delete(path);
            } catch (IOException failure) {
                channel.close();
                throw failure;
            }
        }
        return channel;
    }

    private static Set<OpenOption> complete(Set<? extends OpenOption> given) {
        Set<OpenOption> options = new HashSet<>(given);
        for (OpenOption option : options) {
            if (!(Objects.requireNonNull(option) instanceof StandardOpenOption || option instanceof LinkOption)) {
                throw new UnsupportedOperationException(option + " is not supported");
            }
        }
        if (options.contains(StandardOpenOption.APPEND)) {
            if (options.contains(StandardOpenOption.READ) || options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
                throw new IllegalArgumentException("APPEND goes with neither READ nor TRUNCATE_EXISTING");
            }
            options.add(StandardOpenOption.WRITE);
        }
        if (!options.contains(StandardOpenOption.WRITE)) {
            options.add(StandardOpenOption.READ);
        }
        return options;
    }

    private static OpenOptions how(Set<OpenOption> options, Attributes initial) {
        boolean writes = options.contains(StandardOpenOption.WRITE);
        boolean mustBeNew = writes && options.contains(StandardOpenOption.CREATE_NEW);
        return new OpenOptions(
                options.contains(StandardOpenOption.READ),
                writes,
                mustBeNew || (writes && options.contains(StandardOpenOption.CREATE)) ? initial : null,
                mustBeNew,
                writes && options.contains(StandardOpenOption.TRUNCATE_EXISTING));
    }

    /** For streams, which an interrupt doesn't close on a local disk either. */
    NioChannel uninterruptible() {
        interruptible = false;
        return this;
    }

    long inode() {
        return inode;
    }

    boolean writes() {
        return options.contains(StandardOpenOption.WRITE);
    }

    private boolean appends() {
        return options.contains(StandardOpenOption.APPEND);
    }

    void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    void requireReadable() throws ClosedChannelException {
        requireOpen();
        if (!options.contains(StandardOpenOption.READ)) {
            throw new NonReadableChannelException();
        }
    }

    void requireWritable() throws ClosedChannelException {
        requireOpen();
        if (!writes()) {
            throw new NonWritableChannelException();
        }
    }

    static void requireNotNegative(long number) {
        if (number < 0) {
            throw new IllegalArgumentException(number + " is negative");
        }
    }

    static void requireFillable(ByteBuffer buffer) {
        if (buffer.isReadOnly()) {
            throw new IllegalArgumentException("the buffer is read-only");
        }
    }

    /** An interrupt closes the channel, as the interface demands. */
    <T> T call(Function<OpenFile, T> call) throws IOException {
        return call(interruptible, call);
    }

    private <T> T call(boolean heedsInterrupts, Function<OpenFile, T> call) throws IOException {
        requireOpen();
        if (file == null) {
            throw new FileSystemException(path.toString(), null, "it is a directory");
        }
        try {
            closeIfInterrupted(heedsInterrupts);
            OpenFile open = file;
            return heedsInterrupts ? call.apply(open) : Interrupts.deferred(() -> call.apply(open));
        } catch (MetroonException | IllegalStateException failure) {
            closeIfInterrupted(heedsInterrupts);
            if (!isOpen()) {
                IOException closed = new AsynchronousCloseException();
                closed.initCause(failure); // it tells whether a change may have happened
                throw closed;
            }
            if (failure instanceof MetroonException ofCluster) {
                throw Failures.of(ofCluster, path);
            }
            throw failure;
        }
    }

    <T> T callUninterruptibly(Function<OpenFile, T> call) throws IOException {
        return call(false, call);
    }

    private void closeIfInterrupted(boolean heeded) throws IOException {
        if (heeded && Thread.currentThread().isInterrupted()) {
            close();
            throw new ClosedByInterruptException();
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        synchronized (positioning) {
            int bytes = read(into, position);
            position += Math.max(0, bytes);
            return bytes;
        }
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
        requireNotNegative(offset);
        requireReadable();
        requireFillable(into);
        int bytes = call(open -> open.read(offset, into));
        return bytes == 0 && into.hasRemaining() ? -1 : bytes;
    }

    @Override
    public long read(ByteBuffer[] buffers, int first, int count) throws IOException {
        Objects.checkFromIndexSize(first, count, buffers.length);
        requireReadable();
        synchronized (positioning) {
            long total = 0;
            for (int i = first; i < first + count; i++) {
                int bytes = read(buffers[i]);
                if (bytes < 0) {
                    return total == 0 ? -1 : total;
                }
                total += bytes;
            }
            return total;
        }
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        synchronized (positioning) {
            int bytes = write(from, position);
            position += bytes;
            return bytes;
        }
    }

    /** As on Linux, a channel that appends ignores the offset. */
    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
        requireNotNegative(offset);
        requireWritable();
        return call(open -> {
            int bytes = from.remaining();
            if (appends() && bytes > 0) {
                long unused = open.append(from);
            } else if (bytes > 0) {
                open.write(offset, from);
                if (options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC)) {
                    open.flush();
                }
            }
            return bytes;
        });
    }

    @Override
    public long write(ByteBuffer[] buffers, int first, int count) throws IOException {
        Objects.checkFromIndexSize(first, count, buffers.length);
        requireWritable();
        List<ByteBuffer> parts = Arrays.asList(buffers).subList(first, first + count);
        if (appends()) {
            // One append, so that no other comes between the parts.
            ByteBuffer all = ByteBuffer.allocate(
                    parts.stream().mapToInt(ByteBuffer::remaining).reduce(0, Math::addExact));
            parts.forEach(part -> all.put(part.duplicate()));
            int bytes = write(all.flip());
            // Only now, so that a write that fails can be repeated.
            parts.forEach(part -> part.position(part.limit()));
            return bytes;
        }
        synchronized (positioning) {
            long total = 0;
            for (ByteBuffer part : parts) {
                total += write(part);
            }
            return total;
        }
    }

    @Override
    public long position() throws IOException {
        requireOpen();
        closeIfInterrupted(interruptible);
        synchronized (positioning) {
            return appends() ? size() : position;
        }
    }

    @Override
    public FileChannel position(long offset) throws IOException {
        requireOpen();
        requireNotNegative(offset);
        closeIfInterrupted(interruptible);
        synchronized (positioning) {
            position = offset;
        }
        return this;
    }

    @Override
    public long size() throws IOException {
        requireOpen();
        return file == null ? 0 : call(open -> open.stat().size());
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        requireOpen();
        requireNotNegative(size);
        requireWritable();
        synchronized (positioning) {
            Stat unused = call(open -> size < open.refresh().size() ? open.truncate(size) : open.stat());
            position = Math.min(position, size);
        }
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        requireOpen();
        if (file != null) {
            boolean unused = call(open -> {
                open.flush();
                return true;
            });
        }
    }

    @Override
    public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
        requireNotNegative(Math.min(offset, count));
        requireReadable();
        if (!target.isOpen()) {
            throw new ClosedChannelException();
        }
        if (target instanceof NioChannel own) {
            own.requireWritable();
        }
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        long done = 0;
        while (done < count
                && read(buffer.clear().limit((int) Math.min(count - done, TRANSFER_BYTES)), offset + done) > 0) {
            done += target.write(buffer.flip());
            if (buffer.hasRemaining()) {
                break;
            }
        }
        return done;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long offset, long count) throws IOException {
        requireNotNegative(Math.min(offset, count));
        requireWritable();
        // The contract of FileChannel before Java 21. Since then the file grows.
        if (Runtime.version().feature() < 21 && offset > size()) {
            return 0;
        }
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        long done = 0;
        while (done < count && source.read(buffer.clear().limit((int) Math.min(count - done, TRANSFER_BYTES))) > 0) {
            done += write(buffer.flip(), offset + done);
        }
        return done;
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long offset, long size) {
        throw new UnsupportedOperationException("only a mount can map a file of Metroon into memory");
    }

    @Override
    public FileLock lock(long offset, long size, boolean shared) throws IOException {
        try {
            return Objects.requireNonNull(acquire(reserve(offset, size, shared), true));
        } catch (ClosedByInterruptException interrupted) {
            throw new FileLockInterruptionException();
        }
    }

    @Override
    public @Nullable FileLock tryLock(long offset, long size, boolean shared) throws IOException {
        return acquire(reserve(offset, size, shared), false);
    }

    /** Claims a range within this program, without asking the cluster. */
    ChannelLocks.Lock reserve(long offset, long size, boolean shared) throws ClosedChannelException {
        if (shared) {
            requireReadable();
        } else {
            requireWritable();
        }
        return path.fileSystem().locks().add(this, offset, size, shared);
    }

    @Nullable FileLock acquire(ChannelLocks.Lock lock, boolean waits) throws IOException {
        boolean granted = false;
        try {
            granted = call(waits, open -> {
                boolean held = take(open, lock.wanted(), waits);
                if (held) {
                    lock.granted(open.lockFence());
                }
                return held;
            });
            return granted ? lock : null;
        } finally {
            if (!granted) {
                lock.forget();
            }
        }
    }

    private static boolean take(OpenFile open, RangeLock wanted, boolean waits) {
        try {
            if (waits) {
                open.lock(wanted);
            }
            return waits || open.tryLock(wanted);
        } catch (MetroonException failure) {
            // The cluster may have granted it, and the program gets no lock that it could release.
            open.abandonLocks(wanted.owner(), wanted.flock());
            throw failure;
        }
    }

    @Override
    protected void implCloseChannel() throws IOException {
        // What was written before an interrupt must still be stored.
        OpenFile open = file;
        try {
            if (open != null) {
                boolean unused = Interrupts.deferred(() -> {
                    open.close();
                    return true;
                });
            }
        } catch (MetroonException failure) {
            throw Failures.of(failure, path);
        } finally {
            path.fileSystem().locks().removeAll(this);
            path.fileSystem().forget(this);
        }
    }
}
