package io.metroon.gateway.server;

import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Gate;
import io.metroon.gateway.facade.RequestBody;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpDate;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Endless;
import io.metroon.gateway.http.Response.Header;
import io.metroon.gateway.http.Response.Measured;
import io.metroon.gateway.http.Response.Streamed;
import io.metroon.gateway.http.Response.Whole;
import io.metroon.namespace.NamespaceService;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;

/** Sends a {@link Response}, with the headers that all responses have. Thread-safe. */
public final class ResponseWriter {
    // A client that is still sending when it is refused needs time to read the
    // response before the connection is closed.
    private static final long DRAIN_MILLIS = 1_000;

    private final Vertx vertx;
    private final Bounds bounds;
    private final NamespaceService service;
    private final String nodeId;
    private final Gate gate;
    private final HttpMetrics metrics;

    public ResponseWriter(
            Vertx vertx, Bounds bounds, NamespaceService service, String nodeId, Gate gate, HttpMetrics metrics) {
        this.vertx = vertx;
        this.bounds = bounds;
        this.service = service;
        this.nodeId = nodeId;
        this.gate = gate;
        this.metrics = metrics;
    }

    /** Sends a response. The future completes when it is sent, or when the client is gone. */
    Future<Void> write(HttpServerRequest request, Resource resource, Response response, long beganNanos) {
        return write(request, resource, List::of, response, beganNanos);
    }

    /** The same for a body that may fail. Before its first byte, the façade's error takes its place. */
    Future<Void> write(
            HttpServerRequest request, Resource resource, Facade facade, Response response, long beganNanos) {
        HttpServerResponse out = request.response();
        boolean isGone = out.ended() || out.closed();
        boolean head = request.method().equals(HttpMethod.HEAD);
        if ((isGone || head) && response.payload() instanceof Response.Produced body) {
            body.source().discard();
        }
        if (isGone) {
            return Future.succeededFuture();
        }
        boolean unread = RequestBody.isPending(request);
        writeHead(request, resource, response, unread);
        boolean endless = response.payload() instanceof Endless;
        if (endless) {
            measure(request, resource, beganNanos);
        }
        return writePayload(request, response, head)
                .recover(failure -> !out.headWritten() && !out.closed()
                        ? writeInstead(
                                request, resource, resource.error(request, HttpErrors.of(failure), facade), unread)
                        : Future.failedFuture(failure))
                .onComplete(written -> {
                    if (!endless) {
                        measure(request, resource, beganNanos);
                    }
                    if (unread) {
                        drainAndClose(request);
                    }
                    if (SpareConnections.carry(request) && (!unread || request.version() == HttpVersion.HTTP_2)) {
                        request.connection().shutdown();
                    }
                });
    }

    /** Replaces a response that was refused before its first byte, such as a listing whose first page found no memory. */
    private Future<Void> writeInstead(HttpServerRequest request, Resource resource, Response refusal, boolean unread) {
        request.response().setChunked(false).headers().clear();
        writeHead(request, resource, refusal, unread);
        return writePayload(request, refusal, false);
    }

    private void measure(HttpServerRequest request, Resource resource, long beganNanos) {
        String method = resource.has(request.method()) ? request.method().name() : "other";
        metrics.answered(resource.path(), method, request.response().getStatusCode(), System.nanoTime() - beganNanos);
    }

    private void writeHead(HttpServerRequest request, Resource resource, Response response, boolean unread) {
        HttpServerResponse out = request.response().setStatusCode(response.status());
        MultiMap headers = out.headers();
        long revision = response.revision() == Response.NEWEST ? service.revision() : response.revision();
        headers.set(HeaderNames.REVISION, Long.toString(revision));
        headers.set(HeaderNames.EPOCH, Long.toString(service.epoch()));
        headers.set(HeaderNames.NODE, nodeId);
        headers.set(HttpHeaders.DATE, HttpDate.now());

        for (Header header : response.headers()) {
            headers.set(header.name(), header.value());
        }
        gate.addHeaders(request, resource, headers);
        // Only responses to reads are cached.
        if (RequestHeaders.SAFE_METHODS.contains(request.method()) && resource.isNegotiated(request.method())) {
            headers.add(HttpHeaders.VARY, HttpHeaders.ACCEPT);
        }
        if ((unread || SpareConnections.carry(request)) && request.version() != HttpVersion.HTTP_2) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
    }

    private Future<Void> writePayload(HttpServerRequest request, Response response, boolean head) {
        HttpServerResponse out = request.response();
        if (response.payload() instanceof Whole whole) {
            if (head) {
                out.headers()
                        .set(
                                HttpHeaders.CONTENT_LENGTH,
                                Integer.toString(whole.bytes().length()));
                return out.end();
            }
            return new BodyOutput(out, bounds).end(whole.bytes());
        }
        if (response.payload() instanceof Measured measured) {
            out.headers().set(HttpHeaders.CONTENT_LENGTH, Long.toString(measured.length()));
            return head ? out.end() : produce(request, measured.source());
        }
        if (response.payload() instanceof Streamed streamed && !head) {
            return stream(request, streamed.source());
        }
        if (response.payload() instanceof Endless endless && !head) {
            return stream(request, endless.source());
        }
        return out.end();
    }

    private Future<Void> stream(HttpServerRequest request, Response.Source source) {
        request.response().setChunked(true);
        return produce(request, source);
    }

    private Future<Void> produce(HttpServerRequest request, Response.Source source) {
        BodyOutput body = new BodyOutput(request.response(), bounds);
        return IdleGuard.during(request, source.writeTo(body), () -> !body.isSending())
                .compose(written -> request.response().end());
    }

    /** Keeps reading for a moment, so that the response isn't lost to a reset, then closes the connection. */
    private void drainAndClose(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_2) {
            drainAndReset(request);
            return;
        }
        if (request.isEnded()) {
            request.connection().close();
            return;
        }
        request.exceptionHandler(ignored -> {})
                .endHandler(end -> request.connection().close());
        RequestBody.resume(request.handler(ignored -> {}));
        vertx.setTimer(DRAIN_MILLIS, id -> request.connection().close());
    }

    // RFC 9113, 8.1 allows a reset right after the response, but a client that waits for the window to open may then
    // hang: java.net.http of JDK 17 does.
    private void drainAndReset(HttpServerRequest request) {
        if (request.isEnded()) {
            return;
        }
        request.exceptionHandler(ignored -> {}).handler(ignored -> {}).resume();
        vertx.setTimer(DRAIN_MILLIS, id -> {
            if (!request.isEnded()) {
                request.response().reset(0);
            }
        });
    }
}
