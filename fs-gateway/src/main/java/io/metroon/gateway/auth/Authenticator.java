package io.metroon.gateway.auth;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Sender;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.netty.util.NetUtil;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends a request, before any façade sees it, and takes the credentials out of its header. Thread-safe; never
 * blocks.
 *
 * <p>Credentials are compared with the users that this node knows, and if they are wrong, with those of the whole cluster.
 * What was valid locally is checked again where the request is executed. So a new token works at every node at once, and a
 * revoked one at none, except for reads that accept an old state.
 */
public final class Authenticator {
    private static final Future<Optional<Caller>> NO_CALLER = Future.succeededFuture(Optional.empty());
    private static final Future<Identified> NOBODY = NO_CALLER.map(Identified::new);
    private static final int LOOKUPS = 64;

    /** Tokens expire without a change. */
    private static final long LOOKUP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final ReadMode LOCAL = new ReadMode.Stale();
    private static final ReadMode LINEARIZABLE = new ReadMode.Linearizable();
    private static final String WRONG = "wrong user or password, or an expired or revoked token";

    private final NamespaceService service;
    private final boolean closedToOthers;
    private final Duration timeout;
    private final Passwords passwords;
    private final @Nullable IdentityProvider provider;
    private final Function<SSLSession, Optional<String>> certifiedUser;
    private final FailedLogins failures = new FailedLogins(System::nanoTime);

    /** By a hash of the name. They save a request the way to a query thread and back, until a user or token changes. */
    private final AtomicReferenceArray<@Nullable Lookup> lookups = new AtomicReferenceArray<>(LOOKUPS);

    /** Reads at the cluster for addresses that have sent too many wrong tokens. */
    private final Semaphore doubtedTokens = new Semaphore(4);

    private volatile boolean closedToAll;

    /**
     * Who sends a request.
     *
     * @param caller empty if no credentials are needed
     * @param untilMillis when the token of an identity provider ends, in milliseconds since 1970. The namespace checks only its own
     *     passwords and tokens again
     */
    public record Identified(Optional<Caller> caller, long untilMillis) {
        Identified(Optional<Caller> caller) {
            this(caller, Long.MAX_VALUE);
        }
    }

    private record Lookup(AccountQuery about, long accountsRevision, long nanos, Stored found) {}

    /** The user and the token that a login names, as stored at a revision. */
    private record Stored(@Nullable User user, @Nullable Token token, long revision) {
        long credential() {
            return token != null ? token.number() : user != null ? user.passwordRevision() : 0;
        }

        String name() {
            return token != null ? token.user() : user != null ? user.name() : "";
        }
    }

    /**
     * An authenticator.
     *
     * @param service knows the users
     * @param passwords checks them
     * @param provider whose tokens log users in too; absent if there is none
     * @param certifiedUser the user whom the certificate of a client names; empty for others
     * @param closedToOthers whether other machines must wait until there are users, so that nobody else creates the first
     * @param timeout for each query
     */
    public Authenticator(
            NamespaceService service,
            Passwords passwords,
            @Nullable IdentityProvider provider,
            Function<SSLSession, Optional<String>> certifiedUser,
            boolean closedToOthers,
            Duration timeout) {
        this.service = service;
        this.passwords = passwords;
        this.provider = provider;
        this.certifiedUser = certifiedUser;
        this.closedToOthers = closedToOthers;
        this.timeout = timeout;
    }

    /** Lets nobody in while there are no users. A forwarded port makes strangers look like this machine. */
    public void requireUsers() {
        closedToAll = true;
    }

    /**
     * The user who sends a request, and may use a resource with this access. Empty if no credentials are needed: for public resources,
     * and while there are no users. Mostly completed already if so. Completes on this event loop.
     *
     * @throws ProblemException 401 without credentials or with malformed ones. The future fails with others
     */
    public Future<Identified> identify(HttpServerRequest request, Sender sender, Access access) {
        String field = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (field != null) {
            request.headers().remove(HttpHeaders.AUTHORIZATION);
        }

        // Browsers ask with OPTIONS whether they may send credentials. It only tells the methods.
        if (access == Access.PUBLIC || access == Access.PEER || request.method().equals(HttpMethod.OPTIONS)) {
            return NOBODY;
        }
        Context context = Vertx.currentContext();
        Optional<String> certified = field == null ? certified(request) : Optional.empty();
        if (field == null && certified.isEmpty()) {
            return entitled(anonymous(request, sender), false, request, sender, access, context)
                    .map(Identified::new);
        }
        Future<Identified> login = certified
                .map(user -> certifiedCaller(user, context).map(Identified::new))
                .orElseGet(() -> verify(Login.parse(String.valueOf(field)), sender.client(), context));
        Future<Optional<Caller>> caller = login.compose(known -> known.caller().isPresent()
                ? acting(request, sender, known.caller().get(), context)
                : anonymous(request, sender));
        return entitled(caller, field != null, request, sender, access, context)
                .map(known -> new Identified(known, login.result().untilMillis()));
    }

    /** The caller, if a resource with this access is open to it. */
    private Future<Optional<Caller>> entitled(
            Future<Optional<Caller>> caller,
            boolean sentSecret,
            HttpServerRequest request,
            Sender sender,
            Access access,
            Context context) {
        boolean changes = !RequestHeaders.SAFE_METHODS.contains(request.method());
        if (access == Access.MONITOR && service.hasUsers()) {
            return caller.compose(known -> require(new AccountQuery.Monitor(), known, false, context));
        }
        // A change is checked even if this node knows no users: it may lag.
        return access == Access.OPERATOR && (changes || service.hasUsers() || sentSecret)
                ? caller.compose(known -> require(new AccountQuery.Operator(changes), known, changes, context)
                        .onFailure(refusal -> auditRefusal(request, sender, known, refusal)))
                : caller;
    }

    /** The caller for whom a login acts. It is checked here too, since admission and some routes go by the name alone. */
    private Future<Optional<Caller>> acting(HttpServerRequest request, Sender sender, Caller login, Context context) {
        Optional<Caller> wanted = Optional.of(ActAs.wanted(request, login));
        if (!login.isProxied() && !wanted.get().isProxied()) {
            return Future.succeededFuture(wanted);
        }
        AccountQuery admitted = new AccountQuery.Self();
        return require(admitted, wanted, false, context)
                .recover(mayLag -> require(admitted, wanted, true, context))
                .onFailure(refusal -> auditRefusal(request, sender, wanted, refusal));
    }

    /** The user whom the client's certificate names. */
    private Optional<String> certified(HttpServerRequest request) {
        SSLSession tls = request.connection().sslSession();
        return tls == null ? Optional.empty() : certifiedUser.apply(tls);
    }

    /** A caller without a secret of the cluster; empty if the cluster has no users. */
    private Future<Optional<Caller>> certifiedCaller(String user, Context context) {
        return hasUsers(context).map(any -> any ? Optional.of(new Caller(user, List.of(), 0, 0)) : Optional.empty());
    }

    /** Whether the cluster has users.
     * This node may lag, so only a linearizable read tells that there are no users. */
    private Future<Boolean> hasUsers(Context context) {
        Query any = new Query.Account(new AccountQuery.Credentials("", 0));
        return service.hasUsers()
                ? Future.succeededFuture(true)
                : Future.fromCompletionStage(service.query(any, LINEARIZABLE, timeout), context)
                        .map(answer -> service.hasUsers());
    }

    private void auditRefusal(HttpServerRequest request, Sender sender, Optional<Caller> caller, Throwable refusal) {
        if (AuditLog.isOn() && service.hasUsers()) {

            AuditLog.operated(
                    AuditLog.Sent.by(caller, sender.client(), request.method().name() + ' ' + request.path()),
                    Future.failedFuture(refusal));
        }
    }

    private Future<Optional<Caller>> anonymous(HttpServerRequest request, Sender sender) {
        if (service.hasUsers()) {
            throw HttpErrors.unidentified(
                    "this cluster has users: send a user and password, a token, or the certificate of a user");
        }
        if (closedToAll) {
            throw HttpErrors.notReady("the cluster is about to create its first user");
        }
        if (closedToOthers && !isLocal(sender.client(), request)) {
            throw HttpErrors.unidentified(
                    "this cluster has no users yet, so only its own machines may use it. Create the"
                            + " first one there: metroon user add root");
        }
        return NO_CALLER;
    }

    /** Whether a client is on this machine, which it may call by any of its addresses. */
    private static boolean isLocal(String client, HttpServerRequest request) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(client);
        try {
            return address != null
                    && (InetAddress.getByAddress(address).isLoopbackAddress()
                            || client.equals(request.localAddress().hostAddress()));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    /** The caller of a login; empty if the cluster has no users. */
    private Future<Identified> verify(Login login, String client, Context context) {
        if (login.foreignToken() != null) {
            return verifyForeign(login.foreignToken(), client, context);
        }
        // This node may lag, so only a linearizable read tells that there are no users.
        Future<Stored> here =
                service.hasUsers() ? stored(login, LOCAL, context) : Future.succeededFuture(new Stored(null, null, 0));
        return here.compose(first -> (service.hasUsers() ? check(login, first, client, context) : NO_CALLER)
                        .compose(caller -> caller.isPresent()
                                ? Future.succeededFuture(caller)
                                : fromCluster(login, first, client, context)
                                        .compose(now -> recheck(login, first, now, client, context))))
                .map(Identified::new);
    }

    /** Asks the cluster about a login that this node finds wrong. A flood of wrong tokens gets few such reads. */
    private Future<Stored> fromCluster(Login login, Stored here, String client, Context context) {
        BearerToken token = login.token();
        if (token == null || failures.hasFewTokens(client)) {
            return stored(login, LINEARIZABLE, context);
        }
        // The number of a token is the revision that made it.
        if (token.number() <= here.revision()) {
            throw HttpErrors.tooManyWrongTokens();
        }
        if (!doubtedTokens.tryAcquire()) {
            throw HttpErrors.uncheckedToken();
        }
        return Future.succeededFuture()
                .compose(permitted -> stored(login, LINEARIZABLE, context))
                .onComplete(done -> doubtedTokens.release());
    }

    private Future<Identified> verifyForeign(String token, String client, Context context) {
        IdentityProvider issuer = provider;
        if (issuer == null) {
            throw HttpErrors.unidentified(
                    "this is no token of Metroon, and http.identityProvider is not set in node.yaml");
        }
        return hasUsers(context)
                .compose(any -> any
                        ? Future.fromCompletionStage(issuer.verify(token).toCompletionStage(), context)
                                .compose(identity -> new ProvidedUsers(service, issuer.addsUsers(), timeout)
                                        .admit(identity, client, context)
                                        .map(caller -> new Identified(Optional.of(caller), identity.untilMillis())))
                                .recover(refusal -> Future.failedFuture(counted(refusal, client)))
                        : NOBODY);
    }

    private Throwable counted(Throwable refusal, String client) {
        if (refusal instanceof ProblemException refused
                && refused.problem().code().equals(ErrorCode.EAUTH.name())) {
            failures.admitWrongToken(client);
            AuditLog.refusedLogin("", client);
        }
        return refusal;
    }

    private Future<Optional<Caller>> recheck(Login login, Stored first, Stored now, String client, Context context) {
        if (!service.hasUsers()) {
            return NO_CALLER;
        }
        Future<Optional<Caller>> second =
                first.credential() == now.credential() ? NO_CALLER : check(login, now, client, context);
        return second.map(caller -> {
            if (caller.isEmpty()) {
                if (login.token() != null) {
                    failures.admitWrongToken(client);
                }
                AuditLog.refusedLogin(now.name(), client);
                throw HttpErrors.unidentified(WRONG);
            }
            return caller;
        });
    }

    private Future<Stored> stored(Login login, ReadMode mode, Context context) {
        BearerToken token = login.token();
        return stored(new AccountQuery.Credentials(login.user(), token == null ? 0 : token.number()), mode, context);
    }

    /** The valid token of a key for S3, which checks the secret itself. Completes on this event loop. */
    public Future<Optional<Token>> key(String id) {
        return key(id, true);
    }

    /**
     * The same for a login. Almost any text can be a chosen id, so for a client with many wrong logins only this node is asked about those. It may
     * miss a key that was made a moment ago.
     */
    public Future<Optional<Token>> keyOfLogin(String id, String client) {
        return key(id, failures.hasFewTokens(client));
    }

    private Future<Optional<Token>> key(String id, boolean asksForChosen) {
        long number = AccessKeys.token(id);
        Context context = Vertx.currentContext();
        AccountQuery about = new AccountQuery.Credentials("", number, number == 0 ? id : "");
        return stored(about, LOCAL, context)
                .compose(here -> here.token() != null || (number == 0 && !(asksForChosen && AccessKeys.isChoosable(id)))
                        ? Future.succeededFuture(here)
                        : stored(about, LINEARIZABLE, context))
                .map(found -> Optional.ofNullable(found.token()));
    }

    /** Records a wrong login of such a protocol, unless the client has had too many. */
    public void refused(String user, String client) {
        if (failures.hasFewTokens(client)) {
            failures.addToken(client);
            if (service.hasUsers()) {
                AuditLog.refusedLogin(user, client);
            }
        }
    }

    private Future<Stored> stored(AccountQuery about, ReadMode mode, Context context) {
        int place = Math.floorMod(about.hashCode(), LOOKUPS);
        long now = System.nanoTime();
        long accountsRevision = service.accountsRevision();
        Lookup last = mode.equals(LOCAL) ? lookups.get(place) : null;
        if (last != null
                && last.about().equals(about)
                && last.accountsRevision() == accountsRevision
                && now - last.nanos() < LOOKUP_NANOS) {
            return Future.succeededFuture(last.found());
        }
        return Future.fromCompletionStage(service.query(new Query.Account(about), mode, timeout), context)
                .map(answer -> {
                    Reply.Accounts found = (Reply.Accounts) answer.reply();
                    Stored stored = new Stored(first(found.users()), first(found.tokens()), answer.revision());
                    lookups.set(place, new Lookup(about, accountsRevision, now, stored));
                    return stored;
                });
    }

    private static <T> @Nullable T first(List<T> found) {
        return found.isEmpty() ? null : found.get(0);
    }

    /** The caller, if the login is right. */
    private Future<Optional<Caller>> check(Login login, Stored stored, String client, Context context) {
        BearerToken given = login.token();
        if (given != null) {
            Token token = stored.token();
            return token != null && given.matches(token)
                    ? Future.succeededFuture(Optional.of(token.caller()))
                    : NO_CALLER;
        }
        User user = stored.user();
        return Future.fromCompletionStage(
                        passwords.check(user, login.password(), failures.guess(login.user(), client)), context)
                .map(right -> right && user != null
                        ? Optional.of(new Caller(user.name(), List.of(), 0, user.passwordRevision()))
                        : Optional.empty());
    }

    private Future<Optional<Caller>> require(
            AccountQuery right, Optional<Caller> caller, boolean changes, Context context) {
        NamespaceService asked = caller.map(service::as).orElse(service);
        // Reads must work without a quorum, which is when an operator needs them.
        return Future.fromCompletionStage(
                        asked.query(new Query.Account(right), changes ? LINEARIZABLE : LOCAL, timeout), context)
                .map(answer -> {
                    if (answer.reply() instanceof Refusal refusal) {
                        throw HttpErrors.refused(refusal, answer.revision(), List.of());
                    }
                    return caller;
                });
    }
}
