package io.metroon.fuse.cache;

import io.metroon.client.Stat;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Operations.Changes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the kernel was shown of one node: the attributes by which it checks rights, the size, and the version of its pages. Thread-safe. */
public final class KernelView {
    private static final long NEVER_OPENED = -2;
    private static final long UNKNOWN = -1;

    /** The kernel has only the pages that it wrote into a new file, and all of its attributes. */
    private static final long CREATED = -3;

    /** The reply to an open is dropping those pages. */
    private static final long DROPPING = -4;

    private volatile @Nullable Stat attributes;
    private volatile Moment rightsChanged = Moment.NEVER;
    private volatile long sizeMax;
    private volatile long sizeLikely;
    private volatile boolean outgrown;

    /** The version of the content that the pages are not older than. */
    private volatile long pagesVersion = NEVER_OPENED;

    /** Another cluster at the same address has the same inode numbers and versions, but hardly the same times. */
    private volatile int pagesTimeHash;

    KernelView() {}

    /** For a node that an earlier process has shown. */
    synchronized void inherit(long size) {
        pagesVersion = UNKNOWN;
        outgrown = true;
        showSize(size);
    }

    // Rights

    /** Null if the kernel has none. */
    public @Nullable Stat attributes() {
        return attributes;
    }

    /** When the kernel was last found to be behind another client's change of the rights. */
    public Moment rightsChanged() {
        return rightsChanged;
    }

    /** Whether the kernel has no other rights than these. */
    @SuppressWarnings("ReferenceEquality") // only a shortcut
    public boolean agreesWith(Stat stat) {
        Stat shown = attributes;
        return shown == null || shown == stat || Stats.haveSameRights(shown, stat);
    }

    /** Notes the attributes in a reply. It keeps the cache's copy if that has the same rights, which takes no more memory. */
    public synchronized void show(Stat stat, Stat cached, Clock clock) {
        if (!agreesWith(stat)) {
            rightsChanged = clock.now();
        }
        attributes = Stats.haveSameRights(cached, stat) ? cached : stat;
        showSizeOfAtLeast(stat.size());
    }

    /** Runs a change of attributes that the kernel has asked for. It is never behind with that, but the answer can bring those of others. */
    public <T> T changingItself(Changes changes, Supplier<T> change) {
        Moment before = rightsChanged;
        Stat shown = attributes;
        T result = change.get();
        Stat now = attributes;
        if (shown == null || now == null || explain(changes, shown, now)) {
            rightsChanged = before;
        }
        return result;
    }

    private static boolean explain(Changes changes, Stat before, Stat after) {
        return (changes.mode() != null || Stats.haveSamePermissions(before, after))
                && (changes.uid() != null || before.owner().equals(after.owner()))
                && (changes.gid() != null || before.group().equals(after.group()));
    }

    /** Notes that the kernel has set an access control list, and so has dropped the rights that it had. */
    public synchronized void listSet(Stat after) {
        attributes = attributes == null ? null : after;
    }

    /** Notes that the kernel has checked outdated rights, and is told to drop them. */
    public synchronized void withdrawRights(Clock clock) {
        rightsChanged = clock.now();
        attributes = null;
    }

    // Size

    /** The largest size that the kernel may have. It ignores a smaller one in a reply that a notification overtakes. */
    public long sizeMax() {
        return sizeMax;
    }

    /** The same, unless a drop ended while the request for {@link #showSizeUndisturbed} waited in the kernel's queue. */
    public long sizeLikely() {
        return sizeLikely;
    }

    public synchronized void showSizeOfAtLeast(long size) {
        sizeMax = Math.max(sizeMax, size);
        sizeLikely = Math.max(sizeLikely, size);
    }

    /** Notes a smaller size in the reply to a request during which no drop was due. */
    public synchronized void showSizeUndisturbed(long size) {
        sizeLikely = Math.min(sizeLikely, size);
    }

    /** Notes a size that the kernel is sure to take, also if it is smaller. */
    public synchronized void showSize(long size) {
        sizeMax = size;
        sizeLikely = size;
    }

    /** Whether the file may have grown without the kernel since its last open. The answer to an own write can bring such a size too. */
    public boolean isOutgrown(long size) {
        return outgrown || size > sizeLikely;
    }

    public void outgrow() {
        outgrown = true;
    }

    /** Notes that the kernel has been told a size, while the file has another or the same. */
    void announced(long size, long current) {
        outgrown = current > size;
    }

    // Pages

    public boolean hasPagesOf(long contentVersion) {
        return pagesVersion == contentVersion;
    }

    boolean mayHavePagesBefore(long contentVersion) {
        return contentVersion > pagesVersion;
    }

    /** Lets the next open drop the pages. */
    public synchronized void doubtPages() {
        pagesVersion = UNKNOWN;
    }

    /** For a file that the kernel has just created. Its pages will be of a version that only the cluster's answers tell. */
    public synchronized void created() {
        pagesVersion = pagesVersion == NEVER_OPENED ? CREATED : pagesVersion;
    }

    /** Whether the kernel has created the file and written all of it, as far as the mount has heard. */
    public boolean isAsCreated() {
        return pagesVersion == CREATED;
    }

    /** Notes that the kernel's attributes are behind another client's change. */
    synchronized void changedElsewhere() {
        pagesVersion = pagesVersion == CREATED ? UNKNOWN : pagesVersion;
    }

    /**
     * Whether the reply to an open may drop the pages, which saves a notification and the request for attributes that follows one. They count
     * as outdated until {@link #droppedByReply}.
     */
    public synchronized boolean leavesDropToReply() {
        boolean created = pagesVersion == CREATED;
        pagesVersion = created ? DROPPING : pagesVersion;
        return created;
    }

    /** Notes that the open of this version has sent a request, and so has dropped the pages. */
    public synchronized void droppedByReply(Stat content) {
        if (pagesVersion == DROPPING) {
            havePagesOf(content);
        }
    }

    private void havePagesOf(Stat content) {
        pagesTimeHash = content.mtime().hashCode();
        pagesVersion = content.contentVersion();
    }

    /** For a new file under a delegation, whose local changes keep the version 0. */
    public void createdLocally() {
        pagesVersion = 0;
    }

    /** Returns whether the pages were of this version. If there may be others, {@code drop} runs first, without a lock. */
    public boolean renewPages(Stat content, Runnable drop) {
        long before = pagesVersion;
        boolean current = before == content.contentVersion()
                && (before == 0 || pagesTimeHash == content.mtime().hashCode());
        if (!current) {
            if (before != NEVER_OPENED) {
                drop.run();
            }
            havePagesOf(content);
        }
        return current;
    }
}
