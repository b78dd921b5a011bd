package io.metroon.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * A transport for programs that send a few requests and exit, with the JDK's {@link HttpURLConnection}. The first
 * request takes 0.1 s of processor time, with {@code java.net.http} 0.35 s and with Vert.x 0.8 s. Each request occupies
 * a thread.
 *
 * <p>Another transport, created on demand, sends what {@link HttpURLConnection} can't: large uploads, unknown methods,
 * and requests without a body that must not be sent twice. {@link HttpURLConnection} repeats requests without a reply
 * by itself, unless their body is streamed.
 */
final class QuickTransport implements Transport {
    /** A node that is up accepts connections faster than this. */
    private static final int CONNECT_MILLIS_MAX = 1_000;

    private static final int PIECE_BYTES = 64 << 10;

    /** Each piece changes threads twice, so it is all that has arrived, up to this size. */
    private static final int DOWNLOAD_PIECE_BYTES = 1 << 20;

    private static final int UNAUTHORIZED = 401;
    /** {@link HttpURLConnection} drops the body of a 401 to a request whose own body was streamed. */
    private static final byte[] REFUSED_LOGIN =
            "{\"code\":\"EAUTH\",\"detail\":\"the cluster needs a user and password, or a valid token\"}"
                    .getBytes(StandardCharsets.UTF_8);

    private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE");

    private final ExecutorService threads = Executors.newCachedThreadPool(QuickTransport::thread);
    private final Tls tls;
    private final Supplier<Transport> makeOther;
    private @Nullable Transport other;

    /** A transport that calls {@code other} when it first needs the other transport. */
    QuickTransport(Tls tls, Supplier<Transport> other) {
        this.tls = tls;
        makeOther = other;
    }

    private static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "metroon-request");
        thread.setDaemon(true);
        return thread;
    }

    private synchronized Transport other() {
        if (other == null) {
            other = makeOther.get();
        }
        return other;
    }

    @Override
    public CompletableFuture<HttpReply> send(URI endpoint, HttpCall call, Duration timeout) {
        boolean sentOnce = call.body().length > 0; // exchange() streams it
        boolean able = METHODS.contains(call.method()) && (call.repeat() == HttpCall.Repeat.HARMLESS || sentOnce);
        return able ? start(() -> exchange(endpoint, call, timeout, null)) : other().send(endpoint, call, timeout);
    }

    private CompletableFuture<HttpReply> start(Supplier<HttpReply> exchange) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                reply.complete(exchange.get());
            } catch (RuntimeException failed) {
                reply.completeExceptionally(failed);
            }
        });
        return reply;
    }

    @Override
    public CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink) {
        return start(() -> exchange(endpoint, call, idle, sink));
    }

    @Override
    public CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink) {
        return other().follow(endpoint, call, firstByte, sink);
    }

    @Override
    public CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource source, Executor reader) {
        return CompletableFuture.supplyAsync(() -> open(source), reader).thenCompose(content -> {
            byte[] first = read(content);
            if (first.length < PIECE_BYTES) {
                HttpCall whole = new HttpCall(call.method(), call.target(), call.headers(), first, call.key());
                return start(() -> exchange(endpoint, whole, idle, null));
            }
            ContentSource all = () -> new SequenceInputStream(new ByteArrayInputStream(first), content);
            return other().upload(endpoint, call, idle, all, reader);
        });
    }

    private static InputStream open(ContentSource source) {
        try {
            return source.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the first piece. Closes the stream if that was all. */
    private static byte[] read(InputStream content) {
        try {
            byte[] first = content.readNBytes(PIECE_BYTES);
            if (first.length < PIECE_BYTES) {
                content.close();
            }
            return first;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpReply exchange(URI endpoint, HttpCall call, Duration timeout, @Nullable ByteSink sink) {
        boolean sent = false;
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) endpoint.resolve(call.target()).toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls.sockets());
            }
            connection.setRequestMethod(call.method());
            connection.setInstanceFollowRedirects(false);
            connection.setUseCaches(false);
            connection.setConnectTimeout((int) Math.min(CONNECT_MILLIS_MAX, Transport.millis(timeout)));
            connection.setReadTimeout((int) Math.min(Integer.MAX_VALUE, Transport.millis(timeout)));
            call.headers().forEach(connection::setRequestProperty);
            if (call.body().length > 0) {
                connection.setDoOutput(true);
                connection.setFixedLengthStreamingMode(call.body().length);
            }
            connection.connect();
            sent = true;
            write(connection, call.body());
            return reply(connection, sink);
        } catch (ConnectException refused) {
            throw new TransportFailure(false, endpoint + ": " + refused.getMessage());
        } catch (IOException lost) {
            throw TransportFailure.of(sent, endpoint, lost);
        }
    }

    private static void write(HttpURLConnection connection, byte[] body) throws IOException {
        if (body.length > 0) {
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
        }
    }

    private static HttpReply reply(HttpURLConnection connection, @Nullable ByteSink sink) throws IOException {
        int status = connection.getResponseCode();
        InputStream stream = status < 400 ? connection.getInputStream() : connection.getErrorStream();
        if (stream == null) {
            return reply(connection, status, status == UNAUTHORIZED ? REFUSED_LOGIN : HttpCall.NO_BODY);
        }
        try (InputStream in = stream) {
            if (sink == null || (status != 200 && status != 206)) {
                byte[] body = in.readNBytes(HttpReply.BODY_BYTES_MAX + 1);
                if (body.length > HttpReply.BODY_BYTES_MAX) {
                    throw new IOException(HttpReply.TOO_LONG);
                }
                requireWhole(connection, body.length);
                return reply(connection, status, body);
            }
            HttpReply head = reply(connection, status, HttpCall.NO_BODY);
            sink.begin(head);
            requireWhole(connection, drain(in, sink));
            return head;
        }
    }

    /**
     * Checks the length, because the streams of {@link HttpURLConnection} don't report a connection that closed too
     * early.
     */
    private static void requireWhole(HttpURLConnection connection, long bytes) throws IOException {
        long length = connection.getContentLengthLong();
        if (bytes < length) {
            throw new IOException("the connection closed after " + bytes + " of " + length + " bytes");
        }
    }

    private static HttpReply reply(HttpURLConnection connection, int status, byte[] body) {
        int retryAfterSeconds = connection.getHeaderFieldInt("Retry-After", -1);
        return new HttpReply(
                status,
                connection.getHeaderFieldLong("Metroon-Revision", -1),
                Objects.requireNonNullElse(connection.getHeaderField("ETag"), ""),
                retryAfterSeconds < 0 ? -1 : TimeUnit.SECONDS.toMillis(retryAfterSeconds),
                "true".equals(connection.getHeaderField("Idempotency-Replayed")),
                HttpReply.PROTOBUF.equals(connection.getHeaderField("Content-Type")),
                body);
    }

    private static long drain(InputStream in, ByteSink sink) throws IOException {
        long bytes = 0;
        byte[] buffer = new byte[DOWNLOAD_PIECE_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            byte[] piece = Arrays.copyOf(buffer, count);
            try {
                sink.take(piece).join();
            } catch (CompletionException failed) {
                throw Pending.cause(failed) instanceof UncheckedIOException local ? local : failed;
            }
            bytes += piece.length;
        }
        return bytes;
    }

    @Override
    public void execute(Runnable sending) {
        sending.run();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, threads)
                .execute(task);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        synchronized (this) {
            if (other != null) {
                other.close();
            }
        }
    }
}
