package io.metroon.namespace.version;

import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Position} of the directory in which something changes. Apply thread only. */
final class Positions {
    private static final int KNOWN_MAX = 65_536;

    private final Tree tree;
    private final VersionStore store;
    /** Directories below no top, so that the names of one file don't read them again. Each command begins without any. */
    private final Set<Long> outside = new HashSet<>();

    Positions(Tree tree, VersionStore store) {
        this.tree = tree;
        this.store = store;
    }

    /** To be called when a directory moves. */
    void forget() {
        if (!outside.isEmpty()) {
            outside.clear();
        }
    }

    /** Null unless an entry of this type has versions at a place. Outside of all tops, a place with a real path costs no read. */
    @Nullable Position of(LookupResult place, EntryType type) {
        Position position = place.hasPath() ? Position.of(tree, place, store::isTop) : of(place.directory());
        return position != null && position.covers(Checks.requireName(place), type) ? position : null;
    }

    private @Nullable Position of(long directory) {
        Deque<Inode> topFirst = new ArrayDeque<>();
        long at = directory;
        while (at != TreeView.ROOT && !store.isTop(at) && !outside.contains(at) && !tree.isDetached(at)) {
            topFirst.push(tree.directory(at));
            at = topFirst.element().parent();
        }
        Position position = store.isTop(at) ? Position.ofTop(tree, at) : outside.contains(at) ? null : origin(at);
        if (position == null && outside.size() < KNOWN_MAX) {
            outside.add(at);
            topFirst.forEach(passed -> outside.add(passed.number()));
        }
        while (position != null && !topFirst.isEmpty()) {
            Inode next = topFirst.pop();
            // During a rollback a directory can be without a name.
            byte[] name = tree.nameOf(next);
            position = name == null ? null : position.enter(tree, name, next);
        }
        return position;
    }

    private @Nullable Position origin(long deleted) {
        byte[] value = tree.rows().get(new VersionKey.Origin(deleted));
        return value == null ? null : Position.read(RowFormat.payload(value));
    }

    /** Remembers where a directory was that is deleted with its entries. */
    void deleted(long directory, Position position, Position.Deletion deletion) {
        tree.rows().putPayload(new VersionKey.Origin(directory), position.encode(deletion));
        tree.rows().add(new VersionKey.Origins(position.top()), 1);
    }

    void freed(long directory) {
        Position origin = origin(directory);
        if (origin != null) {
            tree.rows().remove(new VersionKey.Origin(directory));
            tree.rows().add(new VersionKey.Origins(origin.top()), -1);
        }
    }
}
