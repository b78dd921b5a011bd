package io.metroon.fuse.kernel;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.metroon.fuse.linux.LocalIds;
import java.io.IOException;
import java.nio.charset.Charset;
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

    private static final int O_RDWR_CLOEXEC = 02000002;
    private static final int MNT_DETACH = 2;
    private static final int UMOUNT_NOFOLLOW = 8;
    private static final int STATFS_BYTES_MAX = 256;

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
     * Mounts. Programs that use the directory wait until the session is started.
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
        StringBuilder options =
                new StringBuilder("fd=" + descriptor + ",rootmode=40000,user_id=0,group_id=" + LocalIds.getegid());
        long bits = 0;
        for (Flag flag : flags) {
            bits |= flag.bit;
            options.append(flag.bit == 0 ? "," + flag.word() : "");
        }
        if (Syscalls.mount(text(source), path(), text(TYPE), bits, text(options.toString())) != 0) {
            int error = Native.getLastError();
            Syscalls.close(descriptor);
            throw new IOException("can't mount at " + directory + ": " + Syscalls.strerror(error)
                    + (error == Errno.EPERM.number ? "; a container needs --cap-add SYS_ADMIN" : ""));
        }
        return descriptor;
    }

    private int asUser(String source, Set<Flag> flags) throws IOException {
        List<String> options = new ArrayList<>(List.of("subtype=metroon", "fsname=" + source.replace(",", "%2C")));
        flags.forEach(flag -> options.add(flag.word()));
        int descriptor = libfuse()
                .getFunction("fuse_open_channel")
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
        return (directory.toString() + '\0').getBytes(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
    }

    private static byte[] text(String text) {
        return (text + '\0').getBytes(StandardCharsets.UTF_8);
    }
}
