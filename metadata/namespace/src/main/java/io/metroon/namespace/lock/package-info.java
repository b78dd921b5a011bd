/**
 * Locks on entries, as in RFC 4918. Its rows are in {@link LockKey}.
 *
 * <p>A lock belongs to an inode, so every path to the entry finds it. It expires by the log clock. {@link LockRules} refuses a change of a
 * locked entry unless the command names the lock.
 *
 * <p>Invariants between commands: a lock has one row, one expiry, and one row for each directory above its entry, so the locks below a
 * directory are found without a walk; its entry exists and has not moved, because a move or a delete drops the locks at and below the entry.
 */
@NullMarked
package io.metroon.namespace.lock;

import org.jspecify.annotations.NullMarked;
