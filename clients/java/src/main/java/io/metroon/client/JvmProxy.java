package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests through the JVM's proxy, with {@link HttpURLConnection}: no other client of the JDK knows SOCKS, Digest, NTLM and Negotiate.
 * Each request occupies a thread. Thread-safe.
 *
 * <p>That class repeats a request without a reply in silence, so a change that has happened could be reported as refused. It doesn't if the body is
 * streamed, so all but a GET are. But then it can't answer a proxy's demand for a login either. A GET therefore goes first, and leaves its login
 * with the JDK. A tunnel needs no such GET, since its login comes before the request.
 */
final class JvmProxy {
    private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE");
    private static final int WRITE_PIECE_BYTES = 64 << 10;

    /** NTLM logs in a connection, which another request may take before the change gets it. */
    private static final int LOGINS_MAX = 3;

    /** For a balancer that passes on nothing but {@code /v1}. It is the second choice, since a node with users refuses it. */
    private static final HttpCall VERSION = HttpCall.get("/v1", Map.of());

    private final Tls tls;
    private final Executor threads;
    private final ScheduledExecutorService timer;
    private final Set<Request> inFlight = ConcurrentHashMap.newKeySet();

    /** The endpoints to which the proxy has let the last request pass. */
    private final Set<URI> passed = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    JvmProxy(Tls tls, Executor threads, ScheduledExecutorService timer) {
        this.tls = tls;
        this.threads = threads;
        this.timer = timer;
    }

    /** Whether the JVM has a proxy for the endpoint, and can send such a request. */
    static boolean takes(URI endpoint, HttpCall call) {
        ProxySelector selector = ProxySelector.getDefault();
        if (selector == null || !METHODS.contains(call.method())) {
            return false;
        }
        for (Proxy proxy : selector.select(endpoint)) {
            if (proxy.type() != Proxy.Type.DIRECT) {
                return true;
            }
        }
        return false;
    }

    /** As {@link Transport#send}, or with a sink as {@link Transport#download}. The request takes a turn of the connections. */
    CompletableFuture<HttpReply> send(
            Connections turns, HttpCall call, Duration timeout, Transport.@Nullable ByteSink sink) {
        Request request = new Request(turns, call, timeout, sink);
        turns.enter(request, timeout);
        return request.reply;
    }

    /** Fails all requests, also those to come. */
    void close() {
        closed = true;
        inFlight.forEach(request -> request.abort("the client is closed"));
    }

    private static HttpReply refusedLogin(int status, String code, String detail) {
        String problem = "{\"code\":\"" + code + "\",\"detail\":\"" + detail + "\"}";
        return new HttpReply(status, -1, "", -1, false, false, problem.getBytes(UTF_8));
    }

    private static HttpReply refusedByProxy() {
        return refusedLogin(HttpReply.PROXY_LOGIN_REQUIRED, "HTTP407", "the proxy needs a valid login");
    }

    private final class Request implements Connections.Waiter {
        final CompletableFuture<HttpReply> reply = new CompletableFuture<>();

        private final Connections turns;
        private final URI endpoint;
        private final HttpCall call;
        private final Duration timeout;
        private final Transport.@Nullable ByteSink sink;
        private volatile @Nullable HttpURLConnection current;
        private boolean sent;

        Request(Connections turns, HttpCall call, Duration timeout, Transport.@Nullable ByteSink sink) {
            this.turns = turns;
            endpoint = turns.endpoint;
            this.call = call;
            this.timeout = timeout;
            this.sink = sink;
        }

        @Override
        public void begin() {
            threads.execute(this::run);
        }

        @Override
        public void refuse(String reason) {
            reply.completeExceptionally(new TransportFailure(false, endpoint + ": " + reason));
        }

        /** From any thread. The request may be about to be sent, so it counts as sent. */
        void abort(String reason) {
            reply.completeExceptionally(new TransportFailure(true, endpoint + ": " + reason));
            HttpURLConnection connection = current;
            if (connection != null) {
                threads.execute(connection::disconnect); // which can wait for a read
            }
        }

        private void run() {
            Runnable ending;
            try {
                inFlight.add(this);
                HttpReply answer = withLogin();
                if (answer.status() == HttpReply.PROXY_LOGIN_REQUIRED) {
                    ProxyPasswords.forgetLogins();
                }
                ending = () -> reply.complete(answer);
            } catch (IOException | RuntimeException | Error failure) {
                Throwable cause = Pending.cause(failure);
                ending = () -> reply.completeExceptionally(
                        cause instanceof UncheckedIOException ? cause : TransportFailure.of(sent, endpoint, cause));
            } finally {
                inFlight.remove(this);
                turns.release(null);
            }
            ending.run();
        }

        private HttpReply withLogin() throws IOException {
            if (call.method().equals("GET") || Connections.hasTls(endpoint)) {
                return exchange(call, sink);
            }
            if (passed.contains(endpoint)) {
                HttpReply answer = exchange(call, sink);
                if (answer.status() != HttpReply.PROXY_LOGIN_REQUIRED) {
                    return answer;
                }
            }
            for (int logins = 0; logins < LOGINS_MAX && logIn(); logins++) {
                HttpReply answer = exchange(call, sink);
                if (answer.status() != HttpReply.PROXY_LOGIN_REQUIRED) {
                    return answer;
                }
            }
            return refusedByProxy();
        }

        /** Returns whether the proxy accepts it. */
        private boolean logIn() throws IOException {
            try {
                HttpReply answer = exchange(HttpCall.LIVE, null);
                if (answer.unknown()) {
                    answer = exchange(VERSION, null);
                }
                if (answer.unknown()) {
                    // The same answer to a change would leave its outcome unknown.
                    throw new IOException("the proxy answers " + answer.status());
                }
                return answer.status() != HttpReply.PROXY_LOGIN_REQUIRED;
            } finally {
                sent = false;
            }
        }

        private HttpReply exchange(HttpCall request, Transport.@Nullable ByteSink taker) throws IOException {
            HttpURLConnection connection = prepare(request);
            current = connection;
            if (closed || reply.isDone()) {
                throw new IOException("the client is closed");
            }
            try {
                connection.connect();
                if (Connections.hasTls(endpoint)) {
                    ProxyPasswords.answerNoMore(); // any further question is the node's
                }
                sent = true;
                if (connection.getDoOutput()) {
                    write(connection, request.body());
                }
                HttpReply answer = read(connection, taker);
                if (answer.status() == HttpReply.PROXY_LOGIN_REQUIRED || answer.unknown()) {
                    passed.remove(endpoint);
                } else {
                    passed.add(endpoint);
                }
                return answer;
            } catch (IOException | RuntimeException failed) {
                // A proxy that refuses a long body may close the connection before its answer can be read.
                passed.remove(endpoint);
                connection.disconnect();
                if (!sent && ProxyPasswords.hasGivenUp()) {
                    return refusedByProxy(); // the JDK reports a refused tunnel without its status
                }
                throw failed;
            } finally {
                ProxyPasswords.endRequest();
            }
        }

        private HttpURLConnection prepare(HttpCall request) throws IOException {
            HttpURLConnection connection = (HttpURLConnection)
                    endpoint.resolve(request.target()).toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls.current().sockets());
                // It is asked if the name is wrong. Any library can replace the default by one that accepts all.
                secure.setHostnameVerifier((host, session) -> {
                    String reason = "the certificate is not for " + host;
                    throw new IllegalStateException(reason, new CertificateException(reason));
                });
            }
            connection.setAuthenticator(ProxyPasswords.current());
            connection.setRequestMethod(request.method());
            connection.setInstanceFollowRedirects(false);
            connection.setUseCaches(false); // nor those of the proxy
            connection.setConnectTimeout((int) Math.min(Connections.CONNECT_MILLIS_MAX, Transport.millis(timeout)));
            connection.setReadTimeout((int) Math.min(Integer.MAX_VALUE, Transport.millis(timeout)));
            if (!request.method().equals("GET")) {
                connection.setDoOutput(true);
                connection.setFixedLengthStreamingMode(request.body().length);
                // The JDK's default is the type of a form, which nodes refuse. A call with a body has its own.
                connection.setRequestProperty("Content-Type", "application/json");
            }
            for (Map.Entry<String, String> header : request.headers().entrySet()) {
                connection.setRequestProperty(header.getKey(), HttpCall.checked(header.getKey(), header.getValue()));
            }
            return connection;
        }

        /** The JDK's writes have no timeout. */
        private void write(HttpURLConnection connection, byte[] body) throws IOException {
            try (OutputStream out = connection.getOutputStream()) {
                for (int at = 0; at < body.length; at += WRITE_PIECE_BYTES) {
                    Future<?> stalled = timer.schedule(
                            () -> abort("the proxy has taken nothing for " + Transport.millis(timeout) + " ms"),
                            timeout.toNanos(),
                            TimeUnit.NANOSECONDS);
                    try {
                        out.write(body, at, Math.min(WRITE_PIECE_BYTES, body.length - at));
                        out.flush();
                    } finally {
                        stalled.cancel(false);
                    }
                }
            }
        }

        private HttpReply read(HttpURLConnection connection, Transport.@Nullable ByteSink taker) throws IOException {
            int status = status(connection);
            if (status == HttpReply.PROXY_LOGIN_REQUIRED) {
                connection.disconnect();
                return refusedByProxy();
            }
            ReplyReader head = head(connection, status);
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                if (in == null) {
                    // The JDK drops the body of a 401 to a streamed request.
                    return status == 401
                            ? refusedLogin(status, "EAUTH", "the cluster needs a user and password, or a valid token")
                            : head.reply(HttpCall.NO_BODY);
                }
                if (taker != null && (status == 200 || status == 206)) {
                    taker.begin(head.reply(HttpCall.NO_BODY));
                    requireWhole(connection, drain(in, taker));
                    return head.reply(HttpCall.NO_BODY);
                }
                byte[] body = in.readNBytes(HttpReply.BODY_BYTES_MAX + 1);
                if (body.length > HttpReply.BODY_BYTES_MAX) {
                    throw new IOException(HttpReply.TOO_LONG);
                }
                requireWhole(connection, body.length);
                return head.reply(body);
            }
        }

        private long drain(InputStream in, Transport.ByteSink taker) throws IOException {
            long bytes = 0;
            byte[] buffer = new byte[RoundTrip.DOWNLOAD_PIECE_BYTES];
            for (int count = in.read(buffer); count >= 0 && !reply.isDone(); count = in.read(buffer)) {
                taker.take(Arrays.copyOf(buffer, count)).join();
                bytes += count;
            }
            return bytes;
        }
    }

    /** The JDK's own method hides a failure behind the status of an earlier attempt, such as the 407 before a login. */
    private static int status(HttpURLConnection connection) throws IOException {
        try {
            InputStream unused = connection.getInputStream();
        } catch (FileNotFoundException | HttpRetryException | ProtocolException refused) {
            // These stand for a status: 404, a demand for a login, and too many of them.
        } catch (IOException failed) {
            // Any other status from 400 on is a plain IOException.
            // So is a failed write, which is thrown again if no status has come.
            if (failed.getClass() != IOException.class) {
                throw failed;
            }
        }
        return connection.getResponseCode();
    }

    private static ReplyReader head(HttpURLConnection connection, int status) throws IOException {
        StringBuilder text = new StringBuilder("HTTP/1.1 " + status + " \r\n");
        for (int i = 1; connection.getHeaderFieldKey(i) != null; i++) {
            text.append(connection.getHeaderFieldKey(i) + ": " + connection.getHeaderField(i) + "\r\n");
        }
        ReplyReader head = new ReplyReader(true);
        head.read(ByteBuffer.wrap(text.append("\r\n").toString().getBytes(ISO_8859_1)));
        return head;
    }

    /** The JDK's streams don't report a connection that was closed too early. */
    private static void requireWhole(HttpURLConnection connection, long bytes) throws IOException {
        if (bytes < connection.getContentLengthLong() && connection.getResponseCode() != 304) {
            throw new EOFException("the connection was closed during the reply");
        }
    }
}
