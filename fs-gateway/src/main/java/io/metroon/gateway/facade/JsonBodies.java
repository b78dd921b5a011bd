package io.metroon.gateway.facade;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;

/** Reads the JSON bodies of metadata requests. */
public final class JsonBodies {
    private static final String MERGE_PATCH = "application/merge-patch+json";

    private JsonBodies() {}

    /** Reads the body, which is empty if there is none. Its type must be JSON. */
    public static Future<Buffer> read(Exchange exchange) {
        String type = exchange.headers().get(HttpHeaders.CONTENT_TYPE);
        if (type != null && !isJson(type)) {
            throw notJson();
        }
        return exchange.metadataBody().map(body -> {
            if (body.length() > 0 && type == null) {
                throw notJson();
            }
            return body;
        });
    }

    private static RuntimeException notJson() {
        return HttpErrors.unsupportedMediaType("metadata must be " + Json.MEDIA_TYPE
                + ", and a batch may be application/x-protobuf; to store content, PUT it to /v1/content/PATH");
    }

    private static boolean isJson(String type) {
        int semicolon = type.indexOf(';');
        String essence =
                (semicolon < 0 ? type : type.substring(0, semicolon)).strip().toLowerCase(Locale.ROOT);
        return essence.equals(Json.MEDIA_TYPE) || essence.equals(MERGE_PATCH);
    }
}
