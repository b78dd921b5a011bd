package io.metroon.gateway.s3;

import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** CompleteMultipartUpload. The object gets the chunks of the parts by name, and one log entry puts it and removes the upload. */
final class Completion {
    private static final long PART_BYTES_MIN = 5 << 20;
    private static final int MD5_DIGITS = 32;

    private final Multipart upload;
    private final S3Call call;
    private final S3Request request;

    /** What the request says of each part, by the part's name. */
    private final NavigableMap<String, Map<String, String>> named = new TreeMap<>();

    private final List<Part> parts = new ArrayList<>();

    private record Part(String name, long size, ObjectInfo info, Map<String, String> said) {}

    Completion(Multipart upload) {
        this.upload = upload;
        call = upload.call();
        request = call.request();
    }

    Future<Response> run() {
        ObjectKey directory = new ObjectKey(upload.directory(), upload.key().bucketDepth(), true);
        return call.xml("CompleteMultipartUpload", "Part", Multipart.PARTS_MAX)
                .compose(body -> {
                    body.items().forEach(this::name);
                    return Listing.walk(
                            call,
                            after -> new ObjectQuery.Keys(upload.directory(), "", true, after, Listing.ENTRIES_MAX),
                            "",
                            this::take);
                })
                .compose(listed -> call.stat(directory))
                .compose(begun -> join(ObjectInfo.of(begun).headers()))
                .recover(failure ->
                        S3Error.NO_SUCH_UPLOAD.isCauseOf(failure) ? repeated() : Future.failedFuture(failure));
    }

    /** {@code begun} has the headers of the upload, whose conditions count unless the request has its own. */
    private Future<Response> join(Map<String, String> begun) {
        ObjectMatch own = request.match("");
        ObjectMatch match = own.equals(ObjectMatch.NONE) ? S3Request.match(begun) : own;
        return call.exchange()
                .onWorker(() -> info(begun))
                .compose(info -> call.join(
                                upload.key(), parts.stream().map(this::content).toList(), info, match)
                        .compose(object -> call.written(response(info), object)));
    }

    private void name(Map<String, String> part) {
        if (!part.containsKey("PartNumber") || !part.containsKey("ETag")) {
            throw S3Error.MALFORMED_XML.because("each Part has a PartNumber and an ETag");
        }
        String name = Multipart.partName(
                Multipart.partNumber(part.getOrDefault("PartNumber", "").strip()));
        if (named.ceilingKey(name) != null) {
            throw S3Error.INVALID_PART_ORDER.because("the parts must be in ascending order of their numbers");
        }
        named.put(name, part);
    }

    private boolean take(ObjectEntry stored) {
        Map<String, String> said = named.get(stored.key());
        ObjectInfo info = stored.info();
        if (said != null
                && info != null
                && S3Request.tags(said.get("ETag")).equals(List.of(info.etag()))
                && ObjectChecksum.of(info)
                        .map(sum -> said.getOrDefault(sum.algorithm().element(), sum.value())
                                .equals(sum.value()))
                        .orElse(true)) {
            call.exchange().keep(stored.heapBytes());
            parts.add(new Part(stored.key(), stored.size(), info, said));
            named.remove(stored.key());
        }
        return !named.isEmpty();
    }

    private static ProblemException invalid(String part) {
        return S3Error.INVALID_PART.because(
                "part " + Integer.parseInt(part) + " is missing, or has another ETag or checksum");
    }

    /** This node has listed the part, so its own state is new enough. */
    private ContentWrite.Part content(Part part) {
        return new ContentWrite.Part(
                () -> call.read(ObjectKey.of(upload.directory(), part.name()), new ReadMode.Stale())
                        .map(content -> {
                            if (!ObjectInfo.of(content.stat())
                                            .etag()
                                            .equals(part.info().etag())
                                    || content.stat().size() != part.size()) {
                                throw invalid(part.name());
                            }
                            return content;
                        }),
                0,
                part.size());
    }

    private ObjectInfo info(Map<String, String> begun) {
        requireSizes();
        Map<String, String> headers = new HashMap<>(begun);
        headers.keySet().removeAll(S3Request.CONDITIONS);
        Optional<Algorithm> sent = Algorithm.in(request);
        String type =
                Objects.requireNonNullElse(headers.remove(ObjectChecksum.TYPE_HEADER), ObjectChecksum.FULL_OBJECT);
        Optional<Algorithm> announced =
                Optional.ofNullable(headers.remove(Multipart.ALGORITHM_HEADER)).map(Algorithm::named);
        announced.ifPresent(this::requireNamedChecksums);
        Optional<ObjectChecksum> checksum = announced
                .or(() -> sent)
                .flatMap(
                        algorithm -> checksum(algorithm, algorithm.isCrc() && type.equals(ObjectChecksum.FULL_OBJECT)));
        sent.ifPresent(algorithm -> checksum.filter(sum -> sum.algorithm() == algorithm)
                .orElseThrow(() -> S3Error.INVALID_REQUEST.because(
                        "the " + algorithm + " of the object can be checked only if each part was sent with one"))
                .require(request.header(algorithm.header())));
        Algorithm.Running md5 = Algorithm.MD5.start();
        parts.forEach(part -> md5.update()
                .accept(ByteBuffer.wrap(HexFormat.of().parseHex(part.info().etag(), 0, MD5_DIGITS))));
        long first = parts.get(0).size();
        boolean equal = parts.stream().limit(parts.size() - 1L).allMatch(part -> part.size() == first)
                && parts.get(parts.size() - 1).size() <= first;
        return new ObjectInfo(
                HexFormat.of().formatHex(md5.value().get()) + '-' + parts.size(),
                checksum.map(ObjectChecksum::stored).orElse(""),
                upload.id(),
                equal ? first : 0,
                headers);
    }

    private void requireSizes() {
        if (!named.isEmpty()) {
            throw invalid(named.firstKey());
        }
        if (parts.stream().limit(parts.size() - 1L).anyMatch(part -> part.size() < PART_BYTES_MIN)) {
            throw S3Error.ENTITY_TOO_SMALL.because("each part but the last has at least " + PART_BYTES_MIN + " bytes");
        }
        String expected = request.header("x-amz-mp-object-size");
        long size = parts.stream().mapToLong(Part::size).sum();
        if (!expected.isEmpty() && !expected.equals(Long.toString(size))) {
            throw S3Error.INVALID_REQUEST.because("the parts have " + size + " bytes, not " + expected);
        }
    }

    /** A part that came without the checksum that the request names was never checked. Copied parts have none, and no MD5 as their ETag. */
    private void requireNamedChecksums(Algorithm algorithm) {
        for (Part part : parts) {
            if (!part.said().getOrDefault(algorithm.element(), "").isBlank()
                    && part.info().etag().length() == MD5_DIGITS
                    && ObjectChecksum.of(part.info())
                            .filter(sum -> sum.algorithm() == algorithm)
                            .isEmpty()) {
                throw invalid(part.name());
            }
        }
    }

    /** Empty if a part lacks it, as copied ones do. */
    private Optional<ObjectChecksum> checksum(Algorithm algorithm, boolean ofAllBytes) {
        Algorithm.Running composite = algorithm.start();
        byte[] whole = {};
        for (Part part : parts) {
            ObjectChecksum sum = ObjectChecksum.of(part.info()).orElse(null);
            if (sum == null || sum.algorithm() != algorithm || sum.type().equals(ObjectChecksum.COMPOSITE)) {
                return Optional.empty();
            }
            byte[] value = Base64.getDecoder().decode(sum.value());
            composite.update().accept(ByteBuffer.wrap(value));
            whole = ofAllBytes ? algorithm.concatenate(whole, value, part.size()) : whole;
        }
        return Optional.of(
                ofAllBytes
                        ? new ObjectChecksum(algorithm, whole)
                        : new ObjectChecksum(
                                algorithm,
                                Base64.getEncoder()
                                                .encodeToString(
                                                        composite.value().get())
                                        + '-'
                                        + parts.size()));
    }

    /** A client that missed the response sends the request again. */
    private Future<Response> repeated() {
        return call.joinedBefore(upload.key())
                .compose(first -> first.map(Future::succeededFuture).orElseGet(() -> call.stat(upload.key())))
                .compose(
                        object -> ObjectInfo.of(object).upload().equals(upload.id())
                                ? call.written(response(ObjectInfo.of(object)), object)
                                : Future.failedFuture(Multipart.absent()),
                        failure -> Future.failedFuture(
                                S3Error.NO_SUCH_KEY.isCauseOf(failure) ? Multipart.absent() : failure));
    }

    private Response response(ObjectInfo info) {
        Xml xml = Xml.of("CompleteMultipartUploadResult")
                .text("Location", call.exchange().url().split("\\?", 2)[0])
                .echo("Bucket", request.bucket())
                .echo("Key", request.key())
                .etag(info);
        return ObjectChecksum.addTo(xml, info)
                .text(
                        "ChecksumType",
                        ObjectChecksum.of(info).map(ObjectChecksum::type).orElse(null))
                .response();
    }
}
