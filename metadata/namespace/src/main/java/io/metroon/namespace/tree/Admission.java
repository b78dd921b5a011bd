package io.metroon.namespace.tree;

import io.metroon.namespace.Caller;
import io.metroon.namespace.Token;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request, after {@link Accounts} has let the caller in.
 *
 * @param caller with the user's current groups; absent for the system
 * @param token that the request uses; absent for none
 * @param newest the current tree, if the request reads an earlier revision
 */
record Admission(
        @Nullable Caller caller,
        @Nullable Token token,
        @Nullable TreeView newest) {
    /** The system, which may do everything. */
    static final Admission SYSTEM = new Admission(null, null);

    Admission(@Nullable Caller caller, @Nullable Token token) {
        this(caller, token, null);
    }

    /** The inode below which everything must be that the request reaches; the root's without a limit. */
    long scope() {
        return token == null ? TreeView.ROOT : token.scope().inode();
    }
}
