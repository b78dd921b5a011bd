package io.metroon.nio;

import io.metroon.client.RangeLock;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The locks of one file system. Java gives a lock to the whole program, so they may not overlap, and each has an owner of its own in the cluster. */
final class ChannelLocks {
    private final Map<Long, List<Lock>> byInode = new HashMap<>();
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
            return range(isShared() ? RangeLock.Type.SHARED : RangeLock.Type.EXCLUSIVE);
        }

        private RangeLock range(RangeLock.Type type) {
            long end = position() + size() == Long.MAX_VALUE ? RangeLock.TO_THE_END : position() + size() - 1;
            return new RangeLock(owner, false, type, position(), end, (int)
                    ProcessHandle.current().pid());
        }

        /** Frees the range of a lock that was not granted. */
        void forget() {
            remove(this);
        }

        @Override
        public boolean isValid() {
            return valid;
        }

        @Override
        public void release() throws IOException {
            channel.requireOpen();
            if (valid) {
                boolean unused = channel.call(file -> file.tryLock(range(RangeLock.Type.NONE)));
                remove(this);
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
        byInode.computeIfPresent(
                lock.channel.inode(), (inode, held) -> held.remove(lock) && held.isEmpty() ? null : held);
    }

    synchronized void removeAll(NioChannel channel) {
        List.copyOf(byInode.getOrDefault(channel.inode(), List.of())).stream()
                .filter(lock -> lock.channel.equals(channel))
                .forEach(this::remove);
    }
}
