package io.metroon.gateway.facade;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;

/** Handles one method of a resource. Runs on the request's event loop and must not block. */
@FunctionalInterface
public interface Action {
    /**
     * Answers a request. A failed future or a thrown {@link io.metroon.namespace.model.RefusedException}, {@link
     * io.metroon.namespace.ServiceException} or {@link ProblemException} becomes an error response through {@link
     * HttpErrors}.
     */
    Future<Response> answer(Exchange exchange);
}
