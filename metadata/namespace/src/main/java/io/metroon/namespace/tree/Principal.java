package io.metroon.namespace.tree;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Token;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request, after the credentials were checked.
 *
 * @param caller with the user's current groups; absent for the system
 * @param token that the request uses; absent for none
 * @param newest the current tree, if the request reads an earlier revision
 */
public record Principal(
        @Nullable Caller caller,
        @Nullable Token token,
        @Nullable TreeView newest) {
    /** The system, which may do everything. */
    public static final Principal SYSTEM = new Principal(null, null);

    public Principal(@Nullable Caller caller, @Nullable Token token) {
        this(caller, token, null);
    }

    public boolean isReadOnly() {
        return token != null && token.scope().readOnly();
    }

    /** The inode below which everything must be that the request reaches; the root's without a limit. */
    long scope() {
        return token == null ? TreeView.ROOT : token.scope().inode();
    }
}
