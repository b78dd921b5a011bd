package io.metroon.fuse;

import io.metroon.client.Lease;
import io.metroon.client.MetroonPath;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** A directory that is delegated to this mount. Guarded by the {@link Cache}, except for what is final or volatile. */
final class Delegation {
    final long lease;
    final long inode;
    /** Without an anchor. It stays, since a move at or above the directory recalls it. */
    final MetroonPath path;
    /** The revision that the feed must reach before the cache has all earlier changes of others; 0 for a new directory. */
    final long since;
    /** Requests to the cluster share it, and a local change has it alone. So no answer is older than a local change. */
    final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);
    /** Held while it is given back. */
    final Lock returning = new ReentrantLock();

    /** False as soon as it is to be given back. */
    boolean kept = true;
    /** Whether the requests have ended that began before the grant, and so have taken no turn. */
    boolean settled;

    long nextInode;
    long endInode;
    long renewedNanos;
    long expiryNanos;
    volatile long usedNanos = System.nanoTime();

    Delegation(long lease, long inode, MetroonPath path, long since) {
        this.lease = lease;
        this.inode = inode;
        this.path = path;
        this.since = since;
        settled = since == 0;
    }

    /** Takes the answer to its grant or renewal. */
    void renewed(Lease answer, long sentNanos) {
        Lease.Delegation state = answer.delegation().orElseThrow();
        kept &= !state.recalled();
        renewedNanos = sentNanos;
        expiryNanos = sentNanos + answer.remaining().toNanos();
        if (state.endInode() > endInode) {
            nextInode = state.nextInode();
            endInode = state.endInode();
        }
    }
}
