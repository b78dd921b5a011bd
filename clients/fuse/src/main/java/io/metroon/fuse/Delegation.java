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
    final Node directory;
    /** Without an anchor. It stays, since a move at or above the directory recalls it. */
    final MetroonPath path;
    /** The revision that the feed must reach before the cache has all earlier changes of others; 0 for a new directory. */
    final long since;

    /** Whether the cluster had wide delegations at the grant. Unsent changes depend on it, so it stays through an upgrade. */
    final boolean wide;
    /** Requests to the cluster share it, and a local change has it alone. So no answer is older than a local change. */
    final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);
    /** Held while it is given back. */
    final Lock returning = new ReentrantLock();

    /** False as soon as it is to be given back. */
    boolean kept = true;
    /** Whether the requests have ended that began before the grant, and so have taken no turn. */
    boolean settled;

    /** Whether the cache has the rights of the directories above it, which can't change while it lasts. */
    volatile boolean rooted;

    /** A bound on the bytes of the paths in it, also of deleted ones: the cluster counts those too when a directory moves. */
    long pathBytes;

    /** How many changes it has answered or was taken for, and when the last. */
    long changes;

    long changedNanos = System.nanoTime();
    final long grantedNanos = System.nanoTime();

    /** When the cluster last said whether it is recalled. */
    volatile long askedNanos = System.nanoTime();

    long nextInode;
    long endInode;
    long renewedNanos;
    long expiryNanos;
    volatile long usedNanos = System.nanoTime();

    Delegation(long lease, Node directory, MetroonPath path, long since, boolean wide) {
        this.lease = lease;
        this.directory = directory;
        inode = directory.inode;
        this.path = path;
        this.since = since;
        this.wide = wide;
        settled = since == 0;
        rooted = since == 0;
        pathBytes = path.encoded().length();
    }

    Demand.Work work() {
        return new Demand.Work(directory, changes, changedNanos);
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
