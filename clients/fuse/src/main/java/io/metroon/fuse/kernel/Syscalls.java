package io.metroon.fuse.kernel;

import com.sun.jna.Native;
import com.sun.jna.Platform;

/** The calls of the C library that mounting needs. Addresses and sizes are {@code long}: for 64-bit processors only. */
final class Syscalls {
    static {
        Native.register(Syscalls.class, Platform.C_LIBRARY_NAME);
    }

    private Syscalls() {}

    static native int open(byte[] path, int flags);

    static native int close(int descriptor);

    static native long read(int descriptor, long address, long length);

    static native long write(int descriptor, long address, long length);

    static native int mount(byte[] source, byte[] target, byte[] type, long flags, byte[] options);

    static native int umount2(byte[] target, int flags);

    static native int unshare(int flags);

    static native int access(byte[] path, int mode);

    static native int chdir(byte[] path);

    static native int statfs(byte[] path, byte[] result);

    static native String strerror(int error);
}
