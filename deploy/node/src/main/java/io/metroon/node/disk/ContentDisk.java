package io.metroon.node.disk;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.status.DiskStatus;
import io.metroon.node.status.DiskStatus.State;
import io.metroon.replica.disk.NoSpaceException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One directory of chunks. Either it shares the disk of the log and its fate, or it is <em>marked</em>: then it has its own probe, and each
 * access runs on another thread, which the caller abandons if the disk hangs. Thread-safe.
 */
final class ContentDisk implements ChunkDirectory.Disk {
    private static final Logger LOG = LoggerFactory.getLogger(ContentDisk.class);
    private static final long ERROR_ALARM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Path path;
    private final @Nullable DiskMark mark;
    private final DiskThreads threads;
    private final DiskWatch watch;
    private final DiskRoom room;
    private final DiskProbe probe;
    private final Runnable onLoss;
    private final boolean isHome;
    private final AtomicLong errors = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private final AtomicInteger writing = new AtomicInteger();

    private volatile @Nullable ChunkDirectory directory;
    private volatile String identity = "";
    private volatile Optional<Object> inode = Optional.empty();
    private volatile boolean isPrepared;
    private volatile boolean isDraining;
    private volatile boolean isClosed;
    private volatile boolean wasMarked;
    private volatile boolean isClaimed;
    private volatile boolean hasCounted;
    private volatile long sizeBytes;
    private volatile long freeBytes;
    private volatile @Nullable Failure lastError;

    private record Failure(String alarm, long nanos) {}

    /** Blocks. */
    interface Access<T> {
        T on(ChunkDirectory directory) throws IOException;
    }

    /** The directory on the disk of the log. */
    ContentDisk(Path path, DiskThreads threads, DiskWatch ofLog, DiskRoom room) throws IOException {
        this.path = path;
        this.threads = threads;
        this.room = room;
        mark = null;
        watch = ofLog;
        probe = new DiskProbe(path);
        onLoss = () -> {};
        isHome = true;
        directory = ChunkDirectory.open(path, this);
        measure();
    }

    /** A marked disk, which is of no use before its first probe. {@code onLoss} runs when its chunks stop counting. */
    ContentDisk(
            KnownDisks.Entry known,
            boolean isHome,
            DiskMark mark,
            DiskThreads threads,
            long headroomBytes,
            Runnable onLoss) {
        path = known.path();
        wasMarked = known.kind() == KnownDisks.Kind.MARKED;
        isDraining = known.isDraining();
        this.isHome = isHome;
        this.mark = mark;
        this.threads = threads;
        this.onLoss = onLoss;
        probe = new DiskProbe(path);
        room = new DiskRoom(() -> freeBytes, headroomBytes);
        watch = new DiskWatch(threads, () -> probe(mark), written::get, this::changed);
    }

    Path path() {
        return path;
    }

    boolean isMarked() {
        return mark != null;
    }

    /** Whether this process has written its mark. */
    boolean isClaimed() {
        return isClaimed;
    }

    KnownDisks.Entry entry() {
        KnownDisks.Kind ofMarked = wasMarked ? KnownDisks.Kind.MARKED : KnownDisks.Kind.NEW;
        return new KnownDisks.Entry(path, isMarked() ? ofMarked : KnownDisks.Kind.BESIDE_LOG, isDraining);
    }

    DiskWatch watch() {
        return watch;
    }

    DiskRoom room() {
        return room;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    long written() {
        return written.get();
    }

    /** Whether both are one directory, under two names. */
    boolean isSame(ContentDisk other) {
        return inode.isPresent() && inode.equals(other.inode);
    }

    /** The same mark may also be on a copy, or on a file system that is mounted twice. */
    boolean mayBeSame(ContentDisk other) {
        return isSame(other) || identity.equals(other.identity);
    }

    // ---- health ----

    private void probe(DiskMark own) throws IOException {
        String found;
        try {
            if (own.claim(path, isHome, wasMarked)) {
                isClaimed = true;
            }
            found = own.require(path);
            wasMarked = true;
        } catch (DiskMark.Refused e) {
            lose();
            throw e;
        }
        if (directory == null || !found.equals(identity)) {
            lose();
            identity = found;
            directory = ChunkDirectory.at(path, this);
        }
        measure();
        probe.run();
        ChunkDirectory mounted = directory;
        if (!isPrepared && mounted != null) {
            mounted.prepare();
            isPrepared = true;
        }
    }

    private void measure() throws IOException {
        inode = Optional.ofNullable(
                Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        sizeBytes = path.toFile().getTotalSpace();
        freeBytes = path.toFile().getUsableSpace();
    }

    private void lose() {
        boolean had = directory != null;
        directory = null;
        isPrepared = false;
        inode = Optional.empty();
        if (had) {
            onLoss.run();
        }
    }

    private void changed() {
        DiskWatch.Verdict now = watch.verdict();
        if (now.state() == State.FAILED) {
            LOG.error("the disk {} {}", path, now.reason());
            if (hasCounted) {
                onLoss.run();
            }
        } else if (!hasCounted) {
            lastError = null;
            LOG.info("the disk {} is in use", path);
        }
        hasCounted = now.state() != State.FAILED;
    }

    @Override
    public void requireMounted() throws IOException {
        try {
            if (mark != null && !mark.require(path).equals(identity)) {
                throw new DiskMark.Refused("was exchanged");
            }
        } catch (DiskMark.Refused e) {
            lose();
            watch.suspect();
            throw e;
        }
    }

    @Override
    public void failed(IOException error) {
        if (error instanceof ClosedByInterruptException || error instanceof DiskMark.Refused) {
            return;
        }
        watch.suspect();
        if (!NoSpaceException.isCauseOf(error)) {
            String alarm = DiskWatch.isOfTheProcess(error)
                    ? "the process lacks the means to use " + path + ": " + error
                    : "the disk of " + path + " has had " + errors.incrementAndGet() + " errors, the last: " + error;
            if (!hasRecentError()) {
                LOG.warn("{}", alarm);
            }
            lastError = new Failure(alarm, System.nanoTime());
        }
    }

    boolean hasRecentError() {
        Failure last = lastError;
        return last != null && System.nanoTime() - last.nanos < ERROR_ALARM_NANOS;
    }

    /** Whether its chunks are copies to rely on. */
    boolean counts() {
        return mark == null || (directory != null && watch.verdict().state() != State.FAILED);
    }

    /** Whether a read is worth trying: a disk that can't be written may have the last copy. */
    boolean answers() {
        return mark == null || (directory != null && !watch.verdict().hangs());
    }

    boolean takesChunks() {
        return counts() && !isDraining;
    }

    boolean isDraining() {
        return isDraining;
    }

    /** Whether it takes a chunk, if only as the last resort. */
    boolean isWritable() {
        return counts() && !isClosed;
    }

    boolean isClosed() {
        return isClosed;
    }

    void drain(boolean drains) {
        isDraining = drains;
        isClosed &= drains;
    }

    /** Takes no chunk any more, until it is listed again. */
    void close() {
        isDraining = true;
        isClosed = true;
    }

    /** Closes it if nothing was written since {@link #written} had a value, and returns whether it is closed. */
    boolean closeIfUnwritten(long writtenBefore) {
        boolean wasClosed = isClosed;
        isClosed = true;
        boolean isUnwritten = writing.get() == 0 && written.get() == writtenBefore;
        isClosed = wasClosed || isUnwritten;
        return isUnwritten;
    }

    // ---- chunks ----

    /** Does no I/O, unless very many chunks are damaged. */
    boolean isKnownDamaged(Chunk chunk) {
        ChunkDirectory mounted = directory;
        return counts() && mounted != null && mounted.isKnownDamaged(chunk);
    }

    /** As {@link ChunkDirectory#readFromMemory}. */
    byte @Nullable [] readFromMemory(Chunk chunk, int offset, int length) {
        ChunkDirectory mounted = directory;
        return mounted == null || !counts() ? null : mounted.readFromMemory(chunk, offset, length);
    }

    void write(Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose) throws ContentStoreException {
        call(chunks -> {
            // Counted first: a drain ends only if it has seen no write.
            writing.incrementAndGet();
            try {
                if (isClosed) {
                    throw unavailable("is drained");
                } else if (chunks.has(chunk) || chunks.isKnownDamaged(chunk)) {
                    // It takes the place of a file.
                    chunks.write(chunk, bytes);
                } else {
                    remeasure();
                    room.write(chunk, purpose, () -> chunks.write(chunk, bytes));
                    remeasure();
                }
                return written.incrementAndGet();
            } finally {
                writing.decrementAndGet();
            }
        });
    }

    boolean delete(Chunk chunk) {
        try {
            return deleteOrFail(chunk);
        } catch (ContentStoreException e) {
            return false;
        }
    }

    boolean deleteOrFail(Chunk chunk) throws ContentStoreException {
        return call(chunks -> {
            boolean deleted = chunks.delete(chunk);
            if (deleted) {
                remeasure();
            }
            return deleted;
        });
    }

    private void remeasure() {
        if (mark != null) {
            freeBytes = path.toFile().getUsableSpace();
        }
    }

    /** For an access whose failure costs only its own result. The alarm tells of it. */
    <T> T callOr(T otherwise, Access<T> access) {
        try {
            return call(access);
        } catch (ContentStoreException e) {
            return otherwise;
        }
    }

    /** The failure tells a full disk from a broken one. */
    <T> T call(Access<T> access) throws ContentStoreException {
        ChunkDirectory mounted = directory;
        if (mounted == null || !answers()) {
            throw unavailable("can't be used");
        }
        try {
            return mark == null ? access.on(mounted) : await(new FutureTask<>(() -> access.on(mounted)));
        } catch (ContentStoreException e) {
            throw e;
        } catch (IOException e) {
            failed(e);
            throw new ContentStoreException(
                    NoSpaceException.isCauseOf(e) ? Kind.NO_SPACE : Kind.UNAVAILABLE,
                    "a disk of this node failed: " + e.getMessage(),
                    e);
        }
    }

    private <T> T await(FutureTask<T> task) throws IOException {
        threads.execute(task);
        while (!threads.isClosed() && !watch.verdict().hangs()) {
            try {
                return task.get(threads.tickNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException slow) {
                watch.suspect();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        throw unavailable("does not answer");
    }

    ContentStoreException unavailable(String why) {
        return new ContentStoreException(Kind.UNAVAILABLE, "the disk " + path + ' ' + why);
    }

    // ---- for the operator ----

    long errors() {
        return errors.get();
    }

    /** Of a marked disk. Does no I/O. */
    DiskStatus status(boolean takesNewChunks) {
        boolean mounted = directory != null;
        State state = watch.verdict().state();
        if (state == State.SOUND) {
            state = !mounted ? State.FAILED : room.allows(DiskRoom.Purpose.UPLOAD) ? state : State.FULL;
        }
        return new DiskStatus(
                path.toString(),
                false,
                takesNewChunks,
                isDraining,
                state,
                mounted ? sizeBytes : 0,
                mounted ? freeBytes : 0,
                errors.get(),
                watch.proofAgeSeconds());
    }

    Optional<String> errorAlarm() {
        Failure last = lastError;
        return last != null && hasRecentError() && watch.verdict().state() != State.FAILED
                ? Optional.of(last.alarm)
                : Optional.empty();
    }
}
