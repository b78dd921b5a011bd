package io.metroon.gateway.server;

import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.FairQueue;
import io.metroon.gateway.admission.RevisionWaits;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.auth.AuditLog;
import io.metroon.gateway.content.ContentService;
import io.metroon.gateway.facade.Action;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Gate;
import io.metroon.gateway.facade.PastNamespace;
import io.metroon.gateway.facade.RequestBody;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.ProblemJson;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Sender;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.model.Caller;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Routes requests to resources; each request gets exactly one response. Admission, browser rules, authentication and
 * metrics apply to all requests. Never blocks an event loop. Thread-safe: all event loops share one router.
 */
public final class Dispatcher {
    private static final Resource NOWHERE = Resource.under(Access.PUBLIC, "");
    private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    private final NamespaceService service;
    private final ContentService contents;
    private final Bounds bounds;
    private final Gate gate;
    private final ProxyRules proxyRules;

    private final Admission admission;
    private final Admission ofPeers;
    private final FairQueue queue;
    private final RevisionWaits revisionWaits;
    private final ResponseWriter writer;

    public Dispatcher(
            NamespaceService service,
            ContentService contents,
            Bounds bounds,
            Gate gate,
            ProxyRules proxyRules,
            Admission admission,
            FairQueue queue,
            ResponseWriter writer) {
        this.service = service;
        this.contents = contents;
        this.bounds = bounds;
        this.gate = gate;
        this.proxyRules = proxyRules;

        this.admission = admission;
        ofPeers = admission.withOwnPermits("requests of other nodes");
        this.queue = queue;
        revisionWaits = new RevisionWaits(service, bounds.shares());
        this.writer = writer;
    }

    /** Serves the requests of a port by the resources of façades, and answers all others with errors. */
    public Handler<HttpServerRequest> router(Iterable<Facade> facades) {
        Routes routes = new Routes(facades);
        return request -> {
            try {
                Routes.Route route = routes.find(checkedPath(request));
                if (route == null) {
                    dispatch(request, List::of, NOWHERE);
                } else {
                    dispatch(request, route.facade(), route.resource());
                }
            } catch (RuntimeException | Error failure) {
                refuse(request, HttpErrors.of(failure));
            }
        };
    }

    private static String checkedPath(HttpServerRequest request) {
        String path = request.path();
        boolean hasHost = ((HttpServerRequestInternal) request).isValidAuthority();
        if (path == null
                || path.isEmpty()
                || (path.indexOf('%') >= 0 && BROKEN_ESCAPE.matcher(path).find())
                || (!hasHost && request.version() != HttpVersion.HTTP_1_0)) {
            throw HttpErrors.invalid("the path or the Host is malformed");
        }
        if (!path.startsWith("/")) {
            throw HttpErrors.noSuchResource();
        }
        return path;
    }

    /** Answers a request that the HTTP decoder refused; the connection is closed afterwards. */
    void refuseUndecodable(HttpServerRequest request) {
        refuse(request, HttpErrors.undecodable(request.decoderResult().cause()));
    }

    private void refuse(HttpServerRequest request, Problem problem) {
        writer.write(request, NOWHERE, ProblemJson.response(problem), System.nanoTime());
    }

    /** Serves all requests of a port by the only resource of a façade. */
    public Handler<HttpServerRequest> all(Facade facade) {
        Resource only = facade.resources().get(0);
        return request -> dispatch(request, facade, only);
    }

    private void dispatch(HttpServerRequest request, Facade facade, Resource resource) {
        long beganNanos = System.nanoTime();
        Sender sender = proxyRules.senderOf(request);
        Admission usual = resource.access() == Access.PEER ? ofPeers : admission;
        Admission.Permit permit = resource.admissionOr(usual).permitFor(sender.client());
        try {
            permit.memory().holdHead(request);
        } catch (ProblemException full) {
            // At once: while it waited in the queue, the head would stay in memory.
            writer.write(request, resource, resource.error(request, full.problem(), facade), beganNanos);
            return;
        }
        FairQueue.Ticket ticket = queue.ticket(RequestBody.isLargePost(request));
        Runnable end = () -> {
            permit.release();
            ticket.end();
        };
        permit.onTransfer(ticket::end);
        request.response().closeHandler(gone -> end.run());
        Future<Response> answer = answer(request, sender, permit, ticket, facade, resource);
        IdleGuard.during(request, answer, () -> !RequestBody.isPending(request))
                .map(response -> charged(request, resource, response, permit))
                .otherwise(failure ->
                        resource.error(request, HttpErrors.of(failure), facade).at(HttpErrors.revisionOf(failure)))
                // Refusals are queued too: they would keep the event loop busy for a client that ignores them.
                .compose(response -> ticket.isEnqueued()
                        ? Future.succeededFuture(response)
                        : ticket.enqueueAnonymous("/ " + sender.client()).map(response))
                .compose(response -> {
                    if (response.payload() instanceof Response.Measured
                            || response.payload() instanceof Response.Endless) {
                        permit.beginTransfer();
                    }
                    return writer.write(request, resource, facade, response, beganNanos);
                })
                // Abort an incomplete response, so that no client takes a part for the whole.
                .onFailure(lost -> request.response().reset())
                .onComplete(written -> end.run());
    }

    /** The response to a change is charged with its reply, and can't be refused. Chunks for other nodes have their own budget. */
    private static Response charged(
            HttpServerRequest request, Resource resource, Response response, Admission.Permit permit) {
        if (response.payload() instanceof Response.Whole whole
                && RequestHeaders.SAFE_METHODS.contains(request.method())
                && resource.access() != Access.PEER) {
            permit.memory().holdResponse(whole.bytes().length());
        }
        return response;
    }

    private Future<Response> answer(
            HttpServerRequest request,
            Sender sender,
            Admission.Permit permit,
            FairQueue.Ticket ticket,
            Facade facade,
            Resource resource) {
        try {
            boolean isSpare = SpareConnections.take(request);
            if (!resource.isUrgent()) {
                if (isSpare && resource.access() != Access.PEER) {
                    throw HttpErrors.unavailable(
                            "too many connections, in all or from this address (http.connectionsMax)");
                }
                permit.acquire();
            }
            RequestBody.requireKnownTransferCoding(request);
            Future<Gate.Admitted> admitted = gate.admit(request, sender, resource);
            if (resource == NOWHERE) {
                throw HttpErrors.noSuchResource();
            }
            Context context = Vertx.currentContext();
            Duration timeout = facade.timeout(bounds.timeout());
            Future<Exchange> begun = admitted.compose(passed -> {
                passed.caller().ifPresent(known -> permit.passTo(known.user()));
                Exchange exchange = exchange(request, sender, permit, resource, passed, timeout);
                return reached(exchange, request, context)
                        .compose(reached -> {
                            Future<Void> turn = enqueue(ticket, resource, exchange);
                            if (!turn.isComplete() && resource.access() != Access.PEER) {
                                permit.memory().holdMore(RequestBody.pausedBytes(request));
                                // In a task of its own, since later() may still have to pause the body.
                                context.runOnContext(paused -> RequestBody.watchForClose(request));
                            }
                            return turn;
                        })
                        .map(exchange);
            });
            Action action = exchange -> perform(admitted.result().action(), resource, exchange);
            return begun.isComplete() ? begun.compose(action::answer) : later(request, action, begun);
        } catch (RuntimeException | Error refused) {
            return Future.failedFuture(refused);
        }
    }

    /** Pauses the body until the request can be performed. */
    private static Future<Response> later(HttpServerRequest request, Action action, Future<Exchange> begun) {
        RequestBody.pause(request);
        return begun.compose(exchange -> {
            // Before the action, which pauses the body again if it reads it later. No byte
            // arrives until this task has ended.
            RequestBody.resume(request);
            return action.answer(exchange);
        });
    }

    /** Health checks and other nodes must not wait for a client at their address, and a client not for other users there. */
    private static Future<Void> enqueue(FairQueue.Ticket ticket, Resource resource, Exchange exchange) {
        if (resource.isUrgent() || resource.access() == Access.PEER) {
            return ticket.enqueueAnonymous(resource.path() + ' ' + exchange.client());
        }
        String name = exchange.userOrClient();
        if (RequestHeaders.isBackground(exchange.headers())) {
            return ticket.enqueueBackground(name);
        } else if (resource.isSearch()) {
            return ticket.enqueueSearch(name);
        }
        return RequestHeaders.isHighPriority(exchange.headers())
                ? ticket.enqueueHighPriority(name)
                : ticket.enqueue(name);
    }

    private Future<Response> perform(Action action, Resource resource, Exchange exchange) {
        Future<Response> response = action.answer(exchange);
        // Anybody may send OPTIONS.
        boolean ofOperator = resource.access() == Access.OPERATOR && !HttpMethod.OPTIONS.equals(exchange.method());
        return ofOperator && AuditLog.isOn() && service.hasUsers()
                ? response.onComplete(
                        result -> AuditLog.operated(exchange.sent(resource.path() + exchange.tail()), result))
                : response;
    }

    private Exchange exchange(
            HttpServerRequest request,
            Sender sender,
            Admission.Permit permit,
            Resource resource,
            Gate.Admitted admitted,
            Duration timeout) {
        Optional<Caller> caller = admitted.caller();
        NamespaceService own = gate.namespaceOf(request, service);
        NamespaceService seen = caller.map(own::as).orElse(own);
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
                permit,
                Vertx.currentContext(),
                resource,
                seen,
                seen.equals(service) ? contents : contents.through(seen),
                bounds,
                timeout,
                caller,
                admitted.loginUntilMillis());
    }

    /** Completes when this node has the revision that the request asks for. */
    private Future<Void> reached(Exchange exchange, HttpServerRequest request, Context context) {
        return exchange.isRead() && revisionWaits.isNeeded(exchange.readMode())
                ? revisionWaits.await(
                        exchange.readMode(),
                        exchange.timeout(),
                        exchange.userOrClient(),
                        request.response()::closed,
                        context)
                : Future.succeededFuture();
    }
}
