package io.metroon.namespace;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Usage;

/**
 * The most that a directory may have below it, or that a user or group may own.
 *
 * @param entriesMax names of all types, or {@link #UNLIMITED}
 * @param bytesMax the sizes of files together, or {@link #UNLIMITED}
 */
public record Quota(long entriesMax, long bytesMax) {
    public static final long UNLIMITED = -1;
    public static final Quota NONE = new Quota(UNLIMITED, UNLIMITED);

    /** What has a usage, and may have a quota. */
    public sealed interface Subject {}

    /** Everything below a directory; symlinks in the path are followed. */
    public record Directory(FilePath path) implements Subject {}

    /** The entries that have this owner or group, also in the trash. The name need not be that of an account. */
    public record Owner(boolean group, String name) implements Subject {}

    /**
     * A subject with its usage and its quota.
     *
     * @param usage without the directory itself
     */
    public record Standing(Subject subject, Usage usage, Quota quota) {}
}
