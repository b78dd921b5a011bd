package io.metroon.fuse;

import io.metroon.client.Octets;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes an open, a create and a removal resolve its path as it is now, with the rights as they are now.
 *
 * <p>The kernel walks a path through its cache, checks the rights there, and tells only the node at the end. The mount's request names that
 * node's path, so the cluster refuses it if the path leads elsewhere. The program may have named that path, or be in the directory that has
 * moved: only the kernel knows. So the mount answers ESTALE, and the kernel walks again, asking for each name. The same happens if the mount
 * has just learned of a move or of other rights on the way, since the kernel may have walked before it was told. The request of the second
 * walk follows its node wherever that goes.
 *
 * <p>A lookup is answered from the cache only if a later request will find out when that was wrong, or if the program just reads attributes.
 */
final class CurrentPaths extends Forwarding {
    /** A thread that has made an entry within this time is taken to be filling its directories. */
    private static final long FILLING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Files files;
    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final Invalidator invalidator;
    private final Host host;
    private final KernelChecks checks;
    private final Retries retries;
    private volatile @Nullable Made lastMade;

    private record Made(Caller caller, long nanos) {}

    CurrentPaths(Operations next, Files files, Inodes inodes, KernelChecks checks, Invalidator invalidator, Host host) {
        super(next);
        this.files = files;
        this.inodes = inodes;
        this.checks = checks;
        this.invalidator = invalidator;
        this.host = host;
        cache = inodes.cache();
        remote = inodes.remote();
        retries = new Retries(host);
    }

    @Override
    public Entry lookup(Caller caller, long directory, byte[] name) {
        Node parent = cache.node(directory);
        boolean retry = retries.isRetry(caller);
        long since = unsureSince();
        return retries.serving(caller, () -> {
            try {
                checks.requireOpenToday(caller, parent, KernelChecks.SEARCH);
                Found known = cached(caller, parent, name, retry);
                return known != null ? inodes.entry(known) : super.lookup(caller, directory, name);
            } catch (ErrnoException failed) {
                boolean maybeElsewhere = failed.errno() == Errno.ENOENT
                        && !retry
                        && cache.way(parent).stream().anyMatch(node -> node.moved.isAfter(since));
                throw maybeElsewhere && !creates(host.intent(caller, name)) ? Errno.ESTALE.exception() : failed;
            }
        });
    }

    /** Null if the cluster must be asked; ENOENT if the name may be taken to be missing. */
    private @Nullable Found cached(Caller caller, Node parent, byte[] bytes, boolean retry) {
        Octets name = FileSystem.name(bytes);
        boolean covered = remote.unsent.cover(parent);
        boolean lacks = cache.lacks(parent, name);
        if (!covered) {
            if (retry || (!lacks && cache.child(parent, name) == null)) {
                return null;
            }
            boolean suffices = switch (host.intent(caller, bytes)) {
                case EXAMINES -> !lacks || isFilling(caller, parent);
                case CREATES -> lacks;
                case REPLACES -> true;
                case USES -> false;
            };
            if (!suffices) {
                return null;
            }
        }
        if (lacks) {
            throw Errno.ENOENT.exception();
        }
        return cache.find(parent, name);
    }

    private static boolean creates(Intent intent) {
        return intent == Intent.CREATES || intent == Intent.REPLACES;
    }

    /** Programs such as cp give up if stat finds nothing, so it asks the cluster. But git examines each name before it creates it. */
    private boolean isFilling(Caller caller, Node directory) {
        Made made = lastMade;
        return directory.onlyOurs
                && made != null
                && made.caller.equals(caller)
                && System.nanoTime() - made.nanos < FILLING_NANOS;
    }

    @Override
    public Status status(Caller caller, long id) {
        Node node = cache.node(id);
        return retries.serving(caller, () -> {
            if (checks.mayBeRefusing(caller, node) && host.intent(caller, new byte[0]) != Intent.EXAMINES) {
                remote.refresh(node);
            }
            return super.status(caller, id);
        });
    }

    @Override
    public Status change(Caller caller, long id, Changes changes) {
        Node node = cache.node(id);
        Moment before = node.rightsChanged;
        Status after = super.change(caller, id, changes);
        // The kernel is never behind with a change of its own.
        node.rightsChanged = before;
        return after;
    }

    @Override
    public Entry make(Caller caller, NewName name, int device) {
        return creating(caller, name.directory(), () -> super.make(caller, name, device));
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        return creating(caller, directory, () -> super.symlink(caller, directory, name, target));
    }

    @Override
    public Entry link(Caller caller, long node, long directory, byte[] name) {
        return resolving(
                caller,
                List.of(new End(cache.node(directory)), new End(cache.node(node))),
                () -> super.link(caller, node, directory, name));
    }

    @Override
    public void remove(Caller caller, long directory, byte[] name, boolean isDirectory) {
        resolving(
                caller,
                List.of(end(directory, name)),
                returning(() -> super.remove(caller, directory, name, isDirectory)));
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        resolving(
                caller,
                List.of(end(directory, name), end(toDirectory, toName)),
                returning(() -> super.rename(caller, directory, name, toDirectory, toName, flags)));
    }

    @Override
    public Files files() {
        return new OfFiles(files) {
            @Override
            public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
                return opening(caller, node, () -> super.open(caller, node, flags, clearsSetId));
            }

            @Override
            public Created create(Caller caller, NewName name, int flags) {
                return creating(caller, name.directory(), () -> super.create(caller, name, flags));
            }
        };
    }

    @Override
    public Directories directories() {
        return new OfDirectories(super.directories()) {
            @Override
            public long open(Caller caller, long node) {
                return opening(caller, node, () -> super.open(caller, node));
            }
        };
    }

    /** Where a walk has ended: at a node, or at a name in it that is to be removed. */
    record End(Node node, @Nullable Octets name) {
        End(Node node) {
            this(node, null);
        }
    }

    private End end(long directory, byte[] name) {
        return new End(cache.node(directory), FileSystem.name(name));
    }

    private <T> T opening(Caller caller, long id, Supplier<T> request) {
        Node node = cache.node(id);
        return resolving(caller, List.of(new End(node)), () -> {
            checks.requireOpenToday(caller, node, KernelChecks.READ);
            return request.get();
        });
    }

    private <T> T creating(Caller caller, long directory, Supplier<T> request) {
        T made = resolving(caller, List.of(new End(cache.node(directory))), request);
        lastMade = new Made(caller, System.nanoTime());
        return made;
    }

    private <T> T resolving(Caller caller, List<End> ends, Supplier<T> request) {
        boolean retry = retries.isRetry(caller);
        retries.arrived(caller);
        long since = unsureSince();
        Runnable guard = () -> {
            if (!retry && ends.stream().anyMatch(end -> hasChanged(caller, end, since))) {
                throw Errno.ESTALE.exception();
            }
        };
        return retries.serving(caller, () -> {
            // First, so that the second walk knows of all that has changed.
            boolean confirmed = true;
            for (End end : ends) {
                confirmed &= checks.confirm(caller, end);
            }
            if (!confirmed) {
                throw Errno.ESTALE.exception();
            }
            guard.run();
            return remote.guarded(guard, request);
        });
    }

    private boolean hasChanged(Caller caller, End end, long since) {
        return (end.name != null && end.node.lostName.isAfter(since))
                || cache.way(end.node).stream()
                        .anyMatch(node -> node.moved.isAfter(since)
                                || (checks.concern(caller) && node.rightsChanged.isAfter(since)));
    }

    /** The walk of a request that arrives now may have missed what the mount has learned since this time. */
    private long unsureSince() {
        return invalidator.namesDroppedUntil() - host.walkTime().toNanos();
    }
}
