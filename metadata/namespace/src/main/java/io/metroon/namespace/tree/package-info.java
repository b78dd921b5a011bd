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
 *   <li>every inode but the root has {@code nlink} names, or is a directory, whose {@code nlink} counts its subdirectories;
 *   <li>all names of a file embed the same inode, and {@link FileNames} knows them if there are several or the file is open;
 *   <li>a directory is marked as detached or trashed, or has one name, in its parent; it is not its own ancestor;
 *   <li>the {@link PathBounds} of a directory cover every path that was linked below it after the first feature level;
 *   <li>the usage counts every name and every directory that is stored.
 * </ul>
 */
@NullMarked
package io.metroon.namespace.tree;

import org.jspecify.annotations.NullMarked;
