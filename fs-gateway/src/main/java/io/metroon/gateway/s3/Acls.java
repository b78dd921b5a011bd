package io.metroon.gateway.s3;

import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectPolicy;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** S3's ACLs, of which there are two: {@code private} and {@code public-read}. Rights for single users are those of the tree. */
final class Acls {
    private static final String ALL_USERS = "http://acs.amazonaws.com/groups/global/AllUsers";

    private static final String ALL_WITH_KEYS = "http://acs.amazonaws.com/groups/global/AuthenticatedUsers";
    private static final String GRANT = "x-amz-grant-";
    private static final String EXPECTED_OWNER = "x-amz-expected-bucket-owner";
    private static final String EXPECTED_OF_SOURCE = "x-amz-source-expected-bucket-owner";

    private Acls() {}

    /** Whether a request has headers that name users. */
    static boolean namesUsers(S3Request request) {
        return request.headers().names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name ->
                        name.startsWith(GRANT) || name.equals(EXPECTED_OWNER) || name.equals(EXPECTED_OF_SOURCE));
    }

    /** Checks those headers against the owners of the buckets. */
    static Future<?> requireOwners(S3Call call, boolean createsBucket) {
        S3Request request = call.request();
        Future<String> owner = createsBucket
                ? Future.succeededFuture(call.user())
                : call.bucket().map(Stat::owner);
        return owner.compose(name -> {
            requireOwner(request, EXPECTED_OWNER, name);
            requireGrantsTo(request, Set.copyOf(List.of(name, call.user())));
            if (!request.headers().contains(EXPECTED_OF_SOURCE)) {
                return Future.succeededFuture();
            }
            ObjectKey source = request.source();
            return call.stat(new ObjectQuery.Bucket(
                            source.path().prefix(source.bucketDepth()), ObjectQuery.Bucket.Use.FIND))
                    .map(bucket -> requireOwner(request, EXPECTED_OF_SOURCE, bucket.owner()));
        });
    }

    private static String requireOwner(S3Request request, String header, String owner) {
        if (!request.header(header).isEmpty() && !request.header(header).equals(S3Request.bytesOf(owner))) {
            throw S3Error.ACCESS_DENIED.because("the bucket has another owner than " + header + " says");
        }
        return owner;
    }

    /** Grants to owners change nothing, and those for reading are canned ACLs by another name. Any other is refused. */
    static void requireGrantsTo(S3Request request, Set<String> owners) {
        request.headers().forEach((header, grantees) -> {
            boolean reads = header.equalsIgnoreCase(GRANT + "read");
            if (header.toLowerCase(Locale.ROOT).startsWith(GRANT)
                    && !grantees.isEmpty()
                    && !grantees(grantees)
                            .allMatch(grantee -> (reads
                                            && (grantee.equals("uri=" + ALL_USERS)
                                                    || grantee.equals("uri=" + ALL_WITH_KEYS)))
                                    || owners.stream()
                                            .anyMatch(owner -> grantee.equals("id=" + S3Request.bytesOf(owner))))) {
                throw unsupportedGrant();
            }
        });
    }

    private static Stream<String> grantees(String list) {
        return Stream.of(list.split(",", -1)).map(grantee -> grantee.strip().replace("\"", ""));
    }

    private static ProblemException unsupportedGrant() {
        return S3Error.NOT_IMPLEMENTED.because(
                "an ACL can only let everybody read: give users rights with the permissions of the tree");
    }

    /** What {@code x-amz-acl} or a grant asks for. To an object, S3's right to write means nothing. */
    static ObjectAcl inHeader(S3Call call) {
        boolean granted = grantees(call.request().header(GRANT + "read")).anyMatch(("uri=" + ALL_USERS)::equals);
        String name = granted ? "public-read" : call.request().header(ObjectAcl.HEADER);
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "", "bucket-owner-full-control", "bucket-owner-read", "authenticated-read", "aws-exec-read" ->
                ObjectAcl.DEFAULT;
            case "private" -> ObjectAcl.PRIVATE;
            case "public-read", "public-read-write" -> {
                call.requirePublicReads();
                yield ObjectAcl.PUBLIC_READ;
            }
            default -> throw S3Error.NOT_IMPLEMENTED.because("the ACLs are private and public-read, not " + name);
        };
    }

    private static Future<ObjectAcl> wanted(S3Call call, Supplier<Future<Stat>> entry) {
        call.requireUpgraded("ACLs");
        return call.document().compose(body -> {
            String canned = call.request().header(ObjectAcl.HEADER);
            // Here the rights are all that is asked for.
            if (canned.equals("authenticated-read")
                    || call.request().header(GRANT + "read").contains(ALL_WITH_KEYS)
                    || (canned.equals("public-read-write")
                            && call.request().key().isEmpty())) {
                throw unsupportedGrant();
            }
            boolean inHeaders = !canned.isEmpty()
                    || call.request().headers().names().stream()
                            .anyMatch(name -> name.toLowerCase(Locale.ROOT).startsWith(GRANT));
            if (inHeaders != (body.length == 0)) {
                throw S3Error.INVALID_REQUEST.because("an ACL is either in headers or in the body");
            }
            return body.length > 0
                    ? entry.get().map(stat -> inDocument(call, body, stat.owner()))
                    : Future.succeededFuture(
                            inHeader(call) == ObjectAcl.PUBLIC_READ ? ObjectAcl.PUBLIC_READ : ObjectAcl.PRIVATE);
        });
    }

    private static ObjectAcl inDocument(S3Call call, byte[] body, String owner) {
        ObjectAcl acl = ObjectAcl.PRIVATE;
        Set<String> ofOwner = new HashSet<>();
        for (XmlTree grant : XmlTree.parse(body, "AccessControlPolicy")
                .required("AccessControlList")
                .children()) {
            XmlTree grantee = grant.required("Grantee");
            if (grantee.text("URI").equals(Optional.of(ALL_USERS))
                    && grant.required("Permission").text().equals("READ")) {
                call.requirePublicReads();
                acl = ObjectAcl.PUBLIC_READ;
            } else if (grantee.text("ID").equals(Optional.of(owner))) {
                ofOwner.add(grant.required("Permission").text());
            } else {
                throw unsupportedGrant();
            }
        }
        if (!ofOwner.isEmpty()
                && !ofOwner.contains("FULL_CONTROL")
                && !ofOwner.containsAll(Set.of("READ", "READ_ACP", "WRITE_ACP"))) {
            throw S3Error.NOT_IMPLEMENTED.because("the owner always has FULL_CONTROL");
        }
        return acl;
    }

    static Future<Response> putOnObject(S3Call call) {
        ObjectKey key = call.object();
        return wanted(call, () -> call.stat(key))
                .compose(acl -> call.change(new ObjectChange.Label(key, acl.asHeaders())))
                .map(Response.empty(Response.OK));
    }

    static Future<Response> putOnBucket(S3Call call) {
        return wanted(call, call::bucket)
                .compose(acl -> call.change(ofBucket(call, acl)))
                .map(Response.empty(Response.OK));
    }

    static ObjectChange ofBucket(S3Call call, ObjectAcl acl) {
        return new ObjectChange.Configure(
                call.request().bucketPath(),
                ObjectSetting.Kind.ACL,
                acl == ObjectAcl.PUBLIC_READ ? ObjectSetting.Value.of(new byte[0]) : null);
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
                                                        .filter(set ->
                                                                ObjectPolicy.of(set.value()).statements().stream()
                                                                        .anyMatch(ObjectPolicy.Statement::allows))
                                                        .isPresent()))
                        .response());
    }
}
