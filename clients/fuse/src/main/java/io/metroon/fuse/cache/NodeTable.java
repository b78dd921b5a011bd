package io.metroon.fuse.cache;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Node.Fate;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and their names, from which paths are made. A node stays while the kernel knows it, a search has pinned it or a name below
 * it is known, and after that until it is evicted or loses its last name. Counts the heap that all this takes. Not thread-safe.
 *
 * <p>The kernel puts a node's id into file handles, which outlive the node and the mount. So the id of a live entry follows from its inode
 * number. Snapshots repeat these numbers, so the ids of their entries are counted up from a random one.
 */
public final class NodeTable {
    public static final Octets SNAPSHOTS = MetroonPath.SNAPSHOTS;

    private static final int NODE_BYTES = 472;
    private static final int LINK_BYTES = 118;
    private static final int DEPTH_MAX = 1024;
    private static final long FIRST_PAST_ID = 1L << 62;

    final Node root;
    final MetroonPath rootPath;
    final NodeRecords records;

    /** The least recently used first. */
    private final Map<Long, Node> byId = new LinkedHashMap<>();
    /** Those without a link that still exist. */
    private final Set<Node> strays = new HashSet<>();

    private long nextPastId = FIRST_PAST_ID + new SecureRandom().nextLong(FIRST_PAST_ID / 2);
    private long bytes;

    NodeTable(MetroonPath path, Stat stat, SharedState state) {
        records = new NodeRecords(state);
        rootPath = path;
        root = add(Operations.ROOT, path.isInSnapshot() ? mark(0, SNAPSHOTS) : 0, stat);
        root.lookups = 1;
    }

    /** The inode number of the live entry that has an id; empty if the id can't be that of one. */
    public static OptionalLong inodeOf(long id) {
        return id > Operations.ROOT && id < FIRST_PAST_ID
                ? OptionalLong.of(id - Operations.ROOT)
                : OptionalLong.empty();
    }

    long bytes() {
        return bytes;
    }

    Collection<Node> all() {
        return byId.values();
    }

    /** Counts as a use. */
    @Nullable Node byId(long id) {
        Node node = byId.remove(id);
        if (node != null) {
            byId.put(id, node);
        }
        return node;
    }

    /** False for a node that was dropped, also if a new one has its id. */
    boolean holds(Node node) {
        return byId.get(node.id) == node;
    }

    @Nullable Node live(long inode) {
        return root.isLive() && inode == root.inode ? root : inode > 0 ? byId.get(Operations.ROOT + inode) : null;
    }

    /** The node of an entry that was found under a name; a new one if there is none. */
    Node nodeOf(Node directory, Octets name, Stat stat) {
        if (directory.isLive() && !name.equals(SNAPSHOTS)) {
            Node known = live(stat.inode());
            return known != null ? known : addLive(stat);
        }
        Link link = directory.child(name);
        if (link != null && link.node.is(stat)) {
            return link.node;
        }
        Long inherited = records.pastId(directory, name, stat);
        return add(inherited != null ? inherited : nextPastId++, snapshotOf(directory, name), stat);
    }

    /** {@link Node#snapshot} of an entry of a directory. */
    long snapshotOf(Node directory, Octets name) {
        if (directory.isLive()) {
            return name.equals(SNAPSHOTS) ? mark(0, name) : 0;
        }
        return directory.snapshot == mark(0, SNAPSHOTS) && isSnapshots(directory)
                ? mark(directory.inode, name)
                : directory.snapshot;
    }

    private boolean isSnapshots(Node directory) {
        return path(directory).name().equals(SNAPSHOTS);
    }

    /** Bits above those that inode numbers use. */
    private static long mark(long inode, Octets name) {
        long hash = (inode * 31 + name.hashCode()) * 0x9E3779B97F4A7C15L;
        return ((hash >>> 42) | (1L << 22)) << 40;
    }

    Node addLive(Stat stat) {
        return add(Operations.ROOT + stat.inode(), 0, stat);
    }

    private Node add(long id, long snapshot, Stat stat) {
        Node node = new Node(id, snapshot, Stats.compact(stat));
        byId.put(node.id, node);
        records.adopt(node);

        bytes += NODE_BYTES + Stats.extraBytes(stat);
        return node;
    }

    void setStat(Node node, Stat stat) {
        if (holds(node)) {
            bytes += Stats.extraBytes(stat) - Stats.extraBytes(node.stat);
        }
        node.stat = Stats.compact(stat);
    }

    /** Gives a node a name, which another loses. A new link is not trusted. */
    Link link(Node directory, Octets name, Node node) {
        Link old = directory.child(name);
        if (old != null && old.node == node) {
            return old;
        }
        if (directory.children == null) {
            directory.children = new TreeMap<>();
        }
        Link link = new Link(directory, name, node);
        directory.children.put(name, link);
        if (directory.absent != null && directory.absent.name().equals(name)) {
            directory.absent = null;
        }
        node.links.add(link);
        records.linked(link);
        setStray(node, null, Fate.EXISTS);
        bytes += LINK_BYTES + name.length();
        if (old != null) {
            unlink(old, Fate.EXISTS);
        }
        return link;
    }

    /** Takes a name from a node. The fate counts if it was the last. */
    void unlink(Link link, Fate fate) {
        Node node = link.node;
        boolean last = node.links.size() == 1;
        MetroonPath path = last && node.isInUse() ? pathOrRoot(node) : rootPath;
        detach(link);
        if (last) {
            setStray(node, path, fate);
            dropIfUnused(node);
        }
        dropIfUnused(link.directory);
    }

    private void detach(Link link) {
        link.node.links.remove(link);
        records.named(link.node);
        bytes -= LINK_BYTES + link.name.length();
        Map<Octets, Link> siblings = link.directory.children;
        if (siblings != null && siblings.remove(link.name, link) && siblings.isEmpty()) {
            link.directory.children = null;
        }
    }

    void setStray(Node node, @Nullable MetroonPath path, Fate fate) {
        node.stray = path;
        node.fate = fate;
        records.named(node);
        if (path != null && fate == Fate.EXISTS) {
            strays.add(node);
        } else {
            strays.remove(node);
        }
    }

    /** Lets the nodes without a link follow a directory above them, which is deleted if it goes nowhere. Returns them. */
    List<Node> moveStrays(MetroonPath from, @Nullable MetroonPath to) {
        List<Node> moved = new ArrayList<>();
        for (Node node : List.copyOf(strays)) {
            MetroonPath path = node.stray;
            if (path == null || !path.startsWith(from) || path.equals(from)) {
                continue;
            }
            moved.add(node);
            if (to == null) {
                setStray(node, path, Fate.GONE);
            } else {
                node.stray = MetroonPath.ofEncoded(
                        to.encoded() + path.encoded().substring(from.encoded().length()));
            }
        }
        return moved;
    }

    /** Drops a node that nothing needs, if it is evicted or can't be found again. False if it stays. */
    boolean dropIfUnused(Node node) {
        boolean unused = !node.isInUse() && node.children == null && (node.evicted || node.links.isEmpty());
        if (!unused || !byId.remove(node.id, node)) {
            return false;
        }

        strays.remove(node);
        bytes -= NODE_BYTES + Stats.extraBytes(node.stat);
        for (Link link : List.copyOf(node.links)) {
            detach(link);
            link.directory.complete = false;
            dropIfUnused(link.directory);
        }
        return true;
    }

    /** Where a node is thought to be, without an anchor. */
    MetroonPath path(Node node) {
        Deque<Octets> names = new ArrayDeque<>();
        Node top = node;
        for (Link link = top.bestLink(); link != null && top != root; link = top.bestLink()) {
            // Outdated links can form a circle, until a lookup replaces one.
            if (names.size() > DEPTH_MAX) {
                throw Errno.ESTALE.exception();
            }
            names.push(link.name);
            top = link.directory;
        }
        return (top == root || top.stray == null ? rootPath : top.stray).resolveAll(names);
    }

    private MetroonPath pathOrRoot(Node node) {
        return above(node).size() > DEPTH_MAX ? rootPath : path(node);
    }

    /** The links on the way to a node, from below. */
    List<Link> above(Node node) {
        List<Link> links = new ArrayList<>();
        for (Link link = node.bestLink(); link != null && links.size() <= DEPTH_MAX; link = link.directory.bestLink()) {
            links.add(link);
        }
        return links;
    }

    /** The first of a node and the directories above it that passes a test; null if none does. */
    @Nullable Node firstOnWay(Node node, Predicate<Node> wanted) {
        Node passed = node;
        for (int depth = 0; !wanted.test(passed); depth++) {
            Link link = passed.bestLink();
            if (link == null || depth > DEPTH_MAX) {
                return null;
            }
            passed = link.directory;
        }
        return passed;
    }

    /** The node at a path, as far as the links tell. */
    @Nullable Node at(MetroonPath path) {
        Node linked = below(root, rootPath, path);
        return linked != null
                ? linked
                : strays.stream()
                        .map(stray -> below(stray, Objects.requireNonNull(stray.stray), path))
                        .filter(Objects::nonNull)
                        .findAny()
                        .orElse(null);
    }

    private static @Nullable Node below(Node top, MetroonPath place, MetroonPath path) {
        if (!path.startsWith(place)) {
            return null;
        }
        List<Octets> names = path.names();
        Node node = top;
        for (Octets name : names.subList(place.names().size(), names.size())) {
            Link link = node.child(name);
            if (link == null) {
                return null;
            }
            node = link.node;
        }
        return node;
    }

    /** A node, and at most so many wanted ones that follow it in a walk of the tree. It marks these as guessed. */
    List<Node> ahead(Node node, int guesses, Predicate<Node> wanted) {
        Search search = new Search(guesses, other -> other != node && wanted.test(other));
        search.found.add(node);
        List<Link> way = above(node);
        for (int i = 0; i < way.size() && (i == 0 || way.get(i).directory.listedNanos != 0); i++) {
            search.visit(siblings(way.get(i)).tailMap(way.get(i).name, false));
        }
        if (!way.isEmpty()) {
            search.visit(siblings(way.get(0)).headMap(way.get(0).name, false));
        }
        return List.copyOf(search.found);
    }

    private static NavigableMap<Octets, Link> siblings(Link link) {
        return Objects.requireNonNull(link.directory.children);
    }

    private static final class Search {
        /** Bounds the time for which a search holds the cache's lock. */
        private static final int VISITS_MAX = 2_048;

        final Set<Node> found = new LinkedHashSet<>();
        private final int guesses;
        private final Predicate<Node> wanted;
        private int visits;

        Search(int guesses, Predicate<Node> wanted) {
            this.guesses = guesses;
            this.wanted = wanted;
        }

        void visit(Map<Octets, Link> names) {
            for (Link link : names.values()) {
                if (found.size() > guesses || ++visits > VISITS_MAX) {
                    return;
                }
                Node node = link.node;
                if (link.trusted && wanted.test(node)) {
                    node.guessed = true;
                    found.add(node);
                }
                if (link.trusted && node.children != null) {
                    visit(node.children);
                }
            }
        }
    }
}
