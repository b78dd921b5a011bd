package io.metroon.node.damage;

import java.util.Locale;

/** What is known of a chunk, from best to worst. A file is as bad as its worst chunk. */
public enum ContentHealth {
    /** The bucket has it, or each voter that answers. */
    SOUND,
    /** It can be read, but a voter or the bucket lacks it. */
    DEGRADED,
    /** No copy was found, but a member did not answer. */
    UNKNOWN,
    /** All have answered, and none has a copy. */
    LOST;

    ContentHealth worse(ContentHealth other) {
        return compareTo(other) < 0 ? other : this;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
