package io.metroon.namespace;

import io.metroon.namespace.model.FilePath;

/**
 * A command or query that a {@link Command.Batch} may hold. Locks are not among them: the slot of a lock's log entry is its
 * fencing token, so each lock needs an entry of its own.
 */
public sealed interface Operation
        permits Command.Create,
                Command.PutContent,
                Command.SetAttributes,
                Command.Delete,
                Command.Rename,
                Command.Copy,
                Command.Link,
                Command.Write,
                Command.Lease,
                Command.OnObjects,
                Query.GetRange,
                Query.GetConflict,
                Query.GetWriter,
                Query.GetLease,
                Query.GetStat,
                Query.GetPage,
                Query.GetContent {
    /** A request about one entry. */
    interface OnPath {
        FilePath path();
    }
}
