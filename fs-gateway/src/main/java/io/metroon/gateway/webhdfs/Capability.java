package io.metroon.gateway.webhdfs;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/**
 * A row of the table of operations.
 *
 * @param method its HTTP method
 * @param name value of {@code op}, in capitals
 * @param tier 1 and 2 are needed by clients of HDFS; 3 manages how HDFS stores blocks
 * @param handler executes it; absent if it is refused
 * @param reason why it is refused; empty if it is supported
 */
record Capability(
        HttpMethod method, String name, int tier, @Nullable Handler handler, String reason) {
    /** Executes an operation. */
    @FunctionalInterface
    interface Handler {
        /** Answers a request. Fails in the ways that {@link io.metroon.gateway.facade.Action} lists. */
        Future<Response> answer(HdfsRequest request);
    }

    static Capability served(HttpMethod method, String name, int tier, Handler handler) {
        return new Capability(method, name, tier, handler, "");
    }

    static Capability refused(HttpMethod method, String name, int tier, String reason) {
        return new Capability(method, name, tier, null, reason);
    }

    /** Answers a request, or refuses the operation by name. */
    Future<Response> answer(HdfsRequest request) {
        if (handler == null) {
            throw HttpErrors.unsupported(name + " is not supported: " + reason);
        }
        return handler.answer(request);
    }
}
