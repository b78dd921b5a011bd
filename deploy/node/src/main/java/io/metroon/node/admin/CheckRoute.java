package io.metroon.node.admin;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.FilePath;
import io.metroon.node.damage.ContentChecks;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.Set;

/** {@code GET /v1/space/check}: streams the pages of a {@link ContentCheck}. */
final class CheckRoute {
    private final ContentChecks checks;
    private final PageStreams streams = new PageStreams();

    CheckRoute(ContentChecks checks) {
        this.checks = checks;
    }

    Resource resource() {
        return Resource.at(Access.OPERATOR, "/v1/space/check")
                .reads(HttpMethod.GET, PageStreams.MEDIA_TYPE, this::check);
    }

    private Future<Response> check(Exchange call) {
        QueryParameters parameters = call.parameters().only(Set.of("path", "read"));
        byte[] given = parameters.bytes("path");
        FilePath path = given == null ? FilePath.ROOT : PathDecoder.ofBytes(given);
        boolean read = parameters.flag("read", false);
        return streams.stream(call, () -> checks.begin(path, read));
    }
}
