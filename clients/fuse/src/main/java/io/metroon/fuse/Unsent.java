package io.metroon.fuse;

import io.metroon.client.Octets;
import java.util.function.Supplier;

/** What the reads of a mount must know of changes that it has answered and not yet sent. Only {@link Delegations} has any. */
interface Unsent {
    Unsent NONE = new Unsent() {};

    /** Whether no other client can have changed a node, so that the cache needs no confirmation by the cluster. */
    default boolean cover(Node node) {
        return false;
    }

    /** Runs a request that reads a node, with what it does to the cache, after the changes that it must see. */
    default <T> T asking(Node node, Supplier<T> request) {
        return request.get();
    }

    /** The same if it reads only one {@linkplain Subject subject}. */
    default <T> T reading(Node node, Octets name, Supplier<T> request) {
        return request.get();
    }

    /** The feed has told its progress, as it does at once after a recall. */
    default void progressed() {}

    /** The same for a page of a directory's names. */
    default <T> T listing(Node directory, Supplier<T> request) {
        return request.get();
    }

    /** Whether a revision of the feed has only such changes, which the cache knows already. */
    default boolean isOwn(long revision) throws InterruptedException {
        return false;
    }
}
