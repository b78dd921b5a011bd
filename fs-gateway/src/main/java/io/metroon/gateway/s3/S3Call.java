package io.metroon.gateway.s3;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request with the rights of a user, and the namespace in S3's terms: refusals are thrown as its errors.
 *
 * @param signature absent unless one may cover the body
 * @param granted absent unless the user is not the sender, but has published what the request reads or writes
 */
record S3Call(
        S3Request request,
        @Nullable Signature signature,
        Exchange exchange,
        Expiries expiries,
        ObjectQuery.@Nullable Publisher granted) {
    /** AWS's limit for a policy. */
    private static final int DOCUMENT_BYTES_MAX = 20 << 10;

    String user() {
        return exchange.user().isEmpty() ? Caller.ROOT : exchange.user();
    }

    boolean onlyPublic() {
        return granted != null;
    }

    Future<Response> withExpiry(Response response, Stat object) {
        return expiries.addTo(response, object, this);
    }

    /** The response to a write, with the version and the expiry of its object. */
    Future<Response> written(Response response, Stat object) {
        return withExpiry(VersionIds.addWritten(response, object), object);
    }

    boolean knowsVersions() {
        return exchange.has(Feature.VERSIONS);
    }

    long version(String id) {
        return VersionIds.parse(id, knowsVersions());
    }

    /** The version of an object that the request reads or labels. */
    ObjectKey object() {
        return request.existingObject().at(version(request.parameter(VersionIds.PARAMETER)));
    }

    /** The version that it copies. */
    ObjectKey source() {
        return request.source().at(version(request.sourceVersion()));
    }

    /** Whether it asks to override a lock of the mode governance. Strangers can't, though they have an owner's rights. */
    boolean overrides() {
        return request.header("x-amz-bypass-governance-retention").equalsIgnoreCase("true")
                && request.isSigned()
                && knowsVersions();
    }

    boolean isUpgraded() {
        return exchange.has(Feature.SHARED_OBJECTS);
    }

    void requireUpgraded(String what) {
        if (!isUpgraded()) {
            throw notUpgraded(what, Feature.SHARED_OBJECTS);
        }
    }

    static ProblemException notUpgraded(String what, Feature needed) {
        return S3Error.NOT_IMPLEMENTED.because(
                what + " need feature level " + needed.level() + ": finish the upgrade of all nodes");
    }

    void requirePublicReads() {
        if (!request.config().publicReads()) {
            throw S3Error.ACCESS_DENIED.because("the operator has forbidden public reads, with s3.publicReads");
        }
        requireUpgraded("public reads");
    }

    /** The body of a request that changes a setting. Call it before the action returns. */
    Future<byte[]> document() {
        Payload payload = new Payload(request, signature, true);
        return exchange.body(DOCUMENT_BYTES_MAX, ErrorCode.E2BIG).map(body -> {
            byte[] content = payload.decode(body).getBytes();
            payload.finish();
            return content;
        });
    }

    Future<Stat> bucket() {
        return stat(new ObjectQuery.Bucket(request.bucketPath(), ObjectQuery.Bucket.Use.FIND));
    }

    /** The bucket with its settings. */
    Future<Stat> readableBucket() {
        return stat(new ObjectQuery.Bucket(request.bucketPath(), ObjectQuery.Bucket.Use.READ));
    }

    /** The body as a document. Call it before the action returns. */
    Future<XmlItems> xml(String root, String item, int itemsMax) {
        // The checksum of a completion is that of the object.
        Payload payload = new Payload(request, signature, !request.query().containsKey("uploadId"));
        return exchange.body(XmlItems.BYTES_MAX, ErrorCode.E2BIG)
                .compose(body -> exchange.parse(body, () -> {
                    Buffer content = payload.decode(body);
                    payload.finish();
                    XmlItems read = content.length() == 0
                            ? new XmlItems(Map.of(), List.of())
                            : XmlItems.parse(content, root, item, itemsMax);
                    if (read.items().isEmpty()) {
                        throw S3Error.MALFORMED_XML.because(root + " needs at least one " + item);
                    }
                    return read;
                }))
                .map(read -> {
                    exchange.keep(read.heapBytes());
                    return read;
                });
    }

    Future<Reply> change(ObjectChange change) {
        return exchange.requireNoBody()
                .compose(none -> exchange.execute(new Command.OnObjects(change, granted), Buffer.buffer()))
                .map(answer -> accepted(answer.reply(), false));
    }

    Future<Reply.ObjectPage> page(ObjectQuery query) {
        return exchange.query(new Query.OnObjects(query))
                .map(answer -> (Reply.ObjectPage) accepted(answer.reply(), true));
    }

    Future<Stat> stat(ObjectKey key) {
        return stat(new ObjectQuery.Get(key, false, granted)).map(found -> VersionIds.requireObject(key, found));
    }

    Future<Stat> stat(ObjectQuery query) {
        return exchange.query(new Query.OnObjects(query))
                .map(answer -> ((Reply.Stated) accepted(answer.reply(), true)).stat());
    }

    Future<ContentRead> read(ObjectKey key, ReadMode mode) {
        return exchange.query(new Query.OnObjects(new ObjectQuery.Get(key, true, granted)), mode, exchange.timeout())
                .map(answer -> {
                    ContentRead content = exchange.contentOf(accepted(answer.reply(), true), answer.revision());
                    VersionIds.requireObject(key, content.stat());
                    return content;
                });
    }

    /** Stores the body as an object. Call it before the action returns. */
    Future<Response> put(ObjectKey key, Map<String, String> headers, ObjectMatch match) {
        if (!request.headers().contains(HttpHeaders.CONTENT_LENGTH)
                && !request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            throw S3Error.MISSING_LENGTH.because("content needs a Content-Length or chunked transfer coding");
        }
        return put(key, headers, match, new Payload(request, signature, true), exchange.bytes());
    }

    Future<Response> put(
            ObjectKey key, Map<String, String> headers, ObjectMatch match, Payload payload, ReadStream<Buffer> body) {
        long length = Math.max(0, payload.announced());
        ContentWrite write =
                write(key, () -> payload.info().with(headers), match).from(exchange.userOrClient(), length);
        return exchange.write(write, new PayloadStream(body, payload)).compose(answer -> {
            Stat stored = ((Reply.Stated) accepted(answer.reply(), false)).stat();
            Response response = Response.empty(Response.OK)
                    .with(HttpHeaders.ETAG, '"' + payload.info().etag() + '"');
            return written(ObjectChecksum.addTo(response, payload.info()).at(answer), stored);
        });
    }

    /**
     * Stores parts of other objects as one, after the body was read. Whole chunks are shared. The parts don't count for the idempotency key, since a retry
     * may find them gone.
     */
    Future<Stat> join(ObjectKey key, List<ContentWrite.Part> parts, ObjectInfo info, ObjectMatch match) {
        ContentWrite write =
                write(key, () -> info, match).from(exchange.userOrClient(), 0).endingWith(parts);
        ContentWrite.Keyed once = write.key();
        return exchange.write(once == null ? write : write.keyed(ofParts -> once.of(new byte[0])), exchange.bytes())
                .map(answer -> ((Reply.Stated) accepted(answer.reply(), false)).stat());
    }

    /** The object that an earlier attempt of this request has {@linkplain #join joined}, if the log still has the reply. */
    Future<Optional<Stat>> joinedBefore(ObjectKey key) {
        if (!exchange.headers().contains(HeaderNames.IDEMPOTENCY_KEY)) {
            return Future.succeededFuture(Optional.empty());
        }
        // Only a command gets a stored reply. This one changes nothing, since no object has an empty tag.
        ObjectMatch never = new ObjectMatch(List.of(""), List.of(), Long.MAX_VALUE, Long.MIN_VALUE);
        ObjectChange put = new ObjectChange.Put(key, new byte[0], null, List.of(), ObjectInfo.NONE, never);
        return exchange.execute(new Command.OnObjects(put, granted), Buffer.buffer())
                .map(answer ->
                        answer.reply() instanceof Reply.Stated first ? Optional.of(first.stat()) : Optional.empty());
    }

    private ContentWrite write(ObjectKey key, Supplier<ObjectInfo> info, ObjectMatch match) {
        return exchange.contentWrite(key.path(), Condition.NONE)
                .asObject(new ContentWrite.AsObject(key, info, match, granted));
    }

    /** To a read, a file or symlink in the way of a key means that it is absent. */
    Reply accepted(Reply reply, boolean reads) {
        if (!(reply instanceof Refusal refusal)) {
            return reply;
        }
        if (refusal.code() == ErrorCode.ENOLCK) {
            throw S3Error.withoutLocks();
        }
        FilePath path = refusal.path();
        if (path != null
                && Set.of(ErrorCode.ENOENT, ErrorCode.ENOTDIR, ErrorCode.ELOOP).contains(refusal.code())) {
            if (path.names().size() <= request.root().names().size() + 1) {
                throw S3Error.NO_SUCH_BUCKET.because(refusal.detail());
            } else if (path.name().toString().startsWith(ObjectKey.UPLOAD_PREFIX)) {
                throw Multipart.absent();
            } else if (refusal.code() == ErrorCode.ENOENT
                    && knowsVersions()
                    && !(request.parameter(VersionIds.PARAMETER) + request.sourceVersion()).isEmpty()) {
                throw S3Error.NO_SUCH_VERSION.because(path + ": no such version");
            } else if (reads) {
                throw S3Error.NO_SUCH_KEY.because(refusal.detail());
            }
        }
        throw HttpErrors.refused(refusal, Response.NEWEST, List.of());
    }
}
