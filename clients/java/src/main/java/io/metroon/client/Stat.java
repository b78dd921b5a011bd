package io.metroon.client;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of an entry at the time of an operation.
 *
 * @param path the requested path
 * @param inode inode number, never reused
 * @param type type of the entry
 * @param size size in bytes of the content or of a symlink's target; 0 for directories
 * @param mode permission bits, 0 to 07777
 * @param owner user name or decimal id
 * @param group group name or decimal id
 * @param atime time of last access, as set by clients; reads do not update it
 * @param mtime time of the last change of the content, or of the names in a directory
 * @param ctime time of the last change of any attribute or of the content
 * @param version increases with every change, for a directory also with every change of its names
 * @param contentVersion increases only when the content changes
 * @param nlink number of names (hard links); for a directory 2 and its subdirectories, or 1 if they are not counted
 * @param contentAbsent whether the namespace holds only the size of this file, not its content
 * @param target target of a symlink; null for other types
 * @param xattrs extended attributes by name
 * @param layout opaque block map of an external storage system; null if there is none
 * @param device of a device: the major number in the upper 32 bits, the minor number in the lower; otherwise 0
 * @param holeBytes how many bytes of the size are holes, which read as zeros and take no space
 * @param linkedIntoSnapshot whether a symlink has led into a snapshot that the path doesn't name. Told for a stat or a read, from feature level 14 on
 */
public record Stat(
        MetroonPath path,
        long inode,
        EntryType type,
        long size,
        int mode,
        String owner,
        String group,
        Instant atime,
        Instant mtime,
        Instant ctime,
        long version,
        long contentVersion,
        int nlink,
        boolean contentAbsent,
        @Nullable Octets target,
        Map<String, Octets> xattrs,
        @Nullable Octets layout,
        long device,
        long holeBytes,
        boolean linkedIntoSnapshot) {
    /** The attributes of an entry to which no symlink has led into a snapshot. */
    public Stat(
            MetroonPath path,
            long inode,
            EntryType type,
            long size,
            int mode,
            String owner,
            String group,
            Instant atime,
            Instant mtime,
            Instant ctime,
            long version,
            long contentVersion,
            int nlink,
            boolean contentAbsent,
            @Nullable Octets target,
            Map<String, Octets> xattrs,
            @Nullable Octets layout,
            long device,
            long holeBytes) {
        this(
                path,
                inode,
                type,
                size,
                mode,
                owner,
                group,
                atime,
                mtime,
                ctime,
                version,
                contentVersion,
                nlink,
                contentAbsent,
                target,
                xattrs,
                layout,
                device,
                holeBytes,
                false);
    }

    /** The attributes of an entry that is no device and has no holes. */
    public Stat(
            MetroonPath path,
            long inode,
            EntryType type,
            long size,
            int mode,
            String owner,
            String group,
            Instant atime,
            Instant mtime,
            Instant ctime,
            long version,
            long contentVersion,
            int nlink,
            boolean contentAbsent,
            @Nullable Octets target,
            Map<String, Octets> xattrs,
            @Nullable Octets layout) {
        this(
                path,
                inode,
                type,
                size,
                mode,
                owner,
                group,
                atime,
                mtime,
                ctime,
                version,
                contentVersion,
                nlink,
                contentAbsent,
                target,
                xattrs,
                layout,
                0,
                0);
    }

    /** Whether it is a directory. */
    public boolean isDirectory() {
        return type == EntryType.DIRECTORY;
    }

    /** Whether it is a symbolic link. */
    public boolean isSymlink() {
        return type == EntryType.SYMLINK;
    }

    /** Whether it is in a snapshot, where it shows the inode number of the live entry. */
    public boolean isInSnapshot() {
        return linkedIntoSnapshot || path.isInSnapshot();
    }

    /** The entity tag of the entry in this state, for {@link Precondition}. */
    public String etag() {
        return "\"" + inode + "-" + version + "\"";
    }

    /** The entity tag of the content in this state. */
    String contentEtag() {
        return "\"" + inode + "-" + contentVersion + "\"";
    }

    /** A copy after a change at {@code newCtime}.  */
    public Stat with(MetroonPath newPath, Attributes set, Instant newCtime, int newNlink, long newHoleBytes) {
        Map<String, Octets> newXattrs = set.xattrs().isEmpty() ? xattrs : new HashMap<>(xattrs);
        set.xattrs().forEach((name, setting) -> newXattrs.compute(name, (same, old) -> setting.value()));
        return new Stat(
                newPath,
                inode,
                type,
                Objects.requireNonNullElse(set.size(), size),
                Objects.requireNonNullElse(set.mode(), mode),
                Objects.requireNonNullElse(set.owner(), owner),
                Objects.requireNonNullElse(set.group(), group),
                time(set.atime(), atime, newCtime),
                time(set.mtime(), mtime, newCtime),
                newCtime,
                version,
                contentVersion,
                newNlink,
                contentAbsent,
                target,
                newXattrs.isEmpty() ? Map.of() : newXattrs,
                set.layout() == null ? layout : set.layout().value(),
                device,
                newHoleBytes,
                linkedIntoSnapshot);
    }

    private static Instant time(@Nullable Instant set, Instant before, Instant now) {
        return Attributes.NOW.equals(set) ? now : Objects.requireNonNullElse(set, before);
    }
}
