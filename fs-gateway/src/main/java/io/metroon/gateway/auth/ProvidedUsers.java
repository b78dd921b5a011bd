package io.metroon.gateway.auth;

import io.metroon.gateway.auth.IdentityProvider.Identity;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.User;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The users for whom an identity provider vouches. Each is a user of the cluster without a password, so nobody gets the account of another
 * by choosing a name at the provider. {@value Caller#ROOT} never logs in this way. Thread-safe; never blocks.
 *
 * @param service knows the users
 * @param adds whether to add those who are missing
 * @param timeout for each query and change
 */
record ProvidedUsers(NamespaceService service, boolean adds, Duration timeout) {
    private static final int ATTEMPTS = 8;

    /** The refusals which say that the user was added, changed or removed since it was read. */
    private static final Set<ErrorCode> OUTDATED = Set.of(ErrorCode.EEXIST, ErrorCode.ECONDITION, ErrorCode.ENOENT);

    /** The caller whom a token names, after the cluster has the groups in it. Fails with 401 for whom it doesn't let in. */
    Future<Caller> admit(Identity identity, String client, Context context) {
        requireLegal(identity);
        return user(identity, new ReadMode.Stale(), context)
                .compose(here -> isCurrent(here, identity)
                        ? Future.succeededFuture()
                        : update(identity, client, context, ATTEMPTS))
                .map(current -> new Caller(identity.user(), List.of(), 0, 0));
    }

    /** Decides again if another login or an operator comes between the read and the change. */
    private Future<Void> update(Identity identity, String client, Context context, int attempts) {
        return user(identity, new ReadMode.Linearizable(), context).compose(now -> {
            if (isCurrent(now, identity)) {
                return Future.succeededFuture();
            }
            if (attempts == 0) {
                throw HttpErrors.unavailable("other requests keep changing user " + identity.user());
            }
            return put(identity, now, client, context).compose(answer -> {
                if (!(answer.reply() instanceof Refusal refusal)) {
                    return Future.succeededFuture();
                }
                if (!OUTDATED.contains(refusal.code())) {
                    throw HttpErrors.refused(refusal, answer.revision(), List.of());
                }
                return update(identity, client, context, attempts - 1);
            });
        });
    }

    private static void requireLegal(Identity identity) {
        List<String> groups = identity.groups();
        try {
            Caller unused = new Caller(identity.user(), groups == null ? List.of() : groups);
        } catch (IllegalArgumentException e) {
            throw HttpErrors.unidentified("the token names nobody who can be a user here: " + e.getMessage());
        }
        if (identity.user().equals(Caller.ROOT)) {
            throw HttpErrors.unidentified(Caller.ROOT + " can't log in through an identity provider");
        }
    }

    private Future<@Nullable User> user(Identity identity, ReadMode mode, Context context) {
        Query query = new Query.Account(new AccountQuery.Credentials(identity.user(), 0));
        return Future.fromCompletionStage(service.query(query, mode, timeout), context)
                .map(answer -> ((Reply.Accounts) answer.reply())
                        .users().stream().findFirst().orElse(null));
    }

    /** Whether nothing has to be stored. The groups in an older token than that which set them don't count. */
    private static boolean isCurrent(@Nullable User user, Identity identity) {
        if (user == null) {
            return false;
        }
        NoPassword since = NoPassword.of(user);
        if (since == null) {
            throw HttpErrors.unidentified(
                    user.name() + " has a password here, and logs in with that. To let the identity"
                            + " provider vouch for this user: metroon user change " + user.name() + " --no-password");
        }
        List<String> groups = identity.groups();
        boolean knownToBeOld = identity.issuedSeconds() > 0 && identity.issuedSeconds() <= since.groupsSeconds();
        return groups == null || groups.equals(user.groups()) || knownToBeOld;
    }

    private Future<RevisionedReply> put(Identity identity, @Nullable User before, String client, Context context) {
        if (before == null && !adds) {
            throw HttpErrors.unidentified(
                    "there is no user " + identity.user() + ": metroon user add " + identity.user() + " --no-password");
        }
        // A token of unknown age leaves the time as it is, or an old token could bring its groups back.
        NoPassword stored = before == null ? null : NoPassword.of(before);
        long since = Math.max(
                stored == null ? 0 : stored.groupsSeconds(), identity.groups() == null ? 0 : identity.issuedSeconds());
        long read = before != null && Feature.CONDITIONAL_USERS.isIn(service.featureLevel())
                ? before.passwordRevision()
                : 0;
        Command command = new Command.Account(new AccountChange.PutUser(
                identity.user(), before == null, identity.groups(), new NoPassword(since).stored(), null, read));
        NamespaceService system = service.as(new Caller(Caller.ROOT, List.of()));
        return Future.fromCompletionStage(system.execute(command, null, timeout), context)
                .onComplete(result -> {
                    if (AuditLog.isOn()) {
                        AuditLog.changed(new AuditLog.Sent(identity.user(), client, "login"), command, result);
                    }
                });
    }
}
