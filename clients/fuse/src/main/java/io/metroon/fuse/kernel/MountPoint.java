package io.metroon.fuse.kernel;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.metroon.fuse.linux.LocalIds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A directory to mount at. Root calls mount(2). Other users need the set-user-ID program {@code fusermount3}, which
 * returns the descriptor through a Unix socket; libfuse 3 receives it for them.
 *
 * @param directory an absolute path without symlinks
 */
public record MountPoint(Path directory) {
    /** The type in the table of mounts. */
    public static final String TYPE = "fuse.metroon";

    /** The handshake bounds a read only in pages, which can have 64 KiB each. */
    private static final String MAX_READ = "max_read=" + Handshake.TRANSFER_BYTES_MAX;

    private static final int O_RDWR_CLOEXEC = 02000002;
    private static final int MNT_DETACH = 2;
    private static final int UMOUNT_NOFOLLOW = 8;
    private static final int STATFS_BYTES_MAX = 256;

    // From linux/mount.h. The calls have the same numbers on all processors that the mount runs on.
    private static final long SYS_MOVE_MOUNT = 429;
    private static final long SYS_FSOPEN = 430;
    private static final long SYS_FSCONFIG = 431;
    private static final long SYS_FSMOUNT = 432;
    private static final int CLOEXEC = 1;
    private static final int FSCONFIG_SET_FLAG = 0;
    private static final int FSCONFIG_SET_STRING = 1;
    private static final int FSCONFIG_CMD_CREATE = 6;
    private static final int MOUNT_ATTR_NOATIME = 0x10;
    private static final int MOVE_MOUNT_F_EMPTY_PATH_BENEATH = 0x204;
    private static final int AT_FDCWD = -100;

    /** The options of mount(8) and fuse(4) that a mount may have. */
    public enum Flag {
        RO(1),
        NOSUID(2),
        NODEV(4),
        NOEXEC(8),
        NOATIME(1024),
        ALLOW_OTHER(0),
        DEFAULT_PERMISSIONS(0);

        /** For mount(2); 0 for those that FUSE takes as words. */
        private final long bit;

        Flag(long bit) {
            this.bit = bit;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Why this process can't use any of this package; empty if it can. */
    public static Optional<String> missing() {
        if (!Platform.isLinux() || !Platform.is64Bit() || Platform.isMIPS() || Platform.isSPARC()) {
            return Optional.of("the mount needs Linux on a 64-bit processor; elsewhere use WebDAV");
        }
        try {
            String unused = Syscalls.strerror(0);
            return Optional.empty();
        } catch (LinkageError unloadable) {
            return Optional.of("native code can't be loaded; name a directory that allows it with"
                    + " METROON_CLI_JAVA_OPTS=-Djna.tmpdir=DIR: " + unloadable.getMessage());
        }
    }

    /**
     * Mounts, also in the place of a mount whose process has ended. Programs that use the directory wait until the session is started.
     *
     * @param source what the table of mounts shows as the device
     */
    public Session mount(String source, Set<Flag> flags) throws IOException {
        return new Session(new Device(LocalIds.geteuid() == 0 ? asRoot(source, flags) : asUser(source, flags)));
    }

    private int asRoot(String source, Set<Flag> flags) throws IOException {
        int descriptor = Syscalls.open(text("/dev/fuse"), O_RDWR_CLOEXEC);
        if (descriptor < 0) {
            throw new IOException("can't open /dev/fuse: " + Syscalls.strerror(Native.getLastError()));
        }
        StringBuilder options = new StringBuilder(
                "fd=" + descriptor + ",rootmode=40000,user_id=0,group_id=" + LocalIds.getegid() + "," + MAX_READ);
        long bits = 0;
        for (Flag flag : flags) {
            bits |= flag.bit;
            options.append(flag.bit == 0 ? "," + flag.word() : "");
        }
        if (isAbandoned()) {
            boolean replaced = mountBeneath(source, options.toString(), flags);
            unmount(true);
            if (replaced) {
                return descriptor;
            }
            // The attempt may have used up the descriptor.
            Syscalls.close(descriptor);
            return asRoot(source, flags);
        }
        if (Syscalls.mount(text(source), path(), text(TYPE), bits, text(options.toString())) != 0) {
            int error = Native.getLastError();
            Syscalls.close(descriptor);
            throw new IOException("can't mount at " + directory + ": " + Syscalls.strerror(error)
                    + (error == Errno.EPERM.number ? "; a container needs --cap-add SYS_ADMIN" : ""));
        }
        return descriptor;
    }

    /** Puts the new mount under the one that is there, so that no program sees the local directory in between. False before Linux 6.5. */
    private boolean mountBeneath(String source, String options, Set<Flag> flags) {
        int context = systemCall(SYS_FSOPEN, "fuse", CLOEXEC);
        if (context < 0) {
            return false;
        }
        boolean configured = systemCall(SYS_FSCONFIG, context, FSCONFIG_SET_STRING, "source", source, 0) == 0;
        for (String option : (options + ",subtype=metroon" + (flags.contains(Flag.RO) ? ",ro" : "")).split(",", -1)) {
            String[] pair = option.split("=", 2);
            configured &= (pair.length == 2
                            ? systemCall(SYS_FSCONFIG, context, FSCONFIG_SET_STRING, pair[0], pair[1], 0)
                            : systemCall(SYS_FSCONFIG, context, FSCONFIG_SET_FLAG, option, 0L, 0))
                    == 0;
        }
        long attributes = flags.stream()
                .mapToLong(flag -> flag == Flag.NOATIME ? MOUNT_ATTR_NOATIME : flag.bit)
                .sum();
        int mount = configured && systemCall(SYS_FSCONFIG, context, FSCONFIG_CMD_CREATE, 0L, 0L, 0) == 0
                ? systemCall(SYS_FSMOUNT, context, CLOEXEC, attributes)
                : -1;
        Syscalls.close(context);
        if (mount < 0) {
            return false;
        }
        boolean moved = systemCall(SYS_MOVE_MOUNT, mount, "", AT_FDCWD, path(), MOVE_MOUNT_F_EMPTY_PATH_BENEATH) == 0;
        Syscalls.close(mount);
        return moved;
    }

    /** C libraries before glibc 2.36 have no functions for these. */
    private static int systemCall(Object... numberAndArguments) {
        return (int) Syscalls.function("syscall").invokeLong(numberAndArguments);
    }

    private int asUser(String source, Set<Flag> flags) throws IOException {
        List<String> options =
                new ArrayList<>(List.of("subtype=metroon", MAX_READ, "fsname=" + source.replace(",", "%2C")));
        flags.forEach(flag -> options.add(flag.word()));
        NativeLibrary libfuse = libfuse();
        if (isAbandoned()) {
            unmount(true);
        }
        int descriptor = libfuse.getFunction("fuse_open_channel")
                .invokeInt(new Object[] {path(), text(String.join(",", options))});
        if (descriptor < 0) {
            throw new IOException(
                    "fusermount3 did not mount at " + directory + ". It needs the package fuse3, your right"
                            + " to write to /dev/fuse and to the directory"
                            + (flags.contains(Flag.ALLOW_OTHER) ? ", and user_allow_other in /etc/fuse.conf" : ""));
        }
        return descriptor;
    }

    private static NativeLibrary libfuse() throws IOException {
        UnsatisfiedLinkError last = null;
        for (String name : List.of("libfuse3.so.3", "libfuse3.so.4")) {
            try {
                return NativeLibrary.getInstance(name);
            } catch (UnsatisfiedLinkError absent) {
                last = absent;
            }
        }
        throw new IOException("mounting without root needs libfuse 3 and fusermount3: apt-get install fuse3", last);
    }

    /** Lets the file system in which this process was started be unmounted. Relative paths can't be used afterwards. */
    public static void leaveWorkingDirectory() {
        Syscalls.chdir(text("/"));
    }

    /** Whether a file system is mounted here whose process has ended. */
    public boolean isAbandoned() {
        return Syscalls.statfs(path(), new byte[STATFS_BYTES_MAX]) != 0
                && Native.getLastError() == Errno.ENOTCONN.number;
    }

    /**
     * Unmounts.
     *
     * @param lazily whether to do so although programs still use it. They go on using it, and no others can begin to
     */
    public void unmount(boolean lazily) throws IOException {
        if (LocalIds.geteuid() != 0) {
            fusermount(lazily ? "-uz" : "-u");
        } else if (Syscalls.umount2(path(), UMOUNT_NOFOLLOW | (lazily ? MNT_DETACH : 0)) != 0) {
            throw refused(Syscalls.strerror(Native.getLastError()));
        }
    }

    private void fusermount(String option) throws IOException {
        Process process = new ProcessBuilder("fusermount3", option, "--", directory.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw refused(said);
        }
    }

    private IOException refused(String reason) {
        return new IOException("can't unmount " + directory + ": " + reason
                + (reason.contains("busy") ? "; \"fuser -vm " + directory + "\" names the programs that use it" : ""));
    }

    private byte[] path() {
        return Syscalls.path(directory);
    }

    private static byte[] text(String text) {
        return (text + '\0').getBytes(StandardCharsets.UTF_8);
    }
}
