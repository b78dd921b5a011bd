/**
 * Deleted directories that can be undeleted. Its rows are in {@link TrashKey}.
 *
 * <p>A recursive delete unlinks the directory and stores an item for it. The entries below keep their rows, so delete and undelete take
 * constant time. Housekeeping counts these entries later, and detaches the items that are too old or exceed their user's limit.
 *
 * <p>Invariants between commands: the directory of an item has no name and is marked as trashed; the sums are those of the items.
 */
@NullMarked
package io.metroon.namespace.trash;

import org.jspecify.annotations.NullMarked;
