package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.ContentResponse;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.RangeWrite;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.rest.RestResponses.Representation;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.streams.ReadStream;
import java.util.Set;

/** {@code /v1/content/PATH}: the content of files. */
final class ContentRoutes {
    Resource resource() {
        return Resource.under(Access.USERS, Representation.CONTENT.prefix())
                .atRevisions()
                .reads(HttpMethod.GET, ContentResponse.MEDIA_TYPE, this::read)
                .changes(HttpMethod.PUT, Json.MEDIA_TYPE, this::write)
                .orAs(Format.PROTOBUF.mediaType());
    }

    private Future<Response> read(Exchange call) {
        return call.read(file(call)).map(content -> ContentResponse.of(call, content));
    }

    /** The file that a request names. A path with a trailing slash names a directory and is refused. */
    private static FilePath file(Exchange call) {
        call.parameters().only(Set.of());
        Target target = PathDecoder.decode(call.tail());
        if (target.mustBeDirectory()) {
            throw HttpErrors.invalid("a path with a trailing slash names a directory, which has no content");
        }
        return target.path();
    }

    private Future<Response> write(Exchange call) {
        FilePath path = file(call);
        if (!call.declaresBody()) {
            throw HttpErrors.lengthRequired();
        }
        ReadStream<Buffer> bytes = call.bytes();
        return call.condition(path, true, true)
                .compose(condition -> RangeWrite.wholeOrPart(call, call.contentWrite(path, condition), bytes))
                .map(answer -> RestResponses.changed(call, answer, Representation.CONTENT));
    }
}
