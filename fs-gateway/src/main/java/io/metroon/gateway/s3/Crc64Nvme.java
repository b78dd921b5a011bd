package io.metroon.gateway.s3;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Checksum;

/** CRC-64/NVME, eight bytes at a time. The JDK lacks it, and AWS's SDK needs a native library for it. */
final class Crc64Nvme implements Checksum {
    static final long POLYNOMIAL = 0x9a6c9329ac4bc9b5L;

    /** Entry {@code 256 * n + b} is the remainder of the byte {@code b} followed by {@code n} zeros. */
    private static final long[] TABLE = new long[8 * 256];

    private long state = -1;

    static {
        for (int at = 0; at < TABLE.length; at++) {
            long remainder = at < 256 ? at : TABLE[at - 256];
            for (int bit = 0; bit < 8; bit++) {
                remainder = (remainder >>> 1) ^ ((remainder & 1) * POLYNOMIAL);
            }
            TABLE[at] = remainder;
        }
    }

    @Override
    public void update(int value) {
        state = TABLE[(int) (state ^ value) & 0xFF] ^ (state >>> 8);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() >= 8) {
            long word = state ^ in.getLong();
            long next = 0;
            for (int at = 0; at < 8; at++) {
                next ^= TABLE[256 * (7 - at) + ((int) (word >>> (8 * at)) & 0xFF)];
            }
            state = next;
        }
        while (in.hasRemaining()) {
            update(in.get());
        }
    }

    @Override
    public long getValue() {
        return ~state;
    }

    @Override
    public void reset() {
        state = -1;
    }
}
