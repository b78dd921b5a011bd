package io.metroon.cli.transfer;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.metroon.cli.console.LocalPaths;
import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What Linux' C library has and Java lacks: extended attributes outside {@code user.}, which hold access control lists,
 * special files, holes, and the sync of a file system.
 * Symlinks are not followed. Ask {@link #missing} before anything else. Thread-safe.
 */
final class LibC {
    /** The most that Linux stores in a value, and returns as a list of names. */
    private static final int BYTES_MAX = 64 << 10;

    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int ENXIO = 6;
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;

    private static final Optional<String> MISSING = load();

    private LibC() {}

    private static Optional<String> load() {
        if (!isLinux()) {
            return Optional.of("this is not Linux");
        }
        try {
            Native.register(LibC.class, Platform.C_LIBRARY_NAME);
            return Optional.empty();
        } catch (LinkageError unloadable) {
            return Optional.of("native code can't be loaded; name a directory that allows it with"
                    + " METROON_CLI_JAVA_OPTS=-Djna.tmpdir=DIR: " + unloadable.getMessage());
        }
    }

    static boolean isLinux() {
        return "Linux".equals(System.getProperty("os.name"));
    }

    /** Why the other methods can't be used; empty if they can. */
    static Optional<String> missing() {
        return MISSING;
    }

    /** The names of an entry's extended attributes; none on a file system that has no such thing. */
    static List<Octets> xattrNames(Path path) throws IOException {
        byte[] file = terminated(LocalPaths.octets(path));
        int length = llistxattr(file, null, new NativeLong(0)).intValue();
        if (length == 0 || (length < 0 && isUnsupported())) {
            return List.of();
        }
        byte[] all = new byte[BYTES_MAX];
        length = checked(llistxattr(file, all, new NativeLong(all.length)).intValue(), path, "list");
        List<Octets> names = new ArrayList<>();
        int start = 0;
        for (int end = 0; end < length; end++) {
            if (all[end] == 0) {
                names.add(Octets.of(Arrays.copyOfRange(all, start, end)));
                start = end + 1;
            }
        }
        return names;
    }

    /** EOPNOTSUPP, by its text, since its number depends on the processor. */
    private static boolean isUnsupported() {
        return strerror(Native.getLastError()).endsWith("not supported");
    }

    static byte[] xattr(Path path, Octets name) throws IOException {
        byte[] value = new byte[BYTES_MAX];
        NativeLong length =
                lgetxattr(terminated(LocalPaths.octets(path)), terminated(name), value, new NativeLong(value.length));
        return Arrays.copyOf(value, checked(length.intValue(), path, "read"));
    }

    static void setXattr(Path path, Octets name, byte[] value) throws IOException {
        byte[] file = terminated(LocalPaths.octets(path));
        checked(lsetxattr(file, terminated(name), value, new NativeLong(value.length), 0), path, "write");
    }

    static void removeXattr(Path path, Octets name) throws IOException {
        checked(lremovexattr(terminated(LocalPaths.octets(path)), terminated(name)), path, "remove");
    }

    private static int checked(int result, Path path, String verb) throws IOException {
        if (result < 0) {
            String reason = strerror(Native.getLastError());
            throw new FileSystemException(path.toString(), null, "can't " + verb + " extended attributes: " + reason);
        }
        return result;
    }

    /**
     * Creates a special file. Returns false if this user, the file system or the library can't.
     *
     * @param mode with the bits of the type
     */
    static boolean createSpecial(Path path, int mode, long device) {
        byte[] file = terminated(LocalPaths.octets(path));
        try {
            // Looked up late, since glibc has had it only from version 2.33 on.
            return Function.getFunction(Platform.C_LIBRARY_NAME, "mknod").invokeInt(new Object[] {file, mode, device})
                    == 0;
        } catch (UnsatisfiedLinkError old) {
            return LocalEntry.type(mode) == EntryType.FIFO && mkfifo(file, mode & 0777) == 0;
        }
    }

    /** Sets the times without opening the file, as Java would: that waits at a FIFO, and starts a device. */
    static void setTimes(Path path, Instant atime, Instant mtime) throws IOException {
        long[] fields = {atime.getEpochSecond(), atime.getNano(), mtime.getEpochSecond(), mtime.getNano()};
        try (Memory times = new Memory((long) fields.length * Native.LONG_SIZE)) {
            for (int i = 0; i < fields.length; i++) {
                times.setNativeLong((long) i * Native.LONG_SIZE, new NativeLong(fields[i]));
            }
            if (utimensat(AT_FDCWD, terminated(LocalPaths.octets(path)), times, AT_SYMLINK_NOFOLLOW) != 0) {
                throw failure(path);
            }
        }
    }

    /** Writes all changes of the file system that has this directory to its disk. */
    static void syncFileSystem(Path directory) throws IOException {
        int descriptor = open(terminated(LocalPaths.octets(directory)), 0);
        if (descriptor < 0) {
            throw failure(directory);
        }
        try {
            if (syncfs(descriptor) != 0) {
                throw failure(directory);
            }
        } finally {
            int unused = close(descriptor);
        }
    }

    static Holes holes(Path file) throws IOException {
        int descriptor = open(terminated(LocalPaths.octets(file)), 0);
        if (descriptor < 0) {
            throw failure(file);
        }
        return new Holes(descriptor);
    }

    /** The holes of an open file. Where the system can't tell, everything is data. */
    static final class Holes implements AutoCloseable {
        private final int descriptor;

        private Holes(int descriptor) {
            this.descriptor = descriptor;
        }

        /** The next offset that has data, or else the size. */
        long nextData(long offset, long size) {
            if (Native.LONG_SIZE < Long.BYTES) {
                return offset;
            }
            long found = lseek(descriptor, new NativeLong(offset), SEEK_DATA).longValue();
            return found >= 0 ? found : Native.getLastError() == ENXIO ? size : offset;
        }

        /** The next offset in a hole, or else the size. */
        long nextHole(long offset, long size) {
            if (Native.LONG_SIZE < Long.BYTES) {
                return size;
            }
            long found = lseek(descriptor, new NativeLong(offset), SEEK_HOLE).longValue();
            return found < 0 ? size : Math.min(found, size);
        }

        @Override
        public void close() {
            int unused = LibC.close(descriptor);
        }
    }

    private static IOException failure(Path path) {
        return new FileSystemException(path.toString(), null, strerror(Native.getLastError()));
    }

    private static byte[] terminated(Octets text) {
        byte[] bytes = text.toBytes();
        return Arrays.copyOf(bytes, bytes.length + 1);
    }

    private static native NativeLong llistxattr(byte[] path, byte @Nullable [] names, NativeLong size);

    private static native NativeLong lgetxattr(byte[] path, byte[] name, byte[] value, NativeLong size);

    private static native int lsetxattr(byte[] path, byte[] name, byte[] value, NativeLong size, int flags);

    private static native int lremovexattr(byte[] path, byte[] name);

    private static native int mkfifo(byte[] path, int mode);

    private static native int utimensat(int directory, byte[] path, Pointer times, int flags);

    private static native int open(byte[] path, int flags);

    private static native NativeLong lseek(int descriptor, NativeLong offset, int whence);

    private static native int syncfs(int descriptor);

    private static native int close(int descriptor);

    private static native String strerror(int error);
}
