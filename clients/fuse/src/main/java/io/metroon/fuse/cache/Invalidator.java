package io.metroon.fuse.cache;

import io.metroon.client.Stat;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.KernelCache;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Makes the kernel drop what is outdated, and forget nodes when there are too many.
 *
 * <p>The kernel takes a name or a page only when no request about it is open, so all this is done by other threads than
 * those that serve, and each kind has its own {@link Lane}: a directory that waits for the cluster delays no attributes. A reply
 * that is on its way can bring back what was just dropped, so names and attributes are dropped again a moment later, unless the kernel
 * has forgotten their node by then.
 */
public final class Invalidator implements Cache.Outdated {
    /** So many directories, and as many files, can hold up their drops before others wait too. */
    private static final int PLACES_MAX = 4;

    /** For names and for pages, and one each for attributes, evictions, moves and the two parts of a sweep. */
    public static final int THREADS = 2 * PLACES_MAX + 5;

    private static final Duration AGAIN = Duration.ofMillis(40);
    private static final Duration LOOK = Duration.ofMillis(2);
    private static final int LOOKS_MAX = 500;
    private static final int QUEUED_MAX = 32_768;

    private final KernelCache kernel;
    private final Host host;
    private final OpenFiles files;
    private final Supplier<Cache> cache;
    private final ScheduledExecutorService threads;
    private final BiConsumer<String, Throwable> failures;

    private final Lane<Node> attributes;
    private final Lane<Node> pages;
    private final Lane<Name> names;
    private final Set<Node> moved = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean walking = new AtomicBoolean();
    private final AtomicBoolean sweepWanted = new AtomicBoolean();
    private final AtomicBoolean evicting = new AtomicBoolean();

    private record Name(Node node, NodeRecords.Name where, boolean gone) {}

    public Invalidator(
            KernelCache kernel,
            Host host,
            OpenFiles files,
            Supplier<Cache> cache,
            ScheduledExecutorService threads,
            BiConsumer<String, Throwable> failures) {
        this.kernel = kernel;
        this.host = host;
        this.files = files;
        this.cache = cache;
        this.threads = threads;
        this.failures = failures;
        Lane.Setting setting =
                new Lane.Setting(PLACES_MAX, QUEUED_MAX, AGAIN, host.clock(), this::later, this::everything);
        // These never wait, so one thread is enough.
        attributes = new Lane<>(
                setting,
                node -> 0,
                (node, again) -> kernel.dropAttributes(node.id),
                node -> cache.get().isInKernel(node));
        pages = new Lane<>(setting, node -> node.id, (node, again) -> kernel.dropPages(node.id), node -> false);
        // The second time the name may be that of a new entry.
        names = new Lane<>(
                setting,
                name -> name.where.directory(),
                (name, again) -> {
                    kernel.dropName(name.where.directory(), name.where.name().toBytes(), name.gone && !again);
                    if (again && !name.gone) {
                        reattach(name.node);
                    }
                },
                name -> cache.get().isInKernel(name.node));
    }

    @Override
    public void attributes(Node node) {
        if (node.lookups > 0) {
            attributes.add(node);
        }
    }

    @Override
    public void content(Node node) {
        files.invalidate(node.inode);
        attributes(node);
        if (node.lookups > 0) {
            pages.add(node);
        }
    }

    @Override
    public void contentUnlessOwn(Node node, Stat written) {
        if (!files.hasWritten(written)) {
            content(node);
        }
    }

    @Override
    public void setBack(Node node, Stat restored) {
        files.setBack(restored);
        content(node);
    }

    /** For a file whose pages may have bytes that the cluster has refused. Takes no lock of the mount. */
    public void lostWrites(Node node) {
        node.inKernel.doubtPages();
        later(Duration.ZERO, () -> {
            cache.get().doubt(node);
            pages(node);
        });
    }

    /** For a file that was written at another offset than the kernel thinks. */
    public void pages(Node node) {
        pages.add(node);
    }

    @Override
    public void name(Node node, NodeRecords.Name name, boolean gone) {
        names.add(new Name(node, name, gone));
    }

    /** The kernel keeps a name that has only expired, and with it the node. Unless it can prune, nothing could evict that later. */
    @Override
    public void formerName(Node node, NodeRecords.Name name) {
        name(node, name, !kernel.canPrune() && !node.stat.isDirectory() && node.opens == 0);
    }

    /** Whether a drop of its attributes or pages is due or running. */
    public boolean hasDrops(Node node) {
        return attributes.holds(node) || pages.holds(node);
    }

    /**
     * Waits for the drops that are due for a node, so that none makes the kernel ignore its next reply. It ends early if the node changes again,
     * or its thread is interrupted.
     */
    public void awaitDrops(Node node) {
        long version = node.stat.version();
        for (int look = 0; look < LOOKS_MAX && hasDrops(node); look++) {
            if (cache.get().hasHeardOfChange(node, version)
                    || Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }

    /** The time up to which the kernel has been told of all outdated names. */
    public long namesDroppedUntil() {
        return names.doneUntil();
    }

    /** FUSE can't tell of a move. The kernel makes it when it finds the directory under its new name, and getcwd(2) is wrong until then. */
    @Override
    public void moved(Node directory) {
        if (moved.size() < QUEUED_MAX) {
            moved.add(directory);
        }
        walkSoon();
    }

    private void walkSoon() {
        if (!moved.isEmpty() && walking.compareAndSet(false, true)) {
            later(AGAIN, () -> {
                try {
                    host.walk(List.copyOf(moved).stream()
                            .filter(moved::remove)
                            .map(cache.get()::names)
                            .toList());
                } finally {
                    walking.set(false);
                    walkSoon();
                }
            });
        }
    }

    @Override
    public void everything() {
        files.invalidateAll();
        if (sweepWanted.compareAndSet(false, true)) {
            later(Duration.ZERO, this::sweep);
        }
    }

    /** Lets an old kernel find the directories that are in use. A lookup during an outage may have failed. */
    @Override
    public void resumed() {
        later(Duration.ZERO, () -> cache.get().nodes().forEach(this::reattach));
    }

    private void sweep() {
        sweepWanted.set(false);
        List<Node> nodes = cache.get().nodes();
        nodes.forEach(node -> kernel.dropAttributes(node.id));
        // An open checks the pages of a file that is closed.
        later(
                Duration.ZERO,
                () -> nodes.stream().filter(node -> node.opens > 0).forEach(node -> kernel.dropPages(node.id)));
        // A lane that overflows loses these, and no link has them.
        cache.get()
                .formerNames()
                .forEach(name -> kernel.dropName(name.directory(), name.name().toBytes(), false));
        nodes.forEach(node -> dropNames(node, false));
        later(AGAIN, () -> nodes.forEach(this::reattach));
    }

    /**
     * An old kernel takes a dropped name from programs too, so getcwd(2) fails below it until it is looked up again. A moment after the drop, the
     * kernel knows only the directories that are in use.
     */
    private void reattach(Node node) {
        if (!kernel.canExpireNames()
                && node.stat.isDirectory()
                && cache.get().isInKernel(node)
                && !cache.get().isGone(node)) {
            moved(node);
        }
    }

    private void dropNames(Node node, boolean gone) {
        for (Link link : cache.get().kernelLinks(node)) {
            kernel.dropName(link.directory.id, link.name.toBytes(), gone);
        }
    }

    @Override
    public void crowded() {
        if (evicting.compareAndSet(false, true)) {
            later(Duration.ZERO, this::evict);
        }
    }

    /** One round. Further ones follow while they free something; what programs use can't be freed. */
    private void evict() {
        Cache nodes = cache.get();
        long before = nodes.bytes();
        try {
            List<Node> held = nodes.evict();
            if (!held.isEmpty() && kernel.canPrune()) {
                kernel.prune(held.stream().map(node -> node.id).toList());
            } else {
                // A directory that loses its name may be the working directory of a program, so it goes last.
                held.stream()
                        .filter(node -> node.opens == 0 && (!node.stat.isDirectory() || nodes.mustGo(node)))
                        .forEach(node -> dropNames(node, true));
            }
        } finally {
            later(Duration.ofMillis(5), () -> {
                evicting.set(false);
                if (nodes.isCrowded() && nodes.bytes() != before) {
                    crowded();
                }
            });
        }
    }

    private void later(Duration delay, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException refused) {
                failures.accept("invalidation", refused);
            }
        };
        var unused = threads.schedule(guarded, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
