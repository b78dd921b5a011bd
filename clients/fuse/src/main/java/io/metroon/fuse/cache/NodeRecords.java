package io.metroon.fuse.cache;

import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.SharedState.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the nodes that the kernel knows, and holds those of earlier processes until the table has them again or the kernel forgets them. Guarded
 * by the {@link Cache}.
 *
 * <pre>
 * node = id(8) lookups(8) flags(1) (inode(8) contentVersion(8))? (directory(8) length(1) name)...
 * </pre>
 *
 * <p>Only a node in a snapshot has the optional part, since its id says nothing.
 *
 * <p>A lookup is counted before its reply, so a crash can leave a count too high for each request in progress. That only keeps the node
 * until the unmount. One too low would take a node that the kernel still uses.
 *
 * <p>A process can end before it has told the kernel of another client's move, or while a walk that passed the old name is on its way. So a
 * record keeps such a former name until no walk can use it. The next process drops it too, and takes the node for one that has moved.
 */
public final class NodeRecords {
    private static final int DIRECTORY = 1;
    private static final int GONE = 2;
    private static final int PAST = 4;

    /** The kernel caches no name of a file with more. */
    private static final int NAMES_MAX = 16;

    private static final int RECORD_BYTES_MAX = 33 + 2 * NAMES_MAX * (9 + 255);

    private final SharedState state;
    private final Map<Long, Integer> inherited;
    private final Map<Past, Long> pastIds = new HashMap<>();
    private final Set<Long> lost = new HashSet<>();
    private final Map<Node, List<Name>> formerNames = new HashMap<>();
    private final ByteBuffer scratch = ByteBuffer.allocate(RECORD_BYTES_MAX);

    public record Name(long directory, Octets name) {
        static Name of(Link link) {
            return new Name(link.directory.id, link.name);
        }
    }

    /** A node of an earlier process. It is {@code gone} if a search would not find it. */
    public record Inherited(
            long id,
            long lookups,
            boolean isDirectory,
            boolean gone,
            long inode,
            long contentVersion,
            List<Name> names) {}

    private record Past(Name name, long inode, long contentVersion) {}

    NodeRecords(SharedState state) {
        this.state = state;
        inherited = state.index(Kind.NODE);
        inherited.forEach((id, slot) -> {
            if (NodeTable.inodeOf(id).isEmpty()) {
                Inherited node = read(slot);
                node.names.forEach(name -> pastIds.put(new Past(name, node.inode, node.contentVersion), id));
            }
        });
    }

    /** After a change of {@link Node#lookups}. */
    void counted(Node node) {
        if (node.slot == 0) {
            named(node);
        } else if (node.lookups > 0) {
            state.set(node.slot, 1, node.lookups);
        } else {
            state.remove(node.slot);
            node.slot = 0;
            formerNames.remove(node);
        }
    }

    /** After a change of its links or its fate. */
    void named(Node node) {
        if (node.lookups == 0 || node.id == Operations.ROOT || !state.isAttached()) {
            return;
        }
        scratch.clear().putLong(node.id).putLong(node.lookups);
        scratch.put((byte) ((node.stat.isDirectory() ? DIRECTORY : 0)
                | (node.fate == Node.Fate.EXISTS ? 0 : GONE)
                | (node.isLive() ? 0 : PAST)));
        if (!node.isLive()) {
            scratch.putLong(node.inode).putLong(contentVersion(node.stat));
        }
        for (Link link : node.links.subList(0, Math.min(NAMES_MAX, node.links.size()))) {
            put(link.directory.id, link.name);
        }
        for (Name name : formerNames.isEmpty() ? List.<Name>of() : formerNames.getOrDefault(node, List.of())) {
            put(name.directory, name.name);
        }
        node.slot = state.replace(node.slot, Kind.NODE, scratch);
    }

    private void put(long directory, Octets name) {
        scratch.putLong(directory).put((byte) name.length()).put(name.toBytes());
    }

    /** Precedes the removal of a link that another client has taken. */
    void keepFormer(Link link) {
        if (link.node.lookups > 0) {
            keepFormer(link.node, Name.of(link));
        }
    }

    private void keepFormer(Node node, Name name) {
        List<Name> names = formerNames.computeIfAbsent(node, first -> new ArrayList<>(1));
        names.remove(name);
        names.add(name);
        if (names.size() > NAMES_MAX) {
            names.remove(0);
        }
    }

    /** After a node has got a link, which may be a former name. */
    void linked(Link link) {
        List<Name> names = formerNames.isEmpty() ? null : formerNames.get(link.node);
        if (names != null && names.remove(Name.of(link)) && names.isEmpty()) {
            formerNames.remove(link.node);
        }
    }

    List<Name> formerNames() {
        return formerNames.values().stream().flatMap(List::stream).toList();
    }

    /** Forgets those of the nodes that have not moved since a time. */
    void expireFormerNames(long sinceNanos) {
        for (Node node : List.copyOf(formerNames.keySet())) {
            if (!node.moved.isAfter(sinceNanos)) {
                formerNames.remove(node);
                named(node);
            }
        }
    }

    private static long contentVersion(Stat stat) {
        return stat.type() == EntryType.FILE ? stat.contentVersion() : 0;
    }

    private Inherited read(int slot) {
        ByteBuffer in = state.get(slot);
        long id = in.getLong();
        long lookups = in.getLong();
        int flags = in.get();
        long inode = (flags & PAST) == 0 ? 0 : in.getLong();
        long contentVersion = (flags & PAST) == 0 ? 0 : in.getLong();
        List<Name> names = new ArrayList<>(1);
        while (in.hasRemaining()) {
            long directory = in.getLong();
            byte[] name = new byte[Byte.toUnsignedInt(in.get())];
            in.get(name);
            names.add(new Name(directory, Octets.of(name)));
        }
        return new Inherited(
                id,
                lookups,
                (flags & DIRECTORY) != 0,
                (flags & GONE) != 0 || lost.contains(id),
                inode,
                contentVersion,
                names);
    }

    @Nullable Inherited inherited(long id) {
        Integer slot = inherited.isEmpty() || !state.isAttached() ? null : inherited.get(id);
        return slot == null ? null : read(slot);
    }

    List<Inherited> inherited() {
        return inherited.values().stream().map(this::read).toList();
    }

    /** The id under which an earlier process has given out this entry of a snapshot; null if none has. */
    @Nullable Long pastId(Node directory, Octets name, Stat stat) {
        return pastIds.remove(new Past(new Name(directory.id, name), stat.inode(), contentVersion(stat)));
    }

    /** Tells a new node of the table what the kernel has of it. */
    void adopt(Node node) {
        Inherited old = inherited(node.id);
        if (old != null) {
            old.names.forEach(name -> keepFormer(node, name));
            node.slot = take(node.id);
            node.lookups = old.lookups;
            node.inKernel.inherit(node.stat.size());
        }
    }

    void lose(long id) {
        if (inherited.containsKey(id)) {
            lost.add(id);
        }
    }

    /** For a node that the table doesn't have. */
    void forget(long id, long count) {
        Inherited old = inherited(id);
        if (old != null && old.lookups > count) {
            state.set(Objects.requireNonNull(inherited.get(id)), 1, old.lookups - count);
        } else if (old != null) {
            state.remove(take(id));
        }
    }

    private int take(long id) {
        lost.remove(id);
        return Objects.requireNonNull(inherited.remove(id));
    }
}
