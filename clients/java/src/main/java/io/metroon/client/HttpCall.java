package io.metroon.client;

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
    static final String BATCH = "/v1/batch";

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

    static HttpCall get(String target, Map<String, String> headers) {
        return new HttpCall("GET", target, headers, NO_BODY, "");
    }

    /** Whether a refusal means that the request was not executed, and never is its result. */
    boolean isBatch() {
        return target.equals(BATCH);
    }

    /** Whether the request can change something. */
    boolean changes() {
        return !key.isEmpty();
    }
}
