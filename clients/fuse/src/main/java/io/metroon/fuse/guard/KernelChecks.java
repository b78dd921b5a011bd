package io.metroon.fuse.guard;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.PosixAcl;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.plain.ClusterFeatures.Feature;
import io.metroon.fuse.plain.Guard;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Owners;
import io.metroon.fuse.plain.Reason.Need;
import io.metroon.fuse.plain.Reasons;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Holds the kernel's checks against the cluster. Where a mount serves several local users, the cluster knows only the mount's token, and
 * the kernel checks each user by the attributes that it has cached.
 *
 * @param checksRights whether the kernel does so in this mount
 */
public record KernelChecks(
        Cache cache, Remote remote, Reasons reasons, Owners owners, KernelCache kernel, boolean checksRights) {
    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int SEARCH = 1;

    private static final int BATCH_MAX = 500;

    boolean concern(Caller caller) {
        return checksRights && caller.uid() != 0;
    }

    /** Before it refuses, the kernel asks again for attributes that it has. The right may have been granted a moment ago. */
    boolean mayBeRefusing(Caller caller, Node node) {
        Stat shown = node.inKernel.attributes();
        Stat stat = node.stat;
        return concern(caller)
                && shown != null
                && shown.version() == stat.version()
                && shown.ctime().equals(stat.ctime())
                && node.opens == 0
                && cache.isFresh(node)
                && reasons.mustAsk(Need.CURRENT, node)
                && !owners.allows(caller, stat, stat.isDirectory() ? 7 : 6);
    }

    /**
     * Checks again the rights that another client has changed: EACCES. If an invalidation overtakes a reply, the kernel discards the attributes in
     * it, and decides by its old ones. The groups of a thread outside the mount's container are unknown, so for it only changes since a time count.
     */
    void repeat(Caller caller, End end, long since) {
        repeat(
                caller,
                end,
                node -> (caller.pid() == 0
                                ? node.inKernel.rightsChanged().isAfter(since)
                                : node.inKernel.rightsChanged().happened())
                        || kernelIgnoresList(node.stat));
    }

    private void repeat(Caller caller, End end, Predicate<Node> doubted) {
        if (!concern(caller)) {
            return;
        }
        // Of several ways to a file, the caller needs only one.
        for (Node node : cache.kernelLinks(end.node()).size() > 1 ? List.of(end.node()) : cache.way(end.node())) {
            if (doubted.test(node) && !allows(caller, end, node) && !caller.overridesRights()) {
                throw Errno.EACCES.exception();
            }
        }
    }

    /**
     * Checks again that the caller owns a node: EPERM. The kernel decides that by the last owner that it has heard of, also after it has dropped
     * those attributes.
     *
     * @param confirmed whether the cache's owner will do, as when the change itself confirms it
     * @param touches whether it only sets the times to now, which all writers may: EACCES. For that the kernel does ask again, so only
     *     changes since a time count
     */
    void requireOwner(Request request, Node node, boolean confirmed, boolean touches, long since) {
        Caller caller = request.caller();
        Predicate<Stat> allows = stat -> owns(caller, stat) || (touches && owners.allows(caller, stat, WRITE));
        if (!concern(caller) || !node.isLive() || (confirmed && allows.test(node.stat))) {
            return;
        }
        Stat now = reasons.mustAsk(Need.CURRENT, node) ? remote.refresh(request.guard(), node) : node.stat;
        if (allows.test(now)) {
            return;
        }
        // The kernel also knows groups and capabilities that the mount can't see, as outside its container.
        Stat shown = node.inKernel.attributes();
        Moment changed = node.inKernel.rightsChanged();
        boolean checked = shown != null
                && Stats.haveSameRights(shown, now)
                && !(touches ? changed.isAfter(since) : changed.happened());
        if (!checked && !caller.overridesOwner() && !(touches && caller.overridesRights())) {
            throw (touches ? Errno.EACCES : Errno.EPERM).exception();
        }
    }

    /** Before Linux 5.11 the kernel itself takes the set-ID bits from a mode, which may be outdated, and sends that in the name of a writer. */
    boolean clearsSetIdForWriter(Caller caller, Node file, Changes changes) {
        Integer mode = changes.mode();
        if (mode == null
                || changes.size() != null
                || file.writers == 0
                || !concern(caller)
                || owns(caller, file.stat)) {
            return false;
        }
        int differing = (mode ^ file.stat.mode()) & Stats.PERMISSIONS;
        return changes.uid() == null
                && changes.gid() == null
                && differing != 0
                && (differing & file.stat.mode() & (Stats.SET_USER | Stats.SET_GROUP)) == differing
                && !caller.overridesOwner();
    }

    /**
     * Runs a lookup that confirms the rights on its way. If the name is missing or of the wrong type, no other request follows that would.
     * Only changes since a time count, so a program that is already below a closed directory can still read attributes there.
     */
    <T> T searching(Caller caller, Node directory, long since, Function<Guard, T> lookup) {
        if (!concern(caller) || !directory.isLive()) {
            return lookup.apply(Guard.NONE);
        }
        End end = new End(directory, SEARCH);
        Predicate<Node> recent = node -> node.inKernel.rightsChanged().isAfter(since);
        if (fitAnchor(caller, end)) {
            repeat(caller, end, recent);
            try {
                return lookup.apply(this::withRights);
            } catch (ErrnoException failed) {
                if (failed.errno() != Errno.ESTALE) {
                    throw failed;
                }
            }
        }
        confirm(caller, end);
        repeat(caller, end, recent);
        return lookup.apply(Guard.NONE);
    }

    /** Whether a walk by the rights in the cache might not have come so far. In a sticky directory that depends on an entry's owner too. */
    boolean mayRefuse(Caller caller, End end) {
        return concern(caller)
                && ((end.removed() != null && (end.node().stat.mode() & Stats.STICKY) != 0)
                        || cache.way(end.node()).stream().anyMatch(node -> !allows(caller, end, node)));
    }

    boolean refusesCreate(Caller caller, Node directory) {
        return concern(caller) && !owners.allows(caller, directory.stat, WRITE);
    }

    /**
     * Whether the kernel may have skipped the sticky check of a rename's target, because its lookup found none. That is so if the cache has no
     * target, or one of another user, which the kernel would have refused. After a second walk, the caller has the capability to replace that.
     */
    boolean mustNotReplace(Caller caller, Node directory, Octets name, boolean walkedAgain) {
        if (!concern(caller) || !protectsEntries(caller, directory)) {
            return false;
        }
        Node entry = cache.child(directory, name);
        return entry == null || !(walkedAgain || owns(caller, entry.stat));
    }

    /** Whether the caller may remove only its own entries there. */
    private boolean protectsEntries(Caller caller, Node directory) {
        return (directory.stat.mode() & Stats.STICKY) != 0 && !owns(caller, directory.stat);
    }

    private boolean owns(Caller caller, Stat entry) {
        return caller.uid() == owners.idOrUnknown(true, entry.owner());
    }

    private boolean allows(Caller caller, End end, Node passed) {
        return owners.allows(caller, passed.stat, passed == end.node() ? end.rights() : SEARCH);
    }

    /** With an empty mask, Linux gives those whom a list names the rights of others. The cluster follows acl(5), and gives them none. */
    private static boolean kernelIgnoresList(Stat stat) {
        return (stat.mode() & 070) == 0
                && (stat.mode() & 07) != 0
                && stat.xattrs().containsKey(PosixAcl.Use.ACCESS.inNamespace);
    }

    /** Whether the kernel has checked the rights that the cache has, on each way to a node. */
    boolean areAsCached(Caller caller, Node node) {
        return !concern(caller)
                || (node.isAsShown()
                        && cache.kernelLinks(node).stream()
                                .allMatch(link ->
                                        cache.firstOnWay(link.directory, passed -> !passed.isAsShown()) == null));
    }

    /** Whether the request itself can confirm the rights that the kernel has checked, which saves the round trip of {@link #confirm}. */
    boolean fitAnchor(Caller caller, End end) {
        Node node = end.node();
        if (!concern(caller)
                || !remote.features.has(Feature.ANCHOR_RIGHTS)
                || cache.isGone(node)
                || cache.kernelLinks(node).size() > 1) {
            return false;
        }
        // The rights of the entry itself count in a sticky directory, and if it is a directory that moves.
        Node entry = end.removed() == null ? null : cache.child(node, end.removed());
        return entry == null || ((node.stat.mode() & Stats.STICKY) == 0 && !entry.stat.isDirectory());
    }

    /** A path that the cluster refuses if the rights on it aren't those that the kernel has. */
    MetroonPath withRights(Node node, MetroonPath path) {
        List<Stat> checked = new ArrayList<>();
        cache.way(node)
                .forEach(passed ->
                        checked.add(0, Objects.requireNonNullElse(passed.inKernel.attributes(), passed.stat)));
        if (checked.size() > Remote.anchor(path).depth() + 1) {
            // It has moved just now.
            throw Errno.ESTALE.exception();
        }
        return path.anchored(Remote.anchor(path).withRights(checked));
    }

    /**
     * Asks the cluster for what the request itself will not confirm: the rights on the way, and the other names by which the kernel may have
     * come to a file. The cache learns of names that are gone.
     *
     * @return false if the kernel has checked outdated rights
     */
    boolean confirm(Caller caller, End end) {
        Node node = end.node();
        List<Link> names = node.stat.nlink() > Inodes.NAMES_MAX ? List.of() : cache.kernelLinks(node);
        if ((!concern(caller) && names.size() < 2) || cache.isGone(node) || !reasons.mustAsk(Need.CURRENT, node)) {
            return true;
        }
        return remote.readWays(node, () -> {
            if (names.size() > 1) {
                confirmNames(names);
            }
            return !concern(caller) || confirmRights(caller, end);
        });
    }

    private void confirmNames(List<Link> names) {
        List<Outcome> found = remote.call(() -> stats(names.stream()
                .map(link -> cache.path(link.directory).resolve(link.name).ofInode(link.node.inode))
                .toList()));
        Consumer<Link> wrong =
                found.stream().anyMatch(Outcome.Done.class::isInstance) ? cache::outlived : cache::misled;
        for (int i = 0; i < names.size(); i++) {
            if (!(found.get(i) instanceof Outcome.Done)) {
                wrong.accept(names.get(i));
            }
        }
    }

    private boolean confirmRights(Caller caller, End end) {
        return remote.at(Guard.NONE, end.node(), path -> {
            Set<Node> all = new LinkedHashSet<>(cache.way(end.node()));
            cache.kernelLinks(end.node()).forEach(link -> all.addAll(cache.way(link.directory)));
            List<Node> nodes = List.copyOf(all);
            List<MetroonPath> paths =
                    new ArrayList<>(nodes.stream().map(cache::path).toList());
            Octets name = end.removed();
            Node entry = name == null ? null : cache.child(end.node(), name);
            if (name != null && entry != null) {
                paths.add(path.resolve(name));
            }
            Ticket ticket = cache.ticket();
            List<Outcome> found = stats(paths);
            boolean same = isAsShown(end.node(), found.get(0).done(), ticket);
            for (int i = 1; i < nodes.size(); i++) {
                same &= !(found.get(i) instanceof Outcome.Done done) || isAsShown(nodes.get(i), done, ticket);
            }
            if (entry != null && found.get(nodes.size()) instanceof Outcome.Done now) {
                // The kernel has not checked an entry that has taken the name.
                same &= entry.is(now.entry())
                        ? isAsShown(entry, now, ticket)
                        : !protectsEntries(caller, end.node()) || owns(caller, now.entry());
            } else if (name != null && entry != null) {
                // Another user may take the name before the request arrives.
                cache.missing(end.node(), name);
            }
            return same;
        });
    }

    private boolean isAsShown(Node node, Outcome.Done now, Ticket ticket) {
        Stat shown = node.inKernel.attributes();
        if (Stats.haveSameRights(Objects.requireNonNullElse(shown, node.stat), remote.merged(node, now.entry()))) {
            return true;
        }
        cache.read(node, now.entry(), ticket.answeredAt(now.revision()));
        node.inKernel.withdrawRights(cache.clock);
        kernel.dropAttributes(node.id);
        return shown == null;
    }

    /** An answer or a refusal for each path. */
    private List<Outcome> stats(List<MetroonPath> paths) {
        List<Outcome> all = new ArrayList<>();
        while (all.size() < paths.size()) {
            all.addAll(remote.client.batch(paths.stream()
                    .skip(all.size())
                    .limit(BATCH_MAX)
                    .map(path -> new Operation.GetStat(path, false))
                    .toList()));
        }
        for (Outcome one : all) {
            if (one instanceof Outcome.Failed failed && !(failed.cause() instanceof RefusedException)) {
                throw failed.cause();
            }
        }
        return all;
    }

    /** Whoever closes a directory closes it in its snapshots too, where the kernel sees only the rights of then: EACCES. */
    void requireOpenToday(Caller caller, Node node) {
        if (!node.isLive()) {
            cache.way(node).forEach(passed -> requireToday(caller, passed, passed == node ? READ | SEARCH : SEARCH));
        }
    }

    void requireSearchableToday(Caller caller, Node directory) {
        requireToday(caller, directory, SEARCH);
    }

    private void requireToday(Caller caller, Node node, int rights) {
        if (!node.isLive()
                && node.stat.isDirectory()
                && concern(caller)
                && !remote.at(Guard.NONE, node, path -> isOpenToday(caller, node.stat, path, rights))) {
            throw Errno.EACCES.exception();
        }
    }

    private boolean isOpenToday(Caller caller, Stat then, MetroonPath path, int rights) {
        if (owners.isSuperuser()
                && remote.features.has(Feature.SUCCESSORS)
                && !path.name().equals(NodeTable.SNAPSHOTS)) {
            return owners.allows(caller, remote.client.snapshots().successor(path), rights);
        }
        List<Octets> names = new ArrayList<>(path.names());
        int at = names.indexOf(NodeTable.SNAPSHOTS);
        if (at < 0) {
            throw Errno.ESTALE.exception();
        }
        names.subList(at, Math.min(names.size(), at + 2)).clear();
        MetroonPath today = MetroonPath.ROOT;
        for (Octets name : names) {
            today = today.resolve(name);
        }
        if (stats(List.of(today.ofInode(then.inode()))).get(0) instanceof Outcome.Done same) {
            return owners.allows(caller, same.entry(), rights);
        }
        // It was deleted, or has moved and may be closed there.
        return caller.uid() == owners.idOrUnknown(true, then.owner());
    }
}
