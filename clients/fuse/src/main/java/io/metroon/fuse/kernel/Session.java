package io.metroon.fuse.kernel;

import io.metroon.fuse.kernel.Interrupts.Call;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one mount until it is unmounted.
 *
 * <p>The thread that reads a request also serves it, so a cached answer costs no hand-over. One thread is always left to
 * read, or neither an INTERRUPT nor an unlock would arrive while requests wait. It starts another before it serves; if
 * there are {@link #READERS_MAX}, it queues the request for the next thread that is done. Waits for locks can last for
 * ever, so they get threads of their own.
 */
public final class Session {
    private static final int READERS_MAX = 24;
    private static final int QUEUED_BYTES_MAX = 8 << 20;
    private static final int LOCK_WAITERS_MAX = 256;
    private static final int SLOT_BYTES = Handshake.WRITE_BYTES_MAX + 4096;

    private final Channel channel;
    private final ThreadFactory threads = task -> {
        Thread thread = new Thread(task, "fuse");
        thread.setDaemon(true);
        return thread;
    };
    private final Interrupts interrupts = new Interrupts(Executors.newSingleThreadScheduledExecutor(threads));
    private final ExecutorService lockWaiters =
            new ThreadPoolExecutor(0, LOCK_WAITERS_MAX, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    private final Queue<Queued> queue = new ArrayDeque<>();
    private int queuedBytes;
    private int readers;
    private int reading;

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
        this.channel = channel;
    }

    /**
     * Agrees on the protocol, and begins to serve.
     *
     * @param acls whether the kernel is to check permissions, with access control lists
     * @param failures is told of each request that failed for another reason than an {@link ErrnoException}
     * @return completes when the file system is unmounted and no program uses it any longer
     */
    public CompletableFuture<@Nullable Void> start(
            boolean acls, Function<KernelCache, Operations> fileSystem, BiConsumer<String, Throwable> failures)
            throws IOException {
        try (Channel.Slot slot = channel.slot(SLOT_BYTES)) {
            if (!slot.receive()) {
                throw new IOException("the directory was unmounted at once");
            }
            Header header = Header.of(slot.bytes());
            Handshake agreed = Handshake.of(slot.bytes(), acls);
            agreed.answer(Replies.begin(slot.bytes()));
            Replies.end(slot.bytes(), header.unique(), 0);
            slot.send();
            Dispatcher dispatcher = new Dispatcher(fileSystem.apply(new Notifications(channel, agreed)), agreed);
            new Reader(dispatcher, failures).startThread();
        }
        return ended;
    }

    private final class Reader implements Runnable {
        private final Dispatcher dispatcher;
        private final BiConsumer<String, Throwable> failures;

        Reader(Dispatcher dispatcher, BiConsumer<String, Throwable> failures) {
            this.dispatcher = dispatcher;
            this.failures = failures;
        }

        void startThread() {
            synchronized (queue) {
                readers++;
                reading++;
            }
            threads.newThread(this).start();
        }

        @Override
        public void run() {
            try (Channel.Slot slot = channel.slot(SLOT_BYTES)) {
                while (slot.receive()) {
                    take(Header.of(slot.bytes()), slot);
                }
                ended.complete(null);
            } catch (IOException | RuntimeException | Error broken) {
                ended.completeExceptionally(broken);
            }
        }

        private void take(Header header, Channel.Slot slot) throws IOException {
            switch (header.opcode()) {
                case FORGET, BATCH_FORGET -> dispatcher.serve(header, slot.bytes());
                case INTERRUPT -> {
                    if (!interrupts.signal(slot.bytes().getLong())) {
                        // The kernel sends it again if the request is still open.
                        Replies.error(slot.bytes(), header.unique(), Errno.EAGAIN);
                        slot.send();
                    }
                }
                case SETLKW -> waitForLock(interrupts.add(header), slot);
                default -> {
                    Call call = interrupts.add(header);
                    if (stopReading(call, slot.bytes())) {
                        for (; call != null; call = nextOrRead(slot)) {
                            serve(call, slot);
                        }
                    }
                }
            }
        }

        /** False if this thread must go on reading, and has queued the request. */
        private boolean stopReading(Call call, ByteBuffer request) {
            synchronized (queue) {
                if (reading == 1 && readers < READERS_MAX) {
                    startThread();
                } else if (reading == 1 && queuedBytes < QUEUED_BYTES_MAX) {
                    queuedBytes += request.limit();
                    queue.add(Queued.of(call, request));
                    return false;
                }
                reading--;
                return true;
            }
        }

        private @Nullable Call nextOrRead(Channel.Slot slot) {
            synchronized (queue) {
                Queued next = queue.poll();
                if (next == null) {
                    reading++;
                    return null;
                }
                queuedBytes -= next.request.length;
                return next.into(slot);
            }
        }

        private void waitForLock(Call call, Channel.Slot slot) throws IOException {
            Queued request = Queued.of(call, slot.bytes());
            try {
                lockWaiters.execute(() -> {
                    try (Channel.Slot own = channel.slot(request.request.length)) {
                        serve(request.into(own), own);
                    }
                });
            } catch (RejectedExecutionException tooMany) {
                call.end();
                Replies.error(slot.bytes(), call.header.unique(), Errno.ENOLCK);
                slot.send();
            }
        }

        private void serve(Call call, Channel.Slot slot) {
            Header header = call.header;
            call.begin();
            try {
                dispatcher.serve(header, slot.bytes());
            } catch (RuntimeException unexpected) {
                failures.accept(header.opcode().name(), unexpected);
                Replies.error(slot.bytes(), header.unique(), Errno.EIO);
            } finally {
                call.end();
            }
            try {
                slot.send();
            } catch (IOException malformed) {
                // The kernel has ended the request with EIO.
                failures.accept(header.opcode().name(), malformed);
            }
        }
    }
}
