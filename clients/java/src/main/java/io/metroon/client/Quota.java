package io.metroon.client;

import java.util.OptionalLong;

/**
 * The most that a directory may have below it, or that a user or group may own.
 *
 * @param entries names of all types; empty for no limit
 * @param bytes the sizes of files together; empty for no limit
 */
public record Quota(OptionalLong entries, OptionalLong bytes) {
    /** No limit. */
    public static final Quota NONE = new Quota(OptionalLong.empty(), OptionalLong.empty());

    /** The same with a limit of entries. */
    public Quota withEntries(long most) {
        return new Quota(OptionalLong.of(most), bytes);
    }

    /** The same with a limit of bytes. */
    public Quota withBytes(long most) {
        return new Quota(entries, OptionalLong.of(most));
    }

    /** What has a usage, and may have a quota. */
    public sealed interface Subject {}

    /** Everything below a directory. */
    public record Directory(MetroonPath path) implements Subject {}

    /** The entries of an owner, also those in the trash. */
    public record User(String name) implements Subject {}

    /** The entries of a group, also those in the trash. */
    public record Group(String name) implements Subject {}

    /**
     * A subject with its usage and its quota.
     *
     * @param files regular and special files
     * @param directories with the subject itself, if that is one
     * @param entries what the quota counts: all but that directory
     * @param exact false while the cluster counts the entries of an earlier release, or writes a large restore
     */
    public record Standing(
            Subject subject,
            long files,
            long directories,
            long symlinks,
            long entries,
            long bytes,
            Quota quota,
            boolean exact) {}

    /** One of the two limits of a quota. */
    public enum Limit {
        /** The number of entries. */
        ENTRIES,
        /** The sum of the sizes. */
        BYTES
    }
}
