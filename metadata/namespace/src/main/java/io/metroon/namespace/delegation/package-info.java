/**
 * Delegations: a lease may hold a directory with everything below it. Its client answers changes there itself, and sends them later. The
 * rows are in {@code LeaseKey}.
 *
 * <p>So the rows of a delegated tree may be behind, and nobody else may act on them. Every path into the tree passes its directory, where a
 * {@link Barrier} stops the walk. So it does at a directory above, if the request concerns what is below that. The request is then neither
 * executed nor refused: its node sends a recall, waits until the lease has ended, and tries again ({@link Recalls}). Only a stored batch
 * renews a recalled lease, so the holder's journal bounds the wait.
 *
 * <p>A lease that has lapsed stops nobody. Reads get the stored rows, and the holder can still add its changes when it is back. The first
 * change by another client that could contradict them revokes the lease. A command that changes nothing there counts as a read, except the recovery of a file's lease.
 * A snapshot below the delegated directory is refused, since it would make the holder's deletes fail. So is a token, which would follow its renames.
 *
 * <p>Only who needs the tree waits that long. Reads ignore delegations behind directories that are closed to their caller. A holder that sends
 * nothing through three seconds of recalls is silent: sums, quotas and snapshots above it go on with the stored rows, as after its crash.
 *
 * <p>The holder passes by naming its lease: in a stamp for the changes that it has answered, and in an anchor for any other request.
 *
 * <p>A read delegation only keeps the names of its tree as they are. Its holder answers no change, so reads pass it, and files there may be open.
 * Its lease is short, and ends instead of lapsing.
 *
 * <p>Invariants: delegations don't nest; a delegated directory and those above it keep their places and rights, apart from what the holder
 * sets; unless it is a read delegation, no other client has a handle of a file in the tree, except for reading after a lapse ({@link Obstacles}).
 * Requests through such a handle pass no barrier, even those that change the file. In a wide delegation a file
 * may have names outside, by which others change it without a recall. So the holder answers for a file only while it knows that all
 * its names are inside.
 */
@NullMarked
package io.metroon.namespace.delegation;

import org.jspecify.annotations.NullMarked;
