package io.metroon.gateway.http;

import io.metroon.namespace.Caller;
import io.metroon.namespace.NamespaceService;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Routes requests to resources; each request gets exactly one response. Admission, browser rules, authentication and
 * metrics apply to all requests. Never blocks an event loop. Thread-safe: all event loops share one router.
 */
public final class Dispatcher {
    private static final Resource NOWHERE = Resource.under(Access.PUBLIC, "");

    private final NamespaceService service;
    private final ContentService contents;
    private final GatewayConfig.Bounds bounds;
    private final BrowserRules browserRules;
    private final ProxyRules proxyRules;
    private final Authenticator authenticator;
    private final Admission admission;
    private final Turns turns;
    private final RevisionWaits revisionWaits;
    private final ResponseWriter writer;

    public Dispatcher(
            NamespaceService service,
            ContentService contents,
            GatewayConfig.Bounds bounds,
            BrowserRules browserRules,
            ProxyRules proxyRules,
            Authenticator authenticator,
            Admission admission,
            Turns turns,
            ResponseWriter writer) {
        this.service = service;
        this.contents = contents;
        this.bounds = bounds;
        this.browserRules = browserRules;
        this.proxyRules = proxyRules;
        this.authenticator = authenticator;
        this.admission = admission;
        this.turns = turns;
        revisionWaits = new RevisionWaits(service, bounds.shares());
        this.writer = writer;
    }

    /** One route for each resource, matched against the raw path, then error responses for everything else. */
    public Router router(Vertx vertx, Iterable<Facade> facades) {
        Router router = Router.router(vertx);
        for (Facade facade : facades) {
            for (Resource resource : facade.resources()) {
                routes(router, facade, resource);
            }
        }
        Facade plain = List::of;
        router.route().handler(routing -> dispatch(routing, plain, NOWHERE));
        for (int status : new int[] {HttpErrors.MALFORMED, HttpErrors.ABSENT, HttpErrors.BROKEN}) {
            router.errorHandler(status, routing -> refuse(routing, HttpErrors.ofRouter(status, routing.failure())));
        }
        return router;
    }

    private void routes(Router router, Facade facade, Resource resource) {
        Route exact = router.route(resource.path()).useNormalizedPath(false);
        exact.handler(routing -> dispatch(routing, facade, resource));
        if (resource.isSubtree()) {
            Route below = router.route(resource.path() + "/*").useNormalizedPath(false);
            below.handler(routing -> dispatch(routing, facade, resource));
        }
    }

    /** Answers a request that the HTTP decoder refused; the connection is closed afterwards. */
    void refuseUndecodable(HttpServerRequest request) {
        Problem problem = HttpErrors.undecodable(request.decoderResult().cause());
        writer.write(request, NOWHERE, ProblemJson.response(problem), System.nanoTime());
    }

    private void refuse(RoutingContext routing, Problem problem) {
        writer.write(routing.request(), NOWHERE, ProblemJson.response(problem), System.nanoTime());
    }

    private void dispatch(RoutingContext routing, Facade facade, Resource resource) {
        long beganNanos = System.nanoTime();
        HttpServerRequest request = routing.request();
        Sender sender = proxyRules.senderOf(request);
        Admission.Place place = resource.admissionOr(admission).placeFor(sender.client());
        try {
            place.memory().holdHead(request);
        } catch (ProblemException full) {
            // At once: while it waited for a turn, the head would stay in memory.
            writer.write(request, resource, resource.error(request, full.problem(), facade), beganNanos);
            return;
        }
        Turns.Turn turn = turns.next(RequestBody.isLargePost(request));
        Runnable end = () -> {
            place.leave();
            turn.end();
        };
        place.onTransfer(turn::end);
        request.response().closeHandler(gone -> end.run());
        answer(request, sender, place, turn, facade, resource)
                .map(response -> charged(request, resource, response, place))
                .otherwise(failure ->
                        resource.error(request, HttpErrors.of(failure), facade).at(HttpErrors.revisionOf(failure)))
                // Refusals have their turns too: they would keep the event loop busy for a client that ignores them.
                .compose(response -> turn.isTaken()
                        ? Future.succeededFuture(response)
                        : turn.takeAside("/ " + sender.client()).map(response))
                .compose(response -> {
                    if (response.payload() instanceof Response.Measured
                            || response.payload() instanceof Response.Endless) {
                        place.transfers();
                    }
                    return writer.write(request, resource, response, beganNanos);
                })
                // Abort an incomplete response, so that no client takes a part for the whole.
                .onFailure(lost -> request.response().reset())
                .onComplete(written -> end.run());
    }

    /** The response to a change is charged with its reply, and can't be refused. Chunks for other nodes have their own budget. */
    private static Response charged(
            HttpServerRequest request, Resource resource, Response response, Admission.Place place) {
        if (response.payload() instanceof Response.Whole whole
                && BrowserRules.READS.contains(request.method())
                && resource.access() != Access.PEER) {
            place.memory().holdResponse(whole.bytes().length());
        }
        return response;
    }

    private Future<Response> answer(
            HttpServerRequest request,
            Sender sender,
            Admission.Place place,
            Turns.Turn turn,
            Facade facade,
            Resource resource) {
        try {
            if (!resource.isUrgent()) {
                place.enter();
            }
            RequestBody.requireKnownTransferCoding(request);
            browserRules.requireOurHost(request);
            browserRules.requireNoForeignPage(request, sender);
            if (resource == NOWHERE) {
                throw HttpErrors.noSuchResource();
            }
            Context context = Vertx.currentContext();
            Duration timeout = facade.timeout(bounds.timeout());
            Future<Exchange> begun = authenticator
                    .identify(request, sender, resource)
                    .compose(caller -> {
                        caller.ifPresent(known -> place.passTo(known.user()));
                        Exchange call = exchange(request, sender, place, resource, caller, timeout);
                        return reached(call, request, context)
                                .compose(reached -> take(turn, resource, call))
                                .map(call);
                    });
            return begun.isComplete()
                    ? begun.compose(call -> perform(resource, call))
                    : later(request, resource, begun);
        } catch (RuntimeException refused) {
            return Future.failedFuture(refused);
        }
    }

    /** Pauses the body until the request can be performed. */
    private Future<Response> later(HttpServerRequest request, Resource resource, Future<Exchange> begun) {
        request.pause();
        return begun.compose(call -> {
            // Before the action, which pauses the body again if it reads it later. No byte
            // arrives until this task has ended.
            request.resume();
            return perform(resource, call);
        });
    }

    /** Health checks and other nodes must not wait for a client at their address, and a client not for other users there. */
    private static Future<Void> take(Turns.Turn turn, Resource resource, Exchange call) {
        if (resource.isUrgent() || resource.access() == Access.PEER) {
            return turn.takeAside(resource.path() + ' ' + call.client());
        }
        String name = call.user().isEmpty() ? call.client() : call.user();
        return RequestHeaders.isBackground(call.headers()) ? turn.takeInBackground(name) : turn.take(name);
    }

    private Future<Response> perform(Resource resource, Exchange call) {
        Future<Response> response = resource.answer(call);
        return resource.access() == Access.OPERATOR && AuditLog.isOn() && service.hasUsers()
                ? response.onComplete(result -> AuditLog.operated(call.sent(resource.path() + call.tail()), result))
                : response;
    }

    private Exchange exchange(
            HttpServerRequest request,
            Sender sender,
            Admission.Place place,
            Resource resource,
            Optional<Caller> caller,
            Duration timeout) {
        NamespaceService seen = caller.map(service::as).orElse(service);
        String at = request.getHeader(HeaderNames.AT);
        if (at != null) {
            if (!resource.readsThePast(request.method())) {
                throw PastNamespace.onlyReads();
            }
            seen = new PastNamespace(seen, RequestHeaders.revision(at));
        }
        return new Exchange(
                request,
                sender,
                place,
                Vertx.currentContext(),
                resource,
                seen,
                caller.isEmpty() && at == null ? contents : contents.through(seen),
                bounds,
                timeout,
                caller.map(Caller::user).orElse(""));
    }

    /** Completes when this node has the revision that the request asks for. */
    private Future<Void> reached(Exchange call, HttpServerRequest request, Context context) {
        return call.isRead() && revisionWaits.isNeeded(call.readMode())
                ? revisionWaits.await(
                        call.readMode(), call.timeout(), call.client(), request.response()::closed, context)
                : Future.succeededFuture();
    }
}
