package io.metroon.fuse.cache;

import io.metroon.client.Change;
import io.metroon.client.Entry;
import io.metroon.client.EntryType;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Node.Fate;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the mount knows of the namespace, and how far it may be trusted. Thread-safe.
 *
 * <p>Knowledge comes from answers and is withdrawn by the change feed. The two arrive in any order, so:
 *
 * <ul>
 *   <li>A request takes a {@link Ticket} first. If the feed or another thread has touched the inode before the answer is
 *       here, the answer is used once, and not trusted.
 *   <li>Events never make anything trusted. One that comes late therefore costs a request, and no more.
 *   <li>The mount applies its own changes when they are answered, and notes the {@link Echo} that the feed will bring.
 *       So a directory that only this mount changes stays complete.
 * </ul>
 *
 * <p>Nothing in a snapshot is trusted, since the feed is silent about snapshots. Nor is anything below a directory that the user can't list, or that has left the mounted one.
 */
public final class Cache {
    /** The longest pause within a walk of a tree. */
    public static final long WALK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int ECHOES_MAX = 16_384;
    private static final int EVICTED_AT_ONCE = 2_048;

    public final Clock clock;

    private final NodeTable table;
    private final RecentChanges recent = new RecentChanges();
    private final Set<Echo> echoes = new LinkedHashSet<>();

    private ToLongFunction<Node> leases = node -> 0;

    private final long bytesMax;
    private final Predicate<Stat> listable;
    private final Outdated outdated;

    private long feedRevision;
    private boolean following = true;

    /** Is told, with the lock held, what other caches must drop. */
    interface Outdated {
        void attributes(Node node);

        /** The attributes too. */
        void content(Node node);

        /** The same, unless this mount has written that version. */
        void contentUnlessOwn(Node node, Stat written);

        /** A restore of the cluster has brought back an older version of a file. */
        void setBack(Node node, Stat restored);

        void name(Node node, NodeRecords.Name name, boolean gone);

        /** Another client has taken this name from a node that still exists. */
        default void formerName(Node node, NodeRecords.Name name) {
            name(node, name, false);
        }

        /** Another client has moved a directory that the kernel knows. */
        void moved(Node directory);

        void everything();

        /** The feed keeps up again. */
        void resumed();

        /** The table is above its bound: call {@link #evict}. */
        void crowded();
    }

    /**
     * When a request was sent, and how far the feed had come then. A local change has no echo.
     *
     * @param change the revision of the change that the request has made; negative if that is not known
     */
    public record Ticket(long time, long revision, boolean local, long change) {
        /** For the answer to a change. An entry's version can't stand for this revision: it runs ahead if one log entry changes it twice. */
        public Ticket changedAt(long answer) {
            return new Ticket(time, revision, local, answer);
        }

        /** For an answer of this revision. At a weak read level it can be from before what the feed has told. */
        public Ticket answeredAt(long answer) {
            return answer >= 0 && answer < revision ? new Ticket(-1, revision, local, change) : this;
        }
    }

    /** A node that the kernel is about to get, with what it may cache. */
    public record Found(Node node, Stat stat, boolean trusted, boolean fresh) {}

    /** A name in a listing. */
    public record Item(Octets name, long shownInode, EntryType type) {}

    /** An inode has got or lost a name by a change of this mount. */
    private record Echo(long revision, boolean got, long inode, Octets name) {}

    /**
     * A cache that knows the mounted directory.
     *
     * @param listable whether this user may list a directory. When the answers change, call {@link #dropAll}
     */
    public Cache(
            MetroonPath path,
            Stat root,
            long revision,
            long bytesMax,
            Predicate<Stat> listable,
            Outdated outdated,
            Clock clock,
            SharedState state) {
        this.clock = clock;
        table = new NodeTable(path, root, state);
        feedRevision = revision;
        this.bytesMax = bytesMax;
        this.listable = listable;
        this.outdated = outdated;
    }

    // What is known

    public synchronized Ticket ticket() {
        return new Ticket(recent.now(), feedRevision, false, -1);
    }

    public synchronized Node node(long id) {
        Node node = table.byId(id);
        if (node == null) {
            throw Errno.ESTALE.exception();
        }
        return node;
    }

    public synchronized @Nullable Node nodeIfKnown(long id) {
        return table.byId(id);
    }

    /** The path of a node, anchored at its inode. It enters a delegation of this mount without a recall. */
    public synchronized MetroonPath path(Node node) {
        return table.path(node).ofInode(node.inode, leases.applyAsLong(node));
    }

    /** Sets what finds the lease for the {@link #path} of a node. It is called with the lock held. */
    public synchronized void enterWith(ToLongFunction<Node> leaseOfNode) {
        leases = leaseOfNode;
    }

    /** The links on the way to a node, from below. */
    public synchronized List<Link> above(Node node) {
        return table.above(node);
    }

    /** The name of a node that is most likely to be right. */
    public synchronized @Nullable Link bestLink(Node node) {
        return node.bestLink();
    }

    /** A node and the directories above it. */
    public synchronized List<Node> way(Node node) {
        List<Node> way = new ArrayList<>(List.of(node));
        table.above(node).forEach(link -> way.add(link.directory));
        return way;
    }

    /** The first of {@link #way} that passes a test; null if none does. Each request asks this several times, so it makes no list. */
    public synchronized @Nullable Node firstOnWay(Node node, Predicate<Node> wanted) {
        return table.firstOnWay(node, wanted);
    }

    public boolean isAtOrBelow(Node node, Node directory) {
        return firstOnWay(node, passed -> passed == directory) != null;
    }

    public synchronized boolean hasNameIn(Node node, Node directory) {
        return node.links.stream().anyMatch(link -> link.directory == directory);
    }

    /** Whether a program has just listed the parent of a directory. */
    public synchronized boolean isInTreeWalk(Node directory) {
        Link link = directory.bestLink();
        return link != null
                && link.directory.listedNanos != 0
                && clock.nanos() - link.directory.listedNanos < WALK_NANOS;
    }

    /** The names that lead from the mounted directory to a node. */
    synchronized List<Octets> names(Node node) {
        List<Octets> all = table.path(node).names();
        return all.subList(table.rootPath.names().size(), all.size());
    }

    public synchronized boolean isFresh(Node node) {
        return node.fresh;
    }

    /** Whether the feed would have told of a change of any known name that leads to a node. */
    public synchronized boolean isPlaced(Node node) {
        return node == table.root
                ? node.isLive()
                : !node.links.isEmpty()
                        && node.links.stream()
                                .allMatch(link -> link.trusted
                                        && table.firstOnWay(link.directory, Cache::lacksTrustedName) == table.root);
    }

    private static boolean lacksTrustedName(Node directory) {
        Link link = directory.bestLink();
        return link == null || !link.trusted;
    }

    /** A directory on a way to a node whose attributes may be outdated; null if there is none. */
    public synchronized @Nullable Node outdatedAbove(Node node) {
        for (Link link : node.links) {
            Node found = table.firstOnWay(link.directory, passed -> !passed.fresh);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    public synchronized boolean isFreshOnEachWay(Node node) {
        return node.fresh && outdatedAbove(node) == null;
    }

    /** As {@link #isPlaced}, for a node that must be at or below a directory. */
    public synchronized boolean isPlacedIn(Node node, Node directory) {
        return isAtOrBelow(node, directory) && isPlaced(node);
    }

    /** Whether the cache is sure of a node and of each way to it, all ways pass a directory, and the kernel has the same rights. */
    public synchronized boolean isCertainIn(Node node, long topInode) {
        if (!node.fresh || !node.isAsShown()) {
            return false;
        }
        if (node.inode == topInode) {
            return table.firstOnWay(node, passed -> !passed.isAsShown()) == null;
        }
        for (Link name : node.links) {
            if (!name.trusted || !leadsInto(name.directory, topInode)) {
                return false;
            }
        }
        return !node.links.isEmpty() && node.links.size() == (node.stat.isDirectory() ? 1 : node.stat.nlink());
    }

    private boolean leadsInto(Node directory, long topInode) {
        Node end = table.firstOnWay(
                directory,
                passed -> passed.inode == topInode || lacksTrustedName(passed) || !passed.fresh || !passed.isAsShown());
        return end != null && end.inode == topInode && isCertainIn(end, topInode);
    }

    public synchronized boolean isTrusted(Link link) {
        return link.trusted;
    }

    /** Whether a directory has no other names than the known ones. */
    public synchronized boolean isComplete(Node directory) {
        return directory.complete;
    }

    public synchronized boolean isKnownEmpty(Node directory) {
        return directory.complete && directory.children == null;
    }

    public synchronized boolean hasTrustedNames(Node directory) {
        return directory.children != null
                && directory.children.values().stream().anyMatch(link -> link.trusted);
    }

    /** See {@link NodeTable#ahead}. */
    synchronized List<Node> ahead(Node node, int guesses, Predicate<Node> wanted) {
        return table.ahead(node, guesses, wanted);
    }

    /** Whether it has no name because of this mount. */
    public synchronized boolean isRemoved(Node node) {
        return node.fate == Fate.REMOVED_HERE;
    }

    /** The node that a name was last seen to lead to. */
    public synchronized @Nullable Node child(Node directory, Octets name) {
        Link link = directory.child(name);
        return link == null ? null : link.node;
    }

    /** A second name that an entry has in the same directory; null if none is known. */
    public synchronized @Nullable Octets otherName(Node directory, Octets name) {
        Node node = child(directory, name);
        for (Link link : node == null ? List.<Link>of() : node.links) {
            if (link.directory == directory && !link.name.equals(name)) {
                return link.name;
            }
        }
        return null;
    }

    /** Whether a name is the only one of a regular file or directory that the kernel has, or had before it needed the memory. */
    public synchronized boolean isOnlyNameShown(Node directory, Octets name) {
        Node node = child(directory, name);
        return node != null
                && node.inKernel.attributes() != null
                && (node.stat.isDirectory() || (node.stat.type() == EntryType.FILE && node.stat.nlink() == 1));
    }

    public synchronized long shownParent(Node directory) {
        Link link = directory.bestLink();
        Node parent = link == null ? directory : link.directory;
        return parent.shown(parent.inode);
    }

    public synchronized boolean lacks(Node directory, Octets name) {
        return directory.complete && directory.child(name) == null && !name.equals(NodeTable.SNAPSHOTS);
    }

    /** Hands out an entry; null if the cluster must be asked for it. */
    public synchronized @Nullable Found find(Node directory, Octets name) {
        Link link = directory.child(name);
        return link != null && link.trusted && link.node.fresh ? handOut(link) : null;
    }

    /** The same for an entry of a snapshot that was looked up since a time. */
    public synchronized @Nullable Found findPast(Node directory, Octets name, long sinceNanos) {
        Link link = directory.child(name);
        return link != null && link.node.lookedUp.isAfter(sinceNanos) ? handOut(link) : null;
    }

    /** Hands out a pinned node, as one that no name leads to. */
    public synchronized Found handOut(Node pinned) {
        return handOut(pinned, false);
    }

    /** Keeps the node with an id in the table until {@link #unpin}; null if there is none. */
    public synchronized @Nullable Node pin(long id) {
        Node node = table.byId(id);
        if (node != null) {
            node.pins++;
        }
        return node;
    }

    /** Takes the answer to a lookup, and pins its node. */
    public synchronized Node pin(Node directory, Octets name, Stat stat, Ticket ticket) {
        Node node = seen(directory, name, stat, ticket);
        node.pins++;
        node.evicted = false;
        return node;
    }

    public synchronized void unpin(Node node) {
        node.pins--;
        if (node != table.root) {
            table.dropIfUnused(node);
        }
    }

    private Found handOut(Link link) {
        return handOut(link.node, link.trusted);
    }

    private Found handOut(Node node, boolean trusted) {
        node.lookups++;
        table.records.counted(node);
        node.evicted = false;
        Node unused = table.byId(node.id);
        return new Found(node, node.stat, trusted, node.fresh);
    }

    /** All names of a directory whose version the cluster has just confirmed; null if they are not known for that version. */
    public synchronized @Nullable List<Item> items(Node directory) {
        boolean isUnchanged = !directory.changedHere && directory.listedVersion == directory.stat.version();
        return isUnchanged || isFed(directory) ? knownItems(directory) : null;
    }

    /**
     * Whether the feed has told all changes of a directory that this mount has changed, and a listing would bring no newer attributes of its
     * entries. Only up to a page: a program may read the first names of a large directory after each change.
     */
    private boolean isFed(Node directory) {
        return directory.changedHere
                && directory.listedVersion >= 0
                && childCount(directory) <= Listing.FIRST.limit()
                && hasFollowedTo(Math.max(directory.listedVersion, directory.stat.version()))
                && directory.childLinks().stream().allMatch(link -> link.node.fresh);
    }

    /** The same for a directory that only this mount can have changed. */
    public synchronized @Nullable List<Item> knownItems(Node directory) {
        if (!directory.complete) {
            return null;
        }
        return directory.childLinks().stream()
                .filter(link -> link.trusted)
                .map(link -> new Item(link.name, link.node.inode, link.node.stat.type()))
                .toList();
    }

    /** How many names of a directory it has. */
    public synchronized int childCount(Node directory) {
        return directory.children == null ? 0 : directory.children.size();
    }

    /** Whether {@link #items} may know them. */
    public synchronized boolean isListed(Node directory) {
        return directory.complete && (!directory.changedHere || isFed(directory));
    }

    // Answers

    /** Takes the attributes of a node that were read. They may show a change that the feed will then not count as new. */
    public synchronized void read(Node node, Stat stat, Ticket ticket) {
        if (node.lookups > 0 && stat.version() > node.stat.version()) {
            outdateKernel(node, stat);
        }
        learn(node, stat, ticket);
    }

    private void outdateKernel(Node node, Stat stat) {
        node.inKernel.changedElsewhere();
        outdateNamesIfOwnerDiffers(node, node.stat, stat);
        if (stat.type() == EntryType.FILE && stat.contentVersion() != node.stat.contentVersion()) {
            outdated.content(node);
        } else {
            outdated.attributes(node);
        }
    }

    /**
     * The kernel refuses a chmod by the owner that it knows, without asking. A lookup corrects that. But on old kernels, a directory would lose
     * the mounts below it together with its name.
     */
    private void outdateNamesIfOwnerDiffers(Node node, Stat before, Stat after) {
        if (!after.isDirectory() && !after.owner().equals(before.owner())) {
            node.links.forEach(link -> outdateName(link, false));
        }
    }

    /** Follows an own change after which the kernel drops only size and times. Its answer may have brought another client's change of rights. */
    private void outdateIfRightsDiffer(Node node, Stat before) {
        boolean setIdDiffers = ((before.mode() ^ node.stat.mode()) & (Stats.SET_USER | Stats.SET_GROUP)) != 0;
        if (setIdDiffers || (!Stats.haveSameRights(before, node.stat) && !node.inKernel.agreesWith(node.stat))) {
            outdateNamesIfOwnerDiffers(node, before, node.stat);
            outdated.attributes(node);
        }
    }

    /** Takes the attributes of a node that the kernel gets too. */
    public synchronized void learn(Node node, Stat stat, Ticket ticket) {
        if (!node.is(stat)) {
            return;
        }
        // A lower version is a late answer, unless a restore has brought it back.
        if (node.isLive() && stat.version() < node.stat.version() && (node.fresh || !isCurrent(node, ticket))) {
            return;
        }
        boolean fresh = isCurrent(node, ticket) && stat.version() >= node.toldVersion;
        if (stat.version() > node.stat.version()) {
            recent.note(node.inode);
        } else if (node.fresh && !fresh) {
            return;
        }
        if (stat.size() > node.stat.size()) {
            node.inKernel.outgrow();
        }
        if (node.isLive() && node.opens > 0 && stat.version() < node.stat.version()) {
            outdated.setBack(node, stat);
        }
        setStat(node, stat);
        // The feed tells of a directory's times only by the changes of its entries.
        node.fresh = fresh && isWatched(node) && (!stat.isDirectory() || isListable(node));
        node.mayHaveGainedPrivileges &= stat.version() < node.toldVersion;
    }

    /** As {@link #learn}, for the answer to a change after which the kernel keeps its attributes. */
    private void learnUnshown(Node node, Stat stat, Ticket ticket) {
        Stat before = node.stat;
        learn(node, stat, ticket);
        outdateIfUnlike(node, before);
    }

    /** Follows such a change. Its answer may have shown another client's write, which the feed will then not count as new. */
    public synchronized void outdateIfUnlike(Node node, Stat before) {
        if (!Stats.haveSameContent(before, node.stat) || !Stats.haveSameRights(before, node.stat)) {
            outdated.attributes(node);
        }
    }

    /**
     * Takes the attributes that an open file has after its own writes. They are as fresh as those before them.
     */
    public synchronized void learnOwn(Node node, Stat stat) {
        if (node.isLive() && stat.version() > node.stat.version()) {
            Stat before = node.stat;
            recent.note(node.inode);
            setStat(node, stat);
            outdateIfRightsDiffer(node, before);
        }
    }

    /** The same if another client's change came last. An event that is still to come will not count as new, so this does what it would. */
    public synchronized void learnForeign(Node node, Stat stat) {
        if (node.isLive() && stat.version() > node.stat.version()) {
            if (stat.version() > node.toldVersion) {
                updated(node, stat, false);
            }
            recent.note(node.inode);
            setStat(node, stat);
        }
    }

    private void setStat(Node node, Stat stat) {
        long before = table.bytes();
        boolean wasListable = hasEntries(node) && isListable(node);
        table.setStat(node, stat);
        node.listable = null;
        if (wasListable && !isListable(node)) {
            distrustBelow(node);
        }
        if (table.bytes() > Math.max(before, bytesMax)) {
            outdated.crowded();
        }
    }

    /** Notes that the kernel has been told this size of a file. */
    public synchronized void announced(Node file, long size) {
        file.inKernel.announced(size, file.stat.size());
    }

    private boolean isCurrent(Node node, Ticket ticket) {
        return following && node.isLive() && !recent.hasChanged(node.inode, ticket.time());
    }

    private boolean isWatched(Node node) {
        Link link = node.bestLink();
        return link == null ? node == table.root : !node.lostPath && tellsOfEntries(link.directory);
    }

    /** The feed tells only of entries that the user could find by listing, from the mounted directory down. */
    public synchronized boolean tellsOfEntries(Node directory) {
        return table.firstOnWay(directory, passed -> passed.fate == Fate.GONE || !isListable(passed)) == null;
    }

    private boolean isListable(Node directory) {
        if (directory.listable == null) {
            directory.listable = listable.test(directory.stat);
        }
        return directory.listable;
    }

    private static boolean hasEntries(Node node) {
        return node.children != null || node.complete;
    }

    /** Takes the answer to a lookup, and hands it out. */
    public synchronized Found found(Node directory, Octets name, Stat stat, Ticket ticket) {
        return handOut(place(directory, name, stat, ticket));
    }

    /** The same without handing it out. */
    public synchronized Node seen(Node directory, Octets name, Stat stat, Ticket ticket) {
        return place(directory, name, stat, ticket).node;
    }

    /** Takes the answer that a name still leads to its node, unless that has got a better name meanwhile. */
    public synchronized void confirmed(Link link, Stat stat, Ticket ticket) {
        if (link == link.node.bestLink()) {
            Link unused = place(link.directory, link.name, stat, ticket);
        }
    }

    private Link place(Node directory, Octets name, Stat stat, Ticket ticket) {
        return place(directory, name, stat, ticket, false);
    }

    /** With {@code onlyOwnChange} the reply brings the kernel up to date, so nothing needs to be dropped there. */
    private Link place(Node directory, Octets name, Stat stat, Ticket ticket, boolean onlyOwnChange) {
        NodeRecords.Inherited before = table.records.inherited(Operations.ROOT + stat.inode());
        Node node = table.nodeOf(directory, name, stat);
        boolean current = isCurrent(node, ticket);
        Link old = directory.child(name);
        if (old != null && old.node != node) {
            outdateName(old, false);
            noteTaken(old);
            table.records.keepFormer(old);
        }
        if (!node.isLive()) {
            node.lookedUp = clock.now();
        }
        Link link = link(directory, name, node);
        if (before != null
                && node.isLive()
                && !before.names().equals(List.of(new NodeRecords.Name(directory.id, name)))) {
            // No feed has watched the names by which the kernel knows it.
            if (stat.isDirectory() || stat.nlink() == 1) {
                before.names().stream()
                        .filter(other -> !other.equals(NodeRecords.Name.of(link)))
                        .forEach(other -> outdated.name(node, other, false));
            }
            noteTaken(link);
            if (stat.isDirectory()) {
                outdated.moved(node);
            }
        }
        if (node.maybeMisplaced && node.lookups > 0 && !link.equals(old)) {
            outdated.moved(node);
        }
        node.maybeMisplaced = false;
        node.lostPath = false;
        link.seen = Math.max(link.seen, ticket.time());
        link.heard = Math.max(link.heard, ticket.time());
        link.trusted |= current && tellsOfEntries(directory);
        directory.complete &= link.trusted || !node.isLive();
        if (node.isLive() && node.links.size() > 1 && (stat.isDirectory() || stat.nlink() == 1)) {
            for (Link other : List.copyOf(node.links)) {
                // An overtaken answer is still newer than a name from before its request.
                if (other != link && current) {
                    withdrawFormer(other, stat.version());
                } else if (other != link && !other.trusted && Math.max(other.made, other.seen) < ticket.time()) {
                    withdraw(other, Fate.EXISTS, stat.version());
                }
            }
        }
        if (onlyOwnChange) {
            learn(node, stat, ticket);
        } else {
            read(node, stat, ticket);
        }
        if (table.bytes() > bytesMax) {
            outdated.crowded();
        }
        return link;
    }

    private Link link(Node directory, Octets name, Node node) {
        Link link = table.link(directory, name, node);
        if (link.made == 0) {
            link.made = recent.now();
            if (node.isLive() && hasEntries(node) && !tellsOfEntries(directory)) {
                distrustBelow(node);
            }
        }
        return link;
    }

    /** For a name that a move has given. */
    private Link linkMoved(Node directory, Octets name, Node node) {
        Link link = link(directory, name, node);
        link.heard = recent.now();
        return link;
    }

    /** Takes the answer that a name does not exist. */
    public synchronized void missing(Node directory, Octets name) {
        Link link = directory.child(name);
        if (link != null) {
            directory.complete = false;
            noteTaken(link);
            table.records.keepFormer(link);
            table.unlink(link, Fate.EXISTS);
        }
    }

    /** Takes the answer that the path of one name of a node doesn't lead there. */
    public synchronized void misled(Link link) {
        table.above(link.directory).forEach(this::distrust);
        distrust(link);
        noteTaken(link);
    }

    /** The same, if another of its names does. No event may come for this one, and each call on the node would ask for it again. */
    public synchronized void outlived(Link link) {
        misled(link);
        if (link.node.links.size() > 1 && link.node.links.contains(link)) {
            withdraw(link, Fate.EXISTS, Long.MAX_VALUE);
        }
    }

    private void noteTaken(Link link) {
        noteTaken(link, Long.MAX_VALUE);
    }

    /** Comes after the name is queued for the kernel, or the time of the move would lie among the names that are dropped already. */
    private synchronized void noteTaken(Link link, long version) {
        if (link.node.lookups > 0) {
            link.node.movedVersion = version;
            link.node.moved = clock.now();
            link.directory.lostNames |= 1L << link.name.hashCode();
            link.directory.lostName = link.node.moved;
        }
    }

    /** A listing that is being read. It is whole if the cache has taken every entry. */
    public static final class Listed {
        private final long version;
        private final Ticket ticket;
        private boolean whole = true;
        private long count;

        public Listed(long version, Ticket ticket) {
            this.version = version;
            this.ticket = ticket;
        }
    }

    /** Takes a page of a listing, as far as there is room. */
    public synchronized List<Item> listed(
            Node directory, Listed listing, List<Entry> entries, long revision, boolean last) {
        Ticket ticket = listing.ticket.answeredAt(revision);
        List<Item> items = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            Stat stat = entry.stat();
            boolean wanted = following && directory.isLive() && table.bytes() < bytesMax + bytesMax / 6;
            listing.whole &= wanted
                    && !recent.hasChanged(stat.inode(), ticket.time())
                    && place(directory, entry.name(), stat, ticket).trusted;
            items.add(new Item(entry.name(), stat.inode() ^ table.snapshotOf(directory, entry.name()), stat.type()));
        }
        listing.count += entries.size();
        if (last && listing.whole && isCurrent(directory, ticket) && tellsOfEntries(directory)) {
            int seen = 0;
            for (Link link : directory.childLinks()) {
                if (link.seen < ticket.time()) {
                    distrust(link);
                }
                seen += link.trusted ? 1 : 0;
            }
            // Entries of earlier pages may have been evicted.
            directory.complete = seen == listing.count;
            directory.listedVersion = listing.version;
            directory.changedHere = false;
        }
        return items;
    }

    /** As {@link #listed}, for a directory that the kernel may not know, and that may therefore have been dropped. */
    public synchronized void listedAhead(
            Node directory, Listed listing, List<Entry> entries, long revision, boolean last) {
        if (table.holds(directory)) {
            List<Item> unused = listed(directory, listing, entries, revision, last);
        }
    }

    /** Does not trust the names on the way to a node, which the cluster has not found there. */
    public synchronized void doubt(Node node) {
        table.above(node).forEach(this::distrust);
        node.fresh = false;
    }

    /** Does not trust the attributes of an open file that only its handle leads to, until it is found again. */
    public synchronized void losePath(Node file) {
        file.lostPath = true;
        file.fresh = false;
    }

    public synchronized boolean hasLostPath(Node file) {
        return file.lostPath;
    }

    /** Does not trust that a directory has no other names than the known ones. */
    public synchronized void doubtNames(Node directory, Octets name) {
        directory.absent = null;
        directory.complete = false;
        Link link = directory.child(name);
        if (link != null) {
            distrust(link);
        }
    }

    private void distrust(Link link) {
        link.trusted = false;
        link.directory.complete = false;
        outdateName(link, false);
    }

    private void outdateName(Link link, boolean gone) {
        outdated.name(link.node, NodeRecords.Name.of(link), gone);
    }

    /** For a directory about whose entries the feed has fallen silent. */
    private void distrustBelow(Node top) {
        // Links that are not trusted can form a circle.
        Set<Node> seen = new HashSet<>(List.of(top));
        Deque<Node> directories = new ArrayDeque<>(seen);
        while (!directories.isEmpty()) {
            Node directory = directories.remove();
            directory.complete = false;
            for (Link link : directory.childLinks()) {
                if (link.trusted) {
                    distrust(link);
                }
                if (link.node.fresh) {
                    outdate(link.node);
                }
                if (hasEntries(link.node) && seen.add(link.node)) {
                    directories.add(link.node);
                }
            }
        }
    }

    private void withdraw(Link link, Fate fate, long version) {
        outdateName(link, fate == Fate.GONE);
        unlinkTaken(link, fate, version);
    }

    /** For a name that its node has certainly left. */
    private void withdrawFormer(Link link, long version) {
        outdated.formerName(link.node, NodeRecords.Name.of(link));
        unlinkTaken(link, Fate.EXISTS, version);
    }

    private void unlinkTaken(Link link, Fate fate, long version) {
        noteTaken(link, version);
        table.records.keepFormer(link);
        link.directory.complete = false;
        table.unlink(link, fate);
    }

    // Changes of this mount

    /** Takes a new entry or a new name of one, and hands it out. A new entry has the revision of its creation as its version. */
    public synchronized Found created(Node directory, Octets name, Stat stat, Ticket asked) {
        Ticket ticket = asked.change() < 0 ? asked.changedAt(stat.version()) : asked;
        boolean unheardOf = !recent.hasChanged(stat.inode(), ticket.time());
        expect(true, stat.inode(), name, ticket);
        Node linked = table.live(stat.inode());
        Link link = place(directory, name, stat, ticket, linked != null && Stats.hasOnlyGainedName(linked.stat, stat));
        touch(directory, stat.ctime(), stat.isDirectory() ? 1 : 0, ticket);
        link.node.complete = stat.isDirectory() && unheardOf && link.trusted && isListable(link.node);
        link.node.listedVersion = stat.version();
        link.node.onlyOurs = true;
        return handOut(link);
    }

    /** Takes a new file without a name, and hands it out. */
    public synchronized Found nameless(Node directory, Stat stat) {
        Node node = table.addLive(stat);
        table.setStray(node, table.path(directory), Fate.REMOVED_HERE);
        node.lookups++;
        table.records.counted(node);
        return new Found(node, node.stat, false, false);
    }

    /**
     * Takes the removal of a name.
     *
     * @param after the attributes of the directory after it, if they are known
     * @param file those that its {@link #otherName} has shown then
     */
    public synchronized void removed(
            Node directory, Octets name, @Nullable Stat after, @Nullable Stat file, Ticket ticket) {
        Link link = directory.child(name);
        noteChange(directory, ticket);
        if (after == null) {
            directory.fresh = false;
        } else {
            Stat before = directory.stat;
            learn(directory, after, ticket);
            outdateIfRightsDiffer(directory, before);
        }
        if (link != null) {
            boolean current = isCurrent(link.node, ticket);
            lose(link, after == null ? Instant.now() : after.ctime(), ticket);
            if (file != null && current) {
                // The loss of the name has outdated the ticket, and nothing else has.
                learnUnshown(link.node, file, ticket());
            }
        }
        recent.note(directory.inode);
    }

    private void lose(Link link, Instant time, Ticket ticket) {
        Node node = link.node;
        expect(false, node.inode, link.name, ticket);
        recent.note(node.inode);
        node.fresh &= ticket.local() && node.links.size() > 1;
        int nlink = node.stat.isDirectory() ? 0 : Math.max(0, node.stat.nlink() - 1);
        table.setStat(node, Stats.with(node.stat, node.stat.mtime(), time, nlink));
        table.unlink(link, Fate.REMOVED_HERE);
    }

    /** Takes a rename, whose answer shows the entry at its new place. */
    public synchronized void renamed(
            Node from, Octets fromName, Node to, Octets toName, boolean exchange, Stat stat, Ticket ticket) {
        Link source = from.child(fromName);
        Link target = to.child(toName);
        // A rename onto another name of the same file changes nothing.
        boolean isVoid = stat.nlink() > 1 && stat.version() < ticket.change();
        if (source == null || source.node.inode != stat.inode() || (exchange && target == null) || isVoid) {
            // Another client was faster. The feed takes both changes for foreign, but the kernel has moved its names.
            outdateNames(from, fromName);
            outdateNames(to, toName);
            return;
        }
        Node moved = source.node;
        int arrived = stat.isDirectory() ? 1 : 0;
        int left = target != null && target.node.stat.isDirectory() ? 1 : 0;
        expect(false, moved.inode, fromName, ticket);
        expect(true, moved.inode, toName, ticket);
        if (target != null && exchange) {
            Node other = target.node;
            expect(false, other.inode, toName, ticket);
            expect(true, other.inode, fromName, ticket);
            linkMoved(from, fromName, other).trusted = target.trusted && !recent.wasTold(other.inode, ticket.time());
            other.fresh = false;
            recent.note(other.inode);
        } else if (target != null) {
            lose(target, stat.ctime(), ticket);
        }
        linkMoved(to, toName, moved).trusted =
                source.trusted && !recent.wasTold(moved.inode, ticket.time()) && tellsOfEntries(to);
        if (!exchange) {
            table.unlink(source, Fate.EXISTS);
        }
        for (Link link : new Link[] {from.child(fromName), to.child(toName)}) {
            if (link != null && !link.trusted) {
                distrust(link);
            }
        }
        learnUnshown(moved, stat, ticket);
        recent.note(moved.inode);
        notifyAll();
        int back = exchange ? left : 0;
        if (from == to) {
            touch(from, stat.ctime(), back - left, ticket);
        } else {
            touch(from, stat.ctime(), back - arrived, ticket);
            touch(to, stat.ctime(), arrived - left, ticket);
        }
    }

    /** Works out a directory's attributes after a change of its names: the kernel asks for them after each. */
    private void touch(Node directory, Instant time, int subdirectories, Ticket ticket) {
        Stat stat = directory.stat;
        directory.fresh &= isCurrent(directory, ticket);
        noteChange(directory, ticket);
        table.setStat(directory, Stats.with(stat, time, time, stat.nlink() < 2 ? 1 : stat.nlink() + subdirectories));
        recent.note(directory.inode);
    }

    private static void noteChange(Node directory, Ticket ticket) {
        directory.listedVersion = ticket.local() ? -1 : ticket.change();
        directory.changedHere = true;
    }

    private void expect(boolean got, long inode, Octets name, Ticket ticket) {
        // Otherwise the echo may have been here already.
        if (!ticket.local() && !recent.wasTold(inode, ticket.time())) {
            echoes.add(new Echo(ticket.change(), got, inode, name));
            if (echoes.size() > ECHOES_MAX) {
                echoes.remove(echoes.iterator().next());
            }
        }
    }

    // Changes that the mount answers itself

    /** Checks and makes such a change in one step, so that neither the feed nor an eviction comes in between. The step must not wait. */
    public synchronized <T> T changeLocally(Supplier<T> step) {
        return step.get();
    }

    /** As {@link #lacks(Node, Octets)}, with what was found missing under a delegation. */
    public synchronized boolean lacks(Node directory, Node.Absent name) {
        return lacks(directory, name.name()) || name.equals(directory.absent);
    }

    /** Notes that a local change has taken a name from a directory. */
    public synchronized void vacated(Node directory, Node.Absent name) {
        directory.absent = name;
    }

    /** Whether the names of a directory are still to be read ahead under a delegation. It says so only once. */
    public synchronized boolean beginsReadAhead(Node directory, long lease) {
        boolean first = directory.readAheadBy != lease;
        directory.readAheadBy = lease;
        return first;
    }

    synchronized boolean hasHeardOfChange(Node node, long afterVersion) {
        return Math.max(node.toldVersion, node.stat.version()) > afterVersion;
    }

    public synchronized boolean hasFollowedTo(long revision) {
        return following && feedRevision >= revision;
    }

    /** Waits until the feed has reached a revision, or the clock a time. */
    public synchronized void awaitFeed(long revision, long untilNanos) throws InterruptedException {
        while (!hasFollowedTo(revision) && clock.isBefore(untilNanos)) {
            clock.awaitNotified(this, untilNanos);
        }
    }

    /** Trusts a directory that was delegated when it was made, also if the feed has told of it before the answer. */
    public synchronized Found trustNew(Found found) {
        Node node = found.node();
        if (!following || !isWatched(node) || !isListable(node)) {
            return found;
        }
        node.links.forEach(link -> link.trusted = true);
        node.fresh = true;
        node.complete = true;
        return new Found(node, node.stat, true, true);
    }

    /** Takes the answer that a delegated directory lacks a name. */
    public synchronized void absent(Node directory, Node.Absent absent, Ticket ticket) {
        if (isCurrent(directory, ticket) && !absent.name().equals(NodeTable.SNAPSHOTS)) {
            directory.absent = absent;
        }
    }

    /** For a change that the mount answers itself, and whose revision {@link #told} never gets. */
    public synchronized Ticket localTicket() {
        return new Ticket(recent.now(), feedRevision, true, -1);
    }

    /** Takes the attributes after such a change. */
    public synchronized void setLocal(Node node, Stat stat) {
        recent.note(node.inode);
        setStat(node, stat);
    }

    // The feed

    /** Takes the changes of a revision. Returns whether they may have given a node another path; otherwise they have only taken trust away. */
    synchronized boolean told(long revision, List<Change> changes) {
        boolean moved = false;
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            moved |= told(revision, change, change.to() != null || comesBack(changes, i) ? Fate.EXISTS : Fate.GONE);
        }
        // The feed is silent about some changes, such as those in a directory that the user can't list.
        for (Iterator<Echo> oldest = echoes.iterator(); oldest.hasNext() && oldest.next().revision <= revision; ) {
            oldest.remove();
        }
        feedRevision = revision;
        notifyAll();
        return moved;
    }

    /** The feed tells of a rollback or an exchange as an entry that leaves, and comes back within the next two changes. */
    private static boolean comesBack(List<Change> changes, int index) {
        long inode = changes.get(index).stat().inode();
        return changes.subList(index + 1, Math.min(index + 3, changes.size())).stream()
                .anyMatch(later -> later.kind() == Change.Kind.MOVED
                        && later.from() == null
                        && later.stat().inode() == inode);
    }

    /** Takes the end of a gap. A node that lags may have answered from within it. */
    synchronized void passGap(long revision) {
        dropAll();
        told(revision, List.of());
    }

    private boolean told(long revision, Change change, Fate fate) {
        Stat stat = change.stat();
        MetroonPath from = change.from();
        MetroonPath to = change.to();
        Node node = table.live(stat.inode());
        if (change.kind() == Change.Kind.UPDATED) {
            updated(node, stat, change.unlisted());
            return false;
        }
        if ((from != null && table.rootPath.startsWith(from)) || (to != null && table.rootPath.startsWith(to))) {
            dropAll();
            return true;
        }
        List<Node> strays = stat.isDirectory() && from != null ? table.moveStrays(from, to) : List.of();
        boolean lost = from != null && !echoes.remove(new Echo(revision, false, stat.inode(), from.name()));
        boolean got = to != null && !echoes.remove(new Echo(revision, true, stat.inode(), to.name()));
        List<Link> links = node != null && (lost || got) ? List.copyOf(node.links) : null;
        if (from != null && lost) {
            lostName(node, from, fate, revision);
        }
        if (to == null) {
            // A directory may have been moved to where the feed doesn't see it.
            strays.forEach(this::distrustBelow);
            if (lost && node != null && hasEntries(node)) {
                distrustBelow(node);
            }
        }
        if (to != null && got) {
            gotName(table.live(stat.inode()), table.live(change.parent()), to);
            recent.note(change.parent());
        }
        if (lost || got) {
            recent.noteTold(stat.inode());
            if (node != null) {
                outdate(node);
            }
            if (change.unlisted() && node != null) {
                dropAll();
            }
        }
        boolean relinked = node != null
                && links != null
                && (!links.equals(node.links) || (links.isEmpty() && node.fate != Fate.REMOVED_HERE));
        if (relinked) {
            // This may have undone a later move by this mount, whose event then has to put the node back.
            echoes.removeIf(echo -> echo.inode == stat.inode());
        }
        return relinked || !strays.isEmpty();
    }

    /** An event has no access control list, so the cluster tells whether one may have shut the user out. */
    private void updated(@Nullable Node node, Stat stat, boolean mayBeClosed) {
        if (node != null && stat.version() <= node.stat.version()) {
            // This mount has made the change, or has read its result. But the answer to an own write doesn't tell of
            // others before it.
            if (node.opens > 0
                    && stat.contentVersion() == stat.version()
                    && node.inKernel.mayHavePagesBefore(stat.version())) {
                outdated.contentUnlessOwn(node, stat);
            }
            if (stat.version() < node.stat.version() && mayHaveClosed(node, stat, mayBeClosed)) {
                distrustBelow(node);
            }
            return;
        }
        recent.note(stat.inode());
        if (node != null) {
            node.toldVersion = stat.version();
            node.fresh = false;
            node.mayHaveGainedPrivileges |= stat.contentVersion() != stat.version() || Stats.hasSetId(stat);
            outdateKernel(node, stat);
            if (mayHaveClosed(node, stat, mayBeClosed)) {
                node.listable = false; // until it is read again
                distrustBelow(node);
            }
        }
    }

    private boolean mayHaveClosed(Node node, Stat told, boolean byAcl) {
        return told.isDirectory()
                && isListable(node)
                && (byAcl || (!listable.test(told) && !hasSameRights(node.stat, told)));
    }

    private static boolean hasSameRights(Stat one, Stat other) {
        return one.mode() == other.mode()
                && one.owner().equals(other.owner())
                && one.group().equals(other.group());
    }

    private void lostName(@Nullable Node node, MetroonPath path, Fate fate, long version) {
        Octets name = path.name();
        Node directory = table.at(path.parent());
        if (node != null) {
            takeName(node, directory == null ? null : directory.child(name), path, fate, version);
        }
        // Afterwards, or the kernel would be told of the name twice.
        if (directory != null) {
            outdateNames(directory, name);
        }
    }

    /** {@code exact} is the link at the path. */
    private void takeName(Node node, @Nullable Link exact, MetroonPath path, Fate fate, long version) {
        Octets name = path.name();
        // This mount may have moved a directory on the path since.
        boolean isOnly = (exact == null || exact.node != node) && (node.stat.nlink() <= 1 || node.stat.isDirectory());
        for (Link link :
                node.links.stream().filter(link -> link.name.equals(name)).toList()) {
            if (link == exact && fate == Fate.EXISTS) {
                withdrawFormer(link, version);
            } else if (link == exact || isOnly) {
                withdraw(link, fate, version);
            }
            outdateNames(link.directory, name);
        }
        if (node.links.isEmpty() && node.fate == Fate.EXISTS) {
            table.setStray(node, path, fate);
        }
    }

    private void gotName(@Nullable Node node, @Nullable Node directory, MetroonPath path) {
        if (directory != null) {
            outdateNames(directory, path.name());
        }
        if (node != null && node.links.isEmpty() && node.fate != Fate.REMOVED_HERE) {
            if (node.lookups > 0 && node.stat.isDirectory()) {
                outdated.moved(node);
            }
            if (directory != null && directory.child(path.name()) == null) {
                linkMoved(directory, path.name(), node);
            } else {
                table.setStray(node, path, Fate.EXISTS);
            }
        }
    }

    private void outdateNames(Node directory, Octets name) {
        directory.onlyOurs = false;
        doubtNames(directory, name);
        recent.note(directory.inode);
        outdate(directory);
    }

    private void outdate(Node node) {
        node.fresh = false;
        outdated.attributes(node);
    }

    /** Says whether the feed keeps up. While it doesn't, nothing is trusted. */
    synchronized void following(boolean now) {
        if (following && !now) {
            dropAll();
        } else if (!following && now) {
            recent.noteAll();
            outdated.resumed();
        }
        following = now;
    }

    /** Trusts nothing that is known now, as when the feed has missed changes. */
    public synchronized void dropAll() {
        recent.noteAll();
        echoes.clear();
        for (Node node : table.all()) {
            node.fresh = false;
            node.toldVersion = 0;
            node.listable = null;
            node.maybeMisplaced =
                    node != table.root && node.isLive() && node.stat.isDirectory() && node.fate == Fate.EXISTS;
            node.complete = false;
            node.links.forEach(link -> link.trusted = false);
        }
        outdated.everything();
    }

    /**
     * Waits until the feed has told where nodes are, which the cluster has not found at these paths.
     *
     * @param revision at which it has not; negative if that is not known
     * @return whether one has another path now, or may have had another since the ticket
     */
    public synchronized boolean awaitMove(
            List<Node> nodes, List<MetroonPath> tried, Ticket ticket, long revision, Duration limit) {
        long deadline = clock.nanos() + limit.toNanos();
        try {
            while (nodes.stream().noneMatch(this::isGone)) {

                boolean renamed = nodes.stream()
                        .flatMap(node -> table.above(node).stream())
                        .anyMatch(link -> link.made > ticket.time());
                if (renamed || !nodes.stream().map(table::path).toList().equals(tried)) {
                    return true;
                }
                if (!clock.isBefore(deadline) || (revision >= 0 && feedRevision >= revision)) {
                    break;
                }
                clock.awaitNotified(this, deadline);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Whether it is known to have no path. */
    public synchronized boolean isGone(Node node) {
        List<Link> links = table.above(node);
        return (links.isEmpty() ? node : links.get(links.size() - 1).directory).fate != Fate.EXISTS;
    }

    // Nodes of earlier processes

    /** Null unless the kernel has this node from an earlier process, and the cache has not found it yet. */
    public synchronized NodeRecords.@Nullable Inherited inherited(long id) {
        return table.records.inherited(id);
    }

    public synchronized List<NodeRecords.Inherited> inherited() {
        return table.records.inherited();
    }

    /** Notes that a search has not found one. */
    public synchronized void loseInherited(long id) {
        table.records.lose(id);
    }

    /** The node of an open file, which gets no name if it has none yet. */
    public synchronized Node inheritOpen(Stat stat) {
        Node node = table.live(stat.inode());
        if (node == null) {
            NodeRecords.Inherited before = table.records.inherited(Operations.ROOT + stat.inode());
            // Only then can the kernel have no name for it.
            boolean nameless = stat.nlink() == 0 && before != null && before.gone();
            node = table.addLive(stat);
            table.setStray(node, table.rootPath, nameless ? Fate.REMOVED_HERE : Fate.GONE);
        }
        return node;
    }

    // The bound

    public synchronized void forget(long id, long count) {
        Node node = table.byId(id);
        if (node != null && node != table.root) {
            node.lookups = Math.max(0, node.lookups - count);
            table.records.counted(node);
            table.dropIfUnused(node);
        } else {
            table.records.forget(id, count);
        }
    }

    public synchronized long bytes() {
        return table.bytes();
    }

    public synchronized List<Node> nodes() {
        return List.copyOf(table.all());
    }

    /** False only if the kernel has forgotten a node, and no reply with it is on its way. */
    synchronized boolean isInKernel(Node node) {
        return node.lookups > 0;
    }

    /** The names under which the kernel may know a node. */
    public synchronized List<Link> kernelLinks(Node node) {
        return node.lookups == 0 ? List.of() : List.copyOf(node.links);
    }

    /** Names that other clients have taken lately, and that the kernel may still have. */
    public synchronized List<NodeRecords.Name> formerNames() {
        return table.records.formerNames();
    }

    /** Forgets them, except those that a walk which began at this time may have passed. */
    public synchronized void expireFormerNames(long sinceNanos) {
        table.records.expireFormerNames(sinceNanos);
    }

    /** If the table is above its bound: drops the least recently used nodes, and returns those that the kernel must forget first. */
    synchronized List<Node> evict() {
        if (table.bytes() <= bytesMax) {
            return List.of();
        }
        List<Node> held = new ArrayList<>();
        for (Node node : table.all().stream().limit(EVICTED_AT_ONCE).toList()) {
            if (node != table.root && table.byId(node.id) != null) {
                node.evicted = true;
                if (!table.dropIfUnused(node) && node.lookups > 0) {
                    held.add(node);
                }
            }
        }
        return held;
    }

    synchronized boolean isCrowded() {
        return table.bytes() > bytesMax;
    }

    /** Whether a directory may be taken from the kernel, although that may disturb a program that is in it. */
    synchronized boolean mustGo(Node directory) {
        return directory.children == null && table.bytes() > bytesMax + bytesMax / 8;
    }
}
