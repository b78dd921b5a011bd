package io.metroon.node;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;

/**
 * Follows the frames that a client of HTTP/2 sends (RFC 9113, section 4), to tell how much of an unfinished header block Netty holds.
 * For one connection.
 */
final class HeaderBlocks {
    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

    private final ByteBuffer header = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH);
    private int prefaceRead;

    /** Whether the bytes didn't begin with the preface, so that any of them may belong to a block. */
    private boolean lost;

    private int payloadLeft;
    private boolean inBlock;
    private boolean endsBlock;
    private long unfinished;

    /** Looks at the next bytes of the connection, without consuming them. */
    void read(ByteBuf bytes) {
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
            if (lost) {
                unfinished += bytes.writerIndex() - at;
                return;
            } else if (prefaceRead < PREFACE.readableBytes()) {
                lost = bytes.getByte(at++) != PREFACE.getByte(prefaceRead++);
            } else if (payloadLeft > 0) {
                int count = Math.min(payloadLeft, bytes.writerIndex() - at);
                at += count;
                payloadLeft -= count;
                unfinished += inBlock ? count : 0;
            } else if (!header.put(bytes.getByte(at++)).hasRemaining()) {
                payloadLeft = header.clear().getInt(0) >>> Byte.SIZE;
                inBlock = header.get(3) == Http2FrameTypes.HEADERS || header.get(3) == Http2FrameTypes.CONTINUATION;
                endsBlock = inBlock && (header.get(4) & Http2Flags.END_HEADERS) != 0;
            }
            if (endsBlock && payloadLeft == 0) {
                unfinished = 0;
            }
        }
    }

    /** The bytes of the block that has begun and not ended. */
    long unfinishedBytes() {
        return unfinished;
    }
}
