package io.metroon.nio;

import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonException;
import io.metroon.client.RangeLock;
import io.metroon.client.Stat;
import io.metroon.files.Fence;
import io.metroon.files.OpenFile;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The locks of one file system. Java gives a lock to the whole program, so they may not overlap, and each has an owner of its own in the cluster.
 *
 * <p>Nothing tells which files a lock protects. So from the grant of an exclusive lock until the program releases it, it fences all changes.
 */
final class ChannelLocks {
    private final Map<Long, List<Lock>> byInode = new HashMap<>();
    /** The exclusive locks, oldest first. Leases follow each other, so the first is lost if any is. */
    private final Map<Lock, Fence> fences = new LinkedHashMap<>();

    private long owners;

    /** A lock that is held or waited for. */
    final class Lock extends FileLock {
        private final NioChannel channel;
        private final long owner;
        private volatile boolean valid = true;

        private Lock(NioChannel channel, long position, long size, boolean shared, long owner) {
            super(channel, position, size, shared);
            this.channel = channel;
            this.owner = owner;
        }

        RangeLock wanted() {
            RangeLock.Type type = isShared() ? RangeLock.Type.SHARED : RangeLock.Type.EXCLUSIVE;
            long end = position() + size() == Long.MAX_VALUE ? RangeLock.TO_THE_END : position() + size() - 1;
            return new RangeLock(owner, false, type, position(), end, (int)
                    ProcessHandle.current().pid());
        }

        /** Frees the range of a lock that was not granted. */
        void forget() {
            remove(this);
        }

        void granted(Fence fence) {
            synchronized (ChannelLocks.this) {
                if (valid && !isShared()) {
                    fences.put(this, fence);
                }
            }
        }

        /** Asks the cluster, since no clock here shows a pause of the machine or an eviction. False also if the cluster can't tell. */
        @Override
        public boolean isValid() {
            try {
                return valid
                        && channel.callUninterruptibly(file -> {
                            Stat unused = file.refresh();
                            return valid;
                        });
            } catch (IOException lostOrUnknown) {
                return false;
            }
        }

        @Override
        public void release() throws IOException {
            channel.requireOpen();
            if (valid) {
                try {
                    boolean unused = channel.callUninterruptibly(this::unlock);
                } catch (IOException failure) {
                    if (Failures.code(failure.getCause()) != ErrorCode.EFENCED) {
                        throw failure;
                    }
                } finally {
                    remove(this);
                }
            }
        }

        private boolean unlock(OpenFile file) {
            try {
                file.unlockAll(owner, false);
                return true;
            } catch (MetroonException failure) {
                // Another machine may have the lock already, or nobody would release it.
                file.abandonLocks(owner, false);
                throw failure;
            }
        }
    }

    /** Notes a lock before the cluster is asked for it. A size of 0 reaches to the end. */
    synchronized Lock add(NioChannel channel, long position, long size, boolean shared) {
        Lock lock = new Lock(
                channel, position, size == 0 && position >= 0 ? Long.MAX_VALUE - position : size, shared, ++owners);
        List<Lock> held = byInode.computeIfAbsent(channel.inode(), none -> new ArrayList<>());
        if (held.stream().anyMatch(other -> other.overlaps(lock.position(), lock.size()))) {
            throw new OverlappingFileLockException();
        }
        held.add(lock);
        return lock;
    }

    private synchronized void remove(Lock lock) {
        lock.valid = false;
        fences.remove(lock);
        byInode.computeIfPresent(
                lock.channel.inode(), (inode, held) -> held.remove(lock) && held.isEmpty() ? null : held);
    }

    synchronized void removeAll(NioChannel channel) {
        List.copyOf(byInode.getOrDefault(channel.inode(), List.of())).stream()
                .filter(lock -> lock.channel.equals(channel))
                .forEach(this::remove);
    }

    /** What changes depend on now. */
    synchronized Optional<Fence> fence() {
        return fences.values().stream().findFirst();
    }
}
