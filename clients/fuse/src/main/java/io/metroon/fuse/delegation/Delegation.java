package io.metroon.fuse.delegation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.Lease;
import io.metroon.client.MetroonPath;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.host.Age;
import io.metroon.fuse.host.Clock;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/** A directory that is delegated to this mount. Thread-safe. */
final class Delegation {
    final long lease;
    final long inode;
    final Node directory;
    /** Without an anchor. It stays, since a move at or above the directory recalls it. */
    final MetroonPath path;
    /** The revision that the feed must reach before the cache has all earlier changes of others; 0 for a new directory. */
    final long since;

    /** Whether a transaction can have writes above the inline limit. */
    final boolean batchesChunks;
    /** Requests to the cluster share it, and a local change has it alone. So no answer is older than a local change. */
    final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);
    /** Held while it is given back. */
    final Lock returning = new ReentrantLock();

    final long grantedNanos;

    /** Whether the requests have ended that began before the grant, and so have taken no turn. */
    volatile boolean settled;
    /** Whether the cache has the rights of the directories above it, which can't change while it lasts. */
    volatile boolean rooted;
    /** When the cluster last said whether it is recalled. */
    volatile long askedNanos;

    /** Whether the cluster has said that it is. */
    volatile boolean recalled;

    /** Since the request for its grant or last renewal. The lease also runs out while the machine is suspended. */
    volatile Age renewed;

    private volatile long lifeNanos;
    volatile long usedNanos;

    private final Clock clock;
    private volatile boolean kept = true;

    /** A bound on the bytes of the paths in it, also of deleted ones: the cluster counts those too when a directory moves. */
    @GuardedBy("this") private long pathBytes;
    /** How many changes it has answered or was taken for, and when the last. */
    @GuardedBy("this") private long changes;

    @GuardedBy("this") private long changedNanos;

    @GuardedBy("this") private long nextInode;

    @GuardedBy("this") private long endInode;

    Delegation(long lease, Node directory, MetroonPath path, long since, boolean batchesChunks, Clock clock) {
        this.batchesChunks = batchesChunks;
        this.lease = lease;
        this.directory = directory;
        inode = directory.inode;
        this.path = path;
        this.since = since;
        this.clock = clock;
        settled = since == 0;
        rooted = since == 0;
        pathBytes = path.encoded().length();
        renewed = Age.fromNow(clock);
        grantedNanos = clock.nanos();
        askedNanos = grantedNanos;
        usedNanos = grantedNanos;
        changedNanos = grantedNanos;
    }

    boolean hasExpired() {
        return renewed.nanos() >= lifeNanos;
    }

    /** False as soon as it is to be given back. */
    boolean isKept() {
        return kept;
    }

    /** Ends its local calls, after the one that is running. Returns whether it was kept until now. */
    synchronized boolean giveUp() {
        boolean was = kept;
        kept = false;
        return was;
    }

    synchronized <T> Optional<T> ifKept(Supplier<Optional<T>> call) {
        return kept ? call.get() : Optional.empty();
    }

    synchronized Demand.Work work() {
        return new Demand.Work(directory, changes, changedNanos);
    }

    synchronized void countChanges(long count) {
        changes += count;
        changedNanos = clock.nanos();
    }

    synchronized void notePath(long bytes) {
        pathBytes = Math.max(pathBytes, bytes);
    }

    /** For the move of a directory. Returns the new bound on the bytes of a path. */
    synchronized long lengthenPaths(long bytes) {
        pathBytes += bytes;
        return pathBytes;
    }

    synchronized boolean lacksNumbers() {
        return kept && nextInode == endInode;
    }

    synchronized long takeNumber() {
        return nextInode++;
    }

    /** Takes the answer to its grant or renewal. */
    synchronized void renewed(Lease answer, Age sent) {
        Lease.Delegation state = answer.delegation().orElseThrow();
        if (state.recalled()) {
            kept = false;
        }
        renewed = sent;
        lifeNanos = answer.remaining().toNanos();
        if (state.endInode() > endInode) {
            nextInode = state.nextInode();
            endInode = state.endInode();
        }
    }
}
