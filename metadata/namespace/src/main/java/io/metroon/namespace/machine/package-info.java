/**
 * The state machine, which puts the other packages together. Start with {@link Namespace}.
 *
 * <p>For each log entry, the {@link CommandHandler} lets the caller in, looks up the idempotency key, and runs the handler within a budget.
 * A refusal takes back the rows that the command wrote. Then the new state is published. Housekeeping is a command too, of the leader.
 *
 * <p>Invariant: rows, replies and the rows that a command reads depend only on the entries. No cache, clock or restart may change them.
 */
@NullMarked
package io.metroon.namespace.machine;

import org.jspecify.annotations.NullMarked;
