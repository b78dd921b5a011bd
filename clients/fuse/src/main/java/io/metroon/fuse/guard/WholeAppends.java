package io.metroon.fuse.guard;

import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Request;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * Joins the pieces into which the kernel splits an append, so that no other machine's record lands between them. It splits after 256 pages
 * or buffers, and at the end of a page if O_APPEND was set after the open. No request says that more follows, so the length comes from the
 * program's system call. The kernel sends the pieces one after the other, and no other write of the file meanwhile.
 */
public final class WholeAppends extends Forwarding.OfFiles<Request> {
    private static final int RECORD_BYTES_MAX = 1 << 20;
    private static final int HELD_BYTES_MAX = 16 << 20;
    private static final int BUFFERS_MAX = 256;
    private static final int PAGE_BYTES_MIN = 4_096;

    private final ToLongFunction<Caller> lengths;
    private final Map<Long, Begun> begun = new ConcurrentHashMap<>();
    /** The calls for which there was no room. A later piece of one must not be taken for the first of a call. */
    private final Map<Long, Passing> passing = new ConcurrentHashMap<>();

    /** The opens that have lost pieces which the kernel counts as written. */
    private final Map<Long, Errno> failed = new ConcurrentHashMap<>();

    private record Begun(Request request, long offset, ByteBuffer bytes, int flags, boolean clearsSetId) {}

    private record Passing(Caller caller, long length, long bytesLeft) {}

    /** {@code lengths} tells how many bytes a caller is writing; 0 if that is not known. */
    public WholeAppends(Operations.Files<Request> next, ToLongFunction<Caller> lengths) {
        super(next);
        this.lengths = lengths;
    }

    @Override
    public void write(Request request, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
        requireNoLoss(handle);
        if (flags == MAPPED_PAGES) {
            super.write(request, handle, offset, from, flags, clearsSetId);
            return;
        }
        Caller caller = request.caller();
        int bytes = from.remaining();
        Begun record = begun.remove(handle);
        if (record != null && !goesOn(record, caller, bytes)) {
            send(handle, record);
            record = null;
        }
        if (record == null) {
            Passing call = passing.remove(handle);
            if (call != null && call.caller.equals(caller) && bytes <= call.bytesLeft && isRunning(call)) {
                pass(call, request, handle, offset, from, flags, clearsSetId);
                return;
            }
            long length = lengthIfSplit(caller, offset, bytes, flags);
            if (length == 0 || heldBytes() + length > HELD_BYTES_MAX) {
                pass(new Passing(caller, length, length), request, handle, offset, from, flags, clearsSetId);
                return;
            }
            record = new Begun(request, offset, ByteBuffer.allocate((int) length), flags, clearsSetId);
        }
        if (record.bytes.put(from).hasRemaining()) {
            begun.put(handle, record);
        } else {
            sendComplete(handle, record);
        }
    }

    /** A program that is killed during the last piece has been told of none. Others may share its descriptor. */
    private void sendComplete(long handle, Begun record) {
        try {
            send(handle, record);
        } catch (ErrnoException refused) {
            if (refused.errno() == Errno.EINTR || Thread.currentThread().isInterrupted()) {
                failed.remove(handle);
            }
            throw refused;
        }
    }

    private void pass(
            Passing call, Request request, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
        long left = call.bytesLeft - from.remaining();
        super.write(request, handle, offset, from, flags, clearsSetId);
        if (left > 0) {
            passing.put(handle, new Passing(call.caller, call.length, left));
        }
    }

    /** Whether a piece is of the same call. A shorter one may be the next write after a call that has ended early. */
    private boolean goesOn(Begun record, Caller caller, int bytes) {
        int left = record.bytes.remaining();
        return record.request.caller().equals(caller) && (bytes == left || (bytes < left && isRunning(record)));
    }

    private boolean isRunning(Begun record) {
        return lengths.applyAsLong(record.request.caller()) == record.bytes.capacity();
    }

    private boolean isRunning(Passing call) {
        return lengths.applyAsLong(call.caller) == call.length;
    }

    /** The length of the call, if more pieces follow and it is short enough to be joined; else 0. */
    private long lengthIfSplit(Caller caller, long offset, int bytes, int flags) {
        long length = mayBeSplit(offset, bytes, flags) ? lengths.applyAsLong(caller) : 0;
        return length > bytes && length <= RECORD_BYTES_MAX ? length : 0;
    }

    private long heldBytes() {
        return begun.values().stream().mapToLong(held -> held.bytes.capacity()).sum();
    }

    private static boolean mayBeSplit(long offset, int length, int flags) {
        return (flags & FileHandles.O_APPEND) != 0
                && (length >= BUFFERS_MAX || (offset + length) % PAGE_BYTES_MIN == 0);
    }

    private void send(long handle, Begun record) {
        try {
            super.write(record.request, handle, record.offset, record.bytes.flip(), record.flags, record.clearsSetId);
        } catch (ErrnoException refused) {
            failed.put(handle, refused.errno() == Errno.EINTR ? Errno.EIO : refused.errno());
            throw refused;
        }
    }

    /** A call ends early at a bad address or a limit of the file's size. */
    private void sendAbandoned(long handle) {
        Begun record = begun.get(handle);
        if (record != null && !isRunning(record) && begun.remove(handle, record)) {
            send(handle, record);
        }
        requireNoLoss(handle);
    }

    /** Whether an open has pieces that are kept here, or lost. */
    public boolean hasUnstored(long handle) {
        return begun.containsKey(handle) || failed.containsKey(handle);
    }

    /** Sends the pieces of calls that have ended, and returns whether no others are left. */
    public boolean settle() {
        begun.keySet().forEach(this::sendAbandoned);
        passing.values().removeIf(call -> !isRunning(call));
        return begun.isEmpty() && passing.isEmpty();
    }

    private void requireNoLoss(long handle) {
        Errno errno = failed.get(handle);
        if (errno != null) {
            throw errno.exception();
        }
    }

    @Override
    public void flush(long handle, long lockOwner) {
        try {
            sendAbandoned(handle);
        } finally {
            super.flush(handle, lockOwner);
        }
    }

    /** The next holder must find the pieces. If they are lost, the next write or close says so. */
    @Override
    public void lock(long handle, Lock lock) {
        try {
            sendAbandoned(handle);
        } catch (ErrnoException lost) {
            // An unlock must not fail for that.
        }
        super.lock(handle, lock);
    }

    @Override
    public void sync(long handle) {
        sendAbandoned(handle);
        super.sync(handle);
    }

    @Override
    public void release(long handle) {
        try {
            Optional.ofNullable(begun.remove(handle)).ifPresent(record -> send(handle, record));
        } finally {
            failed.remove(handle);
            passing.remove(handle);
            super.release(handle);
        }
    }
}
