package io.metroon.fuse.delegation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.MetroonPath;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.plain.Gates;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The opens under delegations, of which the cluster knows nothing, and the content of small files there.
 *
 * <p>Before such a file is used in any other way, it is <em>handed over</em>: its changes are stored, its opens become ordinary ones with
 * the same numbers, and its content is dropped. Thread-safe: its lock also guards the fields of the files.
 */
final class LocalFiles {
    /** What the namespace keeps inline. */
    static final int CONTENT_BYTES_MAX = 64 << 10;
    /** The objects of a file or an open, with a path. */
    private static final int OBJECT_BYTES = 512;

    /** A recall waits while each is opened in the cluster. */
    private static final int OPENS_MAX = 256;

    private final Journal journal;
    private final BiConsumer<String, Throwable> failures;
    private final long bytesMax;
    /** The least recently used first. */
    @GuardedBy("this") private final Map<Node, LocalFile> files = new LinkedHashMap<>(256, 0.75f, true);

    private final Map<Long, LocalOpen> opens = new ConcurrentHashMap<>();

    @GuardedBy("this") private long bytes;

    static final class LocalFile {
        final Node node;
        volatile Delegation delegation;
        final List<LocalOpen> opens = new ArrayList<>(1);
        private final Lock handingOver = new ReentrantLock();
        /** Null if it is not here. Never changed in place, since readers take no lock. */
        volatile byte @Nullable [] content;
        /** Where it is while it is open. */
        MetroonPath path = MetroonPath.ROOT;
        /** The costly steps and the bytes that it has put into the journal since it was opened. */
        int steps;

        long written;
        /** Whether it is being handed over, or is lost. Nothing local may happen to it any more. */
        boolean leaving;

        /** What the feed had told of it when its delegation was last known to hold. */
        volatile long toldVersion;

        /** Of its extended attributes, which it keeps on the heap after the cache has dropped the node. */
        private int attributeBytes;

        LocalFile(Node node, Delegation delegation) {
            this.node = node;
            toldVersion = node.toldVersion;
            attributeBytes = Stats.extraBytes(node.stat);
            this.delegation = delegation;
        }

        private int bytes() {
            byte[] known = content;
            return OBJECT_BYTES + attributeBytes + (known == null ? 0 : known.length);
        }
    }

    static final class LocalOpen {
        final long handle;
        final LocalFile file;
        final int flags;

        /** Makes it an ordinary open of the file at a path. */
        private final Consumer<MetroonPath> reopen;

        private boolean reopened;
        private volatile boolean broken;

        LocalOpen(long handle, LocalFile file, int flags, Consumer<MetroonPath> reopen) {
            this.flags = flags;
            this.handle = handle;
            this.file = file;
            this.reopen = reopen;
        }
    }

    LocalFiles(Journal journal, long bytesMax, BiConsumer<String, Throwable> failures) {
        this.failures = failures;
        this.journal = journal;
        this.bytesMax = bytesMax;
    }

    /** Uses files in one step, during which none is handed over or lost. The step must not wait. */
    synchronized <T> T atomically(Supplier<T> step) {
        return step.get();
    }

    synchronized @Nullable LocalFile of(Node node) {
        return files.get(node);
    }

    synchronized boolean isHere(Node node) {
        return files.containsKey(node);
    }

    /** The local open with a number; null for an ordinary one. EIO if its file is lost. */
    @Nullable LocalOpen open(long handle) {
        LocalOpen open;
        // The opens of a file change sides at once, or one could read old content after another has written.
        synchronized (this) {
            open = opens.get(handle);
        }
        if (open != null && open.broken) {
            throw Errno.EIO.exception();
        }
        return open;
    }

    boolean makeRoomForOpen() {
        return opens.size() < OPENS_MAX && makeRoom();
    }

    /** Drops closed files until another one fits. False if the open ones take all the room. */
    synchronized boolean makeRoom() {
        for (Iterator<LocalFile> oldest = files.values().iterator(); bytes + CONTENT_BYTES_MAX > bytesMax; ) {
            if (!oldest.hasNext()) {
                return false;
            }
            LocalFile file = oldest.next();
            if (file.opens.isEmpty()) {
                oldest.remove();
                bytes -= file.bytes();
            }
        }
        return true;
    }

    synchronized LocalFile add(Node node, Delegation delegation) {
        LocalFile file = new LocalFile(node, delegation);
        files.put(node, file);
        bytes += file.bytes();
        return file;
    }

    /** Follows a change of attributes. Does nothing for any other node than a local file. */
    synchronized void recount(Node node) {
        LocalFile file = files.get(node);
        if (file != null) {
            bytes -= file.bytes();
            file.attributeBytes = Stats.extraBytes(node.stat);
            bytes += file.bytes();
            boolean unused = makeRoom();
        }
    }

    synchronized void add(LocalOpen open, MetroonPath path) {
        if (open.file.opens.isEmpty()) {
            open.file.steps = 0;
            open.file.written = 0;
        }
        open.file.path = path;
        open.file.opens.add(open);
        opens.put(open.handle, open);
        bytes += OBJECT_BYTES;
    }

    synchronized void setContent(LocalFile file, byte @Nullable [] content) {
        bytes -= file.bytes();
        file.content = content;
        bytes += file.bytes();
    }

    /** Keeps content that was read from the cluster, if there is room and the file is still local. */
    synchronized void offerContent(LocalFile file, byte[] content) {
        if (makeRoom() && of(file.node) == file && !file.leaving) {
            setContent(file, content);
        }
    }

    /** Lets the open files at and below a path follow it. */
    synchronized void move(MetroonPath from, MetroonPath to) {
        opens.values().stream()
                .map(open -> open.file)
                .distinct()
                .filter(file -> file.path.startsWith(from))
                .forEach(file -> file.path = MetroonPath.ofEncoded(to.encoded()
                        + file.path.encoded().substring(from.encoded().length())));
    }

    synchronized void move(Delegation from, Delegation to) {
        files.values().stream().filter(file -> file.delegation == from).forEach(file -> file.delegation = to);
    }

    synchronized void drop(Node node) {
        LocalFile file = files.remove(node);
        if (file != null) {
            file.leaving = true;
            bytes -= file.bytes();
        }
    }

    private synchronized void remove(LocalOpen open) {
        if (opens.remove(open.handle) != null) {
            open.file.opens.remove(open);
            open.file.path = open.file.opens.isEmpty() ? MetroonPath.ROOT : open.file.path;
            bytes -= OBJECT_BYTES;
        }
    }

    /** Ends an open. False if there is an ordinary one with this number. */
    boolean release(long handle) {
        LocalOpen open = opens.get(handle);
        if (open == null) {
            return false;
        }
        return Gates.holding(open.file.handingOver, () -> {
            remove(open);
            return !open.reopened;
        });
    }

    /** Drops the content of some files. Their opens fail from now on. */
    synchronized void lose(Predicate<Node> lost) {
        opens.values().stream().filter(open -> lost.test(open.file.node)).forEach(open -> open.broken = true);
        files.keySet().stream().filter(lost).toList().forEach(this::drop);
    }

    /** Drops the content of a delegation's files, which must be closed. */
    synchronized void dropAll(Delegation delegation) {
        files.values().stream()
                .filter(file -> file.delegation == delegation)
                .map(file -> file.node)
                .toList()
                .forEach(this::drop);
    }

    /** Hands over the open files of a delegation. */
    void handOver(Delegation delegation) {
        opens.values().stream()
                .filter(open -> open.file.delegation == delegation)
                .forEach(open -> handOver(open.file.node));
    }

    /** Does nothing for any other node than a local file. An open that the cluster doesn't take fails from now on. */
    void handOver(Node node) {
        LocalFile file;
        synchronized (this) {
            file = files.get(node);
            if (file == null || file.opens.isEmpty()) {
                drop(node);
                return;
            }
            file.leaving = true;
        }
        journal.drain();
        Gates.holding(file.handingOver, () -> {
            file.opens.forEach(this::reopen);
            synchronized (this) {
                file.opens.stream().filter(open -> !open.broken).toList().forEach(this::remove);
                drop(node);
            }
            return file;
        });
    }

    private void reopen(LocalOpen open) {
        if (open.reopened || open.broken) {
            return;
        }
        LocalFile file = open.file;
        try {
            open.reopen.accept(file.path.ofInode(file.node.inode, file.delegation.lease));
            open.reopened = true;
        } catch (ErrnoException failed) {
            if (Thread.currentThread().isInterrupted()) {
                // One program has given up. The next call goes on here.
                throw Errno.EINTR.exception();
            }
            if (failed.errno() == Errno.EIO || failed.errno().isLackOfRoom()) {
                // The cluster is away, or has no room for now.
                throw failed;
            }
            open.broken = true;
            failures.accept("reopening " + file.path + " (its descriptor fails from now on)", failed);
        }
    }
}
