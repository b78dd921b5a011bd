/** The immutable values of which commands, queries and replies consist: paths, attributes, chunks, users, snapshots. */
@NullMarked
package io.metroon.namespace.model;

import org.jspecify.annotations.NullMarked;
