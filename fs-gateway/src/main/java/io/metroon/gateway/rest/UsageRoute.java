package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Usage;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.Set;

/** {@code /v1/usage}: how much the namespace holds, and how much room this node has. */
final class UsageRoute {
    private final NodeInfo node;

    UsageRoute(NodeInfo node) {
        this.node = node;
    }

    Resource resource() {
        return Resource.at(Access.USERS, "/v1/usage").atRevisions().reads(HttpMethod.GET, Json.MEDIA_TYPE, this::usage);
    }

    private Future<Response> usage(Exchange call) {
        call.parameters().only(Set.of());
        return call.here(node.diskFree())
                .compose(free -> call.query(new Query.GetUsage()).map(answer -> {
                    Usage usage = ((Reply.Counted) RestResponses.accepted(answer)).usage();
                    return RestResponses.object(Response.OK, json -> {
                                json.writeNumberField("entries", usage.entries());
                                json.writeNumberField("bytes", usage.bytes());
                                json.writeNumberField("freeBytes", free);
                            })
                            .at(answer);
                }));
    }
}
