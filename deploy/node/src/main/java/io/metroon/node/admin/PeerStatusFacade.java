package io.metroon.node.admin;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.PeerStatusClient;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/** Tells other nodes the status of this one, which they need for {@code /v1/cluster}. */
public final class PeerStatusFacade implements Facade {
    private final ClusterView view;
    private final PeerGuard guard;

    /** {@code guard} lets in the other nodes. */
    public PeerStatusFacade(ClusterView view, PeerGuard guard) {
        this.view = view;
        this.guard = guard;
    }

    @Override
    public List<Resource> resources() {
        return List.of(
                Resource.at(Access.PEER, PeerStatusClient.PATH).reads(HttpMethod.GET, Json.MEDIA_TYPE, this::status));
    }

    private Future<Response> status(Exchange call) {
        guard.requireSecret(call, any -> true);
        return call.here(view.ownStatus()).map(ClusterRoutes::document);
    }
}
