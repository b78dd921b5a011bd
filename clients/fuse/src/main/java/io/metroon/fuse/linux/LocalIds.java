package io.metroon.fuse.linux;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The users and groups of this machine, from the C library. Needs Linux and native code. Synchronized, because the
 * library's results are in a static buffer.
 */
public final class LocalIds {
    static {
        Native.register(LocalIds.class, Platform.C_LIBRARY_NAME);
    }

    private LocalIds() {}

    /** The name of a user or group; the decimal id if it has none. */
    public static synchronized String name(boolean user, int id) {
        Pointer found = user ? getpwuid(id) : getgrgid(id);
        return found == null
                ? Integer.toUnsignedString(id)
                : found.getPointer(0).getString(0, "UTF-8");
    }

    /** The id of a user or group that has this name, or that is written as a decimal id. */
    public static synchronized OptionalInt id(boolean user, String name) {
        byte[] text = (name + '\0').getBytes(StandardCharsets.UTF_8);
        Pointer found = user ? getpwnam(text) : getgrnam(text);
        if (found != null) {
            // Both structures begin with the name, the password and the id.
            return OptionalInt.of(found.getInt(2L * Native.POINTER_SIZE));
        }
        boolean decimal = name.matches("[0-9]{1,10}") && Long.parseLong(name) < 0xFFFF_FFFFL;
        return decimal ? OptionalInt.of(Integer.parseUnsignedInt(name)) : OptionalInt.empty();
    }

    /** The effective user of this process. */
    public static native int geteuid();

    /** The effective group of this process. */
    public static native int getegid();

    private static native @Nullable Pointer getpwuid(int id);

    private static native @Nullable Pointer getgrgid(int id);

    private static native @Nullable Pointer getpwnam(byte[] name);

    private static native @Nullable Pointer getgrnam(byte[] name);
}
