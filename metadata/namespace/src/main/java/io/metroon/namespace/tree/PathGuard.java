package io.metroon.namespace.tree;

import io.metroon.namespace.model.FilePath;

/** Is told where the walk of a path comes in the current tree, and may stop it by throwing. */
public interface PathGuard {
    PathGuard NONE = new PathGuard() {};

    /** The walk has found a directory by its name, and has not looked at it yet. */
    default void reached(FilePath path, long directory) {}

    /** The walk ends here. */
    default void ended(LookupResult place) {}

    /** The directory at which a walk has ended is going to be deleted with everything below it, though the command is no delete. */
    default void clears(LookupResult place) {}
}
