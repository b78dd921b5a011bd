package io.metroon.namespace.model;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;

/**
 * An advisory lock on bytes of a file, as of fcntl(2) and flock(2). It restricts only other such locks.
 *
 * @param owner tells the holders within one lease apart. The locks of one owner never conflict: they replace each other
 * @param flock whether it is of flock(2). The two kinds don't see each other
 * @param start the first byte
 * @param end the last byte; {@link Long#MAX_VALUE} for all
 * @param pid of the holder on its machine, for those whom the lock keeps out
 */
public record RangeLock(long owner, boolean flock, Type type, long start, long end, int pid) {
    /** What it allows others. */
    public enum Type {
        /** Releases the range. */
        NONE,
        SHARED,
        EXCLUSIVE
    }

    /** The same lock on other bytes. */
    public RangeLock on(long first, long last) {
        return new RangeLock(owner, flock, type, first, last, pid);
    }

    /** Writes it into a row. */
    public void write(ByteWriter out) {
        out.int64(owner)
                .bool(flock)
                .bool(type == Type.EXCLUSIVE)
                .varint(start)
                .varint(end)
                .int32(pid);
    }

    /** Reads a lock that is held. */
    public static RangeLock read(ByteReader in) {
        return new RangeLock(
                in.int64(), in.bool(), in.bool() ? Type.EXCLUSIVE : Type.SHARED, in.varint(), in.varint(), in.int32());
    }
}
