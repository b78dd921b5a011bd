package io.metroon.fuse.plain;

import io.metroon.client.Anchor;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Change;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Feed;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls the cluster about nodes, and turns its failures into errnos.
 *
 * <p>A node is addressed by its path, anchored at its inode. If another client has moved it, the cluster answers ESTALE,
 * and the call is repeated when the feed has told the new path. If there is none, the kernel gets ESTALE, which makes it
 * look up the program's path again.
 *
 * <p>A mount that answers changes before they are stored overrides the reads, to put them behind those changes.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public class Remote implements Feed.OwnChanges {
    private static final Duration FEED_WAIT = Duration.ofSeconds(5);
    private static final int MOVES_MAX = 64;

    public final BlockingMetroonClient client;
    public final ClusterFeatures features;

    public final OpenFiles files;
    public final PageBudget pages = new PageBudget();
    public final UntoldLosses untold;
    final Gates gates = new Gates();
    final AbandonedChanges abandoned;
    private final Cache cache;
    private final BiConsumer<String, Throwable> failures;

    private final AtomicInteger changing = new AtomicInteger();
    private final ChangingNames names;

    public Remote(
            BlockingMetroonClient client,
            ClusterFeatures features,
            OpenFiles files,
            Cache cache,
            BiConsumer<String, Throwable> failures) {
        this.client = client;
        this.features = features;
        this.files = files;
        this.cache = cache;
        this.failures = failures;
        names = new ChangingNames(cache.clock);
        abandoned = new AbandonedChanges(cache);
        untold = new UntoldLosses(cache, files);
    }

    /** Calls with the anchored path of a node. */
    public <T> T at(Guard guard, Node node, Function<MetroonPath, T> call) {
        return at(guard, List.of(node), paths -> call.apply(paths.get(0)));
    }

    /** Calls with the anchored paths of nodes. */
    public <T> T at(Guard guard, List<Node> nodes, Function<List<MetroonPath>, T> call) {
        for (int moves = 0; ; moves++) {
            Ticket ticket = cache.ticket();
            List<MetroonPath> paths = new ArrayList<>();
            Supplier<T> attempt = () -> {
                nodes.forEach(node -> paths.add(guard.pass(node, cache.path(node))));
                if (paths.size() > 1
                        && anchor(paths.get(0)).delegation()
                                != anchor(paths.get(1)).delegation()) {
                    // It has been granted just now. An entry crosses its border only after a recall.
                    paths.replaceAll(path -> path.ofInode(anchor(path).number(), 0));
                }

                return call.apply(paths);
            };
            try {
                return moves == 0 ? attempt.get() : gates.withoutRenames(attempt);
            } catch (MetroonException failure) {
                if (failure instanceof OutcomeUnknownException unknown) {
                    abandoned.add(nodes, unknown);
                }
                if (failure instanceof RefusedException refused
                        && refused.isConditionFailed()
                        && paths.stream()
                                .anyMatch(path -> path.anchor() instanceof Anchor.Inode inode && inode.rights() != 0)) {
                    throw Errno.ESTALE.exception();
                }
                ErrnoException error = errno(failure);
                if (error.errno() != Errno.ESTALE || !(failure instanceof RefusedException refused)) {
                    throw error;
                }
                // The feed is silent about a snapshot that was replaced.
                long revision = nodes.get(0).isLive() ? refused.revision() : Math.max(0, refused.revision());
                if (moves == MOVES_MAX
                        || !names.awaitingFeed(() -> cache.awaitMove(nodes, paths, ticket, revision, FEED_WAIT))) {
                    nodes.stream().filter(node -> !cache.isRemoved(node)).forEach(cache::doubt);
                    throw error;
                }
            }
        }
    }

    public static Anchor.Inode anchor(MetroonPath path) {
        return (Anchor.Inode) Objects.requireNonNull(path.anchor());
    }

    /** As {@link #at}, but a file that is open is reached through its handle if it has no name. */
    <T> T atFile(Guard guard, Node node, Function<MetroonPath, T> call) {
        // Another try of a lost path would wait for the feed.
        if (!cache.isGone(node) && !(guard == Guard.NONE && cache.hasLostPath(node) && hasHandle(node))) {
            try {
                return at(guard, node, call);
            } catch (ErrnoException failed) {
                if (failed.errno() != Errno.ESTALE || !hasHandle(node)) {
                    throw failed;
                }
                cache.losePath(node);
            }
        }
        return atHandle(guard, node, call);
    }

    private <T> T atHandle(Guard guard, Node node, Function<MetroonPath, T> call) {
        return at(
                guard,
                node,
                path -> call.apply(
                        hasHandle(node) ? files.handlePath(node.inode).orElse(path) : path));
    }

    private boolean hasHandle(Node node) {
        return node.isLive() && files.handlePath(node.inode).isPresent();
    }

    /** Runs a change together with what it does to the cache. */
    <T> T changing(Supplier<T> change) {
        beginChange();
        try {
            return change.get();
        } finally {
            endChange();
        }
    }

    /** Runs a change of a name together with what it does to the cache. If the name turns out to be other than the kernel thought, it is doubted. */
    public <T> T changingName(Node directory, Octets name, Supplier<T> change) {
        try {
            return names.changing(name, () -> changing(change));
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.EEXIST || failed.errno() == Errno.ENOENT || failed.errno() == Errno.EIO) {
                cache.doubtNames(directory, name);
            }
            throw failed;
        }
    }

    void beginChange() {
        changing.incrementAndGet();
    }

    void endChange() {
        changing.decrementAndGet();
    }

    @Override
    public boolean mayBeChanging() {
        return changing.get() > 0;
    }

    @Override
    public void awaitAnswers(List<Change> changes, long toldNanos, long untilNanos) throws InterruptedException {
        names.await(changes, toldNanos, untilNanos);
    }

    /** The attributes of a node, from the cache if possible, with what this mount has written and not yet sent. */
    public Stat stat(Node node) {
        // A directory or FIFO without a name can still be in use, and nothing can change it.
        boolean last = cache.isRemoved(node) && !hasHandle(node);
        if (last || cache.isFresh(node)) {
            return merged(node, node.stat);
        }
        try {
            return refresh(Guard.NONE, node);
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.EACCES && node.opens > 0) {
                // A directory above it was closed, which is no concern of those who have it open.
                return hasHandle(node)
                        ? read(node, () -> atHandle(Guard.NONE, node, this::getStat))
                        : merged(node, node.stat);
            }
            if (failed.errno() != Errno.ESTALE || node.opens == 0) {
                throw failed;
            }
            // Another machine has deleted or replaced it. What was read ahead, all of a small file, can still be read.
            Stat stat = merged(node, node.stat);
            return Stats.with(stat, stat.mtime(), stat.ctime(), 0);
        }
    }

    /** As {@link #stat}, but always from the cluster. */
    public Stat refresh(Guard guard, Node node) {
        return read(node, () -> atFile(guard, node, this::getStat));
    }

    private Outcome.Done getStat(MetroonPath path) {
        return client.execute(new Operation.GetStat(path, false));
    }

    private Stat read(Node node, Supplier<Outcome.Done> request) {
        Ticket ticket = cache.ticket();
        Outcome.Done done = request.get();
        if (!node.is(done.entry())) {
            throw Errno.ESTALE.exception();
        }
        cache.read(node, done.entry(), ticket.answeredAt(done.revision()));
        return merged(node, done.entry());
    }

    /** Waits until the changes of killed programs have ended. */
    public void awaitAbandonedChanges() {
        abandoned.awaitAll();
    }

    /** Whether the change of a killed program may still take effect. */
    public boolean hasAbandonedChanges() {
        return !abandoned.isEmpty();
    }

    /** Asks the cluster for an entry, and hands it out. */
    public Found find(Guard guard, Node parent, Octets name) {
        return lookUp(guard, parent, name, (stat, ticket) -> cache.found(parent, name, stat, ticket));
    }

    /** The same for the mount's own use: the caller must {@linkplain Cache#unpin unpin} the node. */
    public Node pin(Node parent, Octets name) {
        return lookUp(Guard.NONE, parent, name, (stat, ticket) -> cache.pin(parent, name, stat, ticket));
    }

    protected <T> T lookUp(Guard guard, Node parent, Octets name, BiFunction<Stat, Ticket, T> take) {
        Ticket ticket = cache.ticket();
        try {
            Outcome.Done done = statOf(guard, parent, name);
            return take.apply(done.entry(), ticket.answeredAt(done.revision()));
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.ENOENT) {
                cache.missing(parent, name);
            }
            throw failed;
        }
    }

    Outcome.Done statOf(Guard guard, Node parent, Octets name) {
        return at(guard, parent, path -> getStat(path.resolve(name)));
    }

    /** As {@link #at}, for a page of a directory's names. */
    public <T> T list(Guard guard, Node directory, Function<MetroonPath, T> page) {
        return at(guard, directory, page);
    }

    /** Puts the buffered writes of an open file behind the changes that were answered before them. */
    public void orderWrites(Node node, OpenFile file) {
        // All of these are stored.
    }

    /** See {@link OpenFiles#settle}. */
    protected Stat settle(Stat stat) {
        return call(() -> files.settle(stat));
    }

    /** Runs reads of the names and rights on the ways to a node. */
    public <T> T readWays(Node node, Supplier<T> reads) {
        return reads.get();
    }

    public Stat merged(Node node, Stat stat) {
        return node.isLive() && node.opens > 0 ? files.merge(stat) : stat;
    }

    /** Calls without a path. */
    public <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (MetroonException failure) {
            throw errno(failure);
        }
    }

    private ErrnoException errno(MetroonException failure) {
        Errno errno = Errno.EIO;
        if (failure instanceof RefusedException refused) {
            errno = switch (refused.error()) {
                case EAUTH -> Errno.EACCES;
                // A lock of WebDAV or "metroon lock".
                case ELOCKED -> Errno.EBUSY;
                case EAGAIN, EIO, EFENCED, ECONDITION, EKEYREUSED, EKEYEXPIRED, ENOTSUP, OTHER -> Errno.EIO;
                case EINVAL,
                        ENAMETOOLONG,
                        ENOENT,
                        EEXIST,
                        ENOTEMPTY,
                        ENOTDIR,
                        EISDIR,
                        EBUSY,
                        ELOOP,
                        EMLINK,
                        ENODATA,
                        EFBIG,
                        E2BIG,
                        ESTALE,
                        EPERM,
                        EACCES,
                        ENOSPC,
                        EBADF,
                        ENOLCK,
                        EDEADLK,
                        EDQUOT,
                        EPROTO,
                        ENOSYS -> Errno.valueOf(refused.code());
            };
        } else if (failure instanceof UnavailableException
                && Thread.currentThread().isInterrupted()) {
            errno = Errno.EINTR;
        }
        if (errno == Errno.EIO || (failure instanceof RefusedException refused && refused.status() == 401)) {
            failures.accept("a request", failure);
        }
        return errno.exception();
    }
}
