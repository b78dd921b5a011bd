package io.metroon.gateway.server;

import io.metroon.gateway.auth.Authenticator;
import io.metroon.gateway.facade.Gate;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Sender;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

/** The gate of the main port, where browsers send credentials by themselves. */
public record HttpGate(BrowserRules browserRules, Authenticator authenticator) implements Gate {
    @Override
    public Future<Admitted> admit(HttpServerRequest request, Sender sender, Resource resource) {
        browserRules.requireOurHost(request);
        browserRules.requireNoForeignPage(request, sender);
        return authenticator
                .identify(request, sender, resource.access())
                .map(login -> new Admitted(login.caller(), resource::answer, login.untilMillis()));
    }

    @Override
    public void addHeaders(HttpServerRequest request, Resource resource, MultiMap response) {
        // Caches must revalidate: one that guesses a lifetime from Last-Modified would show old content.
        if (!response.contains(HttpHeaders.CACHE_CONTROL)) {
            response.set(HttpHeaders.CACHE_CONTROL, "no-cache");
        }
        browserRules.addSharing(request, resource, response);
    }
}
