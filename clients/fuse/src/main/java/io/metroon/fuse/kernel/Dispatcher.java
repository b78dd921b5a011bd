package io.metroon.fuse.kernel;

import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Status;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a request, calls the file system, and writes the reply over the request. The layouts are the structures of
 * {@code linux/fuse.h}, in which each request's fixed part is followed by its names or bytes.
 *
 * <p>ENOSYS makes the kernel stop sending a request and do without.
 */
record Dispatcher(Operations<Caller> operations, Handshake agreed) {
    private static final int BODY = Header.BYTES;
    private static final int S_IFDIR = 0040000;
    private static final int O_TRUNC = 01000;

    private static final int FATTR_MODE = 1;
    private static final int FATTR_UID = 1 << 1;
    private static final int FATTR_GID = 1 << 2;
    private static final int FATTR_SIZE = 1 << 3;
    private static final int FATTR_ATIME = 1 << 4;
    private static final int FATTR_MTIME = 1 << 5;
    private static final int FATTR_FH = 1 << 6;
    private static final int FATTR_ATIME_NOW = 1 << 7;
    private static final int FATTR_MTIME_NOW = 1 << 8;
    private static final int FATTR_KILL_SUIDGID = 1 << 11;

    private static final int GETATTR_FH = 1;
    private static final int OPEN_KILL_SUIDGID = 1;
    private static final int READ_LOCKOWNER = 1 << 1;
    private static final int WRITE_CACHE = 1;
    private static final int WRITE_KILL_SUIDGID = 1 << 2;
    private static final int SETXATTR_ACL_KILL_SGID = 1;
    private static final int LK_FLOCK = 1;
    private static final int SEEK_HOLE = 4;

    /** Serves FORGET or BATCH_FORGET, which have no reply. */
    void forget(Header header, ByteBuffer bytes) {
        if (header.opcode() == Opcode.FORGET) {
            operations.forget(header.node(), bytes.getLong());
            return;
        }
        int count = bytes.getInt();
        bytes.position(BODY + 8);
        for (int i = 0; i < count; i++) {
            operations.forget(bytes.getLong(), bytes.getLong());
        }
    }

    /**
     * Serves any other request, whose header has been read. If that fails, the caller writes the reply.
     *
     * @return false if it must wait for a lock: it is then unchanged, and has no reply
     */
    boolean serve(Interrupts.Call call, ByteBuffer bytes) {
        if (call.header.isResent() && isChange(call.header, bytes)) {
            // It may have taken effect.
            throw Errno.EIO.exception();
        }
        if (call.header.opcode() != Opcode.SETLKW) {
            answer(call.header, bytes);
        } else if (takeLock(call, bytes.getLong(), lock(bytes))) {
            Replies.begin(bytes);
        } else {
            return false;
        }
        Replies.end(bytes, call.header.unique(), 0);
        return true;
    }

    private static boolean isChange(Header header, ByteBuffer in) {
        return switch (header.opcode()) {
            case SETATTR,
                    SYMLINK,
                    MKNOD,
                    MKDIR,
                    UNLINK,
                    RMDIR,
                    RENAME,
                    RENAME2,
                    LINK,
                    CREATE,
                    SETXATTR,
                    REMOVEXATTR,
                    FALLOCATE,
                    COPY_FILE_RANGE,
                    COPY_FILE_RANGE_64 -> true;
            case OPEN -> (in.getInt(BODY) & O_TRUNC) != 0;
            // Mapped pages may be stored twice, and a refusal here would lose them without a record.
            case WRITE -> !isBackground(header, in);
            default -> false;
        };
    }

    /** A signal ends only the wait between two tries, so a program always knows whether it has the lock. */
    private boolean takeLock(Interrupts.Call call, long handle, Lock lock) {
        do {
            call.interruptibly(() -> operations.files().awaitUnlock(handle, lock));
            try {
                operations.files().lock(handle, lock);
                return true;
            } catch (ErrnoException refused) {
                if (refused.errno() != Errno.EAGAIN) {
                    throw refused;
                }
            }
        } while (call.mayWait());
        return false;
    }

    /** The name that a request concerns in its directory; empty if it has none. Leaves the position. */
    static byte[] nameIn(Header header, ByteBuffer in) {
        byte[] name = switch (header.opcode()) {
            case LOOKUP, UNLINK, RMDIR, SYMLINK -> name(in, 0);
            case MKDIR, LINK, RENAME -> name(in, 8);
            case MKNOD, CREATE, RENAME2 -> name(in, 16);
            default -> new byte[0];
        };
        in.position(BODY);
        return name;
    }

    private void answer(Header header, ByteBuffer in) {
        long node = header.node();
        Caller caller = header.caller();
        switch (header.opcode()) {
            case LOOKUP -> entry(in, operations.lookup(caller, node, name(in)));
            case GETATTR ->
                status(
                        in,
                        (in.getInt(BODY) & GETATTR_FH) == 0
                                ? operations.status(caller, node)
                                : operations.statusForSize(caller, node));
            case SETATTR -> status(in, operations.change(caller, node, changes(in)));
            case READLINK -> Replies.begin(in).put(operations.readLink(node));
            case SYMLINK -> entry(in, operations.symlink(caller, node, name(in), name(in)));
            case MKNOD -> {
                NewName name = new NewName(node, name(in, 16), in.getInt(BODY), in.getInt(BODY + 8));
                entry(in, operations.make(caller, name, in.getInt(BODY + 4)));
            }
            case MKDIR -> {
                NewName name = new NewName(node, name(in, 8), in.getInt(BODY) | S_IFDIR, in.getInt(BODY + 4));
                entry(in, operations.make(caller, name, 0));
            }
            case LINK -> entry(in, operations.link(caller, in.getLong(), node, name(in)));
            case OPEN -> {
                Opened opened =
                        operations.files().open(caller, node, in.getInt(), (in.getInt() & OPEN_KILL_SUIDGID) != 0);
                Replies.opened(Replies.begin(in), opened);
            }
            case CREATE, TMPFILE -> {
                NewName name = new NewName(node, name(in, 16), in.getInt(BODY + 4), in.getInt(BODY + 8));
                Created created = header.opcode() == Opcode.TMPFILE
                        ? operations.files().createNameless(caller, name, in.getInt(BODY))
                        : operations.files().create(caller, name, in.getInt(BODY));
                entry(in, created.entry());
                Replies.opened(in, created.opened());
            }
            case READ -> {
                // Only a read that bypasses the pages has an owner.
                boolean direct = (in.getInt(BODY + 20) & READ_LOCKOWNER) != 0;
                operations.files().read(in.getLong(), in.getLong(), room(in, in.getInt()), direct);
            }
            case WRITE -> write(caller, in);
            case COPY_FILE_RANGE, COPY_FILE_RANGE_64 -> copy(header.opcode(), in);
            case LSEEK -> {
                long offset = operations.files().seek(in.getLong(), in.getLong(), in.getInt() == SEEK_HOLE);
                Replies.begin(in).putLong(offset);
            }
            case GETLK -> {
                Lock none = new Lock(0, false, LockType.NONE, 0, 0, 0);
                Lock held = operations.files().conflict(in.getLong(), lock(in)).orElse(none);
                Replies.lock(Replies.begin(in), held);
            }
            case OPENDIR -> {
                long handle = operations.directories().open(caller, node, in.getInt(BODY));
                Replies.opened(Replies.begin(in), new Opened(handle, false, false));
            }
            case READDIR, READDIRPLUS -> list(header.opcode() == Opcode.READDIRPLUS, in);
            case GETXATTR -> sized(in, operations.xattrs().get(caller, node, name(in, 8)));
            case LISTXATTR -> sized(in, operations.xattrs().names(caller, node));
            case STATFS -> Replies.space(Replies.begin(in), operations.space(node));
            default -> {
                execute(header, in);
                Replies.begin(in);
            }
        }
    }

    /** The requests whose reply is empty. */
    private void execute(Header header, ByteBuffer in) {
        Caller caller = header.caller();
        long node = header.node();
        switch (header.opcode()) {
            case UNLINK, RMDIR -> operations.remove(caller, node, name(in), header.opcode() == Opcode.RMDIR);
            case RENAME -> operations.rename(caller, node, name(in, 8), in.getLong(BODY), name(in), 0);
            case RENAME2 ->
                operations.rename(caller, node, name(in, 16), in.getLong(BODY), name(in), in.getInt(BODY + 8));
            case FLUSH -> operations.files().flush(in.getLong(), in.getLong(BODY + 16));
            case FSYNC -> operations.files().sync(in.getLong());
            case RELEASE -> operations.files().release(in.getLong());
            case FSYNCDIR -> operations.directories().sync(in.getLong());
            case RELEASEDIR -> operations.directories().release(in.getLong());
            case FALLOCATE ->
                operations.files().allocate(in.getLong(), in.getInt(BODY + 24), in.getLong(), in.getLong());
            case SETLK -> operations.files().lock(in.getLong(), lock(in));
            case ACCESS -> operations.access(node, in.getInt());
            case SETXATTR -> setXattr(caller, node, in);
            case REMOVEXATTR -> operations.xattrs().remove(caller, node, name(in));
            case SYNCFS -> operations.sync();
            case DESTROY -> {}
            case IOCTL -> throw Errno.ENOTTY.exception();
            default -> throw Errno.ENOSYS.exception();
        }
    }

    /** Whether the kernel has sent a request on its own. It may name a caller, but must outlast it. */
    static boolean isBackground(Header header, ByteBuffer in) {
        return switch (header.opcode()) {
            case RELEASE, RELEASEDIR -> true;
            case WRITE -> (in.getInt(BODY + 20) & WRITE_CACHE) != 0;
            default -> false;
        };
    }

    private void write(Caller caller, ByteBuffer in) {
        int length = in.getInt(BODY + 16);
        int how = in.getInt(BODY + 20);
        int flags = (how & WRITE_CACHE) == 0 ? in.getInt(BODY + 32) : Operations.Files.MAPPED_PAGES;
        ByteBuffer data = in.slice(BODY + 40, length);
        operations.files().write(caller, in.getLong(), in.getLong(), data, flags, (how & WRITE_KILL_SUIDGID) != 0);
        Replies.begin(in).putInt(length).putInt(0);
    }

    /** With large pages the kernel can offer more room than a reply has. It asks again for the rest. */
    private void list(boolean withEntries, ByteBuffer in) {
        long handle = in.getLong();
        long offset = in.getLong();
        ByteBuffer room = room(in, Math.min(in.getInt(), Handshake.TRANSFER_BYTES_MAX));
        operations.directories().read(handle, offset, new Replies.Dirents(room, withEntries));
    }

    private void copy(Opcode opcode, ByteBuffer in) {
        boolean wide = opcode == Opcode.COPY_FILE_RANGE_64;
        long length = in.getLong(BODY + 40);
        if (in.getLong(BODY + 8) != 0 || in.getLong(BODY + 32) != 0 || (!wide && length >>> Integer.SIZE != 0)) {
            throw Errno.EOPNOTSUPP.exception();
        }
        long copied = operations.files().copy(in.getLong(BODY), in.getLong(BODY + 24), length);
        if (wide) {
            Replies.begin(in).putLong(copied);
        } else {
            Replies.begin(in).putInt((int) copied).putInt(0);
        }
    }

    private void setXattr(Caller caller, long node, ByteBuffer in) {
        byte[] value = new byte[in.getInt()];
        int flags = in.getInt();
        boolean clears = agreed.hasLongSetxattr() && (in.getInt() & SETXATTR_ACL_KILL_SGID) != 0;
        byte[] name = name(in, agreed.hasLongSetxattr() ? 16 : 8);
        in.get(value);
        operations.xattrs().set(caller, node, name, value, flags, clears);
    }

    private static Changes changes(ByteBuffer in) {
        int valid = in.getInt(BODY);
        return new Changes(
                (valid & FATTR_MODE) == 0 ? null : in.getInt(BODY + 68),
                (valid & FATTR_UID) == 0 ? null : in.getInt(BODY + 76),
                (valid & FATTR_GID) == 0 ? null : in.getInt(BODY + 80),
                (valid & FATTR_SIZE) == 0 ? null : in.getLong(BODY + 16),
                time(valid & FATTR_ATIME, valid & FATTR_ATIME_NOW, in.getLong(BODY + 32), in.getInt(BODY + 56)),
                time(valid & FATTR_MTIME, valid & FATTR_MTIME_NOW, in.getLong(BODY + 40), in.getInt(BODY + 60)),
                (valid & FATTR_KILL_SUIDGID) != 0,
                (valid & FATTR_FH) == 0 ? 0 : in.getLong(BODY + 8));
    }

    private static @Nullable Instant time(int given, int now, long seconds, int nanos) {
        if (given == 0) {
            return null;
        }
        long bound = Instant.MAX.getEpochSecond() / 2;
        return now != 0 ? Operations.NOW : Instant.ofEpochSecond(Math.max(-bound, Math.min(bound, seconds)), nanos);
    }

    static Lock lock(ByteBuffer in) {
        LockType type = switch (in.getInt(BODY + 32)) {
            case 0 -> LockType.SHARED;
            case 1 -> LockType.EXCLUSIVE;
            default -> LockType.NONE;
        };
        boolean flock = (in.getInt(BODY + 40) & LK_FLOCK) != 0;
        return new Lock(
                in.getLong(BODY + 8), flock, type, in.getLong(BODY + 16), in.getLong(BODY + 24), in.getInt(BODY + 36));
    }

    /** The name after a fixed part of this length. */
    private static byte[] name(ByteBuffer in, int fixedBytes) {
        return name(in.position(BODY + fixedBytes));
    }

    private static byte[] name(ByteBuffer in) {
        int end = in.position();
        while (in.get(end) != 0) {
            end++;
        }
        byte[] name = new byte[end - in.position()];
        in.get(name).position(end + 1);
        return name;
    }

    private static ByteBuffer room(ByteBuffer bytes, int length) {
        return Replies.begin(bytes).limit(Replies.HEADER_BYTES + length);
    }

    private static void entry(ByteBuffer bytes, Entry entry) {
        Replies.entry(Replies.begin(bytes), entry);
    }

    private static void status(ByteBuffer bytes, Status status) {
        Replies.status(Replies.begin(bytes), status);
    }

    private static void sized(ByteBuffer bytes, byte[] value) {
        int room = bytes.getInt(BODY);
        Replies.sized(Replies.begin(bytes), value, room);
    }
}
