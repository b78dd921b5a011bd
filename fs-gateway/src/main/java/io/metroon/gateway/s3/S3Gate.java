package io.metroon.gateway.s3;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.auth.AccessKeys;
import io.metroon.gateway.auth.Authenticator;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Gate;
import io.metroon.gateway.facade.RequestBody;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Sender;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Token;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets signed requests, signed forms, public requests and health checks in. No browser signs by itself, so pages of any origin may send requests and read the responses. Stored pages are
 * sandboxed.
 */
public final class S3Gate implements Gate, Facade {
    /** S3's clients can't learn the outcome of a change later, so a request waits out a failover. Most give up after 30 to 60 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    /** Where compose files, load balancers and {@code mc ready} ask MinIO. */
    private static final Pattern HEALTH = Pattern.compile("health/(live|ready|cluster|cluster/read)");

    private static final Set<Operation> KEY_LISTINGS =
            Set.of(Operation.LIST_OBJECTS, Operation.LIST_OBJECTS_2, Operation.LIST_VERSIONS);

    private final S3Config config;
    private final Authenticator authenticator;
    private final RetryingNamespace service;
    private final Expiries expiries;
    private final Function<Exchange, Future<Response>> ready;
    private final S3cmdSums sums = new S3cmdSums();
    private final Resource resource = Resource.under(Access.USERS, "s3")
            .answeredByGate(Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE))
            .refusing((request, problem) -> Optional.of(S3Error.response(problem)));

    /** {@code ready} fails unless the node is ready. */
    public S3Gate(
            S3Config config,
            Authenticator authenticator,
            RetryingNamespace service,
            Function<Exchange, Future<Response>> ready) {
        this.ready = ready;
        expiries = new Expiries(service);
        this.config = config;
        this.authenticator = authenticator;
        this.service = service;
    }

    @Override
    public List<Resource> resources() {
        return List.of(resource);
    }

    @Override
    public Duration timeout(Duration byDefault) {
        return TIMEOUT;
    }

    @Override
    public NamespaceService namespaceOf(HttpServerRequest http, NamespaceService ofPort) {
        return namespaceOf(http);
    }

    private NamespaceService namespaceOf(HttpServerRequest http) {
        return service.forRequest(http.response()::closed);
    }

    @Override
    public Future<Admitted> admit(HttpServerRequest http, Sender sender, Resource only) {
        if (http.method().equals(HttpMethod.OPTIONS)) {
            return Future.succeededFuture(
                    new Admitted(Optional.empty(), call -> Future.succeededFuture(preflight(http))));
        }
        return new BucketHosts(config, service, TIMEOUT)
                .resolve(S3Request.of(http, config))
                .compose(request -> authenticate(request, http, sender));
    }

    private Future<Admitted> authenticate(S3Request request, HttpServerRequest http, Sender sender) {
        if (request.bucket().equals("minio")
                && HEALTH.matcher(request.key()).matches()
                && !request.isSigned()
                && RequestHeaders.SAFE_METHODS.contains(request.method())) {
            return Future.succeededFuture(new Admitted(Optional.empty(), exchange -> health(request, exchange)));
        }
        boolean isForm = FormUpload.isOne(request);
        Proof proof = isForm || !request.isSigned()
                ? null
                : SignatureV2.signs(request)
                        ? SignatureV2.of(request, Instant.now())
                        : Signature.of(request, http.headers().names(), Instant.now());
        translateHeaders(request, http.headers());
        if (proof == null) {
            return Future.succeededFuture(new Admitted(
                    Optional.empty(),
                    exchange -> isForm ? form(request, exchange, http) : unsigned(request, exchange, http)));
        }
        return identify(proof, sender.client())
                .map(caller -> new Admitted(
                        caller,
                        exchange -> signed(
                                new S3Call(
                                        request,
                                        proof instanceof Signature ofBody ? ofBody : null,
                                        exchange,
                                        expiries,
                                        null),
                                http)));
    }

    private Future<Response> health(S3Request request, Exchange exchange) {
        if (request.parameter("maintenance").equals("true")) {
            throw S3Error.NOT_IMPLEMENTED.because("\"metroon status\" tells whether a node can be spared");
        }
        return request.key().equals("health/live")
                ? Future.succeededFuture(Response.empty(Response.OK))
                : Future.succeededFuture(exchange)
                        .compose(ready)
                        .map(Response.empty(Response.OK))
                        .otherwise(Response.empty(HttpResponseStatus.SERVICE_UNAVAILABLE.code()));
    }

    /** Keeps the body of a request waiting until something is known. */
    static <T> Future<Response> afterwards(
            HttpServerRequest http, Future<T> first, Function<T, Future<Response>> action) {
        if (!RequestBody.isPending(http)) {
            return first.compose(action);
        }
        RequestBody.pause(http);
        return first.compose(known -> {
            RequestBody.resume(http);
            return action.apply(known);
        });
    }

    /** What anybody may read, a user may read too. But the public listing never stands in for one that the user may read in part: a mirror would delete the rest. */
    private Future<Response> signed(S3Call call, HttpServerRequest http) {
        Operation operation = Operation.of(call.request(), call.knowsVersions());
        Future<Response> answer =
                Acls.namesUsers(call.request()) && !call.request().bucket().isEmpty()
                        ? afterwards(
                                http,
                                Acls.requireOwners(call, operation == Operation.CREATE_BUCKET),
                                checked -> operation.answer(call))
                        : operation.answer(call);
        return (operation == Operation.HEAD_OBJECT ? answer.compose(head -> sums.addTo(head, call)) : answer)
                .recover(failure -> S3Error.ACCESS_DENIED.isCauseOf(failure)
                                && !(KEY_LISTINGS.contains(operation)
                                        && Listing.isRefusedBelow(call.request(), failure))
                        ? new PublicAccess(namespaceOf(http), call, failure).answer(operation, http)
                        : Future.failedFuture(failure));
    }

    private Future<Response> unsigned(S3Request request, Exchange exchange, HttpServerRequest http) {
        boolean forbidden = !config.publicWrites() && !exchange.isRead();
        Throwable refusal = S3Error.ACCESS_DENIED.because((forbidden ? "s3.publicWrites is off" : "this is not public")
                + ", so the request must be signed: \"metroon s3 key create\" makes a key");
        return new PublicAccess(namespaceOf(http), new S3Call(request, null, exchange, expiries, null), refusal)
                .answer(Operation.of(request, exchange.has(Feature.VERSIONS)), http);
    }

    private Future<Response> form(S3Request request, Exchange exchange, HttpServerRequest http) {
        return new FormUpload(request, exchange, expiries)
                .answer(proof -> identify(proof, exchange.client())
                        .map(caller -> caller.map(user -> exchange.as(user, namespaceOf(http)))
                                .orElse(exchange)));
    }

    /** Leaves the exchange only the headers that mean the same to it. */
    private static void translateHeaders(S3Request request, MultiMap headers) {
        Stream.of(
                        HttpHeaders.AUTHORIZATION,
                        HttpHeaders.CONTENT_ENCODING,
                        HttpHeaders.CONTENT_MD5,
                        HeaderNames.IDEMPOTENCY_KEY)
                .forEach(headers::remove);
        // The other requests of an upload may repeat its condition and its id, but a key stands for one request.
        boolean hasId = request.query().containsKey("uploadId");
        boolean completes = hasId && request.method().equals(HttpMethod.POST);
        boolean conditional = !hasId
                && !request.query().containsKey("uploads")
                && (headers.contains(HttpHeaders.IF_MATCH) || headers.contains(HttpHeaders.IF_NONE_MATCH));
        if (completes || conditional) {
            request.setIdempotencyKey(headers);
        }
    }

    private Future<Optional<Caller>> identify(Proof signature, String client) {
        String id = signature.keyId();
        if (config.keys().isOfRoot(id)) {
            require(signature, new byte[0], Caller.ROOT, client);
            return Future.succeededFuture(Optional.of(new Caller(Caller.ROOT, List.of(), 0, 0)));
        }
        if (AccessKeys.isWithoutUsers(id)) {
            if (service.hasUsers()) {
                throw S3Error.INVALID_ACCESS_KEY.because(
                        "this key ended when the cluster got its first user: make a new one");
            }
            require(signature, new byte[0], "", client);
            return Future.succeededFuture(Optional.empty());
        }
        return authenticator.keyOfLogin(id, client).map(found -> {
            if (found.isEmpty()) {
                authenticator.refused("", client);
                throw S3Error.INVALID_ACCESS_KEY.because("the key is unknown, expired or revoked");
            }
            require(signature, found.get().hash(), found.get().user(), client);
            return found.map(Token::caller);
        });
    }

    private void require(Proof signature, byte[] hash, String user, String client) {
        if (!signature.isBy(config.keys().secret(signature.keyId(), hash))) {
            authenticator.refused(user, client);
            throw S3Error.SIGNATURE_MISMATCH.because(
                    "the secret is wrong, the key is from before a restore without --secret, "
                            + "a proxy has changed the request or its Host, or the request has a body and no "
                            + Signature.HASH_HEADER);
        }
    }

    private static Response preflight(HttpServerRequest request) {
        return Response.empty(Response.NO_CONTENT)
                .with(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, PUT, POST, DELETE")
                .with(
                        HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS,
                        Objects.requireNonNullElse(request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS), "*"))
                .with(HttpHeaders.ACCESS_CONTROL_MAX_AGE, "600");
    }

    @Override
    public void addHeaders(HttpServerRequest request, Resource only, MultiMap response) {
        if (!response.contains(RequestId.HEADER)) {
            response.set(RequestId.HEADER, RequestId.draw());
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin != null) {
            // To a page that sends credentials a star means nothing. Cookies and certificates give no rights at this
            // port.
            response.set(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, String.join(", ", response.names()) + ", *")
                    .set(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                    .set(HttpHeaders.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
        }
        response.add(HttpHeaders.VARY, "Origin")
                .set(HeaderNames.CONTENT_SECURITY_POLICY, "sandbox")
                .set(HeaderNames.CONTENT_TYPE_OPTIONS, "nosniff");
    }
}
