package io.metroon.fuse.kernel;

import io.metroon.fuse.kernel.Interrupts.Call;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one mount until it is unmounted.
 *
 * <p>The thread that reads a request also serves it, so a cached answer costs no hand-over. One thread is always left to
 * read, or neither an INTERRUPT nor an unlock would arrive while requests wait. It starts another before it serves; if
 * there are {@link #READERS_MAX}, it hands the request to another thread, since all of them may be waiting for one directory. Reads and writes
 * take much memory, so each kind shares a few threads: a write can wait in the kernel for the page of a read. While these requests fill their
 * queue, nothing is read, and killed programs are found by looking at all callers. Waits for locks can last for ever, so only their first try takes a reader.
 *
 * <p>The kernel wakes the reader that has waited longest, whose stack and buffer have left the processor's caches if there are many. So
 * the readers that a burst has started end soon after it.
 *
 * <p>An {@link Error} in any of these threads breaks the session: its request has no answer, and what it was changing may be half done.
 */
public final class Session {
    private static final int READERS_MAX = 24;
    /** Enough for one program: its call, the release of its last file, and one left to read. */
    private static final int READERS_IDLE = 3;

    private static final long SPARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int QUEUED_BYTES_MAX = 8 << 20;
    private static final int THREADS_OF_A_QUEUE = 4;
    private static final int OTHERS_MAX = 512;
    private static final int LOCK_WAITERS_MAX = 256;
    static final int SLOT_BYTES = Handshake.TRANSFER_BYTES_MAX + 4096;

    private final Channel channel;
    private final ThreadFactory threads = Pause.Worker::new;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threads);
    private final Interrupts interrupts;
    private final ThreadPoolExecutor reads = queueing(threads);
    private final ThreadPoolExecutor writes = queueing(threads);
    private final ThreadPoolExecutor others =
            new ThreadPoolExecutor(0, OTHERS_MAX, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    /** For the requests that find all of the {@link #others} busy. Those of killed programs don't wait, and so must not queue behind the rest. */
    private final ThreadPoolExecutor surplus = queueing(threads);

    private final ThreadPoolExecutor killed = queueing(threads);
    private final LockWaiters lockWaiters;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    private final Semaphore queuedBytes = new Semaphore(QUEUED_BYTES_MAX);
    private final Pause pause = new Pause();

    /** The requests for locks that a pause has taken from their threads. */
    private final Queue<Parked> parked = new ConcurrentLinkedQueue<>();

    private @Nullable Notifications notifications;
    private @Nullable Reader reader;
    private int readers;
    private int reading;
    /** When a request last found only one thread reading. */
    private long scarceNanos;

    private record Parked(Queued queued, Activity.Request request) {}

    private record Queued(Call call, byte[] request) {
        static Queued of(Call call, ByteBuffer bytes) {
            byte[] request = new byte[bytes.limit()];
            bytes.get(0, request);
            return new Queued(call, request);
        }

        Call into(Channel.Slot slot) {
            slot.bytes().clear().put(request).flip().position(Header.BYTES);
            return call;
        }
    }

    Session(Channel channel) {
        this(channel, LOCK_WAITERS_MAX, Caller::isDying);
    }

    Session(Channel channel, int lockWaitersMax, Predicate<Caller> isDying) {
        interrupts = new Interrupts(timer, isDying);
        lockWaiters = new LockWaiters(lockWaitersMax, threads);
        this.channel = channel;
    }

    private static ThreadPoolExecutor queueing(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                THREADS_OF_A_QUEUE, THREADS_OF_A_QUEUE, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    }

    /** Makes the kernel walk absolute paths, each with a NUL at its end, and waits for that. */
    public void walk(List<byte[]> paths) {
        pause.outside(() -> channel.walk(paths));
    }

    int descriptor() {
        return ((Device) channel).descriptor;
    }

    /** {@link #connect} and {@link #serve} for a new mount that ends with this process. */
    public CompletableFuture<@Nullable Void> start(
            boolean acls,
            Function<KernelCache, Operations<Caller>> fileSystem,
            Activity activity,
            BiConsumer<String, Throwable> failures)
            throws IOException {
        return serve(fileSystem.apply(connect(acls, SharedState.NONE)), activity, failures, List.of());
    }

    /**
     * Agrees on the protocol, unless an earlier process has.
     *
     * @param acls whether the kernel is to check permissions, with access control lists
     */
    public KernelCache connect(boolean acls, SharedState state) throws IOException {
        Handshake agreed =
                state.first(SharedState.Kind.HANDSHAKE).map(Handshake::decode).orElse(null);
        if (agreed == null) {
            agreed = shakeHands(acls);
            state.add(SharedState.Kind.HANDSHAKE, agreed.encode());
        }
        notifications = new Notifications(channel, agreed, pause::outside);
        return notifications;
    }

    private Handshake shakeHands(boolean acls) throws IOException {
        try (Channel.Slot slot = channel.slot(SLOT_BYTES)) {
            if (!slot.receive()) {
                throw new IOException("the directory was unmounted at once");
            }
            Header header = Header.of(slot.bytes());
            Handshake agreed = Handshake.of(slot.bytes(), acls);
            agreed.answer(Replies.begin(slot.bytes()));
            Replies.end(slot.bytes(), header.unique(), 0);
            slot.send();
            return agreed;
        }
    }

    /** Has the kernel send again what a crashed process has read and not answered. Changes among these requests get EIO. */
    public void resend() throws IOException {
        if (!canResend()) {
            throw new IOException(
                    "the mount's process has crashed, and only Linux 6.9 or newer lets another go on: mount again");
        }
        Objects.requireNonNull(notifications).resend();
    }

    /** Whether another process can go on after a crash of this one. */
    public boolean canResend() {
        return Objects.requireNonNull(notifications).agreed().canResend();
    }

    /**
     * Begins to serve.
     *
     * @param failures is told of each request that failed for another reason than an {@link ErrnoException}
     * @param inherited what {@link #pause} has returned in the last process
     * @return completes when the file system is unmounted and no program uses it any longer, or the session is closed; fails when it breaks
     */
    public CompletableFuture<@Nullable Void> serve(
            Operations<Caller> operations,
            Activity activity,
            BiConsumer<String, Throwable> failures,
            List<byte[]> inherited)
            throws IOException {
        reader = new Reader(
                new Dispatcher(operations, Objects.requireNonNull(notifications).agreed()), activity, failures);
        for (byte[] request : inherited) {
            Header header = Header.of(ByteBuffer.wrap(request).order(ByteOrder.nativeOrder()));
            reader.handOver(new Queued(interrupts.add(header, false), request));
        }
        channel.startReceiving();
        reader.startThread();
        var unused = timer.scheduleWithFixedDelay(activity::logWaiting, 1, 1, TimeUnit.SECONDS);
        unused = timer.scheduleWithFixedDelay(lockWaiters::rotate, 1, 1, TimeUnit.SECONDS);
        return ended;
    }

    /**
     * Stops reading, and waits for the answers to all requests but those that wait for locks. Call {@link #proceed} or {@link #close} next.
     *
     * @return these requests; empty if the others have not ended in time, as when one waits for a request that is not read yet
     */
    public Optional<List<byte[]>> pause(Duration timeout) throws IOException, InterruptedException {
        if (!pause.begin(timeout)) {
            return Optional.empty();
        }
        channel.stopReceiving();
        for (long began = System.nanoTime(); !pause.isIdle(); TimeUnit.MILLISECONDS.sleep(1)) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                return Optional.empty();
            }
            lockWaiters.endAllTurns();
        }
        // The kernel tells of a signal only once, so this process must answer for it.
        // After a handover, nobody would answer the request that has broken the session.
        return ended.isCompletedExceptionally() || parked.stream().anyMatch(one -> one.queued.call.isSignalled())
                ? Optional.empty()
                : Optional.of(parked.stream().map(one -> one.queued.request).toList());
    }

    /** Ends a pause. */
    public void proceed() throws IOException {
        channel.startReceiving();
        pause.end();
        for (Parked next = parked.poll(); next != null; next = parked.poll()) {
            Objects.requireNonNull(reader).waitForLock(next.queued, next.request);
        }
    }

    /** Ends a session that programs may still use: they get ENOTCONN, also for the requests that are being served. Idempotent. */
    public void abort() throws IOException {
        pause.refuseNotifications();
        try {
            channel.abort(pause::isNotifying, interrupts::unanswered, notifications != null && canResend());
        } finally {
            close();
        }
    }

    /** Frees the threads and the descriptor of a session that has ended, is paused or has never served. */
    public void close() {
        channel.close();
        pause.end();
        timer.shutdownNow();
        reads.shutdown();
        writes.shutdown();
        surplus.shutdown();
        killed.shutdown();
        ended.complete(null);
    }

    private final class Reader implements Runnable {
        private final Dispatcher dispatcher;
        private final Activity activity;
        private final BiConsumer<String, Throwable> failures;

        Reader(Dispatcher dispatcher, Activity activity, BiConsumer<String, Throwable> failures) {
            this.activity = activity;
            this.dispatcher = dispatcher;
            this.failures = failures;
        }

        void startThread() {
            synchronized (this) {
                readers++;
                reading++;
            }
            pause.enter();
            threads.newThread(this).start();
        }

        @Override
        public void run() {
            try (Channel.Slot slot = channel.slot(SLOT_BYTES)) {
                while (receive(slot)) {
                    if (!take(Header.of(slot.bytes()), slot)) {
                        return;
                    }
                }
                ended.complete(null);
            } catch (IOException | InterruptedException | RuntimeException | Error broken) {
                ended.completeExceptionally(broken);
            } finally {
                pause.leave();
            }
        }

        private boolean receive(Channel.Slot slot) throws IOException, InterruptedException {
            while (true) {
                try {
                    return slot.receive();
                } catch (InterruptedIOException stopped) {
                    pause.park();
                }
            }
        }

        /** Returns whether this thread is to read on. */
        private boolean take(Header header, Channel.Slot slot) throws IOException {
            switch (header.opcode()) {
                case FORGET, BATCH_FORGET -> dispatcher.forget(header, slot.bytes());
                case INTERRUPT -> {
                    if (!interrupts.signal(slot.bytes().getLong())) {
                        // The kernel sends it again if the request is still open.
                        Replies.error(slot.bytes(), header.unique(), Errno.EAGAIN);
                        slot.send();
                    }
                }
                default -> {
                    Call call = interrupts.add(header, Dispatcher.isBackground(header, slot.bytes()));
                    if (stopReading()) {
                        boolean answered = answer(call, begin(call, slot), slot);
                        // The reply wakes the program. Its next request must not find this thread busy, and start
                        // another.
                        boolean needed = resumeReading();
                        if (answered) {
                            send(call, slot);
                        }
                        return needed;
                    }
                    handOver(Queued.of(call, slot.bytes()));
                }
            }
            return true;
        }

        /** False if this thread is not needed. */
        private synchronized boolean resumeReading() {
            if (reading >= READERS_IDLE && System.nanoTime() - scarceNanos > SPARE_NANOS) {
                readers--;
                return false;
            }
            reading++;
            return true;
        }

        /** False if this thread must go on reading. */
        private synchronized boolean stopReading() {
            if (reading == 1) {
                scarceNanos = System.nanoTime();
                if (readers == READERS_MAX) {
                    return false;
                }
                startThread();
            }
            reading--;
            return true;
        }

        private void handOver(Queued queued) {
            boolean hasRoom = awaitRoom(queued);
            pause.enter();
            Runnable task = () -> {
                // Only the pages of a slot that are used take memory.
                try (Channel.Slot own = channel.slot(SLOT_BYTES)) {
                    serve(queued.into(own), begin(queued.call, own), own);
                } catch (RuntimeException | Error broken) {
                    ended.completeExceptionally(broken);
                } finally {
                    queuedBytes.release(hasRoom ? queued.request.length : 0);
                    pause.leave();
                }
            };
            if (!hasRoom) {
                task.run();
                return;
            }
            ThreadPoolExecutor queue = switch (queued.call.header.opcode()) {
                case READ -> reads;
                case WRITE -> writes;
                default -> surplus;
            };
            if (queue.equals(surplus) && startsAtOnce(task)) {
                return;
            }
            queue.execute(task);
            queued.call.whenKilled(() -> {
                if (queue.remove(task) && !startsAtOnce(task)) {
                    killed.execute(task);
                }
            });
        }

        private boolean startsAtOnce(Runnable task) {
            try {
                others.execute(task);
                return true;
            } catch (RejectedExecutionException full) {
                return false;
            }
        }

        /** False if the request's program is killed first, which ends each wait of the request. */
        private boolean awaitRoom(Queued queued) {
            while (!queued.call.isKilled()) {
                try {
                    if (queuedBytes.tryAcquire(queued.request.length, 1, TimeUnit.SECONDS)) {
                        return true;
                    }
                } catch (InterruptedException stray) {
                    // Only the requests that a reader serves can be interrupted.
                }
                interrupts.checkAll();
            }
            return false;
        }

        private void waitForLock(Queued queued, Activity.Request request) {
            queued.call.leave();
            if (pause.during(() -> parked.add(new Parked(queued, request)))) {
                return;
            }
            pause.enter();
            lockWaiters.add(queued.call, () -> {
                try (Channel.Slot own = channel.slot(queued.request.length)) {
                    serve(queued.into(own), request, own);
                } catch (RuntimeException | Error broken) {
                    ended.completeExceptionally(broken);
                } finally {
                    pause.leave();
                }
            });
        }

        private Activity.Request begin(Call call, Channel.Slot slot) {
            return activity.begin(call.header, Dispatcher.nameIn(call.header, slot.bytes()));
        }

        private void serve(Call call, Activity.Request request, Channel.Slot slot) {
            if (answer(call, request, slot)) {
                send(call, slot);
            }
        }

        /** Writes the reply into the slot. False if there is none yet, since the request waits for a lock. */
        private boolean answer(Call call, Activity.Request request, Channel.Slot slot) {
            Header header = call.header;
            Errno error = null;
            call.begin();
            try {
                if (!dispatcher.serve(call, slot.bytes())) {
                    waitForLock(Queued.of(call, slot.bytes()), request);
                    return false;
                }
            } catch (ErrnoException refused) {
                error = refused.errno();
            } catch (RuntimeException | Error unexpected) {
                // A request that was sent again may have ended the last process, and would end each further one.
                if (unexpected instanceof Error && !header.isResent()) {
                    throw unexpected;
                }
                failures.accept(header.opcode().name(), unexpected);
                error = Errno.EIO;
            }
            call.end();
            request.end(error);
            if (error != null) {
                Replies.error(slot.bytes(), header.unique(), error);
            }
            return true;
        }

        private void send(Call call, Channel.Slot slot) {
            try {
                slot.send();
            } catch (IOException malformed) {
                // The kernel has ended the request with EIO.
                failures.accept(call.header.opcode().name(), malformed);
            }
        }
    }
}
