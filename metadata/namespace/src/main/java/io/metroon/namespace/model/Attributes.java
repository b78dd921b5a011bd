package io.metroon.namespace.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that a request sets. Absent ones keep their value, or get the default at creation: mode 0644, for
 * directories 0755, for symlinks 0777; owner and group from the {@link Caller}, or else {@code root}; times from the log
 * entry.
 *
 * @param mode permission bits, 0 to 07777
 * @param owner name or decimal id, 1 to 255 UTF-8 bytes
 * @param group name or decimal id, 1 to 255 UTF-8 bytes
 * @param atimeNanos nanoseconds since 1970, or {@link #NOW}
 * @param mtimeNanos nanoseconds since 1970, or {@link #NOW}
 * @param size logical size in bytes, 0 to 2^53 - 1; it truncates content or extends it with zeros. For a new file, and for one whose bytes
 *     are absent or have a layout, it only sets the size
 * @param xattrs values to set; an empty {@link Setting} removes the attribute
 * @param layout opaque block map of the storage system that keeps the bytes; an empty {@link Setting} removes it
 */
public record Attributes(
        @Nullable Integer mode,
        @Nullable String owner,
        @Nullable String group,
        @Nullable Long atimeNanos,
        @Nullable Long mtimeNanos,
        @Nullable Long size,
        Map<String, Setting> xattrs,
        @Nullable Setting layout) {
    /** The time of the log entry, after the first feature level. Who may write a file may set both times to it. */
    public static final long NOW = Long.MIN_VALUE;
    /** Sets nothing. */
    public static final Attributes NONE = new Attributes(null, null, null, null, null, null, Map.of(), null);

    public Attributes {
        xattrs = PackedXattrs.Settings.ifMany(xattrs);
    }

    /**
     * A value to set, or its removal.
     *
     * @param value the bytes; absent removes
     */
    public record Setting(byte @Nullable [] value) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Setting setting && java.util.Arrays.equals(value, setting.value);
        }

        @Override
        public int hashCode() {
            return java.util.Arrays.hashCode(value);
        }
    }
}
