package io.metroon.gateway.s3;

import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.object.VersionPosition;
import io.vertx.core.Future;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** One page of a bucket's objects or uploads. A position is the last key, so it never expires and works at every node. */
final class Listing {
    static final int ENTRIES_MAX = 1_000;

    private final S3Call call;
    private final S3Request request;
    private final boolean encoded;
    private final String delimiter;

    Listing(S3Call call) {
        this.call = call;
        request = call.request();
        encoded = request.parameter("encoding-type").equals("url");
        delimiter = request.parameter("delimiter");
        if (!encoded && !request.parameter("encoding-type").isEmpty()) {
            throw S3Error.INVALID_ARGUMENT.because("the only encoding-type is url");
        }
    }

    /** Passes the entries of all pages to a consumer, until that returns false. */
    static Future<Void> walk(
            S3Call call, Function<String, ObjectQuery> pageAfter, String first, Predicate<ObjectEntry> consumer) {
        AtomicReference<String> after = new AtomicReference<>(first);
        return AsyncLoop.whileTrue(() -> call.page(pageAfter.apply(after.get())).map(page -> {
            after.set(Objects.requireNonNullElse(page.next(), ""));
            return page.entries().stream().allMatch(consumer) && page.next() != null;
        }));
    }

    static String token(String position) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(ObjectKey.bytes(position));
    }

    static String position(String token) {
        try {
            return ObjectKey.text(Base64.getUrlDecoder().decode(token));
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT.because("the continuation token is not one of a listing");
        }
    }

    /** A page of at most so many entries. One of none still tells whether the bucket exists. */
    static Future<Reply.ObjectPage> page(S3Call call, long limit, IntFunction<ObjectQuery> query) {
        return call.page(query.apply((int) Math.max(1, Math.min(ENTRIES_MAX, limit))))
                .map(page -> limit == 0 ? new Reply.ObjectPage(List.of(), null) : page);
    }

    /** Whether a listing of keys has failed at a subdirectory, so that the caller may list the directory of its prefix. */
    static boolean isRefusedBelow(S3Request request, Throwable failure) {
        FilePath refused =
                failure instanceof ProblemException refusal ? refusal.problem().path() : null;
        if (refused == null) {
            return false;
        }
        String prefix = S3Request.withoutLeadingSlash(request.parameter("prefix"));
        FilePath directory = new ObjectQuery.Keys(request.bucketPath(), prefix, false, "", 1).path();
        return refused.names().size() > directory.names().size();
    }

    /** A prefix with a leading slash gets keys with one, as its program has written them. */
    private Future<Reply.ObjectPage> keys(String after) {
        boolean ofVersions = request.query().containsKey("versions");
        String prefix = S3Request.withoutLeadingSlash(request.parameter("prefix"));
        boolean slashed = !prefix.equals(request.parameter("prefix"));
        long most = Math.min(ENTRIES_MAX, request.number("max-keys", ENTRIES_MAX));
        Function<String, Future<Reply.ObjectPage>> pages = from -> page(call, most, limit -> {
                    ObjectQuery.Keys keys = new ObjectQuery.Keys(
                            request.bucketPath(),
                            prefix,
                            delimiter.equals("/"),
                            slashed ? S3Request.withoutLeadingSlash(from) : from,
                            limit,
                            call.onlyPublic() ? ObjectQuery.Selection.PUBLIC : ObjectQuery.Selection.OBJECTS,
                            call.granted());
                    return ofVersions ? new ObjectQuery.Versions(keys) : keys;
                })
                .map(page -> slashed ? withLeadingSlash(page) : page);
        return delimiter.isEmpty() || delimiter.equals("/")
                ? pages.apply(after)
                : new CommonPrefixes(request.parameter("prefix"), delimiter).page(pages, after, most);
    }

    private static Reply.ObjectPage withLeadingSlash(Reply.ObjectPage page) {
        return new Reply.ObjectPage(
                page.entries().stream()
                        .map(entry -> new ObjectEntry(
                                '/' + entry.key(),
                                entry.size(),
                                entry.mtimeNanos(),
                                entry.owner(),
                                entry.info(),
                                entry.version(),
                                entry.rank()))
                        .toList(),
                page.next() == null ? null : '/' + page.next());
    }

    /**
     * A page whose last key a client can send back as the marker. One that is not UTF-8 would come back changed, and the listing would skip or repeat
     * others. So such keys at the end are left to the next page, and a page of nothing else is passed over.
     */
    private Future<Reply.ObjectPage> keysForMarker(String marker) {
        AtomicReference<Reply.ObjectPage> last = new AtomicReference<>(new Reply.ObjectPage(List.of(), marker));
        return AsyncLoop.whileTrue(() -> keys(Objects.requireNonNull(
                                Objects.requireNonNull(last.get()).next()))
                        .map(page -> {
                            int end = page.entries().size();
                            while (end > 0
                                    && !S3Request.isUtf8(
                                            page.entries().get(end - 1).key())) {
                                end--;
                            }
                            last.set(
                                    page.next() == null || end == 0
                                            ? page
                                            : new Reply.ObjectPage(
                                                    page.entries().subList(0, end),
                                                    page.entries().get(end - 1).position()));
                            return page.next() != null
                                    && end == 0
                                    && (page.entries().isEmpty() || !encoded);
                        }))
                .map(done -> last.get());
    }

    Future<Response> objects() {
        String marker = request.parameter("marker");
        return keysForMarker(marker)
                .map(page -> entries(
                        head("ListBucketResult", page)
                                .key("Marker", marker, encoded)
                                .key("NextMarker", page.next(), encoded),
                        page,
                        "Contents",
                        true));
    }

    Future<Response> objects2() {
        if (!request.parameter("list-type").equals("2")) {
            throw S3Error.INVALID_ARGUMENT.because("the only list-type is 2");
        }
        String token = request.parameter("continuation-token");
        return keys(token.isEmpty() ? request.parameter("start-after") : position(token))
                .map(page -> {
                    Xml xml = head("ListBucketResult", page)
                            .text("KeyCount", page.entries().size())
                            .key("StartAfter", request.query().get("start-after"), encoded)
                            .text("ContinuationToken", request.query().get("continuation-token"))
                            .text("NextContinuationToken", page.next() == null ? null : token(page.next()));
                    return entries(
                            xml,
                            page,
                            "Contents",
                            request.parameter("fetch-owner").equalsIgnoreCase("true"));
                });
    }

    /** The next marker has a number also for the version {@code null}, so that the listing goes on right if that is removed. */
    Future<Response> versions() {
        String marker = request.parameter("key-marker");
        long id = call.knowsVersions() ? call.version(request.parameter("version-id-marker")) : ObjectKey.CURRENT;
        if (marker.isEmpty() && id >= 0) {
            throw S3Error.INVALID_ARGUMENT.because("a version-id-marker needs a key-marker");
        }
        return keysForMarker(new VersionPosition(VersionPosition.parse(marker).key(), id == ObjectKey.CURRENT ? 0 : id)
                        .text())
                .map(page -> {
                    VersionPosition next = page.next() == null ? null : VersionPosition.parse(page.next());
                    Xml xml = head("ListVersionsResult", page)
                            .key("KeyMarker", marker, encoded)
                            .text("VersionIdMarker", request.parameter("version-id-marker"))
                            .key("NextKeyMarker", next == null ? null : next.key(), encoded)
                            .text(
                                    "NextVersionIdMarker",
                                    next == null
                                            ? null
                                            : page.entries().stream().allMatch(entry -> entry.version() == null)
                                                    ? "null"
                                                    : Long.toString(next.id()));
                    return entries(xml, page, "Version", true);
                });
    }

    private Xml head(String root, Reply.ObjectPage page) {
        return common(
                Xml.of(root).echo("Name", request.bucket()).text("MaxKeys", request.number("max-keys", ENTRIES_MAX)),
                page);
    }

    private Xml common(Xml xml, Reply.ObjectPage page) {
        return xml.key("Prefix", request.parameter("prefix"), encoded)
                .key("Delimiter", delimiter.isEmpty() ? null : delimiter, encoded)
                .text("EncodingType", encoded ? "url" : null)
                .text("IsTruncated", page.next() != null);
    }

    private Response entries(Xml xml, Reply.ObjectPage page, String element, boolean owners) {
        for (ObjectEntry entry : page.entries()) {
            if (entry.version() != null) {
                version(xml, entry, entry.version());
            } else if (entry.info() != null) {
                xml.start(element)
                        .key("Key", entry.key(), encoded)
                        .time("LastModified", entry.mtimeNanos())
                        .etag(entry.info())
                        .text("Size", entry.size());
                if (element.equals("Version")) {
                    xml.text("VersionId", "null").text("IsLatest", true);
                }
                (owners && !call.onlyPublic() ? xml.user("Owner", entry.owner()) : xml)
                        .text("StorageClass", "STANDARD")
                        .end();
            }
        }
        return prefixes(
                xml,
                page.entries().stream()
                        .filter(entry -> entry.info() == null)
                        .map(ObjectEntry::key)
                        .toList());
    }

    /** With milliseconds: clients sort versions and markers by time. */
    private void version(Xml xml, ObjectEntry entry, ObjectVersion version) {
        xml.start(version.isMarker() ? "DeleteMarker" : "Version")
                .key("Key", entry.key(), encoded)
                .text("VersionId", version.id())
                .text("IsLatest", entry.rank() == 0)
                .text("LastModified", Xml.millisecond(TimeUnit.NANOSECONDS.toMillis(entry.mtimeNanos())));
        if (!version.isMarker()) {
            xml.etag(Objects.requireNonNull(entry.info()))
                    .text("Size", entry.size())
                    .text("StorageClass", "STANDARD");
        }
        (call.onlyPublic() ? xml : xml.user("Owner", entry.owner())).end();
    }

    private Response prefixes(Xml xml, Collection<String> prefixes) {
        prefixes.forEach(prefix ->
                xml.start("CommonPrefixes").key("Prefix", prefix, encoded).end());
        return xml.response();
    }

    private static String idOf(ObjectEntry upload) {
        return Objects.requireNonNull(upload.info()).upload();
    }

    Future<Response> uploads() {
        long most = request.number("max-uploads", ENTRIES_MAX);
        String prefix = request.parameter("prefix");
        String afterKey = request.parameter("key-marker");
        String afterId = request.parameter("upload-id-marker");
        String stored = S3Request.withoutLeadingSlash(prefix);
        boolean slashed = !stored.equals(prefix);
        Future<Reply.ObjectPage> found = page(
                        call,
                        most,
                        limit -> new ObjectQuery.Uploads(
                                request.bucketPath(),
                                stored,
                                slashed ? S3Request.withoutLeadingSlash(afterKey) : afterKey,
                                afterId,
                                limit,
                                !request.isSigned()))
                .map(page -> slashed ? withLeadingSlash(page) : page);
        return found.map(page -> {
            Xml xml = common(
                            Xml.of("ListMultipartUploadsResult")
                                    .echo("Bucket", request.bucket())
                                    .text("MaxUploads", most),
                            page)
                    .key("KeyMarker", afterKey, encoded)
                    .text("UploadIdMarker", afterId)
                    .key("NextKeyMarker", page.next(), encoded);
            NavigableSet<String> prefixes = new TreeSet<>();
            String id = null;
            for (ObjectEntry upload : page.entries()) {
                id = idOf(upload);
                String common = new CommonPrefixes(prefix, delimiter).of(upload.key());
                if (common != null) {
                    prefixes.add(common);
                } else {
                    xml.start("Upload")
                            .key("Key", upload.key(), encoded)
                            .text("UploadId", id)
                            .user("Initiator", upload.owner())
                            .user("Owner", upload.owner())
                            .text("StorageClass", "STANDARD")
                            .time("Initiated", upload.mtimeNanos())
                            .end();
                }
            }
            return prefixes(
                    xml.text("NextUploadIdMarker", page.next() == null ? null : id), prefixes.tailSet(afterKey, false));
        });
    }
}
