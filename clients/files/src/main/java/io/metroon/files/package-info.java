/**
 * Open files over the Java client: what a mount or another file system interface needs between its calls and the cluster.
 * {@link io.metroon.files.OpenFiles} is the entry point.
 *
 * <p>All opens of an inode share a {@code SharedFile}. Its {@code WriteBuffer} collects writes, and its {@code WriteQueue} sends
 * them and all other changes in order. {@code ReadCache} holds what was read ahead. An {@code OpenHandle} hangs on the lease that
 * {@code LeaseKeeper} keeps.
 *
 * <p>One monitor guards the state of all these classes. It is held to copy bytes and to start requests, never to wait for one.
 * The client's retries carry each request through a failover under one idempotency key. This package repeats a change only if
 * it was refused, or if it is the close of a handle, whose id is never used again.
 */
@NullMarked
package io.metroon.files;

import org.jspecify.annotations.NullMarked;
