package io.metroon.gateway.rest;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Stat;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/** Turns replies of the service into HTTP responses. A replayed reply differs from the first only by one header. */
final class RestResponses {
    /** What a response shows of an entry: its attributes or its content. */
    enum Representation {
        /** {@code /v1/fs}; the entity tag has the entry's version. */
        ATTRIBUTES("/v1/fs", false),
        /** {@code /v1/content}; the entity tag has the version of the content. */
        CONTENT("/v1/content", true);

        private final String prefix;
        private final boolean content;

        Representation(String prefix, boolean content) {
            this.prefix = prefix;
            this.content = content;
        }

        /** Path at which entries are served like this. */
        String prefix() {
            return prefix;
        }
    }

    private static final List<Header> REPLAYED = List.of(new Header(HeaderNames.IDEMPOTENCY_REPLAYED, "true"));

    private RestResponses() {}

    /** The reply; throws if it is a refusal. */
    static Reply accepted(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            throw HttpErrors.refused(refusal, answer.revision(), answer.replayed() ? REPLAYED : List.of());
        }
        return answer.reply();
    }

    /**
     * The response to a change, in the format that the client prefers: a stat, with 201 if an entry was created, or
     * nothing.
     */
    static Response changed(Exchange call, RevisionedReply answer, Representation as) {
        Response response = !(accepted(answer) instanceof Reply.Stated stated)
                ? Response.empty(Response.NO_CONTENT)
                : Format.ofResponse(call) == Format.PROTOBUF ? protobuf(stated) : stated(stated, as);
        return response.at(answer);
    }

    /**
     * A stat in protobuf. Without entity tag, dates and location: the message has what they are made of, and the tag is
     * that of the JSON document, whose bytes differ.
     */
    static Response protobuf(Reply.Stated stated) {
        int status = stated.created() ? Response.CREATED : Response.OK;
        return Response.whole(status, Format.PROTOBUF.mediaType(), Buffer.buffer(ReplyProtobuf.stat(stated.stat())));
    }

    private static Response stated(Reply.Stated stated, Representation as) {
        Response response = stat(stated.created() ? Response.CREATED : Response.OK, stated.stat(), as);
        return stated.created()
                ? response.with(
                        HttpHeaders.LOCATION,
                        as.prefix() + PercentCoding.encode(stated.stat().path()))
                : response;
    }

    /** A response with an entry's attributes and its entity tag. */
    static Response stat(int status, Stat stat, Representation as) {
        Response response = Response.whole(status, Json.MEDIA_TYPE, Json.document(json -> StatJson.write(json, stat)));
        return Preconditions.validated(response, stat, as.content);
    }

    /** A response with a JSON object that has these members. */
    static Response object(int status, Json.Piece members) {
        return Response.whole(status, Json.MEDIA_TYPE, Json.document(json -> {
            json.writeStartObject();
            members.writeTo(json);
            json.writeEndObject();
        }));
    }

    /** Tells the client that it has the current state. */
    static Response notModified(Stat stat, Representation as) {
        return Preconditions.validated(Response.empty(Response.NOT_MODIFIED), stat, as.content);
    }
}
