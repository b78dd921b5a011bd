package io.metroon.namespace.object;

import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.delegation.Delegations;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Finds the directories that hold no object, and so don't exist for S3. They remain when S3 deletes what another protocol has made or uses.
 *
 * <p>Only the emptied directories have a mark, {@link DirectoryMarks#DELETED}. For those above, a search decides, which usually ends at the first entry. So no
 * stale mark can hide a file. A tree that is too large to search counts as visible. For one query or command.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class HiddenDirectories {
    private static final int ENTRIES_MAX = 100_000;

    private final TreeView tree;
    private final List<Long> directories = new ArrayList<>();
    private int visited;
    private boolean hasOtherEntries;

    HiddenDirectories(TreeView tree) {
        this.tree = tree;
    }

    /** How many entries were read. */
    int visited() {
        return visited;
    }

    boolean isHidden(Inode directory) {
        return holdsNoObject(directory) && !mayBeObject(directory);
    }

    /** Whether a bucket has nothing but hidden directories. */
    boolean isVacant(Inode bucket) {
        return holdsNoObject(bucket) && !hasOtherEntries;
    }

    private boolean holdsNoObject(Inode top) {
        Deque<Iterator<Row>> open = new ArrayDeque<>();
        open.push(enter(top));
        while (!open.isEmpty()) {
            if (!open.element().hasNext()) {
                open.pop();
                continue;
            }
            Row row = open.element().next();
            Dentry entry = Dentry.decode(row.value());
            if (++visited > ENTRIES_MAX || entry.type() == EntryType.FILE) {
                return false;
            }
            if (!entry.isDirectory() || ObjectKey.text(Dentry.name(row.key())).startsWith(ObjectKey.UPLOAD_PREFIX)) {
                hasOtherEntries = true;
            } else {
                open.push(enter(tree.inode(entry)));
                if (!open.element().hasNext() && mayBeObject(tree.inode(entry))) {
                    return false;
                }
            }
        }
        return directories.stream().skip(1).map(tree::directory).noneMatch(this::mayBeObject);
    }

    private Iterator<Row> enter(Inode directory) {
        directories.add(directory.number());
        return tree.children(directory.number(), new byte[0]);
    }

    /** The holder of a delegation may have made files that it hasn't sent yet. */
    private boolean mayBeObject(Inode directory) {
        if (ObjectRules.isObject(tree, directory, true)) {
            return true;
        }
        long lease = tree == tree.today() ? tree.view().number(new LeaseKey.Delegated(directory.number())) : 0;
        return lease != 0 && !new Delegations(tree.view()).isReadOnly(lease);
    }

    /** Whether a file can take the name of a directory: that is hidden, and nothing but the names of directories is lost with it. */
    boolean isReplaceable(Inode entry) {
        return entry.isDirectory()
                && isHidden(entry)
                && !hasOtherEntries
                && directories.stream().map(tree::directory).allMatch(this::isPlain)
                && !new Accounts(tree.view()).hasTokenFor(new HashSet<>(directories));
    }

    private boolean isPlain(Inode directory) {
        Inode parent = tree.directory(directory.parent());
        Map<String, byte[]> inherited = tree.xattrs(parent);
        return (parent.mode() & ~directory.mode() & 0055) == 0
                && tree.xattrs(directory).entrySet().stream()
                        .allMatch(xattr -> DirectoryMarks.ALL.contains(xattr.getKey())
                                || Arrays.equals(xattr.getValue(), inherited.get(Acl.DEFAULT)))
                && !new Standings(tree).isLimited(directory.number())
                && new Schedules(tree.view()).of(directory.number()).isEmpty();
    }
}
