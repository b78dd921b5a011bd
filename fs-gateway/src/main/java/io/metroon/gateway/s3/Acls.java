package io.metroon.gateway.s3;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectSetting;
import io.vertx.core.Future;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** S3's ACLs, of which there are two: {@code private} and {@code public-read}. Rights for single users are those of the tree. */
final class Acls {
    private static final String ALL_USERS = "http://acs.amazonaws.com/groups/global/AllUsers";

    private Acls() {}

    /** What {@code x-amz-acl} asks for. */
    static ObjectAcl inHeader(S3Call call) {
        String name = call.request().header(ObjectAcl.HEADER);
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "", "bucket-owner-full-control", "bucket-owner-read" -> ObjectAcl.DEFAULT;
            case "private" -> ObjectAcl.PRIVATE;
            case "public-read" -> {
                call.requirePublicReads();
                yield ObjectAcl.PUBLIC_READ;
            }
            default -> throw S3Error.NOT_IMPLEMENTED.because("the ACLs are private and public-read, not " + name);
        };
    }

    private static Future<ObjectAcl> wanted(S3Call call, Supplier<Future<Stat>> entry) {
        call.requireUpgraded("ACLs");
        return call.document().compose(body -> {
            if (call.request().header(ObjectAcl.HEADER).isEmpty() == (body.length == 0)) {
                throw S3Error.INVALID_REQUEST.because("an ACL is either in x-amz-acl or in the body");
            }
            return body.length > 0
                    ? entry.get().map(stat -> inDocument(call, body, stat.owner()))
                    : Future.succeededFuture(
                            inHeader(call) == ObjectAcl.PUBLIC_READ ? ObjectAcl.PUBLIC_READ : ObjectAcl.PRIVATE);
        });
    }

    private static ObjectAcl inDocument(S3Call call, byte[] body, String owner) {
        ObjectAcl acl = ObjectAcl.PRIVATE;
        for (XmlTree grant : XmlTree.parse(body, "AccessControlPolicy")
                .required("AccessControlList")
                .children()) {
            XmlTree grantee = grant.required("Grantee");
            if (grantee.text("URI").equals(Optional.of(ALL_USERS))
                    && grant.required("Permission").text().equals("READ")) {
                call.requirePublicReads();
                acl = ObjectAcl.PUBLIC_READ;
            } else if (!grantee.text("ID").equals(Optional.of(owner))) {
                throw S3Error.NOT_IMPLEMENTED.because(
                        "an ACL can only let everybody read: give users rights with the permissions of the tree");
            }
        }
        return acl;
    }

    static Future<Response> putOnObject(S3Call call) {
        ObjectKey key = call.request().existingObject();
        return wanted(call, () -> call.stat(key))
                .compose(acl -> call.change(new ObjectChange.Label(key, acl.asHeaders())))
                .map(Response.empty(Response.OK));
    }

    static Future<Response> putOnBucket(S3Call call) {
        return wanted(call, call::bucket).compose(acl -> setOnBucket(call, acl)).map(Response.empty(Response.OK));
    }

    static Future<Reply> setOnBucket(S3Call call, ObjectAcl acl) {
        return call.change(new ObjectChange.Configure(
                call.request().bucketPath(),
                ObjectSetting.Kind.ACL,
                acl == ObjectAcl.PUBLIC_READ ? ObjectSetting.Value.of(new byte[0]) : null));
    }

    static boolean isPublic(Stat entry) {
        return ObjectSetting.publicAcl(entry.path(), entry.mode(), entry.xattrs())
                .isPresent();
    }

    static Response response(Stat entry) {
        Xml xml = Xml.of("AccessControlPolicy").user("Owner", entry.owner()).start("AccessControlList");
        if (isPublic(entry)) {
            xml.start("Grant")
                    .typed("Grantee", "Group")
                    .text("URI", ALL_USERS)
                    .end()
                    .text("Permission", "READ")
                    .end();
        }
        return xml.start("Grant")
                .typed("Grantee", "CanonicalUser")
                .text("ID", entry.owner())
                .text("DisplayName", entry.owner())
                .end()
                .text("Permission", "FULL_CONTROL")
                .response();
    }

    static Future<Response> status(S3Call call) {
        return call.readableBucket()
                .map(bucket -> Xml.of("PolicyStatus")
                        .text(
                                "IsPublic",
                                call.request().config().publicReads()
                                        && (isPublic(bucket)
                                                || ObjectSetting.of(
                                                                ObjectSetting.Kind.POLICY,
                                                                bucket.path(),
                                                                bucket.xattrs())
                                                        .isPresent()))
                        .response());
    }
}
