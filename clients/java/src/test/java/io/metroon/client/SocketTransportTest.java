package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The test plays the server, byte by byte. Each test begins with one idle connection, which is all that the transport may have. */
@Isolated("counts the native buffers of the process")
@Timeout(60)
class SocketTransportTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final HttpCall GET = HttpCall.get("/", Map.of());
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final URI node = URI.create("http://127.0.0.1:" + listener.getLocalPort());
    private final Transport transport = Transport.open(true, 1, Tls.USUAL);
    private final ExecutorService caller = Executors.newSingleThreadExecutor();
    private Socket server = new Socket();

    SocketTransportTest() throws IOException {}

    @BeforeEach
    void connect() throws IOException {
        CompletableFuture<HttpReply> first = transport.send(node, GET, LONG);
        server = listener.accept();
        answer(OK);
        assertThat(first.join().body()).asString().isEqualTo("ok");
    }

    @AfterEach
    void close() throws IOException {
        transport.close();
        caller.shutdownNow();
        server.close();
        listener.close();
    }

    private String readHead() throws IOException {
        InputStream in = server.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readNBytes(1)[0]);
        }
        return head.toString();
    }

    private void write(String text) throws IOException {
        server.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private void answer(String text) throws IOException {
        String unused = readHead();
        write(text);
    }

    private static TransportFailure failureOf(CompletableFuture<HttpReply> reply) {
        return (TransportFailure)
                reply.handle((none, failure) -> Pending.cause(failure)).join();
    }

    @Test
    void aRequestForWhichNoThreadCanBeStarted_isSentWhenOneCan() throws Exception {
        AtomicInteger refusals = new AtomicInteger();
        ThreadFactory limited = task -> {
            if (refusals.getAndDecrement() > 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return SocketTransport.thread(task);
        };
        try (Transport fresh = new SocketTransport(true, 1, Tls.USUAL, () -> null, limited)) {
            refusals.set(3);
            CompletableFuture<HttpReply> reply = fresh.send(node, GET, LONG);

            server.close();
            server = listener.accept();
            answer(OK);

            assertThat(reply.join().body()).asString().isEqualTo("ok");
        }
    }

    @Test
    void aCallerThatWaits_opensANearConnectionItself() throws Exception {
        try (Transport fresh = Transport.open(true, 1, Tls.USUAL)) {
            Future<Boolean> own = caller.submit(() -> Thread.currentThread()
                    .equals(CallingThread.run(
                                    () -> fresh.send(node, GET, LONG).thenApply(reply -> Thread.currentThread()))
                            .join()));

            server.close();
            server = listener.accept();
            answer(OK);

            assertThat(own.get()).isTrue();
        }
    }

    @Test
    void aCallerThatWaits_readsItsReplyItself() throws Exception {
        Future<Boolean> own = caller.submit(() -> Thread.currentThread()
                .equals(CallingThread.run(
                                () -> transport.send(node, GET, LONG).thenApply(reply -> Thread.currentThread()))
                        .join()));

        answer(OK);

        assertThat(own.get()).isTrue();
    }

    @Test
    void manyCallers_keepNoNativeMemoryOfTheirOwn() throws Exception {
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findAny()
                .orElseThrow();
        int count = 200;
        long before = direct.getCount();
        // It starts a thread for each of its first tasks, and keeps them.
        ExecutorService callers = Executors.newFixedThreadPool(count);
        try {
            for (int i = 0; i < count; i++) {
                Future<HttpReply> reply = callers.submit(() ->
                        CallingThread.run(() -> transport.send(node, GET, LONG)).join());
                answer(OK);
                assertThat(reply.get().body()).asString().isEqualTo("ok");
            }

            assertThat(direct.getCount() - before).isLessThan(count / 2);
        } finally {
            callers.shutdownNow();
        }
    }

    @Test
    void anInterrupt_freesTheCaller_andTheRestOfTheReplyIsStillRead() throws Exception {
        Thread thread = caller.submit(Thread::currentThread).get();
        Future<List<CompletableFuture<HttpReply>>> left =
                caller.submit(() -> List.of(CallingThread.run(() -> transport.send(node, GET, LONG))));
        answer(OK.substring(0, 20));

        thread.interrupt();
        CompletableFuture<HttpReply> reply = left.get().get(0);
        write(OK.substring(20));

        assertThat(reply.join().body()).asString().isEqualTo("ok");
    }

    @Test
    void aCaller_leavesARequest_whenItsCallEndsOtherwise() throws Exception {
        CompletableFuture<Void> call = new CompletableFuture<>();
        Future<List<CompletableFuture<HttpReply>>> left =
                caller.submit(() -> List.of(CallingThread.run(() -> transport.send(node, GET, LONG), aside -> call)));
        String unused = readHead();

        call.complete(null);
        CompletableFuture<HttpReply> reply = left.get().get(0);
        write(OK);

        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void aConnectionThatTheNodeHasClosed_carriesNoRequest() throws IOException {
        server.close();

        CompletableFuture<HttpReply> reply = transport.send(node, GET, LONG);
        server = listener.accept();
        answer(OK);

        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void afterAnIdleConnectionWasResetAtItsUse_theOthersCarryNoRequest() throws IOException {
        try (Transport fresh = Transport.open(true, 2, Tls.USUAL)) {
            CompletableFuture<HttpReply> first = fresh.send(node, GET, LONG);
            try (Socket older = listener.accept()) {
                CompletableFuture<HttpReply> second = fresh.send(node, GET, LONG);
                try (Socket newer = listener.accept()) {
                    server.close();
                    server = older;
                    answer(OK);
                    first.join();
                    server = newer;
                    answer(OK);
                    second.join();
                    CompletableFuture<HttpReply> lost = fresh.send(node, GET, LONG);
                    String unused = readHead();
                    server.close();
                    assertThat(failureOf(lost).sent()).isTrue();
                }

                older.setSoTimeout(10_000);
                assertThat(older.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void aRefusal_isRead_whileTheBodyIsStillBeingWritten() throws IOException {
        HttpCall large = new HttpCall("PUT", "/", Map.of(), new byte[32 << 20], "key");
        CompletableFuture<HttpReply> reply = transport.send(node, large, LONG);

        answer("HTTP/1.1 503 Busy\r\nRetry-After: 2\r\nContent-Length: 0\r\n\r\n");

        assertThat(reply.join().retryAfterMillis()).isEqualTo(2_000);
        CompletableFuture<HttpReply> next = transport.send(node, GET, LONG);
        server.close();
        server = listener.accept();
        answer(OK);
        assertThat(next.join().status()).isEqualTo(200);
    }

    @Test
    void requests_waitForAConnection_inOrder_andNoLongerThanTheirTimeout() throws IOException {
        CompletableFuture<HttpReply> first = transport.send(node, GET, LONG);
        CompletableFuture<HttpReply> hasty = transport.send(node, GET, Duration.ofMillis(1));
        CompletableFuture<HttpReply> second = transport.send(node, HttpCall.get("/second", Map.of()), LONG);
        CompletableFuture<HttpReply> third = transport.send(node, GET, LONG);

        assertThat(failureOf(hasty).sent()).isFalse();
        answer(OK);
        assertThat(first.join().status()).isEqualTo(200);
        assertThat(readHead()).startsWith("GET /second ");

        transport.close();
        assertThat(failureOf(second).sent()).isTrue();
        assertThat(failureOf(third).sent()).isFalse();
    }

    @Test
    void aSilentNode_failsTheRequest_asOneThatMayHaveArrived() {
        assertThat(failureOf(transport.send(node, GET, Duration.ofMillis(20))).sent())
                .isTrue();
    }

    @Test
    void aHeaderWithALineBreak_isNotSent() {
        HttpCall call = HttpCall.get("/", Map.of("Metroon-Lock-Token", "a\r\nOther: b"));

        assertThat(failureOf(transport.send(node, call, LONG)).sent()).isFalse();
    }

    @Test
    void aReply_mayComeInPiecesOfAnySize_butNotInPart() throws IOException {
        byte[] bytes = """
                HTTP/1.1 100 Continue

                HTTP/1.1 201 Created
                metroon-REVISION:  7
                Transfer-Encoding: chunked

                2;x=y
                ab
                A
                0123456789
                0
                Sum: 1

                """.replace("\n", "\r\n").getBytes(ISO_8859_1);
        for (int piece = 1; piece <= bytes.length; piece++) {
            ReplyReader reader = new ReplyReader(false);
            for (int at = 0; at < bytes.length; at += piece) {
                assertThatThrownBy(reader::readEnd).isInstanceOf(IOException.class);
                reader.read(ByteBuffer.wrap(bytes, at, Math.min(piece, bytes.length - at)));
            }

            HttpReply reply = reader.reply(reader.takeBody());
            assertThat(reader.isComplete() && reader.keepsConnection()).isTrue();
            assertThat(reply.status()).isEqualTo(201);
            assertThat(reply.revision()).isEqualTo(7);
            assertThat(reply.body()).asString().isEqualTo("ab0123456789");
        }
    }
}
