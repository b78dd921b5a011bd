package io.metroon.namespace.version;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tops in memory, so that requests elsewhere read no row of versions. Immutable.
 *
 * @param directories null if they are not known
 * @param since the revision of their last change
 */
public record KnownTops(@Nullable Set<Long> directories, long since) {
    public static final KnownTops UNKNOWN = new KnownTops(null, 0);

    /** For a state that was read before this. */
    public KnownTops at(long revision) {
        return revision >= since ? this : UNKNOWN;
    }

    public boolean mayExist() {
        return directories == null || !directories.isEmpty();
    }

    public boolean mayInclude(long directory) {
        return directories == null || directories.contains(directory);
    }
}
