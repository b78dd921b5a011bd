package io.metroon.fuse.plain;

import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Freshness;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.plain.Reason.Need;

/** Finds the facts by which {@link Reason#of} decides. Look at the cache afterwards: it still answers only with what it trusts. Thread-safe. */
public record Reasons(Cache cache, Remote remote, Delegated delegated, Freshness freshness) {
    /** For a lookup or a listing, the node is the directory. */
    public Reason of(Need need, Node node) {
        return Reason.of(need, new Reason.Facts() {
            @Override
            public boolean isDelegated() {
                return delegated.covers(node);
            }

            @Override
            public boolean areNamesHeld() {
                return node.isLive() && delegated.holdsNames(node);
            }

            @Override
            public boolean isWithinBound() {
                return node.isLive() && freshness.isRecent() && cache.isPlaced(node);
            }

            // Reads one outdated directory again, for which only a kernel that checks rights would ask.
            @Override
            public boolean areRightsFed() {
                Node outdated = cache.outdatedAbove(node);
                if (outdated != null) {
                    remote.refresh(Guard.NONE, outdated);
                }
                return cache.isFreshOnEachWay(node);
            }
        });
    }

    public boolean mustAsk(Need need, Node node) {
        return of(need, node) == Reason.ASK;
    }
}
