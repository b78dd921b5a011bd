package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the names of a file by its number, if it has several or a handle. Reads the stored rows, so the names that a pending restore
 * removes are among them. As thread-safe as its view.
 */
public record FileNames(View view) {
    private static final int KNOWN_MAX = 65_536;

    /** The names of a file, without their entries and real paths. */
    public List<LookupResult> of(FilePath path, long inode) {
        List<LookupResult> names = new ArrayList<>(1);
        rows(inode).forEachRemaining(row -> names.add(place(path, row)));
        return names;
    }

    /** One of them below a directory that is not this one. */
    public Optional<LookupResult> otherBelow(long top, LookupResult name, long inode) {
        return rows(inode).stream()
                .map(row -> place(name.path(), row))
                .filter(other -> other.directory() != name.directory() || !Arrays.equals(other.name(), name.name()))
                .filter(below(top))
                .findFirst();
    }

    /** One of them, with its entry and its real path as far as there is one. One in a deleted directory only if there is no other. */
    LookupResult first(FilePath path, long inode) {
        Predicate<LookupResult> attached =
                new TreeView(view).has(Feature.BOUNDED_LINKS) ? below(TreeView.ROOT) : name -> true;
        LookupResult found = null;
        for (Iterator<Row> names = rows(inode); names.hasNext() && (found == null || !found.hasPath()); ) {
            LookupResult name = place(path, names.next());
            if (found == null || attached.test(name) || !names.hasNext()) {
                found = resolve(name);
            }
        }
        return found != null ? found : LookupResult.nameless(path, new TreeView(view).directory(inode));
    }

    /** The first such file from an inode number on; null if there is none. */
    public @Nullable Inode firstFrom(long inode) {
        Row row = view.scan(new TreeKey.NameOf(inode, 0, new byte[0]), 0).peek();
        if (row == null) {
            return null;
        }
        LookupResult name = place(FilePath.ROOT, row);
        TreeView tree = new TreeView(view);
        return tree.inode(Objects.requireNonNull(tree.lookup(name.directory(), Checks.requireName(name))));
    }

    /** Tests whether names are attached below a directory. A search for the first that is reads the directories of the others once. */
    public Predicate<LookupResult> below(long top) {
        TreeView tree = new TreeView(view);
        Set<Long> outside = new HashSet<>();
        return name -> {
            if (outside.size() > KNOWN_MAX) {
                outside.clear();
            }
            for (long at = name.directory(); at != top; at = tree.parent(at)) {
                if (at == TreeView.ROOT || !outside.add(at) || tree.isDetached(at)) {
                    return false;
                }
            }
            outside.clear();
            return true;
        };
    }

    private Lookahead<Row> rows(long inode) {
        return view.scan(new TreeKey.NameOf(inode, 0, new byte[0]), Long.BYTES);
    }

    private static LookupResult place(FilePath path, Row row) {
        return new LookupResult(
                path, row.keyNumber(Long.BYTES), Arrays.copyOfRange(row.key(), 2 * Long.BYTES, row.key().length), null);
    }

    /** A place with its entry, and with the directories above it up to the root or to a deleted one. */
    public LookupResult resolve(LookupResult place) {
        TreeView tree = new TreeView(view);
        Deque<LookupResult> topFirst = new ArrayDeque<>();
        topFirst.push(place.with(Objects.requireNonNull(tree.lookup(place.directory(), Checks.requireName(place)))));
        while (topFirst.element().directory() != TreeView.ROOT) {
            Inode directory = tree.directory(topFirst.element().directory());
            byte[] name = tree.nameOf(directory);
            if (name == null) {
                break;
            }
            topFirst.push(new LookupResult(place.path(), directory.parent(), name, directory.dentry()));
        }
        LookupResult found = null;
        for (LookupResult next : topFirst) {
            found = new LookupResult(next.path(), next.directory(), next.name(), next.dentry(), found);
        }
        return Objects.requireNonNull(found);
    }
}
