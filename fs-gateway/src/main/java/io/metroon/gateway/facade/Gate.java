package io.metroon.gateway.facade;

import io.metroon.gateway.http.Sender;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.model.Caller;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;

/** The rules of one port: who sends a request, and which web pages and caches may use the response. Thread-safe; never blocks. */
public interface Gate {
    /**
     * A request that may go on.
     *
     * @param caller empty if it needs none
     * @param action answers it
     * @param loginUntilMillis as {@link Exchange#loginUntilMillis}
     */
    record Admitted(Optional<Caller> caller, Action action, long loginUntilMillis) {
        public Admitted(Optional<Caller> caller, Action action) {
            this(caller, action, Long.MAX_VALUE);
        }
    }

    /** Checks the head of a request, before its body is read. Fails as an {@link Action} does. */
    Future<Admitted> admit(HttpServerRequest request, Sender sender, Resource resource);

    /** The namespace of one request, without a caller. */
    default NamespaceService namespaceOf(HttpServerRequest request, NamespaceService ofPort) {
        return ofPort;
    }

    /** Adds the headers that all responses of the port have. */
    void addHeaders(HttpServerRequest request, Resource resource, MultiMap response);
}
