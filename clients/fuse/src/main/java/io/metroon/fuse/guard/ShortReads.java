package io.metroon.fuse.guard;

import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.KernelCache;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Makes sure that the kernel believes a read which finds that another machine has cut the file. Thread-safe.
 *
 * <p>The kernel pads such a read with zeros. It takes the smaller size only if nothing has touched the inode's attributes since it made the
 * request (fuse_read_update_size), and the same cut causes notifications that do. The program would then get the zeros. So the read fails if a
 * notification may have come in between. That costs only the read-ahead: the kernel asks again for each page that a program waits for, and
 * notifications about the file pause meanwhile.
 *
 * <p>FUSE doesn't tell when the reading thread has taken a reply. So the pause after it is a time, the one that is left here.
 */
public final class ShortReads implements KernelCache {
    /** How long notifications wait for the second try to begin. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long they pause for a reply. */
    private static final long REPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int PARTLY_WRITTEN_MAX = 32;

    private final KernelCache kernel;
    private final Clock clock;
    private final int pageBytes;
    private final Map<Long, OfFile> open = new ConcurrentHashMap<>();

    private final class OfFile {
        private long touchedNanos = clock.nanos();
        private long pausedUntilNanos = touchedNanos;
        private Moment failed = Moment.NEVER;
        private boolean retried;
        private int secondTries;
        /** The offsets of the pages within which writes have begun or ended. */
        private final NavigableSet<Long> partlyWritten = new TreeSet<>();

        private long writes;

        synchronized void written(long at) {
            if (at % pageBytes != 0) {
                writes++;
                partlyWritten.add(at - at % pageBytes);
            }
            if (partlyWritten.size() > PARTLY_WRITTEN_MAX) {
                // A cut takes the last pages first.
                partlyWritten.pollFirst();
            }
        }

        synchronized boolean takePartlyWritten(long start, long end) {
            Set<Long> within = partlyWritten.subSet(start, end);
            boolean any = !within.isEmpty();
            within.clear();
            return any;
        }

        synchronized long writes() {
            return writes;
        }

        synchronized void dropped(long writesBefore) {
            if (writes == writesBefore) {
                partlyWritten.clear();
            }
        }

        synchronized void pause() {
            pausedUntilNanos = clock.nanos() + REPLY_NANOS;
        }

        synchronized boolean beginSecondTry(boolean onlyTry) {
            boolean expected = onlyTry || (!retried && clock.isBefore(pausedUntilNanos));
            secondTries += expected ? 1 : 0;
            return expected;
        }

        synchronized void endSecondTry() {
            secondTries--;
            notifyAll();
        }

        synchronized void touch() {
            try {
                while (secondTries > 0 || clock.isBefore(pausedUntilNanos)) {
                    clock.awaitNotified(this, secondTries > 0 ? clock.nanos() + RETRY_NANOS : pausedUntilNanos);
                }
            } catch (InterruptedException gaveUp) {
                Thread.currentThread().interrupt();
            }
            touchedNanos = clock.nanos();
            // A second try that comes after the pause is let through: its file may not be changing at all.
            failed = retried ? Moment.NEVER : failed;
        }

        synchronized boolean admit(long queuedSinceNanos, long beganNanos) {
            boolean believed =
                    queuedSinceNanos - touchedNanos > 0 || (failed.happened() && !failed.isAfter(beganNanos));
            retried = believed;
            failed = believed || failed.happened() ? failed : clock.now();
            pausedUntilNanos = clock.nanos() + (believed ? REPLY_NANOS : RETRY_NANOS);
            notifyAll();
            return believed;
        }
    }

    public ShortReads(KernelCache kernel, Clock clock) {
        this.clock = clock;
        this.kernel = kernel;
        pageBytes = kernel.pageBytes();
    }

    public void opened(long node) {
        open.putIfAbsent(node, new OfFile());
    }

    void closed(long node) {
        open.remove(node);
    }

    /** Notes a write through the pages. */
    public void written(long node, long start, long end) {
        OfFile file = open.get(node);
        if (file != null) {
            file.written(start);
            file.written(end);
        }
    }

    /** Whether a read may complete a page that is partly written. The kernel tries that only once. */
    public boolean takePartlyWritten(long node, long offset, int length) {
        OfFile file = open.get(node);
        return file != null && file.takePartlyWritten(offset, offset + length);
    }

    /** Serves a read. If it may be the last try, notifications wait for it however slow the cluster is. */
    void reading(long node, boolean onlyTry, Runnable read) {
        OfFile file = open.get(node);
        if (file == null || !file.beginSecondTry(onlyTry)) {
            read.run();
            return;
        }
        try {
            read.run();
        } finally {
            file.endSecondTry();
        }
    }

    /** For a read that ends before a size which the kernel may have: ESTALE unless the kernel will believe it. */
    public void admit(long node, long queuedSinceNanos, long beganNanos) {
        OfFile file = open.get(node);
        if (file != null && !file.admit(queuedSinceNanos, beganNanos)) {
            throw Errno.ESTALE.exception();
        }
    }

    /** The same for a read that must not fail. */
    void pass(long node) {
        Optional.ofNullable(open.get(node)).ifPresent(OfFile::pause);
    }

    private long touched(long node) {
        Optional.ofNullable(open.get(node)).ifPresent(OfFile::touch);
        return node;
    }

    @Override
    public void dropAttributes(long node) {
        kernel.dropAttributes(touched(node));
    }

    @Override
    public void dropPages(long node) {
        OfFile file = open.get(node);
        long writes = file == null ? 0 : file.writes();
        kernel.dropPages(touched(node));
        if (file != null) {
            file.dropped(writes);
        }
    }

    @Override
    public void dropPagesFrom(long node, long offset) {
        kernel.dropPagesFrom(touched(node), offset);
    }

    @Override
    public void grow(long node, long size, byte last) {
        kernel.grow(touched(node), size, last);
    }

    @Override
    public void dropName(long directory, byte[] name, boolean gone) {
        kernel.dropName(directory, name, gone);
    }

    @Override
    public int pageBytes() {
        return pageBytes;
    }

    @Override
    public boolean canExpireNames() {
        return kernel.canExpireNames();
    }

    @Override
    public boolean canPrune() {
        return kernel.canPrune();
    }

    @Override
    public void prune(List<Long> nodes) {
        kernel.prune(nodes);
    }
}
