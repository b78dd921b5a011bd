/**
 * Answers queries from published states, on any thread. It has no rows and writes none.
 *
 * <p>A state never changes, so a reader needs no lock. A cursor or a read at a revision pins its state in {@link PinnedRevisions}, so that all
 * pages show the same revision. The {@link ListingCache} has the first pages of busy directories as bytes. Every answer is bounded in bytes and
 * in the rows that it reads.
 */
@NullMarked
package io.metroon.namespace.query;

import org.jspecify.annotations.NullMarked;
