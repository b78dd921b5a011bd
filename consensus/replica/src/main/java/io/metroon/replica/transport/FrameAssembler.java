package io.metroon.replica.transport;

import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/** Splits a stream of bytes into frames, each preceded by its length in four bytes, big-endian. On one event loop. */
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
    boolean take(Buffer arrived) {
        int at = 0;
        while (at < arrived.length()) {
            if (length < 0) {
                at = takeLength(arrived, at);
                if (length > bytesMax || (length >= 0 && length < PeerCodec.HEADER_BYTES)) {
                    return false;
                }
            } else {
                at = takeBody(arrived, at);
            }
        }
        return true;
    }

    /** Whether a part of a frame has arrived. */
    boolean isWithinFrame() {
        return length >= 0;
    }

    private int takeLength(Buffer arrived, int from) {
        int at = from;
        while (filled < LENGTH_BYTES && at < arrived.length()) {
            lengthSoFar = lengthSoFar << 8 | arrived.getUnsignedByte(at++);
            filled++;
        }
        if (filled == LENGTH_BYTES) {
            length = lengthSoFar < 0 ? Integer.MAX_VALUE : lengthSoFar;
            frame = length <= bytesMax ? new byte[length] : frame;
            filled = 0;
        }
        return at;
    }

    private int takeBody(Buffer arrived, int from) {
        int count = Math.min(length - filled, arrived.length() - from);
        arrived.getBytes(from, from + count, frame, filled);
        filled += count;
        if (filled == length) {
            byte[] whole = frame;
            length = -1;
            filled = 0;
            lengthSoFar = 0;
            onFrame.accept(whole);
        }
        return from + count;
    }
}
