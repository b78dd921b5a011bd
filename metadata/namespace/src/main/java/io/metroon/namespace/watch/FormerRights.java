package io.metroon.namespace.watch;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * What it takes, besides a directory's new attributes, to tell whose rights a change of it has altered.
 *
 * @param before the directory before the change
 * @param aclBefore the list that counted then
 * @param aclAfter the list that counts afterwards
 */
record FormerRights(
        Inode before, @Nullable Acl aclBefore, @Nullable Acl aclAfter) {
    /** Whether somebody who is no superuser has gained or lost the right to search the directory. */
    boolean differInSearch(Caller caller, Inode after) {
        return differIn(Permissions.SEARCH, caller, after);
    }

    /** The same for either right that it takes to be told of its entries. */
    boolean differInListing(Caller caller, Inode after) {
        return differInSearch(caller, after) || differIn(Permissions.READ, caller, after);
    }

    private boolean differIn(int right, Caller caller, Inode after) {
        return Permissions.grants(caller, before, aclBefore, right)
                != Permissions.grants(caller, after, aclAfter, right);
    }

    int heapBytes() {
        return before.heapBytes()
                + (aclBefore == null ? 0 : aclBefore.heapBytes())
                + (aclAfter == null ? 0 : aclAfter.heapBytes());
    }
}
