package io.metroon.namespace.usage;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the names of a file that another user keeps where the caller can't remove them. The quotas there don't refuse the caller's writes,
 * or anybody who may link a file could keep its owner from writing it. For one change.
 */
final class ForeignNames {
    /** Directories that are remembered. The names of a file may have a million above them. */
    private static final int KNOWN_MAX = 10_000;

    private final Tree tree;
    private final Map<Long, Boolean> reachable = new HashMap<>(Map.of(TreeView.ROOT, true));

    ForeignNames(Tree tree) {
        this.tree = tree;
    }

    /** The directory of each such name. None if all names are such, since some quota must hold. */
    List<Long> of(Inode file) {
        if (tree.permissions().isSuperuser()) {
            return List.of();
        }
        List<Long> foreign = new FileNames(tree.rows())
                .of(FilePath.ROOT, file.number()).stream()
                        .map(LookupResult::directory)
                        .filter(directory -> isForeign(file, tree.directory(directory)))
                        .toList();
        return foreign.size() < file.nlink() ? foreign : List.of();
    }

    /** A name in a directory of root is where an operator has put it. */
    private boolean isForeign(Inode file, Inode directory) {
        boolean answersFor = directory.owner().equals(Caller.ROOT) || couldHave(directory, Permissions.WRITE);
        return !directory.owner().equals(file.owner()) && !(answersFor && couldReach(directory.number()));
    }

    private boolean couldReach(long directory) {
        List<Long> way = new ArrayList<>();
        long at = directory;
        while (!reachable.containsKey(at)
                && !tree.isDetached(at)
                && couldHave(tree.directory(at), Permissions.SEARCH)) {
            way.add(at);
            at = tree.parent(at);
        }
        boolean open = reachable.getOrDefault(at, false);
        if (reachable.size() < KNOWN_MAX) {
            way.forEach(passed -> reachable.put(passed, open));
        }
        return open;
    }

    /** Owners can give themselves any right, so closing a directory doesn't lift its quota. */
    private boolean couldHave(Inode directory, int right) {
        return tree.permissions().isOwner(directory) || tree.permissions().allows(directory, right);
    }
}
