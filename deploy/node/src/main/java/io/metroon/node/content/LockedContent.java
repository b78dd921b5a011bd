package io.metroon.node.content;

import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.store.View;
import io.metroon.namespace.version.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Keeps a superuser's request from putting locked bytes at risk by way of the cluster's administration. The operator allows such a request with
 * a file in the node's directory, which no token can make. That needs no restart, and ends no lock. Thread-safe.
 */
public final class LockedContent {
    private static final String PERMIT = "allow-risk-to-locks";

    /** A forgotten file must not leave the way open. */
    private static final Duration PERMIT_LASTS = Duration.ofHours(1);

    private final Namespace namespace;
    private final LongSupplier clockMillis;
    private final LockBound bound;
    private final Path permit;

    /** {@code clockMillis} is the log clock, and {@code directory} that of the node. */
    LockedContent(Namespace namespace, LongSupplier clockMillis, LockBound bound, Path directory) {
        this.namespace = namespace;
        this.clockMillis = clockMillis;
        this.bound = bound;
        permit = directory.toAbsolutePath().resolve(PERMIT);
    }

    /** Whether a lock may hold, and the operator allows no risk. The node must be up to date. Blocks. */
    public boolean isGuarded() {
        long now = System.currentTimeMillis();
        View view = namespace.state().view();
        return (RetentionLocks.mayAnyHold(view, now, clockMillis.getAsLong()) || Versions.anyLocksByDefault(view))
                && !isPermitted(now);
    }

    private boolean isPermitted(long nowMillis) {
        try {
            return Math.abs(nowMillis - Files.getLastModifiedTime(permit).toMillis()) < PERMIT_LASTS.toMillis();
        } catch (IOException absent) {
            return false;
        }
    }

    /** Whether locks would end sooner without a member. Blocks. */
    public boolean boundRestsOn(int node) {
        return bound.restsOn(node);
    }

    /** The refusal of a request. {@code risk} says what it would do. */
    public RefusedException refusal(String risk) {
        return new RefusedException(
                RetentionLocks.FORBIDDEN,
                "snapshots or versions may be locked, and " + risk + ". To allow it for an hour, touch " + permit
                        + ", and the same file of each other running node");
    }
}
