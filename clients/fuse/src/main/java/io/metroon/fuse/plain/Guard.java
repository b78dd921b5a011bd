package io.metroon.fuse.plain;

import io.metroon.client.MetroonPath;
import io.metroon.fuse.cache.Node;

/** Decides at the last moment whether a request may still take effect. It ends the request by throwing. */
public interface Guard {
    Guard NONE = (node, path) -> path;

    /** Sees each path that is about to be sent, and may add to its anchor. */
    MetroonPath pass(Node node, MetroonPath path);

    /** Takes the place of {@link #pass} for a request that the mount answers itself. */
    default void check() {}

    /** Whether the kernel is known to have come to the node without a name, as through {@code /proc/self/fd}. */
    default boolean passedNoName() {
        return false;
    }
}
