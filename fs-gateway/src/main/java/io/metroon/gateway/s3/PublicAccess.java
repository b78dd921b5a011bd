package io.metroon.gateway.s3;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery.Publisher;
import io.metroon.namespace.model.object.ObjectQuery.Publisher.Action;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request that has no rights of its own. The first query finds who has published the key, and the request then has that user's rights and
 * quota. The read or change of a key checks again that it is public. The request counts towards the limits of its own address or user.
 *
 * @param namespace without a caller
 * @param stranger the request with its own rights
 * @param refusal with which it fails unless it is public
 */
record PublicAccess(NamespaceService namespace, S3Call stranger, Throwable refusal) {
    /** Null for an operation that is never public. */
    private static @Nullable Action actionOf(Operation operation) {
        return switch (operation) {
            case GET_OBJECT, HEAD_OBJECT -> Action.READ;
            case GET_TAGS -> Action.READ_TAGS;
            case LIST_OBJECTS, LIST_OBJECTS_2, HEAD_BUCKET -> Action.LIST;
            case LIST_VERSIONS -> Action.LIST_VERSIONS;
            case GET_LOCATION -> Action.LOCATE;
            case GET_POLICY -> Action.READ_POLICY;
            case GET_BUCKET_TAGS -> Action.READ_BUCKET_TAGS;
            case PUT_OBJECT, BEGIN_UPLOAD, PUT_PART, COMPLETE_UPLOAD -> Action.WRITE;
            case DELETE_OBJECT, DELETE_OBJECTS -> Action.DELETE;
            case PUT_TAGS -> Action.TAG;
            case DELETE_TAGS -> Action.UNTAG;
            case LIST_UPLOADS -> Action.LIST_UPLOADS;
            case LIST_PARTS -> Action.LIST_PARTS;
            case ABORT_UPLOAD -> Action.ABORT;
            default -> null;
        };
    }

    /** Call it before the action returns. */
    Future<Response> answer(Operation operation, HttpServerRequest http) {
        S3Request request = stranger.request();
        Action action = actionOf(operation);
        if (action == null
                || Acls.namesUsers(request)
                || !request.config().publicReads()
                || (action.writes() && !mayWrite(request))) {
            return Future.failedFuture(refusal);
        }
        // Strangers publish nothing.
        request.headers().remove(ObjectAcl.HEADER);
        Publisher wanted = wanted(
                action,
                action.lists() ? request.parameter("prefix") : request.key(),
                operation.takesVersion() ? request.parameter(VersionIds.PARAMETER) : "");
        Future<Response> answer = operation == Operation.DELETE_OBJECTS
                ? ObjectWrites.deletes(stranger).compose(this::deleteMany)
                : S3Gate.afterwards(
                        http,
                        requireTaggable(operation, wanted)
                                .compose(allowed -> as(Caller.ROOT, null).page(wanted)),
                        found -> operation.answer(as(publisher(found), wanted)));
        return answer.recover(failure -> Future.failedFuture(
                S3Error.ACCESS_DENIED.isCauseOf(failure) || S3Error.INVALID_ACCESS_KEY.isCauseOf(failure)
                        ? refusal
                        : failure));
    }

    /** A copy would read its source with the rights of the publisher, a lock would bind that user, and the upload of a user may have an ACL. */
    private static boolean mayWrite(S3Request request) {
        return request.config().publicWrites()
                && !request.isSigned()
                && Retentions.inHeaders(request).isEmpty()
                && (!request.query().containsKey("uploadId") || ObjectKey.isOfStranger(request.parameter("uploadId")))
                && !request.headers().contains("x-amz-copy-source");
    }

    /** As in AWS, a new object with tags needs the action of tagging too. */
    private Future<Void> requireTaggable(Operation operation, Publisher wanted) {
        boolean storesTags = (operation == Operation.PUT_OBJECT || operation == Operation.BEGIN_UPLOAD)
                && !stranger.request().header(ObjectInfo.TAGS).isEmpty();
        return storesTags ? as(Caller.ROOT, null).page(wanted.with(Action.TAG)).mapEmpty() : Future.succeededFuture();
    }

    private Publisher wanted(Action action, String key, String versionId) {
        S3Request request = stranger.request();
        Map<String, String> facts = PolicyConditions.facts(request, stranger.exchange());
        if (!versionId.isEmpty() && stranger.knowsVersions()) {
            facts.put(Publisher.VERSION, Long.toString(stranger.version(versionId)));
        }
        return new Publisher(request.bucketPath(), action, S3Request.withoutLeadingSlash(key), facts);
    }

    private static String publisher(Reply.ObjectPage found) {
        return found.entries().get(0).owner();
    }

    private Future<Response> deleteMany(XmlItems body) {
        List<Query> queries = body.items().stream()
                .<Query>map(item -> new Query.OnObjects(wanted(
                        Action.DELETE,
                        S3Request.bytesOf(item.getOrDefault("Key", "")),
                        item.getOrDefault("VersionId", ""))))
                .toList();
        return as(Caller.ROOT, null).exchange().query(queries).compose(answer -> {
            List<Reply.Result> results = ((Reply.Results) stranger.accepted(answer.reply(), true)).items();
            Map<Map<String, String>, String> publishers = new HashMap<>();
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).reply() instanceof Reply.ObjectPage found) {
                    publishers.put(body.items().get(i), publisher(found));
                }
            }
            // Only the policy allows deletes, so all have the same.
            return publishers.isEmpty()
                    ? Future.failedFuture(refusal)
                    : ObjectWrites.deleteMany(
                            as(publishers.values().iterator().next(), null), body, publishers::containsKey);
        });
    }

    private S3Call as(String user, @Nullable Publisher granted) {
        return new S3Call(
                stranger.request(),
                null,
                stranger.exchange().as(new Caller(user, List.of()), namespace),
                stranger.expiries(),
                granted);
    }
}
