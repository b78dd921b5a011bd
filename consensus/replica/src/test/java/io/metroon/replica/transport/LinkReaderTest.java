package io.metroon.replica.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The moment at which a connection with TLS leaves its event loop. */
@Tag("full")
@Tag("logins")
@ExtendWith(VertxExtension.class)
class LinkReaderTest {
    private final Queue<String> texts = new ConcurrentLinkedQueue<>();
    private final Semaphore permits = new Semaphore(1);

    /** Fields, since Vert.x closes what nobody refers to. */
    private NetServer server;

    private NetClient client;
    private NetSocket sending;
    private ChannelHandlerContext receiving;
    private LinkReader reader;

    @BeforeEach
    void connect(Vertx vertx, @TempDir Path root) throws IOException {
        Authority authority = new Authority(root);
        var _ = authority.create(Life.OF_AUTHORITY);
        var _ = authority.issue(
                "node", Subject.server("node", "metroon:0/1", List.of("a.example")), Life.OF_CERTIFICATE);
        PemKeyCertOptions key = new PemKeyCertOptions()
                .setCertPath(root.resolve("node.crt").toString())
                .setKeyPath(root.resolve("node.key").toString());
        CompletableFuture<Accepted> accepted = new CompletableFuture<>();
        server = vertx.createNetServer(new NetServerOptions().setSsl(true).setKeyCertOptions(key))
                .connectHandler(socket -> accepted.complete(new Accepted(socket, new LinkReader(socket, this::note))));
        int port = server.listen(0, "127.0.0.1").await().actualPort();
        client = vertx.createNetClient(
                new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm(""));
        sending = client.connect(port, "127.0.0.1").await();
        reader = accepted.orTimeout(20, TimeUnit.SECONDS).join().reader();
        receiving = ((NetSocketInternal) accepted.join().socket()).channelHandlerContext();
    }

    private record Accepted(NetSocket socket, LinkReader reader) {}

    private void note(ByteBuffer bytes) {
        texts.add(StandardCharsets.UTF_8.decode(bytes) + " by "
                + Thread.currentThread().getName());
    }

    private void startThread(ThreadFactory threads) {
        receiving.executor().submit(() -> reader.startThread(threads, permits)).syncUninterruptibly();
    }

    @Test
    void aRecordThatHasBegunOnTheEventLoop_isEndedByTheThread() {
        int held = 5;
        CompletableFuture<ByteBuf> rest = new CompletableFuture<>();
        var pipeline = ((NetSocketInternal) sending).channelHandlerContext().pipeline();
        pipeline.addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ByteBuf record = (ByteBuf) message;
                var _ = context.write(record.readRetainedSlice(record.readableBytes() - held), promise);
                context.pipeline().remove(this);
                rest.complete(record);
            }
        });
        CompletableFuture<Void> begun = new CompletableFuture<>();
        receiving.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                context.fireChannelRead(message);
                begun.complete(null);
            }
        });
        sending.write("split").await();
        begun.orTimeout(20, TimeUnit.SECONDS).join();

        startThread(Thread.ofPlatform().daemon().name("own").factory());
        await().until(() -> !receiving.channel().isRegistered());
        var _ = pipeline.firstContext().writeAndFlush(rest.join());

        await().until(() -> texts.contains("split by own"));
    }

    @Test
    void withoutAThread_theEventLoopGoesOn() {
        startThread(_ -> {
            throw new OutOfMemoryError("unable to create native thread");
        });

        sending.write("still").await();

        await().until(() -> !texts.isEmpty());
        assertThat(texts).singleElement().asString().startsWith("still by vert.x-eventloop");
        assertThat(permits.availablePermits()).isEqualTo(1);
    }
}
