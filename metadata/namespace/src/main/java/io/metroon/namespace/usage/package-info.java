/**
 * The usage of directories, users and groups, and their quotas. Its rows are in {@link UsageKey}.
 *
 * <p>The {@link SumKeeper} observes the tree, so every way of changing it is counted, and a quota is checked on the net effect of a command.
 * The sums are rows of their own: they change no version, and snapshots don't keep them.
 *
 * <p>Invariants between log entries, once everything is counted: the sum of a directory is that of its stored names and of the sums of its
 * subdirectories; the sum of an owner is that of its inodes with a stored name or a handle. Without {@code Feature.LINKED_FILES} it has a file
 * once for each name.
 */
@NullMarked
package io.metroon.namespace.usage;

import org.jspecify.annotations.NullMarked;
