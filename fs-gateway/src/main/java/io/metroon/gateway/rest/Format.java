package io.metroon.gateway.rest;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.Json;
import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.Reply;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;

/** The media types of entries, pages and batches. */
enum Format {
    /** For people, and whenever the client doesn't prefer the other one. */
    JSON(Json.MEDIA_TYPE),
    /** For programs: the messages of {@code metroon.proto}. */
    PROTOBUF("application/x-protobuf");

    private final String mediaType;

    Format(String mediaType) {
        this.mediaType = mediaType;
    }

    String mediaType() {
        return mediaType;
    }

    /** The entries of a page in this format. */
    EntryFormat entries() {
        return this == PROTOBUF ? ReplyProtobuf.ENTRIES : ListJson.ENTRIES;
    }

    /** What a page has before its entries. */
    Buffer head(Reply.EncodedPage page) {
        return this == PROTOBUF ? ReplyProtobuf.head(page) : ListJson.head(page);
    }

    /** What a page has after its entries. */
    Buffer end(Reply.EncodedPage page) {
        return this == PROTOBUF ? ReplyProtobuf.end(page) : ListJson.end(page);
    }

    /** The format that the client prefers for the response. */
    static Format ofResponse(Exchange call) {
        return call.isAnsweredAs(PROTOBUF.mediaType) ? PROTOBUF : JSON;
    }

    /** The format of the request's body. Anything but protobuf is left to the reader of JSON, which refuses other types. */
    static Format ofRequest(Exchange call) {
        String type = call.headers().get(HttpHeaders.CONTENT_TYPE);
        boolean binary = type != null
                && type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT).equals(PROTOBUF.mediaType);
        return binary ? PROTOBUF : JSON;
    }
}
