/**
 * The file tree: names, inodes and permissions. Its rows are in {@link TreeKey}.
 *
 * <p>A {@link TreeView} reads the tree at one revision and can't change it. The {@link Tree} is the view of the apply thread, and has the
 * only four changes: link, unlink, move and update. It tells each to its {@link TreeObserver}s, which keep usage, path bounds, snapshots and
 * the change feed in step. This package knows pending restores only as an {@link Overlay}, and nothing of the packages above it.
 *
 * <p>Invariants between commands:
 *
 * <ul>
 *   <li>every name has an embedded inode, or leads to one with a row of its own;
 *   <li>every inode but the root has {@code nlink} names, or is a directory that is marked as detached or trashed;
 *   <li>a directory has one name, in its parent, and is not its own ancestor;
 *   <li>the {@link PathBounds} of a directory cover every path that was linked below it after the first feature level;
 *   <li>the usage counts every inode that is stored.
 * </ul>
 */
@NullMarked
package io.metroon.namespace.tree;

import org.jspecify.annotations.NullMarked;
