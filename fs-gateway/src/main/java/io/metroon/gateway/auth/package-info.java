/**
 * Authentication: finds out which user sends a request. What that user may do with an entry is decided by the namespace, where the
 * request is executed, so that all replicas decide the same. Here only the {@link io.metroon.gateway.auth.Access} of a whole resource is
 * checked.
 *
 * <p>{@link io.metroon.gateway.auth.Authenticator} accepts four kinds of credentials:
 *
 * <ul>
 *   <li>a password, whose slow hash {@link io.metroon.gateway.auth.Passwords} checks on its own threads, and caches for a minute
 *   <li>a {@link io.metroon.gateway.auth.BearerToken} of the cluster, of which only a hash is stored
 *   <li>a token of an {@link io.metroon.gateway.auth.IdentityProvider}, which the node implements
 *   <li>the certificate of a client
 * </ul>
 *
 * <p>Users and tokens are rows of the namespace. This package stores nothing but the cache, and the counts of failed logins that limit
 * guessing. {@link io.metroon.gateway.auth.AuditLog} records who changed what.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No façade sees credentials: they are removed from the request.
 *   <li>A login is refused as wrong only after a linearizable read, so a lagging node doesn't refuse new credentials.
 *   <li>A caller names the password or token that it came with, and the namespace checks that again. So a revoked one changes nothing,
 *       whatever this node has cached.
 *   <li>Refusing an unknown user takes as long as refusing a wrong password.
 * </ul>
 */
@NullMarked
package io.metroon.gateway.auth;

import org.jspecify.annotations.NullMarked;
