package io.metroon.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection, perhaps with TLS, that one thread at a time uses. Only {@link #await} blocks, on a selector of its own. An interrupt ends that
 * wait and leaves the connection open, so that another thread can go on.
 */
final class Connection {
    final long openedNanos = System.nanoTime();
    final InetSocketAddress address;

    private final SocketChannel channel;
    private final Selector selector;
    private final SelectionKey key;
    private @Nullable TlsRecords tls;

    /** Not connected yet. */
    Connection(InetSocketAddress address) throws IOException {
        this.address = address;
        channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        key = channel.register(selector, 0);
    }

    void connect(long deadlineNanos) throws IOException {
        channel.connect(address);
        while (!channel.finishConnect()) {
            awaitOrFail(SelectionKey.OP_CONNECT, deadlineNanos, "the connection timed out");
        }
    }

    /** Shakes hands. From then on all bytes pass through the engine. */
    void secure(SSLEngine engine, long deadlineNanos) throws IOException {
        TlsRecords records = new TlsRecords(engine, channel);
        for (int needed = records.shakeHands(); needed != 0; needed = records.shakeHands()) {
            awaitOrFail(needed, deadlineNanos, "the TLS handshake timed out");
        }
        tls = records;
    }

    private void awaitOrFail(int operations, long deadlineNanos, String tooLate) throws IOException {
        long nanos = deadlineNanos - System.nanoTime();
        if (nanos <= 0) {
            throw new SocketTimeoutException(tooLate);
        }
        await(operations, nanos);
    }

    /** Waits at most so long for one of the operations of a {@link SelectionKey}. It may return early. */
    void await(int operations, long nanos) throws IOException {
        try {
            key.interestOps(operations);
            selector.select(ready -> {}, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
        } catch (ClosedSelectorException | CancelledKeyException closed) {
            throw new ClosedChannelException();
        }
    }

    /** Ends the current or the next {@link #await}. From any thread. */
    void wake() {
        selector.wakeup();
    }

    /** Writes what the socket takes now, and returns whether that was all. */
    boolean write(ByteBuffer bytes) throws IOException {
        return tls == null ? SocketBuffers.write(channel, bytes) : tls.write(bytes);
    }

    /** Hands over what has arrived, if anything. Returns its length, or -1 at the end. */
    int read(SocketBuffers.Receiver receiver) throws IOException {
        return tls == null ? SocketBuffers.read(channel, Integer.MAX_VALUE, receiver) : tls.read(receiver);
    }

    /** Whether the other side has neither closed the connection nor sent anything since its last reply. */
    boolean isQuiet() {
        try {
            return read(unasked -> {}) == 0;
        } catch (IOException reset) {
            return false;
        }
    }

    /** From any thread. Idempotent. */
    void close() {
        try (channel) {
            selector.close();
        } catch (IOException ignored) {
            // Nothing is left to be sent.
        }
    }
}
