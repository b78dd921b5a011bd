package io.metroon.fuse.guard;

import io.metroon.client.Octets;
import io.metroon.fuse.cache.Node;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a walk has ended: at a node, or at a name in it. The call needs these rights to the node.
 *
 * @param missing whether the walk has found no entry of that name
 * @param binds whether the call makes a socket. The kernel doesn't repeat bind(2) after ESTALE
 */
record End(Node node, @Nullable Octets name, boolean missing, int rights, boolean binds) {
    End(Node node, @Nullable Octets name, boolean missing, int rights) {
        this(node, name, missing, rights, false);
    }

    End(Node node, int rights) {
        this(node, null, false, rights);
    }

    /** The name that the call takes from an entry; null for none. */
    @Nullable Octets removed() {
        return missing ? null : name;
    }

    boolean isAt(Node other, @Nullable Octets otherName) {
        return node == other && Objects.equals(name, otherName);
    }
}
