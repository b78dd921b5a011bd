package io.metroon.fuse.guard;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeRecords.Name;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.guard.SecondWalks.Evidence;
import io.metroon.fuse.guard.SecondWalks.Refused;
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
import io.metroon.fuse.kernel.Translating;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Guard;
import io.metroon.fuse.plain.Identity;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Reason;
import io.metroon.fuse.plain.Reason.Need;
import io.metroon.fuse.plain.Reasons;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes an open, a create and a removal resolve its path as it is now, with the rights as they are now.
 *
 * <p>The kernel walks a path through its cache, checks the rights there, and tells only the node at the end. The mount's request names that
 * node's path, so the cluster refuses it if the path leads elsewhere. The program may have named that path, or be in the directory that has
 * moved: only the kernel knows. So the mount answers ESTALE, and the kernel walks again, asking for each name. The same happens if the mount
 * has just learned of a move or of other rights on the way, since the kernel may have walked before it was told. {@link GracePeriods} says
 * how long, and {@link SecondWalks} when the kernel has walked again.
 *
 * <p>The layers below get each such request with its {@link Guard}, and with the {@link Reason} why the cache may answer it.
 */
public final class CurrentPaths extends Translating<Caller, Request> {
    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int WRITE_AND_SEARCH = 3;
    private static final int EXECUTE = 1;
    private static final long LOOK_NANOS = 1_000_000;
    private static final int LOOKS_MAX = 200;

    private final EarlyOpens files;
    private final Cache cache;
    private final Remote remote;
    private final Inodes inodes;
    private final GracePeriods periods;
    private final Host host;
    private final KernelChecks checks;
    private final SecondWalks walks;
    private final CachedNames names;
    private final Reasons reasons;
    private final Identity identity;
    private final OpenLimit limit;
    private final OpenNodes openFiles;
    private final OpenNodes openDirectories;
    private volatile Moment takeover = Moment.NEVER;
    /** The names that the kernel had then, while a walk may still use them. */
    private volatile Set<Name> inheritedNames = Set.of();

    public CurrentPaths(
            Operations<Request> next,
            EarlyOpens files,
            Inodes inodes,
            KernelChecks checks,
            GracePeriods periods,
            Reasons reasons,
            Identity identity,
            OpenLimit limit,
            Host host) {
        super(next, Request::of);
        this.limit = limit;
        this.reasons = reasons;
        this.identity = identity;
        names = new CachedNames(inodes, reasons, checks, host);
        this.files = files;
        this.inodes = inodes;
        this.checks = checks;
        this.periods = periods;
        this.host = host;
        cache = inodes.cache();
        openFiles = new OpenNodes(cache);
        openDirectories = new OpenNodes(cache);
        remote = inodes.remote();
        walks = new SecondWalks(cache, periods);
    }

    /** Notes that the kernel has just dropped the attributes from an earlier process. Nobody knows by which rights it has checked until now. */
    public void takeOver() {
        takeover = cache.clock.now();
        inheritedNames = cache.inherited().stream()
                .flatMap(node -> node.names().stream())
                .collect(Collectors.toSet());
    }

    /** Lets the {@link GracePeriods} go on, and forgets the names that no walk can use any more. */
    public void tick() {
        periods.tick();
        long since = periods.walksUnsureSince();
        cache.expireFormerNames(since);
        if (!takeover.isAfter(since)) {
            inheritedNames = Set.of();
        }
    }

    /** Notes an ESTALE in the middle of a walk, or for a node that the cache doesn't have. */
    public void expectSecondWalk(Caller caller) {
        walks.expect(caller, List.of(), Refused.REQUEST, Evidence.NONE);
    }

    /** Takes a descriptor of an earlier process. */
    public void inherit(long handle, long node, boolean isDirectory) {
        (isDirectory ? openDirectories : openFiles).add(handle, node);
    }

    @Override
    public Entry lookup(Caller caller, long directory, byte[] bytes) {
        Node parent = cache.node(directory);
        Octets name = FileSystem.name(bytes);
        identity.confirmIfDue();
        Evidence walk = walks.before(caller, parent, name);
        long since = periods.walksUnsureSince();
        try {
            Entry entry = periods.serving(() -> find(caller, parent, bytes, walk.maybeSecond(), since));
            names.found(caller, entry);
            if (walk.maybeSecond()) {
                walks.lookedUp(caller, parent, name, cache.node(entry.node()));
            }
            return entry;
        } catch (ErrnoException failed) {
            files.cancel(caller);
            walks.lookedUp(caller, parent, name, null);
            boolean maybeElsewhere = failed.errno() == Errno.ENOENT
                    && !walk.straight()
                    && hasMoved(parent, walk, since)
                    && !isLeftToCreate(caller, parent, name);
            if (!maybeElsewhere && failed.errno() != Errno.ESTALE) {
                throw failed;
            }
            walks.expect(
                    caller,
                    List.of(new End(parent, name, true, 0)),
                    mayBeCached(parent, name) ? Refused.REVALIDATION : Refused.LOOKUP,
                    walk);
            throw Errno.ESTALE.exception();
        }
    }

    /**
     * The kernel ignores an ESTALE for a name that it still has, so the create behind the lookup must get one too. If the kernel no longer had
     * the name, that would be the second, and fail the program. So only the create gets it.
     */
    private boolean isLeftToCreate(Caller caller, Node parent, Octets name) {
        return mayBeCached(parent, name) && host.intent(caller, name.toBytes()).makesName();
    }

    /** Whether the kernel may still have a name that the cluster lacks. */
    private boolean mayBeCached(Node parent, Octets name) {
        return parent.mayHaveLost(name) || inheritedNames.contains(new Name(parent.id, name));
    }

    private Entry find(Caller caller, Node parent, byte[] name, boolean retry, long since) {
        checks.requireSearchableToday(caller, parent);
        Found known = names.find(caller, parent, name, retry);
        if (known != null) {
            return inodes.entry(known);
        }
        Supplier<Entry> request = () -> checks.searching(
                caller, parent, since, guard -> next.lookup(Request.under(guard, caller), parent.id, name));
        return retry ? files.lookup(caller, (stat, flags) -> mayOpen(caller, stat, flags), request) : request.get();
    }

    @Override
    public Status status(Caller caller, long id) {
        Node node = cache.node(id);
        try {
            return periods.serving(() -> {
                if (checks.mayBeRefusing(caller, node) && host.intent(caller, new byte[0]) != Intent.EXAMINES) {
                    remote.refresh(Guard.NONE, node);
                }
                return super.status(caller, id);
            });
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.ESTALE) {
                expectSecondWalk(caller);
            }
            throw failed;
        }
    }

    @Override
    public Status change(Caller caller, long id, Changes asked) {
        Node node = cache.node(id);
        Changes changes = checks.clearsSetIdForWriter(caller, node, asked)
                ? new Changes(null, null, null, null, null, null, true)
                : asked;
        Function<Request, Status> change =
                request -> node.inKernel.changingItself(changes, () -> next.change(request, id, changes));
        if (changes.size() == null) {
            return changes.isEmpty()
                    ? setting(caller, new End(node, 0), change)
                    : settingAsOwner(caller, node, changes.onlyTouches(), change);
        }
        return changes.handle() == 0
                ? resolving(caller, List.of(new End(node, WRITE)), change)
                : change.apply(Request.of(caller));
    }

    /** The request doesn't tell chmod(2) from fchmod(2), which the kernel can't repeat. So the path counts only if the node is not open. */
    private <T> T setting(Caller caller, End end, Function<Request, T> change) {
        return isOpen(end.node()) ? fenced(caller, end.node(), change) : resolving(caller, List.of(end), change);
    }

    private <T> T settingAsOwner(Caller caller, Node node, boolean touches, Function<Request, T> change) {
        boolean open = isOpen(node);
        Function<Request, T> checked = request -> {
            checks.requireOwner(request, node, !open || node.isNew(), touches, periods.walksUnsureSince());
            return change.apply(request);
        };
        return open ? fenced(caller, node, checked) : resolving(caller, List.of(new End(node, 0)), checked);
    }

    private boolean isOpen(Node node) {
        return openFiles.contain(node) || openDirectories.contain(node);
    }

    /** Only ftruncate(2) tells its descriptor, so the other calls get the fence of any open of the file. */
    private <T> T fenced(Caller caller, Node file, Function<Request, T> change) {
        Guard fence = (node, path) -> node == file && file.isLive()
                ? remote.files.fencedPath(file.inode).orElse(path)
                : path;
        try {
            return change.apply(Request.under(fence, caller));
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.EBADF) {
                throw failed;
            }
            // That open was another program's, and is closed now.
            return change.apply(Request.of(caller));
        }
    }

    private static Function<Request, Boolean> returning(Consumer<Request> change) {
        return request -> {
            change.accept(request);
            return true;
        };
    }

    @Override
    public Xattrs<Caller> xattrs() {
        Xattrs<Request> below = next.xattrs();
        return new Xattrs<>() {
            @Override
            public byte[] get(Caller caller, long node, byte[] name) {
                byte[] value = below.get(Request.of(caller), node, name);
                requireNow(caller, end(node, name, READ));
                return value;
            }

            @Override
            public byte[] names(Caller caller, long node) {
                return below.names(Request.of(caller), node);
            }

            @Override
            public void set(Caller caller, long node, byte[] name, byte[] value, int flags, boolean clearsSetGroupId) {
                End end = end(node, name, WRITE);
                // The cache can't drop the attributes of a node that is open.
                if (value.length > 0 && isOpen(end.node())) {
                    requireRoom(caller, node == ROOT);
                }
                change(caller, end, name, request -> below.set(request, node, name, value, flags, clearsSetGroupId));
            }

            @Override
            public void remove(Caller caller, long node, byte[] name) {
                change(caller, end(node, name, WRITE), name, request -> below.remove(request, node, name));
            }

            private void change(Caller caller, End end, byte[] name, Consumer<Request> change) {
                requireNow(caller, end);
                if (Octets.of(name).toString().startsWith("system.posix_acl_")) {
                    settingAsOwner(caller, end.node(), false, returning(change));
                } else {
                    setting(caller, end, returning(change));
                }
                openFiles.recount(end.node());
                openDirectories.recount(end.node());
            }

            // The mode counts only for attributes in {@code user.}, and at each call, also through a descriptor.
            private End end(long node, byte[] name, int rights) {
                return new End(cache.node(node), Octets.of(name).toString().startsWith("user.") ? rights : 0);
            }

            private void requireNow(Caller caller, End end) {
                if (end.rights() != 0 && checks.concern(caller)) {
                    checks.confirm(caller, end);
                    checks.repeat(caller, end, periods.walksUnsureSince());
                }
            }
        };
    }

    @Override
    public Entry make(Caller caller, NewName name, int device) {
        return creating(caller, name, (request, walk) -> next.make(request, name, device));
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        return creating(
                caller,
                FileSystem.ofSymlink(directory, name),
                (request, walk) -> next.symlink(request, directory, name, target));
    }

    @Override
    public Entry link(Caller caller, long node, long directory, byte[] name) {
        return resolving(
                caller,
                List.of(newName(directory, name), new End(cache.node(node), 0)),
                request -> next.link(request, node, directory, name));
    }

    @Override
    public void remove(Caller caller, long directory, byte[] name, boolean isDirectory) {
        resolving(
                caller,
                List.of(end(directory, name)),
                returning(request -> next.remove(request, directory, name, isDirectory)));
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        End target = end(toDirectory, toName);
        arriving(caller, List.of(end(directory, name), target), Need.CURRENT, (request, walk) -> {
            boolean unchecked = (flags & (FileSystem.RENAME_NOREPLACE | FileSystem.RENAME_EXCHANGE)) == 0
                    && checks.mustNotReplace(caller, target.node(), FileSystem.name(toName), walk.maybeSecond());
            try {
                next.rename(
                        request,
                        directory,
                        name,
                        toDirectory,
                        toName,
                        unchecked ? flags | FileSystem.RENAME_NOREPLACE : flags);
            } catch (ErrnoException failed) {
                throw unchecked && failed.errno() == Errno.EEXIST ? Errno.ESTALE.exception() : failed;
            }
            return target;
        });
    }

    @Override
    public Files<Caller> files() {
        return new ToFiles<Caller, Request>(files, Request::of) {
            @Override
            public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {

                try {
                    Opened opened = opening(
                            caller,
                            node,
                            checkedRights(flags),
                            mayReadCached(caller, node, flags) ? Need.OPEN : Need.CURRENT,
                            request -> files.open(request, node, flags, clearsSetId));
                    openFiles.add(opened.handle(), node);
                    return opened;
                } catch (ErrnoException failed) {
                    if (failed.errno() == Errno.ESTALE) {
                        files.expect(caller, flags, cache.path(cache.node(node)));
                    }
                    throw failed;
                }
            }

            @Override
            public Created createNameless(Caller caller, NewName name, int flags) {
                requireRoom(caller, false);
                return openFiles.add(
                        creating(caller, name, (request, walk) -> files.createNameless(request, name, flags)));
            }

            @Override
            public Created create(Caller caller, NewName name, int flags) {
                requireRoom(caller, false);
                Predicate<Stat> allowed =
                        stat -> mayOpen(caller, stat, flags) && !isProtected(caller, name.directory(), stat);
                try {
                    return openFiles.add(creating(
                            caller,
                            name,
                            (request, walk) -> walk.maybeSecond()
                                    ? files.createOrOpen(request, name, flags, allowed)
                                    : files.create(request, name, flags)));
                } catch (ErrnoException failed) {
                    if (failed.errno() == Errno.ESTALE) {
                        files.expect(
                                caller,
                                flags,
                                cache.path(cache.node(name.directory())).resolve(FileSystem.name(name.name())));
                    }
                    throw failed;
                }
            }

            @Override
            public void release(long handle) {
                openFiles.remove(handle);
                super.release(handle);
            }
        };
    }

    @Override
    public Directories<Caller> directories() {
        Directories<Request> below = next.directories();
        return new ToDirectories<Caller, Request>(below, Request::of) {
            @Override
            public long open(Caller caller, long node, int flags) {
                long handle = opening(caller, node, READ, Need.OPEN, request -> below.open(request, node, flags));
                openDirectories.add(handle, node);
                return handle;
            }

            @Override
            public void release(long handle) {
                openDirectories.remove(handle);
                super.release(handle);
            }
        };
    }

    private void requireRoom(Caller caller, boolean isRoot) {
        try {
            limit.requireRoom(openFiles.heapBytes() + openDirectories.heapBytes(), isRoot);
        } catch (ErrnoException full) {
            files.cancel(caller);
            throw full;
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
        return new End(cache.node(directory), FileSystem.name(name), false, WRITE_AND_SEARCH);
    }

    private End newName(long directory, byte[] name) {
        return new End(cache.node(directory), FileSystem.name(name), true, WRITE_AND_SEARCH);
    }

    /** The kernel hides O_CREAT of an existing file. flock(1) opens its empty file so, and must lock the one that has the name now. */
    private boolean mayReadCached(Caller caller, long node, int flags) {
        return reasons.freshness().isBounded()
                && (FileHandles.rights(flags) & WRITE) == 0
                && (cache.node(node).stat.size() > 0 || host.intent(caller, new byte[0]) == Intent.READS);
    }

    private <T> T opening(Caller caller, long id, int rights, Need need, Function<Request, T> open) {
        Node node = cache.node(id);
        requireRoom(caller, id == ROOT);
        return withCurrentGroups(() -> arriving(caller, List.of(new End(node, rights)), need, (request, walk) -> {
            checks.requireOpenToday(caller, node);
            return open.apply(request);
        }));
    }

    @Override
    public void access(long id, int rights) {
        withCurrentGroups(Forwarding.returning(() -> super.access(id, rights)));
    }

    /** Runs a request whose rights the mount may check itself. It never refuses by groups that it has not just confirmed. */
    private <T> T withCurrentGroups(Supplier<T> request) {
        identity.confirmIfDue();
        long changes = identity.changes();
        try {
            return request.get();
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.EACCES) {
                throw failed;
            }
            identity.confirm();
            if (identity.changes() == changes) {
                throw failed;
            }
            return request.get();
        }
    }

    private <T> T creating(Caller caller, NewName name, BiFunction<Request, Evidence, T> create) {
        List<End> ends = List.of(new End(
                cache.node(name.directory()),
                FileSystem.name(name.name()),
                true,
                WRITE_AND_SEARCH,
                Stats.isSocket(name.mode())));
        return names.making(caller, name.directory(), () -> arriving(caller, ends, Need.CURRENT, create));
    }

    private <T> T resolving(Caller caller, List<End> ends, Function<Request, T> change) {
        return arriving(caller, ends, Need.CURRENT, (request, walk) -> change.apply(request));
    }

    private <T> T arriving(Caller caller, List<End> ends, Need need, BiFunction<Request, Evidence, T> answer) {
        identity.confirmIfDue();
        Evidence walk = walks.arrived(caller, ends);
        if (!walk.maybeSecond()) {
            files.cancel(caller);
        }
        try {
            return periods.serving(() -> checked(caller, ends, walk, need, request -> answer.apply(request, walk)));
        } catch (ErrnoException failed) {
            if (failed.errno() == Errno.ESTALE) {
                walks.expect(
                        caller, ends, awaitNameless(ends.get(0).node()) ? Refused.NAMELESS : Refused.REQUEST, walk);
            }
            throw failed;
        } finally {
            files.cancel(caller);
        }
    }

    /**
     * Whether an open file is gone, and the kernel has dropped its names. Without that, a request that asks for no name proves nothing: the
     * kernel may have given the second walk up, and a later call have come by the cached name.
     */
    private boolean awaitNameless(Node file) {
        if (!openFiles.contain(file) || !cache.isGone(file)) {
            return false;
        }
        // The time of a move tells nothing of a second way, nor of the names of an earlier process.
        if (cache.kernelLinks(file).size() > 1 || takeover.isAfter(periods.walksUnsureSince())) {
            return false;
        }
        for (int look = 0; hasMoved(file, Evidence.NONE, periods.namesDroppedUntil()); look++) {
            if (look == LOOKS_MAX) {
                return false;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return true;
    }

    private <T> T checked(Caller caller, List<End> ends, Evidence walk, Need need, Function<Request, T> answer) {
        long since = periods.walksUnsureSince();
        boolean opened = files.hasOpened(caller, ends.get(0).node());
        Runnable walked = () -> {
            for (End end : ends) {
                if (!opened && mustWalkAgain(caller, end, walk, since)) {
                    throw Errno.ESTALE.exception();
                }
            }
        };
        boolean inAnchors = !walk.maybeSecond()
                && checks.concern(caller)
                && ends.stream().allMatch(end -> checks.fitAnchor(caller, end));
        Reason reason = reason(caller, ends.get(0).node(), walk, need);
        if (reason == Reason.ASK && !inAnchors && !confirm(caller, ends)) {
            throw Errno.ESTALE.exception();
        }
        Guard guard = new Guard() {
            @Override
            public MetroonPath pass(Node node, MetroonPath path) {
                MetroonPath sent = inAnchors ? checks.withRights(node, path) : path;
                walked.run();
                return sent;
            }

            @Override
            public void check() {
                walked.run();
            }

            @Override
            public boolean passedNoName() {
                return walk.passedNoName();
            }
        };
        try {
            guard.check();
            ends.forEach(end -> checks.repeat(caller, end, since));
            return answer.apply(new Request(caller, reason, guard));
        } catch (ErrnoException failed) {
            if (inAnchors && failed.errno() == Errno.ESTALE) {
                // The second walk must know of all that has changed.
                confirm(caller, ends);
            }
            throw failed;
        }
    }

    /** A delegation answers changes and second walks by itself. Here only a reader's first walk can do without the cluster. */
    private Reason reason(Caller caller, Node node, Evidence walk, Need need) {
        Reason reason = need == Need.CURRENT || walk.maybeSecond() ? Reason.ASK : reasons.of(need, node);
        return reason != Reason.ASK && checks.areAsCached(caller, node) ? reason : Reason.ASK;
    }

    private boolean confirm(Caller caller, List<End> ends) {
        boolean confirmed = true;
        for (End end : ends) {
            confirmed &= checks.confirm(caller, end);
        }
        return confirmed;
    }

    private boolean mustWalkAgain(Caller caller, End end, Evidence walk, long since) {
        // This is only a suspicion, which is not worth the failure of a bind.
        if (takeover.isAfter(since) && !walk.renewed() && !end.binds() && checks.mayRefuse(caller, end)) {
            return true;
        }
        boolean checkedOutdated = (end.removed() != null && end.node().lostName.isAfter(since))
                || (checks.concern(caller)
                        && cache.firstOnWay(
                                        end.node(),
                                        node -> node.inKernel.rightsChanged().isAfter(since))
                                != null);
        return checkedOutdated
                ? !walk.maybeSecond() || hasMoved(end.node(), walk, since)
                : !walk.straight() && hasMoved(end.node(), walk, since);
    }

    /** Whether a walk may have missed a move of this node, or of a directory above it. */
    private boolean hasMoved(Node node, Evidence walk, long since) {
        return cache.firstOnWay(
                        node,
                        passed -> passed.moved.isAfter(since)
                                && !walk.coversMove().test(passed))
                != null;
    }
}
