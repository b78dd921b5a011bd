package io.metroon.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to one endpoint, and its reply. All its state is in fields, so that it can stop at any wait and go on in another thread. It fails
 * when no byte has moved for its timeout.
 */
final class RoundTrip implements CallingThread.Work, Connections.Waiter {
    /** Each piece of a download changes threads twice, so it is all that has arrived, up to this size. */
    static final int DOWNLOAD_PIECE_BYTES = 1 << 20;

    final CompletableFuture<HttpReply> reply = new CompletableFuture<>();

    private final Connections connections;
    private final HttpCall call;
    private final Consumer<CallingThread.Work> threads;
    private final ByteBuffer body;
    private final Duration timeout;
    private final ReplyReader reader;
    private @Nullable ByteBuffer head;
    /** Null if any address of the host will do. */
    private @Nullable InetAddress address;

    private volatile @Nullable Connection connection;
    private volatile long movedNanos;

    /** Whether a thread of the transport has it. */
    private boolean mayBlock;

    private boolean reused;
    private boolean sent;
    private boolean written;
    private boolean unwritable;
    private Transport.@Nullable ByteSink sink;
    private boolean sinkBegun;
    private @Nullable Runnable halfway;
    private long halfwayFromNanos;

    /** {@code threads} runs work in a thread of the transport. */
    RoundTrip(Connections connections, HttpCall call, Duration timeout, Consumer<CallingThread.Work> threads) {
        this.connections = connections;
        this.call = call;
        this.timeout = timeout;
        this.threads = threads;
        reader = new ReplyReader(call.method().equals("HEAD"));
        body = ByteBuffer.wrap(call.body());
    }

    /** Hands the body to a sink, as {@link Transport#download} does. */
    RoundTrip into(Transport.ByteSink taker) {
        sink = taker;
        return this;
    }

    /** Uses the address to which another request is connected, not any of the host. */
    RoundTrip toAddressOf(RoundTrip other) {
        Connection used = other.connection;
        address = used == null ? null : used.address.getAddress();
        return this;
    }

    /** Runs a task whenever half of the timeout has passed in silence. It may call {@link #extend}. */
    void whenSilent(Runnable task) {
        halfway = task;
    }

    /** Starts the timeout again. From any thread. */
    void extend() {
        movedNanos = System.nanoTime();
    }

    CompletableFuture<HttpReply> start() {
        connections.enter(this, timeout);
        return reply;
    }

    @Override
    public void begin() {
        if (sink == null) {
            CallingThread.leaveRequest(this);
        } else {
            handOver();
        }
    }

    @Override
    public void refuse(String reason) {
        reply.completeExceptionally(new TransportFailure(false, connections.endpoint + ": " + reason));
    }

    @Override
    public void handOver() {
        mayBlock = true;
        threads.accept(this);
    }

    @Override
    public void wake() {
        Connection used = connection;
        if (used != null) {
            used.wake();
        }
    }

    @Override
    public boolean run(CompletableFuture<?> awaited) {
        Connection used;
        HttpReply answer;
        try {
            used = connection == null ? connect() : connection;
            if (used == null || !exchange(used, awaited)) {
                return false;
            }
            answer = reader.reply(reader.takeBody());
        } catch (IOException | RuntimeException | Error failure) {
            fail(failure);
            return true;
        }
        boolean reusable = written && reader.keepsConnection();
        if (!reusable) {
            connections.discard(used);
        }
        connections.release(reusable ? used : null);
        reply.complete(answer);
        return true;
    }

    /** Null if a new connection takes time, and this may be a thread that must heed interrupts. */
    private @Nullable Connection connect() throws IOException {
        if (head == null) {
            head = call.encode(connections.endpoint, body);
        }
        Connection idle = connections.reuse(System.nanoTime());
        if (idle != null && address != null && !idle.address.getAddress().equals(address)) {
            connections.discard(idle);
            idle = null;
        }
        reused = idle != null;
        connection = idle != null ? idle : mayBlock ? open() : connections.openAtOnce();
        extend();
        return connection;
    }

    private Connection open() throws IOException {
        return address == null ? connections.open(timeout) : connections.open(address, timeout);
    }

    private boolean exchange(Connection used, CompletableFuture<?> awaited) throws IOException {
        while (!reader.isComplete()) {
            if (!written && !unwritable) {
                write(used);
            }
            if (awaited.isDone() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            long nanos = nanosLeft();
            used.await(SelectionKey.OP_READ | (written || unwritable ? 0 : SelectionKey.OP_WRITE), nanos);
            read(used);
            if (!reader.isComplete() && System.nanoTime() - movedNanos >= timeout.toNanos()) {
                throw new SocketTimeoutException("no reply within the timeout of " + Transport.millis(timeout) + " ms");
            }
        }
        return true;
    }

    private void write(Connection used) {
        ByteBuffer first = Objects.requireNonNull(head);
        int before = first.position() + body.position();
        sent = true;
        try {
            written = used.write(first) && used.write(body);
        } catch (IOException broken) {
            // A node that refuses a long body closes the connection, and its reply can still be read.
            unwritable = true;
        }
        if (first.position() + body.position() > before) {
            extend();
        }
    }

    private long nanosLeft() {
        long now = System.nanoTime();
        long left = movedNanos + timeout.toNanos() - now;
        if (halfway == null) {
            return Math.max(0, left);
        }
        long half = timeout.toNanos() / 2;
        long from = halfwayFromNanos != 0 && halfwayFromNanos - movedNanos > 0 ? halfwayFromNanos : movedNanos;
        if (now - from >= half) {
            halfwayFromNanos = from = now;
            halfway.run();
        }
        return Math.max(0, Math.min(left, from + half - now));
    }

    private void read(Connection used) throws IOException {
        while (!reader.isComplete()) {
            int count = used.read(reader::read);
            if (count < 0) {
                reader.readEnd();
            } else if (count > 0) {
                extend();
                drain(DOWNLOAD_PIECE_BYTES);
            } else {
                break;
            }
        }
        drain(1);
    }

    /** Gives the sink of a download what has come, if that is at least so much, and waits until it has taken it. */
    private void drain(int bytesMin) {
        if (sink == null || (reader.status() != 200 && reader.status() != 206)) {
            return;
        }
        if (!sinkBegun) {
            sinkBegun = true;
            sink.begin(reader.reply(HttpCall.NO_BODY));
        }
        if (reader.bodyBytes() >= bytesMin) {
            sink.take(reader.takeBody()).join();
            extend();
        }
    }

    private void fail(Throwable failure) {
        Connection used = connection;
        if (used != null) {
            connections.discard(used);
        }
        if (failure instanceof SocketTimeoutException) {
            connections.timedOut(used);
        } else if (failure instanceof IOException && reused && reader.status() == 0) {
            // A balancer that has failed over resets each of the others only when it is used.
            connections.discardIdle(Duration.ZERO);
        }
        connections.release(null);
        Throwable cause = Pending.cause(failure);
        try {
            if (failure instanceof IOException) {
                drain(1);
            }
        } catch (RuntimeException untaken) {
            cause = Pending.cause(untaken);
        }
        reply.completeExceptionally(
                cause instanceof UncheckedIOException ? cause : TransportFailure.of(sent, connections.endpoint, cause));
    }
}
