package io.metroon.fuse.kernel;

import java.nio.ByteBuffer;

/**
 * The beginning of every request.
 *
 * @param unique the number that its reply must have
 */
record Header(Opcode opcode, long unique, long node, Caller caller) {
    static final int BYTES = 40;

    /** Reads it, and leaves the position behind it. */
    static Header of(ByteBuffer request) {
        request.position(BYTES);
        return new Header(
                Opcode.of(request.getInt(4)),
                request.getLong(8),
                request.getLong(16),
                new Caller(request.getInt(24), request.getInt(28), request.getInt(32)));
    }

    /** Whether a process that has crashed had read this request. The kernel then sets the highest bit. */
    boolean isResent() {
        return unique < 0;
    }
}
