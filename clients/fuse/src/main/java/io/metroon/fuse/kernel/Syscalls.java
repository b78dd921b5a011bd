package io.metroon.fuse.kernel;

import com.sun.jna.Function;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The calls of the C library that mounting needs. Addresses and sizes are {@code long}: for 64-bit processors only. */
final class Syscalls {
    static {
        Native.register(Syscalls.class, Platform.C_LIBRARY_NAME);
    }

    private static final int CLONE_FILES = 0x400;
    private static final int F_DUPFD_CLOEXEC = 1030;
    private static final int STANDARD_STREAMS = 3;

    private Syscalls() {}

    /** For the rare calls, some of which an old C library lacks. */
    static Function function(String name) {
        return NativeLibrary.getInstance(Platform.C_LIBRARY_NAME).getFunction(name);
    }

    /** Calls one of them, again after a signal. */
    static int call(String name, Object... arguments) throws IOException {
        while (true) {
            int result = function(name).invokeInt(arguments);
            int error = Native.getLastError();
            if (result >= 0) {
                return result;
            }
            if (error != Errno.EINTR.number) {
                throw new Failure(name, error);
            }
        }
    }

    /** A call has failed with an errno. */
    static final class Failure extends IOException {
        final int error;

        private Failure(String call, int error) {
            super(call + "(2): " + strerror(error));
            this.error = error;
        }
    }

    static int duplicate(int descriptor) throws IOException {
        return call("fcntl", descriptor, F_DUPFD_CLOEXEC, STANDARD_STREAMS);
    }

    static byte[] path(Path path) {
        return (path.toString() + '\0').getBytes(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
    }

    /**
     * Gives this thread a table of descriptors of its own, with only the standard streams, the files of classes, and one more.
     * False if the kernel refuses.
     */
    static boolean keepOnly(int kept) {
        if (unshare(CLONE_FILES) != 0) {
            return false;
        }
        for (String name : Objects.requireNonNull(new File("/proc/thread-self/fd").list())) {
            int descriptor = Integer.parseInt(name);
            if (descriptor >= STANDARD_STREAMS && descriptor != kept && !hasClasses(name)) {
                close(descriptor);
            }
        }
        return true;
    }

    /** A JVM that reads its runtime image through a closed descriptor dies of SIGSEGV, without a message. */
    private static boolean hasClasses(String descriptor) {
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/thread-self/fd", descriptor));
            return file.toString().matches(".*(/lib/modules|\\.jar)( \\(deleted\\))?");
        } catch (IOException closed) {
            return false;
        }
    }

    static native int open(byte[] path, int flags);

    static native int close(int descriptor);

    static native long read(int descriptor, long address, long length);

    static native long pread(int descriptor, byte[] into, long length, long offset);

    static native long write(int descriptor, long address, long length);

    static native int mount(byte[] source, byte[] target, byte[] type, long flags, byte[] options);

    static native int umount2(byte[] target, int flags);

    static native int unshare(int flags);

    static native int sched_yield();

    static native int getpagesize();

    static native int access(byte[] path, int mode);

    static native int chdir(byte[] path);

    static native int statfs(byte[] path, byte[] result);

    static native String strerror(int error);
}
