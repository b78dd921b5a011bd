package io.metroon.gateway.s3;

import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectPolicy;
import io.metroon.namespace.model.object.ObjectSetting;
import io.vertx.core.Future;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The documents that an owner can put on a bucket, read back and delete. */
enum BucketSetting {
    POLICY(ObjectSetting.Kind.POLICY, S3Error.NO_POLICY),
    LIFECYCLE(ObjectSetting.Kind.LIFECYCLE, S3Error.NO_LIFECYCLE),
    TAGS(ObjectSetting.Kind.TAGS, S3Error.NO_TAGS);

    private final ObjectSetting.Kind kind;
    private final S3Error absent;

    BucketSetting(ObjectSetting.Kind kind, S3Error absent) {
        this.kind = kind;
        this.absent = absent;
    }

    Future<Response> get(S3Call call) {
        return call.readableBucket().map(bucket -> {
            byte[] document = ObjectSetting.of(kind, bucket.path(), bucket.xattrs())
                    .orElseThrow(() -> absent.because("the bucket has no " + name().toLowerCase(Locale.ROOT)))
                    .value()
                    .document();
            return switch (this) {
                case POLICY -> Response.whole(Response.OK, Json.MEDIA_TYPE, Buffers.wrap(document));
                // Terraform's provider waits until it reads this default back.
                case LIFECYCLE ->
                    Response.whole(Response.OK, "application/xml", Buffers.wrap(document))
                            .with("x-amz-transition-default-minimum-object-size", "all_storage_classes_128K");
                case TAGS -> Tags.response(ObjectKey.text(document));
            };
        });
    }

    Future<Response> put(S3Call call) {
        call.requireUpgraded("the settings of buckets");
        return call.document()
                .compose(body -> set(call, checked(call, body)))
                .map(Response.empty(this == LIFECYCLE ? Response.OK : Response.NO_CONTENT));
    }

    private ObjectSetting.@Nullable Value checked(S3Call call, byte[] body) {
        return switch (this) {
            case POLICY -> {
                ObjectSetting.Value policy = new BucketPolicy(call.request().bucket()).parse(body);
                if (policy != null && policy.statements().stream().anyMatch(ObjectPolicy.Statement::allows)) {
                    call.requirePublicReads();
                }
                yield policy == null || call.exchange().has(Feature.POLICIES)
                        ? policy
                        : BucketPolicy.asPrefixes(policy)
                                .orElseThrow(() ->
                                        S3Call.notUpgraded("policies beyond reads of prefixes", Feature.POLICIES));
            }
            case LIFECYCLE -> {
                // It throws for an invalid document.
                List<LifecycleRule> unused = LifecycleRule.parse(body, call.knowsVersions());
                // Nodes of level 13 would follow no rule of such a document.
                if (!call.exchange().has(Feature.ARRIVAL_TIMES) && LifecycleRule.hasTags(body)) {
                    throw S3Call.notUpgraded("rules with tags", Feature.ARRIVAL_TIMES);
                }
                yield LifecycleRule.stored(body, call.exchange().has(Feature.ARRIVAL_TIMES));
            }
            case TAGS -> ObjectSetting.Value.of(ObjectKey.bytes(Tags.ofDocument(body, Tags.OF_BUCKET_MAX)));
        };
    }

    Future<Response> delete(S3Call call) {
        return (call.isUpgraded() ? set(call, null) : call.bucket()).map(Response.empty(Response.NO_CONTENT));
    }

    private Future<Reply> set(S3Call call, ObjectSetting.@Nullable Value value) {
        return call.change(new ObjectChange.Configure(call.request().bucketPath(), kind, value));
    }
}
