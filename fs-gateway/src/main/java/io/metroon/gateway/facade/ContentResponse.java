package io.metroon.gateway.facade;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.http.ByteRange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.Stat;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The response to GET and HEAD for the content of a file, the same in every façade: preconditions, then {@code Range}.
 */
public final class ContentResponse {
    /** The media type of every file. Content is never guessed, so that no browser executes it. */
    public static final String MEDIA_TYPE = "application/octet-stream";

    private ContentResponse() {}

    /** The whole content, or the part that {@code Range} names. */
    public static Response of(Exchange exchange, ContentRead content) {
        return validated(exchange, content, () -> ranged(exchange, content));
    }

    /**
     * A part that the URL itself names; {@code Range} is ignored.
     *
     * @param first offset of the first byte, 0 to the size
     * @param length number of bytes, within the size
     */
    public static Response ofPart(Exchange exchange, ContentRead content, long first, long length) {
        return validated(exchange, content, () -> part(Response.OK, content, first, length));
    }

    private static Response validated(Exchange exchange, ContentRead content, Supplier<Response> bytes) {
        Response response = switch (Preconditions.of(exchange.headers(), true).evaluate(content.stat())) {
            case PROCEED -> bytes.get();
            case NOT_MODIFIED -> Response.empty(Response.NOT_MODIFIED);
            case FAILED -> throw HttpErrors.preconditionFailed("the content has changed or is not the expected one");
        };
        return Preconditions.validated(response, content.stat(), true).at(content.revision());
    }

    private static Response ranged(Exchange exchange, ContentRead content) {
        long size = content.stat().size();
        ByteRange range = range(exchange, content.stat());
        Response response = range == null
                ? part(Response.OK, content, 0, size)
                : part(Response.PARTIAL_CONTENT, content, range.first(), range.length())
                        .with(HttpHeaders.CONTENT_RANGE, "bytes " + range.first() + '-' + range.last() + '/' + size);
        return response.with(HttpHeaders.ACCEPT_RANGES, "bytes");
    }

    /** RFC 9110, 14.2: {@code Range} is only for GET, and only if {@code If-Range} names the current state. */
    private static @Nullable ByteRange range(Exchange exchange, Stat stat) {
        MultiMap headers = exchange.headers();
        String ifRange = headers.get(HeaderNames.IF_RANGE);
        // Dates never match: clients set them, so two states may share one (RFC 9110, 13.1.5 and 8.8.2.2).
        boolean current = ifRange == null || ifRange.strip().equals(Preconditions.entityTag(stat, true));
        return current && exchange.method().equals(HttpMethod.GET)
                ? ByteRange.parse(headers.get(HeaderNames.RANGE), stat.size())
                : null;
    }

    private static Response part(int status, ContentRead content, long first, long length) {
        // A stored web page must not run in the gateway's origin.
        return Response.measured(status, MEDIA_TYPE, length, out -> content.writeTo(out, first, length))
                .with(HeaderNames.CONTENT_TYPE_OPTIONS, "nosniff")
                .with(HeaderNames.CONTENT_SECURITY_POLICY, "sandbox");
    }
}
