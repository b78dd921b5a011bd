package io.metroon.client;

import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/**
 * Sends requests to endpoints. Thread-safe. Futures complete on a thread of the transport or a {@link CallingThread}, which must not be
 * blocked. They fail with a {@link TransportFailure}, or with the {@link java.io.UncheckedIOException} of a source or
 * sink.
 */
interface Transport extends AutoCloseable {
    /** Whole milliseconds, 1 or more: libraries take 0 for no limit. */
    static long millis(Duration timeout) {
        return Math.max(1, timeout.toMillis());
    }

    /**
     * A transport with its own threads.
     *
     * @param quickStart whether it is for a program that sends a few requests and exits
     * @param connectionsMax connections to one endpoint
     */
    static Transport open(boolean quickStart, int connectionsMax, Tls tls) {
        return new SocketTransport(
                quickStart, connectionsMax, tls, () -> new VertxStreams(connectionsMax, tls), SocketTransport::thread);
    }

    /** Checks a timeout. */
    static Duration positive(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive: " + duration);
        }
        return duration;
    }

    /** Why a request failed, for people. */
    static String reason(Throwable failure) {
        Throwable said = failure;
        // TLS wraps the reason, such as an unknown authority, several times.
        while (failure instanceof SSLException && said.getCause() != null) {
            said = said.getCause();
        }
        return said.getMessage() == null ? said.getClass().getSimpleName() : said.getMessage();
    }

    /**
     * Sends one request and reads the whole reply.
     *
     * @param timeout longest time without a byte sent or received
     */
    CompletableFuture<HttpReply> send(URI endpoint, HttpCall call, Duration timeout);

    /**
     * Sends one request and hands the body to {@code sink} as it comes, when the status is 200 or 206; otherwise the
     * body is in the reply. Completes, also when the connection breaks, after the sink has taken all bytes that came.
     *
     * @param idle longest wait for the first byte
     * @return the reply without a body, after the sink has taken the last byte
     */
    CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink);

    /**
     * As {@link #download}, for a stream that lasts long and on which a byte comes at least every 15 seconds. It takes no
     * connection from other requests.
     */
    CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink);

    /**
     * Sends one request with the body from a source, and reads the whole reply. A final reply ends the upload early.
     *
     * @param idle longest time without a byte sent or received
     * @param reader runs the reads from the source, which may block
     */
    CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource source, Executor reader);

    /** Runs a task that sends requests: after what this thread has to do if it is a {@link CallingThread}, otherwise on a thread of the transport. */
    void execute(Runnable sending);

    /** Runs a task after a delay, on a thread of the transport. */
    void schedule(Duration delay, Runnable task);

    /** Closes all connections. Requests in flight fail. Idempotent. */
    @Override
    void close();

    /** Takes the body of a reply, in order. */
    interface ByteSink {
        /** Called before the first byte with the status and headers of the reply, without a body. */
        void begin(HttpReply head);

        /**
         * Takes some bytes. The next follow when the future completes. It fails with a
         * {@link java.io.UncheckedIOException}.
         */
        CompletableFuture<Void> take(byte[] bytes);

        /** Gives it a way to break the reply off while no bytes come, from any thread. */
        default void canStopBy(Runnable stop) {}
    }

    /** As {@link #send}, but for so long the time limit starts again whenever the node tells another connection that it is ready. */
    CompletableFuture<HttpReply> sendPatiently(URI endpoint, HttpCall call, Duration timeout, Duration patience);
}
