package io.metroon.client;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Attributes to set. An attribute that is null keeps its value, or gets the server's default if the entry is created.
 * Immutable: each method returns a changed copy.
 *
 * @param mode permission bits, 0 to 07777
 * @param owner user name or decimal id
 * @param group group name or decimal id
 * @param atime time of last access
 * @param mtime time of last modification
 * @param size size in bytes, 0 to 2^53 - 1; see {@link #size(long)}
 * @param xattrs extended attributes to set or remove
 * @param layout opaque block map of an external storage system, to set or remove
 */
public record Attributes(
        @Nullable Integer mode,
        @Nullable String owner,
        @Nullable String group,
        @Nullable Instant atime,
        @Nullable Instant mtime,
        @Nullable Long size,
        Map<String, Setting> xattrs,
        @Nullable Setting layout) {
    /** No attributes. */
    public static final Attributes NONE = new Attributes(null, null, null, null, null, null, Map.of(), null);

    /** As a time: that of the change, by the cluster's clock. Who may write a file may set both its times to it. */
    public static final Instant NOW = Instant.MIN;

    /**
     * A value to set or remove.
     *
     * @param value the new value; null removes the attribute
     */
    public record Setting(@Nullable Octets value) {}

    /** Copies {@code xattrs}. */
    public Attributes {
        xattrs = Map.copyOf(xattrs);
    }

    /** Sets the permission bits, 0 to 07777. */
    public Attributes mode(int bits) {
        return new Attributes(bits, owner, group, atime, mtime, size, xattrs, layout);
    }

    /** Sets the owner: a user name or a decimal id. */
    public Attributes owner(String name) {
        return new Attributes(mode, name, group, atime, mtime, size, xattrs, layout);
    }

    /** Sets the group: a group name or a decimal id. */
    public Attributes group(String name) {
        return new Attributes(mode, owner, name, atime, mtime, size, xattrs, layout);
    }

    /** Sets the time of last access, with nanoseconds. */
    public Attributes atime(Instant time) {
        return new Attributes(mode, owner, group, time, mtime, size, xattrs, layout);
    }

    /** Sets the time of last modification, with nanoseconds. */
    public Attributes mtime(Instant time) {
        return new Attributes(mode, owner, group, atime, time, size, xattrs, layout);
    }

    /**
     * Sets the size in bytes, 0 to 2^53 - 1. Content is truncated, or extended with a hole. For a new file and for one without
     * content, only the size is stored.
     */
    public Attributes size(long bytes) {
        return new Attributes(mode, owner, group, atime, mtime, bytes, xattrs, layout);
    }

    /** Sets an extended attribute. */
    public Attributes xattr(String name, Octets value) {
        return with(name, new Setting(value));
    }

    /** Removes an extended attribute if it exists. */
    public Attributes removeXattr(String name) {
        return with(name, new Setting(null));
    }

    /** Sets the layout. */
    public Attributes layout(Octets map) {
        return new Attributes(mode, owner, group, atime, mtime, size, xattrs, new Setting(map));
    }

    /** Removes the layout if there is one. */
    public Attributes removeLayout() {
        return new Attributes(mode, owner, group, atime, mtime, size, xattrs, new Setting(null));
    }

    private Attributes with(String name, Setting setting) {
        Map<String, Setting> more = new HashMap<>(xattrs);
        more.put(name, setting);
        return new Attributes(mode, owner, group, atime, mtime, size, more, layout);
    }
}
