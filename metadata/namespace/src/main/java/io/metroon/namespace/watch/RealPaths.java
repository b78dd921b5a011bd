package io.metroon.namespace.watch;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.store.BoundedView;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds the paths of names that no request has looked up: the other names of a file. Reads each directory once. For one log entry. */
final class RealPaths {
    private final TreeView tree;

    /** The place of each directory; empty for one that is deleted, or below a deleted one. */
    private final Map<Long, Optional<LookupResult>> known = new HashMap<>();

    RealPaths(View view) {
        tree = new TreeView(new BoundedView(view, Budget.STEP.rows()));
    }

    /**
     * A name with the directories above it; empty if no path leads to it.
     *
     * @throws OverBudgetException if all calls together have read too much
     */
    Optional<LookupResult> of(long directory, byte[] name) {
        return directory == TreeView.ROOT
                ? Optional.of(new LookupResult(FilePath.ROOT, directory, name, null))
                : placeOf(directory).map(above -> new LookupResult(FilePath.ROOT, directory, name, null, above));
    }

    private Optional<LookupResult> placeOf(long directory) {
        Deque<Map.Entry<Long, LookupResult>> topFirst = new ArrayDeque<>();
        for (long at = directory; at != TreeView.ROOT && !known.containsKey(at); ) {
            Inode inode = tree.directory(at);
            byte[] name = tree.nameOf(inode);
            if (name == null) {
                known.put(at, Optional.empty());
            } else {
                topFirst.push(Map.entry(at, new LookupResult(FilePath.ROOT, inode.parent(), name, null)));
                at = inode.parent();
            }
        }
        topFirst.forEach(
                next -> known.put(next.getKey(), of(next.getValue().directory(), Checks.requireName(next.getValue()))));
        return Objects.requireNonNull(known.get(directory));
    }

    /** To be called when a directory has got or lost a name. */
    void forget() {
        known.clear();
    }
}
