package io.metroon.namespace.watch;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * A directory as it was when an entry of it changed: where it was, and who could look into it. All changes share one, until the
 * directory itself or one above it changes. Thread-safe, but for {@link #isCurrent} and {@link #outdate}.
 */
final class DirectoryPath {
    private static final int HEAP_BYTES = 100;

    private final @Nullable DirectoryPath above;
    private final @Nullable Name name;
    private final Inode inode;
    private final @Nullable Acl acl;
    private final int depth;
    private final int pathBytes;
    private boolean outdated;

    /** The root directory. */
    DirectoryPath(Inode root, @Nullable Acl acl) {
        this(null, null, root, acl, 0, 0);
    }

    /** A directory in another one. */
    DirectoryPath(DirectoryPath above, Name name, Inode inode, @Nullable Acl acl) {
        this(above, name, inode, acl, above.depth + 1, above.pathBytes + name.length() + 1);
    }

    private DirectoryPath(
            @Nullable DirectoryPath above,
            @Nullable Name name,
            Inode inode,
            @Nullable Acl acl,
            int depth,
            int pathBytes) {
        this.above = above;
        this.name = name;
        this.inode = inode;
        this.acl = acl;
        this.depth = depth;
        this.pathBytes = pathBytes;
    }

    /** The directory above; null for the root. */
    @Nullable DirectoryPath above() {
        return above;
    }

    /** Its name; null for the root. */
    @Nullable Name name() {
        return name;
    }

    /** The number of its inode, as users see it. */
    long inode() {
        return inode.shownNumber();
    }

    /** Heap that it takes, without its access control list, which others may share. */
    int heapBytes() {
        return HEAP_BYTES + inode.heapBytes() + (name == null ? 0 : name.length());
    }

    /** The number of names in its path. */
    int depth() {
        return depth;
    }

    /** The length of its path. */
    int pathBytes() {
        return pathBytes;
    }

    /** Whether it is an inode, or below it. */
    boolean isWithin(long scope) {
        DirectoryPath at = this;
        while (at.inode.number() != scope && at.above != null) {
            at = at.above;
        }
        return at.inode.number() == scope;
    }

    /** Whether somebody who is no superuser could search it and all directories above, and list those from a depth on. */
    boolean allowed(Caller caller, int listedDepth) {
        for (DirectoryPath at = this; at != null; at = at.above) {
            if (!Permissions.grants(caller, at.inode, at.acl, Permissions.SEARCH)
                    || (at.depth >= listedDepth && !Permissions.grants(caller, at.inode, at.acl, Permissions.READ))) {
                return false;
            }
        }
        return true;
    }

    /** Whether neither it nor a directory above it has changed since. Apply thread only. */
    boolean isCurrent() {
        DirectoryPath at = this;
        while (!at.outdated && at.above != null) {
            at = at.above;
        }
        return !at.outdated;
    }

    /** Notes that it changes now. Apply thread only. */
    void outdate() {
        outdated = true;
    }
}
