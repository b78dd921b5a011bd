/**
 * Gives entries back from a snapshot. Its rows are in {@link RestoreKey}.
 *
 * <p>A restore takes effect with its command, whatever its size. The command first tries to write all rows. If that exceeds a bound, it
 * takes them back and stores a {@link PendingRestore} instead. Readers then see the snapshot in place of the target, through a
 * {@link RestoredView}, while housekeeping lets the {@link RestoreWriter} write the rows. A command that passes a name below the target first
 * <em>copies it up</em>: it writes and marks that name, which then is an ordinary one. Other packages see all this as one
 * {@link io.metroon.namespace.tree.Overlay}, which {@link Restores} implements.
 *
 * <p>Invariants between commands:
 *
 * <ul>
 *   <li>writing a row of a pending restore changes nothing that a reader sees;
 *   <li>such a row carries the revision of the restore's command, so that later snapshots show it;
 *   <li>a pending restore keeps the preimages of its snapshot, even if that is deleted;
 *   <li>whatever could be refused is refused by the command, never by a later step.
 * </ul>
 */
@NullMarked
package io.metroon.namespace.restore;

import org.jspecify.annotations.NullMarked;
