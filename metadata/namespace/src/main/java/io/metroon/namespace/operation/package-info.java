/**
 * The commands on entries: create, write, copy, set attributes, rename, delete. They have no rows of their own.
 *
 * <p>A handler opens its paths, checks arguments, conditions, permissions and locks, and then calls one change of the tree. It refuses by
 * throwing, and the state machine takes back what the command has written. The order of the checks decides which refusal is stored with an
 * idempotency key, so changing it needs a {@link io.metroon.namespace.Feature}.
 */
@NullMarked
package io.metroon.namespace.operation;

import org.jspecify.annotations.NullMarked;
