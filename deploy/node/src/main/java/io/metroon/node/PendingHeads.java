package io.metroon.node;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the heap for request heads that the gateway has not seen yet: incomplete ones, and those that are pipelined behind
 * another request. When they take too much, the connection that has had one for the longest time is closed. A head that arrives in one
 * piece is never charged here. Thread-safe.
 *
 * <p>Netty's decoder doesn't tell what it holds. So one handler counts the bytes that go in, and another those that come out.
 *
 * <p>A closed connection frees its head only after the event loop has read from all other connections, which may bring further heads. So
 * while closed connections hold more than the limit, a large read closes its connection before it is decoded.
 */
final class PendingHeads {
    private static final Logger LOG = LoggerFactory.getLogger(PendingHeads.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Four bytes can be a header field, which is three objects. */
    static final int WIRE_TO_HEAP = 32;

    private static final int SMALL_READ_BYTES_MAX = 512;

    private final long heapBytesMax;
    /** Oldest first. */
    private final Map<Meter, Long> charges = new LinkedHashMap<>();

    /** Of the connections that were closed here, and are not freed yet. */
    private final AtomicLong evictedBytes = new AtomicLong();

    private long heapBytes;
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    PendingHeads(long heapBytesMax) {
        this.heapBytesMax = heapBytesMax;
    }

    /** Charges the heads of a connection that was just accepted. */
    void watch(Channel connection) {

        // Vert.x adds its handlers later, and that of TLS before the first read.
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ChannelPipeline pipeline = context.pipeline();
                ChannelHandlerContext tls = pipeline.context(SslHandler.class);
                pipeline.addAfter((tls == null ? context : tls).name(), null, new Meter(connection));
                pipeline.remove(this);
                pipeline.fireChannelRead(message);
            }
        });
    }

    /** Sets the charge of a connection, and returns the connections to close. */
    private synchronized List<Channel> charge(Meter meter, long bytes) {
        if (meter.evicted > 0) {
            return List.of();
        }
        Long before = bytes == 0 ? charges.remove(meter) : charges.put(meter, bytes);
        heapBytes += bytes - (before == null ? 0 : before);
        List<Channel> evicted = new ArrayList<>();
        for (Iterator<Map.Entry<Meter, Long>> all = charges.entrySet().iterator(); heapBytes > heapBytesMax; ) {
            Map.Entry<Meter, Long> oldest = all.next();
            heapBytes -= oldest.getValue();
            evictedBytes.addAndGet(oldest.getValue());
            oldest.getKey().evicted = oldest.getValue();
            evicted.add(oldest.getKey().connection);
            all.remove();
        }
        if (!evicted.isEmpty() && System.nanoTime() - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "Incomplete and pipelined requests take too much memory: closed the connection from {}",
                    evicted.get(0).remoteAddress());
        }
        return evicted;
    }

    private synchronized void free(Meter meter) {
        List<Channel> unused = charge(meter, 0);
        evictedBytes.addAndGet(-meter.evicted);
    }

    /** The size on the wire, with the usual white space. */
    private static long wireBytes(HttpRequest head) {
        long bytes = (long) head.method().name().length() + head.uri().length() + "  HTTP/1.1\r\n\r\n".length();
        for (var fields = head.headers().iteratorCharSequence(); fields.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> field = fields.next();
            bytes += field.getKey().length() + field.getValue().length() + ": \r\n".length();
        }
        return bytes;
    }

    /** Stands before the decoder of one connection, and adds a handler behind it. Counts bytes on the wire. */
    private final class Meter extends ChannelInboundHandlerAdapter {
        private final Channel connection;
        /** The charge at which the connection was closed; otherwise 0. */
        private volatile long evicted;

        private boolean started;
        /** In the decoder. */
        private long undecoded;
        /** Decoded, and waiting in Vert.x for the response to an earlier request. */
        private long pipelined;

        /** The part of {@link #undecoded} that came before the current read. */
        private long earlier;

        private int unanswered;
        private long charged;

        /** Null while the connection speaks HTTP/1. */
        private @Nullable HeaderBlocks blocks;

        Meter(Channel connection) {
            this.connection = connection;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            int read = message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
            if (!connection.isOpen() || (read > SMALL_READ_BYTES_MAX && evictedBytes.get() > heapBytesMax)) {
                ReferenceCountUtil.release(message);
                var unused = connection.close();
                return;
            }
            if (!started) {
                started = true;
                context.pipeline().addBefore(context.pipeline().lastContext().name(), null, new Decoded());
            }
            earlier = undecoded;
            undecoded += read;
            if (message instanceof ByteBuf bytes && !isHttp1()) {
                blocks = blocks == null ? new HeaderBlocks() : blocks;
                blocks.read(bytes);
            }
            context.fireChannelRead(message);
            // The first bytes decide the version, and a request may upgrade it.
            if (isHttp1()) {
                blocks = null;
            } else {
                undecoded = 0;
            }
            update();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            free(this);
        }

        private boolean isHttp1() {
            return connection.pipeline().get(HttpRequestDecoder.class) != null;
        }

        private void update() {
            // HTTP/2 builds the objects of a head only when it is complete, but its buffer grows by doubling.
            long bytes = WIRE_TO_HEAP * (undecoded + pipelined) + (blocks == null ? 0 : 2 * blocks.unfinishedBytes());
            if (bytes != charged && connection.isOpen()) {
                charged = bytes;
                for (Channel oldest : charge(this, bytes)) {
                    var unused = oldest.close();
                }
            }
        }

        private final class Decoded extends ChannelDuplexHandler {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (evicted > 0) {
                    // The decoder reports the incomplete head, and an answer to it would keep it longer.
                    ReferenceCountUtil.release(message);
                    return;
                }
                if (message instanceof HttpObject) {
                    long bytes =
                            message instanceof HttpContent part ? part.content().readableBytes() : 0;
                    if (message instanceof HttpRequest head) {
                        bytes += wireBytes(head);
                        unanswered++;
                    }
                    // Before a part of a body, earlier reads have left only the framing of chunks, which must not add
                    // up.
                    undecoded -= message instanceof HttpRequest ? 0 : Math.min(undecoded, earlier);
                    earlier = 0;
                    undecoded = Math.max(0, undecoded - bytes);
                    pipelined += unanswered > 1 ? bytes : 0;
                }
                context.fireChannelRead(message);
            }

            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                boolean interim = message instanceof HttpResponse response
                        && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
                if (message instanceof LastHttpContent && !interim && --unanswered <= 1 && pipelined > 0) {
                    pipelined = 0;
                    update();
                }
                var unused = context.write(message, promise);
            }
        }
    }
}
