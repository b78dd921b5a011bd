/**
 * The content of large files, as lists of chunks whose bytes are in a content store, or as a {@link PieceTree} once it is changed in
 * place. Its rows are in {@link ExtentKey}.
 *
 * <p>An upload stages extents, and a last command gives the content to a file. Snapshots and restores share a content instead of copying it.
 * A content that loses its last inode stays for the retention time, so that readers can finish.
 *
 * <p>Invariants between commands: the extents of a content are contiguous from offset 0; a content belongs to one upload, is marked as
 * deleted, or belongs to inodes, preimages and {@link Span}s; the count of a chunk is the number of extents and pieces that name it.
 * So a chunk without a row is unused.
 */
@NullMarked
package io.metroon.namespace.extent;

import org.jspecify.annotations.NullMarked;
