package io.metroon.gateway.s3;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Feature;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.tree.Acl;
import io.vertx.core.Future;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request about a multipart upload. To the namespace the upload's directory is a bucket, and its parts are objects.
 *
 * @param key of the object that the upload will be
 */
record Multipart(S3Call call, ObjectKey key, String id, FilePath directory) {
    static final String ALGORITHM_HEADER = "x-amz-checksum-algorithm";
    static final int PARTS_MAX = 10_000;

    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");

    static Multipart of(S3Call call) {
        ObjectKey key = call.request().newObject();
        String id = call.request().parameter("uploadId");
        FilePath directory = key.upload(id);
        if (directory == null) {
            throw absent();
        }
        return new Multipart(call, key, id, directory);
    }

    static ProblemException absent() {
        return S3Error.NO_SUCH_UPLOAD.because(
                "this key has no such upload: it was completed or aborted, or has expired");
    }

    static int partNumber(String text) {
        long number = S3Request.number("a part's number", text);
        if (number < 1 || number > PARTS_MAX) {
            throw S3Error.INVALID_ARGUMENT.because("parts have the numbers 1 to " + PARTS_MAX);
        }
        return (int) number;
    }

    /** Names sort as their numbers. */
    static String partName(long number) {
        return String.format(Locale.ROOT, "%05d", number);
    }

    static Future<Response> begin(S3Call call) {
        S3Request request = call.request();
        ObjectKey key = request.newObject();
        Map<String, String> checksum = checksum(request);
        Map<String, String> headers = ObjectHeaders.withLabels(call);
        headers.putAll(checksum);
        // minio-go states the conditions of a large put here, and not at the completion.
        boolean keepsConditions = call.exchange().has(Feature.CONDITIONAL_UPLOADS);
        if (keepsConditions) {
            headers.putAll(request.conditions(""));
        }
        long random = UUID.randomUUID().getLeastSignificantBits();
        // The uploads of one key are listed in the order of their ids, which must be that of their times.
        String drawn = HexFormat.of().toHexDigits(call.exchange().service().revision())
                + HexFormat.of().toHexDigits(request.isSigned() ? random | Long.MIN_VALUE : random & Long.MAX_VALUE);
        Future<Reply> begun = call.exchange()
                .requireNoBody()
                .compose(none -> requireConditions(call, key, keepsConditions))
                .compose(met -> call.change(new ObjectChange.Begin(key, drawn, headers)));
        return begun.map(reply -> {
            Xml xml = Xml.of("InitiateMultipartUploadResult")
                    .echo("Bucket", request.bucket())
                    .echo("Key", request.key())
                    .text(
                            "UploadId",
                            ObjectKey.uploadId(
                                    key.bucketDepth(),
                                    ((Reply.Stated) reply).stat().path()));
            return ObjectHeaders.addTo(xml.response(), ObjectInfo.NONE.with(checksum), request);
        });
    }

    /** Fails as a put would now. An object that the caller may not read passes only if the completion checks again. */
    private static Future<Void> requireConditions(S3Call call, ObjectKey key, boolean checkedAgain) {
        ObjectMatch match = call.request().match("");
        if (match.equals(ObjectMatch.NONE)) {
            return Future.succeededFuture();
        }
        return call.stat(key)
                .compose(
                        object -> match.isExpected(object) && match.isModified(object)
                                ? Future.succeededFuture()
                                : Future.failedFuture(S3Error.PRECONDITION_FAILED.because(
                                        "the object is not in the state that the request expects")),
                        failure -> (S3Error.NO_SUCH_KEY.isCauseOf(failure)
                                                && match.ifMatch().isEmpty())
                                        || (S3Error.ACCESS_DENIED.isCauseOf(failure) && checkedAgain)
                                ? Future.succeededFuture()
                                : Future.failedFuture(failure));
    }

    /** The headers that say which checksum the object will have. */
    private static Map<String, String> checksum(S3Request request) {
        if (request.header(ALGORITHM_HEADER).isEmpty()) {
            return Map.of();
        }
        Algorithm algorithm = Algorithm.named(request.header(ALGORITHM_HEADER));
        String usual = algorithm == Algorithm.CRC64NVME ? ObjectChecksum.FULL_OBJECT : ObjectChecksum.COMPOSITE;
        String type = Objects.requireNonNullElse(request.headers().get(ObjectChecksum.TYPE_HEADER), usual);
        if (!type.equals(usual) && !(type.equals(ObjectChecksum.FULL_OBJECT) && algorithm.isCrc())) {
            throw S3Error.INVALID_REQUEST.because(algorithm + " has no checksum of the type " + type);
        }
        return Map.of(ALGORITHM_HEADER, algorithm.name(), ObjectChecksum.TYPE_HEADER, type);
    }

    private ObjectKey part() {
        return ObjectKey.of(directory, partName(partNumber(call.request().parameter("partNumber"))));
    }

    Future<Response> putPart() {
        return call.put(part(), Map.of(), ObjectMatch.NONE);
    }

    Future<Response> copyPart() {
        ObjectKey part = part();
        ObjectMatch match = call.request().match("x-amz-copy-source-");
        return call.exchange()
                .requireNoBody()
                .compose(none -> call.read(call.source(), new ReadMode.Linearizable()))
                .compose(source -> {
                    if (!match.isExpected(source.stat()) || !match.isModified(source.stat())) {
                        throw S3Error.PRECONDITION_FAILED.because(
                                "the source is not in the state that the request expects");
                    }
                    ObjectAcl acl =
                            call.isUpgraded() && !isOpen(source.stat()) ? ObjectAcl.OWNER_ONLY : ObjectAcl.DEFAULT;
                    return call.join(
                                    part,
                                    List.of(rangeOf(source)),
                                    ObjectInfo.NONE.with(acl.asHeaders()),
                                    ObjectMatch.NONE)
                            .map(stat -> VersionIds.addSource(
                                    Xml.of("CopyPartResult")
                                            .etag(ObjectInfo.of(stat))
                                            .time("LastModified", stat.mtimeNanos())
                                            .response(),
                                    source.stat(),
                                    ObjectVersion.XATTR));
                });
    }

    /** Whether all users may read a file. */
    private static boolean isOpen(Stat file) {
        byte[] acl = file.xattrs().get(Acl.ACCESS);
        return (file.mode() & 0044) == 0044 && (acl == null || (Acl.parse(acl).leastRights() & 4) != 0);
    }

    private ContentWrite.Part rangeOf(ContentRead source) {
        String asked = call.request().header("x-amz-copy-source-range");
        if (asked.isEmpty()) {
            return ContentWrite.Part.beginning(source, source.stat().size());
        }
        Matcher range = RANGE.matcher(asked);
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw S3Error.INVALID_ARGUMENT.because("x-amz-copy-source-range must be bytes=FIRST-LAST");
        }
        if (Long.parseLong(range.group(2)) >= source.stat().size()) {
            throw S3Error.INVALID_RANGE.because(
                    "the source has " + source.stat().size() + " bytes");
        }
        return new ContentWrite.Part(
                () -> Future.succeededFuture(source),
                Long.parseLong(range.group(1)),
                Long.parseLong(range.group(2)) + 1);
    }

    Future<Response> listParts() {
        S3Request request = call.request();
        long most = request.number("max-parts", Listing.ENTRIES_MAX);
        long marker = Math.min(PARTS_MAX, request.number("part-number-marker", 0));
        return Listing.page(call, most, limit -> new ObjectQuery.Keys(directory, "", true, partName(marker), limit))
                .map(page -> {
                    Xml xml = Xml.of("ListPartsResult")
                            .echo("Bucket", request.bucket())
                            .echo("Key", request.key())
                            .text("UploadId", id)
                            .user("Initiator", call.user())
                            .user("Owner", call.user())
                            .text("StorageClass", "STANDARD")
                            .text("PartNumberMarker", marker)
                            .text("MaxParts", most)
                            .text("IsTruncated", page.next() != null);
                    long last = marker;
                    for (ObjectEntry part : page.entries()) {
                        last = partNumber(part.key());
                        ObjectInfo info = Objects.requireNonNull(part.info());
                        xml.start("Part")
                                .text("PartNumber", last)
                                .time("LastModified", part.mtimeNanos())
                                .etag(info)
                                .text("Size", part.size());
                        ObjectChecksum.addTo(xml, info).end();
                    }
                    return xml.text("NextPartNumberMarker", last).response();
                });
    }

    Future<Response> abort() {
        return call.change(new ObjectChange.Abort(directory)).map(Response.empty(Response.NO_CONTENT));
    }
}
