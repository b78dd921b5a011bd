/**
 * Open files over the Java client: what a mount or another file system interface needs between its calls and the cluster.
 * {@link io.metroon.files.OpenFiles} is the entry point.
 *
 * <p>These rules hold for every interface that is built on it:
 *
 * <ol>
 *   <li><b>Attributes that a program has seen stay</b> until the file is changed. Only the cluster stamps times, so {@code OpenFiles.settle}
 *       stores the buffered writes before it shows any.
 *   <li><b>Success means stored.</b> A flush answers for all opens of the file. {@code Losses} keeps a failure until a flush has reported it.
 *   <li><b>A reader sees only bytes that were written.</b> Writes that extend a file take effect in order. A loss drops every copy of
 *       its bytes, through {@code OpenFile.onLoss} also those of the caller.
 *   <li><b>A write without room fails itself.</b> It is buffered only against {@code Credits}, and otherwise stored before it returns.
 *   <li><b>An open means its file.</b> Every change through it names its handle, which has the rights and the fence of the open. A lasting
 *       reader has a handle or the whole content.
 *   <li><b>A client that was away goes on.</b> No clock of the client ends a lease. The cluster does, when another client needs what it
 *       holds, or after an hour.
 * </ol>
 *
 * <p>The fourth and the sixth need feature level 12.
 *
 * <p>All opens of an inode share a {@code SharedFile}. Its {@code WriteBuffer} collects writes, and its {@code WriteQueue} sends
 * them and all other changes in order. {@code ReadCache} holds what was read ahead, and a {@code DiskCache} whole files.
 * An {@code OpenHandle} hangs on the lease that
 * {@code LeaseKeeper} keeps.
 *
 * <p>One monitor guards the state of all these classes. It is held to copy bytes and to start requests, never to wait for one.
 * The client's retries carry each request through a failover under one idempotency key. This package repeats a change only if
 * it was refused, or if it is the close of a handle, whose id is never used again.
 */
@NullMarked
package io.metroon.files;

import org.jspecify.annotations.NullMarked;
