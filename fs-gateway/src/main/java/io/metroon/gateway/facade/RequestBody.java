package io.metroon.gateway.facade;

import io.metroon.gateway.admission.RequestMemory;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a request body into memory. It fails if the body is longer than allowed or too slow; a body whose announced
 * length is too long is refused before it is read. Confined to the request's event loop.
 */
public final class RequestBody {

    private static final Buffer NONE = Buffer.buffer();
    /** A longer body waits for its memory before it is read. */
    private static final int UNRESERVED_BYTES_MAX = 64 << 10;
    /** After this time a body has only the memory for what has arrived, so that a slow one takes little. */
    private static final long RESERVED_MILLIS = 2_000;

    private static final Set<HttpMethod> WITH_BODY = Set.of(HttpMethod.PUT, HttpMethod.POST, HttpMethod.PATCH);

    private final HttpServerRequest request;
    private final RequestMemory memory;
    private final int bytesMax;
    private final Supplier<ProblemException> tooLong;
    private final Promise<Buffer> whole = Promise.promise();
    private final Buffer bytes = Buffer.buffer();

    private RequestBody(
            HttpServerRequest request, RequestMemory memory, int bytesMax, Supplier<ProblemException> tooLong) {
        this.request = request;
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.tooLong = tooLong;
    }

    private static boolean isAnnounced(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null ? request.headers().contains(HttpHeaders.TRANSFER_ENCODING) : !length.equals("0");
    }

    /**
     * Whether bytes of a body may still arrive. Whether a chunked body, or one without a length over HTTP/2, is empty
     * is known only at its end.
     */
    public static boolean isPending(HttpServerRequest request) {
        return !request.isEnded()
                && (isAnnounced(request)
                        || (request.version() == HttpVersion.HTTP_2
                                && !request.headers().contains(HttpHeaders.CONTENT_LENGTH)));
    }

    /** Whether the client has left. Vert.x tells that only to the handlers that a paused request had at the time. */
    static boolean isCutOff(HttpServerRequest request) {
        return request.response().closed();
    }

    /**
     * Pauses a body and the reads from its socket. Vert.x alone would go on for two dozen reads, a megabyte that nobody has charged.
     * A request that has ended is left alone: over HTTP/2, Vert.x refuses to pause or resume it.
     */
    public static void pause(HttpServerRequest request) {
        if (!request.isEnded()) {
            request.pause();
        }
        if (isPending(request)) {
            readSocket(request, false);
        }
    }

    public static void resume(HttpServerRequest request) {
        readSocket(request, true);
        if (!request.isEnded()) {
            request.resume();
        }
    }

    /**
     * Reads on from the socket of a paused body if {@link #pausedBytes} covers all of that. Only a read shows that a client has left: its request
     * would otherwise be served for nobody, before all retries.
     */
    public static void watchForClose(HttpServerRequest request) {
        if (pausedBytes(request) < UNRESERVED_BYTES_MAX) {
            readSocket(request, true);
        }
    }

    /** Starts or stops reading from the socket. HTTP/2 shares it between requests, and has windows instead. */
    private static void readSocket(HttpServerRequest request, boolean reads) {
        if (request.version() != HttpVersion.HTTP_2 && request.connection() instanceof ConnectionBase connection) {
            connection.channel().config().setAutoRead(reads);
        }
    }

    /** How much of a paused body may be in memory: one read from the socket, or the window of its stream. */
    public static long pausedBytes(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        long announced = length == null || length.length() > 18 ? Long.MAX_VALUE : Long.parseLong(length);
        // A paused stream of HTTP/2 doesn't tell whether it has ended with its head, so the method decides.
        boolean mayBring = isAnnounced(request) || (isPending(request) && WITH_BODY.contains(request.method()));
        return mayBring ? Math.min(announced, UNRESERVED_BYTES_MAX) : 0;
    }

    /**
     * Reads the body. Call it before the request handler returns.
     *
     * @param memory where it is charged
     * @param wait how long it waits for that
     * @param tooLong the error for more than {@code bytesMax} bytes
     */
    static Future<Buffer> read(
            HttpServerRequest request,
            RequestMemory memory,
            int bytesMax,
            Supplier<ProblemException> tooLong,
            Bounds bounds,
            Context context,
            Duration wait) {
        if (!isPending(request)) {
            return Future.succeededFuture(NONE);
        }
        RequestBody body = new RequestBody(request, memory, bytesMax, tooLong);
        long announced = body.announcedLength();
        if (announced <= UNRESERVED_BYTES_MAX) {
            return body.start(context, bounds);
        }
        requireKnownExpectation(request);
        pause(request);
        return memory.awaitBody(RequestMemory.BODY_COPIES * announced, context, wait)
                .compose(reserved -> {
                    long timer = context.owner()
                            .setTimer(
                                    RESERVED_MILLIS,
                                    id -> memory.shrinkBody((long) RequestMemory.BODY_COPIES * body.bytes.length()));
                    return body.start(context, bounds)
                            .onComplete(done -> context.owner().cancelTimer(timer));
                });
    }

    /** 0 if there is none. */
    private long announcedLength() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && (length.length() > 18 || Long.parseLong(length) > bytesMax)) {
            throw tooLong.get();
        }
        return length == null ? 0 : Long.parseLong(length);
    }

    private Future<Buffer> start(Context context, Bounds bounds) {
        if (isCutOff(request)) {
            return Future.failedFuture(HttpErrors.bodyBroken());
        }
        continueIfExpected(request);
        BodyRate rate = new BodyRate(context.owner(), bounds, whole::tryFail);
        // Most bodies have come with their head, and need no timer.
        context.runOnContext(later -> {
            if (!whole.future().isComplete()) {
                rate.resume();
            }
        });
        whole.future().onComplete(done -> rate.pause());
        request.handler(piece -> {
                    rate.received(piece.length());
                    take(piece);
                })
                .endHandler(end -> whole.tryComplete(bytes))
                .exceptionHandler(broken -> whole.tryFail(HttpErrors.bodyBroken()));
        resume(request);
        return whole.future();
    }

    /**
     * Refuses transfer codings other than {@code chunked} (RFC 9112, 6.1): if a proxy reads them differently, the end
     * of a body can pass for another request.
     */
    public static void requireKnownTransferCoding(HttpServerRequest request) {
        List<String> codings = request.headers().getAll(HttpHeaders.TRANSFER_ENCODING);
        if (!codings.isEmpty() && (codings.size() > 1 || !codings.get(0).equalsIgnoreCase("chunked"))) {
            throw HttpErrors.unknownTransferCoding(String.join(", ", codings));
        }
    }

    /** Refuses expectations other than {@code 100-continue}. */
    static void requireKnownExpectation(HttpServerRequest request) {
        String expect = request.getHeader(HttpHeaders.EXPECT);
        if (expect != null && !expect.equalsIgnoreCase("100-continue")) {
            throw HttpErrors.expectationFailed();
        }
    }

    /** Tells a client that sent {@code Expect: 100-continue} to send its body. */
    static void continueIfExpected(HttpServerRequest request) {
        requireKnownExpectation(request);
        if (request.headers().contains(HttpHeaders.EXPECT)) {
            request.response().writeContinue();
        }
    }

    private void take(Buffer piece) {
        if (whole.future().isComplete()) {
            return;
        }
        if (bytes.length() + piece.length() > bytesMax) {
            whole.tryFail(tooLong.get());
            return;
        }
        try {
            memory.holdBody((long) RequestMemory.BODY_COPIES * (bytes.length() + piece.length()));
            bytes.appendBuffer(piece);
        } catch (ProblemException tooMuch) {
            whole.tryFail(tooMuch);
        }
    }

    /** Whether a request is a POST of 1,000 bytes or more, or of an unknown length: usually a batch. */
    public static boolean isLargePost(HttpServerRequest request) {
        if (!request.method().equals(HttpMethod.POST)) {
            return false;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null || length.length() > 3;
    }
}
