package io.metroon.fuse.kernel;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a file system does for the kernel. Many threads call it at once. Methods may block, and fail with an
 * {@link ErrnoException}. If a waiting program is killed, the thread that serves it is interrupted.
 *
 * <p>A <em>node</em> is the file system's number for an entry. The kernel counts each {@link Entry} that it gets, and may
 * use the node until it has given all of them back with {@link #forget}. A <em>handle</em> is the file system's number for
 * an open file or directory.
 *
 * @param <C> what a layer is told of the program that waits. The kernel tells a {@link Caller}
 */
public interface Operations<C> {
    /** The node of the mounted directory. */
    long ROOT = 1;

    /** For a time that a program sets to the present. */
    Instant NOW = Instant.MAX;

    /**
     * What stat(2) shows.
     *
     * @param blocks of 512 bytes
     * @param mode with the type
     * @param device as the kernel encodes it
     * @param seconds how long the kernel may cache this
     */
    record Status(
            long inode,
            long size,
            long blocks,
            Instant atime,
            Instant mtime,
            Instant ctime,
            int mode,
            int links,
            int uid,
            int gid,
            int device,
            int seconds) {}

    /** What a name leads to, and for how many seconds the kernel may cache that. */
    record Entry(long node, Status status, int seconds) {}

    /**
     * An open file.
     *
     * @param keepsPages whether the pages that the kernel has of it are still right
     * @param direct whether reads and writes bypass the kernel's pages
     */
    record Opened(long handle, boolean keepsPages, boolean direct) {}

    /** A file that was created and opened. */
    record Created(Entry entry, Opened opened) {}

    /** A name to create. The mode includes the type, and the umask is not applied to it. */
    record NewName(long directory, byte[] name, int mode, int umask) {}

    /**
     * The attributes to change; null for the others.
     *
     * @param clearsSetId whether the caller's change must clear the set-ID bits
     * @param handle the open file of ftruncate(2); 0 for none
     */
    record Changes(
            @Nullable Integer mode,
            @Nullable Integer uid,
            @Nullable Integer gid,
            @Nullable Long size,
            @Nullable Instant atime,
            @Nullable Instant mtime,
            boolean clearsSetId,
            long handle) {
        /** Changes by a path. */
        public Changes(
                @Nullable Integer mode,
                @Nullable Integer uid,
                @Nullable Integer gid,
                @Nullable Long size,
                @Nullable Instant atime,
                @Nullable Instant mtime,
                boolean clearsSetId) {
            this(mode, uid, gid, size, atime, mtime, clearsSetId, 0);
        }

        /** Such a request is chown(2) with two ids of -1, or comes before a change of the content. */
        public boolean isEmpty() {
            return leavesAllButTimes() && atime == null && mtime == null;
        }

        public boolean setsOnlyTimes() {
            return leavesAllButTimes() && !isEmpty();
        }

        /** Whether it sets both times to now, and nothing else. */
        public boolean onlyTouches() {
            return setsOnlyTimes() && NOW.equals(atime) && NOW.equals(mtime);
        }

        private boolean leavesAllButTimes() {
            return mode == null && uid == null && gid == null && size == null;
        }
    }

    /** F_RDLCK, F_WRLCK and F_UNLCK. */
    enum LockType {
        SHARED,
        EXCLUSIVE,
        NONE
    }

    /** A lock of fcntl(2) or flock(2). The end is inclusive. */
    record Lock(long owner, boolean flock, LockType type, long start, long end, int pid) {}

    /** What statfs(2) shows. */
    record Space(long bytes, long freeBytes, long entries, long freeEntries, int nameBytesMax) {}

    /** The reply to a read of a directory. */
    interface Listing {
        /** Whether another entry with such a name fits. */
        boolean fits(int nameBytes);

        /** Whether the kernel takes the {@link Entry} of each name. If not, none may be passed. */
        boolean takesEntries();

        /**
         * Adds a name.
         *
         * @param next the offset at which the listing goes on after it
         */
        void add(byte[] name, long inode, int mode, long next, @Nullable Entry entry);
    }

    /** For a file handle, the kernel looks up "." in a node of any type that it may have forgotten long ago, and then ".." in a directory. */
    Entry lookup(C caller, long directory, byte[] name);

    /** Must not block. */
    void forget(long node, long count);

    Status status(C caller, long node);

    /** The same before a read or a seek, for which the kernel needs only the size. No program sees the times. */
    default Status statusForSize(C caller, long node) {
        return status(caller, node);
    }

    Status change(C caller, long node, Changes changes);

    /** Only called if the kernel doesn't check permissions itself. */
    void access(long node, int rights);

    byte[] readLink(long node);

    /** Creates anything but a symlink. */
    Entry make(C caller, NewName name, int device);

    Entry symlink(C caller, long directory, byte[] name, byte[] target);

    Entry link(C caller, long node, long directory, byte[] name);

    void remove(C caller, long directory, byte[] name, boolean isDirectory);

    /** The flags are those of renameat2(2). */
    void rename(C caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags);

    Space space(long node);

    /** For syncfs(2) and sync(2), which few kernels pass on. */
    default void sync() {
        throw Errno.ENOSYS.exception();
    }

    Files<C> files();

    Directories<C> directories();

    Xattrs<C> xattrs();

    /** Open files. */
    interface Files<C> {
        /** The flags of a write that the kernel sends for a shared mapping. Those of a program's write have an access mode. */
        int MAPPED_PAGES = 0;

        /** The flags are those of open(2). */
        Opened open(C caller, long node, int flags, boolean clearsSetId);

        Created create(C caller, NewName name, int flags);

        /** For O_TMPFILE: of the name, only its directory counts. */
        Created createNameless(C caller, NewName name, int flags);

        /** Fills the buffer, or reads to the end of the file. A {@code direct} read goes to a program, and not into the kernel's pages. */
        void read(long handle, long offset, ByteBuffer into, boolean direct);

        /**
         * Writes all bytes. The buffer is valid during the call.
         *
         * @param flags of the open file, or {@link #MAPPED_PAGES}
         */
        void write(C caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId);

        /** A descriptor is closed, which ends the fcntl(2) locks of its process. */
        void flush(long handle, long lockOwner);

        void sync(long handle);

        /** The last descriptor and mapping of an open file are gone, and with them its locks. No program waits for this. */
        void release(long handle);

        /** The mode is that of fallocate(2). */
        void allocate(long handle, int mode, long offset, long length);

        /** Copies at most so many bytes from the start of a file to that of another, and returns their number. After EOPNOTSUPP the kernel copies them. */
        long copy(long source, long target, long length);

        /** The offset of the next hole, or of the next data. */
        long seek(long handle, long offset, boolean hole);

        /** Empty if the lock could be taken. */
        Optional<Lock> conflict(long handle, Lock lock);

        /** Takes, changes or releases a lock: EAGAIN if another is in the way. */
        void lock(long handle, Lock lock);

        /** Waits until a refused lock is worth another try: EDEADLK if it never will be. It must take no lock, since any signal interrupts it. */
        void awaitUnlock(long handle, Lock lock);
    }

    /** Open directories. */
    interface Directories<C> {
        long open(C caller, long node, int flags);

        void read(long handle, long offset, Listing into);

        void sync(long handle);

        void release(long handle);
    }

    /** Extended attributes. */
    interface Xattrs<C> {
        byte[] get(C caller, long node, byte[] name);

        /** The names, each with a NUL at its end. */
        byte[] names(C caller, long node);

        /** The flags are those of setxattr(2). */
        void set(C caller, long node, byte[] name, byte[] value, int flags, boolean clearsSetGroupId);

        void remove(C caller, long node, byte[] name);
    }
}
