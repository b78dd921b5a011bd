package io.metroon.gateway.s3;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether a request has its bucket in the Host, as {@code BUCKET.NAME}, or in the path.
 *
 * <p>Below a name of the endpoint, the Host has it. A wildcard in the certificate leaves that open: {@code *.example.org} may be there for
 * {@code photos.example.org}, a bucket, or for {@code s3.example.org}, the endpoint. Then the reading counts whose bucket exists. If both exist, the
 * request is refused, unless the certificate also names {@code example.org} itself. A name in {@code s3.domains} needs no such lookup.
 *
 * @param namespace without a caller
 */
record BucketHosts(S3Config config, NamespaceService namespace, Duration timeout) {
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    /** Parameters that ListObjects has, and ListBuckets has not. */
    private static final Set<String> OF_LISTING = Set.of("delimiter", "encoding-type", "marker", "max-keys");

    /** The request as its sender means it, given its reading with the bucket in the path. */
    Future<S3Request> resolve(S3Request byPath) {
        String host = PORT.matcher(byPath.header("host")).replaceFirst("").toLowerCase(Locale.ROOT);
        if (isEndpoint(host) || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return Future.succeededFuture(byPath);
        }
        for (int dot = host.indexOf('.'); dot > 0; dot = host.indexOf('.', dot + 1)) {
            String name = host.substring(dot + 1);
            if (config.hosts().contains("*." + name) && !config.domains().contains(name)) {
                return choose(byPath, byPath.inBucket(host.substring(0, dot)), name);
            } else if (isEndpoint(name)) {
                return Future.succeededFuture(byPath.inBucket(host.substring(0, dot)));
            }
        }
        return Future.succeededFuture(byPath);
    }

    private boolean isEndpoint(String name) {
        return config.domains().contains(name) || config.hosts().contains(name);
    }

    private Future<S3Request> choose(S3Request byPath, S3Request byHost, String name) {
        if (byPath.bucket().isEmpty() && !mayListBuckets(byPath)) {
            return Future.succeededFuture(byHost);
        }
        return exists(byHost.bucket()).compose(inHost -> {
            if (!inHost || isEndpoint(name)) {
                return Future.succeededFuture(inHost ? byHost : byPath);
            }
            return exists(byPath.bucket()).map(inPath -> {
                if (inPath) {
                    throw S3Error.INVALID_REQUEST.because(
                            "both the host and the path name a bucket: add the name of the endpoint to s3.domains in node.yaml");
                }
                return byHost;
            });
        });
    }

    private static boolean mayListBuckets(S3Request request) {
        return request.method().equals(HttpMethod.GET)
                && request.subresource().isEmpty()
                && Collections.disjoint(request.query().keySet(), OF_LISTING);
    }

    private Future<Boolean> exists(String bucket) {
        FilePath path;
        try {
            path = config.root().child(Name.owning(ObjectKey.bytes(bucket)));
        } catch (RefusedException impossible) {
            return Future.succeededFuture(false);
        }
        Query query = new Query.OnObjects(new ObjectQuery.Bucket(path, ObjectQuery.Bucket.Use.PEEK));
        return Future.fromCompletionStage(
                        namespace
                                .as(new Caller(Caller.ROOT, List.of()))
                                .query(query, new ReadMode.Linearizable(), timeout),
                        Vertx.currentContext())
                .map(answer -> {
                    if (answer.reply() instanceof Refusal refusal
                            && !Set.of(ErrorCode.ENOENT, ErrorCode.ENOTDIR, ErrorCode.ELOOP)
                                    .contains(refusal.code())) {
                        throw HttpErrors.refused(refusal, answer.revision(), List.of());
                    }
                    return answer.reply() instanceof Reply.Stated;
                });
    }
}
