package io.metroon.fuse.cache;

/**
 * Tells whether an answer may have been overtaken: whether its inode has changed since the request was sent. Inodes share
 * a fixed number of slots. If two of a slot have changed, it says so of all, which are then merely not cached. Not thread-safe.
 */
final class RecentChanges {
    private static final int SLOT_BITS = 15;

    private final long[] changed = new long[1 << SLOT_BITS];

    /** The inode of the last change. Without it, a change anywhere would hit one entry of a large listing. */
    private final long[] inodes = new long[1 << SLOT_BITS];

    /** The last change of any other inode. */
    private final long[] othersChanged = new long[1 << SLOT_BITS];

    private final long[] told = new long[1 << SLOT_BITS];
    private long allChanged;
    private long clock;

    /** The time, which is later at each call. */
    long now() {
        return ++clock;
    }

    void note(long inode) {
        int slot = slot(inode);
        if (inodes[slot] != inode) {
            inodes[slot] = inode;
            othersChanged[slot] = changed[slot];
        }
        changed[slot] = now();
    }

    /** For a name that the feed has given or taken. */
    void noteTold(long inode) {
        note(inode);
        told[slot(inode)] = clock;
    }

    boolean wasTold(long inode, long since) {
        return Math.max(allChanged, told[slot(inode)]) > since;
    }

    void noteAll() {
        allChanged = now();
    }

    boolean hasChanged(long inode, long since) {
        int slot = slot(inode);
        return Math.max(allChanged, inodes[slot] == inode ? changed[slot] : othersChanged[slot]) > since;
    }

    private static int slot(long inode) {
        return (int) ((inode * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - SLOT_BITS));
    }
}
