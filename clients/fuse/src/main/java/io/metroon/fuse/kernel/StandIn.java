package io.metroon.fuse.kernel;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.SharedState.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends the wait of programs while no process serves their mount. Requests stay in the kernel until the oldest has waited for the mount's timeout.
 * Then all get EIO. Those that only give something back are recorded for the next process, since the kernel doesn't repeat them. So is the loss
 * of mapped pages.
 *
 * <p>A process that serves has a shared lock of the memfd, and this takes the exclusive one. So only one of them reads requests and writes the
 * state. Version 0.2.0 takes no lock, and records no timeout for its generation. A process that has the lock and still waits for the cluster stands in
 * itself. The record {@code waiting} tells it since when, by the machine's monotonic clock.
 *
 * <pre>
 * timeout  = generation(8) nanos(8)
 * waiting  = sinceNanos(8)
 * deferred = what(8) nodeOrHandle(8) countOrLockOwner(8), and for an unlock: flock(8) start(8) end(8)
 * </pre>
 */
public final class StandIn {
    /** Between two calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofMillis(500);

    /** A system call sends its next request within this time, and should not wait again. */
    private static final int FOLLOW_UP_MILLIS = 50;

    private static final int POLLIN = 1;

    private static final int NODE = 1;
    private static final int FILE = 2;
    private static final int DIRECTORY = 3;
    private static final int LOCKS = 4;
    private static final int UNLOCK = 5;
    private static final int PAGES = 6;

    private final Connection connection;
    private @Nullable SharedState known;
    private int generation;

    /** The records of this generation that programs can cause any number of times. */
    private final Set<ByteBuffer> recorded = new HashSet<>();

    /** Negative if the last process has told none. */
    private long timeoutNanos = -1;

    /** The part of a process's start that may wait for the cluster. */
    public interface Start<T> {
        T run() throws IOException;
    }

    public StandIn(Connection connection) {
        this.connection = connection;
    }

    /** Returns whether requests have failed. For one thread. */
    public boolean tick() throws IOException {
        synchronized (connection) {
            if (connection.isClosed()) {
                return false;
            }
            OptionalInt alone = ProcessLock.tryAlone(connection.path());
            if (alone.isEmpty()) {
                return false;
            }
            try {
                SharedState state = known == null ? connection.state() : known;
                known = state;
                // Without a timeout, a process of 0.2.0 may be writing the state.
                return hasTimeout(state) && failIfDue(state.borrow());
            } finally {
                Syscalls.close(alone.getAsInt());
            }
        }
    }

    /** Stands in while this process, which {@linkplain Connection#serve has the state}, does not read requests yet. */
    public static <T> T during(Connection connection, SharedState state, Start<T> start) throws IOException {
        StandIn standIn = new StandIn(connection);
        standIn.takeOver(state);
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<?> ticks = CompletableFuture.runAsync(
                () -> standIn.tickUntil(started, state), task -> new Thread(task, "fuse-stand-in").start());
        try {
            return start.run();
        } finally {
            started.countDown();
            ticks.join();
        }
    }

    private void tickUntil(CountDownLatch started, SharedState state) {
        try {
            while (!started.await(TICK.toNanos(), TimeUnit.NANOSECONDS)) {
                boolean unused = failIfDue(state);
            }
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private boolean hasTimeout(SharedState state) {
        if (state.generation() != generation) {
            takeOver(state);
        }
        return timeoutNanos >= 0;
    }

    private boolean failIfDue(SharedState state) throws IOException {
        if (!hasRequest(0)) {
            endWait(state);
            return false;
        }
        long now = System.nanoTime();
        Optional<Long> waiting = state.first(Kind.WAITING).map(ByteBuffer::getLong);
        long since = waiting.orElse(now - TICK.toNanos());
        if (waiting.isEmpty()) {
            state.add(Kind.WAITING, SharedState.record("", since));
        }
        if (now + TICK.toNanos() - since <= timeoutNanos) {
            return false;
        }
        failAll(state);
        return true;
    }

    private static void endWait(SharedState state) {
        state.slots(Kind.WAITING).forEach(state::remove);
    }

    /** Follows the end of a process. After a crash, the kernel must queue the requests again that it had read. */
    private void takeOver(SharedState state) {
        generation = state.generation();
        recorded.clear();
        timeoutNanos = state.first(Kind.TIMEOUT)
                .filter(record -> record.getLong() == generation)
                .map(ByteBuffer::getLong)
                .orElse(-1L);
        if (timeoutNanos >= 0 && !state.isSuspended()) {
            try (Memory memory = new Memory(Replies.HEADER_BYTES)) {
                send(memory, 0, Notifications.RESEND);
            }
        }
    }

    private boolean hasRequest(int millis) throws IOException {
        // A struct pollfd.
        ByteBuffer poll = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        poll.putInt(connection.device).putShort((short) POLLIN);
        return Syscalls.call("poll", poll.array(), 1L, millis) > 0;
    }

    /** Ends after a tick at the latest, since the next process may be waiting for the lock. */
    private void failAll(SharedState state) throws IOException {
        Syscalls.call("fcntl", connection.device, Device.F_SETFL, Device.O_NONBLOCK);
        try (Memory memory = new Memory(Session.SLOT_BYTES)) {
            for (long began = System.nanoTime(); System.nanoTime() - began < TICK.toNanos(); ) {
                if (Syscalls.read(connection.device, Pointer.nativeValue(memory), memory.size()) > 0) {
                    fail(memory, state);
                }
                if (!hasRequest(FOLLOW_UP_MILLIS)) {
                    endWait(state);
                    return;
                }
            }
        }
    }

    private void fail(Memory memory, SharedState state) {
        ByteBuffer in = bytes(memory);
        Header header = Header.of(in);
        switch (header.opcode()) {
            case INTERRUPT -> {}
            case FORGET -> defer(state, NODE, header.node(), in.getLong());
            case BATCH_FORGET -> {
                int count = in.getInt();
                in.position(Header.BYTES + Long.BYTES);
                for (int i = 0; i < count; i++) {
                    defer(state, NODE, in.getLong(), in.getLong());
                }
            }
            case FLUSH -> {
                long owner = in.getLong(Header.BYTES + 2 * Long.BYTES);
                if (mayHoldLock(state, owner)) {
                    deferOnce(state, LOCKS, in.getLong(), owner);
                }
                send(memory, header.unique(), -Errno.EIO.number);
            }
            case SETLK, SETLKW -> {
                Lock lock = Dispatcher.lock(in);
                if (lock.type() == LockType.NONE && mayHoldLock(state, lock.owner())) {
                    deferOnce(
                            state, UNLOCK, in.getLong(), lock.owner(), lock.flock() ? 1 : 0, lock.start(), lock.end());
                }
                send(memory, header.unique(), -Errno.EIO.number);
            }
            case WRITE -> {
                if (Dispatcher.isBackground(header, in)) {
                    deferOnce(state, PAGES, in.getLong(), 0);
                }
                send(memory, header.unique(), -Errno.EIO.number);
            }
            case RELEASE, RELEASEDIR -> {
                defer(state, header.opcode() == Opcode.RELEASE ? FILE : DIRECTORY, in.getLong(), 0);
                send(memory, header.unique(), 0);
            }
            default -> send(memory, header.unique(), -Errno.EIO.number);
        }
    }

    private static boolean mayHoldLock(SharedState state, long owner) {
        return state.words(Kind.LOCK_OWNER, 1).contains(owner);
    }

    private static void defer(SharedState state, long... words) {
        state.add(Kind.DEFERRED, SharedState.record("", words));
    }

    private void deferOnce(SharedState state, long... words) {
        if (recorded.add(SharedState.record("", words).flip())) {
            defer(state, words);
        }
    }

    /** A failure means that the kernel no longer has the request, or can't send any again. */
    private void send(Memory memory, long unique, int code) {
        Replies.end(Replies.begin(bytes(memory)), unique, code);
        Syscalls.write(connection.device, Pointer.nativeValue(memory), Replies.HEADER_BYTES);
    }

    private static ByteBuffer bytes(Memory memory) {
        return memory.getByteBuffer(0, memory.size()).order(ByteOrder.nativeOrder());
    }

    /**
     * Gives back what a stand-in has recorded. A release may be repeated after a crash, but no node may be forgotten twice.
     *
     * @param lostPages gets each handle whose mapped pages were refused
     */
    public static void replay(SharedState state, Operations<Caller> operations, LongConsumer lostPages) {
        endWait(state);
        List<Integer> slots = state.slots(Kind.DEFERRED);
        // The others need a handle that is still open.
        Comparator<ByteBuffer> filesLast = Comparator.comparing(record -> record.getLong(0) == FILE);
        for (ByteBuffer record :
                slots.stream().map(state::get).sorted(filesLast).toList()) {
            long what = record.getLong();
            try {
                if (what == LOCKS) {
                    operations.files().flush(record.getLong(), record.getLong());
                } else if (what == UNLOCK) {
                    operations.files().lock(record.getLong(), unlock(record));
                } else if (what == PAGES) {
                    lostPages.accept(record.getLong());
                } else if (what == FILE) {
                    operations.files().release(record.getLong());
                } else if (what == DIRECTORY) {
                    operations.directories().release(record.getLong());
                }
            } catch (ErrnoException ignored) {
                // The kernel doesn't look at the result of a release either.
            }
        }
        for (int slot : slots) {
            ByteBuffer record = state.get(slot);
            state.remove(slot);
            if (record.getLong() == NODE) {
                operations.forget(record.getLong(), record.getLong());
            }
        }
    }

    private static Lock unlock(ByteBuffer record) {
        return new Lock(record.getLong(), record.getLong() != 0, LockType.NONE, record.getLong(), record.getLong(), 0);
    }
}
