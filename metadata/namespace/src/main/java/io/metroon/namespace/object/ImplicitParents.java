package io.metroon.namespace.object;

import io.metroon.namespace.Feature;
import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.usage.Standings;
import java.util.Arrays;
import java.util.SortedMap;

/**
 * The directories that exist only because keys lead through them. The delete that empties one removes it, unless somebody has given it a
 * purpose since: other rights or attributes, a quota, a schedule or a token, which would be lost with it; or use through another protocol.
 */
public record ImplicitParents(Tree tree) {
    private static final int GROUP_WRITES = 0020;
    private static final int STICKY = 01000;

    /** Makes a new directory an implicit one. A parent that is new too has today's writers already, which saves a walk up for each level. */
    Inode adopt(LookupResult place, Inode made, boolean isBelowNew) {
        Inode shared = tree.has(Feature.SHARED_PARENTS) ? share(place, made, isBelowNew) : made;
        mark(shared);
        return shared;
    }

    /** S3 has no umask and no chmod, so all who may write the parent may write the new directory. A default ACL has decided that already. */
    private Inode share(LookupResult place, Inode made, boolean isBelowNew) {
        Inode parent = tree.directory(place.directory());
        if (tree.xattrs(parent).containsKey(Acl.DEFAULT)) {
            return made;
        }
        while (!isBelowNew && tree.permissions().followsParent(parent)) {
            parent = tree.directory(parent.parent());
        }
        String owner = tree.permissions().isSuperuser() ? parent.owner() : made.owner();
        String group = Permissions.has(parent.mode(), GROUP_WRITES) ? parent.group() : made.group();
        Acl acl = Acl.ofWriters(
                Permissions.effectiveAcl(tree, parent),
                parent.mode(),
                needsEntry(parent, owner) ? parent.owner() : null);
        int mode = acl.mode(made.mode() | (parent.mode() & STICKY));
        if (mode == made.mode() && owner.equals(made.owner()) && group.equals(made.group())) {
            return made;
        }
        SortedMap<String, byte[]> xattrs = tree.xattrs(made);
        if (!acl.isMinimal()) {
            xattrs.put(Acl.ACCESS, acl.text());
        }
        return tree.update(place, made, draft -> {
            draft.mode = mode;
            draft.owner = owner;
            draft.group = group;
            draft.setXattrs(xattrs);
        });
    }

    /** Whether the owner of a directory could not write a subdirectory of another owner that has the same rights. */
    private boolean needsEntry(Inode parent, String otherOwner) {
        if (parent.owner().equals(otherOwner) || parent.owner().equals(Caller.ROOT)) {
            return false;
        }
        Inode.Draft given = parent.draft();
        given.owner = otherOwner;
        return new Accounts(tree.view())
                .caller(parent.owner())
                .filter(user -> !Permissions.grants(
                        user, given.done(), Permissions.effectiveAcl(tree, parent), Permissions.WRITE))
                .isPresent();
    }

    void mark(Inode directory) {
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        xattrs.put(DirectoryMarks.MADE, checksum(directory));
        tree.annotate(directory, draft -> draft.setXattrs(xattrs));
    }

    /** Lets the entry at a path outlast its last key, if it is an implicit directory. */
    public void keep(FilePath path) {
        keep(tree.inode(Checks.requireDentry(tree.open(path, true))));
    }

    void keep(Inode entry) {
        SortedMap<String, byte[]> xattrs = tree.xattrs(entry);
        if (!entry.isDirectory()
                || !xattrs.containsKey(DirectoryMarks.MADE)
                || xattrs.containsKey(DirectoryMarks.KEPT)) {
            return;
        }
        if (tree.has(Feature.SHARED_PARENTS)) {
            // Its writers still follow the parent's, which depends on the other mark.
            xattrs.put(DirectoryMarks.KEPT, new byte[0]);
        } else {
            xattrs.remove(DirectoryMarks.MADE);
        }
        tree.annotate(entry, draft -> draft.setXattrs(xattrs));
    }

    boolean isUnused(long number) {
        Inode directory = tree.directory(number);
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        return Arrays.equals(xattrs.get(DirectoryMarks.MADE), checksum(directory))
                && !xattrs.containsKey(DirectoryMarks.KEPT)
                && !xattrs.containsKey(ObjectInfo.XATTR)
                && tree.isEmpty(number)
                && !new Standings(tree).isLimited(number)
                && new Schedules(tree.view()).of(number).isEmpty();
    }

    private byte[] checksum(Inode directory) {
        return DirectoryMarks.checksum(directory.mode(), directory.owner(), directory.group(), tree.xattrs(directory));
    }
}
