package io.metroon.gateway.s3;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The operations on buckets, which are the directories in the root. */
final class Buckets {
    private static final Pattern NAME =
            Pattern.compile("(?!.*(\\.\\.|\\.-|-\\.))(?!(\\d+\\.){3}\\d+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final int LISTED_MAX = 10_000;

    private Buckets() {}

    /** Most clients ask for no further page, so one response has many of the namespace's pages. */
    static Future<Response> list(S3Call call) {
        S3Request request = call.request();
        long limit = Math.max(1, Math.min(LISTED_MAX, request.number("max-buckets", LISTED_MAX)));
        List<ObjectEntry> found = new ArrayList<>();
        String prefix = request.parameter("prefix");
        Function<String, ObjectQuery> pages = after -> new ObjectQuery.Keys(
                request.root(), prefix, true, after, Listing.ENTRIES_MAX, ObjectQuery.Selection.BUCKETS);
        return Listing.walk(call, pages, Listing.position(request.parameter("continuation-token")), entry -> {
                    if (entry.info() == null && !prefix.contains("/")) {
                        call.exchange().keep(entry.heapBytes());
                        found.add(entry);
                    }
                    return found.size() <= limit;
                })
                .map(done -> {
                    Xml xml = Xml.of("ListAllMyBucketsResult")
                            .user("Owner", call.user())
                            .start("Buckets");
                    found.stream()
                            .limit(limit)
                            .forEach(bucket -> xml.start("Bucket")
                                    .echo("Name", bucket.key().replace("/", ""))
                                    .time("CreationDate", bucket.mtimeNanos())
                                    .end());
                    return xml.end()
                            .text(
                                    "ContinuationToken",
                                    found.size() > limit
                                            ? Listing.token(
                                                    found.get((int) limit - 1).key())
                                            : null)
                            .response();
                });
    }

    static Future<Response> head(S3Call call) {
        return call.bucket().map(Response.empty(Response.OK).with("x-amz-bucket-region", "us-east-1"));
    }

    /** As in AWS's first region, the owner may create a bucket again. The location is ignored. */
    static Future<Response> create(S3Call call) {
        String name = call.request().bucket();
        if (!NAME.matcher(name).matches()) {
            throw S3Error.INVALID_BUCKET_NAME.because(
                    "a new bucket has a name of 3 to 63 small letters, digits, dots and hyphens, as a host has");
        }
        ObjectAcl acl = Acls.inHeader(call);
        boolean locked = Versioning.asksForLocks(call);
        return call.document()
                .compose(body -> {
                    requireNoContent(body);
                    return locked ? Versioning.locksOfNewBucket(call) : Future.succeededFuture(List.<Command>of());
                })
                .compose(locks -> make(call, acl, locks))
                .compose(reply -> reply instanceof Reply.Results
                                || (reply instanceof Reply.Stated made && made.created())
                        ? Future.succeededFuture()
                        : requireOwn(call, reply)
                                .map(bucket -> requireAcl(bucket, acl))
                                .compose(bucket -> locked ? Versioning.requireLocks(call) : Future.succeededFuture()))
                .map(Response.empty(Response.OK).with(HttpHeaders.LOCATION, "/" + name));
    }

    /** With its settings in one log entry: a client that finds the bucket after a failure takes it for one that has them. */
    private static Future<Reply> make(S3Call call, ObjectAcl acl, List<Command> locks) {
        List<Command> commands = new ArrayList<>(locks);
        if (acl == ObjectAcl.PUBLIC_READ) {
            commands.add(new Command.OnObjects(Acls.ofBucket(call, acl)));
        }
        boolean hasSettings = !commands.isEmpty();
        boolean closed = acl == ObjectAcl.PRIVATE || call.request().config().privateBuckets();
        commands.addFirst(new Command.Create(
                call.request().bucketPath(),
                EntryType.DIRECTORY,
                null,
                true,
                new Attributes(closed ? 0700 : null, null, null, null, null, null, Map.of(), null),
                hasSettings ? Command.IfExists.REFUSE : Command.IfExists.KEEP,
                Condition.NONE));
        if (!hasSettings) {
            return execute(call, commands.getFirst());
        }
        // Clients create their bucket again and again, and each refusal would be in the audit log.
        Query find =
                new Query.OnObjects(new ObjectQuery.Bucket(call.request().bucketPath(), ObjectQuery.Bucket.Use.FIND));
        return call.exchange()
                .query(find, new ReadMode.Linearizable(), call.exchange().timeout())
                .compose(found -> found.reply() instanceof Reply.Stated bucket
                        ? Future.succeededFuture(new Reply.Stated(bucket.stat(), false))
                        : execute(call, new Command.Transaction(commands)));
    }

    private static Future<Reply> execute(S3Call call, Command command) {
        return call.exchange().execute(command, Buffer.buffer()).map(RevisionedReply::reply);
    }

    /** A put at {@code BUCKET.NAME/KEY} with an unknown name reads as the creation of the bucket KEY. It must not be acknowledged. */
    private static void requireNoContent(byte[] body) {
        String text = ObjectKey.text(body).strip();
        if (!text.isEmpty() && !text.toLowerCase(Locale.ROOT).contains("createbucketconfiguration")) {
            throw S3Error.MALFORMED_XML.because(
                    "the body is no CreateBucketConfiguration: to put an object at BUCKET.NAME, add NAME to s3.domains in node.yaml");
        }
    }

    /** rclone creates its bucket before each upload, with the ACL of its objects. That must neither close nor publish an existing one. */
    private static Stat requireAcl(Stat bucket, ObjectAcl acl) {
        boolean isPrivate = (bucket.mode() & 0077) == 0 && !Acls.isPublic(bucket);
        if (acl == ObjectAcl.PRIVATE ? !isPrivate : acl == ObjectAcl.PUBLIC_READ && !Acls.isPublic(bucket)) {
            throw S3Error.BUCKET_OWNED.because("the bucket exists with other rights: PutBucketAcl changes them");
        }
        return bucket;
    }

    /** Clients create their bucket at each start, and go on after BucketAlreadyOwnedByYou. So all who can use it get that. */
    private static Future<Stat> requireOwn(S3Call call, Reply created) {
        if (created instanceof Reply.Stated bucket && bucket.stat().owner().equals(call.user())) {
            return Future.succeededFuture(bucket.stat());
        }
        return call.stat(new ObjectQuery.Bucket(call.request().bucketPath(), ObjectQuery.Bucket.Use.WRITE))
                .transform(usable -> {
                    if (usable.succeeded()) {
                        return usable.result().owner().equals(call.user())
                                ? Future.succeededFuture(usable.result())
                                : Future.failedFuture(
                                        S3Error.BUCKET_OWNED.because("the bucket exists, and you can use it"));
                    }
                    if (HttpErrors.of(usable.cause()).status() >= HttpResponseStatus.INTERNAL_SERVER_ERROR.code()) {
                        return Future.failedFuture(usable.cause());
                    }
                    if (!(created instanceof Refusal refusal && refusal.code() == ErrorCode.EEXIST)) {
                        call.accepted(created, false);
                    }
                    throw S3Error.BUCKET_EXISTS.because("another user's bucket, or a file, has this name");
                });
    }

    static Future<Response> delete(S3Call call) {
        return call.change(new ObjectChange.DeleteBucket(call.request().bucketPath()))
                .map(Response.empty(Response.NO_CONTENT));
    }
}
