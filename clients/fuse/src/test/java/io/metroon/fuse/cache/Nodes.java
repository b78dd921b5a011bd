package io.metroon.fuse.cache;

import io.metroon.client.Stat;
import io.metroon.fuse.kernel.Operations;

/** Nodes of no cache, for the tests of other packages. */
public final class Nodes {
    private Nodes() {}

    public static Node of(Stat stat) {
        return new Node(Operations.ROOT + stat.inode(), 0, stat);
    }
}
