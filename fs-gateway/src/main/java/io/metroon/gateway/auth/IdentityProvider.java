package io.metroon.gateway.auth;

import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Somebody else who knows the users, and issues tokens for them, such as a server for OpenID Connect. Thread-safe; never blocks. */
public interface IdentityProvider {
    /**
     * Whom a token names.
     *
     * @param user as in {@link io.metroon.namespace.model.Caller}, not checked yet
     * @param groups the same; absent if the provider doesn't manage them
     * @param issuedSeconds when the token was issued, in seconds since 1970; 0 if it doesn't tell
     * @param untilMillis from when the token is refused, in milliseconds since 1970
     */
    record Identity(String user, @Nullable List<String> groups, long issuedSeconds, long untilMillis) {}

    /**
     * Checks a token. Completes on any thread.
     *
     * @return fails with a {@link ProblemException}: 401 for a wrong token, 503 if that can't be found out now
     */
    Future<Identity> verify(String token);

    /** Whether users whom the cluster doesn't know are added when they first log in. */
    boolean addsUsers();
}
