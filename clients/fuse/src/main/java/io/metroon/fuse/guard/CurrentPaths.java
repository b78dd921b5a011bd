package io.metroon.fuse.guard;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Invalidator;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.kernel.SystemCall.Intent;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Remote;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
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
public final class CurrentPaths extends Forwarding {
    /** A thread that has made an entry within this time is taken to be filling its directories. */
    private static final long FILLING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int WRITE_AND_SEARCH = 3;
    private static final int EXECUTE = 1;

    private final EarlyOpens files;
    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final Invalidator invalidator;
    private final Host host;
    private final KernelChecks checks;
    private final Retries retries;
    private volatile @Nullable Made lastMade;

    /** The last entry that a program has made in the directories with each hash. */
    private final AtomicReferenceArray<@Nullable Made> lastMadeIn = new AtomicReferenceArray<>(64);

    private record Made(Caller caller, long directory, long nanos) {
        boolean isRecentBy(Caller other, Clock clock) {
            return caller.equals(other) && clock.nanos() - nanos < FILLING_NANOS;
        }
    }

    public CurrentPaths(
            Operations next, EarlyOpens files, Inodes inodes, KernelChecks checks, Invalidator invalidator, Host host) {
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
                checks.requireSearchableToday(caller, parent);
                Found known = cached(caller, parent, name, retry);
                if (known != null) {
                    return inodes.entry(known);
                }
                Supplier<Entry> request = () -> super.lookup(caller, directory, name);
                return retry
                        ? files.lookup(caller, (stat, flags) -> mayOpen(caller, stat, flags), request)
                        : request.get();
            } catch (ErrnoException failed) {
                boolean maybeElsewhere = failed.errno() == Errno.ENOENT
                        && !retry
                        && cache.firstOnWay(parent, node -> node.moved.isAfter(since)) != null;
                throw maybeElsewhere && !creates(host.intent(caller, name)) ? Errno.ESTALE.exception() : failed;
            }
        });
    }

    /** Null if the cluster must be asked; ENOENT if the name may be taken to be missing. */
    private @Nullable Found cached(Caller caller, Node parent, byte[] bytes, boolean retry) {
        Octets name = FileSystem.name(bytes);
        if (!parent.isLive() || name.equals(NodeTable.SNAPSHOTS)) {
            return retry
                    ? null
                    : cache.findPast(
                            parent, name, cache.clock.nanos() - TimeUnit.SECONDS.toNanos(Inodes.SNAPSHOT_SECONDS));
        }
        boolean covered = remote.isExclusive(parent);
        boolean lacks = cache.lacks(parent, name);
        if (!covered) {
            if (retry || (!lacks && cache.child(parent, name) == null)) {
                if (!retry && createsAnother(caller, parent, bytes)) {
                    throw Errno.ENOENT.exception();
                }
                return null;
            }
            boolean suffices = switch (host.intent(caller, bytes)) {
                case EXAMINES -> !lacks || isFilling(caller, parent);
                case CREATES -> lacks;
                case REPLACES -> true;
                case SETS, USES -> false;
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
        return directory.onlyOurs && made != null && made.isRecentBy(caller, cache.clock);
    }

    /** A program that has just made an entry here has the right to, and its next name is probably free too. If not, its create finds out. */
    private boolean createsAnother(Caller caller, Node directory, byte[] name) {
        Made made = lastMadeIn.get(slot(directory.id));
        return made != null
                && made.directory == directory.id
                && made.isRecentBy(caller, cache.clock)
                && !directory.rightsChanged.happened()
                && host.intent(caller, name) == Intent.CREATES;
    }

    private int slot(long directory) {
        return (int) (directory % lastMadeIn.length());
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
        Supplier<Status> request = () -> set(caller, node, changes);
        if (changes.size() == null) {
            return setting(caller, new End(node, 0), request);
        }
        return changes.handle() == 0 && host.intent(caller, new byte[0]) == Intent.SETS
                ? resolving(caller, List.of(new End(node, WRITE)), request)
                : request.get();
    }

    private <T> T setting(Caller caller, End end, Supplier<T> request) {
        if (end.node.opens == 0 && remote.isExclusive(end.node) && !hasChanged(caller, end, unsureSince())) {
            return request.get();
        }
        // The kernel can't repeat a call through a descriptor.
        return host.intent(caller, new byte[0]) == Intent.SETS
                ? resolving(caller, List.of(end), request)
                : fenced(end.node, request);
    }

    /** Only ftruncate(2) tells its descriptor, so the other calls get the fence of any open of the file. */
    private <T> T fenced(Node file, Supplier<T> request) {
        try {
            return remote.guarded(
                    (node, path) -> node == file && file.isLive()
                            ? remote.files.fencedPath(file.inode).orElse(path)
                            : path,
                    request);
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.EBADF) {
                throw failed;
            }
            // That open was another program's, and is closed now.
            return request.get();
        }
    }

    @Override
    public Xattrs xattrs() {
        Xattrs next = super.xattrs();
        return new Xattrs() {
            @Override
            public byte[] get(Caller caller, long node, byte[] name) {
                byte[] value = next.get(caller, node, name);
                requireNow(caller, end(node, name, READ));
                return value;
            }

            @Override
            public byte[] names(Caller caller, long node) {
                return next.names(caller, node);
            }

            @Override
            public void set(Caller caller, long node, byte[] name, byte[] value, int flags, boolean clearsSetGroupId) {
                change(
                        caller,
                        end(node, name, WRITE),
                        () -> next.set(caller, node, name, value, flags, clearsSetGroupId));
            }

            @Override
            public void remove(Caller caller, long node, byte[] name) {
                change(caller, end(node, name, WRITE), () -> next.remove(caller, node, name));
            }

            private void change(Caller caller, End end, Runnable request) {
                requireNow(caller, end);
                setting(caller, end, returning(request));
            }

            /** The mode counts only for attributes in {@code user.}, and at each call, also through a descriptor. */
            private End end(long node, byte[] name, int rights) {
                return new End(cache.node(node), Octets.of(name).toString().startsWith("user.") ? rights : 0);
            }

            private void requireNow(Caller caller, End end) {
                if (end.rights != 0 && checks.concern(caller)) {
                    checks.confirm(caller, end);
                    checks.repeat(caller, end, unsureSince());
                }
            }
        };
    }

    private Status set(Caller caller, Node node, Changes changes) {
        Moment before = node.rightsChanged;
        Status after = super.change(caller, node.id, changes);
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
                List.of(new End(cache.node(directory), WRITE_AND_SEARCH), new End(cache.node(node), 0)),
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

                if (!retries.isRetry(caller)) {
                    files.cancel(caller);
                }
                try {
                    return opening(
                            caller, node, checkedRights(flags), () -> super.open(caller, node, flags, clearsSetId));
                } catch (ErrnoException failed) {
                    if (failed.errno() == Errno.ESTALE) {
                        files.expect(caller, flags);
                    }
                    throw failed;
                }
            }

            @Override
            public Created createNameless(Caller caller, NewName name, int flags) {
                return creating(caller, name.directory(), () -> super.createNameless(caller, name, flags));
            }

            @Override
            public Created create(Caller caller, NewName name, int flags) {
                boolean retry = retries.isRetry(caller);
                files.cancel(caller);
                try {
                    return creating(
                            caller,
                            name.directory(),
                            () -> retry
                                    ? files.createOrOpen(
                                            caller,
                                            name,
                                            flags,
                                            stat -> mayOpen(caller, stat, flags)
                                                    && !isProtected(caller, name.directory(), stat))
                                    : super.create(caller, name, flags));
                } catch (ErrnoException failed) {
                    if (failed.errno() == Errno.ESTALE) {
                        files.expect(caller, flags);
                    }
                    throw failed;
                }
            }
        };
    }

    @Override
    public Directories directories() {
        return new OfDirectories(super.directories()) {
            @Override
            public long open(Caller caller, long node, int flags) {
                return opening(caller, node, READ, () -> super.open(caller, node, flags));
            }
        };
    }

    /** Where a walk has ended: at a node, or at a name in it that is to be removed. The call needs these rights to the node. */
    record End(Node node, @Nullable Octets name, int rights) {
        End(Node node, int rights) {
            this(node, null, rights);
        }
    }

    private boolean mayOpen(Caller caller, Stat file, int flags) {
        return !checks.concern(caller) || inodes.owners().allows(caller, file, checkedRights(flags));
    }

    /** As with fs.protected_regular, O_CREAT opens no file that another user has put into a sticky directory. */
    private boolean isProtected(Caller caller, long directory, Stat file) {
        return (cache.node(directory).stat.mode() & Stats.STICKY) != 0
                && caller.uid() != inodes.owners().idOrUnknown(true, file.owner());
    }

    /** A program can be run without the right to read it. */
    private static int checkedRights(int flags) {
        int rights = FileHandles.rights(flags);
        return (rights & EXECUTE) != 0 ? EXECUTE : rights;
    }

    private End end(long directory, byte[] name) {
        return new End(cache.node(directory), FileSystem.name(name), WRITE_AND_SEARCH);
    }

    private <T> T opening(Caller caller, long id, int rights, Supplier<T> request) {
        Node node = cache.node(id);
        return resolving(caller, List.of(new End(node, rights)), () -> {
            checks.requireOpenToday(caller, node);
            return request.get();
        });
    }

    private <T> T creating(Caller caller, long directory, Supplier<T> request) {
        lastMadeIn.set(slot(directory), null);
        T made = resolving(caller, List.of(new End(cache.node(directory), WRITE_AND_SEARCH)), request);
        Made now = new Made(caller, directory, cache.clock.nanos());
        lastMade = now;
        lastMadeIn.set(slot(directory), now);
        return made;
    }

    private <T> T resolving(Caller caller, List<End> ends, Supplier<T> request) {
        boolean retry = retries.isRetry(caller);
        retries.arrived(caller);
        long since = unsureSince();
        Runnable guard = () -> {
            for (End end : ends) {
                if (!retry && hasChanged(caller, end, since)) {
                    throw Errno.ESTALE.exception();
                }
            }
        };
        return retries.serving(caller, () -> {
            boolean inAnchors =
                    !retry && checks.concern(caller) && ends.stream().allMatch(end -> checks.fitAnchor(caller, end));
            if (!inAnchors && !confirm(caller, ends)) {
                throw Errno.ESTALE.exception();
            }
            try {
                guard.run();
                ends.forEach(end -> checks.repeat(caller, end, since));
                return remote.guarded(
                        new Remote.Guard() {
                            @Override
                            public MetroonPath pass(Node node, MetroonPath path) {
                                MetroonPath sent = inAnchors ? checks.withRights(node, path) : path;
                                guard.run();
                                return sent;
                            }

                            @Override
                            public void check() {
                                guard.run();
                            }
                        },
                        request);
            } catch (ErrnoException failed) {
                if (inAnchors && failed.errno() == Errno.ESTALE) {
                    // The second walk must know of all that has changed.
                    confirm(caller, ends);
                }
                throw failed;
            }
        });
    }

    private boolean confirm(Caller caller, List<End> ends) {
        boolean confirmed = true;
        for (End end : ends) {
            confirmed &= checks.confirm(caller, end);
        }
        return confirmed;
    }

    private boolean hasChanged(Caller caller, End end, long since) {
        return (end.name != null && end.node.lostName.isAfter(since))
                || cache.firstOnWay(
                                end.node,
                                node -> node.moved.isAfter(since)
                                        || (checks.concern(caller) && node.rightsChanged.isAfter(since)))
                        != null;
    }

    /** The walk of a request that arrives now may have missed what the mount has learned since this time. */
    private long unsureSince() {
        return invalidator.namesDroppedUntil() - host.walkTime().toNanos();
    }
}
