package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** There is room for 1,000 bytes on the wire. */
final class PendingHeadsTest {
    private static final String BEGUN = "GET / HTTP/1.1\r\nCookie: " + "c".repeat(600) + "\r\n";
    private static final String WHOLE = BEGUN + "\r\n";

    private final PendingHeads heads = new PendingHeads(1_000L * PendingHeads.WIRE_TO_HEAP);

    @Test
    void theOldestIncompleteHead_losesItsConnection() {
        EmbeddedChannel complete = connect(BEGUN, "\r\n");
        EmbeddedChannel oldest = connect(BEGUN);
        EmbeddedChannel newest = connect(BEGUN);

        assertThat(complete.isOpen()).isTrue();
        assertThat(oldest.isOpen()).isFalse();
        assertThat(newest.isOpen()).isTrue();
    }

    @Test
    void aHeadThatBeginsWithTheEndOfAnother_counts() {
        EmbeddedChannel first = connect(BEGUN, "\r\n" + BEGUN);
        connect(BEGUN);

        assertThat(first.isOpen()).isFalse();
    }

    @Test
    void pipelinedHeads_countUntilTheyAreServed() {
        EmbeddedChannel served = connect(WHOLE, WHOLE);
        served.writeOutbound(LastHttpContent.EMPTY_LAST_CONTENT);
        EmbeddedChannel waiting = connect(WHOLE, WHOLE);
        connect(BEGUN);

        assertThat(served.isOpen()).isTrue();
        assertThat(waiting.isOpen()).isFalse();
    }

    @Test
    void bodiesAndClosedConnections_dontCount() {
        EmbeddedChannel upload = connect("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (int i = 0; i < 1_000; i++) {
            send(upload, "800\r\n" + "x".repeat(0x800) + "\r\n");
        }
        connect(BEGUN).finishAndReleaseAll();
        connect(BEGUN);

        assertThat(upload.isOpen()).isTrue();
        upload.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 100_000})
    void unfinishedHeaderBlocksOfHttp2_count(int readBytes) {
        EmbeddedChannel complete = connectHttp2(readBytes, frame(1, 0, 9_000), frame(9, 4, 0), frame(0, 0, 16_000));
        EmbeddedChannel oldest = connectHttp2(readBytes, frame(1, 4, 10), frame(1, 0, 5_000), frame(9, 0, 4_000));
        EmbeddedChannel newest = connectHttp2(readBytes, frame(1, 0, 9_000));

        assertThat(complete.isOpen()).isTrue();
        assertThat(oldest.isOpen()).isFalse();
        assertThat(newest.isOpen()).isTrue();
    }

    private static ByteBuf frame(int type, int flags, int bytes) {
        return Unpooled.buffer()
                .writeMedium(bytes)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(1)
                .writeZero(bytes);
    }

    private EmbeddedChannel connectHttp2(int readBytes, ByteBuf... frames) {
        EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        heads.watch(connection);
        send(connection, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        for (ByteBuf all = Unpooled.copiedBuffer(frames); all.isReadable(); ) {
            connection.writeInbound(all.readRetainedSlice(Math.min(readBytes, all.readableBytes())));
        }
        return connection;
    }

    private EmbeddedChannel connect(String... reads) {
        EmbeddedChannel connection = new EmbeddedChannel(new HttpRequestDecoder(), new ChannelInboundHandlerAdapter());
        heads.watch(connection);
        for (String read : reads) {
            send(connection, read);
        }
        return connection;
    }

    private static void send(EmbeddedChannel connection, String read) {
        connection.writeInbound(Unpooled.copiedBuffer(read, StandardCharsets.US_ASCII));
    }
}
