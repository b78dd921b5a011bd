package io.metroon.fuse.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What the kernel and this side have agreed on in INIT.
 *
 * <p>The kernel's write-back cache stays off: with it the kernel would decide sizes and offsets of appends, which other
 * machines change too.
 *
 * @param minor the kernel's version of the protocol, after "7."
 */
record Handshake(int minor, int readAhead, long flags) {
    static final int TRANSFER_BYTES_MAX = 1 << 20;

    private static final int MAJOR = 7;
    /** Linux 4.20. */
    private static final int MINOR_MIN = 28;

    private static final int MINOR = 45;
    private static final int PAGE_BYTES_MIN = 4096;
    private static final int BACKGROUND_MAX = 16;

    private static final long ASYNC_READ = 1L;
    private static final long POSIX_LOCKS = 1L << 1;
    private static final long ATOMIC_O_TRUNC = 1L << 3;
    private static final long EXPORT_SUPPORT = 1L << 4;
    private static final long BIG_WRITES = 1L << 5;
    private static final long DONT_MASK = 1L << 6;
    private static final long FLOCK_LOCKS = 1L << 10;
    private static final long DO_READDIRPLUS = 1L << 13;
    private static final long PARALLEL_DIROPS = 1L << 18;
    private static final long POSIX_ACL = 1L << 20;
    private static final long MAX_PAGES = 1L << 22;
    private static final long CACHE_SYMLINKS = 1L << 23;
    /** Without it, the kernel asks for security.capability before each write. */
    private static final long HANDLE_KILLPRIV_V2 = 1L << 28;

    private static final long SETXATTR_EXT = 1L << 29;
    private static final long INIT_EXT = 1L << 30;
    private static final long HAS_EXPIRE_ONLY = 1L << 35;
    private static final long DIRECT_IO_ALLOW_MMAP = 1L << 36;
    private static final long HAS_RESEND = 1L << 39;
    /** Offered from FUSE 7.47 on, and only honoured for root. */
    private static final long HAS_SYNCFS = 1L << 44;

    private static final long WANTED = ASYNC_READ
            | POSIX_LOCKS
            | ATOMIC_O_TRUNC
            | EXPORT_SUPPORT
            | BIG_WRITES
            | DONT_MASK
            | FLOCK_LOCKS
            | DO_READDIRPLUS
            | PARALLEL_DIROPS
            | MAX_PAGES
            | CACHE_SYMLINKS
            | HANDLE_KILLPRIV_V2
            | SETXATTR_EXT
            | INIT_EXT
            | HAS_EXPIRE_ONLY
            | DIRECT_IO_ALLOW_MMAP
            | HAS_RESEND
            | HAS_SYNCFS;

    /**
     * Reads the kernel's offer.
     *
     * @param acls whether the kernel is to check permissions with access control lists
     */
    static Handshake of(ByteBuffer offer, boolean acls) throws IOException {
        int major = offer.getInt();
        int minor = offer.getInt();
        if (major != MAJOR || minor < MINOR_MIN) {
            throw new IOException("the mount needs Linux 4.20 or newer; this kernel has FUSE " + major + "." + minor);
        }
        int readAhead = offer.getInt();
        long offered = Integer.toUnsignedLong(offer.getInt());
        if ((offered & INIT_EXT) != 0) {
            offered |= (long) offer.getInt() << 32;
        }
        return new Handshake(minor, readAhead, offered & (WANTED | (acls ? POSIX_ACL : 0)));
    }

    void answer(ByteBuffer out) {
        out.putInt(MAJOR).putInt(Math.min(minor, MINOR)).putInt(readAhead).putInt((int) flags);
        out.putShort((short) BACKGROUND_MAX).putShort((short) (BACKGROUND_MAX * 3 / 4));
        // Times have a granularity of 1 ns.
        out.putInt(TRANSFER_BYTES_MAX).putInt(1);
        out.putShort((short) (TRANSFER_BYTES_MAX / PAGE_BYTES_MIN)).putShort((short) 0);
        out.putInt((int) (flags >>> 32)).put(new byte[28]);
    }

    boolean hasLongSetxattr() {
        return (flags & SETXATTR_EXT) != 0;
    }

    /** Whether a name can be marked as outdated without being taken from those who use it: Linux 6.5. */
    boolean canExpire() {
        return (flags & HAS_EXPIRE_ONLY) != 0;
    }

    /** Whether the kernel can be asked to forget unused nodes: Linux 6.18. */
    boolean canPrune() {
        return minor >= 45;
    }

    /** Whether the kernel can send the unanswered requests again: Linux 6.9. */
    boolean canResend() {
        return (flags & HAS_RESEND) != 0;
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(16).putInt(minor).putInt(readAhead).putLong(flags);
    }

    static Handshake decode(ByteBuffer in) {
        return new Handshake(in.getInt(), in.getInt(), in.getLong());
    }
}
