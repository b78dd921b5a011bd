package io.metroon.files;

import io.metroon.client.Anchor;
import io.metroon.client.Attributes;
import io.metroon.client.CallingThread;
import io.metroon.client.DataRanges;
import io.metroon.client.ErrorCode;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RangeLock;
import io.metroon.client.ReadMode;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One open of a regular file. Thread-safe. Calls block and fail as {@link OpenFiles} describes.
 *
 * <p>An open for writing has a handle: it follows the file through moves and deletion, and keeps the rights of the open. An open for
 * reading, unless it is {@linkplain OpenFiles#openLasting lasting}, has none until it takes a lock or
 * {@link OpenFiles#keep} is called. Until then it reads by its path, and is refused with
 * {@code ESTALE} when that leads to another file or to none.
 */
public final class OpenFile implements AutoCloseable {
    private static final long SIZE_MAX = (1L << 53) - 1;
    /** Unlocks in one request, which may also carry writes. */
    private static final int RELEASES_MAX = 200;

    private static final long POLL_MILLIS_MAX = 50;

    /** The refusals of a handle that say nothing about the file: a limit of leases or handles, or a full disk. */
    private static final Set<ErrorCode> PASSING = Set.of(ErrorCode.ENOSPC, ErrorCode.E2BIG, ErrorCode.EAGAIN);

    private final OpenFiles files;
    private final Calls calls;
    private final SharedFile file;
    private final FileReader reader;
    final DiskReader disk;
    private final OpenOptions options;
    private final boolean created;
    private final long inode;
    private volatile Supplier<MetroonPath> location;

    /** The path of an open without a handle, until somebody tells where the file is. Its last name may be a symlink. */
    private volatile @Nullable MetroonPath maybeLink;

    private volatile @Nullable OpenHandle handle;
    private @Nullable CompletableFuture<OpenHandle> opening;
    /** The path at which its last request for a handle has not found the file. */
    private volatile @Nullable MetroonPath missedAt;
    /** Why writes were lost that may have been its own. It then writes no more, since that would leave a gap. */
    private @Nullable MetroonException lostWrite;
    /** A loss in the file that its next flush reports. */
    private @Nullable MetroonException untold;

    private volatile Runnable onLoss = () -> {};
    Credits.Credit credit = new Credits.Credit(0, 0, 0);
    /** Whether its handle only keeps the file, so that it can take another when the lease has ended. */
    private boolean lasting;

    private boolean closed;

    /** The owners whose unlocks at the close are not confirmed yet. */
    private List<FileLocks.Owner> stillLocked = List.of();

    OpenFile(
            OpenFiles files,
            SharedFile file,
            MetroonPath path,
            OpenOptions options,
            LeaseKeeper.@Nullable Opened opened) {
        this.files = files;
        this.calls = files.calls;
        this.file = file;
        this.reader = new FileReader(calls, files.cache, file);
        this.disk = new DiskReader(files, file);
        this.options = options;
        this.created = opened != null && opened.answer().created();
        this.inode = file.known().inode();
        this.location = () -> path;
        this.maybeLink = opened == null ? path : null;
        this.untold = options.sole() ? null : files.losses.of(inode);
        this.handle = opened == null ? null : opened.handle();
    }

    /** Whether this open created the file. */
    public boolean created() {
        return created;
    }

    /** A path that leads to this file or to none. */
    public MetroonPath path() {
        OpenHandle held = handle;
        return held != null ? held.path() : located();
    }

    /** A file without a name is reached through the handle of another open. */
    private MetroonPath located() {
        MetroonPath path = location.get();
        return path.anchor() instanceof Anchor.Opened ? path : path.ofInode(inode);
    }

    /** Tells where the file is now. */
    public void movedTo(MetroonPath path) {
        follow(() -> path);
    }

    /** Asks {@code current} where the file is before each read without a handle, in the reading thread and without any lock. */
    public void follow(Supplier<MetroonPath> current) {
        maybeLink = null;
        location = current;
        missedAt = null;
    }

    /** Sets what runs when writes to the file are lost, to drop copies of them. It must neither block nor take locks. */
    public void onLoss(Runnable action) {
        onLoss = action;
    }

    /**
     * Puts the writes to this file behind something else. Each request with bytes is sent when the future that it gets from {@code gate}
     * completes, and fails with it. The supplier must neither block nor take locks.
     */
    public void sendAfter(Supplier<CompletableFuture<?>> gate) {
        synchronized (calls.monitor) {
            file.queue.sendAfter(gate);
        }
    }

    /**
     * Whether a call may be waiting for the file's writes: a flush, a close or change behind them, or any write while the buffers are full. A
     * {@linkplain #sendAfter gate} that stays shut then holds up that call too. Also works after the close.
     */
    public boolean holdsUpCalls() {
        synchronized (calls.monitor) {
            return file.queue.holdsUpCalls();
        }
    }

    /** Makes an open for reading {@linkplain OpenFiles#openLasting lasting}. It gets its handle in a second. */
    public void makeLasting() {
        synchronized (calls.monitor) {
            require(options.onlyReads(), "open for writing");
            lasting = true;
            files.holdSoon(this);
        }
    }

    /** Whether the whole file is here. */
    boolean isFetched() {
        synchronized (calls.monitor) {
            return disk.isKept() || file.lastWhole() != null;
        }
    }

    /** The last known attributes, with the effect of unstored writes. They are fresh after the open and after a lock was granted. */
    public Stat stat() {
        synchronized (calls.monitor) {
            return file.stat(file.known().path());
        }
    }

    /** Asks the cluster for the attributes, and returns them as {@link #stat} does. */
    public Stat refresh() {
        long invalidations;
        synchronized (calls.monitor) {
            invalidations = file.invalidations();
        }
        long seen = calls.client.revisionSeen();
        Outcome.Done answer = unfenced(() -> ask(new Operation.GetStat(path(), false)));
        file.requireSame(answer.entry());
        synchronized (calls.monitor) {
            file.checkForRestore(answer, seen);
            file.learn(answer.entry(), invalidations);
            return stat();
        }
    }

    /** Fills the buffer from an offset, also with unstored writes of this client. Returns fewer bytes only at the end of the file. */
    public int read(long offset, ByteBuffer into) {
        requireRange(offset, 0);
        CompletableFuture<?> barrier;
        synchronized (calls.monitor) {
            requireUsable();
            require(options.reads(), "not open for reading");
            barrier = file.queue.lastBarrier();
        }
        if (barrier != null) {
            Waits.repeatable(barrier);
        }
        int before = into.position();
        if (options.onlyReads() && disk.read(this::path, Math.min(offset, SIZE_MAX), into)) {
            return into.position() - before;
        }
        try {
            return offset >= SIZE_MAX ? 0 : unfenced(() -> reader.read(path(), offset, into));
        } catch (RefusedException refused) {
            boolean outOfReach = refused.is(ErrorCode.ESTALE) || (lasting && refused.is(ErrorCode.EACCES));
            if (handle == null && outOfReach && disk.readCopy(offset, into, true)) {
                return into.position() - before;
            }
            synchronized (calls.monitor) {
                ByteBuffer last = lasting && handle == null ? file.lastWhole() : null;
                if (last == null || !outOfReach) {
                    throw refused;
                }
                int start = (int) Math.min(offset, last.remaining());
                int length = Math.min(into.remaining(), last.remaining() - start);
                into.put(last.slice(last.position() + start, length));
                return length;
            }
        }
    }

    /** Answers an ESTALE: an anchor doesn't follow a symlink at the end of its path. True if the open came through one, and now has the real path. */
    boolean resolveLink() {
        MetroonPath opened = maybeLink;
        try {
            if (opened == null
                    || !hasFreeEnd(opened)
                    || calls.client.blocking().stat(opened, false).target() == null) {
                return false;
            }
            MetroonPath real = RealPaths.of(calls.client.blocking(), opened);
            location = () -> real;
            return true;
        } catch (RefusedException gone) {
            return false;
        }
    }

    private static boolean hasFreeEnd(MetroonPath path) {
        return path.anchor() == null
                || (path.anchor() instanceof Anchor.Inode above
                        && above.depth() < path.names().size());
    }

    boolean mayBeBehindLink() {
        return maybeLink != null && handle == null;
    }

    /** Makes a call, and once more if it finds a symlink in its way, or for a lasting open that the lease has ended. */
    private <T> T unfenced(Supplier<T> call) {
        OpenHandle used = handle;
        try {
            return call.get();
        } catch (RefusedException refused) {
            if (used == null && refused.is(ErrorCode.ESTALE) && resolveLink()) {
                return call.get();
            }
            if (used == null || !Waits.isRefusal(refused, ErrorCode.EFENCED)) {
                throw refused;
            }
            synchronized (calls.monitor) {
                used.lease().saw(refused);
                requireUsable();
            }
            return call.get();
        }
    }

    /**
     * Writes all remaining bytes at an offset. Returns when they are buffered, or near a quota or a full disk when they are stored: a
     * write that has no room fails itself, and later ones may succeed. If a buffered
     * write could not be stored, this and all further writes fail with the reason.
     */
    public void write(long offset, ByteBuffer from) {
        requireRange(offset, from.remaining());
        long seen;
        synchronized (calls.monitor) {
            // Before any wait: the reply that ends one would make a late write look fresh.
            seen = calls.seen();
        }
        if (!from.hasRemaining() || takeCredit(offset, from.remaining())) {
            buffer(seen, offset, from);
            if (ExitFlush.isExiting()) {
                drain();
            }
        } else {
            files.flushAll();
            Stat unused = writeThrough(Objects.requireNonNull(handle).pathAsOf(seen), offset, from);
        }
    }

    /** Counts a write, and returns whether it may be buffered. */
    private boolean takeCredit(long offset, int length) {
        long bytes;
        CompletableFuture<Credits.Credit> current;
        synchronized (calls.monitor) {
            OpenHandle unused = writer();
            requireNoLoss();
            if (!calls.tellsRoom) {
                return true;
            }
            bytes = Math.max(length, offset + length - file.size());
            current = files.credits.of(this, bytes);
        }
        return spend(current, bytes);
    }

    /** Counts bytes, and returns whether the credit has covered them. */
    private boolean spend(CompletableFuture<Credits.Credit> current, long bytes) {
        Credits.Credit granted = Waits.repeatable(current);
        synchronized (calls.monitor) {
            boolean covered = files.credits.covers(granted, bytes);
            files.credits.spend(bytes);
            return covered;
        }
    }

    private void buffer(long seen, long offset, ByteBuffer from) {
        long at = offset;
        synchronized (calls.monitor) {
            OpenHandle writer = writer();
            requireNoLoss();
            while (from.hasRemaining()) {
                files.awaitRoom(at > offset);
                requireUsable();
                requireNoLoss();
                int length = Math.min(from.remaining(), files.budget.pieceBytes);
                file.write(writer, seen, at, from, length);
                files.buffered(file);
                at += length;
            }
        }
    }

    /**
     * Writes all remaining bytes at the end, in one step for all clients, and waits until a majority has them.
     *
     * @return the offset of the first byte
     */
    public long append(ByteBuffer from) {
        int length = from.remaining();
        grow(length);
        return writeThrough(path(), Operation.Write.APPEND, from).size() - length;
    }

    /** Counts the growth by a change that is never buffered. */
    private void grow(long bytes) {
        CompletableFuture<Credits.Credit> current;
        synchronized (calls.monitor) {
            OpenHandle unused = writer();
            if (!calls.tellsRoom || bytes == 0 || files.budget.used() == 0 || files.credits.covers(credit, bytes)) {
                files.credits.spend(bytes);
                return;
            }
            current = files.credits.of(this, bytes);
        }
        if (!spend(current, bytes)) {
            files.flushAll();
        }
    }

    /** The path for a change that must not land over what others write while this client is away. Take it before the call waits. */
    private MetroonPath pathAsOfNow() {
        synchronized (calls.monitor) {
            return writer().pathAsOf(calls.seen());
        }
    }

    private Stat writeThrough(MetroonPath target, long offset, ByteBuffer from) {
        int length = from.remaining();
        synchronized (calls.monitor) {
            files.reserveToWriteThrough(length);
        }
        CompletableFuture<List<Outcome>> written;
        try {
            written = queueCopy(target, offset, from);
        } catch (RuntimeException | Error unqueued) {
            synchronized (calls.monitor) {
                files.releaseWrittenThrough(length);
            }
            throw unqueued;
        }
        Stat stat = result(written).entry();
        from.position(from.limit());
        return stat;
    }

    /** The memory for the copy must be reserved. It is released when the write has ended. */
    private CompletableFuture<List<Outcome>> queueCopy(MetroonPath target, long offset, ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(from.position(), bytes);
        return calls.awaited(() -> {
            OpenHandle writer = writer();
            // A batch goes on after a refusal, so in one with the buffered bytes an append could take their place.
            file.queue.seal();
            requireNoLoss();
            return file.change(new Operation.Write(target, offset, ByteBuffer.wrap(bytes)), writer.lease())
                    .thenApply(outcomes -> {
                        files.releaseWrittenThrough(bytes.length);
                        MetroonException failure = Calls.failure(outcomes.get(0));
                        // A stream must not go on behind a gap.
                        if (failure != null && offset != Operation.Write.APPEND && options.sole()) {
                            file.failed(writer.lease(), failure);
                        }
                        return outcomes;
                    });
        });
    }

    /** Cuts the file, or extends it with a hole. */
    public Stat truncate(long size) {
        return truncate(size, Attributes.NONE);
    }

    /** The same, and sets other attributes in that step. */
    public Stat truncate(long size, Attributes others) {
        return resize(size, others, Precondition.NONE);
    }

    /** Extends the file with a hole if it is smaller. Never cuts it, whatever other clients do meanwhile. */
    public Stat extend(long size) {
        while (true) {
            drain();
            Stat seen = refresh();
            try {
                return seen.size() >= size ? seen : resize(size, Attributes.NONE, Precondition.unchanged(seen));
            } catch (RefusedException refused) {
                if (!refused.isConditionFailed()) {
                    throw refused;
                }
            }
        }
    }

    private Stat resize(long size, Attributes others, Precondition condition) {
        requireRange(size, 0);
        MetroonPath target = pathAsOfNow();
        grow(Math.max(0, size - stat().size()));
        Stat stat = change(new Operation.SetAttributes(target, false, others.size(size), condition));
        if (size == 0) {
            synchronized (calls.monitor) {
                untold = null;
                files.losses.forget(inode);
            }
        }
        return stat;
    }

    /**
     * Gives this empty file the content of another, and returns its size. No bytes are moved: the two share them until one changes.
     * Refused with {@code EEXIST} if this file has content. Needs feature level 12.
     */
    public long copyFrom(OpenFile source) {
        MetroonPath target = pathAsOfNow();
        source.awaitWrites();
        synchronized (source.calls.monitor) {
            source.requireUsable();
        }
        grow(source.stat().size());
        drain();
        return change(new Operation.Copy(source.path(), target)).size();
    }

    /** Replaces a range by a hole, which reads as zeros. The size stays. */
    public Stat punchHole(long offset, long length) {
        requireRange(offset, length);
        return change(new Operation.PunchHole(pathAsOfNow(), offset, length));
    }

    private Stat change(Operation operation) {
        CompletableFuture<List<Outcome>> changed = calls.awaited(() -> file.change(operation, writer().lease()));
        Outcome.Done unused = result(changed);
        return stat();
    }

    /** Waits for a barrier, and returns the outcome of its first operation. */
    private Outcome.Done result(CompletableFuture<List<Outcome>> barrier) {
        Outcome outcome = file.queue.await(barrier).get(0);
        MetroonException failure = Calls.failure(outcome);
        if (failure == null) {
            return outcome.done();
        }
        synchronized (calls.monitor) {
            Optional.ofNullable(handle).ifPresent(held -> held.lease().saw(failure));
            if (!(failure instanceof RefusedException)) {
                file.invalidate();
            }
        }
        throw failure.copy();
    }

    /** The first offset from this one on that is not in a hole; empty if there is none before the end. */
    public OptionalLong nextData(long offset) {
        return seek(offset, true);
    }

    /** The first offset from this one on that is in a hole or is the end; empty if this one is not before the end. */
    public OptionalLong nextHole(long offset) {
        return seek(offset, false);
    }

    private OptionalLong seek(long offset, boolean data) {
        requireRange(offset, 0);
        files.flush(file);
        for (long at = offset; ; ) {
            DataRanges found = ranges(at);
            file.requireSame(found.stat());
            long size = found.stat().size();
            if (at >= size) {
                return data || at == offset ? OptionalLong.empty() : OptionalLong.of(size);
            }
            DataRanges.Range first =
                    found.ranges().isEmpty() ? null : found.ranges().get(0);
            if (data && first != null) {
                return OptionalLong.of(Math.max(at, first.offset()));
            } else if (!data && (first == null || first.offset() > at)) {
                return OptionalLong.of(at);
            }
            at = first == null ? found.end() : first.offset() + first.length();
            if (!data && (at < found.end() || at == size)) {
                return OptionalLong.of(at);
            } else if (data && at >= size) {
                return OptionalLong.empty();
            }
        }
    }

    private DataRanges ranges(long offset) {
        return unfenced(() -> ask(new Operation.GetRanges(path(), offset))).ranges();
    }

    private Outcome.Done ask(Operation query) {
        synchronized (calls.monitor) {
            requireUsable();
        }
        return Waits.repeatable(CallingThread.run(
                () -> calls.client.reading(ReadMode.LINEARIZABLE).execute(query)));
    }

    /**
     * Returns when a majority has all writes of this client to the file so far, through whichever open. Fails if one could not be stored:
     * once for each open that the file had then or got before the first such report, and always for those that may have made the write.
     */
    public void flush() {
        awaitWrites();
        synchronized (calls.monitor) {
            MetroonException loss = lostWrite != null ? lostWrite : untold;
            untold = null;
            if (loss != null) {
                files.losses.forget(inode);
                throw loss.copy();
            }
        }
    }

    /** Waits as {@link #flush} does, but fails only as {@link #close} would. The next flush still reports the loss. */
    public void drain() {
        awaitWrites();
        synchronized (calls.monitor) {
            requireNoLoss();
        }
    }

    /** As {@link #drain}, also while another thread closes it. */
    void drainAtExit() {
        Waits.change(calls.awaited(this::storeWrites));
        synchronized (calls.monitor) {
            requireNoLoss();
            // The close may have taken the loss, and its thread gets no time to report it.
            if (closed && untold != null) {
                throw untold.copy();
            }
        }
    }

    /** Waits until all changes of the file so far have ended, well or not, also those whose callers have given up. */
    void awaitQueue() {
        Waits.repeatable(calls.awaited(file.queue::flush));
    }

    private void awaitWrites() {
        Waits.change(calls.awaited(() -> {
            require(!closed, "closed");
            return storeWrites();
        }));
    }

    private CompletableFuture<?> storeWrites() {
        return lostWrite != null || !file.queue.holdsWrites() ? Calls.NOTHING : file.queue.flush();
    }

    /**
     * Takes, changes or releases a lock, after all writes so far. Returns false if another owner's lock is in the way. After a grant,
     * reads see all that was written before it. As in Linux, a refused upgrade of a flock(2) lock releases the shared one.
     */
    public boolean tryLock(RangeLock lock) {
        FileLocks.Owner owner = new FileLocks.Owner(lock.owner(), lock.flock());
        if (lock.type() == RangeLock.Type.NONE) {
            unlock(owner, lock);
            return true;
        }
        return unfenced(() -> take(owner, lock));
    }

    /** Gives this open the {@link #handle} that a lock needs, unless it has one. */
    public void awaitHandle() {
        OpenHandle unused = held();
    }

    private OpenHandle held() {
        return unfenced(() -> Waits.repeatable(hold()));
    }

    private boolean take(FileLocks.Owner owner, RangeLock lock) {
        OpenHandle held = Waits.repeatable(hold());
        long seen = calls.client.revisionSeen();
        CompletableFuture<List<Outcome>> asked = calls.awaited(() -> {
            requireUsable();
            MetroonException fenced = held.lease().fenced();
            if (fenced != null) {
                throw fenced.copy();
            }
            files.leases.due.locks(inode, owner);
            // Noted first: a lock whose outcome is unknown must be released too.
            Runnable whenRefused = file.locks.asks(owner, this);
            return sendLock(List.of(held.lock(lock), new Operation.GetStat(held.path(), false)), file.queue::change)
                    .thenApply(outcomes -> {
                        if (Calls.failure(outcomes.get(0)) instanceof RefusedException refused && refused.isLocked()) {
                            whenRefused.run();
                        }
                        return outcomes;
                    });
        });
        try {
            Outcome.Done unused = result(asked);
        } catch (RefusedException refused) {
            if (refused.isLocked()) {
                giveUpSharedFlock(owner);
                return false;
            }
            throw refused;
        }
        synchronized (calls.monitor) {
            file.locks.granted(owner);
            if (asked.join().get(1) instanceof Outcome.Done attributes) {
                file.checkForRestore(attributes, seen);
            } else {
                file.invalidate();
            }
        }
        return true;
    }

    /** Otherwise two owners that upgrade at once would wait for each other. */
    private void giveUpSharedFlock(FileLocks.Owner owner) {
        synchronized (calls.monitor) {
            if (!owner.flock() || !file.locks.wasGranted(owner)) {
                return;
            }
        }
        unlock(owner, everything(owner));
    }

    private CompletableFuture<List<Outcome>> sendLock(
            List<Operation> operations, Function<List<Operation>, CompletableFuture<List<Outcome>>> queue) {
        return queue.apply(operations).thenApply(outcomes -> {
            if (Calls.failure(outcomes.get(0)) == null) {
                lasting = false; // the loss of a lock must be told
                for (Operation sent : operations) {
                    if (sent instanceof LeaseOperation.Lock set) {
                        file.locks.wakeWaiters(set.lock());
                    }
                }
            }
            return outcomes;
        });
    }

    /**
     * The same as {@link #tryLock}, but waits until the lock is free. Waiters are not served in order. Of owners that wait for each other's
     * record locks, on any clients, one is refused with {@code EDEADLK}. That needs feature level 12.
     */
    public void lock(RangeLock lock) {
        while (!tryLock(lock)) {
            awaitUnlock(lock);
        }
    }

    /** Waits until no lock of another owner is in the way of this one, and takes none. Finds deadlocks as {@link #lock} does. */
    public void awaitUnlock(RangeLock lock) {
        try (LockWait wait = new LockWait(calls, lock)) {
            for (long pause = 1; ; pause = Math.min(2 * pause, POLL_MILLIS_MAX)) {
                CompletableFuture<Void> changed;
                boolean mayDeadlock;
                synchronized (calls.monitor) {
                    changed = file.locks.nextRelease(lock);
                    // Short waits, and those of an owner for whom nobody can wait, cost no log entry.
                    mayDeadlock = pause == POLL_MILLIS_MAX && !lock.flock() && files.mayHoldRecordLock(lock.owner());
                }
                if (conflict(lock).isEmpty()) {
                    return;
                }
                if (mayDeadlock) {
                    wait.tell(Waits.repeatable(hold()));
                }
                Waits.atMost(changed, pause);
            }
        } finally {
            synchronized (calls.monitor) {
                file.locks.endWait(lock);
            }
        }
    }

    /** The fence of the locks that were granted through this open. There must have been one. */
    public Fence lockFence() {
        return new Fence(files, Objects.requireNonNull(handle));
    }

    /** A lock of another owner that is in the way of this one. */
    public Optional<RangeLock> conflict(RangeLock lock) {
        return ask(new LeaseOperation.GetConflict(held().id(), lock)).conflict();
    }

    /**
     * Releases all locks of one kind that an owner holds on the file. Costs nothing if the owner has asked for none. If it fails, it is repeated
     * until the cluster answers or the owner asks for another lock.
     */
    public void unlockAll(long owner, boolean flock) {
        CompletableFuture<List<Outcome>> released;
        synchronized (calls.monitor) {
            released = sendUnlockAll(new FileLocks.Owner(owner, flock));
        }
        if (released != null) {
            Outcome.Done unused = result(released);
        }
    }

    private @Nullable CompletableFuture<List<Outcome>> sendUnlockAll(FileLocks.Owner owner) {
        CompletableFuture<List<Outcome>> released = sendUnlock(owner, everything(owner));
        if (released == null) {
            return null;
        }
        BooleanSupplier due = file.locks.staysAsItIs(owner);
        return released.thenApply(outcomes -> {
            if (files.leases.mustRepeat(outcomes.get(0))) {
                files.repeatSoon(() -> {
                    if (due.getAsBoolean()) {
                        CompletableFuture<?> unused = sendUnlockAll(owner);
                    }
                });
            }
            return outcomes;
        });
    }

    /**
     * Releases all locks of one kind that an owner may hold on the file, without waiting, and repeats that until the cluster answers. It is
     * for a request whose outcome is unknown. The owner must not ask for another lock.
     */
    public void abandonLocks(long owner, boolean flock) {
        FileLocks.Owner who = new FileLocks.Owner(owner, flock);
        synchronized (calls.monitor) {
            // The owner stays noted, so that a close unlocks again: its request may still be on its way.
            OpenFile through = file.locks.openOf(who);
            if (through == null) {
                return;
            }
            OpenHandle held = Objects.requireNonNull(through.handle);
            Operation unlock = held.lock(everything(who));
            Runnable settled = noteUnlock(held, who);
            CompletableFuture<?> unused = file.queue.barrier(List.of(unlock)).thenAccept(outcomes -> {
                if (files.leases.mustRepeat(outcomes.get(0))) {
                    files.repeatSoon(() -> abandonLocks(owner, flock));
                } else {
                    settled.run();
                }
            });
        }
    }

    private Runnable noteUnlock(OpenHandle through, FileLocks.Owner owner) {
        return files.leases.due.unlocks(inode, through, everything(owner));
    }

    private static RangeLock everything(FileLocks.Owner owner) {
        return new RangeLock(owner.id(), owner.flock(), RangeLock.Type.NONE, 0, RangeLock.TO_THE_END, 0);
    }

    private void unlock(FileLocks.Owner owner, RangeLock range) {
        CompletableFuture<List<Outcome>> released;
        synchronized (calls.monitor) {
            released = sendUnlock(owner, range);
        }
        if (released != null) {
            Outcome.Done unused = result(released);
        }
    }

    /** Null if the owner has asked for no lock, or its locks have ended with the lease of another open. */
    private @Nullable CompletableFuture<List<Outcome>> sendUnlock(FileLocks.Owner owner, RangeLock range) {
        OpenFile through = file.locks.openOf(owner);
        if (through == null) {
            return null;
        }
        OpenHandle held = Objects.requireNonNull(through.handle);
        if (held.lease().fenced() != null && (handle == null || !handle.lease().equals(held.lease()))) {
            // The refusal would be taken for the end of this open's lease.
            return null;
        }
        boolean whole = range.start() == 0 && range.end() == RangeLock.TO_THE_END;
        Runnable done = whole ? file.locks.releasesAll(owner) : () -> {};
        Runnable settled = whole ? noteUnlock(held, owner) : () -> {};
        return sendLock(List.of(held.lock(range)), file.queue::barrier).thenApply(outcomes -> {
            if (Calls.failure(outcomes.get(0)) == null) {
                done.run();
                settled.run();
            }
            return outcomes;
        });
    }

    /** The handle, which is opened if there is none. Call it without the monitor. */
    CompletableFuture<OpenHandle> hold() {
        MetroonPath path = located();
        synchronized (calls.monitor) {
            requireUsable();
            if (handle != null) {
                return CompletableFuture.completedFuture(handle);
            }
            if (opening == null || opening.isCompletedExceptionally()) {
                opening = adopting(files.leases.open(path, OpenOptions.READ), path);
            }
            return opening;
        }
    }

    /** Takes the handle that an open brings. A lasting open asks again unless it was refused for good. */
    CompletableFuture<OpenHandle> adopting(CompletableFuture<LeaseKeeper.Opened> asked, MetroonPath path) {
        return asked.whenComplete((opened, failure) -> {
                    missedAt = failure != null && Waits.isRefusal(Waits.cause(failure), ErrorCode.ESTALE) ? path : null;
                    if (failure == null || !lasting || closed) {
                        return;
                    }
                    if (!(Waits.cause(failure) instanceof RefusedException refused)) {
                        files.holdSoon(this);
                    } else if (refused.is(ErrorCode.ESTALE)
                            || Waits.wasTurnedAway(refused)
                            || PASSING.stream().anyMatch(refused::is)) {
                        files.holdLater(this);
                    }
                })
                .thenApply(this::adopt);
    }

    /** Whether it has a path for a handle to be asked by. One that has missed the file would cost a log entry each time. Call it without the monitor. */
    boolean mayBeFound() {
        try {
            return !Objects.equals(located(), missedAt);
        } catch (RuntimeException notKnownNow) {
            return false;
        }
    }

    /** Takes a new handle, unless it needs none any more. Returns the one that counts. */
    private OpenHandle adopt(LeaseKeeper.Opened opened) {
        if (closed || handle != null) {
            files.leases.closeSoon(opened.handle());
        } else {
            handle = opened.handle();
            disk.release();
            if (file.whole != null && file.opens.stream().allMatch(open -> open.handle != null)) {
                files.dropWhole(file);
            }
        }
        return Objects.requireNonNullElse(handle, opened.handle());
    }

    /** Whether it has no handle, and none is on its way. */
    boolean lacksHandle() {
        return !closed && handle == null && (opening == null || opening.isDone());
    }

    boolean writes() {
        return options.writes();
    }

    /** The lease under which it writes; empty if it only reads. */
    Optional<LeaseKeeper.Held> writersLease() {
        return Optional.ofNullable(handle).filter(held -> options.writes()).map(OpenHandle::lease);
    }

    /** The handle, unless there is none or its lease has ended. */
    Optional<OpenHandle> liveHandle() {
        return Optional.ofNullable(handle).filter(held -> held.lease().fenced() == null);
    }

    /** The handle of an open that ends with its lease. */
    Optional<OpenHandle> fence() {
        return lasting || closed ? Optional.empty() : Optional.ofNullable(handle);
    }

    /** The version after the last change through any open of this client; 0 if there was none. A read or a lock can bring a later one. */
    public long lastOwnVersion() {
        synchronized (calls.monitor) {
            return file.queue.lastOwnVersion();
        }
    }

    /** Whether it has no write that is buffered, on its way or lost. */
    public boolean isStored() {
        synchronized (calls.monitor) {
            return lostWrite == null && !file.queue.holdsWrites();
        }
    }

    /** Whether an owner in this client may hold a lock of the file, through whichever open. */
    public boolean isLocked() {
        synchronized (calls.monitor) {
            return file.locks.anyGranted();
        }
    }

    /** Whether this client knows that the lease of its handle has ended. */
    public boolean isFenced() {
        synchronized (calls.monitor) {
            return handle != null && liveHandle().isEmpty();
        }
    }

    /** Its handle in the cluster; empty while it has none. */
    public Optional<Handle> handle() {
        return Optional.ofNullable(handle).map(OpenHandle::id);
    }

    /** The lease of its handle; 0 without one. */
    public long lease() {
        OpenHandle held = handle;
        return held == null ? 0 : held.id().lease();
    }

    Optional<MetroonException> lostWrite() {
        return Optional.ofNullable(lostWrite);
    }

    boolean hasUntoldLoss() {
        return untold != null;
    }

    /** Empty if another process can't go on with it. */
    Optional<Handover.Open> describe(long key, boolean alsoIfFailed) {
        List<Handover.LockOwner> owners = file.locks.ownersThrough(this).stream()
                .map(owner -> new Handover.LockOwner(owner.id(), owner.flock(), file.locks.wasGranted(owner)))
                .toList();
        return liveHandle()
                .filter(held -> (lostWrite == null || alsoIfFailed)
                        && !closed
                        && !options.sole()
                        && held.id().lease() == files.leases.id())
                .map(held -> new Handover.Open(
                        key,
                        held.id().id(),
                        held.path().encoded(),
                        options.reads(),
                        options.writes(),
                        lasting,
                        owners));
    }

    /** Empty unless it is closed, and another process must repeat its unlocks. */
    Optional<Handover.Open> describeClose() {
        List<Handover.LockOwner> owners = stillLocked.stream()
                .filter(owner -> file.locks.openOf(owner) == null)
                .map(owner -> new Handover.LockOwner(owner.id(), owner.flock(), true))
                .toList();
        return liveHandle()
                .filter(held -> !owners.isEmpty() && held.id().lease() == files.leases.id())
                .map(held -> new Handover.Open(0, held.id().id(), held.path().encoded(), false, false, false, owners));
    }

    /** An owner without a grant may have a lock all the same: its unlock has failed, or its request got no answer. */
    void inherit(OpenHandle held, Handover.Open open) {
        handle = held;
        lasting = open.lasting();
        credit = new Credits.Credit(0, 0, files.credits.ask().askedNanos() - Credits.VALID_NANOS);
        for (Handover.LockOwner one : open.owners()) {
            FileLocks.Owner owner = new FileLocks.Owner(one.id(), one.flock());
            file.locks.asks(owner, this);
            if (one.granted()) {
                file.locks.granted(owner);
            } else {
                CompletableFuture<?> unused = sendUnlockAll(owner);
            }
        }
    }

    void noteLoss(MetroonException failure) {
        if (untold == null) {
            untold = failure;
        }
    }

    void writeFailed(LeaseKeeper.Held lease, MetroonException failure) {
        OpenHandle held = handle;
        if (options.writes()
                && lostWrite == null
                && held != null
                && held.lease().equals(lease)) {
            lostWrite = failure;
        }
        untold = failure;
        files.losses.add(inode, failure);
        onLoss.run();
    }

    /**
     * Flushes, releases the locks that were last taken through this open, and closes. Waits only if there are writes or locks, or
     * as a sole writer. The file is closed also if this fails. Idempotent.
     */
    @Override
    public void close() {
        Waits.change(calls.awaited(this::startClose));
        synchronized (calls.monitor) {
            MetroonException failure = lostWrite;
            lostWrite = null;
            if (failure != null) {
                throw failure.copy();
            }
        }
    }

    CompletableFuture<?> startClose() {
        synchronized (calls.monitor) {
            OpenHandle held = handle;
            if (closed) {
                return CompletableFuture.completedFuture(null);
            }
            closed = true;
            reader.close();
            disk.release();
            List<FileLocks.Owner> owners = file.locks.ownersThrough(this);
            owners.forEach(file.locks::forget);
            boolean urgent = !owners.isEmpty() || options.sole() || (options.writes() && !file.queue.isIdle());
            if (held == null || !urgent) {
                Optional.ofNullable(held).ifPresent(files.leases::closeSoon);
                files.closed(file, this);
                return CompletableFuture.completedFuture(null);
            }
            return sendClose(held, owners).thenAccept(outcome -> {
                if (options.sole() && lostWrite == null) {
                    lostWrite = Calls.failure(outcome); // another writer has taken over, or can't yet
                }
            });
        }
    }

    /** Repeats the unlocks until they are answered. A close alone leaves the locks while this client has another handle of the file. */
    private CompletableFuture<Outcome> sendClose(OpenHandle held, List<FileLocks.Owner> owners) {
        // An owner that has asked again meanwhile releases these locks with its new ones.
        List<FileLocks.Owner> left =
                owners.stream().filter(owner -> !file.locks.keepNoted(owner)).toList();
        stillLocked = left;
        List<Runnable> settled =
                left.stream().map(owner -> noteUnlock(held, owner)).toList();
        boolean closes = left.size() <= RELEASES_MAX;
        List<Operation> next = Stream.concat(
                        left.stream().limit(RELEASES_MAX).map(owner -> held.lock(everything(owner))),
                        closes ? Stream.of(held.close()) : Stream.empty())
                .toList();
        return sendLock(next, file.queue::barrier).thenCompose(outcomes -> {
            Outcome outcome = outcomes.get(outcomes.size() - 1);
            if (next.size() > 1 && files.leases.mustRepeat(outcome)) {
                files.repeatSoon(() -> {
                    CompletableFuture<Outcome> unused = sendClose(held, left);
                });
            } else if (!closes) {
                settled.subList(0, RELEASES_MAX).forEach(Runnable::run);
                return sendClose(held, left.subList(RELEASES_MAX, left.size()));
            } else {
                settled.forEach(Runnable::run);
                files.leases.closed(held, outcome);
                files.closed(file, this);
            }
            return CompletableFuture.completedFuture(outcome);
        });
    }

    private OpenHandle writer() {
        requireUsable();
        require(options.writes(), "not open for writing");
        return Objects.requireNonNull(handle);
    }

    private void requireUsable() {
        require(!closed, "closed");
        OpenHandle held = handle;
        MetroonException fenced = held == null ? null : held.lease().fenced();
        if (fenced != null && !lasting) {
            throw fenced.copy();
        }
        replaceFencedHandle();
    }

    /** Lets a lasting open ask for another handle if its lease has ended. */
    void replaceFencedHandle() {
        OpenHandle held = handle;
        if (lasting && !closed && held != null && held.lease().fenced() != null) {
            file.locks.ownersThrough(this).forEach(file.locks::forget);
            handle = null;
            opening = null;
            files.holdSoon(this);
        }
    }

    private void requireNoLoss() {
        if (lostWrite != null) {
            throw lostWrite.copy();
        }
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            MetroonPath path = file.known().path();
            throw new RefusedException(ErrorCode.EBADF, 400, path, path + " is " + otherwise);
        }
    }

    private static void requireRange(long offset, long length) {
        if (offset < 0 || length < 0) {
            throw new RefusedException(ErrorCode.EINVAL, 400, null, "an offset or a length is negative");
        }
        if (length > 0 && offset > SIZE_MAX - length) {
            throw new RefusedException(ErrorCode.EFBIG, 413, null, "a file has at most 2^53 - 1 bytes");
        }
    }
}
