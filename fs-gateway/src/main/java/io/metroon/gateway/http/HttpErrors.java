package io.metroon.gateway.http;

import io.metroon.content.ContentStoreException;
import io.metroon.gateway.http.Problem.Retry;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps errors to HTTP statuses, for all façades. Each error is first a {@link Problem}, which a façade then formats.
 */
public final class HttpErrors {
    /** Code of errors in the use of HTTP, not of the namespace. */
    public static final String PROTOCOL = "EPROTO";
    /** Code of features of a protocol that Metroon doesn't support. */
    public static final String UNSUPPORTED = "ENOTSUP";

    private static final Logger LOG = LoggerFactory.getLogger(HttpErrors.class);
    // Basic first: some WebDAV clients read only the first one.
    private static final List<Header> CHALLENGE = List.of(
            new Header("WWW-Authenticate", "Basic realm=\"Metroon\", charset=\"UTF-8\", Bearer realm=\"Metroon\""));
    private static final Header RETRY_IN_A_MINUTE = new Header(HttpHeaders.RETRY_AFTER, "60");
    private static final List<Header> RETRY_SOON = List.of(new Header(HttpHeaders.RETRY_AFTER, "1"));

    /** Statuses that façades choose themselves, or report inside a body. */
    public enum Status {
        /** Malformed, or not served here. */
        BAD_REQUEST(400),
        /** Not found. */
        NOT_FOUND(404),
        /** Never allowed. */
        FORBIDDEN(403),
        /** The resource doesn't have this method. */
        METHOD_NOT_ALLOWED(405),
        /** The state of the namespace doesn't allow it. */
        CONFLICT(409),
        /** A precondition is false. */
        PRECONDITION_FAILED(412),
        /** Locked. */
        LOCKED(423),
        /** Not done, because another part of the request failed. */
        FAILED_DEPENDENCY(424),
        /** The destination is on another server. */
        BAD_GATEWAY(502),
        /** The disk is full. */
        INSUFFICIENT_STORAGE(507);

        private final int number;

        Status(int number) {
            this.number = number;
        }

        /** The numeric status. */
        public int number() {
            return number;
        }

        /** The status line, as bodies of RFC 4918 contain it. */
        public String line() {
            return HttpErrors.line(number);
        }
    }

    private HttpErrors() {}

    /** A status line. */
    public static String line(int status) {
        return "HTTP/1.1 " + HttpResponseStatus.valueOf(status);
    }

    /** Turns a refusal into an exception with this status. */
    public static ProblemException refusedAs(Status status, Refusal refusal, long revision) {
        Problem problem = of(refusal);
        return new ProblemException(problem.with(status.number, List.of()), revision);
    }

    /** Gives a failure another status if it is a refusal with this code; returns other failures unchanged. */
    public static Throwable withStatus(Throwable failure, ErrorCode code, Status status) {
        if (failure instanceof ProblemException refused
                && refused.problem().code().equals(code.name())) {
            Problem problem = refused.problem();
            return new ProblemException(problem.with(status.number, problem.headers()), refused.revision());
        }
        return failure;
    }

    /** A refusal by a façade's own rules. */
    public static ProblemException refusedAs(Status status, String detail) {
        return refused(status.number, PROTOCOL, detail);
    }

    /** The problem for a refusal by the namespace. */
    public static Problem of(Refusal refusal) {
        int status = refusal.precondition() ? 412 : statusOf(refusal.code());
        boolean full = refusal.code() == ErrorCode.EKEYSFULL;
        String code = full ? "EAGAIN" : refusal.code().name();
        List<Header> headers = full ? RETRY_SOON : refusal.code() == ErrorCode.EAUTH ? CHALLENGE : List.of();
        return new Problem(
                status,
                code,
                refusal.detail(),
                refusal.path(),
                full ? Retry.LATER : Retry.NO,
                headers,
                refusal.limit());
    }

    /**
     * Turns a refusal by the service into an exception.
     *
     * @param revision at which the service refused
     * @param headers further headers of the response
     */
    public static ProblemException refused(Refusal refusal, long revision, List<Header> headers) {
        Problem problem = of(refusal);
        List<Header> all = new ArrayList<>(problem.headers());
        all.addAll(headers);
        return new ProblemException(problem.with(problem.status(), all), revision);
    }

    /** The revision at which a failure was found, or {@link Response#NEWEST}. */
    public static long revisionOf(Throwable failure) {
        return failure instanceof ProblemException exception ? exception.revision() : Response.NEWEST;
    }

    private static int statusOf(ErrorCode code) {
        return switch (code) {
            case EINVAL, ENAMETOOLONG -> 400;
            case EAUTH -> 401;
            case EPERM, EACCES -> 403;
            case ENOENT -> 404;
            case EEXIST, ENOTEMPTY, ENOTDIR, EISDIR, EBUSY, ELOOP, EMLINK, ENODATA, EBADF, ENOLCK, EDEADLK -> 409;
            case ESTALE, EKEYEXPIRED, EFENCED -> 410;
            case ECONDITION -> 412;
            case EFBIG, E2BIG -> 413;
            case EKEYREUSED -> 422;
            case ELOCKED -> 423;
            case EIO -> 500;
            case EKEYSFULL, EAGAIN -> 503;
            case ENOSPC, EDQUOT -> 507;
        };
    }

    /** The problem for any failure. Unexpected failures are logged here. */
    public static Problem of(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return of(failure.getCause());
        }
        if (failure instanceof ProblemException exception) {
            return exception.problem();
        }
        if (failure instanceof RefusedException exception) {
            return of(Refusal.of(exception));
        }
        if (failure instanceof ServiceException exception) {
            return of(exception.kind(), exception.getMessage());
        }
        if (failure instanceof ContentStoreException exception) {
            return of(exception);
        }
        LOG.error("Unexpected failure of a request", failure);
        return problem(500, "EIO", "internal error; see the log of this node", Retry.SAME_KEY);
    }

    private static Problem of(ServiceException.Kind kind, @Nullable String message) {
        String detail = message == null ? kind.name() : message;
        return switch (kind) {
            case UNAVAILABLE, OVERLOADED -> new Problem(503, "EAGAIN", detail, null, Retry.LATER, RETRY_SOON);
            case NO_SPACE -> problem(507, ErrorCode.ENOSPC.name(), detail, Retry.LATER);
            case OUTCOME_UNKNOWN -> problem(504, "ETIMEDOUT", detail, Retry.SAME_KEY);
        };
    }

    private static Problem of(ContentStoreException failure) {
        String detail = String.valueOf(failure.getMessage());
        return switch (failure.kind()) {
            case UNAVAILABLE -> new Problem(503, "EAGAIN", detail, null, Retry.LATER, RETRY_SOON);
            case NO_SPACE -> problem(507, ErrorCode.ENOSPC.name(), detail, Retry.NO);
            case MISSING, DAMAGED -> problem(500, "EIO", detail, Retry.LATER);
        };
    }

    /** The problem of a request that the HTTP decoder refused. */
    public static Problem undecodable(@Nullable Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return problem(414, PROTOCOL, "the request line is too long", Retry.NO);
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return problem(431, PROTOCOL, "the header fields are too long", Retry.NO);
        }
        return problem(400, PROTOCOL, "malformed HTTP request", Retry.NO);
    }

    /** Invalid argument. */
    public static ProblemException invalid(String detail) {
        return refused(400, ErrorCode.EINVAL.name(), detail);
    }

    /** The request has no credentials, or wrong ones. */
    public static ProblemException unidentified(String detail) {
        return new ProblemException(new Problem(401, ErrorCode.EAUTH.name(), detail, null, Retry.NO, CHALLENGE));
    }

    /** Too many wrong passwords. This one was not checked, and may be right. */
    public static ProblemException tooManyFailures() {
        return tooManyFailures(List.of(RETRY_IN_A_MINUTE));
    }

    /** One more of too many wrong tokens. The challenge (RFC 6750, section 3.1) tells a client that waiting won't help, but another token. */
    public static ProblemException tooManyWrongTokens() {
        return tooManyFailures(List.of(
                RETRY_IN_A_MINUTE,
                new Header("WWW-Authenticate", "Bearer realm=\"Metroon\", error=\"invalid_token\"")));
    }

    /** A token that this node doesn't know yet and can't check now, from an address with too many wrong ones. */
    public static ProblemException uncheckedToken() {
        String detail = "too many wrong tokens are being checked; try again in a second";
        return new ProblemException(new Problem(
                429, "EAGAIN", detail, null, Retry.LATER, List.of(new Header(HttpHeaders.RETRY_AFTER, "1"))));
    }

    private static ProblemException tooManyFailures(List<Header> headers) {
        return new ProblemException(new Problem(
                429,
                "EAGAIN",
                "too many wrong passwords or tokens within a minute; try again in a minute",
                null,
                Retry.LATER,
                headers));
    }

    /** Not found. */
    public static ProblemException absent(String detail) {
        return refused(404, ErrorCode.ENOENT.name(), detail);
    }

    /** Already exists. */
    public static ProblemException exists(String detail) {
        return refused(409, ErrorCode.EEXIST.name(), detail);
    }

    /** Can't be changed now; a retry may succeed. */
    public static ProblemException busy(String detail) {
        return new ProblemException(problem(409, ErrorCode.EBUSY.name(), detail, Retry.LATER));
    }

    /** May have happened, and there is no idempotency key to find out. */
    public static ProblemException outcomeUnknown(String detail) {
        return new ProblemException(problem(504, "ETIMEDOUT", detail, Retry.NO));
    }

    /**
     * A failure of a request that has changed something already, and so must not say that nothing happened.
     *
     * @param done what has happened
     * @param keyed whether a retry with the request's idempotency key does the rest
     */
    public static ProblemException partlyDone(String done, Throwable failure, boolean keyed) {
        return new ProblemException(
                problem(504, "ETIMEDOUT", done + ": " + of(failure).detail(), keyed ? Retry.SAME_KEY : Retry.NO));
    }

    /** A feature of a protocol that Metroon doesn't support. */
    public static ProblemException unsupported(String detail) {
        return refused(400, UNSUPPORTED, detail);
    }

    /** No resource has this path. */
    public static ProblemException noSuchResource() {
        return refused(404, "ENOSYS", "no such resource; files are at /v1/fs/PATH");
    }

    /** The resource doesn't have this method. */
    public static ProblemException methodNotAllowed(String method, String allow) {
        List<Header> headers = List.of(new Header(HttpHeaders.ALLOW, allow));
        return new ProblemException(new Problem(
                405, PROTOCOL, method + " is not allowed here; allowed are " + allow, null, Retry.NO, headers));
    }

    /** {@code Accept} excludes every media type of the response. */
    public static ProblemException notAcceptable(String mediaTypes) {
        return refused(406, PROTOCOL, "Accept excludes " + mediaTypes + ", in which the response is available");
    }

    /** A request body that is too slow: this many bytes arrived in this time. */
    public static ProblemException bodyTooSlow(long bytes, long millis, int bytesPerSecondMin) {
        return new ProblemException(problem(
                408,
                PROTOCOL,
                bytes + " bytes of the body arrived within " + millis + " ms; at least " + bytesPerSecondMin
                        + " bytes a second are required (http.bodyBytesPerSecondMin)",
                Retry.LATER));
    }

    /** A chunk of content that took too long to arrive. */
    public static ProblemException bodyTooSlow(long seconds) {
        return new ProblemException(
                problem(408, PROTOCOL, "the body did not arrive within " + seconds + " s", Retry.LATER));
    }

    /** A body with broken framing, or whose connection was closed. */
    public static ProblemException bodyBroken() {
        return refused(400, PROTOCOL, "the body is incomplete");
    }

    /** Content of unknown length. */
    public static ProblemException lengthRequired() {
        return refused(411, PROTOCOL, "content needs a Content-Length or chunked transfer coding");
    }

    /** A precondition of a read is false. */
    public static ProblemException preconditionFailed(String detail) {
        return refused(412, ErrorCode.ECONDITION.name(), detail);
    }

    /** A body, or the resulting file, is too large. */
    public static ProblemException tooLarge(ErrorCode code, long bytesMax) {
        return refused(413, code.name(), "too large: the limit is " + bytesMax + " bytes");
    }

    /** A request with too many items. */
    public static ProblemException tooMany(String what, int most) {
        return refused(413, ErrorCode.E2BIG.name(), "too many " + what + ": the limit is " + most + " in one request");
    }

    /** A body of an unsupported type. */
    public static ProblemException unsupportedMediaType(String detail) {
        return refused(415, PROTOCOL, detail);
    }

    /** A range after the end of the content. */
    public static ProblemException rangeNotSatisfiable(long size) {
        List<Header> headers = List.of(new Header(HttpHeaders.CONTENT_RANGE, "bytes */" + size));
        return new ProblemException(
                new Problem(416, PROTOCOL, "the content has " + size + " bytes", null, Retry.NO, headers));
    }

    /** An {@code Expect} other than {@code 100-continue}. */
    public static ProblemException expectationFailed() {
        return refused(417, PROTOCOL, "the only supported value of Expect is 100-continue");
    }

    /** A change sent by a web page of another origin. */
    public static ProblemException foreignPage(@Nullable String origin) {
        return refused(
                403,
                PROTOCOL,
                "web pages of " + origin
                        + " must not change anything here; to allow them, add the origin to http.corsOrigins in node.yaml");
    }

    /** A {@code Host} that isn't a name of this gateway; DNS rebinding looks like this. */
    public static ProblemException misdirected(String host) {
        return refused(
                421,
                PROTOCOL,
                "unknown host \"" + host
                        + "\"; if a reverse proxy uses it for this cluster, add it to http.publicUrls in node.yaml");
    }

    /** An unsupported transfer coding. */
    public static ProblemException unknownTransferCoding(String codings) {
        return refused(501, PROTOCOL, "the only supported Transfer-Encoding is chunked, not " + codings);
    }

    /** Overloaded or shutting down; nothing happened. */
    public static ProblemException unavailable(String detail) {
        return new ProblemException(new Problem(503, "EAGAIN", detail, null, Retry.LATER, RETRY_SOON));
    }

    /** Nothing has happened, but this node prepares the request, and should be asked again. */
    public static ProblemException inProgress(String detail) {
        return new ProblemException(new Problem(503, "EINPROGRESS", detail, null, Retry.LATER, RETRY_SOON));
    }

    /** The node can't answer a linearizable read now. */
    public static ProblemException notReady(String detail) {
        return unavailable(detail);
    }

    private static ProblemException refused(int status, String code, String detail) {
        return new ProblemException(problem(status, code, detail, Retry.NO));
    }

    private static Problem problem(int status, String code, String detail, Retry retry) {
        return new Problem(status, code, detail, null, retry, List.of());
    }
}
