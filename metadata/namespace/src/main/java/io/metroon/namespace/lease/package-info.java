/**
 * The rows of leases: what running clients hold. A lease has handles of files, and the advisory locks on these. {@code LeaseHandler}
 * changes them.
 *
 * <p>A lease ends only by a log entry: its client's, an operator's, or one of housekeeping. Every later command that names it is refused,
 * so fencing needs no clock on the client. Housekeeping first marks a lease as overdue and ends it only after a grace, because the log
 * clock also runs while the cluster has no majority and nobody can renew.
 *
 * <p>After the grace a lease that holds something <em>lapses</em>: it lasts another hour, but the first client that needs one of its locks
 * or its file, or changes its delegated tree, revokes it as a whole. So a client that was away either has all that it held, or is fenced.
 *
 * <p>Invariants: the counts match the handles; each lock belongs to a lease with a handle of its file, and each wait to a lease;
 * a file without a name has a handle;
 * a file has a writer row exactly while it has a handle for sole writing, of which there is at most one.
 */
@NullMarked
package io.metroon.namespace.lease;

import org.jspecify.annotations.NullMarked;
