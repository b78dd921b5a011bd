package io.metroon.gateway.webhdfs;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/** The WebHDFS façade, described in {@code docs/webhdfs.md}. */
public final class WebHdfsFacade implements Facade {
    /** Path at which the namespace is served. */
    static final String PREFIX = "/webhdfs/v1";

    private final Capabilities capabilities;

    /** A façade; {@code node} reports the nodes and the free disk space. */
    public WebHdfsFacade(NodeInfo node) {
        capabilities = new Capabilities(node);
    }

    @Override
    public List<Resource> resources() {
        Resource tree = Resource.under(Access.USERS, PREFIX)
                .atRevisions()
                .serves(HttpMethod.GET, call -> answer(call, HttpMethod.GET))
                .serves(HttpMethod.HEAD, call -> answer(call, HttpMethod.GET))
                .serves(HttpMethod.PUT, call -> answer(call, HttpMethod.PUT))
                .serves(HttpMethod.POST, call -> answer(call, HttpMethod.POST))
                .serves(HttpMethod.DELETE, call -> answer(call, HttpMethod.DELETE));
        return List.of(tree, TokenEcho.resource());
    }

    private Future<Response> answer(Exchange call, HttpMethod method) {
        HdfsRequest request = HdfsRequest.of(call);
        Capability capability = capabilities.named(method, request.required("op"));
        return method.equals(HttpMethod.GET)
                ? capability.answer(request)
                : call.conditional(request.path(), true).compose(settled -> capability.answer(HdfsRequest.of(settled)));
    }

    @Override
    public Response error(Problem problem) {
        return RemoteExceptions.response(problem);
    }
}
