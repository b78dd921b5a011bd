package io.metroon.replica.transport;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Splits a stream of bytes into frames, each preceded by its length in four bytes, big-endian. For one thread at a time. */
final class FrameAssembler {
    /** The longest frame; messages of the core are always shorter. */
    static final int FRAME_BYTES_MAX = 16 << 20;

    /** The longest frame before the peer has sent its hello. */
    static final int HELLO_BYTES_MAX = 8 << 10;

    static final int LENGTH_BYTES = 4;

    private final Consumer<byte[]> onFrame;
    private byte[] frame = {};
    private int length = -1;
    private int filled;
    private int lengthSoFar;
    private int bytesMax = HELLO_BYTES_MAX;

    /** Accepts frames of at most {@link #HELLO_BYTES_MAX}. */
    FrameAssembler(Consumer<byte[]> onFrame) {
        this.onFrame = onFrame;
    }

    /** From the next frame on, accepts frames of at most {@link #FRAME_BYTES_MAX}. */
    void trust() {
        bytesMax = FRAME_BYTES_MAX;
    }

    /**
     * Takes received bytes.
     *
     * @return false if the length of a frame is out of bounds; the connection must then be closed
     */
    boolean take(ByteBuffer arrived) {
        while (arrived.hasRemaining()) {
            if (length < 0) {
                takeLength(arrived);
                if (length > bytesMax || (length >= 0 && length < PeerCodec.HEADER_BYTES)) {
                    return false;
                }
            } else {
                takeBody(arrived);
            }
        }
        return true;
    }

    /** The same for a buffer of Vert.x. */
    boolean take(Buffer arrived) {
        return take(((BufferInternal) arrived).getByteBuf().nioBuffer());
    }

    /** Whether a part of a frame has arrived. */
    boolean isWithinFrame() {
        return length >= 0;
    }

    private void takeLength(ByteBuffer arrived) {
        while (filled < LENGTH_BYTES && arrived.hasRemaining()) {
            lengthSoFar = lengthSoFar << 8 | Byte.toUnsignedInt(arrived.get());
            filled++;
        }
        if (filled == LENGTH_BYTES) {
            length = lengthSoFar < 0 ? Integer.MAX_VALUE : lengthSoFar;
            frame = length <= bytesMax ? new byte[length] : frame;
            filled = 0;
        }
    }

    private void takeBody(ByteBuffer arrived) {
        int count = Math.min(length - filled, arrived.remaining());
        arrived.get(frame, filled, count);
        filled += count;
        if (filled == length) {
            byte[] whole = frame;
            length = -1;
            filled = 0;
            lengthSoFar = 0;
            onFrame.accept(whole);
        }
    }
}
