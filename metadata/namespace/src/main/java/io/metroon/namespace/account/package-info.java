/**
 * Users, tokens, and the {@link Shares} of users in what all have in common. Its rows are in {@link AccountKey} and {@link ShareKey}.
 *
 * <p>A node checks a password or token against its hash before it proposes a command. The command names the user and the credential, and
 * {@link Accounts} checks at apply that both are still valid. So a revocation takes effect at the same revision on every replica.
 *
 * <p>Invariants between commands: if there is any user, there is root; every token belongs to a user, and goes with the token that made it;
 * the indexes and counts are those of the users and tokens.
 */
@NullMarked
package io.metroon.namespace.account;

import org.jspecify.annotations.NullMarked;
