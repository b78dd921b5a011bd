package io.metroon.client;

import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request without an endpoint.
 *
 * @param method HTTP method
 * @param target encoded path and query
 * @param headers request headers
 * @param body request body; empty for none
 * @param key idempotency key of the change; empty for a read
 * @param repeat whether the request may be repeated although it may have taken effect
 * @param inJson makes the same request in JSON, for nodes that don't know protobuf; null if it is in JSON
 */
record HttpCall(
        String method,
        String target,
        Map<String, String> headers,
        byte[] body,
        String key,
        Repeat repeat,
        @Nullable Supplier<HttpCall> inJson) {
    /** Whether a request may be repeated although it may have taken effect. */
    enum Repeat {
        /** It is a read, or its key prevents a second effect. */
        HARMLESS,
        /** No key protects it from a second effect. */
        ONCE
    }

    HttpCall(String method, String target, Map<String, String> headers, byte[] body, String key) {
        this(method, target, headers, body, key, Repeat.HARMLESS, null);
    }

    static final byte[] NO_BODY = {};
    static final HttpCall LIVE = get("/health/live", Map.of());
    static final String BATCH = "/v1/batch";
    static final String MIN_SIZE = "&minSize=";

    /** A body up to this length is copied behind the head, so that both take one write. */
    private static final int JOINED_BYTES_MAX = 32 << 10;

    /** The same request with an idempotency key. */
    HttpCall withKey(String unique) {
        Map<String, String> all = new HashMap<>(headers);
        all.put("Idempotency-Key", '"' + unique + '"');
        Supplier<HttpCall> json = inJson;
        return new HttpCall(
                method,
                target,
                all,
                body,
                unique,
                repeat,
                json == null ? null : () -> json.get().withKey(unique));
    }

    /** The same request with one more header, for one attempt. */
    HttpCall withHeader(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new HttpCall(method, target, all, body, key, repeat, inJson);
    }

    /** The same request for a lease or lock that would expire behind the other requests of its user. */
    HttpCall withHighPriority() {
        return withHeader("Priority", "u=0");
    }

    static HttpCall get(String target, Map<String, String> headers) {
        return new HttpCall("GET", target, headers, NO_BODY, "");
    }

    /**
     * The head of the request in HTTP/1.1, and behind it a short body, which is then taken from {@code unsent}.
     *
     * @throws ProtocolException if a header has a control character
     */
    ByteBuffer encode(URI endpoint, ByteBuffer unsent) throws ProtocolException {
        StringBuilder text = new StringBuilder(384).append(method).append(' ');
        text.append(checked("the path", target));
        text.append(" HTTP/1.1\r\nhost: ").append(endpoint.getHost());
        if (endpoint.getPort() >= 0) {
            text.append(':').append(endpoint.getPort());
        }
        for (Map.Entry<String, String> header : headers.entrySet()) {
            text.append("\r\n")
                    .append(header.getKey())
                    .append(": ")
                    .append(checked(header.getKey(), header.getValue()));
        }
        if (body.length > 0 || !method.equals("GET")) {
            text.append("\r\ncontent-length: ").append(body.length);
        }
        byte[] head = text.append("\r\n\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        return body.length == 0 || body.length > JOINED_BYTES_MAX
                ? ByteBuffer.wrap(head)
                : ByteBuffer.allocate(head.length + body.length)
                        .put(head)
                        .put(unsent)
                        .flip();
    }

    static String checked(String name, String value) throws ProtocolException {
        if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0 || value.indexOf(0) >= 0) {
            throw new ProtocolException(name + " has a control character");
        }
        return value;
    }

    /** Whether a refusal means that the request was not executed, and never is its result. */
    boolean isBatch() {
        return target.equals(BATCH);
    }

    /** WebHDFS and WebDAV don't, and their status doesn't tell why they refuse. */
    boolean marksReplayedRefusals() {
        return target.startsWith("/v1/") || target.equals("/v1");
    }

    /** Whether it is a write that a node holds back until the file has {@link Operation.Write#minSize}. */
    boolean waitsForSize() {
        return target.contains(MIN_SIZE);
    }

    /** Whether the request can change something. */
    boolean changes() {
        return !key.isEmpty();
    }
}
