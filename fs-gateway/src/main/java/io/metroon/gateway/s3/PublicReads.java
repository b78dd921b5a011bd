package io.metroon.gateway.s3;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.object.ObjectQuery;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request that has no rights of its own. The first query finds who has published the key. The read has that user's rights, and checks
 * again that the key is public, in the state that it reads. The request counts towards the limits of its own address or user.
 *
 * @param namespace without a caller
 */
record PublicReads(NamespaceService namespace) {
    /** Fails with {@code refusal} unless the request is public. */
    Future<Response> answer(Operation operation, S3Request request, Exchange exchange, Throwable refusal) {
        ObjectQuery.Publisher wanted = request.config().publicReads() ? wanted(operation, request) : null;
        if (wanted == null) {
            return Future.failedFuture(refusal);
        }
        return as(Caller.ROOT, request, exchange)
                .page(wanted)
                .compose(found -> operation.answer(as(found.entries().get(0).owner(), request, exchange)))
                .recover(failure -> Future.failedFuture(
                        S3Error.ACCESS_DENIED.isCauseOf(failure) || S3Error.INVALID_ACCESS_KEY.isCauseOf(failure)
                                ? refusal
                                : failure));
    }

    private S3Call as(String user, S3Request request, Exchange exchange) {
        return new S3Call(request, null, exchange.as(new Caller(user, List.of()), namespace), true);
    }

    private static ObjectQuery.@Nullable Publisher wanted(Operation operation, S3Request request) {
        return switch (operation) {
            case GET_OBJECT, HEAD_OBJECT -> wanted(request, ObjectQuery.Publisher.Action.READ, request.key());
            case LIST_OBJECTS, LIST_OBJECTS_2, HEAD_BUCKET ->
                wanted(request, ObjectQuery.Publisher.Action.LIST, request.parameter("prefix"));
            case GET_LOCATION -> wanted(request, ObjectQuery.Publisher.Action.LOCATE, "");
            default -> null;
        };
    }

    private static ObjectQuery.Publisher wanted(S3Request request, ObjectQuery.Publisher.Action action, String key) {
        return new ObjectQuery.Publisher(request.bucketPath(), action, S3Request.withoutLeadingSlash(key));
    }
}
