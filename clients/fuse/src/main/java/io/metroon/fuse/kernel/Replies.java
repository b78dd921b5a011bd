package io.metroon.fuse.kernel;

import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Space;
import io.metroon.fuse.kernel.Operations.Status;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Writes the structures of {@code linux/fuse.h} that go to the kernel. */
final class Replies {
    static final int HEADER_BYTES = 16;

    private static final int ENTRY_BYTES = 128;
    private static final int DIRENT_BYTES = 24;
    private static final byte[] ZEROS = new byte[ENTRY_BYTES];
    private static final int BLOCK_BYTES = 4096;
    /** What stat(2) suggests for reads and writes. The C library sizes its buffers by it. */
    private static final int PREFERRED_BYTES = 128 << 10;

    private static final int FOPEN_DIRECT_IO = 1;
    private static final int FOPEN_KEEP_CACHE = 1 << 1;

    private Replies() {}

    /** Empties the buffer, and leaves room for the header. */
    static ByteBuffer begin(ByteBuffer out) {
        return out.clear().position(HEADER_BYTES);
    }

    /** Writes the header. The code is 0, a negative errno or, with 0 as {@code unique}, that of a notification. */
    static void end(ByteBuffer out, long unique, int code) {
        out.putInt(0, out.position()).putInt(4, code).putLong(8, unique);
    }

    static void error(ByteBuffer out, long unique, Errno errno) {
        end(begin(out), unique, -errno.number);
    }

    static void entry(ByteBuffer out, Entry entry) {
        // The generation is 0, since no two entries get the same number.
        out.putLong(entry.node()).putLong(0);
        out.putLong(entry.seconds()).putLong(entry.status().seconds()).putLong(0);
        attributes(out, entry.status());
    }

    static void status(ByteBuffer out, Status status) {
        attributes(out.putLong(status.seconds()).putLong(0), status);
    }

    private static void attributes(ByteBuffer out, Status status) {
        out.putLong(status.inode()).putLong(status.size()).putLong(status.blocks());
        Instant atime = status.atime();
        Instant mtime = status.mtime();
        Instant ctime = status.ctime();
        out.putLong(atime.getEpochSecond()).putLong(mtime.getEpochSecond()).putLong(ctime.getEpochSecond());
        out.putInt(atime.getNano()).putInt(mtime.getNano()).putInt(ctime.getNano());
        out.putInt(status.mode()).putInt(status.links()).putInt(status.uid()).putInt(status.gid());
        out.putInt(status.device()).putInt(PREFERRED_BYTES).putInt(0);
    }

    static void opened(ByteBuffer out, Opened opened) {
        int flags = (opened.direct() ? FOPEN_DIRECT_IO : 0) | (opened.keepsPages() ? FOPEN_KEEP_CACHE : 0);
        out.putLong(opened.handle()).putInt(flags).putInt(0);
    }

    static void lock(ByteBuffer out, Lock lock) {
        int type = switch (lock.type()) {
            case SHARED -> 0;
            case EXCLUSIVE -> 1;
            case NONE -> 2;
        };
        out.putLong(lock.start()).putLong(lock.end()).putInt(type).putInt(lock.pid());
    }

    static void space(ByteBuffer out, Space space) {
        long free = space.freeBytes() / BLOCK_BYTES;
        out.putLong(space.bytes() / BLOCK_BYTES).putLong(free).putLong(free);
        out.putLong(space.entries()).putLong(space.freeEntries());
        out.putInt(BLOCK_BYTES).putInt(space.nameBytesMax()).putInt(BLOCK_BYTES).put(ZEROS, 0, 28);
    }

    /** The value of an extended attribute or a list of names; only its length if the program has given no room. */
    static void sized(ByteBuffer out, byte[] value, int room) {
        if (room == 0) {
            out.putInt(value.length).putInt(0);
        } else if (value.length > room) {
            throw Errno.ERANGE.exception();
        } else {
            out.put(value);
        }
    }

    /** Entries of a directory, up to the limit of the buffer. */
    record Dirents(ByteBuffer out, boolean takesEntries) implements Operations.Listing {
        @Override
        public boolean fits(int nameBytes) {
            return (takesEntries ? ENTRY_BYTES : 0) + DIRENT_BYTES + nameBytes + (-nameBytes & 7) <= out.remaining();
        }

        @Override
        public void add(byte[] name, long inode, int mode, long next, @Nullable Entry entry) {
            if (entry != null) {
                entry(out, entry);
            } else if (takesEntries) {
                out.put(ZEROS);
            }
            out.putLong(inode).putLong(next).putInt(name.length).putInt(mode >> 12);
            out.put(name).put(ZEROS, 0, -name.length & 7);
        }
    }
}
