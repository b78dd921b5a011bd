/**
 * A directory of the namespace as a file system of Linux. {@link io.metroon.fuse.Mount} starts one, and {@code Volume} shows how its parts
 * fit together. Each package uses only those before it: {@code kernel}, {@code host}, {@code cache}, {@code plain}, {@code delegation},
 * {@code guard}, {@code restart}, and this one. {@code keeper} uses only {@code kernel}.
 *
 * <h2>Rules</h2>
 *
 * <ol>
 *   <li>What fstat has shown stays, until somebody changes the file.
 *   <li>A reader sees only bytes that were written, of the file that it opened, and a size only with its bytes.
 *   <li>Success means stored. An fsync answers for the whole file, and a loss is told to each program that it concerns.
 *   <li>A write that has no room fails itself.
 *   <li>A descriptor means its file, with the rights and the fence of its open.
 *   <li>An open, a create and a removal resolve the whole path as it is now, with the rights as they are now ({@code CurrentPaths}).
 *       With a bound, an open for reading may use those of that long ago ({@code Freshness}).
 *   <li>Nobody gets more through the mount than through REST ({@code KernelChecks}).
 *   <li>A pause is only a pause, and a handled signal is no error.
 *   <li>A call that waits holds up no other.
 *   <li>What is stored is a prefix of what was answered. Only the mount's death, an eviction or a conflicting change loses anything.
 *   <li>An orderly end loses nothing.
 *   <li>No result depends on the right to inspect the caller.
 * </ol>
 *
 * <h2>The order of locks</h2>
 *
 * <ol>
 *   <li>an open directory, or the inherited opens of a node
 *   <li>{@code Delegation.turns}, then {@code Delegation.returning}
 *   <li>the lock of a local file that is handed over
 *   <li>the gate of a node, then that of renames ({@code Gates})
 *   <li>{@code PendingGrant}; or {@code ReadDelegations}, then {@code Demand}; or {@code SecondWalks}; or {@code Freshness}; or {@code LocalFiles}, then a {@code Delegation}
 *   <li>the {@code Cache}, then the {@code Journal}
 *   <li>a lane of the {@code Invalidator}
 *   <li>the monitor of {@code io.metroon.files}, or that of a {@code Node}
 * </ol>
 *
 * <p>The last four are never held while a thread waits for the cluster or the kernel.
 */
@NullMarked
package io.metroon.fuse;

import org.jspecify.annotations.NullMarked;
