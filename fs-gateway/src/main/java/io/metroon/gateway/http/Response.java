package io.metroon.gateway.http;

import io.metroon.namespace.RevisionedReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;

/**
 * A response as a value, which {@code Dispatcher} sends. Immutable.
 *
 * @param status the HTTP status
 * @param revision the revision it shows; {@link #NEWEST} for the newest applied when it is sent
 * @param headers in order
 * @param payload the body
 */
public record Response(int status, long revision, List<Header> headers, Payload payload) {
    /** The newest revision that this node has applied when the response is sent. */
    public static final long NEWEST = -1;

    /** The request succeeded. */
    public static final int OK = 200;
    /** A new entry was created. */
    public static final int CREATED = 201;
    /** Several results, listed in the body. */
    public static final int MULTI_STATUS = 207;
    /** Succeeded, without a body. */
    public static final int NO_CONTENT = 204;
    /** Part of the content. */
    public static final int PARTIAL_CONTENT = 206;
    /** The same request must be sent to another URL. */
    public static final int TEMPORARY_REDIRECT = 307;
    /** The client already has the current state. */
    public static final int NOT_MODIFIED = 304;

    /**
     * A header field.
     *
     * @param name in lower case
     * @param value as sent
     */
    public record Header(CharSequence name, CharSequence value) {}

    /** The body of a response. */
    public sealed interface Payload {}

    /** No body. */
    public record Empty() implements Payload {}

    /**
     * A body in memory, sent with its length.
     *
     * @param bytes the body
     */
    public record Whole(Buffer bytes) implements Payload {}

    /** A body that is made while the client reads it. */
    public sealed interface Produced extends Payload {
        Source source();
    }

    /**
     * A body of unknown length, made while the client reads it.
     *
     * @param source writes it
     */
    public record Streamed(Source source) implements Produced {}

    /**
     * A body that lasts as long as the client wants.
     *
     * @param source writes it
     */
    public record Endless(Source source) implements Produced {}

    /**
     * A body of known length, made while the client reads it.
     *
     * @param length number of bytes
     * @param source writes it
     */
    public record Measured(long length, Source source) implements Produced {}

    /** Writes the body of a response. */
    @FunctionalInterface
    public interface Source {
        /**
         * Writes everything, without ending the response. If the future fails, the response is aborted, so that no
         * client takes a part for the whole. Runs on the request's event loop.
         */
        Future<Void> writeTo(BodyOutput out);

        /** Runs instead of {@link #writeTo} if the body is not wanted: after a HEAD, or when the client has left. */
        default void discard() {}
    }

    /** A response without a body. */
    public static Response empty(int status) {
        return new Response(status, NEWEST, List.of(), new Empty());
    }

    /** A response with a body in memory. */
    public static Response whole(int status, CharSequence mediaType, Buffer bytes) {
        return new Response(status, NEWEST, List.of(new Header(HttpHeaders.CONTENT_TYPE, mediaType)), new Whole(bytes));
    }

    /** A 200 whose body is made while the client reads it. */
    public static Response streamed(CharSequence mediaType, Source source) {
        return new Response(OK, NEWEST, List.of(new Header(HttpHeaders.CONTENT_TYPE, mediaType)), new Streamed(source));
    }

    /** A 200 whose body lasts as long as the client wants. */
    public static Response endless(CharSequence mediaType, Source source) {
        return new Response(OK, NEWEST, List.of(new Header(HttpHeaders.CONTENT_TYPE, mediaType)), new Endless(source));
    }

    /** A response whose body has a known length and is made while the client reads it. */
    public static Response measured(int status, CharSequence mediaType, long length, Source source) {
        List<Header> headers = List.of(new Header(HttpHeaders.CONTENT_TYPE, mediaType));
        return new Response(status, NEWEST, headers, new Measured(length, source));
    }

    /** The same response at another revision. */
    public Response at(long newRevision) {
        return new Response(status, newRevision, headers, payload);
    }

    /** The same response at the revision of a reply, with a header if the reply was replayed. */
    public Response at(RevisionedReply answer) {
        Response placed = at(answer.revision());
        return answer.replayed() ? placed.with(HeaderNames.IDEMPOTENCY_REPLAYED, "true") : placed;
    }

    /** The same response with one more header. */
    public Response with(CharSequence name, CharSequence value) {
        List<Header> more = new ArrayList<>(headers.size() + 1);
        more.addAll(headers);
        more.add(new Header(name, value));
        return new Response(status, revision, more, payload);
    }
}
